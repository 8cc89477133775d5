//! The state of exceptions, and how coordinators reject or end them.

use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_machine::planner::EXCEPTION_APPROVALS;
use verbund_model::resource::Exception;
use verbund_model::view::Kind;
use verbund_model::{Command, WorkloadName};
use verbund_texts::{local, t};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Section, Tone};
use crate::parts::{decides, line, path, section};
use crate::server::input::Input;
use crate::server::rejections::{RECENT_MS, is_rejected};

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
    all.retain(|one| one.until.saturating_add(RECENT_MS) > now() && wanted(&one.workload) && is_rejected(ui, one));
    let lines = all.iter().map(|one| {
        let text = format!("{} ({}): {}", one.name, one.workload, ui.rejections.text(one));
        Cell::link(text, path("/exceptions", one.name.as_str()))
    });
    let title = t!("page-exceptions-rejected", count = all.len());
    (!all.is_empty()).then(|| Block::Alert { tone: Tone::Info, title, lines: lines.collect() })
}

/// Shows when an exception ended, or to coordinators a form to reject or end it.
pub fn ending(ui: &WebUi, exception: &Exception) -> Option<Section> {
    let is_requested = exception.approvals.len() < EXCEPTION_APPROVALS;
    let title = if is_requested { t!("page-refuse") } else { t!("page-end-exception") };
    if exception.until <= now() || is_rejected(ui, exception) {
        let ended = Block::Text(t!("page-exception-ended", at = local(exception.until)));
        let links = Block::Links(vec![Cell::link(t!("page-record"), "/record?act=exception")]);
        return Some(section("end", t!("page-exception-end"), vec![ended, links]));
    }
    let fields = if is_requested {
        vec![
            line("reason", t!("column-reason"), t!("page-reject-exception-hint")),
            Field::Hidden("sure", "yes".to_owned()),
        ]
    } else {
        let sure = Field::Tick { name: "sure", label: t!("page-end-exception-means") };
        vec![line("reason", t!("column-reason"), t!("page-end-exception-hint")), sure]
    };
    let (action, button) = (path("/exceptions", exception.name.as_str()) + "/end", title.clone());
    decides(ui)
        .then(|| section("end", title, vec![Block::Form(Form { action, fields, button, grave: true, asks: false })]))
}

/// Rejects or ends an exception. Returns the path of its page.
pub async fn end(ui: &WebUi, name: &str, form: &Input) -> Result<String, Failure> {
    form.sure()?;
    let command = Command::EndException { name: name.parse()?, reason: form.get("reason").to_owned() };
    let exception = ui.live.one_typed::<Exception>(Kind::Exception, name);
    let is_requested = exception.is_some_and(|one| one.approvals.len() < EXCEPTION_APPROVALS);
    let about =
        if is_requested { t!("about-reject-exception", name = name) } else { t!("about-end-exception", name = name) };
    ui.write(about, command).await?;
    ui.live.hurry();
    Ok(path("/exceptions", name))
}
