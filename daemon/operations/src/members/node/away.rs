//! Announces that a node is away for some minutes, and shows beforehand what stops meanwhile.

use std::collections::BTreeSet;

use serde::Serialize;
use verbund_api::Status;
use verbund_api::status::NodeStatus;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_machine::limits::MAX_AWAY;
use verbund_model::resource::{Cluster, CopyRole, Millis, NodeAbsence, Placement};
use verbund_model::view::Kind;
use verbund_model::{Command, NodeId, SiteName, WorkloadName, WrittenResource};
use verbund_texts::{age, listed, t};

use crate::action::Loss;
use crate::cache::lists::Lists;
use crate::changes::change;
use crate::status::site_quorum;

/// How far a node's clock may be ahead of the log's time, in milliseconds. The longest absence is
/// shorter by this much, so that the log accepts it.
const CLOCK_SKEW: Millis = 15_000;

/// The consequences of a node's absence.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Preview {
    node: NodeId,
    site: SiteName,
    for_ms: Millis,
    /// Other nodes of the site that serve it meanwhile.
    stand_ins: Vec<NodeId>,
    /// Other nodes of the site that do not answer, and whose absence is not announced.
    silent: Vec<NodeId>,
    /// Exclusive workloads that are active at the site.
    exclusive: BTreeSet<WorkloadName>,
    /// Parallel workloads that are active at the site.
    parallel: BTreeSet<WorkloadName>,
    /// How many more voters may be lost. `null` if there would be no quorum.
    spare: Option<usize>,
    /// How many sites answer when the node is back.
    sites_answer: usize,
    /// How many sites must answer before a starting voter votes.
    sites_needed: usize,
}

/// Returns the failure for a node that is not an active member.
fn unknown(node: NodeId) -> Failure {
    Failure::new(t!("away-unknown", node = node.to_string())).remedy(t!("away-unknown-remedy"))
}

/// The end of an absence.
pub enum Return {
    Change(Box<Change>),
    /// The node is not away. Its absence may have ended by itself, which a script cannot know.
    NotAway {
        version: u64,
    },
}

/// Ends the absence of a node early. Fails if the node is unknown.
pub async fn back(client: &Client, node: NodeId) -> Result<Return, Failure> {
    let (kind, name) = (Kind::NodeAbsence, node.to_string());
    if client.get(kind, &name).await?.is_none() {
        let read = client.get(Kind::Node, &name).await?.ok_or_else(|| unknown(node))?;
        return Ok(Return::NotAway { version: read.value.metadata.resource_version });
    }

    let about = t!("about-node-back", node = name.as_str());
    Ok(Return::Change(Box::new(change(about, Command::Delete { kind, name }))))
}

impl Preview {
    /// Determines the consequences of an absence of `millis`. Fails if that is too long, if the
    /// node is unknown, or if its site is lost.
    pub async fn read(client: &Client, node: NodeId, millis: Millis) -> Result<Self, Failure> {
        if millis > MAX_AWAY {
            return Err(Failure::usage(t!("away-long", most = age(MAX_AWAY)))
                .remedy(t!("away-long-remedy")));
        }

        let absences = client.all_typed::<NodeAbsence>(Kind::NodeAbsence).await?;
        let status = client.status().await?;
        let away =
            absences.iter().filter(|one| status.now < one.until).map(|one| one.node).collect();
        let mut preview = Self::of(&status, &away, node, millis)?;

        let clusters = client.all_typed::<Cluster>(Kind::Cluster).await?;
        let here: BTreeSet<_> =
            clusters.iter().filter(|one| one.site == preview.site).map(|one| &one.name).collect();
        for placement in client.all_typed::<Placement>(Kind::Placement).await? {
            let copies = placement.copies.iter();
            for copy in
                copies.filter(|copy| copy.role == CopyRole::Active && here.contains(&copy.cluster))
            {
                let names = if copy.generation > 0 {
                    &mut preview.exclusive
                } else {
                    &mut preview.parallel
                };
                names.insert(placement.workload.clone());
            }
        }
        Ok(preview)
    }

    /// Returns the consequences for the site and the quorum, while the nodes in `away` are away,
    /// too.
    fn of(
        status: &Status,
        away: &BTreeSet<NodeId>,
        node: NodeId,
        for_ms: Millis,
    ) -> Result<Self, Failure> {
        let site = status.sites.iter().find(|site| site.nodes.iter().any(|one| one.node == node));
        let site = site.ok_or_else(|| unknown(node))?;
        if site.lost.is_some() {
            let failure = Failure::new(t!("refusal-away-while-lost", site = site.site.as_str()));
            return Err(failure.exit_with(Exit::CheckFailed));
        }

        let is_expected = |one: &&NodeStatus| one.node != node && !away.contains(&one.node);
        let others = |answers: bool| {
            let expected = site.nodes.iter().filter(is_expected);
            expected.filter(|one| status.answers(one) == answers).map(|one| one.node).collect()
        };
        let expected = status.sites.iter().flat_map(|site| &site.nodes).filter(is_expected);
        let voters =
            expected.filter(|one| status.voters.contains(&one.node) && status.answers(one)).count();
        let (sites_answer, sites_needed) =
            site_quorum(status, |one| one == node || !away.contains(&one));
        Ok(Self {
            node,
            site: site.site.clone(),
            for_ms,
            stand_ins: others(true),
            silent: others(false),
            exclusive: BTreeSet::new(),
            parallel: BTreeSet::new(),
            spare: voters.checked_sub(status.quorum.needed as usize),
            sites_answer,
            sites_needed,
        })
    }

