//! The daemon: creates all parts of a node, and starts and stops them in order.
//!
//! ```text
//! configuration ─▶ enrolment, keys ─▶ trust, identity, connections ─▶ store ─▶ node ─┬▶ API (administration listener)
//!                                                                              ├▶ join protocol (peer listener)
//!                                                                              ├▶ agents of the site's clusters
//!                                                                              ├▶ the controller, while it leads
//!                                                                              ├▶ metrics, syslog sink
//!                                                                              ├▶ measurements against rules, the scanner
//!                                                                              ├▶ name server, DNS updates
//!                                                                              └▶ renewal of the node's certificate
//! ```
//!
//! **Never in this crate**: rules of the replicated state, of placement or of leases, which belong
//! to the pure crates; the command line; pages for people.

mod absences;
mod administrators;
mod agents;
mod anchors;
mod author;
mod authorities;
mod backfill;
mod clocks;
mod control;
mod coordinators;
mod crypto;
mod directives;
mod enforced;
mod error;
mod excluded;
mod http;
mod identity;
mod join;
mod lists;
mod logging;
mod metrics;
mod names;
mod neighbours;
mod notice;
mod notify;
mod peer_query;
mod port;
pub mod prometheus;
mod publish;
mod records;
mod retention;
mod rosters;
mod rotation;
mod rules;
mod short_backup;
mod siem;
mod signals;
mod stalls;
mod standing;
mod start;
mod status;
mod syslog;
mod volumes;
mod workload_query;

use std::net::SocketAddr;
use std::path::Path;
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use futures::StreamExt as _;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::net::{TcpListener, UdpSocket};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use verbund_agent_link::Questions;
use verbund_join::enrolment::Enrolment;
use verbund_tls::{Acceptor, Listener};

pub use error::ServeError;
pub use http::{PlainLimits, serve_plain};
pub use signals::stop_signal;
pub use status::alarm_notice;

use agents::SiteAgents;
use author::NodeAuthor;
use control::ControlPort;
use lists::Closing;
use workload_query::Inquirer;

use port::Port;
use rules::Measurer;
use start::Started;
use verbund_config::Config;

/// Sets up logging for other long-running commands.
pub fn log(log: verbund_config::Log) {
    logging::init(log);
}

/// Notifies systemd that the process is ready.
pub fn ready() {
    notify::notify("READY=1");
}

/// How long users and agents wait for directives that this node may have missed.
const DIRECTIVES_TIMEOUT: Duration = Duration::from_secs(1);
/// How long the addresses of a previous run may still be in use.
const REBIND: Duration = Duration::from_secs(10);
/// Time limit for open requests when the daemon stops. Longer ones, such as watches, calls of
/// agents and long reads, end with their connection.
const CLOSE_TIMEOUT: Duration = Duration::from_millis(250);

/// A disk with fewer free bytes counts as full, because a single write may need more.
const FULL_DISK: u64 = 4 << 20;

/// Runs the daemon until SIGTERM, SIGINT, or until the node no longer takes part. Also fails if the
/// node halted by itself.
pub async fn run(config: Config) -> Result<(), ServeError> {
    logging::init(config.log);
    raise_file_limit();
    let mut timeout = Duration::ZERO;
    while let Ended::Survived =
        once(&config, timeout).await.map_err(|error| by_full_disk(error, &config.data_dir))?
    {
        // The listeners of the previous run are closed by separate tasks.
        timeout = REBIND;
        tracing::warn!(
            "this site founds the next federation generation; restarting the node under its new id"
        );
    }
    Ok(())
}

/// Raises the limit of open files to the maximum. Each connection needs one, and shells often allow
/// only 1024.
fn raise_file_limit() {
    let limit = getrlimit(Resource::Nofile);
    let raised = Rlimit { current: limit.maximum, ..limit };
    if let Err(error) = setrlimit(Resource::Nofile, raised) {
        tracing::warn!(%error, "cannot raise the limit of open files; the daemon may run out of connections");
    }
}

