//! Proposes the next set of coordinators.

use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_model::PublicKey;
use verbund_model::resource::{Action, CoordinatorSet};
use verbund_texts::t;

use super::position;
use crate::members::proposal::{federation, propose};

#[derive(Clone, Debug)]
pub enum Request {
    /// A whole new set, of which `threshold` must approve a decision.
    Set { keys: Vec<PublicKey>, threshold: u32 },
    /// Another key for the coordinator with this number in the list.
    Replace { number: usize, key: PublicKey },
}

/// The current set, and the keys and the threshold of the next one.
#[derive(Debug)]
pub struct Preview {
    pub current: CoordinatorSet,
    pub keys: Vec<PublicKey>,
    pub threshold: u32,
}

/// Reads the current set through the leader. A proposal that starts from an outdated set would
/// bring back a coordinator who was replaced.
pub async fn preview(client: &Client, request: Request) -> Result<Preview, Failure> {
    Preview::of(federation(client).await?.coordinators, request)
}

impl Preview {
    /// Applies the request to a set. Fails if no coordinator has the number.
    pub fn of(current: CoordinatorSet, request: Request) -> Result<Self, Failure> {
        let (keys, threshold) = match request {
            Request::Set { keys, threshold } => (keys, threshold),
            Request::Replace { number, key } => {
                let mut keys = current.keys.clone();
                keys[position(number, current.keys.len())?] = key;
                (keys, current.threshold)
            }
        };
        Ok(Self { current, keys, threshold })
    }

    #[must_use]
    pub fn adds_coordinator(&self) -> bool {
        self.keys.iter().any(|key| !self.current.keys.contains(key))
    }

    #[must_use]
    pub fn change(&self) -> Change {
        let action = Action::SetCoordinators { keys: self.keys.clone(), threshold: self.threshold };
        propose(t!("about-coordinators"), action)
    }
}

#[cfg(test)]
mod tests {
    use verbund_keys::{Signer as _, SoftwareKey};
    use verbund_model::Algorithm;

    use super::*;

    #[test]
    fn replacement_keeps_the_other_keys_and_the_threshold() {
        let key = || SoftwareKey::generate(Algorithm::P384).unwrap().public_key().clone();
        let (kept, new) = (key(), key());
        let set = CoordinatorSet { version: 1, keys: vec![kept.clone(), key()], threshold: 2 };
        let replace =
            |number| Preview::of(set.clone(), Request::Replace { number, key: new.clone() });

        let preview = replace(2).unwrap();
        assert!(preview.adds_coordinator());
        assert_eq!((preview.keys, preview.threshold), (vec![kept, new.clone()], 2));
        assert!(replace(0).is_err() && replace(3).is_err());
    }
}
