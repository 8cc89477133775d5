//! A hostile leader appends entries that would move a workload. Examples are a placement without a
//! cause, a verdict without a majority or under another membership, an early activation, and a
//! batch with its own placements. Every replica refuses each of them with the same state hash and
//! raises an alarm. The control is a valid verdict, appended in the same way, which moves the
//! workload.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use verbund_identity::{Authentication, Envelope, Statement};
use verbund_keys::{Signer as _, SoftwareKey};
use verbund_lease::Statement as Stated;
use verbund_model::resource::{
    CopyRole, Der, FailoverAuthority, FenceLevel, MembershipId, Mode, PlacedCopy, SignedFinding,
    UserRole, VoterFinding,
};
use verbund_model::{Algorithm, ClusterName, Command, Outcome, Refusal, WorkloadName};
use verbund_samples::{cluster_spec, observation, site_facts, spec};

use crate::kit::{Author, Cluster, until};

const CLUSTERS: [&str; 2] = ["nord-1", "nord-2"];

fn name<T: std::str::FromStr<Err: std::fmt::Debug>>(text: &str) -> T {
    text.parse().unwrap()
}

/// Three sites. The first has two clusters with open leases, and an exclusive workload `w` runs on
/// one of them.
struct Federation {
    cluster: Cluster,
    /// The leader. `hostile` signs with its key.
    leader: usize,
    hostile: Author,
}

impl Federation {
    async fn new() -> Self {
        let cluster = Cluster::of(3).await;
        let (organisation, site) =
            (cluster.sites[0].organisation.clone(), cluster.sites[0].domain.site.clone());
        for role in [UserRole::Plattformbetreiber, UserRole::Softwarebetreiber] {
            let (organisation, user) = (organisation.clone(), name("admin"));
            let bind = Command::BindRole { organisation, user, role, sites: BTreeSet::new() };
            cluster.must(0, cluster.admin.envelope(bind)).await;
        }
        let facts = site_facts(52_375_892, 9_732_010);
        cluster
            .must(0, cluster.admin.envelope(Command::SetSiteFacts { site: site.clone(), facts }))
            .await;

        let leader = cluster.leader().await;
        let key = Arc::clone(&cluster.sites[cluster.running(leader).site].node_key);
        let hostile = Author::new(cluster.federation, key, 1);
        cluster.must(0, hostile.envelope(Command::OpenSession {})).await;

        for at in CLUSTERS {
            equip(&cluster, &hostile, at).await;
        }

        let spec =
            spec(Mode::Exclusive { fence: FenceLevel::Guard }, FailoverAuthority::Automatic, None);
        let (customer, expect, emergency) = (None, None, None);
        let apply = Command::ApplyWorkload {
            name: name("w"),
            organisation,
            customer,
            spec,
            expect,
            emergency,
        };
        cluster.must(0, cluster.admin.envelope(apply)).await;
        cluster.until_equal().await;
        Self { cluster, leader, hostile }
    }

    /// Returns the active copy of `w` according to the node at `index`.
    fn active(&self, index: usize) -> PlacedCopy {
        let state = self.cluster.node(index).read_stale().0;
        let copies = &state.placement(&name("w")).unwrap().value.copies;
        copies.iter().find(|copy| copy.role == CopyRole::Active).unwrap().clone()
    }

    fn ended(&self) -> VoterFinding {
        VoterFinding::LeaseEnded { cluster: self.active(0).cluster, generation: 1 }
    }

    fn membership(&self) -> MembershipId {
        let id = self.cluster.node(0).read_stale().0.membership().1;
        MembershipId { term: id.term, node: id.node, index: id.index }
    }

    /// Returns a statement in the name of the node at `voter`, signed by the one at `signer`.
    fn stated(&self, voter: usize, signer: usize, membership: MembershipId) -> SignedFinding {
        let node = self.cluster.running(voter).id;
        let (federation, federation_generation, finding) =
            (self.cluster.federation, 0, self.ended());
        let stated = Stated { federation, federation_generation, finding, membership, node };
        let key = &self.cluster.sites[self.cluster.running(signer).site].node_key;
        SignedFinding { node, membership, signature: Der(key.sign(&stated.message()).unwrap()) }
    }

    fn verdict(&self, statements: Vec<SignedFinding>) -> Bytes {
        self.hostile.envelope(Command::SubmitVerdict {
            finding: self.ended(),
            statements,
            last_contact: None,
        })
    }

