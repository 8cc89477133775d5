//! All tables of the state.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use verbund_model::resource::Millis;
use verbund_model::{Hash, KeyId, NodeId, OrgName, SiteName, WorkloadName};

use crate::command::stall::Stall;
use crate::command::{
    AwayPeriod, BeforeChange, ClosedDatabase, CutOff, DeletedSecrets, EarlierReaders, LastPlaces,
    Part, QuietUntil, RecordedClearing, Upload,
};
use crate::coordinators::{Loss, Proof};
use crate::index::Index;
use crate::log::{LogId, Membership};
use crate::neighbours::Established;
use crate::object::{Held, Object};
use crate::session::{Answer, InvitationAnswer, LastSession, Session};
use crate::sum::Sum;
use crate::table::{Change, Row, Table};

/// A property of a site's trust anchors or issuing CA that no other site may share.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Mark {
    /// The id of a CA's key.
    Key(KeyId),
    /// SHA-256 of an anchor's subject, DER.
    Subject(Hash),
}

/// The site that a mark belongs to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Marked(pub(crate) SiteName);

impl Row for Marked {
    const TAG: u8 = 36;
    type Key = Mark;
}

/// The planned voters from an index on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Target(pub(crate) BTreeSet<NodeId>);

impl Row for Target {
    const TAG: u8 = 37;
    type Key = u64;
}

/// Values that a state has only one of.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Single {
    /// The last membership applied.
    pub(crate) membership: Membership,
    /// The last entry that changed a set of voters.
    pub(crate) membership_id: LogId,
    /// How many node ids were assigned in this federation generation.
    pub(crate) nodes_minted: u32,
    /// The latest format that is switched on.
    pub(crate) format: u32,
}

impl Row for Single {
    const TAG: u8 = 38;
    type Key = ();
}

/// The last epoch of a deleted workload. A new workload with the same name continues from there
/// (I6).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LastEpoch(pub(crate) u64);

impl Row for LastEpoch {
    const TAG: u8 = 39;
    type Key = WorkloadName;
}

/// The organisation of a deleted workload. It may still list and delete the data that the workload
/// left.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LastOwner(pub(crate) OrgName);

impl Row for LastOwner {
    const TAG: u8 = 68;
    type Key = WorkloadName;
}

/// The end of a time without a quorum, by its start. The row exists until all statements have
/// counted that time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct GapEnd(pub(crate) Millis);

impl Row for GapEnd {
    const TAG: u8 = 71;
    type Key = Millis;
}

/// Something that was excluded. Rows are only added, because an exclusion is permanent.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Trace {
    Site(SiteName),
    Organisation(OrgName),
    Node(NodeId),
    Key(KeyId),
}

/// The hash of the first directive that excluded it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Distrusted(pub(crate) Hash);

impl Row for Distrusted {
    const TAG: u8 = 40;
    type Key = Trace;
}

