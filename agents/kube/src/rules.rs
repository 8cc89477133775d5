//! Reads what the federation's rules need: lists of objects, and signatures of images.

use std::time::Duration;

use verbund_agent_core::ObjectPage;
use verbund_agent_core::registry::login::{self, Login};
use verbund_model::WorkloadName;
use verbund_model::resource::ApiKind;
use verbund_rules::{Image, Problem};

use crate::api::{self, As, Server};
use crate::error::KubeError;
use crate::objects::{Objects, owned_by};

/// Maximum age of the known kinds. A measurement right after a repair must see a new definition.
const KINDS_AGE: Duration = Duration::from_secs(2);

pub async fn page(
    objects: &Objects,
    kind: &ApiKind,
    from: Option<&str>,
) -> Result<ObjectPage, Problem> {
    let problem = |error: KubeError| match error.lacks_right() {
        true => Problem::Forbidden(kind.to_string()),
        false => Problem::Failed(error.to_string().chars().take(200).collect()),
    };
    let (server, age) = (&objects.server, if from.is_some() { Duration::MAX } else { KINDS_AGE });
    let known =
        objects.kinds.known(server.client(), age, server.timeout()).await.map_err(problem)?;

    if let Some(found) = known.get(kind) {
        return api::page(server, &found.path(None), from).await.map_err(problem);
    }
    match known.keys().find(|other| other.group == kind.group && other.kind == kind.kind) {
        Some(other) => Err(Problem::Failed(format!("the cluster serves {other}, but not {kind}"))),
        // Only Kubernetes itself has groups without a dot, so this is a mistake in the rule.
        None if !kind.group.contains('.') => Err(Problem::UnknownKind(kind.to_string())),
        // Discovery also leaves out the kinds of an aggregated API server that is down.
        None => {
            let group = format!("/apis/{}", kind.group);
            server.get(As::Agent, &group, &kind.version).await.map_err(problem)?;
            Ok(ObjectPage::default())
        }
    }
}

/// Returns the logins with which a workload pulls an image. The agent cannot read those of other
/// namespaces.
pub async fn logins(server: &Server, image: &Image) -> Result<Vec<Login>, KubeError> {
    let workload = WorkloadName::new(image.namespace.as_str()).ok();
    let Some(workload) = workload.filter(|_| !image.pull_secrets.is_empty()) else {
        return Ok(Vec::new());
    };
    let namespace = server.get(As::Agent, "/api/v1/namespaces", workload.as_str()).await?;
    if !namespace.is_some_and(|namespace| owned_by(&namespace, &workload)) {
        return Ok(Vec::new());
    }

    let (path, mut all) = (format!("/api/v1/namespaces/{workload}/secrets"), Vec::new());
    for name in &image.pull_secrets {
        let secret = server.get(As::Workload(&workload), &path, name).await?;
        all.extend(secret.iter().flat_map(login::of_secret));
    }
    Ok(all)
}
