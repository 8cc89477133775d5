//! The state of exceptions.

use verbund_client::now;
use verbund_machine::planner::EXCEPTION_APPROVALS;
use verbund_model::WorkloadName;
use verbund_model::resource::{Exception, ExceptionSubject};
use verbund_model::view::Kind;
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Cell, Tone};
use crate::parts::path;
use crate::server::rejections::{RECENT_MS, is_rejected};

pub fn subject(exception: &Exception) -> Cell {
    match &exception.subject {
        ExceptionSubject::Workload(name) => {
            Cell::link(name.as_str(), path("/workloads", name.as_str()))
        }
        ExceptionSubject::Place(place) => super::evidence::subject(place),
    }
}

pub fn state(ui: &WebUi, exception: &Exception) -> Cell {
    match exception.approvals.len() {
        _ if is_rejected(ui, exception) => Cell::marked(Tone::Bad, ui.rejections.text(exception)),
        _ if exception.until <= now() => t!("page-exception-over").into(),
        have @ ..EXCEPTION_APPROVALS => {
            Cell::marked(Tone::Info, t!("page-approvals", have = have, need = EXCEPTION_APPROVALS))
        }
        _ => Cell::marked(Tone::Good, t!("page-exception-holds")),
    }
}

/// Shows the recent rejections of exceptions for the workloads that are `wanted`.
pub fn rejected(ui: &WebUi, wanted: impl Fn(&WorkloadName) -> bool) -> Option<Block> {
    let mut all = ui.live.typed::<Exception>(Kind::Exception);
    all.retain(|one| {
        one.until.saturating_add(RECENT_MS) > now()
            && one.subject.workload().is_some_and(&wanted)
            && is_rejected(ui, one)
    });
    let lines = all.iter().map(|one| {
        let text = format!("{} ({}): {}", one.name, one.subject, ui.rejections.text(one));
        Cell::link(text, path("/exceptions", one.name.as_str()))
    });
    let title = t!("page-exceptions-rejected", count = all.len());
    (!all.is_empty()).then(|| Block::Alert { tone: Tone::Info, title, lines: lines.collect() })
}
