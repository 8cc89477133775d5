//! Resources and events as people see them.

use serde_json::json;
use verbund_machine::{Among, Detail, Reader};
use verbund_model::catalogue::OrderStep;
use verbund_model::resource::{
    Consent, CopyPhase, CopyReport, DatabaseReport, Evidence, EvidenceKind, EvidenceSubject,
    FailoverAuthority, FenceLevel, LeaseLoss, LicenceVeto, Measurement, Mode, UserRole,
};
use verbund_model::view::{Change, Kind};
use verbund_model::{Command, Outcome};

use crate::federation::Federation;
use crate::market::Market;
use crate::scenario::{Scenario, apply, ended, restored, spec, unreachable};
use crate::support::build::{document, entry, name, signed};

/// Returns a scenario with at least one resource of every kind.
fn of_everything() -> Scenario {
    let mut scenario = Scenario::new();
    let set = verbund_model::resource::Action::SetPolicy {
        name: name("regel"),
        document: document("{}"),
    };
    let coordinator = scenario.federation.coordinator(2);
    scenario.federation.act(&coordinator, Command::Propose { action: set });
    let command = Command::ApplyCatalogueEntry {
        name: name("dienst"),
        organisation: name("b"),
        schema_version: 3,
        document: document(r#"{"titel":"Wärme"}"#),
    };
    let chef = scenario.chefs[1].clone();
    scenario.federation.act(&chef, command);

    let ada = scenario.ada();
    let mut wanted =
        spec(Mode::Exclusive { fence: FenceLevel::Guard }, FailoverAuthority::Automatic, None);
    wanted.requirements.sites = [name("nord")].into();
    scenario.federation.act(&ada, apply("w", wanted));

    let evidence = Evidence {
        name: name("c5-nord"),
        subject: EvidenceSubject::Site(name("nord")),
        kind: EvidenceKind::C5,
        issuer: "Prüfer".to_owned(),
        document: verbund_model::Hash([1; 32]),
        valid_until: scenario.federation.clock + 1_000_000,
    };
    scenario.federation.act(&ada, Command::ApplyEvidence { evidence });
    let veto = LicenceVeto { site: name("nord"), workload: name("w"), reason: "Lizenz".to_owned() };
    scenario.federation.act(&ada, Command::SetLicenceVeto { veto });
    let (rule, reason, until) =
        ("georedundancy".to_owned(), "Übergang".to_owned(), scenario.federation.clock + 1_000_000);
    scenario.federation.act(
        &ada,
        Command::RequestException { name: name("nah"), rule, subject: name("w"), reason, until },
    );

    let Command::ApplyWorkload { spec: with_customer, .. } =
        apply("v", spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None))
    else {
        unreachable!()
    };
    let (organisation, customer) = (name("kost"), Some(name("kost")));
    let command = Command::ApplyWorkload {
        name: name("v"),
        organisation,
        customer,
        spec: with_customer,
        expect: None,
        emergency: None,
    };
    scenario.federation.act(&ada, command);
    let consent = Consent { customer: name("kost"), workload: name("v"), sites: [].into() };
    scenario.federation.act(&ada, Command::GiveConsent { consent });

    scenario.find(&ended("c-nord", 1));
    scenario.find(&unreachable("site-c", 0));
    crate::exclusions::exclude_unknown_site(&mut scenario);
    crate::secrets::seal_one(&mut scenario);
    scenario.federation.act(&ada, crate::findings::report("zugang", "nord", None));

    for number in 0..3 {
        let node = scenario.node(number);
        scenario.federation.act(&node, crate::crypto::everything());
    }
    let set = crate::crypto::set(&crate::crypto::hybrid_only(2), &[]);
    let (first, second) = (scenario.federation.coordinator(0), scenario.federation.coordinator(1));
    let verbund_model::Accepted::Waiting { subject, .. } = scenario.federation.act(&first, set)
    else {
        unreachable!()
    };
    scenario.federation.act(&second, Command::Approve { subject });

    scenario.federation.switch_all_on();
    crate::names::name_one(&mut scenario);
    crate::hostings::host(&mut scenario, "site-b", json!({}));
    let primary = crate::databases::start(&mut scenario, "d", crate::databases::with_data());
    crate::data_copies::offer_kinds(&mut scenario);
    scenario.federation.act(&ada, crate::scenario::apply("f", crate::data_copies::with_files()));
    let report = DatabaseReport::Measured(Measurement::Settings {
        skips_standby: true,
        has_own_wal_size: false,
    });
    scenario.federation.act(
        &scenario.agent(&primary),
        Command::ReportDatabase { cluster: name(&primary), workload: name("d"), report },
    );

    let loss = LeaseLoss { since: scenario.federation.clock, is_observed: true };
    for lease_loss in [None, Some(loss)] {
        let copy =
            CopyReport { workload: name("d"), epoch: 1, phase: CopyPhase::Ready, lease_loss };
        let report = Command::ReportCopies { cluster: name(&primary), copies: vec![copy] };
        scenario.federation.act(&scenario.agent(&primary), report);
    }

    let claim = crate::stored_data::claim("data", verbund_model::resource::Usage::Copied);
    let stored = crate::stored_data::report(&primary, "d", &[claim]);
    scenario.federation.act(&scenario.agent(&primary), stored);

    let (organisation, contact) = (name("kost"), Some("Leitstelle".to_owned()));
    scenario
        .federation
        .act(&ada, Command::UpdateOrganisation { organisation, display_name: None, contact });
    scenario.federation.act(
        &first,
        Command::ReviewEvidence { name: name("c5-nord"), accepted: true, reason: String::new() },
    );
    scenario
        .federation
        .act(&first, crate::tasks::apply(&crate::tasks::task(&scenario, Some("kost"))));
    scenario.federation.act(
        &first,
        crate::suspensions::apply(&crate::suspensions::suspension("alarm", &[], &["site-b"], None)),
    );
    scenario.federation.act(&ada, crate::absences::accepting(&scenario, 0, 10));
    scenario.federation.act(&first, crate::reasons::named(first.id, "Leitstelle"));
    scenario.federation.act(&first, crate::sealing::register(&first, second.key.clone()));
    scenario
        .federation
        .act(&first, crate::sealing::apply(crate::sealing::signature(&scenario, &first, 1)));

    let mut market = crate::sign_ins::with_one(Market::on(scenario));
    market.step(market.placing("s", &[]));
    market.step(OrderStep::SetAccess { access: market.sealed(&["kost", "b"]) });
    market.step(OrderStep::Provided {});
    market.provide(Command::DeleteCatalogueEntry { name: name("postgresql") });
    crate::appointments::appoint_one(&mut market.scenario.federation);
    market.scenario
}

