//! Sealed secrets: the rules for sealing them, their effect on placement, and their rotation.

use std::collections::{BTreeMap, BTreeSet};

use verbund_identity::{Precondition, Statement};
use verbund_model::resource::{
    Cause, CopyRole, Der, FailoverAuthority, Mode, Recipient, Sealed, SealedSecret, UserRole,
    Waiting, WorkloadSpec,
};
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, Outcome, Refusal, SiteName};
use verbund_planner::Rule;

use crate::exclusions::{exclude, organisation_order, site_order};
use crate::scenario::{Scenario, apply, restored, spec, unreachable};
use crate::support::build::{entry, name, signed};
use crate::support::keys::Signer;

const PARALLEL: Mode = Mode::Parallel { copies: 1 };

fn needing(secrets: &[&str]) -> WorkloadSpec {
    let secrets = secrets.iter().map(|secret| name(secret)).collect();
    WorkloadSpec { secrets, ..spec(PARALLEL, FailoverAuthority::Automatic, None) }
}

fn recipients(scenario: &Scenario, sites: &[&str]) -> BTreeMap<SiteName, Recipient> {
    let one = |site: &&str| {
        let key = scenario.federation.state.site(&name(site)).unwrap().value.sealing_key.clone();
        (name(site), Recipient { key, sealed: Der(vec![5; 145]) })
    };
    sites.iter().map(one).collect()
}

/// Returns placeholder data in the form of a secret that is sealed to these sites.
pub fn sealed(scenario: &Scenario, revision: u64, sites: &[&str]) -> Sealed {
    Sealed {
        revision,
        keys: ["password".to_owned()].into(),
        ciphertext: Der(vec![6; 284]),
        recipients: recipients(scenario, sites),
    }
}

fn set(scenario: &Scenario, secret: &str, revision: u64, sites: &[&str]) -> Command {
    let sealed = sealed(scenario, revision, sites);
    Command::ApplySecret {
        workload: name("w"),
        name: name(secret),
        sealed,
        same_values: false,
        delegated: true,
    }
}

/// Seals a secret of the workload `w`.
pub fn seal_one(scenario: &mut Scenario) {
    let command = set(scenario, "db", 1, &["nord"]);
    let ada = scenario.ada();
    scenario.federation.act(&ada, command);
}

/// Like [`set`], with a modification by `change`.
fn odd(scenario: &Scenario, revision: u64, change: impl Fn(&mut Sealed, &mut bool)) -> Command {
    let (mut sealed, mut same_values) = (sealed(scenario, revision, &["nord"]), false);
    change(&mut sealed, &mut same_values);
    Command::ApplySecret {
        workload: name("w"),
        name: name("db"),
        sealed,
        same_values,
        delegated: false,
    }
}

fn reseal(scenario: &Scenario, site: &str, revision: u64, sites: &[&str]) -> Command {
    let recipients = recipients(scenario, sites);
    Command::ResealSecret {
        site: name(site),
        workload: name("w"),
        name: name("db"),
        revision,
        recipients,
    }
}

fn found(scenario: &Scenario) -> SealedSecret {
    scenario.federation.state.secret(&(name("w"), name("db"))).unwrap().value.clone()
}

fn refused(scenario: &mut Scenario, author: &Signer, command: Command) -> Refusal {
    scenario.refused_everywhere(author, command)
}

fn invalid(refusal: &Refusal, wanted: &str) {
    let Refusal::Invalid { field, .. } = refusal else { panic!("{refusal:?}") };
    assert!(field.contains(wanted), "{field}");
}

fn conflict(refusal: &Refusal, part: &str) {
    let Refusal::Conflict { what } = refusal else { panic!("{refusal:?}") };
    assert!(what.to_string().contains(part), "{what}");
}

/// Returns a scenario in which the workload `w` runs and needs the secret `db`, which is sealed to
/// `nord` and `site-b`. Also returns the key of the workload's operator.
fn scenario() -> (Scenario, Signer) {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    scenario.federation.act(&ada, apply("w", needing(&["db"])));
    let command = set(&scenario, "db", 1, &["nord", "site-b"]);
    scenario.federation.act(&ada, command);
    let node = scenario.node(0);
    scenario.federation.act(&node, Command::Replan { workload: name("w") });
    (scenario, ada)
}

