//! A job changes only listed fields, moves nothing, and cannot get rid of a customer.

use serde_json::{Value, json};
use verbund_model::Command;
use verbund_model::resource::{Consent, Coverage, Stage, UserRole, Workload, WorkloadSpec};

use super::Scene;
use super::releases::open;
use crate::exclusions::{exclude, organisation_order};
use crate::market::{Market, ordered_spec, workload};
use crate::scenario::observation;
use crate::secrets::sealed;
use crate::support::build::name;
use crate::support::keys::Signer;

/// The workload `db` with an open change for releases, and a job for it.
struct Pipeline {
    market: Market,
    job: Signer,
}

impl Pipeline {
    /// A customer consents to the site `nord`.
    fn new(format: u32, stage: Stage, customer: Option<&str>) -> Self {
        let mut scene = Scene::on(Market::with_format(format));
        let job = scene.sign_in(&[UserRole::Softwarebetreiber]);
        let mut market = scene.market;

        let mut spec = ordered_spec();
        spec.requirements.stage = stage;
        market.provide(workload("b", customer, spec));
        market.provide(open("freigabe", Some(Coverage::Releases)));

        if let Some(customer) = customer {
            let (customer, sites) = (name(customer), [name("nord")].into());
            let consent = Consent { customer, workload: name("db"), sites };
            market.scenario.federation.act(&market.customer, Command::GiveConsent { consent });
        }
        Self { market, job }
    }

    fn stored(&self) -> Workload {
        self.market.scenario.federation.state.workload(&name("db")).unwrap().value.clone()
    }

    fn has_consent(&self) -> bool {
        self.market.scenario.federation.state.consent(&name("db")).is_some()
    }

    /// Returns the command that applies the stored workload with another value for a field of its
    /// document.
    fn changing(&self, field: &str, value: Value) -> Command {
        let stored = self.stored();
        let mut document = json!({ "spec": stored.spec });
        document["spec"]["customer"] = json!(stored.customer);
        *field.split('.').fold(&mut document, |at, step| &mut at[step]) = value;

        let customer = document["spec"].as_object_mut().unwrap().remove("customer").unwrap();
        let spec: WorkloadSpec = serde_json::from_str(&document["spec"].to_string()).unwrap();
        workload("b", customer.as_str(), spec)
    }

    fn act(&mut self, command: Command) {
        self.market.scenario.federation.act(&self.job, command);
    }

    #[track_caller]
    fn refused(&mut self, command: Command, part: &str) {
        let before = (self.stored(), self.has_consent());
        self.market.refused(&self.job, command, part);
        assert_eq!((self.stored(), self.has_consent()), before);
    }

    /// Returns the command that closes a new incident about a vulnerability.
    fn vulnerability(&mut self) -> Command {
        let cluster = self.market.cluster();
        let site = ["c-nord", "c-site-b", "c-site-c"].iter().position(|one| *one == cluster);
        let scenario = &mut self.market.scenario;
        let report = Command::ReportVulnerability { cluster: name(&cluster), workload: name("db") };
        scenario.federation.act(&scenario.node(site.unwrap()), report);

        let name = scenario.federation.state.incidents().next().unwrap().value.name.clone();
        Command::CloseIncident { name }
    }

    fn open_incidents(&self) -> usize {
        let state = &self.market.scenario.federation.state;
        state.incidents().filter(|held| !held.value.resolved).count()
    }
}

fn unlisted() -> Vec<(&'static str, Value)> {
    let kind = json!({ "group": "apps", "version": "v1", "kind": "Deployment" });
    vec![
        ("spec.customer", json!("kost")),
        ("spec.requirements.zone", json!("external")),
        ("spec.requirements.schutzbedarf", json!("normal")),
        ("spec.requirements.confidentiality", json!("public")),
        ("spec.requirements.networks", json!([])),
        ("spec.requirements.important", json!(true)),
        ("spec.requirements.kubernetesMin", json!({ "major": 1, "minor": 30 })),
        ("spec.requirements.kubernetesMax", json!({ "major": 1, "minor": 40 })),
        ("spec.requirements.kinds", json!([kind])),
        ("spec.requirements.storageClasses", json!(["fast"])),
        ("spec.requirements.ingressClasses", json!(["nginx"])),
        ("spec.requirements.evidence", json!(["c5"])),
        ("spec.requirements.sites", json!(["site-c"])),
        ("spec.requirements.labels", json!({ "disk": "nvme" })),
        ("spec.mode", json!({ "parallel": { "copies": 2 } })),
        ("spec.priority", json!(9)),
        ("spec.stopBudget", json!(1_000)),
        ("spec.rto", json!(60)),
        ("spec.rpo", json!(60)),
        ("spec.failover", json!("manual")),
        ("spec.maintenance.windows", json!([{ "days": ["sun"], "from": "02:00", "to": "04:00" }])),
    ]
}

