//! Tables of placements.

use verbund_model::resource::{CopyRole, PlacedCopy, Placement};
use verbund_operations::workloads::placing::{role, state};
use verbund_operations::workloads::silence::Silences;
use verbund_texts::{local, t};

use crate::{Cell, Table, Tone};

/// Returns the copies, one for each row.
#[must_use]
pub fn copies(placement: &Placement, silences: &Silences) -> Table {
    let mut table = Table::new(vec![
        t!("column-cluster"),
        t!("column-copy"),
        t!("column-epoch"),
        t!("column-since"),
        t!("column-state"),
    ]);
    for copy in &placement.copies {
        let cells =
            [copy.cluster.to_string(), role(copy.role), copy.epoch.to_string(), local(copy.since)];
        table.row(cells.into_iter().chain([state(copy, silences)]).collect());
    }
    table
}

/// Returns what a plan would change, with one cluster for each row. `+` marks a new copy, `-` a
/// removed one, and `~` another role or epoch.
#[must_use]
pub fn difference(before: Option<&Placement>, after: &Placement) -> Table {
    let old = before.map_or(&[][..], |placement| &placement.copies);
    let mut names: Vec<_> = old.iter().chain(&after.copies).map(|copy| &copy.cluster).collect();
    names.sort();
    names.dedup();

    let mut table = Table::plain();
    for name in names {
        let of = |copies: &'_ [PlacedCopy]| {
            let found = copies.iter().find(|copy| copy.cluster == *name);
            found.map(|copy| {
                (copy.role, t!("copy-epoch", role = role(copy.role), epoch = copy.epoch))
            })
        };

        // A planned move of a workload that may run twice ends the old copy only when the new one
        // runs.
        let leaves = after.target.is_some() && after.home.as_ref() == Some(name);
        let (mark, text) = match (of(old), of(&after.copies)) {
            (Some((_, was)), Some((CopyRole::Active, _))) if leaves => {
                (Cell::marked(Tone::Warning, "~"), format!("{was} → {}", t!("copy-leaves")))
            }
            (None, Some((_, new))) => (Cell::marked(Tone::Good, "+"), new),
            (Some((_, gone)), None) => (Cell::marked(Tone::Bad, "-"), gone),
            (Some((_, was)), Some((_, is))) if was != is => {
                (Cell::marked(Tone::Warning, "~"), format!("{was} → {is}"))
            }
            (_, same) => (" ".to_owned().into(), same.map(|(_, text)| text).unwrap_or_default()),
        };
        table.row(vec![mark, name.to_string().into(), text.into()]);
    }
    table
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use verbund_operations::workloads::placing::line;

    use super::*;

    fn placed(copies: serde_json::Value) -> Placement {
        let copies: Vec<serde_json::Value> = copies
            .as_array()
            .unwrap()
            .iter()
            .map(|c| json!({ "cluster": c[0], "role": c[1], "epoch": c[2], "generation": 0, "since": 1, "phase": "ready" }))
            .collect();
        serde_json::from_value(json!({
            "workload": "kfz", "epoch": 2, "copies": copies, "waiting": { "fence": { "cluster": "nord" } },
            "target": null, "cause": "failover", "home": null, "change": "chg-1",
        }))
        .unwrap()
    }

    #[test]
    fn plan_marks_new_removed_and_changed_copies() {
        let before =
            placed(json!([["nord", "active", 1], ["ost", "standby", 0], ["west", "standby", 0]]));
        let after = placed(json!([
            ["nord", "stopping", 1],
            ["ost", "active", 2],
            ["sued", "standby", 0],
            ["west", "standby", 0]
        ]));

        let text = difference(Some(&before), &after).render();
        let lines: Vec<&str> = text.lines().collect();
        assert!(lines[0].starts_with("~  nord") && lines[1].starts_with("~  ost"), "{text}");
        assert!(lines[2].starts_with("+  sued") && lines[3].starts_with("   west"), "{text}");

        let text = difference(Some(&after), &before).render();
        assert!(text.lines().any(|line| line.starts_with("-  sued")), "{text}");

        let line = |placement| line(placement, &Silences::default());
        assert!(
            line(&after).contains(&t!("copy-unconfirmed"))
                && !line(&before).contains(&t!("copy-unconfirmed"))
        );
        assert!(copies(&after, &Silences::default()).render().contains(&t!("copy-unconfirmed")));
        assert!(
            line(&after).contains("nord")
                && line(&after).contains(&t!("waiting-fence", cluster = "nord"))
        );
    }
}
