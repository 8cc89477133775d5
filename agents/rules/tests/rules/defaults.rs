//! The default rules on hand-made objects. If `CEL_GO` names the program in
//! `chaos-tests/rules/cel-go`, it must give the same results.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::process::{Command, Stdio};

use serde::Deserialize;
use serde_json::{Value, json};
use verbund_rules::{CLUSTER, NAMESPACE, POD, Rule};

use crate::{NOW, pod, run};

const RULES: &str = include_str!("../../../../deploy/rules/default-rules.yaml");

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Cases {
    kept: Vec<Value>,
    broken: Vec<Value>,
}

fn rules() -> Vec<Rule> {
    let policy: Value = serde_saphyr::from_str(RULES).unwrap();
    verbund_rules::read(&policy["spec"]["document"]).unwrap()
}

/// A case is an object. `container` is short for a pod's only container, and `related` has the
/// objects of that variable.
fn variables(rule: &Rule, case: &Value) -> Value {
    let mut object = case.clone();
    let [container, related] =
        ["container", "related"].map(|field| object.as_object_mut().unwrap().remove(field));
    object["metadata"]["name"] = "a".into();
    if rule.applies_to == POD {
        let is_system = rule.selection.is_some();
        object["metadata"]["namespace"] = if is_system { "kube-system" } else { "a" }.into();
        object["spec"]["containers"] = json!([container.unwrap_or(json!({}))]);
    }
    if rule.selection.is_some() {
        object["metadata"]["labels"] = json!({ "component": "kube-apiserver" });
    }

    let mut all = json!({});
    for kind in rule.with.iter().map(|kind| kind.rsplit('/').next().unwrap()) {
        all[kind] =
            related.as_ref().and_then(|related| related.get(kind).cloned()).unwrap_or(json!([]));
        all[kind]
            .as_array_mut()
            .unwrap()
            .iter_mut()
            .for_each(|one| one["metadata"]["name"] = "b".into());
    }
    if rule.with.contains(&rule.applies_to) {
        all["Node"].as_array_mut().unwrap().push(object.clone());
    }

    let cluster = json!({ "spec": { "schutzbedarf": "sehr-hoch", "labels": { "registry": "registry.example" } } });
    let cluster = if rule.applies_to == CLUSTER { object.clone() } else { cluster };
    let containers = object["spec"].get("containers").cloned().unwrap_or(json!([]));
    json!({ "object": object, "containers": containers, "cluster": cluster, "related": all })
}

fn is_kept(rule: &Rule, variables: &Value) -> bool {
    let mut run = run(std::slice::from_ref(rule), variables["cluster"].clone());
    for kind in &rule.with {
        let objects = variables["related"][kind.rsplit('/').next().unwrap()].as_array().unwrap();
        objects.iter().for_each(|one| run.add(kind, one.clone()));
    }
    if rule.applies_to != CLUSTER && !rule.with.contains(&rule.applies_to) {
        run.add(&rule.applies_to, variables["object"].clone());
    }
    if rule.applies_to == NAMESPACE {
        run.add(POD, pod("a", "p"));
    }

    let tally = run.finish().remove(&rule.id).unwrap();
    assert!(tally.checked > 0 && tally.problem.is_none(), "{}: {tally:?} for {variables}", rule.id);
    tally.broken == 0
}

#[test]
fn each_default_rule_accepts_and_refuses_its_cases() {
    let mut cases: BTreeMap<String, Cases> =
        serde_saphyr::from_str(include_str!("cases.yaml")).unwrap();
    let (mut questions, mut expected) = (String::new(), Vec::new());

    for rule in rules().iter().filter(|rule| rule.expression.is_some()) {
        let Cases { kept, broken } =
            cases.remove(&rule.id).unwrap_or_else(|| panic!("{} has no cases", rule.id));
        assert!(!kept.is_empty() && !broken.is_empty(), "{}", rule.id);

        for (case, wanted) in
            kept.iter().map(|one| (one, true)).chain(broken.iter().map(|one| (one, false)))
        {
            let variables = variables(rule, case);
            assert_eq!(is_kept(rule, &variables), wanted, "{}: {case}", rule.id);

            for (expression, result) in [(&rule.selection, true), (&rule.expression, wanted)] {
                let Some(expression) = expression else { continue };
                questions += &format!(
                    "{}\n",
                    json!({ "expression": expression, "variables": variables, "now": NOW })
                );
                expected.push((format!("{}: {case}", rule.id), result));
            }
        }
    }
    assert!(cases.is_empty(), "no rule has these ids: {:?}", cases.keys());

    if let Some(program) = std::env::var_os("CEL_GO") {
        let mut peer =
            Command::new(program).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        peer.stdin.take().unwrap().write_all(questions.as_bytes()).unwrap();
        let answers = String::from_utf8(peer.wait_with_output().unwrap().stdout).unwrap();

        assert_eq!(answers.lines().count(), expected.len());
        for (answer, (case, wanted)) in answers.lines().zip(&expected) {
            assert_eq!(answer, wanted.to_string(), "{case}");
        }
        println!("cel-go agrees in {} evaluations", expected.len());
    }
}
