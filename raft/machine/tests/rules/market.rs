//! A scenario in which `b` offers a service and `kost` orders it.

use serde_json::Value;
use verbund_machine::{Entry, LogEntry};
use verbund_model::catalogue::{MonthlyStatement, Order, OrderState, OrderStep, SealedPart};
use verbund_model::resource::{
    ClusterSpec, CopyPhase, CopyReport, Der, FailoverAuthority, Millis, Mode, Network,
    OrganisationKey, Recipient, UserRole, WorkloadSpec,
};
use verbund_model::{Accepted, Command, Document, WrittenResource};

use crate::scenario::{Scenario, cluster_spec, spec};
use crate::support::build::{at, name};
use crate::support::keys::Signer;

pub const DAY: Millis = 24 * 60 * 60 * 1000;

pub struct Market {
    pub scenario: Scenario,
    pub customer: Signer,
    pub provider: Signer,
}

pub fn publish(entry: &str, document: &Value) -> Command {
    let document = Document::from_value(document).unwrap();
    Command::ApplyCatalogueEntry {
        name: name(entry),
        organisation: name("b"),
        schema_version: 2,
        document,
    }
}

pub fn order(step: OrderStep) -> Command {
    Command::Order { name: name("db"), step }
}

/// Returns a workload with 1 CPU and 10 GiB of storage that keeps the promises of the sample offer.
pub fn ordered_spec() -> WorkloadSpec {
    let mut wanted = spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None);
    wanted.requirements.networks = [Network::Landesnetz].into();
    wanted.requirements.amounts.storage_bytes = 10 << 30;
    wanted
}

pub fn workload(organisation: &str, customer: Option<&str>, spec: WorkloadSpec) -> Command {
    let (organisation, customer) = (name(organisation), customer.map(name));
    Command::ApplyWorkload {
        name: name("db"),
        organisation,
        customer,
        spec,
        expect: None,
        emergency: None,
    }
}

pub fn shared_workload(spec: WorkloadSpec) -> Command {
    Command::ApplyWorkload {
        name: name("portal"),
        organisation: name("b"),
        customer: None,
        spec,
        expect: None,
        emergency: None,
    }
}

impl Market {
    pub fn new() -> Self {
        Self::with_format(verbund_machine::FORMAT)
    }

    pub fn with_format(format: u32) -> Self {
        let mut scenario = Scenario::new();
        scenario.federation.switch_on(format);
        for (site, chef) in ["nord", "site-b", "site-c"].into_iter().zip(scenario.chefs.clone()) {
            let (cluster, spec) = (
                format!("c-{site}"),
                ClusterSpec { networks: [Network::Landesnetz].into(), ..cluster_spec() },
            );
            let agent_key = scenario.agent(&cluster).key;
            scenario.federation.act(
                &chef,
                Command::ApplyCluster { name: name(&cluster), site: name(site), spec, agent_key },
            );
        }
        Self::on(scenario)
    }

    /// Publishes the entry `postgresql`, and gives all organisations their keys.
    pub fn on(mut scenario: Scenario) -> Self {
        let (customer, provider) = (scenario.ada(), scenario.chefs[1].clone());
        scenario.federation.bind(&provider, "b", "chef", UserRole::Softwarebetreiber, &[]);
        let mut market = Self { scenario, customer, provider };
        (0..3).for_each(|number| market.new_key(number));
        market.provide(publish("postgresql", &verbund_samples::offer()));
        market
    }

    /// Returns a market with an active order of a service whose customers share the workload
    /// `portal`.
    pub fn sharing() -> Self {
        let (mut market, mut offer) = (Self::new(), verbund_samples::offer());
        offer["workload"] = "portal".into();
        market.provide(shared_workload(ordered_spec()));
        market.provide(publish("postgresql", &offer));
        market.step(market.placing("s", &[]));
        market.step(OrderStep::SetAccess { access: market.sealed(&["kost", "b"]) });
        market.step(OrderStep::Provided {});
        market
    }

    pub fn new_key(&mut self, number: usize) {
        let (organisation, key) =
            (name(["kost", "b", "c"][number]), self.scenario.federation.ring.p384().key);
        let resource = WrittenResource::OrganisationKey(OrganisationKey {
            organisation,
            key,
            holders: [].into(),
            former: Der(vec![]),
        });
        self.scenario
            .federation
            .act(&self.scenario.chefs[number].clone(), Command::Apply { resource });
    }

    /// The log cannot open a part, so any bytes will do.
    pub fn sealed(&self, parties: &[&str]) -> SealedPart {
        let key = |party: &str| {
            self.scenario.federation.state.organisation_key(&name(party)).unwrap().value.key.clone()
        };
        let recipients = parties
            .iter()
            .map(|party| (name(party), Recipient { key: key(party), sealed: Der(vec![7; 161]) }));
        SealedPart { ciphertext: Der(vec![7; 369]), recipients: recipients.collect() }
    }

