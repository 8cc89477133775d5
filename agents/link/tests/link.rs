//! Tests agents against a daemon over real connections, including callers that are refused.
#![allow(clippy::unwrap_used)]

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::{StreamExt as _, stream};
use rustls::pki_types::PrivatePkcs8KeyDer;
use time::OffsetDateTime;
use tokio::net::TcpListener;
use tokio::sync::watch;
use verbund_agent_core::{
    Desired, DesiredCopy, DesiredLease, DesiredRole, Distrust, LogLine, LogQuery,
};
use verbund_agent_link::{
    AgentAnswer, AgentService, AgentServiceError, Certified, DialAs, DialTarget, Link, LinkError,
    Membership, OpenSession, QueryError, Question, Questions, Refusal, RenewalMessage,
    RenewalMessages, Sessions, serve,
};
use verbund_identity::{LoginRequest, Subject, TrustDomain};
use verbund_keys::{IssuingCa, Signer, SoftwareKey, issue_ca, make_root};
use verbund_lease::{
    Answer, Generation, Incarnation, MembershipId, Nonce, Refused, Renewal, Voters,
};
use verbund_model::resource::{Amounts, Mode};
use verbund_model::{
    Accepted, Algorithm, ClusterName, FederationId, KeyId, NodeId, OrgName, Outcome, SiteName,
    WorkloadName,
};
use verbund_tls::{
    Acceptor, Bundle, Dialer, Domain, Limits, Listener, LiveIdentity, Pin, Pinned, TlsCredentials,
    Trust,
};

const HOUR: time::Duration = time::Duration::hours(1);
const OPEN: OpenSession = OpenSession { until: 5, highest: 6 };

struct Site {
    domain: TrustDomain,
    anchor: Vec<u8>,
    ca: IssuingCa,
}

impl Site {
    fn new(name: &str) -> Self {
        let domain: TrustDomain = format!("{name}.fed").parse().unwrap();
        let now = OffsetDateTime::now_utc();
        let key = || Arc::new(SoftwareKey::generate(Algorithm::P384).unwrap());
        let (root_key, ca_key) = (key(), key());
        let root = make_root(&root_key, &domain, std(HOUR * 1000), now).unwrap();
        let ca =
            issue_ca(&root_key, &root, ca_key.public_key(), &domain, std(HOUR * 100), now).unwrap();
        let ca = IssuingCa::new(domain.clone(), ca, ca_key).unwrap();
        Self { domain, anchor: root.der().to_vec(), ca }
    }

    fn identity(&self, subject: Subject) -> Arc<LiveIdentity> {
        let ips = vec!["127.0.0.1".parse().unwrap()];
        let issued =
            self.ca.issue_identity(subject, Vec::new(), ips, std(HOUR), OffsetDateTime::now_utc());
        let issued = issued.unwrap();
        let chain =
            issued.chain.iter().map(|certificate| certificate.der().to_vec().into()).collect();
        let key = PrivatePkcs8KeyDer::from(issued.key.to_pkcs8().unwrap().to_vec());
        LiveIdentity::from_pkcs8(chain, self.anchor.clone().into(), key).unwrap()
    }

    fn agent(&self, cluster: &str) -> Arc<LiveIdentity> {
        self.identity(Subject::Agent(SiteName::new(cluster).unwrap()))
    }
}

fn std(duration: time::Duration) -> Duration {
    duration.try_into().unwrap()
}

fn trust(sites: &[&Site]) -> Arc<Trust> {
    let domain = |site: &&Site| {
        (site.domain.clone(), Domain { anchors: vec![site.anchor.clone()], ..Domain::default() })
    };
    Trust::new(Bundle {
        sequence: 1,
        domains: sites.iter().map(domain).collect(),
        ..Bundle::default()
    })
}

fn cluster(name: &str) -> ClusterName {
    ClusterName::new(name).unwrap()
}

