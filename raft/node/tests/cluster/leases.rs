//! Heartbeats, leases and the voters' statements between real nodes (lease.md).

use std::collections::BTreeSet;
use std::sync::Arc;

use verbund_keys::{Signer, SoftwareKey};
use verbund_lease::{ExpiryReport, Generation, Incarnation, Nonce, Refused, Renewal, Standing};
use verbund_model::resource::{Action, SignedFinding, Timings, UserRole, VoterFinding};
use verbund_model::{Accepted, Algorithm, Command, Outcome};
use verbund_node::NodeHandle;

use crate::kit::{Author, Cluster, Running, TIMEOUT, until};

/// Timings that are so short that a test can wait for leases to expire.
const TIMINGS: Timings = Timings {
    lease: 1_000,
    margin: 300,
    drift: 84_000,
    unreachable_after: 1_000,
    returned_after: 1_000,
    one_liar: false,
};

/// The cluster's agent, with the number of its registered process.
struct Agent {
    author: Author,
    incarnation: u64,
}

impl Agent {
    /// Registers a new process of the agent, which replaces the previous one.
    async fn start(&mut self, cluster: &Cluster) {
        let start = Command::RegisterStart { cluster: "nord-1".parse().unwrap() };
        let accepted = cluster.must(0, self.author.envelope(start)).await;
        let Accepted::Changed { version } = accepted else { panic!("{accepted:?}") };
        assert!(version > self.incarnation, "start numbers must increase");
        self.incarnation = version;
    }

    fn renewal(&self, generation: u64, nonce: u64) -> Renewal {
        Renewal {
            cluster: "nord-1".parse().unwrap(),
            generation: Generation(generation),
            length: TIMINGS.lease.into(),
            nonce: Nonce(nonce),
            incarnation: Incarnation(self.incarnation),
        }
    }
}

/// Starts three sites with short timings. The first has a cluster with an open lease and a running
/// agent.
async fn with_lease() -> (Cluster, Author, Agent) {
    let cluster = Cluster::of(3).await;
    let set = Command::Propose { action: Action::SetTimings { timings: TIMINGS } };
    cluster.must(0, cluster.coordinator.envelope(set)).await;

    let organisation = cluster.sites[0].organisation.clone();
    let user = "admin".parse().unwrap();
    let role = UserRole::Plattformbetreiber;
    let bind = Command::BindRole { organisation, user, role, sites: BTreeSet::new() };
    cluster.must(0, cluster.admin.envelope(bind)).await;

    let agent = Arc::new(SoftwareKey::generate(Algorithm::P256).unwrap());
    let apply = Command::ApplyCluster {
        name: "nord-1".parse().unwrap(),
        site: cluster.sites[0].domain.site.clone(),
        spec: verbund_samples::cluster_spec(),
        agent_key: agent.public_key().clone(),
    };
    cluster.must(0, cluster.admin.envelope(apply)).await;

    let node = Author::new(cluster.federation, Arc::clone(&cluster.sites[0].node_key), 1);
    cluster.must(0, node.envelope(Command::OpenSession {})).await;
    let open =
        Command::OpenLease { cluster: "nord-1".parse().unwrap(), generation: 1, refusal: None };
    cluster.must(0, node.envelope(open)).await;

    let mut agent = Agent { author: Author::new(cluster.federation, agent, 1), incarnation: 0 };
    cluster.must(0, agent.author.envelope(Command::OpenSession {})).await;
    agent.start(&cluster).await;
    cluster.until_equal().await;
    (cluster, node, agent)
}

fn ended() -> VoterFinding {
    VoterFinding::LeaseEnded { cluster: "nord-1".parse().unwrap(), generation: 1 }
}

