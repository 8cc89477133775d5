//! Shows what a failover of a workload would lack.

use verbund_client::failure::Failure;
use verbund_machine::planner::Report;
use verbund_model::resource::Workload;
use verbund_model::view::Kind;
use verbund_operations::workloads::standby::{Check, Details, Facts, Outline, State, assess};
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Cell, Section, Table, Tone};
use crate::parts::section;
use crate::parts::sites::silences;

/// Lists the checks of the standby. The API server is not asked, because the page is built again at
/// each change.
pub async fn show(
    ui: &WebUi,
    workload: &Workload,
    report: Result<&Report, &Failure>,
) -> Result<Section, Failure> {
    let outline = [Outline::of(workload)];
    let placement = ui.live.one_typed(Kind::Placement, workload.name.as_str());
    let facts =
        Facts::read(&ui.live, &outline, placement, ui.live.typed(Kind::Cluster), silences(ui))
            .await?;
    let report = report.cloned().map_err(|failure| failure.problem().to_owned());
    let details = Details::read(&ui.live, workload.clone(), report).await?;

    let readiness = assess(&facts, &outline[0], Some(&details));
    let row =
        |check: &Check| vec![check.subject.label().into(), state(check.state), check.text().into()];

    let table = Table {
        caption: t!("page-standby"),
        head: vec![t!("page-what"), t!("column-state"), t!("column-result")],
        rows: readiness.checks.iter().map(row).collect(),
        empty: String::new(),
    };
    Ok(section(
        "standby",
        t!("page-standby"),
        vec![Block::Text(readiness.headline()), Block::Table(table)],
    ))
}

fn state(state: State) -> Cell {
    match state {
        State::Ready => Cell::marked(Tone::Good, t!("phase-ready")),
        State::Note => t!("page-standby-note").into(),
        State::Unchecked => t!("page-standby-unchecked").into(),
        State::Unknown => Cell::marked(Tone::Warning, t!("page-standby-unknown")),
        State::Gap => Cell::marked(Tone::Warning, t!("page-standby-gap")),
        State::DataLoss => Cell::marked(Tone::Bad, t!("page-standby-loss")),
    }
}
