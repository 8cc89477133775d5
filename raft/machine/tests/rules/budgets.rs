//! The budgets that apply checks: stored bytes, and names of workloads.

use serde_json::{Value, json};
use verbund_model::resource::{Action, BundlePart, Der, OrgRole, UserRole, WorkloadSpec};
use verbund_model::{Command, Document, Outcome};

use crate::bundles::{bundled, parts};
use crate::federation::Federation;
use crate::scenario::{Scenario, apply, restored};
use crate::shares::set_settings;
use crate::stored_data::unplaceable;
use crate::support::build::name;
use crate::support::keys::Signer;

fn with_budget(budget: &Value) -> (Federation, Signer) {
    let scenario = Scenario::new();
    let (ada, mut federation) = (scenario.ada(), scenario.federation);
    federation.switch_all_on();
    set_budget(&mut federation, budget);
    (federation, ada)
}

fn set_budget(federation: &mut Federation, budget: &Value) {
    let budgets = json!({ "kost": budget });
    let settings = json!({ "verbund.de/access": "need-to-know", "verbund.de/budgets": budgets });
    set_settings(federation, &settings);
}

/// Creates the organisation `amt` below `kost`. Returns its administrator, who runs workloads.
fn sub_organisation(federation: &mut Federation, ada: &Signer) -> Signer {
    let chef = federation.ring.p256();
    let create = Command::CreateSubOrganisation {
        parent: name("kost"),
        name: name("amt"),
        display_name: "Amt".to_owned(),
        roles: [OrgRole::Softwarebetreiber].into(),
        administrator: name("chef"),
        administrator_key: chef.key.clone(),
    };

    federation.act(ada, create);
    federation.bind(&chef, "amt", "chef", UserRole::Softwarebetreiber, &[]);
    chef
}

fn of_amt(workload: &str, spec: WorkloadSpec) -> Command {
    let mut command = apply(workload, spec);
    if let Command::ApplyWorkload { organisation, .. } = &mut command {
        *organisation = name("amt");
    }
    command
}

fn with_kib(kib: usize) -> WorkloadSpec {
    let data = json!({ "text": "x".repeat(kib << 10) });
    let map = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "a" }, "data": data });
    WorkloadSpec { manifests: vec![Document::from_value(&map).unwrap()], ..unplaceable() }
}

/// A replica that was restored must refuse the same commands.
fn expect_same_after_restore(federation: &Federation) {
    let state = &federation.state;
    assert_eq!(restored(state).usage(&name("kost")), state.usage(&name("kost")));
}

#[test]
fn deleted_workloads_and_sub_organisations_use_names() {
    let (mut federation, ada) = with_budget(&json!({ "workloads": 2 }));
    let chef = sub_organisation(&mut federation, &ada);
    federation.act(&chef, of_amt("a", unplaceable()));

    for _ in 0..2 {
        federation.act(&ada, apply("b", unplaceable()));
        expect_same_after_restore(&federation);
        federation.act(&ada, Command::DeleteWorkload { name: name("b") });
        expect_same_after_restore(&federation);
    }

    let refusal = federation.refused(&chef, of_amt("c", unplaceable())).to_string();
    assert!(refusal.contains("kost has used its budget of 2") && refusal.contains("coordinators"));
    set_budget(&mut federation, &json!({ "workloads": 3 }));
    federation.act(&chef, of_amt("c", unplaceable()));
}

#[test]
fn full_budget_refuses_only_growth() {
    let (mut federation, ada) = with_budget(&json!({ "storedMiB": 1 }));
    let chef = sub_organisation(&mut federation, &ada);
    let fits = |number: &usize| {
        let outcome = federation.try_to(&chef, of_amt(&format!("w{number}"), with_kib(200)));
        matches!(outcome, Outcome::Accepted(_))
    };
    assert_eq!((0..20).take_while(fits).count(), 6);
    expect_same_after_restore(&federation);

    let refusal = federation.refused(&ada, apply("own", with_kib(1))).to_string();
    assert!(refusal.contains("budget of 1 MiB") && refusal.contains("coordinators"), "{refusal}");
    federation.refused(&chef, of_amt("w0", with_kib(201)));
    federation.act(&chef, of_amt("w0", with_kib(199)));
    federation.organisation("neighbour");

    federation.act(&chef, Command::DeleteWorkload { name: name("w1") });
    federation.act(&ada, apply("own", with_kib(1)));
}

#[test]
fn open_federation_has_no_budgets() {
    let (mut federation, ada) = with_budget(&json!({}));
    set_settings(&mut federation, &json!({ "verbund.de/budgets": { "*": { "workloads": 1 } } }));

    federation.act(&ada, apply("a", unplaceable()));
    federation.act(&ada, apply("b", unplaceable()));
}

#[test]
fn mistyped_setting_is_refused() {
    let (mut federation, ada) = with_budget(&json!({}));
    sub_organisation(&mut federation, &ada);

    for (settings, part) in [
        (json!({ "verbund.de/access": "needtoknow" }), "open, need-to-know"),
        (json!({ "verbund.de/budgets": { "amt": {} } }), "amt does not exist, or has"),
        (json!({ "verbund.de/budgets": { "nobody": {} } }), "nobody does not exist"),
    ] {
        let document = Document::from_value(&settings).unwrap();
        let action = Action::SetPolicy { name: name("federation"), document };

        let refusal = federation.refused(&federation.coordinator(0), Command::Propose { action });
        assert!(refusal.to_string().contains(part), "{refusal}");
    }
}

#[test]
fn upload_that_begins_within_the_budget_is_applied() {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    set_budget(&mut scenario.federation, &json!({ "storedMiB": 1 }));
    let (ada, [first, later]) = (scenario.ada(), parts(&scenario, 1, &["nord"]));

    let federation = &mut scenario.federation;
    for number in 0..9 {
        let part = if number == 0 { first.clone() } else { later.clone() };
        let part = BundlePart { number, count: 9, ciphertext: Der(vec![0; 128 << 10]), ..part };
        federation.act(&ada, Command::UploadBundle(part));
    }
    federation.act(&ada, apply("w", bundled(1, unplaceable())));

    let next = Command::UploadBundle(BundlePart { workload: name("next"), ..first });
    assert!(federation.refused(&ada, next).to_string().contains("budget"));
}
