//! A federation whose keys are all in a PKCS #11 token (SoftHSM2), which is also missing for a
//! while.

use std::path::{Path, PathBuf};
use std::process::Command;

use verbund_kit::{Process, Said, UserCli, until_true};

use crate::sites::port;

const PIN: &str = "27182818";

/// A user's files, and a token for all keys.
struct Vault {
    cli: UserCli,
}

impl Vault {
    fn new() -> Self {
        let vault = Self { cli: UserCli::temporary().unwrap() };
        vault.cli.secret("pin", PIN).unwrap();
        vault.store("first");
        let made =
            ["--init-token", "--free", "--label", "dvc", "--so-pin", "31415926", "--pin", PIN];
        let output = Command::new("softhsm2-util")
            .args(made)
            .env("SOFTHSM2_CONF", vault.configuration("first"))
            .output();
        let output = output.expect("SoftHSM2 is missing: make test-system installs it");
        assert!(output.status.success(), "{output:?}");
        vault
    }

    /// Creates a directory for tokens, with its configuration of SoftHSM2.
    fn store(&self, name: &str) {
        std::fs::create_dir(self.cli.path(name)).unwrap();
        let text = format!(
            "directories.tokendir = {}\nobjectstore.backend = file\nlog.level = ERROR\n",
            self.cli.text(name)
        );
        std::fs::write(self.configuration(name), text).unwrap();
    }

    fn configuration(&self, name: &str) -> PathBuf {
        self.cli.path(&format!("{name}.conf"))
    }

    fn uri(&self, object: Option<&str>) -> String {
        let known = [
            "/usr/lib/softhsm/libsofthsm2.so",
            "/usr/lib64/pkcs11/libsofthsm2.so",
            "/usr/lib/pkcs11/libsofthsm2.so",
        ];
        let module = known.into_iter().find(|path| Path::new(path).exists()).unwrap();
        let object = object.map(|object| format!(";object={object}")).unwrap_or_default();
        format!(
            "pkcs11:token=dvc{object}?module-path={module}&pin-source=file:{}",
            self.cli.text("pin")
        )
    }

    fn command(&self, arguments: &[&str], store: &str) -> Command {
        let mut command = self.cli.bare_command(arguments);
        command.env("SOFTHSM2_CONF", self.configuration(store));
        command
    }

    /// Runs the program with the first token and without a passphrase.
    fn run(&self, arguments: &[&str]) -> Said {
        self.command(arguments, "first").output().unwrap().into()
    }

    fn until(&self, arguments: &[&str], wanted: impl Fn(&Said) -> bool) -> Said {
        Said::until(&mut self.command(arguments, "first"), wanted).unwrap()
    }

    fn token_directory(&self) -> PathBuf {
        std::fs::read_dir(self.cli.path("first")).unwrap().next().unwrap().unwrap().path()
    }

    fn key(&self, kind: &str, name: &str) -> String {
        let said = self
            .run(&["keys", "new", "--kind", kind, "--custody", &self.uri(Some(name))])
            .expect(0);
        said.out.trim().to_owned()
    }

    /// Founds a federation with these public keys and starts its daemon. All private keys are in
    /// the token, so that no passphrase is needed. Returns the daemon, the address of its API, and
    /// its data directory.
    fn found(&self, alice: &str, anna: &str) -> (Process, String, String) {
        let (cli, uri) = (&self.cli, self.uri(None));
        let (peers, admin, data) = (port(), port(), cli.text("data"));
        let (at_peers, at_admin) = (format!("127.0.0.1:{peers}"), format!("127.0.0.1:{admin}"));

        let mut found = vec![
            "found",
            "--name",
            "dvc",
            "--threshold",
            "1",
            "--organisation",
            "dataport",
            "--site",
            "nord",
        ];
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
            anna,
            "--address",
            &at_peers,
        ]);
        found.extend(["--coordinator", alice, "--data-dir", &data, "--custody", &uri]);
        self.run(&found).expect(0);

        let config = format!(
            "dataDir: {data}\nlisten:\n  peers: ['{at_peers}']\n  admin: ['{at_admin}']\nadvertise: ['{at_peers}']\n\
             custody: '{uri}'\nlowDiskBytes: 1MiB\nraft: {{heartbeatMs: 100, electionMinMs: 400, electionMaxMs: 800}}\n"
        );
        std::fs::write(cli.path("verbund.yaml"), config).unwrap();
        let yaml = cli.text("verbund.yaml");
        let mut serve = self.command(&["serve", "--config", &yaml], "first");
        let serving = Process::spawn("nord", &mut serve, &cli.path("log")).unwrap();

        let key = self.uri(Some("alice"));
        self.run(&[
            "context",
            "add",
            "alice",
            "--address",
            &at_admin,
            "--data-dir",
            &data,
            "--key",
            &key,
        ])
        .expect(0);
        self.until(&["status"], |said| matches!(said.code, 0 | 4));
        (serving, at_admin, data)
    }
}

