//! Help and errors for new users, in both languages. These commands need no daemon.

use verbund_identity::InvitationToken;
use verbund_kit::{Said, UserCli};
use verbund_model::{FederationId, Hash};

#[test]
fn help_lists_values_in_one_language() {
    let cli = UserCli::temporary().unwrap();
    let help = |arguments: &[&str]| {
        let all: Vec<&str> = arguments.iter().copied().chain(["--help"]).collect();
        cli.bare(&all).expect(0).out
    };

    for (arguments, values) in [
        (&["found"][..], &["koordinierungsstelle", "DE-NI"][..]),
        (&["create", "org"], &["plattformbetreiber", "softwarelieferant"]),
        (&["create", "role"], &["cloud-service-anbieter", "auditor"]),
        (&["join"], &["DE-BW", "DE-TH"]),
        (&["get"], &["catalogue", "admissions"]),
        (&["describe"], &["role-bindings"]),
    ] {
        for lang in ["de", "en"] {
            let text = help(&[&["--lang", lang], arguments].concat());
            assert!(values.iter().all(|value| text.contains(value)), "{arguments:?}: {text}");
            assert_eq!(text.contains("[OPTIONS]"), lang == "en", "{text}");
            assert_eq!(text.contains("[OPTIONEN]"), lang == "de", "{text}");
        }
    }

    assert!(help(&["--lang", "de"]).contains("<BEFEHL>"));
    let join = help(&["--lang", "de", "join"]);
    assert!(
        join.contains("[EINLADUNG]") && join.contains("<DATEI>") && !join.contains("INVITATION"),
        "{join}"
    );
}

#[test]
fn wrong_values_are_explained_in_german() {
    let cli = UserCli::temporary().unwrap();
    for (arguments, words) in [
        (&["create", "role", "anna", "admin", "--org", "o"][..], "unbekannter Wert admin"),
        (&["get", "site-s"], "unbekannte Art site-s"),
        (&["resume", "site", "Nord!"], "ist kein gültiger Name"),
        (&["update", "site", "nord", "--land", "NDS"], "ist kein Land"),
        (&["node", "back", "7"], "keine Knotenkennung"),
        (&["approve", "site", "nord", "--hash", "abc"], "Mindestens"),
        (&["coordinator", "replace", "eins", "--key", "x"], "keine ganze Zahl"),
        (&["resume", "site", "nord", "sued"], "sued"),
    ] {
        let said = cli.bare(&[&["--lang", "de"], arguments].concat()).expect(2);
        assert!(said.err.contains(words), "{arguments:?}: {}", said.err);
        assert!(!said.err.contains("expected") && !said.err.contains("wanted"), "{}", said.err);
    }
}

#[test]
fn missing_files_and_wrong_passphrases_are_explained() {
    let cli = UserCli::temporary().unwrap();
    let key = cli.text("anna.key");
    cli.new_key("user", "anna.key").unwrap();

    let said = cli.call(&["--lang", "de", "keys", "show", "/nonexistent/key"]).expect(1);
    assert!(said.err.contains("nicht vorhanden") && !said.err.contains("os error"), "{}", said.err);
    let said =
        cli.call(&["--lang", "de", "keys", "new", "--kind", "user", "--out", &key]).expect(1);
    assert!(said.err.contains("gibt es schon"), "{}", said.err);

    // Open a site's keys with a wrong passphrase.
    let data = cli.text("data");
    cli.call(&["keys", "init", "--site", "nord", "--federation", "dvc", "--data-dir", &data])
        .expect(0);
    cli.secret("passphrase", "wrong\n").unwrap();
    let invitation = invitation(&cli);

    for (lang, words) in [("de", "falsche Passphrase"), ("en", "wrong passphrase")] {
        let said = cli
            .call(&["--lang", lang, "join", &invitation, "--data-dir", &data, "--land", "DE-SH"])
            .expect(1);
        assert!(
            said.err.contains(words) && said.err.contains("--passphrase-source"),
            "{}",
            said.err
        );
    }
}

