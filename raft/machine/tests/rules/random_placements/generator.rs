//! Random commands about placement. Most are meant to be accepted, and the others contain a fault.
//! The state decides the actual outcome.

use std::collections::BTreeMap;

use verbund_identity::{Directive, sha256};
use verbund_machine::{Held, State};
use verbund_model::instant::civil;
use verbund_model::local::{Weekday, day_at};
use verbund_model::resource::{
    Cause, Consent, CopyPhase, CopyReport, CopyRole, Der, DirectiveAction, DirectiveSignature,
    DistanceClass, Evidence, EvidenceKind, EvidenceSubject, FailoverAuthority, FenceLevel, Freeze,
    Guest, Hosting, LeaseLoss, LicenceVeto, Maintenance, Mode, PlacedCopy, Recipient, Sealed,
    SealedSecret, SignedDirective, SignedFinding, Standby, Standing, Usage, VoterFinding, Window,
    Workload, WorkloadSpec,
};
use verbund_model::view::Kind;
use verbund_model::{
    ClusterName, Command, Hash, KeyId, SecretName, SiteName, WorkloadName, WrittenResource,
};

use crate::scenario::{Scenario, cluster_spec, observation, spec};
use crate::stored_data::{claim, report};
use crate::support::build::{START, name};
use crate::support::keys::{Keyring, Signer};
use crate::support::random::Random;

/// The number of workloads that fit nowhere. One entry does not plan as many, so after a site's
/// return some are left for the next entry.
const HOPELESS: usize = 66;
const SITES: [&str; 3] = ["nord", "site-b", "site-c"];
const KINDS: [EvidenceKind; 2] = [EvidenceKind::C5, EvidenceKind::Iso27001];

pub struct Generator {
    random: Random,
    ring: Keyring,
    counter: u64,
    /// The signers that were created here, by key.
    signers: BTreeMap<KeyId, Signer>,
    /// The number of commands so far, and the number at which a site is excluded.
    calls: usize,
    exclusion: usize,
    /// The number of commands at which a site is resumed, and that site.
    resume: Option<(usize, SiteName)>,
    /// The directives that were sent, with their numbers and hashes.
    directives: Vec<(u64, Hash, SignedDirective)>,
}

/// Returns the workloads that are meant to run. The other workloads fit nowhere.
fn live(state: &State) -> impl Iterator<Item = &Held<Workload>> {
    state.workloads().filter(|workload| workload.value.name.as_str().starts_with("w-"))
}

fn clusters(state: &State) -> Vec<ClusterName> {
    state.clusters().map(|cluster| cluster.value.name.clone()).collect()
}

/// Returns all copies, each with its workload.
fn copies(state: &State) -> impl Iterator<Item = (WorkloadName, PlacedCopy)> {
    let placements = state.placements().map(|placement| &placement.value);
    placements.flat_map(|one| one.copies.iter().map(|copy| (one.workload.clone(), copy.clone())))
}

