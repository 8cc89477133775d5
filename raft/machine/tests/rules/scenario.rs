//! Three sites of three organisations, each with a voter and a cluster, for tests of placement.

use std::collections::BTreeMap;

use verbund_identity::Statement;
use verbund_lease::Statement as Stated;
use verbund_machine::{Alarm, LogEntry, Restore, State};
use verbund_model::resource::{
    CopyRole, Der, MembershipId, PlacedCopy, Placement, SignedFinding, UserRole, VoterFinding,
    WorkloadSpec,
};
use verbund_model::{ClusterName, Command, NodeId, Outcome, Refusal, SiteName, WorkloadName};
use verbund_samples::site_facts;
pub use verbund_samples::{cluster_spec, observation, requirements, spec};

use crate::federation::Federation;
use crate::support::build::{at, entry, name, signed};
use crate::support::keys::Signer;

/// Latitude and longitude in millionths of a degree: Hannover, Hamburg, München.
const PLACES: [(&str, i32, i32); 3] = [
    ("nord", 52_375_892, 9_732_010),
    ("site-b", 53_551_085, 9_993_682),
    ("site-c", 48_135_125, 11_581_981),
];

pub struct Scenario {
    pub federation: Federation,
    /// The operators of the sites, in the order of `PLACES`. The first also runs workloads and is a
    /// customer.
    pub chefs: Vec<Signer>,
    pub nodes: Vec<(NodeId, Signer)>,
    pub agents: BTreeMap<ClusterName, Signer>,
}

pub fn apply(workload: &str, spec: WorkloadSpec) -> Command {
    Command::ApplyWorkload {
        name: name(workload),
        organisation: name("kost"),
        customer: None,
        spec,
        expect: None,
        emergency: None,
    }
}

impl Scenario {
    /// Opens a lease of generation 1 for each cluster: `c-nord`, `c-site-b`, `c-site-c`.
    pub fn new() -> Self {
        let mut f = Federation::new();
        let ada = f.ada();
        for role in
            [UserRole::Plattformbetreiber, UserRole::Softwarebetreiber, UserRole::CloudServiceKunde]
        {
            f.bind(&ada, "kost", "ada", role, &[]);
        }

        let mut scenario = Self {
            nodes: vec![(NodeId(1), f.founders.node.clone())],
            chefs: vec![ada],
            agents: BTreeMap::new(),
            federation: f,
        };
        for (organisation, land) in [("b", "DE-HH"), ("c", "DE-BY")] {
            let chef = scenario.federation.organisation(organisation);
            let asking =
                scenario.federation.ask(&format!("site-{organisation}"), organisation, land);
            let node = scenario.federation.admit(&asking);
            scenario.chefs.push(chef);
            scenario.nodes.push((node, asking.node));
        }

        let ids: Vec<NodeId> = scenario.nodes.iter().map(|(id, _)| *id).collect();
        scenario.federation.members(&[&[NodeId(1)], &ids], &[]);
        scenario.federation.members(&[&ids], &[]);

        for number in 0..3 {
            scenario.equip(number);
        }
        scenario
    }

    fn equip(&mut self, number: usize) {
        let (site, latitude, longitude) = PLACES[number];
        let (site, chef): (SiteName, Signer) = (name(site), self.chefs[number].clone());
        let facts = site_facts(latitude, longitude);
        self.federation.act(&chef, Command::SetSiteFacts { site: site.clone(), facts });
        let (cluster, agent): (ClusterName, Signer) =
            (name(&format!("c-{site}")), self.federation.ring.p256());
        let (spec, agent_key) = (cluster_spec(), agent.key.clone());
        self.federation
            .act(&chef, Command::ApplyCluster { name: cluster.clone(), site, spec, agent_key });
        self.agents.insert(cluster.clone(), agent.clone());
        let observation = observation(true, "");
        self.federation.act(&agent, Command::Observe { cluster: cluster.clone(), observation });
        let open = Command::OpenLease { cluster, generation: 1, refusal: None };
        self.federation.act(&self.node(0), open);
    }

    pub fn node(&self, number: usize) -> Signer {
        self.nodes[number].1.clone()
    }

    pub fn ada(&self) -> Signer {
        self.chefs[0].clone()
    }

    pub fn membership(&self) -> MembershipId {
        let id = self.federation.state.membership().1;
        MembershipId { term: id.term, node: id.node, index: id.index }
    }

