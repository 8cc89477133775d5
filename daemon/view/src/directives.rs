//! Describes directives for people who sign or read them.

use std::collections::BTreeSet;

use verbund_api::port::DirectiveView;
use verbund_errors::phrase;
use verbund_identity::Directive;
use verbund_machine::planner::Protection;
use verbund_machine::{Impact, Moved, Quorum};
use verbund_model::phrase::ToPhrase as _;
use verbund_model::resource::{Absence, AbsentNode, Postgres, Recovery, SignedDirective, Waiting};
use verbund_model::{OrgName, SiteName, UserId};
use verbund_operations::members::checklist::{self, Checklist, What};
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive::act;
use verbund_operations::members::exclusion::{Customers, Unchanged};
use verbund_operations::members::fingerprint::of_anchors;
use verbund_operations::members::repair::to_check;
use verbund_operations::workloads::placing;
use verbund_texts::{groups, listed, local, t};

use crate::Table;

/// Returns everything about a directive that matters, and who has signed it.
pub fn directive(
    directive: &Directive,
    signed: &SignedDirective,
    names: &CoordinatorNames,
) -> String {
    facts(directive, signed, names).render()
}

/// Returns the same as a table.
pub fn facts(directive: &Directive, signed: &SignedDirective, names: &CoordinatorNames) -> Table {
    let mut table = Table::plain();
    let mut row = |name: String, text: String| table.fact(name, text);

    row(t!("column-action"), act(&directive.order));
    row(t!("column-reason"), directive.order.reason().to_owned());
    row(t!("column-federation"), directive.federation.0.short());
    row(t!("column-number"), directive.number.to_string());
    row(t!("column-predecessor"), directive.predecessor.short());
    row(
        t!("column-coordinators"),
        t!("directive-set", version = directive.coordinator_set_version),
    );
    row(t!("column-prepared"), local(directive.issued));

    if let Some(repair) = directive.order.repair() {
        row(t!("repair-check"), to_check(repair));
        for root in repair.roots() {
            for pin in of_anchors(std::slice::from_ref(&root.certificate)).unwrap_or_default() {
                row(t!("column-pin"), format!("{}: {}", root.site, groups(&pin.hash.to_string())));
            }
        }
    } else if directive.accept_quorum_loss {
        row(t!("column-quorum"), t!("directive-accepts"));
    } else {
        row(t!("column-quorum"), t!("directive-accepts-not"));
    }

    if let Some(recovery) = directive.order.recovery() {
        recovers(recovery, directive.generation, &mut row);
    }
    for site in directive.order.sites() {
        let nodes: Vec<String> = site.nodes.iter().map(ToString::to_string).collect();
        let text = t!(
            "directive-site",
            site = site.site.to_string(),
            nodes = nodes.join(", "),
            keys = site.keys.len()
        );
        row(t!("column-site"), text);
    }

    let organisations: Vec<String> =
        directive.order.organisations().iter().map(ToString::to_string).collect();
    if !organisations.is_empty() {
        row(t!("column-organisation"), organisations.join(", "));
        row(t!("column-keys"), t!("directive-keys", count = directive.order.keys().len()));
    }

    for signature in &signed.signatures {
        let key = groups(&signature.key.0.to_string());
        let named = names.get(&signature.key).map(|named| named.display_name.as_str());
        row(
            t!("column-signature"),
            named.map_or_else(|| key.clone(), |name| format!("{name}: {key}")),
        );
    }

    row(t!("column-hash"), groups(&Directive::hash_of(signed).to_string()));
    table
}

/// Adds the basis of a recovery, so that those who sign it see what may be lost.
fn recovers(recovery: &Recovery, generation: u32, row: &mut dyn FnMut(String, String)) {
    row(
        t!("column-generation"),
        t!("recover-generation", from = generation, to = generation.saturating_add(1)),
    );

    let Some(survivor) = recovery.survivors_end() else { return };
    for signed in &recovery.ends {
        let end = &signed.end;
        let label =
            if end.node == survivor.node { t!("column-survivor") } else { t!("column-answered") };
        let (site, node) = (end.site.to_string(), end.node.to_string());
        row(label, t!("recover-end", site = site, node = node, index = end.index, term = end.term));
    }

    for one in &recovery.absent {
        row(t!("column-absent"), absent(one, survivor.index));
    }
    if recovery.absent.iter().any(|one| one.absence == Absence::ForkRiskAccepted) {
        row(t!("column-recovery-risk"), t!("recover-risk"));
    }
}

