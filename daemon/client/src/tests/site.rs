//! A fake site: a real TLS listener with scripted answers to envelopes.

use std::collections::{BTreeMap, VecDeque};
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::body::Body;
use axum::extract::{Extension, Path, Query, State};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use hyper_util::rt::{TokioExecutor, TokioIo};
use hyper_util::service::TowerToHyperService;
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use time::OffsetDateTime;
use verbund_api::port::{IssuedCertificate, Submitted};
use verbund_api::wire::{ListMetadata, ResourceList, SessionDocument};
use verbund_api::{Caller, Problem, ProblemKind};
use verbund_identity::{
    CaCertificate, Envelope, LoginRequest, SpiffeId, Statement, Subject, TrustDomain, login,
};
use verbund_keys::{
    InitOptions, KdfParameters, KeyFile, KeyLabel, LeafRequest, Passphrase, PassphraseSource,
    ProvenKey, Signer as _, SiteKeys,
};
use verbund_model::resource::{API_NETWORK, Address, Der, SignedDirective};
use verbund_model::view::{Kind, Metadata, Resource};
use verbund_model::{Accepted, Command, FederationId, Hash, NodeId, Outcome, PublicKey, Refusal};
use verbund_texts::Lang;
use verbund_tls::{Acceptor, Bundle, Domain, Limits, Listener, LiveIdentity, Trust};

use super::super::{Client, Settings};
use crate::context::{Context, KeyReference, OtherSite};
use crate::paths::Paths;

pub const FEDERATION: FederationId = FederationId(Hash([5; 32]));
/// The number of resources on each page of a short list. The limit in the request is ignored.
const PAGE: usize = 2;

/// The answer to an envelope.
#[derive(Clone, Debug)]
pub enum Answer {
    /// Opens the session.
    Session,
    /// Accepts the change.
    Done,
    /// Refuses the change in the log.
    Refused(Refusal),
    /// Answers with another problem.
    Problem(ProblemKind),
    /// Cuts the answer off.
    Break,
}

struct Shared {
    keys: SiteKeys,
    script: Mutex<VecDeque<Answer>>,
    rest: Mutex<Option<Answer>>,
    seen: Mutex<Vec<Vec<u8>>>,
    last_session: Mutex<u64>,
    logins: AtomicUsize,
    connections: AtomicUsize,
    directives: Mutex<Vec<serde_json::Value>>,
    forgetful: AtomicBool,
    no_quorum: AtomicBool,
    directory: AtomicU64,
    held: Mutex<BTreeMap<Kind, Vec<Resource>>>,
    list_problem: Mutex<Option<Problem>>,
    format: Mutex<Option<u32>>,
}

pub struct Site {
    directory: tempfile::TempDir,
    shared: Arc<Shared>,
    author: PublicKey,
    port: u16,
}

const KDF: KdfParameters = KdfParameters { memory_kib: 8, passes: 1, lanes: 1 };

impl Site {
    pub async fn start() -> Self {
        Self::named("nord").await
    }

    pub async fn named(name: &str) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let trust_domain =
            TrustDomain { site: name.parse().unwrap(), federation: "dvc".parse().unwrap() };
        let passphrase = Passphrase::new("test").unwrap();
        let options = InitOptions { kdf: KDF, ..InitOptions::default() };
        let path = directory.path().join("keys");
        SiteKeys::init(&path, &trust_domain, &passphrase, &options, OffsetDateTime::now_utc())
            .unwrap();
        let keys = SiteKeys::open(&path, &passphrase).unwrap();

        let key_file = directory.path().join("anna.key");
        let author = KeyFile::create(&key_file, KeyLabel::User, &passphrase, KDF)
            .unwrap()
            .public_key()
            .clone();
        let secret = directory.path().join("passphrase");
        std::fs::write(&secret, "test\n").unwrap();
        std::fs::set_permissions(&secret, std::fs::Permissions::from_mode(0o600)).unwrap();

