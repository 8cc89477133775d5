//! Random losses, returns, moves and delays lose no acknowledged row (I17). The log is real. Agents
//! and databases are a model that follows data.md, and sees the log late. From any of these states,
//! a calm network leads to a database that acknowledges rows and has a current standby.

use std::collections::{BTreeMap, BTreeSet};

use verbund_model::resource::{
    CopyRole, DatabaseReport, PlacedCopy, ReplicaState, Replication, VoterFinding,
};
use verbund_model::{ClusterName, Command};

use crate::databases::{CLUSTERS, Scene, site_of};
use crate::random_placements::calm;
use crate::scenario::ended;
use crate::support::build::name;
use crate::support::random::Random;

const STEPS: usize = 400;
/// The number of steps between two checks of healing.
const CALM_INTERVAL: usize = 20;
const CALM_ROUNDS: usize = 20;

/// A site with its agent and its database.
#[derive(Clone, Default)]
struct Site {
    rows: BTreeSet<usize>,
    /// The log as the agent saw it last.
    seen: Option<Replication>,
    copy: Option<PlacedCopy>,
    /// True if its database accepts writes.
    writable: bool,
    /// True if its database has a connection to the primary.
    connected: bool,
    /// Reports that have not reached the log yet.
    outbox: Vec<DatabaseReport>,
}

struct World {
    scene: Scene,
    sites: BTreeMap<ClusterName, Site>,
    acknowledged: BTreeSet<usize>,
    promotions: usize,
    /// If false, a primary stops waiting for an absent standby without telling the log.
    obeys_rule_2: bool,
}

impl World {
    fn is_lost(&self, cluster: &ClusterName) -> bool {
        self.scene.scenario.federation.state.is_lost(&name(site_of(cluster.as_str())))
    }

    /// Returns the standby of a primary if it receives rows.
    fn replica_of(&self, primary: &ClusterName) -> Option<ClusterName> {
        let log = self.sites[primary].seen.as_ref()?;
        let standby = &self.sites[log.standby.as_ref()?];
        let follows = standby
            .seen
            .as_ref()
            .is_some_and(|its| its.primary == *primary && its.lineage == log.lineage);
        log.standby.clone().filter(|_| follows && standby.connected && !standby.writable)
    }

    fn replicate(&mut self, primary: &ClusterName) -> bool {
        let Some(standby) = self.replica_of(primary) else { return false };
        self.sites.get_mut(&standby).unwrap().rows = self.sites[primary].rows.clone();
        true
    }

    /// The application writes a row. It runs until its lease ends, even at a lost site.
    fn write(&mut self, cluster: &ClusterName, row: usize) {
        let lease = self.scene.scenario.federation.state.lease(cluster).unwrap().value.clone();
        let site = self.sites.get_mut(cluster).unwrap();
        let runs = |copy: &PlacedCopy| {
            copy.role == CopyRole::Active && lease.open && lease.generation == copy.generation
        };
        if !site.writable || !site.copy.as_ref().is_some_and(runs) {
            return;
        }
        site.rows.insert(row);
        let waits = site.seen.as_ref().unwrap().state.is_synchronous();
        if !waits || self.replicate(cluster) || !self.obeys_rule_2 {
            self.acknowledged.insert(row);
        }
    }