#[test]
fn workload_runs_only_where_its_secret_opens() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    scenario.federation.act(&ada, apply("w", needing(&["db"])));
    assert_eq!(scenario.placement("w").waiting, Some(Waiting::NotPlaceable));
    let before = scenario.federation.state.clone();
    let command = set(&scenario, "db", 1, &["site-c"]);
    scenario.federation.act(&ada, command);
    // The workload appears among those that the change concerns.
    assert!(scenario.federation.state.concerned_since(&before).contains(&name("w")));
    assert!(scenario.federation.state.is_due(&name("w"), scenario.federation.clock));
    let node = scenario.node(0);
    scenario.federation.act(&node, Command::Replan { workload: name("w") });
    assert_eq!(scenario.copies("w"), [("c-site-c".to_owned(), CopyRole::Active, 1)]);

    let report = scenario.federation.state.why(&name("w"), scenario.federation.clock).unwrap();
    let failing = |site: &str| {
        let cluster = report.clusters.iter().find(|cluster| cluster.site == name(site)).unwrap();
        let rules =
            cluster.tried.iter().filter(|tried| !tried.reasons.is_empty()).map(|tried| tried.rule);
        rules.collect::<BTreeSet<Rule>>()
    };
    assert_eq!(failing("nord"), [Rule::Secrets].into());
    assert_eq!(failing("site-c"), [].into());
    assert_eq!(restored(&scenario.federation.state).head(), scenario.federation.state.head());
}

#[test]
fn failover_needs_a_site_that_opens_the_secret() {
    let (mut scenario, _) = scenario();
    assert_eq!(scenario.active("w")[0].cluster, name("c-nord"));
    scenario.find(&unreachable("nord", 0));
    let copies = scenario.copies("w");
    assert!(
        copies.iter().any(|(cluster, role, _)| cluster == "c-site-b" && *role == CopyRole::Active),
        "{copies:?}"
    );
}

#[test]
fn workload_follows_the_recipients_of_its_secret() {
    let (mut scenario, ada) = scenario();
    let command = set(&scenario, "db", 2, &["site-b"]);
    scenario.federation.act(&ada, command);
    let node = scenario.node(0);
    scenario.federation.act(&node, Command::Replan { workload: name("w") });
    assert_eq!(scenario.placement("w").cause, Cause::Misplaced);
    assert!(scenario.active("w").iter().any(|copy| copy.cluster == name("c-site-b")));

    // If no place is better, the workload stays.
    let mut other = Scenario::new();
    other.federation.act(&ada, apply("w", needing(&[])));
    let at = other.active("w")[0].cluster.clone();
    other.federation.act(&ada, apply("w", needing(&["none-yet"])));
    assert_eq!(other.active("w")[0].cluster, at);
}

#[test]
fn only_the_operator_of_the_workload_seals_and_deletes() {
    let (mut scenario, ada) = scenario();
    let chef = scenario.chefs[1].clone();
    scenario.federation.bind(&chef, "b", "chef", UserRole::Softwarebetreiber, &[]);

    for command in [
        set(&scenario, "db", 2, &["nord"]),
        Command::DeleteSecret { workload: name("w"), name: name("db") },
    ] {
        for author in [
            chef.clone(),
            scenario.federation.coordinator(0),
            scenario.node(0),
            scenario.agent("c-nord"),
        ] {
            let refusal = refused(&mut scenario, &author, command.clone());
            assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal:?}");
        }
    }

    // A secret can be deleted once its workload no longer needs it. It is also deleted with the
    // workload.
    let delete = Command::DeleteSecret { workload: name("w"), name: name("db") };
    conflict(&refused(&mut scenario, &ada, delete.clone()), "needed by its workload");
    let command = set(&scenario, "spare", 1, &["nord"]);
    scenario.federation.act(&ada, command);

    scenario.federation.act(&ada, apply("w", needing(&[])));
    scenario.federation.act(&ada, delete.clone());
    assert!(matches!(refused(&mut scenario, &ada, delete), Refusal::NotFound { .. }));
    assert_eq!(scenario.federation.state.secrets().count(), 1);

    scenario.federation.act(&ada, Command::DeleteWorkload { name: name("w") });
    let late = set(&scenario, "late", 1, &["nord"]);
    conflict(&refused(&mut scenario, &ada, late), "deleted");
    scenario.receipt("w", "c-nord", 1);
    assert_eq!(scenario.federation.state.workloads().count(), 0);
    assert_eq!(scenario.federation.state.secrets().count(), 0);
}

