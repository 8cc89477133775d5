//! Checks addresses that others provide, before the agent connects to them.

use std::net::IpAddr;

/// Names of metadata services, which answer every process on a cloud's machines.
const METADATA: [&str; 3] = ["metadata", "metadata.google.internal", "instance-data"];

/// Returns true if the host of a URI can belong to a machine in a network. Returns false for
/// link-local services. Only the name is checked.
pub fn is_host_name(host: &str) -> bool {
    let host = host
        .trim_start_matches('[')
        .trim_end_matches(']')
        .trim_end_matches('.')
        .to_ascii_lowercase();
    if let Ok(ip) = host.parse() {
        return is_host_address(ip);
    }
    // Numbers that only resolvers accept as addresses (`0xa9fea9fe`, `2852039166`) are not host
    // names.
    let last = host.rsplit('.').next().unwrap_or_default();
    let number = last.starts_with("0x") || last.bytes().all(|b| b.is_ascii_digit());
    !number && !METADATA.contains(&host.as_str())
}

/// Returns true if an address can belong to a host. `169.254.169.254` and similar addresses give
/// credentials to every caller (RFC 3927, RFC 4291; `fd00:ec2::254` is Amazon's).
pub fn is_host_address(ip: IpAddr) -> bool {
    match ip.to_canonical() {
        IpAddr::V4(ip) => {
            !(ip.is_link_local() || ip.is_unspecified() || ip.is_multicast() || ip.is_broadcast())
        }
        IpAddr::V6(ip) => {
            let amazons = ip.segments() == [0xfd00, 0xec2, 0, 0, 0, 0, 0, 0x254];
            !(ip.is_unicast_link_local() || ip.is_unspecified() || ip.is_multicast() || amazons)
        }
    }
}
