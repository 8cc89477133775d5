//! What applying the documents of other kinds than workloads would change.

use serde_json::{Map, Value, json};
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_model::resource::Cluster;
use verbund_model::view::{Kind, Resource};
use verbund_model::{Command, WrittenResource};

use super::{Prepared, RequestedChanges, commands_of, existing};
use crate::documents::document::{RequestedChange, fixed};
use crate::services::order::Found;
use crate::services::order::customer::OrderSpec;
use crate::services::order::key::OrderKeys;
use crate::workloads::cluster;
use crate::workloads::hosting::{self, Effects};
use crate::workloads::plan::{Changed, changed};

pub struct PlannedResource {
    pub kind: Kind,
    pub name: String,
    /// Empty if nothing would change.
    pub fields: Vec<Changed>,
}

impl RequestedChanges {
    /// Returns the effects of each hosting that the documents change. Changes nothing.
    pub async fn plan_hostings(&self, client: &Client) -> Result<Vec<Effects>, Failure> {
        let mut all = Vec::new();
        for one in &self.prepared {
            if let RequestedChange::Commands(commands) = &one.requested
                && let [Command::Apply { resource: WrittenResource::Hosting(new) }] = &commands[..]
            {
                all.extend(hosting::preview(client, new.clone()).await?);
            }
        }
        Ok(all)
    }

    /// Compares each document that is not a workload with its resource. Changes nothing.
    pub async fn plan_others(&self, client: &Client) -> Result<Vec<PlannedResource>, Failure> {
        fixed::check(client, &self.stated).await?;

        let others: Vec<&Prepared> =
            self.prepared.iter().filter(|one| one.kind != Kind::Workload).collect();
        let mut all = Vec::new();
        for (one, now) in others.iter().zip(existing(client, &others).await?) {
            let (before, after) = specs(client, one, now.as_ref()).await?;
            let fields = changed(before.as_ref(), &after);
            all.push(PlannedResource { kind: one.kind, name: one.name.clone(), fields });
        }
        Ok(all)
    }
}

/// Returns what a document sets, before and after it is applied. Both have the stored form, so that
/// another unit or notation is not a difference.
async fn specs(
    client: &Client,
    one: &Prepared,
    now: Option<&Resource>,
) -> Result<(Option<Value>, Value), Failure> {
    Ok(match &one.requested {
        RequestedChange::Commands(commands) => {
            let after = fields(commands, now);
            let before = now.map(|now| {
                let mut before = fields(&commands_of(now), Some(now));
                // A site's document may leave parts out.
                before.retain(|name, _| one.kind != Kind::Site || after.contains_key(name));
                before.into()
            });
            (before, after.into())
        }
        RequestedChange::Cluster { site, spec } => {
            cluster::described(client, &one.name, site.as_ref(), spec).await?;
            let before = now.map(from_resource::<Cluster>).transpose()?;
            (before.map(|cluster| json!(cluster.spec)), json!(spec))
        }
        RequestedChange::Order(name, spec) => {
            let (keys, found) = (OrderKeys::open(client).await?, Found::find(client, name).await?);
            spec.step(client, &keys, name, found.as_ref()).await?;

            let running = found.filter(|found| !found.order.state.is_abandoned());
            let before = running.and_then(|found| OrderSpec::of(&found.order, &keys));
            let shown = |one: &OrderSpec| {
                let version = spec.version.as_ref().and(one.version.as_ref());
                json!({ "version": version, "plan": one.plan, "consent": one.consent, "request": one.request })
            };
            (before.as_ref().map(shown), shown(spec))
        }
        RequestedChange::Workload(_) => (None, Value::Null),
    })
}

/// Returns the fields of commands, without the names that only wrap them.
fn fields(commands: &[Command], now: Option<&Resource>) -> Map<String, Value> {
    let is_wrapper = |name: &str| now.is_none_or(|now| now.spec.get(name).is_none());
    let unwrapped = |command| {
        let mut value = json!(command);
        while let Some(all) = value.as_object().filter(|all| all.len() == 1)
            && let Some((_, inner)) =
                all.iter().find(|(name, inner)| is_wrapper(name) && inner.is_object())
        {
            value = inner.clone();
        }
        value.as_object().cloned().unwrap_or_default()
    };
    commands.iter().flat_map(unwrapped).collect()
}
