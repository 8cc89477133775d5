//! Tables about a workload.

use verbund_agent_core::pod_security::Level;
use verbund_model::resource::{FailoverAuthority, Mode, Placement, Workload};
use verbund_operations::workloads::placing;
use verbund_texts::{listed, t, word};

use crate::Table;

/// Returns the properties of a workload.
pub fn facts(workload: &Workload, placement: Option<&Placement>) -> Table {
    let spec = &workload.spec;
    let wanted = &spec.requirements;

    let mut table = Table::plain();
    table.fact(t!("column-name"), workload.name.to_string());
    table.fact(t!("column-organisation"), workload.organisation.to_string());
    if let Some(customer) = &workload.customer {
        table.row(vec![t!("workload-customer"), customer.to_string()]);
    }
    table.row(vec![
        t!("cluster-place"),
        format!(
            "{}, {}, {}, {}",
            wanted.zone, wanted.schutzbedarf, wanted.confidentiality, wanted.stage
        ),
    ]);
    let level = Level::of(&wanted.labels);
    if !level.is_restricted() {
        table.row(vec![t!("pod-security"), level.to_string()]);
    }

    table.fact(t!("column-mode"), mode(&spec.mode));
    if !spec.hold.is_empty() {
        table.row(vec![t!("workload-held"), listed(&spec.hold)]);
    }
    let standby = spec
        .standby
        .map_or_else(|| t!("workload-no-standby"), |standby| standby.distance.to_string());
    table.fact(t!("column-standby"), standby);
    let authority = match spec.failover {
        FailoverAuthority::Automatic => t!("failover-automatic"),
        FailoverAuthority::WithinRpo => t!("failover-within-rpo"),
        FailoverAuthority::Ask => t!("failover-ask"),
        FailoverAuthority::Manual => t!("failover-manual"),
    };
    table.row(vec![t!("workload-failover"), authority]);
    // An RTO of 0 is not stated, and an RPO means nothing without data that is copied.
    let goals = [
        Some(if spec.rto == 0 {
            t!("workload-goal-no-rto")
        } else {
            format!("RTO {} s", spec.rto)
        }),
        (spec.rpo > 0 || spec.data.is_some()).then(|| format!("RPO {} s", spec.rpo)),
        Some(t!("workload-goal-stop", stop = spec.stop_budget)),
    ];
    let goals = verbund_texts::listed(goals.into_iter().flatten());
    table.row(vec![t!("workload-goals"), goals]);

    if let Some(data) = spec.database() {
        table.row(vec![
            t!("workload-database"),
            t!("workload-database-value", name = data.postgres.as_str()),
        ]);
    }
    if let Some(data) = spec.copied().filter(|data| !data.snapshots.is_empty()) {
        let names = verbund_operations::workloads::files::snapshots::with_checks(data);
        table.row(vec![t!("workload-snapshots"), t!("workload-copied-value", names = names)]);
    }
    for (label, names) in spec.copied().into_iter().flat_map(|data| {
        [
            (t!("workload-volumes"), &data.volumes),
            (t!("workload-copied-secrets"), &data.secrets),
            (t!("workload-copied-config-maps"), &data.config_maps),
        ]
    }) {
        if !names.is_empty() {
            table.row(vec![label, t!("workload-copied-value", names = listed(names))]);
        }
    }
    if !spec.names.is_empty() {
        table.row(vec![t!("workload-names"), listed(spec.names.iter().map(|name| &name.host))]);
    }
    for row in placing::maintenance(&spec.maintenance) {
        table.row(vec![t!("workload-maintenance"), row]);
    }

    let count = spec.manifests.len().to_string();
    table.row(vec![t!("workload-manifests"), spec.bundle().map_or(count, |_| t!("bundle-in-use"))]);
    if !spec.sealed_manifests.is_empty() {
        table.row(vec![t!("workload-sealed-manifests"), listed(&spec.sealed_manifests)]);
    }

    if let Some(placement) = placement {
        table.row(vec![t!("workload-change"), placement.change.to_string()]);
        if let Some(home) = &placement.home {
            table.row(vec![t!("workload-home"), home.to_string()]);
        }
    }
    table
}

pub fn mode(mode: &Mode) -> String {
    match mode {
        Mode::Exclusive { fence } => t!("mode-exclusive", level = word(fence)),
        Mode::Parallel { copies } => t!("mode-parallel", copies = u32::from(*copies)),
    }
}