/// How a run of the node ended, if there was no error.
enum Ended {
    /// A signal stopped it.
    Stopped,
    /// It survived a recovery, and continues under another id.
    Survived,
}

async fn once(config: &Config, timeout: Duration) -> Result<Ended, ServeError> {
    tracing::info!(version = env!("CARGO_PKG_VERSION"), data_dir = %config.data_dir.display(), "verbund starts");
    let admin = bind(&config.listen.admin, "listen.admin", timeout).await?;
    let metrics = bind(&config.listen.metrics, "listen.metrics", timeout).await?;
    let pki = bind(&config.listen.pki, "listen.pki", timeout).await?;
    let bundle = bind(&config.listen.bundle, "listen.bundle", timeout).await?;
    let agents = bind(&config.listen.agents, "listen.agents", timeout).await?;
    let peers = bind(&config.listen.peers, "listen.peers", timeout).await?;
    let names = bind_with(&config.listen.names, "listen.names", timeout, tcp_and_udp).await?;
    let update_keys = verbund_config::read_update_keys(&config.update_key_files)?;
    let image_keys = verbund_config::read_image_keys(&config.image_key_files)?;

    let started = start::start(config).await?;
    let signal = stop_signal();
    let (stop_sender, stop) = watch::channel(false);
    // Tasks that never end by themselves and are aborted, and tasks that end on `stop`.
    let (mut endless, mut tasks) = (JoinSet::new(), JoinSet::new());

    for listener in peers {
        let acceptor = acceptor(&started, listener, Listener::Peers { joining: true }, config)?;
        let connections = started.connections.clone();
        endless.spawn(async move { connections.serve(acceptor).await });
    }

    endless.spawn(rosters::offer(
        started.node.clone(),
        started.trust.clone(),
        start::dialer(config)?,
    ));

    // Wait for directives before serving users and agents, because their site may have been
    // excluded while this node was down. Limit the wait, because a disconnected site must still
    // serve its own users. The node itself makes peers wait.
    if !started.node.heard_directives(DIRECTIVES_TIMEOUT).await {
        tracing::warn!(waited = ?DIRECTIVES_TIMEOUT,
            "no answer about directives from enough sites; serving users and agents with the known directives");
    }

    let author = spawn_control(&started, &stop, &mut endless, &mut tasks);
    let questions = Questions::new();
    spawn_agents(config, &started, &questions, agents, &stop, &mut endless, &mut tasks)?;
    let measurer = Measurer::new(&started, config, questions.clone(), author, image_keys);
    endless.spawn(measurer.clone().run());
    let Enrolment { node, site, .. } = &started.enrolment;
    let opening = agents::SecretOpener::new(started.keys.clone(), site.clone());
    let inquirer = Inquirer::new(&started.node, *node, site.clone(), questions, measurer, opening);
    let shutdown = CancellationToken::new();
    spawn_services(config, &started, inquirer, admin, metrics, &stop, &shutdown, &mut tasks)?;
    spawn_publishing(config, &started, pki, bundle, &stop, &mut tasks)?;
    started.names.serve(&started.node, config, names, &mut endless);
    started.names.send_updates(&started.node, update_keys, &mut endless);

    tracing::info!(node = %started.enrolment.node, site = %started.enrolment.site, "verbund is ready");
    notify::notify("READY=1");
    let ended = wait(&started, signal, &mut endless, &mut tasks).await;

    notify::notify("STOPPING=1");
    shutdown.cancel();
    // Receivers may be gone already.
    let _ = stop_sender.send(true);
    let finished = finish(started, tasks, ended).await;
    endless.shutdown().await;
    finished
}

