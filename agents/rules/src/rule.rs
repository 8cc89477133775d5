//! The form of rules, and the rules that are in force.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use verbund_model::local::{Date, day_at};
use verbund_model::resource::{ApiKind, Millis, Policy};
use verbund_model::{EvidenceName, PolicyName};

use crate::expression::Evaluator;
use crate::kinds;

pub const CLUSTER: &str = "verbund.de/v1/Cluster";
pub const SITE: &str = "verbund.de/v1/Site";
pub const IMAGE: &str = "verbund.de/v1/Image";
pub const EVIDENCE: &str = "verbund.de/v1/Evidence";

/// Rules in all policies together.
pub const MAX_RULES: usize = 200;
/// Bytes of all rules together. They must fit into one message to an agent, and into a report.
const MAX_BYTES: usize = 384 * 1024;
const MAX_ID: usize = 40;
/// The id and the name of a cluster must fit into the name of evidence.
const MAX_DOCUMENT_ID: usize = 22;
const MAX_TEXT: usize = 200;
const MAX_EXPRESSION: usize = 1_024;
const MAX_WITH: usize = 4;

/// A rule for clusters or sites.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "FederationRule")]
pub struct Rule {
    /// Id of the rule, unique in the federation.
    pub id: String,
    /// Level of the rule.
    pub level: Level,
    /// The standard behind the rule.
    pub source: String,
    /// First day on which the rule binds. Until then it is only reported.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<Date>,
    /// Kind of the objects, such as `apps/v1/Deployment`.
    pub applies_to: String,
    /// Namespaces whose objects are checked.
    #[serde(default)]
    pub namespaces: Namespaces,
    /// Kinds of the objects in the variable `related`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub with: Vec<String>,
    /// Expression in CEL that selects objects.
    #[serde(default, rename = "where", skip_serializing_if = "Option::is_none")]
    pub selection: Option<String>,
    /// Expression in CEL that is true for an object that keeps the rule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expression: Option<String>,
    /// Whether evidence of the kind `document` keeps the rule.
    #[serde(default)]
    pub document: bool,
    /// Description of what is wrong.
    pub message: Texts,
    /// Description of the repair.
    pub remedy: Texts,
}

/// The level of a rule.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[schemars(rename = "RuleLevel")]
pub enum Level {
    /// There is no evidence unless the rule is kept.
    #[serde(rename = "MUSS")]
    Muss,
    /// The rule is only reported.
    #[serde(rename = "SOLLTE")]
    Sollte,
}

/// A selection of namespaces.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Namespaces {
    /// All except the system namespaces.
    #[default]
    Workloads,
    /// `verbund-system`, `kube-*`, `openshift-*`, and those with the label `verbund.de/system: "true"`.
    System,
    /// All namespaces.
    All,
}

/// A text in both languages.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "RuleTexts")]
pub struct Texts {
    /// The text in German.
    pub de: String,
    /// The text in English.
    pub en: String,
}

/// A mistake in a rule set, and its place.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "RuleMistake")]
pub struct Mistake {
    /// The field, such as `rules[3].expression`.
    pub place: String,
    /// What is wrong with it.
    pub fault: Fault,
}