/// Describes a node that did not answer, and what is lost with it as far as that is known.
pub fn absent(absent: &AbsentNode, last: u64) -> String {
    let why = match absent.absence {
        Absence::Destroyed => t!("recover-destroyed"),
        Absence::ForkRiskAccepted => t!("recover-fork-risk"),
    };
    let lost = match absent.seen {
        Some(seen) if seen > last => t!("recover-lost", first = last + 1, last = seen),
        _ => t!("recover-lost-unknown"),
    };
    let (site, node) = (absent.site.to_string(), absent.node.to_string());
    t!("recover-absent", site = site, node = node, why = why, lost = lost)
}

/// Returns which nodes have enforced the directive, and how long that took.
pub fn receipts(view: &DirectiveView) -> Table {
    let mut table = Table::new(vec![
        t!("column-site"),
        t!("column-node"),
        t!("column-enforced"),
        t!("column-took"),
        t!("column-lines"),
    ]);

    for signed in &view.receipts {
        let receipt = &signed.receipt;
        table.row(vec![
            receipt.site.to_string(),
            receipt.node.to_string(),
            local(receipt.done),
            t!("directive-ms", ms = receipt.done.saturating_sub(receipt.heard)),
            receipt.lines.to_string(),
        ]);
    }

    for awaited in &view.awaited {
        let (site, node) = (awaited.site.to_string(), awaited.node.to_string());
        table.row(vec![site, node, t!("directive-awaited"), "-".to_owned(), "-".to_owned()]);
    }
    table
}

/// Returns what is still missing for a directive in force.
pub fn open(view: &DirectiveView) -> String {
    // A site may have several nodes.
    let sites: BTreeSet<&SiteName> = view.awaited.iter().map(|awaited| &awaited.site).collect();
    match (sites.is_empty(), view.recorded) {
        (false, _) => t!("directive-open-sites", sites = listed(&sites)),
        (true, false) => t!("directive-open-log"),
        (true, true) => t!("directive-complete"),
    }
}

/// Returns what an exclusion would change, and what it would not.
pub fn impact(impact: &Impact, unchanged: &Unchanged) -> String {
    let mut text = impact_facts(impact, unchanged).render();
    if !impact.workloads.is_empty() {
        text += &format!("\n{}", workloads(&impact.workloads).render());
    }
    text
}

/// Returns the same as a table, without the workloads.
pub fn impact_facts(impact: &Impact, unchanged: &Unchanged) -> Table {
    let list = |all: &mut dyn Iterator<Item = String>| all.collect::<Vec<_>>().join(", ");
    let mut table = Table::plain();
    let mut row = |name: String, text: String| {
        if !text.is_empty() {
            table.fact(name, text);
        }
    };

    row(t!("column-quorum"), quorum(&impact.quorum, &unchanged.voters));
    row(t!("column-organisation"), list(&mut impact.organisations.iter().map(ToString::to_string)));
    row(t!("column-site"), list(&mut impact.sites.iter().map(ToString::to_string)));
    row(t!("column-node"), list(&mut impact.nodes.iter().map(ToString::to_string)));
    row(t!("column-keys"), t!("directive-keys", count = impact.keys.len()));
    row(t!("impact-unnamed"), list(&mut impact.unnamed.iter().map(|key| key.0.short())));
    row(t!("impact-users"), list(&mut impact.users.iter().cloned()));
    row(t!("impact-owner-stays"), list(&mut unchanged.owners.iter().map(owner)));
    row(t!("impact-offerings"), list(&mut impact.offerings.iter().map(ToString::to_string)));
    row(t!("impact-customers"), list(&mut customers(&unchanged.customers).into_iter()));
    row(t!("impact-undecided"), undecided(impact));
    row(t!("impact-closed"), closed_databases(impact));
    row(t!("impact-secrets"), list(&mut impact.secrets.iter().cloned()));
    row(t!("impact-exposed"), exposed(&unchanged.customers));
    row(t!("impact-findings"), list(&mut impact.findings.iter().map(ToString::to_string)));
    row(t!("impact-orphaned"), list(&mut impact.orphaned.iter().map(ToString::to_string)));
    row(t!("impact-strays"), list(&mut impact.strays.iter().cloned()));
    table
}

/// Names the workloads that the planner leaves to their owners. Empty if there are none.
#[must_use]
pub fn undecided(impact: &Impact) -> String {
    let waits = |one: &&Moved| one.active && one.waiting == Some(Waiting::Person);
    let names: Vec<_> = impact.workloads.iter().filter(waits).map(|one| &one.workload).collect();
    if names.is_empty() {
        String::new()
    } else {
        t!("impact-undecided-text", workloads = listed(names))
    }
}