#[test]
fn every_kind_is_listed_and_found_by_its_name() {
    let federation = of_everything().federation;
    for kind in Kind::ALL {
        let all = federation.state.list(*kind, None, usize::MAX);
        assert!(!all.is_empty(), "{kind}");
        let mut paged = Vec::new();
        while let [resource] =
            federation.state.list(*kind, paged.last().map(String::as_str), 1).as_slice()
        {
            assert_eq!(resource.kind, *kind);
            assert_eq!(
                federation.state.get(*kind, &resource.metadata.name).as_ref(),
                Some(resource)
            );
            paged.push(resource.metadata.name.clone());
        }
        let names: Vec<_> = all.iter().map(|resource| resource.metadata.name.clone()).collect();
        assert_eq!(paged, names, "{kind}");
        assert_eq!(federation.state.get(*kind, "no.such.name.at.all"), None);
        assert!(federation.state.list(*kind, Some("NO NAME"), 9).is_empty());
    }
}

#[test]
fn resources_have_the_form_of_kubernetes_objects() {
    let mut federation = Federation::new();
    let author = federation.organisation("amt");
    let command = Command::ApplyCatalogueEntry {
        name: name("dienst"),
        organisation: name("amt"),
        schema_version: 3,
        document: document(r#"{"titel":"Wärme"}"#),
    };
    federation.act(&author, command);

    let (version, time) =
        (federation.index, verbund_model::instant::rfc3339(federation.state.time()));
    let entry = serde_json::to_value(federation.state.get(Kind::CatalogueEntry, "dienst").unwrap())
        .unwrap();
    assert_eq!(
        entry,
        json!({
            "apiVersion": "verbund.de/v1",
            "kind": "CatalogueEntry",
            "metadata": {"name": "dienst", "resourceVersion": version, "created": time, "changed": time},
            "spec": {"organisation": "amt", "schemaVersion": 3, "document": {"titel": "Wärme"}},
            "status": null,
        })
    );

    let node = serde_json::to_value(federation.state.get(Kind::Node, "0.1").unwrap()).unwrap();
    assert_eq!(node["spec"]["site"], "nord");
    assert_eq!(node["status"], json!({"standing": "active"}));
    assert_eq!(node["metadata"]["created"], "2026-01-01T00:00:00.000Z");

    let federation_view =
        serde_json::to_value(federation.state.get(Kind::Federation, "dvc").unwrap()).unwrap();
    assert_eq!(federation_view["spec"]["coordinators"]["threshold"], 2);
    assert_eq!(federation_view["status"]["id"], json!(federation.state.federation().value.id));
    let binding =
        federation.state.get(Kind::RoleBinding, "amt.chef.cloud-service-anbieter").unwrap();
    assert_eq!(binding.spec["role"], "cloud-service-anbieter");
}

#[test]
fn events_list_the_changes_in_order() {
    let mut federation = Federation::new();
    let author = federation.organisation("amt");
    let key = federation.ring.p256().key;
    federation
        .act(&author, Command::CreateUser { organisation: name("amt"), user: name("eva"), key });
    federation.bind(&author, "amt", "eva", UserRole::Auditor, &[]);

    let delete = Command::DeleteUser { organisation: name("amt"), user: name("eva") };
    let statement = federation.statement(&author, delete);
    let bytes = entry(federation.clock, &signed(&author, statement.to_payload()));
    let applied = federation.apply_bytes(&bytes);
    assert!(matches!(applied.outcome, Some(Outcome::Accepted(_))));

    let told: Vec<_> = applied
        .events
        .iter()
        .map(|event| event.render())
        .map(|event| (event.part, event.change, event.resource.kind, event.resource.metadata.name))
        .collect();
    let key = told[1].3.clone();
    let wanted = [
        (0, Change::Deleted, Kind::RoleBinding, "amt.eva.auditor".to_owned()),
        (1, Change::Updated, Kind::Key, key.clone()),
        (2, Change::Deleted, Kind::User, "amt.eva".to_owned()),
    ];
    assert_eq!(told, wanted);
    assert_eq!(federation.state.get(Kind::Key, &key).unwrap().status["revoked"], true);
}

#[test]
fn spec_contains_the_submitted_fields() {
    let state = of_everything().federation.state;
    let workload = state.get(Kind::Workload, "w").unwrap();
    assert_eq!(workload.spec["mode"], json!({"exclusive": {"fence": "guard"}}));
    assert_eq!(
        (&workload.spec["organisation"], &workload.status["deleting"]),
        (&json!("kost"), &json!(false))
    );
    let cluster = state.get(Kind::Cluster, "c-nord").unwrap();
    assert_eq!(
        (&cluster.spec["site"], &cluster.spec["zone"]),
        (&json!("nord"), &json!("internal"))
    );
    assert_eq!(
        (&cluster.status["standing"], &cluster.status["observation"]["ready"]),
        (&json!("active"), &json!(true))
    );
    let placement = state.get(Kind::Placement, "w").unwrap();
    assert_eq!(placement.status["copies"][0]["cluster"], "c-nord");
    let veto = state.get(Kind::LicenceVeto, "nord.w").unwrap();
    assert_eq!(veto.metadata.name, "nord.w");
}

#[test]
fn indexes_list_exactly_the_matching_resources() {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    let ada = scenario.ada();
    for workload in ["v", "w"] {
        let wanted = spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None);
        scenario.federation.act(&ada, apply(workload, wanted));
        let (name, workload, reason) = (name(workload), name(workload), "slow".to_owned());
        scenario
            .federation
            .act(&ada, Command::OpenIncident { name, workload, reason, customer: None });
    }
    scenario.federation.act(&ada, Command::CloseIncident { name: name("v") });

    for state in [&scenario.federation.state, &restored(&scenario.federation.state)] {
        let names = |kind, among, after| -> Vec<String> {
            let all = state.list_for(&Reader::Everything, (kind, &among, Detail::Whole), after, 9);
            all.into_iter().map(|one| one.metadata.name).collect()
        };

        assert_eq!(names(Kind::Incident, Among::Open, None), ["w"]);
        assert!(names(Kind::Incident, Among::Open, Some("w")).is_empty());
        assert_eq!(names(Kind::Incident, Among::Workload(name("v")), None), ["v"]);
        assert!(names(Kind::Change, Among::Open, None).is_empty());
        assert_eq!(names(Kind::Change, Among::Workload(name("v")), None).len(), 1);
        assert_eq!(names(Kind::Workload, Among::Open, None), ["v", "w"]);
    }
}
