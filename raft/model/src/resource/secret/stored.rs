//! The two forms of a [`SealedSecret`]: JSON, and the binary form of snapshots and of the state's hash.
//!
//! The binary form cannot get a further field. A secret with earlier owners stores them in a third
//! variant of `delegated`. All other secrets keep their bytes.

use std::borrow::Cow;
use std::collections::BTreeSet;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::SealedSecret;
use crate::id::OrgName;

/// The first two variants have the bytes of a `bool`.
#[derive(Serialize, Deserialize)]
enum Delegated<'a> {
    No,
    Yes,
    WithEarlierOwners(bool, Cow<'a, BTreeSet<OrgName>>),
}

impl Serialize for SealedSecret {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            return Self::serialize(self, serializer);
        }

        let Self { workload, name, organisation, sealed, values_since, exposed, .. } = self;
        let delegated = match self.delegated {
            delegated if !self.earlier_owners.is_empty() => {
                Delegated::WithEarlierOwners(delegated, Cow::Borrowed(&self.earlier_owners))
            }
            true => Delegated::Yes,
            false => Delegated::No,
        };
        (workload, name, organisation, sealed, delegated, values_since, exposed)
            .serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for SealedSecret {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            return Self::deserialize(deserializer);
        }

        let (workload, name, organisation, sealed, delegated, values_since, exposed) =
            Deserialize::deserialize(deserializer)?;
        let (delegated, earlier_owners) = match delegated {
            Delegated::No => (false, BTreeSet::new()),
            Delegated::Yes => (true, BTreeSet::new()),
            Delegated::WithEarlierOwners(delegated, owners) => (delegated, owners.into_owned()),
        };
        Ok(Self {
            workload,
            name,
            organisation,
            sealed,
            delegated,
            values_since,
            exposed,
            earlier_owners,
        })
    }
}
