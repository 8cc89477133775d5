//! Copies whose stop is not confirmed. Each counts as running until its agent or a person confirms
//! that it has stopped (lease.md 11). At a lost site, that is impossible until the site returns.

use serde::Serialize;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource};
use verbund_model::resource::{Cluster, CopyPhase, CopyRole, Millis, Placement, Presence};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, Command, SiteName, WorkloadName};
use verbund_texts::{local, local_of, t};

use crate::changes::change;

/// A copy that is being stopped, without confirmation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Unconfirmed {
    pub cluster: ClusterName,
    pub epoch: u64,
    /// Since when it has to stop.
    pub since: Millis,
    /// Its site, and since when that is lost (RFC 3339), if it is.
    pub lost: Option<(SiteName, String)>,
    /// The problem or step that its agent reported last, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// Returns the copies of a placement that are being stopped, with what is known about their sites.
/// Fails if the site that is asked does not answer.
pub async fn unconfirmed(
    client: &Client,
    placement: &Placement,
) -> Result<Vec<Unconfirmed>, Failure> {
    let mut found = Vec::new();
    for copy in placement.copies.iter().filter(|copy| copy.role == CopyRole::Stopping) {
        let lost = lost(client, &copy.cluster).await?;
        let reason = match &copy.phase {
            CopyPhase::Starting { reason } | CopyPhase::Failed { reason } => Some(reason.clone()),
            CopyPhase::Pending | CopyPhase::Ready => None,
        };

        found.push(Unconfirmed {
            cluster: copy.cluster.clone(),
            epoch: copy.epoch,
            since: copy.since,
            lost,
            reason,
        });
    }
    Ok(found)
}

async fn lost(
    client: &Client,
    cluster: &ClusterName,
) -> Result<Option<(SiteName, String)>, Failure> {
    let Some(read) = client.get(Kind::Cluster, cluster.as_str()).await? else { return Ok(None) };
    let site = from_resource::<Cluster>(&read.value)?.site;
    let Some(read) = client.get(Kind::Presence, site.as_str()).await? else { return Ok(None) };
    let presence: Presence = from_resource(&read.value)?;
    Ok(presence.lost.then_some((site, read.value.metadata.changed)))
}

/// Confirms that the copy of this epoch has stopped, so that the workload may start elsewhere.
#[must_use]
pub fn confirm_stopped(workload: WorkloadName, cluster: ClusterName, epoch: u64) -> Change {
    let about = t!("about-fence", workload = workload.to_string(), cluster = cluster.to_string());
    change(about, Command::ConfirmFence { workload, cluster, epoch })
}

/// Returns the command line with which a person confirms that a copy has stopped.
#[must_use]
pub fn confirmation(workload: &WorkloadName, cluster: &ClusterName, epoch: u64) -> String {
    format!("verbund cluster confirm-stopped {workload} --cluster {cluster} --epoch {epoch}")
}

impl Unconfirmed {
    /// Describes the copy for those who run the workload.
    #[must_use]
    pub fn text(&self, workload: &WorkloadName) -> String {
        let (cluster, epoch) = (self.cluster.to_string(), self.epoch);

        match &self.lost {
            Some((site, since)) => {
                let (site, since) = (site.to_string(), local_of(since));
                let command = confirmation(workload, &self.cluster, epoch);
                t!(
                    "unconfirmed-lost",
                    cluster = cluster,
                    epoch = epoch,
                    site = site,
                    since = since,
                    command = command
                )
            }
            None => {
                let stopping = t!(
                    "unconfirmed-stopping",
                    cluster = cluster,
                    epoch = epoch,
                    since = local(self.since)
                );
                let Some(reason) = &self.reason else { return stopping };
                format!("{stopping} {}", t!("unconfirmed-reported", reason = reason.as_str()))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unconfirmed_copy_shows_the_loss_of_its_site() {
        let mut copy = Unconfirmed {
            cluster: "nord-a".parse().unwrap(),
            epoch: 3,
            since: 1_800_000_000_000,
            lost: None,
            reason: None,
        };
        let workload: WorkloadName = "kfz".parse().unwrap();

        let stopping = copy.text(&workload);
        assert!(stopping.contains("nord-a") && stopping.contains(&local(copy.since)), "{stopping}");

        copy.reason = Some("waiting for the operator".to_owned());
        assert!(copy.text(&workload).contains("waiting for the operator"));

        let since = "2027-01-15T08:00:00.000Z".to_owned();
        copy.lost = Some(("nord".parse().unwrap(), since.clone()));
        let lost = copy.text(&workload);
        assert!(
            lost.contains("nord-a") && lost.contains(&local_of(&since)) && lost != stopping,
            "{lost}"
        );
        assert!(
            lost.contains("verbund cluster confirm-stopped kfz --cluster nord-a --epoch 3"),
            "{lost}"
        );

        let value = serde_json::to_value(&copy).unwrap();
        assert_eq!(value["lost"], serde_json::json!(["nord", since]));
    }
}