#[test]
fn refusal_names_the_invalid_part_of_a_secret() {
    let (mut scenario, ada) = scenario();
    let cases: Vec<(Command, &str)> = vec![
        (odd(&scenario, 1, |_, _| {}), "sealed.revision"),
        (odd(&scenario, 3, |_, _| {}), "sealed.revision"),
        (odd(&scenario, 2, |sealed, _| sealed.keys.clear()), "sealed.keys"),
        (odd(&scenario, 2, |sealed, _| sealed.keys.extend(["a/b".to_owned()])), "sealed.keys"),
        (odd(&scenario, 2, |sealed, _| sealed.keys.extend(["..".to_owned()])), "sealed.keys"),
        (odd(&scenario, 2, |sealed, _| sealed.ciphertext.0.truncate(27)), "sealed.ciphertext"),
        (odd(&scenario, 2, |sealed, _| sealed.recipients.clear()), "sealed.recipients"),
        (
            odd(&scenario, 2, |s, _| {
                s.recipients.values_mut().for_each(|r| r.sealed.0.truncate(144))
            }),
            "nord.sealed",
        ),
    ];
    for (command, field) in cases {
        invalid(&refused(&mut scenario, &ada, command), field);
    }
    let other = scenario.federation.state.site(&name("site-b")).unwrap().value.sealing_key.clone();
    let for_other = odd(&scenario, 2, |sealed, _| {
        sealed.recipients.values_mut().for_each(|recipient| recipient.key = other.clone());
    });
    invalid(&refused(&mut scenario, &ada, for_other), "nord.key");
    let nowhere = odd(&scenario, 2, |sealed, _| {
        let first = sealed.recipients.values().next().unwrap().clone();
        sealed.recipients.insert(name("nirgends"), first);
    });
    assert!(matches!(refused(&mut scenario, &ada, nowhere), Refusal::NotFound { .. }));
    let large = odd(&scenario, 2, |sealed, _| sealed.ciphertext.0.resize(128 * 1024 + 1, 0));
    assert!(matches!(refused(&mut scenario, &ada, large), Refusal::TooLarge { .. }));
    let many = odd(&scenario, 2, |sealed, _| {
        sealed.keys.extend((0..64).map(|number| format!("key-{number}")));
    });
    assert!(matches!(refused(&mut scenario, &ada, many), Refusal::TooLarge { .. }));
    assert_eq!(found(&scenario).sealed.revision, 1, "a refused secret must not be stored");

    // A new secret has no earlier values that could stay the same.
    let (mut sealed, workload) = (sealed(&scenario, 1, &["nord"]), name("w"));
    sealed.revision = 1;
    let first = Command::ApplySecret {
        workload,
        name: name("new"),
        sealed,
        same_values: true,
        delegated: false,
    };
    invalid(&refused(&mut scenario, &ada, first), "sameValues");
    // A manifest cannot have the name of a sealed secret.
    let manifest =
        serde_json::json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "db" } });
    let manifests = vec![verbund_model::Document::from_value(&manifest).unwrap()];
    let twice = apply("w", WorkloadSpec { manifests, ..needing(&["db"]) });
    invalid(&refused(&mut scenario, &ada, twice), "spec.manifests[0].metadata.name");
}

#[test]
fn room_for_a_secret_is_exact() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    scenario.federation.act(&ada, apply("w", needing(&["db", "large"])));
    seal_one(&mut scenario);

    let room = |scenario: &Scenario, secret| {
        scenario.federation.state.room_for_secret(&name("w"), &name(secret))
    };
    let with_size = |scenario: &Scenario, bytes: u64| {
        let mut command = set(scenario, "large", 1, &["nord"]);
        let Command::ApplySecret { sealed, .. } = &mut command else { unreachable!() };
        let key = sealed.recipients.values().next().unwrap().sealed.0.len();
        sealed.ciphertext.0.resize(usize::try_from(bytes).unwrap() - key, 6);
        command
    };

    let left = room(&scenario, "large");
    let (too_large, fitting) = (with_size(&scenario, left + 1), with_size(&scenario, left));
    assert!(matches!(refused(&mut scenario, &ada, too_large), Refusal::TooLarge { .. }));
    scenario.federation.act(&ada, fitting);

    // A new revision takes the place of the old one.
    assert_eq!((room(&scenario, "large"), room(&scenario, "third")), (left, 0));
}

