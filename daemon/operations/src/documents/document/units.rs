//! Finds numbers that were probably meant in another unit than that of their field.

use super::RequestedChange;

/// Returns the numbers of a document that are too small to be plausible, each with its field and
/// unit. For example, `stopBudget: 30` is 30 milliseconds, not seconds.
pub fn doubtful(requested: &RequestedChange) -> Vec<(&'static str, u64, &'static str)> {
    let numbers = match requested {
        RequestedChange::Workload(described) => {
            let spec = &described.workload.spec;
            let amounts = &spec.requirements.amounts;
            vec![
                ("spec.stopBudget", spec.stop_budget.into(), "ms", 500),
                ("spec.requirements.amounts.cpuMillis", amounts.cpu_millis, "m CPU", 10),
                ("spec.requirements.amounts.memoryBytes", amounts.memory_bytes, "B", 1 << 20),
                ("spec.requirements.amounts.storageBytes", amounts.storage_bytes, "B", 1 << 20),
            ]
        }
        RequestedChange::Cluster { spec, .. } => vec![("spec.price", spec.price.into(), "ct", 100)],
        RequestedChange::Commands(_) | RequestedChange::Order(..) => Vec::new(),
    };
    let doubtful = numbers.into_iter().filter(|(_, found, _, least)| *found > 0 && found < least);
    doubtful.map(|(field, found, unit, _)| (field, found, unit)).collect()
}
