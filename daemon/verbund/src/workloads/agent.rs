//! `verbund cluster agent`: runs the agent of a cluster, with Kubernetes or with a simulated
//! cluster.

mod monitoring;

use std::net::SocketAddr;
use std::num::NonZeroU32;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use monitoring::Stage;
use tokio::runtime::{Handle, Runtime};
use tokio::task::JoinSet;
use verbund_agent::{
    Agent, AgentConfig, AnchorStore, Clock as _, Connection, Enrolment, Parts, SessionStore,
    SystemClock, answer_questions, serve_guards,
};
use verbund_agent_core::{Copiers, Driver, PullPolicy};
use verbund_agent_kube::{Election, KubeDriver, Registries, SiteRegistry};
use verbund_agent_simulated::{ClaimChange, Shape, Simulated};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_config::{Log, LogFormat, LogLevel};
use verbund_keys::{Asking, Signer};
use verbund_operations::web;
use verbund_operations::workloads::cluster;
use verbund_serve::stop_signal;
use verbund_texts::t;
use verbund_tls::Dialer;

use crate::app::App;

/// `cluster agent`
#[derive(Args)]
pub struct ClusterAgent {
    #[arg(long, value_name = "DIR")]
    pub data_dir: PathBuf,
    #[arg(long, value_name = "DIR")]
    pub enrolment: Option<PathBuf>,
    #[arg(long, conflicts_with_all = ["kubeconfig", "kube_context"])]
    pub simulated: bool,
    #[arg(long, value_name = "FILE")]
    pub kubeconfig: Option<PathBuf>,
    #[arg(long, value_name = "NAME", requires = "kubeconfig")]
    pub kube_context: Option<String>,
    #[arg(long, value_name = "FILE", requires = "kubeconfig")]
    pub token_file: Option<PathBuf>,
    #[arg(long, conflicts_with = "simulated")]
    pub leader_elect: bool,
    #[arg(long, value_name = "ADDRESS")]
    pub guard_listen: Option<SocketAddr>,
    #[arg(long, value_name = "ADDRESS", value_delimiter = ',')]
    pub guard_desk: Vec<SocketAddr>,
    #[arg(long, value_name = "IMAGE")]
    pub guard_image: Option<String>,
    #[arg(long)]
    pub guard_image_present: bool,
    #[arg(long, value_name = "USER", value_parser = guard_user, default_value = "65532")]
    pub guard_user: GuardUser,
    #[arg(long, value_name = "FILE")]
    pub registry_ca: Option<PathBuf>,
    #[arg(long, value_name = "REGISTRY")]
    pub images_to: Option<String>,
    #[arg(long, value_name = "FILE", requires = "images_to")]
    pub images_login: Option<PathBuf>,
    #[arg(long, value_name = "CIDR", value_delimiter = ',')]
    pub database_sources: Vec<ipnet::IpNet>,
    #[arg(long, value_name = "JSON", value_parser = copiers)]
    pub copiers: Option<Copiers>,
    #[arg(long, value_name = "HOST:PORT")]
    pub proxy_address: Option<String>,
    #[arg(long, value_name = "FILE", requires = "proxy_address")]
    pub proxy_credentials_file: Option<PathBuf>,
    #[arg(long, value_name = "HOST", value_delimiter = ',', requires = "proxy_address")]
    pub proxy_except: Vec<String>,
    #[arg(long, value_name = "ADDRESS")]
    pub metrics_listen: Option<SocketAddr>,
    #[arg(
        long,
        value_name = "LEVEL",
        env = "VERBUND_LOG_LEVEL",
        hide_env = true,
        default_value = "info"
    )]
    pub log_level: LogLevel,
    #[arg(
        long,
        value_name = "FORMAT",
        env = "VERBUND_LOG_FORMAT",
        hide_env = true,
        default_value = "text"
    )]
    pub log_format: LogFormat,
}