/// Asks the voters until at least `count` of them confirm `finding`.
async fn found(node: &NodeHandle, finding: &VoterFinding, count: usize) -> Vec<SignedFinding> {
    let mut last = None;
    for _ in 0..600 {
        let found = node.find(finding).await;
        if found.statements.len() >= count {
            return found.statements;
        }
        last = Some(found);
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
    }
    panic!("fewer than {count} statements: {last:?}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn lease_ends_only_without_renewals() {
    let (cluster, author, agent) = with_lease().await;
    let mut nonce = 0;

    // While the lease is renewed, no majority confirms its end, even after several times its
    // length.
    let began = verbund_node::boottime();
    while verbund_node::boottime() < began + 4_000 {
        nonce += 1;
        let said = cluster.node(0).renew(&[agent.renewal(1, nonce)]).await;
        let answers = said[0].iter().filter(|(_, said)| said.is_ok()).count();
        assert!(answers >= 2, "a majority must answer: {said:?}");
        let found = cluster.node(1).find(&ended()).await;
        assert!(
            found.statements.len() < 2,
            "no majority may state the end of a held lease: {found:?}"
        );
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
    }

    // Without renewals they confirm its end. From then on they refuse this lease generation, even
    // before there is a verdict.
    let statements = found(cluster.node(1), &ended(), 3).await;
    let said = cluster.node(0).renew(&[agent.renewal(1, nonce + 1)]).await;
    assert!(said[0].iter().all(|(_, said)| matches!(said, Err(Refused::Ended { .. }))), "{said:?}");

    let verdict = Command::SubmitVerdict { finding: ended(), statements, last_contact: None };
    cluster.must(2, author.envelope(verdict)).await;
    cluster.until_equal().await;
    let state = cluster.node(0).read().await.unwrap();
    assert!(!state.lease(&"nord-1".parse().unwrap()).unwrap().value.open);
}

/// After a restart, voters do not know which process they answered last. Two of three restart here,
/// and neither may answer the older process.
#[tokio::test(flavor = "multi_thread")]
async fn restarted_voters_refuse_an_older_agent_process() {
    let (mut cluster, _, mut agent) = with_lease().await;
    let older = agent.renewal(1, 1);
    let said = cluster.node(0).renew(std::slice::from_ref(&older)).await;
    assert!(said[0].iter().filter(|(_, said)| said.is_ok()).count() >= 2, "{said:?}");

    agent.start(&cluster).await;
    cluster.until_equal().await;
    for site in [1, 2] {
        let gone = cluster.kill(site).await;
        cluster.revive(site, gone).await;
    }
    cluster.leader().await;

    // Wait until both have caught up and answer the newer process. The older one asks first each
    // time.
    let mut newer = BTreeSet::new();
    for nonce in 2..300 {
        let older = Renewal { nonce: Nonce(nonce), ..older.clone() };
        let said = cluster.node(0).renew(&[older, agent.renewal(1, nonce)]).await;
        let answered: Vec<_> = said[0].iter().filter(|(_, said)| said.is_ok()).collect();
        assert!(answered.is_empty(), "an older start was answered: {answered:?}");
        newer.extend(said[1].iter().filter(|(_, said)| said.is_ok()).map(|(voter, _)| *voter));
        if newer.len() == 3 {
            return;
        }
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
    }
    panic!("the newer start was answered by {newer:?} only");
}

/// Otherwise, after a power failure, the voter would not know the newer process and would answer
/// the older one.
#[tokio::test(flavor = "multi_thread")]
async fn voter_grants_nothing_before_its_log_is_durable() {
    let (cluster, _, mut agent) = with_lease().await;
    let leader = cluster.leader().await;
    let slow = [1, 2].into_iter().find(|node| *node != leader).unwrap();
    let voter = cluster.running(slow).id;

    let held = cluster.node(slow).hold_log();
    agent.start(&cluster).await;
    until("the voter has applied the start", || {
        let state = cluster.node(slow).read_stale().0;
        state.cluster(&"nord-1".parse().unwrap()).unwrap().value.incarnation == agent.incarnation
    })
    .await;

    let answers = async |nonce| {
        let said = cluster.node(0).renew(&[agent.renewal(1, nonce)]).await;
        said[0]
            .iter()
            .filter(|(_, said)| said.is_ok())
            .map(|(voter, _)| *voter)
            .collect::<BTreeSet<_>>()
    };
    let mut nonce = 1;
    loop {
        let answered = answers(nonce).await;
        assert!(!answered.contains(&voter), "the voter answered before its log was durable");
        if answered.len() == 2 {
            break;
        }
        nonce += 1;
        assert!(nonce < 300, "the other voters do not answer: {answered:?}");
    }

    drop(held);
    while !answers(nonce).await.contains(&voter) {
        nonce += 1;
        assert!(nonce < 300, "the voter does not answer again");
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
    }
}

/// Otherwise a slow disk would delay the renewals of all clusters.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn voter_answers_renewals_while_it_writes_a_refusal() {
    let (cluster, _, agent) = with_lease().await;
    let Running { id, node, .. } = cluster.running(0);

    let confirmed = async {
        while node.find_on_stuck_disk(&ended()).await.is_err() {
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
    };

    // This renewal is of an old process, so it does not extend the lease. The reason for its
    // refusal changes when the voter begins to write.
    let renewal = Renewal { incarnation: Incarnation(0), ..agent.renewal(1, 1) };
    let answered = async {
        loop {
            let said = node.renew(std::slice::from_ref(&renewal)).await;
            let own = said[0].iter().find(|(voter, _)| voter == id);
            if matches!(own, Some((_, Err(Refused::Ended { .. })))) {
                break;
            }
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
    };

    tokio::select! {
        () = confirmed => panic!("the voter confirmed the end of the lease before its refusal was on disk"),
        done = tokio::time::timeout(TIMEOUT, answered) => done.expect("the voter must answer while it writes"),
    }
}

/// Waits until the leader has a report of each voter, and returns the voters that refuse the lease.
async fn refusing(cluster: &Cluster) -> Vec<verbund_model::NodeId> {
    for _ in 0..600 {
        let reports = cluster.node(cluster.leader().await).expiry_reports().await;
        let expired =
            |report: &ExpiryReport| report.expiries.values().any(|expiry| expiry.wait == 0);
        if reports.values().filter(|report| expired(report)).count() == 3 {
            let refuses =
                |report: &ExpiryReport| report.expiries.values().any(|expiry| expiry.refused);
            return reports
                .iter()
                .filter(|(_, report)| refuses(report))
                .map(|(voter, _)| *voter)
                .collect();
        }
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
    }
    panic!("the leader does not learn that the lease has expired at all voters");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn leader_learns_of_a_followers_refusal_that_is_not_on_disk() {
    let (cluster, _, _) = with_lease().await;
    assert_eq!(refusing(&cluster).await, [], "a report must not cause a refusal");

    let Running { id, node, .. } = cluster.running(cluster.follower().await);
    let finding = ended();
    let learnt = async {
        while refusing(&cluster).await != [*id] {
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
    };
    tokio::select! {
        said = node.find_on_stuck_disk(&finding) => panic!("the write must not end: {said:?}"),
        done = tokio::time::timeout(TIMEOUT, learnt) => done.expect("the leader must learn of the refusal"),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn new_timings_do_not_bring_a_dead_site_back() {
    let (mut cluster, author, _) = with_lease().await;
    let site = cluster.sites[2].domain.site.clone();
    let _gone = cluster.kill(2).await;
    cluster.leader().await;
    let finding = VoterFinding::Unreachable { site: site.clone(), presence: 0 };
    let statements = found(cluster.node(0), &finding, 2).await;
    cluster
        .must(
            0,
            author.envelope(Command::SubmitVerdict { finding, statements, last_contact: None }),
        )
        .await;

    let timings = Timings { unreachable_after: 60_000, ..TIMINGS };
    cluster
        .must(
            0,
            cluster
                .coordinator
                .envelope(Command::Propose { action: Action::SetTimings { timings } }),
        )
        .await;
    for node in [cluster.node(0), cluster.node(1)] {
        let followed = async {
            while matches!(node.standings().await.get(&site), None | Some(Standing::Silent { .. }))
            {
                tokio::time::sleep(std::time::Duration::from_millis(20)).await;
            }
        };
        tokio::time::timeout(TIMEOUT, followed)
            .await
            .expect("the voter must follow the new timings");
    }

    let said = cluster.node(0).find(&VoterFinding::Returned { site, presence: 1 }).await;
    assert!(said.statements.is_empty(), "{said:?}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn restarted_voter_still_refuses_an_ended_lease() {
    let (mut cluster, _, agent) = with_lease().await;
    found(cluster.node(1), &ended(), 3).await;

    let gone = cluster.kill(2).await;
    let voter = gone.0;
    cluster.revive(2, gone).await;
    cluster.leader().await;

    let mut refused = false;
    for nonce in 0..300 {
        let said = cluster.node(0).renew(&[agent.renewal(1, nonce)]).await;
        let of_voter = said[0].iter().find(|(node, _)| *node == voter).map(|(_, said)| said);
        match of_voter {
            Some(Err(Refused::Ended { .. })) => refused = true,
            Some(Ok(answer)) => panic!("the voter granted an ended lease: {answer:?}"),
            _ => {}
        }
        if refused {
            break;
        }
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
    }

    assert!(refused, "the refusal must survive the restart");
}

/// The state does not show this: the lease stays open, and the agent keeps asking.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn every_node_knows_whether_a_lease_is_held() {
    let (cluster, _, agent) = with_lease().await;
    let granted = agent.renewal(1, 1);
    let refused = Renewal { incarnation: Incarnation(0), ..granted.clone() };
    let renew_until = async |renewal: &Renewal, wanted: Option<bool>| {
        let asks = |running: &Running| {
            running.node.unheld_leases().get(&renewal.cluster).map(|unheld| unheld.asks)
        };
        while !cluster.all().all(|running| asks(running) == wanted) {
            futures::StreamExt::count(cluster.node(0).renew_each(renewal.clone())).await;
            tokio::time::sleep(std::time::Duration::from_millis(100)).await;
        }
    };

    tokio::time::timeout(TIMEOUT, renew_until(&refused, Some(true)))
        .await
        .expect("all must report the refusals");
    tokio::time::timeout(TIMEOUT, renew_until(&granted, None))
        .await
        .expect("grants must end the report");

    let is_silent = |running: &Running| {
        running.node.unheld_leases().get(&granted.cluster).is_some_and(|one| !one.asks)
    };
    until("all report that the agent no longer asks", || cluster.all().all(is_silent)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn site_cannot_renew_another_sites_lease() {
    let (cluster, _, agent) = with_lease().await;
    // Site 2's node asks for a lease of site 1. The other voters refuse the call.
    let said = cluster.node(1).renew(&[agent.renewal(1, 1)]).await;
    let foreign = cluster.running(1).id;
    assert!(said[0].iter().all(|(voter, _)| *voter == foreign), "{said:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_silent_site_is_found_unreachable() {
    let (mut cluster, author, _) = with_lease().await;
    let silent = cluster.sites[2].domain.site.clone();
    let unreachable = VoterFinding::Unreachable { site: silent.clone(), presence: 0 };
    let leader = cluster.leader().await;
    if leader == 2 {
        cluster.node(2).transfer_leader(cluster.running(0).id).await;
        until("the first node leads", || {
            cluster.node(0).status().leader == Some(cluster.running(0).id)
        })
        .await;
    }

    let found_of_living = cluster.node(0).find(&unreachable).await;
    assert!(found_of_living.statements.is_empty(), "{found_of_living:?}");

    let gone = cluster.kill(2).await;
    let statements = found(cluster.node(0), &unreachable, 2).await;

    // One statement is not enough, and statements about one site do not prove anything about
    // another.
    let one = Command::SubmitVerdict {
        finding: unreachable.clone(),
        statements: statements[..1].to_vec(),
        last_contact: None,
    };
    assert!(matches!(cluster.submit(0, author.envelope(one)).await, Outcome::Refused(_)));
    let other =
        VoterFinding::Unreachable { site: cluster.sites[1].domain.site.clone(), presence: 0 };
    let forged = Command::SubmitVerdict {
        finding: other,
        statements: statements.clone(),
        last_contact: None,
    };
    assert!(matches!(cluster.submit(0, author.envelope(forged)).await, Outcome::Refused(_)));

    let verdict = Command::SubmitVerdict { finding: unreachable, statements, last_contact: None };
    cluster.must(0, author.envelope(verdict)).await;
    assert!(cluster.node(0).read().await.unwrap().is_lost(&silent));

    cluster.revive(2, gone).await;
    let presence = cluster.node(0).read().await.unwrap().presence(&silent).unwrap().value.number;
    let returned = VoterFinding::Returned { site: silent.clone(), presence };
    let statements = found(cluster.node(0), &returned, 2).await;
    cluster
        .must(
            0,
            author.envelope(Command::SubmitVerdict {
                finding: returned,
                statements,
                last_contact: None,
            }),
        )
        .await;
    assert!(!cluster.node(0).read().await.unwrap().is_lost(&silent));
}
