//! Previews an exclusion or a suspension before anybody signs it. Nothing here changes the state.

use std::collections::BTreeSet;
use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_identity::directive::Distrust;
use verbund_model::resource::{
    Cause, CopyRole, DirectiveAction, Millis, Node, NodeStanding, PlacedCopy, Placement, Site,
    Standing, Waiting,
};
use verbund_model::{
    CatalogueName, ClusterName, FindingName, KeyId, NodeId, OrgName, SiteName, UserId, WorkloadName,
};
use verbund_planner::{Plan, Protection, Request, excluded, plan_batch};

use crate::object::{Held, Stored};
use crate::plans::dry_ticket;
use crate::state::State;
use crate::voters::voter_plan;

/// The consequences of an exclusion.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Impact {
    /// Log index of the state from which the consequences were determined.
    pub index: u64,
    /// Whether a node that can vote would be left. Otherwise the log refuses the directive.
    pub possible: bool,
    /// Organisations that would lose their membership.
    pub organisations: BTreeSet<OrgName>,
    /// Sites that would lose their membership.
    pub sites: BTreeSet<SiteName>,
    /// Nodes of these sites.
    pub nodes: BTreeSet<NodeId>,
    /// Keys that would no longer count.
    pub keys: BTreeSet<KeyId>,
    /// Those of `keys` that the directive does not name. They lose their validity only when the log
    /// records the directive.
    pub unnamed: BTreeSet<KeyId>,
    /// Users who would lose a key, as `organisation.user`.
    pub users: BTreeSet<String>,
    /// Names and keys in the directive that are unknown or belong to remaining members, in words.
    /// They are most likely a mistake.
    pub strays: BTreeSet<String>,
    /// Consequences for the quorum.
    pub quorum: Quorum,
    /// Workloads that would leave the excluded sites, the most urgent first.
    pub workloads: Vec<Moved>,
    /// Workloads of the excluded organisations at any site. Nobody in these organisations could
    /// change them any longer.
    pub orphaned: BTreeSet<WorkloadName>,
    /// Catalogue entries that would be deleted.
    pub offerings: BTreeSet<CatalogueName>,
    /// Secrets of remaining organisations that the excluded sites could open, as `workload.secret`.
    /// Their values must be replaced.
    pub secrets: BTreeSet<String>,
    /// Findings about remaining sites whose details the excluded sites can open. Fix these first.
    pub findings: BTreeSet<FindingName>,
}

/// The consequences of an exclusion for the quorum.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "ImpactOnQuorum")]
pub struct Quorum {
    /// Nodes that vote now.
    pub now: BTreeSet<NodeId>,
    /// Those of the present voters that would be left and are not lost.
    pub left: BTreeSet<NodeId>,
    /// Number of voters that must be left so that the log can continue. This is a majority of the
    /// present voters. During a change of voters, it is the larger majority of both sets.
    pub needed: u32,
    /// Whether enough voters are left. If not, only a directive that accepts the loss of the quorum
    /// makes sense. It cuts the site off at once, and the log records it when there is a quorum
    /// again.
    pub survives: bool,
    /// Nodes that would vote after the exclusion.
    pub after: BTreeSet<NodeId>,
}

/// The consequences of an exclusion for one workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "ImpactOnWorkload")]
pub struct Moved {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Name of the organisation that runs the workload.
    pub organisation: OrgName,
    /// Clusters at the excluded sites that have a copy of the workload.
    pub from: BTreeSet<ClusterName>,
    /// Whether one of these copies is active.
    pub active: bool,
    /// Clusters that would get an active copy or a standby instead. Empty if the workload only
    /// loses a standby, or fits nowhere.
    pub to: BTreeSet<ClusterName>,
    /// Condition for which the workload would wait. `null` if there is none.
    pub waiting: Option<Waiting>,
    /// Whether there is another place for every copy that the workload loses.
    pub fits: bool,
    /// Protection of the workload's data from the copy that remains at the excluded site.
    pub protection: Protection,
}

