//! Sends changes to the receivers in the configuration, as CloudEvents 1.0.
//!
//! The portal keeps no queue. It compares each resource's version with the one that was delivered,
//! and sends the resource as it is now. So a receiver may miss intermediate states, but never the
//! last one.

mod alerts;
mod receiver;
mod schedule;
mod template;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::sync::Notify;
use verbund_client::failure::Failure;
use verbund_client::{from_resource, now};
use verbund_identity::sha256;
use verbund_model::catalogue::MonthlyStatement;
use verbund_model::resource::Millis;
use verbund_model::view::{Kind, Resource};
use verbund_operations::services::order::{Found, key};
use verbund_texts::{millis_of, t, utc};
use verbund_view::clean_text;

use self::alerts::AllRaised;
use self::receiver::{Outcome, Receiver};
use self::schedule::Schedule;
use self::template::Template;
use crate::api::wire::{Order, Statement, Ticket};
use crate::config::{EventConfig, EventKind, PortalConfig};
use crate::gate::Caller;
use crate::store::{Delivered, Store};
use crate::{Portal, api};

/// The kind of an event, and the name of its resource, workload or order.
type Subject = (EventKind, String);

pub struct Subscription {
    pub caller: Arc<Caller>,
    /// Its key in the store. A new URL gets all resources again.
    id: String,
    started: Millis,
    kinds: BTreeSet<EventKind>,
    receiver: Receiver,
    template: Option<Template>,
    /// For a ticket whose number is known.
    update_template: Option<Template>,
    reference: Option<String>,
    schedule: Mutex<Schedule<Subject>>,
    changed: Notify,
    raised: Mutex<AllRaised>,
}

fn subject((kind, name): (EventKind, &str)) -> String {
    format!("{}/{name}", kind.plural())
}

impl Subscription {
    pub fn new(
        settings: &EventConfig,
        config: &PortalConfig,
        callers: &BTreeMap<String, Arc<Caller>>,
        store: &Store,
    ) -> Result<Self, Failure> {
        let unknown =
            || Failure::new(t!("portal-unknown-client", client = settings.client.as_str()));
        let id = sha256(format!("{}\n{}", settings.client, settings.url).as_bytes()).to_string();
        if config
            .events
            .iter()
            .filter(|other| (&other.client, &other.url) == (&settings.client, &settings.url))
            .count()
            > 1
        {
            return Err(Failure::new(t!(
                "portal-receiver-twice",
                client = settings.client.as_str()
            )));
        }
        if settings.reference.as_ref().is_some_and(|pointer| !pointer.starts_with('/')) {
            return Err(Failure::new(t!("portal-reference-form")));
        }

        let template = |path: Option<&PathBuf>| {
            path.map(|path| Template::read(&config.path(path))).transpose()
        };
        Ok(Self {
            caller: Arc::clone(callers.get(&settings.client).ok_or_else(unknown)?),
            started: store.started(&id, now())?,
            id,
            kinds: settings.kinds.clone(),
            receiver: Receiver::new(settings, config)?,
            template: template(settings.template.as_ref())?,
            update_template: template(
                settings.update.as_ref().and_then(|update| update.template.as_ref()),
            )?,
            reference: settings.reference.clone(),
            schedule: Mutex::default(),
            changed: Notify::new(),
            raised: Mutex::default(),
        })
    }

    /// Notes that a resource has changed. With `None`, any may have.
    pub fn note(&self, portal: &Portal, change: Option<(Kind, String)>) {
        let every = |kind: &EventKind| {
            let names = kind.resource().map(|of| portal.mirror(&self.caller).names(of, |_| true));
            std::iter::repeat(*kind).zip(names.unwrap_or_default())
        };
        self.schedule_now(match change {
            Some((kind, name)) => Vec::from_iter(self.wanted(kind).map(|kind| (kind, name))),
            None => {
                let delivered = self.delivered_subjects(portal, |kind| kind.resource().is_some());
                self.kinds.iter().flat_map(every).chain(delivered).collect()
            }
        });
    }

    /// Returns the kind of events about these resources, if the receiver wants them.
    fn wanted(&self, kind: Kind) -> Option<EventKind> {
        self.kinds.iter().copied().find(|one| one.resource() == Some(kind))
    }

