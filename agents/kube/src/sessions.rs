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
    mut trusted: BTreeSet<IpAddr>,
    min_age: Duration,
    standby: Option<&str>,
) -> Result<(), KubeError> {
    trusted.extend(&primary.local_addresses);
    let trusted = Vec::from_iter(trusted.iter().map(IpAddr::to_string)).join(",");
    // The name is made from that of a cluster, which has no quotes.
    let follows = standby.map_or_else(
        || "false".to_owned(),
        |name| format!("backend_type = 'walsender' AND application_name = '{name}'"),
    );

    let query = format!(
        "WITH remote AS (SELECT pid, backend_start, {follows} AS follows FROM pg_stat_activity \
         WHERE client_addr <> ALL ('{{::1}}' || '{{{trusted}}}'::inet[]) AND NOT client_addr << '127.0.0.0/8') \
         SELECT count(pg_terminate_backend(pid)) FROM remote \
         WHERE backend_start <= now() - interval '{} ms' \
         AND (NOT follows OR (SELECT count(*) FROM remote WHERE follows) > 1)",
        min_age.as_millis()
    );
    primary.query(&query).await.map(drop)
}
