//! Directives that collect their signatures in the log. The first coordinator proposes one there,
//! and the next ones see the same consequences before they sign. They sign the bytes that were
//! shown to them, not a name that the site could give to another directive.

use std::time::Duration;

use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, sign_directive};
use verbund_identity::directive::to_file;
use verbund_identity::{Directive, DirectiveError};
use verbund_keys::AwsVerifier;
use verbund_model::resource::{Action, Federation, Proposal, SignedDirective};
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, Hash};
use verbund_texts::t;

use crate::members::directive::sealed::Draft;
use crate::members::directive::{act, drafted, parse, sealed, submit};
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
    Complete(SignedDirective),
}

/// Who can read an exclusion while it collects its signatures in the log.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Audience {
    Coordinators,
    /// Also the member to be excluded.
    Everybody,
}

/// Proposes a directive in the log, so that the next coordinator finds it there. Fails with a
/// translated message.
pub async fn propose(
    client: &Client,
    federation: &Federation,
    signed: &SignedDirective,
    audience: Audience,
) -> Result<Hash, String> {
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
    match tokio::time::timeout(PROPOSE_TIMEOUT, proposing).await {
        Ok(Ok(hash)) => Ok(hash),
        Ok(Err(failure)) => {
            let lines: Vec<&str> =
                std::iter::once(failure.problem()).chain(failure.remedies()).collect();
            Err(lines.join(". "))
        }
        Err(_) => Err(t!("client-deadline", seconds = PROPOSE_TIMEOUT.as_secs())),
    }
}

/// Returns the open proposals that exclude the same member. Another one would share the signatures
/// with them.
pub async fn same(client: &Client, federation: &Federation, wanted: &Directive) -> Vec<Proposal> {
    let proposals = client.list_stale(Kind::Proposal).await.unwrap_or_default();
    let open = proposals
        .iter()
        .filter_map(|one| from_resource::<Proposal>(one).ok())
        .chain(sealed::readable(client, federation).await)
        .filter(|one| !one.done && one.coordinator_set_version == federation.coordinators.version);
    let is_same = |proposal: &Proposal| {
        let directive = drafted(proposal).and_then(|signed| parse(signed).ok());
        directive
            .is_some_and(|one| one.number == wanted.number && act(&one.order) == act(&wanted.order))
    };
    open.filter(is_same).collect()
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

/// Signs a proposed directive with the context's key. Fails if the directive is no longer valid, or
/// if somebody tampered with it.
pub async fn add_signature(
    client: &Client,
    federation: &Federation,
    proposal: &Proposal,
) -> Result<Signed, Failure> {
    let mut signed = drafted(proposal).ok_or_else(|| Failure::internal("no directive"))?.clone();
    let author = client.author().await?;
    sign_directive(author, &mut signed)?;
    if is_complete(&signed, federation)? {
        return Ok(Signed::Complete(signed));
    }
    if let Some(draft) = Draft::named(client, &proposal.hash).await? {
        let signed = draft.sign(client, federation, signed).await?;
        if is_complete(&signed, federation)? {
            return Ok(Signed::Complete(signed));
        }
        let (have, need) = (
            u32::try_from(signed.signatures.len()).unwrap_or(u32::MAX),
            federation.coordinators.threshold,
        );
        return Ok(Signed::Waits(Accepted::Waiting { subject: proposal.hash, have, need }));
    }
    let own = signed.signatures.into_iter().find(|one| one.key == author.id());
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

/// Signs a proposed directive without following its enforcement. After the last signature, it
/// submits the directive to one site, which informs the others, and returns the hash.
pub async fn sign_and_hand_in(
    client: &Client,
    federation: &Federation,
    proposal: &Proposal,
    tell: &(dyn Fn(&str) + Sync),
) -> Result<Option<Hash>, Failure> {
    match add_signature(client, federation, proposal).await? {
        Signed::Complete(signed) => {
            Ok(Some(submit::hand_in_anywhere(client, &to_file(&signed), tell).await?.hash))
        }
        Signed::Waits(_) => Ok(None),
    }
}
