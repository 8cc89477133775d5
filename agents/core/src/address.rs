//! The address at which other sites reach a Service.

use serde_json::Value;
use verbund_model::resource::Address;

/// Returns the address of a Service of the type LoadBalancer. While it has none, returns its port
/// at the node with the address `node`.
pub(crate) fn of_service(service: &Value, node: Option<&str>) -> Option<Address> {
    let (ingress, port) =
        (&service["status"]["loadBalancer"]["ingress"][0], &service["spec"]["ports"][0]);
    let (host, port) = match ingress["ip"].as_str().or(ingress["hostname"].as_str()) {
        Some(host) => (host, &port["port"]),
        None => (node?, &port["nodePort"]),
    };

    let port = port.as_u64()?;
    if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
        .parse()
        .ok()
}
