//! Founds a federation, admits a second site, and replaces its lost node. Checks what the commands
//! print on the way, for example about waiting requests, repeated approvals and a site that does
//! not answer.

use verbund_kit::{Said, Site, UserCli, WAIT_TIMEOUT};

use crate::sites::{new_site, port, request_of};

#[test]
#[ignore = "system: make test-system"]
fn commands_work_from_founding_to_node_replacement() {
    let cli = UserCli::temporary().unwrap();
    let coordinators =
        [cli.new_key("coordinator", "c1").unwrap(), cli.new_key("coordinator", "c2").unwrap()];
    let (anna, bert) = (cli.new_key("user", "anna").unwrap(), cli.new_key("user", "bert").unwrap());
    // The keys of the site sued have another passphrase than those of its users.
    cli.secret("passphrase-of-sued", "the site's own\n").unwrap();
    let (nord, sued) = (new_site(&cli, "nord"), new_site(&cli, "sued"));
    let config = std::fs::read_to_string(sued.config()).unwrap();
    let config = config.replace(&cli.text("passphrase"), &cli.text("passphrase-of-sued"));
    std::fs::write(sued.config(), config).unwrap();

    // Found the federation, with the address of its API.
    let (peers, api) = (nord.peer_address(), format!("api=127.0.0.1:{}", nord.admin_port));
    let data = cli.text("nord/data");
    let mut found = vec![
        "found",
        "--name",
        "dvc",
        "--threshold",
        "2",
        "--organisation",
        "dataport",
        "--site",
        "nord",
    ];
    found.extend(["--timings", "quick"]);
    found.extend([
        "--role",
        "koordinierungsstelle",
        "--role",
        "plattformbetreiber",
        "--land",
        "DE-SH",
    ]);
    found.extend([
        "--administrator",
        "anna",
        "--administrator-key",
        &anna,
        "--address",
        &peers,
        "--address",
        &api,
    ]);
    found.extend([
        "--coordinator",
        &coordinators[0],
        "--coordinator",
        &coordinators[1],
        "--data-dir",
        &data,
    ]);
    // `found` rejects a key that the federation would not know, and creates nothing.
    let (stranger, own) =
        (format!("file:{}", cli.text("stranger")), format!("file:{}", cli.text("c1")));
    cli.new_key("user", "stranger").unwrap();
    let said = cli
        .call(&[&found[..], &["--lang", "en", "--context", "one", "--key", &stranger]].concat())
        .expect(2);
    assert!(
        said.err.contains("would not accept it") && !cli.path("nord/data").exists(),
        "{}",
        said.all()
    );
    let said = cli
        .call(&[&found[..], &["--lang", "en", "--context", "one", "--key", &own]].concat())
        .expect(0);
    assert!(
        said.err.contains(&format!("--address 127.0.0.1:{} ", nord.admin_port)),
        "{}",
        said.err
    );
    assert!(said.err.contains("verbund --context one status"), "{}", said.err);
    let mut at_nord = nord.serve(&cli).unwrap();
    nord.add_context(&cli, "two", "c2").unwrap();
    cli.until(&["--context", "one", "status"], |said| matches!(said.code, 0 | 4));

    // An empty list gives a readable message.
    let said = cli.call(&["--lang", "en", "get", "catalogue"]).expect(0);
    assert!(!said.err.contains("no catalogue"), "{}", said.err);
    let said = cli.call(&["--lang", "de", "get", "sites", "west"]).expect(1);
    assert!(said.err.contains("verbund get sites"), "{}", said.err);
    // A user without permission gets advice, in German.
    nord.add_context(&cli, "anna", "anna").unwrap();
    let said = cli
        .call(&["--lang", "de", "--context", "anna", "delete", "policy", "x", "--yes"])
        .expect(1);
    assert!(said.err.contains("--context"), "{}", said.err);

    // A site requests admission, and is listed while it waits.
    let mut create =
        vec!["create", "org", "akdb", "--display-name", "AKDB", "--role", "plattformbetreiber"];
    create.extend(["--administrator", "bert", "--administrator-key", &bert]);
    cli.call(&create).expect(0);
    let (invitation, config) = (cli.text("invitation"), cli.text("sued/verbund.yaml"));
    cli.call(&["keys", "init", "--federation", "dvc", "--config", &config]).expect(0);
    reject_request(&cli, &sued);
    cli.call(&["invite", "sued", "--org", "akdb", "--out", &invitation]).expect(0);
    let (api, key) =
        (format!("api=127.0.0.1:{}", sued.admin_port), format!("file:{}", cli.text("bert")));
    let peers = sued.peer_address();
    let mut join =
        vec!["join", &invitation, "--config", &config, "--land", "DE-BY", "--address", &peers];
    join.extend(["--address", &api, "--context", "sued", "--key", &key]);
    let mut joining = cli.spawn(&join, &cli.path("join.log")).unwrap();
    let hash = request_of(&cli, "sued");
    let said = cli.call(&["--lang", "en", "get", "sites", "-o", "wide"]).expect(0);
    assert!(said.out.contains("sued") && said.out.contains("0 of 2"), "{}", said.out);
    assert!(cli.call(&["describe", "site", "sued"]).expect(8).out.contains("DE-BY"));
    assert!(cli.call(&["--lang", "en", "status"]).out.contains("sued (akdb)"));

    // Starting the daemon now, or joining again with another Land, reports the waiting request.
    let said = cli.bare(&["--lang", "en", "serve", "--config", &config]).expect(1);
    assert!(
        said.err.contains("request for admission that waits")
            && !said.err.contains("verbund found"),
        "{}",
        said.err
    );
    let again = [
        "--lang",
        "en",
        "join",
        &invitation,
        "--config",
        &config,
        "--land",
        "DE-SN",
        "--wait",
        "1s",
    ];
    let said = cli.call(&again).expect(8);
    assert!(
        said.err.contains("already sent with DE-BY") && said.err.contains("not with DE-SN"),
        "{}",
        said.err
    );

    // A repeated approval counts only once, so the request still waits.
    let approve = |context| {
        cli.call(&["--context", context, "approve", "site", "sued", "--hash", &hash, "--yes"])
    };
    approve("one").expect(8);
    let said = approve("one").expect(8);
    assert!(said.out.contains("1 ") && said.out.contains("2 "), "{}", said.all());
    approve("two").expect(0);
    assert_eq!(
        joining.wait(WAIT_TIMEOUT).unwrap().code(),
        Some(0),
        "{}",
        std::fs::read_to_string(cli.path("join.log")).unwrap()
    );
    assert!(!cli.call(&["--lang", "en", "status"]).out.contains("sued (akdb)"));
    let said = std::fs::read_to_string(cli.path("join.log")).unwrap();
    assert!(
        said.contains(&format!("serve --config {config}"))
            && said.contains("--context sued status"),
        "{said}"
    );
    let at_sued = sued.serve(&cli).unwrap();
    cli.until(&["--context", "sued", "get", "sites"], |said| said.code == 0);

    // With the next command, even `status`, the context learns the address and the pin of the new
    // site. It also learns an address that changed a moment ago.
    let shown = || cli.call(&["--context", "one", "context", "show", "one"]).expect(0).out;
    cli.call(&["--context", "one", "status"]);
    assert!(shown().contains(&format!("sued: 127.0.0.1:{}", sued.admin_port)), "{}", shown());
    cli.call(&[
        "--context",
        "sued",
        "create",
        "role",
        "bert",
        "plattformbetreiber",
        "--org",
        "akdb",
    ])
    .expect(0);
    let moved = |addresses: &[&str]| {
        let mut update = vec!["--context", "sued", "update", "node", "0.2"];
        addresses.iter().for_each(|address| update.extend(["--address", address]));
        cli.call(&update).expect(0);
        cli.call(&["--context", "one", "get", "sites"]).expect(0);
    };
    moved(&[&peers, "api=127.0.0.1:1"]);
    assert!(shown().contains("sued: 127.0.0.1:1\n"), "{}", shown());
    moved(&[&peers, &api]);
    assert!(shown().contains(&format!("sued: 127.0.0.1:{}\n", sued.admin_port)), "{}", shown());

    // Replacing a node that still answers needs explicit consent.
    let replace = ["--lang", "en", "--context", "one", "node", "replace", "0.2", "--yes"];
    let said = cli.call(&replace).expect(3);
    assert!(
        said.err.contains("sued") && said.err.contains("--accept running-node"),
        "{}",
        said.err
    );

    audit(&cli);

    // Only nord votes. Without it, sued answers: with stale data on request, otherwise with an
    // error about the quorum.
    drop(at_nord);
    let said = cli
        .call(&["--lang", "en", "--context", "one", "get", "sites", "--consistency=stale"])
        .expect(0);
    assert!(said.out.contains("nord") && said.err.contains("sued"), "{}", said.all());
    let said = cli.call(&["--lang", "en", "--context", "one", "get", "sites"]).expect(1);
    assert!(
        said.err.contains("majority") && said.err.contains("--consistency stale"),
        "{}",
        said.err
    );
    // `check network` works without a majority, too.
    let said = cli
        .call(&["--lang", "en", "--context", "sued", "check", "network", "--config", &config])
        .expect(3);
    assert!(
        said.out.contains("nord") && said.out.contains(&nord.peer_port.to_string()),
        "{}",
        said.all()
    );
    at_nord = nord.serve(&cli).unwrap();
    cli.until(&["--context", "one", "get", "sites"], |said| {
        said.code == 0 && !said.err.contains("sued")
    });

    // Both coordinators approve the replacement of sued's node while it is stopped.
    sued.add_context(&cli, "one-at-sued", "c1").unwrap();
    cli.call(&["--context", "one-at-sued", "get", "sites"]).expect(0);
    drop(at_sued);
    invite_while_own_site_is_down(&cli);
    let said = cli.call(&[&replace[..], &["--accept=running-node"]].concat()).expect(8);
    let hash = said.out.split_whitespace().rfind(|word| word.len() == 64).unwrap().to_owned();
    let said = cli.call(&["--lang", "en", "--context", "one", "status"]);
    assert!(said.out.contains(&format!("verbund approve {}", &hash[..12])), "{}", said.out);
    assert!(said.out.contains("--pki-url"), "the missing --pki-url is reported: {}", said.out);
    let said = cli.call(&["--lang", "en", "describe", "proposal", &hash[..12]]).expect(0);
    assert!(said.out.contains("0.2") && said.out.contains("1 of 2"), "{}", said.out);
    let again = cli.call(&["--context", "one", "approve", &hash[..12], "--yes"]).expect(8);
    assert!(again.out.contains('1') && again.out.contains('2'), "{}", again.all());
    let said =
        cli.call(&["--lang", "en", "--context", "two", "approve", &hash[..12], "--yes"]).expect(0);
    assert!(said.out.contains("0.2"), "the output names the replaced node: {}", said.out);
    let said = cli.call(&["--lang", "en", "--context", "one", "status"]).expect(4);
    assert!(
        said.out.contains("sued has no node") && said.out.contains("verbund node add"),
        "{}",
        said.out
    );

    // After a restart, the node learns from nord that it was removed.
    let _at_sued = sued.serve(&cli).unwrap();
    let given_up = |said: &Said| said.code == 3 && said.out.contains("removed permanently");
    cli.until(&["--lang", "en", "--context", "sued", "status"], given_up);

    // The site gets a new node. This needs two passphrases, which are different here.
    nord.add_context(&cli, "bert-at-nord", "bert").unwrap();
    let (old, new) = (cli.text("sued/data"), cli.text("sued/data-2"));
    let add = [
        "--context",
        "bert-at-nord",
        "--lang",
        "en",
        "node",
        "add",
        "sued",
        "--ca-dir",
        &old,
        "--data-dir",
        &new,
    ];
    let said = cli.call(&[&add[..], &["--address", &peers]].concat()).expect(1);
    assert!(
        said.err.contains("wrong passphrase"),
        "control: the keys have another passphrase: {}",
        said.err
    );
    let said = cli.call(&[&add[..], &["--config", &config]].concat()).expect(0);
    assert!(said.err.contains(&format!("serve --config {config}")), "{}", said.err);
    assert!(
        said.err.contains(&format!("{old}/keys/root.key")),
        "the root key stays in the old directory: {}",
        said.err
    );
    assert!(cli.call(&["--context", "one", "get", "nodes"]).expect(0).out.contains("0.3"));
    drop(at_nord);
}