#[test]
fn unlisted_field_is_refused_by_name() {
    let mut pipeline = Pipeline::new(8, Stage::Production, None);

    for (field, value) in unlisted() {
        pipeline.refused(pipeline.changing(field, value), &format!("cannot change {field} of db"));
    }
}

/// These fields need a larger setting before the log would accept them from anybody.
#[test]
fn data_standby_and_names_are_not_listed() {
    let pipeline = Pipeline::new(8, Stage::Production, None);
    let old = pipeline.stored();

    for (field, value) in [
        ("spec.data", json!({ "volumes": ["files"] })),
        ("spec.standby", json!({ "distance": "georedundant" })),
        ("spec.names", json!([{ "host": "db.dvc.example" }])),
    ] {
        let Command::ApplyWorkload { spec, .. } = pipeline.changing(field, value) else { panic!() };
        let new = Workload { spec, ..old.clone() };
        let refusal = verbund_machine::check_lent_fields(&old, Some(&new), 8).unwrap_err();
        assert!(refusal.to_string().contains(field), "{refusal}");
    }
}

#[test]
fn format_7_and_personal_keys_accept_unlisted_fields() {
    let (mut earlier, mut personal) =
        (Pipeline::new(7, Stage::Production, None), Pipeline::new(8, Stage::Production, None));

    for (field, value) in unlisted() {
        earlier.act(earlier.changing(field, value.clone()));
        personal.market.provide(personal.changing(field, value));
    }
    assert_eq!(earlier.stored(), personal.stored());
}

#[test]
fn listed_fields_are_released() {
    let mut pipeline = Pipeline::new(8, Stage::Production, None);
    for secret in ["password", "rest"] {
        pipeline.act(Command::ApplySecret {
            workload: name("db"),
            name: name(secret),
            sealed: sealed(&pipeline.market.scenario, 1, &["nord", "site-b", "site-c"]),
            same_values: false,
            delegated: false,
        });
    }

    let map = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "a" } });
    for (field, value) in [
        ("spec.manifests", json!([map])),
        ("spec.secrets", json!(["password"])),
        ("spec.sealedManifests", json!(["rest"])),
        ("spec.requirements.amounts.pods", json!(4)),
        ("spec.hold", json!(["c-nord"])),
    ] {
        let before = pipeline.stored();
        pipeline.act(pipeline.changing(field, value));
        assert_ne!(pipeline.stored(), before, "{field}");
    }
}

#[test]
fn test_workload_without_a_customer_has_no_list() {
    let mut pipeline = Pipeline::new(8, Stage::Test, None);

    pipeline.act(pipeline.changing("spec.requirements.schutzbedarf", json!("normal")));
    pipeline.act(Command::DeleteWorkload { name: name("db") });

    assert!(pipeline.market.scenario.federation.state.workload(&name("db")).is_none());
}

#[test]
fn larger_amounts_do_not_move_production() {
    let grown = |format| {
        let mut pipeline = Pipeline::new(format, Stage::Production, None);
        let (cluster, mut observation) = (pipeline.market.cluster(), observation(true, ""));
        observation.allocatable.cpu_millis = 2_000;
        observation.measured += 1;

        let scenario = &mut pipeline.market.scenario;
        let observe = Command::Observe { cluster: name(&cluster), observation };
        scenario.federation.act(&scenario.agent(&cluster), observe);

        let command = pipeline.changing("spec.requirements.amounts.cpuMillis", json!(8_000));
        (pipeline, cluster, command)
    };

    let (mut pipeline, cluster, command) = grown(8);
    pipeline.refused(command.clone(), &format!("would move db away from {cluster}"));
    pipeline.market.provide(command);
    assert_ne!(pipeline.market.cluster(), cluster);

    let (mut pipeline, cluster, command) = grown(7);
    pipeline.act(command);
    assert_ne!(pipeline.market.cluster(), cluster);
}

