//! Ends the sessions of a database that may come from an excluded site.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::time::Duration;

use crate::error::KubeError;
use crate::primary::Primary;

/// Sessions from the database's namespace and from `trusted` stay. Any other pod may be a proxy of
/// the site's load balancer.
pub async fn end(
    primary: &Primary<'_>,
    trusted: &BTreeSet<IpAddr>,
    min_age: Duration,
    standby: Option<&str>,
) -> Result<(), KubeError> {
    let is_remote = |one: &IpAddr| {
        !(one.is_loopback() || trusted.contains(one) || primary.local_addresses.contains(one))
    };
    let all = primary.query("SELECT DISTINCT client_addr FROM pg_stat_activity").await?;
    let remote =
        Vec::from_iter(all.lines().filter(|one| one.parse().is_ok_and(|one| is_remote(&one))));

    if !remote.is_empty() {
        primary.query(&ending(&remote.join(","), min_age, standby)).await?;
    }
    Ok(())
}

fn ending(addresses: &str, min_age: Duration, standby: Option<&str>) -> String {
    // The name is made from that of a cluster, which has no quotes.
    let follows = standby.map_or_else(
        || "false".to_owned(),
        |name| format!("backend_type = 'walsender' AND application_name = '{name}'"),
    );
    format!(
        "WITH remote AS (SELECT pid, backend_start, {follows} AS follows \
         FROM pg_stat_activity WHERE client_addr = ANY ('{{{addresses}}}'::inet[])) \
         SELECT count(pg_terminate_backend(pid)) FROM remote \
         WHERE backend_start <= now() - interval '{} ms' \
         AND (NOT follows OR (SELECT count(*) FROM remote WHERE follows) > 1)",
        min_age.as_millis()
    )
}
