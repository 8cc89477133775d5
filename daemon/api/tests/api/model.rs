//! Checks the types of the model against their schemas in the description.

use std::collections::BTreeSet;

use serde::Serialize;
use serde_json::{Value, json};
use verbund_api::wire::{StreamAnswer, StreamResult};
use verbund_identity::batch::BatchProof;
use verbund_identity::{Authentication, Precondition, Statement};
use verbund_machine::Object;
use verbund_model::Phrase;
use verbund_model::resource::*;
use verbund_model::view::Kind;
use verbund_model::*;

use crate::ordering;
use crate::people::{Person, apply};
use crate::schemas::{DOCUMENT, assert_resource, assert_valid, named};

/// Validates one value of each variant against the schema of an enum, and checks that the schema
/// has no other variants.
fn each_variant(schema: &str, values: &[impl Serialize]) {
    let validator = named(schema);
    let mut seen = BTreeSet::new();
    for value in values {
        let value = serde_json::to_value(value).unwrap();
        assert_valid(&validator, &value);
        let variant = value.as_object().unwrap().keys().next().unwrap().clone();
        let mut wrong = value.clone();
        wrong[&variant]["surplus"] = json!(1);
        assert!(!validator.is_valid(&wrong), "{schema}.{variant} accepts unknown fields");
        seen.insert(variant);
    }
    let choices = DOCUMENT["components"]["schemas"][schema]["properties"].as_object().unwrap();
    let described: BTreeSet<String> = choices.keys().cloned().collect();
    assert_eq!(seen, described, "{schema}");
}

fn der() -> Der {
    Der(vec![1, 2, 3])
}

fn name<T: std::str::FromStr<Err: std::fmt::Debug>>(text: &str) -> T {
    text.parse().unwrap()
}

fn document() -> Document {
    Document::from_value(&json!({"a": [1]})).unwrap()
}

fn p384() -> PublicKey {
    PublicKey::from_point(Algorithm::P384, [vec![4], vec![0; 96]].concat()).unwrap()
}

fn admission_request() -> AdmissionRequest {
    AdmissionRequest {
        site: name("s"),
        organisation: name("o"),
        land: name("DE-SN"),
        anchors: vec![der()],
        issuing_certificate: der(),
        sealing_key: p384(),
        node_key: Person::new(1).public(),
        addresses: vec![name("internet=[::1]:443")],
    }
}

fn actions() -> Vec<Action> {
    vec![
        Action::SetPolicy { name: name("p"), document: document() },
        Action::DeletePolicy { name: name("p") },
        Action::ReplaceVoter { lost: NodeId::mint(1, 2) },
        Action::SetCoordinators { keys: vec![p384()], threshold: 1 },
        Action::SwitchOn { format: 2 },
        Action::SetTimings { timings: Timings::default() },
        Action::SetCryptoProfile {
            profile: CryptoProfile::default(),
            leave_behind: [NodeId::mint(1, 2)].into(),
        },
        Action::ReplaceAnchor {
            site: name("s"),
            certificate: der(),
            voucher: vouchers().remove(0),
        },
        Action::IssueDirective { directive: directive() },
        Action::HandOverWorkload { workload: name("w"), organisation: name("o") },
        Action::AppointAdministrator {
            organisation: name("o"),
            user: name("u"),
            key: Person::new(1).public(),
        },
    ]
}

fn vouchers() -> Vec<Voucher> {
    vec![Voucher::Root { link: der() }, Voucher::Authority { endorsement: der(), proof: der() }]
}

fn crypto_ability() -> CryptoAbility {
    let (groups, suites) =
        (Group::ALL.iter().copied().collect(), Suite::ALL.iter().copied().collect());
    CryptoAbility { node: NodeId::mint(1, 2), groups, suites }
}

/// Parses a value from JSON.
fn read<T: serde::de::DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).unwrap()
}

pub fn cluster_spec() -> ClusterSpec {
    read(json!({
        "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal", "stage": "production",
        "networks": ["ndb"], "labels": {"a": "b"}, "clusterKinds": [{"version": "v1", "kind": "PriorityClass"}], "price": 7,
    }))
}

pub fn workload_spec() -> WorkloadSpec {
    read(json!({
        "requirements": {
            "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal", "stage": "production",
            "networks": ["ndb"], "kubernetesMin": {"major": 1, "minor": 30}, "kinds": [{"version": "v1", "kind": "Service"}],
            "amounts": {"cpuMillis": 1, "extended": {"nvidia.com/gpu": 1}},
        },
        "mode": {"exclusive": {"fence": "data"}}, "standby": {"distance": "georedundant"}, "stopBudget": 1000,
        "failover": "ask", "maintenance": maintenance(), "secrets": ["db"], "manifests": [{"apiVersion": "v1", "kind": "Service", "metadata": {"name": "s"}}],
    }))
}

fn sealed() -> Sealed {
    let recipient = Recipient { key: p384(), sealed: Der(vec![1; 145]) };
    Sealed {
        revision: 1,
        keys: ["password".to_owned()].into(),
        ciphertext: Der(vec![2; 284]),
        recipients: [(name("s"), recipient)].into(),
    }
}

fn observation() -> Observation {
    read(json!({
        "measured": 1, "kubernetes": {"major": 1, "minor": 34}, "kinds": [{"version": "v1", "kind": "Service"}],
        "storageClasses": ["fast"], "ingressClasses": [], "allocatable": {"cpuMillis": 1}, "foreign": {}, "ready": false,
        "impairment": "no nodes",
    }))
}

fn facts() -> SiteFacts {
    read(
        json!({"coordinates": {"latitude": 52_375_900, "longitude": 9_732_000}, "country": "DE", "operator": "public", "fallback": true}),
    )
}

