//! A leader whose voters a test plays.

use std::sync::{Arc, Mutex};

use verbund_control::{LocalObservations, Port, Said};
use verbund_machine::State;
use verbund_model::Command;
use verbund_model::resource::{Millis, SignedFinding, VoterFinding};

use crate::Node;
use crate::scenario::Scenario;

pub trait Voters: Send + Sync + 'static {
    /// Changes the observations of a federation in which everything works.
    fn observe(&self, observations: &mut LocalObservations);

    fn confirm(&self, finding: &VoterFinding, scenario: &Scenario) -> Vec<SignedFinding>;
}

pub struct Leader<V> {
    pub node: Node,
    pub voters: V,
}

impl<V> Leader<V> {
    pub fn new(scenario: Scenario, voters: V) -> Arc<Self> {
        Arc::new(Self { node: Node(Mutex::new(scenario)), voters })
    }
}

impl<V: Voters> Port for Leader<V> {
    fn leads(&self) -> bool {
        true
    }

    async fn until_leading(&self) {}

    async fn until_applied(&self, _: u64) {}

    fn state(&self) -> Arc<State> {
        self.node.state()
    }

    fn now(&self) -> Millis {
        self.node.now()
    }

    async fn observations(&self) -> LocalObservations {
        let mut observations = self.node.observations().await;
        self.voters.observe(&mut observations);
        observations
    }

    fn silence_of(&self, _: &verbund_model::SiteName) -> Option<u64> {
        None
    }

    async fn find(&self, finding: &VoterFinding) -> Vec<SignedFinding> {
        self.voters.confirm(finding, &self.node.0.lock().unwrap())
    }

    async fn say(&self, command: Command) -> Result<(), Said> {
        let said = self.node.say(command).await;
        assert_eq!(said, Ok(()), "each refusal is an entry in the log");
        said
    }
}