    /// Lets the leader append an envelope without a check. All nodes must refuse it and raise
    /// `alarm`, if one is given, and the workload must not move.
    async fn refused(&self, envelope: Bytes, alarm: Option<&str>) -> Refusal {
        let before = self.active(0);
        let alarms = |at: usize| {
            self.cluster
                .running(at)
                .alarms()
                .iter()
                .filter(|raised| Some(**raised) == alarm)
                .count()
        };
        let known: Vec<usize> = (0..3).map(alarms).collect();
        let all: Vec<usize> = (0..3).map(|at| self.cluster.running(at).alarms().len()).collect();
        let counted: Vec<u64> =
            (0..3).map(|at| self.cluster.node(at).counts().refused_by_apply).collect();

        let submitted = self.cluster.node(self.leader).forge(envelope.to_vec()).await.unwrap();
        let Outcome::Refused(refusal) = submitted.outcome else {
            panic!("accepted: {:?}", submitted.outcome)
        };

        until("all nodes have refused the command", || {
            (0..3).all(|at| self.cluster.node(at).counts().refused_by_apply == counted[at] + 1)
        })
        .await;
        self.cluster.until_equal().await;

        for at in 0..3 {
            let raised = self.cluster.running(at).alarms();
            match alarm {
                Some(_) => {
                    assert_eq!(alarms(at), known[at] + 1, "node {at}: {refusal}: {raised:?}")
                }
                None => assert_eq!(raised.len(), all[at], "node {at}: {refusal}: {raised:?}"),
            }
            assert!(
                !self.cluster.running(at).has_alarm("fork"),
                "all nodes have the same state hash"
            );
            assert_eq!(self.active(at), before, "a refused command must not move a copy");
        }
        refusal
    }
}

/// Adds a cluster with an observation and an open lease to the first site.
async fn equip(cluster: &Cluster, node: &Author, at: &str) {
    let agent = Arc::new(SoftwareKey::generate(Algorithm::P256).unwrap());
    let (site, agent_key) = (cluster.sites[0].domain.site.clone(), agent.public_key().clone());
    let apply = Command::ApplyCluster { name: name(at), site, spec: cluster_spec(), agent_key };
    cluster.must(0, cluster.admin.envelope(apply)).await;
    let agent = Author::new(cluster.federation, agent, 1);
    cluster.must(0, agent.envelope(Command::OpenSession {})).await;
    let observe = Command::Observe { cluster: name(at), observation: observation(true, "") };
    cluster.must(0, agent.envelope(observe)).await;
    let open = Command::OpenLease { cluster: name(at), generation: 1, refusal: None };
    cluster.must(0, node.envelope(open)).await;
}

const FALSE: Option<&str> = Some("false-cause");

fn conflict(refusal: &Refusal, part: &str) {
    let Refusal::Conflict { what } = refusal else { panic!("{refusal:?}") };
    assert!(what.to_string().contains(part), "{what}");
}

#[tokio::test(flavor = "multi_thread")]
async fn placement_without_a_cause_is_refused() {
    let federation = Federation::new().await;
    let other: ClusterName =
        name(CLUSTERS.iter().find(|at| **at != federation.active(0).cluster.as_str()).unwrap());
    let workload: WorkloadName = name("w");

    // Only the workload's operator may relocate it, but the leader signs.
    let relocate =
        Command::Relocate { workload: workload.clone(), to: other.clone(), emergency: None };
    let refusal = federation.refused(federation.hostile.envelope(relocate), FALSE).await;
    assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal}");
    let failover = Command::Failover {
        workload: workload.clone(),
        to: Some(other.clone()),
        accept_loss: true,
    };
    federation.refused(federation.hostile.envelope(failover), FALSE).await;

    // The same command in the operator's name, with an invalid signature.
    let relocate = Command::Relocate { workload: workload.clone(), to: other, emergency: None };
    let mut envelope = federation.cluster.admin.envelope(relocate).to_vec();
    *envelope.last_mut().unwrap() ^= 1;
    let refusal = federation.refused(envelope.into(), Some("unauthorised-entry")).await;
    assert!(matches!(refusal, Refusal::BadSignature { .. }), "{refusal}");

    // Nothing is due. This also happens to an honest leader whose entry comes too late, so no alarm
    // is raised.
    let replan = federation.hostile.envelope(Command::Replan { workload });
    conflict(&federation.refused(replan, None).await, "nothing is due");
}

