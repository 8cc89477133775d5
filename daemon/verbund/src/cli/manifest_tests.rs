//! Checks the agent's manifests in `deploy/kubernetes`: options, volumes and permissions.

use clap::FromArgMatches as _;
use serde_json::Value;
use verbund_agent::Enrolment;
use verbund_keys::{KdfParameters, Passphrase, PassphraseSource};

use super::{Cli, command};
use crate::commands::{Cluster, Command};
use crate::workloads::agent::ClusterAgent;

const MANIFEST: &str = include_str!("../../../../deploy/kubernetes/agent.yaml");
const RIGHTS: &str = include_str!("../../../../deploy/kubernetes/rbac.yaml");

fn documents() -> Vec<Value> {
    serde_saphyr::from_multiple(MANIFEST).unwrap()
}

fn all(kind: &str) -> Vec<Value> {
    documents().into_iter().filter(|document| document["kind"] == kind).collect()
}

/// Returns the pod of the first agent. The second one has the same.
fn pod() -> Value {
    let pods: Vec<Value> =
        all("Deployment").iter().map(|one| one["spec"]["template"]["spec"].clone()).collect();
    assert_eq!(pods.len(), 2, "one agent is active, and one is the standby");
    assert_eq!(pods[0], pods[1]);
    pods[0].clone()
}

/// Returns the address that Kubernetes fills in for the variable of a Service.
fn address(number: usize) -> String {
    format!("10.96.12.{number}")
}

fn named<'v>(list: &'v Value, key: &str, name: &str) -> &'v Value {
    let found = list.as_array().unwrap().iter().find(|one| one[key] == name);
    found.unwrap_or_else(|| panic!("{name} is not in {list}"))
}

pub(super) fn parsed(args: &[String]) -> ClusterAgent {
    let line = std::iter::once("verbund").chain(args.iter().map(String::as_str));
    let matches = command().try_get_matches_from(line).unwrap_or_else(|error| panic!("{error}"));
    match Cli::from_arg_matches(&matches).unwrap().command {
        Command::Cluster(Cluster::Agent(run)) => *run,
        _ => panic!("{args:?} does not run an agent"),
    }
}

fn arguments() -> Vec<String> {
    let args = pod()["containers"][0]["args"].as_array().unwrap().clone();
    let mut args: Vec<String> = args.iter().map(|arg| arg.as_str().unwrap().to_owned()).collect();
    for (number, service) in all("Service").iter().enumerate() {
        let name = service["metadata"]["name"].as_str().unwrap().to_uppercase().replace('-', "_");
        let variable = format!("$({name}_SERVICE_HOST)");
        args = args.into_iter().map(|arg| arg.replace(&variable, &address(number))).collect();
    }
    assert!(
        args.iter().all(|arg| !arg.contains("$(")),
        "Kubernetes does not set every variable: {args:?}"
    );
    args
}

#[test]
fn aggregated_roles_leave_their_rules_to_kubernetes() {
    let rights: Vec<Value> = serde_saphyr::from_multiple(RIGHTS).unwrap();
    let aggregated: Vec<&Value> =
        rights.iter().filter(|one| one["aggregationRule"].is_object()).collect();
    assert!(!aggregated.is_empty());
    // With server-side apply, the user would claim a field that a controller owns.
    assert!(aggregated.iter().all(|role| role.get("rules").is_none()), "{aggregated:?}");
}

