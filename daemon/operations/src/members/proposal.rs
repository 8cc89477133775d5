//! Decisions that several coordinators make together.

use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource};
use verbund_identity::{CaCertificate, key_id};
use verbund_join::counted;
use verbund_model::resource::{Action, Admission, Federation, Proposal};
use verbund_model::view::{Kind, Resource};
use verbund_model::{Accepted, Command, Hash, KeyId, OrgName};
use verbund_texts::{listed, t};

use crate::changes::change;
use crate::documents::prefix::HashPrefix;
use crate::members::directive as directives;
use crate::members::directive::sealed::Draft;
use crate::members::fingerprint::fingerprint;
use crate::resource::by_prefix;

/// An approval that the log has accepted.
#[derive(Debug)]
pub struct Approved {
    pub about: String,
    /// [`Accepted::Waiting`] while the proposal waits, also after a repeated approval.
    pub accepted: Accepted,
    /// The organisation that still has to take over a workload, if enough coordinators agreed.
    pub taker: Option<OrgName>,
}

/// Returns the change that proposes an action to the coordinators.
pub(crate) fn propose(about: String, action: Action) -> Change {
    change(about, Command::Propose { action })
}

/// Finds the proposal whose hash has this prefix, or opens the sealed exclusion with such a name.
pub async fn find(client: &Client, hash: &HashPrefix) -> Result<(Resource, Proposal), Failure> {
    let drafts = Draft::read(client).await?;
    let resource = match drafts.iter().find(|draft| hash.fits(&draft.metadata.name)) {
        // A coordinator can claim any name for a draft, so it must not hide a proposal.
        Some(draft)
            if !client
                .list_stale(Kind::Proposal)
                .await?
                .iter()
                .any(|one| hash.fits(&one.metadata.name)) =>
        {
            draft.open(client, &federation(client).await?).await?
        }
        _ => by_prefix(client, Kind::Proposal, hash).await?,
    };
    let proposal = from_resource(&resource)?;
    Ok((resource, proposal))
}

/// Fails if a proposed directive can no longer be signed. The error contains the command that
/// creates it again.
pub async fn check_not_overtaken(client: &Client, proposal: &Proposal) -> Result<(), Failure> {
    match directives::overtaken(proposal, &client.list_stale(Kind::Directive).await?) {
        Some((what, command)) => Err(Failure::new(t!("proposal-overtaken", what = what))
            .remedy(t!("proposal-overtaken-remedy", command = command))),
        None => Ok(()),
    }
}

/// Returns the warnings about a proposed policy. Fails if it does not fit to the policies that have
/// come into force since it was proposed.
pub async fn notes(client: &Client, proposal: &Proposal) -> Result<Vec<String>, Failure> {
    match &proposal.action {
        Action::SetPolicy { name, document } if !proposal.done => {
            super::policy::notes(client, name, Some(document)).await
        }
        Action::DeletePolicy { name } if !proposal.done => {
            super::policy::notes(client, name, None).await
        }
        _ => Ok(Vec::new()),
    }
}

/// Approves a proposal with the context's key.
pub async fn approve(client: &Client, proposal: &Proposal) -> Result<Approved, Failure> {
    notes(client, proposal).await?;
    let approval = approval(client, proposal).await?;
    let about = approval.about.clone();
    let accepted = still_waiting(client, proposal.hash, client.write_if(approval).await?).await?;

    let taker = match accepted {
        Accepted::Waiting { .. } => awaits_taker(client, proposal.hash).await?,
        _ => None,
    };
    Ok(Approved { about, accepted, taker })
}

/// Returns the change with which the context's key approves a proposal. The organisation that takes
/// over a workload has a command of its own for that.
pub async fn approval(client: &Client, proposal: &Proposal) -> Result<Change, Failure> {
    let about = t!("about-approve", hash = proposal.hash.short());
    if matches!(proposal.action, Action::HandOverWorkload { .. }) {
        let (me, federation) = (client.author().await?.id(), federation(client).await?);
        if !federation.coordinators.keys.iter().any(|key| key_id(key) == me) {
            return Ok(change(about, Command::TakeWorkload { proposal: proposal.hash }));
        }
    }
    Ok(change(about, Command::Approve { subject: proposal.hash }))
}

/// Returns the change that withdraws the user's approval or signature.
pub async fn withdraw(client: &Client, proposal: Hash) -> Result<Change, Failure> {
    let about = t!("about-withdraw-approval", hash = proposal.short());
    Ok(change(about, directives::proposed::withdrawal(client, proposal).await?))
}

/// Fails if the key `own` has not approved the proposal: there is nothing to withdraw, and the
/// proposal keeps waiting.
pub fn check_withdrawable(proposal: &Proposal, own: Option<KeyId>) -> Result<(), Failure> {
    let approved = own.is_none_or(|own| proposal.approvals.contains(&own));
    if approved || proposal.done || directives::drafted(proposal).is_some() {
        return Ok(());
    }
    Err(Failure::new(t!("reject-not-approved", hash = proposal.hash.short()))
        .remedy(t!("reject-not-approved-remedy")))
}

/// Returns the number of approvals, and the number that is required. A workload that is handed over
/// also needs the agreement of its new organisation.
#[must_use]
pub fn tally(federation: &Federation, proposal: &Proposal) -> (usize, usize) {
    let (have, need) = (
        counted(federation, &proposal.approvals).len(),
        federation.coordinators.threshold as usize,
    );
    match proposal.action {
        Action::HandOverWorkload { .. } => {
            (have.min(need) + usize::from(proposal.approvals.len() > have), need + 1)
        }
        _ => (have, need),
    }
}

