//! A secret counts as known to an excluded site until its owner confirms the replacement.

use verbund_model::resource::{FailoverAuthority, Mode, Replacement, UserRole};
use verbund_model::{Accepted, Command, Refusal};

use crate::exclusions::{exclude, site_order};
use crate::scenario::{Scenario, apply, restored, spec};
use crate::secrets::sealed;
use crate::support::build::name;

const BOTH: [&str; 2] = ["nord", "site-b"];
const NONE: [&str; 0] = [];

pub fn confirm(secret: &str) -> Command {
    Command::ConfirmReplacement(Replacement { workload: name("w"), name: name(secret) })
}

/// Seals the next revision of a secret of `w`.
pub fn seal(scenario: &mut Scenario, secret: &str, sites: &[&str], same_values: bool) {
    let (workload, name) = (name("w"), name(secret));
    let old = scenario.federation.state.secrets_of(&workload).find(|one| one.value.name == name);
    let sealed = sealed(scenario, old.map_or(0, |old| old.value.sealed.revision) + 1, sites);
    act(scenario, Command::ApplySecret { workload, name, sealed, same_values, delegated: false });
}

fn act(scenario: &mut Scenario, command: Command) -> Accepted {
    scenario.federation.act(&scenario.ada(), command)
}

/// Returns a scenario with a secret that `nord` and `site-b` can open.
fn with_secret(format: u32, secret: &str) -> Scenario {
    let mut scenario = Scenario::new();
    scenario.federation.switch_on(format);
    let parallel = spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None);
    act(&mut scenario, apply("w", parallel));
    seal(&mut scenario, secret, &BOTH, false);
    scenario
}

fn exclude_b(scenario: &mut Scenario) {
    let order = site_order(&scenario.federation, "site-b");
    exclude(scenario, order);
}

fn listed(scenario: &Scenario) -> Vec<String> {
    scenario.federation.state.secrets_to_rotate().map(|one| one.value.name.to_string()).collect()
}

#[test]
fn new_values_stay_listed_until_they_are_confirmed() {
    let mut scenario = with_secret(9, "db");
    exclude_b(&mut scenario);
    for same_values in [false, false, true] {
        seal(&mut scenario, "db", &["nord"], same_values);
        assert_eq!(listed(&scenario), ["db"]);
    }
    assert_eq!(restored(&scenario.federation.state).head(), scenario.federation.state.head());

    act(&mut scenario, confirm("db"));
    assert_eq!(listed(&scenario), NONE);
    assert!(matches!(act(&mut scenario, confirm("db")), Accepted::Unchanged { .. }));
}

#[test]
fn new_values_end_the_exposure_at_format_8() {
    let mut scenario = with_secret(8, "db");
    exclude_b(&mut scenario);
    seal(&mut scenario, "db", &["nord"], false);
    assert_eq!(listed(&scenario), NONE);
    assert_eq!(scenario.federation.state.lacks_format(&confirm("db")), Some(9));
}

#[test]
fn unchanged_values_cannot_be_confirmed() {
    let mut scenario = with_secret(9, "db");
    exclude_b(&mut scenario);
    seal(&mut scenario, "db", &["nord"], true);

    let refusal = scenario.refused_everywhere(&scenario.ada(), confirm("db"));
    assert!(refusal.to_string().contains("site-b knows the present values"), "{refusal}");
}

#[test]
fn site_that_opens_the_new_values_keeps_knowing_them() {
    let mut scenario = with_secret(9, "db");
    seal(&mut scenario, "db", &["nord"], false);
    seal(&mut scenario, "db", &BOTH, true);
    seal(&mut scenario, "db", &["nord"], true);
    act(&mut scenario, confirm("db"));

    exclude_b(&mut scenario);
    assert_eq!(listed(&scenario), ["db"]);
}

#[test]
fn recipient_that_was_dropped_before_its_exclusion_counts() {
    let mut scenario = with_secret(9, "db");
    seal(&mut scenario, "db", &["nord"], false);
    exclude_b(&mut scenario);
    assert_eq!(listed(&scenario), ["db"]);
}

#[test]
fn new_part_of_the_manifests_inherits_the_exposure() {
    let (old, new) = ("manifest-secrets", "manifest-secrets-0000000a");
    let mut scenario = with_secret(9, old);
    exclude_b(&mut scenario);
    seal(&mut scenario, new, &["nord"], false);
    seal(&mut scenario, "other", &["nord"], false);
    act(&mut scenario, Command::DeleteSecret { workload: name("w"), name: name(old) });
    assert_eq!(listed(&scenario), [new]);

    act(&mut scenario, confirm(new));
    assert_eq!(listed(&scenario), NONE);
}

#[test]
fn secret_that_is_deleted_and_set_again_stays_listed() {
    let mut scenario = with_secret(9, "db");
    exclude_b(&mut scenario);
    let delete = Command::DeleteSecret { workload: name("w"), name: name("db") };
    act(&mut scenario, delete.clone());
    assert_eq!(listed(&scenario), NONE);

    scenario.federation.state = restored(&scenario.federation.state);
    seal(&mut scenario, "db", &["nord"], false);
    assert_eq!(listed(&scenario), ["db"]);

    act(&mut scenario, confirm("db"));
    act(&mut scenario, delete);
    seal(&mut scenario, "db", &["nord"], false);
    assert_eq!(listed(&scenario), NONE);
}

#[test]
fn workload_that_is_deleted_and_applied_again_keeps_the_readers_of_all_parts() {
    let mut scenario = Scenario::new();
    scenario.federation.switch_on(9);
    let mut nowhere = spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None);
    nowhere.secrets = [name("missing")].into();
    act(&mut scenario, apply("w", nowhere.clone()));
    seal(&mut scenario, "manifest-secrets-0000000b", &["nord"], false);
    seal(&mut scenario, "manifest-secrets-0000000a", &BOTH, false);

    act(&mut scenario, Command::DeleteWorkload { name: name("w") });
    assert_eq!(scenario.federation.state.secrets().count(), 0);
    exclude_b(&mut scenario);
    act(&mut scenario, apply("w", nowhere));
    seal(&mut scenario, "manifest-secrets", &["nord"], false);
    assert_eq!(listed(&scenario), ["manifest-secrets"]);
}

#[test]
fn earlier_part_inherits_the_readers_of_a_refused_release() {
    let (old, new) = ("manifest-secrets-0000000a", "manifest-secrets-0000000b");
    let mut scenario = with_secret(9, "db");
    seal(&mut scenario, old, &["nord"], false);
    seal(&mut scenario, new, &BOTH, false);
    act(&mut scenario, Command::DeleteSecret { workload: name("w"), name: name(new) });

    exclude_b(&mut scenario);
    assert_eq!(listed(&scenario), ["db", old]);
}

#[test]
fn another_organisation_cannot_confirm() {
    let mut scenario = with_secret(9, "db");
    let chef = scenario.chefs[1].clone();
    scenario.federation.bind(&chef, "b", "chef", UserRole::Softwarebetreiber, &[]);

    let refusal = scenario.refused_everywhere(&chef, confirm("db"));
    assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal:?}");
}
