//! Windows and freezes: when running copies may be moved as planned.

use verbund_model::local::TimeOfDay;
use verbund_model::phrase::{self};
use verbund_model::resource::{
    Closed, CopyRole, Maintenance, MaintenanceOf, Millis, Organisation, Placement, Site, Workload,
    next_open,
};
use verbund_model::{Accepted, ClusterName, OrgName, Refusal, SiteName};

use super::form;
use crate::command_context::{CommandContext, Decision, invalid, within};
use crate::limits::{MAX_FREEZES, MAX_WINDOWS};
use crate::reason::FreezeReason;
use crate::state::State;

impl CommandContext<'_> {
    pub(crate) fn set_site_maintenance(
        &mut self,
        name: &SiteName,
        maintenance: &Maintenance,
    ) -> Decision {
        let found = self.existing::<Site>(name)?;
        check_maintenance("maintenance", maintenance)?;
        if found.value.maintenance == *maintenance {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let changed = Site { maintenance: maintenance.clone(), ..found.value.clone() };
        self.put(changed);
        Ok(self.changed())
    }

    pub(crate) fn set_organisation_maintenance(
        &mut self,
        name: &OrgName,
        maintenance: &Maintenance,
    ) -> Decision {
        let found = self.existing::<Organisation>(name)?;
        check_maintenance("maintenance", maintenance)?;
        if found.value.maintenance == *maintenance {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let changed = Organisation { maintenance: maintenance.clone(), ..found.value.clone() };
        self.put(changed);
        Ok(self.changed())
    }
}

/// Checks windows and freezes. Fails with the path of the first invalid field.
pub(super) fn check_maintenance(field: &str, maintenance: &Maintenance) -> Result<(), Refusal> {
    within(
        || phrase::number_of(format!("{field}.windows")),
        maintenance.windows.len() as u64,
        MAX_WINDOWS,
    )?;
    for (at, window) in maintenance.windows.iter().enumerate() {
        let at = format!("{field}.windows[{at}]");
        if window.days.is_empty() {
            return Err(invalid(&format!("{at}.days"), phrase::at_least_one_day()));
        }
        if window.from == TimeOfDay::END || window.from == window.to {
            return Err(invalid(&format!("{at}.from"), phrase::bad_window(window.from, window.to)));
        }
    }

    within(
        || phrase::number_of(format!("{field}.freezes")),
        maintenance.freezes.len() as u64,
        MAX_FREEZES,
    )?;
    for (at, freeze) in maintenance.freezes.iter().enumerate() {
        let at = format!("{field}.freezes[{at}]");
        if freeze.to < freeze.from {
            return Err(invalid(&format!("{at}.to"), phrase::allowed_from(freeze.to, freeze.from)));
        }
        form::text(&format!("{at}.reason"), &freeze.reason, true)?;
    }

    Ok(())
}

impl State {
    /// Returns the windows and freezes that apply when a workload leaves or enters these clusters.
    fn maintenance_of<'a>(
        &'a self,
        workload: &'a Workload,
        clusters: impl IntoIterator<Item = &'a ClusterName>,
    ) -> Vec<(MaintenanceOf, &'a Maintenance)> {
        let mut all =
            vec![(MaintenanceOf::Workload(workload.name.clone()), &workload.spec.maintenance)];
        let organisation = self.organisation(&workload.organisation);
        all.extend(organisation.map(|found| {
            (MaintenanceOf::Organisation(workload.organisation.clone()), &found.value.maintenance)
        }));
        let mut sites: Vec<&SiteName> = clusters
            .into_iter()
            .filter_map(|cluster| Some(&self.cluster(cluster)?.value.site))
            .collect();
        sites.sort();
        sites.dedup();
        let found = sites.into_iter().filter_map(|site| self.site(site));
        all.extend(
            found.map(|site| {
                (MaintenanceOf::Site(site.value.name.clone()), &site.value.maintenance)
            }),
        );
        all
    }

    /// Returns the refusal of a planned move between these clusters, if it may not happen now.
    fn not_now<'a>(
        &'a self,
        workload: &'a Workload,
        clusters: impl IntoIterator<Item = &'a ClusterName>,
        now: Millis,
    ) -> Option<Refusal> {
        let all = self.maintenance_of(workload, clusters);
        let (by, closed) =
            all.iter().find_map(|(of, one)| one.closed(now).map(|closed| (of, closed)))?;
        let freeze = match closed {
            Closed::Frozen(freeze) => Some(freeze.reason.clone()),
            Closed::Outside => None,
        };
        let every: Vec<&Maintenance> = all.iter().map(|(_, one)| *one).collect();
        let (workload, by, next) = (workload.name.clone(), by.clone(), next_open(&every, now));
        Some(Refusal::NotNow { workload, by, freeze, next })
    }

    /// Returns true if running copies must wait for a window before they move to a better place.
    pub(crate) fn is_held(&self, workload: &Workload, now: Millis) -> bool {
        let all = self.maintenance_of(workload, self.active_at(workload));
        all.iter().any(|(_, one)| one.closed(now).is_some())
    }

    /// Returns the freeze that applies to a workload.
    pub(crate) fn freeze_of(&self, workload: &Workload, now: Millis) -> Option<FreezeReason> {
        let all = self.maintenance_of(workload, self.active_at(workload));
        all.iter().find_map(|(of, one)| match one.closed(now)? {
            Closed::Frozen(freeze) => {
                Some(FreezeReason { of: of.clone(), reason: freeze.reason.clone() })
            }
            Closed::Outside => None,
        })
    }

    fn active_at<'a>(&'a self, workload: &Workload) -> impl Iterator<Item = &'a ClusterName> {
        let copies = self.placement(&workload.name).map_or(&[][..], |found| &found.value.copies);
        copies.iter().filter(|copy| copy.role == CopyRole::Active).map(|copy| &copy.cluster)
    }

    /// Returns true if any site is closed to planned moves.
    pub(crate) fn any_site_closed(&self, now: Millis) -> bool {
        self.sites().any(|site| site.value.maintenance.closed(now).is_some())
    }

    /// Returns the refusal of a placement that moves running copies, if they may not be moved now.
    /// Lost copies may be replaced at any time, and moves in progress finish.
    pub(crate) fn closed_to(
        &self,
        workload: &Workload,
        after: &Placement,
        now: Millis,
    ) -> Option<Refusal> {
        let before = &self.placement(&workload.name)?.value;
        let is_active = |placement: &Placement, cluster: &ClusterName| {
            placement
                .copies
                .iter()
                .any(|copy| copy.cluster == *cluster && copy.role == CopyRole::Active)
        };
        let active = before.copies.iter().filter(|copy| copy.role == CopyRole::Active);
        let alive: Vec<&ClusterName> =
            active.filter(|copy| self.serves(copy)).map(|copy| &copy.cluster).collect();
        let leaving = alive.iter().copied().filter(|cluster| !is_active(after, cluster));
        let leaving: Vec<&ClusterName> = leaving.collect();
        let coming = arriving(before, after);
        let replaced = !leaving.is_empty() && (!coming.is_empty() || after.waiting.is_some());
        let sent = !alive.is_empty() && after.target.is_some() && after.target != before.target;
        (replaced || sent)
            .then(|| self.not_now(workload, leaving.into_iter().chain(coming), now))?
    }

    /// Returns true if a plan brings a copy to a site that is closed to it.
    pub(crate) fn arrives_closed(
        &self,
        workload: &Workload,
        after: &Placement,
        now: Millis,
    ) -> bool {
        let Some(before) = self.placement(&workload.name) else { return false };
        self.not_now(workload, arriving(&before.value, after), now).is_some()
    }
}

/// Returns the clusters where a plan activates a copy, and its new target.
fn arriving<'a>(before: &Placement, after: &'a Placement) -> Vec<&'a ClusterName> {
    let was = |cluster: &ClusterName| {
        before.copies.iter().any(|copy| copy.cluster == *cluster && copy.role == CopyRole::Active)
    };
    let active =
        after.copies.iter().filter(|copy| copy.role == CopyRole::Active && !was(&copy.cluster));
    let target = after.target.iter().filter(|target| before.target.as_ref() != Some(target));
    active.map(|copy| &copy.cluster).chain(target).collect()
}
