//! Bundles, which any owner of a workload can make the daemons of its recipients open.

use verbund_keys::bundle::{compress, pack, unpack};
use verbund_machine::{check_bundled, declare_bundle};
use verbund_model::Document;
use verbund_model::resource::{Bundle, FailoverAuthority, Mode, Workload};

use crate::Target;
use crate::support::build::name;

/// Changes the compressed bytes, or the text before it is compressed.
pub fn target() -> Target {
    let spec = verbund_samples::spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Ask, None);
    let ingress = r#"{"apiVersion":"networking.k8s.io/v1","kind":"Ingress","metadata":{"name":"a"},"spec":{"rules":[{"host":"a.example"}]}}"#;
    let lines: Vec<&str> = spec.manifests.iter().map(Document::as_str).chain([ingress]).collect();
    let text = lines.join("\n").into_bytes();

    let workload = Workload {
        name: name("w"),
        organisation: name("o"),
        customer: None,
        spec,
        deleting: false,
    };
    let other = workload.clone();
    Target::one_of(vec![
        Target::new([compress(&text)], move |packed| open(&workload, packed)),
        Target::new([text], move |text| open(&other, &compress(text))),
    ])
}

/// What opens has at least one manifest, and stays within the limit.
fn open(workload: &Workload, packed: &[u8]) -> bool {
    let Ok(manifests) = unpack(packed) else { return false };
    assert!((1..=Bundle::MAX_BYTES).contains(&manifests.iter().map(Document::len).sum()));
    assert_eq!(unpack(&pack(&manifests).unwrap()).unwrap().len(), manifests.len());

    let mut workload = workload.clone();
    workload.spec.manifests = declare_bundle(name(&Bundle::name(1)), &manifests).to_manifests();
    check_bundled(&workload, &manifests).is_ok()
}
