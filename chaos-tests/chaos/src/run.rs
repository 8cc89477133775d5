//! Runs one schedule, and counts what happened.

use std::collections::BTreeMap;
use std::path::Path;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use tokio::runtime::Handle;
use verbund_kit::Serving;
use verbund_kit::serving::Span;

use crate::check::{claims, healing, majority, safety};
use crate::desk::CUSTOMER;
use crate::faults::{Faults, Void};
use crate::owners::{Owners, PREFIX, Task};
use crate::schedule::{Act, Fault, Schedule, Step};
use crate::world::World;

/// The length of a fault that the standard timings ride out, and how long to look for its
/// consequences afterwards.
const BLIP: Duration = Duration::from_secs(6);
const AFTER_BLIP: Duration = Duration::from_secs(12);

/// What happened in runs that passed.
#[derive(Debug, Default)]
pub struct Counts {
    /// Faults and acts by kind.
    pub kinds: BTreeMap<String, usize>,
    pub acknowledged: usize,
    pub claims: usize,
    pub longest_healing: Duration,
    /// The longest time that a step `writes` has waited.
    pub longest_stall: Duration,
}

impl Counts {
    pub fn add(&mut self, other: Self) {
        for (kind, count) in other.kinds {
            *self.kinds.entry(kind).or_default() += count;
        }
        self.acknowledged += other.acknowledged;
        self.claims += other.claims;
        self.longest_healing = self.longest_healing.max(other.longest_healing);
        self.longest_stall = self.longest_stall.max(other.longest_stall);
    }
}

struct Run {
    owners: Owners,
    /// The task of the owners while the federation heals.
    calm_task: Task,
    world: World,
    faults: Faults,
    counts: Counts,
    /// When the last fault or act ended.
    calm_since: Instant,
}

/// Runs a schedule in an empty directory, and prints each step. Fails with the first finding.
pub fn run(runtime: Handle, directory: &Path, schedule: &Schedule) -> Result<Counts> {
    let world = World::found(runtime, directory, schedule).context("setting the federation up")?;
    let mut run = Run {
        owners: Owners::start(&world, schedule.owners)?,
        calm_task: Task::Rest,
        world,
        faults: Faults::default(),
        counts: Counts::default(),
        calm_since: Instant::now(),
    };
    run.counts.kinds.extend(schedule.delay.then(|| ("delay".to_owned(), 1)));

    // A fault may fail to happen because the federation is stuck. So a void run must heal and be
    // safe, too.
    let planned = match run.steps(&[Step::Heal]).and_then(|()| run.steps(&schedule.steps)) {
        Err(error) if !error.is::<Void>() => return Err(error),
        planned => planned,
    };
    run.calm_task =
        Task::Clear(run.world.members().map(|(_, site)| site.agent.name.clone()).collect());
    run.steps(&[Step::Heal])?;

    run.check_claims()?;
    run.world.stop_load(u64::MAX);
    safety::check(&run.world)?;
    planned?;

    run.counts.acknowledged =
        run.world.record.histories.iter().map(|(history, _)| history.acknowledged.len()).sum();
    Ok(run.counts)
}

impl Run {
    fn steps(&mut self, steps: &[Step]) -> Result<()> {
        for (position, step) in steps.iter().enumerate() {
            crate::interrupt::check()?;
            self.wake_owners(&steps[position..])?;

            let began = jiff::Timestamp::now();
            let remark = self
                .step(*step)
                .with_context(|| format!("in the step {step}, which began at {began:.3}"))?;
            println!("  {} {step} {remark}", began.strftime("%T%.3f"));
        }
        Ok(())
    }

    /// Carries out a step, and returns a remark for its line.
    fn step(&mut self, step: Step) -> Result<String> {
        if let Some(kind) = step.kind() {
            *self.counts.kinds.entry(kind).or_default() += 1;
        }

        let mut remark = String::new();
        match step {
            Step::Fault(fault) => remark = self.faults.begin(&mut self.world, fault)?.join(" "),
            Step::Wait(millis) => sleep(Duration::from_millis(millis)),
            Step::Repair => self.faults.repair(&mut self.world)?,
            Step::Act(act) => crate::acts::carry_out(&mut self.world, act)?,
            Step::Blip(fault) => remark = self.blip(fault)?,
            Step::Heal => remark = format!("after {:.1?}", self.heal()?),
            Step::Start(site) => self.faults.start_site(&mut self.world, site)?,
            Step::Writes => {
                let took = majority::wait(&mut self.world, &self.faults, self.calm_since)?;
                self.counts.longest_stall = self.counts.longest_stall.max(took);
                remark = format!("after {took:.1?}");
            }
        }

        if !matches!(step, Step::Wait(_) | Step::Writes) {
            self.calm_since = Instant::now();
        }
        Ok(remark)
    }

