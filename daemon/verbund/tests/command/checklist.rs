//! Owners follow the checklist of an exclusion, with its commands as printed, until it is empty.

use std::collections::BTreeSet;
use std::sync::Arc;

use data_encoding::BASE64;
use serde_json::{Value, json};
use verbund_agent_core::ObjectKey;
use verbund_kit::market::{DELIVERY, ENTRY, ORDER, TEMPLATE};
use verbund_kit::{Process, Said, Site, until_true};

use crate::sites::{admit, new_site, request_of};
use crate::two_clusters::{Page, RunningAgent, Scene, TestCluster, workload};

#[track_caller]
pub fn has(said: &Said, parts: &[&str]) {
    assert!(parts.iter().all(|part| said.all().contains(part)), "{parts:?}: {}", said.all());
}

fn write(scene: &Scene, name: &str, content: &str) {
    std::fs::write(scene.cli.path(name), content).unwrap();
}

pub fn open(scene: &Scene, number: u64) -> Vec<Value> {
    let said = scene.run("one", &format!("describe exclusion {number} -o json"));
    let items = said.json()["exclusions"][0]["open"].as_array().unwrap().clone();
    assert_eq!(said.code, if items.is_empty() { 0 } else { 4 });
    items
}

fn kinds(items: &[Value]) -> BTreeSet<&str> {
    items.iter().map(|item| item["id"].as_str().unwrap().split('/').next().unwrap()).collect()
}

/// Runs a command line in a shell, and answers its question with yes.
pub fn paste(scene: &Scene, context: &str, line: &str) -> Said {
    let split = std::process::Command::new("sh")
        .args(["-c", &format!("printf '%s\\n' {line}")])
        .output()
        .unwrap();
    let words = String::from_utf8(split.stdout).unwrap();
    let words: Vec<&str> =
        ["--context", context].into_iter().chain(words.lines().skip(1)).collect();

    let said = scene.cli.call(&words);
    if said.code == 2 && said.err.contains("--yes") {
        return scene.cli.call(&[&words[..], &["--yes"]].concat());
    }
    said
}

/// Lets the owner of an item run its commands, as her checklist prints them.
fn work_on(scene: &Scene, number: u64, item: &Value) {
    let context = match item["owner"].as_str() {
        None => "one",
        Some("dataport") => "anna",
        Some(_) => "bert",
    };
    let shown = scene.run(context, &format!("describe exclusion {number}")).out;
    let (own, _) = shown.split_once("For others").unwrap_or((&shown, ""));

    for command in item["commands"].as_array().unwrap().iter().map(|one| one.as_str().unwrap()) {
        assert!(own.contains(&format!("\n    {command}\n")), "{command}: {shown}");
        paste(scene, context, command).expect(0);
    }
}

/// Works on all items but the standby, which needs another site.
fn follow(scene: &Scene, number: u64) {
    let mut done = Vec::new();
    while let Some(item) = open(scene, number).into_iter().find(|one| one["id"] != "standby/kfz") {
        assert!(!done.contains(&item), "its commands did not end {item}");
        work_on(scene, number, &item);
        done.push(item);
    }
}

fn copies(scene: &Scene, role: &str) -> Vec<String> {
    let placement = scene.run("anna", "get placements kfz -o json").json();
    let all = placement["status"]["copies"].as_array().into_iter().flatten();
    all.filter(|copy| copy["role"] == role).map(|copy| copy["cluster"].to_string()).collect()
}

#[track_caller]
fn until_copy(scene: &Scene, role: &str, cluster: &str) {
    until_true(&format!("kfz has no {role} copy on {cluster}"), || {
        copies(scene, role) == [json!(cluster).to_string()]
    });
}

fn add_clusters(scene: &Scene, nord: &Arc<TestCluster>) -> [RunningAgent; 2] {
    for (site, user) in scene.sites.iter().zip(["anna", "bert"]) {
        let (name, agents) = (&site.name, site.agents_address());
        let add = format!("cluster add {name}-1 --agent-dir {name}-1 --agents {agents}");
        scene.run(user, &format!("{add} --site {name} --network landesnetz")).expect(0);
    }
    [scene.agent("nord-1", nord), scene.agent("sued-1", &TestCluster::new("192.0.2.2", false))]
}

