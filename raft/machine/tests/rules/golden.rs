//! Golden bytes. Every later version must read the bytes of a released version, and give the same
//! answers.
//!
//! After an intended change before the first release, run `VERBUND_BLESS=1 cargo test -p
//! verbund-machine --test rules golden`.

use std::path::PathBuf;

use data_encoding::HEXLOWER;
use verbund_identity::{
    Authentication, Directive, Envelope, PureVerifier, appointment_binding, authority_binding,
    sha256,
};
use verbund_lease::Statement as Stated;
use verbund_machine::{AuditRecord, Entry, LogEntry, LogId, Membership, Restore, State};
use verbund_model::local::Weekday;
use verbund_model::resource::{
    Action, AdmissionRequest, AuthorityStep, ChangeKind, Coordinates, CoordinatorSet, Der,
    DirectiveAction, DirectiveSignature, ExcludedSite, FailoverAuthority, FenceLevel, Freeze,
    Maintenance, MembershipId, Millis, Mode, Operator, Recipient, ReportedFinding, Sealed,
    SignedDirective, SignedFinding, SiteFacts, SiteSignature, UserRole, Voucher, Waiting, Window,
    WorkloadSpec,
};
use verbund_model::{Command, Hash, NodeId, Outcome};

use crate::scenario::{apply, cluster_spec, ended, observation, spec};
use crate::support::build::{
    Ca, Founders, START, Statements, batch, ca_params, document, name, proofs, signed,
};
use crate::support::keys::Signer;

pub fn golden(file: &str, lines: &[Vec<u8>]) {
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/golden").join(file);
    let found: String = lines.iter().map(|line| format!("{}\n", HEXLOWER.encode(line))).collect();
    if std::env::var_os("VERBUND_BLESS").is_some() {
        std::fs::write(&path, &found).unwrap();
    }
    let wanted = std::fs::read_to_string(&path).unwrap();
    for (number, (found, wanted)) in found.lines().zip(wanted.lines()).enumerate() {
        assert_eq!(found, wanted, "{file}, line {}", number + 1);
    }
    assert_eq!(found, wanted, "{file}");
}

pub fn founders() -> Founders {
    let root = Ca::root("root nord", Signer::real384(10));
    Founders {
        coordinators: vec![Signer::real384(1), Signer::real384(2), Signer::real384(3)],
        administrator: Signer::real256(1),
        node: Signer::real256(2),
        issuing: root.below("issuing nord", Signer::real384(11)),
        root,
        sealing: Signer::real384(12),
    }
}