/// Names the workloads whose databases trust a CA that the excluded members know. Empty if there are
/// none.
#[must_use]
pub fn closed_databases(impact: &Impact) -> String {
    let secrets =
        impact.secrets.iter().filter(|secret| secret.ends_with(Postgres::AUTHORITY_SUFFIX));
    let names: Vec<_> = secrets.filter_map(|secret| Some(secret.split_once('.')?.0)).collect();

    let owned = (!names.is_empty()).then(|| t!("impact-closed-text", workloads = listed(names)));
    let orphaned = (!impact.orphaned.is_empty()).then(|| t!("impact-closed-orphaned"));
    Vec::from_iter(owned.into_iter().chain(orphaned)).join(" ")
}

/// Describes the quorum after an exclusion, and the voters as far as they are known.
pub fn quorum(quorum: &Quorum, voters: &BTreeSet<SiteName>) -> String {
    let (left, now, needed) = (quorum.left.len(), quorum.now.len(), quorum.needed);
    if !quorum.survives {
        return t!("impact-quorum-lost", left = left, now = now, needed = needed);
    }
    let kept = t!("impact-quorum-kept", left = left, now = now, needed = needed);
    if voters.is_empty() {
        return kept;
    }
    format!("{kept}. {}", t!("impact-quorum-after", count = voters.len(), sites = listed(voters)))
}

/// Returns an organisation that loses a site but remains a member, with the users who keep a key.
pub fn owner((organisation, people): (&OrgName, &BTreeSet<UserId>)) -> String {
    let organisation = organisation.to_string();
    if people.is_empty() {
        organisation
    } else {
        t!("impact-owner", organisation = organisation, people = listed(people))
    }
}

/// Returns where each workload would move.
pub fn workloads(moved: &[Moved]) -> Table {
    let mut table = Table::new(vec![
        t!("column-workload"),
        t!("column-from"),
        t!("column-to"),
        t!("column-protection"),
    ]);
    for one in moved {
        let protection = phrase(&one.protection.to_phrase());
        table.row(vec![one.workload.to_string(), comes_from(one), goes_to(one), protection]);
    }
    table
}

/// Returns where a workload is now, and whether that is only its standby.
pub fn comes_from(one: &Moved) -> String {
    let places = listed(&one.from);
    if one.active { places } else { t!("impact-standby-there", clusters = places) }
}

/// Returns where a workload would move, and what it would lack there.
pub fn goes_to(one: &Moved) -> String {
    let places = listed(&one.to);
    match (&one.waiting, one.to.is_empty()) {
        (Some(Waiting::NotPlaceable), true) => t!("impact-nowhere"),
        (Some(Waiting::NotPlaceable), false) => t!("impact-partly", clusters = places),
        (Some(waiting), true) => placing::waiting_with(waiting, one.protection),
        (Some(waiting), false) => {
            format!("{places} ({})", placing::waiting_with(waiting, one.protection))
        }
        (None, true) if !one.fits => t!("impact-no-standby"),
        (None, false) if !one.fits => t!("impact-without-standby", clusters = places),
        (None, _) => places,
    }
}

/// Says what an exclusion does to the orders of customers, if there are any.
fn customers(Customers { names, running, failing, .. }: &Customers) -> Option<String> {
    (!names.is_empty()).then(|| {
        t!("impact-orders", customers = listed(names), running = *running, failing = *failing)
    })
}

/// Names the customers whose access data the excluded sites can open. Empty if there are none.
#[must_use]
pub fn exposed(customers: &Customers) -> String {
    let all = customers.exposed.iter().map(|(order, customer)| {
        t!("impact-exposed-order", customer = customer.as_str(), order = order.as_str())
    });
    all.collect::<Vec<_>>().join(", ")
}

