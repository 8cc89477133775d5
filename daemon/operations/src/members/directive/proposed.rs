//! Directives that collect their signatures in the log. The first coordinator proposes one there,
//! and the next ones see the same consequences before they sign. They sign the bytes that were
//! shown to them, not a name that the site could give to another directive.

use std::time::Duration;

use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_identity::{Directive, DirectiveError};
use verbund_keys::AwsVerifier;
use verbund_model::resource::{Action, Federation, Proposal, SignedDirective};
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, Hash};
use verbund_texts::t;

use crate::members::directive::sealed::Draft;
use crate::members::directive::signing::{self, Preview, Received};
use crate::members::directive::{act, drafted, parse, sealed};
use crate::members::proposal::still_waiting;

/// Time limit for the log to accept a proposal. An exclusion does not wait for a quorum, because it
/// can also be passed on as a file.
const PROPOSE_TIMEOUT: Duration = Duration::from_secs(5);

/// The result of adding a signature.
pub enum Signed {
    /// More signatures are needed.
    Waits(Accepted),
    /// This was the last one. The directive can be submitted to any site, even if the log does not
    /// accept writes.
    Complete(Box<Received>),
}

/// Who can read an exclusion while it collects its signatures in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    Coordinators,
    /// Also the member to be excluded.
    Everybody,
}

/// Proposes a directive in the log, so that the next coordinator finds it there. After a failure,
/// the directive can still be passed on as a file.
pub async fn propose(
    client: &Client,
    federation: &Federation,
    signed: &SignedDirective,
    audience: Audience,
) -> Result<Hash, Failure> {
    let proposing = async {
        if audience == Audience::Coordinators {
            return sealed::begin(client, federation, signed).await;
        }
        let (about, action) =
            (t!("about-propose-directive"), Action::IssueDirective { directive: signed.clone() });
        match client.write(about.clone(), Command::Propose { action }).await? {
            Accepted::Waiting { subject, .. } => Ok(subject),
            // No further signature is needed.
            other => Err(Failure::new(crate::changes::outcome(&about, &other, None))),
        }
    };

    let reason = match tokio::time::timeout(PROPOSE_TIMEOUT, proposing).await {
        Ok(Ok(hash)) => return Ok(hash),
        Ok(Err(failure)) => {
            let lines: Vec<&str> =
                std::iter::once(failure.problem()).chain(failure.remedies()).collect();
            lines.join(". ")
        }
        Err(_) => t!("client-deadline", seconds = PROPOSE_TIMEOUT.as_secs()),
    };
    Err(Failure::new(t!("directive-not-proposed", reason = reason)))
}

/// Like [`propose`], but returns the earlier proposal if the author has signed the same exclusion
/// before. So a form that is sent twice proposes it once.
pub async fn propose_once(
    client: &Client,
    federation: &Federation,
    signed: &SignedDirective,
    audience: Audience,
) -> Result<Hash, Failure> {
    let (directive, author) = (parse(signed)?, client.author().await?.id());
    let is_repeated = |one: &Proposal| {
        let earlier = drafted(one).and_then(|signed| parse(signed).ok());
        one.approvals.contains(&author) && earlier.is_some_and(|one| one.order == directive.order)
    };

    match same(client, federation, &directive).await?.into_iter().find(is_repeated) {
        Some(proposal) => Ok(proposal.hash),
        None => propose(client, federation, signed, audience).await,
    }
}

/// Returns the open proposals that exclude the same member. Another one would share the signatures
/// with them.
pub async fn same(
    client: &Client,
    federation: &Federation,
    wanted: &Directive,
) -> Result<Vec<Proposal>, Failure> {
    let proposals = client.list_stale(Kind::Proposal).await?;
    let open = proposals
        .iter()
        .filter_map(|one| from_resource::<Proposal>(one).ok())
        .chain(sealed::readable(client, federation).await?)
        .filter(|one| !one.done && one.coordinator_set_version == federation.coordinators.version);
    let is_same = |proposal: &Proposal| {
        let directive = drafted(proposal).and_then(|signed| parse(signed).ok());
        directive
            .is_some_and(|one| one.number == wanted.number && act(&one.order) == act(&wanted.order))
    };
    Ok(open.filter(is_same).collect())
}

/// Returns the command that withdraws the author's signature or approval of a proposal.
pub async fn withdrawal(client: &Client, proposal: Hash) -> Result<Command, Failure> {
    let Some(draft) = Draft::named(client, &proposal).await? else {
        return Ok(Command::WithdrawApproval { proposal });
    };
    draft.withdrawal(&client.author().await?.id()).ok_or_else(|| {
        Failure::new(t!("reject-not-approved", hash = proposal.short()))
            .remedy(t!("reject-not-approved-remedy"))
    })
}

/// Signs the previewed directive of a proposal with the context's key. Fails if there is an
/// obstacle, if the directive is no longer valid, or if somebody tampered with it.
pub async fn add_signature(
    client: &Client,
    federation: &Federation,
    proposal: &Proposal,
    preview: &Preview,
) -> Result<Signed, Failure> {
    let complete = |signed| {
        Signed::Complete(Box::new(Received { directive: preview.directive.clone(), signed }))
    };

    let signed = signing::sign(client, preview).await?;
    if is_complete(&signed, federation)? {
        return Ok(complete(signed));
    }

    if let Some(draft) = Draft::named(client, &proposal.hash).await? {
        let signed = draft.sign(client, federation, signed).await?;
        if is_complete(&signed, federation)? {
            return Ok(complete(signed));
        }
        let (have, need) = (
            u32::try_from(signed.signatures.len()).unwrap_or(u32::MAX),
            federation.coordinators.threshold,
        );
        return Ok(Signed::Waits(Accepted::Waiting { subject: proposal.hash, have, need }));
    }

    let author = client.author().await?.id();
    let own = signed.signatures.into_iter().find(|one| one.key == author);
    let signature = own.ok_or_else(|| Failure::internal("no signature"))?.signature;
    let command = Command::SignDirective { proposal: proposal.hash, signature };
    let accepted = client.write(t!("about-approve", hash = proposal.hash.short()), command).await?;
    Ok(Signed::Waits(still_waiting(client, proposal.hash, accepted).await?))
}

/// Returns true if enough coordinators have signed. Fails if the directive is invalid for another
/// reason.
fn is_complete(signed: &SignedDirective, federation: &Federation) -> Result<bool, Failure> {
    match Directive::verify(signed, federation, &AwsVerifier) {
        Ok(_) => Ok(true),
        Err(DirectiveError::TooFew { .. }) => Ok(false),
        Err(error) => Err(error.into()),
    }
}
