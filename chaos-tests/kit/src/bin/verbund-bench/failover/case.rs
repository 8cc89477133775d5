//! A case and the results of its runs.

use std::time::Duration;

/// A situation that is measured several times.
#[derive(Clone, Debug)]
pub struct Case {
    /// Kind of clusters, such as `simulated clusters`.
    pub on: &'static str,
    /// The lost part, such as `100 workloads, the site that leads`.
    pub what: String,
    /// Maximum seconds until all workloads are ready elsewhere.
    pub goal: Option<f64>,
    pub runs: Vec<Run>,
}

/// Times of a run, or the reason why it is void.
pub type Run = Result<Took, String>;

/// Times of a run, each measured from the loss.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Took {
    /// Until the verdict was in the log, by the log's time.
    pub verdict: Duration,
    /// Until the last activation was in the log, by the log's time.
    pub planned: Duration,
    /// Until the last workload was ready at another site.
    pub ready: Duration,
}