fn workload(name: &str) -> WorkloadName {
    WorkloadName::new(name).unwrap()
}

fn copy(name: &str, epoch: u64) -> Arc<DesiredCopy> {
    Arc::new(DesiredCopy {
        workload: workload(name),
        organisation: OrgName::new("stadt").unwrap(),
        epoch,
        role: DesiredRole::Active,
        mode: Mode::Parallel { copies: 1 },
        generation: 0,
        stop_budget: 1,
        manifests: Arc::new([]),
        secrets: Arc::new([]),
        sealed_manifests: Arc::new([]),
        pod_security: Default::default(),
        release: None,
        stored: None,
        excluded: [].into(),
        distrust: Default::default(),
        database: None,
        data: None,
        amounts: Amounts::default(),
    })
}

/// A daemon that records its calls.
struct Scripted {
    desired: watch::Sender<Desired>,
    calls: Mutex<Vec<String>>,
}

impl Scripted {
    fn note(&self, what: &str, cluster: &ClusterName) {
        self.calls.lock().unwrap().push(format!("{what} {cluster}"));
    }
}

impl AgentService for Scripted {
    async fn read(
        &self,
        cluster: &ClusterName,
        known: &BTreeSet<WorkloadName>,
    ) -> Result<Desired, AgentServiceError> {
        self.note(&format!("read {known:?}"), cluster);
        if *cluster == self::cluster("unknown") {
            return Err(AgentServiceError::Unknown(cluster.clone()));
        }
        Ok(self.desired.borrow().clone())
    }

    async fn next(
        &self,
        _cluster: &ClusterName,
        _known: &BTreeSet<WorkloadName>,
        after: &Desired,
    ) -> Result<Desired, AgentServiceError> {
        let mut changes = self.desired.subscribe();
        let next = changes.wait_for(|desired| desired.index > after.index).await;
        next.map(|next| next.clone())
            .map_err(|error| AgentServiceError::Unavailable(error.to_string()))
    }

    fn distrust(
        &self,
        _cluster: &ClusterName,
    ) -> Result<BTreeMap<WorkloadName, Distrust>, AgentServiceError> {
        let desired = self.desired.borrow();
        let all =
            desired.workloads.iter().map(|(name, copy)| (name.clone(), copy.distrust.clone()));
        Ok(all.filter(|(_, distrust)| !distrust.is_empty()).collect())
    }

    async fn renew(
        &self,
        cluster: &ClusterName,
        renewal: Renewal,
    ) -> Result<RenewalMessages, AgentServiceError> {
        self.note("renew", cluster);
        let id = MembershipId { term: 1, node: 1, index: 1 };
        let voters = Voters::uniform([NodeId(1)]);
        let heard = [
            RenewalMessage::Membership(Membership { id, voters }),
            RenewalMessage::Answer(Answer { renewal, voter: NodeId(1), membership: id }),
            RenewalMessage::Refused(Refusal { voter: NodeId(2), why: Refused::Lost }),
        ];
        Ok(stream::iter(heard).boxed())
    }

    async fn submit(
        &self,
        cluster: &ClusterName,
        envelope: Vec<u8>,
    ) -> Result<Outcome, AgentServiceError> {
        self.note(&format!("submit {}", envelope.len()), cluster);
        if envelope.is_empty() {
            return Err(AgentServiceError::Unavailable("there is no leader".to_owned()));
        }
        Ok(Outcome::Accepted(Accepted::Changed { version: 5 }))
    }

    async fn sessions(&self, cluster: &ClusterName) -> Result<Sessions, AgentServiceError> {
        self.note("sessions", cluster);
        Ok(Sessions {
            federation: FederationId::default(),
            generation: 2,
            last: 3,
            time: 4,
            open: Some(OPEN),
        })
    }

    async fn certify(&self, request: LoginRequest) -> Result<Certified, AgentServiceError> {
        self.calls.lock().unwrap().push(format!("certify {}", request.csr));
        Ok(Certified { chain: vec![vec![1]], anchor: vec![2], anchors: vec![vec![2], vec![3]] })
    }
}

