//! Matters that wait for a person's decision: requests for admission, proposals, exceptions,
//! evidence, tasks and orders.

use std::collections::BTreeSet;
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_identity::key_id;
use verbund_join::counted;
use verbund_model::resource::{
    Action, Admission, Exception, Federation, Proposal, RecordedDirective,
};
use verbund_model::view::{Kind, Metadata, Resource};
use verbund_model::{KeyId, OrgName};
use verbund_texts::{listed, t};

use crate::cache::lists::Lists;
use crate::members::admission::open_requests;
use crate::members::coordinators::CoordinatorNames;
use crate::members::directive::sealed::Draft;
use crate::members::directive::{drafted, is_carried_out, overtaken};
use crate::members::proposal::{act, tally};
use crate::members::review::{Reviewed, find};
use crate::members::{checklist, task};
use crate::services::order::{self, Due};

/// Everything that waits for a person's decision.
#[derive(Default)]
pub struct Waiting {
    /// Sites that request their admission. The names are those of the requests.
    pub sites: Vec<Waits>,
    /// Proposals, each with the coordinators who are missing.
    pub proposals: Vec<Waits>,
    /// Exceptions that are not in force yet.
    pub exceptions: Vec<Waits>,
    /// Evidence that replaces rejected evidence.
    pub evidence: Vec<Waits>,
    pub tasks: Vec<Waits>,
    /// Exclusions whose checklist has open items. The names are those of the directives.
    pub exclusions: Vec<Waits>,
    /// The work of a provider, one entry for each kind of work.
    pub orders: Vec<(Due, Waits)>,
    /// The key for orders must be shared again.
    pub order_key: Option<Waits>,
    /// The format that can be switched on after an update, with its changes.
    pub upgrade: Option<String>,
    /// The failed reads. More may wait than the other fields show.
    pub unread: Vec<Failure>,
}

/// Something that waits for somebody's approval.
#[derive(Debug, Default)]
pub struct Waits {
    /// The name of its resource.
    pub name: String,
    /// Since when it waits, as in the metadata of the resource.
    pub since: String,
    /// A description, and who has approved it.
    pub text: String,
    /// The command that approves it.
    pub command: String,
    /// Whether it waits for the reader.
    pub mine: bool,
    /// Whether it is a directive, which comes first.
    pub urgent: bool,
}

impl Waits {
    /// Returns the text and the command in one line.
    #[must_use]
    pub fn line(&self) -> String {
        format!("{}: {}", self.text, self.command)
    }
}

impl Waiting {
    /// Reads the node's own state, so that the status works without a leader.
    pub async fn read(lists: &impl Lists) -> Self {
        let mut unread = Vec::new();
        let Some(federation) = or_note(federation(lists).await, &mut unread) else {
            return Self { unread, ..Self::default() };
        };

        let decides = decides(&federation, lists.own_key(), &BTreeSet::new());
        Self {
            sites: or_note(sites(lists, &federation).await, &mut unread),
            proposals: or_note(proposals(lists, &federation).await, &mut unread),
            exceptions: or_note(exceptions(lists, &federation).await, &mut unread),
            evidence: or_note(evidence(lists, decides).await, &mut unread),
            tasks: or_note(task::open(lists, decides).await, &mut unread),
            exclusions: or_note(checklist::waiting(lists).await, &mut unread),
            orders: or_note(order::waiting(lists).await, &mut unread),
            order_key: or_note(order::key::waiting(lists).await, &mut unread),
            upgrade: None,
            unread,
        }
    }

    /// Returns how many wait for the reader.
    pub fn count(&self) -> usize {
        let all = self
            .sites
            .iter()
            .chain(&self.proposals)
            .chain(&self.exceptions)
            .chain(&self.evidence)
            .chain(&self.tasks)
            .chain(&self.exclusions);
        all.filter(|one| one.mine).count() + self.orders.len() + self.order_key.iter().len()
    }
}

/// Returns the result of a read. After a failure, adds it to `unread` and returns an empty result.
pub(super) fn or_note<T: Default>(read: Result<T, Failure>, unread: &mut Vec<Failure>) -> T {
    read.map_err(|failure| unread.push(failure)).unwrap_or_default()
}

async fn sites(lists: &impl Lists, federation: &Federation) -> Result<Vec<Waits>, Failure> {
    let (admissions, sites) = (lists.all(Kind::Admission).await?, lists.all(Kind::Site).await?);
    let since = |admission: &Admission| {
        let name = admission.hash.to_string();
        let found = admissions.iter().find(|resource| resource.metadata.name == name);
        (found.map(|resource| resource.metadata.created.clone()).unwrap_or_default(), name)
    };

    let asks = |admission: &Admission| {
        let (site, organisation) =
            (admission.request.site.to_string(), admission.request.organisation.to_string());
        let (have, need) =
            (counted(federation, &admission.approvals).len(), federation.coordinators.threshold);
        let command = format!("verbund approve site {site}");
        let text = t!(
            "status-admission-value",
            site = site,
            organisation = organisation,
            have = have,
            need = need
        );
        let (since, name) = since(admission);
        let mine = decides(federation, lists.own_key(), &admission.approvals);
        Waits { name, since, text, command, mine, urgent: false }
    };

    Ok(open_requests(&admissions, &sites)?.iter().map(asks).collect())
}