/// Returns the organisation that still has to take over a workload, if enough coordinators have
/// agreed.
async fn awaits_taker(client: &Client, subject: Hash) -> Result<Option<OrgName>, Failure> {
    let Some(read) = client.get(Kind::Proposal, &subject.to_string()).await? else {
        return Ok(None);
    };
    let proposal: Proposal = from_resource(&read.value)?;
    let federation = federation(client).await?;
    let have = counted(&federation, &proposal.approvals).len();
    Ok(match proposal.action {
        Action::HandOverWorkload { organisation, .. }
            if have >= federation.coordinators.threshold as usize =>
        {
            Some(organisation)
        }
        _ => None,
    })
}

/// Corrects the answer to a repeated approval. The log answers that nothing has changed, but the
/// proposal may still wait for other people.
pub async fn still_waiting(
    client: &Client,
    subject: Hash,
    accepted: Accepted,
) -> Result<Accepted, Failure> {
    if !matches!(accepted, Accepted::Unchanged { .. }) {
        return Ok(accepted);
    }

    let name = subject.to_string();
    let federation = federation(client).await?;
    let waits = if let Some(read) = client.get(Kind::Admission, &name).await? {
        let admission: Admission = from_resource(&read.value)?;
        let have = counted(&federation, &admission.approvals).len();
        (admission.admitted.is_none() && admission.refused.is_none())
            .then_some((have, federation.coordinators.threshold as usize))
    } else if let Some(read) = client.get(Kind::Proposal, &name).await? {
        let proposal: Proposal = from_resource(&read.value)?;
        (!proposal.done).then(|| tally(&federation, &proposal))
    } else {
        None
    };

    let Some((have, need)) = waits else { return Ok(accepted) };
    let count = |n: usize| u32::try_from(n).unwrap_or(u32::MAX);
    Ok(Accepted::Waiting { subject, have: count(have), need: count(need) })
}

/// Returns the federation with its coordinators.
pub async fn federation(client: &Client) -> Result<Federation, Failure> {
    let all = client.list(Kind::Federation).await?.value;
    from_resource(all.first().ok_or_else(|| Failure::new(t!("invite-no-federation")))?)
}

/// Describes an action in one line.
pub fn act(action: &Action) -> Result<String, Failure> {
    Ok(match action {
        Action::SetPolicy { name, .. } => t!("action-set-policy", name = name.to_string()),
        Action::DeletePolicy { name } => t!("action-delete-policy", name = name.to_string()),
        Action::ReplaceVoter { lost } => t!("action-replace-voter", node = lost.to_string()),
        Action::SetCoordinators { keys, threshold } => {
            t!("action-coordinators", n = keys.len(), m = *threshold)
        }
        Action::SetCryptoProfile { profile, leave_behind } => t!(
            "action-crypto-profile",
            version = profile.version,
            groups = listed(&profile.groups),
            suites = listed(&profile.suites),
            authors = listed(profile.authors.iter().map(|one| one.as_str())),
            behind = listed(leave_behind)
        ),
        Action::SwitchOn { format } => t!("action-switch-on", format = *format),
        Action::HandOverWorkload { workload, organisation } => {
            t!(
                "action-hand-over",
                workload = workload.to_string(),
                organisation = organisation.to_string()
            )
        }
        Action::AppointAdministrator { organisation, user, key } => {
            let (user, organisation) = (user.to_string(), organisation.to_string());
            t!(
                "action-appoint-administrator",
                user = user,
                organisation = organisation,
                key = fingerprint(key)
            )
        }
        Action::ReplaceAnchor { site, certificate, .. } => {
            let pin = verbund_texts::groups(
                &CaCertificate::from_der(&certificate.0)?.spki_hash.to_string(),
            );
            t!("action-replace-root", site = site.to_string(), pin = pin)
        }
        Action::IssueDirective { directive } => {
            let directive = directives::parse(directive)?;
            let (what, reason) =
                (directives::act(&directive.order), directive.order.reason().to_owned());
            t!("action-issue-directive", what = what, reason = reason)
        }
        Action::SetTimings { timings } => t!(
            "action-set-timings",
            lease = timings.lease,
            margin = timings.margin,
            drift = timings.drift,
            unreachable = timings.unreachable_after,
            returned = timings.returned_after,
            liar = if timings.one_liar { t!("word-yes") } else { t!("word-no") }
        ),
    })
}

/// Returns when a node was last heard, if the proposal would replace it.
pub async fn heard(client: &Client, proposal: &Proposal) -> Option<String> {
    match &proposal.action {
        Action::ReplaceVoter { lost } if !proposal.done => {
            crate::members::node::lost::describe(client, *lost).await
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use verbund_model::resource::Timings;

    use super::*;

    #[test]
    fn new_timings_are_described_in_one_line() {
        let timings = Timings {
            lease: 9_001,
            margin: 1_802,
            drift: 84_003,
            unreachable_after: 2_004,
            returned_after: 10_005,
            one_liar: true,
        };
        let line = act(&Action::SetTimings { timings }).unwrap();
        assert!(!line.contains('\n'), "{line}");
        for value in ["9001", "1802", "84003", "2004", "10005", "yes"] {
            assert!(line.contains(value), "{value} is missing: {line}");
        }
    }
}
