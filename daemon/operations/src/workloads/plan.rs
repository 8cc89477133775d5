//! Plans what applying a workload would do. Each plan has an id with which exactly that plan can be
//! applied.

mod difference;

use std::collections::BTreeSet;
use std::time::Duration;

use serde_json::{Value, json};
use verbund_agent_core::dry_run::BEING_REMOVED;
use verbund_agent_core::{Question, ServerDryRun, TriedObject};
use verbund_api::wire::{CopyFailed, CopyFound, MAX_DRY_RUN};
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_keys::bundle::seal_dry_run;
use verbund_machine::DryRun;
use verbund_model::resource::{Cluster, CopyRole, Placement, Workload};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, Hash};
use verbund_rules::Report;
use verbund_texts::t;

pub use self::difference::{Changed, changed, lines};
use crate::cache::lists::Lists as _;
use crate::documents::document;
use crate::documents::document::Described;
use crate::workloads::apply::SecretsAmong;
use crate::workloads::forecast::Forecast;
use crate::workloads::prepare::{ready, without_part_names};
use crate::workloads::secret::recipients::Recipients;
use crate::workloads::standby::{Check, planned_gaps};
use crate::workloads::volumes::Applying;
use crate::workloads::{bundle, placing};
use crate::{resource, rules};

/// How long a cluster may take to remove the namespace of an earlier dry run.
const REMOVAL: Duration = Duration::from_secs(30);

/// The plan of a workload, with the current state.
pub struct Planned {
    /// The workload as it would be.
    pub workload: Workload,
    /// The plan's id, with which exactly this plan can be applied.
    pub id: Hash,
    /// Names of the Secrets among the manifests.
    pub secrets: Vec<String>,
    /// True if those of an existing workload would be sealed again.
    pub seals_again: bool,
    /// The fields of its description that would change.
    pub fields: Vec<Changed>,
    /// Where it runs now.
    pub before: Option<Placement>,
    /// Where it would run.
    pub dry: DryRun,
    /// The answers of the API servers, if they were asked.
    pub server: Option<Vec<Tried>>,
    /// What its clusters would lack.
    pub gaps: Vec<Check>,
    /// The rules that its manifests would break, for each cluster.
    pub broken: Vec<Report>,
    /// What happens to its volumes.
    pub volumes: Applying,
    pub forecast: Forecast,
}

/// Plans a workload and changes nothing. With `server`, it also asks the API servers where the
/// workload would run.
pub async fn plan_one(
    client: &Client,
    described: &Described,
    secrets: &SecretsAmong,
    server: bool,
    tell: &mut (dyn FnMut(&str) + Send),
) -> Result<Planned, Failure> {
    let ready = ready(client, described, secrets).await?;
    ready.notes(secrets.plain_secrets).iter().for_each(|note| tell(note));

    let before = placing::placement(client, &ready.workload.name).await?;
    let dry = client.plan(&ready.planned()).await?.value;
    let to = ready.sealed_for(client).await?;
    if to.is_some() {
        bundle::pack(&ready.workload)?;
    }

    let server = match server {
        true => Some(ask(client, &ready.tried(), &dry.plan.placement, to.as_ref()).await?),
        false => None,
    };

    let readers = ready.key.as_ref().map(|key| json!(Vec::from_iter(key.sealed.recipients.keys())));
    let recipients = to.as_ref().map(|to| json!(Vec::from_iter(to.keys())));
    let now = ready.now.as_ref().map(|now| shown(now, readers));
    let fields = changed(now.as_ref(), &shown(&ready.workload, recipients));
    let id = ready.plan_id(&dry);
    let gaps =
        planned_gaps(client, &described.workload, ready.now.as_ref(), &dry.plan.placement).await?;
    let broken = rules::check_manifests(client, &described.workload, &dry.plan.placement).await?;
    let volumes = Applying::of_plan(client, &ready, before.as_ref(), &dry.plan.placement).await;
    Ok(Planned {
        seals_again: ready.now.is_some() && ready.has_new_secrets(),
        workload: ready.workload,
        id,
        secrets: ready.secrets,
        fields,
        before,
        dry,
        server,
        gaps,
        broken,
        volumes,
        forecast: Forecast::of(&described.workload),
    })
}

