//! Runs the API over the real state machine: one node without a log. Every answer is checked
//! strictly against the description.

mod parts;

use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::body::Body;
use bytes::Bytes;
use futures::StreamExt as _;
use futures::stream::{self, BoxStream};
use http::Method;
use http_body_util::BodyExt as _;
use serde_json::{Value, json};
use verbund_api::port::{
    AuditError, CertificateOrder, Consistency, CopyAnswer, DirectiveView, ExportRange, Federation,
    Formats, IssueError, IssuedCertificate, LogEndView, NodeFormat, ReadError, Reader,
    SignedQuestion, StateReader, SubmitError, Submitted, TakeError, View, WatchError, WatchResult,
    Watched,
};
use verbund_api::wire::{ENVELOPE_TYPE, SessionDocument};
use verbund_api::{Caller, Localised, Settings, Status};
use verbund_identity::{
    Envelope, Precondition, PureVerifier, SignatureVerifier, Statement, sha256,
};
use verbund_machine::{Entry, LogEntry, LogId, State, StateEvent};
use verbund_model::resource::{Action, LicenceVeto, Millis, ReportedFinding, UserRole};
use verbund_model::view::Kind;
use verbund_model::{Algorithm, Command, Document, FederationId, KeyId, OrgName, Refusal, UserId};
use verbund_samples::Site;

use crate::client::{Answer, request};
use crate::memory::START;
use crate::people::{Person, apply};
use crate::schemas::{assert_resource, assert_valid, check_answer, named};

struct Node {
    state: Mutex<State>,
    events: Mutex<Vec<StateEvent>>,
}

impl Federation for Node {
    async fn submit(&self, envelope: Bytes) -> Result<Submitted, SubmitError> {
        let mut state = self.state.lock().unwrap();
        let index = state.applied().index + 1;
        let entry = Entry { stamp: START + index, envelope: envelope.to_vec() }.to_bytes();
        let applied = state.apply(
            LogId { term: 1, node: 1, index },
            LogEntry::Command(&entry),
            &PureVerifier,
        );
        self.events.lock().unwrap().extend(applied.events);
        Ok(Submitted { index, outcome: applied.outcome.unwrap() })
    }

    async fn read(&self, _: Consistency) -> Result<View, ReadError> {
        let state = Arc::new(self.state.lock().unwrap().clone());
        Ok(View {
            state: Arc::new(StateReader::new(state, 0, |_: &KeyId| false)),
            age: Duration::ZERO,
        })
    }

    async fn status(&self, _: &Reader) -> Status {
        crate::memory::status()
    }

    async fn watch(&self, watched: Watched) -> Result<BoxStream<'static, WatchResult>, WatchError> {
        let (state, events) = (self.state.lock().unwrap(), self.events.lock().unwrap());
        let items =
            watched.items(&state, events.iter().filter(|event| event.index >= watched.from));
        Ok(stream::iter(items.unwrap_or_else(|error| vec![Err(error)])).boxed())
    }

    async fn audit_export(
        &self,
        _: ExportRange,
    ) -> Result<BoxStream<'static, std::io::Result<Bytes>>, AuditError> {
        Err(AuditError::NotHeld { oldest: 0, newest: 0 })
    }

    async fn issue_certificate(
        &self,
        _: CertificateOrder,
    ) -> Result<IssuedCertificate, IssueError> {
        Err(IssueError::Unavailable {
            reason: Localised::new("hier ist keine CA", "this node has no CA"),
        })
    }

    async fn ask_bundle(
        &self,
        _: verbund_api::wire::BundleQuery,
        _: verbund_identity::AskedBy,
    ) -> Result<
        (
            verbund_model::SiteName,
            Result<verbund_api::wire::OwnBundle, verbund_api::port::NoAnswer>,
        ),
        Refusal,
    > {
        Ok(("nord".parse().unwrap(), Err(verbund_api::port::NoAnswer::Older)))
    }

    async fn ask_report(
        &self,
        _: verbund_api::wire::ReportQuery,
        _: verbund_identity::AskedBy,
    ) -> Result<
        (
            verbund_model::SiteName,
            Result<verbund_api::wire::ReportAnswer, verbund_api::port::NoAnswer>,
        ),
        Refusal,
    > {
        Ok(("nord".parse().unwrap(), Ok(verbund_api::wire::ReportAnswer::default())))
    }

    async fn ask_agents(&self, _: SignedQuestion) -> Result<Vec<CopyAnswer>, Refusal> {
        Ok(Vec::new())
    }

    async fn formats(&self) -> Formats {
        let node = |site: &str, known| NodeFormat {
            node: "0.1".parse().unwrap(),
            site: site.parse().unwrap(),
            known,
        };
        Formats { switched_on: 1, nodes: vec![node("nord", Some(2)), node("sued", None)] }
    }

    async fn take_directive(&self, _: Bytes) -> Result<DirectiveView, TakeError> {
        Err(TakeError::Failed { reason: "this test enforces no directives".to_owned() })
    }

    async fn log_end(&self) -> Result<LogEndView, String> {
        Err("this test signs no log end".to_owned())
    }

    fn directives(&self) -> Vec<DirectiveView> {
        Vec::new()
    }

    fn watch_directives(&self) -> BoxStream<'static, ()> {
        stream::pending().boxed()
    }

    fn now(&self) -> Millis {
        START
    }

    fn verifier(&self) -> &dyn SignatureVerifier {
        &PureVerifier
    }
}

