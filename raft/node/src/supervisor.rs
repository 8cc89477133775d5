//! Builds the parts of a node, connects them, and starts them.

pub(crate) mod config;
mod stop;

use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::StreamExt as _;
use openraft::async_runtime::WatchReceiver as _;
use tokio::sync::{Notify, Semaphore, mpsc};
use tonic::transport::Server;
use verbund_identity::{SignatureVerifier, Subject};
use verbund_machine::State;
use verbund_model::{FederationId, NodeId};
use verbund_store::Store;
use verbund_tls::Incoming;

use crate::api::tasks::Tasks;
use crate::api::{Inner, NodeHandle};
use crate::consensus::archive_start::ArchiveStart;
use crate::consensus::members::Members;
use crate::consensus::raft::Raft;
use crate::consensus::raft::image::Durable;
use crate::consensus::raft::log::Log;
use crate::consensus::raft::machine::{Machine, Outputs};
use crate::consensus::raft::network::Network;
use crate::consensus::raft::purge::{Purge, Sending};
use crate::consensus::read::Reads;
use crate::consensus::service::archive::ArchiveService;
use crate::consensus::service::forward::ForwardService;
use crate::consensus::service::raft::{RaftService, Receiving, forget};
use crate::consensus::submit::{Edge, Submitter};
use crate::directive_store::DirectiveStore;
use crate::directives::service::DirectivesService;
use crate::directives::{
    Contacts, DirectiveCatchUp, DirectiveGossip, DirectiveHandler, OldGenerationNotifier,
};
use crate::integrity::service::HeadsService;
use crate::integrity::{Exchange, HeadTracker, MemberCatchUp};
use crate::leases::service::LeaseService;
use crate::leases::{Beats, LeaseVoter, Rounds, recall};
use crate::local::Local;
use crate::local::alarm::{Alarms, directory};
use crate::local::clock::{Clock, PeerClocks};
use crate::local::counters::Counters;
use crate::local::ended::{Ended, judge};
use crate::local::events::Feed;
use crate::local::participation::Participation;
use crate::local::proto::archive_server::ArchiveServer;
use crate::local::proto::directives_server::DirectivesServer;
use crate::local::proto::forward_server::ForwardServer;
use crate::local::proto::heads_server::HeadsServer;
use crate::local::proto::inquiry_server::InquiryServer;
use crate::local::proto::lease_server::LeaseServer;
use crate::local::proto::raft_server::RaftServer;
use crate::local::proto::rosters_server::RostersServer;
use crate::local::published::Published;
use crate::local::ring::Ring;
use crate::local::verifier::{CachedVerifier, Helpers, signed_by};
use crate::peers::gate::Gate;
use crate::peers::inquiry::service::InquiryService;
use crate::peers::inquiry::{MAX_CONCURRENT, MAX_QUESTION};
use crate::peers::transport::Transport;
use crate::peers::{KEEPALIVE, MAX_EXCHANGE, MAX_MESSAGE, Peers};
use crate::recovery::{LogEndReader, is_restored};
use crate::rosters::Rosters;
use crate::rosters::service::RostersService;
use config::{NodeConfig, NodeParts, StartError};

/// The maximum number of peers that wait for an exchange of directives.
const DUE: usize = 256;
/// How long a node whose generation has ended continues to inform its peers of the reason.
const TELL: Duration = Duration::from_secs(2);
/// The maximum number of concurrent calls on one connection.
const MAX_STREAMS: u32 = 512;