fn maintenance() -> Maintenance {
    read(json!({
        "windows": [{"days": ["sat", "sun"], "from": "22:00", "to": "04:00"}],
        "freezes": [{"from": "2026-12-18", "to": "2027-01-06", "reason": "Jahreswechsel"}],
    }))
}

fn evidence() -> Evidence {
    Evidence {
        name: name("e"),
        subject: EvidenceSubject::Site(name("s")),
        kind: EvidenceKind::C5,
        issuer: "BSI".into(),
        document: Hash([1; 32]),
        valid_until: 1_790_000_000_000,
    }
}

fn reported(sealed: Option<Sealed>) -> ReportedFinding {
    ReportedFinding { name: name("f"), site: name("s"), summary: "s".into(), sealed }
}

fn findings() -> Vec<VoterFinding> {
    vec![
        VoterFinding::LeaseEnded { cluster: name("c"), generation: 1 },
        VoterFinding::Unreachable { site: name("s"), presence: 1 },
        VoterFinding::Returned { site: name("s"), presence: 2 },
        VoterFinding::NodeProgress { node: NodeId::mint(0, 1), number: 0, stalled: true },
    ]
}

fn signed() -> SignedFinding {
    let membership = MembershipId { term: 1, node: 2, index: 3 };
    SignedFinding { node: NodeId::mint(0, 1), membership, signature: der() }
}

fn placing_commands() -> Vec<Command> {
    let (workload, cluster): (WorkloadName, ClusterName) = (name("w"), name("c"));
    let report = CopyReport {
        workload: workload.clone(),
        epoch: 1,
        phase: CopyPhase::Failed { reason: "r".into() },
        lease_loss: None,
    };

    vec![
        Command::SetSiteFacts { site: name("s"), facts: facts() },
        Command::SetSiteMaintenance { site: name("s"), maintenance: maintenance() },
        Command::SetOrganisationMaintenance { organisation: name("o"), maintenance: maintenance() },
        Command::ApplyCluster {
            name: cluster.clone(),
            site: name("s"),
            spec: cluster_spec(),
            agent_key: Person::new(1).public(),
        },
        Command::CordonCluster { name: cluster.clone(), cordoned: true },
        Command::RemoveCluster { name: cluster.clone() },
        Command::ApplyEvidence { evidence: evidence() },
        Command::DeleteEvidence { name: name("e") },
        Command::ReportFinding { finding: reported(Some(sealed())) },
        Command::ReportFinding { finding: reported(None) },
        Command::DeleteFinding { name: name("f") },
        Command::SetLicenceVeto {
            veto: LicenceVeto { site: name("s"), workload: workload.clone(), reason: "r".into() },
        },
        Command::LiftLicenceVeto { site: name("s"), workload: workload.clone() },
        Command::ConfirmFence { workload: workload.clone(), cluster: cluster.clone(), epoch: 1 },
        Command::ApplyWorkload {
            name: workload.clone(),
            organisation: name("o"),
            customer: Some(name("k")),
            spec: workload_spec(),
            expect: Some(Hash([1; 32])),
            emergency: Some("e".into()),
        },
        Command::DeleteWorkload { name: workload.clone() },
        Command::ApplySecret {
            workload: workload.clone(),
            name: name("db"),
            sealed: sealed(),
            same_values: false,
            delegated: true,
        },
        Command::ResealSecret {
            site: name("s"),
            workload: workload.clone(),
            name: name("db"),
            revision: 1,
            recipients: sealed().recipients,
        },
        Command::DeleteSecret { workload: workload.clone(), name: name("db") },
        Command::Failover {
            workload: workload.clone(),
            to: Some(cluster.clone()),
            accept_loss: true,
        },
        Command::Relocate {
            workload: workload.clone(),
            to: cluster.clone(),
            emergency: Some("e".into()),
        },
        Command::Failback { workload: workload.clone(), emergency: None },
        Command::StartDrill { workload: workload.clone(), emergency: None },
        Command::RequestException {
            name: name("x"),
            rule: "georedundancy".into(),
            subject: verbund_model::resource::ExceptionSubject::Workload(workload.clone()),
            reason: "r".into(),
            until: 1,
        },
        Command::ApproveException { name: name("x") },
        Command::OpenChange {
            covers: None,
            name: name("t"),
            workload: workload.clone(),
            description: "d".into(),
        },
        Command::CloseChange { name: name("t"), review: "r".into() },
        Command::CloseIncident { name: name("i") },
        Command::GiveConsent {
            consent: Consent {
                customer: name("k"),
                workload: workload.clone(),
                sites: [name("s")].into(),
            },
        },
        Command::WithdrawConsent { workload: workload.clone() },
        Command::SubmitVerdict {
            finding: findings().remove(0),
            statements: vec![signed()],
            last_contact: None,
        },
        Command::OpenLease { cluster: cluster.clone(), generation: 1, refusal: Some(signed()) },
        Command::PlanNext { verdict: 1 },
        Command::Replan { workload: workload.clone() },
        Command::ReportCrypto { groups: crypto_ability().groups, suites: crypto_ability().suites },
        Command::RegisterStart { cluster: cluster.clone() },
        Command::Observe { cluster: cluster.clone(), observation: observation() },
        Command::ReportCopies { cluster: cluster.clone(), copies: vec![report] },
        Command::Receipt { cluster, workload, epoch: 1 },
    ]
}

fn directive() -> SignedDirective {
    let signature = DirectiveSignature { key: KeyId::default(), signature: der() };
    SignedDirective { payload: der(), signatures: vec![signature] }
}