struct Served {
    desk: Arc<Scripted>,
    questions: Questions,
    address: verbund_tls::Address,
    site: Site,
    stranger: Site,
}

async fn served() -> Served {
    let (site, stranger) = (Site::new("alpha"), Site::new("beta"));
    let desired = Desired {
        index: 10,
        lease: Some(DesiredLease {
            generation: 1,
            opened: 5,
            length: 8_400,
            margin: 1_600,
            longest_length: 8_400,
            longest_margin: 1_600,
            incarnation: 0,
        }),
        workloads: BTreeMap::from([(workload("a"), copy("a", 1))]),
        ..Desired::nothing(cluster("one"))
    };
    let desk = Arc::new(Scripted { desired: watch::Sender::new(desired), calls: Mutex::default() });

    let node = site.identity(Subject::Node(NodeId::mint(0, 1)));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let trust = trust(&[&site, &stranger]);
    let acceptor =
        Acceptor::start(listener, Listener::Admin, trust, &node, Limits::default()).unwrap();
    let address = acceptor.local_addr().into();

    let questions = Questions::new();
    let incoming = acceptor.map(|accepted| Ok::<_, std::io::Error>(accepted.stream));
    let (serving, own, asked) = (desk.clone(), site.domain.clone(), questions.clone());
    tokio::spawn(async move { serve(serving, own, asked, incoming, std::future::pending()).await });
    Served { desk, questions, address, site, stranger }
}

impl Served {
    fn link(&self, identity: Arc<LiveIdentity>) -> Link {
        Link::new(self.dial(identity))
    }

    fn dial(&self, identity: Arc<LiveIdentity>) -> verbund_agent_link::Dialled {
        let credentials = TlsCredentials { trust: trust(&[&self.site, &self.stranger]), identity };
        // The first address refuses connections, so that the link tries the next one.
        let nobody = "127.0.0.1:1".parse().unwrap();
        let addresses = vec![nobody, self.address.clone()];
        DialTarget { who: DialAs::Agent(credentials), dialer: Dialer::default(), addresses }.dial()
    }

    fn calls(&self) -> Vec<String> {
        self.desk.calls.lock().unwrap().clone()
    }
}

fn renewal(of: &str) -> Renewal {
    Renewal {
        cluster: cluster(of),
        generation: Generation(1),
        length: 8_400,
        nonce: Nonce(1),
        incarnation: Incarnation(1),
    }
}

#[tokio::test]
async fn watch_delivers_changes_of_the_desired_state() {
    let served = served().await;
    let link = served.link(served.site.agent("one"));
    let mut watch = link.watch(cluster("one"), &BTreeSet::from([workload("old")])).await.unwrap();

    let first = watch.next().await.unwrap();
    assert!(first.first);
    assert_eq!((first.desired.index, first.desired.lease.unwrap().generation), (10, 1));
    assert_eq!(first.changed, BTreeSet::from([workload("a")]));
    assert_eq!(served.calls(), ["read {\"old\"} one"]);

    served.desk.desired.send_modify(|desired| {
        desired.index = 12;
        desired.lease = None;
        desired.workloads = BTreeMap::from([(workload("b"), copy("b", 2))]);
    });
    let second = watch.next().await.unwrap();
    assert!(!second.first);
    assert_eq!(
        second.changed,
        BTreeSet::from([workload("a"), workload("b")]),
        "a removed workload must count as changed"
    );
    assert_eq!(second.desired.workloads.keys().collect::<Vec<_>>(), [&workload("b")]);
    assert_eq!((second.desired.index, second.desired.lease), (12, None));
}

/// The part of a watch's request by which agents up to 0.5 differ.
#[derive(Clone, prost::Message)]
struct Unversioned {
    #[prost(bool, tag = "5")]
    keeps_data: bool,
}

