//! Logs of a workload's containers, wherever it runs.

mod tail;

pub use tail::Tail;
use verbund_agent_core::LogLine;
use verbund_api::wire::Answers;
use verbund_model::ClusterName;

/// Returns all lines in the order of their times, each with its cluster.
pub fn lines(answers: &Answers<LogLine>) -> Vec<(&ClusterName, &LogLine)> {
    let mut lines: Vec<(u64, &ClusterName, &LogLine)> = Vec::new();
    for copy in &answers.copies {
        let mut last = 0;
        for line in copy.found.iter().flatten() {
            // A line without a time stays after the one before it.
            last = line.time.unwrap_or(last);
            lines.push((last, &copy.cluster, line));
        }
    }
    lines.sort_by_key(|(time, ..)| *time);
    lines.into_iter().map(|(_, cluster, line)| (cluster, line)).collect()
}