/// Summarises what remains after the exclusion with this number. Without its checklist, the text is
/// general.
pub fn still_to_do(number: u64, list: Option<&Checklist>) -> Vec<String> {
    let command = checklist::command(number);
    let Some(list) = list else { return vec![t!("checklist-unread", command = command)] };

    let endangered: BTreeSet<_> = list
        .items
        .iter()
        .filter_map(|item| match &item.what {
            What::Copy {
                workload,
                protection: Protection::Time | Protection::Confirmation,
                ..
            } => Some(workload),
            _ => None,
        })
        .collect();

    let mut all = vec![crate::checklist::headline(list)];
    if !endangered.is_empty() {
        all.push(t!("directive-to-do-workloads", workloads = listed(endangered)));
    }
    if !list.items.is_empty() {
        all.push(t!("checklist-next", command = command));
    }
    all
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};
    use verbund_model::resource::{Der, DirectiveAction, DirectiveSignature};
    use verbund_model::{Hash, KeyId};
    use verbund_operations::members::directive::parse;

    use super::*;

    fn impact_of(workloads: &Value, survives: bool) -> Impact {
        serde_json::from_value(json!({
            "index": 7, "possible": true, "organisations": [], "sites": ["ost"], "nodes": [3], "keys": ["03".repeat(32)],
            "unnamed": [], "users": ["o.u"], "strays": [],
            "quorum": { "now": [1, 2, 3], "left": [1, 2], "needed": 2, "survives": survives, "after": [1] },
            "workloads": workloads, "orphaned": [], "offerings": ["dns"], "secrets": [], "findings": [],
        }))
        .unwrap()
    }

    fn moved(workload: &str, protection: &str, active: bool) -> Value {
        json!({
            "workload": workload, "organisation": "o", "from": ["ost-a"], "active": active, "to": ["nord-a"],
            "waiting": null, "fits": true, "protection": protection,
        })
    }

    #[test]
    fn text_contains_everything_that_is_signed() {
        let order = DirectiveAction::ExcludeSite {
            site: "ost".parse().unwrap(),
            nodes: [verbund_model::NodeId(3)].into(),
            keys: [KeyId(Hash([3; 32])), KeyId(Hash([4; 32]))].into(),
            reason: "the keys were copied".to_owned(),
        };
        let drawn = Directive {
            v: 1,
            federation: verbund_model::FederationId(Hash([1; 32])),
            generation: 0,
            number: 4,
            predecessor: Hash([2; 32]),
            coordinator_set_version: 1,
            issued: 1_790_000_000_000,
            order,
            accept_quorum_loss: true,
        };

        let signature = DirectiveSignature { key: KeyId(Hash([9; 32])), signature: Der(vec![1]) };
        let signed =
            SignedDirective { payload: Der(drawn.to_payload()), signatures: vec![signature] };

        assert_eq!(parse(&signed).unwrap(), drawn);
        let text = directive(&drawn, &signed, &CoordinatorNames::default());
        for part in ["ost", "0.3", "the keys were copied", "0909 0909", &t!("directive-accepts")] {
            assert!(text.contains(part), "{part} is missing: {text}");
        }
        assert!(text.contains(&groups(&Directive::hash_of(&signed).to_string())), "{text}");
    }

    #[test]
    fn exclusion_lists_its_impact() {
        let all = json!([
            moved("a", "parallel", true),
            moved("b", "data", true),
            moved("c", "time", true),
            moved("d", "confirmation", true),
            moved("e", "confirmation", false),
        ]);
        let unchanged = Unchanged {
            voters: ["nord".parse().unwrap()].into(),
            owners: [("dataport".parse().unwrap(), ["anna".parse().unwrap()].into())].into(),
            customers: Default::default(),
        };

        let shown = impact(&impact_of(&all, true), &unchanged);
        assert!(
            shown.contains("Afterwards only nord votes")
                && shown.contains("of dataport keep their keys and roles: anna"),
            "{shown}"
        );

        let shown = impact(&impact_of(&all, false), &unchanged);
        for part in ["2 of 3", "o.u", "dns", "ost-a", "nord-a"] {
            assert!(shown.contains(part), "{part} is missing: {shown}");
        }
        assert!(
            shown.contains(&t!(
                "impact-quorum-lost",
                left = 2_usize,
                now = 3_usize,
                needed = 2_u32
            )),
            "{shown}"
        );
    }

    #[test]
    fn workloads_are_shown_with_their_destination() {
        let row = |changes: Value| {
            let mut one = moved("melderegister", "parallel", true);
            one.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
            let all: Vec<Moved> = serde_json::from_value(json!([one])).unwrap();
            workloads(&all).render().lines().nth(1).unwrap().to_owned()
        };

        let shown = row(json!({ "to": ["mitte-1"], "fits": false }));
        assert!(
            shown.contains("mitte-1") && !shown.contains(&t!("impact-nowhere")),
            "the workload continues to run: {shown}"
        );
        let shown = row(json!({ "to": [], "fits": false, "waiting": "notPlaceable" }));
        assert!(shown.contains(&t!("impact-nowhere")), "{shown}");
        let shown = row(json!({ "to": [], "fits": true, "waiting": "person" }));
        assert!(shown.contains(&t!("waiting-person")), "a person has to decide: {shown}");

        let fenced = |protection: &str| {
            row(json!({ "waiting": { "fence": { "cluster": "ost-a" } }, "protection": protection }))
        };
        assert!(fenced("time").contains(&t!("waiting-lease", cluster = "ost-a")));
        assert!(fenced("confirmation").contains(&t!("waiting-confirmation", cluster = "ost-a")));

        // It runs elsewhere, and only loses its standby.
        let shown = row(json!({ "to": [], "fits": false, "active": false }));
        assert!(!shown.contains(&t!("impact-nowhere")), "{shown}");
        assert!(
            shown.contains(&t!("impact-standby-there", clusters = "ost-a")),
            "only a standby is on ost-a: {shown}"
        );
    }
}
