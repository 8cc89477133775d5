//! The table of kept data. The names of objects come from agents, so they appear only in cells.

use verbund_model::resource::Millis;
use verbund_operations::workloads::kept::{CLAIM, KeptData, delete_command};
use verbund_texts::{age, listed, t};

use crate::Table;

/// The number of objects that a row names. The others are only counted.
const NAMED: usize = 3;

/// Returns a row for each workload and cluster.
#[must_use]
pub fn table(all: &[KeptData], now: Millis) -> Table {
    let mut table = Table::new(vec![
        t!("column-workload"),
        t!("column-cluster"),
        t!("column-kept"),
        t!("column-size"),
        t!("column-kept-for"),
    ]);

    for kept in all {
        let size = if kept.bytes == 0 { "-".to_owned() } else { verbund_api::size(kept.bytes) };
        table.row(vec![
            kept.workload.to_string(),
            kept.cluster.to_string(),
            objects(kept),
            size,
            age(now.saturating_sub(kept.since)),
        ]);
    }
    table
}

/// Names the objects, claims first.
fn objects(kept: &KeptData) -> String {
    let mut all: Vec<_> = kept.objects.iter().collect();
    all.sort_by_key(|object| object.kind != CLAIM);

    let named = listed(all.iter().take(NAMED).map(|one| format!("{} {}", one.kind, one.name)));
    match all.len().saturating_sub(NAMED) {
        0 => named,
        more => t!("volumes-more", objects = named, count = more),
    }
}

/// Explains how kept data ends, with the command for the first row.
#[must_use]
pub fn advice(all: &[KeptData]) -> Option<String> {
    let first = all.first()?;
    Some(t!("data-kept-advice", command = delete_command(&first.workload, None)))
}