fn kfz() -> Value {
    let mut spec = workload(&[]);
    (spec["mode"], spec["secrets"]) = (json!({ "exclusive": { "fence": "guard" } }), json!(["db"]));
    spec
}

/// Starts `kfz` on sued-1, with its standby on nord-1.
fn deploy(scene: &Scene) {
    let set = "verbund secret set db --workload kfz --from-env-file kfz.db.env";
    has(&scene.apply("anna", "Workload", "kfz", &kfz()), &[set]);
    for command in ["why kfz", "describe workload kfz", "status"] {
        has(&scene.run("anna", command), &[set]);
    }
    write(scene, "kfz.db.env", "password=first\n");
    paste(scene, "anna", &format!("{set} --to sued")).expect(0);
    until_copy(scene, "active", "sued-1");

    let reseal = "verbund secret reseal db --workload kfz --from-file password=kfz.db.password";
    has(&scene.run("anna", "why kfz"), &["not sealed for nord", reseal]);
    write(scene, "kfz.db.password", "first");
    paste(scene, "anna", reseal).expect(0);
    until_copy(scene, "standby", "nord-1");
}

/// akdb, which also runs sued, orders `melde-db` from dataport.
fn order(scene: &Scene, delivery: &str) {
    write(scene, "entry.yaml", ENTRY);
    write(scene, "template.yaml", TEMPLATE);
    write(scene, "delivery.yaml", delivery);
    write(scene, "order.yaml", ORDER);

    for (context, command) in [
        ("one", "update org akdb --add-role cloud-service-kunde --add-role softwarebetreiber"),
        ("anna", "create role anna cloud-service-anbieter --org dataport"),
        ("bert", "create role bert cloud-service-kunde --org akdb"),
        ("bert", "create role bert softwarebetreiber --org akdb"),
        ("anna", "create order-key"),
        ("bert", "create order-key"),
        ("anna", "apply --org dataport -f entry.yaml -f template.yaml"),
        ("bert", "apply -f order.yaml"),
        ("anna", "order fulfil melde-db -f delivery.yaml"),
    ] {
        scene.run(context, command).expect(0);
    }
}

fn password(scene: &Scene) -> String {
    let order = scene.run("bert", "get order melde-db -o json").expect(0).json();
    order["status"]["access"]["password"].as_str().unwrap().to_owned()
}

/// Returns what the first signer and the submitter read.
pub fn exclude(scene: &Scene, member: &str) -> (Said, Said) {
    let file = format!("{}.json", member.replace(' ', "-"));
    let exclude = format!("exclude {member} --reason copied --file-only --out {file} --yes");
    let preview = scene.run("one", &exclude).expect(8);
    scene.run("two", &format!("approve {file} --yes")).expect(0);
    (preview, scene.run("one", &format!("submit {file}")).expect(0))
}

/// sued asks to return before anything is replaced, and a coordinator rejects that.
fn return_too_early(scene: &Scene, page: &Page) -> Site {
    let invite = "verbund invite sued2 --org akdb --out sued2.invitation";
    has(&scene.run("one", "describe exclusion"), &[invite]);
    paste(scene, "one", invite).expect(0);
    let (site, address) = (new_site(&scene.cli, "sued2"), scene.sites[1].peer_address());
    site.init(&scene.cli, &[]).unwrap();
    let join = "join sued2.invitation --no-wait --land DE-BY --data-dir sued2/data --address";
    let words: Vec<&str> = join.split(' ').chain([address.as_str()]).collect();
    scene.cli.call(&words).expect(8);

    let hash = request_of(&scene.cli, "sued2");
    let warnings = ["ran sued, which was excluded", "of bert is from before", "same addresses"];
    has(&scene.run("one", &format!("approve site sued2 --hash {hash}")).expect(2), &warnings);
    warnings.iter().for_each(|text| page.shows(&format!("/admissions/{hash}"), text));
    scene.run("one", &format!("reject site sued2 --hash {hash} --reason early --yes")).expect(0);
    std::fs::remove_file(scene.cli.path("sued2.invitation")).unwrap();
    site
}

