//! Recovery after the permanent loss of a quorum: the longest log founds the next generation, once.
//! Nodes of the old generation halt.

use std::time::Duration;

use verbund_identity::directive::{DirectiveError, to_file};
use verbund_identity::{Directive, Envelope, Statement, add_signature};
use verbund_keys::{AwsVerifier, Signer as _};
use verbund_model::resource::{
    Absence, AbsentNode, Der, DirectiveAction, LogEnd, NodeStanding, Recovery, SignedDirective,
    SignedLogEnd, UserRole,
};
use verbund_model::{Command, Hash, NodeId, Refusal, UserId};
use verbund_node::tamper::Defence;
use verbund_node::{Ended, NotTaken, Role, SubmitError};

use crate::kit::{Cluster, Gone, until};
use crate::life::entry_exists;

const FOUNDER: NodeId = NodeId::mint(1, 1);

/// Starts eight sites, of which the first five vote.
async fn eight_sites() -> Cluster {
    let mut cluster = Cluster::of(5).await;
    for _ in 0..3 {
        cluster.admit().await;
    }
    cluster.until_voters(5).await;
    cluster.until_equal().await;
    cluster
}

async fn kill(cluster: &mut Cluster, nodes: &[usize]) -> Vec<(usize, Gone)> {
    let mut gone = Vec::new();
    for node in nodes {
        gone.push((*node, cluster.kill(*node).await));
    }
    gone
}

async fn revive(cluster: &mut Cluster, gone: Vec<(usize, Gone)>) {
    for (node, gone) in gone {
        cluster.revive(node, gone).await;
    }
}

/// Returns the signed log ends of these nodes.
pub async fn ends(cluster: &Cluster, nodes: &[usize]) -> Vec<SignedLogEnd> {
    let mut ends = Vec::new();
    for node in nodes {
        ends.push(cluster.node(*node).log_end().await.unwrap());
    }
    ends
}

/// Returns a directive that founds the next generation from `survivor`, signed by the only
/// coordinator.
pub fn recovery(
    cluster: &Cluster,
    survivor: NodeId,
    ends: &[SignedLogEnd],
    absent: &[usize],
    after: Option<(u64, Hash)>,
) -> (Directive, SignedDirective) {
    let state = cluster.all().next().unwrap().node.read_stale().0;
    let federation = &state.federation().value;
    let absent = absent.iter().map(|site| AbsentNode {
        node: NodeId::mint(0, u32::try_from(*site).unwrap() + 1),
        site: cluster.sites[*site].domain.site.clone(),
        absence: Absence::Destroyed,
        seen: None,
    });

    let (number, predecessor) = after.unwrap_or((0, federation.id.0));
    let directive = Directive {
        v: 1,
        federation: federation.id,
        generation: 0,
        number: number + 1,
        predecessor,
        coordinator_set_version: federation.coordinators.version,
        issued: 1,
        order: DirectiveAction::Recover(Recovery {
            survivor,
            ends: ends.to_vec(),
            absent: absent.collect(),
            reason: "three data centres burnt".to_owned(),
        }),
        accept_quorum_loss: true,
    };

    let signed = sign(cluster, &directive);
    (directive, signed)
}

/// Signs a directive with the key of the only coordinator.
pub fn sign(cluster: &Cluster, directive: &Directive) -> SignedDirective {
    let mut signed =
        SignedDirective { payload: Der(directive.to_payload()), signatures: Vec::new() };
    let key = &cluster.coordinator.key;
    let signature = key.sign(&Directive::message(&signed.payload.0)).unwrap();
    add_signature(&mut signed, key.public_key(), &signature, &AwsVerifier).unwrap();
    signed
}

fn exclusion(cluster: &Cluster, site: usize) -> SignedDirective {
    let state = cluster.all().next().unwrap().node.read_stale().0;
    let federation = &state.federation().value;
    let directive = Directive {
        v: 1,
        federation: federation.id,
        generation: 0,
        number: 1,
        predecessor: federation.id.0,
        coordinator_set_version: federation.coordinators.version,
        issued: 1,
        order: state
            .exclude_site_order(&cluster.sites[site].domain.site, "its operator sold the keys")
            .unwrap(),
        accept_quorum_loss: true,
    };
    sign(cluster, &directive)
}