macro_rules! tables {
    ({ $($own:ident: $row:ty,)* } $(
        $(#[$doc:meta])*
        $kind:ident: $value:ty { $plural:literal, $said:literal, $tag:literal; $table:ident $($rest:tt)* }
    )*) => {
        all_tables! { $($table: Held<$value>,)* $($own: $row,)* }

        impl Tables {
            /// Adds every resource to the indexes.
            fn enter_resources(&self, index: &mut Index) {
                $(self.$table.iter().for_each(|(_, held)| index.enter(&Object::$kind(Arc::clone(held)), true));)*
            }
        }
    };
}

macro_rules! all_tables {
    ($($field:ident: $row:ty,)*) => {
        /// All tables. The state's hash covers everything in them.
        #[derive(Clone, Debug, Default)]
        pub(crate) struct Tables {
            $(pub(crate) $field: Table<$row>,)*
        }

        impl Tables {
            /// Returns the sum over all tables, as maintained with each change.
            pub(crate) fn sum(&self) -> Sum {
                let mut sum = Sum::default();
                $(sum.merge(self.$field.sum());)*
                sum
            }

            /// Computes the sum over all tables from every row.
            pub(crate) fn recompute(&self) -> Sum {
                let mut sum = Sum::default();
                $(sum.merge(&self.$field.recompute());)*
                sum
            }

            /// Returns the number of entries in all tables.
            pub(crate) fn len(&self) -> usize {
                0 $(+ self.$field.len())*
            }

            /// Returns the changes that turn `before`, or empty tables, into these.
            pub(crate) fn changes<'a>(&'a self, before: Option<&'a Self>) -> impl Iterator<Item = Change> + use<'a> {
                // A chain of all tables would be a type that is nested more deeply than the
                // compiler allows.
                let tables: Vec<Box<dyn Iterator<Item = Change> + Send + 'a>> =
                    vec![$(Box::new(self.$field.changes(before.map(|before| &before.$field)))),*];
                tables.into_iter().flatten()
            }

            /// Restores an entry from its bytes. Fails if they are invalid.
            pub(crate) fn restore(&mut self, bytes: &[u8]) -> Result<(), String> {
                let (tag, rest) = bytes.split_first().ok_or("it is empty")?;
                match *tag {
                    $(<$row as Row>::TAG => put_back(&mut self.$field, rest),)*
                    other => Err(format!("no table has the tag {other}")),
                }
            }
        }
    };
}

verbund_model::kinds!(tables! {
    sessions: Session,
    answers: Answer,
    last_sessions: LastSession,
    invitation_answers: InvitationAnswer,
    marks: Marked,
    targets: Target,
    single: Single,
    last_epochs: LastEpoch,
    distrusted: Distrusted,
    proofs: Proof,
    losses: Loss,
    last_owners: LastOwner,
    away_periods: AwayPeriod,
    gaps: GapEnd,
    before_changes: BeforeChange,
    last_places: LastPlaces,
    established: Established,
    stalls: Stall,
    quiet_agents: QuietUntil,
    uploads: Upload,
    parts: Part,
    cut_offs: CutOff,
    clearings: RecordedClearing,
    earlier_readers: EarlierReaders,
    deleted_secrets: DeletedSecrets,
    closed_databases: ClosedDatabase,
});

fn put_back<R: Row>(table: &mut Table<R>, bytes: &[u8]) -> Result<(), String> {
    let ((key, row), rest) =
        postcard::take_from_bytes::<(R::Key, R)>(bytes).map_err(|e| e.to_string())?;
    if !rest.is_empty() {
        return Err(format!("{} bytes follow its end", rest.len()));
    }
    if table.contains(&key) {
        return Err(format!("the key {key:?} stands twice"));
    }
    table.put(key, row);
    Ok(())
}

impl Tables {
    /// Builds the indexes from the tables.
    pub(crate) fn index(&self) -> Index {
        let mut index = Index::default();
        index.set_format(self.single.get(&()).map_or(0, |single| single.format));
        for (name, held) in self.organisations.iter() {
            index.usages.note_parent(name, held.value.parent.as_ref());
        }
        self.enter_resources(&mut index);

        for (_, owner) in self.last_owners.iter().filter(|(name, _)| !self.workloads.contains(name))
        {
            index.usages.count_name(&owner.0, true);
        }
        for (workload, places) in self.last_places.iter() {
            index.put_last_places(workload, places);
        }
        for (workload, _) in self.closed_databases.iter() {
            index.inventory.set_database_closed(workload, true);
        }
        for ((organisation, ..), part) in self.parts.iter() {
            index.usages.count_bytes(organisation, part.bytes(), true);
        }
        for (at, upload) in self.uploads.iter() {
            index.upload(at, upload.until, true);
        }
        for ((key, number), session) in self.sessions.iter() {
            index.session_ends.insert((session.until, session.id), (*key, *number));
        }
        index
    }
}
