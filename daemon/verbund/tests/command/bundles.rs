//! Workloads whose manifests are in a bundle. Daemons and agents are real, and the clusters are
//! simulated.

use serde_json::{Value, json};
use verbund_kit::until_true;

use crate::databases::with_database;
use crate::limits::{contents, fach};
use crate::two_clusters::{Page, Scene, TestCluster, workload};

fn settings(name: &str, text: &str) -> Value {
    json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": name }, "data": { "a": text } })
}

/// Returns a ConfigMap of this many KiB, which compresses to about a quarter.
fn large(number: usize, kibibytes: usize) -> Value {
    let word = |_| format!("{:08x}{}", rand::random::<u32>(), "-".repeat(24));
    settings(&format!("large-{number}"), &(0..kibibytes * 32).map(word).collect::<String>())
}

fn get(scene: &Scene, what: &str) -> Value {
    scene.run("anna", &format!("get {what} -o json")).expect(0).json()
}

/// Returns the name of the bundle of `fach`, and its recipients.
fn bundle(scene: &Scene) -> (String, Vec<String>) {
    let all = get(scene, "secrets");
    let mut keys =
        all["items"].as_array().unwrap().iter().filter(|one| one["spec"]["keys"] == json!(["key"]));
    let (Some(key), None) = (keys.next(), keys.next()) else { panic!("not one bundle: {all}") };

    let name = key["metadata"]["name"].as_str().unwrap().strip_prefix("fach.").unwrap();
    (name.to_owned(), key["spec"]["recipients"].as_object().unwrap().keys().cloned().collect())
}

/// Returns the number of entries in the log about bundles and workloads.
fn entries(scene: &Scene) -> usize {
    // The list ends at the last entry that a majority of sites has signed, which takes a moment.
    let applied = scene.run("anna", "status -o json").json()["applied"].as_u64().unwrap();
    scene
        .until("audit list -o json", |said| said.json()["head"]["index"].as_u64() >= Some(applied));

    let listed = scene.run("anna", "audit list").expect(0).out;
    listed.lines().filter(|line| line.contains("anna") && line.contains("fach")).count()
}

fn has_text(cluster: &TestCluster, text: &str) -> bool {
    cluster.simulated.has(&fach())
        && contents(cluster, "ConfigMap").get("plan") == Some(&json!({ "a": text }))
}

#[test]
#[ignore = "system: make test-system"]
fn owner_plans_applies_and_reads_its_bundle() {
    let (scene, sued) = (Scene::new(), TestCluster::new("192.0.2.2", false));
    let file = |text: &str| {
        let mut spec = workload(&[settings("plan", text)]);
        spec["requirements"]["sites"] = json!(["sued"]);
        scene.document("Workload", "fach", &spec)
    };
    let mut unfit = workload(&[]);
    unfit["requirements"]["zone"] = json!("raised");
    let unfit = scene.document("Workload", "fach", &unfit);
    let said = scene.run("anna", &format!("apply -f {unfit} --seal")).expect(6);
    assert!(said.all().contains("spec.requirements.sites"), "{}", said.all());
    assert_eq!(get(&scene, "workloads")["items"], json!([]));

    // anna's site is not a recipient, so it passes her questions on.
    let _at_sued = scene.agent("sued-1", &sued);
    let plan = scene
        .run("anna", &format!("plan -f {} --seal --server -o json", file("one")))
        .expect(5)
        .json();
    assert!(plan[0]["server"][0]["found"].to_string().contains("ConfigMap plan"), "{plan}");
    let id = plan[0]["plan"].as_str().unwrap();
    let said =
        scene.run("anna", &format!("apply -f {} --seal --plan {id} --wait", file("one"))).expect(0);
    assert!(said.err.contains("are sealed for sued."), "{}", said.all());
    assert!(has_text(&sued, "one"));

    let (first, before) = (bundle(&scene), entries(&scene));
    assert!(
        scene.run("anna", &format!("apply -f {}", file("one"))).expect(0).out.contains("unchanged")
    );
    scene.run("anna", &format!("plan -f {}", file("one"))).expect(0);
    assert!(before >= 2 && entries(&scene) == before, "an unchanged apply has written");

    // The workload stays sealed without the option, and keeps its recipients if all sites fit.
    let _at_nord = scene.agent("nord-1", &TestCluster::new("192.0.2.1", false));
    let said = scene.run("anna", &format!("plan -f {}", file("two"))).expect(5);
    assert!(said.out.contains("one") && said.out.contains("two"), "{}", said.all());
    let mut read = get(&scene, "workloads fach")["spec"].take();
    (read["manifests"][1], read["requirements"]["sites"]) = (settings("plan", "two"), json!([]));
    scene.apply("anna", "Workload", "fach", &read).expect(0);
    until_true("the cluster lacks the second version", || has_text(&sued, "two"));
    let second = bundle(&scene);
    assert!(second.0 != first.0 && second.1 == ["sued"], "{second:?}");
    assert!(scene.run("anna", "status").out.contains("only sued can open its manifests"));
    assert!(scene.run("anna", "why fach").out.contains("not sealed for nord"));
    Page::open(&scene.cli).shows("/apply?kind=Workload&name=fach", "registry.example/web");

    // Others get the outline, which is not a document that could delete the objects.
    let said = scene.run("bert", "get workloads fach -o json").expect(0);
    assert!(
        said.err.contains("only the outline") && !said.out.contains("registry"),
        "{}",
        said.all()
    );
    let said = scene.apply("anna", "Workload", "fach", &said.json()["spec"]).expect(1);
    assert!(said.all().contains("lacks its manifests"), "{}", said.all());

    read["requirements"]["sites"] = json!(["nord", "sued"]);
    scene.apply("anna", "Workload", "fach", &read).expect(0);
    assert_eq!(bundle(&scene).1, ["nord", "sued"]);
    assert!(!scene.run("anna", "status").out.contains("can open its manifests"));
}