    pub fn placing(&self, plan: &str, sites: &[&str]) -> OrderStep {
        let (entry, version, request) =
            (name("postgresql"), name("17.1"), self.sealed(&["kost", "b"]));
        OrderStep::Place {
            customer: name("kost"),
            entry,
            version,
            plan: name(plan),
            consent: sites.iter().map(|site| name(site)).collect(),
            request,
            offer: None,
        }
    }

    pub fn changing(&self, version: &str, plan: &str) -> OrderStep {
        OrderStep::Change {
            version: name(version),
            plan: name(plan),
            consent: [].into(),
            request: self.sealed(&["kost", "b"]),
            offer: None,
        }
    }

    pub fn author(&self, step: &OrderStep) -> Signer {
        if step.is_customers() { self.customer.clone() } else { self.provider.clone() }
    }

    /// Takes a step of the order `db`, as the party whose step it is.
    pub fn step(&mut self, step: OrderStep) -> Accepted {
        self.scenario.federation.act(&self.author(&step), order(step))
    }

    pub fn provide(&mut self, command: Command) -> Accepted {
        self.scenario.federation.act(&self.provider, command)
    }

    #[track_caller]
    pub fn refused(&mut self, author: &Signer, command: Command, part: &str) {
        let refusal = self.scenario.refused_everywhere(author, command).to_string();
        assert!(refusal.contains(part), "{refusal}");
    }

    #[track_caller]
    pub fn refused_step(&mut self, step: OrderStep, part: &str) {
        self.refused(&self.author(&step), order(step), part);
    }

    pub fn order(&self) -> Order {
        self.scenario.federation.state.order(&name("db")).unwrap().value.clone()
    }

    pub fn state(&self) -> OrderState {
        self.order().state
    }

    pub fn statement(&self, month: &str) -> MonthlyStatement {
        self.scenario.federation.state.statement(&(name("db"), name(month))).unwrap().value.clone()
    }

    /// Places an order of plan `s`, and applies its workload.
    pub fn begin(&mut self, sites: &[&str]) {
        self.step(self.placing("s", sites));
        self.step(OrderStep::SetAccess { access: self.sealed(&["kost", "b"]) });
        self.provide(workload("b", Some("kost"), ordered_spec()));
    }

    /// Makes an order active, with a workload that is ready.
    pub fn activate(&mut self, sites: &[&str]) {
        self.begin(sites);
        self.report(CopyPhase::Ready);
        self.step(OrderStep::Provided {});
    }

    pub fn cluster(&self) -> String {
        self.scenario.active("db")[0].cluster.to_string()
    }

    pub fn report(&mut self, phase: CopyPhase) {
        let copy = self.scenario.active("db").remove(0);
        let (agent, copies) = (
            self.scenario.agent(copy.cluster.as_str()),
            vec![CopyReport { workload: name("db"), epoch: copy.epoch, phase, lease_loss: None }],
        );
        self.scenario
            .federation
            .act(&agent, Command::ReportCopies { cluster: copy.cluster, copies });
    }

    pub fn delete_workload(&mut self) {
        self.provide(Command::DeleteWorkload { name: name("db") });
        let copies = self
            .scenario
            .federation
            .state
            .placement(&name("db"))
            .map(|held| held.value.copies.clone());
        for copy in copies.unwrap_or_default() {
            self.scenario.receipt("db", copy.cluster.as_str(), copy.epoch);
        }
    }

    /// Moves the clock, and does the work that has become due, as a node would.
    pub fn wait_until(&mut self, time: Millis) {
        self.keep_quorum_until(time);
        self.do_due_work();
    }

    /// Moves the clock, with an entry every two minutes while an order is measured. Unsigned
    /// entries are the quickest.
    pub fn keep_quorum_until(&mut self, time: Millis) {
        let f = &mut self.scenario.federation;
        if f.state.statements().any(|held| held.value.is_measuring()) {
            for stamp in (f.state.time()..time).step_by(120_000) {
                f.index += 1;
                let entry = Entry { stamp, envelope: Vec::new() }.to_bytes();
                f.state.apply(at(f.index), LogEntry::Command(&entry), &f.verifier);
            }
        }
        f.wait_until(time);
    }

    /// Submits what a leader would, and returns the number of commands.
    pub fn do_due_work(&mut self) -> usize {
        let mut commands = 0;
        while self.scenario.federation.state.has_month_to_close(self.scenario.federation.clock) {
            self.scenario.federation.act(&self.scenario.node(0), Command::CloseMonth {});
            commands += 1;
        }
        commands
    }

    pub fn wait(&mut self, millis: Millis) {
        self.wait_until(self.scenario.federation.clock + millis);
    }
}