/// A federation with one site, two coordinators and an administrator, and its router.
struct Real {
    router: axum::Router,
    id: FederationId,
    admin: Person,
    coordinators: [verbund_samples::Person; 2],
}

impl Real {
    fn new() -> Self {
        let admin = Person::new(7);
        let coordinators = [(); 2].map(|()| verbund_samples::Person::new(Algorithm::P384).unwrap());
        let keys = coordinators.iter().map(verbund_samples::Person::public).collect();
        let mut genesis =
            Site::new("nord", "o", START).unwrap().genesis(START, keys, admin.public()).unwrap();
        genesis.organisation.administrator = "u".parse().unwrap();
        genesis.site.node_key = Person::new(8).public();
        let bytes = genesis.to_bytes();
        let state = State::from_genesis(&bytes).unwrap();
        let node = Node { state: Mutex::new(state), events: Mutex::default() };
        let router = verbund_api::router(Arc::new(node), Settings::default());
        Self { router, id: FederationId(sha256(&bytes)), admin, coordinators }
    }

    async fn ask(
        &self,
        method: Method,
        path: &str,
        headers: &[(&str, &str)],
        body: Vec<u8>,
    ) -> Answer {
        let request = request(method.clone(), path, self.admin.caller(), headers, Body::from(body));
        let response = tower::ServiceExt::oneshot(self.router.clone(), request).await.unwrap();
        let (parts, body) = response.into_parts();
        let answer = Answer {
            status: parts.status,
            headers: parts.headers,
            body: body.collect().await.unwrap().to_bytes(),
        };
        check_answer(&method, path, &answer);
        answer
    }

    async fn get(&self, path: &str) -> Answer {
        self.ask(Method::GET, path, &[], vec![]).await
    }

    fn statement(&self, key: KeyId, sequence: u64, command: Command) -> Statement {
        Statement::new((self.id, 0), key, (1, sequence), START + 600_000, command)
    }

    async fn send(&self, envelope: &Envelope, headers: &[(&str, &str)]) -> Answer {
        let headers = [&[("content-type", ENVELOPE_TYPE)], headers].concat();
        self.ask(Method::POST, "/v1/envelopes", &headers, envelope.to_bytes()).await
    }

    async fn as_admin(
        &self,
        sequence: u64,
        precondition: Option<Precondition>,
        command: Command,
    ) -> Answer {
        let statement =
            Statement { precondition, ..self.statement(self.admin.key_id(), sequence, command) };
        self.send(&self.admin.envelope(&statement), &[]).await
    }

    async fn as_coordinator(&self, which: usize, sequence: u64, command: Command) -> Answer {
        let coordinator = &self.coordinators[which];
        let statement = self.statement(coordinator.id(), sequence, command);
        self.send(&coordinator.sign(&statement).unwrap(), &[]).await
    }
}

