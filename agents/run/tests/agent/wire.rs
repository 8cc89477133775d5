//! The agent over real sockets: its certificate, questions of its daemon, and answers to guards.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::StreamExt as _;
use rustls::pki_types::PrivatePkcs8KeyDer;
use time::OffsetDateTime;
use tokio::net::{TcpListener, UdpSocket};
use verbund_agent::{
    Agent, AgentConfig, AnchorStore, Connection, ConnectionError, Enrolment, Parts, SessionStore,
    SystemClock, answer_questions, serve_guards,
};
use verbund_agent_core::{Clearing, Desired, Distrust, LogQuery, ProofQuery};
use verbund_agent_link::{
    AgentAnswer, AgentService, AgentServiceError, Certified, Question, Questions, RenewalMessages,
    Sessions, serve,
};
use verbund_agent_simulated::{Shape, Simulated};
use verbund_guard::wire;
use verbund_identity::{
    LoginRequest, PureVerifier, SignatureVerifier as _, SpiffeId, Subject, TrustDomain, key_id,
};
use verbund_keys::{
    IssuingCa, LeafRequest, ProvenKey, Signer, SoftwareKey, issue_ca, link_root, make_root,
};
use verbund_lease::{Epoch, Nonce, Renewal};
use verbund_model::resource::Der;
use verbund_model::{
    Algorithm, ClusterName, FederationId, NodeId, Outcome, PublicKey, SiteName, WorkloadName,
};
use verbund_tls::{Acceptor, Bundle, Dialer, Domain, Limits, Listener, LiveIdentity, Trust};

const DAY: Duration = Duration::from_secs(24 * 3600);

/// A daemon that issues certificates to its one agent, and does nothing else.
struct CertifyingDaemon {
    ca: IssuingCa,
    anchor: Vec<u8>,
    agent: PublicKey,
    /// The flaw of the next certificate.
    flaw: Mutex<Option<Flaw>>,
}

/// The reason why a daemon refuses a certificate.
#[derive(Clone, Copy, PartialEq)]
enum Flaw {
    Expired,
    UnknownCa,
}

/// Creates an issuing CA below a root that no daemon trusts.
fn unknown_ca(domain: &TrustDomain) -> IssuingCa {
    let (root_key, ca_key, before) =
        (key(Algorithm::P384), key(Algorithm::P384), OffsetDateTime::now_utc() - DAY);
    let root = make_root(&root_key, domain, DAY * 300, before).unwrap();
    let ca = issue_ca(&root_key, &root, ca_key.public_key(), domain, DAY * 30, before).unwrap();
    IssuingCa::new(domain.clone(), ca, ca_key).unwrap()
}

fn not_now<T>() -> Result<T, AgentServiceError> {
    Err(AgentServiceError::Unavailable("not here".to_owned()))
}

impl AgentService for CertifyingDaemon {
    async fn read(
        &self,
        _: &ClusterName,
        _: &BTreeSet<WorkloadName>,
    ) -> Result<Desired, AgentServiceError> {
        not_now()
    }

    async fn next(
        &self,
        _: &ClusterName,
        _: &BTreeSet<WorkloadName>,
        _: &Desired,
    ) -> Result<Desired, AgentServiceError> {
        not_now()
    }

    fn distrust(
        &self,
        _: &ClusterName,
    ) -> Result<BTreeMap<WorkloadName, Distrust>, AgentServiceError> {
        not_now()
    }

    async fn renew(
        &self,
        _: &ClusterName,
        _: Renewal,
    ) -> Result<RenewalMessages, AgentServiceError> {
        not_now()
    }

    async fn submit(&self, _: &ClusterName, _: Vec<u8>) -> Result<Outcome, AgentServiceError> {
        not_now()
    }

    async fn sessions(&self, cluster: &ClusterName) -> Result<Sessions, AgentServiceError> {
        assert_eq!(cluster.as_str(), "one");
        Ok(Sessions {
            federation: FederationId::default(),
            generation: 0,
            last: 0,
            time: 0,
            open: None,
        })
    }