/// Replaces an error by [`ServeError::DiskFull`] if that is its cause.
fn by_full_disk(error: ServeError, directory: &Path) -> ServeError {
    use ServeError as E;
    let writes = matches!(
        error,
        E::Halted { ended: None, .. }
            | E::Store(_)
            | E::Tables(_)
            | E::Io { .. }
            | E::Node(_)
            | E::Recovery(_)
    );
    let is_full = || {
        rustix::fs::statvfs(directory)
            .is_ok_and(|disk| disk.f_bavail.saturating_mul(disk.f_frsize) < FULL_DISK)
    };
    if writes && is_full() { E::DiskFull { dir: directory.to_owned() } } else { error }
}

fn spawn_services(
    config: &Config,
    started: &Started,
    inquirer: Inquirer,
    admin: Vec<TcpListener>,
    metrics: Vec<TcpListener>,
    stop: &watch::Receiver<bool>,
    shutdown: &CancellationToken,
    tasks: &mut JoinSet<()>,
) -> Result<(), ServeError> {
    let chain = Arc::new(backfill::Chain::of(started));
    peer_query::answer(started, chain.clone(), inquirer.clone());

    let port = Arc::new(Port::new(started, config, inquirer));
    let settings =
        verbund_api::Settings { shutdown: shutdown.clone(), ..verbund_api::Settings::default() };
    let closing = Closing { trust: started.trust.clone(), own: started.identity.id().trust_domain };
    let api = verbund_api::router(port.clone(), settings);
    let api = api.layer(axum::middleware::from_fn_with_state(closing, lists::closed));
    let requests = metrics::Requests::new();
    let api = api.layer(axum::middleware::from_fn_with_state(requests.clone(), metrics::measure));

    for listener in admin {
        let acceptor = acceptor(started, listener, Listener::Admin, config)?;
        tasks.spawn(http::serve_admin(acceptor, api.clone(), config.limits.streams, stop.clone()));
    }

    for listener in metrics {
        let router = metrics::router(port.clone(), started, config, requests.clone());
        tasks.spawn(serve_plain(listener, router, PlainLimits::default(), stop.clone()));
    }

    let joins = started.take_joins();
    if let Some(joins) = joins {
        let router = join::router(started.node.clone(), started.genesis.clone());
        let router = router.merge(lists::router(started.lists.clone()));
        tasks.spawn(http::serve_joins(joins, router, config.limits.streams, stop.clone()));
    }

    tasks.spawn(identity::keep_fresh(
        started.keys.clone(),
        started.certified.clone(),
        started.identity.clone(),
        stop.clone(),
    ));

    // A panic while the lock was held leaves the keys as they were.
    let signer = started.keys.lock().unwrap_or_else(PoisonError::into_inner).node_key();
    let given_up = started.given_up.clone();
    tasks.spawn(standing::run(
        started.node.clone(),
        start::dialer(config)?,
        signer,
        given_up,
        stop.clone(),
    ));
    let clocks = started.clocks.clone();
    tasks.spawn(clocks::run(started.node.clone(), start::dialer(config)?, clocks, stop.clone()));
    tasks.spawn(backfill::run(started.node.clone(), chain, config.archive_days, stop.clone()));
    let genesis = started.genesis.clone();
    tasks.spawn(retention::run(started.node.clone(), genesis, config.archive_days, stop.clone()));

    if let Some((settings, delivery)) = config.syslog.clone().zip(started.delivery.clone()) {
        let sink = syslog::Sink {
            cursor: syslog::Cursor::new(started.tables.clone(), settings.cursor_file.clone()),
            settings,
            origin: started.origin(),
            records: Arc::new(records::Archived::new(
                started.node.archive(),
                started.node.archive_start().clone(),
            )),
            applied: records::applied(started.node.clone(), stop.clone()),
            delivery,
        };
        tasks.spawn(sink.run(stop.clone()));
    }
    Ok(())
}