    /// The agent reads the log, and acts.
    fn reconcile(&mut self, cluster: &ClusterName) {
        let log = self.scene.log();
        let copy = self
            .scene
            .scenario
            .placement("w")
            .copies
            .into_iter()
            .find(|copy| copy.cluster == *cluster);
        let (role, is_primary) = (copy.as_ref().map(|copy| copy.role), log.primary == *cluster);

        let site = self.sites.get_mut(cluster).unwrap();
        (site.seen, site.copy) = (Some(log.clone()), copy.clone());
        self.promotions += usize::from(role == Some(CopyRole::Active) && !site.writable);
        site.writable = role == Some(CopyRole::Active);
        if !is_primary && log.serving && log.complete_until(cluster).is_none() && !site.connected {
            site.rows.clear();
        }

        let epoch = copy.map_or(0, |copy| copy.epoch);
        let report = match role {
            Some(CopyRole::Active) if !log.serving => DatabaseReport::Serving { epoch },
            Some(CopyRole::Active) => {
                let state = match log.state {
                    _ if !self.replicate(cluster) => ReplicaState::Detached,
                    ReplicaState::Detached => ReplicaState::Streaming,
                    ReplicaState::Streaming => ReplicaState::Joining,
                    ReplicaState::Joining | ReplicaState::Current => ReplicaState::Current,
                };
                DatabaseReport::Standby { round: log.round, state }
            }
            Some(CopyRole::Stopping)
                if is_primary && log.follower().is_some() && log.heir().is_none() =>
            {
                if !self.replicate(cluster) {
                    return;
                }
                DatabaseReport::Demoted { epoch, token: "token".into() }
            }
            Some(CopyRole::Stopping) => {
                return drop(self.scene.scenario.receipt("w", cluster.as_str(), epoch));
            }
            _ => return,
        };
        self.sites.get_mut(cluster).unwrap().outbox.push(report);
    }

    fn step(&mut self, random: &mut Random, number: usize) {
        let cluster: ClusterName = name(random.pick(&CLUSTERS).unwrap());
        let (is_lost, node) = (self.is_lost(&cluster), self.scene.scenario.node(0));
        let lease = self.scene.scenario.federation.state.lease(&cluster).unwrap().value.clone();
        let is_whole = self.sites.keys().all(|one| !self.is_lost(one));
        let site = self.sites.get_mut(&cluster).unwrap();

        match random.below(20) {
            0..=7 if !is_lost => self.reconcile(&cluster),
            0..=2 if lease.open => {
                self.scene.scenario.find(&ended(cluster.as_str(), lease.generation))
            }
            3..=7 => {
                let site = name(site_of(cluster.as_str()));
                let presence =
                    self.scene.scenario.federation.state.presence(&site).unwrap().value.number;
                self.scene.scenario.find(&VoterFinding::Returned { site, presence });
            }
            8..=13 if !is_lost && !site.outbox.is_empty() => {
                let report = site
                    .outbox
                    .remove(site.outbox.len() - 1 - random.below(site.outbox.len().min(2)));
                self.scene.report(cluster.as_str(), report);
            }
            14 | 15 => site.connected = random.chance(70),
            16 if is_whole => self.scene.lose(cluster.as_str()),
            17 if !lease.open => {
                let open =
                    Command::OpenLease { cluster, generation: lease.generation + 1, refusal: None };
                self.scene.scenario.federation.try_to(&node, open);
            }
            18 => {
                let drill = Command::StartDrill { workload: name("w"), emergency: None };
                let failover =
                    Command::Failover { workload: name("w"), to: None, accept_loss: false };
                self.scene.scenario.federation.try_to(
                    &self.scene.scenario.ada(),
                    if random.chance(50) { drill } else { failover },
                );
            }
            _ => {}
        }

        if self
            .scene
            .scenario
            .federation
            .state
            .is_due(&name("w"), self.scene.scenario.federation.clock)
        {
            self.scene.scenario.federation.act(&node, Command::Replan { workload: name("w") });
        }
        for (offset, cluster) in CLUSTERS.iter().enumerate() {
            self.write(&name(cluster), 3 * number + offset);
        }
    }

    fn check_rows(&self) -> Result<(), String> {
        let log = self.scene.log();
        let lacking = self.acknowledged.difference(&self.sites[&log.primary].rows).next();
        lacking.map_or(Ok(()), |row| Err(format!("{} lacks row {row}; {log:?}", log.primary)))
    }

