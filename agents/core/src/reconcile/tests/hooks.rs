//! Hooks run once for each release, and the charts of a suite in their order
//! (architecture/hooks.md). Images stand for versions.

mod crashes;
mod scene;

use serde_json::Value;
use verbund_model::resource::{FileGap, Mode, Postgres, ReplicaState, Replication};

use self::scene::Scene;
use super::*;
use crate::desired::{DesiredDatabase, DesiredSecret, Release, SecretContent};
use crate::pod_security::Level;

const PRE: &str = "pre-install,pre-upgrade";
const POST: &str = "post-install,post-upgrade";

fn with(mut body: Value, name: &str, value: &str) -> Value {
    body["metadata"]["annotations"][name] = value.into();
    body
}

fn named(mut body: Value, name: &str) -> Value {
    body["metadata"]["name"] = name.into();
    body
}

/// Returns a Job that is named after its image, such as `migrate:1`.
fn job(image: &str) -> Value {
    let pod =
        json!({ "restartPolicy": "Never", "containers": [{ "name": "job", "image": image }] });
    json!({ "apiVersion": "batch/v1", "kind": "Job", "metadata": { "name": image.split(':').next() },
            "spec": { "template": { "spec": pod } } })
}

fn hook(image: &str, events: &str) -> Value {
    with(job(image), names::HOOK, events)
}

/// Returns a Deployment that is named after its image.
fn application(image: &str) -> Value {
    let mut body = named(deployment(), image.split(':').next().unwrap());
    body["spec"]["template"]["spec"]["containers"][0]["image"] = image.into();
    body
}

fn version(number: u8) -> Vec<Value> {
    vec![
        application(&format!("web:{number}")),
        service(),
        hook(&format!("migrate:{number}"), PRE),
        hook(&format!("index:{number}"), POST),
    ]
}

fn replicated(log: Replication) -> DesiredDatabase {
    let data = Postgres { postgres: "db".into(), wait: 0 };
    DesiredDatabase {
        data,
        synchronous: true,
        replication: Some(log),
        measuring: crate::Measuring::default(),
    }
}

/// Returns a StatefulSet that is not ready until both its pods are set ready.
fn slow_store() -> Value {
    let mut set = application("store");
    set["kind"] = "StatefulSet".into();
    set
}

fn set_ready_pods(scene: &mut Scene, count: u8) {
    let (_, set) = scene.toy.objects.iter_mut().find(|(key, _)| key.name == "store").unwrap();
    set["status"] = json!({ "readyReplicas": count, "updatedReplicas": 2 });
}

fn reason(phase: &CopyPhase) -> &str {
    match phase {
        CopyPhase::Starting { reason } | CopyPhase::Failed { reason } => reason,
        CopyPhase::Pending | CopyPhase::Ready => "",
    }
}

#[test]
fn hooks_run_one_by_one_by_event_weight_and_name() {
    let bodies = |number: u8| {
        let weighed = |image, weight| with(hook(image, PRE), names::HOOK_WEIGHT, weight);
        let only = [hook("seed", "post-install"), hook("backup", "pre-upgrade")];
        [&version(number)[..], &only, &[weighed("z", "-1"), weighed("b", "10"), weighed("a", "9")]]
            .concat()
    };

    let mut scene = Scene::new(EXCLUSIVE, &bodies(1));
    assert_eq!(scene.settle(), CopyPhase::Ready);
    assert_eq!(std::mem::take(&mut scene.started), ["z", "migrate:1", "a", "b", "index:1", "seed"]);

    assert_eq!(scene.want(&bodies(2)).settle(), CopyPhase::Ready);
    assert_eq!(scene.started, ["z", "backup", "migrate:2", "a", "b", "index:2"]);
    assert_eq!((scene.most_at_once, scene.image("web")), (1, Some("web:2")));
}

#[test]
fn objects_are_neither_changed_nor_pruned_before_the_pre_hooks_end() {
    let mut scene = Scene::running(&[version(1), vec![config_map()]].concat());
    scene.hanging.push("migrate:2");

    let phase = scene.want(&version(2)).settle();
    assert_eq!(reason(&phase), "the hook Job migrate is running");
    assert_eq!(scene.image("web"), Some("web:1"));
    assert!(scene.object("ConfigMap", "settings").is_some());

    scene.hanging.clear();
    assert_eq!(scene.settle(), CopyPhase::Ready);
    assert_eq!((scene.image("web"), scene.object("ConfigMap", "settings")), (Some("web:2"), None));
}

