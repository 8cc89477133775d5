//! Notices about exclusions. Without them, the daemon of an excluded site would only show that no
//! other site answers.

use verbund_api::status::Notice;
use verbund_model::resource::{DirectiveAction, Millis};
use verbund_model::{OrgName, SiteName};
use verbund_node::{HeldDirective, NodeHandle};
use verbund_texts::t;

use crate::notice::notice;

/// How long an exclusion is reported, in milliseconds.
const RECENT: Millis = 7 * 24 * 60 * 60 * 1000;
const EXCLUDED: &str = "site-excluded";

/// Returns an alarm if a directive in force here excludes this site.
pub fn alarm(node: &NodeHandle, site: &SiteName) -> Option<Notice> {
    let held = directive(node, site)?;
    Some(excluded(site, held.directive.number, held.directive.order.reason(), held.heard))
}

/// Returns the exclusions of the last days, and where to find their reports. Coordinators who were
/// not the last to sign learn here that the exclusion is in force.
pub fn recent(node: &NodeHandle, now: Millis) -> Vec<Notice> {
    let is_new = |held: &HeldDirective| held.recorded && now.saturating_sub(held.heard) < RECENT;
    let told = |held: HeldDirective| {
        let (number, order) = (held.directive.number, held.directive.order);
        let whom = match &order {
            DirectiveAction::ExcludeSite { site, .. } => site.to_string(),
            DirectiveAction::ExcludeOrganisation { organisation, .. } => organisation.to_string(),
            DirectiveAction::Recover(_) | DirectiveAction::Repair { .. } => return None,
        };
        Some(notice("excluded-lately", held.heard, Some(format!("directive {number}")), || {
            t!("notice-excluded-lately", who = whom.as_str(), number = number)
        }))
    };
    node.directives().into_iter().filter(is_new).filter_map(told).collect()
}

/// Returns the directive in force here that excludes a site, by its name or with its organisation.
pub fn directive(node: &NodeHandle, site: &SiteName) -> Option<HeldDirective> {
    let state = node.read_stale().0;
    let organisation = state.site(site).map(|site| &site.value.organisation);
    node.directives().into_iter().find(|held| excludes(&held.directive.order, site, organisation))
}

fn excludes(order: &DirectiveAction, site: &SiteName, organisation: Option<&OrgName>) -> bool {
    let organisations = order.organisations();
    order.sites().iter().any(|out| out.site == *site)
        || organisation.is_some_and(|own| organisations.contains(own))
}

fn excluded(site: &SiteName, number: u64, reason: &str, since: Millis) -> Notice {
    notice(EXCLUDED, since, None, || {
        t!("alarm-excluded", site = site.as_str(), number = number, reason = reason)
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn exclusion_of_an_organisation_covers_its_sites() {
        let (nord, ost) = ("nord".parse::<SiteName>().unwrap(), "ost".parse::<SiteName>().unwrap());
        let (dataport, fitko) =
            ("dataport".parse::<OrgName>().unwrap(), "fitko".parse::<OrgName>().unwrap());
        let reason = "key copied".to_owned();
        let (nodes, keys) = (BTreeSet::new(), BTreeSet::new());
        let order = DirectiveAction::ExcludeSite { site: nord.clone(), nodes, keys, reason };
        assert!(
            excludes(&order, &nord, Some(&dataport)) && !excludes(&order, &ost, Some(&dataport))
        );
        let (below, sites, keys, reason) =
            (BTreeSet::new(), Vec::new(), BTreeSet::new(), "all of it".to_owned());
        let order = DirectiveAction::ExcludeOrganisation {
            organisation: dataport.clone(),
            below,
            sites,
            keys,
            reason,
        };
        assert!(excludes(&order, &ost, Some(&dataport)) && !excludes(&order, &ost, Some(&fitko)));
        let told = excluded(&nord, 3, "key copied", 5).message;
        assert!(
            told.de.contains("Standort nord")
                && told.de.contains("Anordnung 3")
                && told.de.contains("key copied")
                && told.en.contains("directive 3")
        );
    }
}
