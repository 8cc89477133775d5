//! Recovery from a permanently lost quorum. [`gather`] asks the sites, and [`directive`] drafts the
//! directive that coordinators then sign and submit like any other.

mod assess;

use std::collections::BTreeSet;
use std::str::FromStr;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use verbund_api::port::LogEndView;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, SiteEndpoint, now};
use verbund_identity::Directive;
use verbund_identity::directive::SCHEMA;
use verbund_model::SiteName;
use verbund_model::resource::{Absence, AbsentNode, DirectiveAction, Recovery};
use verbund_texts::t;

use self::assess::assess;
pub use self::assess::{Assessment, Missing};
use crate::members::directive::parse;

/// How long a site may take to answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

/// A recovery that a coordinator asks for.
#[derive(Clone, Debug)]
pub struct Request {
    pub reason: String,
    pub absent: Vec<AbsentSite>,
    /// The site whose log continues (default: the one with the most recent log).
    pub survivor: Option<SiteName>,
}

/// A site that does not answer, with the reason to continue without it: `nord=destroyed` or
/// `nord=fork-risk-accepted`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AbsentSite {
    pub site: SiteName,
    pub absence: Absence,
}

impl FromStr for AbsentSite {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (site, why) = text.split_once('=').ok_or_else(|| t!("words-absent", got = text))?;
        let absence = match why {
            "destroyed" => Absence::Destroyed,
            "fork-risk-accepted" => Absence::ForkRiskAccepted,
            _ => return Err(t!("words-absent", got = text)),
        };
        Ok(Self { site: site.parse().map_err(|_| t!("words-absent", got = text))?, absence })
    }
}

/// Asks every site that the context knows for the end of its log, and assesses the answers.
pub async fn gather(client: &Client, tell: &mut impl FnMut(&str)) -> Result<Assessment, Failure> {
    gather_from(client, &client.endpoints(), tell).await
}

pub(super) async fn gather_from(
    client: &Client,
    endpoints: &[SiteEndpoint],
    tell: &mut impl FnMut(&str),
) -> Result<Assessment, Failure> {
    let federation = client.context().federation;
    let ask = endpoints.iter().map(|endpoint| async move {
        (endpoint, tokio::time::timeout(ANSWER_TIMEOUT, endpoint.log_end()).await)
    });

    let mut asked: FuturesUnordered<_> = ask.collect();
    let mut views: Vec<LogEndView> = Vec::new();
    while let Some((endpoint, answer)) = asked.next().await {
        let mut silent =
            |reason: String| tell(&t!("recover-silent", site = endpoint.name(), reason = reason));
        match answer {
            Ok(Ok(view)) if view.signed.end.federation == federation => views.push(view),
            Ok(Ok(_)) => silent(t!("recover-other-federation")),
            Ok(Err(error)) => silent(error.to_string()),
            Err(_) => silent(t!("client-deadline", seconds = ANSWER_TIMEOUT.as_secs())),
        }
    }

    assess(views)
        .ok_or_else(|| Failure::new(t!("recover-nobody")).remedy(t!("client-unreachable-remedy")))
}

/// Creates the directive. Fails if the quorum is not lost, if an absent voter is not mentioned, or
/// if the wanted survivor does not have the longest log.
pub fn directive(found: &Assessment, request: &Request) -> Result<Directive, Failure> {
    if found.quorum_stands {
        return Err(Failure::new(t!(
            "recover-quorum-stands",
            have = found.have,
            voters = found.voters
        ))
        .exit_with(Exit::CheckFailed));
    }

    let end = match &request.survivor {
        None => found.longest(),
        Some(site) => {
            let of_site =
                found.answered.iter().map(|view| &view.signed.end).find(|end| end.site == *site);
            of_site
                .ok_or_else(|| Failure::new(t!("recover-no-survivor", site = site.to_string())))?
        }
    };
    let recovery = Recovery {
        survivor: end.node,
        ends: found.answered.iter().map(|view| view.signed.clone()).collect(),
        absent: absent(found, request)?,
        reason: request.reason.clone(),
    };

    next_directive(found, DirectiveAction::Recover(recovery))
}

