//! The leader's periodic work after the last fault: every site and agent lives, unless it is
//! excluded. It follows `daemon/control`, and takes its decisions from the same functions.

use std::collections::{BTreeMap, BTreeSet};

use verbund_lease::{Generation, LeaseFacts, LeaseStep, Strictness, Voters};
use verbund_model::resource::{Cluster, VoterFinding};
use verbund_model::{Command, Outcome};

use crate::scenario::Scenario;

/// Runs one round of the leader. Fails if apply refuses a command, because the leader would repeat
/// it permanently. `replans` is false in positive controls.
pub fn lead(scenario: &mut Scenario, replans: bool) -> Result<(), String> {
    let state = scenario.federation.state.clone();
    for presence in state.presences().map(|presence| &presence.value) {
        if presence.lost && !state.is_excluded_site(&presence.site) {
            let finding =
                VoterFinding::Returned { site: presence.site.clone(), presence: presence.number };
            submit(scenario, verdict(scenario, &finding))?;
        }
    }

    for cluster in state.clusters() {
        if let Some(command) = lease_command(scenario, &cluster.value) {
            submit(scenario, command)?;
        }
    }

    loop {
        let Some(verdict) = scenario.federation.state.pending_verdicts().next() else { break };
        submit(scenario, Command::PlanNext { verdict })?;
    }

    let placed: BTreeSet<_> =
        scenario.federation.state.placed_after(None).filter(|_| replans).cloned().collect();
    for workload in scenario.federation.state.due_among(&placed, scenario.federation.clock) {
        // An earlier plan of this round may have taken the place.
        if scenario.federation.state.is_due(&workload, scenario.federation.clock) {
            submit(scenario, Command::Replan { workload })?;
        }
    }
    Ok(())
}

fn lease_command(scenario: &Scenario, cluster: &Cluster) -> Option<Command> {
    let state = &scenario.federation.state;
    let (lease, excluded) = (state.lease(&cluster.name), state.is_excluded_site(&cluster.site));
    let facts = LeaseFacts {
        cluster: &cluster.name,
        generation: Generation(lease.map_or(0, |lease| lease.value.generation)),
        open: lease.is_some_and(|lease| lease.value.open),
        hold: 1,
        site_present: !excluded && !state.is_lost(&cluster.site),
        asked: (!excluded).then_some(0),
        voters: &Voters::new(state.membership().0.configs.clone()),
        strictness: Strictness::Majority,
        reports: &BTreeMap::new(),
    };

    let cluster = cluster.name.clone();
    Some(match facts.step()? {
        LeaseStep::Open(Generation(generation)) => {
            Command::OpenLease { cluster, generation, refusal: None }
        }
        LeaseStep::AskEnded(Generation(generation)) => {
            verdict(scenario, &VoterFinding::LeaseEnded { cluster, generation })
        }
    })
}

/// Returns the verdict of all voters that are not excluded.
fn verdict(scenario: &Scenario, finding: &VoterFinding) -> Command {
    let state = &scenario.federation.state;
    let votes = |number: &usize| {
        !state.is_excluded_site(&state.node(&scenario.nodes[*number].0).unwrap().value.site)
    };
    scenario.verdict(finding, &(0..scenario.nodes.len()).filter(votes).collect::<Vec<_>>())
}

fn submit(scenario: &mut Scenario, command: Command) -> Result<(), String> {
    match scenario.federation.try_to(&scenario.node(0), command.clone()) {
        Outcome::Accepted(_) => Ok(()),
        Outcome::Refused(refusal) => {
            Err(format!("the leader's {command:?} was refused: {refusal}"))
        }
    }
}
