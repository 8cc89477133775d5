//! Describes the checklist of an exclusion.

use std::collections::BTreeMap;

use verbund_machine::planner::Protection;
use verbund_model::resource::Data;
use verbund_operations::members::checklist::{Checklist, Duty, Excluded, Item, Reader, What};
use verbund_operations::workloads::placing;
use verbund_operations::workloads::secret::outline::{SecretOutline, Source};
use verbund_texts::{listed, t};

use crate::{Paint, Tone, clean_line};

#[must_use]
pub fn owner(item: &Item) -> String {
    item.owner.as_ref().map_or_else(|| t!("task-coordinators"), ToString::to_string)
}

/// Returns what has to be done, in a few words.
#[must_use]
pub fn title(item: &Item, excluded: &Excluded) -> String {
    match &item.what {
        What::Copy { workload, cluster, .. } => {
            t!("checklist-copy", workload = workload.as_str(), cluster = cluster.as_str())
        }
        What::Place { workload, .. } => t!("checklist-place", workload = workload.as_str()),
        What::SuspectData(workload) => t!("checklist-suspect", workload = workload.as_str()),
        What::Orphan { workload, .. } => t!("checklist-orphan", workload = workload.as_str()),
        What::Key { user, key, .. } => {
            t!("checklist-key", user = user.as_str(), key = key.0.short())
        }
        What::LaterKey { user, key } => {
            t!("checklist-later-key", user = user.as_str(), key = key.0.short())
        }
        What::OrderKey => t!("checklist-order-key"),
        What::Secret { secret, .. } => {
            t!("checklist-secret", secret = format!("{}.{}", secret.workload, secret.name))
        }
        What::Access { order, customer, .. } => {
            t!("checklist-access", order = order.as_str(), customer = customer.as_str())
        }
        What::Provider { order } => t!("checklist-provider", order = order.as_str()),
        What::Finding(name) => t!("checklist-finding", finding = name.as_str()),
        What::Standby { workload, .. } => t!("checklist-standby", workload = workload.as_str()),
        What::Files { workload, cluster } => {
            t!("checklist-files", workload = workload.as_str(), cluster = cluster.as_str())
        }
        What::Change { change, workload } => {
            t!("checklist-change", change = change.as_str(), workload = workload.as_str())
        }
        What::Duty { duty, .. } => duty.summary(excluded),
        What::Task { summary, .. } => summary.clone(),
    }
}

/// Returns why an item is open, and what its commands need.
#[must_use]
pub fn hint(item: &Item, excluded: &Excluded) -> String {
    match &item.what {
        What::Copy { protection, .. } => match protection {
            Protection::Confirmation => t!("checklist-copy-blocks"),
            Protection::Time => t!("checklist-copy-writes"),
            Protection::Data | Protection::Parallel => t!("checklist-copy-runs"),
        },
        What::Place { waiting, .. } => {
            let waiting = waiting.as_ref().map_or_else(|| t!("waiting-turn"), placing::waiting);
            t!("checklist-place-hint", waiting = waiting)
        }
        What::SuspectData(_) => t!("checklist-suspect-hint"),
        What::Orphan { workload, customers } => {
            let hint = t!("checklist-orphan-hint", workload = workload.as_str());
            if customers.is_empty() {
                return hint;
            }
            format!("{hint} {}", t!("checklist-orphan-customers", customers = listed(customers)))
        }
        What::Key { user, successor: Some(new), .. } => {
            t!("checklist-key-successor", user = user.as_str(), key = new.0.short())
        }
        What::Key { user, is_administrator: true, .. } => {
            t!("checklist-key-own", user = user.as_str())
        }
        What::Key { user, .. } => t!("checklist-key-other", user = user.as_str()),
        What::LaterKey { user, .. } => t!("checklist-later-key-hint", user = user.as_str()),
        What::OrderKey => t!("checklist-order-key-hint"),
        What::Secret { secret, source } => secret_hint(secret, source, excluded),
        What::Access { is_by_hand: true, .. } => t!("checklist-access-by-hand"),
        What::Access { is_known: true, .. } => t!("checklist-access-known"),
        What::Access { order, .. } => t!("checklist-access-outdated", order = order.as_str()),
        What::Provider { .. } => t!("checklist-provider-hint"),
        What::Finding(_) => t!("checklist-finding-hint"),
        What::Standby { closed, .. } if closed.is_empty() => t!("checklist-standby-hint"),
        What::Standby { .. } => t!("checklist-standby-closed"),
        What::Files { .. } => t!("checklist-files-hint"),
        What::Change { .. } => t!("checklist-change-hint"),
        What::Duty { duty, .. } => format!("{} {}", extent(*duty), t!("checklist-duty-hint")),
        What::Task { name, .. } => {
            let duty = Duty::ALL.into_iter().find(|duty| duty.task(excluded) == name.as_str());
            let hints: Vec<_> =
                duty.map(extent).into_iter().chain([t!("checklist-task-hint")]).collect();
            hints.join(" ")
        }
    }
}

