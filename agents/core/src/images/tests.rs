use std::sync::Arc;

use serde_json::{Value, json};

use super::*;
use crate::observed::ObservedObject;
use crate::samples::{ClusterFixture, EXCLUSIVE, GUARDED, copy, deployment};

fn config(entrypoint: &[&str], cmd: &[&str], stop_signal: Option<&str>) -> ImageConfig {
    let words = |words: &[&str]| words.iter().map(|word| (*word).to_owned()).collect();
    ImageConfig {
        entrypoint: words(entrypoint),
        cmd: words(cmd),
        stop_signal: stop_signal.map(str::to_owned),
    }
}

/// Returns a Deployment whose only container has these fields.
fn with(container: &Value) -> Value {
    let mut body = deployment();
    let spec = &mut body["spec"]["template"]["spec"];
    spec["containers"] = json!([{ "name": "db", "image": "postgres:16" }]);
    for (field, value) in container.as_object().into_iter().flatten() {
        spec["containers"][0][field] = value.clone();
    }
    body
}

/// Returns a namespace that stores these answers.
fn remembering(images: &str) -> ObservedCopy {
    let live = json!({ "metadata": { "annotations": { names::IMAGES: images } } });
    let namespace =
        NamespaceState::Ours(ObservedObject { live: Arc::new(live), ..ObservedObject::default() });
    ObservedCopy { namespace, ..ObservedCopy::default() }
}

fn needs(body: &Value, observed: &ObservedCopy) -> ImageNeeds {
    let fixture = ClusterFixture::new();
    let copy = copy(GUARDED, DesiredRole::Active, 1, std::slice::from_ref(body));
    ImageNeeds::of(&copy, observed, fixture.cluster())
}

fn answers(body: &Value, answer: &Result<ImageConfig, String>) -> ImageAnswers {
    needs(body, &remembering(""))
        .questions()
        .into_iter()
        .map(|question| (question, answer.clone()))
        .collect()
}

/// Returns the container after completion.
fn completed(body: &Value, images: &Images) -> Result<Value, String> {
    let mut template = body["spec"]["template"].clone();
    images.complete(&mut template)?;
    Ok(template["spec"]["containers"][0].take())
}

fn complete_with(container: &Value, config: &ImageConfig) -> Result<Value, String> {
    let body = with(container);
    completed(&body, &needs(&body, &remembering("")).answered(&answers(&body, &Ok(config.clone()))))
}

#[test]
fn command_and_args_follow_kubernetes() {
    let image = config(&["/entry"], &["-a"], None);
    let cases = [
        (json!({}), json!(["/entry"]), json!(["-a"])),
        (json!({ "command": [], "args": [] }), json!(["/entry"]), json!(["-a"])),
        (json!({ "args": ["-b"] }), json!(["/entry"]), json!(["-b"])),
        (json!({ "command": ["/own"] }), json!(["/own"]), Value::Null),
        (json!({ "command": ["/own"], "args": ["-b"] }), json!(["/own"]), json!(["-b"])),
    ];

    for (container, command, args) in cases {
        let done = complete_with(&container, &image).unwrap();
        assert_eq!((&done["command"], &done["args"]), (&command, &args), "{container}");
    }

    // An image with arguments only, and one with nothing at all.
    let done = complete_with(&json!({}), &config(&[], &["/cmd", "x"], None)).unwrap();
    assert_eq!((&done["command"], &done["args"]), (&json!([]), &json!(["/cmd", "x"])));
    assert!(complete_with(&json!({ "args": ["/own"] }), &config(&[], &[], None)).is_ok());
    let why = complete_with(&json!({}), &config(&[], &[], None)).unwrap_err();
    assert!(
        why.contains("container db")
            && why.contains("postgres:16")
            && why.contains("field command"),
        "{why}"
    );
}

/// Kubernetes expands variables in the fields of a container, but not in its image.
#[test]
fn image_commands_are_not_expanded() {
    let done = complete_with(&json!({}), &config(&["sh", "-c"], &["echo $(HOME) $$ $PATH"], None))
        .unwrap();
    assert_eq!(done["args"], json!(["echo $$(HOME) $$$$ $$PATH"]));
}

#[test]
fn guard_gets_custom_stop_signals() {
    let variable = |container: &Value, signal: Option<&str>| {
        let done = complete_with(container, &config(&["/x"], &[], signal)).unwrap();
        let variables = done["env"].as_array().cloned().unwrap_or_default();
        let found: Vec<_> =
            variables.iter().filter(|one| one["name"] == names::ENV_STOP_SIGNAL).cloned().collect();
        assert!(found.len() < 2, "{found:?}");
        found.first().map(|one| one["value"].as_str().unwrap().to_owned())
    };
    let own = json!({ "env": [{ "name": names::ENV_STOP_SIGNAL, "value": "SIGQUIT" }] });
    let lifecycle = |signal: &str| json!({ "lifecycle": { "stopSignal": signal } });

    assert_eq!(variable(&json!({}), Some("SIGINT")).as_deref(), Some("SIGINT"));
    assert_eq!(variable(&own, Some("SIGINT")).as_deref(), Some("SIGQUIT"));
    assert_eq!(variable(&lifecycle("SIGUSR1"), Some("SIGINT")).as_deref(), Some("SIGUSR1"));
    assert_eq!(variable(&lifecycle("SIGTERM"), Some("SIGINT")), None);

    // Real-time signals are meant for init systems.
    for usual in [None, Some("SIGTERM"), Some("15"), Some("SIGRTMIN+3"), Some("37")] {
        assert_eq!(variable(&json!({}), usual), None, "{usual:?}");
    }

    let with_command = json!({ "command": ["/x"], "lifecycle": { "stopSignal": "SIGINT" } });
    assert_eq!(variable(&with_command, None).as_deref(), Some("SIGINT"));
}

