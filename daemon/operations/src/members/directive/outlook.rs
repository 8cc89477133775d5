//! The current impact of an exclusion, for the coordinators who are asked to sign it.

use std::time::Duration;

use verbund_api::port::{Drawn, WantedExclusion};
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_identity::Directive;
use verbund_machine::Impact;
use verbund_model::resource::DirectiveAction;
use verbund_texts::t;

use crate::members::exclusion::Unchanged;
use crate::members::member::Member;

/// Time limit for a site to compute the impact. Without a network, no site answers.
const IMPACT_TIMEOUT: Duration = Duration::from_secs(10);

/// The current impact of an exclusion, with warnings for the next signer.
#[derive(Default)]
pub struct Outlook {
    /// `None` if no site could compute it, or if the directive is not an exclusion.
    pub impact: Option<Impact>,
    pub unchanged: Unchanged,
    /// Reasons why the impact may be wrong or unknown.
    pub warnings: Vec<String>,
}

impl Outlook {
    /// Adds what remains to an impact. Signing does not need that, so a failed read is a warning.
    pub(in crate::members) async fn of(client: &Client, impact: Impact) -> Self {
        let unchanged = Unchanged::read(client, &impact).await;
        let warnings = Vec::from_iter(unchanged.as_ref().err().map(crate::unread::text));
        Self { impact: Some(impact), unchanged: unchanged.unwrap_or_default(), warnings }
    }
}

/// Computes again what the first signer saw when the exclusion was drafted. Never asks a site to be
/// excluded.
pub(super) async fn outlook(client: &Client, directive: &Directive) -> Outlook {
    let Some(wanted) = excluding(directive) else { return Outlook::default() };
    let drawn = async {
        match client.turn_from(&wanted).await? {
            None => client.draw_up(&wanted).await,
            Some(site) => Err(Failure::new(t!("directive-only-target", site = site.as_str()))),
        }
    };

    let reason = match tokio::time::timeout(IMPACT_TIMEOUT, drawn).await {
        Ok(Ok(Drawn { directive: now, impact })) => {
            let other = (now.order != directive.order).then(|| t!("directive-other-order"));
            let mut outlook = Outlook::of(client, impact).await;
            outlook.warnings.extend(other);
            return outlook;
        }
        Ok(Err(failure)) => failure.problem().to_owned(),
        Err(_) => t!("client-deadline", seconds = IMPACT_TIMEOUT.as_secs()),
    };
    Outlook { warnings: vec![t!("directive-no-impact", reason = reason)], ..Outlook::default() }
}

/// Returns the request from which an exclusion was drafted.
pub(super) fn excluding(directive: &Directive) -> Option<WantedExclusion> {
    let member = match &directive.order {
        DirectiveAction::ExcludeSite { site, .. } => Member::Site(site.clone()),
        DirectiveAction::ExcludeOrganisation { organisation, .. } => {
            Member::Organisation(organisation.clone())
        }
        DirectiveAction::Recover(_) | DirectiveAction::Repair { .. } => return None,
    };
    Some(member.exclusion(directive.order.reason().to_owned(), directive.accept_quorum_loss))
}