/// Returns the directive that follows the last one that any of the sites has.
pub(super) fn next_directive(
    found: &Assessment,
    order: DirectiveAction,
) -> Result<Directive, Failure> {
    let end = found.longest();
    let (number, predecessor) = found.last_directive().unwrap_or((0, end.federation.0));
    let directive = Directive {
        v: SCHEMA,
        federation: end.federation,
        generation: end.generation,
        number: number.saturating_add(1),
        predecessor,
        coordinator_set_version: found
            .answered
            .first()
            .map_or(0, |view| view.coordinator_set_version),
        issued: now(),
        accept_quorum_loss: order.recovery().is_some(),
        order,
    };

    // This checks that there is a reason, and that no log is longer than the survivor's.
    Ok(Directive::from_payload(&directive.to_payload())?)
}

/// Returns all missing nodes, each with the reason that the user gave. Fails if one has no reason,
/// or if a site with a reason has answered.
fn absent(found: &Assessment, request: &Request) -> Result<Vec<AbsentNode>, Failure> {
    let is_missing = |site| found.missing.iter().any(|one| one.site.as_ref() == Some(site));
    if let Some(present) = request.absent.iter().find(|absent| !is_missing(&absent.site)) {
        return Err(Failure::new(t!("recover-not-absent", site = present.site.to_string())));
    }

    let (mut absent, mut unnamed) = (Vec::new(), Vec::new());
    for Missing { node, site, seen, .. } in &found.missing {
        let said = request.absent.iter().find(|absent| Some(&absent.site) == site.as_ref());
        match said {
            Some(said) => absent.push(AbsentNode {
                node: *node,
                site: said.site.clone(),
                absence: said.absence,
                seen: *seen,
            }),
            None => {
                unnamed.push(site.as_ref().map_or_else(|| node.to_string(), ToString::to_string))
            }
        }
    }

    if unnamed.is_empty() {
        return Ok(absent);
    }
    let sites = unnamed.join(", ");
    Err(Failure::new(t!("recover-unnamed", sites = sites.as_str()))
        .remedy(t!("recover-unnamed-remedy", site = unnamed[0].as_str()))
        .exit_with(Exit::CheckFailed))
}

/// Returns the absent sites that may still exist, if their voters can continue the old generation
/// by themselves.
#[must_use]
pub fn may_fork<'a>(
    found: &Assessment,
    directive: &'a Directive,
) -> Option<BTreeSet<&'a SiteName>> {
    let absent = &directive.order.recovery()?.absent;
    let may_exist = || absent.iter().filter(|one| one.absence == Absence::ForkRiskAccepted);
    let is_majority = found.is_majority(&may_exist().map(|one| one.node).collect());
    is_majority.then(|| may_exist().map(|one| &one.site).collect())
}

/// Returns the directive of the last recovery in the log. Fails if there was none.
pub async fn last(client: &Client) -> Result<Directive, Failure> {
    let views = client.directives().await?;
    let last = views.iter().rfind(|view| view.recorded && view.order.recovery().is_some());
    parse(&last.ok_or_else(|| Failure::new(t!("recover-none")))?.signed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn absent_site_needs_a_known_reason() {
        let site = |absence| Ok(AbsentSite { site: "nord".parse().unwrap(), absence });
        assert_eq!("nord=destroyed".parse(), site(Absence::Destroyed));
        assert_eq!("nord=fork-risk-accepted".parse(), site(Absence::ForkRiskAccepted));
        for wrong in ["", "nord", "nord=", "nord=gone", "=destroyed", "NORD=destroyed"] {
            assert!(wrong.parse::<AbsentSite>().is_err(), "{wrong}");
        }
    }
}
