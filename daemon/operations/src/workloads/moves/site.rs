//! One decision for all of the user's workloads that wait because a site is lost. Each of them is
//! an ordinary failover, with its own preview, consent and entry in the log.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use futures::StreamExt as _;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, Move, Watched, from_resource, read_all};
use verbund_identity::{Precondition, sha256};
use verbund_model::resource::{
    Cluster, CopyRole, FailoverAuthority, Placement, Presence, Site, Waiting,
};
use verbund_model::view::{Change as Happened, Kind, Resource};
use verbund_model::{Accepted, ClusterName, Hash, SiteName, WorkloadName};
use verbund_texts::t;

use super::{Effect, LostSites, Preview, Request, Risk};
use crate::action::{Loss, Risk as _, SubmitError};
use crate::cache::lists::Lists as _;
use crate::resource;
use crate::workloads::placing;
use crate::workloads::progress::{Goal, settled};

/// The number of previews that are requested at the same time.
const AT_ONCE: usize = 8;

/// The workloads that wait because of one site.
pub struct Decisions {
    /// The user's, the most urgent first. One that cannot move has the reason instead of a preview.
    pub own: Vec<(WorkloadName, Result<Preview, Failure>)>,
    /// Those about which other organisations decide.
    pub foreign: Vec<WorkloadName>,
}

/// Plans the failover of each waiting workload, and changes nothing. Fails if the site is not lost.
pub async fn preview(client: &Client, site: &SiteName) -> Result<Decisions, Failure> {
    let lost = lost(client, site).await?;
    if client.known_key().is_none() {
        // The id of a key in a token is known only once it is open.
        client.author().await?;
    }
    let organisation = client.own_organisation().await?.ok_or_else(|| {
        Failure::new(t!("deciding-no-organisation")).remedy(t!("deciding-no-organisation-remedy"))
    })?;

    let placements: Vec<Placement> = read_all(client, Kind::Placement).await?;
    let placements: BTreeMap<&str, &Placement> =
        placements.iter().map(|one| (one.workload.as_str(), one)).collect();
    let fields = ["organisation", "failover", "priority"];
    let mut workloads = client.list_some(Kind::Workload, "", &fields).await?.value;
    workloads.retain(|one| one.status["deleting"] != true);
    workloads.sort_by_key(|one| Reverse(one.spec["priority"].as_u64()));

    let (mut own, mut foreign) = (Vec::new(), Vec::new());
    for workload in &workloads {
        let placement = placements.get(workload.metadata.name.as_str());
        let Some(placement) = placement.filter(|one| waits(&lost, workload, one)) else { continue };

        let name = placement.workload.clone();
        if workload.spec["organisation"] == organisation.as_str() {
            own.push(async move { (name.clone(), preview_one(client, name).await) });
        } else {
            foreign.push(name);
        }
    }
    Ok(Decisions { own: futures::stream::iter(own).buffered(AT_ONCE).collect().await, foreign })
}

async fn lost(client: &Client, site: &SiteName) -> Result<LostSites, Failure> {
    let sites: Vec<Site> = read_all(client, Kind::Site).await?;
    if sites.iter().all(|one| one.name != *site) {
        return Err(resource::missing(client, Kind::Site, site.as_str()).await);
    }

    let presences: Vec<Presence> = read_all(client, Kind::Presence).await?;
    let clusters: Vec<Cluster> = read_all(client, Kind::Cluster).await?;
    LostSites::of(&sites, &presences, &clusters).only(site).ok_or_else(|| {
        Failure::new(t!("deciding-not-lost", site = site.as_str()))
            .remedy(t!("deciding-not-lost-remedy"))
    })
}

/// Returns true if a workload waits for a decision, or will as soon as its lease has ended.
fn waits(lost: &LostSites, workload: &Resource, placement: &Placement) -> bool {
    let authority = serde_json::from_value::<FailoverAuthority>(workload.spec["failover"].clone());
    let is_asked = authority.is_ok_and(|authority| !authority.is_automatic());
    let active = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active).count();
    let is_unmoved = active == 1 && placement.waiting.is_none() && placement.target.is_none();

    lost.awaited(placement).is_some() || is_asked && is_unmoved && lost.ran_at(placement).is_some()
}

/// Fails if the workload would not start anywhere.
async fn preview_one(client: &Client, workload: WorkloadName) -> Result<Preview, Failure> {
    let nowhere = t!("apply-nowhere", workload = workload.as_str());
    let request =
        Request { workload, how: Move::Failover, to: None, emergency: None, kept_files: false };
    let preview = super::preview(client, request).await?;

    if preview.planned().is_some_and(|planned| planned.waiting == Some(Waiting::NotPlaceable)) {
        return Err(Failure::new(nowhere).exit_with(Exit::NotPlaceable));
    }
    Ok(preview)
}

/// Starts the failovers that the user has seen, one after the other. `shown` has the
/// [`Preview::terms`] of each. Returns for each the log index from which its placement shows it.
/// Fails if the key cannot sign.
pub async fn submit(
    client: &Client,
    shown: &[(WorkloadName, Hash)],
    accepted: &[Loss],
) -> Result<Vec<Result<u64, SubmitError<Risk>>>, Failure> {
    client.author().await?;

    let mut results = Vec::new();
    let mut is_down = false;
    for (name, terms) in shown {
        let result = if is_down {
            Err(Failure::new(t!("deciding-not-tried")).into())
        } else {
            submit_one(client, name, *terms, accepted).await
        };
        // Each further attempt would wait for the whole deadline.
        is_down |= matches!(&result, Err(SubmitError::Failed(failure)) if failure.is_passing());
        results.push(result);
    }
    Ok(results)
}