#[test]
#[ignore = "system: make test-system"]
fn federation_works_with_all_keys_in_a_token() {
    let vault = Vault::new();
    let (cli, uri) = (&vault.cli, vault.uri(None));
    let said = vault.run(&["keys", "probe", &uri]).expect(0);
    assert!(said.out.contains("CKM_ECDH1_DERIVE"), "{}", said.all());
    let (alice, anna) = (vault.key("coordinator", "alice"), vault.key("user", "anna"));
    assert!(alice.starts_with("p384:") && anna.starts_with("p256:"), "{alice} {anna}");
    let said = vault
        .run(&[
            "--lang",
            "de",
            "keys",
            "new",
            "--kind",
            "user",
            "--custody",
            &vault.uri(Some("anna")),
        ])
        .expect(1);
    assert!(said.err.contains("schon einen Schlüssel anna"), "{}", said.err);

    let (serving, _, data) = vault.found(&alice, &anna);
    let said = vault.run(&["keys", "list", "--custody", &uri]).expect(0);
    for name in [
        "alice",
        "anna",
        "nord.dvc:site-root",
        "nord.dvc:issuing-ca",
        "nord.dvc:node",
        "nord.dvc:sealing",
    ] {
        assert!(said.out.contains(name), "{}", said.out);
    }
    let said = vault.run(&["--lang", "en", "keys", "list", &format!("{data}/keys")]).expect(0);
    assert!(!said.out.contains("sealed file") && said.out.contains("dvc"), "{}", said.out);
    let create = |name| {
        [
            "create",
            "org",
            name,
            "--display-name",
            "A",
            "--administrator",
            "b",
            "--administrator-key",
        ]
    };
    let (other, third) = (vault.key("user", "bert"), vault.key("user", "carl"));
    vault.run(&[&create("akdb")[..], &[&other, "--role", "plattformbetreiber"]].concat()).expect(0);

    // The token generates the coordinator's sealing key once.
    for _ in 0..2 {
        vault.run(&["coordinator", "sealing-key"]).expect(0);
    }
    let said = vault.run(&["keys", "list", "--custody", &uri]).expect(0);
    assert_eq!(
        said.out.lines().filter(|line| line.contains("verbund-sealing-")).count(),
        1,
        "{}",
        said.out
    );

    // The coordinator's key in the token also signs directives.
    let (file, reason) = (cli.text("exclusion.json"), "its keys were copied");
    let exclude = ["exclude", "org", "akdb", "--reason", reason, "--file-only", "--out", &file];
    vault.run(&[&exclude[..], &["--yes"]].concat()).expect(0);
    vault.run(&["submit", &file, "--site", "nord"]).expect(0);
    let said = vault.run(&["get", "organisations", "akdb", "-o", "json"]).expect(0);
    assert_eq!(said.json()["status"]["standing"], "excluded");

    // Nothing can be signed without the token. Once it is back, signing works without a restart of
    // the daemon.
    let (here, away) = (vault.token_directory(), cli.path("away"));
    std::fs::rename(&here, &away).unwrap();
    let again = [&create("fitko")[..], &[&third, "--role", "plattformbetreiber"]].concat();
    for (lang, words) in [("de", "kein Token mit dem Namen"), ("en", "no token with the label")] {
        let said = vault.run(&[&["--lang", lang], &again[..]].concat()).expect(1);
        assert!(said.err.contains(words), "{}", said.err);
    }
    std::fs::rename(&away, &here).unwrap();
    vault.until(&again, |said| said.code == 0);
    vault.until(&["status"], |said| matches!(said.code, 0 | 4));

    // With a wrong PIN, the daemon exits with a code for which the service manager does not restart
    // it. Each restart would be another attempt, and many tokens lock themselves without a warning.
    drop(serving);
    std::fs::write(cli.path("pin"), "1234").unwrap();
    let said =
        vault.run(&["--lang", "en", "serve", "--config", &cli.text("verbund.yaml")]).expect(9);
    assert!(said.err.contains("rejected the PIN"), "{}", said.err);
    let unit = include_str!("../../../../deploy/systemd/verbund.service");
    assert!(unit.lines().any(|line| line == "RestartPreventExitStatus=9"), "{unit}");
}

