//! Chooses the image in an index that a node runs, in the same way as containerd.

use std::collections::BTreeSet;

use serde_json::Value;

/// Architectures that machines support besides their own.
const ALSO: [(&str, &str); 2] = [("amd64", "386"), ("arm64", "arm")];

/// Returns the digests in an index that nodes of these architectures may run, the best first.
/// Images for their own architecture come first, then those for other supported ones, then those
/// without a platform.
pub fn fitting<'a>(index: &'a [Value], architectures: &BTreeSet<String>) -> Vec<&'a str> {
    let rank = |one: &Value| {
        let text = |field: &str| one["platform"][field].as_str().unwrap_or_default();
        match (text("os"), text("architecture")) {
            ("linux", architecture) if architectures.contains(architecture) => Some(0),
            (os, architecture) if fits(os, architecture, architectures) => {
                Some(if os.is_empty() { 2 } else { 1 })
            }
            _ => None,
        }
    };
    let mut ranked: Vec<(u8, &str)> =
        index.iter().filter_map(|one| Some((rank(one)?, one["digest"].as_str()?))).collect();
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked.into_iter().map(|(_, digest)| digest).collect()
}

/// Returns true if nodes of these architectures run images for this platform, or if the platform is
/// not known.
pub fn fits(os: &str, architecture: &str, architectures: &BTreeSet<String>) -> bool {
    let runs_also =
        |(own, other): &(&str, &str)| *other == architecture && architectures.contains(*own);
    let is_run = architecture.is_empty()
        || architectures.contains(architecture)
        || ALSO.iter().any(runs_also);
    matches!(os, "" | "linux") && is_run
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn own_architecture_comes_before_others() {
        let child = |digest: &str, os: &str, architecture: &str| json!({ "digest": digest, "platform": { "os": os, "architecture": architecture } });
        let index = [
            json!({ "digest": "silent" }),
            child("attestation", "unknown", "unknown"),
            child("windows", "windows", "amd64"),
            child("old", "linux", "386"),
            child("own", "linux", "amd64"),
            child("other", "linux", "s390x"),
        ];
        assert_eq!(fitting(&index, &["amd64".to_owned()].into()), ["own", "old", "silent"]);
        assert_eq!(fitting(&index, &["ppc64le".to_owned()].into()), ["silent"]);
    }
}
