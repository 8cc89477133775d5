//! Changes of clusters, evidence and consent make a new plan due.

use super::*;

#[test]
fn unplaceable_workload_waits_for_a_fitting_cluster() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    let mut wanted = spec(exclusive(FenceLevel::Guard), AUTOMATIC, None);
    wanted.requirements.labels.insert("tier".to_owned(), "gold".to_owned());

    scenario.federation.act(&ada, apply("w", wanted));
    assert_eq!(scenario.placement("w").waiting, Some(Waiting::NotPlaceable));
    assert_eq!(due(&scenario), []);

    let mut with_label = cluster_spec();
    with_label.labels.insert("tier".to_owned(), "gold".to_owned());
    let agent_key = scenario.agent("c-nord").key.clone();
    let cluster = Command::ApplyCluster {
        name: name("c-nord"),
        site: name("nord"),
        spec: with_label,
        agent_key,
    };
    scenario.federation.act(&ada, cluster);
    assert_eq!(due(&scenario), [workload("w")]);

    let node = scenario.node(1);
    scenario.federation.act(&node, Command::Replan { workload: workload("w") });
    assert_eq!(scenario.active("w")[0].cluster, name("c-nord"));
    assert_eq!(due(&scenario), []);

    // While a workload runs there, neither the label that it needs nor the cluster can be removed.
    let agent_key = scenario.agent("c-nord").key.clone();
    let plain = Command::ApplyCluster {
        name: name("c-nord"),
        site: name("nord"),
        spec: cluster_spec(),
        agent_key,
    };
    conflict(&scenario.federation.refused(&ada, plain), "spec.labels");
    conflict(
        &scenario.federation.refused(&ada, Command::RemoveCluster { name: name("c-nord") }),
        "relocate",
    );
}

#[test]
fn expired_evidence_moves_the_workload() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    let end = scenario.federation.clock + 3_600_000;
    let places = [("nord", 0, end), ("site-b", 1, end * 2)];
    for (site, chef, valid_until) in places {
        let evidence = Evidence {
            name: name(&format!("c5-{site}")),
            subject: EvidenceSubject::Site(name(site)),
            kind: EvidenceKind::C5,
            issuer: "Prüfer".to_owned(),
            document: verbund_model::Hash([1; 32]),
            valid_until,
        };
        let chef = scenario.chefs[chef].clone();
        scenario.federation.act(&chef, Command::ApplyEvidence { evidence });
    }

    let mut wanted = spec(Mode::Parallel { copies: 1 }, AUTOMATIC, None);
    wanted.requirements.evidence = [EvidenceKind::C5].into();
    wanted.requirements.sites = [name("nord")].into();
    scenario.federation.act(&ada, apply("p", wanted.clone()));
    wanted.requirements.sites = [].into();
    scenario.federation.act(&ada, apply("p", wanted));
    assert_eq!(scenario.active("p")[0].cluster, name("c-nord"));

    let replan = Command::Replan { workload: workload("p") };
    let node = scenario.node(1);
    conflict(&scenario.refused_everywhere(&node, replan.clone()), "nothing is due");

    scenario.federation.clock = end + 1;
    assert_eq!(due(&scenario), [workload("p")]);
    assert_eq!(scenario.federation.state.ended_between(end - 1, end), [workload("p")].into());
    assert_eq!(scenario.federation.state.ended_between(end, end + 1), [].into());

    scenario.federation.act(&node, replan);
    assert_eq!(scenario.active("p")[0].cluster, name("c-site-b"));
    assert_eq!(scenario.placement("p").cause, Cause::EvidenceExpired);
}