#[test]
fn agent_options_are_valid() {
    let (pod, run) = (pod(), parsed(&arguments()));
    let container = &pod["containers"][0];

    assert!(
        !run.simulated && run.kubeconfig.is_none() && run.kube_context.is_none(),
        "the agent must use the pod's own cluster"
    );
    assert_eq!(run.guard_image.as_deref(), container["image"].as_str());

    let listen = run.guard_listen.expect("the agent must listen for guards");
    let desk = named(&container["ports"], "name", "guard-desk");
    assert_eq!(
        (desk["containerPort"].as_u64(), desk["protocol"].as_str()),
        (Some(listen.port().into()), Some("UDP"))
    );

    let mut desks = Vec::new();
    for (number, (service, agent)) in all("Service").iter().zip(all("Deployment")).enumerate() {
        assert_eq!(
            service["spec"]["selector"], agent["spec"]["selector"]["matchLabels"],
            "each agent needs its own Service"
        );
        let port = &service["spec"]["ports"][0];
        assert_eq!(
            (port["targetPort"].as_str(), port["protocol"].as_str()),
            (Some("guard-desk"), Some("UDP"))
        );
        desks.push(format!("{}:{}", address(number), port["port"]));
    }
    assert_eq!(
        run.guard_desk.iter().map(ToString::to_string).collect::<Vec<_>>(),
        desks,
        "guards must know the addresses of both agents"
    );

    assert!(run.leader_elect);
    let metrics = named(&container["ports"], "name", "metrics");
    assert_eq!(
        metrics["containerPort"].as_u64(),
        run.metrics_listen.map(|listen| listen.port().into())
    );
    for probe in ["livenessProbe", "readinessProbe"] {
        assert_eq!(container[probe]["httpGet"]["port"], "metrics");
    }
    assert_eq!(
        pod["enableServiceLinks"], true,
        "otherwise, Kubernetes does not set the Service's variable"
    );

    // The parser does reject unknown options.
    let mut wrong = arguments();
    wrong.push("--config=/etc/verbund/agent.toml".to_owned());
    let wrong = std::iter::once("verbund".to_owned()).chain(wrong);
    assert!(command().try_get_matches_from(wrong).is_err());
}

#[test]
fn agent_files_are_mounted() {
    let (pod, run) = (pod(), parsed(&arguments()));
    let container = &pod["containers"][0];
    let volume = |path: &str| {
        let mount = named(&container["volumeMounts"], "mountPath", path);
        let volume = named(&pod["volumes"], "name", mount["name"].as_str().unwrap()).clone();
        (mount["readOnly"] == true, volume)
    };
    let (read_only, state) = volume(run.data_dir.to_str().unwrap());
    assert!(
        !read_only && state["emptyDir"].is_object(),
        "a persistent volume would bind the pod to a node: {state}"
    );
    let (read_only, enrolment) = volume(run.enrolment.unwrap().to_str().unwrap());
    assert!(
        read_only
            && enrolment["secret"]["secretName"].is_string()
            && enrolment["secret"]["items"].is_null()
    );

    let variable =
        |name: &str| named(&container["env"], "name", name)["value"].as_str().unwrap().to_owned();
    let PassphraseSource::Credential(credential) =
        variable("VERBUND_PASSPHRASE_SOURCE").parse().unwrap()
    else {
        panic!("the passphrase must be a credential, because files in a pod do not have mode 0600");
    };
    let (read_only, passphrase) = volume(&variable("CREDENTIALS_DIRECTORY"));
    // Each key of the Secret becomes a file with that name. The manual creates the Secret with this
    // key.
    assert!(read_only && passphrase["secret"]["items"].is_null(), "{passphrase}");
    let made = format!("--from-file={}=", credential.as_str());
    assert!(include_str!("../../../../deploy/docs/en/clusters.md").contains(&made));
    assert_ne!(
        passphrase["secret"]["secretName"], enrolment["secret"]["secretName"],
        "the key and its passphrase must be in different Secrets"
    );
}

#[test]
fn agent_may_update_the_election_lease() {
    let rights: Vec<Value> = serde_saphyr::from_multiple(RIGHTS).unwrap();
    let role = rights.iter().find(|document| document["kind"] == "Role").unwrap();
    assert_eq!(role["metadata"]["namespace"], all("Deployment")[0]["metadata"]["namespace"]);
    let of_one = &role["rules"][1];
    assert_eq!(of_one["resourceNames"][0], verbund_agent_kube::ELECTION, "{of_one}");
    assert_eq!(of_one["verbs"], serde_json::json!(["get", "update"]));
}

