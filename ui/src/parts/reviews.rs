//! Coordinators' reviews of evidence, and the causes of changes that operators review.

use verbund_identity::key_id;
use verbund_model::KeyId;
use verbund_model::resource::{EvidenceReview, Verdict, VoterFinding};
use verbund_model::view::Kind;
use verbund_operations::members::review::Reviewed;
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Section, Tone};
use crate::parts::{coordinators, decides, line, path};

fn reviewed(ui: &WebUi, name: &str) -> (Reviewed, Option<std::sync::Arc<EvidenceReview>>) {
    let review = ui.live.one_typed::<EvidenceReview>(Kind::EvidenceReview, name);
    let version = ui.live.one(Kind::Evidence, name).map_or(0, |one| one.metadata.resource_version);
    (Reviewed::of(version, review.as_deref()), review)
}

/// Returns the result of the coordinators' review of evidence.
pub fn state(ui: &WebUi, name: &str) -> Cell {
    let (reviewed, _) = reviewed(ui, name);
    match reviewed {
        Reviewed::Not => reviewed.text().into(),
        Reviewed::Accepted => Cell::marked(Tone::Good, reviewed.text()),
        Reviewed::Rejected => Cell::marked(Tone::Bad, reviewed.text()),
        Reviewed::Replaced => Cell::marked(Tone::Warning, reviewed.text()),
    }
}

/// Shows the review of evidence. Coordinators also get forms to accept or reject it.
pub fn section(ui: &WebUi, name: &str) -> Section {
    let (reviewed, review) = reviewed(ui, name);
    let mut facts = vec![(t!("page-state"), state(ui, name))];
    if let Some(review) = review.filter(|_| reviewed != Reviewed::Not) {
        if !review.reason.is_empty() {
            facts.push((t!("column-reason"), review.reason.as_str().into()));
        }
        facts.push((t!("page-evidence-review-by"), coordinator(ui, &review.by).into()));
    }

    let mut blocks = vec![Block::Text(t!("page-evidence-review-text")), Block::Facts(facts)];
    if decides(ui) {
        let version =
            ui.live.one(Kind::Evidence, name).map_or(0, |one| one.metadata.resource_version);
        let form = |says: &str, fields: Vec<Field>, button: String, kind: FormKind| {
            let hidden = [("says", says.to_owned()), ("version", version.to_string())];
            let hidden = hidden.into_iter().map(|(name, value)| Field::Hidden(name, value));
            let action = path("/evidence", name) + "/review";
            Block::Form(Form { action, fields: hidden.chain(fields).collect(), button, kind })
        };

        if reviewed != Reviewed::Accepted {
            let remark = Field::Line {
                name: "reason",
                label: t!("page-remark"),
                hint: t!("page-accept-hint"),
                value: String::new(),
                required: false,
            };
            blocks.push(form("accepted", vec![remark], t!("page-accept"), FormKind::Change));
        }

        if reviewed != Reviewed::Rejected {
            let why = line("reason", t!("column-reason"), t!("page-reject-hint"));
            let sure = Field::Tick { name: "sure", label: t!("page-reject-means") };
            blocks.push(form(
                "rejected",
                vec![why, sure],
                t!("page-reject"),
                FormKind::Destructive,
            ));
        }
    }

    crate::parts::section("review", t!("page-evidence-review"), blocks)
}

/// Returns the number and name of a coordinator, or the start of the key if it no longer belongs to
/// one.
pub fn coordinator(ui: &WebUi, by: &KeyId) -> String {
    let federation = coordinators::federation(ui);
    let keys = federation.iter().flat_map(|federation| &federation.coordinators.keys);
    match (1..).zip(keys).find(|(_, key)| key_id(key) == *by) {
        Some((number, _)) => match coordinators::names(ui).get(by) {
            Some(named) => {
                t!("page-coordinator-named", name = named.display_name.as_str(), number = number)
            }
            None => t!("page-coordinator", number = number),
        },
        None => by.0.short(),
    }
}

/// Returns the cause of a change. If it was a verdict, this names the site or cluster.
pub fn cause(ui: &WebUi, description: &str) -> String {
    let verdict = verbund_texts::verdict_of(description)
        .and_then(|index| ui.live.one_typed::<Verdict>(Kind::Verdict, index));
    match verdict.as_ref().map(|verdict| &verdict.finding) {
        Some(VoterFinding::Unreachable { site, .. }) => t!("page-cause-site", site = site.as_str()),
        Some(VoterFinding::LeaseEnded { cluster, .. }) => {
            t!("page-cause-cluster", cluster = cluster.as_str())
        }
        Some(VoterFinding::Returned { .. } | VoterFinding::NodeProgress { .. }) | None => {
            verbund_texts::happened(description)
        }
    }
}