        let acceptor = acceptor(&keys, &trust_domain).await;
        let port = acceptor.local_addr().port();
        let shared = Arc::new(Shared {
            keys,
            script: Mutex::default(),
            rest: Mutex::default(),
            seen: Mutex::default(),
            last_session: Mutex::default(),
            logins: AtomicUsize::new(0),
            connections: AtomicUsize::new(0),
            directives: Mutex::default(),
            forgetful: AtomicBool::new(false),
            no_quorum: AtomicBool::new(false),
            directory: AtomicU64::new(0),
            held: Mutex::default(),
            list_problem: Mutex::default(),
            format: Mutex::new(Some(verbund_machine::FORMAT)),
        });
        tokio::spawn(serve(acceptor, Arc::clone(&shared)));
        Self { directory, shared, author, port }
    }

    /// Sets the answers to the next envelopes.
    pub fn script(&self, answers: impl IntoIterator<Item = Answer>) {
        self.shared.script.lock().unwrap().extend(answers);
    }

    /// Sets the answer to all envelopes after those.
    pub fn then(&self, answer: Answer) {
        *self.shared.rest.lock().unwrap() = Some(answer);
    }

    /// Returns the envelopes that have arrived.
    pub fn seen(&self) -> Vec<Vec<u8>> {
        self.shared.seen.lock().unwrap().clone()
    }

    pub fn logins(&self) -> usize {
        self.shared.logins.load(Ordering::SeqCst)
    }

    pub fn connections(&self) -> usize {
        self.shared.connections.load(Ordering::SeqCst)
    }

    /// Adds a directive to those that are in force here.
    pub fn hold_directive(&self, signed: SignedDirective) {
        self.shared.directives.lock().unwrap().push(serde_json::json!({ "signed": signed }));
    }

    /// Refuses the next read as if it had no certificate.
    pub fn forget_certificates(&self) {
        self.shared.forgetful.store(true, Ordering::SeqCst);
    }

    pub fn author_key(&self) -> PublicKey {
        self.author.clone()
    }

    fn paths(&self) -> Paths {
        Paths::below(self.directory.path())
    }

    /// Returns the envelopes that the client has stored because their outcome is unknown.
    pub fn pending(&self) -> Vec<PathBuf> {
        std::fs::read_dir(self.paths().pending())
            .into_iter()
            .flatten()
            .map(|entry| entry.unwrap().path())
            .collect()
    }

    pub fn context(&self) -> Context {
        let anchor = CaCertificate::from_der(self.shared.keys.anchor_certificate().der()).unwrap();
        Context {
            addresses: vec![format!("127.0.0.1:{}", self.port).parse().unwrap()],
            federation: FEDERATION,
            pin: anchor.spki_hash,
            key: Some(KeyReference::File(self.directory.path().join("anna.key"))),
            others: Vec::new(),
            other_pins: BTreeMap::new(),
            learned: None,
        }
    }

    /// Returns this site in the form in which another site lists it.
    pub fn as_other(&self) -> OtherSite {
        let context = self.context();
        let addresses =
            context.addresses.into_iter().map(|a| Address { network: API_NETWORK.to_owned(), ..a });
        let trust_domain = self.shared.keys.trust_domain().clone();
        OtherSite { trust_domain, pins: [context.pin].into(), addresses: addresses.collect() }
    }

    /// Adds a resource to the lists.
    pub fn hold(&self, kind: Kind, resource: Resource) {
        self.shared.held.lock().unwrap().entry(kind).or_default().push(resource);
    }

    /// Answers all further lists with this problem.
    pub fn refuse_lists(&self, problem: Problem) {
        *self.shared.list_problem.lock().unwrap() = Some(problem);
    }

    /// Sets the log format that the answers name.
    pub fn name_format(&self, format: Option<u32>) {
        *self.shared.format.lock().unwrap() = format;
    }

    /// Sets the directory version. The state index becomes the same number.
    pub fn turn_directory(&self, version: u64) {
        self.shared.directory.store(version, Ordering::SeqCst);
    }

    /// Refuses all further reads, because there is no quorum.
    pub fn lose_quorum(&self) {
        self.shared.no_quorum.store(true, Ordering::SeqCst);
    }

    /// Returns the site as a resource.
    pub fn resource(&self) -> Resource {
        let keys = &self.shared.keys;
        let site = serde_json::json!({
            "organisation": "dataport", "land": "DE-SH",
            "anchors": [Der(keys.anchor_certificate().der().to_vec())],
            "issuingKey": keys.ca().signer().public_key(), "sealingKey": keys.sealing_key().public_key(),
        });
        resource(
            Kind::Site,
            keys.trust_domain().site.as_str(),
            site,
            serde_json::json!({ "standing": "active" }),
        )
    }

    /// Returns the client's file with contexts.
    pub fn contexts(&self) -> PathBuf {
        self.paths().contexts()
    }

    pub fn client(&self, deadline: Duration) -> Client {
        self.client_with(deadline, PassphraseSource::File(self.passphrase()))
    }

    pub fn passphrase(&self) -> PathBuf {
        self.directory.path().join("passphrase")
    }

    pub fn client_with(&self, deadline: Duration, passphrase: PassphraseSource) -> Client {
        self.client_of(self.context(), deadline, passphrase)
    }

    pub fn client_of(
        &self,
        context: Context,
        deadline: Duration,
        passphrase: PassphraseSource,
    ) -> Client {
        let consistency = verbund_api::port::Consistency::Linearizable;
        Client::new(
            "test",
            context,
            self.paths(),
            Settings { passphrase, deadline: Some(deadline), consistency },
        )
    }
}