#[test]
fn only_post_sync_waits_for_readiness() {
    let bodies =
        [slow_store(), hook("migrate", POST), hook("announce", "post-sync"), hook("fill", "sync")];

    let mut scene = Scene::new(EXCLUSIVE, &bodies);
    assert_ne!(scene.settle(), CopyPhase::Ready);
    assert_eq!(scene.started, ["fill", "migrate"]);

    set_ready_pods(&mut scene, 2);
    assert_eq!(scene.settle(), CopyPhase::Ready);
    assert_eq!(scene.started, ["fill", "migrate", "announce"]);
}

#[test]
fn temporary_hooks_are_removed_after_their_step_but_claims_stay() {
    let temporary = |body| with(with(body, names::HOOK, PRE), names::HOOK_REMOVE, "true");
    let claim =
        json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "a" } });
    let bodies = [deployment(), temporary(job("z")), temporary(config_map()), temporary(claim)];

    let mut scene = Scene::new(EXCLUSIVE, &bodies);
    scene.hanging.push("z");
    scene.settle();
    assert!(scene.object("ConfigMap", "settings").is_some());

    scene.hanging.clear();
    assert_eq!(scene.settle(), CopyPhase::Ready);
    assert_eq!((scene.object("ConfigMap", "settings"), scene.object("Job", "z")), (None, None));
    assert!(scene.object("PersistentVolumeClaim", "a").is_some());
    assert_eq!(scene.started, ["z"]);
}

#[test]
fn ordinary_object_replaces_the_hook_of_its_name() {
    for events in [PRE, POST] {
        let mut for_hook = with(config_map(), names::HOOK, events);
        for_hook["data"]["a"] = "for the hook".into();
        let mut scene =
            Scene::new(EXCLUSIVE, &[deployment(), config_map(), for_hook, hook("z", events)]);

        scene.hanging.push("z");
        scene.settle();
        assert_eq!(scene.object("ConfigMap", "settings").unwrap()["data"]["a"], "for the hook");

        scene.hanging.clear();
        assert_eq!(scene.settle(), CopyPhase::Ready);
        assert_eq!(scene.object("ConfigMap", "settings").unwrap()["data"]["a"], "b");
    }
}

#[test]
fn job_runs_once_for_each_of_its_events() {
    let mut scene =
        Scene::new(EXCLUSIVE, &[deployment(), hook("both", "pre-install,post-install")]);
    assert_eq!(scene.settle(), CopyPhase::Ready);
    assert_eq!(scene.started, ["both", "both"]);
}

#[test]
fn standby_runs_no_hook_but_gets_lasting_ones() {
    let lasting = with(config_map(), names::HOOK, PRE);
    let temporary = with(named(lasting.clone(), "brief"), names::HOOK_REMOVE, "true");
    let mut scene = Scene::new(EXCLUSIVE, &[version(1), vec![lasting, temporary]].concat());
    (scene.copy.role, scene.copy.epoch) = (DesiredRole::Standby, 0);

    assert_eq!(scene.settle(), CopyPhase::Ready);
    assert!(scene.object("ConfigMap", "settings").is_some() && scene.started.is_empty());
    assert_eq!(
        (scene.object("ConfigMap", "brief"), scene.object("Secret", names::HOOKS)),
        (None, None)
    );
}

#[test]
fn held_or_paused_copy_runs_no_hook() {
    let mut held = Scene::running(&version(1));
    held.copy.release = Some(Release { version: 2, is_held: true });

    let mut paused = Scene::running(&version(1));
    let (_, namespace) = paused.toy.objects.iter_mut().find(|(key, _)| key.is_namespace()).unwrap();
    namespace["metadata"]["annotations"][names::PAUSED] = "true".into();

    for mut scene in [held, paused] {
        scene.want(&version(2)).settle();
        assert_eq!((scene.started.len(), scene.image("web")), (0, Some("web:1")));
    }
}

