//! The report on an outage as a single HTML page, to print and file.

use maud::{Html, html};
use verbund_model::FederationId;
use verbund_operations::audit::outage::{Report, command};
use verbund_texts::t;

use super::{course, doubts, facts, title};
use crate::Table;
use crate::report::{heading, page};

pub fn html(federation: FederationId, report: &Report) -> String {
    let outage = &report.outage;
    let end = outage.steps.last().map_or(outage.number, |step| step.index);
    let commands = [
        "verbund audit export --out record.export".to_owned(),
        format!("verbund audit verify record.export --federation {federation} --at-least {end}"),
        format!("{} --export record.export", command(&outage.workload, Some(outage.number))),
    ];

    let main = html! {
        section { (fact_table(facts(report))) }
        section {
            h2 { (t!("report-course")) }
            (column_table(course(report)))
        }
        @if !report.doubts.is_empty() {
            section {
                h2 { (t!("outage-doubts")) }
                ul { @for doubt in doubts(report) { li { (doubt) } } }
            }
        }
        section {
            h2 { (t!("report-checking")) }
            p { (t!("outage-checking")) }
            ol { @for command in &commands { li { code { (command) } } } }
        }
    };
    let subtitle = t!("outage-subtitle", organisation = outage.organisation.as_str());
    page(&title(report), &subtitle, &main)
}

fn texts(table: Table) -> impl Iterator<Item = Vec<String>> {
    table.into_rows().into_iter().map(|row| row.into_iter().map(|cell| cell.text).collect())
}

fn fact_table(table: Table) -> Html {
    html! {
        table class="facts" {
            @for row in texts(table) {
                @if let [label, text] = &row[..] { (crate::report::fact(label, text)) }
            }
        }
    }
}

fn column_table(table: Table) -> Html {
    let mut rows = texts(table);
    let head = rows.next().unwrap_or_default();

    html! {
        table {
            (heading(&head))
            @for row in rows { tr { @for cell in row { td class="words" { (cell) } } } }
        }
    }
}