fn orders() -> Vec<DirectiveAction> {
    let (nodes, keys) = (BTreeSet::from([NodeId::mint(0, 2)]), BTreeSet::from([KeyId::default()]));
    let site = ExcludedSite { site: name("s"), nodes: nodes.clone(), keys: keys.clone() };
    vec![
        DirectiveAction::ExcludeSite {
            site: name("s"),
            nodes,
            keys: keys.clone(),
            reason: "r".into(),
        },
        DirectiveAction::ExcludeOrganisation {
            organisation: name("o"),
            below: [name("p")].into(),
            sites: vec![site],
            keys,
            reason: "r".into(),
        },
        recovery(),
        DirectiveAction::Repair {
            repair: verbund_model::resource::Repair::SetTime { log_time: 1 },
            reason: "r".into(),
        },
    ]
}

/// Returns a recovery of a federation with three nodes.
pub fn recovery() -> DirectiveAction {
    DirectiveAction::Recover(Recovery {
        survivor: NodeId::mint(0, 1),
        ends: vec![SignedLogEnd {
            end: LogEnd {
                federation: crate::memory::federation_id(),
                generation: 0,
                site: name("s"),
                node: NodeId::mint(0, 1),
                term: 1,
                leader: NodeId::mint(0, 1),
                index: 7,
                chain: Hash([1; 32]),
                state: Hash([2; 32]),
                at: 5,
            },
            signature: Der(vec![1; 64]),
        }],
        absent: vec![
            AbsentNode {
                node: NodeId::mint(0, 2),
                site: name("t"),
                absence: Absence::Destroyed,
                seen: Some(9),
            },
            AbsentNode {
                node: NodeId::mint(0, 3),
                site: name("u"),
                absence: Absence::ForkRiskAccepted,
                seen: None,
            },
        ],
        reason: "r".into(),
    })
}

fn suspension() -> Suspension {
    let (organisations, sites) = ([name("o")].into(), [name("s")].into());
    Suspension {
        name: name("s"),
        organisations,
        sites,
        reason: "r".into(),
        until: Some(1_790_000_000_000),
    }
}

fn coordinator_name() -> CoordinatorName {
    let organisation = Some(name("o"));
    CoordinatorName {
        key: KeyId::default(),
        display_name: "n".into(),
        organisation,
        contact: String::new(),
    }
}

fn zone() -> DnsZone {
    read(json!({
        "name": "dvc.example", "organisations": ["o"], "network": "ndb", "servers": {"ns.dvc.example": ["192.0.2.53"]},
        "updates": {"server": "192.0.2.54:53", "keyName": "verbund"},
        "acmeAliases": {"fach.dvc.example": "_fach.amt.example"},
    }))
}

fn sealing_key() -> PublicSealingKey {
    PublicSealingKey { holder: KeyId::default(), key: Person::new(1).public() }
}

fn sealed_signature() -> SealedSignature {
    let (hash, signer) = (Hash([1; 32]), KeyId::default());
    let recipients = [(signer, Recipient { key: sealing_key().key, sealed: Der(vec![1]) })].into();
    let ciphertext = Der(vec![1]);
    SealedSignature {
        name: hash,
        draft: hash,
        signer,
        number: 1,
        coordinator_set_version: 1,
        ciphertext,
        recipients,
    }
}

const fn absence() -> NodeAbsence {
    NodeAbsence { node: NodeId(1), until: 1, accept_quorum_loss: false }
}

fn hosting() -> Hosting {
    let limited = json!({"organisation": "o", "clusters": ["c"], "amounts": {"pods": 1}});
    read(json!({"name": "s", "allow": [limited, {"organisation": "*"}], "stop": ["w"]}))
}

fn cluster_addresses() -> ClusterAddresses {
    read(json!({"cluster": "c", "addresses": {"internet": ["192.0.2.1", "2001:db8::1"]}}))
}

fn replication() -> Replication {
    let address: Address = name("192.0.2.1:5432");
    read(json!({
        "workload": "w", "primary": "c", "epoch": 1, "serving": true, "standby": "d", "state": "current", "round": 1,
        "began": 1, "lineage": 1, "token": null, "lossAccepted": null,
        "copies": {"c": {"address": address, "completeUntil": 1, "kept": false}, "d": DatabaseCopy::default()},
    }))
}

fn database_reports() -> Vec<DatabaseReport> {
    vec![
        DatabaseReport::Serving { epoch: 1 },
        DatabaseReport::Reachable { address: name("192.0.2.1:5432") },
        DatabaseReport::Standby { round: 1, state: ReplicaState::Joining },
        DatabaseReport::Demoted { epoch: 1, token: "t".into() },
        DatabaseReport::Discarded { lineage: 1 },
        DatabaseReport::Port { closed: true, since: 0 },
        DatabaseReport::Measured(Measurement::Lag { lineage: 1, lag: Lag::Small }),
        DatabaseReport::Measured(Measurement::Lag { lineage: 1, lag: Lag::Since(1) }),
        DatabaseReport::Measured(Measurement::Lag { lineage: 1, lag: Lag::Unknown }),
        DatabaseReport::Measured(Measurement::Stuck { round: 1, end: WAL_END }),
        DatabaseReport::Measured(Measurement::Compared {
            round: 1,
            standby: WAL_END,
            primary: WAL_END,
        }),
        DatabaseReport::Measured(Measurement::Upgrading { round: 1 }),
        DatabaseReport::Measured(Measurement::Settings {
            skips_standby: true,
            has_own_wal_size: false,
        }),
    ]
}

const WAL_END: WalEnd = WalEnd { major: 17, timeline: 1, position: 1 };

fn database_check() -> DatabaseCheck {
    read(json!({
        "workload": "w", "lineage": 1, "standby": "d", "lag": {"since": 1}, "upgrading": false, "skipsStandby": false,
        "hasOwnWalSize": false,
        "stuck": {"end": WAL_END, "contained": true, "proofs": 1},
    }))
}