#[test]
fn job_cannot_get_rid_of_the_customer_at_any_stage() {
    for stage in [Stage::Production, Stage::Test] {
        let mut pipeline = Pipeline::new(8, stage, Some("kost"));
        let lower = pipeline.changing("spec.requirements.schutzbedarf", json!("normal"));
        pipeline.refused(lower, "spec.requirements.schutzbedarf");
        pipeline.refused(pipeline.changing("spec.customer", Value::Null), "consent of kost");
        pipeline.refused(Command::DeleteWorkload { name: name("db") }, "a sign-in cannot");

        // Without its customer, the workload would run again.
        let (market, withdraw) =
            (&mut pipeline.market, Command::WithdrawConsent { workload: name("db") });
        market.scenario.federation.act(&market.customer, withdraw);
        pipeline.refused(pipeline.changing("spec.customer", Value::Null), "spec.customer");
    }
}

#[test]
fn format_7_lets_a_job_drop_the_consent() {
    let mut pipeline = Pipeline::new(7, Stage::Production, Some("kost"));
    pipeline.act(pipeline.changing("spec.customer", Value::Null));
    assert!(!pipeline.has_consent());

    let mut pipeline = Pipeline::new(7, Stage::Test, Some("kost"));
    pipeline.act(Command::DeleteWorkload { name: name("db") });
    assert!(!pipeline.has_consent());
}

#[test]
fn operator_changes_the_customer_only_after_the_withdrawal() {
    let mut pipeline = Pipeline::new(8, Stage::Production, Some("kost"));
    let operator = pipeline.market.provider.clone();

    for customer in [Value::Null, json!("c")] {
        let command = pipeline.changing("spec.customer", customer);
        pipeline.market.refused(&operator, command, "consent of kost");
    }
    assert!(pipeline.has_consent());

    let market = &mut pipeline.market;
    let withdraw = Command::WithdrawConsent { workload: name("db") };
    market.scenario.federation.act(&market.customer, withdraw);
    pipeline.market.provide(pipeline.changing("spec.customer", Value::Null));
    assert_eq!(pipeline.stored().customer, None);
}

#[test]
fn consent_of_an_excluded_customer_does_not_bind() {
    let mut pipeline = Pipeline::new(8, Stage::Production, None);
    pipeline.market.provide(pipeline.changing("spec.customer", json!("c")));

    let scenario = &mut pipeline.market.scenario;
    let customer = scenario.chefs[2].clone();
    let consent = Consent { customer: name("c"), workload: name("db"), sites: [].into() };
    scenario.federation.bind(&customer, "c", "chef", UserRole::CloudServiceKunde, &[]);
    scenario.federation.act(&customer, Command::GiveConsent { consent });
    exclude(scenario, organisation_order(&scenario.federation, "c"));

    pipeline.market.provide(pipeline.changing("spec.customer", Value::Null));
    assert!(!pipeline.has_consent());
}

#[test]
fn only_a_personal_key_closes_a_vulnerability() {
    let mut pipeline = Pipeline::new(8, Stage::Production, None);
    let close = pipeline.vulnerability();
    pipeline.refused(close.clone(), "personal key");
    assert_eq!(pipeline.open_incidents(), 1);
    pipeline.market.provide(close);
    assert_eq!(pipeline.open_incidents(), 0);

    let mut earlier = Pipeline::new(7, Stage::Production, None);
    let close = earlier.vulnerability();
    earlier.act(close);
    assert_eq!(earlier.open_incidents(), 0);
}

#[test]
fn job_never_deletes_data() {
    for format in [7, 8] {
        let mut pipeline = Pipeline::new(format, Stage::Test, None);
        let who_may_clear = |pipeline: &Pipeline| {
            let federation = &pipeline.market.scenario.federation;
            [&pipeline.job, &pipeline.market.provider].map(|author| {
                federation
                    .state
                    .authorise_clearing(&author.id, &name("db"), federation.clock)
                    .is_ok()
            })
        };

        assert_eq!(who_may_clear(&pipeline), [false, true]);
        pipeline.act(Command::DeleteWorkload { name: name("db") });
        assert_eq!(who_may_clear(&pipeline), [false, true]);
    }
}