/// User id with which the guard is copied in each pod. With `None`, the cluster chooses it.
#[derive(Clone, Copy)]
pub struct GuardUser(pub Option<NonZeroU32>);

fn guard_user(text: &str) -> Result<GuardUser, String> {
    match text {
        "cluster" => Ok(GuardUser(None)),
        _ => text
            .parse()
            .map(|user| GuardUser(Some(user)))
            .map_err(|_| verbund_texts::t!("agent-no-guard-user", got = text)),
    }
}

fn copiers(text: &str) -> Result<Copiers, String> {
    let unreadable = |error: serde_json::Error| t!("agent-no-copiers", error = error.to_string());
    let copiers: Copiers = serde_json::from_str(text).map_err(unreadable)?;

    copiers.check().map(|()| copiers)
}

/// Creates an agent's key in a directory, and prints its public half.
pub fn create_key(app: &App, directory: &Path) -> Result<Exit, Failure> {
    let key = cluster::key(&std::path::absolute(directory)?, |what| {
        Ok(app.passphrase().obtain(what, Asking::New)?)
    })?;
    let value = serde_json::json!({ "key": key.to_string() });
    app.output.value(&value, || format!("{key}\n"))?;
    Ok(Exit::Ok)
}

/// Runs until SIGTERM or SIGINT, or until another agent of the cluster replaces this one.
pub async fn serve(app: &App, options: &ClusterAgent) -> Result<Exit, Failure> {
    verbund_serve::log(Log { format: options.log_format, level: options.log_level });

    let folder = std::path::absolute(&options.data_dir)?;
    if let Some(given) = &options.enrolment {
        Enrolment::take_over(&std::path::absolute(given)?, &folder).map_err(failed)?;
    }
    let enrolment = Enrolment::read(&folder).map_err(failed)?;

    let what = t!("client-key-at", path = folder.display().to_string());
    let passphrase = app.passphrase().obtain(&what, Asking::Existing)?;
    let signer = Enrolment::open_key(&folder, &passphrase).map_err(failed)?;
    drop(passphrase);

    let workers = workers()?;
    if options.simulated {
        let simulated = Simulated::new(Shape::default());
        // It starts with the time of this machine.
        simulated.advance(SystemClock.wall());
        workers.spawn(simulated.clone().follow_clock());
        workers.spawn(log_changes(simulated.clone()));
        tracing::info!(cluster = %enrolment.cluster,
            "using a simulated cluster; no workload runs outside this process");
        return run_agent(options, &folder, enrolment, signer, Arc::new(simulated), None, workers)
            .await;
    }

    let way = verbund_agent_kube::Connection {
        kubeconfig: options.kubeconfig.clone(),
        context: options.kube_context.clone(),
        token_file: options.token_file.clone(),
    };
    let client = verbund_agent_kube::connect(&way).await.map_err(failed)?;
    let election = options
        .leader_elect
        .then(|| Election::new(client.clone(), identity(), AnchorStore::file(&folder)));
    if let Some(election) = &election {
        election.take_over().await?;
    }

    let images_to = options
        .images_to
        .as_deref()
        .map(|to| SiteRegistry::new(to, options.images_login.as_deref()));
    let images_to = images_to.transpose().map_err(failed)?;
    let registries = Some(Arc::new(registries(options, images_to.as_ref())?));
    // The login is read again for each image, so the agent can start without it.
    if let Some(registry) = &images_to
        && let Err(error) = registry.check_login().await
    {
        tracing::error!(%error, "cannot use the login for the site's registry; copying no images until it is corrected");
    }

    let driver_options = verbund_agent_kube::Options {
        registries,
        images_to,
        ..verbund_agent_kube::Options::default()
    };
    let driver = {
        let _watches_run_there = workers.enter();
        KubeDriver::start(client, driver_options)
    };
    run_agent(options, &folder, enrolment, signer, Arc::new(driver), election, workers).await
}

