//! A new trust anchor replaces a site's old one. It is proposed and trusted by nodes. Then the old
//! anchor is dropped, or the new one is withdrawn.

use verbund_identity::{CaCertificate, authority_binding, key_id};
use verbund_machine::State;
use verbund_model::resource::{Action, AuthorityStep, Der, Site, Standing, Voucher};
use verbund_model::{Command, KeyId, NodeId, SiteName};

use super::{Generator, Step};
use crate::support::build::{Ca, ca_params};
use crate::support::keys::Signer;

pub(super) fn anchors(site: &Site) -> Vec<CaCertificate> {
    site.anchors.iter().map(|anchor| CaCertificate::from_der(&anchor.0).unwrap()).collect()
}

impl Generator {
    /// Returns the root that issues a site's next CA.
    pub(super) fn root_of(&mut self, site: &Site) -> Option<Ca> {
        let rare = self.random.chance(5);
        let roots: Vec<CaCertificate> =
            anchors(site).into_iter().filter(|ca| ca.path_len != Some(0)).collect();
        let next = |ca: &&CaCertificate| {
            site.succession
                .as_ref()
                .is_none_or(|succession| rare || succession.anchor == key_id(&ca.key))
        };
        let root = self.holder(&roots.iter().find(next)?.key)?;
        let of_nord = self.authorities[0].0.id == root.id;
        let name = if of_nord { "root nord".to_owned() } else { format!("root {}", root.id) };
        Some(Ca::root(&name, root))
    }

    pub(super) fn replace_anchor(&mut self, state: &State) -> Option<Step> {
        let rare = self.random.chance(8);
        let fits =
            |site: &Site| rare || (site.standing == Standing::Active && site.succession.is_none());
        let sites: Vec<Site> =
            state.sites().filter(|site| fits(&site.value)).map(|site| site.value.clone()).collect();
        let site = self.random.pick(&sites)?.clone();

        let next = self.new384();
        let (vouches, proves) = (!self.random.chance(8), !self.random.chance(8));
        let (certificate, voucher) = match self.root_of(&site) {
            Some(root) => {
                let name = format!("root {}", next.id);
                let issuer = if vouches { root } else { Ca::root("somebody", self.new384()) };
                let link = issuer.issue(ca_params(&name, Some(1), 2039), next.clone()).der;
                (Ca::root(&name, next.clone()).der, Voucher::Root { link })
            }
            None => {
                let name = format!("issuing {}", next.id);
                let certificate = Ca::own(ca_params(&name, Some(0), 2039), next.clone()).der;
                let binding =
                    authority_binding(&state.federation().value.id, &site.name, &certificate);
                let sign = |signer: &Signer, holds: bool| {
                    Der(signer.sign(if holds { &binding } else { b"other" }))
                };
                let present = self.holder(&site.issuing_key)?;
                let voucher = Voucher::Authority {
                    endorsement: sign(&present, vouches),
                    proof: sign(&next, proves),
                };
                (certificate, voucher)
            }
        };

        let coordinator = self.coordinator(state);
        let action = Action::ReplaceAnchor { site: site.name, certificate, voucher };
        let said = self.say(state, &coordinator, Command::Propose { action });
        self.send(said)
    }

    /// A node confirms that it trusts an anchor. Now and then, no confirmation is awaited.
    pub(super) fn confirm_anchor(&mut self, state: &State) -> Option<Step> {
        let key_of = |node: &NodeId| state.node(node).unwrap().value.key;
        let mut awaited: Vec<(SiteName, KeyId, KeyId)> = Vec::new();
        for site in state.sites() {
            let Some(succession) = &site.value.succession else { continue };
            for node in succession.awaited.iter().map(key_of) {
                if !state.key(&node).unwrap().value.revoked {
                    awaited.push((site.value.name.clone(), succession.anchor, node));
                }
            }
        }

        let (site, anchor, node) = match self.random.pick(&awaited).cloned() {
            Some(awaited) if !self.random.chance(10) => awaited,
            _ => {
                let sites: Vec<&Site> = state.sites().map(|site| &site.value).collect();
                let site = *self.random.pick(&sites)?;
                let node = *self.random.pick(&Self::active_nodes(state))?;
                (site.name.clone(), key_id(&anchors(site)[0].key), key_of(&node))
            }
        };

        let said = self.say(state, &node, Command::ConfirmAnchor { site, anchor });
        self.send(said)
    }

    /// Drops an anchor, mostly one that can be dropped.
    pub(super) fn drop_root(&mut self, site: &Site) -> Option<AuthorityStep> {
        let succession = site.succession.as_ref()?;
        let issues_below_new = succession.authorities.contains(&key_id(&site.issuing_key));
        let keys: Vec<KeyId> = anchors(site).iter().map(|anchor| key_id(&anchor.key)).collect();
        let rare = self.random.chance(10);
        let fits = |key: &&KeyId| rare || (**key == succession.anchor) != issues_below_new;
        let fitting: Vec<KeyId> = keys.iter().filter(fits).copied().collect();
        self.random.pick(&fitting).map(|key| AuthorityStep::DropRoot { key: *key })
    }
}