/// A small log with members, a term, a session, changes, refusals, a batch, reserved variants, a
/// cluster whose agent starts, and an unreadable entry.
fn log(federation: verbund_model::FederationId) -> Vec<Vec<u8>> {
    let (author, coordinator) = (Signer::real256(1), Signer::real384(1));
    let say = Statements { federation };
    let at = START + 5000;
    let opening = |signer: &Signer| {
        signed(signer, say.statement(&signer.id, 1, 0, at, Command::OpenSession {}).to_payload())
    };

    let bind = Command::BindRole {
        organisation: name("kost"),
        user: name("ada"),
        role: UserRole::CloudServiceAnbieter,
        sites: [].into(),
    };
    let apply = |number: u32| Command::ApplyCatalogueEntry {
        name: name(&format!("dienst-{number}")),
        organisation: name("kost"),
        schema_version: number,
        document: document(r#"{"z":0.1,"a":[1,{"y":null,"b":"Wärme"}]}"#),
    };
    let said = |sequence, command| say.statement(&author.id, 1, sequence, at, command).to_payload();
    let ordinary = signed(&author, said(2, apply(1)));
    let mut sealed = say.statement(&author.id, 1, 9, at, apply(9));
    sealed.sealed.push("AAAA".to_owned());
    let organisation = Command::CreateOrganisation {
        name: name("amt"),
        display_name: "Amt".to_owned(),
        roles: [verbund_model::resource::OrgRole::Plattformbetreiber].into(),
        administrator: name("chef"),
        administrator_key: Signer::real256(3).key,
    };
    let creation = say.statement(&coordinator.id, 1, 1, at, organisation).to_payload();

    let mut envelopes = vec![
        opening(&author),
        opening(&coordinator),
        signed(&author, said(1, bind)),
        ordinary.clone(),
        ordinary.clone(),
        signed(&author, said(3, Command::DeleteCatalogueEntry { name: name("nichts") })),
        signed(&coordinator, creation),
        Envelope {
            authentication: Authentication::Passkey { assertion: vec![1, 2] },
            ..ordinary.clone()
        },
        Envelope {
            authentication: Authentication::Gateway {
                signature: vec![3],
                on_behalf_of: "jemand".to_owned(),
            },
            ..ordinary
        },
        signed(&author, sealed.to_payload()),
    ];
    envelopes.extend(batch(&author, &[said(4, apply(2)), said(5, apply(3)), said(6, apply(1))]));

    let agent = Signer::real256(4);
    let platform = Command::BindRole {
        organisation: name("kost"),
        user: name("ada"),
        role: UserRole::Plattformbetreiber,
        sites: [].into(),
    };
    let cluster = Command::ApplyCluster {
        name: name("nord-a"),
        site: name("nord"),
        spec: cluster_spec(),
        agent_key: agent.key.clone(),
    };
    let start =
        say.statement(&agent.id, 1, 1, at, Command::RegisterStart { cluster: name("nord-a") });
    envelopes.push(signed(&author, said(10, platform)));
    envelopes.push(signed(&author, said(11, cluster)));
    envelopes.push(opening(&agent));
    envelopes.push(signed(&agent, start.to_payload()));

    let entry = |(envelope, stamp): (&Envelope, u64)| {
        Entry { stamp: at + stamp, envelope: envelope.to_bytes() }.to_bytes()
    };
    let mut entries: Vec<Vec<u8>> = envelopes.iter().zip(1..).map(entry).collect();
    entries.push(b"not an entry".to_vec());
    entries
}

/// Invitations, requests, approvals, a refusal, and an approval that comes too late.
fn admissions(federation: verbund_model::FederationId) -> Vec<Vec<u8>> {
    let coordinators = [Signer::real384(1), Signer::real384(2)];
    let say = Statements { federation };
    let at = START + 5000;
    let by = |who: usize, sequence, command| {
        let signer = &coordinators[who];
        signed(signer, say.statement(&signer.id, 1, sequence, at, command).to_payload())
    };

    let asks = |invitation: &Signer, number: u8, site: &str| {
        let root = Ca::root(&format!("root {site}"), Signer::real384(20 + number));
        let issuing = root.below(&format!("issuing {site}"), Signer::real384(30 + number));
        let node = Signer::real256(40 + number);
        let request = AdmissionRequest {
            site: name(site),
            organisation: name("kost"),
            land: name("DE-BE"),
            anchors: vec![root.der],
            issuing_certificate: issuing.der,
            sealing_key: Signer::real384(50 + number).key,
            node_key: node.key.clone(),
            addresses: vec![name("localhost:7100")],
        };
        let proofs = proofs(&federation, &invitation.id, &request, &node, &issuing.signer);
        let command = Command::RequestAdmission { request, proofs };
        signed(invitation, say.statement(&invitation.id, 0, 0, at, command).to_payload())
    };

    let keys = [Signer::real256(21), Signer::real256(22)];
    let invite = |key: &Signer, site: &str| Command::Invite {
        key: key.key.clone(),
        site: name(site),
        organisation: name("kost"),
        expires: at + 3_600_000,
    };
    let (west, ost) = (asks(&keys[0], 1, "west"), asks(&keys[1], 2, "ost"));
    let refuse = |request| Command::RefuseAdmission {
        request,
        reason: "Fingerabdruck\npasst nicht: „ab“".to_owned(),
    };

    let envelopes = [
        by(0, 0, Command::OpenSession {}),
        by(1, 0, Command::OpenSession {}),
        by(0, 1, invite(&keys[0], "west")),
        by(0, 2, invite(&keys[1], "ost")),
        west.clone(),
        ost.clone(),
        by(0, 3, Command::Approve { subject: west.payload_hash() }),
        by(1, 1, refuse(west.payload_hash())),
        by(1, 2, Command::Approve { subject: west.payload_hash() }),
        by(0, 4, Command::Approve { subject: ost.payload_hash() }),
        by(1, 3, Command::Approve { subject: ost.payload_hash() }),
        by(0, 5, refuse(ost.payload_hash())),
    ];

    let entry = |(envelope, stamp): (&Envelope, u64)| {
        Entry { stamp: at + stamp, envelope: envelope.to_bytes() }.to_bytes()
    };
    envelopes.iter().zip(1..).map(entry).collect()
}

/// Windows and freezes, a move that they forbid, and an urgent move with its review. One incident
/// is closed, and one awaits a decision.
fn decisions(federation: verbund_model::FederationId) -> Vec<Vec<u8>> {
    let (ada, node) = (Signer::real256(1), Signer::real256(2));
    let agents = [("nord-a", Signer::real256(60)), ("nord-b", Signer::real256(61))];
    let say = Statements { federation };
    let at = START + 5000;
    let mut envelopes: Vec<Envelope> = Vec::new();

    // Each author has one session, and numbers its statements by their place in the log.
    let mut push = |signer: &Signer, command: Command| {
        let sequence =
            if command == (Command::OpenSession {}) { 0 } else { envelopes.len() as u64 };
        let statement = say.statement(&signer.id, 1, sequence, at, command);
        envelopes.push(signed(signer, statement.to_payload()));
        // The membership and the blank entry come before these entries.
        envelopes.len() as u64 + 1
    };

    for signer in [&ada, &node] {
        push(signer, Command::OpenSession {});
    }
    for role in [UserRole::Plattformbetreiber, UserRole::Softwarebetreiber] {
        push(
            &ada,
            Command::BindRole {
                organisation: name("kost"),
                user: name("ada"),
                role,
                sites: [].into(),
            },
        );
    }
    let facts = SiteFacts {
        coordinates: Coordinates { latitude: 52_375_892, longitude: 9_732_010 },
        country: "DE".to_owned(),
        operator: Operator::Public,
        fallback: true,
    };
    push(&ada, Command::SetSiteFacts { site: name("nord"), facts });

    let observe = |cluster: &str, impairment: &str| Command::Observe {
        cluster: name(cluster),
        observation: observation(true, impairment),
    };
    let add = |push: &mut dyn FnMut(&Signer, Command) -> u64, (cluster, agent): &(&str, Signer)| {
        let (spec, agent_key) = (cluster_spec(), agent.key.clone());
        push(
            &ada,
            Command::ApplyCluster { name: name(cluster), site: name("nord"), spec, agent_key },
        );
        push(agent, Command::OpenSession {});
        push(agent, observe(cluster, ""));
        push(&node, Command::OpenLease { cluster: name(cluster), generation: 1, refusal: None });
    };
    add(&mut push, &agents[0]);

    let night = Window {
        days: [Weekday::Sat].into(),
        from: "22:00".parse().unwrap(),
        to: "04:00".parse().unwrap(),
    };
    let wanted = WorkloadSpec {
        rpo: 30,
        maintenance: Maintenance { windows: vec![night.clone()], freezes: vec![] },
        ..spec(Mode::Exclusive { fence: FenceLevel::Guard }, FailoverAuthority::Ask, None)
    };
    push(&ada, apply("w", wanted));
    add(&mut push, &agents[1]);

    push(
        &ada,
        Command::SetSiteMaintenance {
            site: name("nord"),
            maintenance: Maintenance { windows: vec![night], freezes: vec![] },
        },
    );
    let freeze = Freeze {
        from: "2025-12-18".parse().unwrap(),
        to: "2026-01-06".parse().unwrap(),
        reason: "Jahreswechsel".to_owned(),
    };
    push(
        &ada,
        Command::SetOrganisationMaintenance {
            organisation: name("kost"),
            maintenance: Maintenance { windows: vec![], freezes: vec![freeze] },
        },
    );

    let relocate = |emergency: Option<&str>| Command::Relocate {
        workload: name("w"),
        to: name("nord-b"),
        emergency: emergency.map(str::to_owned),
    };
    push(&ada, relocate(None));
    let change = push(&ada, relocate(Some("Der Strom wird abgeschaltet")));
    push(&agents[0].1, Command::Receipt { cluster: name("nord-a"), workload: name("w"), epoch: 1 });
    let change = name(&format!("chg-{change}-w"));
    push(
        &ada,
        Command::CloseChange { name: change, review: "Der Plan war nicht abgestimmt.".to_owned() },
    );

    let incident = push(&agents[1].1, observe("nord-b", "kein Speicher"));
    push(&ada, Command::CloseIncident { name: name(&format!("inc-{incident}-1-w")) });

    let (membership, finding) = (MembershipId { term: 3, node: 1, index: 0 }, ended("nord-b", 1));
    let stated = Stated {
        federation,
        federation_generation: 0,
        finding: finding.clone(),
        membership,
        node: NodeId(1),
    };
    let signature = Der(node.sign(&stated.message()));
    push(
        &node,
        Command::SubmitVerdict {
            finding,
            statements: vec![SignedFinding { node: NodeId(1), membership, signature }],
            last_contact: None,
        },
    );

    let recipient = Recipient { key: Signer::real384(12).key, sealed: Der(vec![7; 145]) };
    let recipients = std::collections::BTreeMap::from([(name("nord"), recipient)]);
    let secret = |secret: &str, revision, same_values| Command::ApplySecret {
        workload: name("w"),
        name: name(secret),
        sealed: Sealed {
            revision,
            keys: ["PASSWORT".to_owned(), "tls.key".to_owned()].into(),
            ciphertext: Der(vec![8; 284]),
            recipients: recipients.clone(),
        },
        same_values,
        delegated: true,
    };
    push(&ada, secret("db", 1, false));
    push(&ada, secret("db", 2, true));
    push(&ada, secret("db", 2, false));
    push(&ada, secret("mail", 1, false));
    let (site, workload, secret, to) = (name("nord"), name("w"), name("db"), recipients.clone());
    push(&ada, Command::ResealSecret { site, workload, name: secret, revision: 2, recipients: to });
    push(&ada, Command::DeleteSecret { workload: name("w"), name: name("mail") });

    let summary = "Ein Zugang steht offen".to_owned();
    let details = Sealed {
        revision: 1,
        keys: ["bericht".to_owned()].into(),
        ciphertext: Der(vec![9; 284]),
        recipients,
    };
    let finding = |finding: &str, sealed| Command::ReportFinding {
        finding: ReportedFinding {
            name: name(finding),
            site: name("nord"),
            summary: summary.clone(),
            sealed,
        },
    };
    push(&ada, finding("zugang", Some(details)));
    push(&ada, finding("protokoll", None));
    push(&ada, Command::DeleteFinding { name: name("protokoll") });

    let entry = |(envelope, stamp): (&Envelope, u64)| {
        Entry { stamp: at + stamp, envelope: envelope.to_bytes() }.to_bytes()
    };
    envelopes.iter().zip(1..).map(entry).collect()
}

/// Suspension, a directive of two coordinators, the same directive again, one with too few
/// signatures, a command of an excluded node, and a second directive with the same number.
fn exclusions(federation: verbund_model::FederationId) -> Vec<Vec<u8>> {
    let coordinators = [Signer::real384(1), Signer::real384(2)];
    let say = Statements { federation };
    let at = START + 5000;
    let by = |who: usize, sequence, command| {
        let signer = &coordinators[who];
        signed(signer, say.statement(&signer.id, 1, sequence, at, command).to_payload())
    };

    let invitation = Signer::real256(21);
    let root = Ca::root("root west", Signer::real384(21));
    let issuing = root.below("issuing west", Signer::real384(31));
    let node = Signer::real256(41);
    let request = AdmissionRequest {
        site: name("west"),
        organisation: name("kost"),
        land: name("DE-BE"),
        anchors: vec![root.der.clone()],
        issuing_certificate: issuing.der.clone(),
        sealing_key: Signer::real384(51).key,
        node_key: node.key.clone(),
        addresses: vec![],
    };
    let with = proofs(&federation, &invitation.id, &request, &node, &issuing.signer);
    let ask = Command::RequestAdmission { request, proofs: with };
    let asking = signed(&invitation, say.statement(&invitation.id, 0, 0, at, ask).to_payload());
    let invite = Command::Invite {
        key: invitation.key.clone(),
        site: name("west"),
        organisation: name("kost"),
        expires: at + 3_600_000,
    };

    let directive = |order, signers: &[Signer]| {
        let directive = Directive {
            v: 1,
            federation,
            generation: 0,
            number: 1,
            predecessor: federation.0,
            coordinator_set_version: 1,
            issued: at,
            order,
            accept_quorum_loss: false,
        };
        let payload = directive.to_payload();
        let message = Directive::message(&payload);
        let sign = |signer: &Signer| DirectiveSignature {
            key: signer.id,
            signature: Der(signer.sign(&message)),
        };
        let signatures = signers.iter().map(sign).collect();
        Command::RecordDirective {
            directive: SignedDirective { payload: Der(payload), signatures },
        }
    };

    let west = || DirectiveAction::ExcludeSite {
        site: name("west"),
        nodes: [NodeId(2)].into(),
        keys: [root.signer.id, issuing.signer.id, node.id].into(),
        reason: "Schlüssel „west“ entwendet".to_owned(),
    };
    let ghost = DirectiveAction::ExcludeOrganisation {
        organisation: name("geist"),
        below: [name("geist-sub")].into(),
        sites: vec![ExcludedSite { site: name("spuk"), nodes: [].into(), keys: [].into() }],
        keys: [Signer::real256(60).id].into(),
        reason: "nie dagewesen".to_owned(),
    };
    let nodes = |sequence, command| {
        signed(&node, say.statement(&node.id, 1, sequence, at, command).to_payload())
    };

    let envelopes = [
        by(0, 0, Command::OpenSession {}),
        by(1, 0, Command::OpenSession {}),
        by(0, 1, invite),
        asking.clone(),
        by(0, 2, Command::Approve { subject: asking.payload_hash() }),
        by(1, 1, Command::Approve { subject: asking.payload_hash() }),
        nodes(0, Command::OpenSession {}),
        by(0, 3, Command::SuspendSite { name: name("west") }),
        by(1, 2, Command::ResumeSite { name: name("west") }),
        by(0, 4, directive(west(), &coordinators[..1])),
        by(0, 5, directive(west(), &coordinators)),
        by(1, 3, directive(west(), &coordinators)),
        nodes(1, Command::Replan { workload: name("nichts") }),
        by(1, 4, directive(ghost, &coordinators)),
        by(1, 5, Command::ResumeSite { name: name("west") }),
    ];

    let entry = |(envelope, stamp): (&Envelope, u64)| {
        Entry { stamp: at + stamp, envelope: envelope.to_bytes() }.to_bytes()
    };
    envelopes.iter().zip(1..).map(entry).collect()
}

/// One coordinator's key is used, and the others lapse. A site appoints new coordinators: it
/// withdraws the first set, and the second one takes office. Long after that, a key is removed from
/// the set.
fn appointments(federation: verbund_model::FederationId) -> Vec<Vec<u8>> {
    const DAY: u64 = 24 * 3_600_000;
    let coordinators = [Signer::real384(1), Signer::real384(2)];
    let (ada, node, root) = (Signer::real256(1), Signer::real256(2), Signer::real384(10));
    let say = Statements { federation };
    let mut entries = Vec::new();

    let mut push = |at: u64, session, signer: &Signer, command: Command| {
        let sequence = if command == (Command::OpenSession {}) { 0 } else { entries.len() as u64 };
        let statement = say.statement(&signer.id, session, sequence, at, command);
        let envelope = signed(signer, statement.to_payload()).to_bytes();
        entries.push(Entry { stamp: at, envelope }.to_bytes());
    };
    let set = |first: u8| CoordinatorSet {
        version: 2,
        keys: (first..first + 3).map(|number| Signer::real384(number).key).collect(),
        threshold: 2,
    };
    let appoint = |set: &CoordinatorSet| {
        let signature = Der(root.sign(&appointment_binding(&federation, 0, set)));
        let signatures = vec![SiteSignature { site: name("nord"), signature }];
        Command::AppointCoordinators { coordinators: set.clone(), signatures }
    };
    let hash = |set: &CoordinatorSet| sha256(&appointment_binding(&federation, 0, set));

    let begun = START + 5000;
    push(begun, 1, &coordinators[0], Command::OpenSession {});
    push(begun, 1, &coordinators[0], Command::ProveCoordinator {});

    let late = START + 365 * DAY;
    for signer in [&coordinators[1], &ada, &node] {
        push(late, 1, signer, Command::OpenSession {});
    }
    push(late, 1, &coordinators[1], Command::ProveCoordinator {});
    let role = UserRole::Plattformbetreiber;
    push(
        late,
        1,
        &ada,
        Command::BindRole { organisation: name("kost"), user: name("ada"), role, sites: [].into() },
    );
    let (first, second) = (set(40), set(50));
    push(late, 1, &ada, appoint(&first));
    push(late, 1, &coordinators[1], Command::ObjectToAppointment { appointment: hash(&first) });
    push(
        late,
        1,
        &ada,
        Command::WithdrawAppointment { site: name("nord"), appointment: hash(&first) },
    );
    push(late, 1, &ada, appoint(&first));
    push(late, 1, &ada, appoint(&second));
    push(late, 1, &node, Command::InstallCoordinators { appointment: hash(&second) });

    let over = late + 7 * DAY;
    push(over, 2, &node, Command::OpenSession {});
    push(over, 2, &node, Command::InstallCoordinators { appointment: hash(&second) });

    let gone = over + (365 + 180) * DAY;
    push(gone, 3, &node, Command::OpenSession {});
    push(gone, 3, &node, Command::RetireCoordinator { key: Signer::real384(50).id });
    entries
}

/// A new root replaces a site's old root. It is approved and trusted, a CA below it issues
/// certificates, and the old root is dropped.
fn anchors(federation: verbund_model::FederationId) -> Vec<Vec<u8>> {
    let (ada, node) = (Signer::real256(1), Signer::real256(2));
    let coordinators = [Signer::real384(1), Signer::real384(2)];
    let say = Statements { federation };
    let at = START + 5000;
    let mut envelopes: Vec<Envelope> = Vec::new();

    let mut push = |signer: &Signer, command: Command| {
        let sequence =
            if command == (Command::OpenSession {}) { 0 } else { envelopes.len() as u64 };
        let envelope =
            signed(signer, say.statement(&signer.id, 1, sequence, at, command).to_payload());
        envelopes.push(envelope.clone());
        envelope.payload_hash()
    };

    for signer in [&ada, &node, &coordinators[0], &coordinators[1]] {
        push(signer, Command::OpenSession {});
    }
    let role = UserRole::Plattformbetreiber;
    push(
        &ada,
        Command::BindRole { organisation: name("kost"), user: name("ada"), role, sites: [].into() },
    );

    let old = founders();
    let next = Ca::root("root nord 2", Signer::real384(70));
    let link = old.root.issue(ca_params("root nord 2", Some(1), 2039), next.signer.clone()).der;
    let (certificate, voucher) = (next.der.clone(), Voucher::Root { link });
    let action = Action::ReplaceAnchor { site: name("nord"), certificate, voucher };
    let subject = push(&coordinators[0], Command::Propose { action });
    push(&coordinators[1], Command::Approve { subject });

    let issuing = next.below("issuing nord 2", Signer::real384(71));
    let binding = authority_binding(&federation, &name("nord"), &issuing.der);
    let prepare = AuthorityStep::Prepare {
        certificate: issuing.der.clone(),
        proof: Der(issuing.signer.sign(&binding)),
    };
    let (new, former) = (issuing.signer.id, old.issuing.signer.id);
    let mut rotate = |step| push(&ada, Command::RotateAuthority { site: name("nord"), step });
    rotate(prepare);
    rotate(AuthorityStep::Activate { key: new });
    push(&node, Command::ConfirmAnchor { site: name("nord"), anchor: next.signer.id });
    let mut rotate = |step| push(&ada, Command::RotateAuthority { site: name("nord"), step });
    rotate(AuthorityStep::Activate { key: new });
    rotate(AuthorityStep::Taint { key: former });
    rotate(AuthorityStep::Revoke { key: former });
    rotate(AuthorityStep::DropRoot { key: old.root.signer.id });

    let entry = |(envelope, stamp): (&Envelope, u64)| {
        Entry { stamp: at + stamp, envelope: envelope.to_bytes() }.to_bytes()
    };
    envelopes.iter().zip(1..).map(entry).collect()
}

/// The stamp of the first entry of a [`WrittenLog`]. The validity of its statements is counted from
/// here.
pub const WRITTEN: Millis = START + 5000;

/// A log that is written entry by entry, with one session for each author.
pub struct WrittenLog {
    say: Statements,
    pub entries: Vec<Vec<u8>>,
}

impl WrittenLog {
    pub fn new(federation: verbund_model::FederationId) -> Self {
        Self { say: Statements { federation }, entries: Vec::new() }
    }

    /// Appends a command. Returns the hash with which others can approve it.
    pub fn push(&mut self, signer: &Signer, command: Command) -> Hash {
        let number = self.entries.len() as u64;
        let sequence = if command == (Command::OpenSession {}) { 0 } else { number };
        let statement = self.say.statement(&signer.id, 1, sequence, WRITTEN, command);
        let envelope = signed(signer, statement.to_payload());
        self.entries
            .push(Entry { stamp: WRITTEN + number, envelope: envelope.to_bytes() }.to_bytes());
        envelope.payload_hash()
    }
}

/// Applies a log, and compares all results with the golden files of this prefix. Returns the
/// outcomes and the state.
pub fn apply_golden(
    prefix: &str,
    log: impl FnOnce(verbund_model::FederationId) -> Vec<Vec<u8>>,
) -> (Vec<Option<Outcome>>, State) {
    let genesis = founders().genesis(2).to_bytes();
    let mut state = State::from_genesis(&genesis).unwrap();
    let entries = log(state.federation().value.id);

    let mut heads = vec![head(&state)];
    let (mut records, mut outcomes) = (Vec::new(), Vec::new());
    let mut apply = |state: &mut State, index, entry: LogEntry<'_>| {
        let applied = state.apply(LogId { term: 3, node: 1, index }, entry, &PureVerifier);
        let bytes = applied.record.to_bytes();
        assert_eq!(AuditRecord::from_bytes(&bytes), Ok(applied.record.clone()));
        records.push(bytes);
        heads.push(head(state));
        outcomes.push(applied.outcome);
    };

    let membership = Membership { configs: vec![[NodeId(1)].into()], learners: [].into() };
    apply(&mut state, 0, LogEntry::Membership { membership: &membership, basis: 0 });
    apply(&mut state, 1, LogEntry::Blank);
    for (bytes, index) in entries.iter().zip(2..) {
        apply(&mut state, index, LogEntry::Command(bytes));
    }

    let snapshot: Vec<Vec<u8>> = state.records().collect();
    golden("genesis.hex", &[genesis]);
    golden(&format!("{prefix}entries.hex"), &entries);
    golden(&format!("{prefix}records.hex"), &records);
    golden(&format!("{prefix}heads.hex"), &heads);
    golden(&format!("{prefix}snapshot.hex"), &snapshot);

    let mut restore = Restore::new();
    snapshot.iter().for_each(|record| restore.push(record).unwrap());
    assert_eq!(restore.finish().unwrap().head(), state.head());
    (outcomes, state)
}

