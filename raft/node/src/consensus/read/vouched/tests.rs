//! Tests the rule with examples, and with every history of small federations. No answer is stale,
//! unless a condition of the rule is left out.

use std::collections::{HashSet, VecDeque};

use openraft::impls::leader_id_adv::LeaderId;

use super::*;
use crate::consensus::raft::codec;

fn vote(term: u64, node: u64) -> Vote {
    Vote { leader_id: LeaderId { term, node_id: node }, committed: true }
}

fn standing(term: u64, node: u64, committed: (u64, u64, u64), voters: &[&[u64]]) -> Standing {
    let (of_term, of_node, index) = committed;
    let voters = voters.iter().map(|set| set.to_vec()).collect();
    Standing {
        vote: vote(term, node),
        committed: Some(codec::log_id(of_term, of_node, index)),
        voters,
    }
}

#[test]
fn every_majority_must_include_leader_or_asker() {
    let leads = standing(3, 1, (3, 1, 40), &[&[1, 2, 3]]);
    let asks = |standing: &Standing, asker: u64, asked: Vote| {
        standing.vouches(NodeId(1), NodeId(asker), &asked)
    };

    assert_eq!(asks(&leads, 2, vote(3, 1)), Some(40));
    assert_eq!(
        asks(&leads, 2, Vote { committed: false, ..vote(3, 1) }),
        Some(40),
        "the asker voted for the leader, but does not know that it won"
    );

    assert_eq!(asks(&leads, 2, vote(4, 2)), None, "the asker has voted in a later term");
    assert_eq!(asks(&leads, 2, vote(2, 1)), None, "the asker does not know this term");
    assert_eq!(asks(&leads, 9, vote(3, 1)), None, "the asker is not a voter");
    assert_eq!(
        asks(&standing(3, 1, (2, 1, 40), &[&[1, 2, 3]]), 2, vote(3, 1)),
        None,
        "the leader has committed no entry of its term"
    );

    assert_eq!(
        asks(&standing(3, 2, (3, 2, 40), &[&[1, 2, 3]]), 3, vote(3, 2)),
        None,
        "another node leads"
    );
    let elected = Standing { vote: Vote { committed: false, ..vote(3, 1) }, ..leads };
    assert_eq!(asks(&elected, 2, vote(3, 1)), None, "the node is only a candidate");
    assert_eq!(
        asks(
            &Standing { committed: None, ..standing(3, 1, (3, 1, 1), &[&[1, 2, 3]]) },
            2,
            vote(3, 1)
        ),
        None
    );
}

#[test]
fn rule_applies_to_both_voter_sets_of_a_change() {
    let asks = |voters: &[&[u64]], asker: u64| {
        standing(3, 1, (3, 1, 40), voters).vouches(NodeId(1), NodeId(asker), &vote(3, 1)).is_some()
    };
    assert!(asks(&[&[1]], 2), "the leader is the only voter");
    assert!(asks(&[&[1, 2]], 2));
    assert!(asks(&[&[1, 2]], 9), "every majority of two includes the leader");
    assert!(asks(&[&[1, 2, 3, 4]], 2));
    assert!(!asks(&[&[1, 2, 3, 4]], 9));
    assert!(!asks(&[&[1, 2, 3, 4, 5]], 2));
    assert!(!asks(&[&[2, 3, 4]], 2), "the leader is no longer a voter");
    assert!(asks(&[&[1, 2, 3], &[1, 2, 4]], 2));
    assert!(!asks(&[&[1, 2, 3], &[1, 3, 4]], 2));
    assert!(!asks(&[], 2));
}

/// The condition that a search leaves out.
#[derive(Clone, Copy, PartialEq)]
enum Without {
    Nothing,
    SameVote,
    OwnTerm,
    Quorum,
}

/// The state of a node. Logs contain the term of each entry.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Member {
    term: u8,
    leader: u8,
    leads: bool,
    log: Vec<u8>,
    committed: usize,
    /// As leader: how far each node's log matches.
    matches: Vec<usize>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct World {
    members: Vec<Member>,
    /// The number of entries that were acknowledged to their authors.
    acknowledged: usize,
    /// A pending question: the asker, the leader, the asker's vote, and the index that the reader
    /// must see.
    asked: Option<(u8, u8, (u8, u8), usize)>,
}

struct Search {
    nodes: u8,
    terms: u8,
    entries: usize,
    without: Without,
}

impl Search {
    fn start(&self) -> World {
        let member =
            Member { term: 0, leader: 0, leads: false, log: vec![], committed: 0, matches: vec![] };
        World { members: vec![member; self.nodes.into()], acknowledged: 0, asked: None }
    }

    /// All nodes follow node 0, and have its first entry.
    fn settled(&self) -> World {
        let elected = self.elections(&self.start(), 0).swap_remove(0);
        (1..self.nodes).fold(elected, |world, to| replicate(&world, 0, to).unwrap())
    }

    /// Explores every history from there on. Returns whether any answer was stale, and the number
    /// of answers.
    fn run(&self, first: World) -> (bool, u64) {
        let (mut seen, mut line) = (HashSet::from([first.clone()]), VecDeque::from([first]));
        let mut answers = 0;

        while let Some(world) = line.pop_front() {
            if let Some((asker, leader, asked, wanted)) = world.asked
                && let Some(index) =
                    self.answer(&world.members[usize::from(leader)], leader, asker, asked)
            {
                answers += 1;
                if index < wanted {
                    return (true, answers);
                }
            }

            for next in self.steps(&world) {
                if seen.insert(next.clone()) {
                    line.push_back(next);
                }
            }
        }

        (false, answers)
    }