    /// Lets the owners act during the first of these steps, unless it needs a calm federation, or
    /// an act before the next healing would wait until they move their workloads.
    fn wake_owners(&self, steps: &[Step]) -> Result<()> {
        use Act::{Drain, Exclude, Leave, Suspend};

        let is_calm = |step: &Step| matches!(step, Step::Heal | Step::Blip(_));
        let waits =
            |step: &Step| matches!(step, Step::Act(Drain(_) | Exclude(_) | Leave(_) | Suspend(_)));
        let until_calm = steps.split(is_calm).next().unwrap_or_default();

        if !until_calm.is_empty() && !until_calm.iter().any(waits) {
            let World { desk, shop, .. } = &self.world;
            let customer = shop.as_ref().map(|_| desk.context(CUSTOMER, self.world.first_node(1)?));
            self.owners.set(Task::Act { customer: customer.transpose()? });
        }
        Ok(())
    }

    /// Ends the owners, and compares their orders with what the clusters have deleted.
    fn check_claims(&mut self) -> Result<()> {
        let (done, world) = (self.owners.end()?, &self.world);
        let markers = claims::read(&world.testbed.directory())?;
        let members: Vec<&str> =
            world.members().map(|(_, site)| site.agent.name.as_str()).collect();

        let serving = Serving::read(world.sites.values().map(|site| &site.agent))?;
        let has_served = !serving.of(&format!("{PREFIX}1")).is_empty();
        ensure!(!has_served || !markers.is_empty(), "no cluster has logged a claim");
        claims::check(&markers, &done.orders, &members, &world.record.paused_agents)?;

        self.counts.claims = markers.len();
        self.counts
            .kinds
            .extend(done.kinds.iter().map(|(kind, count)| (format!("owner-{kind}"), *count)));
        Ok(())
    }

    /// Returns the time from the last fault or act until the federation had healed.
    fn heal(&mut self) -> Result<Duration> {
        if self.faults.is_open() {
            self.step(Step::Repair)?;
        }

        self.owners.set(self.calm_task.clone());
        if let Some(suspect) = self.world.excluded.take() {
            self.faults.revive(&mut self.world)?;
            suspect.decide(&self.world)?;
            suspect.delete(&self.world)?;
        }

        let healed =
            healing::wait(&mut self.world, &mut self.faults, &self.owners, self.calm_since);
        // Two copies are worse than none, so they are reported first.
        safety::exclusive_workloads(&self.world)?;

        let took = healed?;
        crate::release::complete(&mut self.world)?;

        self.counts.longest_healing = self.counts.longest_healing.max(took);
        Ok(took)
    }

    fn blip(&mut self, fault: Fault) -> Result<String> {
        self.heal()?;
        let before = self.traces()?;

        let hit = self.faults.begin(&mut self.world, fault)?;
        sleep(BLIP);
        self.faults.repair(&mut self.world)?;
        sleep(AFTER_BLIP);

        let after = self.traces()?;
        ensure!(
            before == after,
            "a fault of {BLIP:?} had consequences. Before: {before:?}. After: {after:?}"
        );
        Ok(hit.join(" "))
    }

    /// Returns the number of incidents, and every start and stop of a workload.
    fn traces(&self) -> Result<(usize, Vec<Span>)> {
        let world = &self.world;
        let incidents = world.get(&mut world.connect(world.any_node()?)?, "/v1/incidents")?;
        let serving = Serving::read(world.sites.values().map(|site| &site.agent))?;

        let spans = world.workloads.keys().flat_map(|name| serving.of(name)).cloned().collect();
        Ok((incidents["items"].as_array().context("a list has items")?.len(), spans))
    }
}
