//! The rows that a failover would lose.

use serde::Serialize;
use verbund_model::ClusterName;
use verbund_model::resource::{CopyRole, Millis, Placement, Replication};
use verbund_texts::local;

use crate::t;

/// The acknowledged rows that the database in a cluster has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Rows {
    All,
    /// It follows the primary, but commits do not wait for it.
    AllButTheLast,
    /// It has the rows until this time, and may lack later ones.
    Until(Millis),
    None,
}

impl Rows {
    #[must_use]
    pub fn at(replication: &Replication, cluster: &ClusterName) -> Self {
        if replication.primary == *cluster || replication.current() == Some(cluster) {
            return Self::All;
        }
        if replication.follower() == Some(cluster) {
            return Self::AllButTheLast;
        }
        replication.complete_until(cluster).map_or(Self::None, Self::Until)
    }

    /// Describes what a failover to `cluster` loses.
    #[must_use]
    pub fn text(self, cluster: &ClusterName) -> String {
        let cluster = cluster.to_string();
        match self {
            Self::All => t!("rows-all", cluster = cluster),
            Self::AllButTheLast => t!("rows-last", cluster = cluster),
            Self::Until(time) => t!("rows-since", cluster = cluster, since = local(time)),
            Self::None => t!("rows-none", cluster = cluster),
        }
    }
}

/// The database on which a workload would continue after a failover.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Successor {
    pub cluster: ClusterName,
    pub rows: Rows,
}

impl Successor {
    /// Returns the database at the place of a planned failover. Returns `None` if the plan has no place.
    #[must_use]
    pub fn of(replication: &Replication, planned: &Placement) -> Option<Self> {
        let active = planned.copies.iter().find(|copy| copy.role == CopyRole::Active).map(|copy| &copy.cluster);
        let cluster = planned.target.as_ref().or(active)?;
        Some(Self { cluster: cluster.clone(), rows: Rows::at(replication, cluster) })
    }

    /// Returns the new primary of a planned move, if it still waits for the last rows of the old one.
    #[must_use]
    pub fn waiting(replication: &Replication) -> Option<Self> {
        let waits = replication.token.is_some() && !replication.serving;
        waits.then(|| Self { cluster: replication.primary.clone(), rows: Rows::AllButTheLast })
    }

    /// Returns true if a person must accept the loss of rows.
    #[must_use]
    pub fn loses_rows(&self) -> bool {
        self.rows != Rows::All
    }

    #[must_use]
    pub fn text(&self) -> String {
        self.rows.text(&self.cluster)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::database::tests::replication;

    #[test]
    fn only_a_current_standby_has_all_rows() {
        let at = |state: &str, until: Option<Millis>| Rows::at(&replication(state, until), &"sued-1".parse().unwrap());
        assert_eq!(at("current", Some(5)), Rows::All);
        assert_eq!(at("joining", Some(5)), Rows::AllButTheLast);
        assert_eq!(at("streaming", Some(5)), Rows::AllButTheLast);
        assert_eq!(at("detached", Some(5)), Rows::Until(5));
        assert_eq!(at("detached", None), Rows::None);
    }

    #[test]
    fn text_says_since_when_rows_may_be_missing() {
        let text = Rows::Until(1_790_000_000_000).text(&"sued-1".parse().unwrap());
        assert!(text.contains("sued-1") && text.contains(&local(1_790_000_000_000)), "{text}");
    }
}
