//! Exclusions in a federation with one coordinator.

use std::net::TcpListener;

use verbund_kit::{Said, UserCli};

use crate::certificates::Outside as _;
use crate::sites::{found, join, site_with_pki};
use crate::two_clusters::Page;

/// Runs a command of the coordinator. Its words have no spaces.
fn run(cli: &UserCli, command: &str) -> Said {
    cli.call(&["--context", "one"].into_iter().chain(command.split(' ')).collect::<Vec<_>>())
}

fn create_organisation(cli: &UserCli, name: &str) {
    let key = cli.new_key("user", name).unwrap();
    let create = ["--context", "one", "create", "org", name, "--administrator-key", &key];
    cli.call(&create).expect(0);
}

fn is_excluded(cli: &UserCli, member: &str) -> bool {
    run(cli, &format!("get {member} -o json")).expect(0).json()["status"]["standing"] == "excluded"
}

#[test]
#[ignore = "system: make test-system"]
fn only_coordinator_excludes_with_one_command() {
    let cli = UserCli::temporary().unwrap();
    let (nord, sued) = (site_with_pki(&cli, "nord"), site_with_pki(&cli, "sued"));
    let (_at_nord, _at_sued) = (found(&cli, &nord), join(&cli, &sued, "DE-BY"));
    create_organisation(&cli, "akdb");

    // Neither `--file-only` nor `approve` submits.
    let said = run(&cli, "exclude org akdb --reason x --file-only --out akdb.json --yes").expect(0);
    assert!(said.out.starts_with("Not in force yet"), "{}", said.all());
    let said = run(&cli, "approve akdb.json --yes").expect(0);
    assert!(said.err.starts_with("Nothing is in force"), "{}", said.all());
    assert!(!is_excluded(&cli, "organisations akdb"));

    let said = run(&cli, "submit akdb.json --site nord --site nrod").expect(0);
    assert!(said.err.contains("nrod did not accept"), "{}", said.all());
    assert!(!said.err.contains("already in force"), "{}", said.all());
    assert!(is_excluded(&cli, "organisations akdb"));

    let said = run(&cli, "exclude site sued --reason x --out sued.json --yes -o json").expect(0);
    assert!(is_excluded(&cli, "sites sued"), "{}", said.all());
    assert_eq!(nord.bundle_of(&cli, "sued.dvc")["keys"], serde_json::json!([]));
    let value = said.json();
    assert!(value["file"] == "sued.json" && value["submission"]["enforced"][0]["site"] == "nord");

    // Submitting it again is harmless.
    let said = run(&cli, "submit sued.json").expect(0);
    assert!(said.err.contains("already in force"), "{}", said.all());
}

#[test]
#[ignore = "system: make test-system"]
fn only_coordinator_excludes_with_one_button() {
    let cli = UserCli::temporary().unwrap();
    let _running = found(&cli, &site_with_pki(&cli, "nord"));
    create_organisation(&cli, "akdb");
    let page = Page::of(&cli, "one");

    let mut shown = String::new();
    verbund_kit::until_true("the page did not offer to exclude at once", || {
        shown = page.post("/exclusion/draw", "who=org:akdb&reason=sold");
        shown.contains("Sign and exclude now")
    });
    let form = format!("sure=yes&directive={}", hidden(&shown, "directive"));

    // A form that has not announced it does not submit.
    assert!(page.post("/exclusion/sign", &form).contains("not in force yet"));
    assert!(!is_excluded(&cli, "organisations akdb"));

    let answer =
        page.send("POST /exclusion/sign", &format!("{form}&last={}", hidden(&shown, "last")));
    assert!(answer.contains("location: /directives/"), "{answer}");
    verbund_kit::until_true("akdb is not excluded", || is_excluded(&cli, "organisations akdb"));
}

#[test]
#[ignore = "system: make test-system"]
fn clients_leave_an_excluded_site_that_keeps_running() {
    let cli = UserCli::temporary().unwrap();
    let (nord, sued) = (site_with_pki(&cli, "nord"), site_with_pki(&cli, "sued"));
    let (_at_nord, at_sued) = (found(&cli, &nord), join(&cli, &sued, "DE-BY"));

    // Each machine has to learn of the exclusion by itself. The page runs on yet another one.
    let on = |machine: &str, command: &str| {
        let mut command = cli.command(&command.split(' ').collect::<Vec<_>>());
        Said::of(command.env("XDG_STATE_HOME", cli.path(machine))).unwrap()
    };
    let answering = |machine| on(machine, "--context there status -o json").json()["site"].clone();

    // anna stays a member. Her context `only` is not used yet, so it knows no other site.
    sued.add_context(&cli, "there", "anna").unwrap();
    sued.add_context(&cli, "only", "anna").unwrap();
    cli.until(&["context", "show", "there"], |said| {
        cli.call(&["--context", "there", "get", "sites"]);
        said.out.contains("nord")
    });
    let page = Page::of(&cli, "there");
    page.shows("/", "Reported by sued");
    assert_eq!(["desk", "office"].map(answering), ["sued", "sued"]);

    // sued is not told, and needs some seconds to find out.
    on("office", "--context one exclude site sued --reason sold --file-only --out x.json --yes")
        .expect(0);
    on("office", "--context one submit x.json --site nord").expect(0);
    verbund_kit::until_true("status still comes from sued", || answering("desk") == "nord");
    page.shows("/", "Reported by nord");
    page.shows("/", "verbund context add there --replace");

    let said = on("desk", "--context there status").expect(3);
    assert!(said.out.contains("If you operate sued, stop its daemon"), "{}", said.all());
    let said = on("desk", "--context there --consistency stale get sites sued -o json").expect(0);
    assert_eq!(said.json()["status"]["standing"], "excluded");

    // No later command connects to the address of sued, whichever context it uses.
    drop(at_sued);
    let listener = TcpListener::bind(sued.admin_address()).unwrap();
    listener.set_nonblocking(true).unwrap();
    for machine in ["office", "desk"] {
        let said = on(machine, "--context only status").expect(3);
        assert!(said.err.contains("verbund context add only --replace"), "{}", said.all());
        assert_eq!(answering(machine), "nord");
    }
    assert!(listener.accept().is_err(), "a client has connected to the excluded site");

    let (address, data) = (nord.admin_address(), nord.data_dir().display().to_string());
    on("desk", &format!("context add only --replace --address {address} --data-dir {data}"))
        .expect(0);
    assert!(!on("desk", "--context only status").all().contains("site-excluded"));
}

