//! Small federations of the kit's sites, with the names that the tests expect in the output. Each
//! daemon belongs to the test, which stops it by dropping it.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;

use verbund_identity::{Genesis, sha256};
use verbund_kit::{Ports, Process, Said, Site, SiteNetwork, UserCli, WAIT_TIMEOUT};

pub const RAFT: &str = "raft: {heartbeatMs: 100, electionMinMs: 400, electionMaxMs: 800}";

/// Returns a port that a daemon can use again after a restart.
pub fn port() -> u16 {
    Ports::free().unwrap()
}

/// Returns the answer of a listener without TLS, including the headers.
pub fn page(port: u16, path: &str) -> String {
    let mut stream = TcpStream::connect(("127.0.0.1", port)).unwrap();
    write!(stream, "GET {path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n").unwrap();
    let mut text = String::new();
    stream.read_to_string(&mut text).unwrap();
    text
}

/// Configures a site in the user's home. If it founds a federation, it belongs to dataport and is in
/// Schleswig-Holstein.
pub fn new_site(cli: &UserCli, name: &str) -> Site {
    let network = SiteNetwork { name: Some(name.to_owned()), ..SiteNetwork::default() };
    let mut site = Site::new(&cli.path(""), 1, network, cli, RAFT).unwrap();
    (site.organisation, site.land) = ("dataport".to_owned(), "DE-SH");
    site
}

/// Like [`new_site`], with keys. The site serves trust bundles and revocation lists, and its
/// certificates contain their URL.
pub fn site_with_pki(cli: &UserCli, name: &str) -> Site {
    let site = new_site(cli, name);
    let [pki, bundle] = [site.pki_port, site.bundle_port].map(|port| format!("127.0.0.1:{port}"));
    let extra = format!("listen.pki: [{pki:?}]\nlisten.bundle: [{bundle:?}]\n{RAFT}");
    site.configure(cli, &extra).unwrap();
    site.init(cli, &["--pki-url", &format!("http://{pki}")]).unwrap();
    site
}

/// Returns the issuers of the certificates that the node presents, starting with its own. Reads
/// them from the bundle listener.
pub fn issuers(site: &Site) -> Vec<String> {
    let at = format!("127.0.0.1:{}", site.bundle_port);
    let output = std::process::Command::new("openssl")
        .args(["s_client", "-connect", &at, "-alpn", "http/1.1", "-tls1_3", "-showcerts"])
        .stdin(std::process::Stdio::null())
        .output()
        .expect("this test needs openssl: apt install openssl");
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    text.lines().filter_map(|line| line.trim().strip_prefix("i:")).map(str::to_owned).collect()
}

/// Founds a federation `dvc` at `first` without starting it. It has one coordinator `c1` (context
/// `one`) and the administrator `anna`.
pub fn prepare_founding(cli: &UserCli, first: &Site) {
    let (coordinator, anna) =
        (cli.new_key("coordinator", "c1").unwrap(), cli.new_key("user", "anna").unwrap());
    let (api, own) = (format!("api={}", first.admin_address()), format!("file:{}", cli.text("c1")));
    let more = ["--timings", "quick", "--address", &api, "--context", "one", "--key", &own];
    first.found(cli, ("anna", anna.as_str()), &[coordinator], 1, &more).unwrap();
}

/// Like [`prepare_founding`], and returns the running daemon. anna (context `anna`) also runs the
/// site.
pub fn found(cli: &UserCli, first: &Site) -> Process {
    prepare_founding(cli, first);
    let running = first.serve(cli).unwrap();
    first.add_context(cli, "anna", "anna").unwrap();
    cli.until(&["--context", "one", "status"], |said| matches!(said.code, 0 | 4));
    bind_operator(cli, "anna", "anna", "dataport");
    running
}

/// Lets another site join, with a new organisation. Its administrator also runs the site, with a
/// context that has the site's name. Returns the running daemon.
pub fn join(cli: &UserCli, site: &Site, land: &str) -> Process {
    let name = site.name.as_str();
    let (organisation, person) = (format!("amt-{name}"), format!("p-{name}"));
    create_organisation(cli, &organisation, "Amt", &person);

    let (config, api) = (site.config().display().to_string(), site.admin_address());
    let (api, key) = (format!("api={api}"), format!("file:{}", cli.text(&person)));
    let more = ["--config", &config, "--address", &api, "--context", name, "--key", &key];
    admit(cli, site, &organisation, land, &more, &["one"]);
    let running = site.serve(cli).unwrap();

    cli.until(&["--context", name, "get", "sites"], |said| said.code == 0);
    bind_operator(cli, name, &person, &organisation);
    running
}

/// Founds a federation at nord, where dataport runs software, and admits sued, which akdb operates.
/// Both coordinators, `one` and `two`, must agree.
pub fn two_sites(cli: &UserCli) -> ([Site; 2], [Process; 2]) {
    two_sites_at(cli, verbund_machine::FORMAT)
}