async fn submit_one(
    client: &Client,
    name: &WorkloadName,
    terms: Hash,
    accepted: &[Loss],
) -> Result<u64, SubmitError<Risk>> {
    let placement = client.get(Kind::Placement, name.as_str()).await?.ok_or_else(changed)?;
    let read = placement.value.metadata.resource_version;

    // The failovers before this one may have taken its place.
    let change = preview_one(client, name.clone()).await?.change_as_shown(terms, accepted)?;
    let precondition = Some(Precondition::Version(read));

    Ok(match client.write_if(Change { precondition, ..change }).await? {
        Accepted::Changed { version } | Accepted::Unchanged { version } => version,
        _ => read,
    })
}

fn changed() -> Failure {
    Failure::new(t!("deciding-changed")).remedy(t!("deciding-changed-remedy"))
}

/// Passes each state of the started workloads to `each`, with the result once it serves or waits
/// for a person. Returns when all have a result, or are deleted.
pub async fn follow(
    client: &Client,
    mut started: BTreeMap<String, u64>,
    mut each: impl FnMut(&Placement, Option<Exit>),
) -> Result<(), Failure> {
    let Some(first) = started.values().min().copied() else { return Ok(()) };
    let on_item = |item| {
        let (at, mut is_over, resource) = match item {
            Watched::Change(event) => {
                (event.index, event.change == Happened::Deleted, event.resource)
            }
            Watched::Resource(resource) => (resource.metadata.resource_version, false, *resource),
            Watched::Live => return Ok(true),
        };
        let name = &resource.metadata.name;
        if started.get(name).is_none_or(|index| at < *index) {
            return Ok(true);
        }

        if !is_over {
            let placement = from_resource(&resource)?;
            let end = settled(&placement, Goal::Serving);
            each(&placement, end);
            is_over = end.is_some();
        }
        if is_over {
            started.remove(name);
        }
        Ok(!started.is_empty())
    };

    client.watch(&[Kind::Placement], Some(first.saturating_sub(1).to_string()), on_item).await
}

impl Preview {
    /// Returns the cluster on which a failover starts the workload.
    #[must_use]
    pub fn target(&self) -> Option<&ClusterName> {
        let planned = self.planned()?;
        let is_new = |cluster: &&ClusterName| {
            self.before.active_copies().all(|old| old.cluster != **cluster)
        };
        let active = planned.copies.iter().filter(|copy| copy.role == CopyRole::Active);
        planned.target.as_ref().or_else(|| active.map(|copy| &copy.cluster).find(is_new))
    }

    /// Describes what a failover may lose, and what it will wait for.
    #[must_use]
    pub fn warnings(&self) -> Vec<String> {
        // The plan does not know the consent that the user is about to give.
        let planned = self.planned().filter(|planned| planned.waiting != Some(Waiting::Person));
        let waiting = planned.and_then(placing::planned_waiting);

        let effects = self.effects_on_data().map(Effect::text);
        effects.chain(self.risks.iter().map(Risk::text)).chain(waiting).collect()
    }

    /// Returns a hash of what the user decides: from where to where, and at which loss. It leaves
    /// out mere warnings, and the next standby, which depends on the other failovers.
    #[must_use]
    pub fn terms(&self) -> Hash {
        let placement = self.before.placement.as_ref();
        let copies = placement.iter().flat_map(|placement| &placement.copies);
        let from = copies.filter(|copy| copy.role != CopyRole::Standby);
        let from: Vec<_> = from.map(|copy| (&copy.cluster, copy.epoch)).collect();
        let to = (placement.map(|placement| &placement.target), self.target());

        let effects: Vec<_> = self.effects_on_data().collect();
        let losses = self.risks.iter().filter_map(|risk| match risk {
            Risk::NoStandby(_) => None,
            // The rest is translated, and depends on which agents answer.
            Risk::MissingVolumes(volumes) => Some(volumes.objects.clone()),
            // The standby may report its time meanwhile.
            Risk::SuspectData(suspicion) => Some(suspicion.site.to_string()),
            Risk::MissingFiles(_) => Some(format!("{risk:?}")),
            _ => risk.loss().map(|_| format!("{risk:?}")),
        });
        sha256(format!("{:?}", (from, to, effects, losses.collect::<Vec<_>>())).as_bytes())
    }

    /// Returns the change that starts the failover. Fails if it no longer has the `terms` that the
    /// user has seen, or if a loss is not accepted.
    pub(super) fn change_as_shown(
        &self,
        terms: Hash,
        accepted: &[Loss],
    ) -> Result<Change, SubmitError<Risk>> {
        if self.terms() != terms {
            return Err(changed().into());
        }

        // The log gets a consent only for the workloads whose preview has asked for it.
        let needed = |loss: &&Loss| self.risks.iter().any(|risk| risk.loss() == Some(**loss));
        let accepted: Vec<Loss> = accepted.iter().filter(needed).copied().collect();
        self.change(&accepted)
    }

    fn planned(&self) -> Option<&Placement> {
        self.plan.as_ref().map(|dry| &dry.plan.placement)
    }

    fn effects_on_data(&self) -> impl Iterator<Item = &Effect> {
        self.effects.iter().filter(|effect| !matches!(effect, Effect::Standby(_)))
    }
}