/// Returns the value of a hidden field, encoded for a form.
fn hidden(html: &str, name: &str) -> String {
    let (_, rest) = html.split_once(&format!("name=\"{name}\" value=\"")).unwrap();
    let value = rest.split('"').next().unwrap().replace("&quot;", "\"").replace("&#34;", "\"");
    value.bytes().map(|byte| format!("%{byte:02X}")).collect::<Vec<_>>().concat()
}

#[test]
#[ignore = "system: make test-system"]
fn commands_name_what_they_leave_undone() {
    let cli = UserCli::temporary().unwrap();
    let (nord, sued) = (site_with_pki(&cli, "nord"), site_with_pki(&cli, "sued"));
    let (_at_nord, _at_sued) = (found(&cli, &nord), join(&cli, &sued, "DE-BY"));
    let warns = |command: &str, part: &str| {
        let said = run(&cli, command);
        assert!(said.err.contains(part), "{command}: {}", said.all());
        said.code
    };

    assert_eq!(warns("get sites nord --to-rotate", "ignores --to-rotate"), 0);
    assert_eq!(warns("get incidents --open --org dataport", "ignores --org"), 0);
    assert_eq!(warns("federation recover --dry-run --survivor sued", "ignores --survivor"), 0);
    let status = format!("keys rotate ca status --data-dir {}", nord.data_dir().display());
    assert_eq!(warns(&format!("{status} --certificate ca.pem"), "ignores --certificate"), 0);
    assert!(!run(&cli, &status).expect(0).err.contains("ignores"));

    let invite = "invite ost --org amt-sued --role";
    assert_eq!(warns(&format!("{invite} softwarebetreiber"), "keeps its roles"), 0);
    let said = run(&cli, &format!("{invite} plattformbetreiber --out ost.invitation")).expect(0);
    assert!(!said.err.contains("keeps its roles"), "{}", said.all());

    // The site's keys exist, in files and without an address for revocation lists.
    let ost = crate::sites::new_site(&cli, "ost");
    ost.init(&cli, &[]).unwrap();
    let join = "join ost.invitation --no-wait --land DE-BB --data-dir ost/data";
    let token = format!("--custody pkcs11:token=safe?module-path={}", cli.text("module.so"));
    assert_eq!(warns(&format!("{join} {token}"), "contains the key itself"), 1);
    assert_eq!(warns(&format!("{join} --pki-url http://ost.example"), "do not contain"), 8);

    assert!(!run(&cli, "resume site sued").expect(0).err.contains("resume org"));
    run(&cli, "suspend org amt-sued --yes").expect(0);
    assert_eq!(warns("resume site sued", "verbund resume org amt-sued"), 0);
}

#[test]
#[ignore = "system: make test-system"]
fn exclusion_impact_comes_from_a_remaining_site() {
    let cli = UserCli::temporary().unwrap();
    let (nord, sued) = (site_with_pki(&cli, "nord"), site_with_pki(&cli, "sued"));
    let running = found(&cli, &nord);
    let _other = join(&cli, &sued, "DE-BY");

    sued.add_context(&cli, "there", "c1").unwrap();
    // The context learns the other sites from the first answer.
    cli.until(&["--context", "there", "context", "show", "there"], |said| {
        cli.call(&["--context", "there", "get", "sites"]);
        said.out.contains("nord")
    });

    // Without an answer to the question, nothing is signed.
    let exclude = [
        "--lang",
        "en",
        "--context",
        "there",
        "exclude",
        "site",
        "sued",
        "--reason",
        "copied keys",
    ];
    let itself = "the site to be excluded";
    let said = cli.call(&exclude);
    assert!(said.err.contains("copied keys") && !said.err.contains(itself), "{}", said.all());

    drop(running);
    let said = cli.call(&exclude);
    assert!(
        said.err.contains(itself),
        "the command must warn that only the excluded site answered: {}",
        said.all()
    );
}