/// Starts the threads for rendering and for the work in the cluster, so that these cannot delay the
/// lease. They end with the process, which must not wait for one that hangs.
fn workers() -> std::io::Result<&'static Handle> {
    let mut builder = tokio::runtime::Builder::new_multi_thread();
    let runtime = builder.worker_threads(2).thread_name("cluster").enable_all().build()?;
    Ok(Runtime::handle(Box::leak(Box::new(runtime))))
}

/// Returns the client for registries. It reaches the registry of the site without the proxy.
fn registries(
    options: &ClusterAgent,
    of_site: Option<&SiteRegistry>,
) -> Result<Registries, Failure> {
    let proxy = |address| {
        web::proxy(address, options.proxy_credentials_file.clone(), &options.proxy_except)
    };
    let mut proxy = options.proxy_address.as_deref().map(proxy).transpose()?;
    if let (Some(proxy), Some(registry)) = (&mut proxy, of_site) {
        registry.bypass(proxy);
    }

    Registries::new(options.registry_ca.as_deref(), proxy).map_err(failed)
}

/// Returns a name that no other agent of the cluster has: the host name, which is the pod's name in
/// Kubernetes, and a random number for this start.
fn identity() -> String {
    let host = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    format!("{}_{:08x}", host.trim(), rand::random::<u32>())
}

/// First and longest delay before another request for a certificate. The daemon may still be
/// starting.
const RETRY_DELAY: std::time::Duration = std::time::Duration::from_millis(100);
const MAX_RETRY_DELAY: std::time::Duration = std::time::Duration::from_secs(2);

/// How often to look at a simulated cluster while it changes.
const LOOK_INTERVAL: std::time::Duration = std::time::Duration::from_millis(20);

/// Logs which workloads start and stop serving in the simulated cluster, and which claims come and
/// go. There is no other way to see that.
async fn log_changes(simulated: Simulated) {
    let mut before = std::collections::BTreeMap::new();
    let mut activity = simulated.activity();
    loop {
        let now = simulated.serving();
        for (workload, epoch) in
            before.iter().filter(|(workload, epoch)| now.get(*workload) != Some(*epoch))
        {
            tracing::info!(%workload, epoch, "workload stopped serving in the simulated cluster");
        }
        for (workload, epoch) in
            now.iter().filter(|(workload, epoch)| before.get(*workload) != Some(*epoch))
        {
            tracing::info!(%workload, epoch, "workload serves in the simulated cluster");
        }
        before = now;

        for ClaimChange { workload, claim, kind } in simulated.take_claim_changes() {
            tracing::info!(%workload, %claim, change = ?kind, "claim changed in the simulated cluster");
        }
        tokio::time::sleep(LOOK_INTERVAL).await;
        // This cannot fail, because the cluster has the sender.
        let _ = activity.changed().await;
    }
}