    /// Applies the rule to the leader's knowledge. Entries are counted from 1.
    fn answer(&self, leader: &Member, me: u8, asker: u8, asked: (u8, u8)) -> Option<usize> {
        let of = match leader.committed {
            0 => None,
            committed if self.without == Without::OwnTerm => Some((leader.term, me, committed)),
            // An entry of this leader's term was created by this leader.
            committed if leader.log[committed - 1] == leader.term => {
                Some((leader.term, me, committed))
            }
            committed => Some((leader.log[committed - 1], u8::MAX, committed)),
        };
        let own =
            Vote { committed: leader.leads, ..vote(leader.term.into(), leader.leader.into()) };
        let voters = match self.without {
            Without::Quorum => vec![me.into(), asker.into()],
            _ => (0..self.nodes).map(u64::from).collect(),
        };
        let committed =
            of.map(|(term, node, index)| codec::log_id(term.into(), node.into(), index as u64));
        let asked = if self.without == Without::SameVote {
            own
        } else {
            vote(asked.0.into(), asked.1.into())
        };
        let standing = Standing { vote: own, committed, voters: vec![voters] };
        standing
            .vouches(NodeId(me.into()), NodeId(asker.into()), &asked)
            .map(|index| index as usize)
    }

    fn steps(&self, world: &World) -> Vec<World> {
        let mut next = Vec::new();
        for node in 0..self.nodes {
            let member = &world.members[usize::from(node)];
            if member.term < self.terms {
                next.extend(self.elections(world, node));
            }

            if member.leads {
                if member.log.len() < self.entries {
                    next.push(append(world.clone(), node));
                }
                next.extend(
                    (0..self.nodes)
                        .filter(|to| *to != node)
                        .filter_map(|to| replicate(world, node, to)),
                );
            }

            if world.asked.is_none() && member.term > 0 {
                // A reader comes now, and the node reads its vote. It chose the leader to ask
                // earlier.
                next.extend((0..self.nodes).filter(|leader| *leader != node).map(|leader| {
                    let asked =
                        Some((node, leader, (member.term, member.leader), world.acknowledged));
                    World { asked, ..world.clone() }
                }));
            }
        }
        next
    }

    /// Elects `candidate` in the next term, once for each majority that can elect it.
    fn elections(&self, world: &World, candidate: u8) -> Vec<World> {
        let member = &world.members[usize::from(candidate)];
        let term = member.term + 1;
        let last = |member: &Member| (member.log.last().copied(), member.log.len());
        let gives = |voter: u8| {
            let other = &world.members[usize::from(voter)];
            voter == candidate || (other.term < term && last(other) <= last(member))
        };

        let quorums = (0..1_u32 << self.nodes).filter(|set| {
            let of = |node: u8| set & (1 << node) != 0;
            set.count_ones() as usize == usize::from(self.nodes / 2 + 1)
                && of(candidate)
                && (0..self.nodes).all(|node| !of(node) || gives(node))
        });

        let elected = quorums.map(|set| {
            let mut world = world.clone();
            for voter in (0..self.nodes).filter(|node| set & (1 << node) != 0) {
                let voter = &mut world.members[usize::from(voter)];
                (voter.term, voter.leader, voter.leads) = (term, candidate, false);
            }
            let leader = &mut world.members[usize::from(candidate)];
            (leader.leads, leader.matches) = (true, vec![0; self.nodes.into()]);
            append(world, candidate)
        });
        elected.collect()
    }
}

fn append(mut world: World, leader: u8) -> World {
    let member = &mut world.members[usize::from(leader)];
    member.log.push(member.term);
    member.matches[usize::from(leader)] = member.log.len();
    world
}

/// Replicates the leader's log to a follower. Newly committed entries count as acknowledged to
/// their authors.
fn replicate(world: &World, leader: u8, to: u8) -> Option<World> {
    let mut world = world.clone();
    let from = world.members[usize::from(leader)].clone();
    let follower = &mut world.members[usize::from(to)];
    if follower.term > from.term {
        return None;
    }

    (follower.term, follower.leader, follower.leads) = (from.term, from.leader, false);
    (follower.log, follower.committed) = (from.log.clone(), follower.committed.max(from.committed));

    let acting = &mut world.members[usize::from(leader)];
    acting.matches[usize::from(to)] = from.log.len();
    let mut matches = acting.matches.clone();
    matches.sort_unstable();
    let reached = matches[(matches.len() - 1) / 2];
    if reached > acting.committed && acting.log[reached - 1] == acting.term {
        acting.committed = reached;
        world.acknowledged = world.acknowledged.max(reached);
    }
    Some(world)
}

#[test]
fn three_voters_never_give_a_stale_answer() {
    let search = Search { nodes: 3, terms: 2, entries: 3, without: Without::Nothing };
    let (stale, answers) = search.run(search.start());
    assert!(!stale);
    assert!(answers > 1_000, "only {answers} answers were checked");
}

#[test]
fn each_condition_is_necessary() {
    let search = |nodes, without| {
        let search = Search { nodes, terms: 2, entries: 2, without };
        search.run(search.settled()).0
    };
    assert!(search(3, Without::SameVote), "the asker's vote is not compared");
    assert!(search(3, Without::OwnTerm), "the leader may have committed no entry of its term");
    assert!(search(5, Without::Quorum), "two of five are enough");
    assert!(!search(3, Without::Nothing));
}