fn readmit(scene: &Scene, site: &Site) -> (Process, RunningAgent) {
    admit(&scene.cli, site, "akdb", "DE-BY", &["--data-dir", "sued2/data"], &["one", "two"]);
    let daemon = site.serve(&scene.cli).unwrap();

    let place = "--site sued2 --coordinates 48.1,10.1 --fallback --agent-dir sued2-1";
    let add = format!("cluster add sued2-1 {place} --agents {}", site.agents_address());
    scene.run("bert", &add).expect(0);
    (daemon, scene.agent("sued2-1", &TestCluster::new("192.0.2.3", false)))
}

fn thief_adds_an_administrator(scene: &Scene) {
    for command in [
        "keys new --out backup",
        "create user backup --org akdb --key backup.pub",
        "create role backup administrator --org akdb",
    ] {
        scene.run("thief", command).expect(0);
    }

    scene.sites[0].add_context(&scene.cli, "backup", "backup").unwrap();
    scene.run("backup", "update org akdb --display-name Mine").expect(0);
}

fn customer_gets_a_new_password(scene: &Scene, nord: &Arc<TestCluster>, page: &Page) {
    let (old, renew) =
        (password(scene), "verbund order fulfil melde-db -f delivery.yaml --new-secrets");
    has(&scene.run("bert", "describe order melde-db"), &["Your access data is exposed"]);
    page.shows("/orders/melde-db", "Your access data is exposed");
    has(&scene.run("anna", "get secrets --to-rotate").expect(3), &[renew]);

    let set = "secret set zugang --workload melde-db --from-env-file kfz.db.env --yes";
    has(&scene.run("anna", set).expect(0), &["akdb has ordered melde-db", renew]);
    confirm_on_the_page(scene, page);
    assert!(kinds(&open(scene, 1)).contains("access"), "akdb has the old password");
    page.shows("/orders/melde-db", "has not given you new access data");

    write(scene, "kfz.db.password", "second");
    follow(scene, 1);

    // bert reads this with his new key.
    let new = password(scene);
    assert_ne!(new, old);
    has(&scene.run("bert", "describe order melde-db"), &["There is new access data"]);
    page.shows("/orders/melde-db", "There is new access data");
    until_value(nord, ["melde-db", "zugang", "POSTGRES_PASSWORD"], &new);
}

fn until_value(cluster: &TestCluster, [workload, secret, key]: [&str; 3], value: &str) {
    let object = ObjectKey::new("v1", "Secret", Some(workload), secret);
    until_true(&format!("{key} of the Secret {secret} has another value"), || {
        let mut found = Value::Null;
        cluster.simulated.tamper(&workload.parse().unwrap(), &object, |body| found = body.clone());
        found["data"][key] == BASE64.encode(value.as_bytes())
    });
}

fn confirm_on_the_page(scene: &Scene, page: &Page) {
    let is_listed = || scene.run("anna", "get secrets --to-rotate").out.contains("zugang");
    let secret = scene.run("anna", "get secrets melde-db.zugang -o json").json();
    let form = format!("name=zugang&version={}", secret["metadata"]["resourceVersion"]);
    page.shows("/workloads/melde-db/secrets", "Confirm zugang");

    page.send("POST /workloads/melde-db/secrets/replaced", &form);
    assert!(is_listed(), "the box was not ticked");
    page.post("/workloads/melde-db/secrets/replaced", &format!("{form}&replaced=yes"));
    assert!(!is_listed());
}

