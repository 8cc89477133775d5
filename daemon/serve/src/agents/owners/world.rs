//! Two federations and two clusters, and the commands that clients send for each act.

use std::sync::LazyLock;

use verbund_agent_core::Facts;
use verbund_machine::{FORMAT, MIN_FORMAT, State};
use verbund_model::Command;
use verbund_model::catalogue::{OrderState, OrderStep};

use super::acts::{Act, Agents, Start, Step};
use super::agent::{Agent, Flaw};
use super::application::{Application, Part};
use super::checker::{Checked, Checker, Rule, Violation};
use super::log::{By, DAY, Log, Org, SITES, WORKLOAD};
use super::name;

/// After so many rounds, the agents must have nothing left to do.
const MAX_ROUNDS: usize = 20;

#[derive(Clone)]
pub struct World {
    /// Their sites, clusters and organisations have the same names.
    logs: [Log; 2],
    /// The federation to which the clusters belong.
    federation: usize,
    /// The states to which a recovery of that federation can return.
    past: Vec<State>,
    agents: [Agent; 2],
    /// What the agents do in the present step.
    pace: Agents,
    start: Start,
    application: Application,
    checker: Checker,
    /// True after a handover at which a namespace still counted as that of a deleted workload.
    has_handed_over_orphan: bool,
}

impl World {
    /// Returns the world at a start. Each is built once, because founding is slow.
    pub fn at(start: Start, flaw: Option<Flaw>) -> Self {
        static WORLDS: LazyLock<[World; Start::ALL.len()]> = LazyLock::new(|| {
            let logs = [FORMAT, MIN_FORMAT].map(Log::found);
            Start::ALL.map(|start| World::new(logs.clone(), start))
        });

        let mut world = WORLDS[start as usize].clone();
        world.agents.iter_mut().for_each(|agent| agent.flaw = flaw);
        world
    }

    fn new(logs: [Log; 2], start: Start) -> Self {
        let mut world = Self {
            logs,
            federation: usize::from(start == Start::Exclusive),
            past: Vec::new(),
            agents: [Agent::new(0), Agent::new(1)],
            pace: Agents::Finish,
            start,
            application: start.application(),
            checker: Checker::default(),
            has_handed_over_orphan: false,
        };

        let act = if start == Start::Ordered { Act::Order } else { Act::Return };
        world.take(Step { act, agents: Agents::Finish }).unwrap();
        assert!(!world.agents[0].cluster.pods.is_empty(), "{start:?} runs no pod");
        let order = world.log().order().map(|order| order.state);
        assert_eq!(order, (start == Start::Ordered).then_some(OrderState::Active));

        world.agents[0].cluster.age();
        world
    }

    pub fn log(&self) -> &Log {
        &self.logs[self.federation]
    }

    fn log_mut(&mut self) -> &mut Log {
        &mut self.logs[self.federation]
    }

    fn tenant(&self, org: Org) -> String {
        format!("{} in federation {}", org.name(), self.federation)
    }

    pub fn take(&mut self, Step { act, agents }: Step) -> Checked {
        let owner = self.log().owner();
        self.pace = agents;
        self.past.push(self.log().state.clone());

        match act {
            Act::Apply(edit) => {
                self.application = self.application.edited(edit);
                self.apply(owner)?;
            }
            Act::KilledApply => drop(self.create(owner)),
            Act::TakeName => drop(self.apply(owner.other())?),
            Act::Delete { with_data } => self.delete(with_data)?,
            Act::DeleteData { by, cluster } => self.delete_data(by, cluster)?,
            Act::HandOver => self.hand_over(),
            Act::Order => self.order()?,
            Act::ChangeOrder { edit, is_refused } => {
                self.change_order(self.application.edited(edit), is_refused)?;
            }
            Act::Cancel => self.cancel()?,
            Act::EndRetention => self.end_retention()?,
            Act::Recover { steps } => self.recover(steps),
            Act::Enrol => {
                self.federation = 1 - self.federation;
                self.begin_again();
            }
            Act::RestartAgents => self.agents.iter_mut().for_each(Agent::restart),
            Act::Return => self.come_back()?,
            Act::Leave => self.leave()?,
        }
        self.pause()
    }