/// In `verbund keys new --out anna.key > anna.key.pub`, the shell creates the empty file before the
/// program starts.
#[test]
fn keys_new_replaces_an_empty_public_key_file() {
    let cli = UserCli::temporary().unwrap();
    let (key, public) = (cli.text("anna.key"), cli.path("anna.key.pub"));
    let mut command = cli.command(&["keys", "new", "--out", &key]);
    command.stdout(std::fs::File::create(&public).unwrap());
    Said::from(command.output().unwrap()).expect(0);
    assert_eq!(
        std::fs::read_to_string(public).unwrap(),
        cli.call(&["keys", "show", &key]).expect(0).out
    );
}

/// The directory may be the wrong one, or its disk not mounted. So nothing is created there.
#[test]
fn empty_data_directory_is_rejected() {
    let cli = UserCli::temporary().unwrap();
    std::fs::create_dir(cli.path("empty")).unwrap();
    for command in [&["keys", "issued"][..], &["keys", "revoke", "4a4a", "--yes"], &["serve"]] {
        let said = cli
            .call(&[&["--lang", "en"], command, &["--data-dir", &cli.text("empty")]].concat())
            .expect(1);
        assert!(said.err.contains("its disk is mounted"), "{command:?}: {}", said.all());
    }
    assert_eq!(std::fs::read_dir(cli.path("empty")).unwrap().count(), 0);
}

/// Writes an invitation of an unreachable federation. Returns its path.
fn invitation(cli: &UserCli) -> String {
    let token = InvitationToken {
        federation: FederationId(Hash([7; 32])),
        federation_name: "dvc".parse().unwrap(),
        generation: 0,
        site: "nord".parse().unwrap(),
        organisation: "dataport".parse().unwrap(),
        expires: u64::MAX / 4,
        contacts: vec!["127.0.0.1:1".parse().unwrap()],
        pin: Hash([8; 32]),
        secret: "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAE".to_owned(),
    };
    cli.secret("invitation", &token.to_text()).unwrap();
    cli.text("invitation")
}

#[test]
fn join_needs_the_keys_of_the_invited_site() {
    let cli = UserCli::temporary().unwrap();
    let (invitation, empty, other) = (invitation(&cli), cli.text("empty"), cli.text("other"));
    let join = |data: &str| cli.call(&["join", &invitation, "--data-dir", data, "--land", "DE-SH"]);
    let said = join(&empty).expect(1);
    assert!(said.err.contains("verbund keys init --site nord --federation dvc"), "{}", said.err);
    assert!(!cli.path("empty").exists(), "the data directory must not be created");
    cli.call(&["keys", "init", "--site", "sued", "--federation", "dvc", "--data-dir", &other])
        .expect(0);
    let said = join(&other).expect(1);
    assert!(said.err.contains("sued.dvc") && said.err.contains("nord.dvc"), "{}", said.err);
    assert!(!cli.path("other/join.json").exists(), "no request may be signed");
    // With the right keys, the request is signed. Only the contact does not answer.
    let right = cli.text("right");
    cli.call(&["keys", "init", "--site", "nord", "--federation", "dvc", "--data-dir", &right])
        .expect(0);
    join(&right).expect(1);
    assert!(cli.path("right/join.json").exists());
}