impl NodeHandle {
    /// Starts a node on its store. The node loads snapshot and log, serves peers, and takes part in
    /// the federation. If this fails, nothing keeps running.
    pub async fn start(config: NodeConfig, parts: NodeParts) -> Result<Self, StartError> {
        let NodeParts { store, trust, connections, incoming, verifier, signer, clock } = parts;
        let genesis = State::from_genesis(&config.genesis)?;
        check_store(&store, &config, &genesis)?;
        let raft_config = config.timing.to_openraft(genesis.federation().value.id.to_string())?;
        let local = local(&config, &genesis, &store, verifier, clock)?;
        let directive_store =
            DirectiveStore::open(store.tables().clone(), &local.federation, &*local.verifier)?;
        if let Some(ended) = judge(local.generation, &directive_store.proven(), &[]) {
            return Err(ended.into());
        }
        let directive_store = Arc::new(directive_store.of_generation(local.generation));
        let (store, durable) = open_image(store, local.federation).await?;
        let (archive, disk) = (store.archive().clone(), store.disk().clone());
        let peers = Arc::new(Peers::new(local.clone(), connections.clone()));
        let gate = Arc::new(Gate::new(local.clone(), directive_store.clone()));

        let (ring, feed) = (Arc::<Ring>::default(), Arc::new(Feed::new(genesis.applied().index)));
        let (members_changed, sending) = (Arc::<Notify>::default(), Sending::default());
        let outputs = Outputs {
            archive: archive.clone(),
            ring: ring.clone(),
            feed: feed.clone(),
            members_changed: members_changed.clone(),
        };
        let machine =
            Machine::new(local.clone(), outputs, genesis, durable.clone(), sending.clone());
        let last = store.log().last().map_err(raft_error)?;
        let begun = last.is_some() || store.log().purged().map_err(raft_error)?.is_some();
        let refusals = (store.tables().clone(), recall(store.tables(), begun)?);
        let log = Log::new(store.log().clone(), archive.clone());
        let network = Network::new(peers.clone(), sending.clone());
        let raft = Raft::new(config.id.0, Arc::new(raft_config), network, log, machine)
            .await
            .map_err(raft_error)?;
        if config.found {
            found(&raft, config.id).await?;
        }
        let purge = Purge {
            raft: raft.clone(),
            sending,
            disk: disk.clone(),
            kept: config.timing.kept_entries,
        };
        let reads = Reads::start(local.clone(), raft.clone(), peers.clone());
        let edge = Edge {
            local: local.clone(),
            reads: reads.clone(),
            directive_store: directive_store.clone(),
        };
        let submitter = Submitter::start(
            edge,
            raft.clone(),
            peers.clone(),
            disk.clone(),
            config.pending_writes,
        );
        let raft_service = RaftService {
            local: local.clone(),
            gate: gate.clone(),
            disk: disk.clone(),
            helpers: Arc::new(helpers(&local)),
            raft: raft.clone(),
            durable: durable.clone(),
            receiving: Receiving::default(),
        };

        let head_tracker = HeadTracker::new(
            local.clone(),
            ring,
            directive_store.clone(),
            signer.clone(),
            config.heads.clone(),
            &store,
        );
        let head_tracker = Arc::new(head_tracker?);
        let last = last.map_or(0, |last| last.index);
        let log = (store.log().clone(), last);
        let lease_voter = Arc::new(LeaseVoter::new(
            local.clone(),
            raft.clone(),
            head_tracker.clone(),
            signer.clone(),
            refusals,
            log,
        ));
        let rounds =
            Rounds { local: local.clone(), peers: peers.clone(), lease_voter: lease_voter.clone() };

        let site = connections.own().trust_domain.site;
        let transport = Arc::new(Transport {
            local: local.clone(),
            trust: trust.clone(),
            connections,
            peers: peers.clone(),
            directive_store: directive_store.clone(),
            reported_members: Arc::default(),
            roster: Mutex::default(),
            calls_voters_back: false.into(),
            members_changed,
            networks: config.networks.clone(),
            accepts_nothing: config.accepts_nothing,
            site: site.clone(),
            given: trust.sequence(),
            keepers: Mutex::default(),
        });
        // Set trust and routes before the first handshake.
        transport.follow();
        let rosters = Rosters::open(transport.clone(), signer.clone(), &store)?;
        let contacts = Contacts::open(local.clone(), head_tracker.clone(), &store)?;

        let log_end = LogEndReader {
            local: local.clone(),
            log: store.log().clone(),
            signer: signer.clone(),
            site: site.clone(),
            signed: Mutex::default(),
        };
        let gossip =
            Arc::new(DirectiveGossip::new(local.clone(), peers.clone(), directive_store.clone()));
        let directive_handler = Arc::new(DirectiveHandler {
            local: local.clone(),
            directive_store,
            transport,
            gossip: gossip.clone(),
            signer,
            site,
            log_end: Arc::new(log_end),
            head_tracker: head_tracker.clone(),
            directory: store.dir().to_owned(),
            answering: Mutex::default(),
        });
        gossip.answer_to(&directive_handler);

        let node = Self(Arc::new(Inner {
            archive_start: ArchiveStart::of(&store, local.federation),
            durable,
            tasks: Tasks::new(raft.clone()),
            local,
            raft,
            trust,
            peers,
            gate,
            inquiries: Arc::default(),
            head_tracker,
            lease_voter,
            rounds,
            rosters,
            directive_handler,
            submitter,
            reads,
            feed,
            archive,
            disk,
            store: Mutex::new(Some(store)),
        }));
        node.spawn_tasks(&config, incoming, raft_service, purge, contacts);
        Ok(node)
    }