#[test]
fn entry_record_and_snapshot_bytes_are_unchanged() {
    let (outcomes, state) = apply_golden("", log);
    let started = state.cluster(&name("nord-a")).map(|cluster| cluster.value.incarnation);
    // The membership and the blank entry come before the log's own entries. The last of these is
    // unreadable.
    assert_eq!(
        started,
        Some(outcomes.len() as u64 - 2),
        "the last but one entry registered the agent's start"
    );
}

#[test]
fn admission_bytes_are_unchanged() {
    let (outcomes, _) = apply_golden("admission-", admissions);
    let refused: Vec<bool> =
        outcomes[2..].iter().map(|outcome| matches!(outcome, Some(Outcome::Refused(_)))).collect();
    let late = [false, false, false, false, false, false, false, false, true, false, false, true];
    assert_eq!(refused, late, "{outcomes:?}");
}

#[test]
fn decision_bytes_are_unchanged() {
    let (outcomes, state) = apply_golden("decision-", decisions);
    let refused: Vec<_> = outcomes[2..]
        .iter()
        .filter_map(|outcome| match outcome {
            Some(Outcome::Refused(refusal)) => Some(refusal.name()),
            _ => None,
        })
        .collect();
    // The other refusal concerns a revision of a secret that already exists.
    assert_eq!(refused, ["not-now", "invalid"], "{outcomes:?}");
    let placement = &state.placement(&name("w")).unwrap().value;
    assert_eq!(placement.waiting, Some(Waiting::Person));
    let change = &state.change(&placement.change).unwrap().value;
    assert!(
        change.kind == ChangeKind::Emergency && change.closed && !change.review.is_empty(),
        "{change:?}"
    );
    let incidents: Vec<_> =
        state.incidents().map(|held| (held.value.resolved, held.value.awaits.is_some())).collect();
    assert_eq!(incidents, [(true, false), (false, true)]);
}