#[test]
fn failover_after_a_finished_release_runs_no_hook() {
    let mut scene = Scene::running(&version(1));
    let mut other = scene.fail_over();
    assert_eq!((other.settle(), other.started.len()), (CopyPhase::Ready, 0));

    // Neither does a later epoch in the same cluster.
    scene.copy.epoch += 2;
    assert_eq!((scene.settle(), scene.started.len()), (CopyPhase::Ready, 0));

    other.want(&[version(2), vec![hook("seed", "post-install")]].concat()).settle();
    assert_eq!(other.started, ["migrate:2", "index:2"]);
}

#[test]
fn new_cluster_without_the_record_installs() {
    let scene = Scene::running(&[version(1), vec![hook("backup", "pre-upgrade")]].concat());
    let mut other = scene.fail_over();
    other.toy.objects.clear();

    assert_eq!(other.settle(), CopyPhase::Ready);
    assert_eq!(other.started, ["migrate:1", "index:1"]);
}

#[test]
fn failover_with_data_but_without_the_record_upgrades() {
    let with_files: fn(&mut DesiredCopy) = |copy| {
        copy.data = copies::with_claim(DesiredRole::Active, 2).data;
        let gap = FileGap { cluster: "alpha".parse().unwrap(), since: Some(1), until: 2 };
        copies::log(copy).gap = Some(gap);
    };
    let with_rows: fn(&mut DesiredCopy) = |copy| {
        let log = database::log("beta", "alpha");
        copy.database = Some(replicated(Replication { lineage: log.began + 1, ..log }));
    };

    for add_data in [with_files, with_rows] {
        let mut other = Scene::running(&[application("web:1")]).fail_over();
        add_data(&mut other.copy);

        let hooks = [hook("wipe", "pre-install"), hook("migrate", "pre-upgrade")];
        other.want(&[&hooks[..], &[application("web:2")]].concat()).settle();
        assert_eq!(other.started, ["migrate"]);
    }
}

#[test]
fn running_workload_that_gets_hooks_is_upgraded() {
    let mut scene = Scene::running(&[application("web:1")]);
    scene.hanging.push("backup");
    scene
        .want(&[application("web:2"), hook("backup", "pre-upgrade"), hook("seed", "pre-install")])
        .settle();
    assert_eq!(
        (&scene.started[..], scene.image("web")),
        (&["backup".to_owned()][..], Some("web:1"))
    );
}

#[test]
fn hook_runs_again_if_its_files_stayed_behind() {
    // The hooks end at 100 s.
    for (since, again) in [(Some(200_000), 0), (Some(99_000), 2), (None, 2)] {
        let mut other = Scene::running(&version(1)).fail_over();
        other.copy.data = copies::with_claim(DesiredRole::Active, 2).data;
        let gap = FileGap { cluster: "alpha".parse().unwrap(), since, until: 300_000 };
        copies::log(&mut other.copy).gap = Some(gap);

        other.settle();
        assert_eq!(other.succeeded.len(), again, "{since:?}");
        other.copy.epoch += 1;
        other.settle();
        assert_eq!(other.succeeded.len(), again, "the gap counts once");
    }
}

#[test]
fn hook_runs_again_if_its_rows_stayed_behind() {
    for (state, is_kept, again) in [
        (ReplicaState::Detached, true, 2),
        (ReplicaState::Detached, false, 0),
        (ReplicaState::Current, true, 0),
    ] {
        let mut log = Replication { state, ..database::log("alpha", "beta") };
        let mut scene = Scene::new(EXCLUSIVE, &version(1));
        scene.copy.database = Some(replicated(log.clone()));
        scene.settle();

        let mut other = scene.fail_over();
        log.copies.values_mut().for_each(|copy| copy.kept = is_kept);
        other.copy.database = Some(replicated(log));
        other.settle();
        assert_eq!(other.succeeded.len(), again, "{state:?} {is_kept}");
    }
}

#[test]
fn copied_record_arrives_before_anything_runs() {
    let scene = Scene::running(&version(1));
    let content = crate::content::Content::of(scene.object("Secret", names::HOOKS).unwrap());

    let mut other = scene.fail_over();
    other.toy.objects.clear();
    other.copy.data = copies::with_claim(DesiredRole::Active, 2).data;
    copies::log(&mut other.copy).volumes.clear();
    other.copy.data.as_mut().unwrap().data.secrets = [names::HOOKS.to_owned()].into();
    copies::seal(&mut other.copy, names::HOOKS, "alpha", &content);

    assert_eq!((other.settle(), other.started.len()), (CopyPhase::Ready, 0));
}

