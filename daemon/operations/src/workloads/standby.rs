//! Finds what a failover of a workload would lack, long before it is needed. `describe standby`,
//! `status` and the page all use [`assess`].

mod certificates;
mod check;
mod classes;
mod copies;
mod facts;
mod name_servers;
pub mod outgrown;
mod planned;
#[cfg(test)]
mod tests;

use verbund_agent_core::claims::{self, Way};
use verbund_agent_core::{TriedObject, TryOutcome};
use verbund_client::exit::Exit;
use verbund_machine::planner::Report;
use verbund_model::phrase::ToPhrase as _;
use verbund_model::resource::{
    CopyPhase, CopyRole, FailoverAuthority, Lag, Millis, Mode, PlacedCopy, ReplicaState,
    Replication, Rows, ServedName,
};
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::{age, listed, local, t};

pub use self::check::{Check, State, Subject};
pub use self::facts::{Details, Facts, LastDrill, Outline};
pub use self::name_servers::{NameReplies, ask_name_servers};
pub use self::planned::planned_gaps;
use crate::workloads::database::Successor;
use crate::workloads::secret::lacking;
use crate::workloads::{database, silence, volumes, why};

/// A standby that has been starting for longer than this has a lasting gap.
const START_MS: Millis = 60_000;

/// How well a workload is prepared for a failover.
pub struct Readiness {
    pub workload: WorkloadName,
    pub active: Vec<PlacedCopy>,
    pub standby: Option<ClusterName>,
    pub checks: Vec<Check>,
}

impl Readiness {
    /// Returns the state of the worst check.
    #[must_use]
    pub fn verdict(&self) -> State {
        let states =
            self.checks.iter().map(|check| check.state).filter(|state| *state != State::Note);
        states.max().unwrap_or(State::Ready)
    }

    #[must_use]
    pub fn exit(&self) -> Exit {
        match self.verdict() {
            State::Ready | State::Note | State::Unchecked => Exit::Ok,
            State::Unknown | State::Gap => Exit::Warnings,
            State::DataLoss => Exit::CheckFailed,
        }
    }

    /// Describes where the workload runs, and the verdict.
    #[must_use]
    pub fn headline(&self) -> String {
        let workload = self.workload.to_string();
        let runs = match self.active.iter().map(|copy| copy.epoch).max() {
            Some(epoch) => {
                let clusters = listed(self.active.iter().map(|copy| &copy.cluster));
                t!("standby-active", workload = workload, clusters = clusters, epoch = epoch)
            }
            None => t!("standby-not-active", workload = workload),
        };

        let verdict = match self.verdict() {
            State::Ready | State::Note => t!("standby-verdict-ready"),
            State::Unchecked => t!("standby-verdict-unchecked"),
            State::Unknown => t!("standby-verdict-unknown"),
            State::Gap => t!("standby-verdict-gap"),
            State::DataLoss => t!("standby-verdict-loss"),
        };

        let standby =
            self.standby.as_ref().map_or_else(|| t!("standby-headline-none"), ToString::to_string);
        t!("standby-headline", runs = runs, standby = standby, verdict = verdict)
    }
}

/// Checks a workload. Without `details`, it leaves out the checks that need the manifests or an
/// answer of a site.
#[must_use]
pub fn assess(facts: &Facts, workload: &Outline, details: Option<&Details>) -> Readiness {
    let copies =
        facts.placements.get(&workload.name).map_or(&[][..], |placement| &placement.copies);
    let active: Vec<PlacedCopy> =
        copies.iter().filter(|copy| copy.role == CopyRole::Active).cloned().collect();
    let standby = facts.standby(&workload.name);

    let mut assessment = Assessment { facts, workload, checks: Vec::new() };
    match standby {
        Some(standby) => assessment.place(&standby.cluster, details),
        None => assessment.no_standby(active.len(), details),
    }
    assessment.classes(copies, details);

    let rows = facts.replications.get(&workload.name).map(AsRef::as_ref);
    let files = facts.data_copies.get(&workload.name).map(AsRef::as_ref);
    let suspect = facts.suspects.source(rows, files);
    if let Some(site) = suspect.cloned() {
        let text = move || t!("standby-data-suspect", site = site.as_str());
        assessment.add(Subject::Data, State::DataLoss, text);
    } else {
        if workload.has_database() {
            assessment.database(rows);
        }
        assessment.copies(standby, details);
    }
    details.inspect(|details| assessment.volumes(details));

    if let Some(standby) = standby {
        if suspect.is_none() {
            assessment.copy(standby);
        }
        if let Some(details) = details {
            assessment.manifests(details.tried.as_ref());
            assessment.lacks(&standby.cluster, details);
            let site = facts
                .clusters
                .iter()
                .find(|cluster| cluster.name == standby.cluster)
                .map(|cluster| &cluster.site);
            assessment.checks.extend(certificates::check(details, site, facts.now));
        }
        assessment.names(&standby.cluster);
        if let Some(details) = details {
            assessment.name_servers(details.name_replies.as_deref());
            assessment.drill(details, &active);
        }
    }

    let standby = standby.map(|copy| copy.cluster.clone());
    Readiness { workload: workload.name.clone(), active, standby, checks: assessment.checks }
}