#[test]
fn changed_consent_makes_a_move_due() {
    let mut scenario = Scenario::new();
    let (ada, chef, node) = (scenario.ada(), scenario.chefs[1].clone(), scenario.node(1));
    scenario.federation.bind(&chef, "b", "chef", UserRole::CloudServiceKunde, &[]);
    let wanted = spec(Mode::Parallel { copies: 1 }, AUTOMATIC, None);
    let (organisation, customer) = (name("kost"), Some(name("b")));
    let command = Command::ApplyWorkload {
        name: workload("p"),
        organisation,
        customer,
        spec: wanted,
        expect: None,
        emergency: None,
    };

    scenario.federation.act(&ada, command);
    assert_eq!(scenario.placement("p").waiting, Some(Waiting::NotPlaceable));

    let consent = |sites: &[&str]| {
        let sites = sites.iter().map(|site| name(site)).collect();
        Command::GiveConsent {
            consent: Consent { customer: name("b"), workload: workload("p"), sites },
        }
    };
    scenario.federation.act(&chef, consent(&["nord"]));
    scenario.federation.act(&node, Command::Replan { workload: workload("p") });
    assert_eq!(scenario.active("p")[0].cluster, name("c-nord"));

    let before = scenario.federation.state.clone();
    scenario.federation.act(&chef, consent(&["site-c"]));
    assert_eq!(scenario.federation.state.concerned_since(&before), [workload("p")].into());
    assert!(scenario.federation.state.is_due(&workload("p"), scenario.federation.clock));
    scenario.federation.act(&node, Command::Replan { workload: workload("p") });
    assert_eq!(scenario.active("p")[0].cluster, name("c-site-c"));
}

/// Only lasting changes to a place concern the workloads there. Values that change often do not.
#[test]
fn only_lasting_changes_of_a_place_affect_its_workloads() {
    let mut scenario = Scenario::new();
    let (ada, agent) = (scenario.ada(), scenario.agent("c-nord"));
    for (workload, site) in [("p", "nord"), ("q", "site-b")] {
        let mut wanted = spec(Mode::Parallel { copies: 1 }, AUTOMATIC, None);
        wanted.requirements.sites = [name(site)].into();
        scenario.federation.act(&ada, apply(workload, wanted));
    }

    let mut concerns = |author: &crate::support::keys::Signer, command: Command| {
        let before = scenario.federation.state.clone();
        scenario.federation.act(author, command);
        let concerned = scenario.federation.state.concerned_since(&before);
        assert_eq!(before.concerned_since(&before), [].into());
        concerned.into_iter().map(|name| name.to_string()).collect::<Vec<_>>()
    };

    let evidence = Evidence {
        name: name("c5"),
        subject: EvidenceSubject::Site(name("nord")),
        kind: EvidenceKind::C5,
        issuer: "Prüfer".to_owned(),
        document: verbund_model::Hash([1; 32]),
        valid_until: u64::MAX,
    };
    assert_eq!(concerns(&ada, Command::ApplyEvidence { evidence }), ["p"]);
    assert_eq!(concerns(&ada, Command::DeleteEvidence { name: name("c5") }), ["p"]);

    let veto =
        LicenceVeto { site: name("nord"), workload: workload("q"), reason: "Lizenz".to_owned() };
    assert_eq!(concerns(&ada, Command::SetLicenceVeto { veto }), ["q"]);
    assert_eq!(
        concerns(&ada, Command::LiftLicenceVeto { site: name("nord"), workload: workload("q") }),
        ["q"]
    );
    assert_eq!(
        concerns(&ada, Command::CordonCluster { name: name("c-nord"), cordoned: true }),
        [""; 0]
    );

    // Free capacity and readiness never move a running copy, but a new version of Kubernetes may.
    let mut seen = observation(true, "");
    seen.foreign.cpu_millis = 77;
    let observe = |observation| Command::Observe { cluster: name("c-nord"), observation };
    assert_eq!(concerns(&agent, observe(seen.clone())), [""; 0]);
    seen.kubernetes.minor += 1;
    assert_eq!(concerns(&agent, observe(seen)), ["p"]);
    assert_eq!(concerns(&agent, Command::RegisterStart { cluster: name("c-nord") }), [""; 0]);
}
