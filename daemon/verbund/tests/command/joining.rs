//! Joining without an invitation, and with a key that an attacker has exchanged.

use crate::cli::sites::{Site, found};
use crate::cli::{UserCli, digits, port};

#[test]
fn approval_code_reveals_an_exchanged_key() {
    let cli = UserCli::new();
    let mitte = Site::new(&cli, "mitte");
    let _running = found(&cli, &mitte);
    cli.key("user", "bert");
    cli.key("user", "mallory");

    // `invite` creates the organisation if it gets the administrator's key.
    let invite = ["--lang", "en", "--context", "one", "invite", "nord", "--org", "akdb"];
    let said = cli.run(&invite).expect(1);
    assert!(said.talk.contains("--administrator-key") && said.out.is_empty(), "{}", said.all());
    let (exchanged, invitation) = (cli.text("mallory.pub"), cli.text("nord.invitation"));
    let with_key =
        [&invite[..], &["--administrator-key", &exchanged, "--out", &invitation]].concat();
    cli.run(&with_key).expect(0);
    let said = cli.run(&with_key).expect(1);
    assert!(said.talk.contains("already exists"), "{}", said.talk);
    let organisation =
        cli.run(&["--context", "one", "get", "organisations", "akdb", "-o", "json"]).expect(0).out;
    assert!(organisation.contains("softwarebetreiber"), "{organisation}");
    // The organisation exists now, so only keys of its users are accepted.
    let said =
        cli.run(&[&invite[..], &["--administrator-key", &cli.text("bert.pub")]].concat()).expect(1);
    assert!(said.talk.contains("create key"), "{}", said.talk);

    // An attacker has exchanged bert's public key on its way to the coordinator. So the digits that
    // bert sees do not match.
    let (config, address) = (cli.text("nord/verbund.yaml"), format!("127.0.0.1:{}", port()));
    let mut join = vec!["--lang", "en", "join", &invitation, "--no-wait", "--land", "DE-BY"];
    join.extend(["--config", &config, "--address", &address]);
    let bert = cli.text("bert");
    let of_bert =
        digits(&cli.run(&[&join[..], &["--key", &bert]].concat()).expect(8).talk).unwrap();
    let approve = |code: &str| {
        cli.run(&["--lang", "en", "--context", "one", "site", "approve", "nord", "--code", code])
    };
    let said = approve(&of_bert).expect(1);
    assert!(
        said.talk.contains("nothing was approved") && said.talk.contains("BY"),
        "{}",
        said.talk
    );
    assert!(approve("1234").expect(2).talk.contains("16 digits"));
    let said = cli
        .run(&["--lang", "en", "--context", "one", "site", "approve", "nord", "--yes"])
        .expect(2);
    assert!(said.talk.contains("--code"), "{}", said.talk);

    // Without a user's key, the digits match. They confirm only the site, as the command tells the
    // coordinator.
    let of_site = digits(&cli.run(&join).expect(8).talk).unwrap();
    assert_ne!(of_site, of_bert);
    let said = approve(&of_site).expect(0);
    assert!(said.talk.contains("no person's key"), "{}", said.talk);
    cli.run(&join).expect(0);

    // Another site cannot join with the same directory, and gets no advice to start the daemon
    // there.
    let other = cli.text("ost.invitation");
    cli.run(&["--context", "one", "invite", "ost", "--org", "akdb", "--out", &other]).expect(0);
    let mut there = join.clone();
    there[3] = &other;
    let said = cli.run(&there).expect(1);
    assert!(
        said.talk.contains(&cli.text("nord/data")) && !said.talk.contains("verbund serve"),
        "{}",
        said.talk
    );
}

#[test]
fn join_without_invitation_prints_the_command_for_later() {
    let cli = UserCli::new();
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
    let said = cli.run(&typed).expect(2);
    let key = cli.text(".config/verbund/keys/user.key");
    let command = format!("verbund {} --key file:{key} FILE", typed.join(" "));
    assert!(said.talk.contains(&command), "{}", said.talk);
}