/// Returns true if `me` is a coordinator who has not approved yet.
fn decides(federation: &Federation, me: Option<KeyId>, approvals: &BTreeSet<KeyId>) -> bool {
    me.is_some_and(|me| {
        federation.coordinators.keys.iter().any(|key| key_id(key) == me) && !approvals.contains(&me)
    })
}

async fn federation(lists: &impl Lists) -> Result<Option<Federation>, Failure> {
    lists.all(Kind::Federation).await?.first().map(|one| from_resource(one)).transpose()
}

/// Returns the evidence that counts only once a coordinator accepts it. Other evidence counts until
/// a coordinator rejects it, and does not wait for an approval.
async fn evidence(lists: &impl Lists, mine: bool) -> Result<Vec<Waits>, Failure> {
    let reviews = lists.all(Kind::EvidenceReview).await?;
    if reviews.is_empty() {
        return Ok(Vec::new());
    }
    let mut all = Vec::new();
    for resource in lists.all(Kind::Evidence).await? {
        let Metadata { name, resource_version, changed: since, .. } = resource.metadata.clone();
        if Reviewed::of(resource_version, find(&reviews, &name)?.as_ref()) == Reviewed::Replaced {
            let text = t!("status-evidence-replaced", name = name.as_str());
            let command = format!("verbund approve evidence {name}");
            all.push(Waits { name, since, text, command, mine, urgent: false });
        }
    }
    Ok(all)
}

async fn exceptions(lists: &impl Lists, federation: &Federation) -> Result<Vec<Waits>, Failure> {
    let mut all = Vec::new();
    for resource in lists.all(Kind::Exception).await? {
        let Some(have) = crate::members::exception::waiting(&resource)? else { continue };
        let cell = |field: &str| resource.spec[field].as_str().unwrap_or("-").to_owned();
        let command = format!("verbund approve exception {}", resource.metadata.name);
        let (rule, workload) = (cell("rule"), cell("workload"));
        let text = t!("status-exception-value", rule = rule, workload = workload, have = have);
        let Exception { approvals, .. } = from_resource(&resource)?;
        let mine = decides(federation, lists.own_key(), &approvals);
        let Metadata { name, created: since, .. } = resource.metadata.clone();
        all.push(Waits { name, since, text, command, mine, urgent: false });
    }
    Ok(all)
}

async fn proposals(lists: &impl Lists, federation: &Federation) -> Result<Vec<Waits>, Failure> {
    let (proposals, recorded) =
        (lists.all(Kind::Proposal).await?, lists.all(Kind::Directive).await?);
    let names = CoordinatorNames::read(lists).await?;
    let me = (lists.own_key(), lists.own_organisation().await?);
    let mut all = sealed(lists, federation).await?;
    all.extend(open(&proposals, &recorded, federation, &names, &me)?);
    Ok(all)
}

/// Returns the sealed exclusions, if the reader is a coordinator. It does not open them: that needs
/// the passphrase.
async fn sealed(lists: &impl Lists, federation: &Federation) -> Result<Vec<Waits>, Failure> {
    let me = lists.own_key();
    // The id of a key in a token is unknown, so that reader may be a coordinator.
    if me.is_some() && !decides(federation, me, &BTreeSet::new()) {
        return Ok(Vec::new());
    }

    let drafts = Draft::read(lists).await?;
    let recorded: Vec<Arc<RecordedDirective>> =
        if drafts.is_empty() { Vec::new() } else { lists.all_typed(Kind::Directive).await? };

    let waits = |draft: &Draft| {
        let (signers, hash) = (draft.signers(), draft.name.short());
        let (have, need) = (counted(federation, &signers).len(), federation.coordinators.threshold);
        let (name, since) = (draft.name.to_string(), draft.metadata.created.clone());
        let has_signed = me.is_some_and(|me| signers.contains(&me));
        let command = format!("verbund approve {hash}");

        if !draft.waits(federation, &recorded) {
            return has_signed.then(|| Waits {
                name,
                since,
                text: t!("sealed-void"),
                command,
                ..Waits::default()
            });
        }
        let text = match me {
            Some(me) if !draft.is_for(&me) => {
                t!("sealed-waits-unreadable", have = have, need = need)
            }
            Some(_) if !has_signed => t!("sealed-waits-for-you", have = have, need = need),
            _ => t!("sealed-waits", have = have, need = need),
        };
        Some(Waits { name, since, text, command, mine: me.is_some() && !has_signed, urgent: true })
    };

    Ok(drafts
        .iter()
        .filter(|draft| draft.recorded(&recorded).is_none())
        .filter_map(waits)
        .collect())
}

/// Returns the format that a proposal would switch on.
pub const fn format_of(proposal: &Proposal) -> Option<u32> {
    match proposal.action {
        Action::SwitchOn { format } => Some(format),
        _ => None,
    }
}