struct Assessment<'a> {
    facts: &'a Facts,
    workload: &'a Outline,
    checks: Vec<Check>,
}

impl Assessment<'_> {
    fn add(
        &mut self,
        subject: Subject,
        state: State,
        text: impl Fn() -> String + Send + Sync + 'static,
    ) {
        self.checks.push(Check::new(subject, state, text));
    }

    /// Adds a gap that `status` reports, too, if `warns` is true.
    fn warn_if(
        &mut self,
        warns: bool,
        subject: Subject,
        state: State,
        text: impl Fn() -> String + Send + Sync + 'static,
    ) {
        self.checks.push(Check::new(subject, state, text).warning_if(warns));
    }

    fn no_standby(&mut self, active: usize, details: Option<&Details>) {
        if self.workload.standby.is_none() {
            return match active {
                0 | 1 => self.add(Subject::Standby, State::Gap, || t!("standby-not-wanted")),
                count => self.add(Subject::Standby, State::Note, move || {
                    t!("standby-parallel", count = count)
                }),
            };
        }

        let workload = self.workload.name.clone();
        self.warn_if(true, Subject::Standby, State::Gap, move || {
            t!("standby-missing", workload = workload.to_string())
        });
        let report = details.and_then(|details| details.report.clone().ok());
        if let Some(report) = report.clone().filter(|report| lacking::summary(report).is_some()) {
            self.add(Subject::Standby, State::Gap, move || {
                lacking::summary(&report).unwrap_or_default()
            });
        }
        if let Some(report) = report.filter(|report| database::missing_operator(report).is_some()) {
            self.add(Subject::Standby, State::Gap, move || {
                database::missing_operator(&report).unwrap_or_default()
            });
        }
    }

    /// Checks whether the standby's cluster answers, and still meets every rule.
    fn place(&mut self, cluster: &ClusterName, details: Option<&Details>) {
        if let Some(silence) = self.facts.silences.of_cluster(cluster).cloned() {
            let cluster = cluster.clone();
            let text = move || {
                t!("standby-silent", cluster = cluster.to_string(), why = silence::text(&silence))
            };
            return self.add(Subject::Standby, State::Gap, text);
        }

        let reasons = |report: &Report| {
            let own = report.clusters.iter().find(|one| one.cluster == *cluster)?;
            Some(why::failed(own).cloned().collect::<Vec<_>>())
        };
        let name = cluster.to_string();

        match details.map(|details| details.report.as_ref().map(reasons)) {
            None => {}
            Some(Ok(Some(reasons))) if reasons.is_empty() => {
                self.add(Subject::Standby, State::Ready, move || {
                    t!("standby-fits", cluster = name.as_str())
                });
            }
            Some(Ok(Some(reasons))) => self.add(Subject::Standby, State::Gap, move || {
                let reasons: Vec<String> =
                    reasons.iter().map(|one| verbund_errors::phrase(&one.to_phrase())).collect();
                t!("standby-unfit", cluster = name.as_str(), reasons = reasons.join("; "))
            }),
            Some(Ok(None)) => self.unknown(Subject::Standby, &t!("why-no-cluster")),
            Some(Err(reason)) => self.unknown(Subject::Standby, reason),
        }
    }

    fn unknown(&mut self, subject: Subject, reason: &str) {
        let reason = reason.to_owned();
        self.add(subject, State::Unknown, move || t!("standby-unknown", reason = reason.as_str()));
    }

    fn database(&mut self, replication: Option<&Replication>) {
        let Some(replication) = replication else {
            return self
                .warn_if(true, Subject::Data, State::DataLoss, || t!("standby-data-not-begun"));
        };
        let (workload, rpo, state) =
            (self.workload.name.clone(), self.workload.database_rpo(), replication.state);
        let check = self.facts.checks.get(&workload).cloned();
        if check.as_ref().is_some_and(|check| check.skips_standby) {
            self.warn_if(true, Subject::Data, State::DataLoss, || t!("standby-data-skips"));
        }

        if let Some(Successor { cluster, .. }) = Successor::waiting(replication) {
            let command = format!("verbund failover {workload} --to {cluster} --accept data-loss");
            let text = move || {
                t!("standby-data-moving", cluster = cluster.to_string(), command = command.as_str())
            };
            self.add(Subject::Data, State::Gap, text);
        }
        match replication.standby.clone().map(|standby| (replication.rows_at(&standby), standby)) {
            None => {
                self.warn_if(true, Subject::Data, State::DataLoss, || t!("standby-data-nowhere"))
            }
            Some((Rows::All, _)) => {
                self.add(Subject::Data, State::Ready, move || database::state(state))
            }
            Some(_) if rpo > 0 && state == ReplicaState::Streaming => {
                self.asynchronous(check.and_then(|check| check.lag))
            }
            Some((rows, cluster)) => {
                self.warn_if(true, Subject::Data, State::DataLoss, move || {
                    t!(
                        "standby-data-behind",
                        state = database::state(state),
                        rows = Successor { cluster: cluster.clone(), rows }.text()
                    )
                })
            }
        }
        for (cluster, _) in replication.copies.iter().filter(|(_, copy)| copy.kept) {
            let blocks = replication.standby.as_ref() == Some(cluster);
            let (cluster, command) = (
                cluster.to_string(),
                format!("verbund delete data {workload} --cluster {cluster}"),
            );
            let text = move || {
                t!("standby-data-kept", cluster = cluster.as_str(), command = command.as_str())
            };
            self.warn_if(
                blocks,
                Subject::Data,
                if blocks { State::DataLoss } else { State::Note },
                text,
            );
        }
    }

    /// The owner has chosen asynchronous replication, so `status` warns only if the lag may exceed
    /// the `rpo`.
    fn asynchronous(&mut self, lag: Option<Lag>) {
        let (rpo, failover, now) = (self.workload.rpo, self.workload.failover, self.facts.now);
        let exceeds = match lag {
            Some(Lag::Since(time)) => now.saturating_sub(time) > Millis::from(rpo) * 1_000,
            Some(Lag::Unknown) => true,
            Some(Lag::Small) | None => false,
        };

        self.warn_if(exceeds, Subject::Data, State::DataLoss, move || {
            let lag = database::lag(lag, now);
            match failover {
                FailoverAuthority::WithinRpo => t!("standby-data-within-rpo", rpo = rpo, lag = lag),
                _ => t!("standby-data-asynchronous", rpo = rpo, lag = lag),
            }
        });
    }

    fn volumes(&mut self, details: &Details) {
        let (workload, before) = (&details.workload, self.checks.len());
        if let Some(objects) = volumes::staying(workload) {
            self.add(Subject::Data, State::DataLoss, move || {
                t!("standby-volumes-stay", objects = objects.as_str())
            });
        }

        let claims = claims::of(&workload.spec);
        let replicated: Vec<_> =
            claims.into_iter().filter(|claim| claim.way == Some(Way::Replicated)).collect();
        if !replicated.is_empty() {
            let objects = listed(replicated.iter().map(|claim| &claim.object));
            self.add(Subject::Data, State::Unchecked, move || {
                t!("standby-volumes-own", objects = objects.as_str())
            });
        }

        if let Some(claims) = volumes::suspected(workload) {
            self.add(Subject::Data, State::Unchecked, move || {
                t!("standby-volumes-database", claims = claims.as_str())
            });
        }
        if let Some(secrets) = volumes::unseen(workload) {
            self.add(Subject::Data, State::Unchecked, move || {
                t!("standby-volumes-sealed", secrets = secrets.as_str())
            });
        }
        if self.checks.len() == before
            && workload.spec.database().is_none()
            && !workload.spec.copies_files()
        {
            self.add(Subject::Data, State::Ready, || t!("standby-volumes-none"));
        }
    }

    /// Checks what the standby's agent reports. It has opened the secrets and looked for the
    /// images.
    fn copy(&mut self, standby: &PlacedCopy) {
        if self.facts.silences.of_cluster(&standby.cluster).is_some() {
            return self.add(Subject::Copy, State::Unknown, || t!("standby-copy-silent"));
        }

        let lasts = self.facts.now.saturating_sub(standby.since) > START_MS;
        match standby.phase.clone() {
            CopyPhase::Ready => self.add(Subject::Copy, State::Ready, || t!("standby-copy-ready")),
            CopyPhase::Pending => {
                self.add(Subject::Copy, State::Unknown, || t!("standby-copy-pending"))
            }
            CopyPhase::Starting { reason } => {
                self.warn_if(lasts, Subject::Copy, State::Gap, move || {
                    t!("standby-copy-waits", reason = reason.as_str())
                });
            }
            CopyPhase::Failed { reason } => {
                self.warn_if(true, Subject::Copy, State::Gap, move || {
                    t!("standby-copy-failed", reason = reason.as_str())
                });
            }
        }
    }

    fn manifests(&mut self, tried: Option<&Result<Vec<TriedObject>, String>>) {
        let objects = match tried {
            Some(Ok(objects)) => objects,
            Some(Err(reason)) => return self.unknown(Subject::Manifests, reason),
            None => {
                let command = format!("verbund describe standby {}", self.workload.name);
                let text = move || t!("standby-manifests-not-asked", command = command.as_str());
                return self.add(Subject::Manifests, State::Unchecked, text);
            }
        };

        let before = self.checks.len();
        for tried in objects {
            let object = tried.object.clone();
            match tried.outcome_with_pods() {
                TryOutcome::Refused { reason } => {
                    self.add(Subject::Manifests, State::Gap, move || {
                        t!(
                            "standby-manifests-refused",
                            object = object.as_str(),
                            reason = reason.as_str()
                        )
                    })
                }
                TryOutcome::Untried { reason } => {
                    self.add(Subject::Manifests, State::Unchecked, move || {
                        t!(
                            "standby-manifests-untried",
                            object = object.as_str(),
                            reason = reason.as_str()
                        )
                    })
                }
                TryOutcome::Created | TryOutcome::Changed | TryOutcome::Unchanged => {}
            }
        }

        let (all, count) = (objects.len(), objects.len() - (self.checks.len() - before));
        if count > 0 || all == 0 {
            self.add(Subject::Manifests, State::Ready, move || {
                t!("standby-manifests-accepted", count = count, all = all)
            });
        }
    }

    fn names(&mut self, standby: &ClusterName) {
        if self.workload.names.is_empty() {
            self.add(Subject::Name, State::Note, || t!("standby-names-none"));
        }
        let checks = self.workload.names.iter().map(|name| self.name(name, standby));
        self.checks.extend(checks.collect::<Vec<_>>());
    }

    fn name(&self, name: &ServedName, standby: &ClusterName) -> Check {
        let gap = |text: Box<dyn Fn() -> String + Send + Sync>| {
            Check::new(Subject::Name, State::Gap, text).warning_if(true)
        };
        let (host, ttl) = (name.host.to_string(), name.ttl);

        let Some(zone) = self.facts.zone_of(&name.host) else {
            return gap(Box::new(move || t!("standby-name-no-zone", host = host.as_str())));
        };
        if !zone.organisations.contains(&self.workload.organisation) {
            let (zone, owner) = (zone.name.to_string(), self.workload.organisation.to_string());
            return gap(Box::new(move || {
                t!(
                    "standby-name-not-listed",
                    host = host.as_str(),
                    zone = zone.as_str(),
                    organisation = owner.as_str()
                )
            }));
        }

        let (cluster, network) = (standby.to_string(), zone.network.to_string());
        let Some(addresses) = self.facts.addresses_in(standby, zone).map(listed) else {
            return gap(Box::new(move || {
                t!(
                    "standby-name-no-address",
                    host = host.as_str(),
                    cluster = cluster.as_str(),
                    network = network.as_str()
                )
            }));
        };

        let text = move || {
            t!(
                "standby-name-ready",
                host = host.as_str(),
                addresses = addresses.as_str(),
                ttl = ttl
            )
        };
        Check::new(Subject::Name, State::Ready, text)
    }

    fn name_servers(&mut self, replies: Option<&[NameReplies]>) {
        match replies {
            Some(replies) => self.checks.extend(replies.iter().flat_map(NameReplies::checks)),
            None if self.workload.names.is_empty() => {}
            None => {
                let command = format!("verbund describe standby {}", self.workload.name);
                let text = move || t!("standby-dns-not-asked", command = command.as_str());
                self.add(Subject::Name, State::Unchecked, text);
            }
        }
    }

    /// Describes the last drill. The state knows when a copy became active, but not when it became
    /// ready.
    fn drill(&mut self, details: &Details, active: &[PlacedCopy]) {
        let Some(LastDrill { change, began }) = details.last_drill.clone() else {
            let command = format!("verbund drill {}", self.workload.name);
            return self.add(Subject::Drill, State::Note, move || {
                t!("standby-drill-none", command = command.as_str())
            });
        };

        let is_last_move =
            self.facts.placements.get(&self.workload.name).is_some_and(|now| now.change == change);
        // A parallel workload starts its new copy at once, so that time would always be 0.
        let is_exclusive = matches!(details.workload.spec.mode, Mode::Exclusive { .. });
        let moved =
            active.iter().find(|copy| is_last_move && is_exclusive && copy.since >= began).cloned();
        let ago = self.facts.now.saturating_sub(began);

        self.add(Subject::Drill, State::Note, move || {
            let (time, ago) = (local(began), age(ago));
            let Some(copy) = &moved else { return t!("standby-drill", time = time, ago = ago) };
            let (cluster, after) = (copy.cluster.to_string(), age(copy.since - began));
            t!("standby-drill-activated", time = time, ago = ago, cluster = cluster, after = after)
        });
    }
}
