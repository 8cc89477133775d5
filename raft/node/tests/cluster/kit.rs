//! Runs whole nodes in one process, with real keys, certificates, TLS on loopback, and stores in
//! temporary directories.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicI64, AtomicU32, AtomicU64, Ordering};
use std::sync::{Arc, Once};
use std::time::{Duration, Instant};

use bytes::Bytes;
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use tempfile::TempDir;
use time::OffsetDateTime;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;
use verbund_identity::{Envelope, Statement, Subject, key_id};
use verbund_keys::{AwsVerifier, Signer, SoftwareKey};
use verbund_machine::{FORMAT, MIN_FORMAT};
use verbund_model::resource::{Der, OrgRole, UserRole};
use verbund_model::{
    Accepted, Algorithm, Command, Document, FederationId, NodeId, Outcome, UserId,
};
use verbund_node::tamper::Defence;
use verbund_node::{
    Clock, HeadSettings, HeadSigner, NodeConfig, NodeHandle, NodeParts, Role, StartError,
    SystemClock, Timing, bundle_of, routes_of,
};
use verbund_samples::Site;
use verbund_store::{Header, Store, StoreOptions};
use verbund_tls::{
    Acceptor, Bundle, Limits, Listener, LiveIdentity, PeerConnections, PeerConnectionsSettings,
    TlsCredentials, Trust,
};

/// How long a test waits for a condition before it fails.
pub const TIMEOUT: Duration = Duration::from_secs(60);
const DAY: Duration = Duration::from_secs(24 * 60 * 60);
const LANDS: [&str; 6] = ["DE-NI", "DE-HH", "DE-BE", "DE-BY", "DE-SN", "DE-NW"];

/// Prints the log of the nodes if `RUST_LOG` is set.
fn log() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        let filter = tracing_subscriber::EnvFilter::from_default_env();
        tracing_subscriber::fmt().with_env_filter(filter).with_test_writer().init();
    });
}

