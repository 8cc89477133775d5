//! Plans which nodes should vote: a pure function of the state.

use std::collections::{BTreeMap, BTreeSet};

use verbund_model::resource::{Land, Site, Standing};
use verbund_model::{NodeId, OrgName};

use crate::format::{STALLED_LOSE_VOTES, SUSPENDED_LOSE_VOTES};
use crate::state::State;

pub const MAX_VOTERS: usize = 5;

/// The planned voters, and what an operator should know about them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VoterPlan {
    /// An odd number up to [`MAX_VOTERS`], each from another organisation.
    pub voters: BTreeSet<NodeId>,
    pub warnings: Vec<VoterWarning>,
}

/// A weakness of the voter plan.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum VoterWarning {
    #[error("no site has an active node, so nobody can vote")]
    NoNode,
    /// Losing one organisation would end the quorum.
    #[error(
        "only {organisations} organisation(s) have an active node: with fewer than 3, the loss of one stops all writes"
    )]
    TooFewOrganisations {
        /// How many organisations have an active node.
        organisations: usize,
    },
    /// The number of organisations is even, so one of them has no vote.
    #[error(
        "{organisations} organisations take part and {voters} of them vote: more votes would bear no more losses. The other learns, and votes as soon as one of them is lost. From the fifth organisation on five vote, and two may be lost"
    )]
    EvenOrganisations {
        /// How many organisations have an active node.
        organisations: usize,
        voters: usize,
    },
    #[error("all voters stand in {land}: its loss stops all writes")]
    SingleLand { land: Land },
    /// Further nodes vote only once they run and have copied the state.
    #[error("only {voters} of {possible} possible nodes vote")]
    MissingVoters { voters: usize, possible: usize },
}

/// A node that could vote.
#[derive(Clone, Debug)]
struct Candidate {
    node: NodeId,
    organisation: OrgName,
    land: Land,
    votes_now: bool,
    /// It was found stalled, or its site lost.
    down: bool,
    /// It is down, and no pending verdict depends on the current voters.
    lost: bool,
    /// It is suspended, and no pending verdict depends on the current voters.
    suspended: bool,
}

/// Plans the largest odd number of voters up to [`MAX_VOTERS`], with one for each organisation.
/// Nodes are chosen in this order:
///
/// 1. those that were not found stalled, and whose site was not found lost
/// 2. those that are not suspended
/// 3. current voters
/// 4. those in Länder with fewer voters
/// 5. those with the lower id
///
/// So a lost or suspended voter is replaced as soon as another candidate is available. If voters
/// can be in two Länder, they are, even if a current voter has to go for it.
#[must_use]
pub fn voter_plan(state: &State) -> VoterPlan {
    let candidates = candidates(state);
    let organisations: BTreeSet<&OrgName> = candidates.iter().map(|c| &c.organisation).collect();
    let organisations = organisations.len();

    let size = seats(organisations.min(reachable_size(state, &candidates)));
    let mut chosen = choose(&candidates, size);
    spread(&candidates, &mut chosen);

    // During a joint change, the smaller set limits how many voters may be lost.
    let voting = state.membership().0.configs.iter().map(BTreeSet::len).min().unwrap_or(1);
    VoterPlan {
        warnings: warnings(organisations, voting, &chosen),
        voters: chosen.iter().map(|c| c.node).collect(),
    }
}

/// Returns the number of voters for this number of organisations.
fn seats(organisations: usize) -> usize {
    let most = organisations.min(MAX_VOTERS);
    if most.is_multiple_of(2) { most.saturating_sub(1) } else { most }
}

/// Returns the number of voters up to which the plan may grow. All planned voters take over
/// together, so a plan that needs a node that is down would replace nobody.
fn reachable_size(state: &State, candidates: &[Candidate]) -> usize {
    if state.format() < STALLED_LOSE_VOTES {
        return MAX_VOTERS;
    }

    let able = candidates.iter().filter(|candidate| candidate.votes_now || !candidate.down);
    let organisations: BTreeSet<_> = able.map(|candidate| &candidate.organisation).collect();
    organisations.len().max(state.membership().0.configs.last().map_or(1, BTreeSet::len))
}

impl State {
    /// Returns the last index at which the current or the planned voters changed.
    #[must_use]
    pub fn last_change_of_voters(&self) -> u64 {
        let planned = self.tables.targets.iter().next_back().map_or(0, |(index, _)| *index);
        planned.max(self.membership().1.index)
    }
}