/// The context's own site is down, so the invitation contains the address and the pin of the site
/// that answers.
fn invite_while_own_site_is_down(cli: &UserCli) {
    let invitation = cli.text("west.invitation");
    let invite = [
        "--lang",
        "en",
        "--context",
        "one-at-sued",
        "invite",
        "west",
        "--org",
        "akdb",
        "--out",
        &invitation,
    ];
    let said = cli.call(&invite).expect(0);
    assert!(said.err.contains("nord"), "nord answered: {}", said.err);

    let (config, address) = (cli.text("west/verbund.yaml"), format!("127.0.0.1:{}", port()));
    let join = [
        "join",
        &invitation,
        "--no-wait",
        "--land",
        "DE-NI",
        "--config",
        &config,
        "--address",
        &address,
    ];
    let said = cli.call(&join).expect(8);

    let hash = said
        .err
        .lines()
        .map(str::trim)
        .find(|line| line.len() == 64 && line.bytes().all(|b| b.is_ascii_hexdigit()));
    // A script can reject the request with the printed hash.
    let hash = hash.unwrap_or_else(|| panic!("{}", said.all()));
    let refuse =
        ["--context", "one", "reject", "site", "west", "--hash", hash, "--reason", "test", "--yes"];
    cli.call(&refuse).expect(0);
}