#[test]
fn unchanged_template_needs_no_registry_request() {
    let body = with(&json!({}));
    let first = config(&["/first"], &[], None);
    let images = needs(&body, &remembering("")).answered(&answers(&body, &Ok(first.clone())));
    let observed = remembering(&images.to_keep());

    // The tag has moved, or the registry is unreachable. In both cases, the pods stay as they are.
    assert!(needs(&body, &observed).questions().is_empty());
    let moved = answers(&body, &Ok(config(&["/second"], &[], None)));
    for answers in [ImageAnswers::new(), moved.clone()] {
        let images = needs(&body, &observed).answered(&answers);
        assert_eq!(completed(&body, &images).unwrap()["command"], json!(["/first"]));
        assert_eq!(images.to_keep(), Facts::read(&namespace(&observed)).images);
    }

    // For a changed template, the new answer is used, or the stored one if the registry fails.
    let changed = with(&json!({ "args": ["-v"] }));
    assert_eq!(needs(&changed, &observed).questions().len(), 1);
    let with_answers =
        |answers: &ImageAnswers| completed(&changed, &needs(&changed, &observed).answered(answers));
    assert_eq!(with_answers(&moved).unwrap()["command"], json!(["/second"]));
    assert_eq!(
        with_answers(&answers(&body, &Err("away".to_owned()))).unwrap()["command"],
        json!(["/first"])
    );
    let waits = needs(&changed, &observed).answered(&ImageAnswers::new());
    assert!(completed(&changed, &waits).unwrap_err().contains("waiting for an answer"));
    assert!(
        waits.to_keep().contains("/first"),
        "the stored answer was dropped before a new one arrived"
    );
    let kept = needs(&changed, &observed).answered(&moved).to_keep();
    assert!(kept.contains("/second") && !kept.contains("/first"), "{kept}");
}

fn namespace(observed: &ObservedCopy) -> Value {
    let NamespaceState::Ours(namespace) = &observed.namespace else {
        panic!("the namespace is missing")
    };
    (*namespace.live).clone()
}

#[test]
fn asks_only_for_needed_images() {
    let fixture = ClusterFixture::new();
    let questions = |mode, role, body: &Value| {
        let copy = copy(mode, role, 1, std::slice::from_ref(body));
        ImageNeeds::of(&copy, &remembering(""), fixture.cluster()).questions()
    };
    let silent = with(&json!({}));
    assert_eq!(questions(GUARDED, DesiredRole::Active, &silent).len(), 1);
    assert_eq!(
        questions(GUARDED, DesiredRole::Standby, &silent).len(),
        1,
        "a standby must ask before a failover"
    );
    assert!(questions(GUARDED, DesiredRole::Gone { deleted: false }, &silent).is_empty());
    assert!(
        questions(EXCLUSIVE, DesiredRole::Active, &silent).is_empty(),
        "only a guarded copy needs the command of its image"
    );
    assert!(
        questions(GUARDED, DesiredRole::Active, &with(&json!({ "command": ["/x"] }))).is_empty()
    );
    let mut elsewhere = silent.clone();
    elsewhere["metadata"]["annotations"][names::CLUSTERS] = "beta".into();
    assert!(
        questions(GUARDED, DesiredRole::Active, &elsewhere).is_empty(),
        "the object is for another cluster"
    );
    let local = with(&json!({ "imagePullPolicy": "Never" }));
    assert!(questions(GUARDED, DesiredRole::Active, &local).is_empty());
    let why = completed(&local, &needs(&local, &remembering("")).answered(&ImageAnswers::new()))
        .unwrap_err();
    assert!(why.contains("imagePullPolicy is Never"), "{why}");

    let mut private = silent;
    let spec = &mut private["spec"]["template"]["spec"];
    spec["imagePullSecrets"] = json!([{ "name": "pull" }]);
    spec["serviceAccountName"] = "db".into();
    let wanted = ImageQuestion {
        image: "postgres:16".to_owned(),
        pull_secrets: vec!["pull".to_owned()],
        service_account: "db".to_owned(),
    };
    assert_eq!(questions(GUARDED, DesiredRole::Active, &private), BTreeSet::from([wanted]));
    // Without a namespace, there are no Secrets to pull with.
    let copy = copy(GUARDED, DesiredRole::Active, 1, &[private]);
    let nothing = ImageNeeds::of(&copy, &ObservedCopy::default(), fixture.cluster());
    assert!(nothing.questions().is_empty());
}
