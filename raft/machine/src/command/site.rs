//! Sites and nodes, managed by their Plattformbetreiber.

use verbund_identity::{is_fixed_form, key_id, node_binding};
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{
    Address, CryptoAbility, Der, KeyOwner, Land, Node, NodeStanding, RegisteredKey, Site, Standing,
};
use verbund_model::{Accepted, Algorithm, KeyId, NodeId, PublicKey, Refusal, SiteName};

use crate::command_context::{
    CommandContext, Decision, check_key, conflict, gone, invalid, within,
};
use crate::limits::{MAX_ADDRESSES, MAX_NODES};
use crate::object::label;
use crate::tables::Single;

impl CommandContext<'_> {
    pub(crate) fn update_site(&mut self, name: &SiteName, land: Land) -> Decision {
        let found = self.existing::<Site>(name)?;
        if found.value.land == land {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let changed = Site { land, ..found.value.clone() };
        self.put(changed);
        Ok(self.changed())
    }

    /// Secrets that were sealed for the old key stay unchanged until somebody seals them again.
    /// Until then, nothing that needs them is placed there.
    pub(crate) fn replace_sealing_key(&mut self, name: &SiteName, key: &PublicKey) -> Decision {
        let site = self.active_site(name)?.clone();
        if site.sealing_key == *key {
            let version = self.existing::<Site>(name)?.version;
            return Ok(Accepted::Unchanged { version });
        }
        check_key("key", key, &[Algorithm::P384])?;
        self.state.never_excluded_key(&key_id(key))?;
        self.put(Site { sealing_key: key.clone(), ..site });
        Ok(self.changed())
    }

    /// A suspended site stays a member. Its running copies leave by planned moves.
    pub(crate) fn set_site_standing(&mut self, name: &SiteName, standing: Standing) -> Decision {
        let found = self.existing::<Site>(name)?;
        let (version, found) = (found.version, found.value.clone());
        let changes = found.standing != standing;
        if changes && !found.standing.is_member() {
            return Err(gone(found.standing, label::<Site>(name)));
        }
        let released = self.lift_suspensions(|suspension| suspension.sites.remove(name));
        if changes {
            self.put(Site { standing, ..found });
        }
        Ok(if changes || released { self.changed() } else { Accepted::Unchanged { version } })
    }

    pub(crate) fn add_node(
        &mut self,
        site: &SiteName,
        key: &PublicKey,
        addresses: &[Address],
        issuing_proof: &Der,
        node_proof: &Der,
    ) -> Decision {
        let issuing_key = self.active_site(site)?.issuing_key.clone();
        check_addresses("addresses", addresses)?;
        let nodes =
            self.state.active_nodes().filter(|(node, _)| node.value.site == *site).count() as u64;
        within(phrase::nodes_of_site, nodes + 1, MAX_NODES)?;

        let id = self.fresh_author("key", key)?;
        let binding = node_binding(&self.federation().id, site, key);
        self.check_proof(phrase::issuing_ca(), &issuing_key, &binding, issuing_proof)?;
        self.check_proof(phrase::node_key(), key, &binding, node_proof)?;

        let node = self.mint()?;
        self.put_node(node, site, id, key, addresses);
        Ok(Accepted::Admitted { node })
    }

    pub(crate) fn update_node(&mut self, id: NodeId, addresses: &[Address]) -> Decision {
        let found = self.existing::<Node>(&id)?;
        if found.value.standing == NodeStanding::Removed {
            return Err(conflict(phrase::does_not_return(label::<Node>(&id))));
        }
        check_addresses("addresses", addresses)?;
        if found.value.addresses == addresses {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let changed = Node { addresses: addresses.to_vec(), ..found.value.clone() };
        self.put(changed);
        Ok(self.changed())
    }

    pub(crate) fn remove_node(&mut self, id: NodeId) -> Decision {
        let found = self.existing::<Node>(&id)?;
        if found.value.standing == NodeStanding::Removed {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        self.keep_a_voter(&found.value)?;
        self.retire(id);
        Ok(self.changed())
    }

    /// Removes a node permanently, and revokes its key.
    pub(crate) fn retire(&mut self, id: NodeId) {
        let Some(found) = self.state.find::<Node>(&id) else { return };
        let removed = Node { standing: NodeStanding::Removed, ..found.value.clone() };
        let key = removed.key;
        self.put(removed);
        self.delete::<CryptoAbility>(&id);
        self.revoke(&key);
    }

    /// Returns the next node id of this federation generation. No id is ever reused (I10).
    pub(crate) fn mint(&mut self) -> Result<NodeId, Refusal> {
        let single = self.state.single().clone();
        let next = single.nodes_minted.checked_add(1);
        let nodes_minted = next.ok_or_else(|| conflict(phrase::no_node_id_left()))?;
        self.state.tables.single.put((), Single { nodes_minted, ..single });
        Ok(NodeId::mint(self.federation().generation, nodes_minted))
    }

    pub(crate) fn put_node(
        &mut self,
        id: NodeId,
        site: &SiteName,
        key: KeyId,
        public: &PublicKey,
        at: &[Address],
    ) {
        let owner = KeyOwner::Node { node: id };
        self.put(RegisteredKey { id: key, key: public.clone(), owner, revoked: false });
        let standing = NodeStanding::Active;
        self.put(Node { id, site: site.clone(), key, addresses: at.to_vec(), standing });
    }

    /// Fails unless `proof` is the key's signature over `binding`, in its only valid form.
    pub(crate) fn check_proof(
        &self,
        which: Phrase,
        key: &PublicKey,
        binding: &[u8],
        proof: &Der,
    ) -> Result<(), Refusal> {
        let holds = is_fixed_form(key.algorithm(), &proof.0)
            && self.verifier.verify(key, binding, &proof.0);
        if holds { Ok(()) } else { Err(Refusal::BadProof { which }) }
    }
}

/// Fails if there are too many addresses, or one is malformed.
pub(crate) fn check_addresses(field: &str, addresses: &[Address]) -> Result<(), Refusal> {
    within(phrase::addresses, addresses.len() as u64, MAX_ADDRESSES)?;
    if addresses.iter().all(Address::is_well_formed) {
        return Ok(());
    }
    Err(invalid(field, phrase::no_address()))
}