/// Creates some of everything: sessions, a role, an entry, an invitation, and a proposal that two
/// coordinators approve.
async fn fill(real: &Real) {
    let bind = |role| Command::BindRole {
        organisation: "o".parse().unwrap(),
        user: "u".parse().unwrap(),
        role,
        sites: ["nord".parse().unwrap()].into(),
    };

    let open = Command::OpenSession {};
    assert_eq!(real.as_admin(0, None, open.clone()).await.status, 200);

    for role in
        [UserRole::CloudServiceAnbieter, UserRole::Plattformbetreiber, UserRole::Softwarebetreiber]
    {
        let mut bind = bind(role);
        if let Command::BindRole { sites, .. } = &mut bind
            && role != UserRole::Plattformbetreiber
        {
            sites.clear();
        }
        let answer = real.as_admin(1 + role as u64, None, bind).await;
        assert_eq!(answer.status, 200, "{:?}", answer.body);
    }

    let answer = real.as_admin(20, Some(Precondition::Absent), apply("dns")).await;
    assert_eq!(answer.status, 200, "{:?}", answer.body);

    for which in [0, 1] {
        assert_eq!(real.as_coordinator(which, 0, open.clone()).await.status, 200);
    }
    let invite = Command::Invite {
        key: Person::new(9).public(),
        site: "sued".parse().unwrap(),
        organisation: "o".parse().unwrap(),
        expires: START + 3_600_000,
    };
    assert_eq!(real.as_coordinator(0, 1, invite).await.status, 200);

    let action = Action::SetPolicy {
        name: "p".parse().unwrap(),
        document: Document::from_value(&json!({"a": 1})).unwrap(),
    };
    let waiting = real.as_coordinator(0, 2, Command::Propose { action }).await;
    assert_eq!(waiting.status, 202, "{:?}", waiting.body);
    let subject = waiting.json()["outcome"]["accepted"]["waiting"]["subject"]
        .as_str()
        .unwrap()
        .parse()
        .unwrap();
    assert_eq!(real.as_coordinator(1, 1, Command::Approve { subject }).await.status, 200);

    for (sequence, command) in (30..).zip(placing()) {
        let answer = real.as_admin(sequence, None, command).await;
        assert_eq!(answer.status, 200, "{:?}", answer.body);
    }
}

/// Returns commands that create a cluster with evidence and a workload that cannot be placed, and
/// reports of users about them.
fn placing() -> Vec<Command> {
    fn name<T: std::str::FromStr<Err: std::fmt::Debug>>(text: &str) -> T {
        text.parse().unwrap()
    }
    let facts = json!({
        "coordinates": {"latitude": 52_375_900, "longitude": 9_732_000}, "country": "DE", "operator": "public",
        "fallback": true,
    });
    let evidence = json!({
        "name": "nord-c5", "subject": {"cluster": "nord-a"}, "kind": "c5", "issuer": "BSI", "document": "ab".repeat(32),
        "validUntil": START + 86_400_000,
    });

    vec![
        Command::SetSiteFacts { site: name("nord"), facts: serde_json::from_value(facts).unwrap() },
        Command::ApplyCluster {
            name: name("nord-a"),
            site: name("nord"),
            spec: crate::model::cluster_spec(),
            agent_key: Person::new(40).public(),
        },
        Command::ApplyEvidence { evidence: serde_json::from_value(evidence).unwrap() },
        Command::ApplyWorkload {
            name: name("kfz"),
            organisation: name("o"),
            customer: None,
            spec: crate::model::workload_spec(),
            expect: None,
            emergency: Some("no other time".into()),
        },
        Command::SetLicenceVeto {
            veto: LicenceVeto {
                site: name("nord"),
                workload: name("kfz"),
                reason: "too dear".into(),
            },
        },
        Command::RequestException {
            name: name("near"),
            rule: "georedundancy".into(),
            subject: name("kfz"),
            reason: "no other site".into(),
            until: START + 86_400_000,
        },
        Command::ReportFinding {
            finding: ReportedFinding {
                name: name("old-tls"),
                site: name("nord"),
                summary: "speaks TLS 1.0".into(),
                sealed: None,
            },
        },
        Command::OpenChange {
            covers: None,
            name: name("std"),
            workload: name("kfz"),
            description: "moves by itself".into(),
        },
    ]
}

