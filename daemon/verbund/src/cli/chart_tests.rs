//! Checks the agent's chart: it renders the manifests of `deploy/kubernetes`, and its values become
//! valid options.

use std::collections::BTreeMap;
use std::process::Command;

use serde_json::Value;

use super::manifest_tests::parsed;
use crate::workloads::agent::ClusterAgent;

const CHART: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../deploy/chart");
const MANIFESTS: [&str; 3] = [
    include_str!("../../../../deploy/kubernetes/rbac.yaml"),
    include_str!("../../../../deploy/kubernetes/admission.yaml"),
    include_str!("../../../../deploy/kubernetes/agent.yaml"),
];

/// Runs helm. Returns its output, or its error message.
fn helm(arguments: &[&str]) -> Result<String, String> {
    let said = Command::new(verbund_kit::helm().unwrap()).args(arguments).output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    if said.status.success() { Ok(text(said.stdout)) } else { Err(text(said.stderr)) }
}

type Objects = BTreeMap<(String, String), Value>;

fn objects(text: &str) -> Objects {
    let all: Vec<Value> = serde_saphyr::from_multiple(text).unwrap();
    let name = |one: &Value| {
        [&one["kind"], &one["metadata"]["name"]].map(|part| part.as_str().unwrap().to_owned())
    };
    all.into_iter().filter(|one| !one.is_null()).map(|one| (name(&one).into(), one)).collect()
}

fn rendered(values: &str) -> Result<Objects, String> {
    let place = ["--namespace", "verbund-system", "--kube-version", "1.33"];
    let template = ["template", "verbund-agent", CHART, "--set", values];
    helm(&[&template[..], &place].concat()).map(|text| objects(&text))
}

fn pod(objects: &Objects, agent: &str) -> Value {
    objects[&("Deployment".to_owned(), agent.to_owned())]["spec"]["template"]["spec"].clone()
}

/// Parses the agent's options, with `addresses` in place of the variables that Kubernetes fills in.
fn options(pod: &Value, addresses: [&str; 2]) -> ClusterAgent {
    let arguments = pod["containers"][0]["args"].as_array().unwrap().iter().map(|one| {
        let variables = ["$(VERBUND_AGENT_SERVICE_HOST)", "$(VERBUND_AGENT_2_SERVICE_HOST)"];
        let filled =
            |text: String, (variable, address): (&str, &str)| text.replace(variable, address);
        variables.into_iter().zip(addresses).fold(one.as_str().unwrap().to_owned(), filled)
    });
    parsed(&arguments.collect::<Vec<_>>())
}

#[test]
#[ignore = "system: make test-system"]
fn chart_renders_the_manifests() {
    helm(&["lint", "--strict", CHART]).unwrap();
    let mut manifests = Objects::new();
    MANIFESTS.iter().for_each(|text| manifests.extend(objects(text)));
    // The namespace of the release must exist before.
    manifests.remove(&("Namespace".to_owned(), "verbund-system".to_owned())).unwrap();
    let rendered = rendered("image=verbund:latest").unwrap();
    for (name, object) in &manifests {
        assert_eq!(rendered.get(name), Some(object), "{name:?}");
    }
    assert_eq!(rendered.len(), manifests.len());
}

#[test]
#[ignore = "system: make test-system"]
fn chart_allows_baseline_as_the_manual_does_without_helm() {
    let line = |allows| format!("allowsBaseline, expression: \"{allows}\"");
    assert_eq!(MANIFESTS[1].matches(&line(false)).count(), 2);

    let rendered = rendered("image=a,podSecurity=baseline").unwrap();
    for (name, object) in objects(&MANIFESTS[1].replace(&line(false), &line(true))) {
        assert_eq!(rendered[&name], object, "{name:?}");
    }
}