#[test]
fn sealed_manifests_restrict_placement_as_secrets_do() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    let sealed =
        |spec: WorkloadSpec| WorkloadSpec { sealed_manifests: [name("net")].into(), ..spec };

    scenario.federation.act(&ada, apply("w", sealed(needing(&[]))));
    assert_eq!(
        scenario.placement("w").waiting,
        Some(Waiting::NotPlaceable),
        "no site can open the sealed manifests yet"
    );

    let command = set(&scenario, "net", 1, &["site-b"]);
    scenario.federation.act(&ada, command);
    let node = scenario.node(0);
    scenario.federation.act(&node, Command::Replan { workload: name("w") });
    assert_eq!(scenario.copies("w"), [("c-site-b".to_owned(), CopyRole::Active, 1)]);

    let delete = Command::DeleteSecret { workload: name("w"), name: name("net") };
    conflict(&refused(&mut scenario, &ada, delete), "needed by its workload");
    let both = apply("w", sealed(needing(&["db", "net"])));
    invalid(&refused(&mut scenario, &ada, both), "spec.sealedManifests");
}

#[test]
fn workload_secrets_have_a_total_size_limit() {
    let (mut scenario, ada) = scenario();
    let large = |scenario: &Scenario, secret: &str| {
        let mut sealed = sealed(scenario, 1, &["nord"]);
        sealed.ciphertext.0.resize(55 * 1024, 0);
        Command::ApplySecret {
            workload: name("w"),
            name: name(secret),
            sealed,
            same_values: false,
            delegated: false,
        }
    };

    for secret in ["a", "b"] {
        let command = large(&scenario, secret);
        scenario.federation.act(&ada, command);
    }
    let command = large(&scenario, "c");
    assert!(matches!(refused(&mut scenario, &ada, command), Refusal::TooLarge { .. }));

    for number in 0..29 {
        let command = set(&scenario, &format!("s-{number}"), 1, &["nord"]);
        scenario.federation.act(&ada, command);
    }
    let command = set(&scenario, "one-more", 1, &["nord"]);
    assert!(matches!(refused(&mut scenario, &ada, command), Refusal::TooLarge { .. }));
}

#[test]
fn recipient_can_add_others_but_not_replace_any() {
    let (mut scenario, ada) = scenario();
    let (chef_b, chef_c) = (scenario.chefs[1].clone(), scenario.chefs[2].clone());
    // Only the operator of a site that is a recipient may do this.
    let command = reseal(&scenario, "site-b", 1, &["site-c"]);
    for author in [chef_c.clone(), scenario.node(1), scenario.federation.coordinator(0)] {
        let refusal = refused(&mut scenario, &author, command.clone());
        assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal:?}");
    }
    let command = reseal(&scenario, "site-c", 1, &["site-c"]);
    conflict(&refused(&mut scenario, &chef_c, command), "not sealed to site site-c");
    let command = reseal(&scenario, "site-b", 2, &["site-c"]);
    conflict(&refused(&mut scenario, &chef_b, command), "revision 1, not 2");
    let command = reseal(&scenario, "site-b", 1, &[]);
    invalid(&refused(&mut scenario, &chef_b, command), "recipients");

    let before = found(&scenario);
    let command = reseal(&scenario, "site-b", 1, &["site-c", "nord"]);
    scenario.federation.act(&chef_b, command.clone());
    let after = found(&scenario);
    assert_eq!(after.sealed.ciphertext, before.sealed.ciphertext);
    assert_eq!(after.sealed.recipients.len(), 3);
    assert_eq!(after.sealed.recipients[&name("nord")], before.sealed.recipients[&name("nord")]);
    assert_eq!(after.exposed, ["nord", "site-b", "site-c"].map(name::<SiteName>).into());
    let again = scenario.federation.try_to(&chef_b, command);
    assert!(matches!(again, Outcome::Accepted(Accepted::Unchanged { .. })), "{again:?}");

    // If the operator did not delegate a secret, only the operator can seal it to further sites.
    let alone = odd(&scenario, 2, |sealed, _| {
        let first = sealed.recipients.values().next().unwrap().clone();
        sealed.recipients = [(name("nord"), first)].into();
    });
    scenario.federation.act(&ada, alone);
    let command = reseal(&scenario, "nord", 2, &["site-b"]);
    conflict(&refused(&mut scenario, &ada, command), "by its operator alone");
}

