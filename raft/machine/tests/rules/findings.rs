//! Findings about sites: their authors, their form, and the people who can open them.

use verbund_model::resource::{ReportedFinding, Sealed};
use verbund_model::{Command, FindingName, Refusal};

use crate::exclusions::{exclude, site_order};
use crate::scenario::{Scenario, restored};
use crate::secrets::sealed;
use crate::support::build::name;

pub fn report(finding: &str, site: &str, sealed: Option<Sealed>) -> Command {
    let summary = "Ein Zugang steht offen".to_owned();
    Command::ReportFinding {
        finding: ReportedFinding { name: name(finding), site: name(site), summary, sealed },
    }
}

fn known(scenario: &Scenario) -> Vec<FindingName> {
    scenario.federation.state.findings().map(|finding| finding.value.name.clone()).collect()
}

#[test]
fn only_the_sites_operator_reports_findings() {
    let mut scenario = Scenario::new();
    let (nord, other) = (scenario.chefs[0].clone(), scenario.chefs[1].clone());
    let command = report("zugang", "nord", Some(sealed(&scenario, 1, &["nord", "site-b"])));
    let refusal = scenario.refused_everywhere(&other, command.clone());
    assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal:?}");
    scenario.federation.act(&nord, command.clone());
    let again = scenario.refused_everywhere(&nord, command);
    assert!(matches!(again, Refusal::AlreadyExists { .. }), "{again:?}");
    scenario.federation.act(&nord, report("protokoll", "nord", None));
    assert_eq!(known(&scenario), [name("protokoll"), name("zugang")]);
    assert_eq!(restored(&scenario.federation.state).head(), scenario.federation.state.head());

    let delete = Command::DeleteFinding { name: name("zugang") };
    let refusal = scenario.refused_everywhere(&other, delete.clone());
    assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal:?}");
    scenario.federation.act(&nord, delete);
    assert_eq!(known(&scenario), [name("protokoll")]);
}

#[test]
fn invalid_sealed_details_are_refused() {
    let mut scenario = Scenario::new();
    let nord = scenario.chefs[0].clone();
    let sound = sealed(&scenario, 1, &["nord"]);
    let mut stranger = sound.clone();
    let recipient = stranger.recipients.pop_first().unwrap().1;
    stranger.recipients.insert(name("site-b"), recipient);
    let wrong = [
        (Sealed { revision: 2, ..sound.clone() }, "sealed.revision"),
        (Sealed { keys: [].into(), ..sound.clone() }, "sealed.keys"),
        (Sealed { recipients: [].into(), ..sound }, "sealed.recipients"),
        (stranger, "sealed.recipients.site-b.key"),
    ];
    for (sealed, wanted) in wrong {
        let refusal = scenario.refused_everywhere(&nord, report("zugang", "nord", Some(sealed)));
        let Refusal::Invalid { field, .. } = &refusal else { panic!("{wanted}: {refusal:?}") };
        assert_eq!(field, wanted);
    }
}

#[test]
fn findings_about_a_site_have_a_size_limit() {
    let mut scenario = Scenario::new();
    let nord = scenario.chefs[0].clone();
    let large = |scenario: &Scenario| {
        let sealed = sealed(scenario, 1, &["nord"]);
        Some(Sealed { ciphertext: verbund_model::resource::Der(vec![6; 128 * 1024]), ..sealed })
    };
    for number in 0..7 {
        let command = report(&format!("f{number}"), "nord", large(&scenario));
        scenario.federation.act(&nord, command);
    }
    let command = report("f7", "nord", large(&scenario));
    let refusal = scenario.refused_everywhere(&nord, command);
    assert!(matches!(refusal, Refusal::TooLarge { .. }), "{refusal:?}");
    scenario.federation.act(&nord, report("f7", "nord", None));
}

#[test]
fn exclusion_preview_lists_exposed_findings() {
    let mut scenario = Scenario::new();
    let (nord, other) = (scenario.chefs[0].clone(), scenario.chefs[1].clone());
    let both = sealed(&scenario, 1, &["nord", "site-b"]);
    let alone = sealed(&scenario, 1, &["nord"]);
    scenario.federation.act(&nord, report("known", "nord", Some(both.clone())));
    scenario.federation.act(&nord, report("unknown", "nord", Some(alone)));
    scenario.federation.act(&nord, report("open", "nord", None));
    scenario.federation.act(&other, report("own", "site-b", Some(both)));
    let order = site_order(&scenario.federation, "site-b");
    let impact = scenario.federation.state.impact(&order, scenario.federation.clock);
    assert_eq!(impact.findings, [name("known")].into());
    exclude(&mut scenario, order);
    // The findings about the excluded site are deleted.
    assert_eq!(known(&scenario), [name("known"), name("open"), name("unknown")]);
}