fn candidates(state: &State) -> Vec<Candidate> {
    // During a joint change, the later set is the target.
    let voting = state.membership().0.configs.last();
    let settled = !is_verdict_pending(state);

    let candidate =
        |(node, site): (&crate::Held<verbund_model::resource::Node>, &crate::Held<_>)| {
            let site: &Site = &site.value;
            let down = state.is_lost(&site.name) || state.is_stalled(node.value.id);
            Candidate {
                down,
                node: node.value.id,
                organisation: site.organisation.clone(),
                land: site.land,
                votes_now: voting.is_some_and(|voters| voters.contains(&node.value.id)),
                lost: settled && down,
                suspended: settled
                    && state.format() >= SUSPENDED_LOSE_VOTES
                    && is_suspended(state, site),
            }
        };

    // A leaving site gives up its vote early, as long as another one can take it.
    let stays = |site: &crate::Held<verbund_model::resource::Site>| {
        site.value.standing != Standing::Leaving
    };
    let any_stays = state.active_nodes().any(|(_, site)| stays(site));
    state.active_nodes().filter(|(_, site)| !any_stays || stays(site)).map(candidate).collect()
}

/// Returns true if the site or its organisation is suspended.
fn is_suspended(state: &State, site: &Site) -> bool {
    let organisation = state.organisation(&site.organisation).map(|found| found.value.standing);
    [Some(site.standing), organisation].contains(&Some(Standing::Suspended))
}

/// Returns true if a verdict is pending: some of its workloads are not planned yet, or the current
/// voters have yet to end a lease of a lost or excluded site. A change of voters would restart
/// their wait (lease.md 14).
fn is_verdict_pending(state: &State) -> bool {
    let open = |cluster| state.lease(&cluster).is_some_and(|lease| lease.value.open);
    let mut lost = state
        .presences()
        .filter(|presence| presence.value.lost)
        .map(|presence| &presence.value.site);
    let mut excluded = state
        .sites()
        .filter(|site| site.value.standing == Standing::Excluded)
        .map(|site| &site.value.name);
    let mut is_open = |site| state.clusters_of(site).any(open);
    state.pending_verdicts().next().is_some() || lost.any(&mut is_open) || excluded.any(is_open)
}

fn choose(candidates: &[Candidate], size: usize) -> Vec<&Candidate> {
    let mut chosen: Vec<&Candidate> = Vec::with_capacity(size);
    let mut lands: BTreeMap<Land, usize> = BTreeMap::new();
    while chosen.len() < size {
        let free = candidates
            .iter()
            .filter(|c| chosen.iter().all(|other| other.organisation != c.organisation));
        let best = free.min_by_key(|c| {
            (c.lost, c.suspended, !c.votes_now, lands.get(&c.land).copied().unwrap_or(0), c.node)
        });
        let Some(best) = best else { break };
        *lands.entry(best.land).or_default() += 1;
        chosen.push(best);
    }
    chosen
}

/// If all chosen nodes are in one Land, gives one place to a candidate in another: the one with the
/// lowest id. It replaces the voter of its own organisation, or else the one with the highest id.
fn spread<'a>(candidates: &'a [Candidate], chosen: &mut [&'a Candidate]) {
    let Some(land) = single_land(chosen).filter(|_| chosen.len() > 1) else { return };
    let elsewhere = candidates.iter().filter(|c| c.land != land && !c.lost && !c.suspended);
    let Some(other) = elsewhere.min_by_key(|c| c.node) else { return };
    let own = chosen.iter().position(|c| c.organisation == other.organisation);
    let highest =
        chosen.iter().enumerate().max_by_key(|(_, c)| c.node).map(|(position, _)| position);
    if let Some(place) = own.or(highest).and_then(|position| chosen.get_mut(position)) {
        *place = other;
    }
}

fn single_land(chosen: &[&Candidate]) -> Option<Land> {
    let land = chosen.first()?.land;
    chosen.iter().all(|c| c.land == land).then_some(land)
}

fn warnings(organisations: usize, voting: usize, chosen: &[&Candidate]) -> Vec<VoterWarning> {
    let possible = seats(organisations);
    let mut warnings = Vec::new();
    match organisations {
        0 => warnings.push(VoterWarning::NoNode),
        1 | 2 => warnings.push(VoterWarning::TooFewOrganisations { organisations }),
        _ if voting < possible => {
            warnings.push(VoterWarning::MissingVoters { voters: voting, possible });
        }
        4 => warnings.push(VoterWarning::EvenOrganisations { organisations, voters: chosen.len() }),
        _ => {}
    }

    // While nodes are down, the plan is smaller, and may lack a Land that has members.
    if let Some(land) = single_land(chosen).filter(|_| chosen.len() == possible) {
        warnings.push(VoterWarning::SingleLand { land });
    }
    warnings
}