impl Generator {
    /// Prepares the scenario with workloads that fit nowhere and some that do.
    pub fn new(seed: u64, scenario: &mut Scenario) -> Self {
        let signers = scenario.agents.values().map(|agent| (agent.id, agent.clone())).collect();
        let (calls, exclusion, resume, directives) = (0, 1_600, None, Vec::new());
        let (random, ring) = (Random::new(seed), Keyring::new(seed | 1 << 45));
        let mut generator =
            Self { random, ring, counter: 0, signers, calls, exclusion, resume, directives };
        let ada = scenario.ada();
        for number in 0..HOPELESS {
            let mut wanted = spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None);
            wanted.requirements.labels.insert("never".to_owned(), "there".to_owned());
            scenario.federation.act(&ada, crate::scenario::apply(&format!("h-{number}"), wanted));
        }
        for number in 0..8 {
            let maintenance = Maintenance::default();
            let wanted = WorkloadSpec { stop_budget: 500, maintenance, ..generator.spec() };
            scenario.federation.act(&ada, crate::scenario::apply(&format!("w-{number}"), wanted));
        }
        generator
    }

    /// Returns the next command and its author.
    pub fn next(&mut self, scenario: &Scenario) -> (Signer, Command) {
        self.calls += 1;
        let coordinator = scenario.federation.coordinator(self.random.below(3));

        if self.calls == self.exclusion {
            let site = *self.random.pick(&SITES[1..]).unwrap();
            let order = scenario
                .federation
                .state
                .exclude_site_order(&name(site), "Schlüssel entwendet")
                .unwrap();
            return (coordinator, self.directive(scenario, order));
        }
        if let Some((_, name)) = self.resume.take_if(|(at, _)| *at <= self.calls) {
            return (coordinator, Command::ResumeSite { name });
        }

        loop {
            if let Some((author, command)) = self.try_next(scenario) {
                if scenario.federation.state.key(&author.id).unwrap().value.revoked
                    && !scenario.federation.has_session(&author.id)
                {
                    continue;
                }
                if !self.random.chance(4) {
                    return (author, command);
                }
                // Another author submits the command.
                let others = [
                    scenario.ada(),
                    scenario.chefs[1].clone(),
                    scenario.node(0),
                    scenario.federation.coordinator(2),
                ];
                return (self.random.pick(&others).unwrap().clone(), command);
            }
        }
    }

    /// Returns the next directive with this order.
    fn directive(&mut self, scenario: &Scenario, order: DirectiveAction) -> Command {
        let state = &scenario.federation.state;
        let federation = &state.federation().value;
        // A directive is only recorded if its author was allowed to submit it.
        let mut recorded =
            self.directives.iter().rev().filter(|(_, hash, _)| state.directive(hash).is_some());
        let last = recorded.next().map(|(number, hash, _)| (number + 1, *hash));
        let (number, predecessor) = last.unwrap_or((1, federation.id.0));

        let directive = Directive {
            v: 1,
            federation: federation.id,
            generation: 0,
            number,
            predecessor,
            coordinator_set_version: federation.coordinators.version,
            issued: scenario.federation.clock,
            order,
            accept_quorum_loss: false,
        };

        let payload = directive.to_payload();
        let message = Directive::message(&payload);
        let sign = |signer: Signer| DirectiveSignature {
            key: signer.id,
            signature: Der(signer.sign(&message)),
        };
        let signatures = [0, 2].map(|number| sign(scenario.federation.coordinator(number))).into();
        let signed = SignedDirective { payload: Der(payload), signatures };

        self.directives.push((number, sha256(&signed.payload.0), signed.clone()));
        Command::RecordDirective { directive: signed }
    }

    fn fresh(&mut self, prefix: &str) -> String {
        self.counter += 1;
        format!("{prefix}-{}", self.counter)
    }

    fn site(&mut self) -> (usize, SiteName) {
        let number = self.random.below(3);
        (number, name(SITES[number]))
    }

    /// Returns a workload that can run. Now and then, returns one that cannot, or that does not
    /// exist.
    fn workload(&mut self, state: &State) -> WorkloadName {
        let live: Vec<_> = live(state).map(|workload| workload.value.name.clone()).collect();
        match self.random.below(60) {
            0 => name("nirgends"),
            1 => name("h-3"),
            _ => self.random.pick(&live).cloned().unwrap_or_else(|| name("h-1")),
        }
    }

    fn main_cluster(&mut self) -> ClusterName {
        let (_, site) = self.site();
        name(&format!("c-{site}"))
    }

    /// Returns the operator of a cluster's site.
    fn chef(scenario: &Scenario, cluster: &ClusterName) -> Signer {
        let site =
            scenario.federation.state.cluster(cluster).map(|cluster| cluster.value.site.as_str());
        let number = SITES.iter().position(|known| Some(*known) == site).unwrap_or(0);
        scenario.chefs[number].clone()
    }

    pub fn agent(&self, state: &State, cluster: &ClusterName) -> Option<Signer> {
        self.signers.get(&state.cluster(cluster)?.value.agent).cloned()
    }

    fn new_key(&mut self) -> Signer {
        let signer = self.ring.p256();
        self.signers.insert(signer.id, signer.clone());
        signer
    }

    fn spec(&mut self) -> WorkloadSpec {
        let fence =
            *self.random.pick(&[FenceLevel::Data, FenceLevel::Guard, FenceLevel::Agent]).unwrap();
        let mode = match self.random.below(3) {
            0 => Mode::Parallel { copies: 1 + self.random.below(2) as u8 },
            _ => Mode::Exclusive { fence },
        };
        let authority = match self.random.below(5) {
            0 => FailoverAuthority::Ask,
            1 => FailoverAuthority::Manual,
            _ => FailoverAuthority::Automatic,
        };
        let class = if self.random.chance(70) {
            DistanceClass::Betriebsredundant
        } else {
            DistanceClass::Georedundant
        };
        let standby = self.random.chance(80).then_some(Standby { distance: class });

        let mut wanted = spec(mode, authority, standby);
        wanted.maintenance = self.maintenance(8);
        wanted.rpo = self.random.below(3) as u32 * 15;
        wanted.priority = self.random.below(5) as u16;
        wanted.rto = self.random.below(100_000) as u32;
        if self.random.chance(10) {
            wanted.requirements.evidence = [*self.random.pick(&KINDS).unwrap()].into();
        }
        if self.random.chance(3) {
            wanted.stop_budget = 0;
        }
        if self.random.chance(8) {
            wanted.secrets = [self.secret()].into();
        }
        wanted
    }

    fn secret(&mut self) -> SecretName {
        name(self.random.pick(&["db", "mail", "tls"]).unwrap())
    }

    /// Returns some sites as recipients. Now and then, one is invalid, excluded or unknown.
    fn recipients(&mut self, state: &State) -> BTreeMap<SiteName, Recipient> {
        let few = self.random.chance(30);
        let chosen: Vec<&str> =
            SITES.into_iter().filter(|_| self.random.chance(if few { 40 } else { 85 })).collect();
        let excluded = self.random.chance(10);

        let mut recipients = BTreeMap::new();
        for site in chosen {
            let site = &state.site(&name(site)).unwrap().value;
            if site.standing == Standing::Excluded && !excluded {
                continue;
            }
            let key = if self.random.chance(2) {
                site.issuing_key.clone()
            } else {
                site.sealing_key.clone()
            };
            let sealed = Der(vec![7; if self.random.chance(2) { 144 } else { 145 }]);
            recipients.insert(site.name.clone(), Recipient { key, sealed });
        }

        if self.random.chance(2)
            && let Some(first) = recipients.values().next().cloned()
        {
            recipients.insert(name("nirgends"), first);
        }
        recipients
    }

    fn apply_secret(&mut self, state: &State) -> Command {
        let (workload, name) = (self.workload(state), self.secret());
        let last = state
            .secret(&(workload.clone(), name.clone()))
            .map_or(0, |old| old.value.sealed.revision);
        let revision = if self.random.chance(4) { last + 2 } else { last + 1 };
        let keys = if self.random.chance(2) { [].into() } else { ["password".to_owned()].into() };
        let ciphertext = Der(vec![7; if self.random.chance(2) { 27 } else { 300 }]);
        let sealed = Sealed { revision, keys, ciphertext, recipients: self.recipients(state) };
        let same_values = self.random.chance(if last == 0 { 3 } else { 40 });
        Command::ApplySecret {
            workload,
            name,
            sealed,
            same_values,
            delegated: self.random.chance(80),
        }
    }

    /// Mostly, the author operates a site that can open the secret.
    fn reseal_secret(&mut self, scenario: &Scenario) -> Option<(Signer, Command)> {
        let state = &scenario.federation.state;
        let all: Vec<_> = state.secrets().collect();
        let secret = self.random.pick(&all)?.value.clone();
        let opens = |number: &usize| {
            secret.sealed.recipients.contains_key(&name::<SiteName>(SITES[*number]))
        };
        let number =
            if self.random.chance(5) { self.random.below(3) } else { (0..3).find(opens)? };
        let revision = secret.sealed.revision + u64::from(self.random.chance(4));
        let recipients = self.recipients(state);
        let (workload, name, site) = (secret.workload, secret.name, name(SITES[number]));
        let command = Command::ResealSecret { site, workload, name, revision, recipients };
        Some((scenario.chefs[number].clone(), command))
    }

    /// Mostly reports on an active copy. Otherwise changes a row, whose workload may be deleted.
    fn report_stored(&mut self, state: &State) -> Option<(Signer, Command)> {
        let (workload, cluster) = if self.random.chance(70) {
            self.copy(state, CopyRole::Active).map(|(workload, copy)| (workload, copy.cluster))?
        } else {
            let rows: Vec<_> = state.all_stored_data().map(|row| &row.value).collect();
            self.random.pick(&rows).map(|row| (row.workload.clone(), row.cluster.clone()))?
        };

        let usages = [Usage::Copied, Usage::Declared, Usage::Local, Usage::Kept];
        let objects: Vec<_> = (0..self.random.below(3))
            .map(|number| claim(&format!("data-{number}"), usages[self.random.below(4)]))
            .collect();
        Some((self.agent(state, &cluster)?, report(cluster.as_str(), workload.as_str(), &objects)))
    }

    /// Returns a copy with this role, and its workload.
    fn copy(&mut self, state: &State, role: CopyRole) -> Option<(WorkloadName, PlacedCopy)> {
        let all: Vec<_> = copies(state).filter(|(_, copy)| copy.role == role).collect();
        self.random.pick(&all).cloned()
    }

    /// Returns windows and freezes. In `closed` of 100 cases, they forbid moves at present.
    fn maintenance(&mut self, closed: u64) -> Maintenance {
        let day = |number: u64| {
            let (year, month, day) = civil(day_at(START) + number - 3);
            format!("{year:04}-{month:02}-{day:02}").parse().unwrap()
        };
        let window = |days: &[Weekday], from: &str, to: &str| Window {
            days: days.iter().copied().collect(),
            from: from.parse().unwrap(),
            to: to.parse().unwrap(),
        };

        let mut freeze = |from, to| Freeze { from: day(from), to: day(to), reason: self.text() };
        let other = Weekday::of(day_at(START) + 3);
        let (holds, to_come, wrong) = (freeze(1, 5), freeze(30, 40), freeze(5, 1));
        let always = window(&Weekday::ALL, "00:00", "24:00");
        let elsewhen = window(&[other], "22:00", "04:00");

        let (windows, freezes) = match (self.random.chance(closed), self.random.below(6)) {
            (true, 0..=2) => (vec![], vec![to_come, holds]),
            (true, _) => (vec![elsewhen], vec![]),
            (false, 0) => (vec![elsewhen, always], vec![to_come]),
            (false, 1) => (
                vec![
                    window(&Weekday::ALL, "12:00", "11:00"),
                    window(&Weekday::ALL, "11:00", "12:00"),
                ],
                vec![],
            ),
            (false, 2) if self.random.chance(20) => (vec![], vec![wrong]),
            (false, 3) if self.random.chance(20) => (vec![window(&[], "10:00", "12:00")], vec![]),
            _ => (vec![], vec![]),
        };
        Maintenance { windows, freezes }
    }

    /// Returns a reason for an emergency. Mostly does so only if one is needed.
    fn emergency(
        &mut self,
        scenario: &Scenario,
        workload: &WorkloadName,
        cause: Cause,
        to: Option<ClusterName>,
    ) -> Option<String> {
        let dry =
            scenario.federation.state.move_dry_run(workload, cause, to, scenario.federation.clock);
        let closed = dry.is_ok_and(|dry| dry.closed.is_some());
        let urgent = self.random.chance(if closed { 70 } else { 4 });
        urgent.then(|| self.text())
    }

    fn text(&mut self) -> String {
        if self.random.chance(5) { String::new() } else { "weil es so ist".to_owned() }
    }

    /// Deletes a site's hosting, or writes one that stops a workload, hosts others, or sets a share.
    fn hosting(&mut self, scenario: &Scenario) -> (Signer, Command) {
        let (number, site) = self.site();
        let (chef, mut hosting) = (scenario.chefs[number].clone(), Hosting::open(site));

        match self.random.below(8) {
            0 | 1 => hosting.stop = [self.workload(&scenario.federation.state)].into(),
            2 => hosting.allow[0].organisation = Guest(Some(name("b"))),
            3 => hosting.allow[0].amounts.pods = Some(self.random.below(6) as u64),
            _ => {
                return (
                    chef,
                    Command::Delete { kind: Kind::Hosting, name: hosting.name.to_string() },
                );
            }
        }
        (chef, Command::Apply { resource: WrittenResource::Hosting(hosting) })
    }

    fn try_next(&mut self, scenario: &Scenario) -> Option<(Signer, Command)> {
        let (ada, state) = (scenario.ada(), &scenario.federation.state);
        let node = scenario.node(self.random.below(3));

        // Earlier formats draw no number here, because their heads are stored.
        if state.format() >= 8 && self.random.chance(4) {
            return self.report_stored(state);
        }
        if state.format() >= 8 && self.random.chance(2) {
            return Some(self.hosting(scenario));
        }

        Some(match self.random.below(188) {
            167..=172 => (ada, self.apply_secret(state)),
            175..=181 => self.reseal_secret(scenario)?,
            182..=187 => {
                let secrets: Vec<_> = state.secrets().map(|secret| &secret.value).collect();
                let SealedSecret { workload, name: secret, .. } =
                    (*self.random.pick(&secrets)?).clone();
                let name = if self.random.chance(5) { name("nichts") } else { secret };
                (ada, Command::DeleteSecret { workload, name })
            }
            0..=2 => {
                let (number, site) = self.site();
                let mut facts = state.site(&site).unwrap().value.facts.clone().unwrap();
                facts.fallback = self.random.chance(50);
                if self.random.chance(5) {
                    facts.coordinates.latitude = 91_000_000;
                }
                (scenario.chefs[number].clone(), Command::SetSiteFacts { site, facts })
            }
            3..=7 => self.apply_cluster(scenario)?,
            8..=10 => {
                let name = self.any_cluster(state);
                let chef = Self::chef(scenario, &name);
                // Clusters are mostly open. Otherwise, nothing could be placed.
                (chef, Command::CordonCluster { name, cordoned: self.random.chance(25) })
            }
            11..=13 => {
                let names = clusters(state);
                let extra: Vec<_> =
                    names.iter().filter(|name| name.as_str().starts_with("x-")).cloned().collect();
                // Mostly removes extra clusters, because nothing can be placed without the main
                // ones.
                let main = self.random.chance(10) && names.len() > 4;
                let name =
                    if main { self.main_cluster() } else { self.random.pick(&extra)?.clone() };
                (Self::chef(scenario, &name), Command::RemoveCluster { name })
            }
            14..=17 => self.apply_evidence(scenario),
            18..=20 => {
                let names: Vec<_> =
                    state.evidence().map(|evidence| evidence.value.name.clone()).collect();
                let nothing = self.random.chance(5);
                let name = if nothing { name("nichts") } else { self.random.pick(&names)?.clone() };
                let site =
                    state.evidence_named(&name).map(|evidence| evidence.value.subject.clone());
                let number = SITES
                    .iter()
                    .position(|s| site == Some(EvidenceSubject::Site(SiteName::new(*s).unwrap())));
                (scenario.chefs[number.unwrap_or(0)].clone(), Command::DeleteEvidence { name })
            }
            21..=23 => {
                let (number, site) = self.site();
                let veto = LicenceVeto {
                    site,
                    workload: self.workload(state),
                    reason: "Lizenz".to_owned(),
                };
                (scenario.chefs[number].clone(), Command::SetLicenceVeto { veto })
            }
            24..=27 => {
                let vetoes: Vec<_> = state.licence_vetoes().map(|veto| &veto.value).collect();
                let LicenceVeto { site, workload, .. } = (*self.random.pick(&vetoes)?).clone();
                let number = SITES.iter().position(|known| *known == site.as_str())?;
                (scenario.chefs[number].clone(), Command::LiftLicenceVeto { site, workload })
            }
            28..=31 => {
                let (workload, copy) = self.copy(state, CopyRole::Stopping)?;
                let epoch = self.epoch(copy.epoch);
                let chef = Self::chef(scenario, &copy.cluster);
                (chef, Command::ConfirmFence { workload, cluster: copy.cluster, epoch })
            }
            32..=41 => self.apply_workload(scenario),
            42..=45 => (ada, Command::DeleteWorkload { name: self.workload(state) }),
            46..=51 => {
                let accept_loss = self.random.chance(85);
                let (workload, to) = self.movable(scenario, &Cause::Failover);
                (ada, Command::Failover { workload, to, accept_loss })
            }
            52..=57 => {
                let (workload, to) = self.movable(scenario, &Cause::Relocate);
                let emergency = self.emergency(scenario, &workload, Cause::Relocate, to.clone());
                (ada, Command::Relocate { workload, to: to?, emergency })
            }
            58..=63 => {
                let (workload, _) = self.movable(scenario, &Cause::Failback);
                let emergency = self.emergency(scenario, &workload, Cause::Failback, None);
                (ada, Command::Failback { workload, emergency })
            }
            64..=69 | 173..=174 => {
                let (workload, _) = self.movable(scenario, &Cause::Drill);
                let emergency = self.emergency(scenario, &workload, Cause::Drill, None);
                (ada, Command::StartDrill { workload, emergency })
            }
            70..=72 => {
                let until = scenario.federation.clock + 1 + self.random.next() % 100_000;
                let until = if self.random.chance(5) { 1 } else { until };
                let (workload, reason) = (self.workload(state), self.text());
                let first = state.exceptions().next().filter(|_| self.random.chance(5));
                let fresh = self.fresh("ausnahme");
                let name =
                    first.map_or_else(|| name(&fresh), |exception| exception.value.name.clone());
                (
                    ada,
                    Command::RequestException {
                        name,
                        rule: "georedundancy".to_owned(),
                        subject: verbund_model::resource::ExceptionSubject::Workload(workload),
                        reason,
                        until,
                    },
                )
            }
            73..=75 => {
                let names: Vec<_> = state
                    .exceptions()
                    .rev()
                    .take(3)
                    .map(|exception| exception.value.name.clone())
                    .collect();
                let coordinator = scenario.federation.coordinator(self.random.below(3));
                (coordinator, Command::ApproveException { name: self.random.pick(&names)?.clone() })
            }
            76..=78 => {
                let first = state.changes().next().filter(|_| self.random.chance(5));
                let taken = self.random.chance(5);
                let fresh = self.fresh(if taken { "chg" } else { "standard" });
                let name = first.map_or_else(|| name(&fresh), |change| change.value.name.clone());
                let workload = self.workload(state);
                (
                    ada,
                    Command::OpenChange {
                        covers: None,
                        name,
                        workload,
                        description: "Schwenk".to_owned(),
                    },
                )
            }
            79..=82 => {
                let open = state.changes().map(|change| &change.value);
                let open: Vec<_> =
                    open.filter(|one| !one.closed || one.name.as_str().len() % 7 == 0).collect();
                let name = self.random.pick(&open)?.name.clone();
                (ada, Command::CloseChange { name, review: self.text() })
            }
            83..=86 => {
                let any = self.random.chance(10);
                let customers =
                    state.workloads().filter(|workload| any || workload.value.customer.is_some());
                let customers: Vec<_> = customers.collect();
                let workload = self.random.pick(&customers)?.value.name.clone();
                let sites = if self.random.chance(50) { [].into() } else { [self.site().1].into() };
                let customer = if self.random.chance(5) { name("b") } else { name("kost") };
                (ada, Command::GiveConsent { consent: Consent { customer, workload, sites } })
            }
            87..=88 => {
                let names: Vec<_> =
                    state.consents().map(|consent| consent.value.workload.clone()).collect();
                (ada, Command::WithdrawConsent { workload: self.random.pick(&names)?.clone() })
            }
            89..=95 => (node, self.verdict(scenario)?),
            96..=99 => (node, self.open_lease(scenario)),
            100..=102 => {
                let pending = state
                    .verdicts()
                    .map(|verdict| &verdict.value)
                    .filter(|one| !one.remaining.is_empty());
                let pending: Vec<u64> = pending.map(|verdict| verdict.index).collect();
                let last = state.verdicts().next_back().map(|verdict| verdict.value.index);
                let done = last.filter(|_| self.random.chance(10));
                (
                    node,
                    Command::PlanNext {
                        verdict: done.or_else(|| self.random.pick(&pending).copied())?,
                    },
                )
            }
            103..=108 | 138..=141 => {
                // Mostly picks a workload with due work: it lacks something, or its place breaks a
                // rule.
                let live = live(state).map(|workload| &workload.value.name);
                let due: Vec<_> = live
                    .filter(|name| state.is_due(name, scenario.federation.clock))
                    .cloned()
                    .collect();
                let any = self.random.chance(30);
                let workload =
                    if any { self.workload(state) } else { self.random.pick(&due)?.clone() };
                (node, Command::Replan { workload })
            }
            109..=113 => {
                let cluster = self.main_cluster();
                let agent = self.agent(state, &cluster)?;
                let ready = self.random.chance(85);
                let words = if self.random.chance(90) { "" } else { "kein Speicher" };
                let mut observation = observation(ready, words);
                observation.foreign.cpu_millis = self.random.below(5) as u64;
                (agent, Command::Observe { cluster, observation })
            }
            114..=119 => self.report(state)?,
            126..=130 => (node, self.open_lease(scenario)),
            131..=133 => {
                let names: Vec<_> =
                    state.consents().map(|consent| consent.value.workload.clone()).collect();
                (ada, Command::WithdrawConsent { workload: self.random.pick(&names)?.clone() })
            }
            134..=137 => {
                // Lost sites return soon. Otherwise, nothing could be placed.
                let lost: Vec<_> =
                    state.presences().filter(|presence| presence.value.lost).collect();
                let presence = &self.random.pick(&lost)?.value;
                let finding = VoterFinding::Returned {
                    site: presence.site.clone(),
                    presence: presence.number,
                };
                (node, scenario.verdict(&finding, &[0, 1]))
            }
            145..=148 => {
                let (_, site) = self.site();
                let coordinator = scenario.federation.coordinator(self.random.below(3));
                // Now and then resumes a site that is not suspended, or suspends one for a while.
                if self.random.chance(25) {
                    (coordinator, Command::ResumeSite { name: site })
                } else {
                    self.resume = Some((self.calls + self.random.below(6), site.clone()));
                    (coordinator, Command::SuspendSite { name: site })
                }
            }
            149..=151 => {
                // Sends an earlier directive again, or a new one about an unknown site.
                let author =
                    if self.random.chance(50) { node } else { scenario.federation.coordinator(1) };
                if self.random.chance(60) && !self.directives.is_empty() {
                    let (_, _, signed) = self.random.pick(&self.directives)?.clone();
                    (author, Command::RecordDirective { directive: signed })
                } else {
                    let (site, reason) = (name(&self.fresh("geist")), "nie dagewesen".to_owned());
                    let order = DirectiveAction::ExcludeSite {
                        site,
                        nodes: [].into(),
                        keys: [].into(),
                        reason,
                    };
                    (author, self.directive(scenario, order))
                }
            }
            152..=154 => {
                // A coordinator confirms that old copies at an excluded site have stopped.
                let (workload, copy) = self.copy(state, CopyRole::Stopping)?;
                let site = &state.cluster(&copy.cluster)?.value.site;
                if state.site(site)?.value.standing != Standing::Excluded {
                    return None;
                }
                let (cluster, epoch) = (copy.cluster, copy.epoch);
                (
                    scenario.federation.coordinator(0),
                    Command::ConfirmFence { workload, cluster, epoch },
                )
            }
            142..=144 => {
                let cluster = self.any_cluster(state);
                let agent = self.agent(state, &cluster)?;
                // Now and then, an agent tries to register a start for another cluster.
                let cluster = if self.random.chance(5) { self.main_cluster() } else { cluster };
                (agent, Command::RegisterStart { cluster })
            }
            155..=157 => {
                let (number, site) = self.site();
                let maintenance = self.maintenance(15);
                (scenario.chefs[number].clone(), Command::SetSiteMaintenance { site, maintenance })
            }
            158..=160 => {
                let organisation = name(if self.random.chance(3) { "nirgends" } else { "kost" });
                let maintenance = self.maintenance(15);
                (ada, Command::SetOrganisationMaintenance { organisation, maintenance })
            }
            161..=165 => {
                let any: Vec<_> = state.incidents().map(|incident| &incident.value).collect();
                let open: Vec<_> =
                    any.iter().copied().filter(|incident| !incident.resolved).collect();
                let from = if self.random.chance(5) { &any } else { &open };
                (ada, Command::CloseIncident { name: self.random.pick(from)?.name.clone() })
            }
            _ => {
                let (workload, copy) = self.copy(state, CopyRole::Stopping)?;
                let epoch = self.epoch(copy.epoch);
                let agent = self.agent(state, &copy.cluster)?;
                (agent, Command::Receipt { cluster: copy.cluster, workload, epoch })
            }
        })
    }

    /// Returns a workload that can be moved, and its destination. Now and then, returns any
    /// workload.
    fn movable(
        &mut self,
        scenario: &Scenario,
        cause: &Cause,
    ) -> (WorkloadName, Option<ClusterName>) {
        let state = &scenario.federation.state;
        let mut last = (self.workload(state), Some(self.main_cluster()));
        if self.random.chance(15) {
            return last;
        }
        for _ in 0..12 {
            let asked = matches!(cause, Cause::Relocate | Cause::Failover);
            last = (self.workload(state), asked.then(|| self.main_cluster()));
            let dry = state.move_dry_run(
                &last.0,
                cause.clone(),
                last.1.clone(),
                scenario.federation.clock,
            );
            if dry.is_ok_and(|dry| dry.plan.changed) {
                break;
            }
        }
        last
    }

    fn epoch(&mut self, epoch: u64) -> u64 {
        if self.random.chance(4) { epoch + 1 } else { epoch }
    }

    fn any_cluster(&mut self, state: &State) -> ClusterName {
        let all = clusters(state);
        let nowhere = self.random.chance(3);
        self.random.pick(&all).filter(|_| !nowhere).cloned().unwrap_or_else(|| name("nirgends"))
    }

    fn apply_cluster(&mut self, scenario: &Scenario) -> Option<(Signer, Command)> {
        let state = &scenario.federation.state;
        let fresh = state.clusters().count() < 9 && self.random.chance(60);

        if fresh {
            let (number, site) = self.site();
            let again = self.random.chance(10);
            let agent_key = if again { scenario.ada().key } else { self.new_key().key };
            let name = name(&format!("x-{}", self.random.below(12)));
            let site = state.cluster(&name).map_or(site, |cluster| cluster.value.site.clone());
            let number = SITES.iter().position(|known| *known == site.as_str()).unwrap_or(number);
            return Some((
                scenario.chefs[number].clone(),
                Command::ApplyCluster { name, site, spec: cluster_spec(), agent_key },
            ));
        }

        let name = self.any_cluster(state);
        let old = &state.cluster(&name)?.value;
        let mut spec = old.spec.clone();
        spec.price = self.random.below(4) as u32;
        match self.random.below(10) {
            0 => drop(spec.labels.insert("tier".to_owned(), format!("t{}", self.random.below(3)))),
            1 => spec.labels.clear(),
            2 => spec.stage = verbund_model::resource::Stage::Test,
            _ => {}
        }

        let kept = self.signers.get(&old.agent)?.key.clone();
        let agent_key = if self.random.chance(20) { self.new_key().key } else { kept };
        let site = if self.random.chance(4) { self.site().1 } else { old.site.clone() };
        let number = SITES.iter().position(|known| *known == site.as_str())?;
        Some((
            scenario.chefs[number].clone(),
            Command::ApplyCluster { name, site, spec, agent_key },
        ))
    }

    fn apply_evidence(&mut self, scenario: &Scenario) -> (Signer, Command) {
        let (number, site) = self.site();
        let of_cluster = self.random.chance(20);
        let subject = if of_cluster {
            EvidenceSubject::Cluster(name(&format!("c-{site}")))
        } else {
            EvidenceSubject::Site(site)
        };
        let kind = *self.random.pick(&KINDS).unwrap();

        let state = &scenario.federation.state;
        let again = self.random.chance(30) || state.evidence().count() > 40;
        let known =
            state.evidence().map(|evidence| &evidence.value).filter(|one| one.subject == subject);
        let names: Vec<_> = known.map(|evidence| evidence.name.clone()).collect();
        let old = self.random.pick(&names).filter(|_| again).cloned();
        let fresh = self.fresh("nachweis");

        let evidence = Evidence {
            name: old.unwrap_or_else(|| name(&fresh)),
            subject,
            kind,
            issuer: self.text(),
            document: Hash([7; 32]),
            valid_until: scenario.federation.clock + 1 + self.random.next() % 5_000,
        };
        (scenario.chefs[number].clone(), Command::ApplyEvidence { evidence })
    }

    fn apply_workload(&mut self, scenario: &Scenario) -> (Signer, Command) {
        let state = &scenario.federation.state;
        let live: Vec<_> = live(state).map(|workload| &workload.value).collect();
        let old =
            self.random.pick(&live).filter(|_| live.len() > 12 || self.random.chance(40)).copied();
        let workload = old
            .map_or_else(|| name(&format!("w-{}", self.random.below(24))), |old| old.name.clone());
        let mut wanted = self.spec();
        if let Some(old) = old {
            wanted.mode = old.spec.mode.clone();
        } else if let Some(old) = state.workload(&workload) {
            wanted.mode = old.value.spec.mode.clone();
        }
        let customer = self.random.chance(25).then(|| name("kost"));
        let expect = self.random.chance(4).then_some(Hash([9; 32]));
        let organisation = name("kost");
        let emergency = self.random.chance(50).then(|| self.text());
        let command = Command::ApplyWorkload {
            name: workload,
            organisation,
            customer,
            spec: wanted,
            expect,
            emergency,
        };
        (scenario.ada(), command)
    }

    fn verdict(&mut self, scenario: &Scenario) -> Option<Command> {
        let (_, site) = self.site();
        let state = &scenario.federation.state;
        let presence = state.presence(&site).map(|presence| &presence.value);
        let (number, lost) =
            presence.map_or((0, false), |presence| (presence.number, presence.lost));

        let mut finding = if self.random.chance(35) {
            let cluster: ClusterName = name(&format!("c-{site}"));
            let lease = &state.lease(&cluster)?.value;
            if !lease.open && self.random.chance(90) {
                return None;
            }
            VoterFinding::LeaseEnded { generation: lease.generation, cluster }
        } else if lost {
            VoterFinding::Returned { site, presence: number }
        } else {
            VoterFinding::Unreachable { site, presence: number }
        };

        if self.random.chance(5) {
            match &mut finding {
                VoterFinding::LeaseEnded { generation, .. } => *generation += 1,
                VoterFinding::Unreachable { presence, .. }
                | VoterFinding::Returned { presence, .. } => *presence += 1,
                VoterFinding::NodeProgress { number, .. } => *number += 1,
            }
        }

        let voters: &[usize] = match self.random.below(20) {
            0 => &[1],
            1 => &[2, 2],
            2..=9 => &[0, 1],
            10..=14 => &[1, 2],
            _ => &[0, 1, 2],
        };
        let mut membership = scenario.membership();
        if self.random.chance(3) {
            membership.index -= 1;
        }

        let mut statements: Vec<SignedFinding> =
            voters.iter().map(|voter| scenario.signed(&finding, *voter, membership)).collect();
        if self.random.chance(4) {
            statements[0].signature.0[7] ^= 1;
        }
        Some(Command::SubmitVerdict { finding, statements, last_contact: None })
    }

    fn open_lease(&mut self, scenario: &Scenario) -> Command {
        let state = &scenario.federation.state;
        let closed = state.leases().map(|lease| &lease.value).filter(|lease| !lease.open);
        let closed: Vec<_> =
            closed.filter(|lease| state.cluster(&lease.cluster).is_some()).collect();
        let cluster = match self.random.pick(&closed) {
            Some(lease) if self.random.chance(80) => lease.cluster.clone(),
            _ => self.any_cluster(state),
        };
        let (last, open) = state
            .lease(&cluster)
            .map_or((0, false), |lease| (lease.value.generation, lease.value.open));
        let refuses = if open { self.random.chance(90) } else { self.random.chance(4) };
        let finding = VoterFinding::LeaseEnded {
            cluster: cluster.clone(),
            generation: last + u64::from(self.random.chance(5)),
        };
        let refusal =
            refuses.then(|| scenario.signed(&finding, self.random.below(3), scenario.membership()));
        Command::OpenLease {
            cluster,
            generation: last + 1 + u64::from(self.random.chance(3)),
            refusal,
        }
    }

    fn report(&mut self, state: &State) -> Option<(Signer, Command)> {
        let (_, copy) = self.copy(state, CopyRole::Active)?;
        let cluster = copy.cluster;
        let agent = self.agent(state, &cluster)?;
        let here: Vec<_> = copies(state).filter(|(_, copy)| copy.cluster == cluster).collect();
        let number = 1 + self.random.below(3);
        let mut copies = Vec::new();
        for _ in 0..number {
            let (workload, copy) = self.random.pick(&here)?.clone();
            let phase = match self.random.below(5) {
                0 => CopyPhase::Starting { reason: "zieht das Abbild".to_owned() },
                1 => CopyPhase::Failed { reason: "ImagePullBackOff".to_owned() },
                _ => CopyPhase::Ready,
            };
            let since = state.time().saturating_sub(copy.epoch * 1_000);
            let is_stop = state.format() >= 8 && state.time().is_multiple_of(30);
            let lease_loss = is_stop.then_some(LeaseLoss { since, is_observed: number > 1 });
            copies.push(CopyReport { workload, epoch: self.epoch(copy.epoch), phase, lease_loss });
        }
        Some((agent, Command::ReportCopies { cluster, copies }))
    }
}
