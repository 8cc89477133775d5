//! Joining without an invitation, and with a key that an attacker has exchanged.

use verbund_kit::UserCli;

use crate::sites::{found, port, site_with_pki};

/// Finds the sixteen digits that the operator of a joining site reads out.
pub fn digits(text: &str) -> Option<String> {
    let are_digits =
        |line: &&str| line.len() == 19 && line.bytes().all(|b| b == b' ' || b.is_ascii_digit());
    text.lines().map(str::trim).find(are_digits).map(str::to_owned)
}

#[test]
#[ignore = "system: make test-system"]
fn approval_code_reveals_an_exchanged_key() {
    let cli = UserCli::temporary().unwrap();
    let mitte = site_with_pki(&cli, "mitte");
    let _running = found(&cli, &mitte);
    cli.new_key("user", "bert").unwrap();
    cli.new_key("user", "mallory").unwrap();

    // `invite` creates the organisation if it gets the administrator's key.
    let invite = ["--lang", "en", "--context", "one", "invite", "nord", "--org", "akdb"];
    let said = cli.call(&invite).expect(1);
    assert!(said.err.contains("--administrator-key") && said.out.is_empty(), "{}", said.all());
    let (exchanged, invitation) = (cli.text("mallory.pub"), cli.text("nord.invitation"));
    let with_key =
        [&invite[..], &["--administrator-key", &exchanged, "--out", &invitation]].concat();
    cli.call(&with_key).expect(0);
    let said = cli.call(&with_key).expect(1);
    assert!(said.err.contains("already exists"), "{}", said.err);
    let organisation =
        cli.call(&["--context", "one", "get", "organisations", "akdb", "-o", "json"]).expect(0).out;
    assert!(organisation.contains("softwarebetreiber"), "{organisation}");
    // The organisation exists now, so only keys of its users are accepted.
    let said = cli
        .call(&[&invite[..], &["--administrator-key", &cli.text("bert.pub")]].concat())
        .expect(1);
    assert!(said.err.contains("create key"), "{}", said.err);

    // An attacker has exchanged bert's public key on its way to the coordinator. So the digits that
    // bert sees do not match.
    let (config, address) = (cli.text("nord/verbund.yaml"), format!("127.0.0.1:{}", port()));
    let mut join = vec!["--lang", "en", "join", &invitation, "--no-wait", "--land", "DE-BY"];
    join.extend(["--config", &config, "--address", &address]);
    let bert = cli.text("bert");
    let of_bert =
        digits(&cli.call(&[&join[..], &["--key", &bert]].concat()).expect(8).err).unwrap();
    let approve = |code: &str| {
        cli.call(&["--lang", "en", "--context", "one", "approve", "site", "nord", "--code", code])
    };
    let said = approve(&of_bert).expect(1);
    assert!(said.err.contains("nothing was approved") && said.err.contains("BY"), "{}", said.err);
    assert!(approve("1234").expect(2).err.contains("16 digits"));
    let said = cli
        .call(&["--lang", "en", "--context", "one", "approve", "site", "nord", "--yes"])
        .expect(2);
    assert!(said.err.contains("--code"), "{}", said.err);

    // Without a user's key, the digits match. They confirm only the site, as the command tells the
    // coordinator.
    let of_site = digits(&cli.call(&join).expect(8).err).unwrap();
    assert_ne!(of_site, of_bert);
    let said = approve(&of_site).expect(0);
    assert!(said.err.contains("no person's key"), "{}", said.err);
    cli.call(&join).expect(0);

    // Another site cannot join with the same directory, and gets no advice to start the daemon
    // there.
    let other = cli.text("ost.invitation");
    cli.call(&["--context", "one", "invite", "ost", "--org", "akdb", "--out", &other]).expect(0);
    let mut there = join.clone();
    there[3] = &other;
    let said = cli.call(&there).expect(1);
    assert!(
        said.err.contains(&cli.text("nord/data")) && !said.err.contains("verbund serve"),
        "{}",
        said.err
    );
}

#[test]
#[ignore = "system: make test-system"]
fn join_without_invitation_prints_the_command_for_later() {
    let cli = UserCli::temporary().unwrap();
    let config = cli.text("nord/verbund.yaml");
    let typed = [
        "--lang",
        "en",
        "join",
        "--land",
        "DE-BY",
        "--address",
        "127.0.0.1:7100",
        "--config",
        &config,
    ];
    let said = cli.call(&typed).expect(2);
    let key = cli.text(".config/verbund/keys/user.key");
    let command = format!("verbund {} --key file:{key} FILE", typed.join(" "));
    assert!(said.err.contains(&command), "{}", said.err);
}