#[test]
#[ignore = "system: make test-system"]
fn need_to_know_seals_by_default_and_status_names_the_rest() {
    let (scene, nord) = (Scene::new(), TestCluster::new("192.0.2.1", false));
    let _at_nord = scene.agent("nord-1", &nord);
    let spec = workload(&[settings("plan", "one")]);
    let file = scene.document("Workload", "fach", &spec);
    scene.run("anna", &format!("apply -f {file} --wait")).expect(0);
    let (pods, note) = (nord.simulated.pods(&fach()), "Every site can read the manifests of fach");
    assert!(!scene.run("anna", "status").out.contains(note));

    let policy = json!({ "document": { "verbund.de/access": "need-to-know" } });
    let proposed = scene.apply("one", "Policy", "federation", &policy).expect(8).err;
    let hash = proposed.split_whitespace().last().unwrap();
    scene.run("two", &format!("approve {hash} --yes")).expect(0);
    assert!(scene.run("anna", "status").out.contains(note));

    assert!(scene.run("anna", &format!("plan -f {file}")).expect(5).out.contains("sealedFor"));
    let said = scene.run("anna", &format!("apply -f {file} --wait")).expect(0);
    assert!(said.err.contains("the sites that fit now: nord, sued."), "{}", said.all());
    assert_eq!(bundle(&scene).1, ["nord", "sued"]);
    assert!(!scene.run("anna", "status").out.contains(note));
    assert_eq!(nord.simulated.pods(&fach()), pods, "sealing has restarted the pods");

    scene.run("anna", &format!("apply -f {file} --seal=false")).expect(0);
    assert_eq!(get(&scene, "secrets")["items"], json!([]));
}

#[test]
#[ignore = "system: make test-system"]
fn manifests_above_the_limits_of_a_bundle_are_refused() {
    let (scene, nord) = (Scene::new(), TestCluster::new("192.0.2.1", false));
    let _at_nord = scene.agent("nord-1", &nord);
    let noise = |number| {
        let bytes: Vec<u8> = (0..700 << 10).map(|_| rand::random()).collect();
        settings(&format!("noise-{number}"), &data_encoding::BASE64.encode(&bytes))
    };

    let file = scene.document("Workload", "fach", &workload(&[noise(0)]));
    let said = scene.run("anna", &format!("plan -f {file} --server"));
    assert!(said.out.contains("skipped, because the compressed manifests"), "{}", said.all());

    let repeated = |number| settings(&format!("same-{number}"), &"a".repeat(1_000_000));
    for (objects, limit) in [
        (Vec::from_iter((0..3).map(noise)), "the limit is 2048"),
        (Vec::from_iter((0..9).map(repeated)), "the limit is 8192"),
    ] {
        let said = scene.apply("anna", "Workload", "fach", &workload(&objects)).expect(1);
        assert!(said.all().replace(',', "").contains(limit), "{}", said.all());
    }
    assert_eq!(get(&scene, "workloads")["items"], json!([]));
}

