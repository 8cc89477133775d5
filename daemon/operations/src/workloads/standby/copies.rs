//! Checks the standby's copy of the files and Secrets.

use verbund_model::resource::{Data, DataCopy, FileTrouble, Millis, PlacedCopy, SnapshotClaim};
use verbund_texts::{age, listed, local, t};

use super::{Assessment, Details, START_MS, State, Subject, certificates};
use crate::workloads::files;
use crate::workloads::files::overview::Volume;
use crate::workloads::files::snapshots;

impl Assessment<'_> {
    pub(super) fn copies(&mut self, standby: Option<&PlacedCopy>, details: Option<&Details>) {
        let (facts, workload) = (self.facts, self.workload);
        let Some(data) = workload.copied() else { return };

        let Some((standby, copy)) = standby.zip(facts.data_copies.get(&workload.name)) else {
            if data.has_claims() {
                self.add(Subject::Files, State::DataLoss, || t!("standby-files-nowhere"));
            }
            return;
        };

        if data.has_claims() {
            let volumes = details.map_or(&[][..], |details| &details.volumes);
            self.files(copy, standby, volumes);
            if copy.files_at(&standby.cluster).is_within_rpo() {
                data.snapshots.iter().for_each(|entry| self.snapshot(entry, volumes));
            }
        }
        self.secrets(data, copy, standby);
    }

    fn files(&mut self, copy: &DataCopy, standby: &PlacedCopy, volumes: &[Volume]) {
        let (cluster, rpo) = (standby.cluster.clone(), self.workload.rpo);
        let found = copy.files_at(&cluster);

        // Only the agent reports that a copy has left its `rpo`.
        if found.is_within_rpo() && self.facts.silences.of_cluster(&cluster).is_some() {
            return self.add(Subject::Files, State::Unknown, || t!("standby-copy-silent"));
        }
        if found.is_within_rpo() {
            let until = volumes.iter().map(|volume| volume.status.complete_until).min().flatten();
            let until = until.filter(|_| volumes.len() == copy.volumes.len());
            let ago = until.map(|until| self.facts.now.saturating_sub(until));

            return self.add(Subject::Files, State::Ready, move || match ago {
                Some(ago) => t!("standby-files-age", ago = age(ago), rpo = rpo),
                None => t!("standby-files-current", rpo = rpo),
            });
        }

        let trouble = files::trouble(copy, &cluster);
        let is_late = self.facts.now.saturating_sub(standby.since) > Millis::from(rpo) * 1_000;
        let warns = is_late || trouble.is_some_and(FileTrouble::needs_owner);
        let workload = copy.workload.clone();

        self.warn_if(warns, Subject::Files, State::DataLoss, move || {
            let state = files::state(found);
            let Some(trouble) = trouble else {
                return t!("standby-files-copying", state = state, rpo = rpo);
            };
            let (cause, remedy) =
                (files::cause(trouble), files::way_out(trouble, &workload, &cluster));
            t!("standby-files-trouble", state = state, rpo = rpo, cause = cause, remedy = remedy)
        });
    }

    /// Names the snapshot that a failover would use. Only the copying pod knows its time.
    fn snapshot(&mut self, entry: &SnapshotClaim, volumes: &[Volume]) {
        let (claim, is_checked) = (entry.claim.clone(), entry.check.is_some());
        let volume = volumes.iter().find(|volume| volume.status.claim == claim);
        let time = volume.and_then(|volume| volume.status.snapshot).map(|snapshot| snapshot.time);

        self.add(Subject::Data, State::Ready, move || {
            let (claim, check) = (claim.as_str(), snapshots::check(is_checked));
            match time {
                Some(time) => {
                    t!("standby-snapshot-at", claim = claim, time = local(time), check = check)
                }
                None => t!("standby-snapshot", claim = claim, check = check),
            }
        });
    }

    fn secrets(&mut self, data: &Data, copy: &DataCopy, standby: &PlacedCopy) {
        let missing = self.facts.arrived.missing(&copy.workload, data, &standby.cluster);
        let lasts = self.facts.now.saturating_sub(standby.since) > START_MS;

        let arrived: Vec<String> = data.listed().filter(|id| !missing.contains(id)).collect();
        for name in &arrived {
            let end = copy.secrets.get(name).and_then(|secret| secret.certificate_ends);
            self.checks.extend(end.map(|end| certificates::of_copy(name, end, self.facts.now)));
        }
        if !arrived.is_empty() {
            self.add(Subject::Secret, State::Ready, move || {
                t!("standby-secrets-arrived", secrets = listed(&arrived))
            });
        }

        for name in missing {
            let (is_sealed, source) = (copy.secrets.contains_key(&name), copy.source.clone());
            self.warn_if(lasts, Subject::Secret, State::Gap, move || {
                let (secret, source) = (name.as_str(), source.as_str());
                if is_sealed {
                    t!("standby-secret-not-sealed", secret = secret, source = source)
                } else {
                    t!("standby-secret-missing", secret = secret, source = source)
                }
            });
        }
    }
}
