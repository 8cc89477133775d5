//! Refuses to generate passwords again if kept data may still need the earlier ones, which the log
//! no longer has.

use std::collections::BTreeSet;

use verbund_agent_core::DataObject;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::WorkloadName;
use verbund_model::resource::Usage;
use verbund_texts::{listed, t};

use crate::workloads::data::{self, CopyData};
use crate::workloads::kept::{self, CLAIM};

/// The generated keys of a chart, each as `SECRET.KEY`.
pub(super) struct Keys<'a> {
    /// Those that get a value although the user has not asked for a new one.
    pub(super) fresh: Vec<String>,
    /// Those whose value the log has.
    pub(super) present: &'a BTreeSet<String>,
    /// True if the log has neither manifests nor generated values of the workload.
    pub(super) are_all_lost: bool,
}

impl Keys<'_> {
    /// Fails if the fresh values would replace those of kept data. Returns a warning if that is not
    /// known.
    pub(super) async fn check(
        &self,
        client: &Client,
        workload: &WorkloadName,
    ) -> Result<Option<String>, Failure> {
        if self.fresh.is_empty() {
            return Ok(None);
        }

        let answers = data::everywhere(client, workload).await;
        let found = answers.as_deref().unwrap_or_default();
        let reported = kept::rows_of(client, workload).await?;
        let reported = reported.iter().filter(|row| {
            let answered =
                found.iter().any(|one| one.cluster == row.cluster && one.failed.is_none());
            self.are_all_lost && !answered && row.objects.iter().any(|one| one.kind == CLAIM)
        });

        let answered = found.iter().filter(|copy| self.would_lock(copy)).map(|copy| &copy.cluster);
        let clusters: Vec<_> = answered.chain(reported.map(|row| &row.cluster)).collect();
        let (name, keys) = (workload.as_str(), listed(&self.fresh));
        if let Some(first) = clusters.first() {
            let command = kept::delete_command(workload, self.are_all_lost.then_some(*first));
            let clusters = listed(&clusters);
            let text = t!("generated-lost", workload = name, keys = keys, clusters = clusters);
            return Err(Failure::new(text).remedy(t!("generated-lost-remedy", command = command)));
        }

        if let Err(failure) = &answers {
            return Ok(Some(t!("generated-lost-unasked", keys = keys, reason = failure.problem())));
        }

        let silent = found.iter().filter(|copy| self.are_all_lost && copy.failed.is_some());
        let silent: Vec<_> = silent.map(|copy| &copy.cluster).collect();
        Ok((!silent.is_empty()).then(|| {
            t!("generated-lost-unknown", workload = name, keys = keys, clusters = listed(silent))
        }))
    }

    /// Returns true if a cluster has claims that the fresh values may not open.
    fn would_lock(&self, copy: &CopyData) -> bool {
        let objects = || copy.found.iter().flatten().flat_map(|data| &data.objects);
        let is_kept = |object: &&DataObject| object.usage == Some(Usage::Kept);
        if self.are_all_lost {
            return data::has_claim(copy);
        }

        let is_replaced = |secret: &DataObject| {
            let prefix = format!("{}.", secret.name);
            let is_in_it = |key: &String| key.starts_with(&prefix);
            self.fresh.iter().any(is_in_it) && !self.present.iter().any(is_in_it)
        };
        objects().filter(is_kept).any(|object| object.kind == CLAIM)
            && objects()
                .filter(is_kept)
                .any(|object| object.kind == "Secret" && is_replaced(object))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn would_lock(are_all_lost: bool, present: &[&str], objects: &[(&str, &str, &str)]) -> bool {
        let object = |(kind, name, usage): &(&str, &str, &str)| -> Value {
            json!({ "kind": kind, "name": name, "usage": usage })
        };
        let objects: Vec<Value> = objects.iter().map(object).collect();
        let copy = json!({ "cluster": "nord-1", "site": "nord", "role": null, "failed": null,
            "found": [{ "epoch": 1, "objects": objects }] });

        let present = &present.iter().map(ToString::to_string).collect();
        Keys { fresh: vec!["db.password".to_owned()], present, are_all_lost }
            .would_lock(&serde_json::from_value(copy).unwrap())
    }

    #[test]
    fn any_claim_needs_values_that_are_all_lost() {
        assert!(would_lock(true, &[], &[(CLAIM, "data", "kept")]));
        assert!(!would_lock(true, &[], &[("Secret", "db", "kept")]), "no data is left");
    }

    #[test]
    fn new_key_is_refused_only_if_it_replaces_a_kept_secret() {
        let (claim, secret) = ((CLAIM, "data", "kept"), ("Secret", "db", "kept"));

        assert!(would_lock(false, &[], &[claim, secret]));
        assert!(!would_lock(false, &[], &[claim, ("Secret", "old-db", "kept")]));
        assert!(!would_lock(false, &[], &[(CLAIM, "data", "local"), secret]));
        assert!(!would_lock(false, &["db.root"], &[claim, secret]), "the chart has gained a key");
    }
}