fn data_copy() -> DataCopy {
    let files = json!({"completeUntil": 1, "isCurrent": false, "trouble": "full", "mayHaveLateFiles": true, "kept": 1,
        "discard": {"index": 1, "what": "keptFiles"}});
    read(json!({
        "workload": "w", "source": "c", "epoch": 1, "standby": "d", "round": 1,
        "handover": {"kind": "planned", "began": 1, "ends": 2, "isDone": null},
        "volumes": {"a": name::<Address>("192.0.2.1:873"), "b": null}, "clusters": {"c": Files::default(), "d": files},
        "secrets": {"tls": {"from": "c", "certificateEnds": 1}}, "lossAccepted": null, "returnsKeptFiles": "d", "standbyAddresses": {},
        "gap": {"cluster": "d", "since": null, "until": 1},
    }))
}

fn stored_data() -> StoredData {
    read(json!({
        "workload": "w", "cluster": "c", "organisation": "o", "keptSince": 1, "keptTimes": {"PersistentVolumeClaim/a": 1},
        "objects": [{"kind": "PersistentVolumeClaim", "name": "a", "bytes": 1, "usage": "kept"}],
    }))
}

fn outage() -> verbund_model::resource::Outage {
    let by = json!({"key": "ab".repeat(32), "owner": {"user": {"organisation": "o", "user": "u"}}, "subject": null});
    read(json!({
        "workload": "w", "number": 1, "organisation": "o", "cluster": "c", "rto": 1, "rpo": 1,
        "cause": {"siteLost": {"site": "s"}}, "began": 1, "isBeginKnown": true, "ended": null, "change": "c",
        "rows": "nothing", "files": {"since": 1}, "leftVolumes": false, "omitted": 0,
        "steps": [
            {"index": 1, "at": 1, "event": {"noLease": {"cluster": "c", "since": 1}}, "by": null},
            {"index": 2, "at": 1, "event": {"waiting": "person"}, "by": null},
            {"index": 3, "at": 1, "event": "failoverOrdered", "by": by},
        ],
    }))
}

fn data_reports() -> Vec<DataReport> {
    let sealed =
        read(json!({"revision": 1, "keys": ["tls"], "recipients": {}, "ciphertext": "AQ=="}));
    vec![
        DataReport::Reachable { claim: "a".into(), address: name("192.0.2.1:873") },
        DataReport::Files(FilesReport::default()),
        DataReport::Stopped { epoch: 1 },
        DataReport::Secret {
            epoch: 1,
            name: "tls".into(),
            sealed,
            same_values: false,
            certificate_ends: None,
        },
        DataReport::SecretTooLarge { epoch: 1, name: "tls".into() },
        DataReport::CutOff { at: 1 },
        DataReport::Snapshots { epoch: 1, trouble: read(json!("checkFailed")) },
    ]
}

fn task() -> Task {
    let (organisation, done) = (Some(name("o")), Some("d".into()));
    Task {
        name: name("t"),
        organisation,
        summary: "s".into(),
        due: 1_790_000_000_000,
        directive: Some(1),
        done,
    }
}