impl State {
    /// Returns what an order would do to this state at `now`, in the log's time.
    #[must_use]
    pub fn impact(&self, order: &DirectiveAction, now: Millis) -> Impact {
        let reach = self.reach(order);
        let mut after = self.without(&reach, Standing::Excluded);
        after.close_databases_known_to(&reach, self.applied().index);
        let named = order.keys();

        Impact {
            index: self.applied().index,
            possible: after.active_nodes().next().is_some(),
            unnamed: reach.keys.difference(&named).copied().collect(),
            users: self
                .users_of(&reach.keys)
                .into_iter()
                .map(|(of, user): (OrgName, UserId)| format!("{of}.{user}"))
                .collect(),
            strays: self.strays(order, &reach),
            quorum: self.quorum(&reach, &after),
            workloads: after.moved(&reach.sites, &Cause::Excluded, now),
            orphaned: self.orphaned(&reach.organisations),
            offerings: self.offerings_of(&reach.organisations).cloned().collect(),
            secrets: self
                .secrets_exposed_to(&reach.sites)
                .filter(|secret| !reach.organisations.contains(&secret.value.organisation))
                .map(|secret| format!("{}.{}", secret.value.workload, secret.value.name))
                .collect(),
            findings: self
                .findings_open_to(&reach.sites)
                .map(|finding| finding.value.name.clone())
                .collect(),
            organisations: reach.organisations,
            sites: reach.sites,
            nodes: reach.nodes,
            keys: reach.keys,
        }
    }

    /// Returns what would happen to workloads if the members in an order were only suspended.
    #[must_use]
    pub fn impact_of_suspension(&self, order: &DirectiveAction, now: Millis) -> Vec<Moved> {
        let mut reach = self.reach(order);
        // Unlike an exclusion, a suspension does not reach the organisations below.
        if let DirectiveAction::ExcludeOrganisation { organisation, .. } = order {
            reach.sites.retain(|name| {
                self.site(name).is_some_and(|site| site.value.organisation == *organisation)
            });
        }
        self.without(&reach, Standing::Suspended).moved(&reach.sites, &Cause::Misplaced, now)
    }

    /// Returns a copy of this state in which the sites have this standing, and no nodes. It is only
    /// for reading: log index and chain stay the same.
    fn without(&self, reach: &Distrust, standing: Standing) -> Self {
        fn put<T: Stored>(state: &mut State, key: &T::Key, change: impl FnOnce(&mut T)) {
            let Some(old) = T::table(&state.tables).get(key).cloned() else { return };
            let mut new = old.as_ref().clone();
            change(&mut new.value);
            let new: Held<T> = new.into();
            state.index.enter(&T::object(old), false);
            state.index.enter(&T::object(Arc::clone(&new)), true);
            T::table_mut(&mut state.tables).put(key.clone(), new);
        }
        let mut after = self.clone();
        for site in &reach.sites {
            put::<Site>(&mut after, site, |site| site.standing = standing);
        }
        for node in &reach.nodes {
            put::<Node>(&mut after, node, |node| node.standing = NodeStanding::Removed);
        }
        after
    }

    fn quorum(&self, reach: &Distrust, after: &Self) -> Quorum {
        let (membership, _) = self.membership();
        let is_there = |node: &NodeId| {
            let site = self.node(node).map(|node| &node.value.site);
            let excluded =
                reach.nodes.contains(node) || site.is_some_and(|site| reach.sites.contains(site));
            !excluded && site.is_some_and(|site| !self.is_lost(site))
        };
        let left_of = |set: &BTreeSet<NodeId>| set.iter().filter(|node| is_there(node)).count();
        let majority = |set: &BTreeSet<NodeId>| set.len() / 2 + 1;
        let now = membership.voters();
        let needed = membership.configs.iter().map(majority).max().unwrap_or(0);
        Quorum {
            left: now.iter().filter(|node| is_there(node)).copied().collect(),
            needed: u32::try_from(needed).unwrap_or(u32::MAX),
            survives: !now.is_empty()
                && membership.configs.iter().all(|set| left_of(set) >= majority(set)),
            after: voter_plan(after).voters,
            now,
        }
    }