#[test]
fn exposed_secret_needs_rotation_until_its_values_change() {
    let (mut scenario, ada) = scenario();
    let to_rotate = |scenario: &Scenario| -> Vec<String> {
        scenario
            .federation
            .state
            .secrets_to_rotate()
            .map(|secret| secret.value.name.to_string())
            .collect()
    };
    let command = set(&scenario, "tls", 1, &["nord"]);
    scenario.federation.act(&ada, command);
    assert_eq!(to_rotate(&scenario), Vec::<String>::new());

    let order = site_order(&scenario.federation, "site-b");
    let impact = scenario.federation.state.impact(&order, scenario.federation.clock);
    assert_eq!(impact.secrets, ["w.db".to_owned()].into());
    exclude(&mut scenario, order);
    assert_eq!(to_rotate(&scenario), ["db"]);
    let command = set(&scenario, "db", 2, &["nord", "site-b"]);
    assert!(matches!(refused(&mut scenario, &ada, command), Refusal::Excluded { .. }));

    // Sealing the same values again without the excluded site is not enough, because the site knows
    // them.
    let same = odd(&scenario, 2, |_, same_values| *same_values = true);
    scenario.federation.act(&ada, same);
    assert_eq!(to_rotate(&scenario), ["db"]);
    assert_eq!((found(&scenario).sealed.revision, found(&scenario).values_since), (2, 1));
    let command = set(&scenario, "db", 3, &["nord"]);
    scenario.federation.act(&ada, command);
    assert_eq!(to_rotate(&scenario), Vec::<String>::new());
    assert_eq!(found(&scenario).values_since, 3);
    assert_eq!(restored(&scenario.federation.state).head(), scenario.federation.state.head());
}

#[test]
fn secrets_of_an_excluded_owner_need_no_rotation() {
    let mut scenario = Scenario::new();
    let chef = scenario.chefs[1].clone();
    scenario.federation.bind(&chef, "b", "chef", UserRole::Softwarebetreiber, &[]);
    let Command::ApplyWorkload { name: workload, spec, .. } = apply("w", needing(&["db"])) else {
        unreachable!()
    };
    let (customer, expect, emergency) = (None, None, None);
    let of_b = Command::ApplyWorkload {
        name: workload,
        organisation: name("b"),
        customer,
        spec,
        expect,
        emergency,
    };
    scenario.federation.act(&chef, of_b);
    let command = set(&scenario, "db", 1, &["nord", "site-b"]);
    scenario.federation.act(&chef, command);
    let order = organisation_order(&scenario.federation, "b");
    assert_eq!(
        scenario.federation.state.impact(&order, scenario.federation.clock).secrets,
        BTreeSet::new()
    );
    exclude(&mut scenario, order);
    assert_eq!(scenario.federation.state.secrets_to_rotate().count(), 0);
}

#[test]
fn secret_is_changed_only_in_the_expected_version() {
    let (mut scenario, ada) = scenario();
    let version = scenario.federation.state.secret(&(name("w"), name("db"))).unwrap().version;
    let mut with = |precondition: Precondition| {
        let command = set(&scenario, "db", 2, &["nord"]);
        let statement: Statement = scenario.federation.statement(&ada, command);
        let statement = Statement { precondition: Some(precondition), ..statement };
        let bytes = entry(scenario.federation.clock, &signed(&ada, statement.to_payload()));
        scenario.federation.apply_bytes(&bytes).outcome.unwrap()
    };
    assert!(matches!(with(Precondition::Absent), Outcome::Refused(Refusal::AlreadyExists { .. })));
    let stale = with(Precondition::Version(version - 1));
    assert!(matches!(stale, Outcome::Refused(Refusal::VersionMismatch { .. })), "{stale:?}");
    assert!(matches!(with(Precondition::Version(version)), Outcome::Accepted(_)));

    let shown = scenario.federation.state.get(Kind::Secret, "w.db").unwrap();
    assert_eq!(shown.spec["keys"], serde_json::json!(["password"]));
    assert_eq!(shown.spec["revision"], 2);
    assert_eq!(shown.status["exposed"], serde_json::json!(["nord"]));
    assert_eq!(shown.metadata.name, "w.db");
    assert_eq!(scenario.federation.state.list(Kind::Secret, None, 10).len(), 1);
}
