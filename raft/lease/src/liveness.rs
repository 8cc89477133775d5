//! The failure detector: decides for one node which sites are reachable. Parallel workloads depend
//! on it, leases do not.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use verbund_model::{NodeId, SiteName};

use crate::Tick;

/// The least time that a site may be away for an announced restart before it counts as unreachable,
/// in milliseconds. A daemon can stop, start and replay its log in this time. Slower timings allow
/// more ([`verbund_model::resource::Timings::restart`]).
pub const RESTART: u64 = 10_000;

/// When a site becomes unreachable, and when it has returned. All times are in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct LivenessSettings {
    /// A site is unreachable after this time without a heartbeat.
    pub silence: u64,
    /// A lost site has returned once it has sent heartbeats without such a gap for this long.
    pub steady: u64,
    /// Each loss within `memory` of the previous one doubles the time to return, up to this limit.
    pub steady_max: u64,
    /// How long a loss is remembered after the site has returned.
    pub memory: u64,
    /// A failure detector that was not called for this long was itself paused, and starts over.
    pub stall: u64,
    /// The longest time to wait for a daemon that announced a restart.
    pub restart: u64,
}

impl Default for LivenessSettings {
    fn default() -> Self {
        Self {
            silence: 2_000,
            steady: 5_000,
            steady_max: 80_000,
            memory: 300_000,
            stall: 1_000,
            restart: RESTART,
        }
    }
}

/// One start of a daemon.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Start {
    pub node: NodeId,
    /// A number that differs between the starts of a node.
    pub number: u64,
}

/// The status of a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Standing {
    /// The site's heartbeats have arrived without a gap for long enough. Only this status ends a
    /// loss.
    Reachable,
    /// The site is not silent, but too few heartbeats prove that it runs. For example, this node
    /// has just started or was paused, the settings have changed, or the site's daemon restarts.
    Presumed {
        /// When it will be reachable, if there is no gap. `None` while no heartbeats arrive.
        until: Option<Tick>,
    },
    /// The site does not send heartbeats.
    Silent {
        /// The time of the last heartbeat.
        since: Tick,
    },
    /// The site sends heartbeats again, but has not yet done so for long enough.
    Returning {
        /// When it will have returned, if there is no other gap.
        until: Tick,
    },
}

/// The failure detector: reads heartbeats and decides which sites are unreachable.
///
/// A site is unreachable after `silence` without a heartbeat. It has returned once it has sent
/// heartbeats without a gap for `steady`. Repeated losses lengthen that time, so a flapping site
/// stays lost. After a pause of its own process, the failure detector reports no site as lost. Only
/// heartbeats that arrived count for a return: time alone never brings a site back.
///
/// A daemon may announce that it restarts. Its site then does not count as silent for at most
/// `restart`, by this node's clock. Each start may announce this once, and again only after the
/// daemon was back for `steady`. An announcement has no effect if the site is already lost.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Liveness {
    settings: LivenessSettings,
    looked: Tick,
    sites: BTreeMap<SiteName, Record>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Record {
    /// Silence counts from this time: the last heartbeat, or a later time before which this node
    /// may have missed some.
    heard: Tick,
    run: Option<Run>,
    lost: bool,
    /// The number of losses that are remembered, and when the site last returned.
    losses: u32,
    returned: Tick,
    away: Option<Away>,
    /// When the site may next announce a restart.
    may_leave: Tick,
}

/// An announced restart.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Away {
    start: Start,
    /// The site counts as lost if it is not back by then.
    until: Tick,
}

/// Heartbeats that arrived without a gap of `silence`, up to now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Run {
    first: Tick,
    last: Tick,
}

impl Liveness {
    /// Creates a failure detector that does not know any site yet.
    #[must_use]
    pub const fn new(settings: LivenessSettings, now: Tick) -> Self {
        Self { settings, looked: now, sites: BTreeMap::new() }
    }

    /// Records a heartbeat of `site`, received now.
    pub fn heard(&mut self, site: &SiteName, now: Tick) {
        self.look(now);
        self.sites.entry(site.clone()).or_insert(Record::new(now)).heard(now, &self.settings);
    }

    /// Records a heartbeat from one start of a daemon. A new start ends the wait for its announced
    /// restart.
    pub fn heard_from(&mut self, site: &SiteName, start: Start, now: Tick) {
        self.heard(site, now);
        let steady = self.settings.steady;
        if let Some(record) = self.sites.get_mut(site)
            && record
                .away
                .as_ref()
                .is_some_and(|away| away.start.node == start.node && away.start != start)
        {
            record.away = None;
            record.may_leave = now.saturating_add(steady);
        }
    }

    /// Records the last heartbeat of a daemon that stops, and announces to be back `within` this
    /// many milliseconds.
    pub fn restarts(&mut self, site: &SiteName, start: Start, within: u64, now: Tick) {
        self.heard_from(site, start, now);
        let most = self.settings.restart;
        if let Some(record) = self.sites.get_mut(site)
            && !record.lost
            && record.away.is_none()
            && now >= record.may_leave
        {
            record.away = Some(Away { start, until: now.saturating_add(within.min(most)) });
        }
    }

