//! What waits for the user, and what waits for others. Matters with one cause have one entry.

use std::collections::BTreeMap;
use std::sync::Arc;

use verbund_model::OrgName;
use verbund_model::resource::{Action, ChangeKind, ChangeTicket, Proposal, UserRole};
use verbund_model::view::Kind;
use verbund_operations::members::upgrade;
use verbund_operations::status::{Waiting, Waits, is_excluded};
use verbund_texts::{listed, local_of, t, verdict_of};

use crate::WebUi;
use crate::html::{Block, Cell, Section, Table, Tone};
use crate::parts::blocked::{self, Need};
use crate::parts::me::Me;
use crate::parts::sites::silences;
use crate::parts::{decides, heading, path, reviews, section};

/// The open matters, as rows of a table.
#[derive(Default)]
pub struct ToDo {
    pub waiting: Waiting,
    pub mine: Vec<Vec<Cell>>,
    others: Vec<Vec<Cell>>,
    /// The emergency changes that the user must review, by their cause.
    pub reviews: BTreeMap<String, Vec<Arc<ChangeTicket>>>,
    /// The hand-overs that wait for the user, by the organisation that takes the workloads.
    pub hand_overs: BTreeMap<OrgName, Vec<Arc<Proposal>>>,
}

impl ToDo {
    pub async fn read(ui: &WebUi) -> Self {
        if ui.live.last_status().is_none_or(|last| is_excluded(&last.status)) {
            return Self::default();
        }

        let (waiting, mut all) = (Waiting::read(&ui.live).await, Self::default());
        all.add_proposals(ui, &waiting.proposals);
        all.add_blocked(ui);

        let kinds = [
            (t!("page-exclusion"), "/directives", &waiting.exclusions),
            (t!("status-admission"), "/admissions", &waiting.sites),
            (t!("status-exception"), "/exceptions", &waiting.exceptions),
            (t!("status-evidence"), "/evidence", &waiting.evidence),
            (t!("status-task"), "/tasks", &waiting.tasks),
        ];
        for (what, page, waits) in kinds {
            for one in waits {
                all.add(
                    one.mine,
                    Cell::link(what.as_str(), path(page, &one.name)),
                    one.text.clone(),
                    &one.since,
                );
            }
        }

        let provides = Me::of(ui).has(UserRole::CloudServiceAnbieter);
        for (_, one) in &waiting.orders {
            all.add(
                provides,
                Cell::link(t!("kind-orders"), path("/orders", &one.name)),
                heading(&one.text),
                &one.since,
            );
        }

        if let Some(one) = &waiting.order_key {
            let link = Cell::link(t!("kind-organisation-keys"), "/orders#key");
            all.add(Me::of(ui).has(UserRole::Administrator), link, heading(&one.text), "-");
        }
        if let Some(text) = ui.live.formats().as_ref().and_then(upgrade::waits) {
            all.add(
                decides(ui),
                Cell::link(t!("status-upgrade"), "/coordinators#upgrade"),
                text,
                "-",
            );
        }

        all.add_reviews(ui);
        Self { waiting, ..all }
    }

    fn add(&mut self, is_mine: bool, what: Cell, text: String, since: &str) {
        let rows = if is_mine { &mut self.mine } else { &mut self.others };
        rows.push(vec![what, text.into(), local_of(since).into()]);
    }

    fn add_proposals(&mut self, ui: &WebUi, proposals: &[Waits]) {
        let mut hand_overs = BTreeMap::<(bool, OrgName), Vec<_>>::new();
        for one in proposals {
            if let Some(proposal) = ui.live.one_typed::<Proposal>(Kind::Proposal, &one.name)
                && let Action::HandOverWorkload { organisation, .. } = &proposal.action
            {
                hand_overs
                    .entry((one.mine, organisation.clone()))
                    .or_default()
                    .push((one, proposal));
                continue;
            }
            let what = if one.urgent {
                Cell::marked(Tone::Bad, t!("page-exclusion"))
            } else {
                t!("status-proposal").into()
            };
            self.add(
                one.mine,
                what.to(path("/proposals", &one.name)),
                one.text.clone(),
                &one.since,
            );
        }

        for ((is_mine, organisation), all) in hand_overs {
            let (first, count) = (all[0].0, all.len());
            let to = if is_mine {
                "/todo#hand-overs".to_owned()
            } else {
                path("/proposals", &first.name)
            };
            let text =
                t!("page-hand-over-count", count = count, organisation = organisation.as_str());
            self.add(is_mine, Cell::link(t!("page-hand-over"), to), text, &first.since);
            if is_mine {
                self.hand_overs
                    .insert(organisation, all.into_iter().map(|(_, proposal)| proposal).collect());
            }
        }
    }

