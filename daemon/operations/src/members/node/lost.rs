//! Replacing a lost voter, which removes it permanently. A node that still answers is removed only
//! if the user insists.

use verbund_api::Status;
use verbund_api::status::{NodeStatus, SiteStatus};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_model::resource::Action;
use verbund_model::{Command, NodeId, SiteName};
use verbund_texts::{age, t};

use crate::action::Loss;
use crate::changes::change;
use crate::status::{HEARD_MS, SILENT_MS};

/// What the answering site knows about a voter that is to be replaced.
pub struct Preview {
    lost: NodeId,
    /// `None` if the site does not know the node. The log then rejects it, with the reason.
    pub contact: Option<LastContact>,
}

pub struct LastContact {
    pub site: SiteName,
    /// When the node was last heard, as a translated text.
    pub heard: String,
    risk: Option<Risk>,
}

/// A sign that the node is not lost.
#[derive(Clone, Copy)]
enum Risk {
    Answers,
    /// It stopped answering a moment ago, and counts as silent in so many seconds.
    SilentBriefly {
        seconds: u64,
    },
}

pub async fn preview(client: &Client, lost: NodeId) -> Result<Preview, Failure> {
    Ok(Preview::of(&client.status().await?, lost))
}

/// Describes the last contact in a sentence, for those who approve the replacement.
pub async fn describe(client: &Client, lost: NodeId) -> Option<String> {
    let LastContact { site, heard, .. } = match preview(client, lost).await {
        Ok(preview) => preview.contact?,
        Err(failure) => return Some(crate::unread::text(&failure)),
    };
    Some(t!("node-heard", site = site.to_string(), heard = heard))
}

impl Preview {
    fn of(status: &Status, lost: NodeId) -> Self {
        let contact = find(status, lost).map(|(site, node)| {
            let risk = match node.last_seen_ms.filter(|_| Some(lost) != status.node) {
                // Its site may already count as lost, and the site's workloads cannot wait any
                // longer.
                Some(ms) if ms > HEARD_MS => Risk::SilentBriefly {
                    seconds: SILENT_MS.saturating_sub(ms).div_ceil(1000).max(1),
                },
                _ => Risk::Answers,
            };

            let risk = status.answers(node).then_some(risk);
            LastContact { site: site.site.clone(), heard: heard(status, node), risk }
        });
        Self { lost, contact }
    }

    /// Proposes the replacement. Fails if the node still answers or did so a moment ago, unless
    /// that is accepted.
    pub fn change(&self, accepted: &[Loss]) -> Result<Change, Failure> {
        let node = self.lost.to_string();
        if let Some(LastContact { site, heard, risk: Some(risk) }) = &self.contact
            && !accepted.contains(&Loss::RunningNode)
        {
            let (site, heard) = (site.as_str(), heard.as_str());
            let failure = match *risk {
                Risk::SilentBriefly { seconds } => {
                    Failure::new(t!("node-silent-briefly", node = node, site = site, heard = heard))
                        .remedy(t!("node-silent-briefly-remedy", seconds = seconds))
                }
                Risk::Answers => {
                    Failure::new(t!("node-answers", node = node, site = site, heard = heard))
                        .remedy(t!("node-answers-remedy"))
                }
            };
            return Err(failure.exit_with(Exit::CheckFailed));
        }

        let action = Action::ReplaceVoter { lost: self.lost };
        Ok(change(t!("about-replace-voter", node = node), Command::Propose { action }))
    }
}

fn find(status: &Status, wanted: NodeId) -> Option<(&SiteStatus, &NodeStatus)> {
    let mut all =
        status.sites.iter().flat_map(|site| site.nodes.iter().map(move |node| (site, node)));
    all.find(|(_, node)| node.node == wanted)
}

fn heard(status: &Status, node: &NodeStatus) -> String {
    match node.last_seen_ms {
        _ if Some(node.node) == status.node => t!("status-here"),
        Some(ms) => t!("node-heard-ago", age = age(ms)),
        None => t!("status-never"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::status::example;

    fn check(status: &Status, node: NodeId) -> Result<Change, Failure> {
        Preview::of(status, node).change(&[])
    }

    #[test]
    fn answering_node_cannot_be_replaced() {
        let mut status = example();
        let node = status.sites[1].nodes[0].node;
        let said = check(&status, node).unwrap_err();
        assert_eq!(said.exit(), Exit::CheckFailed);
        let said = said.to_string();
        assert!(
            said.contains("0.2") && said.contains("sued") && said.contains("--accept running-node"),
            "{said}"
        );
        Preview::of(&status, node).change(&[Loss::RunningNode]).unwrap();

        // The positive control: an unresponsive node.
        (status.sites[1].nodes[0].connected, status.sites[1].nodes[0].last_seen_ms) =
            (false, Some(60_000));
        check(&status, node).unwrap();

        // A node that stopped answering a moment ago may return. Waiting takes only seconds, so the
        // error does not suggest `--accept`.
        status.sites[1].nodes[0].last_seen_ms = Some(4_000);
        let said = check(&status, node).unwrap_err().to_string();
        assert!(said.contains(" 6 s") && !said.contains("--accept running-node"), "{said}");

        // The node that answers this request is not lost, either.
        assert!(check(&status, status.node.unwrap()).is_err());
    }
}