    fn schedule_now(&self, subjects: Vec<Subject>) {
        subjects.into_iter().for_each(|subject| self.schedule.lock().add(subject, now()));
        self.changed.notify_one();
    }

    /// These include resources that were deleted while the portal was stopped.
    fn delivered_subjects(&self, portal: &Portal, fits: fn(EventKind) -> bool) -> Vec<Subject> {
        let all = portal.store.subjects(&self.id).unwrap_or_else(|failure| {
            tracing::error!(
                error = failure.problem(),
                "cannot read the delivered events; deletions may not be sent"
            );
            Vec::new()
        });
        let parsed = all.iter().filter_map(|subject| {
            let (plural, name) = subject.split_once('/')?;
            Some((*self.kinds.iter().find(|kind| kind.plural() == plural)?, name.to_owned()))
        });
        parsed.filter(|(kind, _)| fits(*kind)).collect()
    }

    /// Returns the number that the receiver has given to a ticket.
    pub fn reference(
        &self,
        portal: &Portal,
        resource: &Resource,
    ) -> Result<Option<String>, Failure> {
        let subject = format!("{}/{}", resource.kind.plural(), resource.metadata.name);
        Ok(portal.store.delivered(&self.id, &subject)?.and_then(|delivered| delivered.reference))
    }

    /// Returns the ticket's number in the receiver's answer.
    fn reference_in(&self, answer: &Value) -> Option<String> {
        let found = answer.pointer(self.reference.as_ref()?)?;
        (found.is_string() || found.is_number()).then(|| verbund_view::orders::value(found))
    }

    /// Delivers events one after the other, until the receiver answers that it is gone.
    pub async fn send(&self, portal: &Portal) {
        loop {
            let next = self.schedule.lock().take(now());
            let (subject, failures) = match next {
                Ok(next) => next,
                Err(wait) => {
                    let _due =
                        tokio::time::timeout(Duration::from_millis(wait), self.changed.notified())
                            .await;
                    continue;
                }
            };

            let outcome = self.deliver(portal, &subject).await.unwrap_or_else(|failure| {
                Some(Outcome::Failed {
                    reason: failure.problem().to_owned(),
                    is_away: true,
                    pause: 0,
                })
            });

            let (host, name) = (self.receiver.host(), self::subject((subject.0, &subject.1)));
            match outcome {
                None => tokio::task::yield_now().await,
                Some(Outcome::Delivered(_)) => self.schedule.lock().succeeded(now()),
                Some(Outcome::Gone) => {
                    return tracing::warn!("{}", t!("portal-receiver-gone", host = host));
                }
                Some(Outcome::Failed { reason, is_away, pause }) => {
                    let next =
                        self.schedule.lock().failed(subject, failures, now(), is_away, pause);
                    let (at, reason) = (verbund_texts::local(next), clean_text(&reason));
                    if schedule::is_exhausted(failures) {
                        let text = t!(
                            "portal-event-alarm",
                            subject = name,
                            host = host,
                            reason = reason,
                            at = at
                        );
                        tracing::error!("{text}");
                    } else {
                        let text = t!(
                            "portal-event-failed",
                            subject = name,
                            host = host,
                            reason = reason,
                            at = at
                        );
                        tracing::warn!("{text}");
                    }
                }
            }
        }
    }

    /// Returns true if a resource that the mirror lacks is not merely hidden from the client. Fails if
    /// its user has lost all roles. A mirror that is still to be filled reports all resources again.
    async fn is_gone(&self, portal: &Portal, kind: Kind, name: &str) -> Result<bool, Failure> {
        let client = &self.caller.client;
        if client.sees_part() {
            return Ok(client.get(kind, name).await?.is_none());
        }
        Ok(portal.mirror(&self.caller).is_known())
    }

