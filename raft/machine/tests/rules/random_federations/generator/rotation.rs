//! Steps of the rotation of a site's issuing CA.

use verbund_identity::{authority_binding, key_id};
use verbund_machine::State;
use verbund_model::resource::{AuthorityPhase, AuthorityStep, Der, Site};
use verbund_model::{Command, KeyId, PublicKey};

use super::{Generator, Step};
use crate::support::keys::Signer;

impl Generator {
    /// Returns the signer that holds a CA's key.
    pub(super) fn holder(&self, key: &PublicKey) -> Option<Signer> {
        let id = key_id(key);
        let of_authority = || {
            self.authorities.iter().flat_map(|(root, issuing)| [root, issuing]).find(|s| s.id == id)
        };
        self.signers.get(&id).or_else(of_authority).cloned()
    }

    pub(super) fn rotate(&mut self, state: &State) -> Option<Step> {
        let (person, name) = self.operator(state)?;
        let site = state.site(&name).unwrap().value.clone();
        let wrong = self.random.chance(8);
        let others: Vec<(KeyId, AuthorityPhase)> = site
            .authorities
            .iter()
            .map(|authority| (key_id(&authority.key), authority.phase))
            .collect();

        if self.random.chance(15)
            && let Some(step) = self.drop_root(&site)
        {
            let said = self.say(state, &person.key, Command::RotateAuthority { site: name, step });
            return self.send(said);
        }

        let is_prepared = others.iter().any(|(_, phase)| *phase == AuthorityPhase::Prepared);
        if others.is_empty()
            || (!is_prepared && self.random.chance(25))
            || (is_prepared && self.random.chance(3))
        {
            return self.prepare(state, &person.key, &site);
        }

        let mut keys: Vec<KeyId> = others.iter().map(|(key, _)| *key).collect();
        keys.push(key_id(&site.issuing_key));
        keys.extend(site.retired.iter().copied());
        let (key, phase) = *self.random.pick(&others)?;
        let step = match (phase, wrong, self.random.below(100)) {
            (_, true, 0..=24) => AuthorityStep::Taint { key: *self.random.pick(&keys)? },
            (_, true, 25..=49) => AuthorityStep::Revoke { key: *self.random.pick(&keys)? },
            (_, true, 50..=74) => AuthorityStep::Withdraw { key: *self.random.pick(&keys)? },
            (_, true, _) => AuthorityStep::Activate { key: *self.random.pick(&keys)? },
            (AuthorityPhase::Prepared, _, 0..=24) => AuthorityStep::Withdraw { key },
            (AuthorityPhase::Previous, _, 0..=79) => AuthorityStep::Taint { key },
            (AuthorityPhase::Tainted, _, 0..=79) => AuthorityStep::Revoke { key },
            _ => AuthorityStep::Activate { key },
        };

        let said = self.say(state, &person.key, Command::RotateAuthority { site: name, step });
        self.send(said)
    }

    fn prepare(&mut self, state: &State, author: &KeyId, site: &Site) -> Option<Step> {
        // In an authority's PKI, coordinators announce the next CA.
        let Some(root) = self.root_of(site) else { return self.replace_anchor(state) };
        let next = self.new384();
        let certificate = root.below(&format!("issuing {}", next.id), next.clone()).der;
        let binding = authority_binding(&state.federation().value.id, &site.name, &certificate);
        let proves = !self.random.chance(5);
        let proof = Der(next.sign(if proves { &binding } else { b"something else" }));
        let step = AuthorityStep::Prepare { proof, certificate };
        let said =
            self.say(state, author, Command::RotateAuthority { site: site.name.clone(), step });
        self.send(said)
    }
}