async fn acceptor(keys: &SiteKeys, trust_domain: &TrustDomain) -> Acceptor {
    let anchor = keys.anchor_certificate().der().to_vec();
    let domain = Domain { anchors: vec![anchor.clone()], ..Domain::default() };
    let domains = BTreeMap::from([(trust_domain.clone(), domain)]);
    let trust = Trust::new(Bundle { sequence: 1, domains, ..Bundle::default() });
    let now = OffsetDateTime::now_utc();
    let subject = Subject::Node(NodeId::mint(0, 1));
    let issued = keys
        .ca()
        .issue_identity(subject, Vec::new(), Vec::new(), Duration::from_secs(3600), now)
        .unwrap();
    let chain = issued.chain.iter().map(|c| CertificateDer::from(c.der().to_vec())).collect();
    let key = PrivatePkcs8KeyDer::from(issued.key.to_pkcs8().unwrap().to_vec());
    let identity = LiveIdentity::from_pkcs8(chain, CertificateDer::from(anchor), key).unwrap();
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    Acceptor::start(listener, Listener::Admin, trust, &identity, Limits::default()).unwrap()
}

async fn serve(mut acceptor: Acceptor, shared: Arc<Shared>) {
    let router = router(Arc::clone(&shared));
    while let Some(accepted) = acceptor.next().await {
        shared.connections.fetch_add(1, Ordering::SeqCst);
        let caller = Caller::from_certificate(accepted.peer.as_ref().map(|peer| peer.id.clone()));
        let service = TowerToHyperService::new(router.clone().layer(Extension(caller)));
        tokio::spawn(async move {
            let builder = hyper::server::conn::http2::Builder::new(TokioExecutor::new());
            // This fails when the client disconnects at the end of its test.
            let _ = builder.serve_connection(TokioIo::new(accepted.stream), service).await;
        });
    }
}

fn router(shared: Arc<Shared>) -> Router {
    Router::new()
        .route("/v1/certificates", post(certificates))
        .route("/v1/sessions/{key}", get(session))
        .route("/v1/envelopes", post(envelopes))
        .route("/v1/watch", get(watch))
        .route("/v1/genesis", get(async || "not the genesis document"))
        .route("/v1/directives/live", get(directives))
        .route("/v1/endless", get(endless))
        .route("/v1/{kind}", get(list))
        .layer(axum::middleware::map_response_with_state(Arc::clone(&shared), name_format))
        .with_state(shared)
}

async fn name_format(State(shared): State<Arc<Shared>>, mut response: Response) -> Response {
    if let Some(format) = *shared.format.lock().unwrap() {
        response.headers_mut().insert(verbund_api::wire::VERBUND_FORMAT, format.into());
    }
    response
}

async fn directives(State(shared): State<Arc<Shared>>) -> Response {
    Json(shared.directives.lock().unwrap().clone()).into_response()
}

async fn endless() -> Body {
    Body::from_stream(futures::stream::pending::<std::io::Result<axum::body::Bytes>>())
}

async fn certificates(
    State(shared): State<Arc<Shared>>,
    Json(request): Json<LoginRequest>,
) -> Response {
    shared.logins.fetch_add(1, Ordering::SeqCst);
    let name = login::login_name(&request.key).unwrap();
    let id =
        SpiffeId { trust_domain: shared.keys.trust_domain().clone(), subject: Subject::User(name) };
    let leaf = LeafRequest {
        spiffe_id: id.clone(),
        key: ProvenKey::from_csr(request.csr.as_bytes()).unwrap(),
        dns_names: Vec::new(),
        ip_addresses: Vec::new(),
        lifetime: Duration::from_secs(3600),
    };

    let leaf = shared.keys.ca().issue_leaf(&leaf, OffsetDateTime::now_utc()).unwrap();
    let not_after = u64::try_from(leaf.info().unwrap().not_after.unix_timestamp()).unwrap() * 1000;
    let chain = leaf.pem() + &shared.keys.ca().certificate().pem();
    Json(IssuedCertificate { chain, id: id.to_string(), not_after }).into_response()
}

