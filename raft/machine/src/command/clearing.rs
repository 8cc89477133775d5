//! Orders to delete data. The owner sends an order to the site that has the data, and that site
//! carries it out only if the log has it. So the audit log names the author of every deletion.

use serde::{Deserialize, Serialize};
use verbund_identity::sha256;
use verbund_model::resource::{Clearing, Cluster, Millis, StoredData};
use verbund_model::{ClusterName, Hash, KeyId, Refusal, WorkloadName, phrase};

use super::stored_data::check_name;
use crate::command_context::{CommandContext, Decision, conflict, within};
use crate::format::RECORDED_CLEARINGS;
use crate::state::State;
use crate::table::Row;

/// How long a site accepts an order after the log has recorded it.
const VALIDITY: Millis = 10 * 60_000;

/// The last order to delete data of a workload in a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RecordedClearing {
    /// Covers the order and its author.
    digest: Hash,
    until: Millis,
}

impl Row for RecordedClearing {
    const TAG: u8 = 98;
    type Key = (WorkloadName, ClusterName);
}

impl CommandContext<'_> {
    pub(crate) fn record_clearing(&mut self, order: &Clearing) -> Decision {
        self.state.authorise_clearing(&self.author.key, &order.workload, self.now)?;
        self.existing::<Cluster>(&order.cluster)?;
        check_objects(&order.objects)?;

        let table = &mut self.state.tables.clearings;
        let expired = table.iter().filter(|(_, row)| row.until <= self.now);
        for key in expired.map(|(key, _)| key.clone()).collect::<Vec<_>>() {
            table.take(&key);
        }

        let (digest, until) = (digest(&self.author.key, order), self.now + VALIDITY);
        table.put(key_of(order), RecordedClearing { digest, until });
        Ok(self.changed())
    }
}

impl State {
    /// Fails unless this author has recorded this order a short time ago.
    pub fn check_recorded(
        &self,
        author: &KeyId,
        order: &Clearing,
        now: Millis,
    ) -> Result<(), Refusal> {
        let row = self.tables.clearings.get(&key_of(order));
        let is_recorded =
            row.is_some_and(|row| row.digest == digest(author, order) && now < row.until);

        if is_recorded || self.format() < RECORDED_CLEARINGS {
            return Ok(());
        }
        Err(conflict(phrase::order_not_recorded(&order.workload, &order.cluster)))
    }
}

fn key_of(order: &Clearing) -> (WorkloadName, ClusterName) {
    (order.workload.clone(), order.cluster.clone())
}

fn digest(author: &KeyId, order: &Clearing) -> Hash {
    // Writing plain structures to a growing vector cannot fail.
    sha256(&postcard::to_vec(&(author, order.epoch, &order.objects)).unwrap_or_default())
}

fn check_objects(objects: &[String]) -> Result<(), Refusal> {
    within(|| phrase::number_of("objects"), objects.len() as u64, StoredData::MAX_OBJECTS as u64)?;

    objects.iter().enumerate().try_for_each(|(at, object)| {
        let (kind, name) = object.split_once('/').unwrap_or((object, ""));
        [kind, name].iter().try_for_each(|text| check_name(&format!("objects[{at}]"), text))
    })
}