async fn run_agent<D: Driver>(
    options: &ClusterAgent,
    folder: &Path,
    enrolment: Enrolment,
    signer: Arc<dyn Signer>,
    driver: Arc<D>,
    mut election: Option<Election>,
    workers: &Handle,
) -> Result<Exit, Failure> {
    let signal = stop_signal();
    let clock = Arc::new(SystemClock);
    let mut config = AgentConfig::new(enrolment.cluster.clone());
    complete_settings(&mut config.settings, options);
    let cluster = enrolment.cluster.clone();
    let (stage, stages) = tokio::sync::watch::channel(Stage::Starting);
    if let Some(address) = options.metrics_listen {
        monitoring::serve(address, cluster.clone(), stages).await.map_err(|error| {
            let reason = verbund_errors::chain(&error);
            Failure::new(t!("agent-metrics-listen", address = address.to_string(), reason = reason))
        })?;
    }

    let connection = tokio::select! {
        connection = connect(folder, &enrolment, &signer, &clock) => connection,
        () = stop_signal() => return Ok(Exit::Ok),
    };

    if let Some(election) = &mut election {
        tracing::info!(%cluster, "agent on standby; another one may be active");
        stage.send_replace(Stage::StandsBy);
        verbund_serve::ready();
        tokio::select! {
            () = election.won() => {}
            () = connection.keep_fresh(rand::random()) => {}
            () = stop_signal() => return Ok(Exit::Ok),
        }
    }
    let sessions = SessionStore::in_folder(folder);
    let parts = Parts {
        driver: driver.clone(),
        uplink: connection.link.clone(),
        signer: signer.clone(),
        clock,
        sessions,
    };
    let agent = Agent::new(config, parts).working_on(workers.clone());
    let (guards, answering) =
        (guards(options.guard_listen, &agent, signer).await?, agent.answering());
    tracing::info!(%cluster, "agent active");
    stage.send_replace(Stage::Works(agent.monitor()));
    verbund_serve::ready();
    let monitor = agent.monitor();
    let replaced = async {
        match &mut election {
            Some(election) => election.lost(|| monitor.hangs()).await,
            None => std::future::pending().await,
        }
    };

    let mut questions = JoinSet::new();
    questions.spawn_on(answer_questions(driver, connection.link.clone(), answering), workers);
    let ended = tokio::select! {
        ended = agent.run() => ended.map(|()| Exit::Ok).map_err(failed),
        by = replaced => Err(Failure::new(t!("agent-replaced", by = by))),
        () = connection.keep_fresh(rand::random()) => Ok(Exit::Ok),
        Some(Err(error)) = questions.join_next() => Err(failed(error)),
        error = guards => Err(failed(error)),
        () = signal => Ok(Exit::Ok),
    };
    drop(questions);

    // The standby can take over at once.
    if let Some(election) = &mut election {
        election.give_up().await;
    }
    ended
}

fn complete_settings(settings: &mut verbund_agent_core::Settings, options: &ClusterAgent) {
    if let Some(image) = &options.guard_image {
        settings.guard_image.clone_from(image);
    }
    if options.guard_image_present {
        settings.guard_pull = PullPolicy::Never;
    }
    settings.guard_user = options.guard_user.0.map(u32::from);
    let desks: Vec<String> = options.guard_desk.iter().map(SocketAddr::to_string).collect();
    settings.guard_desk = desks.join(",");
    settings.database_sources =
        options.database_sources.iter().map(|network| network.trunc().to_string()).collect();
    settings.copiers = options.copiers.clone().unwrap_or_default();
}

/// Opens the socket for guards, if there is an address. The returned future answers them and ends
/// only with an error.
async fn guards<D: Driver, U: verbund_agent::Uplink>(
    listen: Option<SocketAddr>,
    agent: &Agent<D, U>,
    signer: Arc<dyn Signer>,
) -> Result<impl Future<Output = std::io::Error> + use<D, U>, Failure> {
    let service = agent.guards();
    let socket = match listen {
        None => None,
        Some(address) => Some(tokio::net::UdpSocket::bind(address).await?),
    };
    Ok(async move {
        match socket {
            None => std::future::pending().await,
            Some(socket) => serve_guards(socket, service, signer).await,
        }
    })
}

/// Connects to the site's daemons, and retries until one of them issues a certificate.
async fn connect(
    folder: &Path,
    enrolment: &Enrolment,
    signer: &Arc<dyn Signer>,
    clock: &Arc<SystemClock>,
) -> Connection {
    let mut wait = RETRY_DELAY;
    loop {
        let (dialer, anchors) = (Dialer::default(), AnchorStore::in_folder(folder));
        match Connection::open(enrolment.clone(), signer.clone(), clock.clone(), dialer, anchors)
            .await
        {
            Ok(connection) => return connection,
            Err(error) => {
                tracing::warn!(%error, "cannot get a certificate from the site's daemons; retrying")
            }
        }

        tokio::time::sleep(wait).await;
        wait = (wait * 2).min(MAX_RETRY_DELAY);
    }
}

fn failed(error: impl std::error::Error + 'static) -> Failure {
    Failure::new(verbund_errors::chain(&error))
}