#[tokio::test]
async fn agent_that_is_too_old_gets_its_lease_but_no_state() {
    let served = served().await;
    let watch = async |keeps_data| {
        let mut client = tonic::client::Grpc::new(served.dial(served.site.agent("one")).channel);
        client.ready().await.unwrap();
        let request = tonic::Request::new(Unversioned { keeps_data });
        let path = "/verbund.agent.v1.Agent/Watch".parse().unwrap();
        let codec = tonic_prost::ProstCodec::<_, ()>::default();
        client.server_streaming(request, path, codec).await?.into_inner().message().await
    };

    let refusal: tonic::Status = watch(false).await.unwrap_err();
    assert!(refusal.message().contains(concat!("update it to ", env!("CARGO_PKG_VERSION"))));
    assert_eq!(served.calls(), [""; 0]);
    assert_eq!(served.questions.too_old(), [cluster("one")]);
    let answers = served.link(served.site.agent("one")).renew(&renewal("one")).await.unwrap();
    assert_eq!(answers.count().await, 3);

    // SKEW(0.5): its agents send this.
    assert!(watch(true).await.unwrap().is_some());
}

#[tokio::test]
async fn renewals_envelopes_and_sessions_reach_the_daemon() {
    let served = served().await;
    let link = served.link(served.site.agent("one"));
    let heard: Vec<_> =
        link.renew(&renewal("one")).await.unwrap().map(Result::unwrap).collect().await;
    assert!(matches!(
        &heard[..],
        [RenewalMessage::Membership(_), RenewalMessage::Answer(_), RenewalMessage::Refused(_)]
    ));
    let outcome = link.submit(vec![1, 2, 3]).await.unwrap();
    assert_eq!(outcome, Outcome::Accepted(Accepted::Changed { version: 5 }));
    let sessions = link.sessions().await.unwrap();
    assert_eq!((sessions.last, sessions.open), (3, Some(OPEN)));
    assert!(
        matches!(link.submit(Vec::new()).await, Err(LinkError::Unavailable(why)) if why.contains("there is no leader"))
    );
    let too_large = vec![0; verbund_identity::envelope::MAX_ENVELOPE + 1];
    assert!(matches!(link.submit(too_large).await, Err(LinkError::Refused(_))));
    assert_eq!(served.calls(), ["renew one", "submit 3 one", "sessions one", "submit 0 one"]);
}

#[tokio::test]
async fn agent_cannot_renew_another_clusters_lease() {
    let served = served().await;
    let link = served.link(served.site.agent("one"));
    let refused = link.renew(&renewal("two")).await.map(drop);
    assert!(
        matches!(refused, Err(LinkError::Refused(why)) if why.contains("cannot renew the lease of two"))
    );
    assert_eq!(served.calls(), [""; 0]);
    let unknown = served.link(served.site.agent("unknown"));
    let mut watch = unknown.watch(cluster("unknown"), &BTreeSet::new()).await.unwrap();
    assert!(matches!(watch.next().await, Err(LinkError::Refused(_))));
}

#[tokio::test]
async fn only_agents_of_the_site_may_call() {
    let served = served().await;
    let node = served.site.identity(Subject::Node(NodeId::mint(0, 2)));
    let user = served.site.identity(Subject::User(verbund_model::UserId::new("u").unwrap()));

    for identity in [node, user, served.stranger.agent("one")] {
        let who = identity.id();
        // The client trusts both sites, so that the refusal comes from the server.
        let credentials =
            TlsCredentials { trust: trust(&[&served.site, &served.stranger]), identity };
        let target = DialTarget {
            who: DialAs::Agent(credentials),
            dialer: Dialer::default(),
            addresses: vec![served.address.clone()],
        };
        let refused = Link::new(target.dial()).sessions().await;
        assert!(refused.is_err(), "{who}");
    }
    assert_eq!(served.calls(), [""; 0]);

    // Control: an agent of the site may call.
    assert!(served.link(served.site.agent("one")).sessions().await.is_ok());
}

