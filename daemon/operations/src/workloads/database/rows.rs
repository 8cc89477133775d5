//! The rows that a failover would lose.

use verbund_model::ClusterName;
use verbund_model::resource::{CopyRole, Placement, Replication, Rows};
use verbund_texts::{local, t};

/// The database on which a workload would continue after a failover.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Successor {
    pub cluster: ClusterName,
    pub rows: Rows,
}

impl Successor {
    /// Returns the database at the place of a planned failover. Returns `None` if the plan has no
    /// place.
    #[must_use]
    pub fn of(replication: &Replication, planned: &Placement) -> Option<Self> {
        let active = planned
            .copies
            .iter()
            .find(|copy| copy.role == CopyRole::Active)
            .map(|copy| &copy.cluster);
        let cluster = planned.target.as_ref().or(active)?;
        Some(Self { cluster: cluster.clone(), rows: replication.rows_at(cluster) })
    }

    /// Returns the new primary of a planned move, if it still waits for the last rows of the old
    /// one.
    #[must_use]
    pub fn waiting(replication: &Replication) -> Option<Self> {
        let waits = replication.promotion_token().is_some();
        waits.then(|| Self { cluster: replication.primary.clone(), rows: Rows::AllButTheLast })
    }

    /// Returns true if a person must accept the loss of rows.
    #[must_use]
    pub fn loses_rows(&self) -> bool {
        self.rows != Rows::All
    }

    /// Describes what a failover to this database loses.
    #[must_use]
    pub fn text(&self) -> String {
        let cluster = self.cluster.to_string();
        match self.rows {
            Rows::All => t!("rows-all", cluster = cluster),
            Rows::AllButTheLast => t!("rows-last", cluster = cluster),
            Rows::Until(time) => t!("rows-since", cluster = cluster, since = local(time)),
            Rows::None => t!("rows-none", cluster = cluster),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workloads::database::tests::replication;

    #[test]
    fn only_a_current_standby_has_all_rows() {
        let at = |state: &str, until| replication(state, until).rows_at(&"sued-1".parse().unwrap());
        assert_eq!(at("current", Some(5)), Rows::All);
        assert_eq!(at("joining", Some(5)), Rows::AllButTheLast);
        assert_eq!(at("streaming", Some(5)), Rows::AllButTheLast);
        assert_eq!(at("detached", Some(5)), Rows::Until(5));
        assert_eq!(at("detached", None), Rows::None);
    }

    #[test]
    fn text_says_since_when_rows_may_be_missing() {
        let text =
            Successor { cluster: "sued-1".parse().unwrap(), rows: Rows::Until(1_790_000_000_000) }
                .text();
        assert!(text.contains("sued-1") && text.contains(&local(1_790_000_000_000)), "{text}");
    }
}