/// What is wrong with a field of a rule set.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "RuleFault")]
pub enum Fault {
    /// The field is missing, unknown or of another type, as the parser describes it.
    Form(String),
    /// The id does not consist of 1 to this many of `a-z`, `0-9` and `-`, with a letter first.
    Id(usize),
    /// Another rule has this id.
    Twice(String),
    /// The text is empty, or has more than this many characters.
    Length(usize),
    /// The list has more than this many entries.
    Count(usize),
    /// All rules together have more than this many KiB.
    Size(usize),
    /// The text is not a kind, or not one that this rule can read.
    Kind(String),
    /// The rule has neither an expression nor asks for a document.
    Empty,
    /// The expression cannot be parsed at this character, counted from 1.
    Syntax(usize, String),
    /// The expression uses an unknown variable or function.
    Unknown(String),
    /// The expression is nested too deeply.
    Depth,
    /// Kubernetes lacks the first kind. The second is a similar one.
    UnknownKind(String, Option<String>),
    /// The expression reads this kind from `related`, but `with` does not name it.
    NotRelated(String),
    /// This pattern is invalid or too large.
    Pattern(String),
    /// This text is not a quantity.
    Quantity(String),
    /// The expression compares this quantity as a text.
    ComparedAsText(String),
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RuleSet {
    from: Date,
    rules: Vec<Rule>,
}

/// Returns true if a policy's document is meant as a rule set. Earlier releases accepted any
/// document, so the field `rules` alone does not decide.
// STORED: wrong_rule_sets_are_named_and_other_policies_are_ignored
#[must_use]
pub fn is_rule_set(document: &Value) -> bool {
    let mut rules = document["rules"].as_array().into_iter().flatten();
    rules.any(|rule| ["appliesTo", "expression", "remedy"].iter().any(|key| !rule[key].is_null()))
}

/// Reads a rule set, and compiles its expressions. Each rule gets its first day.
pub fn read(document: &Value) -> Result<Vec<Rule>, Mistake> {
    let RuleSet { from, mut rules } =
        serde_path_to_error::deserialize(document).map_err(|error| Mistake {
            place: error.path().to_string(),
            fault: Fault::Form(error.into_inner().to_string()),
        })?;
    check_together(&[], &rules)?;

    let evaluator = Evaluator::new(0);
    for (at, rule) in rules.iter_mut().enumerate() {
        rule.check(&evaluator).map_err(Mistake::in_rule(at))?;
        rule.from.get_or_insert(from);
    }
    Ok(rules)
}

/// Like [`read`], and also fails for a rule that cannot give a true result. Stored rule sets are not
/// checked for that, because one unusable set ends the evidence of all sites.
pub fn read_new(document: &Value) -> Result<Vec<Rule>, Mistake> {
    let (rules, evaluator) = (read(document)?, Evaluator::new(0));
    for (at, rule) in rules.iter().enumerate() {
        rule.check_flaws(&evaluator).map_err(Mistake::in_rule(at))?;
    }
    Ok(rules)
}

impl Mistake {
    fn in_rule(at: usize) -> impl Fn((&str, Fault)) -> Self {
        move |(field, fault)| Self { place: format!("rules[{at}].{field}"), fault }
    }
}

/// Checks the limits of all rules together, and that the ids differ.
fn check_together(earlier: &[Rule], rules: &[Rule]) -> Result<(), Mistake> {
    let whole = |fault| Err(Mistake { place: "rules".to_owned(), fault });
    if earlier.len() + rules.len() > MAX_RULES {
        return whole(Fault::Count(MAX_RULES));
    }
    if serde_json::to_vec(&[earlier, rules]).is_ok_and(|json| json.len() > MAX_BYTES) {
        return whole(Fault::Size(MAX_BYTES / 1024));
    }

    for (at, rule) in rules.iter().enumerate() {
        if earlier.iter().chain(&rules[..at]).any(|other| other.id == rule.id) {
            return Err(Mistake::in_rule(at)(("id", Fault::Twice(rule.id.clone()))));
        }
    }
    Ok(())
}

/// Parses a kind such as `v1/Pod` or `apps/v1/Deployment`.
#[must_use]
pub fn api_kind(text: &str) -> Option<ApiKind> {
    let (api, kind) = text.rsplit_once('/')?;
    let (group, version) = api.split_once('/').unwrap_or(("", api));
    let is_word = |word: &str| word.chars().all(|c| c.is_ascii_alphanumeric());
    let fits = text.len() <= MAX_TEXT
        && !text.starts_with('/')
        && group.split(['.', '-']).all(is_word)
        && (version.starts_with('v') && is_word(version))
        && (kind.starts_with(|c: char| c.is_ascii_uppercase()) && is_word(kind));
    fits.then(|| ApiKind { group: group.into(), version: version.into(), kind: kind.into() })
}

impl Rule {
    /// Returns true if there is no evidence unless the rule is kept.
    #[must_use]
    pub fn binds(&self, now: Millis) -> bool {
        self.level == Level::Muss && !self.is_on_trial(now)
    }

    #[must_use]
    pub fn is_on_trial(&self, now: Millis) -> bool {
        self.from.is_some_and(|from| day_at(now) < from.day())
    }

