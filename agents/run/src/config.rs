//! The settings of an agent.

use std::time::Duration;

use verbund_model::ClusterName;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgentConfig {
    pub cluster: ClusterName,
    /// Settings for the objects of every workload.
    pub settings: verbund_agent_core::Settings,
    /// Interval between renewals of the lease.
    pub renew: Duration,
    /// The shortest interval between checks of a workload for which nothing has changed.
    pub resync: Duration,
    /// Delay before a workload with unfinished work is checked again.
    pub again: Duration,
    /// Interval between measurements of the cluster.
    pub measure: Duration,
    /// Age at which the last reported measurement is reported again, unless the leader confirms it.
    pub measurement_age: Duration,
    /// How long after the agent's start exclusive copies may keep running without a lease. Used
    /// until the agent knows how long leases last.
    pub start_grace: Duration,
    /// Maximum number of workloads that the agent changes at the same time.
    pub parallel: usize,
}

impl AgentConfig {
    /// Returns the default settings.
    #[must_use]
    pub fn new(cluster: ClusterName) -> Self {
        Self {
            cluster,
            settings: verbund_agent_core::Settings::default(),
            renew: Duration::from_secs(1),
            resync: Duration::from_secs(5),
            again: Duration::from_millis(500),
            measure: Duration::from_secs(10),
            measurement_age: Duration::from_secs(300),
            start_grace: Duration::from_secs(10),
            parallel: 16,
        }
    }
}
