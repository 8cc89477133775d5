//! The files that only one cluster has after a failover, and what their owner can do.

use verbund_client::Client;
use verbund_model::resource::{Data, DataCopy, FileGap, Placement, SnapshotClaim, Workload};
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::{listed, local, t};

use super::snapshots;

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
    pub data: Data,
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
        data: &Data,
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
                data: data.clone(),
                source: copy.source.clone(),
                gap: copy.gap.clone().filter(|gap| gap.cluster == *cluster),
                is_home: home == Some(cluster),
            }
        });
        all.collect()
    }

    /// Returns true if a move to the cluster may put kept files back.
    #[must_use]
    pub fn may_return(&self) -> bool {
        matches!(self.state, State::Kept(_)) && !snapshots::are_all(&self.data)
    }

    /// Describes the files, and the next step.
    #[must_use]
    pub fn text(&self) -> String {
        if self.data.snapshots.is_empty() || self.state == State::Lost {
            return self.of_files();
        }

        let mut parts = Vec::from_iter(self.gap.as_ref().map(|gap| rewound(&self.data, gap)));
        let (cluster, claims) = (self.cluster.as_str(), snapshots::names(&self.data));
        let volumes = listed(&self.data.volumes);

        if matches!(self.state, State::Kept(_) | State::Beside(_)) {
            // The log counts the files of all claims together.
            parts.extend(self.may_return().then(|| {
                t!("late-kept-volumes", claims = volumes, command = self.return_command())
            }));
            parts.push(t!(
                "late-old-volume",
                cluster = cluster,
                claims = claims,
                list = format!("verbund describe files {}", self.workload),
                delete = self.delete_command()
            ));
            return parts.join(" ");
        }

        if self.gap.is_none() {
            parts.push(t!("late-earlier-writes", cluster = cluster, claims = claims));
        }
        if !self.data.volumes.is_empty() {
            parts.push(format!("{volumes}: {}", self.of_files()));
        } else if self.state == State::Uncompared {
            parts.push(t!("late-give-up", delete = self.delete_command()));
        }
        parts.join(" ")
    }

    fn return_command(&self) -> String {
        let target =
            if self.is_home { "--back".to_owned() } else { format!("--to {}", self.cluster) };
        format!("verbund move {} {target} --kept-files", self.workload)
    }

    fn delete_command(&self) -> String {
        format!("verbund delete data {} --cluster {} --kept-files", self.workload, self.cluster)
    }

    fn of_files(&self) -> String {
        let (workload, cluster) = (self.workload.as_str(), self.cluster.as_str());
        let (command, delete) = (self.return_command(), self.delete_command());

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

/// Describes the time to which the last failover has set back a workload's `data.snapshots`.
/// Returns `None` if there was none. Describes a failed read instead.
pub async fn after_failover(client: &Client, workload: &Workload) -> Option<String> {
    let data = workload.spec.copied().filter(|data| !data.snapshots.is_empty())?;
    match super::data_copy(client, workload).await {
        Ok(copy) => Some(rewound(data, &copy?.gap?)),
        Err(failure) => Some(crate::unread::text(&failure)),
    }
}

fn rewound(data: &Data, gap: &FileGap) -> String {
    let cluster = gap.cluster.as_str();
    let Some(since) = gap.since else {
        return t!("late-no-snapshot", claims = snapshots::names(data), cluster = cluster);
    };

    let one = |entry: &SnapshotClaim| {
        let check = snapshots::check(entry.check.is_some());
        t!("late-back-at", claim = entry.claim.as_str(), time = local(since), check = check)
    };
    let mut parts: Vec<String> = data.snapshots.iter().map(one).collect();
    parts.extend((data.claims().count() > 1).then(|| t!("snapshot-oldest-time")));
    parts.push(t!("late-writes", cluster = cluster));
    parts.join(" ")
}

#[cfg(test)]
mod tests {
    use verbund_model::resource::Files;

    use super::*;
    use crate::workloads::files::tests::{copy, current, from_snapshots, name};

    fn told(copy: &DataCopy, reach: Reach) -> Vec<(State, String)> {
        let all = LateFiles::of(copy, &Data::default(), None, |_| reach);
        all.iter().map(|late| (late.state, late.text())).collect()
    }

    /// Returns what `sued-1` has after a failover to a copy of this time.
    fn left(data: &Data, files: Files, since: Option<u64>, reach: Reach) -> LateFiles {
        let mut copy = copy(files);
        copy.gap = Some(FileGap { cluster: name("sued-1"), since, until: 90_000 });
        LateFiles::of(&copy, data, None, |_| reach).remove(0)
    }

    #[test]
    fn snapshot_claim_is_back_at_a_time() {
        let late = Files { may_have_late_files: true, ..Files::default() };
        let text = |data: &Data, since| left(data, late, since, Reach::Silent).text();

        assert_eq!(
            text(&from_snapshots(true), Some(1_000)),
            format!(
                "files is back at {} (checked). Later writes are only at sued-1, and cannot be merged.",
                local(1_000)
            )
        );
        assert!(text(&from_snapshots(true), None).contains("no complete snapshot of files"));

        let both = Data { volumes: ["media".into()].into(), ..from_snapshots(false) };
        let text = text(&both, Some(1_000));
        for part in ["(not checked)", "oldest time of all claims", "media: Files written from"] {
            assert!(text.contains(part), "{text}");
        }
    }

    #[test]
    fn kept_volume_is_not_offered_for_a_return() {
        let kept =
            |data: &Data| left(data, Files { kept: 3, ..current() }, Some(1), Reach::Answers);

        let alone = kept(&from_snapshots(true));
        let text = alone.text();
        assert!(!alone.may_return() && !text.contains("verbund move"), "{text}");
        assert!(text.contains(".verbund/kept"), "{text}");
        assert!(text.ends_with("verbund delete data fach --cluster sued-1 --kept-files"), "{text}");

        let both = kept(&Data { volumes: ["media".into()].into(), ..from_snapshots(true) });
        assert!(both.may_return() && both.text().contains("files of media"), "{}", both.text());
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
