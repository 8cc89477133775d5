//! A service in the catalogue, with the attributes of the Rahmenwerk (5.4).

use verbund_model::catalogue::{Approval, Category, LifeCycle, Offer, OrderTerms};
use verbund_operations::services::catalogue::facts::Facts;
use verbund_operations::services::order::request::allowed_values;
use verbund_texts::{day, listed, local_of, t};

use crate::{Table, numbers, terms};

#[must_use]
pub fn life_cycle(phase: LifeCycle) -> String {
    match phase {
        LifeCycle::Announced => t!("offer-announced"),
        LifeCycle::Orderable => t!("offer-orderable"),
        LifeCycle::NoNewOrders => t!("offer-no-new-orders"),
        LifeCycle::Ended => t!("offer-ended"),
    }
}

#[must_use]
pub fn category(category: Category) -> String {
    terms::name_or_word("category", category.as_str())
}

#[must_use]
pub fn periods(terms: OrderTerms) -> String {
    t!(
        "offer-periods",
        months = terms.minimum_months,
        notice = terms.notice_days,
        retention = terms.retention_days
    )
}

fn table(facts: impl IntoIterator<Item = (String, String)>) -> Table {
    let mut table = Table::plain();
    facts.into_iter().for_each(|(name, value)| table.fact(name, value.replace('\n', " ")));
    table
}

/// Returns what the provider says about the service.
#[must_use]
pub fn service(offer: &Offer, facts: &Facts) -> Table {
    let (promises, last) =
        (&offer.promises, offer.orderable_until.unwrap_or(offer.supported_until));
    let (from, until, supported) =
        (day(offer.orderable_from), day(last), day(offer.supported_until));

    table([
        (t!("page-category"), category(offer.category)),
        (t!("column-version"), format!("{} ({})", offer.version, life_cycle(facts.life_cycle))),
        (
            t!("offer-life-cycle"),
            t!("offer-dates", from = from, until = until, supported = supported),
        ),
        (t!("offer-earlier"), listed(&facts.earlier_versions)),
        (t!("offer-includes"), listed(&offer.includes)),
        (
            t!("offer-promises"),
            terms::described(
                promises.zone,
                promises.schutzbedarf,
                promises.confidentiality,
                promises.stage,
            ),
        ),
        (t!("offer-networks"), listed(&promises.networks)),
        (t!("offer-promised-evidence"), listed(&promises.evidence)),
        (t!("offer-protection"), listed(&offer.protection)),
        (t!("offer-depends"), listed(&offer.depends_on)),
        (t!("offer-licences"), listed(&offer.licences)),
        (t!("offer-export"), listed(&offer.export_formats)),
        (t!("offer-terms"), periods(offer.terms)),
        (t!("offer-documentation"), offer.documentation.clone()),
    ])
}

/// Returns the promised service level beside the measured one.
#[must_use]
pub fn service_level(offer: &Offer, facts: &Facts) -> Table {
    let level = &offer.service;

    table([
        (t!("offer-hours"), level.hours.clone()),
        (
            t!("offer-incidents"),
            t!(
                "offer-reaction",
                reaction = level.reaction_minutes,
                recovery = level.recovery_minutes
            ),
        ),
        (t!("offer-promised-availability"), numbers::percent(level.availability)),
        (
            of_orders(t!("offer-measured-availability"), facts),
            facts.measured_availability.map_or_else(|| t!("offer-unmeasured"), numbers::percent),
        ),
        (
            of_orders(t!("offer-last-drill"), facts),
            facts.last_drill.as_deref().map_or_else(|| t!("offer-no-drill"), local_of),
        ),
        (t!("offer-desk"), offer.support.desk.clone()),
        (t!("offer-changes"), offer.support.changes.clone()),
    ])
}

/// Returns who provides the service, and with whom.
#[must_use]
pub fn provider(offer: &Offer, facts: &Facts) -> Table {
    let provider = &facts.provider;
    let evidence = provider.evidence.iter().map(|one| {
        let (kind, until) = (one.kind.as_str(), local_of(&one.valid_until));
        t!(
            "offer-evidence-value",
            kind = kind,
            site = one.site.as_str(),
            issuer = one.issuer.as_str(),
            until = until
        )
    });

    table([
        (t!("page-provider"), format!("{} ({})", provider.display_name, provider.name)),
        (t!("column-contact"), listed(&provider.contact)),
        (
            t!("column-sites"),
            listed(provider.sites.iter().map(|(site, land)| format!("{site} ({land})"))),
        ),
        (t!("offer-evidence"), listed(evidence)),
        (t!("offer-references"), listed(&offer.references)),
        (t!("offer-subcontractors"), listed(&offer.subcontractors)),
        (of_orders(t!("offer-operators"), facts), listed(&facts.operators)),
    ])
}

/// Returns a row for each plan.
#[must_use]
pub fn plans(offer: &Offer) -> Table {
    let heading = [
        t!("column-plan"),
        t!("page-description"),
        t!("offer-prices"),
        t!("offer-parameters"),
        t!("offer-approval"),
    ];

    let mut table = Table::new(heading.into());
    for plan in &offer.plans {
        let parameters = plan
            .parameters
            .properties
            .iter()
            .map(|(name, one)| format!("{name} ({})", allowed_values(one)));
        let approval = if plan.approval == Approval::Manual {
            t!("offer-manual")
        } else {
            t!("offer-automatic")
        };
        table.row(vec![
            plan.name.to_string(),
            plan.summary.clone(),
            numbers::prices(&plan.prices),
            listed(parameters),
            approval,
        ]);
    }
    table
}

/// Returns the label of a fact that is computed from orders.
fn of_orders(label: String, facts: &Facts) -> String {
    if facts.own_orders_only { t!("offer-of-own-orders", label = label) } else { label }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_category_has_a_name() {
        for one in Category::ALL {
            assert!(
                verbund_texts::exists(&format!(
                    "category-{}",
                    one.as_str().to_lowercase().replace(' ', "-")
                )),
                "{one}"
            );
        }
    }
}
