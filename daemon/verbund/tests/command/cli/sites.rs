//! Sites of a small federation, created with the commands that operators use.

use super::{Running, Said, UserCli, port};

/// A site with its ports.
pub struct Site {
    pub name: &'static str,
    pub peers: u16,
    pub admin: u16,
    pub pki: u16,
    pub bundle: u16,
}

impl Site {
    /// Returns the issuers of the certificates that the node presents, starting with its own. Reads
    /// them from the bundle listener.
    pub fn issuers(&self) -> Vec<String> {
        let at = format!("127.0.0.1:{}", self.bundle);
        let output = std::process::Command::new("openssl")
            .args(["s_client", "-connect", &at, "-alpn", "http/1.1", "-tls1_3", "-showcerts"])
            .stdin(std::process::Stdio::null())
            .output()
            .expect("this test needs openssl: apt install openssl");
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        text.lines().filter_map(|line| line.trim().strip_prefix("i:")).map(str::to_owned).collect()
    }

    /// Creates the configuration and keys of a site. Its certificates contain the URL of its
    /// revocation lists.
    pub fn new(cli: &UserCli, name: &'static str) -> Self {
        let site = Self { name, peers: port(), admin: port(), pki: port(), bundle: port() };
        let (data, secret) = (cli.text(&format!("{name}/data")), cli.text("passphrase"));
        std::fs::create_dir_all(cli.path(name)).unwrap();
        let config = format!(
            "dataDir: {data}\nsite: {name}\nlisten:\n  peers: ['127.0.0.1:{}']\n  admin: ['127.0.0.1:{}']\n  \
             pki: ['127.0.0.1:{}']\n  bundle: ['127.0.0.1:{}']\nadvertise: ['127.0.0.1:{}']\n\
             passphraseSource: file:{secret}\nlowDiskBytes: 1MiB\n\
             raft: {{heartbeatMs: 100, electionMinMs: 400, electionMaxMs: 800}}\n",
            site.peers, site.admin, site.pki, site.bundle, site.peers
        );
        std::fs::write(cli.path(&format!("{name}.yaml")), config).unwrap();
        let url = format!("http://127.0.0.1:{}", site.pki);
        let init =
            ["init", "--site", name, "--federation", "dvc", "--data-dir", &data, "--pki-url", &url];
        cli.run(&init).expect(0);
        site
    }

    pub fn serve(&self, cli: &UserCli) -> Running {
        let config = cli.text(&format!("{}.yaml", self.name));
        Running::start(
            cli.command(&["serve", "--config", &config]),
            &cli.path(&format!("{}.log", self.name)),
        )
    }
}

/// Founds a federation `dvc` at `first`, with one coordinator `c1` (context `one`) and the
/// administrator `anna` (context `anna`), who also runs the site. Returns the running daemon.
pub fn found(cli: &UserCli, first: &Site) -> Running {
    let (coordinator, anna) = (cli.key("coordinator", "c1"), cli.key("user", "anna"));
    let (peers, api) =
        (format!("127.0.0.1:{}", first.peers), format!("api=127.0.0.1:{}", first.admin));
    let data = cli.text(&format!("{}/data", first.name));

    let mut found = vec![
        "found",
        "--timings",
        "quick",
        "--name",
        "dvc",
        "--threshold",
        "1",
        "--organisation",
        "dataport",
    ];
    found.extend(["--site", first.name, "--land", "DE-SH"]);
    found.extend(["--role", "koordinierungsstelle", "--role", "plattformbetreiber"]);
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
    found.extend(["--coordinator", &coordinator, "--data-dir", &data]);
    let own = format!("file:{}", cli.text("c1"));
    cli.run(&[&found[..], &["--context", "one", "--key", &own]].concat()).expect(0);

    let running = first.serve(cli);
    let (address, key) =
        (format!("127.0.0.1:{}", first.admin), format!("file:{}", cli.text("anna")));
    cli.run(&["context", "add", "anna", "--address", &address, "--data-dir", &data, "--key", &key])
        .expect(0);
    cli.until(&["--context", "one", "status"], |said| matches!(said.code, Some(0 | 4)));

    let bind =
        ["--context", "anna", "role", "bind", "anna", "plattformbetreiber", "--org", "dataport"];
    cli.run(&bind).expect(0);
    running
}

/// Lets another site join, with a new organisation. Its administrator also runs the site, with a
/// context that has the site's name. Returns the running daemon.
pub fn join(cli: &UserCli, site: &Site, land: &str) -> Running {
    let (organisation, person) = (format!("amt-{}", site.name), format!("p-{}", site.name));
    let key = cli.key("user", &person);
    let mut create =
        vec!["--context", "one", "org", "create", &organisation, "--display-name", "Amt"];
    create.extend([
        "--role",
        "plattformbetreiber",
        "--administrator",
        &person,
        "--administrator-key",
        &key,
    ]);
    cli.run(&create).expect(0);

    let (invitation, config) =
        (cli.text(&format!("{}.inv", site.name)), cli.text(&format!("{}.yaml", site.name)));
    cli.run(&[
        "--context",
        "one",
        "invite",
        site.name,
        "--org",
        &organisation,
        "--out",
        &invitation,
    ])
    .expect(0);

    let (api, key) =
        (format!("api=127.0.0.1:{}", site.admin), format!("file:{}", cli.text(&person)));
    let peers = format!("127.0.0.1:{}", site.peers);
    let mut join =
        vec!["join", &invitation, "--config", &config, "--land", land, "--address", &peers];
    join.extend(["--address", &api, "--context", site.name, "--key", &key]);
    let log = cli.path(&format!("{}.join.log", site.name));
    let mut joining = Running::start(cli.with_passphrase(&join), &log);

    let list = ["--context", "one", "list", "admissions", "-o", "json"];
    let hash = |said: &Said| {
        let all: serde_json::Value = serde_json::from_str(&said.out).ok()?;
        let all = all["items"].as_array()?.clone();
        let of_site = all.into_iter().find(|item| item["spec"]["request"]["site"] == site.name)?;
        Some(of_site["metadata"]["name"].as_str()?.to_owned())
    };
    let hash = hash(&cli.until(&list, |said| hash(said).is_some())).unwrap();
    cli.run(&["--context", "one", "site", "approve", site.name, "--hash", &hash, "--yes"])
        .expect(0);
    assert_eq!(joining.ended(), Some(0), "{}", std::fs::read_to_string(log).unwrap());

    let running = site.serve(cli);
    cli.until(&["--context", site.name, "get", "sites"], |said| said.code == Some(0));
    let bind = [
        "--context",
        site.name,
        "role",
        "bind",
        &person,
        "plattformbetreiber",
        "--org",
        &organisation,
    ];
    cli.run(&bind).expect(0);
    running
}