#[tokio::test(flavor = "multi_thread")]
async fn verdict_needs_a_majority_of_voters() {
    let federation = Federation::new().await;
    let (membership, leader) = (federation.membership(), federation.leader);
    let other = (leader + 1) % 3;
    let own = federation.stated(leader, leader, membership);

    for statements in [vec![], vec![own.clone()], vec![own.clone(), own.clone()]] {
        conflict(
            &federation.refused(federation.verdict(statements), FALSE).await,
            "make no verdict",
        );
    }

    // The second statement names a voter that did not sign it.
    let forged = federation.stated(other, leader, membership);
    let refusal = federation.refused(federation.verdict(vec![own.clone(), forged]), FALSE).await;
    assert!(matches!(refusal, Refusal::BadSignature { .. }), "{refusal}");
    for at in 0..3 {
        let named = format!("node {}", federation.cluster.running(leader).id);
        let alarms = federation.cluster.node(at).alarms();
        assert!(
            alarms.iter().any(|raised| raised.alarm.to_string().contains(&named)),
            "the alarm must name the leader: {alarms:?}"
        );
    }

    // Control: the leader appends the statements that two voters really signed.
    let before = federation.active(0);
    let true_one = federation.verdict(vec![own, federation.stated(other, other, membership)]);
    let submitted = federation.cluster.node(leader).forge(true_one.to_vec()).await.unwrap();
    assert!(matches!(submitted.outcome, Outcome::Accepted(_)), "{:?}", submitted.outcome);
    federation.cluster.until_equal().await;
    let after = federation.active(0);
    assert_ne!(after.cluster, before.cluster);
    assert_eq!(after.epoch, before.epoch + 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn statements_under_another_membership_are_refused() {
    let federation = Federation::new().await;
    let in_force = federation.membership();
    let under = |membership| {
        let statements = (0..3).map(|voter| federation.stated(voter, voter, membership)).collect();
        federation.verdict(statements)
    };
    // The membership never existed: it has a later index than the current one, or its index and
    // another term.
    for made_up in [
        MembershipId { index: in_force.index + 1, ..in_force },
        MembershipId { term: in_force.term + 1, ..in_force },
    ] {
        conflict(&federation.refused(under(made_up), FALSE).await, "under the membership");
    }
    // An honest leader can also name an older membership, if the members change while it collects
    // statements. So no alarm is raised.
    let older = MembershipId { index: in_force.index - 1, ..in_force };
    conflict(&federation.refused(under(older), None).await, "under the membership");
}

#[tokio::test(flavor = "multi_thread")]
async fn early_activation_is_refused() {
    let federation = Federation::new().await;
    let (cluster, epoch) = (federation.active(0).cluster, federation.active(0).epoch);
    let workload: WorkloadName = name("w");

    // This command continues a verdict that does not exist.
    let next = federation.hostile.envelope(Command::PlanNext { verdict: 7 });
    let refusal = federation.refused(next, FALSE).await;
    assert!(matches!(refusal, Refusal::NotFound { .. }), "{refusal}");

    // These commands claim that the old copy has stopped. Only an agent or an operator of the
    // cluster may do that.
    let receipt = Command::Receipt { cluster: cluster.clone(), workload: workload.clone(), epoch };
    let confirm = Command::ConfirmFence { cluster: cluster.clone(), workload, epoch };
    for command in [receipt, confirm] {
        let refusal = federation.refused(federation.hostile.envelope(command), FALSE).await;
        assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal}");
    }

    // This command opens another lease generation, under which the old copy would count as stopped.
    let refusal = Some(federation.stated(
        federation.leader,
        (federation.leader + 1) % 3,
        federation.membership(),
    ));
    let open = Command::OpenLease { cluster, generation: 2, refusal };
    let refusal = federation.refused(federation.hostile.envelope(open), FALSE).await;
    assert!(matches!(refusal, Refusal::BadSignature { .. }), "{refusal}");
}

#[tokio::test(flavor = "multi_thread")]
async fn entry_with_its_own_placements_is_refused() {
    let federation = Federation::new().await;
    // Replicas compute placements, so no entry contains one. An entry with two active copies of an
    // exclusive workload is malformed.
    let envelope = federation.hostile.envelope(Command::PlanNext { verdict: 7 });
    let envelope = Envelope::from_bytes(&envelope).unwrap();
    let statement = Statement::from_payload(&envelope.payload).unwrap();
    let both: Vec<_> = CLUSTERS
        .iter()
        .map(|at| serde_json::json!({ "cluster": at, "role": "active", "epoch": 9 }))
        .collect();
    let mut payload: serde_json::Value = serde_json::from_slice(&statement.to_payload()).unwrap();
    payload["command"]["planNext"]["placements"] =
        serde_json::json!([{ "workload": "w", "copies": both }]);
    let payload = serde_json::to_vec(&payload).unwrap();
    let authentication = Authentication::Direct { signature: Vec::new() };
    let mut forged = Envelope { payload, key: envelope.key, authentication };
    let signature = federation.hostile.key.sign(&forged.signed().unwrap().message).unwrap();
    forged.authentication = Authentication::Direct { signature };
    let refusal = federation.refused(forged.to_bytes().into(), Some("unauthorised-entry")).await;
    assert!(matches!(refusal, Refusal::Malformed { .. }), "{refusal}");
}