#[test]
fn exclusion_bytes_are_unchanged() {
    let (outcomes, state) = apply_golden("exclusion-", exclusions);
    let refused: Vec<&str> = outcomes[2..]
        .iter()
        .map(|outcome| match outcome {
            Some(Outcome::Refused(refusal)) => refusal.name(),
            _ => "",
        })
        .collect();
    let wanted = [
        "",
        "",
        "",
        "",
        "",
        "",
        "",
        "",
        "",
        "bad-directive",
        "",
        "",
        "key-revoked",
        "",
        "excluded",
    ];
    assert_eq!(refused, wanted, "{outcomes:?}");
    assert!(state.directives().any(|directive| directive.value.beside.is_some()));
}

#[test]
fn appointment_bytes_are_unchanged() {
    let (outcomes, state) = apply_golden("appointment-", appointments);
    let refused: Vec<&str> = outcomes[2..]
        .iter()
        .map(|outcome| match outcome {
            Some(Outcome::Refused(refusal)) => refusal.name(),
            _ => "",
        })
        .collect();
    let wanted = [
        "",
        "",
        "",
        "",
        "",
        "key-lapsed",
        "",
        "",
        "",
        "",
        "conflict",
        "",
        "conflict",
        "",
        "",
        "",
        "",
    ];
    assert_eq!(refused, wanted, "{outcomes:?}");
    let set = &state.federation().value.coordinators;
    assert_eq!((set.version, set.keys.len(), set.threshold), (3, 2, 2));
}