    fn spawn_tasks(
        &self,
        config: &NodeConfig,
        incoming: Incoming,
        raft_service: RaftService,
        purge: Purge,
        contacts: Contacts,
    ) {
        let Inner {
            local,
            raft,
            peers,
            gate,
            head_tracker,
            directive_handler,
            lease_voter,
            rounds,
            tasks,
            ..
        } = &*self.0;
        let DirectiveHandler { transport, gossip, site, .. } = &**directive_handler;
        let (directives_due, due) = mpsc::channel(DUE);

        let catch_up = DirectiveCatchUp {
            local: local.clone(),
            gossip: gossip.clone(),
            raft: raft.clone(),
            transport: transport.clone(),
            silent_before: contacts.silent_before(),
            limit: config.hear,
        };
        tasks.spawn("catch up on directives", catch_up.run());
        tasks.spawn("record silent sites", contacts.run());
        tasks.spawn("collect rosters", self.0.rosters.clone().collect());
        tasks.spawn("find members without a leader", self.find_members());
        tasks.spawn("follow members in the transport", transport.clone().run());
        let heads = head_tracker.clone();
        let signed = Box::new(move || {
            heads.heard().into_iter().filter_map(|(node, (_, at))| Some((node, at?))).collect()
        });
        tasks.spawn(
            "follow members in Raft",
            Members { local: local.clone(), raft: raft.clone(), signed }.run(),
        );
        tasks.spawn("purge the log", purge.run());
        tasks.spawn(
            "write the state's image",
            write_image(local.clone(), raft.clone(), config.timing.image_interval),
        );
        let exchange = Exchange {
            local: local.clone(),
            head_tracker: head_tracker.clone(),
            peers: peers.clone(),
            raft: raft.clone(),
            gate: gate.clone(),
            directives_due: directives_due.clone(),
        };
        tasks.spawn("exchange heads", exchange.run());
        let catch_up = MemberCatchUp {
            local: local.clone(),
            head_tracker: head_tracker.clone(),
            peers: peers.clone(),
            reported_members: transport.reported_members.clone(),
            members_changed: transport.members_changed.clone(),
            interval: config.heads.interval,
        };
        tasks.spawn("catch up on members", catch_up.run());
        if !local.participation.is_restored() {
            let beats = Beats { lease_voter: lease_voter.clone(), rounds: rounds.clone() };
            tasks.spawn("send heartbeats", beats.run());
        }
        tasks.spawn("exchange directives", gossip.clone().run(due));
        tasks.spawn("keep up with directives", directive_handler.clone().keep_up());
        let notifier = OldGenerationNotifier {
            local: local.clone(),
            gossip: gossip.clone(),
            site: site.clone(),
            networks: config.networks.clone(),
        };
        tasks.spawn("notify the old generation", notifier.run());
        tasks.spawn("halt when the generation ends", halt_if_ended(local.clone(), raft.clone()));
        tasks.spawn("halt when histories differ", halt_if_diverged(local.clone(), raft.clone()));
        tasks.spawn("serve peers", self.serve(incoming, raft_service, directives_due));
    }