/// Starts the listeners for public data (revocation lists, CA certificates, trust bundles), the
/// renewal of keys and lists, and the exchange of lists with other nodes.
fn spawn_publishing(
    config: &Config,
    started: &Started,
    pki: Vec<TcpListener>,
    bundle: Vec<TcpListener>,
    stop: &watch::Receiver<bool>,
    tasks: &mut JoinSet<()>,
) -> Result<(), ServeError> {
    let published = publish::Published::new(started);
    for listener in pki {
        let router = publish::plain(published.clone());
        tasks.spawn(serve_plain(listener, router, PlainLimits::default(), stop.clone()));
    }

    for listener in bundle {
        let acceptor = acceptor(started, listener, Listener::Admin, config)?;
        let router = publish::bundles(published.clone());
        tasks.spawn(http::serve_admin(acceptor, router, config.limits.streams, stop.clone()));
    }

    tasks.spawn(started.lists.clone().keep_current(stop.clone()));
    tasks.spawn(rotation::Rotation::new(started, config, start::dialer(config)?).run(stop.clone()));
    let (lists, node) = (started.lists.clone(), started.node.clone());
    tasks.spawn(lists::Exchange { lists, node, dialer: start::dialer(config)? }.run(stop.clone()));
    Ok(())
}

/// Starts the controller on every node, because each can become the leader, and the tasks by which
/// a node reports about itself. Returns the author of these reports.
fn spawn_control(
    started: &Started,
    stop: &watch::Receiver<bool>,
    endless: &mut JoinSet<()>,
    tasks: &mut JoinSet<()>,
) -> Arc<NodeAuthor> {
    // A panic while the lock was held leaves the keys as they were.
    let signer = started.keys.lock().unwrap_or_else(PoisonError::into_inner).node_key();
    let author =
        Arc::new(NodeAuthor::new(started.node.clone(), started.enrolment.federation, signer));
    let (id, can) = (started.enrolment.node, started.trust.abilities());
    tasks.spawn(crypto::report(started.node.clone(), id, can, author.clone(), stop.clone()));
    let (node, trust) = (started.node.clone(), started.trust.clone());
    tasks.spawn(anchors::confirm(node, id, trust, author.clone(), stop.clone()));
    let port = Arc::new(ControlPort { node: started.node.clone(), author: author.clone() });
    endless.spawn(verbund_control::Controller::new(port).run());
    author
}

/// Starts the listeners for agents of this site's clusters, which share one service.
fn spawn_agents(
    config: &Config,
    started: &Started,
    questions: &Questions,
    listeners: Vec<TcpListener>,
    stop: &watch::Receiver<bool>,
    endless: &mut JoinSet<()>,
    tasks: &mut JoinSet<()>,
) -> Result<(), ServeError> {
    if listeners.is_empty() {
        return Ok(());
    }

    let site = started.enrolment.site.clone();
    let agents = Arc::new(SiteAgents::new(started.node.clone(), site, started.keys.clone()));
    endless.spawn(agents.clone().announce_waiting());

    for listener in listeners {
        let acceptor = acceptor(started, listener, Listener::Admin, config)?;
        let incoming = acceptor.map(|accepted| Ok::<_, std::io::Error>(accepted.stream));
        let (agents, own, questions) =
            (agents.clone(), started.identity.id().trust_domain, questions.clone());
        let mut stop = stop.clone();
        tasks.spawn(async move {
            let told = async move { drop(stop.wait_for(|stop| *stop).await) };
            if let Err(error) = verbund_agent_link::serve(agents, own, questions, incoming, told).await {
                tracing::error!(%error, "agent server stopped; agents cannot connect to this node, restart the daemon");
            }
        });
    }
    Ok(())
}

async fn bind(
    addresses: &[SocketAddr],
    setting: &'static str,
    timeout: Duration,
) -> Result<Vec<TcpListener>, ServeError> {
    bind_with(addresses, setting, timeout, TcpListener::bind::<SocketAddr>).await
}

async fn tcp_and_udp(address: SocketAddr) -> std::io::Result<(TcpListener, UdpSocket)> {
    Ok((TcpListener::bind(address).await?, UdpSocket::bind(address).await?))
}

