//! Alerts about the user's workloads, and replies to a customer's incidents.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use verbund_client::failure::Failure;
use verbund_model::catalogue::{Order, OrderAct};
use verbund_model::resource::{Incident, Millis, UserRole};
use verbund_model::view::Kind;
use verbund_operations::cache::lists::Lists as _;
use verbund_operations::services::order::history;
use verbund_operations::workloads::alerts::{self, Alerts};
use verbund_texts::t;

use crate::html::{Block, Cell, Tone};
use crate::parts::path;
use crate::parts::shop::Shop;

/// The number of lines in a message.
pub const SHOWN: usize = 12;
/// How long the page waits for the history of an order.
const TIMEOUT: Duration = Duration::from_secs(2);

/// Returns the alerts of the user's organisation.
pub fn alerts(shop: &Shop<'_>) -> Arc<Alerts> {
    let own = shop.me.organisation.as_ref();
    own.map(|own| Alerts::of(&shop.ui.live, own)).unwrap_or_default()
}

/// Replaces the lines that are too many with a link to the whole list.
pub fn first(mut lines: Vec<Cell>, list: &str) -> Vec<Cell> {
    if let more @ 1.. = lines.len().saturating_sub(SHOWN) {
        lines.splice(SHOWN.., [Cell::link(t!("page-more", count = more), list)]);
    }
    lines
}

pub fn message(title: String, lines: Vec<Cell>, list: &str) -> Option<Block> {
    let lines = first(lines, list);
    (!lines.is_empty()).then_some(Block::Alert { tone: Tone::Warning, title, lines })
}

/// Returns the alerts about the workloads that the user runs, the most urgent first.
pub fn of_workloads(shop: &Shop<'_>) -> Option<Block> {
    if !shop.me.has(UserRole::Softwarebetreiber) {
        return None;
    }

    let all = alerts(shop);
    let shown = all.workloads.iter().filter(|(name, _)| shop.workload(name.as_str()).is_some());
    let mut all: Vec<_> =
        shown.flat_map(|(name, alerts)| alerts.iter().map(move |alert| (alert, name))).collect();
    // The overview has the federation's status, which names every outage.
    all.retain(|(alert, _)| shop.me.is_only_customer() || !alert.event.is_outage());
    all.sort_by_key(|(alert, _)| alert.event);

    let lines = all.into_iter().map(|(alert, name)| {
        let (text, _) = alerts::for_operator(name, alert);
        Cell::link(format!("{name}: {text}"), path("/workloads", name.as_str()))
    });
    message(t!("alerts-of-workloads"), lines.collect(), "/workloads")
}

/// Returns the time of the provider's newest reply to an open incident of an order, unless the
/// customer has answered it.
pub async fn reply(shop: &Shop<'_>, order: &Order) -> Result<Option<Millis>, Failure> {
    let live = &shop.ui.live;
    let incidents = live.typed::<Incident>(Kind::Incident);
    let open = incidents.iter().filter(|one| !one.resolved && one.workload == order.name);
    // Each message gives its incident a new version.
    let versions: BTreeMap<_, _> = open
        .filter_map(|one| Some((&one.name, live.version(Kind::Incident, one.name.as_str())?.0)))
        .collect();

    let read = async {
        let late = |_| Failure::new(t!("client-deadline", seconds = TIMEOUT.as_secs()));
        let read = tokio::time::timeout(TIMEOUT, history::read(&shop.ui.client, &order.name));
        let steps = read.await.map_err(late)??;

        let replied = versions.keys().filter_map(|incident| {
            let mut newest_first = steps.iter().rev();
            let last = newest_first
                .find(|step| step.message.as_ref().is_some_and(|one| one.incident == **incident))?;
            (last.act == OrderAct::Replied).then_some(last.at)
        });
        Ok::<_, Failure>(replied.max())
    };
    Ok(*live.remembered(format!("replies to {versions:?}"), &[], read).await?)
}
