//! The log of a federation with two sites, each with a cluster. Two organisations run workloads
//! there, and a third one is their customer.

use std::sync::Arc;

use verbund_agent_core::Question;
use verbund_api::wire::question_bytes;
use verbund_identity::{AskedBy, Directive, LoginRequest, Statement, log_end_message};
use verbund_keys::{AwsVerifier, Signer as _, csr_for_leaf};
use verbund_machine::{Entry, LogEntry, LogId, Membership, State};
use verbund_model::catalogue::{Order, OrderStep, SealedPart};
use verbund_model::resource::{
    Absence, AbsentNode, Action, ClusterSpec, Der, DirectiveAction, DirectiveSignature, LogEnd,
    Millis, Network, OrgRole, OrganisationKey, Recipient, Recovery, SignedDirective, SignedLogEnd,
    UserRole, Waiting, Workload,
};
use verbund_model::{
    Accepted, Algorithm, ClusterName, Command, Document, NodeId, Outcome, Refusal, WrittenResource,
};
use verbund_samples::{Person, Site};

use super::application::claim_of;
use super::name;
use crate::workload_query::authorise::authorise;

/// The name of the only workload, of its namespace and of its order.
pub const WORKLOAD: &str = "db";
/// The names of the sites, and of their clusters.
pub const SITES: [&str; 2] = ["nord", "sued"];
pub const DAY: Millis = 24 * 60 * 60 * 1000;
/// 2026-01-01T00:00:00Z.
const START: Millis = 1_767_225_600_000;
const FIRST_NODE: NodeId = NodeId(1);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Org {
    /// Runs the workload at first, and offers it as a service.
    Provider,
    Rival,
    Customer,
}

impl Org {
    pub fn name(self) -> &'static str {
        ["provider", "rival", "customer"][self as usize]
    }

    /// Returns the other organisation that runs workloads.
    pub fn other(self) -> Self {
        if self == Self::Provider { Self::Rival } else { Self::Provider }
    }
}

/// The author of a command.
#[derive(Clone, Copy, Debug)]
pub enum By {
    User(Org),
    Agent(usize),
    Coordinator,
    /// The operator of both sites.
    Platform,
    Node,
}

struct Keys {
    users: [Person; 3],
    agents: [Person; 2],
    coordinator: Person,
    platform: Person,
    node: Person,
}

#[derive(Clone)]
pub struct Log {
    pub state: State,
    pub clock: Millis,
    keys: Arc<Keys>,
}

impl Log {
    /// Founds a federation, and switches this log format on.
    pub fn found(format: u32) -> Self {
        let sites = SITES.map(|site| Site::new(site, "platform", START).unwrap());
        let person = || Person::new(Algorithm::P256).unwrap();
        let mut node = person();
        node.key = sites[0].node_key.clone();
        let keys = Keys {
            users: std::array::from_fn(|_| person()),
            agents: std::array::from_fn(|_| person()),
            coordinator: Person::new(Algorithm::P384).unwrap(),
            platform: person(),
            node,
        };

        let coordinators = vec![keys.coordinator.public()];
        let genesis = sites[0].genesis(START, coordinators, keys.platform.public()).unwrap();
        let state = State::from_genesis(&genesis.to_bytes()).unwrap();
        let mut log = Self { state, clock: START, keys: Arc::new(keys) };
        let membership = LogEntry::Membership { membership: &alone(FIRST_NODE), basis: 0 };
        log.state.apply(LogId { term: 1, node: 1, index: 0 }, membership, &AwsVerifier);

        for format in 2..=format {
            log.must(By::Coordinator, Command::Propose { action: Action::SwitchOn { format } });
        }
        log.bind(By::Platform, "platform", UserRole::Plattformbetreiber);
        log.admit(&sites[1]);
        (0..SITES.len()).for_each(|site| log.add_cluster(site));
        for org in [Org::Provider, Org::Rival, Org::Customer] {
            log.add_organisation(org);
        }
        log.publish();
        log
    }