#[test]
#[ignore = "system: make test-system"]
fn chart_values_become_valid_agent_options() {
    let objects = rendered(
        "image=r.example/verbund:2,secondImage=r.example/verbund:1,guardImage=r.example/guard:1,guardImagePresent=true,\
         openshift=true,ipv6=true,registryCaConfigMap=authorities,imagesTo=r.example/verbund,imagesLoginSecret=login,\
         proxy.address=proxy.example:3128,proxy.credentialsSecret=proxy,proxy.except={a.example,.b.example},\
         databaseSources={192.0.2.0/24,2001:db8::/32},logLevel=debug,logFormat=json,\
         copiers.service.spec.externalTrafficPolicy=Local,copiers.pod.resources.limits.memory=1Gi",
    )
    .unwrap();
    let (first, second) = (pod(&objects, "verbund-agent"), pod(&objects, "verbund-agent-2"));

    assert_eq!(first["containers"][0]["image"], "r.example/verbund:2");
    assert_eq!(
        second["containers"][0]["image"], "r.example/verbund:1",
        "the agents are updated one after the other"
    );

    let [one, other] = [&first, &second].map(|pod| options(pod, ["fd00::1", "fd00::2"]));
    assert_eq!(one.guard_desk, other.guard_desk);
    assert_eq!(one.guard_desk, ["[fd00::1]:7440", "[fd00::2]:7440"].map(|at| at.parse().unwrap()));
    assert!(one.guard_listen.unwrap().is_ipv6() && one.metrics_listen.unwrap().is_ipv6());
    assert_eq!(one.guard_image.as_deref(), Some("r.example/guard:1"));
    assert!(
        one.guard_image_present
            && one.guard_user.0.is_none()
            && first["securityContext"]["runAsUser"].is_null()
    );

    let mounts = first["containers"][0]["volumeMounts"].as_array().unwrap();
    assert_eq!(one.images_to.as_deref(), Some("r.example/verbund"));
    assert_eq!(one.proxy_address.as_deref(), Some("proxy.example:3128"));
    assert_eq!(one.database_sources.len(), 2);
    let copiers = one.copiers.unwrap();
    assert_eq!(copiers.service["spec"]["externalTrafficPolicy"], "Local");
    assert_eq!(copiers.pod["resources"]["limits"]["memory"], "1Gi");
    assert_eq!(one.proxy_except, ["a.example", ".b.example"]);

    for file in
        [one.registry_ca.unwrap(), one.images_login.unwrap(), one.proxy_credentials_file.unwrap()]
    {
        let is_mounted =
            |mount: &Value| file.parent() == mount["mountPath"].as_str().map(std::path::Path::new);
        assert!(mounts.iter().any(is_mounted), "{}", file.display());
    }
}

#[test]
#[ignore = "system: make test-system"]
fn missing_and_misspelt_values_are_reported() {
    for (values, words) in [
        ("logLevel=info", "image is missing"),
        ("image=a,guardimage=b", "guardimage"),
        ("image=a,copiers.pod.tolerations=b", "tolerations"),
        ("image=a,logLevel=loud", "logLevel"),
        ("image=a,podSecurity=privileged", "podSecurity"),
    ] {
        let refusal = rendered(values).unwrap_err();
        assert!(refusal.contains(words), "{refusal}");
    }
    let elsewhere =
        helm(&["template", "verbund-agent", CHART, "--set", "image=a", "--kube-version", "1.33"]);
    assert!(elsewhere.unwrap_err().contains("--namespace verbund-system"));
}

#[test]
fn chart_has_the_version_of_the_program() {
    let chart: Value =
        serde_saphyr::from_str(include_str!("../../../../deploy/chart/Chart.yaml")).unwrap();
    assert_eq!([&chart["version"], &chart["appVersion"]], [env!("CARGO_PKG_VERSION"); 2]);
}

/// Needs no helm, so it runs with every change.
#[test]
fn chart_starts_the_agent_by_its_listed_name() {
    let template = std::fs::read_to_string(format!("{CHART}/templates/agent.yaml")).unwrap();
    let lines = template.lines().map(str::trim).skip_while(|line| *line != "args:").skip(1);
    let fixed = lines.map_while(|line| line.strip_prefix("- ").filter(|word| !word.contains("{{")));
    assert!(parsed(&fixed.map(str::to_owned).collect::<Vec<_>>()).leader_elect);
}
