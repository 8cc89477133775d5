//! The checks of a workload's standby.

use verbund_operations::workloads::standby::{Readiness, State};

use crate::{Cell, Table, Tone};

/// Returns a row for each check. Its sign shows the result without colours, too.
pub fn table(readiness: &Readiness) -> Table {
    let mut table = Table::plain();
    for check in &readiness.checks {
        let (tone, sign) = match check.state {
            State::Ready => (Tone::Good, "✓"),
            State::Note => (Tone::Faint, "·"),
            State::Unchecked => (Tone::Faint, "?"),
            State::Unknown => (Tone::Warning, "?"),
            State::Gap => (Tone::Warning, "!"),
            State::DataLoss => (Tone::Bad, "✗"),
        };
        table.row(vec![
            Cell::marked(tone, sign),
            check.subject.label().into(),
            check.text().into(),
        ]);
    }
    table
}