/// The manual creates the Secret from these two files.
#[test]
fn manual_names_the_files_of_the_agent() {
    let folder = tempfile::tempdir().unwrap();
    let passphrase = Passphrase::new("a passphrase of some length").unwrap();
    let cheap = KdfParameters { memory_kib: 8 * 1024, passes: 1, lanes: 1 };
    Enrolment::make_key(folder.path(), &passphrase, cheap).unwrap();

    let files = ["agent.json", "keys/agent.key"];
    assert!(folder.path().join(files[1]).is_file());

    for handbook in [
        include_str!("../../../../deploy/docs/de/cluster.md"),
        include_str!("../../../../deploy/docs/en/clusters.md"),
    ] {
        for file in files {
            assert!(handbook.contains(&format!("--from-file=DIR/{file}")), "{file}");
        }
        let pod = pod();
        for volume in pod["volumes"].as_array().unwrap() {
            let Some(secret) = volume["secret"]["secretName"].as_str() else { continue };
            assert!(handbook.contains(&format!("create secret generic {secret} ")), "{secret}");
        }
    }
}

/// The patches for OpenShift remove existing fields and add valid options.
#[test]
fn openshift_patches_let_the_cluster_choose_users() {
    let overlay: Value =
        serde_saphyr::from_str(include_str!("../../../../deploy/openshift/kustomization.yaml"))
            .unwrap();
    let patches: Vec<Value> =
        serde_saphyr::from_str(overlay["patches"][0]["patch"].as_str().unwrap()).unwrap();
    let mut args = arguments();
    assert_eq!(parsed(&args).guard_user.0.map(u32::from), Some(65532));
    for patch in patches {
        match patch["value"].as_str() {
            Some(argument) => args.push(argument.to_owned()),
            None => assert!(
                all("Deployment")[0].pointer(patch["path"].as_str().unwrap()).is_some(),
                "{patch}"
            ),
        }
    }
    assert_eq!(parsed(&args).guard_user.0, None);
}

#[test]
fn agent_does_not_start_with_bad_copiers() {
    let start = |copiers: &str| {
        let line = ["verbund", "cluster", "agent", "--data-dir=a", "--copiers", copiers];
        command().try_get_matches_from(line).map(drop).map_err(|error| error.to_string())
    };
    assert_eq!(start(r#"{"service":{"spec":{"externalTrafficPolicy":"Local"}}}"#), Ok(()));

    let reserved = r#"{"service":{"spec":{"selector":{"a":"b"}}}}"#;
    let copiers: verbund_agent_core::Copiers = serde_json::from_str(reserved).unwrap();
    assert!(start(reserved).unwrap_err().contains(&copiers.check().unwrap_err()));
    assert!(start(r#"{"pods":{}}"#).unwrap_err().contains("unknown field"));
    assert!(start("pod: {}").is_err());
}

// SKEW(0.5): these are all arguments that its chart and manifests can pass to a new image.
#[test]
fn agent_starts_with_the_arguments_of_the_previous_release() {
    let line = "verbund agent run --data-dir=/var/lib/verbund --enrolment=/etc/verbund/agent \
        --leader-elect --guard-listen=0.0.0.0:7440 --guard-desk=10.96.12.0:7440,10.96.12.1:7440 \
        --guard-image=verbund:latest --metrics-listen=0.0.0.0:7441 --guard-image-present \
        --guard-user=cluster --registry-ca=/etc/verbund/registry/ca.crt --images-to=r.example/verbund \
        --images-login=/etc/verbund/images/.dockerconfigjson --database-sources=192.0.2.0/24 \
        --copiers={} --proxy-address=proxy.example:3128 \
        --proxy-credentials-file=/etc/verbund/proxy/credentials --proxy-except=a.example \
        --log-level=debug --log-format=json";
    let (_, matches) = super::parse(&line.split(' ').map(Into::into).collect::<Vec<_>>()).unwrap();

    let command = Cli::from_arg_matches(&matches).unwrap().command;
    assert!(matches!(command, Command::Cluster(Cluster::Agent(run)) if run.guard_desk.len() == 2));
}
