//! With `need-to-know`, each key sees its share, and a watch of that share stays complete.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use verbund_machine::Reader;
use verbund_model::catalogue::OrderStep;
use verbund_model::resource::{Action, FailoverAuthority, Mode, SignIn, Usage, UserRole};
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, Document, WrittenResource};

use crate::databases::{Scene, with_data};
use crate::exclusions::{exclude, organisation_order};
use crate::federation::Federation;
use crate::market::{self, Market, ordered_spec};
use crate::scenario::{Scenario, apply, restored, spec};
use crate::secrets::sealed;
use crate::support::build::name;
use crate::support::keys::Signer;
use crate::support::watcher::{Watcher, listed};
use crate::{data_copies, stored_data};

/// Returns the resources that a key sees, each as `kinds/name`.
fn seen(federation: &Federation, author: &Signer) -> BTreeSet<String> {
    let all = listed(&federation.state, &author.id).into_keys();
    all.map(|(kind, name)| format!("{}/{name}", kind.plural())).collect()
}

#[track_caller]
fn expect(federation: &Federation, author: &Signer, shown: &[&str], hidden: &[&str]) {
    let (own, all) = (seen(federation, author), seen(federation, &federation.coordinator(0)));
    for one in shown {
        assert!(own.contains(*one), "{one} is hidden: {own:?}");
    }
    for one in hidden {
        assert!(all.contains(*one), "{one} does not exist: {all:?}");
        assert!(!own.contains(*one), "{one} is shown");
    }
}

fn shown(federation: &Federation, author: &Signer, kind: Kind, name: &str) -> Value {
    json!(listed(&federation.state, &author.id)[&(kind, name.to_owned())])
}

pub fn set_settings(federation: &mut Federation, settings: &Value) {
    let document = Document::from_value(settings).unwrap();
    let action = Action::SetPolicy { name: name("federation"), document };

    let proposed = federation.act(&federation.coordinator(0), Command::Propose { action });
    let Accepted::Waiting { subject, .. } = proposed else { panic!("{proposed:?}") };
    federation.act(&federation.coordinator(1), Command::Approve { subject });
}

pub fn restrict(federation: &mut Federation) {
    set_settings(federation, &json!({ "verbund.de/access": "need-to-know" }));
}

/// Creates a user with these roles, and watches its share.
fn user(
    federation: &mut Federation,
    administrator: &Signer,
    id: &str,
    roles: &[UserRole],
) -> Signer {
    let (organisation, user) = id.split_once('.').unwrap();
    let key = federation.ring.p256();
    let create = Command::CreateUser {
        organisation: name(organisation),
        user: name(user),
        key: key.key.clone(),
    };

    federation.act(administrator, create);
    roles.iter().for_each(|role| federation.bind(administrator, organisation, user, *role, &[]));
    watch(federation, &key);
    key
}

fn watch(federation: &mut Federation, author: &Signer) {
    federation.watchers.push(Watcher::new(&federation.state, author.id));
}

/// Creates an organisation without a site. Returns its administrator, who takes every role.
fn stranger(federation: &mut Federation, organisation: &str) -> Signer {
    let chef = federation.organisation(organisation);
    for role in [UserRole::Softwarebetreiber, UserRole::CloudServiceKunde, UserRole::Auditor] {
        federation.bind(&chef, organisation, "chef", role, &[]);
    }

    let roles = federation.state.organisation(&name(organisation)).unwrap().value.roles.clone();
    let roles = roles.into_iter().filter(|role| json!(role) != "koordinierungsstelle").collect();
    let set = Command::SetOrganisationRoles { organisation: name(organisation), roles };
    federation.act(&federation.coordinator(0), set);
    watch(federation, &chef);
    chef
}

fn open_incident(ticket: &str, workload: &str) -> Command {
    let (workload, reason) = (name(workload), "slow".to_owned());
    Command::OpenIncident { name: name(ticket), workload, reason, customer: None }
}

fn set_secret(scenario: &Scenario, workload: &str) -> Command {
    let (workload, sealed) = (name(workload), sealed(scenario, 1, &["nord"]));
    Command::ApplySecret {
        workload,
        name: name("pw"),
        sealed,
        same_values: false,
        delegated: false,
    }
}