/// Returns the proposals that can still be approved: not carried out, and made under the current
/// set of coordinators.
fn open(
    proposals: &[Arc<Resource>],
    recorded: &[Arc<Resource>],
    federation: &Federation,
    names: &CoordinatorNames,
    (me, own): &(Option<KeyId>, Option<OrgName>),
) -> Result<Vec<Waits>, Failure> {
    let version = federation.coordinators.version;
    let mut all = Vec::new();
    let read: Vec<Proposal> =
        proposals.iter().map(|one| from_resource(one)).collect::<Result<_, _>>()?;
    // A format is switched on only once, even if several people have proposed it.
    let in_force = read.iter().filter(|proposal| proposal.done).filter_map(format_of).max();

    for (resource, proposal) in proposals.iter().zip(read) {
        if proposal.done || proposal.coordinator_set_version != version {
            continue;
        }
        if format_of(&proposal).is_some_and(|format| Some(format) <= in_force) {
            continue;
        }
        let (name, since) = (resource.metadata.name.clone(), resource.metadata.created.clone());
        if is_carried_out(&proposal, recorded) {
            continue;
        }
        if let Some((what, command)) = overtaken(&proposal, recorded) {
            all.push(Waits {
                name,
                since,
                text: t!("proposal-overtaken", what = what),
                command,
                ..Waits::default()
            });
            continue;
        }

        let approved = counted(federation, &proposal.approvals);
        let keys = (1..).zip(federation.coordinators.keys.iter().map(key_id));
        let missing = keys.filter(|(number, _)| approved.iter().all(|(there, _)| there != number));
        let missing = listed(missing.map(|(number, key): (usize, _)| match names.get(&key) {
            Some(named) => named.display_name.clone(),
            None => number.to_string(),
        }));

        let command = format!("verbund approve {}", proposal.hash.short());
        let (what, (have, need)) = (act(&proposal.action)?, tally(federation, &proposal));
        // The organisation that takes over a workload has to agree, too.
        let takes = matches!(&proposal.action, Action::HandOverWorkload { organisation, .. } if own.as_ref() == Some(organisation));
        let has_agreed = me.is_some_and(|me| proposal.approvals.contains(&me));
        let mine = decides(federation, *me, &proposal.approvals) || takes && !has_agreed;
        let is_directive = drafted(&proposal).is_some();

        let text = if is_directive && mine {
            t!("status-signature-yours", what = what, have = have, need = need)
        } else if is_directive {
            t!("status-signature-value", what = what, have = have, need = need, missing = missing)
        } else if mine {
            t!("status-proposal-yours", what = what, have = have, need = need)
        } else if let Action::HandOverWorkload { organisation, .. } = &proposal.action
            && proposal.approvals.len() == approved.len()
        {
            t!(
                "status-proposal-taker",
                what = what,
                have = have,
                need = need,
                organisation = organisation.to_string()
            )
        } else {
            t!("status-proposal-value", what = what, have = have, need = need, missing = missing)
        };
        all.push(Waits { name, since, text, command, mine, urgent: is_directive });
    }

    all.sort_by_key(|one| !one.urgent);
    Ok(all)
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use verbund_model::PublicKey;

    use super::*;

    #[test]
    fn proposal_names_missing_coordinators_and_command() {
        let key = || {
            let key = verbund_keys::SoftwareKey::generate(verbund_model::Algorithm::P384).unwrap();
            verbund_keys::Signer::public_key(&key).clone()
        };

        let keys = [key(), key(), key()];
        let federation: Federation = serde_json::from_value(json!({
            "id": "ab".repeat(32), "name": "dvc", "generation": 0,
            "coordinators": { "version": 2, "keys": keys, "threshold": 2 },
        }))
        .unwrap();

        let proposal = |version: u64, done: bool| -> Resource {
            serde_json::from_value(json!({
                "apiVersion": "verbund.de/v1", "kind": "Proposal",
                "metadata": { "name": "cd".repeat(32), "resourceVersion": 7,
                    "created": "2026-11-22T16:04:31.000Z", "changed": "2026-11-22T16:04:31.000Z" },
                "spec": { "action": { "replaceVoter": { "lost": 3 } } },
                "status": { "approvals": [key_id(&keys[1])], "coordinatorSetVersion": version, "done": done },
            }))
            .unwrap()
        };

        let all = [proposal(2, false), proposal(2, true), proposal(1, false)].map(Arc::new);
        let names = CoordinatorNames::default();
        let open = |me: Option<&PublicKey>| {
            open(&all, &[], &federation, &names, &(me.map(key_id), None)).unwrap()
        };

        let all = open(None);
        assert_eq!(all.len(), 1, "{all:?}");
        let line = all[0].line();
        assert!(line.contains("0.3") && line.contains("1, 3"), "{all:?}");
        assert!(line.ends_with("verbund approve cdcdcdcdcdcd"), "{all:?}");

        // A coordinator whose approval is missing is addressed as "you". All others see the numbers
        // of the missing coordinators.
        assert!(
            open(Some(&keys[0]))[0].text.ends_with("waits for you"),
            "{:?}",
            open(Some(&keys[0]))
        );
        for other in [&keys[1], &key()] {
            assert_eq!(open(Some(other))[0].text, all[0].text);
        }
    }
}
