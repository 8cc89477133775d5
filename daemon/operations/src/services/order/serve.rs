//! Delivers all orders of an entry, for as long as the process runs. It keeps nothing that a
//! restart would lose.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tokio::sync::Notify;
use tokio::time::Instant;
use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::OrgName;
use verbund_model::catalogue::{Order, OrderName};
use verbund_model::view::Kind;
use verbund_texts::t;

use super::Due;
use super::fulfil::{Progress, Provider, is_stranded};
use crate::cache::mirror::Mirror;
use crate::patience::until_answered;

/// Orders that are worked on at the same time.
const MAX_RUNNING: usize = 8;
/// The pause before the next attempt, if an order waits for its workload and if an attempt has
/// failed.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
const RETRY_INTERVAL: Duration = Duration::from_secs(15);

/// The pause after an attempt that had nothing to do.
const IDLE_INTERVAL: Duration = Duration::from_secs(3);

/// The last attempt for an order.
struct Attempt {
    text: String,
    next: Instant,
}

impl Provider<'_> {
    /// Waits for the federation, and then fails if the recipe does not fit. Later failures are
    /// reported, and the order is tried again.
    pub async fn serve(self) -> Result<Infallible, Failure> {
        // Asks for the passphrase before anything else needs the key.
        self.client.author().await?;
        tokio::select! {
            never = self.client.follow_sites() => Ok(never),
            failed = self.check_and_work() => failed,
        }
    }

    async fn check_and_work(self) -> Result<Infallible, Failure> {
        let own = until_answered(|| self.check(), self.tell).await?.organisation;
        (self.tell)(&t!(
            "delivery-serving",
            entry = self.delivery.entry.as_str(),
            workload = self.delivery.workload.as_str()
        ));

        let (mirror, changed) = (Mirror::default(), Notify::new());
        let clients = [self.client];
        let following = mirror.keep_following(
            &clients,
            &[Kind::Order, Kind::Placement],
            |_| changed.notify_one(),
            |failure| (self.tell)(&failure.to_string()),
        );

        tokio::select! {
            never = following => Ok(never),
            never = self.work(&mirror, &changed, &own) => Ok(never),
        }
    }

    async fn work(self, mirror: &Mirror, changed: &Notify, own: &OrgName) -> Infallible {
        let (mut attempts, mut running) = (BTreeMap::<OrderName, Attempt>::new(), BTreeSet::new());
        let mut results = FuturesUnordered::new();

        loop {
            let due = self.due(mirror, own);
            attempts.retain(|name, _| due.contains(name));
            let next = |name: &OrderName| attempts.get(name).map(|attempt| attempt.next);
            let mut ready: Vec<&OrderName> = due
                .iter()
                .filter(|name| !running.contains(*name) && next(name) <= Some(Instant::now()))
                .collect();
            // Orders that wait for a long time must not keep new ones out.
            ready.sort_by_key(|name| next(name));

            for name in ready.into_iter().take(MAX_RUNNING - running.len()).cloned() {
                running.insert(name.clone());
                results.push(async move { (self.advance(&name).await, name) });
            }

            tokio::select! {
                Some((result, name)) = results.next() => {
                    let attempt = attempt(result);
                    if !attempt.text.is_empty() && attempts.get(&name).is_none_or(|before| before.text != attempt.text) {
                        (self.tell)(&format!("{} {name}: {}", verbund_texts::local(now()), attempt.text));
                    }
                    running.remove(&name);
                    attempts.insert(name, attempt);
                }
                () = changed.notified() => {}
                () = tokio::time::sleep(POLL_INTERVAL) => {}
            }
        }
    }

    /// Returns the orders that need work, but not a person.
    fn due(self, mirror: &Mirror, own: &OrgName) -> BTreeSet<OrderName> {
        let (now, mut orders) = (now(), mirror.typed::<Order>(Kind::Order));
        orders.retain(|order| order.entry == self.delivery.entry && order.provider == *own);
        let is_due = |order: &Order| {
            let placement = mirror.one_typed(Kind::Placement, order.name.as_str());
            Due::of(order, now).is_some_and(|due| !due.needs_a_person(order))
                || placement.is_some_and(|placement| is_stranded(order, &placement))
        };
        orders.iter().filter(|order| is_due(order)).map(|order| order.name.clone()).collect()
    }
}

fn attempt(result: Result<Progress, Failure>) -> Attempt {
    let (text, pause) = match result {
        Ok(Progress::Done(text) | Progress::Waits(text)) => (text, POLL_INTERVAL),
        Ok(Progress::Declined(reason)) => (t!("order-declined", reason = reason), POLL_INTERVAL),
        // The order has changed in the meantime, or its workload has no place for other reasons.
        Ok(Progress::Idle(_)) => (String::new(), IDLE_INTERVAL),
        Err(failure) => (
            format!("{failure}\n  {}", t!("delivery-retry", seconds = RETRY_INTERVAL.as_secs())),
            RETRY_INTERVAL,
        ),
    };
    Attempt { text, next: Instant::now() + pause }
}
