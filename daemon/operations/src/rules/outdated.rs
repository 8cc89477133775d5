//! Recognises default rules that have since been corrected. A federation keeps its rules until
//! its coordinators replace them.
// STORED: only_the_old_expression_is_outdated

use verbund_identity::sha256;
use verbund_rules::Rule;

/// The id of each such rule, and how the SHA-256 of its old expression begins.
const OUTDATED: &[(&str, &str)] = &[
    ("pod-control-plane", "e3fce7c82d87"),
    ("network-policy-open", "42ba0285e70b"),
    ("binding-anonymous", "83ef6cc80aea"),
    ("ingress-host", "3d24969e5fe0"),
    ("ingress-tls", "c6b6e7cf73d8"),
    ("ingress-controller-apart", "5825ef1eb5ae"),
    ("cluster-kubernetes-version", "d8a87eca089e"),
    ("network-encryption", "5065af34b498"),
    ("cluster-backup", "b5ded700ca02"),
    ("cluster-logs", "0709f28884b5"),
    ("cluster-monitoring", "3a59a89e86ef"),
    ("node-control-plane", "28512886f183"),
    ("node-topology", "1507fad6c5cf"),
    ("apiserver-audit", "ac2a5f16fca2"),
    ("secret-encryption", "2047504e139a"),
    ("image-scanned", "6c2a95a7ea80"),
];

#[must_use]
pub fn is_outdated(rule: &Rule) -> bool {
    let hash = sha256(rule.expression.as_deref().unwrap_or_default().as_bytes()).to_string();
    OUTDATED.iter().any(|(id, start)| rule.id == *id && hash.starts_with(start))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    #[test]
    fn only_the_old_expression_is_outdated() {
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../deploy/rules/default-rules.yaml");
        let document = crate::rules::in_file(Path::new(file)).unwrap().to_value();
        let rules = verbund_rules::read(&document).unwrap();
        assert!(!rules.iter().any(is_outdated));

        let mut old = rules.into_iter().find(|rule| rule.id == "image-scanned").unwrap();
        old.expression = Some("object.?scan.?time.orValue('') > daysAgo(2)".to_owned());
        assert!(is_outdated(&old));
    }
}