fn commands() -> Vec<Command> {
    let key = Person::new(1).public();
    let roles = BTreeSet::from([OrgRole::CloudIntegrator, OrgRole::PortalNutzende]);
    let (organisation, user): (OrgName, UserId) = (name("o"), name("u"));

    vec![
        Command::OpenSession {},
        Command::ProveCoordinator {},
        Command::RetireCoordinator { key: KeyId::default() },
        Command::AppointCoordinators {
            coordinators: CoordinatorSet { version: 2, keys: vec![p384()], threshold: 1 },
            signatures: vec![SiteSignature { site: name("s"), signature: der() }],
        },
        Command::WithdrawAppointment { site: name("s"), appointment: Hash([1; 32]) },
        Command::ObjectToAppointment { appointment: Hash([1; 32]) },
        Command::DeclareLost { keys: [KeyId::default()].into(), site: None },
        Command::DeclareLost { keys: [KeyId::default()].into(), site: Some(name("s")) },
        Command::InstallCoordinators { appointment: Hash([1; 32]) },
        Command::Propose { action: actions().remove(0) },
        Command::Approve { subject: Hash([7; 32]) },
        Command::SignDirective { proposal: Hash([7; 32]), signature: der() },
        Command::WithdrawApproval { proposal: Hash([7; 32]) },
        Command::TakeWorkload { proposal: Hash([7; 32]) },
        Command::ReviewEvidence { name: name("e"), accepted: false, reason: "r".into() },
        Command::EndException { name: name("e"), reason: "r".into() },
        Command::Apply { resource: WrittenResource::Task(task()) },
        Command::Delete { kind: Kind::Task, name: "t".into() },
        Command::Apply { resource: WrittenResource::Suspension(suspension()) },
        Command::Apply { resource: WrittenResource::CoordinatorName(coordinator_name()) },
        Command::Apply { resource: WrittenResource::Zone(zone()) },
        Command::Apply { resource: WrittenResource::ClusterAddresses(cluster_addresses()) },
        Command::Apply { resource: WrittenResource::Hosting(hosting()) },
        Command::Apply { resource: WrittenResource::SealingKey(sealing_key()) },
        Command::Apply { resource: WrittenResource::SealedSignature(sealed_signature()) },
        Command::Apply { resource: WrittenResource::OrganisationKey(ordering::organisation_key()) },
        Command::Apply { resource: WrittenResource::SignIn(ordering::sign_in()) },
        Command::Apply { resource: WrittenResource::NodeAbsence(absence()) },
        Command::Order { name: name("w"), step: ordering::steps().remove(0) },
        Command::CloseMonth {},
        Command::ConfirmObservations { except: [name("c")].into() },
        Command::UpdateObservation(ObservationUpdate {
            cluster: name("c"),
            allocatable: observation().allocatable,
            foreign: observation().foreign,
            ready: true,
            impairment: String::new(),
        }),
        Command::ReportData {
            cluster: name("c"),
            workload: name("w"),
            report: data_reports().remove(0),
        },
        Command::ReportStored(StoredReport {
            retained: vec!["pv-1".to_owned()],
            cluster: name("c"),
            workload: name("w"),
            objects: stored_data().objects,
        }),
        Command::UploadBundle(verbund_model::resource::BundlePart {
            workload: name("w"),
            organisation: name("o"),
            name: name("bundle-1"),
            number: 1,
            count: 2,
            key: None,
            ciphertext: Der(vec![1]),
        }),
        Command::ChooseStandby { workload: name("w"), cluster: name("c") },
        Command::RelocateWithKeptFiles {
            workload: name("w"),
            to: name("c"),
            emergency: Some("r".into()),
        },
        Command::ReportVulnerability { cluster: name("c"), workload: name("w") },
        Command::ReportRules(RulesReport { cluster: name("c"), workload: name("w"), kept: false }),
        Command::ConfirmReplacement(verbund_model::resource::Replacement {
            workload: name("w"),
            name: name("db"),
        }),
        Command::DiscardFiles { workload: name("w"), cluster: name("c"), what: Discarded::Copy },
        Command::DeleteData(Clearing::of_everything(name("w"), name("c"), 1)),
        Command::ReportDatabase {
            cluster: name("c"),
            workload: name("w"),
            report: database_reports().remove(0),
        },
        Command::OpenIncident {
            name: name("i"),
            workload: name("w"),
            reason: "r".into(),
            customer: Some(name("o")),
        },
        Command::Invite { key: key.clone(), site: name("s"), organisation: name("o"), expires: 1 },
        Command::RevokeInvitation { invitation: KeyId::default() },
        Command::RefuseAdmission { request: Hash([7; 32]), reason: "r".into() },
        Command::CreateOrganisation {
            name: name("n"),
            display_name: "N".into(),
            roles: roles.clone(),
            administrator: user.clone(),
            administrator_key: key.clone(),
        },
        Command::UpdateOrganisation {
            organisation: name("o"),
            display_name: Some("O".into()),
            contact: Some("o@example.org".into()),
        },
        Command::SetOrganisationRoles { organisation: name("o"), roles: roles.clone() },
        Command::SuspendOrganisation { name: name("o") },
        Command::ResumeOrganisation { name: name("o") },
        Command::SuspendSite { name: name("s") },
        Command::ResumeSite { name: name("s") },
        Command::RecordDirective { directive: directive() },
        Command::CreateSubOrganisation {
            parent: name("o"),
            name: name("n"),
            display_name: "N".into(),
            roles,
            administrator: user.clone(),
            administrator_key: key.clone(),
        },
        Command::CreateUser {
            organisation: organisation.clone(),
            user: user.clone(),
            key: key.clone(),
        },
        Command::DeleteUser { organisation: organisation.clone(), user: user.clone() },
        Command::AddUserKey {
            organisation: organisation.clone(),
            user: user.clone(),
            key: key.clone(),
        },
        Command::RevokeUserKey { organisation: organisation.clone(), key: KeyId::default() },
        Command::BindRole {
            organisation: organisation.clone(),
            user: user.clone(),
            role: UserRole::Auditor,
            sites: [name("s")].into(),
        },
        Command::UnbindRole { organisation, user, role: UserRole::Softwarebetreiber },
        Command::Leave { organisation: name("o"), site: None, step: LeaveStep::Begin },
        Command::Leave { organisation: name("o"), site: Some(name("s")), step: LeaveStep::Finish },
        Command::RequestAdmission {
            request: admission_request(),
            proofs: Proofs { node: der(), issuing: der() },
        },
        Command::UpdateSite { site: name("s"), land: name("DE-BY") },
        Command::RotateAuthority {
            site: name("s"),
            step: AuthorityStep::Prepare { certificate: der(), proof: der() },
        },
        Command::RotateAuthority {
            site: name("s"),
            step: AuthorityStep::Activate { key: KeyId::default() },
        },
        Command::RotateAuthority {
            site: name("s"),
            step: AuthorityStep::Taint { key: KeyId::default() },
        },
        Command::RotateAuthority {
            site: name("s"),
            step: AuthorityStep::Revoke { key: KeyId::default() },
        },
        Command::RotateAuthority {
            site: name("s"),
            step: AuthorityStep::Withdraw { key: KeyId::default() },
        },
        Command::RotateAuthority {
            site: name("s"),
            step: AuthorityStep::DropRoot { key: KeyId::default() },
        },
        Command::ReplaceSealingKey { site: name("s"), key: p384() },
        Command::ConfirmAnchor { site: name("s"), anchor: KeyId::default() },
        Command::AddNode {
            site: name("s"),
            key,
            addresses: vec![],
            issuing_proof: der(),
            node_proof: der(),
        },
        Command::UpdateNode { node: NodeId::mint(0, 1), addresses: vec![name("localhost:1")] },
        Command::RemoveNode { node: NodeId::mint(0, 1) },
        apply("dns"),
        Command::DeleteCatalogueEntry { name: name("dns") },
    ]
}

#[test]
fn commands_and_actions_match_their_schemas() {
    each_variant("Command", &[commands(), placing_commands()].concat());
    each_variant("Action", &actions());
    each_variant("DatabaseReport", &database_reports());
    each_variant("DataReport", &data_reports());
    each_variant("Voucher", &vouchers());
    each_variant("Order", &orders());
    each_variant("VotersFinding", &findings());
}