/// Replaces the sealing key of sued, and then its node by one from a backup.
fn rotate_and_restore_sued(scene: &mut Scene) {
    let (data, old) = (scene.cli.text("sued/data"), scene.cli.text("sued/old"));
    let said = scene.run("bert", &format!("keys rotate sealing --data-dir {data} --yes")).expect(0);
    assert!(said.err.contains("Nothing is sealed for the old key"), "{}", said.all());
    scene.run("bert", &format!("keys rotate sealing --forget --data-dir {data} --yes")).expect(0);

    let backup = scene.cli.text("sued.backup");
    scene.run("bert", &format!("backup create --out {backup}")).expect(0);
    drop(scene.daemons.pop());
    std::fs::create_dir(&old).unwrap();
    std::fs::rename(format!("{data}/keys"), format!("{old}/keys")).unwrap();
    std::fs::remove_dir_all(&data).unwrap();

    scene.sites[0].add_context(&scene.cli, "bert-at-nord", "bert").unwrap();
    let to =
        format!("--data-dir {data} --ca-dir {old} --address {}", scene.sites[1].peer_address());
    scene.run("bert-at-nord", &format!("backup restore {backup} {to}")).expect(0);
    scene.daemons.push(scene.sites[1].serve(&scene.cli).unwrap());
}

#[test]
#[ignore = "system: make test-system"]
fn large_database_fails_over_without_its_owner() {
    let mut scene = Scene::new();
    let _mitte = scene.add_mitte();
    let [nord, sued, mitte] =
        ["192.0.2.1", "192.0.2.2", "192.0.2.3"].map(|at| TestCluster::new(at, true));
    let objects: Vec<Value> = (0..10).map(|number| large(number, 512)).collect();
    let mut spec = with_database(&objects);
    spec["requirements"]["sites"] = json!(["nord", "sued", "mitte"]);

    let runs_at = |cluster: &TestCluster| {
        until_true("the workload did not start", || {
            cluster.simulated.serving().contains_key(&fach())
        });
        let found = contents(cluster, "ConfigMap");
        let is_there = |one: &Value| {
            found.get(one["metadata"]["name"].as_str().unwrap()) == Some(&one["data"])
        };
        assert!(objects.iter().all(is_there));
    };
    let replicate = |scene: &Scene, primary: &TestCluster, standby: &str| {
        let placed = |said: &verbund_kit::Said| {
            let copies = said.json()["status"]["copies"].take();
            copies
                .as_array()
                .unwrap()
                .iter()
                .any(|copy| copy["cluster"] == standby && copy["phase"] == "ready")
        };
        scene.until("get placements fach -o json", placed);
        primary.set_replicating(true);
        scene.until("get replications fach -o json", |said| {
            said.json()["status"]["state"] == "current"
        });
    };

    let at_nord = scene.agent("nord-1", &nord);
    scene.apply("anna", "Workload", "fach", &spec).expect(0);
    scene.run("anna", "delete role anna softwarebetreiber --org dataport --yes").expect(0);
    runs_at(&nord);

    rotate_and_restore_sued(&mut scene);
    let _at_sued = scene.agent("sued-1", &sued);
    replicate(&scene, &nord, "sued-1");
    drop(at_nord);
    runs_at(&sued);

    let _at_mitte = scene.agent("mitte-1", &mitte);
    replicate(&scene, &sued, "mitte-1");
    let file = scene.cli.text("sued.json");
    scene
        .run("one", &format!("exclude site sued --reason sold --file-only --out {file} --yes"))
        .expect(8);
    scene.run("two", &format!("approve {file} --yes")).expect(0);
    scene.run("one", &format!("submit {file}"));

    // The owner returns, decides about the data, and learns what the excluded site could open.
    scene.run("anna", "create role anna softwarebetreiber --org dataport").expect(0);
    scene.until("failover fach --yes --accept data-loss", |said| said.code == 0);
    runs_at(&mitte);
    let (exposed, _) = bundle(&scene);
    for command in ["get secrets --to-rotate", "describe exclusion"] {
        let said = scene.run("anna", command).all();
        assert!(
            said.contains(&exposed) && said.contains("could read the manifests of fach"),
            "{said}"
        );
    }
    let said = scene.apply("anna", "Workload", "fach", &spec).expect(0).all();
    assert_eq!(bundle(&scene).1, ["mitte", "nord"]);

    let confirm = "secret confirm-replaced manifest-bundle --workload fach";
    assert!(said.contains(confirm), "{said}");
    assert!(scene.run("anna", "describe exclusion").out.contains(confirm));
    let said = scene.run("anna", "describe secret manifest-bundle --workload fach").expect(0);
    assert!(said.all().contains("could read the manifests of fach"), "{}", said.all());
    scene.run("anna", &format!("{confirm} --yes")).expect(0);
    assert!(!scene.run("anna", "get secrets --to-rotate").out.contains("bundle-"));
}
