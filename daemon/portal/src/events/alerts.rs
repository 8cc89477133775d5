//! Events about alerts. An alert is not a resource and has no version, so the portal computes a
//! client's alerts regularly, and compares them with those that it has delivered.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde_json::{Value, json};
use verbund_api::alerts::{Alert, Event};
use verbund_api::share::Share;
use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::WorkloadName;
use verbund_model::resource::Millis;
use verbund_model::view::Kind;
use verbund_operations::services::order::key;
use verbund_operations::workloads::alerts::{self, Alerts};
use verbund_texts::{t, utc};

use super::receiver::Outcome;
use super::{Subscription, subject};
use crate::Portal;
use crate::config::EventKind;
use crate::store::Delivered;

const INTERVAL: Duration = Duration::from_secs(2);

/// The alerts about one workload or order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Raised {
    is_operator: bool,
    alerts: Vec<Alert>,
}

pub type AllRaised = BTreeMap<WorkloadName, Raised>;

/// Since when each event has lasted.
#[derive(Default)]
struct Durations(BTreeMap<(WorkloadName, Event), Millis>);

impl Durations {
    /// Returns the alerts that have lasted long enough. New ones have lasted from `since`.
    fn raised(&mut self, all: &Alerts, since: Millis, now: Millis) -> AllRaised {
        let (before, mut raised) = (std::mem::take(&mut self.0), AllRaised::new());

        // An organisation that has ordered its own service is told as its operator.
        for (is_operator, lists) in [(false, &all.services), (true, &all.workloads)] {
            for (name, alerts) in lists {
                let mut alerts = alerts.clone();
                alerts.retain(|alert| {
                    let key = (name.clone(), alert.event);
                    let since = before.get(&key).copied().unwrap_or(since);
                    self.0.insert(key, since);
                    now.saturating_sub(since) >= alert.event.delay()
                });
                if !alerts.is_empty() {
                    raised.insert(name.clone(), Raised { is_operator, alerts });
                }
            }
        }
        raised
    }
}

impl Raised {
    fn data(&self, name: &WorkloadName, reference: Option<&str>) -> Value {
        let text = |alert: &Alert| {
            if !self.is_operator {
                return alerts::for_customer(alert.event);
            }
            let (text, command) = alerts::for_operator(name, alert);
            t!("alert-next", text = text, command = command)
        };
        let texts: Vec<String> = self.alerts.iter().map(text).collect();

        json!({
            "name": name,
            "alerts": self.alerts,
            "text": if texts.is_empty() { t!("alert-none") } else { texts.join("\n") },
            "closed": texts.is_empty(),
            "reference": reference,
        })
    }
}

impl Subscription {
    pub fn has_alerts(&self) -> bool {
        self.kinds.contains(&EventKind::Alerts)
    }

    /// Schedules a delivery whenever the alerts about a workload or an order change.
    pub async fn follow_alerts(&self, portal: &Portal) {
        if !self.has_alerts() {
            return;
        }

        // At the start, alerts count as old. Otherwise a restart would close delivered ones.
        let (mut durations, mut is_start) = (Durations::default(), true);
        loop {
            // An empty mirror, or a user without a role, would end all alerts.
            let is_blind = self.caller.client.share() == Some(Share::Itself);
            if is_blind || !portal.mirror(&self.caller).is_known() {
                tokio::time::sleep(INTERVAL / 10).await;
                continue;
            }

            let all = Alerts::of(portal.mirror(&self.caller), &self.caller.organisation);
            let after = durations.raised(&all, if is_start { 0 } else { now() }, now());
            let before = std::mem::replace(&mut *self.raised.lock(), after.clone());

            let names: BTreeSet<_> = before.keys().chain(after.keys()).collect();
            let changed = names.into_iter().filter(|name| before.get(*name) != after.get(*name));
            let mut subjects: Vec<_> =
                changed.map(|name| (EventKind::Alerts, name.to_string())).collect();
            if std::mem::take(&mut is_start) {
                subjects.extend(self.delivered_subjects(portal, |kind| kind == EventKind::Alerts));
            }

            self.schedule_now(subjects);
            tokio::time::sleep(INTERVAL).await;
        }
    }

    /// Returns `None` if the receiver already knows the present alerts.
    pub(super) async fn deliver_alerts(
        &self,
        portal: &Portal,
        name: &str,
    ) -> Result<Option<Outcome>, Failure> {
        let subject = subject((EventKind::Alerts, name));
        let version = [Kind::Workload, Kind::Order]
            .into_iter()
            .find_map(|kind| Some(portal.mirror(&self.caller).version(kind, name)?.0));
        let name: WorkloadName = name.parse()?;
        let raised = self.raised.lock().get(&name).cloned().unwrap_or_default();
        let open = (!raised.alerts.is_empty()).then(|| json!(raised.alerts));

        let before = portal.store.delivered(&self.id, &subject)?;
        if before.as_ref().and_then(|before| before.open.as_ref()) == open.as_ref() {
            if before.is_some() && open.is_none() && version.is_none() {
                portal.store.set_delivered(&self.id, &subject, None)?;
            }
            return Ok(None);
        }
        // A client whose key was revoked gets no events.
        key::user(&self.caller.client).await?;

        // The same alerts can return later, and then need another id. The time of the previous
        // delivery gives them one, which stays the same while this delivery is repeated.
        let previous = before.as_ref().map(|before| before.version).or(version);
        let content = json!([previous, open]).to_string();
        let known = before.and_then(|before| before.reference);
        let data = raised.data(&name, known.as_deref());
        let outcome = self
            .post((EventKind::Alerts, &subject), known.as_deref(), &content, &utc(now()), &data)
            .await;

        if let Outcome::Delivered(answer) = &outcome {
            // After the last alert, the next one opens a new ticket.
            let reference = known.or_else(|| self.reference_in(answer)).filter(|_| open.is_some());
            let is_kept = open.is_some() || version.is_some();
            let delivered = is_kept.then(|| Delivered { version: now(), reference, open });
            portal.store.set_delivered(&self.id, &subject, delivered.as_ref())?;
        }
        Ok(Some(outcome))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delayed_event_is_raised_only_if_it_lasts() {
        let alert = Alert { event: Event::Nowhere, site: None, cluster: None };
        let workloads = [("kfz".parse().unwrap(), vec![alert])].into();
        let (nowhere, well) = (Alerts { workloads, ..Alerts::default() }, Alerts::default());
        let (mut durations, delay) = (Durations::default(), Event::Nowhere.delay());
        let mut count = |all: &Alerts, now| durations.raised(all, now, now).len();

        assert_eq!([count(&nowhere, 1), count(&nowhere, delay)], [0, 0]);
        assert_eq!(count(&nowhere, delay + 1), 1);
        assert_eq!([count(&well, delay + 2), count(&nowhere, delay + 3)], [0, 0]);
    }
}
