use serde_json::json;

use super::*;
use crate::SealingKey;

fn map(text: &str) -> Document {
    Document::from_value(&json!({ "kind": "ConfigMap", "data": { "text": text } })).unwrap()
}

#[test]
fn bundle_opens_only_whole_and_with_its_key() {
    let manifests = [map("one\nline, \"quoted\" \\"), map("two")];
    let (values, ciphertext) = encrypt(pack(&manifests).unwrap()).unwrap();
    let key = key_in(&values);
    assert_eq!(open(key, ciphertext.clone()).unwrap(), manifests);

    let mut changed = ciphertext.clone();
    changed[3] ^= 1;
    let (other, _) = encrypt(Vec::new()).unwrap();
    for (key, bytes) in [
        (key, changed),
        (key, ciphertext[..ciphertext.len() - 1].to_vec()),
        (key, Vec::new()),
        (key_in(&other), ciphertext.clone()),
        (&[], ciphertext),
    ] {
        assert_eq!(open(key, bytes), Err(BundleError::Damaged));
    }
}

#[test]
fn bundle_without_objects_is_damaged() {
    for text in ["", "\n", "[]", "{}\n", r#"{"a":1,"a":2}"#] {
        assert_eq!(unpack(&compress(text.as_bytes())), Err(BundleError::Damaged), "{text}");
    }
}

#[test]
fn largest_bundle_opens() {
    let room = Bundle::MAX_BYTES - map("").len();
    let largest = [map(&",".repeat(room))];

    assert!(unpack(&pack(&largest).unwrap()).unwrap() == largest);
    assert_eq!(pack(&[map(&",".repeat(room + 1))]), Err(BundleError::TooLarge));
}

#[test]
fn too_many_values_are_refused() {
    let object = |values: usize| format!(r#"{{"a":"\\","b":[{}0]}}"#, "0,".repeat(values));
    let many = vec![object(MAX_OBJECT_VALUES / 2); 16].join("\n");

    for text in [object(MAX_OBJECT_VALUES), many] {
        assert_eq!(unpack(&compress(text.as_bytes())), Err(BundleError::TooManyValues));
    }
}

#[test]
fn numbers_count_in_their_canonical_form() {
    let text = "x".repeat(Bundle::MAX_BYTES - 6_000);
    let json = format!(r#"{{"a":"{text}","b":[{}0]}}"#, "1e15,".repeat(1_000));

    assert_eq!(unpack(&compress(json.as_bytes())), Err(BundleError::TooLarge));
}

#[test]
fn dry_run_opens_only_for_its_owner_and_cluster() {
    let (site, manifests) = (SealingKey::generate().unwrap(), vec![map("plan")]);
    let mut workload: Workload = serde_json::from_value(json!({
        "name": "kfz", "organisation": "lgln", "customer": null, "deleting": false,
        "spec": {
            "requirements": { "zone": "internal", "schutzbedarf": "normal", "stage": "test",
                "confidentiality": "internal", "amounts": {} },
            "mode": { "parallel": { "copies": 1 } }, "stopBudget": 1, "failover": "ask",
            "manifests": manifests,
        },
    }))
    .unwrap();
    let (here, there) = ("nord-1".parse().unwrap(), "nord-2".parse().unwrap());
    assert_eq!(open_dry_run(&site, &workload, &here), None);

    let packed = pack(&manifests).unwrap();
    workload.spec.manifests = seal_dry_run(site.public_key(), &workload, &here, &packed).unwrap();
    assert_eq!(open_dry_run(&site, &workload, &here), Some(Ok(manifests)));
    assert!(open_dry_run(&site, &workload, &there).unwrap().is_err());

    workload.organisation = "akdb".parse().unwrap();
    assert!(open_dry_run(&site, &workload, &here).unwrap().is_err());
}
