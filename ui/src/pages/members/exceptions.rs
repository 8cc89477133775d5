//! The page of an exception, where coordinators approve, reject or end it.

use verbund_client::failure::Failure;
use verbund_client::{from_resource, now};
use verbund_machine::planner::EXCEPTION_APPROVALS;
use verbund_model::resource::Exception;
use verbund_model::view::Kind;
use verbund_operations::members::exception::{self, Approved};
use verbund_texts::{local, t};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Head, Page, Section, Tone};
use crate::parts::{decides, exceptions, line, path, section};
use crate::server::input::Input;
use crate::server::rejections::is_rejected;

pub fn page(ui: &WebUi, name: &str) -> Result<Option<Page>, Failure> {
    let Some(resource) = ui.live.one(Kind::Exception, name) else { return Ok(None) };
    let exception: Exception = from_resource(&resource)?;

    let figures = vec![
        (t!("column-subject"), exceptions::subject(&exception)),
        (t!("column-until"), local(exception.until).into()),
        (t!("column-approvals"), exception.approvals.len().to_string().into()),
    ];
    let head = Head { state: Some(exceptions::state(ui, &exception)), figures, ..Head::default() };
    let rows = vec![
        (t!("column-rule"), exception.rule.as_str().into()),
        (t!("column-reason"), exception.reason.as_str().into()),
    ];

    let mut sections = vec![section("what", t!("page-facts"), vec![Block::Facts(rows)])];
    if exception::waiting(&resource)?.is_some()
        && decides(ui)
        && !exception.approvals.contains(&ui.key)
    {
        let action = path("/exceptions", name) + "/approve";
        let form = Form { action, button: t!("page-approve"), ..Form::default() };
        sections.push(section("approve", t!("page-approve"), vec![Block::Form(form)]));
    }
    sections.extend(ending(ui, &exception));
    Ok(Some(Page { title: t!("page-exception", name = name), head, sections, ..Page::default() }))
}

/// Shows when an exception ended, or to coordinators a form to reject or end it.
fn ending(ui: &WebUi, exception: &Exception) -> Option<Section> {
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
    decides(ui).then(|| {
        section(
            "end",
            title,
            vec![Block::Form(Form { action, fields, button, kind: FormKind::Destructive })],
        )
    })
}

/// Approves an exception.
pub async fn approve(ui: &WebUi, name: &str) -> Result<String, Failure> {
    let Approved { about, waits_with, .. } = exception::approve(&ui.client, &name.parse()?).await?;
    match waits_with {
        Some(have) => ui.results.tell(
            Tone::Info,
            t!("page-done-waits", about = about, have = have, need = EXCEPTION_APPROVALS),
        ),
        None => ui.results.tell(Tone::Good, t!("page-done", about = about)),
    }
    Ok(format!("/exceptions/{name}"))
}

/// Rejects or ends an exception. Returns the path of its page.
pub async fn end(ui: &WebUi, name: &str, form: &Input) -> Result<String, Failure> {
    form.sure()?;
    let mut change = exception::end(name.parse()?, form.get("reason").to_owned());

    // The message uses the word of the button.
    let shown = ui.live.one_typed::<Exception>(Kind::Exception, name);
    if shown.is_some_and(|one| one.approvals.len() < EXCEPTION_APPROVALS) {
        change.about = t!("about-reject-exception", name = name);
    }

    ui.write_if(change).await?;
    ui.live.hurry();
    Ok(path("/exceptions", name))
}