    fn admit(&mut self, site: &Site) {
        let (invited, federation) = (Person::invited().unwrap(), self.state.federation().value.id);
        let invite = Command::Invite {
            key: invited.public(),
            site: site.domain.site.clone(),
            organisation: site.organisation.clone(),
            expires: self.clock + DAY,
        };
        self.must(By::Coordinator, invite);

        let request = site.ask(&federation, &invited.id()).unwrap();
        let Ok(Accepted::Waiting { subject, .. }) = self.append(&invited, (0, 0), request) else {
            panic!("the request for admission is refused")
        };
        self.must(By::Coordinator, Command::Approve { subject });
    }

    fn add_cluster(&mut self, number: usize) {
        let (site, cluster) = (|| name(SITES[number]), || name(SITES[number]));
        let facts = verbund_samples::site_facts(52_000_000, 9_000_000);
        self.must(By::Platform, Command::SetSiteFacts { site: site(), facts });

        let networks = [Network::Landesnetz].into();
        let spec = ClusterSpec { networks, ..verbund_samples::cluster_spec() };
        let agent_key = self.keys.agents[number].public();
        self.must(
            By::Platform,
            Command::ApplyCluster { name: cluster(), site: site(), spec, agent_key },
        );

        let mut observation = verbund_samples::observation(true, "");
        observation.kinds = super::agent::scopes().keys().cloned().collect();
        observation.storage_classes = ["slow", "fast"].map(str::to_owned).into();
        self.must(By::Agent(number), Command::Observe { cluster: cluster(), observation });
        self.must(
            By::Node,
            Command::OpenLease { cluster: cluster(), generation: 1, refusal: None },
        );
    }

    fn add_organisation(&mut self, org: Org) {
        let create = Command::CreateOrganisation {
            name: name(org.name()),
            display_name: org.name().to_owned(),
            roles: [OrgRole::Softwarebetreiber, OrgRole::CloudServiceKunde].into(),
            administrator: name("admin"),
            administrator_key: self.keys.users[org as usize].public(),
        };
        self.must(By::Coordinator, create);
        for role in [
            UserRole::Softwarebetreiber,
            UserRole::CloudServiceAnbieter,
            UserRole::CloudServiceKunde,
        ] {
            self.bind(By::User(org), org.name(), role);
        }

        let resource = WrittenResource::OrganisationKey(OrganisationKey {
            organisation: name(org.name()),
            key: Person::new(Algorithm::P384).unwrap().public(),
            holders: [].into(),
            former: Der(Vec::new()),
        });
        self.must(By::User(org), Command::Apply { resource });
    }

    fn bind(&mut self, by: By, organisation: &str, role: UserRole) {
        let (organisation, user) = (name(organisation), name("admin"));
        self.must(by, Command::BindRole { organisation, user, role, sites: [].into() });
    }

    fn publish(&mut self) {
        let publish = Command::ApplyCatalogueEntry {
            name: name("postgresql"),
            organisation: name(Org::Provider.name()),
            schema_version: 2,
            document: Document::from_value(&verbund_samples::offer()).unwrap(),
        };
        self.must(By::User(Org::Provider), publish);
    }

    pub fn workload(&self) -> Option<&Workload> {
        self.state.workload(&name(WORKLOAD)).map(|held| &held.value)
    }

    /// Returns the order, unless it has ended.
    pub fn order(&self) -> Option<&Order> {
        let order = self.state.order(&name(WORKLOAD)).map(|held| &held.value);
        order.filter(|order| !order.state.is_final())
    }

    /// Returns the organisation that had the workload last, and may still act.
    pub fn owner(&self) -> Org {
        let is_rivals = self.state.last_owner(&name(WORKLOAD)) == Some(&name(Org::Rival.name()));
        let last = if is_rivals { Org::Rival } else { Org::Provider };
        if self.is_excluded(last) { last.other() } else { last }
    }