#[test]
fn passphrase_source_follows_the_documented_order() {
    let cli = UserCli::temporary().unwrap();
    let file = cli.text("verbund.yaml");
    cli.secret("verbund.yaml", "passphraseSource: file:/of/the/file\n").unwrap();

    let config = |arguments: &[&str], variable: Option<&str>| {
        let mut command =
            cli.bare_command(&[&["-o", "json"], arguments, &["--config", &file]].concat());
        variable.map(|value| command.env("VERBUND_PASSPHRASE_SOURCE", value));
        Said::from(command.output().unwrap())
    };
    let shown = |said: &Said| {
        let all: serde_json::Value =
            serde_json::from_str(&said.out).unwrap_or_else(|_| panic!("{}", said.all()));
        let setting = &all["passphraseSource"];
        (
            setting["value"].as_str().unwrap().to_owned(),
            setting["source"].as_str().unwrap().to_owned(),
        )
    };

    assert_eq!(
        shown(&config(&["node", "config"], None)),
        ("file:/of/the/file".to_owned(), format!("{file}:1"))
    );

    // For the site's keys, the file overrides the variable, which is meant for users' keys.
    let said = config(&["node", "config"], Some("env:X"));
    assert_eq!(
        shown(&said),
        ("file:/of/the/file".to_owned(), format!("{file}:1")),
        "{}",
        said.all()
    );

    // The flag overrides both.
    for variable in [None, Some("env:X")] {
        let said = config(&["node", "config", "--passphrase-source", "prompt"], variable);
        assert_eq!(
            shown(&said),
            ("prompt".to_owned(), "--passphrase-source".to_owned()),
            "{}",
            said.all()
        );
    }

    // `check config` tries to read the passphrase file.
    let said = config(&["check", "config"], None).expect(3);
    assert!(
        said.err.contains("/of/the/file") && said.err.contains(&format!("{file}:1")),
        "{}",
        said.err
    );
    config(
        &["check", "config", "--passphrase-source", &format!("file:{}", cli.text("passphrase"))],
        None,
    )
    .expect(0);

    // Without the setting in the file, the variable applies.
    cli.secret("verbund.yaml", "site: nord\n").unwrap();
    let said = config(&["node", "config"], Some("env:X"));
    assert_eq!(
        shown(&said),
        ("env:X".to_owned(), "VERBUND_PASSPHRASE_SOURCE".to_owned()),
        "{}",
        said.all()
    );
}

#[test]
fn configured_passphrase_source_opens_the_sites_keys() {
    let cli = UserCli::temporary().unwrap();
    let (config, data) = (cli.text("verbund.yaml"), cli.text("data"));
    cli.secret("site-secret", "the passphrase of the site\n").unwrap();
    let of_site = format!("file:{}", cli.text("site-secret"));
    cli.secret(
        "verbund.yaml",
        &format!("site: nord\ndataDir: {data}\npassphraseSource: {of_site}\n"),
    )
    .unwrap();

    // The environment contains the source of a user's passphrase, which is a different one.
    cli.call(&["keys", "init", "--federation", "dvc", "--config", &config]).expect(0);
    let invitation = invitation(&cli);
    let join = ["--lang", "en", "join", &invitation, "--config", &config, "--land", "DE-SH"];

    // The user's passphrase does not open the site's keys. As a flag, it overrides the
    // configuration.
    let of_cli = format!("file:{}", cli.text("passphrase"));
    let said = cli.call(&[&join[..], &["--passphrase-source", &of_cli]].concat()).expect(1);
    assert!(
        said.err.contains("wrong passphrase") && !cli.path("data/join.json").exists(),
        "{}",
        said.err
    );

    // The passphrase from the configuration opens them. Only the contact does not answer.
    cli.call(&join).expect(1);
    assert!(cli.path("data/join.json").exists());
}

#[test]
#[ignore = "system: make test-system"]
fn missing_configuration_is_reported() {
    let cli = UserCli::temporary().unwrap();
    let installed = std::path::Path::new("/etc/verbund/verbund.yaml");
    assert!(!installed.exists(), "this test needs a machine without {}", installed.display());

    for (lang, words) in [("en", "no configuration found"), ("de", "keine Konfiguration gefunden")]
    {
        // Operators would put a matrix of mere defaults into a firewall request.
        let said = cli.call(&["--lang", lang, "node", "firewall-rules"]).expect(2);
        assert!(
            said.err.contains(words) && said.err.contains("--config") && said.out.is_empty(),
            "{}",
            said.all()
        );
        let said = cli.call(&["--lang", lang, "check", "config"]).expect(4);
        assert!(said.err.contains(words), "{}", said.all());
    }

    // A file or a flag is enough.
    cli.secret("verbund.yaml", "site: nord\n").unwrap();
    let file = cli.text("verbund.yaml");
    assert!(
        cli.call(&["node", "firewall-rules", "--config", &file]).expect(0).out.contains("7100")
    );
    let said = cli.call(&["check", "config", "--site", "nord"]).expect(0);
    assert!(!said.err.contains("no configuration"), "{}", said.all());
}

