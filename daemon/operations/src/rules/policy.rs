//! Checks policies with rules, and the policy `minimum`, before they are proposed.

use std::path::Path;

use serde_json::Value;
use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::resource::{Cluster, EvidenceKind, EvidenceSubject, Policy};
use verbund_model::view::Kind;
use verbund_model::{Document, PolicyName};
use verbund_rules::{Fault, Mistake, Rule, Rules, is_rule_set};
use verbund_texts::{listed, t};

use super::{Attested, attested};
use crate::cache::lists::Lists;
use crate::workloads::apply;

/// Describes a mistake in a rule set.
#[must_use]
pub fn mistake(Mistake { place, fault }: &Mistake) -> String {
    let reason = match fault {
        Fault::Form(reason) => verbund_texts::form(reason),
        Fault::Id(most) => t!("rules-fault-id", most = *most),
        Fault::Twice(id) => t!("rules-fault-twice", id = id.as_str()),
        Fault::Length(most) => t!("rules-fault-length", most = *most),
        Fault::Count(most) => t!("rules-fault-count", most = *most),
        Fault::Size(most) => t!("rules-fault-size", most = *most),
        Fault::Kind(kind) => t!("rules-fault-kind", kind = kind.as_str()),
        Fault::Empty => t!("rules-fault-empty"),
        Fault::Syntax(at, why) => t!("rules-fault-syntax", at = *at, reason = why.as_str()),
        Fault::Unknown(name) => t!("rules-fault-unknown", name = name.as_str()),
        Fault::Depth => t!("rules-fault-depth"),
        Fault::UnknownKind(kind, None) => t!("rules-fault-unknown-kind", kind = kind.as_str()),
        Fault::UnknownKind(kind, Some(similar)) => {
            t!("rules-fault-similar-kind", kind = kind.as_str(), similar = similar.as_str())
        }
        Fault::NotRelated(kind) => t!("rules-fault-not-related", kind = kind.as_str()),
        Fault::Pattern(pattern) => t!("rules-fault-pattern", pattern = pattern.as_str()),
        Fault::Quantity(text) => t!("rules-fault-quantity", text = text.as_str()),
        Fault::ComparedAsText(text) => t!("rules-fault-compared-as-text", text = text.as_str()),
    };
    if place == "." { reason } else { format!("{place}: {reason}") }
}

/// Fails if the document of a policy is a rule set with a mistake.
pub fn check_form(document: &Document) -> Result<(), String> {
    let document = document.to_value();
    match is_rule_set(&document).then(|| verbund_rules::read_new(&document)) {
        Some(Err(found)) => Err(mistake(&found)),
        _ => Ok(()),
    }
}

/// Reads the rule set in a file: a `Policy`, or only its document.
pub fn in_file(file: &Path) -> Result<Document, Failure> {
    let path = file.display().to_string();
    let documents = apply::documents(file)?;
    let rule_set = |one: &Value| {
        [one, &one["spec"]["document"]]
            .into_iter()
            .find(|part| is_rule_set(part))
            .and_then(Document::from_value)
    };

    let found: Vec<Document> = documents.iter().filter_map(rule_set).collect();
    let [document] = found.as_slice() else {
        return Err(Failure::usage(t!("rules-one-set", path = path, count = found.len())));
    };
    check_form(document)
        .map_err(|reason| Failure::new(t!("file-form", path = path, reason = reason)))?;
    Ok(document.clone())
}

/// Returns what the coordinators should know about a new policy. Fails if its rules do not fit to
/// those of other policies.
pub async fn notes(
    lists: &impl Lists,
    name: &PolicyName,
    document: &Document,
) -> Result<Vec<String>, Failure> {
    let (value, mut notes) = (document.to_value(), Vec::new());
    if is_rule_set(&value) {
        notes.extend(without_trial(lists, name, &value).await?);
    }
    if name.as_str() != Policy::MINIMUM {
        return Ok(notes);
    }

    let demanded = Policy { name: name.clone(), document: document.clone() }.demanded();
    let (words, kinds) = (value["evidence"].as_array(), listed(EvidenceKind::MEASURED));
    if words.is_none_or(|words| words.len() != demanded.len()) {
        notes.push(t!("rules-minimum-words", kinds = kinds.as_str()));
    }

    // The log accepts any document under this name, so only typing errors are refused.
    let is_mistyped = |word: &&str| {
        word.to_lowercase().starts_with("dvs")
            && !demanded.iter().any(|kind| kind.as_str() == *word)
    };
    if let Some(word) = words.into_iter().flatten().filter_map(Value::as_str).find(is_mistyped) {
        return Err(Failure::new(t!("rules-minimum-mistyped", word = word, kinds = kinds)));
    }

    let mut closed = Vec::new();
    let attested = attested(lists).await?;
    let lacks = |subject: &EvidenceSubject| {
        let is_valid = Attested::is_valid;
        demanded.contains(&subject.measured_kind()) && !attested.get(subject).is_some_and(is_valid)
    };
    for cluster in lists.all_typed::<Cluster>(Kind::Cluster).await? {
        let subjects = [
            EvidenceSubject::Cluster(cluster.name.clone()),
            EvidenceSubject::Site(cluster.site.clone()),
        ];
        closed.extend(subjects.iter().any(lacks).then(|| cluster.name.clone()));
    }
    notes.extend(
        (!closed.is_empty()).then(|| t!("rules-minimum-closes", clusters = listed(closed))),
    );
    Ok(notes)
}

/// Names the new or changed rules that would bind at once.
async fn without_trial(
    lists: &impl Lists,
    name: &PolicyName,
    document: &Value,
) -> Result<Option<String>, Failure> {
    let policies = lists.all_typed::<Policy>(Kind::Policy).await?;
    let (old, others): (Vec<&Policy>, Vec<&Policy>) =
        policies.iter().map(AsRef::as_ref).partition(|policy| policy.name == *name);

    let (old, mut all) = (Rules::of(old).rules, Rules::of(others));
    let first = all.rules.len();
    let wrong = |found| Failure::new(format!("policies/{name}: {}", mistake(&found)));
    verbund_rules::read_new(document).map_err(wrong)?;
    all.add(document).map_err(|found| wrong(found).remedy(t!("rules-others-remedy")))?;

    let is_known = |rule: &Rule| {
        old.iter()
            .any(|one| one.id == rule.id && one.expression == rule.expression && one.binds(now()))
    };
    let sudden = all.rules[first..].iter().filter(|rule| rule.binds(now()) && !is_known(rule));
    let sudden: Vec<&str> = sudden.map(|rule| rule.id.as_str()).collect();
    Ok((!sudden.is_empty()).then(|| t!("rules-without-trial", ids = listed(sudden))))
}
