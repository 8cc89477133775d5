//! The loop that carries out due tasks while this node leads.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use tokio::time::Instant;
use verbund_lease::Voters;
use verbund_machine::{MIN_FORMAT, State};
use verbund_model::Command;
use verbund_model::resource::{MembershipId, Millis, SignedFinding, VoterFinding};
use verbund_model::view::Kind;

use crate::absences::{Departures, asks, is_postponed};
use crate::port::{Port, Said};
use crate::search::Search;
use crate::tasks::{LocalObservations, Task, coordinators, ended_suspensions, lease_facts, tasks};

/// Interval between two rounds. An exclusive workload that waits for its lease to end has to wait
/// for the next round, too.
const ROUND_INTERVAL: Duration = Duration::from_millis(50);
/// Interval between two searches for due workloads. Each search runs the planner.
const SEARCH_INTERVAL: Duration = Duration::from_secs(2);
/// The interval between two searches while there are changed workloads that were not checked yet.
const BUSY_SEARCH_INTERVAL: Duration = Duration::from_millis(200);
/// Shortest interval between two checks for verdicts with unplanned workloads.
const PENDING_INTERVAL: Duration = Duration::from_millis(20);
/// Delay before a failed task is tried again. It starts short, because an agent's request may reach
/// the voters a moment later than this node. It doubles each time, up to the maximum.
const FIRST_RETRY_DELAY: Duration = Duration::from_millis(50);
const MAX_RETRY_DELAY: Duration = Duration::from_millis(500);

/// Delay before a directive that apply refused is submitted again.
const REFUSED_RETRY_DELAY: Duration = Duration::from_secs(300);

/// A key that should have been removed this many milliseconds ago shows that the federation was
/// off, or that the clocks are wrong.
const OVERDUE: u64 = 24 * 60 * 60 * 1000;
/// How long such a key stays, because a repair may need its signature.
const REPRIEVE: Duration = Duration::from_secs(7 * 24 * 60 * 60);

/// When to try a failed task again.
#[derive(Clone, Copy)]
struct Retry {
    at: Instant,
    /// The delay before `at`.
    wait: Duration,
}

impl Retry {
    fn after(before: Option<&Self>) -> Self {
        Self::of(before.map_or(FIRST_RETRY_DELAY, |before| (before.wait * 2).min(MAX_RETRY_DELAY)))
    }

    fn of(wait: Duration) -> Self {
        Self { at: Instant::now() + wait, wait }
    }
}

/// Carries out due tasks while this node leads.
pub struct Controller<P> {
    port: Arc<P>,
    /// Failed tasks. They are remembered for longer than their delay, so that the next delay can
    /// double.
    later: BTreeMap<Task, Retry>,
    /// When to search for due workloads again.
    due_at: Instant,
    search: Search,
    departures: Departures,
    /// When this process first found a coordinator's key overdue.
    overdue_since: Option<Instant>,
}

impl<P: Port> Controller<P> {
    #[must_use]
    pub fn new(port: Arc<P>) -> Self {
        Self {
            port,
            later: BTreeMap::new(),
            due_at: Instant::now(),
            search: Search::default(),
            departures: Departures::default(),
            overdue_since: None,
        }
    }

    /// Runs until it is dropped. Does nothing while another node leads.
    pub async fn run(mut self) {
        // Run this separately from the rest, which waits for voters that do not answer. Workloads
        // must not wait for them.
        let planning = plan_pending(Arc::clone(&self.port));
        let watching = async {
            loop {
                tokio::time::sleep(ROUND_INTERVAL).await;
                if self.port.leads() {
                    self.round().await;
                } else {
                    self.later.clear();
                    self.overdue_since = None;
                    self.search = Search::default();
                    self.departures = Departures::default();
                    self.port.until_leading().await;
                }
            }
        };
        tokio::join!(planning, watching);
    }