async fn until_heard(cluster: &Cluster, nodes: &[usize]) {
    until("the nodes have the directives of a majority of sites", || {
        nodes.iter().all(|node| cluster.node(*node).has_heard())
    })
    .await;
}

fn superseded(ended: Option<Ended>) -> bool {
    matches!(ended, Some(Ended::Superseded { generation: 0, .. }))
}

/// Returns the names of the catalogue entries in a stopped node's log that a log ending at `end`
/// lacks.
fn lost(cluster: &Cluster, gone: &Gone, end: &LogEnd) -> Vec<String> {
    let lost =
        verbund_node::lost_entries(&cluster.dir(gone.0, gone.1), cluster.header(gone.0), end)
            .unwrap();
    let name = |command: Command| match command {
        Command::ApplyCatalogueEntry { name, .. } => Some(name.to_string()),
        _ => None,
    };
    lost.into_iter().filter_map(|entry| name(entry.statement?.command)).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn next_generation_continues_from_the_longest_log() {
    let mut cluster = eight_sites().await;
    let (lost_voters, out, longer, shorter) = ([0, 1, 2], 2, 3, 4);
    // One survivor misses a write, and only the three nodes that are lost later have the last
    // write.
    let mut away = kill(&mut cluster, &[shorter]).await;
    cluster.must(0, cluster.entry("kept")).await;
    cluster.until_equal().await;
    away.extend(kill(&mut cluster, &[longer, 5, 6, 7]).await);
    cluster.must(0, cluster.entry("lost")).await;
    cluster.until_equal().await;
    let gone = kill(&mut cluster, &lost_voters).await;
    revive(&mut cluster, away).await;
    let answer = [longer, shorter, 5, 6, 7];
    until_heard(&cluster, &answer).await;
    let ends = ends(&cluster, &answer).await;
    let last = ends[0].end.index;
    assert!(ends[1].end.reach() < ends[0].end.reach(), "VOID: no log is shorter");
    assert!(ends[2..].iter().all(|signed| signed.end.reach() <= ends[0].end.reach()));

    // A directive excludes one of the lost sites. It takes effect without a quorum, but cannot be
    // recorded in the log.
    let exclusion = exclusion(&cluster, out);
    let excluded = cluster.node(shorter).take_directive(&to_file(&exclusion)).await.unwrap().hash;
    until("all running nodes have the directive", || {
        answer.iter().all(|node| cluster.node(*node).directives().len() == 1)
    })
    .await;
    let after = Some((1, excluded));

    // All nodes refuse a survivor with a shorter log, because the directive lists the longer ones.
    let short = cluster.running(shorter).id;
    let (_, signed) = recovery(&cluster, short, &ends, &lost_voters, after);
    for node in [shorter, longer] {
        let refused = cluster.node(node).take_directive(&to_file(&signed)).await;
        assert!(
            matches!(refused, Err(NotTaken::Invalid(DirectiveError::ShorterSurvivor { .. }))),
            "{refused:?}"
        );
    }
    // Omitting the longer logs does not help either, because the survivor has received heads that
    // their nodes signed.
    let absent = [0, 1, 2, 3];
    let (_, signed) = recovery(&cluster, short, &ends[1..2], &absent, after);
    let unnamed = |refused: &Result<_, NotTaken>| match refused {
        Err(NotTaken::NotRecovered { why }) => why.contains("signed a head"),
        _ => false,
    };
    // The survivor has also received heads of the nodes that are listed as absent.
    let others = [5, 6, 7].map(|node| cluster.running(node).id);
    let seen = |node: usize, index: u64| {
        let peers = cluster.node(node).status().peers;
        let mut others = peers.iter().filter(|peer| others.contains(&peer.node));
        others.any(|peer| peer.signed.is_some_and(|signed| signed > index))
    };
    until("the node has the heads of the others", || seen(shorter, ends[1].end.index)).await;
    let refused = cluster.node(shorter).take_directive(&to_file(&signed)).await;
    assert!(unnamed(&refused), "{refused:?}");
    // One voter is listed neither as present nor as absent.
    let survivor = cluster.running(longer).id;
    let (_, signed) = recovery(&cluster, survivor, &ends, &[0, 1], after);
    let refused = cluster.node(longer).take_directive(&to_file(&signed)).await;
    assert!(
        matches!(&refused, Err(NotTaken::NotRecovered { why }) if why.contains("voter 0.3")),
        "{refused:?}"
    );
    assert!(
        answer.iter().all(|node| cluster.node(*node).ended().is_none()),
        "a refused recovery must not stop a node"
    );

    // The longest log is accepted. The directive is submitted at another node, which forwards it.
    let (_, signed) = recovery(&cluster, survivor, &ends, &lost_voters, after);
    let hash = cluster.node(5).take_directive(&to_file(&signed)).await.unwrap().hash;
    until("the survivor has accepted the recovery", || {
        cluster.node(longer).ended() == Some(Ended::Survives { founder: FOUNDER })
    })
    .await;
    for node in [shorter, 5, 6, 7] {
        until("every node has the directive", || {
            cluster.node(node).directives().iter().any(|held| held.hash == hash)
        })
        .await;
        assert_eq!(
            cluster.node(node).ended(),
            None,
            "no node may stop before the founder continues"
        );
    }
    let stopped = cluster.node(longer).stopped().await;
    assert!(stopped.contains("continues as node 1.1"), "{stopped}");
    let founding = cluster.kill(longer).await;
    cluster.found_next_generation(longer, founding).await;
    until("the founder leads", || cluster.node(longer).status().role == Role::Leader).await;
    let state = cluster.node(longer).read().await.unwrap();
    assert_eq!(state.federation().value.generation, 1);
    assert!(entry_exists(&state, "kept") && !entry_exists(&state, "lost"));
    let (index, recorded, _) = state.recoveries().next().unwrap();
    assert_eq!((index, recorded.hash), (last + 1, hash), "the founding must follow the whole log");

    // The nodes of the old generation learn of the new one and halt permanently.
    for node in [shorter, 5, 6, 7] {
        until("the nodes of the old generation have halted", || {
            superseded(cluster.node(node).ended())
        })
        .await;
        let why = cluster.node(node).stopped().await;
        assert!(why.contains("federation generation 0 has ended"), "{why}");
        let gone = cluster.kill(node).await;
        let why = cluster.does_not_revive(gone).await;
        assert!(why.contains("federation generation 0 has ended"), "{why}");
    }

    // The new generation accepts writes, records the pending directive, and admits nodes.
    cluster.admin.sign_for_generation(1);
    cluster.coordinator.sign_for_generation(1);
    cluster.must(longer, cluster.entry("after")).await;
    cluster
        .must(
            longer,
            cluster.coordinator.envelope(Command::RecordDirective { directive: exclusion }),
        )
        .await;
    assert!(
        cluster
            .node(longer)
            .read()
            .await
            .unwrap()
            .is_excluded_site(&cluster.sites[out].domain.site)
    );
    let bind = Command::BindRole {
        organisation: cluster.sites[0].organisation.clone(),
        user: UserId::new("admin").unwrap(),
        role: UserRole::Plattformbetreiber,
        sites: std::collections::BTreeSet::new(),
    };
    cluster.must(longer, cluster.admin.envelope(bind)).await;
    let back = cluster.add_node(longer, 0).await;
    assert_eq!(cluster.running(back).id, NodeId::mint(1, 2));
    until("the new node has the whole log", || {
        let state = cluster.node(back).read_stale().0;
        state.federation().value.generation == 1 && entry_exists(&state, "after")
    })
    .await;
    assert_eq!(cluster.node(back).ended(), None);
    assert!(cluster.node(back).alarms().is_empty() && cluster.node(longer).alarms().is_empty());

    // Two lost nodes return under their old ids. They never vote, and halt once they learn of the
    // new generation. Their logs contain the lost write.
    let mut gone = gone;
    for (node, gone) in gone.drain(..2) {
        assert_eq!(lost(&cluster, &gone, &ends[0].end), ["lost"]);
        // If an earlier leader left a longer, uncommitted log, the entries of a later leader are
        // lost, too.
        let long = LogEnd { term: 0, index: last + 100, ..ends[0].end.clone() };
        assert!(lost(&cluster, &gone, &long).ends_with(&["kept".to_owned(), "lost".to_owned()]));
        cluster.revive(node, gone).await;
        until("the returning node has learned of the new generation", || {
            superseded(cluster.node(node).ended())
        })
        .await;
        assert!(
            !cluster.node(node).has_heard() && cluster.node(node).status().role != Role::Leader
        );
        let gone = cluster.kill(node).await;
        assert!(cluster.does_not_revive(gone).await.contains("has ended"));
    }
    let state = cluster.node(longer).read().await.unwrap();
    assert_eq!(state.node(&NodeId::mint(0, 1)).unwrap().value.standing, NodeStanding::Removed);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn restarted_minority_of_sites_cannot_elect_a_leader() {
    let mut cluster = eight_sites().await;
    let gone = kill(&mut cluster, &[0, 1, 2, 3, 4, 5, 6, 7]).await;
    let (three, five) = gone.split_at(3);
    // Three of five voters are a quorum, but not a majority of the eight sites.
    revive(&mut cluster, three.to_vec()).await;
    let nodes = [0, 1, 2];
    let terms = || nodes.map(|node| cluster.node(node).status().term);
    // A node reports term 0 until it has read its disk.
    until("all nodes have read their disks", || !terms().contains(&0)).await;
    let before = terms();
    // This is longer than the time limit for answers (5 s) and an election together.
    for _ in 0..160 {
        for node in nodes {
            let status = cluster.node(node).status();
            // A node may still name the leader for which it voted before the restart.
            assert!(
                status.role != Role::Leader && !cluster.node(node).has_heard(),
                "{node} takes part: {status:?}"
            );
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(terms(), before, "no node may start an election");
    // Control: without the defence these three nodes elect a leader and accept writes.
    for node in nodes {
        cluster.node(node).tamper().switch_off(Defence::Hear);
    }
    until("the three nodes elect a leader", || {
        nodes.iter().all(|node| cluster.node(*node).status().leader.is_some())
    })
    .await;
    cluster.must(0, cluster.entry("by-three")).await;

    // Sites that start together can all continue, because they exchange the directives on their
    // disks.
    let mut gone = kill(&mut cluster, &nodes).await;
    gone.extend(five.to_vec());
    revive(&mut cluster, gone).await;
    until_heard(&cluster, &[0, 1, 2, 3, 4, 5, 6, 7]).await;
    cluster.must(7, cluster.entry("by-all")).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn generation_founded_twice_halts_both() {
    let mut cluster = Cluster::of(3).await;
    cluster.until_equal().await;
    let _first = kill(&mut cluster, &[0]).await;
    // Each of two sites is recovered as if it were the only remaining one.
    let other = cluster.kill(2).await;
    let ends_of_one = ends(&cluster, &[1]).await;
    let (_, signed) = recovery(&cluster, cluster.running(1).id, &ends_of_one, &[0, 2], None);
    cluster.node(1).take_directive(&to_file(&signed)).await.unwrap();
    let founding = cluster.kill(1).await;
    cluster.found_next_generation(1, founding).await;
    until("the first founder leads", || cluster.node(1).status().role == Role::Leader).await;
    until("the first founder has signed its receipt", || {
        cluster.node(1).directives()[0].receipts.len() == 1
    })
    .await;
    let one = cluster.kill(1).await;

    cluster.revive(2, other).await;
    let ends_of_other = ends(&cluster, &[2]).await;
    let (_, signed) = recovery(&cluster, cluster.running(2).id, &ends_of_other, &[0, 1], None);
    cluster.node(2).take_directive(&to_file(&signed)).await.unwrap();
    let founding = cluster.kill(2).await;
    cluster.found_next_generation(2, founding).await;
    until("the second founder leads", || cluster.node(2).status().role == Role::Leader).await;
    until("the second founder has signed its receipt", || {
        cluster.node(2).directives()[0].receipts.len() == 1
    })
    .await;
    // Control: each continues while it is alone.
    assert_eq!(cluster.node(2).ended(), None);

    cluster.revive(1, one).await;
    for node in [1, 2] {
        until("both founders have detected each other", || {
            matches!(cluster.node(node).ended(), Some(Ended::FoundedTwice { generation: 1, .. }))
        })
        .await;
        let why = cluster.node(node).stopped().await;
        assert!(why.contains("was founded twice"), "{why}");
    }
    for gone in kill(&mut cluster, &[1, 2]).await {
        let why = cluster.does_not_revive(gone.1).await;
        assert!(why.contains("was founded twice"), "{why}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn founder_appends_no_statement_of_the_old_generation() {
    let mut cluster = Cluster::of(3).await;
    cluster.until_equal().await;
    let _lost = kill(&mut cluster, &[0, 2]).await;
    let ends = ends(&cluster, &[1]).await;
    let (_, signed) = recovery(&cluster, cluster.running(1).id, &ends, &[0, 2], None);
    cluster.node(1).take_directive(&to_file(&signed)).await.unwrap();
    let founding = cluster.kill(1).await;

    // The statement arrives while the founder starts, as that of a waiting agent does.
    let old = cluster.entry("old");
    cluster.found_next_generation(1, founding).await;
    let mut answer = cluster.node(1).submit(old.clone()).await;
    while answer == Err(SubmitError::NoLeader) {
        answer = cluster.node(1).submit(old.clone()).await;
    }
    assert_eq!(
        answer,
        Err(SubmitError::Refused(Refusal::WrongGeneration { found: 0, current: 1 }))
    );

    cluster.admin.sign_for_generation(1);
    cluster.must(1, cluster.entry("new")).await;
    assert_eq!(cluster.running(1).alarms(), [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn malformed_statements_of_members_raise_no_alarm() {
    let cluster = Cluster::found().await;
    let good = Envelope::from_bytes(&cluster.entry("w")).unwrap();
    let statement = Statement::from_payload(&good.payload).unwrap();

    let sealed =
        cluster.admin.sign(&Statement { sealed: vec!["AAAA".to_owned()], ..statement.clone() });
    let others =
        cluster.admin.sign(&Statement { key: verbund_model::KeyId::default(), ..statement });
    let others = Envelope { key: good.key, ..Envelope::from_bytes(&others).unwrap() }.to_bytes();
    for envelope in [sealed, others.into()] {
        let answer = cluster.node(0).submit(envelope).await;
        assert!(matches!(answer, Err(SubmitError::Refused(_))), "{answer:?}");
    }

    cluster.must(0, good.to_bytes().into()).await;
    assert_eq!(cluster.running(0).alarms(), [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn learner_votes_only_after_it_has_applied_the_last_change_of_members() {
    let mut cluster = Cluster::found().await;
    cluster.admit().await;
    until("the second node is a learner", || {
        cluster.node(0).read_stale().0.membership().0.learners.len() == 1
    })
    .await;
    cluster.until_equal().await;

    // The third site makes all three voters. The second node misses that, although it lacks only a
    // few entries.
    let gone = cluster.kill(1).await;
    cluster.admit().await;
    cluster.until_equal().await;
    for number in 0..20 {
        cluster.must(0, cluster.entry(&format!("before-{number}"))).await;
        assert_eq!(cluster.node(0).read_stale().0.membership().0.voters().len(), 1);
        tokio::time::sleep(Duration::from_millis(100)).await;
    }

    // It gets its vote although the writes never pause.
    cluster.revive(1, gone).await;
    let writes = async {
        loop {
            cluster.must(0, cluster.entry("steady")).await;
        }
    };
    tokio::select! {
        () = cluster.until_voters(3) => {}
        () = writes => {}
    }
}