    /// Checks that a calm network heals the database, and undoes all of it.
    fn check_healing(&mut self, replans: bool) -> Result<(), String> {
        let bookmark = self.scene.scenario.federation.bookmark();
        let before = (self.sites.clone(), self.acknowledged.clone(), self.promotions);
        self.heal(replans)?;

        self.scene.scenario.federation.rewind(bookmark);
        (self.sites, self.acknowledged, self.promotions) = before;
        Ok(())
    }

    fn heal(&mut self, replans: bool) -> Result<(), String> {
        self.sites.values_mut().for_each(|site| site.connected = true);
        for round in 0..CALM_ROUNDS {
            calm::lead(&mut self.scene.scenario, replans)?;
            for cluster in CLUSTERS {
                self.reconcile(&name(cluster));
                for report in std::mem::take(
                    &mut self.sites.get_mut(&name::<ClusterName>(cluster)).unwrap().outbox,
                ) {
                    self.scene.report(cluster, report);
                }
            }

            let (log, row) = (self.scene.log(), 3 * STEPS + round);
            self.write(&log.primary, row);
            self.check_rows()?;
            if log.serving && log.current().is_some() && self.acknowledged.contains(&row) {
                return Ok(());
            }
        }
        Err(format!(
            "the database does not heal: {:?}; {:?}",
            self.scene.log(),
            self.scene.scenario.placement("w")
        ))
    }
}

/// The rule that a positive control leaves out.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Without {
    Nothing,
    Rule2,
    /// The leader does not replan once the network is calm.
    Replanning,
}

/// Returns the number of promotions. Fails at the first step after which the primary lacks an
/// acknowledged row, or the database does not heal.
fn run(seed: u64, without: Without) -> Result<usize, String> {
    let sites = CLUSTERS
        .iter()
        .map(|cluster| (name(cluster), Site { connected: true, ..Site::default() }))
        .collect();
    let obeys_rule_2 = without != Without::Rule2;
    let mut world = World {
        scene: Scene::current(),
        sites,
        acknowledged: BTreeSet::new(),
        promotions: 0,
        obeys_rule_2,
    };
    CLUSTERS.iter().for_each(|cluster| world.reconcile(&name(cluster)));
    let mut random = Random::new(seed);
    for number in 0..STEPS {
        world.step(&mut random, number);
        world.check_rows().map_err(|why| format!("step {number}: {why}"))?;
        if (number + 1).is_multiple_of(CALM_INTERVAL) {
            world
                .check_healing(without != Without::Replanning)
                .map_err(|why| format!("after step {number}: {why}"))?;
        }
    }
    Ok(world.promotions - 1)
}

pub fn setting(variable: &str) -> Option<u64> {
    std::env::var(variable).ok().map(|text| text.parse().unwrap())
}

#[test]
#[ignore = "models: make test-models"]
fn database_heals_and_loses_no_acknowledged_row() {
    let (first, runs) = (
        setting("VERBUND_SEED").unwrap_or(1),
        setting("VERBUND_CASES").map_or(60, |cases| cases.div_ceil(STEPS as u64)),
    );
    let mut promotions = 0;
    for seed in first..first + runs {
        promotions += run(seed, Without::Nothing).unwrap_or_else(|lost| {
            panic!("{lost}\nrepeat: VERBUND_SEED={seed} VERBUND_CASES=1 cargo test --workspace --test rules random_databases -- --include-ignored")
        });
    }
    assert!(runs < 60 || promotions as u64 >= runs, "only {promotions} promotions in {runs} runs");
}

#[test]
fn row_is_lost_without_rule_2() {
    assert!(
        (1..=60).any(|seed| run(seed, Without::Rule2).is_err_and(|why| why.contains("lacks row")))
    );
}

#[test]
fn database_stays_down_if_the_leader_does_not_replan() {
    assert!((1..=60).any(|seed| {
        run(seed, Without::Replanning).is_err_and(|why| why.contains("does not heal"))
    }));
}