    /// Determines the due tasks, and carries them out.
    pub async fn round(&mut self) {
        let observations = self.port.observations().await;
        let state = self.port.state();
        let now = Instant::now();
        self.later.retain(|_, later| later.at + MAX_RETRY_DELAY > now);

        let due = self.due(&state, &observations, now).await;
        let clock = self.port.now().max(state.time());
        let urgent = tasks(&state, &observations)
            .into_iter()
            .filter(|task| !is_postponed(task, &state, &observations, clock));
        let all = urgent.chain(self.departures.ended(&state, &observations, clock)).chain(due);
        let mut tasks: Vec<Task> = all.collect();
        drop(state);

        // An excluded site falls silent. Until the log knows why, it would fail over to its data.
        if tasks.iter().any(|task| matches!(task, Task::Record(_)) && !self.is_refused(task)) {
            tasks.retain(|task| !task.may_fail_over());
        }
        tasks.retain(|task| self.later.get(task).is_none_or(|later| later.at <= now));

        let done = join_all(tasks.iter().map(|task| self.carry_out(task, &observations))).await;
        for (task, result) in tasks.into_iter().zip(done) {
            if let Err(why) = result {
                tracing::debug!(?task, %why, "cannot complete a task of the controller; retrying");
                // Each refusal is written to the log. Do not fill the log with repetitions of the
                // same one.
                let refused = matches!((&task, &why), (Task::Record(_), Said::Refused(_)));
                let before = self.later.get(&task);
                let later =
                    if refused { Retry::of(REFUSED_RETRY_DELAY) } else { Retry::after(before) };
                self.later.insert(task, later);
            }
        }
    }

    fn is_refused(&self, task: &Task) -> bool {
        self.later.get(task).is_some_and(|later| later.wait == REFUSED_RETRY_DELAY)
    }

    /// Returns the workloads to replan, and other tasks that became due with time. The search runs
    /// the planner, so it has its own thread and does not happen in every round.
    async fn due(
        &mut self,
        state: &Arc<State>,
        observations: &LocalObservations,
        now: Instant,
    ) -> Vec<Task> {
        if now < self.due_at {
            return Vec::new();
        }
        let clock = self.port.now().max(state.time());
        let mut others = self.coordinators(state, now);
        others.extend(ended_suspensions(state, clock));
        others.extend(state.has_month_to_close(clock).then_some(Task::CloseMonth));
        let unheard = state.due_confirmation(clock, |cluster| asks(observations, cluster));
        others.extend(unheard.map(|except| Task::Confirm { except }));

        let state = Arc::clone(state);
        let mut search = std::mem::take(&mut self.search);
        let look = move || (search.look(&state, clock), search);
        // If the search panics, it starts from the beginning.
        let (due, search) = tokio::task::spawn_blocking(look).await.unwrap_or_default();
        self.search = search;
        self.search.pace(now.elapsed());
        self.due_at = Instant::now()
            + if self.search.is_behind() { BUSY_SEARCH_INTERVAL } else { SEARCH_INTERVAL };
        due.into_iter().map(Task::Replan).chain(others).collect()
    }

    /// Returns the due changes of coordinators. They are permanent, so a log whose time is ahead
    /// does not make them due.
    fn coordinators(&mut self, state: &State, now: Instant) -> Vec<Task> {
        let clock = self.port.now();
        let is_overdue =
            state.coordinators().any(|life| clock.saturating_sub(life.leaves) > OVERDUE);
        self.overdue_since = is_overdue.then(|| self.overdue_since.unwrap_or(now));

        let mut due = coordinators(state, clock);
        if self.overdue_since.is_some_and(|since| now < since + REPRIEVE) {
            due.retain(|task| !matches!(task, Task::Retire(_)));
        }
        due
    }

    async fn carry_out(&self, task: &Task, observations: &LocalObservations) -> Result<(), Said> {
        match task {
            Task::Ask(finding) => self.ask(finding, observations).await,
            Task::Open { cluster, generation } => {
                tracing::info!(%cluster, generation, "opening a lease for a cluster");
                let (cluster, generation) = (cluster.clone(), *generation);
                self.port.say(Command::OpenLease { cluster, generation, refusal: None }).await
            }
            Task::Record(hash) => match observations.directives.get(hash) {
                Some(directive) => {
                    self.port.say(Command::RecordDirective { directive: directive.clone() }).await
                }
                None => Ok(()),
            },
            Task::Retire(key) => self.port.say(Command::RetireCoordinator { key: *key }).await,
            Task::Install(appointment) => {
                self.port.say(Command::InstallCoordinators { appointment: *appointment }).await
            }
            Task::Resume(name) => {
                let (kind, name) = (Kind::Suspension, name.to_string());
                self.port.say(Command::Delete { kind, name }).await
            }
            Task::EndAbsence(node) => {
                self.port
                    .say(Command::Delete { kind: Kind::NodeAbsence, name: node.to_string() })
                    .await
            }
            Task::Confirm { except } => {
                self.port.say(Command::ConfirmObservations { except: except.clone() }).await
            }
            Task::CloseMonth => self.port.say(Command::CloseMonth {}).await,
            Task::Replan(workload) => {
                self.port.say(Command::Replan { workload: workload.clone() }).await
            }
        }
    }

