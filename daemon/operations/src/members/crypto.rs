//! The crypto profile: the one in force, and the proposal of a stronger one.

use std::collections::BTreeSet;

use serde::Serialize;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource};
use verbund_model::crypto::CryptoPlan;
use verbund_model::resource::{
    Action, CryptoAbility, CryptoProfile, Group, Node, NodeStanding, NotUpwards, Suite,
};
use verbund_model::view::Kind;
use verbund_model::{Algorithm, NodeId, SiteName};
use verbund_texts::t;

use crate::members::proposal;

/// The profile in force, and what each active node supports.
#[derive(Debug, Serialize)]
pub struct Overview {
    pub profile: CryptoProfile,
    /// Log index at which the profile took effect. `None` if it has applied since the founding.
    pub since: Option<u64>,
    pub nodes: Vec<NodeSupport>,
}

#[derive(Debug, Serialize)]
pub struct NodeSupport {
    pub node: NodeId,
    pub site: SiteName,
    /// `None` if the node has not reported it.
    pub can: Option<CryptoAbility>,
}

/// Changes to the profile. An empty list leaves its setting as it is.
#[derive(Clone, Debug, Default)]
pub struct Request {
    pub groups: Vec<Group>,
    pub suites: Vec<Suite>,
    pub authors: Vec<Algorithm>,
}

/// The reason why a profile cannot be proposed.
#[derive(Debug, PartialEq, Eq)]
pub enum Impossible {
    NotStronger(NotUpwards),
    /// Too few voters support it.
    NoQuorum,
    /// These nodes do not support it, and the user has not accepted to leave them behind.
    CutsOff(Vec<NodeId>),
}

pub async fn overview(client: &Client) -> Result<Overview, Failure> {
    let (profile, since) = current(client).await?;
    let abilities = client.list(Kind::CryptoAbility).await?.value;
    let abilities: Vec<CryptoAbility> =
        abilities.iter().map(from_resource).collect::<Result<_, _>>()?;

    let mut nodes = Vec::new();
    for resource in client.list(Kind::Node).await?.value {
        let node: Node = from_resource(&resource)?;
        if node.standing == NodeStanding::Active {
            let can = abilities.iter().find(|ability| ability.node == node.id).cloned();
            nodes.push(NodeSupport { node: node.id, site: node.site, can });
        }
    }
    Ok(Overview { profile, since, nodes })
}

/// Returns what the change would do to each node and key.
pub async fn preview(client: &Client, request: Request) -> Result<CryptoPlan, Failure> {
    let (profile, _) = current(client).await?;
    Ok(client.plan_crypto(&next(profile, request)).await?.value)
}

/// Returns the proposal of a plan. Fails if it would cut off a node that is not in `leave_behind`.
/// The state machine checks the same, but only once other coordinators have approved.
pub fn propose(plan: CryptoPlan, leave_behind: BTreeSet<NodeId>) -> Result<Change, Impossible> {
    if let Some(why) = plan.downwards {
        return Err(Impossible::NotStronger(why));
    }
    if !plan.quorum {
        return Err(Impossible::NoQuorum);
    }

    let stragglers = plan.stragglers.iter().map(|straggler| straggler.node);
    let cut_off: Vec<NodeId> = stragglers.filter(|node| !leave_behind.contains(node)).collect();
    if !cut_off.is_empty() {
        return Err(Impossible::CutsOff(cut_off));
    }

    let about = t!("about-crypto", version = plan.to.version);
    Ok(proposal::propose(about, Action::SetCryptoProfile { profile: plan.to, leave_behind }))
}

/// Returns the profile in force, and the log index at which it took effect. `None` if it has
/// applied since the founding.
async fn current(client: &Client) -> Result<(CryptoProfile, Option<u64>), Failure> {
    let mut found = (CryptoProfile::default(), None);
    for resource in client.list(Kind::CryptoProfile).await?.value {
        let profile: CryptoProfile = from_resource(&resource)?;
        if profile.version > found.0.version {
            found = (profile, Some(resource.metadata.resource_version));
        }
    }
    Ok(found)
}

fn next(old: CryptoProfile, Request { groups, suites, authors }: Request) -> CryptoProfile {
    CryptoProfile {
        version: old.version.saturating_add(1),
        groups: if groups.is_empty() { old.groups } else { groups },
        suites: if suites.is_empty() { old.suites } else { suites },
        authors: if authors.is_empty() { old.authors } else { authors },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_without_a_request_stay_the_same() {
        let old = CryptoProfile::default();
        let groups = vec![Group::Secp256r1MlKem768];
        let new = next(old.clone(), Request { groups: groups.clone(), ..Request::default() });
        assert_eq!(new, CryptoProfile { version: 2, groups, ..old });
    }
}