    /// Serves peers on every connection between members, whichever side opened it.
    fn serve(
        &self,
        incoming: Incoming,
        raft: RaftService,
        directives_due: mpsc::Sender<NodeId>,
    ) -> impl Future<Output = ()> + Send + 'static {
        let Inner { local, gate, .. } = &*self.0;
        let incoming = incoming.inspect(move |connection| {
            let peer = connection.as_ref().ok().and_then(|connection| connection.peer());
            // One of the two may have missed directives. If the queue is full, the next exchange of
            // heads asks again.
            if let Some(Subject::Node(peer)) = peer.map(|peer| &peer.id.subject) {
                let _ = directives_due.try_send(*peer);
            }
        });

        let heads = HeadsService {
            local: local.clone(),
            gate: gate.clone(),
            head_tracker: self.0.head_tracker.clone(),
        };
        let lease = LeaseService {
            local: local.clone(),
            gate: gate.clone(),
            lease_voter: self.0.lease_voter.clone(),
        };
        let inquiry = InquiryService {
            gate: gate.clone(),
            inquiries: self.0.inquiries.clone(),
            places: Arc::new(Semaphore::new(MAX_CONCURRENT)),
        };
        let directive_handler = self.0.directive_handler.clone();
        let directives =
            DirectivesService { gate: gate.clone(), directive_handler, calls: Arc::default() };
        let forward = ForwardService {
            local: local.clone(),
            gate: gate.clone(),
            raft: raft.raft.clone(),
            submitter: self.0.submitter.clone(),
            reads: self.0.reads.clone(),
        };
        let rosters = RostersService { gate: gate.clone(), rosters: self.0.rosters.clone() };
        let archive = ArchiveService { gate: gate.clone(), archive: self.0.archive.clone() };

        async move {
            let receiving = raft.receiving.clone();
            let server = Server::builder()
                .http2_keepalive_interval(Some(KEEPALIVE))
                .http2_keepalive_timeout(Some(KEEPALIVE))
                .max_concurrent_streams(Some(MAX_STREAMS))
                .initial_stream_window_size(1024 * 1024)
                .initial_connection_window_size(4 * 1024 * 1024)
                .add_service(RaftServer::new(raft).max_decoding_message_size(MAX_MESSAGE))
                .add_service(HeadsServer::new(heads).max_decoding_message_size(MAX_MESSAGE))
                .add_service(LeaseServer::new(lease).max_decoding_message_size(MAX_MESSAGE))
                .add_service(
                    InquiryServer::new(inquiry).max_decoding_message_size(2 * MAX_QUESTION),
                )
                .add_service(
                    DirectivesServer::new(directives).max_decoding_message_size(MAX_EXCHANGE),
                )
                .add_service(RostersServer::new(rosters).max_decoding_message_size(MAX_EXCHANGE))
                .add_service(ForwardServer::new(forward).max_decoding_message_size(MAX_MESSAGE))
                .add_service(ArchiveServer::new(archive).max_decoding_message_size(MAX_MESSAGE))
                .serve_with_incoming(incoming);

            tokio::select! {
                served = server => if let Err(error) = served {
                    tracing::error!(%error,
                        "peer server stopped; other nodes cannot reach this node, restart the daemon");
                },
                () = forget(receiving) => {}
            }
        }
    }
}

fn check_store(store: &Store, config: &NodeConfig, genesis: &State) -> Result<(), StartError> {
    let header = store.header();
    if header.node == config.id.0 && header.federation == genesis.federation().value.id.0.0 {
        return Ok(());
    }
    let dir = store.dir().display().to_string();
    Err(StartError::WrongStore { dir, found: header.to_string(), wanted: config.id })
}

