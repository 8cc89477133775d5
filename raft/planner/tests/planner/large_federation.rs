//! Plans 100,000 workloads on 1,000 clusters within 30 s and 2 GiB. The benchmark has the actual
//! goals. The limit applies to the CPU time of this thread, so that other programs do not affect
//! it.

use std::time::Duration;

use crate::support::large::{CpuTime, federation, fill};
use crate::support::state::NOW;
use verbund_planner::{check, plan_batch};

#[test]
#[ignore = "models: make test-models"]
fn places_100_000_workloads_within_limits() {
    let mut inventory = federation(250, 1000, false);
    let requests = fill(&mut inventory, 100_000, false);

    let begun = CpuTime::now();
    let plans = plan_batch(&inventory, &requests);
    let took = begun.elapsed();

    let placed = plans.iter().filter(|plan| plan.report.lacks.is_empty()).count();
    for (number, plan) in plans.iter().enumerate() {
        // The checker takes about as long as the planner, so it checks only some plans.
        if number % 16 == 0 {
            assert_eq!(check(&inventory, &plan.placement, NOW), Ok(()));
        }
        inventory.put_placement(&plan.placement);
    }

    assert_eq!(placed, 100_000, "every workload must be placed");
    assert!(took < Duration::from_secs(30), "{took:?}");
    if let Some(most) = most_memory() {
        assert!(most < 2 << 30, "{most} bytes");
    }
}

/// Returns the peak memory of this process in bytes, if the system reports it.
fn most_memory() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find(|line| line.starts_with("VmHWM:"))?;
    line.split_whitespace().nth(1)?.parse::<u64>().ok().map(|kib| kib * 1024)
}