    /// Returns the workloads that would move. In `self`, the sites already have their new standing.
    /// Plans all workloads, however many, because this does not run in apply.
    fn moved(&self, sites: &BTreeSet<SiteName>, cause: &Cause, now: Millis) -> Vec<Moved> {
        let Ok(change) = dry_ticket() else { return Vec::new() };
        let mut names = excluded(&self.index.inventory, sites);
        names.retain(|name| self.living(name).is_ok());
        let closed = self.any_site_closed(now);
        let request = |workload: &WorkloadName| {
            let held =
                closed || self.living(workload).is_ok_and(|workload| self.is_held(workload, now));
            let (workload, cause, change) = (workload.clone(), cause.clone(), change.clone());
            Request { workload, cause, now, target: None, change, held }
        };
        let requests: Vec<Request> = names.iter().map(request).collect();
        let plans = plan_batch(&self.index.inventory, &requests);
        let before = |plan: &Plan| self.index.inventory.placement(&plan.placement.workload);
        plans.iter().filter_map(|plan| self.moves(before(plan)?, plan, sites)).collect()
    }

    fn moves(&self, before: &Placement, plan: &Plan, sites: &BTreeSet<SiteName>) -> Option<Moved> {
        let workload = &self.workload(&before.workload)?.value;
        let is_there = |copy: &&PlacedCopy| {
            let cluster = self.cluster(&copy.cluster);
            copy.role != CopyRole::Stopping
                && cluster.is_some_and(|cluster| sites.contains(&cluster.value.site))
        };
        let leaving: Vec<&PlacedCopy> = before.copies.iter().filter(is_there).collect();

        let stays = |copy: &&PlacedCopy| {
            let old = before.copies.iter().find(|old| old.cluster == copy.cluster);
            copy.role == CopyRole::Stopping
                || old.is_some_and(|old| old.role == copy.role && old.epoch == copy.epoch)
        };

        Some(Moved {
            workload: workload.name.clone(),
            organisation: workload.organisation.clone(),
            active: leaving.iter().any(|copy| copy.role == CopyRole::Active),
            from: leaving.iter().map(|copy| copy.cluster.clone()).collect(),
            to: plan
                .placement
                .copies
                .iter()
                .filter(|copy| !stays(copy))
                .map(|copy| copy.cluster.clone())
                .chain(plan.placement.target.clone())
                .collect(),
            fits: plan.placement.waiting != Some(Waiting::NotPlaceable)
                && !plan.report.lacks.contains(&verbund_planner::Lack::Standby),
            waiting: plan.placement.waiting.clone(),
            protection: Protection::of(&workload.spec.mode),
        })
    }

    fn orphaned(&self, organisations: &BTreeSet<OrgName>) -> BTreeSet<WorkloadName> {
        let any = organisations.iter().any(|name| self.index.counts_of(name).workloads > 0);
        let own = self
            .workloads()
            .filter(|workload| any && organisations.contains(&workload.value.organisation));
        own.map(|workload| workload.value.name.clone()).collect()
    }

    /// Returns named nodes and keys that belong to a remaining member, and unknown names.
    fn strays(&self, order: &DirectiveAction, reach: &Distrust) -> BTreeSet<String> {
        let mut strays = BTreeSet::new();
        for site in order.sites().iter().filter(|site| self.site(&site.site).is_none()) {
            strays.insert(format!("site {}", site.site));
        }
        for organisation in
            order.organisations().iter().filter(|name| self.organisation(name).is_none())
        {
            strays.insert(format!("organisation {organisation}"));
        }

        let stays = |node: &NodeId| {
            !self.node(node).is_some_and(|node| reach.sites.contains(&node.value.site))
        };
        strays.extend(
            order.nodes().iter().filter(|node| stays(node)).map(|node| format!("node {node}")),
        );

        for key in order.keys() {
            let Some(registered) = self.key(&key) else { continue };
            use verbund_model::resource::KeyOwner as K;
            let own = match &registered.value.owner {
                // Users' keys are named on purpose if they go with a site.
                K::User { .. } | K::Invitation => true,
                K::Coordinator => false,
                K::Node { node } => !stays(node),
                K::Agent { cluster } => self
                    .cluster(cluster)
                    .is_none_or(|cluster| reach.sites.contains(&cluster.value.site)),
            };
            if !own {
                strays.insert(format!("key {key}"));
            }
        }

        strays
    }
}