    /// Returns `None` if the receiver needs no event about this resource.
    async fn deliver(
        &self,
        portal: &Portal,
        (kind, name): &Subject,
    ) -> Result<Option<Outcome>, Failure> {
        let Some(of) = kind.resource() else { return self.deliver_alerts(portal, name).await };
        let subject = subject((*kind, name));
        let before = portal.store.delivered(&self.id, &subject)?;
        let Some(resource) = portal.mirror(&self.caller).one(of, name) else {
            let Some(before) = before else { return Ok(None) };
            if !self.is_gone(portal, of, name).await? {
                return Ok(None);
            }

            let mut outcome = None;
            // A deleted ticket must not stay open at the receiver.
            if let Some(mut ticket) = before.open {
                (ticket["closed"], ticket["reference"]) = (json!(true), json!(before.reference));
                outcome = Some(
                    self.post(
                        (*kind, &subject),
                        before.reference.as_deref(),
                        &format!("{} deleted", before.version),
                        &utc(now()),
                        &ticket,
                    )
                    .await,
                );
            }
            if matches!(outcome, None | Some(Outcome::Delivered(_))) {
                portal.store.set_delivered(&self.id, &subject, None)?;
            }
            return Ok(outcome);
        };

        let version = resource.metadata.resource_version;
        // After a recovery from a backup, versions may be lower than before.
        if before.as_ref().is_some_and(|before| before.version == version) {
            return Ok(None);
        }

        let Some(data) = self.data(portal, &resource, before.as_ref()).await? else {
            return Ok(None);
        };
        let known = before.as_ref().and_then(|before| before.reference.as_deref());
        let outcome = self
            .post((*kind, &subject), known, &version.to_string(), &resource.metadata.changed, &data)
            .await;
        if let Outcome::Delivered(answer) = &outcome {
            let reference =
                before.and_then(|before| before.reference).or_else(|| self.reference_in(answer));
            // The file must not hold sealed texts, so it gets the ticket as every member sees it.
            let is_open = matches!(of, Kind::Incident | Kind::Change) && data["closed"] == false;
            let open =
                is_open.then(|| Ticket::of(&resource)).transpose()?.map(|ticket| json!(ticket));
            portal.store.set_delivered(
                &self.id,
                &subject,
                Some(&Delivered { version, reference, open }),
            )?;
        }
        Ok(Some(outcome))
    }

    async fn post(
        &self,
        (kind, subject): (EventKind, &str),
        reference: Option<&str>,
        version: &str,
        time: &str,
        data: &Value,
    ) -> Outcome {
        let id = format!("{:.32}", sha256(format!("{subject}\n{version}").as_bytes()).to_string());
        let event = json!({
            "specversion": "1.0",
            "id": id,
            "source": format!("urn:verbund:federation:{}", self.caller.client.context().federation),
            "type": format!("de.verbund.{}.changed", kind.singular()),
            "subject": subject,
            "time": time,
            "datacontenttype": "application/json",
            "data": data,
        });
        match self
            .update_template
            .as_ref()
            .filter(|_| reference.is_some())
            .or(self.template.as_ref())
        {
            Some(template) => {
                self.receiver
                    .post(&id, reference, "application/json", &template.filled(&event))
                    .await
            }
            None => {
                self.receiver.post(&id, reference, "application/cloudevents+json", &event).await
            }
        }
    }

    /// Returns a resource as the JSON API shows it to the client, or `None` if it does not.
    async fn data(
        &self,
        portal: &Portal,
        resource: &Resource,
        before: Option<&Delivered>,
    ) -> Result<Option<Value>, Failure> {
        let own = &self.caller.organisation;
        let data = match resource.kind {
            Kind::Order => {
                let found = Found::of(resource)?;
                if ![&found.order.customer, &found.order.provider].contains(&own) {
                    return Ok(None);
                }
                Some(json!(Order::of(found, self.caller.keys().await?.as_ref())))
            }
            Kind::Statement => {
                let statement: MonthlyStatement = from_resource(resource)?;
                [&statement.customer, &statement.provider]
                    .contains(&own)
                    .then(|| json!(Statement::from(statement.clone())))
            }
            _ => {
                let mut ticket = Ticket::of(resource)?;
                ticket.reference = before.and_then(|before| before.reference.clone());
                // A new ticket system must not get tickets for all that was settled before.
                let is_old = millis_of(&resource.metadata.changed)
                    .is_some_and(|changed| changed < self.started);
                let is_history = self.template.is_some() && ticket.closed && is_old;
                if !api::is_visible(portal.mirror(&self.caller), &ticket, own) || is_history {
                    return Ok(None);
                }
                api::add_messages(portal, &self.caller, resource.kind, &mut ticket, |_| true)
                    .await?;
                Some(json!(ticket))
            }
        };

        if data.is_some() {
            // A client whose key was revoked gets no events.
            key::user(&self.caller.client).await?;
        }
        Ok(data)
    }
}
