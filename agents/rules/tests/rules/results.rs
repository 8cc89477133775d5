use serde_json::{Value, json};
use verbund_model::resource::EvidenceSubject;
use verbund_rules::{Excepted, Excuses, NAMESPACE, POD, Problem, Report, RuleOutcome, Tally};

use crate::{NOW, pod, read, run, tally};

fn namespace(name: &str, labels: Value) -> (&'static str, Value) {
    (NAMESPACE, json!({ "metadata": { "name": name, "labels": labels } }))
}

fn names(tally: &Tally) -> Vec<String> {
    tally.objects.iter().map(ToString::to_string).collect()
}

#[test]
fn workload_cannot_pose_as_a_system_namespace() {
    let mut objects = vec![
        namespace("kube-system", json!({})),
        namespace("logs", json!({ "verbund.de/system": "true" })),
        namespace(
            "kube-kfz",
            json!({ "verbund.de/workload": "kube-kfz", "verbund.de/system": "true" }),
        ),
        namespace("other", json!({})),
    ];
    objects.extend(["kube-system", "logs", "kube-kfz", "other"].map(|name| (POD, pod(name, "p"))));

    let broken = |namespaces| {
        names(&tally(json!({ "expression": "false", "namespaces": namespaces }), &objects))
    };
    assert_eq!(broken("workloads"), ["kube-kfz/p", "other/p"]);
    assert_eq!(broken("system"), ["kube-system/p", "logs/p"]);
    assert_eq!(broken("all").len(), 4);
}

#[test]
fn ended_pods_and_namespaces_without_pods_are_left_out() {
    let mut ended = pod("b", "job");
    ended["status"] = json!({ "phase": "Succeeded" });
    let objects =
        [namespace("a", json!({})), namespace("b", json!({})), (POD, pod("a", "p")), (POD, ended)];

    assert_eq!(names(&tally(json!({ "expression": "false" }), &objects)), ["a/p"]);
    assert_eq!(
        names(&tally(json!({ "expression": "false", "appliesTo": NAMESPACE }), &objects)),
        ["a"]
    );
}

#[test]
fn related_has_the_objects_of_the_namespace_and_of_the_cluster() {
    let node = ("v1/Node", json!({ "metadata": { "name": "n" } }));
    let objects = [node, (POD, pod("a", "1")), (POD, pod("b", "2")), (POD, pod("b", "3"))];
    let expression = "size(related.Node) == 1 && size(related.Pod) - 1 == 0";
    let found = tally(json!({ "with": [POD, "v1/Node"], "expression": expression }), &objects);
    assert_eq!((found.checked, names(&found)), (3, vec!["b/2".to_owned(), "b/3".to_owned()]));
}

#[test]
fn missing_right_ends_only_the_rules_that_need_it() {
    let rules = [json!({ "id": "a", "with": ["v1/Service"] }), json!({ "id": "b" })]
        .map(|one| read(one).unwrap());
    let (mut run, forbidden) =
        (run(&rules, Value::Null), Problem::Forbidden("v1/Service".to_owned()));
    run.fail("v1/Service", &forbidden);
    run.add(POD, pod("a", "p"));

    let tallies = run.finish();
    assert_eq!((&tallies["a"].problem, &tallies["b"].problem), (&Some(forbidden), &None));
}

#[test]
fn one_namespace_leaves_room_for_the_names_of_others() {
    let mut objects: Vec<_> = (0..300).map(|number| (POD, pod("a", &number.to_string()))).collect();
    objects.push((POD, pod("z", "last")));
    let found = tally(json!({ "expression": "false" }), &objects);
    assert_eq!(
        (found.broken, found.objects.len(), names(&found).pop().unwrap().as_str()),
        (301, 6, "z/last")
    );
}

#[test]
fn documents_and_exceptions_change_the_outcome() {
    let outcome = |changes: Value, tally: Option<Tally>, excuses: &Excuses| {
        let (rule, tallies) = (read(changes).unwrap(), tally.map(|tally| ("r".to_owned(), tally)));
        let subject = EvidenceSubject::Site("nord".parse().unwrap());
        let report = Report::new(subject, NOW, &[rule], tallies.into_iter().collect(), excuses);
        (report.results[0].outcome, report.obstacles())
    };
    let broken = Some(Tally { broken: 1, problem: Some(Problem::Limit), ..Tally::default() });
    let (none, mut document, mut exception) =
        (Excuses::default(), Excuses::default(), Excuses::default());
    document.documents.insert("r".to_owned(), "r-nord".parse().unwrap());
    let excepted = Excepted { name: "e".parse().unwrap(), reason: String::new(), until: NOW + 1 };
    exception.exceptions.insert("r".to_owned(), excepted);

    assert_eq!(outcome(json!({}), Some(Tally::default()), &exception), (RuleOutcome::Kept, 0));
    assert_eq!(outcome(json!({}), None, &none), (RuleOutcome::NotMeasurable, 1));
    assert_eq!(outcome(json!({}), broken.clone(), &document), (RuleOutcome::Broken, 1));
    assert_eq!(outcome(json!({}), broken.clone(), &exception), (RuleOutcome::Excepted, 0));
    assert_eq!(
        outcome(json!({ "from": "2027-06-01" }), broken.clone(), &none),
        (RuleOutcome::Broken, 0)
    );
    assert_eq!(outcome(json!({ "document": true }), broken, &document), (RuleOutcome::Kept, 0));

    let only_document = json!({ "document": true, "expression": null });
    assert_eq!(outcome(only_document, Some(Tally::default()), &none), (RuleOutcome::Broken, 1));
}
