//! Finds out whether the cluster's CloudNativePG is new enough for databases that follow their
//! workload.

use std::sync::atomic::{AtomicBool, Ordering};

use http::Request;
use verbund_model::resource::Postgres;

use crate::api::{As, Server, built};

/// A field of the `Cluster` that the oldest supported version has added.
const NEWEST_FIELD: &str = "\"metricsQueriesTTL\"";
/// Maximum size of the schemas of the operator's kinds, which have about 1 MiB.
const MAX_BYTES: usize = 16 << 20;

/// Remembers that the operator is new enough, because operators are not downgraded.
#[derive(Default)]
pub struct Operator(AtomicBool);

impl Operator {
    /// Returns true if the API server's schemas show that the operator is too old.
    pub async fn is_outdated(&self, server: &Server) -> bool {
        if self.0.load(Ordering::Relaxed) {
            return false;
        }

        let what = "reading the schemas of CloudNativePG";
        let request =
            Request::get(format!("/openapi/v3/apis/{}/v1", Postgres::GROUP)).body(Vec::new());
        let Ok(request) = built(what, request.map_err(kube::core::request::Error::BuildRequest))
        else {
            return false;
        };
        let Ok(schemas) = server.bytes(As::Agent, what, request, MAX_BYTES).await else {
            return false;
        };

        let is_new = String::from_utf8_lossy(&schemas).contains(NEWEST_FIELD);
        self.0.store(is_new, Ordering::Relaxed);
        !is_new
    }
}
