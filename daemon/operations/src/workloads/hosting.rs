//! What a site's hosting would do to the workloads there.

use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_machine::{HostedCopy, HostingEffect, HostingPlan};
use verbund_model::resource::{CopyRole, Hosting};
use verbund_model::view::Kind;
use verbund_texts::t;

use crate::cache::lists::Lists as _;

/// The effects of a changed hosting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Effects {
    pub hosting: Hosting,
    pub plan: HostingPlan,
}

/// Returns the effects of a hosting, or `None` if the site already has it. Changes nothing. Fails if
/// the log would refuse its content.
pub async fn preview(client: &Client, hosting: Hosting) -> Result<Option<Effects>, Failure> {
    let now = client.named::<Hosting>(Kind::Hosting, hosting.name.as_str()).await?;
    if now.as_deref() == Some(&hosting) {
        return Ok(None);
    }

    let plan = client.plan_hosting(&hosting).await?.value;
    Ok(Some(Effects { hosting, plan }))
}

impl Effects {
    /// Returns true if any copy would stop, or would have to leave.
    #[must_use]
    pub fn displaces(&self) -> bool {
        self.plan.copies.iter().any(|copy| copy.effect != HostingEffect::Arrives)
    }

    /// Returns a sentence for each effect.
    #[must_use]
    pub fn lines(&self) -> Vec<String> {
        let site = self.hosting.name.as_str();
        let entries = self.plan.exceeded.iter().filter_map(|at| self.hosting.allow.get(*at));
        let exceeded = entries.map(|entry| {
            t!("hosting-exceeded", site = site, organisation = entry.organisation.to_string())
        });
        let end = if self.displaces() {
            t!("hosting-data-stays", site = site)
        } else {
            t!("hosting-nothing-leaves", site = site)
        };

        self.plan.copies.iter().map(line).chain(exceeded).chain([end]).collect()
    }
}

fn line(copy: &HostedCopy) -> String {
    let (workload, cluster) = (copy.workload.as_str(), copy.cluster.as_str());
    let (is_active, to) = (copy.role == CopyRole::Active, copy.to.as_ref().map(|to| to.as_str()));

    match (copy.effect, is_active, to) {
        (HostingEffect::Arrives, true, _) => {
            t!("hosting-starts", workload = workload, cluster = cluster)
        }
        (HostingEffect::Arrives, false, _) => {
            t!("hosting-gets-standby", workload = workload, cluster = cluster)
        }
        (HostingEffect::Stays, ..) => t!("hosting-stays", workload = workload, cluster = cluster),
        (_, false, Some(to)) => {
            t!("hosting-standby-moves", workload = workload, cluster = cluster, to = to)
        }
        (_, false, None) => t!("hosting-standby-ends", workload = workload, cluster = cluster),
        (HostingEffect::Leaves, true, Some(to)) => {
            t!("hosting-moves", workload = workload, cluster = cluster, to = to)
        }
        (HostingEffect::Stops, true, Some(to)) => {
            t!("hosting-stops-and-moves", workload = workload, cluster = cluster, to = to)
        }
        (_, true, None) => t!("hosting-stops", workload = workload, cluster = cluster),
    }
}
