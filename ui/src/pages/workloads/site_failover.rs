//! One decision for all of the user's workloads that wait because a site is lost. The rules are in
//! [`verbund_operations::workloads::moves::site`].

use verbund_client::failure::Failure;
use verbund_model::{Hash, WorkloadName};
use verbund_operations::action::{Loss, Risk as _};
use verbund_operations::workloads::moves::{Preview, site};
use verbund_texts::{listed, t};

use super::moves::{BOXES, accepted, not_accepted};
use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Page, Table, Tone};
use crate::pages::Done;
use crate::parts::{path, section};
use crate::server::input::Input;

/// The field with each workload that the page has shown, and the terms of its failover.
const SHOWN: &str = "failover";

type Planned = (WorkloadName, Result<Preview, Failure>);

fn address(site: &str) -> String {
    path("/sites", site) + "/failover"
}

/// Shows where each workload would start and what it may lose, with the form that starts them.
pub async fn page(ui: &WebUi, name: &str) -> Result<Page, Failure> {
    let waiting = site::preview(&ui.client, &name.parse()?).await?;

    let mut lead = vec![Block::Text(t!("deciding-count", count = waiting.own.len(), site = name))];
    if !waiting.foreign.is_empty() {
        lead.push(Block::Text(t!("deciding-foreign", workloads = listed(&waiting.foreign))));
    }

    let table = Table {
        caption: t!("page-would-happen"),
        head: vec![t!("column-workload"), t!("page-to"), t!("deciding-loss")],
        rows: waiting.own.iter().map(row).collect(),
        empty: String::new(),
    };
    let blocks = [Block::Table(table)].into_iter().chain(form(name, &waiting.own)).collect();
    let plan = (!waiting.own.is_empty()).then(|| section("plan", t!("page-would-happen"), blocks));

    // An update could change the list between the reading and the click.
    let (title, sections) = (t!("deciding-title", site = name), plan.into_iter().collect());
    Ok(Page { title, lead, sections, still: true, ..Page::default() })
}

fn row((name, preview): &Planned) -> Vec<Cell> {
    let (target, loss) = match preview {
        Ok(preview) => {
            let needs_consent = preview.risks.iter().any(|risk| risk.loss().is_some());
            let tone = needs_consent.then_some(Tone::Warning);
            (preview.target(), Cell { tone, ..preview.warnings().join(" ").into() })
        }
        Err(failure) => {
            (None, Cell::marked(Tone::Bad, t!("deciding-stays", reason = failure.problem())))
        }
    };
    let target = target.map_or_else(|| "-".to_owned(), ToString::to_string);
    vec![Cell::link(name.as_str(), path("/workloads", name.as_str())), target.into(), loss]
}

/// Returns `None` if no workload can move.
fn form(site: &str, all: &[Planned]) -> Option<Block> {
    let possible: Vec<(&WorkloadName, &Preview)> =
        all.iter().filter_map(|(name, preview)| Some((name, preview.as_ref().ok()?))).collect();
    let shown = possible.iter().map(|(name, preview)| format!("{name} {}", preview.terms()));
    let mut fields: Vec<Field> = shown.map(|value| Field::Hidden(SHOWN, value)).collect();

    let mut kind = FormKind::Change;
    for (loss, name) in BOXES {
        let risks = |preview: &Preview| preview.risks.iter().any(|risk| risk.loss() == Some(loss));
        if !possible.iter().any(|one| risks(one.1)) {
            continue;
        }

        let workloads = listed(possible.iter().filter(|one| risks(one.1)).map(|one| one.0));
        let label = match loss {
            Loss::NoStandby => t!("deciding-accept-no-standby", workloads = workloads),
            Loss::EmptyVolumes => t!("deciding-accept-empty", workloads = workloads),
            _ => t!("deciding-accept-loss", workloads = workloads),
        };
        fields.push(Field::Tick { name, label });
        if loss != Loss::NoStandby {
            kind = FormKind::Destructive;
        }
    }

    let button = t!("deciding-button", count = possible.len());
    (!possible.is_empty())
        .then(|| Block::Form(Form { action: address(site), fields, button, kind }))
}

/// Starts the failovers that the page has shown, and names those that did not start.
pub async fn submit(ui: &WebUi, name: &str, form: &Input) -> Result<Done, Failure> {
    let parse = |value: &str| -> Result<(WorkloadName, Hash), Failure> {
        let (workload, terms) = value.split_once(' ').unwrap_or_default();
        Ok((workload.parse()?, terms.parse()?))
    };
    let shown = form.all(SHOWN).map(parse).collect::<Result<Vec<_>, _>>()?;

    let results = site::submit(&ui.client, &shown, &accepted(form)).await?;
    ui.live.hurry();

    let left = shown.iter().zip(results).filter_map(|((workload, _), result)| {
        let failure = result.err()?.explain(not_accepted);
        let remedies: Vec<&str> = failure.remedies().collect();
        let text = format!("{workload}: {}. {}", failure.problem(), remedies.join(" "));
        Some(Cell::link(text, path("/workloads", workload.as_str())))
    });
    let lines: Vec<Cell> = left.collect();
    let about = t!("deciding-about", count = shown.len() - lines.len());
    let started = (lines.len() < shown.len()).then(|| t!("page-started", about = about));

    if lines.is_empty() {
        started.into_iter().for_each(|text| ui.results.tell(Tone::Info, text));
        return Ok(Done::Redirect("/workloads".to_owned()));
    }
    let mut lead = vec![Block::Alert { tone: Tone::Bad, title: t!("deciding-left"), lines }];
    lead.extend(started.map(|text| Block::alert(Tone::Info, text)));
    lead.push(Block::Links(vec![Cell::link(t!("deciding-again"), address(name))]));
    let title = t!("deciding-title", site = name);
    Ok(Done::Page(Page { title, lead, still: true, ..Page::default() }))
}