#[tokio::test]
async fn caller_without_certificate_may_only_request_one() {
    let served = served().await;
    let pinned = Pinned {
        pin: Pin::of_certificate(&served.site.anchor).unwrap(),
        domain: Some(served.site.domain.clone()),
    };
    let dial = |pinned: Pinned| {
        let addresses = vec![served.address.clone()];
        Link::new(
            DialTarget { who: DialAs::Nobody(pinned), dialer: Dialer::default(), addresses }.dial(),
        )
    };
    let request = LoginRequest {
        federation: FederationId::default(),
        key: KeyId::default(),
        time: 0,
        csr: "CSR".to_owned(),
        signature: Vec::new(),
    };

    let link = dial(pinned.clone());
    let certified =
        Certified { chain: vec![vec![1]], anchor: vec![2], anchors: vec![vec![2], vec![3]] };
    assert_eq!(link.certify(&request).await.unwrap(), certified);
    assert!(matches!(link.sessions().await, Err(LinkError::Refused(_))));
    assert_eq!(served.calls(), ["certify CSR"]);

    let other = Pinned { pin: Pin::of_certificate(&served.stranger.anchor).unwrap(), ..pinned };
    assert!(matches!(dial(other).certify(&request).await, Err(LinkError::Unreachable(_))));
}

#[tokio::test]
async fn daemon_gets_answers_from_the_agent() {
    let served = served().await;
    let query = Question::Logs(LogQuery {
        workload: workload("a"),
        pod: None,
        container: None,
        tail: 5,
        since: None,
        previous: false,
    });
    assert_eq!(
        served.questions.ask(&cluster("one"), &query).await,
        Err(QueryError::NotHere(cluster("one")))
    );

    let link = served.link(served.site.agent("one"));
    let mut questions = link.questions().await.unwrap();
    let answers = questions.answers();
    let line = LogLine {
        pod: "p".to_owned(),
        container: "c".to_owned(),
        time: None,
        text: "hello".to_owned(),
    };
    let found = AgentAnswer::Logs(vec![line]);
    let reply = found.clone();
    tokio::spawn(async move {
        while let Ok((number, verbund_agent_link::AgentTask::Question(question))) =
            questions.next().await
        {
            let answer = match question {
                Question::Logs(_) => Ok(reply.clone()),
                Question::Events(_)
                | Question::Rollout(_)
                | Question::Pods(_)
                | Question::Proof(_) => Err("no events".to_owned()),
                Question::Data(_) | Question::Stored(_) | Question::Clear(_) => {
                    Ok(AgentAnswer::Data(Vec::new()))
                }
                Question::DryRun(_) => Ok(AgentAnswer::DryRun(Vec::new())),
            };
            answers.answer(number, answer).await;
        }
    });

    assert_eq!(served.questions.ask(&cluster("one"), &query).await, Ok(found));
    let failed = served.questions.ask(&cluster("one"), &Question::Events(workload("a"))).await;
    assert!(matches!(failed, Err(QueryError::Failed { reason, .. }) if reason == "no events"));

    // The agent has announced that it supports this question.
    let data = served.questions.ask(&cluster("one"), &Question::Data(workload("a"))).await;
    assert_eq!(data, Ok(AgentAnswer::Data(Vec::new())));
}

#[test]
fn long_logs_lose_their_oldest_lines() {
    let line = |number: usize| LogLine {
        pod: "p".to_owned(),
        container: "c".to_owned(),
        time: None,
        text: "x".repeat(number),
    };
    let AgentAnswer::Logs(lines) =
        AgentAnswer::Logs((0..3_000).map(line).collect()).bounded(512 * 1024)
    else {
        unreachable!()
    };
    assert!(!lines.is_empty() && lines.len() < 3_000);
    assert_eq!(lines.last().unwrap().text.len(), 2_999, "the newest lines must stay");
}
