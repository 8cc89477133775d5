//! Replacing a lost voter, which removes it permanently. A node that still answers is removed only
//! if the user insists.

use verbund_api::Status;
use verbund_api::status::{NodeStatus, SiteStatus};
use verbund_client::Client;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::{NodeId, SiteName};
use verbund_texts::{age, t};

use crate::status::{HEARD_MS, SILENT_MS};

/// Returns the site of a node, and a translated text about its last contact. Returns `None` if the
/// node that answers does not know it.
#[must_use]
pub fn known(status: &Status, lost: NodeId) -> Option<(SiteName, String)> {
    find(status, lost).map(|(site, node)| (site.site.clone(), heard(status, node)))
}

/// Returns the same in a sentence, for those who approve the replacement.
pub async fn describe(client: &Client, lost: NodeId) -> Option<String> {
    let (site, heard) = known(&client.status().await.ok()?, lost)?;
    Some(t!("node-heard", site = site.to_string(), heard = heard))
}

/// Fails if the node still answers, or did so a moment ago.
pub fn check(status: &Status, lost: NodeId) -> Result<(), Failure> {
    let Some((site, node)) = find(status, lost).filter(|(_, node)| status.answers(node)) else {
        return Ok(());
    };
    let (lost, site, heard) = (lost.to_string(), site.site.to_string(), heard(status, node));
    let failure = match node.last_seen_ms.filter(|_| Some(node.node) != status.node) {
        // Its site may already count as lost, and the site's workloads cannot wait any longer.
        Some(ms) if ms > HEARD_MS => {
            let seconds = SILENT_MS.saturating_sub(ms).div_ceil(1000).max(1);
            Failure::new(t!("node-silent-briefly", node = lost, site = site, heard = heard))
                .remedy(t!("node-silent-briefly-remedy", seconds = seconds))
        }
        _ => Failure::new(t!("node-answers", node = lost, site = site, heard = heard))
            .remedy(t!("node-answers-remedy")),
    };
    Err(failure.exit_with(Exit::CheckFailed))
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