    /// Adds a site that should be reachable. The silence of a new site counts from now. Without
    /// this call, a site that never sent a heartbeat has no status.
    pub fn expect(&mut self, site: &SiteName, now: Tick) {
        self.sites.entry(site.clone()).or_insert(Record::new(now));
    }

    /// Like [`Self::expect`], for a site that has just been admitted. Its daemon has yet to start,
    /// so it gets as much time as for an announced restart.
    pub fn welcome(&mut self, site: &SiteName, now: Tick) {
        let ready = now.saturating_add(self.settings.restart.saturating_sub(self.settings.silence));
        self.expect(site, ready);
    }

    /// Returns true if this failure detector knows no site yet.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.sites.is_empty()
    }

    /// Changes the settings. Forgets losses, but neither heartbeats nor announced restarts.
    pub fn follow(&mut self, settings: LivenessSettings, now: Tick) {
        if settings != self.settings {
            // A gap under the old settings stays a gap.
            self.look(now);
            self.settings = settings;
            for record in self.sites.values_mut() {
                record.start_over(now);
                record.losses = 0;
            }
        }
    }

    /// Removes a site that is no longer expected.
    pub fn forget(&mut self, site: &SiteName) {
        self.sites.remove(site);
    }

    /// Updates all sites. Call this several times within `stall`, even if there are no heartbeats.
    /// A longer gap means that this process was paused.
    pub fn look(&mut self, now: Tick) {
        if now.saturating_sub(self.looked) > self.settings.stall {
            for record in self.sites.values_mut() {
                record.start_over(now);
            }
        }
        self.looked = self.looked.max(now);
        let settings = self.settings;
        for record in self.sites.values_mut() {
            record.update(now, &settings);
        }
    }

    /// Returns true if this node may sign now that `site` is unreachable. Always returns false for
    /// an unknown site, or if [`Liveness::look`] was not called recently.
    #[must_use]
    pub fn unreachable(&self, site: &SiteName, now: Tick) -> bool {
        matches!(
            self.standing(site, now),
            Some(Standing::Silent { .. } | Standing::Returning { .. })
        )
    }

    /// Returns the status of `site`. `None` if it is unknown, or if [`Liveness::look`] was not
    /// called recently.
    #[must_use]
    pub fn standing(&self, site: &SiteName, now: Tick) -> Option<Standing> {
        if now.saturating_sub(self.looked) > self.settings.stall {
            return None;
        }
        let mut record = self.sites.get(site)?.clone();
        record.update(now, &self.settings);
        let until =
            record.run.map(|run| run.first.saturating_add(record.time_to_return(&self.settings)));
        Some(match (record.lost, until) {
            (false, _) if record.is_steady(&self.settings) => Standing::Reachable,
            (false, until) => Standing::Presumed { until },
            (true, Some(until)) => Standing::Returning { until },
            (true, None) => Standing::Silent { since: record.heard },
        })
    }
}

impl Record {
    const fn new(now: Tick) -> Self {
        Self {
            heard: now,
            run: None,
            lost: false,
            losses: 0,
            returned: now,
            away: None,
            may_leave: 0,
        }
    }

    fn silent(&self, now: Tick, settings: &LivenessSettings) -> bool {
        let waited_for = self.away.as_ref().is_some_and(|away| now < away.until);
        now.saturating_sub(self.heard) >= settings.silence && !waited_for
    }

    /// Returns how long the site must send heartbeats without a gap before it has returned.
    fn time_to_return(&self, settings: &LivenessSettings) -> u64 {
        let repeated = if self.lost { self.losses.saturating_sub(1) } else { 0 };
        let doubled = settings.steady.saturating_mul(1 << repeated.min(32));
        doubled.min(settings.steady_max.max(settings.steady))
    }

    fn is_steady(&self, settings: &LivenessSettings) -> bool {
        self.run
            .is_some_and(|run| run.last.saturating_sub(run.first) >= self.time_to_return(settings))
    }

    fn update(&mut self, now: Tick, settings: &LivenessSettings) {
        if let Some(away) = self.away.take_if(|away| now >= away.until) {
            self.may_leave = away.until.saturating_add(settings.steady);
        }
        self.run = self.run.filter(|run| now.saturating_sub(run.last) < settings.silence);

        if !self.lost && self.silent(now, settings) {
            let forgotten = now.saturating_sub(self.returned) > settings.memory;
            self.losses = if forgotten { 1 } else { self.losses.saturating_add(1) };
            self.lost = true;
        }
    }

    fn heard(&mut self, now: Tick, settings: &LivenessSettings) {
        self.update(now, settings);
        self.heard = self.heard.max(now);
        let run = self.run.get_or_insert(Run { first: now, last: now });
        run.last = run.last.max(now);

        if self.lost && self.is_steady(settings) {
            self.lost = false;
            self.returned = now;
        }
    }

    /// Counts silence from now on, for example after a pause of this process, which may have missed
    /// heartbeats.
    fn start_over(&mut self, now: Tick) {
        self.heard = now;
        self.lost = false;
    }
}

#[cfg(test)]
mod tests;