#[tokio::test]
async fn planner_answers_match_the_description() {
    let real = Real::new();
    fill(&real).await;
    let why = real.get("/v1/why/kfz").await.json();
    let tried = why["clusters"][0]["tried"].as_array().unwrap();
    let failed: Vec<&str> = tried
        .iter()
        .filter(|tried| !tried["reasons"].as_array().unwrap().is_empty())
        .map(|tried| tried["rule"].as_str().unwrap())
        .collect();
    assert!(failed.contains(&"licenceVeto") && failed.contains(&"observation"), "{failed:?}");
    assert!(!failed.contains(&"zone"), "{failed:?}");

    let mut workload = crate::memory::workload();
    let headers = [("content-type", "application/json")];
    let plan = async |workload: &Value| {
        real.ask(Method::POST, "/v1/plan", &headers, serde_json::to_vec(workload).unwrap()).await
    };
    let same = plan(&workload).await.json();
    assert_eq!(same["plan"]["placement"]["waiting"], "notPlaceable");
    workload["spec"]["requirements"]["kinds"] = json!([]);
    let first = plan(&workload).await.json();
    assert_eq!(
        first["hash"],
        plan(&workload).await.json()["hash"],
        "planning does not change the state"
    );
    workload["spec"]["requirements"]["sites"] = json!(["nowhere"]);
    plan(&workload).await.problem("invalid");
    workload["spec"]["mode"] = json!("twice");
    plan(&workload).await.problem("malformed");

    let losses = real.get("/v1/capacity").await.json();
    assert_eq!((&losses[0]["site"], &losses[0]["canBeLost"]), (&json!("nord"), &json!(true)));
    real.get("/v1/plan?workload=kfz&cause=failback").await.problem("conflict");
    real.get("/v1/plan?workload=none&cause=failover").await.problem("not-found");
    real.get("/v1/plan?workload=kfz&cause=applied").await.problem("bad-query");
    real.get("/v1/why/none").await.problem("not-found");
    real.get("/v1/why/No").await.problem("malformed");
}

#[tokio::test]
async fn resources_match_the_description() {
    let real = Real::new();
    fill(&real).await;

    for kind in Kind::ALL {
        let page = real.get(&format!("/v1/{}", kind.plural())).await.json();
        let items = page["items"].as_array().unwrap();

        // Only nodes, agents, customers, several coordinators or sealing clients create these
        // kinds. `model.rs` has examples of them.
        let of_nodes = [Kind::Lease, Kind::Presence, Kind::Verdict, Kind::Incident];
        let of_crypto = [Kind::CryptoProfile, Kind::CryptoAbility];
        let others = [
            Kind::Admission,
            Kind::Consent,
            Kind::Directive,
            Kind::Secret,
            Kind::Appointment,
            Kind::Contact,
        ];
        let none = [
            &of_nodes[..],
            &others,
            &of_crypto,
            &[Kind::EvidenceReview, Kind::Task, Kind::Suspension, Kind::CoordinatorName],
            &[
                Kind::Replication,
                Kind::Zone,
                Kind::ClusterAddresses,
                Kind::SealingKey,
                Kind::SealedSignature,
            ],
            &[
                Kind::OrganisationKey,
                Kind::CatalogueVersion,
                Kind::Order,
                Kind::Statement,
                Kind::NodeAbsence,
            ],
            &[Kind::DatabaseCheck, Kind::DataCopy, Kind::SignIn, Kind::OrderEvent],
            &[Kind::StoredData, Kind::Outage],
            &[Kind::Hosting],
        ]
        .concat();
        assert_eq!(items.is_empty(), none.contains(kind), "{kind}");

        // Answers with selected fields must match the description, too.
        let parts = real.get(&format!("/v1/{}?fields=metadata.name", kind.plural())).await.json();
        assert_eq!(parts["items"].as_array().unwrap().len(), items.len(), "{kind}");
        for item in items {
            assert_resource(item);
            let name = item["metadata"]["name"].as_str().unwrap();
            let one = real.get(&format!("/v1/{}/{name}", kind.plural())).await;
            assert_eq!(one.json(), *item);
            assert_eq!(
                one.header("etag").unwrap().trim_matches('"'),
                item["metadata"]["resourceVersion"].to_string()
            );
        }
    }

    assert_valid(&named("Genesis"), &real.get("/v1/genesis").await.json());
}

