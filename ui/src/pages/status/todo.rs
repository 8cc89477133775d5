//! Everything that waits for the user: approvals, reviews, hand-overs, and what expires soon.

use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::resource::{Evidence, Exception, Millis, Site};
use verbund_model::view::Kind;
use verbund_operations::workloads::ticket;
use verbund_texts::{local, t};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Page, Section, Table, Tone};
use crate::pages::members::hand_over;
use crate::parts::status::{unread, urgent};
use crate::parts::waiting::ToDo;
use crate::parts::{SOON_MS, line, path, reviews, section};
use crate::server::input::Input;
use crate::server::rejections::is_rejected;

pub async fn page(ui: &WebUi) -> Page {
    let to_do = ToDo::read(ui).await;
    let mut sections = to_do.sections();
    sections.extend(to_review(ui, &to_do));
    sections.extend(hand_over::proposed(&to_do));
    sections.extend(hand_over::orphans(ui));
    sections.extend(endings(ui));
    Page {
        title: t!("page-waiting"),
        lead: urgent(&to_do.waiting)
            .into_iter()
            .chain(to_do.waiting.unread.iter().map(unread))
            .collect(),
        sections,
        ..Page::default()
    }
}

/// Shows a form for each cause of emergency changes, which closes all of them with one remark.
fn to_review(ui: &WebUi, to_do: &ToDo) -> Option<Section> {
    let mut blocks = Vec::new();
    for (description, changes) in &to_do.reviews {
        let (count, cause) = (changes.len(), reviews::cause(ui, description));
        blocks.push(Block::Text(t!("page-reviews-count", count = count, cause = cause)));
        let links = changes
            .iter()
            .map(|one| Cell::link(one.workload.as_str(), path("/changes", one.name.as_str())));
        blocks.push(Block::Details(t!("page-whom"), vec![Block::Links(links.collect())]));
        let names = changes.iter().map(|one| Field::Hidden("change", one.name.to_string()));
        let fields =
            names.chain([line("review", t!("page-review"), t!("page-review-hint"))]).collect();
        let (action, button) =
            ("/todo/reviews".to_owned(), t!("page-close-changes", count = count));
        blocks.push(Block::Form(Form { action, fields, button, ..Form::default() }));
    }
    (!blocks.is_empty()).then(|| section("reviews", t!("page-reviews"), blocks))
}

/// Closes the changes that the form showed.
pub async fn review(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    let close = |name: &str| Ok(ticket::close_change(name.parse()?, form.get("review").to_owned()));
    let changes = form.all("change").map(close).collect::<Result<Vec<_>, Failure>>()?;
    let done = t!("page-changes-closed", count = changes.len());
    ui.write_all(changes, done).await?;
    Ok("/todo".to_owned())
}

/// Lists what expires soon or has expired.
fn endings(ui: &WebUi) -> Option<Section> {
    let now = now();
    let mut all: Vec<(Millis, String, Cell)> = Vec::new();
    for one in ui.live.typed::<Evidence>(Kind::Evidence) {
        if one.valid_until >= now.saturating_add(one.kind.notice(SOON_MS)) {
            continue;
        }
        let subject = one.subject.name();
        let link = Cell::link(one.name.to_string(), path("/evidence", one.name.as_str()));
        all.push((one.valid_until, t!("page-ends-evidence", subject = subject), link));
    }

    for one in
        ui.live.typed::<Exception>(Kind::Exception).iter().filter(|one| !is_rejected(ui, one))
    {
        let link = Cell::link(one.name.to_string(), path("/exceptions", one.name.as_str()));
        all.push((one.until, t!("page-ends-exception", workload = one.subject.to_string()), link));
    }
    for site in ui.live.typed::<Site>(Kind::Site).iter().filter(|site| site.standing.is_member()) {
        let ends = site
            .anchors
            .iter()
            .filter_map(|der| verbund_identity::CaCertificate::from_der(&der.0).ok());
        // An older anchor may expire once there is a newer one.
        if let Some(end) = ends.filter_map(|anchor| u64::try_from(anchor.not_after).ok()).max() {
            let link = Cell::link(site.name.to_string(), path("/sites", site.name.as_str()));
            all.push((end.saturating_mul(1000), t!("page-ends-anchor"), link));
        }
    }
    if let Some(last) = ui.live.last_status() {
        for (number, life) in (1_usize..).zip(&last.status.coordinators.keys) {
            let link = Cell::link(t!("page-coordinator", number = number), "/coordinators");
            all.push((life.expires, t!("page-ends-coordinator"), link));
        }
    }

    all.retain(|(end, ..)| *end < now.saturating_add(SOON_MS));
    all.sort_by_key(|(end, ..)| *end);
    let row = |(end, what, link): (Millis, String, Cell)| {
        let at = if end <= now {
            Cell::marked(Tone::Bad, t!("page-ended", at = local(end)))
        } else {
            local(end).into()
        };
        vec![link, what.into(), at]
    };
    let table = Table {
        caption: t!("page-ending"),
        head: vec![t!("column-name"), t!("page-what"), t!("column-until")],
        rows: all.into_iter().map(row).collect(),
        empty: String::new(),
    };
    (!table.rows.is_empty())
        .then(|| section("ending", t!("page-ending"), vec![Block::Table(table)]))
}