/// An export must end at an index that a majority of sites has signed. Otherwise the error names
/// the first possible one.
fn audit(cli: &UserCli) {
    let out = cli.text("audit.export");
    let export = |to: &str| {
        cli.call(&[
            "--lang",
            "en",
            "--context",
            "one",
            "audit",
            "export",
            "--out",
            &out,
            "--to",
            to,
        ])
    };
    let named = |said: &Said| {
        let word = said.err.split("the first is ").nth(1)?;
        Some(word.split('.').next()?.to_owned())
    };

    cli.until(&["--context", "one", "status"], |_| {
        let said = export("1").expect(1);
        named(&said).is_some_and(|first| export(&first).code == 0)
    });

    // `audit list` reads the exported file, too. Its JSON is the same in every language.
    let list = |lang: &str, more: &[&str]| {
        let arguments =
            [&["--lang", lang, "--context", "one", "audit", "list", &out], more].concat();
        cli.call(&arguments).expect(0)
    };

    // The first export may end before the entry about bert. A later one contains it.
    cli.until(&["--context", "one", "status"], |_| {
        std::fs::remove_file(&out).unwrap();
        cli.call(&["--context", "one", "audit", "export", "--out", &out]).expect(0);
        list("en", &["--author", "bert"]).out.contains("gave akdb/bert the role")
    });
    let said = list("en", &["--author", "bert"]);
    assert!(said.out.contains("gave akdb/bert the role plattformbetreiber"), "{}", said.all());
    assert!(!said.out.contains("coordinator"), "{}", said.all());

    let json = |lang| list(lang, &["-o", "json"]).out;
    assert_eq!(json("en"), json("de"));
    let all: serde_json::Value = serde_json::from_str(&json("en")).unwrap();
    let created = |item: &&serde_json::Value| {
        item["kind"] == "createOrganisation" && item["subject"] == "akdb"
    };
    let created = all["items"].as_array().unwrap().iter().find(created).unwrap();
    assert_eq!(
        (&created["outcome"], &created["author"]["owner"]),
        (&"accepted".into(), &"coordinator".into())
    );

    let index = created["index"].to_string();
    let said = cli
        .call(&[
            "--lang",
            "de",
            "--context",
            "one",
            "audit",
            "list",
            "--from",
            &index,
            "--to",
            &index,
        ])
        .expect(0);
    assert!(
        said.out.contains("hat die Organisation akdb (AKDB) angelegt")
            && said.out.lines().count() == 2,
        "{}",
        said.all()
    );
}