    /// Returns the field that is wrong, if there is one.
    pub(crate) fn check(&self, evaluator: &Evaluator) -> Result<(), (&'static str, Fault)> {
        let longest = if self.document { MAX_DOCUMENT_ID } else { MAX_ID };
        // `verbund check --explain` also takes numbers.
        let is_word = self.id.starts_with(|c: char| c.is_ascii_lowercase());
        if self.id.len() > longest || !is_word || EvidenceName::new(self.id.as_str()).is_err() {
            return Err(("id", Fault::Id(longest)));
        }
        if self.expression.is_none() && !self.document {
            return Err(("expression", Fault::Empty));
        }
        self.check_kinds()?;

        let length = |field, text: &str, most| match text.chars().count() {
            count if count <= most && !text.trim().is_empty() => Ok(()),
            _ => Err((field, Fault::Length(most))),
        };
        length("source", &self.source, MAX_TEXT)?;
        length("message.de", &self.message.de, MAX_TEXT)?;
        length("message.en", &self.message.en, MAX_TEXT)?;
        length("remedy.de", &self.remedy.de, MAX_TEXT)?;
        length("remedy.en", &self.remedy.en, MAX_TEXT)?;

        for (field, source) in self.sources() {
            length(field, source, MAX_EXPRESSION)?;
            evaluator.compile(source).map_err(|fault| (field, fault))?;
        }
        Ok(())
    }

    fn check_flaws(&self, evaluator: &Evaluator) -> Result<(), (&'static str, Fault)> {
        kinds::check(&self.applies_to).map_err(|fault| ("appliesTo", fault))?;
        self.with
            .iter()
            .try_for_each(|kind| kinds::check(kind))
            .map_err(|fault| ("with", fault))?;

        let related: Vec<_> = self.with.iter().filter_map(|kind| kind.rsplit('/').next()).collect();
        self.sources().try_for_each(|(field, source)| {
            evaluator.check_flaws(source, &related).map_err(|fault| (field, fault))
        })
    }

    /// Returns the expressions, each with the name of its field.
    fn sources(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let all = [("where", &self.selection), ("expression", &self.expression)];
        all.into_iter().filter_map(|(field, source)| Some((field, source.as_deref()?)))
    }

    fn check_kinds(&self) -> Result<(), (&'static str, Fault)> {
        // Secrets and ConfigMaps contain customers' data.
        let is_of_kubernetes = |text: &str| {
            api_kind(text).is_some_and(|ApiKind { group, kind, .. }| {
                group != "verbund.de"
                    && !(group.is_empty() && matches!(kind.as_str(), "Secret" | "ConfigMap"))
            })
        };
        let applies_to = self.applies_to.as_str();
        if !is_of_kubernetes(applies_to) && ![CLUSTER, SITE, IMAGE].contains(&applies_to) {
            return Err(("appliesTo", Fault::Kind(self.applies_to.clone())));
        }
        if self.with.len() > MAX_WITH {
            return Err(("with", Fault::Count(MAX_WITH)));
        }

        // Nodes evaluate the rules about sites and images, and have no objects of Kubernetes.
        let can_read = |kind: &&String| match applies_to {
            _ if *kind == EVIDENCE => true,
            SITE => *kind == CLUSTER,
            IMAGE => false,
            _ => is_of_kubernetes(kind),
        };
        match self.with.iter().find(|kind| !can_read(kind)) {
            Some(kind) => Err(("with", Fault::Kind(kind.clone()))),
            None => Ok(()),
        }
    }
}

/// The rules of all policies.
#[derive(Clone, Debug, Default)]
pub struct Rules {
    pub rules: Vec<Rule>,
    /// The rule sets that cannot be used. The log stores any document, and only clients check it.
    pub unusable: Vec<(PolicyName, Mistake)>,
}

impl Rules {
    pub fn of<'a>(policies: impl IntoIterator<Item = &'a Policy>) -> Self {
        let mut all = Self::default();
        for Policy { name, document } in policies {
            let document = document.to_value();
            if is_rule_set(&document)
                && let Err(mistake) = all.add(&document)
            {
                all.unusable.push((name.clone(), mistake));
            }
        }
        all
    }

    /// Adds a rule set, unless it has a mistake or does not fit to the others.
    pub fn add(&mut self, document: &Value) -> Result<(), Mistake> {
        let rules = read(document)?;
        check_together(&self.rules, &rules)?;
        self.rules.extend(rules);
        Ok(())
    }

    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.rules.is_empty() && self.unusable.is_empty()
    }

    /// Returns the rules about sites, or else those about clusters.
    #[must_use]
    pub fn about(&self, sites: bool) -> Vec<Rule> {
        self.rules.iter().filter(|rule| (rule.applies_to == SITE) == sites).cloned().collect()
    }
}