    /// Lets the agents act between two commands.
    fn pause(&mut self) -> Checked {
        match self.pace {
            Agents::Sleep => Ok(()),
            Agents::Once(cluster) => self.run(cluster).map(drop),
            Agents::Finish => self.finish(),
        }
    }

    fn finish(&mut self) -> Checked {
        for _ in 0..MAX_ROUNDS {
            if !(self.run(0)? | self.run(1)?) {
                return Ok(());
            }
        }
        let detail = format!("the agents still act after {MAX_ROUNDS} rounds");
        Err(Violation { rule: Rule::AgentsRest, detail })
    }

    fn run(&mut self, cluster: usize) -> Result<bool, Violation> {
        let has_acted = self.agents[cluster].run(&mut self.logs[self.federation]);
        if has_acted {
            self.look(cluster)?;
        }
        Ok(has_acted)
    }

    fn look(&mut self, cluster: usize) -> Checked {
        let is_wanted = |claim: &str| self.logs[self.federation].wants(cluster, claim);
        self.checker.look(cluster, &self.agents[cluster].cluster, is_wanted)
    }

    /// Returns true if the log accepts the workload.
    fn write(&mut self, org: Org, has_manifests: bool) -> bool {
        let mut spec = self.application.spec(&self.tenant(org));
        if !has_manifests {
            spec.manifests.clear();
        }

        let apply = Command::ApplyWorkload {
            name: name(WORKLOAD),
            organisation: name(org.name()),
            customer: self.log().order().map(|order| order.customer.clone()),
            spec,
            expect: None,
            emergency: None,
        };
        self.log_mut().submit(By::User(org), apply).is_ok()
    }

    /// Creates a new workload without manifests, so that its Secret can be sealed.
    fn create(&mut self, org: Org) -> bool {
        self.log().workload().is_none()
            && self.application.name_of(Part::Secret).is_some()
            && self.write(org, false)
    }

    fn apply(&mut self, org: Org) -> Result<bool, Violation> {
        if self.create(org) {
            self.pause()?;
        }
        Ok(self.write(org, true))
    }

    fn delete(&mut self, with_data: bool) -> Checked {
        let owner = self.log().owner();
        if self.log().workload().is_some() {
            let delete = Command::DeleteWorkload { name: name(WORKLOAD) };
            drop(self.log_mut().submit(By::User(owner), delete));
        }

        if with_data {
            self.finish()?;
            (0..SITES.len()).try_for_each(|cluster| self.delete_data(owner, cluster))?;
        }
        Ok(())
    }

    fn delete_data(&mut self, by: Org, cluster: usize) -> Checked {
        let log = &self.logs[self.federation];
        let Some(claims) = self.agents[cluster].clear(by, log) else { return Ok(()) };

        // A provider has no right to delete the data of a service that is stopped, but retained.
        let is_retained = log.workload().is_none()
            && log.order().is_some_and(|order| {
                order.state != OrderState::Retained || !order.is_over(log.clock)
            });
        let claims = if is_retained { Vec::new() } else { claims };
        let named = self.checker.order(&self.tenant(by), cluster, &claims);
        self.look(cluster)?;

        self.pause()?;
        if self.pace == Agents::Finish { self.checker.expect_gone(&named) } else { Ok(()) }
    }

    fn hand_over(&mut self) {
        let (log, from) = (self.log(), self.log().owner());
        if log.workload().is_none_or(|workload| workload.deleting) || log.is_excluded(from.other())
        {
            return;
        }

        self.log_mut().hand_over();
        self.checker.hand_over(self.tenant(from), self.tenant(from.other()));
        // An exclusion outlasts a recovery.
        self.past.clear();

        let mut namespaces = self.agents.iter().filter_map(|one| one.cluster.namespace.as_deref());
        self.has_handed_over_orphan |= namespaces.any(|live| Facts::read(live).orphan);
    }