/// Every reason of the planner can be read as a [`verbund_machine::planner::Reason`] and matches
/// the description.
#[test]
fn planner_reasons_match_their_schema() {
    use verbund_machine::planner::{Reason, Rule};
    let version = json!({"major": 1, "minor": 30});
    let kind = json!([{"group": "apps", "version": "v1", "kind": "Deployment"}]);
    let all = [
        json!({"siteStanding": {"found": "suspended"}}),
        json!({"organisationStanding": {"organisation": "o", "found": null}}),
        json!({"siteLost": {"site": "s"}}),
        json!({"clusterStanding": {"found": "cordoned"}}),
        json!({"excluded": {"site": "s"}}),
        json!("notObserved"),
        json!({"notReady": {"impairment": "x"}}),
        json!({"zone": {"found": "external", "wanted": "raised"}}),
        json!({"schutzbedarf": {"found": "normal", "wanted": "sehr-hoch"}}),
        json!({"confidentiality": {"found": "public", "wanted": "vs-nfd"}}),
        json!({"stage": {"found": "test", "wanted": "production"}}),
        json!({"country": {"found": "AT"}}),
        json!({"publicControl": {"found": "private"}}),
        json!({"evidence": {"kind": "c5", "expired": 1}}),
        json!({"networks": {"found": ["internet"], "missing": ["ndb"]}}),
        json!({"kubernetes": {"found": version, "min": version, "max": null}}),
        json!({"apiKinds": {"missing": kind}}),
        json!({"snapshots": {"found": ["a"], "wanted": ["b"]}}),
        json!({"clusterKinds": {"found": [], "missing": kind}}),
        json!({"storageClasses": {"found": ["a"], "missing": ["b"]}}),
        json!({"ingressClasses": {"found": ["a"], "missing": ["b"]}}),
        json!({"label": {"key": "k", "found": null, "wanted": "v"}}),
        json!({"allowedSites": {"found": "a", "wanted": ["b"]}}),
        json!({"licenceVeto": {"reason": "r"}}),
        json!({"notHosted": {"site": "s", "organisation": "o"}}),
        json!({"stopped": {"site": "s"}}),
        json!({"share": {"resource": "pods", "found": 0, "wanted": 1}}),
        json!({"consent": {"customer": "k", "found": null, "wanted": "s"}}),
        json!({"secrets": {"site": "s", "found": ["a"], "missing": ["b"]}}),
        json!({"extendedResource": {"name": "gpu", "found": 0, "wanted": 1}}),
        json!({"capacity": {"resource": "pods", "found": 0, "wanted": 1}}),
        json!({"lease": {"closed": null}}),
        json!({"sameSite": {"site": "s", "other": "c"}}),
        json!({"distance": {"other": "s", "found": 99, "wanted": 200, "exception": true}}),
    ];

    let described =
        DOCUMENT["components"]["schemas"]["ReasonWith"]["properties"].as_object().unwrap();
    assert_eq!(all.len(), described.len() + 1, "one reason is a string without fields");

    let mut rules = BTreeSet::new();
    for value in all {
        let reason: Reason = read(value.clone());
        rules.insert(reason.rule());
        assert_valid(&named("Reason"), &value);
        assert_eq!(serde_json::to_value(&reason).unwrap(), value);
    }

    let strings =
        |values: &[Rule]| -> Vec<Value> { values.iter().map(|rule| json!(rule)).collect() };
    let described = DOCUMENT["components"]["schemas"]["Rule"]["enum"].as_array().unwrap();
    assert_eq!(*described, strings(Rule::ALL));
    assert!(rules.len() > 20);
}