    async fn certify(&self, request: LoginRequest) -> Result<Certified, AgentServiceError> {
        if request.key != key_id(&self.agent)
            || !PureVerifier.verify(&self.agent, &request.signed_message(), &request.signature)
        {
            return Err(AgentServiceError::Refused("not the agent's key".to_owned()));
        }

        let subject = Subject::Agent(SiteName::new("one").unwrap());
        let leaf = LeafRequest {
            spiffe_id: SpiffeId { trust_domain: self.ca.trust_domain().clone(), subject },
            key: ProvenKey::from_csr(request.csr.as_bytes()).unwrap(),
            dns_names: Vec::new(),
            ip_addresses: Vec::new(),
            lifetime: DAY,
        };

        let flaw = self.flaw.lock().unwrap().take();
        let since = if flaw == Some(Flaw::Expired) { 2 * DAY } else { Duration::ZERO };
        let unknown = (flaw == Some(Flaw::UnknownCa)).then(|| unknown_ca(self.ca.trust_domain()));
        let ca = unknown.as_ref().unwrap_or(&self.ca);
        let leaf = ca.issue_leaf(&leaf, OffsetDateTime::now_utc() - since).unwrap();
        let chain = vec![leaf.der().to_vec(), ca.certificate().der().to_vec()];
        Ok(Certified { chain, anchor: self.anchor.clone(), anchors: vec![self.anchor.clone()] })
    }
}

fn key(algorithm: Algorithm) -> Arc<SoftwareKey> {
    Arc::new(SoftwareKey::generate(algorithm).unwrap())
}

/// Starts a daemon. Returns the enrolment of an agent with it.
async fn start_daemon(agent: &PublicKey) -> (Enrolment, Questions) {
    start_daemon_with(agent, false, None).await
}

/// Starts a daemon. If `replaced` is true, the site has replaced the root certificate that the
/// enrolment contains. The first certificate that the daemon issues has the `flaw`.
async fn start_daemon_with(
    agent: &PublicKey,
    replaced: bool,
    flaw: Option<Flaw>,
) -> (Enrolment, Questions) {
    let domain: TrustDomain = "alpha.dvc".parse().unwrap();
    let now = OffsetDateTime::now_utc();
    let before = now - 3 * DAY;
    let (mut root_key, ca_key) = (key(Algorithm::P384), key(Algorithm::P384));
    let mut root = make_root(&root_key, &domain, DAY * 300, before).unwrap();
    let (enrolled, mut link) = (root.der().to_vec(), None);

    if replaced {
        let next = key(Algorithm::P384);
        link = Some(link_root(&root_key, &root, next.public_key(), &domain, now).unwrap());
        root = make_root(&next, &domain, DAY * 300, before).unwrap();
        root_key = next;
    }

    let ca = issue_ca(&root_key, &root, ca_key.public_key(), &domain, DAY * 30, before).unwrap();
    let ca = IssuingCa::new(domain.clone(), ca, ca_key).unwrap();
    let ips = vec!["127.0.0.1".parse().unwrap()];
    let node =
        ca.issue_identity(Subject::Node(NodeId::mint(0, 1)), Vec::new(), ips, DAY, now).unwrap();
    let chain = node
        .chain
        .iter()
        .chain(&link)
        .map(|certificate| certificate.der().to_vec().into())
        .collect();
    let private = PrivatePkcs8KeyDer::from(node.key.to_pkcs8().unwrap().to_vec());
    let anchor = root.der().to_vec();
    let node = LiveIdentity::from_pkcs8(chain, enrolled.clone().into(), private).unwrap();

    let entry = Domain { anchors: vec![anchor.clone()], ..Domain::default() };
    let trust = Trust::new(Bundle {
        sequence: 1,
        domains: [(domain.clone(), entry)].into(),
        ..Bundle::default()
    });
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let acceptor =
        Acceptor::start(listener, Listener::Admin, trust, &node, Limits::default()).unwrap();

    let enrolment = Enrolment {
        v: Enrolment::VERSION,
        federation: FederationId::default(),
        federation_name: SiteName::new("dvc").unwrap(),
        site: SiteName::new("alpha").unwrap(),
        cluster: ClusterName::new("one").unwrap(),
        addresses: vec![acceptor.local_addr().to_string()],
        anchors: vec![Der(enrolled)],
    };

    let questions = Questions::new();
    let desk = Arc::new(CertifyingDaemon { ca, anchor, agent: agent.clone(), flaw: flaw.into() });
    let incoming = acceptor.map(|accepted| Ok::<_, std::io::Error>(accepted.stream));
    tokio::spawn(serve(desk, domain, questions.clone(), incoming, std::future::pending()));
    (enrolment, questions)
}

