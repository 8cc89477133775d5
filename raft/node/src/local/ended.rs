//! Reasons for which a node permanently stops taking part.

use verbund_model::{Hash, NodeId, SiteName};

/// Why a node permanently stops taking part under its id.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Ended {
    /// It is the survivor of a recovery, and continues under another id.
    #[error("this node survived a recovery and continues as node {founder}")]
    Survives {
        /// The new id.
        founder: NodeId,
    },
    #[error(
        "federation generation {generation} has ended: directive {directive} founded generation {next} from site \
         {site}. This node cannot continue; join again with `verbund node add` and an empty data directory",
        directive = .directive.short(),
        next = generation + 1
    )]
    Superseded {
        generation: u32,
        /// The directive that ended it.
        directive: Hash,
        /// The survivor's site.
        site: SiteName,
    },
    /// Two recoveries founded the same generation.
    #[error(
        "federation generation {generation} was founded twice, by directives {one} and {other}. Both have halted for \
         good, and no command decides which one continues; back up both data directories before anybody changes them",
        one = .one.short(),
        other = .other.short()
    )]
    FoundedTwice { generation: u32, one: Hash, other: Hash },
    /// Its data directory is an old copy.
    #[error(
        "this node's log ends at index {last}, but node {witness} has a head that this node signed at index {signed}. \
         So the data directory is an old copy, from a backup or a disk snapshot, and the node has halted. If the node \
         runs elsewhere, delete this copy. If a newer directory exists, put it back. Otherwise remove node {node} \
         (`verbund delete node`, for a voter `verbund node replace`) and create a new one (`verbund node add`)"
    )]
    RolledBack {
        node: NodeId,
        /// The last index of its log.
        last: u64,
        /// The index of a later head that it signed.
        signed: u64,
        /// The node that has this head.
        witness: NodeId,
    },
}

/// A recovery that was carried out, as the receipt of its founder proves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Proven {
    pub(crate) directive: Hash,
    /// The generation that it ended.
    pub(crate) generation: u32,
    pub(crate) site: SiteName,
}

/// Returns the reason if a node of generation `own` must stop. `proven` contains the recoveries
/// that were carried out. `recorded` contains the foundings in this node's own log, each with the
/// generation that it ended and its directive.
pub(crate) fn judge(own: u32, proven: &[Proven], recorded: &[(u32, Hash)]) -> Option<Ended> {
    if let Some(ended) = proven.iter().find(|one| one.generation >= own) {
        let Proven { directive, generation, site } = ended.clone();
        return Some(Ended::Superseded { generation, directive, site });
    }
    for one in proven {
        let known = recorded.iter().map(|(generation, hash)| (*generation, *hash));
        let held = proven.iter().map(|other| (other.generation, other.directive));
        let rival = known
            .chain(held)
            .find(|(generation, hash)| *generation == one.generation && *hash != one.directive);
        if let Some((generation, other)) = rival {
            let generation = generation.saturating_add(1);
            return Some(Ended::FoundedTwice { generation, one: one.directive, other });
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn proven(generation: u32, directive: u8) -> Proven {
        let (directive, site) = (Hash([directive; 32]), SiteName::new("nord").unwrap());
        Proven { directive, generation, site }
    }

    #[test]
    fn newer_generation_ends_older_ones() {
        // Generation 0 continues as long as it is the only one.
        assert_eq!(judge(0, &[], &[]), None);
        assert!(matches!(
            judge(0, &[proven(0, 1)], &[]),
            Some(Ended::Superseded { generation: 0, .. })
        ));

        // The node missed two generations.
        assert!(matches!(
            judge(0, &[proven(1, 2)], &[]),
            Some(Ended::Superseded { generation: 1, .. })
        ));

        // A node of generation 1 continues if its log records the same directive.
        let recorded = [(0, Hash([1; 32]))];
        assert_eq!(judge(1, &[proven(0, 1)], &recorded), None);
        assert_eq!(judge(1, &[], &recorded), None);

        // With another directive for the same generation, both sides stop.
        assert!(matches!(
            judge(1, &[proven(0, 2)], &recorded),
            Some(Ended::FoundedTwice { generation: 1, .. })
        ));
        assert!(matches!(
            judge(1, &[proven(0, 1)], &[(0, Hash([2; 32]))]),
            Some(Ended::FoundedTwice { .. })
        ));

        // The receipts alone prove it, before the log is read.
        assert!(matches!(
            judge(1, &[proven(0, 1), proven(0, 2)], &[]),
            Some(Ended::FoundedTwice { .. })
        ));

        // Recoveries of successive generations do not conflict.
        let both = [(0, Hash([1; 32])), (1, Hash([2; 32]))];
        assert_eq!(judge(2, &[proven(0, 1), proven(1, 2)], &both), None);
        assert!(matches!(
            judge(1, &[proven(0, 1), proven(1, 2)], &recorded),
            Some(Ended::Superseded { .. })
        ));
    }
}