    /// Returns a finding that voter `number` signed under this membership.
    pub fn signed(
        &self,
        finding: &VoterFinding,
        number: usize,
        membership: MembershipId,
    ) -> SignedFinding {
        let federation = &self.federation.state.federation().value;
        let (node, signer) = &self.nodes[number];
        let stated = Stated {
            federation: federation.id,
            federation_generation: federation.generation,
            finding: finding.clone(),
            membership,
            node: *node,
        };
        SignedFinding { node: *node, membership, signature: Der(signer.sign(&stated.message())) }
    }

    /// Returns the verdict of these voters under the membership in force.
    pub fn verdict(&self, finding: &VoterFinding, voters: &[usize]) -> Command {
        let statements =
            voters.iter().map(|voter| self.signed(finding, *voter, self.membership())).collect();
        Command::SubmitVerdict { finding: finding.clone(), statements, last_contact: None }
    }

    pub fn find(&mut self, finding: &VoterFinding) {
        let command = self.verdict(finding, &[0, 2]);
        self.federation.act(&self.node(0), command);
    }

    pub fn placement(&self, workload: &str) -> Placement {
        self.federation.state.placement(&name(workload)).unwrap().value.clone()
    }

    /// Returns the cluster, role and epoch of each copy.
    pub fn copies(&self, workload: &str) -> Vec<(String, CopyRole, u64)> {
        self.placement(workload)
            .copies
            .iter()
            .map(|c| (c.cluster.to_string(), c.role, c.epoch))
            .collect()
    }

    pub fn active(&self, workload: &str) -> Vec<PlacedCopy> {
        self.placement(workload)
            .copies
            .into_iter()
            .filter(|copy| copy.role == CopyRole::Active)
            .collect()
    }

    pub fn agent(&self, cluster: &str) -> Signer {
        self.agents[&name(cluster)].clone()
    }

    pub fn receipt(&mut self, workload: &str, cluster: &str, epoch: u64) -> Outcome {
        let agent = self.agent(cluster);
        let command = Command::Receipt { cluster: name(cluster), workload: name(workload), epoch };
        self.federation.try_to(&agent, command)
    }

    /// Applies a command that must be refused, as if a compromised leader had appended it. A
    /// replica restored from a snapshot must give the same answer and hashes. No workload may move.
    pub fn refused_everywhere(&mut self, author: &Signer, command: Command) -> Refusal {
        self.refused_with(author, command).0
    }

    /// As [`Self::refused_everywhere`], and also returns the alarm.
    pub fn refused_with(&mut self, author: &Signer, command: Command) -> (Refusal, Option<Alarm>) {
        let statement: Statement = self.federation.statement(author, command.clone());
        let bytes = entry(self.federation.clock, &signed(author, statement.to_payload()));
        let mut other = restored(&self.federation.state);
        let placements: Vec<_> = self.federation.state.placements().cloned().collect();
        let applied = self.federation.apply_bytes(&bytes);
        let theirs = other.apply(
            at(self.federation.index),
            LogEntry::Command(&bytes),
            &self.federation.verifier,
        );
        assert_eq!(applied, theirs);
        assert_eq!(self.federation.state.head(), other.head());
        assert_eq!(self.federation.state.recompute_hash(), self.federation.state.head().state);
        assert!(
            placements.iter().eq(self.federation.state.placements()),
            "a refused command changed a placement"
        );
        match applied.outcome {
            Some(Outcome::Refused(refusal)) => (refusal, applied.alarm),
            other => panic!("{command:?} was not refused: {other:?}"),
        }
    }
}

pub fn restored(state: &State) -> State {
    let mut restore = Restore::new();
    state.records().for_each(|record| restore.push(&record).unwrap());
    let restored = restore.finish().unwrap();
    assert_eq!(
        restored.inventory(),
        state.inventory(),
        "the inventory must follow from the tables"
    );
    restored
}

pub fn unreachable(site: &str, presence: u64) -> VoterFinding {
    VoterFinding::Unreachable { site: name(site), presence }
}

pub fn ended(cluster: &str, generation: u64) -> VoterFinding {
    VoterFinding::LeaseEnded { cluster: name(cluster), generation }
}

pub fn workload(text: &str) -> WorkloadName {
    name(text)
}