    /// Returns true if a cluster has a copy whose manifests use a claim.
    pub fn wants(&self, cluster: usize, claim: &str) -> bool {
        let uses = |manifest: &Document| {
            let name = &manifest.to_value()["metadata"]["name"];
            name.as_str().is_some_and(|name| name == claim || claim_of(name) == claim)
        };
        let cluster = name(SITES[cluster]);
        let mut copies = self.state.desired(&cluster);
        copies.any(|(workload, _)| workload.value.spec.manifests.iter().any(uses))
    }

    /// Returns true if the workload starts only after a person has decided: a customer whose
    /// workload was deleted must consent again, and a copy that changes both mode and site fails over.
    pub fn awaits_person(&self) -> bool {
        let (state, workload) = (&self.state, name(WORKLOAD));
        let waiting = state.placement(&workload).and_then(|held| held.value.waiting.as_ref());
        waiting == Some(&Waiting::Person)
            || (self.order().is_some() && state.consent(&workload).is_none())
    }

    pub fn is_excluded(&self, org: Org) -> bool {
        self.state.is_excluded_organisation(&name(org.name()))
    }

    pub fn has_recovered(&self) -> bool {
        self.state.federation().value.generation > 0
    }

    /// Submits a command in its author's session, which it opens if necessary.
    pub fn submit(&mut self, by: By, command: Command) -> Result<Accepted, Refusal> {
        let keys = self.keys.clone();
        let author = match by {
            By::User(org) => &keys.users[org as usize],
            By::Agent(cluster) => &keys.agents[cluster],
            By::Coordinator => &keys.coordinator,
            By::Platform => &keys.platform,
            By::Node => &keys.node,
        };

        let last = self.state.last_session(&author.id());
        let number = last.map_or(0, |last| last.number);
        if let Some(highest) =
            last.filter(|last| self.clock < last.until).and_then(|last| last.highest)
        {
            return self.append(author, (number, highest + 1), command);
        }
        self.append(author, (number + 1, 0), Command::OpenSession {})?;
        self.append(author, (number + 1, 1), command)
    }

    #[track_caller]
    fn must(&mut self, by: By, command: Command) -> Accepted {
        self.submit(by, command).unwrap()
    }

    fn append(
        &mut self,
        author: &Person,
        session: (u64, u64),
        command: Command,
    ) -> Result<Accepted, Refusal> {
        self.clock += 10;
        let federation = &self.state.federation().value;
        let federation = (federation.id, federation.generation);
        let statement =
            Statement::new(federation, author.id(), session, self.clock + 60_000, command);

        let envelope = author.sign(&statement).unwrap().to_bytes();
        self.commit(LogEntry::Command(&Entry { stamp: self.clock, envelope }.to_bytes()))
    }

    fn commit(&mut self, entry: LogEntry<'_>) -> Result<Accepted, Refusal> {
        let last = self.state.applied();
        let next = LogId { index: last.index + 1, ..last };

        match self.state.apply(next, entry, &AwsVerifier).outcome.unwrap() {
            Outcome::Accepted(accepted) => Ok(accepted),
            Outcome::Refused(refusal) => Err(refusal),
        }
    }

    /// Takes a step of the order, as the party whose step it is.
    pub fn step(&mut self, step: OrderStep) -> Result<Accepted, Refusal> {
        let party = if step.is_customers() { Org::Customer } else { self.owner() };
        self.submit(By::User(party), Command::Order { name: name(WORKLOAD), step })
    }

    /// Returns a part of an order. The log cannot open it, so any bytes will do.
    pub fn sealed(&self) -> SealedPart {
        let recipients = [Org::Customer, self.owner()].map(|party| {
            let key = self.state.organisation_key(&name(party.name())).unwrap().value.key.clone();
            (name(party.name()), Recipient { key, sealed: Der(vec![7; 161]) })
        });
        SealedPart { ciphertext: Der(vec![7; 64]), recipients: recipients.into() }
    }

