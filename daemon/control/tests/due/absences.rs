//! The leader leaves a site alone while it is away as announced, and ends the absence.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use verbund_control::{Controller, LocalObservations, Port as _};
use verbund_lease::Standing;
use verbund_model::resource::{
    FailoverAuthority, FenceLevel, Millis, Mode, NodeAbsence, ObservationUpdate, SignedFinding,
    VoterFinding,
};
use verbund_model::{Command, WrittenResource};

use crate::leader::{Leader, Voters};
use crate::scenario::{Scenario, apply, spec};
use crate::support::build::name;

const AWAY: Millis = 600_000;
const SILENT: Standing = Standing::Silent { since: 0 };

/// Voters that confirm every finding. They see the status of `site-b`, and whether its agent asks
/// for its lease.
struct Watchers(Mutex<(Standing, bool)>);

impl Voters for Watchers {
    fn observe(&self, observations: &mut LocalObservations) {
        let (standing, asks) = *self.0.lock().unwrap();
        observations.standings.insert(name("site-b"), standing);
        observations.asked.retain(|cluster, _| asks || cluster.as_str() != "c-site-b");
    }

    fn confirm(&self, finding: &VoterFinding, scenario: &Scenario) -> Vec<SignedFinding> {
        [0, 2].map(|voter| scenario.signed(finding, voter, scenario.membership())).into()
    }
}

struct Scene {
    leader: Arc<Leader<Watchers>>,
    controller: Controller<Leader<Watchers>>,
}

impl Scene {
    /// Announces the absence of the node of `site-b`.
    fn new() -> Self {
        let mut scenario = Scenario::new();
        scenario.federation.switch_all_on();
        let absence = NodeAbsence {
            node: scenario.nodes[1].0,
            until: scenario.federation.clock + AWAY,
            accept_quorum_loss: false,
        };
        scenario.federation.act(
            &scenario.chefs[1].clone(),
            Command::Apply { resource: WrittenResource::NodeAbsence(absence) },
        );

        let leader = Leader::new(scenario, Watchers(Mutex::new((Standing::Reachable, true))));
        Self { controller: Controller::new(Arc::clone(&leader)), leader }
    }

    /// Runs a round, and returns what the state then contains about `site-b`.
    async fn after(&mut self, standing: Standing, asks: bool) -> Vec<&'static str> {
        *self.leader.voters.0.lock().unwrap() = (standing, asks);
        tokio::time::advance(Duration::from_secs(1)).await;
        self.controller.round().await;

        let state = self.leader.state();
        let facts = [
            ("away", state.absences().next().is_some()),
            ("lost", state.is_lost(&name("site-b"))),
            ("lease ended", !state.lease(&name("c-site-b")).unwrap().value.open),
        ];
        facts.into_iter().filter_map(|(fact, holds)| holds.then_some(fact)).collect()
    }
}

#[tokio::test(start_paused = true)]
async fn silent_site_is_lost_only_after_its_absence() {
    let mut scene = Scene::new();
    assert_eq!(scene.after(SILENT, false).await, ["away"]);

    scene.leader.node.0.lock().unwrap().federation.clock += AWAY;
    assert_eq!(scene.after(SILENT, false).await, ["lost", "lease ended"]);
}

#[tokio::test(start_paused = true)]
async fn absence_ends_when_daemon_and_agent_have_returned() {
    let mut scene = Scene::new();
    assert_eq!(scene.after(Standing::Reachable, true).await, ["away"], "the node has not gone yet");
    assert_eq!(scene.after(SILENT, false).await, ["away"]);
    assert_eq!(scene.after(Standing::Returning { until: 1 }, true).await, ["away"]);
    assert_eq!(scene.after(Standing::Reachable, false).await, ["away"]);

    assert!(scene.after(Standing::Reachable, true).await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn stopping_copy_ends_the_lease_of_an_absent_site() {
    let mut scene = Scene::new();
    {
        let scenario = &mut *scene.leader.node.0.lock().unwrap();
        let mut spec =
            spec(Mode::Exclusive { fence: FenceLevel::Guard }, FailoverAuthority::Automatic, None);
        spec.requirements.sites = [name("site-b")].into();
        scenario.federation.act(&scenario.ada(), apply("w", spec));
    }
    assert_eq!(scene.after(SILENT, false).await, ["away"]);

    {
        let scenario = &mut *scene.leader.node.0.lock().unwrap();
        scenario.federation.act(&scenario.ada(), Command::DeleteWorkload { name: name("w") });
    }
    assert_eq!(scene.after(SILENT, false).await, ["away", "lease ended"]);
}

#[tokio::test(start_paused = true)]
async fn observation_is_confirmed_only_while_its_agent_asks() {
    for asks in [false, true] {
        let mut scene = Scene::new();
        let later = {
            let scenario = &mut *scene.leader.node.0.lock().unwrap();
            let (cluster, ready) = (name("c-site-b"), true);
            let (allocatable, foreign, impairment) = Default::default();
            let update = Command::UpdateObservation(ObservationUpdate {
                cluster,
                allocatable,
                foreign,
                ready,
                impairment,
            });
            scenario.federation.act(&scenario.agent("c-site-b"), update);
            scenario.federation.clock += AWAY / 2;
            scenario.federation.clock
        };
        assert_eq!(scene.after(Standing::Reachable, asks).await, ["away"]);

        let cluster = scene.leader.state().cluster(&name("c-site-b")).unwrap().value.clone();
        assert_eq!(cluster.observation.unwrap().measured >= later, asks);
    }
}
