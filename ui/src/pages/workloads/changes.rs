//! The change under which a workload moved, and its review.

use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_model::resource::ChangeTicket;
use verbund_model::view::Kind;
use verbund_operations::audit::outage;
use verbund_operations::workloads::ticket;
use verbund_texts::{local_of, t};
use verbund_view::outages;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Head, Page, Tone};
use crate::parts::me::Me;
use crate::parts::{path, reviews, section, timeline};
use crate::server::input::Input;

/// Shows the change under which a workload moved. Emergency changes stay open until somebody has
/// reviewed them.
pub async fn page(ui: &WebUi, name: &str) -> Result<Option<Page>, Failure> {
    let Some(resource) = ui.live.whole(Kind::Change, name).await? else { return Ok(None) };
    let change: ChangeTicket = from_resource(&resource)?;

    let workload = change.workload.to_string();
    let state = if change.closed { t!("page-change-closed") } else { t!("page-change-open") };
    let figures = vec![
        (t!("column-workload"), Cell::link(workload.as_str(), path("/workloads", &workload))),
        (t!("column-created"), local_of(&resource.metadata.created).into()),
    ];
    let state = Cell::marked(if change.closed { Tone::Good } else { Tone::Info }, state);
    let head = Head { state: Some(state), figures, ..Head::default() };

    let mut rows = vec![(t!("page-what"), reviews::cause(ui, &change.description).into())];
    for report in outage::of_change(&ui.live, &change).await? {
        let link = Cell::link(outages::summary(&report), timeline::address(&report));
        rows.push((t!("outage-of-change"), link));
    }
    if !change.review.is_empty() {
        rows.push((t!("page-review"), change.review.into()));
    }

    let mut sections = vec![section("what", t!("page-facts"), vec![Block::Facts(rows)])];
    if !change.closed && Me::of(ui).runs_workloads_of() == Some(&change.organisation) {
        let review = Field::Line {
            name: "review",
            label: t!("page-review"),
            hint: t!("page-review-hint"),
            value: String::new(),
            required: true,
        };
        let action = path("/changes", name) + "/close";
        let form = Form {
            action,
            fields: vec![review],
            button: t!("page-close-change"),
            ..Form::default()
        };
        sections.push(section("close", t!("page-close-change"), vec![Block::Form(form)]));
    }
    Ok(Some(Page { title: name.to_owned(), head, sections, ..Page::default() }))
}

/// Closes a change with its review.
pub async fn close(ui: &WebUi, name: &str, form: &Input) -> Result<String, Failure> {
    ui.write_if(ticket::close_change(name.parse()?, form.get("review").to_owned())).await?;
    Ok(format!("/changes/{name}"))
}
