//! Measures duration and result of requests at the administration listener.

use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::extract::{Request, State};
use axum::http::{Method, StatusCode};
use axum::middleware::Next;
use axum::response::Response;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::histogram::Histogram;
use prometheus_client::registry::Registry;
use verbund_model::view::Kind;

use crate::prometheus::{self, Labels};

/// Bounds in seconds. Reads take less than a millisecond. Changes take as long as the connection to
/// the next sites and their disks.
const BOUNDS: [f64; 10] = [0.001, 0.005, 0.01, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 10.0];

/// Metrics of requests since the start of the daemon.
#[derive(Clone)]
pub struct Requests {
    registry: Arc<Registry>,
    took: Family<Labels, Histogram, fn() -> Histogram>,
    ended: Family<Labels, Counter>,
}

impl Requests {
    pub fn new() -> Self {
        let took = Family::new_with_constructor((|| Histogram::new(BOUNDS)) as fn() -> Histogram);
        let ended = Family::<Labels, Counter>::default();

        let mut registry = Registry::default();
        registry.register(
            "verbund_http_request_duration_seconds",
            "Time until the API began to answer a request, by method and path. Changes (POST /v1/envelopes) wait until \
             a majority of sites has written them: above half a second, check the connections between sites and the \
             disks of voters",
            took.clone(),
        );
        registry.register(
            "verbund_http_requests",
            "Answered API requests, by method, path and status code. 5xx are problems of this site: 503 means that \
             there is no majority, the disk is full or the CA's key is not available, and verbund status shows which. \
             Many 401, 403 or 429 come from a misconfigured program or from an attacker",
            ended.clone(),
        );

        Self { registry: Arc::new(registry), took, ended }
    }

    /// Returns the metrics in Prometheus' text format.
    pub fn text(&self) -> String {
        prometheus::text(&self.registry)
    }

    fn note(&self, method: &'static str, path: String, status: StatusCode, took: Duration) {
        let labels: Labels = vec![("method", method.to_owned()), ("path", path)];
        self.took.get_or_create(&labels).observe(took.as_secs_f64());
        let labels = labels.into_iter().chain([("code", status.as_str().to_owned())]).collect();
        self.ended.get_or_create(&labels).inc();
    }
}

/// Middleware of the administration listener.
pub async fn measure(State(requests): State<Requests>, request: Request, next: Next) -> Response {
    let (method, path, begun) =
        (known(request.method()), area(request.uri().path()), Instant::now());
    let response = next.run(request).await;
    requests.note(method, path, response.status(), begun.elapsed());
    response
}

/// Areas of the API besides the kinds of resources. All other paths count as one, because clients
/// could invent any number of them.
const AREAS: [&str; 17] = [
    "/livez",
    "/readyz",
    "/v1/audit",
    "/v1/capacity",
    "/v1/certificates",
    "/v1/crypto",
    "/v1/directives",
    "/v1/envelopes",
    "/v1/formats",
    "/v1/genesis",
    "/v1/openapi.json",
    "/v1/plan",
    "/v1/sessions",
    "/v1/status",
    "/v1/watch",
    "/v1/why",
    "/v1/workloads",
];

/// Returns the area of a path without names, such as `/v1/workloads` for `/v1/workloads/kfz/logs`.
fn area(path: &str) -> String {
    let beginning = path.split('/').take(3).collect::<Vec<_>>().join("/");
    let is_kind = |name: &str| Kind::ALL.iter().any(|kind| kind.plural() == name);
    let exists =
        AREAS.contains(&beginning.as_str()) || beginning.strip_prefix("/v1/").is_some_and(is_kind);
    if exists { beginning } else { "other".to_owned() }
}

fn known(method: &Method) -> &'static str {
    match method.as_str() {
        "GET" => "GET",
        "HEAD" => "HEAD",
        "POST" => "POST",
        "DELETE" => "DELETE",
        _ => "other",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_are_counted_by_area() {
        let areas =
            ["/livez", "/v1/workloads/kfz/logs", "/v1/sites", "/v1/status", "/v1/nothing", "/"]
                .map(area);
        assert_eq!(areas, ["/livez", "/v1/workloads", "/v1/sites", "/v1/status", "other", "other"]);
        let requests = Requests::new();
        for (millis, status) in [(3, StatusCode::OK), (700, StatusCode::SERVICE_UNAVAILABLE)] {
            requests.note("GET", area("/v1/status"), status, Duration::from_millis(millis));
        }
        let page = requests.text();
        for line in [
            "verbund_http_request_duration_seconds_bucket{method=\"GET\",path=\"/v1/status\",le=\"0.005\"} 1",
            "verbund_http_request_duration_seconds_count{method=\"GET\",path=\"/v1/status\"} 2",
            "verbund_http_requests_total{method=\"GET\",path=\"/v1/status\",code=\"503\"} 1",
        ] {
            assert!(page.lines().any(|found| found == line), "{line}\n{page}");
        }
    }
}
