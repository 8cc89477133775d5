//! Probes and metrics of an agent, on their own listener without TLS.

use std::net::SocketAddr;
use std::time::Duration;

use axum::Router;
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse;
use axum::routing::get;
use tokio::sync::watch;
use verbund_agent::Monitor;
use verbund_model::ClusterName;
use verbund_serve::prometheus::{self, Page};
use verbund_serve::{PlainLimits, serve_plain};

/// An agent counts as stuck if it has not checked the workloads for this long. The limit is high,
/// because a restart does not help against a slow API server.
const STUCK: Duration = Duration::from_secs(600);

/// State of the agent.
#[derive(Clone)]
pub enum Stage {
    /// Waits for a certificate.
    Starting,
    /// Another agent of the cluster is active.
    StandsBy,
    Works(Monitor),
}

/// Serves `/healthz`, `/readyz` and `/metrics` until the process ends. Fails if the address cannot
/// be used.
pub async fn serve(
    address: SocketAddr,
    cluster: ClusterName,
    stage: watch::Receiver<Stage>,
) -> std::io::Result<()> {
    let listener = tokio::net::TcpListener::bind(address).await?;
    tokio::spawn(async move {
        // Serves until the process ends.
        let (_never, stop) = watch::channel(false);
        serve_plain(listener, router(cluster, stage), PlainLimits::default(), stop).await;
    });
    Ok(())
}

fn router(cluster: ClusterName, stage: watch::Receiver<Stage>) -> Router {
    Router::new()
        .route("/healthz", get(healthz))
        .route("/readyz", get(readyz))
        .route("/metrics", get(metrics))
        .with_state((cluster, stage))
}

type Sources = State<(ClusterName, watch::Receiver<Stage>)>;

async fn healthz(State((_, stage)): Sources) -> (StatusCode, String) {
    match &*stage.borrow() {
        Stage::Works(monitor) if monitor.hangs() => {
            (StatusCode::SERVICE_UNAVAILABLE, "the work in the cluster hangs\n".to_owned())
        }
        Stage::Works(monitor) if monitor.status().looked > STUCK => {
            let seconds = monitor.status().looked.as_secs();
            (StatusCode::SERVICE_UNAVAILABLE, format!("no workload checked for {seconds} s\n"))
        }
        _ => (StatusCode::OK, "ok\n".to_owned()),
    }
}

async fn readyz(State((_, stage)): Sources) -> (StatusCode, &'static str) {
    match &*stage.borrow() {
        Stage::Starting => {
            (StatusCode::SERVICE_UNAVAILABLE, "waiting for a certificate from the site's daemons\n")
        }
        Stage::StandsBy => (StatusCode::OK, "stands by\n"),
        Stage::Works(_) => (StatusCode::OK, "works\n"),
    }
}

async fn metrics(State((cluster, stage)): Sources) -> impl IntoResponse {
    ([(CONTENT_TYPE, prometheus::TYPE)], render(&cluster, &stage.borrow()))
}

fn render(cluster: &ClusterName, stage: &Stage) -> String {
    let mut page = Page::default();
    let info =
        vec![("version", env!("CARGO_PKG_VERSION").to_owned()), ("cluster", cluster.to_string())];
    page.gauges(
        "verbund_agent_info",
        "Always 1; the labels contain the agent's version and its cluster. If it is older than its site's daemons for \
         more than a day, update the agent: its image is set in deploy/kubernetes/agent.yaml.",
        [(info, 1_u64)],
    );
    page.gauge(
        "verbund_agent_working",
        "1 if this agent is active, 0 if it is starting or on standby. Each cluster needs one active agent: without \
         it, no workload starts or moves there, and exclusive workloads stop when the lease ends. See the agent's log.",
        matches!(stage, Stage::Works(_)),
    );

    let Stage::Works(monitor) = stage else { return page.text() };
    let status = monitor.status();
    page.gauge(
        "verbund_agent_lease_seconds",
        "Remaining time for which the cluster may run exclusive workloads; renewed every second. 0: they are stopped, \
         because the agent cannot reach its site's daemon, or the site has no majority. Check the connection and \
         verbund status.",
        status.lease.unwrap_or_default().as_secs_f64(),
    );
    page.gauge(
        "verbund_agent_known_index",
        "Index of the desired state that the agent knows. If it stays far behind verbund_applied_index of its site, \
         the agent receives no changes: check its connection to the daemon (listen.agents).",
        status.index.unwrap_or(0),
    );
    page.gauge(
        "verbund_agent_last_look_seconds",
        "Time since the agent last checked the workloads. Above 60, the cluster's API server is slow or does not \
         answer. Above 600, /healthz fails, and Kubernetes restarts the pod.",
        status.looked.as_secs_f64(),
    );

    page.gauges(
        "verbund_agent_copies",
        "Copies of workloads at this cluster, by role and phase. If copies stay pending, starting or failed for \
         minutes, verbund describe workload NAME shows why.",
        status
            .copies
            .into_iter()
            .map(|((role, phase), count)| (vec![("role", role.to_owned()), ("phase", phase.to_owned())], count)),
    );
    page.counter(
        "verbund_agent_changes",
        "Changes that the agent made to objects in the cluster. If it keeps growing although nobody applies anything, \
         another program reverts the changes: verbund get events NAME shows which.",
        status.changes,
    );
    page.counter(
        "verbund_agent_failures",
        "Changes that the cluster rejected. If it grows for more than a few minutes, a missing right, a quota or a \
         webhook blocks them: verbund describe workload NAME shows the cluster's message.",
        status.failures,
    );
    page.counter(
        "verbund_agent_failed_reports",
        "Reports that the federation refused, or that could not be sent. If it keeps growing, the federation has an \
         outdated view of this cluster: the agent's log shows why. Check its clock and its data directory.",
        status.failed_reports,
    );

    page.text()
}