/// Covers fields that resources about placements rarely have.
#[test]
fn placement_resources_match_their_schemas() {
    fn held<T>(value: T) -> std::sync::Arc<Versioned<T>> {
        std::sync::Arc::new(Versioned { version: 1, created: 0, changed: 1, value })
    }

    let placement = |waiting: Value, phase: Value, cause: Value| -> Placement {
        read(json!({
            "workload": "w", "epoch": 1, "waiting": waiting, "target": "c", "cause": cause, "home": "d", "change": "chg-1",
            "copies": [{"cluster": "c", "role": "stopping", "epoch": 1, "generation": 2, "since": 3, "phase": phase}],
        }))
    };
    let waits = [
        json!(null),
        json!("notPlaceable"),
        json!({"fence": {"cluster": "c"}}),
        json!("person"),
        json!("turn"),
        json!("window"),
        json!({"return": {"until": 1}}),
        json!("files"),
    ];
    let phases = [
        json!("pending"),
        json!({"starting": {"reason": "r"}}),
        json!("ready"),
        json!({"failed": {"reason": "r"}}),
    ];

    let placements = waits.iter().cycle().zip(phases.iter().cycle()).zip([
        json!("applied"),
        json!({"verdict": {"index": 1}}),
        json!("failover"),
        json!("released"),
        json!("clusterRemoved"),
        json!("misplaced"),
        json!("excluded"),
        json!("relocate"),
    ]);
    let mut objects: Vec<Object> = placements
        .map(|((waiting, phase), cause)| {
            Object::Placement(held(placement(waiting.clone(), phase.clone(), cause)))
        })
        .collect();
    let verdict =
        |finding| Verdict { index: 1, finding, by: vec![signed()], remaining: vec![name("w")] };
    objects.extend(findings().into_iter().map(|finding| Object::Verdict(held(verdict(finding)))));
    let (workload, organisation): (WorkloadName, OrgName) = (name("w"), name("o"));

    objects.extend([
        Object::Cluster(held(Cluster {
            name: name("c"),
            site: name("s"),
            spec: cluster_spec(),
            agent: KeyId::default(),
            standing: ClusterStanding::Cordoned,
            observation: Some(observation()),
            incarnation: 7,
        })),
        Object::Workload(held(Workload {
            name: workload.clone(),
            organisation: organisation.clone(),
            customer: Some(name("k")),
            spec: WorkloadSpec {
                data: Some(read(json!({"postgres": "db"}))),
                names: read(json!([{"host": "fach.dvc.example"}])),
                ..workload_spec()
            },
            deleting: true,
        })),
        Object::Evidence(held(evidence())),
        Object::Lease(held(Lease { cluster: name("c"), generation: 1, open: true, opened_at: 2 })),
        Object::Presence(held(Presence { site: name("s"), number: 1, lost: true })),
        Object::Change(held(ChangeTicket {
            covers: Default::default(),
            name: name("chg-1"),
            workload: workload.clone(),
            organisation: organisation.clone(),
            kind: ChangeKind::Emergency,
            description: "d".into(),
            closed: false,
            review: String::new(),
        })),
        Object::Incident(held(Incident {
            name: name("inc-1"),
            workload: workload.clone(),
            organisation,
            cluster: name("c"),
            reason: "r".into(),
            awaits: Some(AwaitedDecision { since: 1, rpo: 30 }),
            resolved: false,
        })),
        Object::Exception(held(Exception {
            name: name("x"),
            rule: "georedundancy".into(),
            subject: verbund_model::resource::ExceptionSubject::Workload(workload.clone()),
            reason: "r".into(),
            until: 1_790_000_000_000,
            approvals: [KeyId::default()].into(),
        })),
        Object::Consent(held(Consent {
            customer: name("k"),
            workload: workload.clone(),
            sites: BTreeSet::new(),
        })),
        Object::LicenceVeto(held(LicenceVeto {
            site: name("s"),
            workload: workload.clone(),
            reason: "r".into(),
        })),
        Object::Secret(held(SealedSecret {
            workload,
            name: name("db"),
            organisation: name("o"),
            sealed: sealed(),
            delegated: false,
            values_since: 1,
            exposed: [name("s")].into(),
            earlier_owners: [name("p")].into(),
        })),
        Object::Finding(held(reported(Some(sealed())))),
        Object::Finding(held(reported(None))),
        Object::Timings(held(TimingsInForce::default())),
        Object::CryptoProfile(held(CryptoProfile::default())),
        Object::CryptoAbility(held(crypto_ability())),
    ]);

    for object in objects {
        assert_resource(&serde_json::to_value(object.render()).unwrap());
    }
}

#[test]
fn statements_match_their_schema() {
    let person = Person::new(1);
    let preconditions = [
        None,
        Some(Precondition::Absent),
        Some(Precondition::Exists),
        Some(Precondition::Version(7)),
    ];
    for precondition in preconditions {
        let statement: Statement = person.statement(3, precondition, apply("dns"));
        assert_valid(
            &named("Statement"),
            &serde_json::from_slice(&statement.to_payload()).unwrap(),
        );
        assert_valid(
            &named("Envelope"),
            &serde_json::to_value(person.envelope(&statement)).unwrap(),
        );
    }
    assert!(!named("Precondition").is_valid(&json!("never")));
}

#[test]
fn authentication_matches_its_schema() {
    let (signature, proof) =
        (vec![1; 64], BatchProof { index: 0, size: 2, path: vec![Hash([1; 32])] });
    each_variant(
        "Authentication",
        &[
            Authentication::Direct { signature: signature.clone() },
            Authentication::Batch { signature: signature.clone(), proof },
            Authentication::Passkey { assertion: vec![] },
            Authentication::Gateway { signature, on_behalf_of: "x".into() },
        ],
    );
}

#[test]
fn outcomes_and_results_match_their_schemas() {
    let accepted = [
        Accepted::Changed { version: 1 },
        Accepted::Unchanged { version: 1 },
        Accepted::SessionOpened { until: 1 },
        Accepted::Waiting { subject: Hash([1; 32]), have: 1, need: 2 },
        Accepted::Admitted { node: NodeId::mint(0, 3) },
        Accepted::Proven { until: 1 },
    ];
    each_variant("Accepted", &accepted);

    let refusal = Refusal::Suspended { what: Phrase::Text("o".into()) };
    let outcome = Outcome::Accepted(accepted[0].clone());
    each_variant("Outcome", &[outcome.clone(), Outcome::Refused(refusal.clone())]);

    let failed = |refusal| StreamAnswer::Failed {
        problem: "p".into(),
        status: 403,
        detail: "d".into(),
        refusal,
    };
    let answers =
        [StreamAnswer::Outcome { index: 1, outcome }, failed(Some(refusal)), failed(None)];
    each_variant("StreamAnswer", &answers);
    let result = StreamResult { ordinal: 0, answer: answers[0].clone() };
    assert_valid(&named("StreamResult"), &serde_json::to_value(&result).unwrap());

    // Frames in postcard carry the same values as frames in JSON.
    let bytes = postcard::to_vec(&answers.to_vec()).unwrap();
    assert_eq!(postcard::from_bytes::<Vec<StreamAnswer>>(&bytes).unwrap(), answers);
}

