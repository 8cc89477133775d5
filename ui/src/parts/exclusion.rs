//! The consequences of an exclusion, and why a member was excluded.

use verbund_machine::planner::Protection;
use verbund_machine::{Impact, Moved};
use verbund_model::resource::{DirectiveAction, RecordedDirective, Waiting};
use verbund_model::view::Kind;
use verbund_model::{OrgName, SiteName};
use verbund_operations::members::exclusion::Unchanged;
use verbund_texts::{local, t};
use verbund_view::directives;

use crate::WebUi;
use crate::html::{Block, Cell, Section, Tone};
use crate::parts::{facts, listing, path, section};

/// Shows the consequences of an exclusion, and the number of workloads for each of them. Their
/// lists are folded.
pub fn consequences(impact: &Impact, unchanged: &Unchanged) -> Vec<Section> {
    let (active, standbys): (Vec<Moved>, Vec<_>) =
        impact.workloads.iter().cloned().partition(|one| one.active);
    let (stopping, moving): (Vec<Moved>, Vec<_>) =
        active.into_iter().partition(|one| one.waiting.is_some());

    let mut blocks = Vec::new();
    if !stopping.is_empty() {
        blocks.push(Block::alert(Tone::Bad, t!("page-impact-stopping", count = stopping.len())));
    }
    let unconfirmed = stopping.iter().filter(|one| {
        matches!(one.waiting, Some(Waiting::Fence { .. }))
            && one.protection == Protection::Confirmation
    });
    let unconfirmed = unconfirmed.count();
    blocks.extend(
        (unconfirmed > 0).then(|| Block::Text(t!("page-impact-confirm", count = unconfirmed))),
    );

    let groups = [
        (t!("page-impact-stop", count = stopping.len()), stopping),
        (t!("page-impact-move", count = moving.len()), moving),
        (t!("page-impact-standby", count = standbys.len()), standbys),
    ];
    for (title, all) in groups.into_iter().filter(|(_, all)| !all.is_empty()) {
        blocks.push(Block::Details(
            title.clone(),
            vec![Block::Table(listing(title, directives::workloads(&all)))],
        ));
    }

    if !impact.orphaned.is_empty() {
        let links = impact
            .orphaned
            .iter()
            .map(|name| Cell::link(name.as_str(), path("/workloads", name.as_str())));
        let title = t!("page-impact-orphaned", count = impact.orphaned.len());
        blocks.push(Block::Details(title, vec![Block::Links(links.collect())]));
    }
    blocks.extend(blocks.is_empty().then(|| Block::Text(t!("page-no-workload-there"))));

    vec![
        section("moves", t!("page-workloads"), blocks),
        section(
            "impact",
            t!("page-impact"),
            vec![facts(directives::impact_facts(impact, unchanged))],
        ),
    ]
}

/// Returns a link to the directive that excluded a site, with the reason.
pub fn of_site(ui: &WebUi, site: &SiteName) -> Option<Cell> {
    of(ui, |order| order.sites().iter().any(|out| out.site == *site))
}

/// Returns a link to the directive that excluded an organisation, with the reason.
pub fn of_organisation(ui: &WebUi, organisation: &OrgName) -> Option<Cell> {
    of(ui, |order| order.organisations().contains(organisation))
}

pub fn of(ui: &WebUi, excludes: impl Fn(&DirectiveAction) -> bool) -> Option<Cell> {
    let all = ui.live.typed::<RecordedDirective>(Kind::Directive);
    let one = all.iter().find(|one| excludes(&one.order))?;
    let text = t!(
        "page-excluded-why",
        reason = one.order.reason(),
        number = one.number,
        at = local(one.issued)
    );
    Some(Cell::link(text, path("/directives", &one.hash.to_string())))
}