fn extent(duty: Duty) -> String {
    match duty {
        Duty::Evidence => t!("checklist-evidence-hint"),
        Duty::Soundness => t!("checklist-soundness-hint"),
        Duty::Credentials => t!("checklist-credentials-hint"),
        Duty::Data => t!("checklist-data-hint"),
    }
}

fn secret_hint(secret: &SecretOutline, source: &Source, excluded: &Excluded) -> String {
    let is_taken_over = !secret.owners.is_disjoint(&excluded.organisations);
    let document = (is_taken_over && matches!(source, Source::Bundle | Source::Manifests))
        .then(|| t!("checklist-secret-document", workload = secret.workload.as_str()));

    // A secret has several owners only once a later one has changed it.
    let is_resealed = source.needs_confirmation(secret)
        && secret.recipients.is_disjoint(&excluded.sites)
        && if is_taken_over {
            secret.owners.len() > 1
        } else {
            !secret.exposed.is_disjoint(&excluded.sites)
        };
    let resealed = is_resealed.then(|| t!("checklist-secret-resealed"));

    let all = [replacement(secret, source)].into_iter().chain(document).chain(resealed);
    Vec::from_iter(all).join(" ")
}

fn replacement(secret: &SecretOutline, source: &Source) -> String {
    let workload = secret.workload.as_str();
    match source {
        Source::Given => t!("checklist-secret-given"),
        Source::Bundle => t!("bundle-exposed", workload = workload),
        Source::Generated => t!("checklist-secret-generated"),
        Source::Authority if secret.delegated => t!("checklist-secret-authority"),
        Source::Manifests | Source::Authority => t!("checklist-secret-manifests"),
        Source::Copy(id) => copy_replacement(workload, id),
        Source::Unused => t!("checklist-secret-unused"),
    }
}

/// Describes how to replace the object with this id, which an agent copies.
#[must_use]
pub fn copy_replacement(workload: &str, id: &str) -> String {
    match id {
        Data::FILES_KEY => t!("secret-rotate-key", workload = workload),
        id if !Data::is_owners_secret(id) => {
            t!("secret-rotate-harmless", workload = workload, name = Data::object_of(id).1)
        }
        name => {
            let copy = listed(Data::sealed_name(name));
            t!("secret-rotate-copy", workload = workload, secret = name, copy = copy)
        }
    }
}

/// Returns how many items are open, and whose they are.
#[must_use]
pub fn headline(Checklist { excluded, items, .. }: &Checklist) -> String {
    let mut counts = BTreeMap::<String, usize>::new();
    for item in items {
        *counts.entry(owner(item)).or_default() += 1;
    }
    let owners = listed(counts.iter().map(|(owner, count)| format!("{owner}: {count}")));
    t!("checklist-headline", who = excluded.who(), count = items.len(), owners = owners)
}

/// Returns what the excluded members could read besides secrets, and what is already revoked.
#[must_use]
pub fn exposure(excluded: &Excluded) -> String {
    if excluded.sites.is_empty() {
        t!("checklist-could-read", who = excluded.who())
    } else {
        t!("checklist-could-read-site", who = excluded.who())
    }
}

/// Returns the checklist for a terminal, with the reader's items first.
#[must_use]
pub fn screen(checklist: &Checklist, reader: &Reader, paint: Paint) -> String {
    let Checklist { excluded, items, invitations } = checklist;
    let tone = if items.is_empty() { Tone::Good } else { Tone::Warning };
    let mut text = paint.paint(tone, &headline(checklist)) + "\n";

    let (own, others): (Vec<&Item>, Vec<_>) = items.iter().partition(|item| reader.owns(item));
    for (heading, items) in [(t!("checklist-yours"), own), (t!("checklist-others"), others)] {
        if !items.is_empty() {
            text += &format!("\n{}\n", paint.paint(Tone::Strong, &heading));
        }
        for item in items {
            text += &format!("[ ] {} ({})\n", clean_line(&title(item, excluded)), owner(item));
            text += &format!("    {}\n", paint.paint(Tone::Faint, &hint(item, excluded)));
            text.extend(item.commands(excluded).iter().map(|command| format!("    {command}\n")));
        }
    }

    text += &format!("\n{}\n", exposure(excluded));
    if !invitations.is_empty() {
        text += &format!("\n{}\n", t!("checklist-readmission"));
        text.extend(invitations.iter().map(|command| format!("    {command}\n")));
    }
    text
}