/// Covers fields that a new federation does not have, or has only in some states.
#[test]
fn resources_that_new_federations_lack_match_their_schemas() {
    fn held<T>(value: T) -> std::sync::Arc<Versioned<T>> {
        std::sync::Arc::new(Versioned { version: 1, created: 0, changed: 1, value })
    }

    let invitation = |used| Invitation {
        key: Person::new(1).public(),
        site: name("s"),
        organisation: name("o"),
        expires: 1_790_000_000_000,
        invited_by: KeyId::default(),
        used,
    };
    let admission = |admitted, refused| Admission {
        hash: Hash([1; 32]),
        request: admission_request(),
        approvals: [KeyId::default()].into(),
        admitted,
        refused,
    };
    let refusal = AdmissionRefusal { by: KeyId::default(), reason: "r".to_owned() };
    let proposal = |action| Proposal {
        hash: Hash([1; 32]),
        action,
        coordinator_set_version: 1,
        approvals: [KeyId::default()].into(),
        done: false,
    };

    let mut objects = vec![
        Object::Invitation(held(invitation(InvitationUse::Open))),
        Object::Invitation(held(invitation(InvitationUse::Revoked))),
        Object::Invitation(held(invitation(InvitationUse::Used { request: Hash([2; 32]) }))),
        Object::Admission(held(admission(None, None))),
        Object::Admission(held(admission(Some(NodeId::mint(0, 2)), None))),
        Object::Admission(held(admission(None, Some(refusal)))),
    ];
    objects.extend(actions().into_iter().map(|action| Object::Proposal(held(proposal(action)))));

    let recorded = |(order, beside)| RecordedDirective {
        hash: Hash([1; 32]),
        number: 1,
        predecessor: Hash([2; 32]),
        coordinator_set_version: 1,
        issued: 1,
        order,
        accept_quorum_loss: false,
        signed: directive(),
        beside,
    };
    let appointment = |effective| Appointment {
        hash: Hash([1; 32]),
        coordinators: CoordinatorSet { version: 2, keys: vec![p384()], threshold: 1 },
        sites: [(name("s"), KeyId::default())].into(),
        withdrawn: [name("t")].into(),
        objections: [KeyId::default()].into(),
        stopped: false,
        effective,
    };
    objects.extend(
        [None, Some(1_790_000_000_000)]
            .map(|effective| Object::Appointment(held(appointment(effective)))),
    );

    objects.push(Object::Contact(held(Contact {
        organisation: name("o"),
        contact: "o@example.org".into(),
    })));
    let (evidence, reason, by) = (name("e"), "r".to_owned(), KeyId::default());
    objects.push(Object::EvidenceReview(held(EvidenceReview {
        evidence,
        version: 1,
        accepted: false,
        reason,
        by,
    })));
    objects.push(Object::Task(held(task())));
    objects.push(Object::Suspension(held(suspension())));
    objects.push(Object::CoordinatorName(held(coordinator_name())));
    objects.push(Object::Replication(held(replication())));
    objects.push(Object::DatabaseCheck(held(database_check())));
    objects.push(Object::DataCopy(held(data_copy())));
    objects.push(Object::StoredData(held(stored_data())));
    objects.push(Object::Outage(held(outage())));
    objects.push(Object::Zone(held(zone())));
    objects.push(Object::ClusterAddresses(held(cluster_addresses())));
    objects.push(Object::Hosting(held(hosting())));
    objects.push(Object::SealingKey(held(sealing_key())));
    objects.push(Object::SealedSignature(held(sealed_signature())));
    objects.push(Object::OrganisationKey(held(ordering::organisation_key())));
    objects.push(Object::CatalogueVersion(held(ordering::catalogue_version())));
    objects.push(Object::Order(held(ordering::order())));
    objects.push(Object::OrderEvent(held(ordering::event())));
    objects.push(Object::SignIn(held(ordering::sign_in())));
    objects.push(Object::NodeAbsence(held(absence())));
    objects.push(Object::Statement(held(ordering::statement())));
    let beside = [None, Some(Hash([3; 32])), None];
    objects.extend(
        orders().into_iter().zip(beside).map(|both| Object::Directive(held(recorded(both)))),
    );

    for object in objects {
        assert_resource(&serde_json::to_value(object.render()).unwrap());
    }
}

#[test]
fn steps_of_orders_match_their_schema() {
    each_variant("OrderStep", &ordering::steps());
}

#[test]
fn crypto_plans_match_their_schema() {
    use verbund_model::crypto::{CryptoPlan, Obstacle, RetiringKey, Straggler};
    let (default, field, text) =
        (CryptoProfile::default(), ProfileField::Groups, || "x".to_owned());
    let ability = crypto_ability();

    let obstacles = vec![
        Obstacle::Silent {},
        Obstacle::Groups { can: ability.groups },
        Obstacle::Suites { can: ability.suites },
        Obstacle::Key { key: KeyId::default(), algorithm: Algorithm::P256 },
    ];
    each_variant("CryptoObstacle", &obstacles);

    let reasons = [
        None,
        Some(NotUpwards::Version { found: 1, wanted: 2 }),
        Some(NotUpwards::Same),
        Some(NotUpwards::Empty { field }),
        Some(NotUpwards::Order { field, wanted: vec![text()] }),
        Some(NotUpwards::Weaker { field, added: text(), strongest: text() }),
        Some(NotUpwards::Dropped { field, dropped: text() }),
    ];

    for downwards in reasons {
        let straggler = Straggler {
            node: NodeId::mint(0, 2),
            site: name("s"),
            voter: true,
            obstacles: obstacles.clone(),
        };
        let owner = KeyOwner::Node { node: NodeId::mint(0, 2) };
        let plan = CryptoPlan {
            from: default.clone(),
            to: default.clone(),
            downwards,
            stragglers: vec![straggler],
            quorum: false,
            retiring: vec![RetiringKey {
                key: KeyId::default(),
                owner,
                algorithm: Algorithm::P256,
            }],
        };
        assert_valid(&named("CryptoPlan"), &serde_json::to_value(plan).unwrap());
    }
}
