//! The rules for the document of an offer.

use std::collections::{BTreeSet, VecDeque};

use verbund_model::catalogue::{Decimal, Offer, Parameter, ParameterType, Parameters, ServicePlan};
use verbund_model::phrase::{self, ToPhrase};
use verbund_model::resource::{CatalogueEntry, Schutzbedarf};
use verbund_model::{CatalogueName, Refusal};

use super::form;
use crate::command_context::{conflict, invalid, within};
use crate::limits::{MAX_DEPENDENCIES, MAX_LIST, MAX_PARAMETERS, MAX_PLANS, MAX_PRICES};
use crate::state::State;

/// Checks the rules that need nothing but the offer.
pub(super) fn check(offer: &Offer) -> Result<(), Refusal> {
    check_texts(offer)?;
    if offer.promises.schutzbedarf >= Schutzbedarf::Hoch && offer.protection.is_none() {
        return Err(invalid("document.protection", phrase::needs_protection()));
    }
    if offer.export_formats.is_empty() {
        return Err(invalid("document.exportFormats", phrase::needs_export_format()));
    }

    let last = offer.orderable_until.unwrap_or(offer.orderable_from);
    for (field, found, least) in [
        ("document.orderableUntil", last, offer.orderable_from),
        ("document.supportedUntil", offer.supported_until, last),
    ] {
        if found < least {
            return Err(invalid(field, phrase::date_too_early(found, least)));
        }
    }

    between("document.service.availability", offer.service.availability, 100)?;
    form::number("document.terms.minimumMonths", offer.terms.minimum_months.into(), 0, 120)?;
    form::number("document.terms.noticeDays", offer.terms.notice_days.into(), 0, 3_660)?;
    form::number("document.terms.retentionDays", offer.terms.retention_days.into(), 0, 3_660)?;

    within(|| phrase::number_of("document.plans"), offer.plans.len() as u64, MAX_PLANS)?;
    for (field, is_empty) in [
        ("document.plans", offer.plans.is_empty()),
        ("document.promises.networks", offer.promises.networks.is_empty()),
    ] {
        if is_empty {
            return Err(invalid(field, phrase::at_least_one()));
        }
    }
    unique("document.plans", offer.plans.iter().map(|plan| &plan.name))?;
    offer
        .plans
        .iter()
        .enumerate()
        .try_for_each(|(at, plan)| check_plan(&format!("document.plans[{at}]"), plan))
}

fn check_texts(offer: &Offer) -> Result<(), Refusal> {
    for (field, text) in [
        ("document.title", &offer.title),
        ("document.documentation", &offer.documentation),
        ("document.service.hours", &offer.service.hours),
        ("document.support.desk", &offer.support.desk),
    ] {
        form::line(field, text)?;
    }
    form::text("document.summary", &offer.summary, true)?;
    form::text("document.support.changes", &offer.support.changes, true)?;
    offer.protection.iter().try_for_each(|text| form::text("document.protection", text, true))?;
    // Pages link to it, so it must not be a script.
    if !["https://", "http://"].iter().any(|scheme| offer.documentation.starts_with(scheme)) {
        return Err(form::wrong(
            "document.documentation",
            &offer.documentation,
            phrase::web_address(),
        ));
    }

    for (field, all) in [
        ("document.references", &offer.references),
        ("document.includes", &offer.includes),
        ("document.subcontractors", &offer.subcontractors),
        ("document.licences", &offer.licences),
        ("document.exportFormats", &offer.export_formats),
    ] {
        within(|| phrase::number_of(field), all.len() as u64, MAX_LIST)?;
        all.iter().try_for_each(|text| form::line(field, text))?;
    }
    Ok(())
}

fn check_plan(field: &str, plan: &ServicePlan) -> Result<(), Refusal> {
    form::line(&format!("{field}.summary"), &plan.summary)?;
    let prices = format!("{field}.prices");
    within(|| phrase::number_of(&prices), plan.prices.len() as u64, MAX_PRICES)?;
    unique(&prices, plan.prices.iter().map(|price| &price.unit))?;
    for (at, price) in plan.prices.iter().enumerate() {
        between(&format!("{prices}[{at}].euros"), price.euros, 1_000_000_000)?;
    }
    check_parameters(&format!("{field}.parameters"), &plan.parameters)
}

