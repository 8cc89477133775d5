//! An exclusive workload must never run twice. This injects faults, and checks with the sink
//! whether two copies ever wrote at the same time.

mod fault;
mod report;
mod run;

pub use fault::Fault;
pub use report::Report;
pub use run::{Counted, Run, run};