/// Like [`two_sites`], at this log format.
pub fn two_sites_at(cli: &UserCli, format: u32) -> ([Site; 2], [Process; 2]) {
    let coordinators =
        [cli.new_key("coordinator", "c1").unwrap(), cli.new_key("coordinator", "c2").unwrap()];
    let anna = cli.new_key("user", "anna").unwrap();
    let (nord, sued) = (new_site(cli, "nord"), new_site(cli, "sued"));
    nord.found(cli, ("anna", anna.as_str()), &coordinators, 2, &["--timings", "quick"]).unwrap();
    change_genesis(cli, |genesis| Genesis { format, ..genesis });
    let at_nord = nord.serve(cli).unwrap();
    for (context, key) in [("one", "c1"), ("two", "c2"), ("anna", "anna")] {
        nord.add_context(cli, context, key).unwrap();
    }
    cli.until(&["--context", "one", "status"], |said| matches!(said.code, 0 | 4));

    create_organisation(cli, "akdb", "AKDB", "bert");
    sued.init(cli, &[]).unwrap();
    let data = ["--data-dir", &cli.text("sued/data")];
    admit(cli, &sued, "akdb", "DE-BY", &data, &["one", "two"]);
    let at_sued = sued.serve(cli).unwrap();
    sued.add_context(cli, "bert", "bert").unwrap();
    cli.until(&["--context", "bert", "get", "sites"], |said| said.code == 0);
    ([nord, sued], [at_nord, at_sued])
}

/// Changes the genesis document of nord before its first start.
pub fn change_genesis(cli: &UserCli, change: impl FnOnce(Genesis) -> Genesis) {
    let path = cli.path("nord/data/genesis.json");
    let (genesis, id) = Genesis::from_bytes(&std::fs::read(&path).unwrap()).unwrap();
    let changed = change(genesis).to_bytes();
    std::fs::write(&path, &changed).unwrap();

    let (old, new) = (id.to_string(), sha256(&changed).to_string());
    let files = ["nord/data/enrolment.json", ".config/verbund/contexts.yaml"];
    for file in files.map(|file| cli.path(file)).iter().filter(|file| file.exists()) {
        let text = std::fs::read_to_string(file).unwrap();
        std::fs::write(file, text.replace(&old, &new)).unwrap();
    }
}

/// Invites a site that has its keys, and lets it join, without starting it. `more` are further
/// arguments of `verbund join`. The site must need the approval of all `coordinators`.
pub fn admit(
    cli: &UserCli,
    site: &Site,
    organisation: &str,
    land: &str,
    more: &[&str],
    coordinators: &[&str],
) {
    let (name, peers) = (site.name.as_str(), site.peer_address());
    let invitation = cli.text(&format!("{name}.invitation"));
    cli.call(&["--context", "one", "invite", name, "--org", organisation, "--out", &invitation])
        .expect(0);

    let join = ["join", &invitation, "--land", land, "--address", &peers];
    let log = cli.path(&format!("{name}.join.log"));
    let mut joining = cli.spawn(&[&join[..], more].concat(), &log).unwrap();
    let hash = request_of(cli, name);
    for (at, &context) in coordinators.iter().enumerate() {
        let code = if at + 1 < coordinators.len() { 8 } else { 0 };
        cli.call(&["--context", context, "approve", "site", name, "--hash", &hash, "--yes"])
            .expect(code);
    }
    assert_eq!(joining.wait(WAIT_TIMEOUT).unwrap().code(), Some(0), "{}", joining.log_tail());
}

/// Waits for the site's request, and returns its hash.
pub fn request_of(cli: &UserCli, site: &str) -> String {
    let hash_in = |said: &Said| {
        let all: serde_json::Value = serde_json::from_str(&said.out).ok()?;
        let waits = |item: &&serde_json::Value| {
            item["spec"]["request"]["site"] == site && item["status"]["refused"].is_null()
        };
        let found = all["items"].as_array()?.iter().find(waits)?;
        Some(found["metadata"]["name"].as_str()?.to_owned())
    };
    let list = ["--context", "one", "get", "admissions", "-o", "json"];
    hash_in(&cli.until(&list, |said| hash_in(said).is_some())).unwrap()
}

/// Creates an organisation that operates sites, and the key file of its administrator.
pub fn create_organisation(cli: &UserCli, name: &str, display_name: &str, administrator: &str) {
    let key = cli.new_key("user", administrator).unwrap();
    let create = ["--context", "one", "create", "org", name, "--display-name", display_name];
    let user = ["--administrator", administrator, "--administrator-key", &key];
    cli.call(&[&create[..], &["--role", "plattformbetreiber"], &user[..]].concat()).expect(0);
}

fn bind_operator(cli: &UserCli, context: &str, user: &str, organisation: &str) {
    let bind = ["create", "role", user, "plattformbetreiber", "--org", organisation];
    cli.call(&[&["--context", context][..], &bind[..]].concat()).expect(0);
}