/// Returns the kinds of which a key sees a resource that mentions the text.
fn mentioning(federation: &Federation, author: &Signer, text: &str) -> BTreeSet<Kind> {
    let all = listed(&federation.state, &author.id).into_values();
    all.filter(|one| json!(one).to_string().contains(text)).map(|one| one.kind).collect()
}

#[test]
fn stranger_sees_nothing_of_a_failover() {
    for mut database in [Scene::current(), Scene::following(data_copies::with_files())] {
        let ada = database.scenario.ada();
        let federation = &mut database.scenario.federation;
        federation.switch_all_on();
        restrict(federation);
        let owner = user(federation, &ada, "kost.ops", &[UserRole::Softwarebetreiber]);
        let other = stranger(federation, "other");

        let workload = federation.state.workloads().next().unwrap().value.name.to_string();
        let primary = database.active().unwrap();
        let claim = stored_data::claim("rows", Usage::Copied);
        let agent = database.scenario.agent(&primary);
        database
            .scenario
            .federation
            .act(&agent, stored_data::report(&primary, &workload, &[claim]));
        database.lose(&primary);

        let (federation, marker) = (&database.scenario.federation, format!("\"{workload}\""));
        let all = mentioning(federation, &federation.coordinator(0), &marker);
        assert!(
            all.is_superset(&[Kind::Placement, Kind::Outage, Kind::StoredData].into()),
            "{all:?}"
        );
        assert!(all.contains(&Kind::Replication) || all.contains(&Kind::DataCopy), "{all:?}");

        assert_eq!(mentioning(federation, &other, &marker), [].into());
        assert_eq!(mentioning(federation, &owner, &marker), &all - &[Kind::Verdict].into());
        assert_eq!(mentioning(federation, &other, "\"ops\""), [].into());
    }
}

#[test]
fn key_without_a_role_sees_itself_and_the_members() {
    let mut scenario = Scenario::new();
    let (ada, federation) = (scenario.ada(), &mut scenario.federation);
    federation.switch_all_on();
    let new = user(federation, &ada, "kost.new", &[]);
    federation.act(&ada, apply("akte", with_data()));

    expect(federation, &new, &["workloads/akte", "users/b.chef"], &[]);
    restrict(federation);
    let hidden = ["workloads/akte", "users/kost.ada", "clusters/c-nord"];
    expect(federation, &new, &["users/kost.new", "sites/nord", "organisations/b"], &hidden);

    let lookup = |kind| federation.state.check_lookup(&federation.state.reader(&new.id), kind, "x");
    assert!(lookup(Kind::Workload).is_err() && lookup(Kind::Site).is_ok());

    federation.bind(&ada, "kost", "new", UserRole::Softwarebetreiber, &[]);
    expect(federation, &new, &hidden, &["users/b.chef"]);
}

#[test]
fn switch_waits_for_its_log_format() {
    let mut scenario = Scenario::new();
    let (ada, federation) = (scenario.ada(), &mut scenario.federation);
    federation.switch_on(7);
    let new = user(federation, &ada, "kost.new", &[]);
    restrict(federation);

    assert_eq!(federation.state.reader(&new.id), Reader::Everything);
    federation.switch_all_on();
    assert_ne!(federation.state.reader(&new.id), Reader::Everything);
    assert_eq!(restored(&federation.state).reader(&new.id), federation.state.reader(&new.id));
}

#[test]
fn only_operators_of_sites_and_central_auditors_see_everything() {
    let mut scenario = Scenario::new();
    let (ada, chef, federation) =
        (scenario.ada(), scenario.chefs[1].clone(), &mut scenario.federation);
    federation.switch_all_on();
    restrict(federation);

    let auditor = user(federation, &chef, "b.audit", &[UserRole::Auditor]);
    let portal = user(federation, &ada, "kost.web", &[UserRole::Portal, UserRole::Auditor]);
    let other = stranger(federation, "other");
    watch(federation, &chef);

    let sees_all = |federation: &Federation| {
        [&chef, &auditor, &portal, &other]
            .map(|one| federation.state.reader(&one.id) == Reader::Everything)
    };
    assert_eq!(sees_all(federation), [true, true, false, false]);

    federation.act(&federation.coordinator(0), Command::SuspendOrganisation { name: name("b") });
    assert_eq!(sees_all(federation), [false; 4]);
    federation.act(&federation.coordinator(0), Command::ResumeOrganisation { name: name("b") });
    assert_eq!(sees_all(federation), [true, true, false, false]);
}