/// Returns the spec for a comparison, with the sites that can read it if it has a bundle.
fn shown(workload: &Workload, recipients: Option<Value>) -> Value {
    let mut spec = document::shown(&without_part_names(workload));
    if let Some(recipients) = recipients {
        spec["sealedFor"] = recipients;
    }
    spec
}

/// The answer of one cluster.
pub type Tried = CopyFound<TriedObject>;

/// Asks the API servers of all clusters where the workload would run. Fails if one cannot be asked.
async fn ask(
    client: &Client,
    workload: &Workload,
    placement: &Placement,
    to: Option<&Recipients>,
) -> Result<Vec<Tried>, Failure> {
    let copies = placement
        .copies
        .iter()
        .filter(|copy| copy.role != CopyRole::Stopping)
        .map(|copy| &copy.cluster);
    let clusters: BTreeSet<&ClusterName> = copies.chain(&placement.target).collect();
    let mut all = Vec::new();
    for cluster in clusters {
        all.extend(try_at(client, workload, cluster, to).await?);
    }
    Ok(all)
}

/// Asks the API server of one cluster. Fails if it cannot be asked. `to` has the recipients of the
/// workload's bundle, if it has one.
pub(crate) async fn try_at(
    client: &Client,
    workload: &Workload,
    cluster: &ClusterName,
    to: Option<&Recipients>,
) -> Result<Vec<Tried>, Failure> {
    let mut asked = ServerDryRun { cluster: cluster.clone(), workload: workload.clone() };
    if let Some(to) = to
        && let Some(skipped) = seal(client, &mut asked, to).await?
    {
        return Ok(vec![skipped]);
    }

    let (question, began) = (Question::DryRun(Box::new(asked)), tokio::time::Instant::now());

    loop {
        let answers = client.ask_agents::<TriedObject>(&question, Some(cluster)).await?;
        let copies = answers.map_err(|error| failure(error, cluster))?.copies;

        let mut failed = copies.iter().filter_map(|copy| copy.failed.as_ref());
        if !failed.any(|one| one.detail.contains(BEING_REMOVED)) || began.elapsed() > REMOVAL {
            return Ok(copies);
        }
        tokio::time::sleep(super::query::AGAIN).await;
    }
}

/// Seals the manifests of a dry run for the site of its cluster. If it must be skipped, returns the
/// answer that says why.
async fn seal(
    client: &Client,
    ServerDryRun { cluster, workload }: &mut ServerDryRun,
    to: &Recipients,
) -> Result<Option<Tried>, Failure> {
    let found = client.named::<Cluster>(Kind::Cluster, cluster.as_str()).await?;
    let site = found.ok_or_else(|| resource::none(Kind::Cluster, cluster.as_str()))?.site.clone();

    let detail = match to.get(&site) {
        None => t!("bundle-untried-site", site = site.as_str()),
        Some(key) => {
            workload.spec.manifests =
                seal_dry_run(key, workload, cluster, &bundle::pack(workload)?)?;
            if serde_json::to_vec(workload)?.len() <= MAX_DRY_RUN {
                return Ok(None);
            }
            t!("bundle-untried-size", most = (MAX_DRY_RUN / 4 * 3) >> 10)
        }
    };
    let failed = Some(CopyFailed { reason: "skipped".to_owned(), detail });
    Ok(Some(Tried { cluster: cluster.clone(), site, role: None, found: None, failed }))
}

fn failure(error: verbund_client::ApiError, cluster: &ClusterName) -> Failure {
    error.failure(t!("plan-server-tried", cluster = cluster.to_string()))
}