#[test]
fn activation_during_an_upgrade_starts_all_objects_and_the_remaining_hooks() {
    let mut scene = Scene::running(&version(1));
    scene.hanging.push("migrate:2");
    scene.want(&version(2)).settle();

    let mut other = scene.fail_over();
    other.hanging.push("migrate:2");
    assert_ne!(other.settle(), CopyPhase::Ready);
    assert_eq!(other.image("web"), Some("web:2"));

    other.hanging.clear();
    assert_eq!(other.settle(), CopyPhase::Ready);
    assert_eq!(other.started, ["migrate:2", "index:2"]);
}

#[test]
fn each_parallel_copy_runs_its_own_hooks() {
    for cluster in ["alpha", "beta"] {
        let mut scene = Scene::new(PARALLEL, &version(1));
        (scene.cluster, scene.given) = (cluster, LOST);
        assert_eq!(scene.settle(), CopyPhase::Ready);
        assert_eq!(scene.want(&version(2)).settle(), CopyPhase::Ready);
        assert_eq!(scene.started, ["migrate:1", "index:1", "migrate:2", "index:2"]);
    }
}

#[test]
fn failed_pre_hook_leaves_the_old_version_until_it_is_retried() {
    let mut scene = Scene::running(&version(1));
    scene.failing.push("migrate:2");

    let phase = scene.want(&version(2)).settle();
    assert!(matches!(phase, CopyPhase::Failed { .. }), "{phase:?}");
    assert!(
        reason(&phase).starts_with(crate::hooks::FAILED) && reason(&phase).contains("failover")
    );
    assert_eq!((scene.image("web"), scene.started.len()), (Some("web:1"), 1));
    assert!(scene.object("Job", "migrate").is_some() && scene.toy.pods.contains_key("web-0"));

    scene.failing.clear();
    let mut retried = version(2);
    retried[0] = with(retried[0].clone(), names::HOOK_ATTEMPT, "1");
    assert_eq!(scene.want(&retried).settle(), CopyPhase::Ready);
    assert_eq!(scene.started, ["migrate:2", "migrate:2", "index:2"]);

    // Finished hooks are not retried.
    retried[0] = with(retried[0].clone(), names::HOOK_ATTEMPT, "2");
    assert_eq!((scene.want(&retried).settle(), scene.started.len()), (CopyPhase::Ready, 3));
}

#[test]
fn release_after_a_failed_installation_installs() {
    let bodies = |number| [version(number), vec![hook("seed", "post-install")]].concat();
    let mut scene = Scene::new(EXCLUSIVE, &bodies(1));
    scene.failing.push("index:1");
    scene.settle();

    assert_eq!(scene.want(&bodies(2)).settle(), CopyPhase::Ready);
    assert_eq!(scene.succeeded, ["migrate:1", "migrate:2", "index:2", "seed"]);
}

#[test]
fn release_after_a_repeated_install_hook_upgrades() {
    let bodies = |number| {
        let migrate = hook(&format!("migrate:{number}"), "pre-upgrade");
        vec![application(&format!("web:{number}")), hook("seed", "post-install"), migrate]
    };
    let mut other = Scene::running(&bodies(1)).fail_over();
    other.copy.data = copies::with_claim(DesiredRole::Active, 2).data;
    let gap = FileGap { cluster: "alpha".parse().unwrap(), since: Some(99_000), until: 300_000 };
    copies::log(&mut other.copy).gap = Some(gap);
    other.failing.push("seed");
    other.settle();

    other.want(&bodies(2)).settle();
    assert_eq!(other.started, ["seed", "migrate:2"]);
}

