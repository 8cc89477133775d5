//! The form of a workload's document. The planner decides whether it fits anywhere.

use verbund_lease::LeaseSettings;
use verbund_model::phrase::{self};
use verbund_model::resource::{
    EvidenceKind, FenceLevel, Mode, Requirements, Site, Timings, WorkloadSpec,
};
use verbund_model::{Refusal, WorkloadName};

use super::data_form::check_data;
use super::form;
use super::maintenance::check_maintenance;
use super::manifest::Allowed;
use crate::command_context::{invalid, within};
use crate::limits::{MAX_COPIES, MAX_LIST, MAX_STOP_BUDGET, WorkloadLimits};
use crate::state::State;

impl State {
    /// Checks a workload's document, but not where it could run. Fails with the path of the first
    /// invalid field.
    pub(crate) fn check_workload(
        &self,
        name: &WorkloadName,
        spec: &WorkloadSpec,
    ) -> Result<(), Refusal> {
        let limits = self.limits();
        self.check_requirements(&spec.requirements)?;
        check_maintenance("spec.maintenance", &spec.maintenance)?;
        form::number("spec.stopBudget", spec.stop_budget.into(), 1, MAX_STOP_BUDGET.into())?;

        match &spec.mode {
            Mode::Parallel { copies } => {
                form::number("spec.mode.parallel.copies", (*copies).into(), 1, MAX_COPIES.into())?;
            }
            Mode::Exclusive { fence: FenceLevel::Guard } => {
                check_guard_budget(spec.stop_budget, &self.timings().value.timings)?;
            }
            Mode::Exclusive { .. } => {}
        }

        within(
            || phrase::number_of("spec.secrets and spec.sealedManifests"),
            spec.sealed().count() as u64,
            limits.secrets,
        )?;
        if let Some(both) = spec.sealed_manifests.intersection(&spec.secrets).next() {
            return Err(invalid("spec.sealedManifests", phrase::sealed_twice(both)));
        }

        if !self.check_declared(spec)? {
            check_manifests(name, spec, limits)?;
        }

        check_data(spec, self.format())?;
        self.check_used_secrets(name, spec)
    }

    fn check_requirements(&self, wanted: &Requirements) -> Result<(), Refusal> {
        let at = |field: &str| format!("spec.requirements.{field}");
        if wanted.evidence.contains(&EvidenceKind::Document) {
            let [found, allowed] =
                [EvidenceKind::Document, EvidenceKind::DvsSite].map(EvidenceKind::as_str);
            return Err(invalid(&at("evidence"), phrase::allowed_is(found, allowed)));
        }
        form::kinds(&at("kinds"), &wanted.kinds, self.limits().kinds)?;
        form::classes(&at("storageClasses"), &wanted.storage_classes)?;
        form::classes(&at("ingressClasses"), &wanted.ingress_classes)?;
        form::amounts(&at("amounts"), &wanted.amounts)?;
        form::labels(&at("labels"), &wanted.labels)?;
        form::versions(wanted.kubernetes_min, wanted.kubernetes_max)?;
        within(|| phrase::number_of(at("sites")), wanted.sites.len() as u64, MAX_LIST)?;
        for (number, site) in wanted.sites.iter().enumerate() {
            if self.find::<Site>(site).is_none() {
                return Err(invalid(&at(&format!("sites[{number}]")), phrase::no_site(site)));
            }
        }
        Ok(())
    }
}

pub(super) fn check_manifests(
    name: &WorkloadName,
    spec: &WorkloadSpec,
    limits: WorkloadLimits,
) -> Result<(), Refusal> {
    within(|| phrase::number_of("spec.manifests"), spec.manifests.len() as u64, limits.manifests)?;
    let guarded = matches!(spec.mode, Mode::Exclusive { fence: FenceLevel::Guard });
    let allowed = Allowed { workload: name, secrets: &spec.secrets, guarded, kinds: limits.kinds };
    for (at, document) in spec.manifests.iter().enumerate() {
        allowed.check(&format!("spec.manifests[{at}]"), document)?;
    }

    Ok(())
}

/// The guard ends the program one stop budget before the lease ends, and renewing the lease needs
/// time as well. Fails if the lease is too short for both (lease.md, Numbers).
fn check_guard_budget(stop_budget: u32, timings: &Timings) -> Result<(), Refusal> {
    let settings = LeaseSettings { stop_budget: 0, ..LeaseSettings::default() };
    let most = u64::from(timings.lease).saturating_sub(settings.used() + 1);
    if u64::from(stop_budget) <= most {
        return Ok(());
    }
    Err(invalid("spec.stopBudget", phrase::budget_too_long(stop_budget, most, timings.lease)))
}