/// Returns a restricted market with a user of the customer, one of the provider, and a stranger.
fn parties(mut market: Market) -> (Market, [Signer; 3]) {
    let (customer, provider) = (market.customer.clone(), market.provider.clone());
    let federation = &mut market.scenario.federation;
    restrict(federation);

    let buyer = user(federation, &customer, "kost.buyer", &[UserRole::CloudServiceKunde]);
    let seller = user(federation, &provider, "b.seller", &[UserRole::CloudServiceAnbieter]);
    let other = stranger(federation, "other");
    (market, [buyer, seller, other])
}

#[test]
fn customer_sees_the_outline_of_its_service() {
    let (mut market, [buyer, seller, other]) = parties(Market::new());
    market.activate(&["nord"]);
    market.provide(open_incident("slow", "db"));
    market.provide(set_secret(&market.scenario, "db"));

    let federation = &market.scenario.federation;
    let all = ["orders/db", "workloads/db", "placements/db", "consents/db", "incidents/slow"];
    expect(federation, &buyer, &all, &["users/b.seller"]);
    expect(federation, &seller, &all, &["users/kost.buyer"]);
    assert_eq!(mentioning(federation, &other, "\"db\""), [].into());

    let manifests =
        |by| shown(federation, by, Kind::Workload, "db")["spec"]["manifests"].is_array();
    let values = |by| shown(federation, by, Kind::Secret, "db.pw")["spec"]["ciphertext"] != "";
    assert_eq!([manifests(&seller), manifests(&buyer)], [true, false]);
    assert_eq!([values(&seller), values(&buyer)], [true, false]);

    market.step(OrderStep::End {});
    market.wait(400 * market::DAY);
    market.delete_workload();
    market.step(OrderStep::Stopped {});
    market.wait(400 * market::DAY);
    market.step(OrderStep::Cleared {});
    market.wait(500 * market::DAY);
    assert!(market.scenario.federation.state.order(&name("db")).is_none());
}

#[test]
fn customer_sees_a_shared_workload_while_its_order_lasts() {
    let (mut market, [buyer, _, other]) = parties(Market::sharing());
    let shared = ["workloads/portal", "placements/portal"];
    expect(&market.scenario.federation, &buyer, &shared, &[]);
    expect(&market.scenario.federation, &other, &[], &shared);

    market.step(OrderStep::End {});
    market.wait(400 * market::DAY);
    market.step(OrderStep::Stopped {});
    market.wait(400 * market::DAY);
    market.step(OrderStep::Cleared {});
    expect(&market.scenario.federation, &buyer, &["orders/db"], &shared);
}

#[test]
fn former_customer_loses_sight_of_a_workload() {
    let (mut market, [buyer, _, other]) = parties(Market::new());
    let both = ["workloads/db", "placements/db"];

    market.provide(market::workload("b", Some("kost"), ordered_spec()));
    expect(&market.scenario.federation, &buyer, &both, &[]);

    market.provide(market::workload("b", Some("other"), ordered_spec()));
    expect(&market.scenario.federation, &buyer, &[], &both);
    expect(&market.scenario.federation, &other, &both, &[]);
}

#[test]
fn taker_sees_a_workload_from_the_proposal_on() {
    let (mut market, [_, _, other]) = parties(Market::new());
    market.activate(&["nord"]);
    market.provide(set_secret(&market.scenario, "db"));
    let order = organisation_order(&market.scenario.federation, "b");
    exclude(&mut market.scenario, order);

    let (federation, all) = (&mut market.scenario.federation, ["workloads/db", "secrets/db.pw"]);
    expect(federation, &other, &[], &all);
    let action = Action::HandOverWorkload { workload: name("db"), organisation: name("other") };
    let proposed = federation.act(&federation.coordinator(0), Command::Propose { action });
    let Accepted::Waiting { subject, .. } = proposed else { panic!("{proposed:?}") };
    expect(federation, &other, &all, &["orders/db"]);

    federation.act(&federation.coordinator(1), Command::Approve { subject });
    federation.act(&other, Command::TakeWorkload { proposal: subject });
    expect(federation, &other, &["orders/db", "placements/db"], &[]);
    assert!(shown(federation, &other, Kind::Workload, "db")["spec"]["manifests"].is_array());
}