    /// Returns true if an agent may be unable to tell a handover from a stranger who took the name.
    /// It then leaves the namespace to the cluster's operator.
    fn is_owner_in_doubt(&self) -> bool {
        let log = self.log();
        self.has_handed_over_orphan || (log.has_recovered() && log.is_excluded(log.owner().other()))
    }

    fn order(&mut self) -> Checked {
        let place = OrderStep::Place {
            customer: name(Org::Customer.name()),
            entry: name("postgresql"),
            version: name("17.1"),
            plan: name("s"),
            consent: [].into(),
            request: self.log().sealed(),
            offer: None,
        };
        let access = OrderStep::SetAccess { access: self.log().sealed() };

        if self.step(place) && self.step(access) && self.apply(Org::Provider)? {
            self.pause()?;
            self.step(OrderStep::Provided {});
        }
        Ok(())
    }

    /// Returns true if the log accepts the step of the order.
    fn step(&mut self, step: OrderStep) -> bool {
        self.log_mut().step(step).is_ok()
    }

    fn change_order(&mut self, changed: Application, is_refused: bool) -> Checked {
        let change = OrderStep::Change {
            version: name("17.1"),
            plan: name("m"),
            consent: [].into(),
            request: self.log().sealed(),
            offer: None,
        };
        if !(self.step(change) && self.step(OrderStep::Approve {})) {
            return Ok(());
        }

        let before = std::mem::replace(&mut self.application, changed);
        self.apply(self.log().owner())?;
        self.pause()?;

        if is_refused {
            self.application = before;
            self.step(OrderStep::Refuse { reason: "too large".to_owned() });
        } else {
            self.step(OrderStep::Provided {});
        }
        Ok(())
    }

    fn cancel(&mut self) -> Checked {
        if self.step(OrderStep::End {}) {
            self.delete(false)?;
            self.finish()?;
            self.step(OrderStep::Stopped {});
        }
        Ok(())
    }

    fn end_retention(&mut self) -> Checked {
        if self.log().order().is_some_and(|order| order.state == OrderState::Retained) {
            self.log_mut().clock += 31 * DAY;
            self.delete(true)?;
            self.step(OrderStep::Cleared {});
        }
        Ok(())
    }

    fn recover(&mut self, steps: usize) {
        if !self.log().has_recovered() {
            let survivor = self.past[(self.past.len() - 1).saturating_sub(steps)].clone();
            self.log_mut().recover(survivor);
            self.begin_again();
        }
    }

    /// Agents forget everything when their log changes.
    fn begin_again(&mut self) {
        self.past.clear();
        self.agents.iter_mut().for_each(Agent::restart);
    }

    fn come_back(&mut self) -> Checked {
        let owner = self.log().owner();
        self.application = self.start.application();
        if self.log().workload().is_some_and(|workload| workload.deleting) {
            self.finish()?;
        }

        if !self.apply(owner)? {
            assert!(self.log().order().is_some(), "the log refuses the first manifests");
            return Ok(());
        }
        self.finish()?;

        if self.log().awaits_person() || self.is_owner_in_doubt() {
            return Ok(());
        }
        let (first, claims) = (&self.agents[0].cluster, self.application.claims());
        self.checker.expect_used(&self.tenant(owner), first, &claims)
    }

    fn leave(&mut self) -> Checked {
        let owner = self.log().owner();
        // Only the site's operator can delete data of a workload that the log does not know.
        if self.log().state.last_owner(&name(WORKLOAD)) != Some(&name(owner.name())) {
            return Ok(());
        }

        if self.log().order().is_some() {
            self.cancel()?;
            self.end_retention()?;
        } else {
            self.delete(true)?;
        }
        if self.is_owner_in_doubt() {
            return Ok(());
        }
        self.checker.expect_none(&self.tenant(owner))
    }
}