#[tokio::test]
async fn session_document_contains_the_values_for_signing() {
    let real = Real::new();
    let path = format!("/v1/sessions/{}", real.admin.key_id());
    let document = real.get(&path).await.json();
    assert_eq!(
        document["now"],
        json!(START),
        "`now` is the node's clock, not the time of the last entry"
    );

    let read =
        async || serde_json::from_slice::<SessionDocument>(&real.get(&path).await.body).unwrap();
    assert_eq!((read().await.federation, read().await.session), (real.id, None));

    real.as_admin(0, None, Command::OpenSession {}).await;
    let delete = Command::DeleteCatalogueEntry { name: "none".parse().unwrap() };
    let refused = real.as_admin(4, None, delete).await;
    refused.problem("not-authorised");
    let session = read().await.session.unwrap();
    assert_eq!((session.number, session.highest), (1, Some(4)));
}

#[tokio::test]
async fn preconditions_are_enforced() {
    let real = Real::new();
    fill(&real).await;
    let version: u64 = real
        .get("/v1/catalogue/dns")
        .await
        .header("etag")
        .unwrap()
        .trim_matches('"')
        .parse()
        .unwrap();

    real.as_admin(21, Some(Precondition::Absent), apply("dns")).await.problem("already-exists");
    real.as_admin(22, Some(Precondition::Version(version + 1)), apply("dns"))
        .await
        .problem("version-mismatch");

    let update = Command::ApplyCatalogueEntry {
        name: "dns".parse().unwrap(),
        organisation: "o".parse().unwrap(),
        schema_version: 2,
        document: Document::from_value(&json!({"title": "DNS"})).unwrap(),
    };
    let statement = Statement {
        precondition: Some(Precondition::Version(version)),
        ..real.statement(real.admin.key_id(), 23, update)
    };
    let envelope = real.admin.envelope(&statement);
    let tag = format!("\"{version}\"");

    let first = real.send(&envelope, &[("if-match", &tag), ("idempotency-key", "\"1.23\"")]).await;
    let again = real.send(&envelope, &[("idempotency-key", "1.23")]).await;

    assert_eq!(first.status, 200);
    assert_eq!(first.json()["outcome"], again.json()["outcome"]);
    assert_eq!(first.header("etag"), real.get("/v1/catalogue/dns").await.header("etag"));
}

#[tokio::test]
async fn watch_events_match_the_description() {
    let real = Real::new();
    fill(&real).await;
    let body = real.ask(Method::GET, "/v1/watch?from=0", &[], vec![]).await.body;
    let text = std::str::from_utf8(&body).unwrap();
    let events: Vec<Value> = text
        .split("\n\n")
        .filter(|block| block.contains("event: change"))
        .map(|block| {
            serde_json::from_str(block.lines().find_map(|l| l.strip_prefix("data: ")).unwrap())
                .unwrap()
        })
        .collect();
    let places: Vec<(u64, u64)> = events
        .iter()
        .map(|e| (e["index"].as_u64().unwrap(), e["part"].as_u64().unwrap()))
        .collect();
    assert!(places.is_sorted_by(|a, b| a < b) && places.len() >= 7, "{places:?}");
    events.iter().for_each(|event| assert_valid(&named("Event"), event));

    let body = real.ask(Method::GET, "/v1/watch?kinds=sites,keys", &[], vec![]).await.body;
    let text = std::str::from_utf8(&body).unwrap();
    assert_eq!(text.matches("event: resource").count(), 7, "expected a site and six keys: {text}");
    assert!(text.contains("event: bookmark"));
}

#[tokio::test]
async fn revoked_key_ends_read_access() {
    let real = Real::new();
    real.as_admin(0, None, Command::OpenSession {}).await;
    let (organisation, other): (OrgName, _) = ("o".parse().unwrap(), Person::new(30));
    let user: UserId = "second".parse().unwrap();
    let create =
        Command::CreateUser { organisation: organisation.clone(), user, key: other.public() };
    let list = async |caller: Caller| {
        let request = request(Method::GET, "/v1/sites", caller, &[], Body::empty());
        tower::ServiceExt::oneshot(real.router.clone(), request).await.unwrap().status().as_u16()
    };
    assert_eq!(list(other.caller()).await, 401);
    assert_eq!(real.as_admin(1, None, create).await.status, 200);
    assert_eq!(list(other.caller()).await, 200);
    let revoke = Command::RevokeUserKey { organisation, key: other.key_id() };
    assert_eq!(real.as_admin(2, None, revoke).await.status, 200);
    assert_eq!(list(other.caller()).await, 401);
    // A node's key is registered as well, but it belongs to no user.
    assert_eq!(list(Person::new(8).caller()).await, 401);
}
