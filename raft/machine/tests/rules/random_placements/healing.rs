//! From every state of a random run, a calm network leads to a running copy of each workload that
//! has a place.

use verbund_machine::State;
use verbund_model::resource::{
    CopyPhase, CopyReport, CopyRole, FailoverAuthority, Millis, Mode, PlacedCopy, Waiting, Workload,
};
use verbund_model::{ClusterName, Command, Outcome};

use super::calm;
use super::generator::Generator;
use crate::scenario::{Scenario, observation};

const MAX_ROUNDS: usize = 20;

/// Lets the leader and the agents work until nothing is due, checks the result, and undoes all of
/// it. Returns the number of workloads that run again.
pub fn check(
    scenario: &mut Scenario,
    generator: &Generator,
    replans: bool,
) -> Result<usize, String> {
    let (bookmark, before) = (scenario.federation.bookmark(), scenario.federation.state.clone());
    settle(scenario, generator, replans)?;

    let (state, mut healed) = (&scenario.federation.state, 0);
    for workload in
        state.workloads().map(|workload| &workload.value).filter(|workload| !workload.deleting)
    {
        if runs(state, workload) {
            healed += usize::from(!runs(&before, workload));
        } else if !needs_a_person(state, workload)
            && has_a_place(state, workload, scenario.federation.clock)
        {
            return Err(format!(
                "{:?} does not run: {:?}",
                workload.spec,
                scenario.placement(workload.name.as_str())
            ));
        }
    }

    scenario.federation.rewind(bookmark);
    Ok(healed)
}

fn settle(scenario: &mut Scenario, generator: &Generator, replans: bool) -> Result<(), String> {
    for _ in 0..MAX_ROUNDS {
        let (index, state) = (scenario.federation.index, scenario.federation.state.clone());
        for cluster in state
            .clusters()
            .map(|cluster| &cluster.value)
            .filter(|one| !state.is_excluded_site(&one.site))
        {
            let agent = generator.agent(&state, &cluster.name).unwrap();
            for command in reports(&scenario.federation.state, &cluster.name) {
                if let Outcome::Refused(refusal) =
                    scenario.federation.try_to(&agent, command.clone())
                {
                    return Err(format!("the agent's {command:?} was refused: {refusal}"));
                }
            }
        }

        calm::lead(scenario, replans)?;
        if scenario.federation.index == index {
            return Ok(());
        }
    }
    Err(format!("the log still grows after {MAX_ROUNDS} rounds"))
}

/// Returns the commands of a healthy agent: its cluster is ready, old copies have stopped, and new
/// ones are ready.
fn reports(state: &State, cluster: &ClusterName) -> Vec<Command> {
    let ready =
        state.cluster(cluster).unwrap().value.observation.as_ref().is_some_and(|seen| seen.ready);
    let observe = (!ready)
        .then(|| Command::Observe { cluster: cluster.clone(), observation: observation(true, "") });

    let report = |(workload, copy): (verbund_machine::Held<Workload>, PlacedCopy)| {
        let (cluster, epoch, name) = (cluster.clone(), copy.epoch, workload.value.name.clone());
        match copy.role {
            CopyRole::Stopping => Some(Command::Receipt { cluster, workload: name, epoch }),
            CopyRole::Active
                if copy.phase != CopyPhase::Ready && may_run(state, &workload.value, &copy) =>
            {
                let copies = vec![CopyReport {
                    workload: name,
                    epoch,
                    phase: CopyPhase::Ready,
                    lease_loss: None,
                }];
                Some(Command::ReportCopies { cluster, copies })
            }
            CopyRole::Active | CopyRole::Standby => None,
        }
    };
    observe.into_iter().chain(state.desired(cluster).filter_map(report)).collect()
}

fn runs(state: &State, workload: &Workload) -> bool {
    let placement = state.placement(&workload.name);
    placement.is_some_and(|placement| {
        placement.value.copies.iter().any(|copy| may_run(state, workload, copy))
    })
}

fn may_run(state: &State, workload: &Workload, copy: &PlacedCopy) -> bool {
    let leased = state
        .lease(&copy.cluster)
        .is_some_and(|lease| lease.value.open && lease.value.generation == copy.generation);
    let parallel = matches!(workload.spec.mode, Mode::Parallel { .. });
    copy.role == CopyRole::Active && !is_excluded(state, &copy.cluster) && (parallel || leased)
}

fn is_excluded(state: &State, cluster: &ClusterName) -> bool {
    state.is_excluded_site(&state.cluster(cluster).unwrap().value.site)
}

/// Returns true if the owner decides about failovers, or if no agent can confirm that an old copy
/// has stopped.
fn needs_a_person(state: &State, workload: &Workload) -> bool {
    match state.placement(&workload.name).and_then(|placement| placement.value.waiting.as_ref()) {
        Some(Waiting::Person) => {
            workload.spec.failover != FailoverAuthority::Automatic
                || state.inventory().local_claims(&workload.name).is_some()
        }
        Some(Waiting::Fence { cluster }) => is_excluded(state, cluster),
        _ => false,
    }
}

fn has_a_place(state: &State, workload: &Workload, now: Millis) -> bool {
    let report = state.why(&workload.name, now).unwrap();
    report.sought != CopyRole::Active
        || report.clusters.iter().any(|cluster| cluster.score.is_some())
}