#[test]
fn hook_that_fencing_has_stopped_runs_again() {
    let by_agent: fn(&mut Scene) = |scene| {
        scene.given = LOST;
        scene.settle();
        scene.given = HELD;
    };
    let by_guard: fn(&mut Scene) = |scene| {
        let pod = scene.toy.pods.get_mut("job-migrate").unwrap();
        (pod.ended, pod.had_no_lease) = (true, true);
        let (_, job) = scene.toy.objects.iter_mut().find(|(key, _)| key.name == "migrate").unwrap();
        job["status"] = json!({ "conditions": [{ "type": "Failed", "status": "True" }] });
    };

    for fence in [by_agent, by_guard] {
        let mut scene = Scene::running(&version(1));
        scene.hanging.push("migrate:2");
        scene.want(&version(2)).settle();

        fence(&mut scene);
        scene.hanging.clear();
        assert_eq!(scene.settle(), CopyPhase::Ready);
        assert_eq!(scene.started, ["migrate:2", "migrate:2", "index:2"]);
    }
}

#[test]
fn release_during_a_hook_stops_that_job_first() {
    let mut scene = Scene::running(&version(1));
    scene.hanging.push("migrate:2");
    scene.want(&version(2)).settle();

    assert_eq!(
        scene.want(&[application("web:3"), hook("other:3", PRE)]).settle(),
        CopyPhase::Ready
    );
    assert_eq!((&scene.started[1..], scene.most_at_once), (&["other:3".to_owned()][..], 1));
}

#[test]
fn new_secrets_wait_for_their_manifests() {
    let bodies = |of_manifests: u8, of_secret: u8| {
        let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "db" },
                             "stringData": { "version": of_secret.to_string() } });
        let mut all = version(of_manifests);
        all[0] = with(all[0].clone(), names::RELEASE, &of_manifests.to_string());
        all.push(with(secret, names::RELEASE, &of_secret.to_string()));
        all
    };
    let mut scene = Scene::running(&bodies(1, 1));
    let before = scene.object("Secret", "db").cloned();

    assert!(reason(&scene.want(&bodies(1, 2)).settle()).contains("run it again"));
    assert_eq!((scene.started.len(), scene.object("Secret", "db").cloned()), (0, before));
    assert_eq!(scene.fail_over().settle(), CopyPhase::Ready, "a failover must not wait");

    // The Secrets of a version without hooks have no mark.
    let mut unmarked = bodies(1, 2);
    unmarked[4]["metadata"]["annotations"] = json!({});
    assert!(reason(&scene.want(&unmarked).settle()).contains("run it again"));

    assert_eq!(scene.want(&bodies(2, 2)).settle(), CopyPhase::Ready);
    assert_eq!(scene.started, ["migrate:2", "index:2"]);
}

#[test]
fn activation_hook_runs_once_for_each_epoch_before_other_pods() {
    let bodies = |number| [version(number), vec![hook("publish", "activation")]].concat();
    let mut scene = Scene::running(&bodies(1));
    assert_eq!(scene.want(&bodies(2)).settle(), CopyPhase::Ready);
    assert_eq!(std::mem::take(&mut scene.started), ["migrate:2", "index:2"]);

    let other = scene.fail_over();
    scene.copy.epoch += 2;
    for mut scene in [scene, other] {
        scene.hanging.push("publish");
        scene.settle();
        assert_eq!(scene.toy.pods.keys().collect::<Vec<_>>(), ["job-publish"]);

        scene.hanging.clear();
        assert_eq!((scene.settle(), scene.image("web")), (CopyPhase::Ready, Some("web:2")));
        assert_eq!(scene.started, ["publish"]);
    }
}

#[test]
fn first_activation_hook_gets_the_lasting_objects_of_other_hooks() {
    let bodies = [hook("publish", "activation"), with(config_map(), names::HOOK, PRE)];
    let mut scene = Scene::new(EXCLUSIVE, &bodies);
    scene.hanging.push("publish");

    scene.settle();
    assert!(scene.object("ConfigMap", "settings").is_some() && scene.started == ["publish"]);
}

#[test]
fn policy_that_is_also_a_hook_does_not_block_an_activation() {
    let policy = json!({ "apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy",
        "metadata": { "name": "open" }, "spec": { "podSelector": {} } });
    let bodies = [hook("publish", "activation"), with(policy.clone(), names::HOOK, PRE), policy];

    let mut scene = Scene::new(EXCLUSIVE, &bodies);
    assert_eq!((scene.settle(), scene.started.len()), (CopyPhase::Ready, 1));
}

