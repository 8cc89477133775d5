//! The federation's rules: reads and orders reports, and checks rule sets and manifests before they
//! are applied.

mod breaches;
mod manifests;
mod outdated;
mod policy;

use std::collections::BTreeMap;
use std::time::Duration;

use futures::StreamExt as _;
use verbund_api::wire::{ReportAnswer, ReportQuery};
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::resource::{Evidence, EvidenceReview, EvidenceSubject, Millis, Policy};
use verbund_model::view::Kind;
use verbund_model::{Document, EvidenceName};
use verbund_rules::{Report, Rule, Rules};
use verbund_texts::t;

pub(crate) use self::breaches::reports_any;
pub use self::breaches::{Breach, RULES_BROKEN};
pub use self::manifests::check_manifests;
pub use self::outdated::is_outdated;
pub use self::policy::{check_form, in_file, mistake, notes};
use crate::cache::lists::Lists;

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// A measurement may wait for another one, and each ends within ten minutes.
const MEASURING_TIMEOUT: Duration = Duration::from_secs(20 * 60);
const MAX_PARALLEL: usize = 16;

/// The report that a user wants.
#[derive(Clone, Debug)]
pub enum Wanted {
    Latest,
    /// The last stored one until this time.
    Until(Millis),
    /// That of a new measurement.
    New,
    /// That of a new measurement against this rule set. It is not stored.
    Trial(Document),
}

#[derive(Clone, Debug)]
pub struct Found {
    pub report: Report,
    /// The text whose hash is in the evidence.
    pub json: String,
    /// True if it only has the lines about the user's own workloads.
    pub is_partial: bool,
}

/// The evidence that measurements have given.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attested {
    pub name: EvidenceName,
    pub valid_until: Millis,
    pub is_rejected: bool,
}

impl Attested {
    #[must_use]
    pub fn is_valid(&self) -> bool {
        !self.is_rejected && self.valid_until > verbund_client::now()
    }
}

pub async fn in_force(lists: &impl Lists) -> Result<Rules, Failure> {
    let policies = lists.all_typed::<Policy>(Kind::Policy).await?;
    Ok(Rules::of(policies.iter().map(AsRef::as_ref)))
}

/// Returns the rule in force with this id.
pub async fn find(lists: &impl Lists, id: &str) -> Result<Rule, Failure> {
    let rules = in_force(lists).await?.rules;
    let unknown =
        || Failure::usage(t!("rules-unknown", id = id)).remedy(t!("rules-unknown-remedy"));
    rules.into_iter().find(|rule| rule.id == id).ok_or_else(unknown)
}

/// Fails if the federation has no rules.
pub async fn require(lists: &impl Lists) -> Result<(), Failure> {
    match in_force(lists).await?.is_empty() {
        true => Err(Failure::new(t!("rules-none")).remedy(t!("rules-none-remedy"))),
        false => Ok(()),
    }
}

/// Returns a report from the nodes of the subject's site. Waits until a new one is finished.
pub async fn report(
    client: &Client,
    subject: &EvidenceSubject,
    wanted: Wanted,
) -> Result<Found, Failure> {
    let (until, run, trial) = match wanted {
        Wanted::Latest => (None, None, None),
        Wanted::Until(time) => (Some(time), None, None),
        Wanted::New => (None, Some(rand::random()), None),
        Wanted::Trial(rules) => (None, Some(rand::random()), Some(rules)),
    };
    let query = ReportQuery { subject: subject.clone(), until, run, trial };
    let (name, deadline) = (subject.name(), tokio::time::Instant::now() + MEASURING_TIMEOUT);

    loop {
        let answer = client.report(&query).await?.map_err(|error| match run {
            Some(_) => error.failure(t!("rules-tried-measuring", name = name)),
            None => error.failure(t!("rules-tried", name = name)),
        })?;

        match answer {
            ReportAnswer { failed: Some(failed), .. } => return Err(Failure::new(failed.detail)),
            ReportAnswer { report: Some(json), partial, .. } => {
                let (report, json) = (serde_json::from_str(json.get())?, json.get().to_owned());
                return Ok(Found { report, json, is_partial: partial });
            }
            _ if run.is_some() && tokio::time::Instant::now() < deadline => {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
            _ if until.is_some() => {
                return Err(Failure::new(t!("rules-no-old-report", name = name)));
            }
            _ => {
                let failure = Failure::new(t!("rules-no-report", name = name));
                return Err(failure.remedy(t!("rules-no-report-remedy")));
            }
        }
    }
}

/// Returns the latest report of each subject, in the same order.
pub async fn latest(
    client: &Client,
    subjects: Vec<EvidenceSubject>,
) -> Vec<(EvidenceSubject, Result<Found, Failure>)> {
    let one = |subject: EvidenceSubject| async move {
        let found = report(client, &subject, Wanted::Latest).await;
        (subject, found)
    };
    futures::stream::iter(subjects).map(one).buffered(MAX_PARALLEL).collect().await
}

pub async fn attested(lists: &impl Lists) -> Result<BTreeMap<EvidenceSubject, Attested>, Failure> {
    let reviews = lists.all_typed::<EvidenceReview>(Kind::EvidenceReview).await?;
    let one = |evidence: &Evidence| {
        let (name, valid_until) = (evidence.name.clone(), evidence.valid_until);
        let is_rejected = reviews.iter().any(|review| review.evidence == name && !review.accepted);
        (evidence.subject.clone(), Attested { name, valid_until, is_rejected })
    };

    let all = lists.all_typed::<Evidence>(Kind::Evidence).await?;
    Ok(all
        .iter()
        .filter(|evidence| evidence.kind.is_measured())
        .map(|evidence| one(evidence))
        .collect())
}