    async fn ask(
        &self,
        finding: &VoterFinding,
        observations: &LocalObservations,
    ) -> Result<(), Said> {
        let last_contact = self.last_contact(finding, observations);
        let statements = self.port.find(finding).await;
        // Leave out statements under another membership. A single one would make the whole verdict
        // invalid.
        if let Some(statements) = self.port.state().counted(finding, &statements) {
            tracing::warn!(
                ?finding,
                statements = statements.len(),
                "enough voters confirmed a finding; submitting it to the federation"
            );
            let finding = finding.clone();
            return self
                .port
                .say(Command::SubmitVerdict { finding, statements, last_contact })
                .await;
        }

        let replace = replacement(&self.port.state(), observations, finding, statements);
        self.port.say(replace.ok_or_else(|| Said::Failed("too few voters agree".to_owned()))?).await
    }

    /// Returns when this node last heard the site or the agent that a finding is about.
    fn last_contact(
        &self,
        finding: &VoterFinding,
        observations: &LocalObservations,
    ) -> Option<Millis> {
        let timings = self.port.state().timings().value.timings;
        let (silence, least) = match finding {
            // The log would refuse the verdict, so one site that is updated too early would end all
            // failovers.
            _ if self.port.state().format() < MIN_FORMAT => return None,
            VoterFinding::Unreachable { site, .. } => {
                (self.port.silence_of(site)?, timings.unreachable_after)
            }
            VoterFinding::LeaseEnded { cluster, .. } => {
                (*observations.asked.get(cluster)?, timings.lease)
            }
            VoterFinding::Returned { .. } | VoterFinding::NodeProgress { .. } => return None,
        };

        // A recent message does not show since when the other voters have received none.
        (silence >= u64::from(least) / 2).then(|| self.port.now().saturating_sub(silence))
    }
}

/// Returns the command that replaces a generation which a voter refuses although its holder still
/// runs. Otherwise, single failures would gradually exclude all voters (lease.md 14).
fn replacement(
    state: &State,
    observations: &LocalObservations,
    finding: &VoterFinding,
    statements: Vec<SignedFinding>,
) -> Option<Command> {
    let VoterFinding::LeaseEnded { cluster, generation } = finding else { return None };
    let (membership, id) = state.membership();
    let voters = Voters::new(membership.configs.clone());
    if !lease_facts(state, observations, &state.cluster(cluster)?.value, &voters).may_open() {
        return None;
    }

    let in_force = MembershipId { term: id.term, node: id.node, index: id.index };
    let refusal = statements
        .into_iter()
        .find(|signed| signed.membership == in_force && voters.contains(signed.node))?;
    tracing::info!(%cluster, generation, voter = %refusal.node, "a voter refuses a lease generation; opening the next one");
    Some(Command::OpenLease {
        cluster: cluster.clone(),
        generation: generation + 1,
        refusal: Some(refusal),
    })
}

/// Plans the remaining workloads of verdicts, one batch after the other. Never ends.
async fn plan_pending<P: Port>(port: Arc<P>) {
    loop {
        port.until_leading().await;

        // Read the state again for each entry, because it no longer contains the workloads that
        // were planned.
        let applied = port.state().applied().index;
        let Some(verdict) = port.state().pending_verdicts().next() else {
            tokio::join!(port.until_applied(applied + 1), tokio::time::sleep(PENDING_INTERVAL));
            continue;
        };

        if let Err(why) = port.say(Command::PlanNext { verdict }).await {
            tracing::debug!(verdict, %why, "cannot plan the next batch of workloads; retrying");
            tokio::time::sleep(MAX_RETRY_DELAY).await;
        }
    }
}