/// Returns a store with an ordinary Job that the next charts wait for, and two applications.
fn suite(store: u8, web: u8) -> Vec<Value> {
    let of = |stage: &str, bodies: Vec<Value>| -> Vec<Value> {
        bodies.into_iter().map(|body| with(body, names::STAGE, stage)).collect()
    };
    let first = vec![application(&format!("store:{store}")), job(&format!("fill:{store}"))];
    let last = vec![application("portal"), hook("register", POST)];
    [of("10,portal", last), of("9,web", version(web)), of("1,store,wait", first)].concat()
}

#[test]
fn charts_of_a_suite_are_released_in_their_order() {
    let mut scene = Scene::new(EXCLUSIVE, &suite(1, 1));
    scene.hanging.push("fill:1");
    assert!(reason(&scene.settle()).contains("store"));
    assert_eq!(
        (scene.image("store"), scene.image("web"), scene.started.len()),
        (Some("store:1"), None, 1)
    );

    scene.hanging = vec!["index:1"];
    scene.settle();
    assert_eq!((scene.image("web"), scene.image("portal")), (Some("web:1"), None));

    scene.hanging.clear();
    assert_eq!(scene.settle(), CopyPhase::Ready);
    assert_eq!(scene.started, ["fill:1", "migrate:1", "index:1", "register"]);
}

#[test]
fn release_of_helmfile_waits_before_its_post_hooks_and_for_jobs_only_if_asked() {
    for (stage, waits_for_jobs) in
        [("1,store,helm-wait", false), ("1,store,helm-wait-for-jobs", true)]
    {
        let first = [slow_store(), job("fill"), hook("configure", POST)];
        let mut bodies = first.map(|body| with(body, names::STAGE, stage)).to_vec();
        bodies.push(with(application("web"), names::STAGE, "2,web"));
        let mut scene = Scene::new(EXCLUSIVE, &bodies);
        scene.hanging.push("fill");

        scene.settle();
        assert_eq!((scene.started.len(), scene.image("web")), (1, None), "{stage}");

        set_ready_pods(&mut scene, 2);
        scene.settle();
        let expected = if waits_for_jobs { (1, None) } else { (2, Some("web")) };
        assert_eq!((scene.started.len(), scene.image("web")), expected, "{stage}");

        scene.hanging.clear();
        assert_eq!(scene.settle(), CopyPhase::Ready);
        assert_eq!(scene.started, ["fill", "configure"]);
    }
}

#[test]
fn release_of_helmfile_waits_only_once() {
    let bodies = [slow_store(), hook("close", POST), hook("open", POST)];
    let mut scene =
        Scene::new(EXCLUSIVE, &bodies.map(|body| with(body, names::STAGE, "1,a,helm-wait")));
    scene.hanging.push("close");
    scene.settle();
    set_ready_pods(&mut scene, 2);
    scene.settle();

    set_ready_pods(&mut scene, 0);
    scene.hanging.clear();
    scene.settle();
    assert_eq!(scene.started, ["close", "open"]);
}

#[test]
fn release_of_helmfile_does_not_wait_for_a_set_that_is_updated_by_hand() {
    let mut store = slow_store();
    store["spec"]["updateStrategy"] = json!({ "type": "OnDelete" });
    let bodies =
        [store, hook("unseal", POST)].map(|body| with(body, names::STAGE, "1,a,helm-wait"));

    let mut scene = Scene::new(EXCLUSIVE, &bodies);
    scene.settle();
    assert_eq!(scene.started, ["unseal"]);
}

#[test]
fn only_changed_charts_run_their_hooks() {
    let mut scene = Scene::running(&suite(1, 1));
    assert_eq!(scene.want(&suite(1, 2)).settle(), CopyPhase::Ready);
    assert_eq!(scene.started, ["migrate:2", "index:2"]);

    // A new first chart changes the positions of the others.
    let mut moved = suite(1, 2);
    moved[0] = with(moved[0].clone(), names::STAGE, "11,portal");
    moved[1] = with(moved[1].clone(), names::STAGE, "11,portal");
    assert_eq!((scene.want(&moved).settle(), scene.started.len()), (CopyPhase::Ready, 2));
}

