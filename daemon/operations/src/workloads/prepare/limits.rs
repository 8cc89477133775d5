//! Compares a workload with the limits of the log. The log itself would refuse it only after its
//! Secrets are sealed.

use verbund_client::failure::Failure;
use verbund_keys::SecretValues;
use verbund_machine::limits::{
    MAX_CIPHERTEXT, MAX_COPIED, MAX_MANIFESTS, MAX_NAMES, MAX_SECRET_BYTES, MAX_SECRET_KEYS,
    MAX_SECRETS,
};
use verbund_model::resource::Workload;
use verbund_texts::t;

use super::split::sealed_size;

/// Checks a workload that still has its Secrets among its manifests, because agents count them.
pub(super) fn check_document(Workload { name, spec, .. }: &Workload) -> Result<(), Failure> {
    let data = spec.data.clone().unwrap_or_default();
    let lists = [
        ("spec.manifests", spec.manifests.len(), MAX_MANIFESTS),
        ("spec.secrets", spec.sealed().count(), MAX_SECRETS),
        ("spec.names", spec.names.len(), MAX_NAMES),
        ("spec.data.volumes", data.volumes.len(), MAX_COPIED),
        ("spec.data.snapshots", data.snapshots.len(), MAX_COPIED),
        ("spec.data.volumes + spec.data.snapshots", data.claims().count(), MAX_COPIED),
        ("spec.data.secrets", data.secrets.len(), MAX_COPIED),
        ("spec.data.configMaps", data.config_maps.len(), MAX_COPIED),
    ];

    for (field, found, most) in lists {
        if found as u64 > most {
            let workload = name.as_str();
            let problem =
                t!("limit-list", workload = workload, field = field, found = found, most = most);
            return Err(Failure::new(problem));
        }
    }
    Ok(())
}

/// Checks the values of the secrets that are to be sealed.
pub(super) fn check_secrets(workload: &str, all: &[&SecretValues]) -> Result<(), Failure> {
    let bytes: u64 = all.iter().map(|values| sealed_size(values)).sum();
    if bytes > MAX_SECRET_BYTES {
        let (found, most) = (bytes.div_ceil(1024), MAX_SECRET_BYTES >> 10);
        return Err(Failure::new(t!(
            "among-large",
            workload = workload,
            found = found,
            most = most
        )));
    }

    // Only generated values are not split.
    let keys = all.iter().map(|values| values.iter().count() as u64).max().unwrap_or(0);
    if keys > MAX_SECRET_KEYS || all.iter().any(|values| sealed_size(values) > MAX_CIPHERTEXT) {
        let (keys, most) = (MAX_SECRET_KEYS, MAX_CIPHERTEXT >> 10);
        return Err(Failure::new(t!(
            "limit-generated",
            workload = workload,
            keys = keys,
            most = most
        )));
    }

    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};
    use zeroize::Zeroizing;

    use super::*;
    use crate::workloads::database::tests::workload;

    /// Checks a workload that has this many items in a list.
    fn check_list(field: &str, count: usize) -> Result<(), Failure> {
        let item = |number| match field {
            "spec.manifests" => json!({ "apiVersion": "v1", "kind": "ConfigMap" }),
            "spec.names" => json!({ "host": format!("n{number}.example") }),
            "spec.data.snapshots" => json!({ "claim": format!("n{number}") }),
            _ => json!(format!("n{number}")),
        };

        let mut document = json!(workload(&[]));
        *field.split('.').fold(&mut document, |at, step| &mut at[step]) =
            (0..count).map(item).collect::<Value>();
        check_document(&serde_json::from_value(document).unwrap())
    }

    /// Checks secrets with this many keys and bytes each.
    fn check_values(count: usize, keys: usize, bytes: usize) -> Result<(), Failure> {
        let mut values = SecretValues::default();
        for key in 0..keys {
            values.insert(key.to_string(), Zeroizing::new(vec![0; bytes / keys]));
        }
        check_secrets("fach", &vec![&values; count])
    }

    #[test]
    fn volumes_and_snapshots_share_their_limit() {
        let with_volumes = |count: usize| {
            let mut workload = workload(&[]);
            crate::workloads::files::tests::list_snapshot(&mut workload, true);
            workload.spec.data.as_mut().unwrap().volumes =
                (0..count).map(|n| n.to_string()).collect();
            check_document(&workload)
        };

        assert!(with_volumes(31).is_ok());
        assert!(with_volumes(32).unwrap_err().problem().contains("volumes + spec.data.snapshots"));
    }

    #[test]
    fn each_list_names_its_limit() {
        for (field, most) in [
            ("spec.manifests", 2_048),
            ("spec.secrets", 128),
            ("spec.names", 64),
            ("spec.data.volumes", 32),
            ("spec.data.snapshots", 32),
            ("spec.data.secrets", 32),
            ("spec.data.configMaps", 32),
        ] {
            check_list(field, most).unwrap();
            assert!(check_list(field, most + 1).unwrap_err().to_string().contains(field));
        }
    }

    #[test]
    fn secrets_name_their_limits() {
        for (count, keys, bytes) in [(1, 256, 256), (8, 1, 127 << 10)] {
            check_values(count, keys, bytes).unwrap();
        }

        for (count, keys, bytes, cause) in [
            (16, 1, 64 << 10, "all together"),
            (1, 257, 257, "generate"),
            (1, 1, 128 << 10, "generate"),
        ] {
            let refusal = check_values(count, keys, bytes).unwrap_err().to_string();
            assert!(refusal.contains(cause), "{refusal}");
        }
    }
}