#[tokio::test]
async fn only_the_registered_key_gets_a_certificate() {
    let signer = key(Algorithm::P256);
    let (enrolment, _) = start_daemon(signer.public_key()).await;
    let clock = Arc::new(SystemClock);
    let connection = Connection::open(
        enrolment.clone(),
        signer,
        clock.clone(),
        Dialer::default(),
        AnchorStore::none(),
    )
    .await
    .unwrap();
    assert_eq!(
        connection.link.sessions().await.unwrap().last,
        0,
        "the agent must be able to make calls"
    );
    let stranger = Connection::open(
        enrolment,
        key(Algorithm::P256),
        clock,
        Dialer::default(),
        AnchorStore::none(),
    )
    .await;
    assert!(matches!(stranger, Err(ConnectionError::Link(_))));
}

#[tokio::test]
async fn expired_certificate_is_replaced() {
    expect_replaced(Flaw::Expired).await;
}

#[tokio::test]
async fn certificate_of_an_unknown_ca_is_replaced() {
    expect_replaced(Flaw::UnknownCa).await;
}

async fn expect_replaced(flaw: Flaw) {
    let signer = key(Algorithm::P256);
    let (enrolment, _) = start_daemon_with(signer.public_key(), false, Some(flaw)).await;
    let clock = Arc::new(SystemClock);
    let connection =
        Connection::open(enrolment, signer, clock, Dialer::default(), AnchorStore::none())
            .await
            .unwrap();
    assert!(
        connection.link.sessions().await.is_err(),
        "control: the daemon refuses the first certificate"
    );
    let heard = async {
        while connection.link.sessions().await.is_err() {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::select! {
        () = connection.keep_fresh(0.0) => {}
        () = heard => return,
        () = tokio::time::sleep(Duration::from_secs(60)) => {}
    }
    panic!("the agent got no new certificate");
}

#[tokio::test]
async fn agent_follows_its_site_to_a_new_root() {
    let signer = key(Algorithm::P256);
    let (enrolment, _) = start_daemon_with(signer.public_key(), true, None).await;
    let folder = tempfile::tempdir().unwrap();
    let open = || {
        let anchors = AnchorStore::in_folder(folder.path());
        Connection::open(
            enrolment.clone(),
            signer.clone(),
            Arc::new(SystemClock),
            Dialer::default(),
            anchors,
        )
    };
    open().await.unwrap().link.sessions().await.unwrap();
    let kept = std::fs::read_to_string(folder.path().join("anchors.json")).unwrap();
    let kept: serde_json::Value = serde_json::from_str(&kept).unwrap();
    assert_eq!(kept["enrolled"], serde_json::to_value(&enrolment.anchors).unwrap());
    assert_ne!(
        kept["told"], kept["enrolled"],
        "the agent must trust only the new root from now on"
    );
    open().await.unwrap().link.sessions().await.unwrap();
}

#[tokio::test]
async fn agent_answers_its_daemons_questions() {
    let signer = key(Algorithm::P256);
    let (enrolment, questions) = start_daemon(signer.public_key()).await;
    let cluster = enrolment.cluster.clone();
    let clock = Arc::new(SystemClock);
    let connection =
        Connection::open(enrolment, signer.clone(), clock, Dialer::default(), AnchorStore::none())
            .await
            .unwrap();
    let driver = Arc::new(Simulated::new(Shape::default()));
    let parts = Parts {
        driver: driver.clone(),
        uplink: connection.link.clone(),
        signer,
        clock: Arc::new(SystemClock),
        sessions: SessionStore::none(),
    };
    let agent = Agent::new(AgentConfig::new(cluster.clone()), parts);
    tokio::spawn(answer_questions(driver.clone(), connection.link, agent.answering()));

    let workload = WorkloadName::new("w").unwrap();
    let events = Question::Events(workload.clone());
    // Wait a moment until the agent has connected.
    let mut found = questions.ask(&cluster, &events).await;
    for _ in 0..1_000 {
        if found.is_ok() {
            break;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
        found = questions.ask(&cluster, &events).await;
    }
    assert_eq!(found, Ok(AgentAnswer::Events(Vec::new())));

    assert_eq!(
        questions.ask(&cluster, &Question::Data(workload.clone())).await,
        Ok(AgentAnswer::Data(Vec::new()))
    );
    let clearing = Clearing {
        workload: workload.clone(),
        cluster: cluster.clone(),
        epoch: 1,
        objects: Vec::new(),
    };
    let cleared = questions.ask(&cluster, &Question::Clear(clearing)).await;
    assert!(
        cleared.unwrap_err().to_string().contains("not read the desired state yet"),
        "an agent without a desired state must not delete data"
    );

    let proof = Question::Proof(ProofQuery { workload: workload.clone(), time: None });
    let refusal = questions.ask(&cluster, &proof).await.unwrap_err().to_string();
    assert!(refusal.contains("not the workload's standby"), "{refusal}");

    driver.set_reachable(false);
    let logs = Question::Logs(LogQuery {
        workload,
        pod: None,
        container: None,
        tail: 1,
        since: None,
        previous: false,
    });
    assert!(
        questions.ask(&cluster, &logs).await.unwrap_err().to_string().contains("does not answer")
    );
}

#[tokio::test]
async fn answers_to_guards_are_signed_by_the_agent() {
    let signer = key(Algorithm::P256);
    let (enrolment, _) = start_daemon(signer.public_key()).await;
    let clock = Arc::new(SystemClock);
    let connection = Connection::open(
        enrolment.clone(),
        signer.clone(),
        clock.clone(),
        Dialer::default(),
        AnchorStore::none(),
    )
    .await
    .unwrap();
    let parts = Parts {
        driver: Arc::new(Simulated::new(Shape::default())),
        uplink: connection.link,
        signer: signer.clone(),
        clock,
        sessions: SessionStore::none(),
    };
    let agent = Agent::new(AgentConfig::new(enrolment.cluster), parts);

    let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let desk = socket.local_addr().unwrap();
    let desk_signer: Arc<dyn Signer> = signer.clone();
    tokio::spawn(serve_guards(socket, agent.guards(), desk_signer));

    let guard = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let question = verbund_lease::Question {
        workload: WorkloadName::new("w").unwrap(),
        epoch: Epoch(1),
        guard: 7,
        nonce: Nonce(1),
    };
    let verifying =
        |key: &PublicKey| p256::ecdsa::VerifyingKey::from_sec1_bytes(key.point()).unwrap();
    let mut bytes = [0; 200];

    // An invalid datagram is not answered, so the answer belongs to the second datagram.
    guard.send_to(b"rubbish", desk).await.unwrap();
    guard.send_to(&wire::encode_question(&question), desk).await.unwrap();
    let received = tokio::time::timeout(Duration::from_secs(20), guard.recv(&mut bytes))
        .await
        .unwrap()
        .unwrap();

    let answer =
        wire::decode_answer(&bytes[..received], &question, Some(&verifying(signer.public_key())));
    assert_eq!(
        answer,
        Ok(wire::Answer::NoLease),
        "an agent without a desired state must not issue grants"
    );
    let other = verifying(key(Algorithm::P256).public_key());
    assert!(wire::decode_answer(&bytes[..received], &question, Some(&other)).is_err());
}
