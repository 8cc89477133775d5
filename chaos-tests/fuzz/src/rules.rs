//! Expressions of rules, and the output of scanners.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use verbund_rules::{POD, Run, Scan};

use crate::Target;

/// An expression that is accepted has a result for a pod.
pub fn expressions() -> Target {
    let seeds = [
        "containers.all(c, c.image.matches(':[^/]+$') && !c.?securityContext.?privileged.orValue(false))",
        "size(containers.map(c, [c.image + 'a', {'n': 1 - 2u}]).flatten().distinct()) > 0 ? true : daysAgo(1) > ''",
    ];

    Target::new(seeds.map(|seed| seed.as_bytes().to_vec()), |expression| {
        let texts = json!({ "de": "d", "en": "e" });
        let rule = json!({ "id": "r", "level": "MUSS", "source": "s", "appliesTo": POD, "message": texts,
            "remedy": texts, "expression": String::from_utf8_lossy(expression) });
        let Ok(rules) = verbund_rules::read(&json!({ "from": "2027-01-01", "rules": [rule] }))
        else {
            return false;
        };

        let mut run = Run::new(&rules, Value::Null, 1 << 40, Arc::new(|| Duration::ZERO));
        run.add(
            POD,
            json!({ "metadata": { "name": "p" }, "spec": { "containers": [{ "image": "a:1" }] } }),
        );
        assert_eq!(run.finish()["r"].checked, 1);
        true
    })
}

pub fn scans() -> Target {
    let seeds = [
        r#"{"SchemaVersion":2,"Results":[{"Vulnerabilities":[{"VulnerabilityID":"CVE-1","Severity":"CRITICAL"}]}]}"#,
        r#"{"matches":[{"vulnerability":{"id":"CVE-1","severity":"Critical"}}]}"#,
    ];

    Target::new(seeds.map(|seed| seed.as_bytes().to_vec()), |output| {
        let Some(scan) = Scan::read(output, 0) else { return false };
        assert!(scan.critical_ids.len() as u64 <= scan.critical);
        true
    })
}
