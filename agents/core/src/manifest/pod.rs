//! Rejects pod settings that would let the pod escape from its namespace or from the guard.

use serde_json::Value;
use verbund_model::resource::{ApiKind, FenceLevel, Mode};

use super::{Faults, Problem, Rules};
use crate::pod_security::{self, Check, Level, Violation, is_true};
use crate::{names, pods};

/// Checks the pod template of an object.
pub(super) fn judge(kind: &ApiKind, body: &Value, rules: &Rules<'_>, faults: &mut Faults<'_>) {
    let Some(path) = pods::template_path(kind) else { return };
    let Some(template) = pods::template(kind, body) else {
        faults.add(path.join("."), Problem::NoTemplate);
        return;
    };

    let at =
        |field: &str| path.iter().copied().chain(["spec", field]).collect::<Vec<_>>().join(".");
    let spec = &template["spec"];
    // A Pod's own metadata is checked like that of any object.
    if !path.is_empty() {
        annotations(template, &path.join("."), faults);
    }

    for field in ["nodeName", "serviceAccount"] {
        if !spec[field].is_null() {
            faults.add(at(field), Problem::Scheduler);
        }
    }
    if spec["serviceAccountName"] == names::SERVICE_ACCOUNT {
        faults.add(at("serviceAccountName"), Problem::AgentAccount);
    }

    let violations = rules.pod_security.map(|level| pod_security::violations(template, level));
    for violation in violations.into_iter().flatten() {
        if let Some(problem) = refusal(&violation) {
            let field = [path, &[violation.place.as_str(), violation.field.as_str()]].concat();
            faults.add(field.join("."), problem);
        }
    }

    if *rules.mode == (Mode::Exclusive { fence: FenceLevel::Guard }) {
        judge_guarded(spec, &at, rules.pod_security, faults);
    }
}

/// Returns the problem if an agent refuses a violation itself. It leaves the others to the API
/// server, because it must keep running the workloads that release 0.4 accepted.
// STORED: agent_accepts_the_pods_that_release_0_4_accepted
fn refusal(violation: &Violation) -> Option<Problem> {
    let found = violation.found.clone().filter(|_| violation.is_certain())?;
    match violation.check {
        Check::ProbeHost | Check::AppArmor | Check::SeLinux | Check::Sysctl | Check::NonRoot => {
            None
        }
        Check::HostNamespace | Check::HostProcess | Check::HostPort => Some(Problem::SharesNode),
        Check::Seccomp if found != "Unconfined" => None,
        _ => Some(Problem::NotAllowed { found, allowed: violation.allowed.clone() }),
    }
}

fn annotations(template: &Value, path: &str, faults: &mut Faults<'_>) {
    for field in ["labels", "annotations"] {
        for name in
            template["metadata"][field].as_object().into_iter().flatten().map(|(name, _)| name)
        {
            if name.starts_with(names::PREFIX)
                && name != names::SIMULATE
                && name != names::TAKE_OVER
            {
                faults.add(
                    format!("{path}.metadata.{field}"),
                    Problem::AgentSets { found: name.clone() },
                );
            }
        }
    }
}

/// Checks the rules of fence level `guard`. The guard must be process 1 of each container, and
/// nothing may restart or keep alive a program that the guard stops.
fn judge_guarded(
    spec: &Value,
    at: &dyn Fn(&str) -> String,
    level: Option<Level>,
    faults: &mut Faults<'_>,
) {
    if is_true(&spec["shareProcessNamespace"]) {
        faults.add(at("shareProcessNamespace"), Problem::Unguarded);
    }
    if spec["ephemeralContainers"].as_array().is_some_and(|list| !list.is_empty()) {
        faults.add(at("ephemeralContainers"), Problem::Unguarded);
    }
    for volume in spec["volumes"].as_array().into_iter().flatten() {
        if volume["name"] == names::GUARD {
            faults.add(at("volumes"), Problem::Guards);
        }
    }

    for list in ["initContainers", "containers"] {
        for (number, container) in spec[list].as_array().into_iter().flatten().enumerate() {
            let place = format!("{}[{number}]", at(list));
            if container["name"] == names::GUARD {
                faults.add(format!("{place}.name"), Problem::Guards);
            }
            for mount in container["volumeMounts"].as_array().into_iter().flatten() {
                let path = mount["mountPath"].as_str().unwrap_or_default().trim_end_matches('/');
                // A second mount could replace the guard. Release 0.4 accepted one, and knew only
                // `restricted`.
                // STORED: agent_accepts_the_pods_that_release_0_4_accepted
                let is_second = mount["name"] == names::GUARD && level != Some(Level::Restricted);
                if is_second
                    || path == names::GUARD_FOLDER
                    || path.starts_with(&format!("{}/", names::GUARD_FOLDER))
                    || path.is_empty()
                {
                    faults.add(format!("{place}.volumeMounts"), Problem::Guards);
                }
            }
        }
    }
}
