//! The result of a drill.

use verbund_operations::workloads::drill::Report;
use verbund_texts::{local_of, t};

use crate::Table;

pub fn table(report: &Report) -> Table {
    let time = |after: Option<u64>| after.map_or_else(|| "-".to_owned(), |ms| format!("{ms} ms"));
    let mut table = Table::plain();
    table.row(vec![t!("drill-began"), local_of(&report.began)]);
    table.row(vec![t!("drill-stopped"), time(report.stopped_after)]);
    table.row(vec![t!("drill-ready"), time(report.ready_after)]);

    if let Some(outage) = &report.outage {
        let (ms, reason) = (outage.longest, outage.reason.clone().unwrap_or_default());
        let told = if outage.over {
            time(Some(ms))
        } else {
            t!("drill-still-out", ms = ms, reason = reason)
        };
        table.row(vec![t!("drill-outage"), told]);
    }

    let verdict = match report.within_rto {
        None if report.rto > 0 => "-".to_owned(),
        None => t!("drill-no-rto"),
        Some(true) => t!("drill-within", seconds = report.rto),
        Some(false) => t!("drill-missed", seconds = report.rto),
    };
    table.row(vec![t!("drill-rto"), verdict]);
    table
}