/// akdb is excluded with its new site, and never returns.
fn organisation_never_returns(scene: &Scene, nord: &TestCluster) {
    let mut spec = workload(&[]);
    (spec["mode"], spec["standby"]) = (json!({ "parallel": { "copies": 1 } }), Value::Null);
    (spec["organisation"], spec["secrets"]) = (json!("akdb"), json!(["key"]));
    scene.apply("bert", "Workload", "amt", &spec).expect(0);
    scene.run("bert", "secret set key --workload amt --from-env-file kfz.db.env --yes").expect(0);

    exclude(scene, "org akdb");
    let items = open(scene, 2);
    assert!(items.iter().all(|item| item["owner"] != "akdb"), "{items:?}");
    let orphan = items.iter().find(|item| item["id"] == "orphan/amt").unwrap();
    let hand_over = orphan["commands"][0].as_str().unwrap().replace("ORGANISATION", "dataport");
    let said = paste(scene, "one", &format!("{hand_over} -o json")).expect(8).json();
    let hash = said["proposal"].as_str().or(said["waiting"]["subject"].as_str()).unwrap();
    scene.run("two", &format!("approve {hash} --yes")).expect(8);
    scene.run("anna", &format!("approve {hash} --yes")).expect(0);

    // Another value shows that the site can open what the new owner has resealed.
    write(scene, "amt.key.password", "resealed");
    let reseal = "secret reseal key --workload amt --from-file password=amt.key.password --yes";
    scene.run("anna", reseal).expect(0);
    until_value(nord, ["amt", "key", "password"], "resealed");

    assert!(open(scene, 2).iter().any(|item| item["id"] == "secret/amt.key"));
    let set = scene.run("anna", &reseal.replace("reseal", "set")).expect(0);
    has(&set, &["akdb, sued2 knew earlier values", "verbund secret confirm-replaced key"]);
    has(&scene.run("anna", "get secrets --to-rotate").expect(3), &["former owner"]);
    has(&scene.run("anna", "describe exclusion 2"), &["only the confirmation is left"]);
    assert!(open(scene, 2).iter().any(|item| item["id"] == "secret/amt.key"));

    write(scene, "amt.key.password", "third");
    follow(scene, 2);
    assert_eq!(kinds(&open(scene, 2)), ["standby"].into());
    let mut alone = kfz();
    alone["standby"] = Value::Null;
    scene.apply("anna", "Workload", "kfz", &alone).expect(0);
    scene.run("anna", "describe exclusion").expect(0);
}

#[test]
#[ignore = "system: make test-system"]
fn printed_commands_lead_from_exclusion_to_readmission() {
    let scene = Scene::new();
    let nord = TestCluster::new("192.0.2.1", false);
    let _agents = add_clusters(&scene, &nord);
    let to_nord = format!("--address {} --data-dir nord/data", scene.sites[0].admin_address());
    scene.run("bert", &format!("context add bert --replace {to_nord}")).expect(0);
    scene.sites[0].add_context(&scene.cli, "thief", "bert").unwrap();
    std::fs::copy(scene.cli.path("bert"), scene.cli.path("copied")).unwrap();
    scene.run("thief", "context add thief --replace --key copied").expect(0);

    deploy(&scene);
    order(&scene, DELIVERY);
    has(&scene.run("anna", "describe exclusion").expect(0), &["no exclusion"]);
    scene.run("anna", "describe exclusion 1").expect(1);

    let (preview, submitted) = exclude(&scene, "site sued");
    has(&preview, &["akdb (order melde-db)", "its lease ends, without a confirmation"]);
    has(&submitted, &["old copies of these workloads", "verbund describe exclusion 1"]);
    until_copy(&scene, "active", "nord-1");
    let expected = ["access", "change", "copy", "key", "secret", "standby", "task"];
    assert_eq!(kinds(&open(&scene, 1)), expected.into());
    has(&scene.run("anna", "status"), &["verbund describe exclusion 1"]);

    let page = Page::open(&scene.cli);
    let all = scene.run("anna", "describe exclusion -o json").json();
    let directive = format!("/directives/{}", all["exclusions"][0]["directive"].as_str().unwrap());
    page.shows("/overview", "open after the exclusion of sued");
    page.shows(&directive, "verbund secret set db --workload kfz");

    let sued2 = return_too_early(&scene, &page);
    scene.run("thief", "update org akdb --display-name Before").expect(0);
    thief_adds_an_administrator(&scene);
    customer_gets_a_new_password(&scene, &nord, &page);
    for context in ["thief", "backup"] {
        assert_ne!(scene.run(context, "update org akdb --display-name After").code, 0);
    }

    let _sued2 = readmit(&scene, &sued2);
    work_on(&scene, 1, &open(&scene, 1)[0]);
    until_copy(&scene, "standby", "sued2-1");
    scene.run("anna", "describe exclusion 1").expect(0);
    page.shows(&directive, "nothing is left to do");
    assert!(!scene.run("anna", "status").out.contains("describe exclusion"));

    // The report ends at the last entry that a majority of sites has signed.
    until_true("the report has open items", || {
        let _none = std::fs::remove_file(scene.cli.path("report.html"));
        let said = scene.run("anna", "audit report 1 --out report.html -o json");
        said.code == 0 && said.json()["open"] == json!([])
    });
    let report = std::fs::read_to_string(scene.cli.path("report.html")).unwrap();
    for text in ["akdb (order melde-db)", "copy of kfz on sued-1 has stopped", "of bert (akdb)"] {
        assert!(report.contains(text), "{text}: {report}");
    }

    organisation_never_returns(&scene, &nord);
}

