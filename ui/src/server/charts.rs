//! The packed Helm charts that the user has uploaded. Documents on the page name them like files.

use std::collections::VecDeque;

use axum::body::Bytes;
use parking_lot::Mutex;
use verbund_identity::sha256;

/// The number of charts that are kept. The user uploads an older one again.
const KEPT: usize = 4;

#[derive(Default)]
pub struct Charts(Mutex<VecDeque<(String, Bytes)>>);

impl Charts {
    /// Keeps a chart, and returns its name.
    pub fn keep(&self, chart: Bytes) -> String {
        let (name, mut all) = (format!("chart-{}.tgz", sha256(&chart).short()), self.0.lock());
        all.retain(|(other, _)| *other != name);
        all.push_front((name.clone(), chart));
        all.truncate(KEPT);
        name
    }

    pub fn get(&self, name: &str) -> Option<Bytes> {
        self.0.lock().iter().find(|(other, _)| other == name).map(|(_, chart)| chart.clone())
    }
}
