//! The table of evidence, and expiry dates.

use std::sync::Arc;

use verbund_client::now;
use verbund_model::resource::{Evidence, EvidenceSubject, Millis};
use verbund_model::view::Kind;
use verbund_texts::{age, local, t};

use crate::WebUi;
use crate::html::{Cell, Table, Tone};
use crate::parts::{SOON_MS, path, reviews};

/// Formats an expiry date. It is marked if it is past or less than [`SOON_MS`] away.
pub fn end(at: Millis) -> Cell {
    marked_end(at, SOON_MS)
}

pub fn evidence_end(evidence: &Evidence) -> Cell {
    marked_end(evidence.valid_until, evidence.kind.notice(SOON_MS))
}

fn marked_end(at: Millis, soon: Millis) -> Cell {
    let now = now();
    match at {
        _ if at <= now => Cell::marked(Tone::Bad, t!("page-ended", at = local(at))),
        _ if at < now.saturating_add(soon) => {
            Cell::marked(Tone::Warning, t!("page-ends-in", at = local(at), span = age(at - now)))
        }
        _ => local(at).into(),
    }
}

/// Lists the evidence about some sites and clusters by expiry date.
pub fn evidence(ui: &WebUi, about: impl Fn(&EvidenceSubject) -> bool) -> Table {
    let mut all = ui.live.typed::<Evidence>(Kind::Evidence);
    all.retain(|one| about(&one.subject));
    all.sort_by_key(|one| one.valid_until);

    let row = |one: &Arc<Evidence>| {
        let name = one.name.to_string();
        vec![
            Cell::link(name.as_str(), path("/evidence", &name)),
            subject(&one.subject),
            one.kind.to_string().into(),
            one.issuer.clone().into(),
            evidence_end(one),
            reviews::state(ui, &name),
        ]
    };

    Table {
        caption: t!("kind-evidence"),
        head: vec![
            t!("column-name"),
            t!("column-subject"),
            t!("column-kind"),
            t!("column-issuer"),
            t!("column-until"),
            t!("column-reviewed"),
        ],
        rows: all.iter().map(row).collect(),
        empty: t!("page-no-evidence"),
    }
}

pub fn subject(subject: &EvidenceSubject) -> Cell {
    match subject {
        EvidenceSubject::Site(site) => {
            Cell::link(t!("page-site", site = site.to_string()), path("/sites", site.as_str()))
        }
        EvidenceSubject::Cluster(cluster) => Cell::link(
            t!("page-cluster", cluster = cluster.to_string()),
            path("/clusters", cluster.as_str()),
        ),
    }
}
