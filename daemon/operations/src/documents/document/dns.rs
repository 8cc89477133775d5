//! Checks zones and the addresses of clusters for mistakes that the log accepts, or does not
//! explain.

use std::net::IpAddr;

use serde_json::{Map, Value};
use verbund_model::HostName;
use verbund_texts::t;

/// Checks the fields of a zone, and brings them into the form that the log accepts.
pub fn zone(fields: &mut Map<String, Value>) -> Result<(), String> {
    check_addresses(fields, "servers")?;
    let mut servers =
        fields.get("servers").and_then(Value::as_object).into_iter().flat_map(Map::keys);
    if let Some(server) =
        servers.find(|server| !server.contains('.') && server.parse::<HostName>().is_ok())
    {
        let zone = fields.get("name").and_then(Value::as_str).unwrap_or_default();
        return Err(t!("document-short-server", server = server.as_str(), zone = zone));
    }

    // Templates often write the field without a value.
    let is_empty = |value: &Value| value.is_null() || value.as_object().is_some_and(Map::is_empty);
    fields.retain(|field, value| !(field == "acmeAliases" && is_empty(value)));

    // Key files may spell the name with capitals and a final dot.
    if let Some(Value::String(name)) =
        fields.get_mut("updates").and_then(|updates| updates.get_mut("keyName"))
    {
        *name = name.strip_suffix('.').unwrap_or(name).to_ascii_lowercase();
    }
    Ok(())
}

/// Fails if a text in one of the lists below `field` is not an IP address.
pub fn check_addresses(fields: &Map<String, Value>, field: &str) -> Result<(), String> {
    for (key, list) in fields.get(field).and_then(Value::as_object).into_iter().flatten() {
        let mut texts = list.as_array().into_iter().flatten().filter_map(Value::as_str);
        if let Some(wrong) = texts.find(|text| text.parse::<IpAddr>().is_err()) {
            let field = format!("spec.{field}.{}", key.escape_debug());
            return Err(t!("document-not-an-address", field = field, found = format!("{wrong:?}")));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use verbund_model::WrittenResource;
    use verbund_model::view::Kind;
    use verbund_texts::{Lang, within};

    use super::*;
    use crate::documents::document::written;

    fn zone(name: &str, field: &str, value: Value) -> Result<WrittenResource, String> {
        written(
            Kind::Zone,
            name,
            json!({ "organisations": ["dataport"], "network": "internet", field: value }),
        )
    }

    #[test]
    fn server_needs_its_full_name() {
        let refused =
            zone("dvc.example", "servers", json!({ "nord": ["192.0.2.53"] })).unwrap_err();
        assert!(
            refused.contains("spec.servers.nord") && refused.contains("nord.dvc.example"),
            "{refused}"
        );

        zone("dvc.example", "servers", json!({ "nord.dvc.example": ["192.0.2.53"] })).unwrap();
    }

    #[test]
    fn key_name_may_be_spelt_as_in_the_key_file() {
        let with = |name| {
            zone("amt.example", "updates", json!({ "server": "ns.example:53", "keyName": name }))
                .unwrap()
        };
        assert_eq!(with("Verbund_Key."), with("verbund_key"));
    }

    #[test]
    fn empty_aliases_are_left_out() {
        for empty in [json!({}), Value::Null] {
            zone("amt.example", "acmeAliases", empty).unwrap();
        }
    }

    #[test]
    fn wrong_address_is_named_with_its_network() {
        let spec = json!({ "addresses": { "landesnetz": ["2001:db8::20", "lb.nord.example"] } });
        let refused = written(Kind::ClusterAddresses, "nord-1", spec).unwrap_err();
        assert!(
            refused.contains("spec.addresses.landesnetz") && refused.contains("lb.nord.example"),
            "{refused}"
        );
    }

    #[test]
    fn name_with_umlaut_gets_its_ascii_form() {
        for lang in [Lang::En, Lang::De] {
            let refused =
                within(lang, || zone("lübeck.example", "updates", Value::Null)).unwrap_err();
            assert!(
                refused.contains("metadata.name") && refused.contains("xn--lbeck-kva.example"),
                "{refused}"
            );
        }
    }
}