/// One coordinator approves a site, and the other one rejects it. The site gets the reason, and
/// stops waiting.
fn reject_request(cli: &UserCli, site: &Site) {
    let name = site.name.as_str();
    let (invitation, config) = (cli.text("first.invitation"), site.config().display().to_string());
    cli.call(&["invite", name, "--org", "akdb", "--out", &invitation]).expect(0);
    let join = ["--lang", "de", "join", &invitation, "--config", &config, "--land", "DE-BY"];
    let mut joining = cli.spawn(&join, &cli.path("refused.log")).unwrap();

    let hash = request_of(cli, name);
    cli.call(&["--context", "one", "approve", "site", name, "--hash", &hash, "--yes"]).expect(8);

    let reason = "Fingerabdruck passt nicht";
    let refuse = ["--context", "two", "reject", "site", name, "--hash", &hash, "--reason", reason];
    assert!(
        cli.call(&refuse).expect(2).err.contains("--yes"),
        "without a terminal, the command needs --yes"
    );
    let said = cli.call(&[&refuse[..], &["--yes", "--lang", "en"]].concat()).expect(0);
    assert!(said.err.contains("verbund invite sued --org akdb"), "{}", said.err);

    assert_eq!(joining.wait(WAIT_TIMEOUT).unwrap().code(), Some(1));
    let said = std::fs::read_to_string(cli.path("refused.log")).unwrap();
    assert!(said.contains(reason) && said.contains("endgültig abgelehnt"), "{said}");

    // Another `join` prints the reason again, and so does a late approval.
    assert!(cli.call(&join).expect(1).err.contains(reason));
    let approve =
        ["--lang", "en", "--context", "one", "approve", "site", name, "--hash", &hash, "--yes"];
    let said = cli.call(&approve).expect(1);
    assert!(said.err.contains(reason) && said.err.contains("verbund invite sued"), "{}", said.err);

    assert!(
        !cli.call(&["--context", "one", "status"]).out.contains(name),
        "a rejected request no longer waits"
    );
    assert!(cli.call(&["--context", "one", "get", "admissions"]).expect(0).out.contains(reason));
}