fn raft_error(error: impl ToString) -> StartError {
    StartError::Raft { why: error.to_string() }
}

fn local(
    config: &NodeConfig,
    genesis: &State,
    store: &Store,
    verifier: Arc<dyn SignatureVerifier>,
    clock: Arc<dyn Clock>,
) -> Result<Arc<Local>, StartError> {
    let alarms = directory(store.dir());
    let alarms = Alarms::open(&alarms)
        .map_err(|source| StartError::Alarms { dir: alarms.display().to_string(), source })?;

    if store.archive().next().is_none() {
        store.archive().start_at(0).map_err(raft_error)?;
    }

    let counters = Arc::new(Counters::default());
    Ok(Arc::new(Local {
        id: config.id,
        federation: genesis.federation().value.id,
        // A node belongs to the generation that created its id.
        generation: config.id.generation(),
        start: clock.now(),
        clock,
        peer_clocks: PeerClocks::default(),
        published: Arc::new(Published::new(genesis.clone())),
        verifier: Arc::new(CachedVerifier::new(verifier, counters.clone())),
        counters,
        alarms,
        participation: Participation::new(is_restored(store.dir())),
        #[cfg(feature = "tamper")]
        tamper: crate::local::tamper::Tamper::begin(config.known_format, config.undefended.clone()),
    }))
}

/// Starts the threads that check signatures of entries before they are applied.
fn helpers(local: &Local) -> Helpers {
    let published = local.published.clone();
    Helpers::start(
        &local.verifier,
        Arc::new(move |command: &[u8]| signed_by(&published.state(), command)),
    )
}

/// Opens the image of the state. This blocks, so it runs on another thread, which returns the store
/// as well.
async fn open_image(
    store: Store,
    federation: FederationId,
) -> Result<(Store, Durable), StartError> {
    let opened = tokio::task::spawn_blocking(move || {
        Durable::open(&store, &federation).map(|durable| (store, durable))
    });
    opened.await.unwrap_or_else(|error| Err(error.into())).map_err(raft_error)
}

/// Makes this node the only voter of a new federation. A log that has entries stays as it is.
async fn found(raft: &Raft, id: NodeId) -> Result<(), StartError> {
    if raft.is_initialized().await.map_err(raft_error)? {
        return Ok(());
    }
    raft.initialize(std::collections::BTreeMap::from([(id.0, ())])).await.map_err(raft_error)
}

/// Writes the state's image whenever the state has changed, so that a restart replays only the
/// latest entries.
async fn write_image(local: Arc<Local>, raft: Raft, interval: Duration) {
    loop {
        tokio::time::sleep(interval).await;
        let written = raft.metrics().borrow_watched().snapshot.map_or(0, |id| id.index);
        if local.published.index() > written && raft.trigger().snapshot().await.is_err() {
            return;
        }
    }
}

/// Stops a node whose generation has ended, after it has informed its peers of the reason. The
/// survivor of a recovery stops at once, because its log must not grow.
async fn halt_if_ended(local: Arc<Local>, raft: Raft) {
    local.participation.wait_until_ended().await;
    raft.runtime_config().elect(false);
    raft.runtime_config().heartbeat(false);
    if !matches!(local.participation.ended(), Some(Ended::Survives { .. })) {
        tokio::time::sleep(TELL).await;
    }
    // A panic of Raft's own task was logged where it happened.
    let _ = raft.shutdown().await;
}

/// Stops a node whose history differs from that of the voters.
async fn halt_if_diverged(local: Arc<Local>, raft: Raft) {
    while !local.alarms.halted() {
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    tracing::error!(node = %local.id,
        "node halted, because its history differs from that of the voters; replace it by a new one");
    // A panic of Raft's own task was logged where it happened.
    let _ = raft.shutdown().await;
}