pub async fn until(what: &str, mut condition: impl FnMut() -> bool) {
    let since = Instant::now();
    while !condition() {
        assert!(since.elapsed() < TIMEOUT, "timed out waiting until {what}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// The system's clock, shifted by a number of milliseconds.
#[derive(Default)]
pub struct ShiftedClock(AtomicI64);

impl ShiftedClock {
    pub fn shift(&self, millis: i64) {
        self.0.store(millis, Ordering::SeqCst);
    }
}

impl Clock for ShiftedClock {
    fn now(&self) -> u64 {
        SystemClock.now().saturating_add_signed(self.0.load(Ordering::SeqCst))
    }
}

/// A key with a session, which signs commands.
pub struct Author {
    pub key: Arc<SoftwareKey>,
    federation: FederationId,
    session: u64,
    sequence: AtomicU64,
    /// The federation generation for which it signs.
    generation: AtomicU32,
}

impl Author {
    pub fn new(federation: FederationId, key: Arc<SoftwareKey>, session: u64) -> Self {
        Self {
            key,
            federation,
            session,
            sequence: AtomicU64::new(0),
            generation: AtomicU32::new(0),
        }
    }

    /// Returns an author whose key is not registered.
    pub fn stranger(cluster: &Cluster) -> Self {
        Self::new(cluster.federation, Arc::new(SoftwareKey::generate(Algorithm::P256).unwrap()), 1)
    }

    /// Signs for a later federation generation from now on.
    pub fn sign_for_generation(&self, generation: u32) {
        self.generation.store(generation, Ordering::SeqCst);
    }

    pub fn envelope(&self, command: Command) -> Bytes {
        let sequence = self.sequence.fetch_add(1, Ordering::SeqCst);
        let statement = Statement::new(
            (self.federation, self.generation.load(Ordering::SeqCst)),
            key_id(self.key.public_key()),
            (self.session, sequence),
            SystemClock.now() + 10 * 60 * 1000,
            command,
        );
        self.sign(&statement)
    }

    pub fn sign(&self, statement: &Statement) -> Bytes {
        Envelope::direct(statement, |message| self.key.sign(message)).unwrap().to_bytes().into()
    }
}

/// Creates the keys of a site in one of the Länder.
fn new_site(number: usize, address: Option<SocketAddr>) -> Site {
    let site =
        Site::new(&format!("site-{number}"), &format!("org-{number}"), SystemClock.now()).unwrap();
    // A node without inbound connections from other nodes may still have an address for clients.
    let address = address.map_or("api=127.0.0.1:1".to_owned(), |address| address.to_string());
    Site {
        land: LANDS[(number - 1) % LANDS.len()].parse().unwrap(),
        address: address.parse().unwrap(),
        ..site
    }
}

/// Issues a certificate of a site's CA for any subject.
pub fn issue_identity(site: &Site, subject: Subject) -> Arc<LiveIdentity> {
    let names = vec!["localhost".to_owned()];
    let identity =
        site.ca.issue_identity(subject, names, Vec::new(), DAY, OffsetDateTime::now_utc()).unwrap();
    let chain = identity.chain.iter().map(|c| CertificateDer::from(c.der().to_vec())).collect();
    let key = PrivatePkcs8KeyDer::from(identity.key.to_pkcs8().unwrap().to_vec());
    LiveIdentity::from_pkcs8(chain, CertificateDer::from(site.root.der().to_vec()), key).unwrap()
}

struct Heads(Arc<SoftwareKey>);

impl HeadSigner for Heads {
    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, String> {
        self.0.sign(message).map_err(|e| e.to_string())
    }
}

/// A running node, and the data with which it can be restarted.
pub struct Running {
    pub id: NodeId,
    pub site: usize,
    pub node: NodeHandle,
    pub trust: Arc<Trust>,
    pub clock: Arc<ShiftedClock>,
    pub address: Option<SocketAddr>,
    /// The free bytes that its disk reports.
    pub free: Arc<AtomicU64>,
    listening: Option<JoinHandle<()>>,
}

/// The data with which a stopped node is restarted: its id, its site, and its address.
pub type Gone = (NodeId, usize, Option<SocketAddr>);

impl Running {
    pub fn alarms(&self) -> Vec<&'static str> {
        self.node.alarms().iter().map(|raised| raised.alarm.name()).collect()
    }

    pub fn has_alarm(&self, name: &str) -> bool {
        self.alarms().contains(&name)
    }
}

/// A federation. Stopped nodes leave `None` in `nodes`.
pub struct Cluster {
    pub genesis: Vec<u8>,
    pub federation: FederationId,
    pub sites: Vec<Site>,
    pub nodes: Vec<Option<Running>>,
    pub coordinator: Author,
    pub admin: Author,
    pub timing: Timing,
    pub heads: HeadSettings,
    /// The latest log format that newly started nodes support.
    pub knows_format: u32,
    /// The defences that are off in newly started nodes.
    pub undefended: std::collections::BTreeSet<Defence>,
    dirs: TempDir,
}

/// Returns timing with short elections, so that tests do not wait long.
pub fn quick() -> Timing {
    Timing {
        heartbeat: Duration::from_millis(100),
        election_min: Duration::from_millis(500),
        election_max: Duration::from_millis(1000),
        ..Timing::default()
    }
}

impl Cluster {
    /// Starts a federation with one node, which leads, and opens sessions for the coordinator and
    /// the administrator.
    pub async fn found() -> Self {
        Self::found_with(quick()).await
    }

    pub async fn found_with(timing: Timing) -> Self {
        let cluster = Box::pin(Self::found_at(FORMAT, timing)).await;
        cluster.must(0, cluster.provider_role()).await;
        cluster
    }

    /// Like [`Self::of`], with a log format that is too low for the writes of users.
    pub async fn before_upgrade(count: usize) -> Self {
        Box::pin(Self::found_at(MIN_FORMAT - 1, quick())).await.grown(count).await
    }

    async fn found_at(format: u32, timing: Timing) -> Self {
        log();
        let (listener, address) = listen().await;
        let site = new_site(1, Some(address));

        let coordinator = Arc::new(SoftwareKey::generate(Algorithm::P384).unwrap());
        let admin = Arc::new(SoftwareKey::generate(Algorithm::P256).unwrap());
        let keys = vec![coordinator.public_key().clone()];
        let mut genesis =
            site.genesis(SystemClock.now(), keys, admin.public_key().clone()).unwrap();
        genesis.format = format;
        let genesis = genesis.to_bytes();
        let federation = FederationId(verbund_identity::sha256(&genesis));

        let mut cluster = Self {
            coordinator: Author::new(federation, coordinator, 1),
            admin: Author::new(federation, admin, 1),
            genesis,
            federation,
            sites: vec![site],
            nodes: Vec::new(),
            timing,
            heads: HeadSettings { interval: Duration::from_millis(200), ..HeadSettings::default() },
            knows_format: FORMAT,
            undefended: std::collections::BTreeSet::new(),
            dirs: tempfile::tempdir().unwrap(),
        };

        let running = cluster.start(NodeId::mint(0, 1), 0, Some(listener), true, None).await;
        cluster.nodes.push(Some(running));
        until("the founder leads", || cluster.node(0).status().role == Role::Leader).await;
        cluster.open_sessions().await;
        cluster
    }

    /// Starts a federation of `count` voters, each with its own organisation and Land.
    pub async fn of(count: usize) -> Self {
        Self::found().await.grown(count).await
    }

    async fn grown(mut self, count: usize) -> Self {
        for _ in 1..count {
            self.admit().await;
        }
        self.until_voters(count).await;
        self
    }

    async fn open_sessions(&self) {
        self.must(0, self.coordinator.envelope(Command::OpenSession {})).await;
        self.must(0, self.admin.envelope(Command::OpenSession {})).await;
    }

    /// Returns the envelope with which the administrator gets the role for [`Self::entry`].
    pub fn provider_role(&self) -> Bytes {
        let bind = Command::BindRole {
            organisation: self.sites[0].organisation.clone(),
            user: UserId::new("admin").unwrap(),
            role: UserRole::CloudServiceAnbieter,
            sites: std::collections::BTreeSet::new(),
        };
        self.admin.envelope(bind)
    }

    pub fn running(&self, index: usize) -> &Running {
        self.nodes[index].as_ref().expect("the node runs")
    }

    pub fn node(&self, index: usize) -> &NodeHandle {
        &self.running(index).node
    }

    pub fn all(&self) -> impl Iterator<Item = &Running> {
        self.nodes.iter().flatten()
    }

    /// Submits an envelope at a node. Repeats it while there is no leader or the outcome is
    /// unknown.
    pub async fn submit(&self, index: usize, envelope: Bytes) -> Outcome {
        let since = Instant::now();
        loop {
            match self.node(index).submit(envelope.clone()).await {
                Ok(submitted) => return submitted.outcome,
                Err(error) => assert!(since.elapsed() < TIMEOUT, "cannot submit: {error}"),
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    /// Like [`Self::submit`], but fails the test if the envelope is refused.
    pub async fn must(&self, index: usize, envelope: Bytes) -> Accepted {
        match self.submit(index, envelope).await {
            Outcome::Accepted(accepted) => accepted,
            Outcome::Refused(refusal) => panic!("refused: {refusal}"),
        }
    }

    /// Returns an envelope in which the administrator writes a catalogue entry.
    pub fn entry(&self, name: &str) -> Bytes {
        self.entry_of(name, 10)
    }

    /// Like [`Self::entry`], with a document of about `bytes` bytes.
    pub fn entry_of(&self, name: &str, bytes: usize) -> Bytes {
        let document =
            Document::from_value(&serde_json::json!({ "text": "x".repeat(bytes) })).unwrap();
        self.admin.envelope(Command::ApplyCatalogueEntry {
            name: name.parse().unwrap(),
            organisation: self.sites[0].organisation.clone(),
            schema_version: 1,
            document,
        })
    }

    /// Admits a new site and starts its node. Returns its index.
    pub async fn admit(&mut self) -> usize {
        let (listener, address) = listen().await;
        let id = self.admit_only(Some(address)).await;
        self.start_joiner(id, Some(listener)).await
    }

    /// Like [`Self::admit`], for a site that allows no inbound connections.
    pub async fn admit_silent(&mut self) -> usize {
        let id = self.admit_only(None).await;
        self.start_joiner(id, None).await
    }

    /// Admits a new site, and starts its node only after `meanwhile`, with the members that it
    /// learned on joining.
    pub async fn admit_late(
        &mut self,
        listens: bool,
        meanwhile: impl AsyncFnOnce(&mut Self),
    ) -> usize {
        let (listener, address) = listens.then_some(listen().await).unzip();
        // The site is in the founder's Land, so later sites get their votes first.
        let id = self
            .admit_site(Site {
                land: self.sites[0].land,
                ..new_site(self.sites.len() + 1, address)
            })
            .await;
        let (site, given) = (self.sites.len() - 1, self.members_for(id, self.first_running()));

        meanwhile(self).await;
        let running = self.start(id, site, listener, false, Some(given)).await;
        self.nodes.push(Some(running));
        self.nodes.len() - 1
    }

    /// Invites a site, requests its admission and approves it.
    pub async fn admit_only(&mut self, address: Option<SocketAddr>) -> NodeId {
        self.admit_site(new_site(self.sites.len() + 1, address)).await
    }

    async fn admit_site(&mut self, site: Site) -> NodeId {
        let number = self.sites.len() + 1;
        let contact = self.first_running();

        let org_admin = SoftwareKey::generate(Algorithm::P256).unwrap();
        let create = Command::CreateOrganisation {
            name: site.organisation.clone(),
            display_name: format!("Organisation {number}"),
            roles: [OrgRole::Plattformbetreiber].into(),
            administrator: UserId::new("admin").unwrap(),
            administrator_key: org_admin.public_key().clone(),
        };
        self.must(contact, self.coordinator.envelope(create)).await;

        let one_time = Arc::new(SoftwareKey::generate(Algorithm::P256).unwrap());
        let invite = Command::Invite {
            key: one_time.public_key().clone(),
            site: site.domain.site.clone(),
            organisation: site.organisation.clone(),
            expires: SystemClock.now() + 60 * 60 * 1000,
        };
        self.must(contact, self.coordinator.envelope(invite)).await;

        let request = site.ask(&self.federation, &key_id(one_time.public_key())).unwrap();
        let accepted =
            self.must(contact, Author::new(self.federation, one_time, 0).envelope(request)).await;
        let Accepted::Waiting { subject, .. } = accepted else {
            panic!("the request is not waiting: {accepted:?}")
        };

        let approved =
            self.must(contact, self.coordinator.envelope(Command::Approve { subject })).await;
        let Accepted::Admitted { node } = approved else {
            panic!("the site was not admitted: {approved:?}")
        };
        self.sites.push(site);
        node
    }

    /// Starts an admitted node with the trust bundle and the routes of a running one.
    async fn start_joiner(&mut self, id: NodeId, listener: Option<TcpListener>) -> usize {
        let given = self.members_for(id, self.first_running());
        let running = self.start(id, self.sites.len() - 1, listener, false, Some(given)).await;
        self.nodes.push(Some(running));
        self.nodes.len() - 1
    }

    /// Returns the trust bundle and the routes that the joiner `id` gets from the node at
    /// `contact`.
    fn members_for(
        &self,
        id: NodeId,
        contact: usize,
    ) -> (Bundle, BTreeMap<NodeId, verbund_tls::Route>) {
        let known = self.node(contact).read_stale().0;
        (bundle_of(&known, &Bundle::default()), routes_of(&known, id, &Default::default()))
    }

    fn first_running(&self) -> usize {
        self.nodes.iter().position(Option::is_some).unwrap()
    }

    async fn start(
        &self,
        id: NodeId,
        site: usize,
        listener: Option<TcpListener>,
        found: bool,
        given: Option<(Bundle, BTreeMap<NodeId, verbund_tls::Route>)>,
    ) -> Running {
        self.try_start(id, site, listener, found, given).await.unwrap()
    }

    async fn try_start(
        &self,
        id: NodeId,
        site: usize,
        listener: Option<TcpListener>,
        found: bool,
        given: Option<(Bundle, BTreeMap<NodeId, verbund_tls::Route>)>,
    ) -> Result<Running, StartError> {
        self.try_start_in(&self.dir(id, site), id, site, listener, found, given).await
    }

    async fn try_start_in(
        &self,
        dir: &Path,
        id: NodeId,
        site: usize,
        listener: Option<TcpListener>,
        found: bool,
        given: Option<(Bundle, BTreeMap<NodeId, verbund_tls::Route>)>,
    ) -> Result<Running, StartError> {
        let free = Arc::new(AtomicU64::new(u64::MAX));
        let header = Header { node: id.0, federation: self.federation.0.0 };
        let store = match Store::header_of(dir).unwrap() {
            Some(_) => reopen(dir, header, &free).await,
            None => Store::create(dir, header, options(&free)).unwrap(),
        };

        let identity = issue_identity(&self.sites[site], Subject::Node(id));
        let (bundle, routes) = given.unwrap_or_default();
        let trust = Trust::new(bundle);
        let credentials = TlsCredentials { trust: trust.clone(), identity: identity.clone() };
        let (connections, inbound) =
            PeerConnections::new(credentials, PeerConnectionsSettings::default());
        connections.set_routes(routes);

        let address = listener.as_ref().map(|listener| listener.local_addr().unwrap());
        let listening = listener.map(|listener| {
            let kind = Listener::Peers { joining: false };
            let mut acceptor =
                Acceptor::start(listener, kind, trust.clone(), &identity, Limits::default())
                    .unwrap();
            let serving = connections.clone();
            tokio::spawn(async move {
                while let Some(accepted) = acceptor.next().await {
                    serving.accept(accepted).await;
                }
            })
        });

        let clock = Arc::new(ShiftedClock::default());
        let mut config = NodeConfig::new(id, self.genesis.clone());
        config.found = found;
        config.known_format = self.knows_format;
        config.undefended = self.undefended.clone();
        config.accepts_nothing = address.is_none();
        config.timing = self.timing.clone();
        config.heads = self.heads.clone();
        let parts = NodeParts {
            store,
            trust: trust.clone(),
            connections: connections.clone(),
            incoming: inbound.peers,
            verifier: Arc::new(AwsVerifier),
            signer: Arc::new(Heads(self.sites[site].node_key.clone())),
            clock: clock.clone(),
        };

        match NodeHandle::start(config, parts).await {
            Ok(node) => Ok(Running { id, site, node, trust, clock, address, free, listening }),
            Err(error) => {
                listening.iter().for_each(JoinHandle::abort);
                Err(error)
            }
        }
    }

    /// Returns the directory of a node's store. Founders of two generations may have the same id,
    /// so the site is part of the name.
    pub fn dir(&self, id: NodeId, site: usize) -> PathBuf {
        self.dirs.path().join(format!("{id}-{site}"))
    }

    pub fn header(&self, id: NodeId) -> Header {
        Header { node: id.0, federation: self.federation.0.0 }
    }

    /// Carries out the recovery that a stopped node has accepted, and starts the node as the
    /// founder of the next generation.
    pub async fn found_next_generation(&mut self, index: usize, (id, site, address): Gone) {
        let (dir, header) = (self.dir(id, site), self.header(id));
        let since = Instant::now();
        let founder = loop {
            match verbund_node::carry_out(&dir, header) {
                Ok(founder) => break founder.expect("the store has a recovery to carry out"),
                // The node's last task is still running.
                Err(error) if since.elapsed() < TIMEOUT && error.to_string().contains("in use") => {
                    tokio::time::sleep(Duration::from_millis(20)).await;
                }
                Err(error) => panic!("{error}"),
            }
        };
        std::fs::rename(&dir, self.dir(founder, site)).unwrap();
        self.revive(index, (founder, site, address)).await;
    }

    /// Adds a node with its own key to a site.
    pub async fn add_node(&mut self, contact: usize, site: usize) -> usize {
        self.add_node_over(contact, site, |_, _| ()).await
    }

    /// Like [`Self::add_node`]. `prepare` fills the node's directory before it starts.
    pub async fn add_node_over(
        &mut self,
        contact: usize,
        site: usize,
        prepare: impl FnOnce(&Self, NodeId),
    ) -> usize {
        let (listener, address) = listen().await;
        self.sites[site].node_key = Arc::new(SoftwareKey::generate(Algorithm::P256).unwrap());
        let of = &self.sites[site];
        let binding = verbund_identity::node_binding(
            &self.federation,
            &of.domain.site,
            of.node_key.public_key(),
        );

        let add = Command::AddNode {
            site: of.domain.site.clone(),
            key: of.node_key.public_key().clone(),
            addresses: vec![address.to_string().parse().unwrap()],
            issuing_proof: Der(of.ca.signer().sign(&binding).unwrap()),
            node_proof: Der(of.node_key.sign(&binding).unwrap()),
        };
        let Accepted::Admitted { node } = self.must(contact, self.admin.envelope(add)).await else {
            panic!("the node was not added")
        };

        prepare(self, node);
        let given = self.members_for(node, contact);
        let running = self.start(node, site, Some(listener), false, Some(given)).await;
        self.nodes.push(Some(running));
        self.nodes.len() - 1
    }

    /// Stops a node without a handover.
    pub async fn kill(&mut self, index: usize) -> Gone {
        let running = self.nodes[index].take().expect("the node runs");
        running.listening.iter().for_each(JoinHandle::abort);
        running.node.stop().await;
        (running.id, running.site, running.address)
    }

    /// Restarts a stopped node over its directory.
    pub async fn revive(&mut self, index: usize, (id, site, address): Gone) {
        let listener = match address {
            Some(address) => Some(rebind(address).await),
            None => None,
        };
        let running = self.start(id, site, listener, id == NodeId::mint(0, 1), None).await;
        self.nodes[index] = Some(running);
    }

    /// Starts a second process of a running node over a copy of its directory, at another address.
    pub async fn start_copy(&mut self, of: usize, dir: &Path) -> usize {
        let Running { id, site, .. } = *self.running(of);
        let (listener, _) = listen().await;
        let running = self.try_start_in(dir, id, site, Some(listener), false, None).await.unwrap();
        self.nodes.push(Some(running));
        self.nodes.len() - 1
    }

    /// Starts a stopped node whose start must fail. Returns the error.
    pub async fn does_not_revive(&self, (id, site, address): Gone) -> String {
        let listener = match address {
            Some(address) => Some(rebind(address).await),
            None => None,
        };
        match self.try_start(id, site, listener, id == NodeId::mint(0, 1), None).await {
            Ok(_) => panic!("node {id} has started"),
            Err(error) => error.to_string(),
        }
    }

    /// Returns the leader, once all running nodes agree on it.
    pub async fn leader(&self) -> usize {
        let mut found = None;
        until("all nodes agree on a leader", || {
            let leaders: Vec<_> = self.all().map(|running| running.node.status().leader).collect();
            let first = leaders[0];
            found = self.nodes.iter().position(|n| n.as_ref().is_some_and(|n| Some(n.id) == first));
            found.is_some() && leaders.iter().all(|leader| *leader == first)
        })
        .await;
        found.unwrap()
    }

    /// Returns a running node that does not lead.
    pub async fn follower(&self) -> usize {
        let leader = self.leader().await;
        self.nodes.iter().enumerate().position(|(i, node)| i != leader && node.is_some()).unwrap()
    }

    pub async fn until_voters(&self, count: usize) {
        until(&format!("{count} nodes vote"), || {
            self.all().all(|running| {
                let voters = running.node.status().voters;
                voters.len() == 1 && voters[0].len() == count
            })
        })
        .await;
    }

    /// Waits until all running nodes have the same state and history.
    pub async fn until_equal(&self) {
        until("all nodes have the same head", || {
            let heads: Vec<_> = self.all().map(|running| running.node.status().head).collect();
            heads.iter().all(|head| *head == heads[0])
        })
        .await;
    }
}

fn options(free: &Arc<AtomicU64>) -> StoreOptions {
    // Tests do not depend on the free space of the machine.
    let free = free.clone();
    let free_space = Arc::new(move |_: &std::path::Path| Ok(free.load(Ordering::SeqCst)));
    StoreOptions { low_water: 1 << 20, free_space, ..StoreOptions::default() }
}

/// Opens a store. That of a killed node stays locked until the node's last task has ended.
async fn reopen(dir: &std::path::Path, header: Header, free: &Arc<AtomicU64>) -> Store {
    let since = Instant::now();
    loop {
        match Store::open(dir, header, options(free)) {
            Ok(store) => return store,
            Err(verbund_store::OpenError::Locked(_)) if since.elapsed() < TIMEOUT => {
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
            Err(error) => panic!("{error}"),
        }
    }
}

/// Listens at a port that stays reserved for this node while it is stopped.
async fn listen() -> (TcpListener, SocketAddr) {
    let listener =
        TcpListener::bind(("127.0.0.1", verbund_kit::Ports::free().unwrap())).await.unwrap();
    let address = listener.local_addr().unwrap();
    (listener, address)
}

async fn rebind(address: SocketAddr) -> TcpListener {
    let since = Instant::now();
    loop {
        match TcpListener::bind(address).await {
            Ok(listener) => return listener,
            Err(error) => assert!(since.elapsed() < TIMEOUT, "{address} is still in use: {error}"),
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}