    /// Signs a user's question, and lets the daemon of a cluster's site check it.
    pub fn authorise(&self, org: Org, cluster: usize, question: &Question) -> Result<(), Refusal> {
        let (user, time) = (&self.keys.users[org as usize], self.clock);
        let (federation, key) = (self.state.federation().value.id, user.id());
        let body = data_encoding::BASE64.encode(&csr_for_leaf(&*user.key).unwrap());
        let csr = format!(
            "-----BEGIN CERTIFICATE REQUEST-----\n{body}\n-----END CERTIFICATE REQUEST-----\n"
        );

        let sign = |message: Vec<u8>| user.key.sign(&message).unwrap();
        let signature = sign(LoginRequest::message(&federation, &key, time, &csr));
        let login = LoginRequest { federation, key, time, csr, signature };
        let signature = sign(AskedBy::message(&federation, &key, time, &question_bytes(question)));

        let (site, cluster): (_, ClusterName) = (name(SITES[cluster]), name(SITES[cluster]));
        authorise(&self.state, &site, &cluster, question, &AskedBy { login, time, signature }, time)
    }

    /// Excludes the owner of the workload, and gives the workload to the other organisation.
    pub fn hand_over(&mut self) {
        let (from, to) = (self.owner(), self.owner().other());
        let order = self.state.exclude_organisation_order(&name(from.name()), "insolvent", 100);
        let directive = self.directive(order.unwrap());
        self.must(By::Node, Command::RecordDirective { directive });

        let action =
            Action::HandOverWorkload { workload: name(WORKLOAD), organisation: name(to.name()) };
        let Accepted::Waiting { subject, .. } =
            self.must(By::Coordinator, Command::Propose { action })
        else {
            panic!("a handover needs the consent of the new owner")
        };
        self.must(By::User(to), Command::TakeWorkload { proposal: subject });
    }

    /// Begins the next federation generation with the first node, whose log ends at `survivor`.
    pub fn recover(&mut self, survivor: State) {
        self.state = survivor;
        let (federation, last, head) =
            (&self.state.federation().value, self.state.applied(), self.state.head());
        let end = LogEnd {
            federation: federation.id,
            generation: federation.generation,
            site: name(SITES[0]),
            node: FIRST_NODE,
            term: last.term,
            leader: NodeId(last.node),
            index: last.index,
            chain: head.chain,
            state: head.state,
            at: self.clock,
        };

        let signature = Der(self.keys.node.key.sign(&log_end_message(&end)).unwrap());
        let absence = Absence::Destroyed;
        let recovery = Recovery {
            survivor: FIRST_NODE,
            ends: vec![SignedLogEnd { end, signature }],
            absent: vec![AbsentNode { node: NodeId(2), site: name(SITES[1]), absence, seen: None }],
            reason: "fire".to_owned(),
        };

        let membership = &alone(Recovery::founder(federation.generation));
        let directive = &self.directive(DirectiveAction::Recover(recovery));
        self.commit(LogEntry::Founding { membership, directive }).unwrap();
    }

    fn directive(&self, order: DirectiveAction) -> SignedDirective {
        let federation = &self.state.federation().value;
        let last = self.state.directives().map(|held| (held.value.number, held.value.hash)).max();
        let (number, predecessor) = last.unwrap_or((0, federation.id.0));
        let directive = Directive {
            v: 1,
            federation: federation.id,
            generation: federation.generation,
            number: number + 1,
            predecessor,
            coordinator_set_version: federation.coordinators.version,
            issued: self.clock,
            order,
            accept_quorum_loss: false,
        };

        let (payload, coordinator) = (directive.to_payload(), &self.keys.coordinator);
        let signature = Der(coordinator.key.sign(&Directive::message(&payload)).unwrap());
        let signatures = vec![DirectiveSignature { key: coordinator.id(), signature }];
        SignedDirective { payload: Der(payload), signatures }
    }
}

fn alone(node: NodeId) -> Membership {
    Membership { configs: vec![[node].into()], learners: [].into() }
}