#[test]
fn json_and_yaml_do_not_depend_on_the_language() {
    let cli = UserCli::temporary().unwrap();
    cli.new_key("user", "anna").unwrap();
    let (data, config, key) = (cli.text("data"), cli.text("verbund.yaml"), cli.text("anna"));
    cli.secret(
        "verbund.yaml",
        &format!("site: nord\ndataDir: {data}\nadvertise: ['nord.example:7100']\n"),
    )
    .unwrap();
    cli.call(&["keys", "init", "--federation", "dvc", "--config", &config]).expect(0);

    let pin = "ab".repeat(32);
    let other = format!("sued={pin}");
    let (address, of_sued) = ("127.0.0.1:7101", "sued=127.0.0.1:7201");
    let mut add =
        vec!["context", "add", "one", "--address", address, "--federation", &pin, "--pin", &pin];
    add.extend(["--other", of_sued, "--other-pin", &other]);
    cli.call(&add).expect(0);

    let reference = format!("file:{key}");
    let keys = cli.text("data/keys");
    let commands: [&[&str]; 12] = [
        &["version"],
        &["keys", "list", &keys],
        &["keys", "show", &key],
        &["context", "list"],
        &["context", "show", "one"],
        &["node", "config", "--config", &config],
        &["check", "config", "--config", &config],
        &["node", "firewall-rules", "--config", &config, "--context", "none"],
        &[
            "node",
            "firewall-rules",
            "--config",
            &config,
            "--syslog-address",
            "siem:6514",
            "--syslog-ca-file",
            &key,
            "--context",
            "none",
        ],
        &["check", "network", "--config", &config, "--context", "none"],
        &["keys", "init", "--federation", "dvc", "--config", &config],
        &["context", "add", "one", "--replace", "--key", &reference],
    ];

    let mut data = 0;
    for command in commands {
        for format in ["json", "yaml"] {
            let said = |lang| cli.call(&[command, &["--lang", lang, "-o", format]].concat());
            let (german, english) = (said("de"), said("en"));
            assert_eq!(german.code, english.code, "{command:?}: {}", german.all());
            assert_eq!(german.out, english.out, "{command:?} -o {format}");
            data += usize::from(!english.out.is_empty());
        }
    }
    assert!(data >= 16, "most commands print data: {data}");

    // The text output differs, so the language was in effect.
    let said = |lang| cli.call(&["--lang", lang, "keys", "list", &keys]).out;
    assert_ne!(said("de"), said("en"));
}

#[test]
fn every_command_has_a_manual_page_in_both_languages() {
    let cli = UserCli::temporary().unwrap();
    for (lang, heading) in [("de", "BESCHREIBUNG"), ("en", "DESCRIPTION")] {
        cli.bare(&["--lang", lang, "man", &cli.text(lang)]).expect(0);
        let page = |name: &str| std::fs::read_to_string(cli.path(lang).join(name)).unwrap();
        let approve = page("verbund-approve-site.1");
        assert!(
            approve.contains(r"\-\-fingerprint") && approve.contains(&format!(".SH {heading}\n")),
            "{approve}"
        );

        // All pages to which a page refers exist.
        let (mut below, mut seen) = (vec!["verbund.1".to_owned()], 0);
        while let Some(name) = below.pop() {
            let others =
                |line: &str| line.strip_suffix("(1)").map(|name| name.replace(r"\-", "-") + ".1");
            below.extend(page(&name).lines().filter_map(others));
            seen += 1;
        }
        assert_eq!(std::fs::read_dir(cli.path(lang)).unwrap().count(), seen);
        assert!(seen > 100, "{seen}");
    }

    let said = cli.bare(&["--lang", "de", "man", "/dev/null/man"]).expect(1);
    assert!(said.err.contains("/dev/null/man") && !said.err.contains("os error"), "{}", said.err);
}

#[test]
fn key_file_outside_of_tests_is_costly_to_guess() {
    let cli = UserCli::temporary().unwrap();
    let mut command = cli.command(&["keys", "new", "--kind", "user", "--out", &cli.text("key")]);
    assert!(command.env_remove("VERBUND_TEST_WEAK_KEY_FILES").output().unwrap().status.success());

    let file: serde_json::Value =
        serde_json::from_slice(&std::fs::read(cli.path("key")).unwrap()).unwrap();
    let wanted =
        serde_json::json!({ "name": "argon2id", "memoryKib": 65_536, "passes": 3, "lanes": 4 });
    assert_eq!(file["header"]["kdf"], wanted);
}