#[test]
fn job_sees_its_workloads_and_their_orders() {
    let (mut market, _) = parties(Market::new());
    market.activate(&["nord"]);
    market.provide(market::shared_workload(ordered_spec()));

    let federation = &mut market.scenario.federation;
    let roles = [UserRole::Portal, UserRole::Softwarebetreiber, UserRole::CloudServiceAnbieter];
    let (portal, job) =
        (user(federation, &market.provider, "b.ci", &roles), federation.ring.p256());
    let sign_in = SignIn {
        name: job.id,
        key: job.key.clone(),
        by: portal.id,
        organisation: name("b"),
        user: name("ci"),
        subject: name("7f3a9c21d04be655"),
        source: String::new(),
        roles: [UserRole::Softwarebetreiber].into(),
        workloads: ["d*".to_owned()].into(),
        until: federation.clock + 600_000,
    };
    federation.act(&portal, Command::Apply { resource: WrittenResource::SignIn(sign_in) });

    let hidden = ["workloads/portal", "placements/portal", "users/b.ci", "users/b.chef"];
    expect(federation, &job, &["workloads/db", "orders/db", "clusters/c-nord"], &hidden);

    let reader = federation.state.reader(&job.id);
    let lookup = |name| federation.state.check_lookup(&reader, Kind::Workload, name).is_ok();
    assert_eq!(["db2", "portal", "none"].map(lookup), [true, false, false]);
}

#[test]
fn refusal_names_no_other_owner() {
    let (mut market, [.., other]) = parties(Market::new());
    market.activate(&["nord"]);
    market.provide(open_incident("slow", "db"));

    let wanted = spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None);
    let commands = [
        market::workload("other", None, wanted),
        Command::DeleteWorkload { name: name("db") },
        Command::Failover { workload: name("db"), to: None, accept_loss: false },
        Command::WithdrawConsent { workload: name("db") },
        Command::CloseIncident { name: name("slow") },
        market::order(OrderStep::End {}),
        market::order(OrderStep::Approve {}),
        set_secret(&market.scenario, "db"),
    ];

    let federation = &mut market.scenario.federation;
    let naming = |federation: &mut Federation| {
        let words = commands.iter().map(|one| federation.refused(&other, one.clone()).to_string());
        words.filter(|it| it.contains("organisation b") || it.contains("organisation kost")).count()
    };
    assert_eq!(naming(federation), 0);
    set_settings(federation, &json!({}));
    assert_eq!(naming(federation), commands.len());
}

#[test]
fn workload_with_the_name_of_an_order_does_not_reveal_its_parties() {
    let (mut market, [.., other]) = parties(Market::new());
    let (customer, placing) = (market.customer.clone(), market::order(market.placing("s", &[])));
    let federation = &mut market.scenario.federation;
    federation.act(&customer, placing);

    let wanted = spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None);
    let names_customer = |federation: &mut Federation| {
        let command = market::workload("other", None, wanted.clone());
        federation.refused(&other, command).to_string().contains("kost")
    };
    assert!(!names_customer(federation));
    set_settings(federation, &json!({}));
    assert!(names_customer(federation));
}

#[test]
fn deleted_user_leaves_no_id_in_the_state() {
    for is_restricted in [false, true] {
        let mut market = Market::new();
        let (administrator, federation) =
            (market.customer.clone(), &mut market.scenario.federation);
        let roles = [UserRole::CloudServiceKunde];
        let anna = user(federation, &administrator, "kost.anna", &roles);
        if is_restricted {
            restrict(federation);
        }

        let placing = market::order(market.placing("s", &[]));
        let federation = &mut market.scenario.federation;
        federation.act(&anna, placing);
        let delete = Command::DeleteUser { organisation: name("kost"), user: name("anna") };
        federation.act(&administrator, delete);

        let left = mentioning(federation, &federation.coordinator(0), "\"anna\"");
        let expected = if is_restricted { [].into() } else { [Kind::Key, Kind::OrderEvent].into() };
        assert_eq!(left, expected);
    }
}
