//! What an exclusion means for the access data of an order.

use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::catalogue::{Order, OrderAct, OrderEvent};
use verbund_model::resource::{Millis, Workload};
use verbund_model::view::Kind;
use verbund_texts::{local, t};

use super::{Excluded, facts, item};
use crate::cache::lists::Lists;
use crate::workloads::secret::outline::{Needs, SecretOutline, Source};

/// How long customers are told of new access data.
const NEWS_MS: Millis = 30 * 24 * 60 * 60 * 1000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// The excluded members know a secret of the order's workload.
    Known,
    /// The workload has new values, but the customer has the access data from before.
    Outdated,
    /// The customer got new access data at this time.
    Renewed(Millis),
}

impl Access {
    /// Returns what the provider still has to replace. `secrets` are those that it gives to the
    /// order's workload. The order last got access data at the log index `set`, or earlier.
    pub(super) fn open<'a>(
        excluded: &Excluded,
        mut secrets: impl Iterator<Item = &'a SecretOutline> + Clone,
        set: u64,
    ) -> Option<Self> {
        if secrets.clone().any(|secret| excluded.knows(secret)) {
            return Some(Self::Known);
        }
        // A replacement erases who knew the old values, so only the order of the changes shows this.
        let is_new =
            |secret: &SecretOutline| secret.was_replaced && secret.version > excluded.index;
        (set < excluded.index && secrets.any(is_new)).then_some(Self::Outdated)
    }
}

impl Excluded {
    pub(super) fn knows(&self, secret: &SecretOutline) -> bool {
        !secret.exposed.is_disjoint(&self.sites) || !secret.owners.is_disjoint(&self.organisations)
    }
}

/// What the parties of an order must know about its access data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    pub access: Access,
    pub excluded: Excluded,
}

impl Notice {
    /// Returns the most urgent notice. `version` is that of the order, and `history` has its steps
    /// as far as they are known.
    pub async fn read(
        lists: &impl Lists,
        order: &Order,
        version: u64,
        history: &[OrderEvent],
    ) -> Result<Option<Self>, Failure> {
        let exclusions = facts::exclusions(lists).await?;
        if exclusions.is_empty() || !order.serves(now()) {
            return Ok(None);
        }

        let workload = lists.named::<Workload>(Kind::Workload, order.name.as_str()).await?;
        let needs = workload.as_deref().filter(|_| order.has_workload).map(Needs::of);
        let mut secrets = SecretOutline::of_workload(lists, &order.name).await?;
        secrets.retain(|one| needs.iter().any(|needs| needs.source(&one.name) == Source::Given));
        let sets = || history.iter().filter(|event| event.act == OrderAct::AccessSet);
        let set = sets().next_back().map_or(version, |event| event.index);

        let open = |excluded: &Excluded| {
            let is_provider = excluded.organisations.contains(&order.provider);
            Access::open(excluded, secrets.iter(), set).or(is_provider.then_some(Access::Known))
        };
        let renewed = |excluded: &Excluded| {
            let first = sets().find(|event| event.index > excluded.index)?;
            let had_access = order.activated.is_some_and(|since| since <= excluded.at);
            (had_access && now() < first.at + NEWS_MS).then_some(Access::Renewed(first.at))
        };
        let newest = |find: &dyn Fn(&Excluded) -> Option<Access>| {
            let mut all = exclusions.iter().rev();
            all.find_map(|one| Some(Self { access: find(one)?, excluded: one.clone() }))
        };
        Ok(newest(&open).or_else(|| newest(&renewed)))
    }

    /// Describes it for the customer.
    #[must_use]
    pub fn text(&self) -> String {
        let (who, since) = (self.excluded.who(), local(self.excluded.at));
        match self.access {
            Access::Known => t!("access-known", who = who, since = since),
            Access::Outdated => t!("access-outdated", who = who),
            Access::Renewed(at) => t!("access-renewed", who = who, at = local(at)),
        }
    }
}

/// Returns the command that replaces the secrets of an order's workload and its access data.
#[must_use]
pub fn renewal(order: &Order) -> String {
    item::renewal(&order.name, order.is_by_hand())
}
