//! The files that only one cluster has after a failover, and what their owner can do.

use verbund_model::resource::{DataCopy, FileGap, Placement};
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::{local, t};

/// What the federation knows about a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    Answers,
    Silent,
    /// Its site is excluded.
    Gone,
}

/// Files in one cluster that the application does not have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LateFiles {
    pub workload: WorkloadName,
    pub cluster: ClusterName,
    pub state: State,
    source: ClusterName,
    /// The time whose files only this cluster has, if the last move left them.
    gap: Option<FileGap>,
    /// True if `move --back` leads there.
    is_home: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    /// The cluster has not returned since the failover.
    Away,
    /// It has returned as the standby, and has not finished its first pass.
    Comparing,
    /// It has returned, but compares its files only as the standby.
    Uncompared,
    /// It has kept this many files, which a move to it can put back.
    Kept(u64),
    /// The application runs there, beside this many kept files.
    Beside(u64),
    Lost,
}

impl LateFiles {
    /// Returns the clusters that have such files, or may have some.
    pub fn of(
        copy: &DataCopy,
        placement: Option<&Placement>,
        reach: impl Fn(&ClusterName) -> Reach,
    ) -> Vec<Self> {
        let home = placement.and_then(|placement| placement.home.as_ref());
        let all = copy.clusters.iter().filter(|(_, files)| files.has_late_or_kept());

        let all = all.map(|(cluster, files)| {
            let state = match reach(cluster) {
                Reach::Gone => State::Lost,
                _ if *cluster == copy.source => State::Beside(files.kept),
                _ if !files.may_have_late_files => State::Kept(files.kept),
                Reach::Silent => State::Away,
                Reach::Answers if copy.standby.as_ref() == Some(cluster) => State::Comparing,
                Reach::Answers => State::Uncompared,
            };
            Self {
                workload: copy.workload.clone(),
                cluster: cluster.clone(),
                state,
                source: copy.source.clone(),
                gap: copy.gap.clone().filter(|gap| gap.cluster == *cluster),
                is_home: home == Some(cluster),
            }
        });
        all.collect()
    }

    /// Describes the files, and the next step.
    #[must_use]
    pub fn text(&self) -> String {
        let (workload, cluster) = (self.workload.as_str(), self.cluster.as_str());
        let target = if self.is_home { "--back".to_owned() } else { format!("--to {cluster}") };
        let command = format!("verbund move {workload} {target} --kept-files");
        let delete = format!("verbund delete data {workload} --cluster {cluster} --kept-files");

        let next = match self.state {
            State::Kept(count) => {
                let source = self.source.as_str();
                return t!(
                    "late-kept",
                    cluster = cluster,
                    count = count,
                    source = source,
                    command = command
                );
            }
            State::Beside(count) => {
                let list = format!("verbund describe files {workload}");
                return t!(
                    "late-beside",
                    cluster = cluster,
                    count = count,
                    list = list,
                    delete = delete
                );
            }
            State::Lost => return t!("late-lost", cluster = cluster, delete = delete),
            State::Away => t!("late-away", cluster = cluster),
            State::Comparing => t!("late-comparing", cluster = cluster),
            State::Uncompared => t!("late-uncompared", cluster = cluster, command = command),
        };

        let missing = match &self.gap {
            Some(FileGap { since: Some(since), until, .. }) => {
                t!("late-between", since = local(*since), until = local(*until))
            }
            Some(FileGap { until, .. }) => t!("late-before", until = local(*until)),
            None => t!("late-earlier"),
        };
        format!("{missing} {next}")
    }
}

#[cfg(test)]
mod tests {
    use verbund_model::resource::Files;

    use super::*;
    use crate::workloads::files::tests::{copy, current, name};

    fn told(copy: &DataCopy, reach: Reach) -> Vec<(State, String)> {
        LateFiles::of(copy, None, |_| reach).iter().map(|late| (late.state, late.text())).collect()
    }

    #[test]
    fn old_cluster_is_reported_until_it_has_compared_its_files() {
        let mut copy = copy(Files { may_have_late_files: true, ..Files::default() });
        copy.gap = Some(FileGap { cluster: name("sued-1"), since: Some(1_000), until: 90_000 });

        let (state, text) = told(&copy, Reach::Silent).remove(0);
        assert_eq!(state, State::Away);
        assert!(text.contains(&format!("from {} to {}", local(1_000), local(90_000))), "{text}");
        assert!(text.contains("Only sued-1 has them. Until they are back"), "{text}");

        assert_eq!(told(&copy, Reach::Answers)[0].0, State::Comparing);
        assert_eq!(told(&copy, Reach::Gone)[0].0, State::Lost);
        copy.standby = Some(name("ost-1"));
        assert_eq!(told(&copy, Reach::Answers)[0].0, State::Uncompared);

        copy.clusters.insert(name("sued-1"), current());
        assert_eq!(told(&copy, Reach::Answers), []);
    }

    #[test]
    fn kept_files_are_counted_with_their_command() {
        let mut copy = copy(Files { kept: 3, ..current() });
        let text = told(&copy, Reach::Answers).remove(0).1;
        assert!(text.starts_with("sued-1 has kept 3 files that nord-1 lacks."), "{text}");
        assert!(text.ends_with("verbund move fach --to sued-1 --kept-files"), "{text}");

        copy.source = name("sued-1");
        assert_eq!(told(&copy, Reach::Answers)[0].0, State::Beside(3));
    }
}
