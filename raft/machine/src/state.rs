//! The replicated state, and how to read it.

use std::collections::BTreeSet;
use std::sync::Arc;

use verbund_identity::Head;
use verbund_model::resource::{
    Federation, Millis, Node, NodeStanding, Site, TimingsInForce, Versioned,
};
use verbund_model::view::{Kind, Resource};
use verbund_model::{Hash, KeyId, NodeId};

use crate::index::Index;
use crate::log::{LogId, Membership};
use crate::object::{self, Held, Object, Stored};
use crate::session::SessionInfo;
use crate::tables::Tables;

/// The whole replicated state at one index. A clone is O(1) and shares all data, so readers can
/// keep one as long as they like without blocking anybody.
#[derive(Clone, Debug)]
pub struct State {
    pub(crate) genesis: Arc<[u8]>,
    pub(crate) progress: Progress,
    pub(crate) tables: Tables,
    pub(crate) index: Index,
}

/// The position up to which the log was applied. The audit log's hash chain covers it, but the
/// state's hash does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub(crate) struct Progress {
    pub(crate) applied: LogId,
    /// The log's time at that entry.
    pub(crate) time: Millis,
    /// The chain's hash after that entry.
    pub(crate) chain: Hash,
    /// How many entries were applied since genesis.
    pub(crate) entries: u64,
}

macro_rules! accessors {
    ({} $(
        $(#[$doc:meta])*
        $kind:ident: $value:ty {
            $plural:literal, $said:literal, $tag:literal; $all:ident $(, $one:ident)?: $key:ty = $($rest:tt)*
        }
    )*) => {
        impl State {
            $($(
                #[doc = concat!("All resources of the kind [`", stringify!($kind), "`](Kind::", stringify!($kind), "), in the order of their keys.")]
                pub fn $all(&self) -> impl DoubleEndedIterator<Item = &Held<$value>> + use<'_> {
                    self.tables.$all.iter().map(|(_, held)| held)
                }

                #[doc = concat!("The [`", stringify!($kind), "`](Kind::", stringify!($kind), ") with this key.")]
                #[must_use]
                pub fn $one(&self, key: &$key) -> Option<&Held<$value>> {
                    self.tables.$all.get(key)
                }
            )?)*
        }
    };
}

verbund_model::kinds!(accessors! {});

impl State {
    #[must_use]
    pub fn timings(&self) -> &Held<TimingsInForce> {
        // Genesis and restore insert them, and no command deletes them.
        self.tables.timings.get(&()).expect("every state has its timings")
    }

    #[must_use]
    pub fn federation(&self) -> &Held<Federation> {
        // Genesis and restore insert it, and no command deletes it.
        self.tables.federation.get(&()).expect("every state has its federation")
    }

    #[must_use]
    pub fn genesis(&self) -> &[u8] {
        &self.genesis
    }

    /// Returns the position and hashes of this replica, which nodes sign and compare.
    #[must_use]
    pub fn head(&self) -> Head {
        Head {
            index: self.progress.applied.index,
            chain: self.progress.chain,
            state: self.tables.sum().to_hash(),
        }
    }

    /// Computes the state's hash from every entry again. If it differs from `head().state`, memory
    /// is damaged.
    #[must_use]
    pub fn recompute_hash(&self) -> Hash {
        self.tables.recompute().to_hash()
    }

    /// Returns the last entry applied. At genesis this is all zero, which is also a valid position
    /// for the log's first entry: see [`State::entries`].
    #[must_use]
    pub const fn applied(&self) -> LogId {
        self.progress.applied
    }

    /// Returns how many entries were applied since genesis. 0 means none, whatever
    /// [`State::applied`] returns.
    #[must_use]
    pub const fn entries(&self) -> u64 {
        self.progress.entries
    }

    /// Returns the log's time: that of the last entry applied.
    #[must_use]
    pub const fn time(&self) -> Millis {
        self.progress.time
    }

    /// Returns the last membership applied, which has no voters before the first one, and its id:
    /// the position of the last entry that changed a set of voters.
    #[must_use]
    pub fn membership(&self) -> (&Membership, LogId) {
        let single = self.single();
        (&single.membership, single.membership_id)
    }

    /// Returns the voters that `voter_plan` chose when `basis` had been applied. Returns `None` if
    /// `basis` is not applied yet, or is older than the last 64 changes of the plan.
    #[must_use]
    pub fn voter_target(&self, basis: u64) -> Option<&BTreeSet<NodeId>> {
        if basis > self.progress.applied.index {
            return None;
        }
        self.tables.targets.range(..=basis).next_back().map(|(_, target)| &target.0)
    }

    /// Returns what a key's author needs to know about its sessions. Returns `None` if it never
    /// opened one.
    #[must_use]
    pub fn last_session(&self, key: &KeyId) -> Option<SessionInfo> {
        let last = self.tables.last_sessions.get(key)?;
        let highest = self.tables.sessions.get(&(*key, last.number)).map(|session| session.highest);
        Some(SessionInfo { number: last.number, until: last.until, highest })
    }

    /// Returns a resource in its declarative form. The federation has its own name as the
    /// resource's name.
    #[must_use]
    pub fn get(&self, kind: Kind, name: &str) -> Option<Resource> {
        self.object(kind, name).map(|object| object.render())
    }

    /// Returns a resource as a typed value.
    #[must_use]
    pub fn object(&self, kind: Kind, name: &str) -> Option<Object> {
        object::one(&self.tables, kind, name)
    }

    /// Returns up to `limit` resources of a kind in the order of their keys, starting after the one
    /// named `after`, which may no longer exist. Returns none if `after` is not a valid name of
    /// that kind.
    #[must_use]
    pub fn list(&self, kind: Kind, after: Option<&str>, limit: usize) -> Vec<Resource> {
        self.objects(kind, after, limit).iter().map(Object::render).collect()
    }

    /// As [`State::list`], with typed values.
    #[must_use]
    pub fn objects(&self, kind: Kind, after: Option<&str>, limit: usize) -> Vec<Object> {
        object::page(&self.tables, kind, (after, limit, &|_| true))
    }

    /// Returns the nodes that could vote: active ones at member sites, including suspended sites.
    pub fn active_nodes(&self) -> impl Iterator<Item = (&Held<Node>, &Held<Site>)> + use<'_> {
        self.nodes().filter_map(|node| self.with_site(node))
    }

    /// Returns the node if it is one of [`State::active_nodes`].
    pub fn active_node(&self, node: &NodeId) -> Option<(&Held<Node>, &Held<Site>)> {
        self.with_site(self.node(node)?)
    }

    fn with_site<'a>(&'a self, node: &'a Held<Node>) -> Option<(&'a Held<Node>, &'a Held<Site>)> {
        let site = self.site(&node.value.site)?;
        let takes_part =
            node.value.standing == NodeStanding::Active && site.value.standing.is_member();
        takes_part.then_some((node, site))
    }

    /// Returns the latest format that is switched on ([`crate::FORMAT`]).
    pub fn format(&self) -> u32 {
        self.single().format
    }

    pub(crate) fn single(&self) -> &crate::tables::Single {
        // Genesis and restore insert it, and nothing deletes it.
        self.tables.single.get(&()).expect("every state has its membership")
    }

    pub(crate) fn find<T: Stored>(&self, key: &T::Key) -> Option<&Versioned<T>> {
        T::table(&self.tables).get(key).map(|held| &**held)
    }
}