#[test]
#[ignore = "system: make test-system"]
fn missing_token_blocks_only_new_certificates() {
    let vault = Vault::new();
    let cli = &vault.cli;
    let (_serving, at, data) =
        vault.found(&vault.key("coordinator", "alice"), &vault.key("user", "anna"));
    let anna = vault.uri(Some("anna"));
    vault
        .run(&["context", "add", "anna", "--address", &at, "--data-dir", &data, "--key", &anna])
        .expect(0);
    // These users have their keys in files, so that any failure is due to the site's token.
    let create = |user: &str, key: &str| {
        ["--context", "anna", "create", "user", user, "--org", "dataport", "--key", key]
            .map(str::to_owned)
    };
    for user in ["dora", "emil"] {
        let key = cli.new_key("user", user).unwrap();
        vault.run(&create(user, &key).each_ref().map(String::as_str)).expect(0);
        let file = format!("file:{}", cli.text(user));
        cli.call(&["context", "add", user, "--address", &at, "--data-dir", &data, "--key", &file])
            .expect(0);
    }
    vault
        .run(&["--context", "anna", "create", "role", "dora", "administrator", "--org", "dataport"])
        .expect(0);
    cli.call(&["--context", "dora", "get", "sites"]).expect(0);
    let log = cli.path("watch.log");
    let _watching = cli.spawn(&["--context", "dora", "get", "users", "--watch"], &log).unwrap();
    until_true("the watch did not start", || {
        std::fs::read_to_string(&log).unwrap().contains("dora")
    });

    let (here, away) = (vault.token_directory(), cli.path("away"));
    std::fs::rename(&here, &away).unwrap();
    // With a valid certificate, users can still read and write, and an open watch continues.
    let key = cli.new_key("user", "frieda").unwrap();
    cli.call(&[
        "--context",
        "dora",
        "create",
        "user",
        "frieda",
        "--org",
        "dataport",
        "--key",
        &key,
    ])
    .expect(0);
    until_true("the watch did not continue", || {
        std::fs::read_to_string(&log).unwrap().contains("frieda")
    });
    // A user who needs a new certificate gets the reason why there is none.
    let said = cli.call(&["--lang", "de", "--context", "emil", "get", "sites"]).expect(1);
    assert!(said.err.contains("kann zurzeit nicht signieren"), "{}", said.err);
    assert!(said.err.contains("kein Token mit dem Namen dvc"), "{}", said.err);
    std::fs::rename(&away, &here).unwrap();
    cli.until(&["--context", "emil", "get", "sites"], |said| said.code == 0);
}

#[test]
#[ignore = "system: make test-system"]
fn backup_check_rejects_a_token_with_other_keys() {
    let vault = Vault::new();
    let (cli, uri, data) = (&vault.cli, vault.uri(None), vault.cli.text("data"));
    let check = |store: &str, more: &[&str]| -> Said {
        let arguments = [&["--lang", "en", "keys", "backup-check", &uri][..], more].concat();
        vault.command(&arguments, store).output().unwrap().into()
    };
    vault
        .run(&[
            "keys",
            "init",
            "--site",
            "nord",
            "--federation",
            "dvc",
            "--data-dir",
            &data,
            "--custody",
            &uri,
        ])
        .expect(0);
    let again = vault
        .run(&[
            "--lang",
            "en",
            "keys",
            "init",
            "--site",
            "nord",
            "--federation",
            "dvc",
            "--data-dir",
            &data,
        ])
        .expect(0);
    assert!(
        !again.out.contains("created"),
        "a second run must find the keys without --custody: {}",
        again.out
    );

    vault.store("copy");
    let (from, to) = (vault.token_directory(), cli.path("copy/token"));
    std::fs::create_dir(&to).unwrap();
    for entry in std::fs::read_dir(&from).unwrap() {
        let entry = entry.unwrap();
        std::fs::copy(entry.path(), to.join(entry.file_name())).unwrap();
    }
    let said = check("copy", &["--data-dir", &data]).expect(0);
    assert!(
        said.out.contains("nord.dvc:site-root") && said.out.contains("nord.dvc:sealing"),
        "{}",
        said.out
    );
    assert!(!said.out.contains("issuing-ca"), "the other keys have no backup: {}", said.out);
    check("first", &["--custody", &uri]).expect(0);

    // A token with the same label but other keys is not a backup.
    vault.store("false");
    let made = ["--init-token", "--free", "--label", "dvc", "--so-pin", "31415926", "--pin", PIN];
    let output = Command::new("softhsm2-util")
        .args(made)
        .env("SOFTHSM2_CONF", vault.configuration("false"))
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    let said = check("false", &["--data-dir", &data]).expect(3);
    assert!(said.out.contains("initialised again"), "{}", said.all());
    let other = cli.text("other");
    let make = [
        "keys",
        "init",
        "--site",
        "nord",
        "--federation",
        "dvc",
        "--data-dir",
        &other,
        "--custody",
        &uri,
    ];
    Said::from(vault.command(&make, "false").output().unwrap()).expect(0);
    let said = check("false", &["--data-dir", &data]).expect(3);
    assert!(said.out.contains("this is another token"), "{}", said.all());
}

#[test]
#[ignore = "system: make test-system"]
fn wrong_pin_creates_no_keys() {
    let vault = Vault::new();
    let (uri, data) = (vault.uri(None), vault.cli.text("data"));
    vault.cli.secret("pin", "0000").unwrap();

    for (lang, words) in [("de", "hat die PIN abgelehnt"), ("en", "rejected the PIN")] {
        let init = [
            "--lang",
            lang,
            "keys",
            "init",
            "--site",
            "nord",
            "--federation",
            "dvc",
            "--data-dir",
            &data,
            "--custody",
            &uri,
        ];
        let said = vault.run(&init).expect(1);
        assert!(said.err.contains(words) && !said.err.contains("0000"), "{}", said.err);
    }
    assert!(!vault.cli.path("data/keys/root.key").exists());

    let said = vault
        .run(&[
            "--lang",
            "de",
            "keys",
            "new",
            "--kind",
            "user",
            "--custody",
            "pkcs11:token=a?pin-value=1",
        ])
        .expect(2);
    assert!(said.err.contains("pin-source"), "{}", said.err);
}
