use serde_json::json;
use verbund_model::view::{Kind, Metadata};

use super::*;

fn entry(name: &str) -> Resource {
    Resource {
        api_version: API_VERSION.to_owned(),
        kind: Kind::CatalogueEntry,
        metadata: Metadata {
            name: name.to_owned(),
            resource_version: 42,
            created: "2026-11-22T16:04:31.000Z".to_owned(),
            changed: "2026-11-22T16:05:00.250Z".to_owned(),
        },
        spec: json!({ "organisation": "dataport", "schemaVersion": 1, "document": { "title": "Geodaten" } }),
        status: serde_json::Value::Null,
    }
}

#[test]
fn json_and_yaml_contain_the_whole_resource() {
    let json = structured(Format::Json, &entry("geodaten")).unwrap();
    assert_eq!(serde_json::from_str::<Resource>(&json).unwrap(), entry("geodaten"));

    let golden = "apiVersion: verbund.de/v1
kind: CatalogueEntry
metadata:
  name: geodaten
  resourceVersion: 42
  created: \"2026-11-22T16:04:31.000Z\"
  changed: \"2026-11-22T16:05:00.250Z\"
spec:
  document:
    title: Geodaten
  organisation: dataport
  schemaVersion: 1
status: null
";
    assert_eq!(structured(Format::Yaml, &entry("geodaten")).unwrap(), golden);
    assert_eq!(name(&entry("geodaten")), "catalogue/geodaten");
}