/// Refuses callers without a user certificate.
fn refuse(shared: &Shared, caller: &Caller) -> Option<Response> {
    let forgotten = shared.forgetful.swap(false, Ordering::SeqCst);
    let known = matches!(caller, Caller::User(_)) && !forgotten;
    (!known)
        .then(|| problem(Problem::with_detail(ProblemKind::Unauthenticated, || "no".to_owned())))
}

fn problem(problem: Problem) -> Response {
    problem.render(Lang::En, "urn:test")
}

async fn session(
    State(shared): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    Path(key): Path<String>,
) -> Response {
    if let Some(refused) = refuse(&shared, &caller) {
        return refused;
    }
    let (federation, key) = (FEDERATION, key.parse().unwrap());
    Json(SessionDocument { federation, generation: 0, time: 0, now: None, key, session: None })
        .into_response()
}

async fn list(
    State(shared): State<Arc<Shared>>,
    Extension(caller): Extension<Caller>,
    Path(kind): Path<String>,
    Query(query): Query<BTreeMap<String, String>>,
) -> Response {
    if let Some(refused) = refuse(&shared, &caller) {
        return refused;
    }
    if shared.no_quorum.load(Ordering::SeqCst) {
        return problem(Problem::from(verbund_api::port::ReadError::NoQuorum));
    }
    if let Some(refused) = shared.list_problem.lock().unwrap().clone() {
        return problem(refused);
    }

    let held = shared.held.lock().unwrap();
    let all = held.get(&kind.parse::<Kind>().unwrap()).map(Vec::as_slice).unwrap_or_default();
    let from = query.get("continue").map_or(0, |token| token.parse().unwrap());
    let limit = query.get("limit").map_or(PAGE, |limit| limit.parse().unwrap());
    // Use short pages, so that a few resources fill several.
    let page = if all.len() > 50 { limit } else { PAGE };
    let items = all[from..]
        .iter()
        .take(page)
        .map(|resource| serde_json::to_value(resource).unwrap())
        .collect();
    let next = (from + page < all.len()).then(|| (from + page).to_string());

    let directory = shared.directory.load(Ordering::SeqCst);
    let metadata = ListMetadata { index: directory.max(1), time: 1, next };
    let (api_version, kind) = ("verbund.de/v1".to_owned(), "List".to_owned());
    let headers = [(verbund_api::VERBUND_DIRECTORY, directory.to_string())];
    (headers, Json(ResourceList { api_version, kind, metadata, items })).into_response()
}

/// Sends an empty snapshot.
async fn watch() -> Response {
    "event: bookmark\ndata: {\"index\":1,\"snapshot\":true}\n\n".into_response()
}

/// Returns a resource with version 1.
pub fn resource(
    kind: Kind,
    name: &str,
    spec: serde_json::Value,
    status: serde_json::Value,
) -> Resource {
    let at = "2026-11-22T16:04:31.000Z".to_owned();
    let metadata =
        Metadata { name: name.to_owned(), resource_version: 1, created: at.clone(), changed: at };
    Resource { api_version: "verbund.de/v1".to_owned(), kind, metadata, spec, status }
}

async fn envelopes(State(shared): State<Arc<Shared>>, body: axum::body::Bytes) -> Response {
    shared.seen.lock().unwrap().push(body.to_vec());
    let next = shared.script.lock().unwrap().pop_front();
    let answer = next
        .or_else(|| shared.rest.lock().unwrap().clone())
        .expect("an envelope that the script does not know");
    let accepted = match answer {
        Answer::Done => Accepted::Changed { version: 9 },
        Answer::Session => open(&shared, &body),
        Answer::Refused(refusal) => return problem(Problem::from(refusal).at(7)),
        Answer::Problem(kind) => return problem(Problem::with_detail(kind, || "no".to_owned())),
        Answer::Break => {
            let broken =
                futures::stream::iter([Err::<axum::body::Bytes, _>(std::io::Error::other("cut"))]);
            return Body::from_stream(broken).into_response();
        }
    };
    Json(Submitted { index: 9, outcome: Outcome::Accepted(accepted) }).into_response()
}

fn open(shared: &Shared, body: &[u8]) -> Accepted {
    let statement = Statement::from_payload(&Envelope::from_bytes(body).unwrap().payload).unwrap();
    assert!(matches!(statement.command, Command::OpenSession {}), "{statement:?}");
    let mut last = shared.last_session.lock().unwrap();
    assert!(statement.session > *last, "each session needs a higher number than the last one");
    *last = statement.session;
    Accepted::SessionOpened { until: u64::MAX }
}