#[test]
#[ignore = "system: make test-system"]
fn secrets_of_manifests_stay_listed_after_one_value_changes() {
    change_one_of_two_secrets("");
}

#[test]
#[ignore = "system: make test-system"]
fn parts_of_manifests_are_confirmed_together() {
    change_one_of_two_secrets(&"x".repeat(60_000));
}

#[test]
#[ignore = "system: make test-system"]
fn unchanged_part_stays_listed_at_format_8() {
    let (scene, padding) = (Scene::at_format(8), "x".repeat(60_000));
    let _agents = add_clusters(&scene, &TestCluster::new("192.0.2.1", false));
    apply_two_secrets(&scene, "first", &padding);
    exclude(&scene, "site sued");
    scene.until("get secrets --to-rotate", |said| said.code == 3);

    apply_two_secrets(&scene, "second", &padding);
    has(&scene.run("anna", "get secrets --to-rotate").expect(3), &["manifest-secrets"]);
}

#[test]
#[ignore = "system: make test-system"]
fn order_confirms_no_password_that_it_sets_again() {
    let scene = Scene::new();
    let _agents = add_clusters(&scene, &TestCluster::new("192.0.2.1", false));
    order(&scene, &DELIVERY.replace("{text: app}", "random"));
    let first = password(&scene);

    let spec = scene.run("anna", "get workload melde-db -o json").json()["spec"].clone();
    let mut without = spec.clone();
    without["secrets"] = json!([]);
    scene.apply("anna", "Workload", "melde-db", &without).expect(0);
    scene.run("anna", "delete secret melde-db.zugang --yes").expect(0);
    scene.apply("anna", "Workload", "melde-db", &spec).expect(0);

    write(&scene, "order.yaml", &ORDER.replace("connections: 80", "connections: 90"));
    scene.run("bert", "apply -f order.yaml").expect(0);
    exclude(&scene, "site sued");
    let fulfilled = scene.run("anna", "order fulfil melde-db -f delivery.yaml").expect(0);

    has(&fulfilled, &["sued knew earlier values"]);
    has(&scene.run("anna", "get secrets --to-rotate").expect(3), &["zugang"]);
    let to_nord = format!("--address {} --data-dir nord/data", scene.sites[0].admin_address());
    scene.run("bert", &format!("context add bert --replace {to_nord}")).expect(0);
    assert_eq!(password(&scene), first);
}

/// Applies `kfz` with the Secrets `db` and `mail`. `padding` lengthens each password.
fn apply_two_secrets(scene: &Scene, mail: &str, padding: &str) -> Said {
    let secret = |name: &str, password: &str| {
        json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name },
            "stringData": { "password": format!("{password}{padding}") } })
    };
    let mut spec = workload(&[]);
    spec["mode"] = kfz()["mode"].clone();
    spec["manifests"] = json!([secret("db", "first"), secret("mail", mail)]);
    scene.apply("anna", "Workload", "kfz", &spec).expect(0)
}

fn change_one_of_two_secrets(padding: &str) {
    let scene = Scene::new();
    let _agents = add_clusters(&scene, &TestCluster::new("192.0.2.1", false));
    let apply = |mail: &str| apply_two_secrets(&scene, mail, padding);
    let is_open = || kinds(&open(&scene, 1)).contains("secret");
    let confirm = "verbund secret confirm-replaced manifest-secrets --workload kfz";

    apply("first");
    exclude(&scene, "site sued");
    until_true("the checklist lacks the secret", is_open);
    has(&paste(&scene, "anna", confirm).expect(1), &["sued knows the present values"]);
    Page::open(&scene.cli).shows("/workloads/kfz/secrets", "Secrets among the manifests");

    has(&apply("second"), &["sued knew earlier values", confirm]);
    assert!(is_open(), "sued knows the password in db");
    has(&scene.run("anna", "describe exclusion"), &["only the confirmation is left"]);
    has(&paste(&scene, "anna", confirm).expect(0), &["db", "mail", "Confirmed"]);
    assert!(!is_open());
    has(&paste(&scene, "anna", confirm).expect(0), &["nothing to confirm"]);
}