    /// Fails if the quorum would be lost, unless that is accepted.
    pub fn check(&self, accepted: &[Loss]) -> Result<(), Failure> {
        if self.spare.is_some() || accepted.contains(&Loss::QuorumLoss) {
            return Ok(());
        }
        Err(Failure::new(t!("refusal-away-ends-quorum", node = self.node.to_string()))
            .exit_with(Exit::CheckFailed))
    }

    /// Describes the consequences, one in each line.
    #[must_use]
    pub fn text(&self) -> String {
        let (node, site) = (self.node.to_string(), self.site.as_str());
        let mut lines = Vec::new();
        if !self.stand_ins.is_empty() {
            lines.push(t!("away-stand-ins", nodes = listed(&self.stand_ins), site = site));
        } else if !self.silent.is_empty() {
            lines.push(t!("away-unprotected", nodes = listed(&self.silent), site = site));
        } else {
            lines.push(t!("away-site", site = site));
            if !self.exclusive.is_empty() {
                lines.push(t!("away-exclusive", workloads = listed(&self.exclusive)));
            }
            if !self.parallel.is_empty() {
                lines.push(t!("away-parallel", workloads = listed(&self.parallel)));
            }
            lines.extend(self.spare.map(|_| t!("away-late", site = site)));
        }
        lines.push(
            self.spare
                .map_or_else(|| t!("away-no-quorum"), |spare| t!("away-spare", spare = spare)),
        );

        let (have, need) = (self.sites_answer, self.sites_needed);
        lines.push(if have < need {
            t!("away-too-few-sites", have = have, need = need)
        } else {
            t!("away-sites", have = have, need = need)
        });

        let heading = t!("away-heading", node = node, site = site, time = age(self.for_ms));
        lines.iter().fold(heading, |text, line| format!("{text}\n  - {line}"))
    }

    /// Returns the change that announces the absence. Its time counts from now, by the clock of the
    /// node that answers. Fails like [`Preview::check`].
    pub async fn change(&self, client: &Client, accepted: &[Loss]) -> Result<Change, Failure> {
        self.check(accepted)?;

        let accept_quorum_loss = accepted.contains(&Loss::QuorumLoss);
        let until = client.status().await?.now + self.for_ms.min(MAX_AWAY - CLOCK_SKEW);
        let resource = WrittenResource::NodeAbsence(NodeAbsence {
            node: self.node,
            until,
            accept_quorum_loss,
        });
        let about = t!(
            "about-node-away",
            node = self.node.to_string(),
            until = verbund_texts::local(until)
        );
        Ok(change(about, Command::Apply { resource }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a status with the voters 0.1 at the first site, and 0.2 and 0.3 at the second one.
    /// All answer.
    fn status() -> Status {
        let mut status = crate::status::example();
        let third = NodeStatus { node: NodeId(3), ..status.sites[1].nodes[0].clone() };
        status.sites[1].nodes.push(third);
        (status.voters, status.quorum.needed) = ((1..=3).map(NodeId).collect(), 2);
        status
    }

    fn preview(status: &Status, away: &[u64], node: u64) -> Preview {
        Preview::of(status, &away.iter().copied().map(NodeId).collect(), NodeId(node), 60_000)
            .unwrap()
    }

    fn silence(node: &mut NodeStatus) {
        (node.connected, node.last_seen_ms) = (false, Some(60_000));
    }

    #[test]
    fn silent_and_announced_voters_do_not_count() {
        let mut status = status();
        assert_eq!(preview(&status, &[], 1).spare, Some(0));
        assert_eq!(preview(&status, &[2], 1).spare, None);

        silence(&mut status.sites[1].nodes[0]);
        let preview = preview(&status, &[], 1);
        assert_eq!(preview.check(&[]).unwrap_err().exit(), Exit::CheckFailed);
        preview.check(&[Loss::QuorumLoss]).unwrap();
    }

    #[test]
    fn too_few_sites_for_a_restart_name_the_waiver() {
        assert!(!preview(&status(), &[2], 1).text().contains("waive-wait"));
        assert!(preview(&status(), &[2, 3], 1).text().contains("waive-wait"));
    }

    #[test]
    fn preview_depends_on_the_other_nodes_of_the_site() {
        let (mut status, site) = (status(), "sued");
        let says = |preview: Preview, line: String| {
            assert!(preview.text().contains(&line), "{}", preview.text())
        };
        says(preview(&status, &[], 2), t!("away-stand-ins", nodes = "0.3", site = site));
        says(preview(&status, &[3], 2), t!("away-site", site = site));

        silence(&mut status.sites[1].nodes[1]);
        says(preview(&status, &[], 2), t!("away-unprotected", nodes = "0.3", site = site));
    }
}