#[test]
fn failover_starts_all_charts_at_once() {
    let mut other = Scene::running(&suite(1, 1)).fail_over();
    other.hanging.push("fill:1");
    other.settle();
    assert!(["store", "web", "portal"].iter().all(|name| other.image(name).is_some()));
    assert_eq!(other.started, ["fill:1"]);
}

#[test]
fn job_gets_the_objects_of_its_weight() {
    let mut scene = Scene::new(EXCLUSIVE, &[hook("a", PRE), with(config_map(), names::HOOK, PRE)]);
    scene.hanging.push("a");
    scene.settle();
    assert!(scene.object("ConfigMap", "settings").is_some() && scene.started == ["a"]);
}

#[test]
fn generated_value_alone_is_not_a_release() {
    let bodies = |checksum: &str| {
        let mut all = version(1);
        all[0]["spec"]["template"]["metadata"]["annotations"] = json!({ "sum": checksum });
        all[0] = with(
            all[0].clone(),
            names::GENERATED,
            r#"["/spec/template/metadata/annotations/sum"]"#,
        );
        all
    };
    let mut scene = Scene::running(&bodies("a"));
    assert_eq!((scene.want(&bodies("b")).settle(), scene.started.len()), (CopyPhase::Ready, 0));
}

#[test]
fn new_values_of_a_secret_are_a_release_except_for_the_database_ca() {
    for (name, hooks) in [("mail", 2), ("db-sites-ca", 0)] {
        let sealed = |stamp: &str| DesiredSecret {
            name: name.parse().unwrap(),
            stamp: stamp.to_owned(),
            content: SecretContent::Opened { data: [].into() },
        };
        let mut scene = Scene::new(EXCLUSIVE, &version(1));
        scene.copy.database = Some(replicated(database::log("alpha", "beta")));
        scene.copy.secrets = [sealed("1-1")].into();
        scene.settle();
        assert_eq!(std::mem::take(&mut scene.succeeded).len(), 2);

        scene.copy.secrets = [sealed("1-2")].into();
        scene.settle();
        assert_eq!(scene.succeeded.len(), hooks, "{name}");
    }
}

#[test]
fn object_of_no_chart_stays_until_all_charts_have_started() {
    let mut scene = Scene::running(&[suite(1, 1), vec![config_map()]].concat());
    scene.failing.push("migrate:2");
    scene.want(&[suite(1, 2), vec![named(config_map(), "renamed")]].concat()).settle();
    assert!(scene.object("ConfigMap", "settings").is_some());
}

#[test]
fn copy_that_returns_without_data_installs() {
    let mut scene = Scene::running(&version(1));
    scene.copy.role = DesiredRole::Gone { deleted: false };
    scene.settle();

    (scene.copy.role, scene.copy.epoch) = (DesiredRole::Active, 3);
    assert_eq!(scene.settle(), CopyPhase::Ready);
    assert_eq!(scene.started, ["migrate:1", "index:1"]);
}

#[test]
fn earlier_version_keeps_its_pod_security_level_until_the_pre_hooks_end() {
    let level = |scene: &Scene| Facts::read(scene.toy.namespace().unwrap()).pod_security;
    let mut scene = Scene::new(EXCLUSIVE, &version(1));
    scene.copy.pod_security = Level::Baseline;
    scene.settle();

    scene.copy.pod_security = Level::Restricted;
    scene.hanging.push("migrate:2");
    scene.want(&version(2)).settle();
    assert_eq!(level(&scene), Level::Baseline);

    scene.hanging.clear();
    assert_eq!((scene.settle(), level(&scene)), (CopyPhase::Ready, Level::Restricted));
}

#[test]
fn wrong_hooks_are_refused() {
    let twice = vec![job("a"), hook("a", PRE)];
    let weight = vec![with(hook("a", PRE), names::HOOK_WEIGHT, "early")];
    let at_standby = vec![with(hook("a", PRE), names::ROLE, "both")];

    for (bodies, part) in [
        (vec![hook("a", "pre-delete")], "post-sync"),
        (twice, "twice"),
        (weight, "weight"),
        (at_standby, "active"),
    ] {
        let phase = Scene::new(EXCLUSIVE, &bodies).settle();
        assert!(
            matches!(&phase, CopyPhase::Failed { reason } if reason.contains(part)),
            "{phase:?}"
        );
    }
}