/// Binds all addresses of a setting. Retries an address that is in use until `timeout` is over.
async fn bind_with<T, F: Future<Output = std::io::Result<T>>>(
    addresses: &[SocketAddr],
    setting: &'static str,
    timeout: Duration,
    open: impl Fn(SocketAddr) -> F,
) -> Result<Vec<T>, ServeError> {
    let since = tokio::time::Instant::now();
    let mut listeners = Vec::with_capacity(addresses.len());

    for address in addresses {
        let listener = loop {
            match open(*address).await {
                Ok(listener) => break listener,
                Err(error)
                    if error.kind() == std::io::ErrorKind::AddrInUse
                        && since.elapsed() < timeout =>
                {
                    tokio::time::sleep(Duration::from_millis(20)).await;
                }
                Err(source) => return Err(ServeError::Bind { setting, address: *address, source }),
            }
        };
        listeners.push(listener);
    }
    Ok(listeners)
}

fn acceptor(
    started: &Started,
    listener: TcpListener,
    kind: Listener,
    config: &Config,
) -> Result<Acceptor, ServeError> {
    let limits = start::limits(&config.limits);
    Acceptor::start(listener, kind, started.trust.clone(), &started.identity, limits)
        .map_err(ServeError::Tls)
}

/// Waits until a task panics, and returns why. Without this, the daemon would look healthy and, for
/// example, never send another audit record.
async fn panicked(tasks: &mut JoinSet<()>) -> String {
    loop {
        match tasks.join_next().await {
            Some(Err(error)) if error.is_panic() => {
                return format!("a background task panicked: {error}");
            }
            Some(_) => {}
            None => std::future::pending().await,
        }
    }
}

/// Waits until the daemon must end, and returns why. Returns `None` after a signal.
async fn wait(
    started: &Started,
    signal: impl Future<Output = ()>,
    endless: &mut JoinSet<()>,
    tasks: &mut JoinSet<()>,
) -> Option<String> {
    tokio::select! {
        () = signal => None,
        why = started.node.stopped() => Some(why),
        why = panicked(endless) => Some(why),
        why = panicked(tasks) => Some(why),
    }
}

async fn end_within(tasks: &mut JoinSet<()>, wait: Duration) {
    // Tasks that take longer are ended later.
    let _late =
        tokio::time::timeout(wait, async { while tasks.join_next().await.is_some() {} }).await;
}

async fn finish(
    started: Started,
    mut tasks: JoinSet<()>,
    ended: Option<String>,
) -> Result<Ended, ServeError> {
    let for_good = started.node.ended();
    let survived = matches!(for_good, Some(verbund_node::Ended::Survives { .. }));

    if ended.is_none() {
        tracing::info!("stopping verbund; handing leadership over and closing the log");
        tokio::join!(started.node.say_back_soon(), end_within(&mut tasks, CLOSE_TIMEOUT));
    } else {
        end_within(&mut tasks, CLOSE_TIMEOUT).await;
    }

    let closed = started.node.shutdown().await;
    // All connections are closed now, so no task can wait for one.
    end_within(&mut tasks, CLOSE_TIMEOUT).await;
    tasks.abort_all();

    match (ended, closed) {
        // After a signal, the next start carries out the recovery.
        (Some(_), Ok(())) if survived => Ok(Ended::Survived),
        (Some(why), _) => Err(ServeError::Halted { why, ended: for_good }),
        (None, Err(error)) => Err(ServeError::Close(error)),
        (None, Ok(())) => {
            tracing::info!("verbund has stopped");
            Ok(Ended::Stopped)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn panic_of_a_task_ends_the_wait() {
        let mut tasks = JoinSet::new();
        tasks.spawn(async {});
        tasks.spawn(async { panic!("panic of the test task") });
        let why = panicked(&mut tasks).await;
        assert!(why.contains("panic of the test task"), "{why}");
    }
}
