//! Announced absences of nodes. The leader leaves a site alone while all its nodes are away.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{
    KeyOwner, Millis, Node, NodeAbsence, NodeStanding, Standing, UserRole,
};
use verbund_model::{NodeId, Refusal, SiteName};

use crate::authority::{self, Needed, Scope, site_of};
use crate::command_context::{CommandContext, conflict, invalid};
use crate::limits::{AWAY_PAUSE, MAX_ABSENCES, MAX_AWAY};
use crate::object::label;
use crate::state::State;
use crate::table::Row;
use crate::written::Written;

/// The time that a site's latest absences cover together. It outlasts them, so that absences cannot
/// be chained, not even with other nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct AwayPeriod {
    began: Millis,
    /// When the last of them ends, or has ended.
    until: Millis,
}

impl Row for AwayPeriod {
    const TAG: u8 = 70;
    type Key = SiteName;
}

impl Written for NodeAbsence {
    const MAX_COUNT: u64 = MAX_ABSENCES;

    fn writer<'a>(&'a self, state: &'a State) -> Needed<'a> {
        let scope =
            state.node(&self.node).map_or(Scope::Nothing, |node| site_of(state, &node.value.site));
        Needed::Role(UserRole::Plattformbetreiber, scope)
    }

    /// The site's operator or a node, see [`Self::check_deletion`].
    fn deleter<'a>(&'a self, _: &'a State) -> Needed<'a> {
        Needed::Member
    }

    fn check(&self, _before: Option<&Self>, context: &CommandContext<'_>) -> Result<(), Refusal> {
        let (state, now) = (&*context.state, context.now);
        let node = &context.existing::<Node>(&self.node)?.value;
        if node.standing == NodeStanding::Removed {
            return Err(conflict(phrase::does_not_return(label::<Node>(&self.node))));
        }
        let site = &context.active_site(&node.site)?.name;
        if state.is_lost(site) {
            return Err(conflict(phrase::away_while_lost(site)));
        }

        if self.until <= now {
            return Err(invalid(
                "until",
                phrase::allowed_after(Phrase::Time(self.until), Phrase::Time(now)),
            ));
        }
        let period = state.away_period(site, now);
        let latest = period.began.saturating_add(MAX_AWAY);
        if latest <= now {
            let next = period.until.saturating_add(AWAY_PAUSE);
            return Err(conflict(phrase::away_too_soon(site, Phrase::Time(next))));
        }
        if latest < self.until {
            return Err(conflict(phrase::away_too_long(site, Phrase::Time(latest))));
        }

        if !self.accept_quorum_loss && state.is_needed_for_quorum(self.node, now) {
            return Err(conflict(phrase::away_ends_quorum(self.node)));
        }
        Ok(())
    }

    /// The leader ends an absence when the node has returned. It needs no proof for that: the site
    /// is then lost only by a verdict, like any other.
    fn check_deletion(&self, context: &CommandContext<'_>) -> Result<(), Refusal> {
        let author = context.author;
        if matches!(author.owner, KeyOwner::Node { .. }) {
            return Ok(());
        }
        authority::may(
            context.state,
            self.writer(context.state),
            &author.key,
            &author.owner,
            context.now,
        )
    }

    fn follow(before: Option<&Self>, after: Option<&Self>, context: &mut CommandContext<'_>) {
        let (state, now) = (&*context.state, context.now);
        let site_of =
            |absence: &Self| state.node(&absence.node).map(|node| node.value.site.clone());
        let Some(site) = after.or(before).and_then(site_of) else { return };

        // Only an announcement begins a period, however late an old absence is deleted.
        let stored = state.tables.away_periods.get(&site).copied();
        let Some(period) = after.map_or(stored, |_| Some(state.away_period(&site, now))) else {
            return;
        };
        let of_site = state.absences().filter(|held| site_of(&held.value).as_ref() == Some(&site));
        let until = of_site.map(|held| held.value.until).fold(period.until.min(now), Millis::max);
        context.state.tables.away_periods.put(site, AwayPeriod { until, ..period });
    }
}

impl State {
    /// Returns true if all nodes of a site are away at `now`, as announced. A site that is lost,
    /// suspended or no longer a member is never away.
    #[must_use]
    pub fn is_away(&self, site: &SiteName, now: Millis) -> bool {
        let Some(found) = self.site(site).map(|held| &held.value) else { return false };
        let organisation = self.organisation(&found.organisation).map(|held| held.value.standing);
        if found.standing != Standing::Active
            || organisation == Some(Standing::Suspended)
            || self.is_lost(site)
        {
            return false;
        }

        let mut nodes = self.active_nodes().filter(|(node, _)| node.value.site == *site).peekable();
        nodes.peek().is_some() && nodes.all(|(node, _)| self.is_node_away(node.value.id, now))
    }

    /// Returns true during a node's announced absence.
    #[must_use]
    pub fn is_node_away(&self, node: NodeId, now: Millis) -> bool {
        self.absence(&node).is_some_and(|held| now < held.value.until)
    }

    /// Returns the period to which an absence belongs that is announced at `now`.
    fn away_period(&self, site: &SiteName, now: Millis) -> AwayPeriod {
        let last = self.tables.away_periods.get(site).copied();
        last.filter(|last| now < last.until.saturating_add(AWAY_PAUSE))
            .unwrap_or(AwayPeriod { began: now, until: now })
    }

    /// Returns true if a node votes, and the other voters that are neither lost nor away are not a
    /// majority.
    fn is_needed_for_quorum(&self, node: NodeId, now: Millis) -> bool {
        let stays = |other: &&NodeId| {
            let is_present =
                self.active_node(other).is_some_and(|(_, site)| !self.is_lost(&site.value.name));
            **other != node && is_present && !self.is_node_away(**other, now)
        };
        let needs = |set: &BTreeSet<NodeId>| {
            set.contains(&node) && set.iter().filter(stays).count() * 2 <= set.len()
        };
        self.membership().0.configs.iter().any(needs)
    }
}