    /// Adds the workloads that wait for a person. Each entry leads to the first of them, or to the
    /// decision for all of a lost site.
    fn add_blocked(&mut self, ui: &WebUi) {
        const NAMED: usize = 5;
        for ((need, is_mine), workloads) in blocked::needs(ui, &Me::of(ui), &silences(ui)) {
            let (first, count) = (workloads[0].as_str(), workloads.len());
            let names =
                listed(workloads.iter().take(NAMED)) + if count > NAMED { ", …" } else { "" };

            let together = match &need {
                Need::Decision(Some(site)) if is_mine && count > 1 => {
                    Some(path("/sites", site.as_str()) + "/failover")
                }
                _ => None,
            };
            let (what, page, text) = match need {
                Need::Decision(_) => (
                    Cell::marked(Tone::Bad, t!("page-need-decision")),
                    if is_mine { "/move?how=failover" } else { "" },
                    t!("page-need-decision-text", count = count),
                ),
                Need::Confirmation(cluster) => (
                    Cell::marked(Tone::Bad, t!("page-need-confirmation")),
                    "#runs",
                    t!("page-need-confirmation-text", count = count, cluster = cluster.as_str()),
                ),
                Need::Move(cluster) => (
                    t!("page-need-move").into(),
                    "/move?how=relocate",
                    t!("page-need-move-text", count = count, cluster = cluster.as_str()),
                ),
            };

            let placement = ui.live.one(Kind::Placement, first);
            let since = placement.as_ref().map_or("-", |one| &one.metadata.changed);
            self.add(
                is_mine,
                what.to(together.unwrap_or_else(|| path("/workloads", first) + page)),
                format!("{text}: {names}"),
                since,
            );
        }
    }

    fn add_reviews(&mut self, ui: &WebUi) {
        let me = Me::of(ui);
        let Some(own) = me.runs_workloads_of() else { return };

        let mut by_cause: BTreeMap<String, Vec<Arc<ChangeTicket>>> = BTreeMap::new();
        for change in ui.live.typed::<ChangeTicket>(Kind::Change) {
            if change.kind == ChangeKind::Emergency && !change.closed && change.organisation == *own
            {
                // One review covers a verdict, also if the description adds a workload's freeze.
                let cause = match change.description.split_once(',') {
                    Some((first, _)) if verdict_of(first).is_some() => first,
                    _ => &change.description,
                };
                by_cause.entry(cause.to_owned()).or_default().push(change);
            }
        }

        for (description, changes) in &by_cause {
            let first = ui.live.one(Kind::Change, changes[0].name.as_str());
            let text = t!(
                "page-reviews-count",
                count = changes.len(),
                cause = reviews::cause(ui, description)
            );
            let since = first.as_ref().map_or("-", |first| &first.metadata.created);
            self.add(true, Cell::link(t!("page-reviews"), "/todo#reviews"), text, since);
        }
        self.reviews = by_cause;
    }

    /// Lists what waits for the user, then what waits for others.
    pub fn sections(&self) -> Vec<Section> {
        let list = |id, caption: String, rows: &[Vec<Cell>]| {
            let head = vec![t!("page-what"), t!("page-state"), t!("column-since")];
            let table = Table {
                caption: caption.clone(),
                head,
                rows: rows.to_vec(),
                empty: t!("page-nothing-waits"),
            };
            section(id, caption, vec![Block::Table(table)])
        };
        let others = (!self.others.is_empty())
            .then(|| list("waiting-others", t!("page-waiting-others"), &self.others));
        [list("waiting", t!("page-waiting-me"), &self.mine)].into_iter().chain(others).collect()
    }
}