#[test]
fn anchor_replacement_bytes_are_unchanged() {
    let (outcomes, state) = apply_golden("anchor-", anchors);
    let refused =
        outcomes[2..].iter().filter(|outcome| matches!(outcome, Some(Outcome::Refused(_)))).count();
    // The CA was activated before the node trusted the root above it.
    assert_eq!(refused, 1, "{outcomes:?}");
    let site = &state.site(&name("nord")).unwrap().value;
    assert_eq!((site.anchors.len(), site.retired.len(), &site.succession), (1, 2, &None));
}

pub fn head(state: &State) -> Vec<u8> {
    let head = state.head();
    [head.index.to_be_bytes().as_slice(), &head.chain.0, &head.state.0].concat()
}

/// The audit log can be verified from the records alone.
#[test]
fn golden_records_lead_to_the_golden_heads() {
    let read = |file: &str| -> Vec<Vec<u8>> {
        let path = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/golden").join(file);
        let text = std::fs::read_to_string(path).unwrap();
        text.lines().map(|line| HEXLOWER.decode(line.as_bytes()).unwrap()).collect()
    };

    let (heads, genesis) = (read("heads.hex"), read("genesis.hex"));
    let mut chain = verbund_machine::chain_start(&genesis[0]);
    assert_eq!(heads[0][8..40], chain.0);

    let records = read("records.hex");
    assert!(records.len() > 15);
    for (record, head) in records.iter().zip(&heads[1..]) {
        chain = AuditRecord::from_bytes(record).unwrap().chain(&chain);
        assert_eq!(head[8..40], chain.0);
    }

    // A changed record leads to another head.
    let mut changed = AuditRecord::from_bytes(&records[4]).unwrap();
    changed.time += 1;
    let before = verbund_model::Hash(heads[4][8..40].try_into().unwrap());
    assert_ne!(heads[5][8..40], changed.chain(&before).0);
}
