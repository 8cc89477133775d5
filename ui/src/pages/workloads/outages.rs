//! The report on an outage of a workload.

use verbund_client::failure::Failure;
use verbund_operations::audit::outage::{self, Report};
use verbund_texts::t;
use verbund_view::outages;

use crate::WebUi;
use crate::html::{Block, Cell, Form, Head, Page, Tone};
use crate::pages::{Done, gone};
use crate::parts::shop::Shop;
use crate::parts::{facts, section, timeline};

/// Shows the outage with this number, or else the newest.
pub async fn page(ui: &WebUi, name: &str, number: Option<&str>) -> Result<Option<Page>, Failure> {
    let Some(all) = all(ui, name).await? else { return Ok(None) };
    let Some(report) = find(&all, number) else {
        let lead = vec![Block::Text(t!("outage-none", workload = name))];
        return Ok(number.is_none().then(|| Page {
            title: t!("kind-outages"),
            lead,
            ..Page::default()
        }));
    };

    let action = timeline::address(report) + "/report";
    let save = Block::Form(Form { action, button: t!("page-report"), ..Form::default() });
    let doubts = outages::doubts(report).map(Block::Text);

    let mut sections = vec![
        section("facts", t!("page-facts"), vec![facts(outages::facts(report)), save]),
        section("timeline", t!("report-course"), vec![timeline::axis(report)]),
        section("doubts", t!("outage-doubts"), doubts.collect()),
    ];
    sections.retain(|section| !section.blocks.is_empty());
    sections.extend((all.len() > 1).then(|| timeline::list(&all)));

    let state = match report.outage.ended {
        Some(_) => Cell::marked(Tone::Good, t!("outage-is-over")),
        None => Cell::marked(Tone::Bad, t!("outage-is-not-over")),
    };
    let head = Head { state: Some(state), ..Head::default() };

    // The duration grows without any change of the state.
    let polls = report.outage.ended.is_none();
    Ok(Some(Page { title: outages::title(report), head, sections, polls, ..Page::default() }))
}

/// Returns the report as a file.
pub async fn report(ui: &WebUi, name: &str, number: &str) -> Result<Done, Failure> {
    let all = all(ui, name).await?.unwrap_or_default();
    let report = find(&all, Some(number)).ok_or_else(gone)?;

    let name = t!("outage-file", workload = name, number = report.outage.number) + ".html";
    let content = outages::html(ui.client.context().federation, report).into_bytes();
    Ok(Done::File { name, content })
}

/// Returns `None` unless the user may see the workload.
async fn all(ui: &WebUi, name: &str) -> Result<Option<Vec<Report>>, Failure> {
    let Some(workload) = Shop::of(ui).workload(name) else { return Ok(None) };
    outage::of_workload(&ui.live, &workload.name).await.map(Some)
}

fn find<'a>(all: &'a [Report], number: Option<&str>) -> Option<&'a Report> {
    all.iter().find(|report| number.is_none_or(|number| report.outage.number.to_string() == number))
}
