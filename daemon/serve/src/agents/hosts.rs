//! Withholds sealed manifests with a host that their workload does not claim. Apply cannot read
//! them, so only a site that opens them can check that.

use std::collections::BTreeMap;
use std::sync::Arc;

use verbund_agent_core::{DesiredSecret, SecretContent};
use verbund_machine::{Held, State, claimed_hosts};
use verbund_model::WorkloadName;
use verbund_model::resource::Workload;

/// It does not name the host, because the agent reports it to the log.
const UNCLAIMED: &str = "they have a host name that the workload does not claim; add it to \
    spec.names, or move its Ingress or route to the other manifests";

/// The last result for each workload, so that unchanged manifests are not parsed again.
#[derive(Default)]
pub struct HostCheck(BTreeMap<WorkloadName, Checked>);

struct Checked {
    version: u64,
    opened: Arc<[DesiredSecret]>,
    passed: Arc<[DesiredSecret]>,
}

impl HostCheck {
    /// Returns the opened manifests, with those closed that have an unclaimed host. The agent then
    /// leaves the workload's objects as they are.
    pub fn pass(
        &mut self,
        state: &State,
        workload: &Held<Workload>,
        opened: Arc<[DesiredSecret]>,
    ) -> Arc<[DesiredSecret]> {
        let (name, version) = (&workload.value.name, workload.version);
        if let Some(known) = self.0.get(name)
            && known.version == version
            && Arc::ptr_eq(&known.opened, &opened)
        {
            return Arc::clone(&known.passed);
        }

        let check = |secret: &DesiredSecret| {
            let hosts = secret.hosts();
            if hosts.is_empty()
                || hosts.is_subset(&claimed_hosts(&workload.value))
                || !state.binds_sealed_hosts(name, &secret.name)
            {
                return secret.clone();
            }
            let content = SecretContent::Closed { reason: UNCLAIMED.to_owned() };
            DesiredSecret { content, name: secret.name.clone(), stamp: secret.stamp.clone() }
        };
        let passed: Arc<[_]> = opened.iter().map(check).collect();

        self.0.insert(name.clone(), Checked { version, opened, passed: Arc::clone(&passed) });
        passed
    }

    /// Removes the results of other workloads.
    pub fn keep<T>(&mut self, workloads: &BTreeMap<WorkloadName, T>) {
        self.0.retain(|name, _| workloads.contains_key(name));
    }
}
