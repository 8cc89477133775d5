//! A report as assessment results in OSCAL 1.2.1.

use serde_json::{Value, json};
use verbund_identity::sha256;
use verbund_model::instant::rfc3339;
use verbund_operations::rules::Found;
use verbund_rules::{RuleOutcome, RuleResult};
use verbund_texts::t;

use super::{finding, remarks, text, title};
use crate::clean_line;

/// Each rule has an observation, and a finding unless it is not measurable. An exception adds a
/// risk. The same report always gives the same document.
#[must_use]
pub fn oscal(Found { report, json, is_partial }: &Found) -> Value {
    let (hash, time) = (sha256(json.as_bytes()).to_string(), rfc3339(report.measured));
    let uuid = |part: &str, id: &str| uuid(&format!("{hash} {part} {id}"));
    let title = t!("rules-title", subject = title(&report.subject));

    let (mut observations, mut findings, mut risks) = (Vec::new(), Vec::new(), Vec::new());
    for result in &report.results {
        let RuleResult { rule, outcome, exception, .. } = result;
        let (id, found) = (rule.id.as_str(), clean_line(&finding(result, usize::MAX)));
        let related = json!([{ "observation-uuid": uuid("observation", id) }]);

        observations.push(json!({
            "uuid": uuid("observation", id), "title": id, "description": found, "collected": time,
            "methods": [if rule.expression.is_some() { "TEST" } else { "EXAMINE" }],
        }));
        risks.extend(exception.as_ref().map(|exception| json!({
            "uuid": uuid("risk", id), "title": exception.name, "description": text(&rule.message),
            "statement": exception.reason, "status": "deviation-approved",
            "deadline": rfc3339(exception.until), "related-observations": related,
        })));

        let state = match outcome {
            RuleOutcome::Kept => "satisfied",
            _ if rule.expression.is_some() && result.tally.broken == 0 => continue,
            _ => "not-satisfied",
        };
        findings.push(json!({
            "uuid": uuid("finding", id), "title": id, "description": format!("{}: {found}", rule.source),
            "target": { "type": "objective-id", "target-id": id, "status": { "state": state } },
            "related-observations": related,
        }));
    }

    let description = [title.clone()].into_iter().chain(is_partial.then(|| t!("rules-partial")));
    let mut result = json!({
        "uuid": uuid("result", ""), "title": title, "start": time,
        "description": description.chain(remarks(report)).collect::<Vec<_>>().join("\n\n"),
        "reviewed-controls": { "control-selections": [{ "include-all": {} }] },
    });
    // OSCAL does not allow empty lists.
    for (field, all) in [("observations", observations), ("risks", risks), ("findings", findings)] {
        if !all.is_empty() {
            result[field] = Value::Array(all);
        }
    }

    let rules: Vec<_> = report.results.iter().map(|result| &result.rule).collect();
    json!({ "assessment-results": {
        "uuid": uuid("report", ""),
        "metadata": { "title": title, "last-modified": time, "version": hash, "oscal-version": "1.2.1" },
        "import-ap": { "href": format!("#{}", uuid("rules", "")) },
        "results": [result],
        "back-matter": { "resources": [{
            "uuid": uuid("rules", ""), "title": t!("page-rules"),
            "base64": {
                "filename": "rules.json", "media-type": "application/json",
                "value": data_encoding::BASE64.encode(json!(rules).to_string().as_bytes()),
            },
        }] },
    } })
}

/// OSCAL only accepts the versions 4 and 5.
fn uuid(name: &str) -> String {
    let hex = sha256(name.as_bytes()).to_string();
    format!("{}-{}-4{}-8{}-{}", &hex[..8], &hex[8..12], &hex[13..16], &hex[17..20], &hex[20..32])
}