fn check_parameters(field: &str, parameters: &Parameters) -> Result<(), Refusal> {
    within(|| phrase::number_of(field), parameters.properties.len() as u64, MAX_PARAMETERS)?;
    for (name, parameter) in &parameters.properties {
        let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b == b'-' || b == b'_';
        if !(1..=63).contains(&name.len()) || !name.bytes().all(is_allowed) {
            return Err(form::wrong(
                &format!("{field}.properties"),
                name,
                phrase::parameter_name(),
            ));
        }
        let field = format!("{field}.properties.{name}");
        parameter
            .title
            .iter()
            .chain(&parameter.description)
            .try_for_each(|text| form::line(&field, text))?;
        if contradicts_itself(parameter) {
            return Err(invalid(&field, phrase::parameter_contradicts()));
        }
    }
    match parameters.required.iter().find(|name| !parameters.properties.contains_key(*name)) {
        Some(name) => Err(invalid(
            &format!("{field}.required"),
            phrase::parameter_undefined(form::shown(name)),
        )),
        None => Ok(()),
    }
}

fn contradicts_itself(parameter: &Parameter) -> bool {
    let Parameter { kind, minimum, maximum, min_length, max_length, .. } = *parameter;
    (kind != ParameterType::Integer && minimum.or(maximum).is_some())
        || (kind != ParameterType::String && min_length.or(max_length).is_some())
        || (maximum.is_some() && minimum > maximum)
        || (max_length.is_some() && min_length > max_length)
        || !parameter.choices.iter().chain(&parameter.default).all(|value| parameter.allows(value))
}

/// Fails unless a number is from 0 to `most`.
pub(super) fn between(field: &str, found: Decimal, most: i32) -> Result<(), Refusal> {
    if (Decimal::ZERO..=Decimal::whole(most)).contains(&found) {
        return Ok(());
    }
    Err(invalid(field, phrase::allowed_range(found, 0_u32, most)))
}

fn unique<T: Ord + ToPhrase + Copy>(
    field: &str,
    mut names: impl Iterator<Item = T>,
) -> Result<(), Refusal> {
    let mut seen = BTreeSet::new();
    names
        .find(|name| !seen.insert(*name))
        .map_or(Ok(()), |name| Err(invalid(field, phrase::listed_twice(name))))
}

impl State {
    /// Checks the workload and the entries that an offer names.
    pub(super) fn check_relations(
        &self,
        entry: &CatalogueEntry,
        offer: &Offer,
    ) -> Result<(), Refusal> {
        if let Some(name) = &offer.workload {
            let workload = self.living(name)?;
            if workload.organisation != entry.organisation {
                return Err(conflict(self.foreign_workload(name, &workload.organisation)));
            }
            super::order::check_promises(&entry.name, offer, workload)?;
        }

        const FIELD: &str = "document.dependsOn";
        let below = |chain: &str, of: &Offer| -> Vec<(CatalogueName, String)> {
            of.depends_on.iter().map(|name| (name.clone(), format!("{chain} → {name}"))).collect()
        };
        let (mut open, mut seen) =
            (VecDeque::from(below(entry.name.as_str(), offer)), BTreeSet::new());

        while let Some((name, chain)) = open.pop_front() {
            if name == entry.name {
                return Err(invalid(FIELD, phrase::dependency_circular(chain)));
            }
            if !seen.insert(name.clone()) {
                continue;
            }
            within(|| phrase::number_of(FIELD), seen.len() as u64, MAX_DEPENDENCIES)?;
            let (_, needed) = self
                .offered(&name)
                .ok_or_else(|| invalid(FIELD, phrase::dependency_unknown(&chain)))?;
            if let Some(network) =
                offer.promises.networks.difference(&needed.promises.networks).next()
            {
                return Err(invalid(FIELD, phrase::dependency_hidden(chain, network.as_str())));
            }
            open.extend(below(&chain, &needed));
        }
        Ok(())
    }
}
