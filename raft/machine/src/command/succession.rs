//! Replaces a site's trust anchor. Nobody can do it alone: the current anchor signs for the new
//! one, and m coordinators agree to exactly that one.
//!
//! This goes through the log instead of a directive. A directive takes effect before the log
//! records it, so it must be safe in any order with the other entries. A new anchor may only take
//! effect once every node knows it. Waiting for a quorum does no harm: after the agreement, the old
//! anchors only cover CAs that the state names, so a stolen anchor key is useless. A site in the
//! wrong hands is excluded, which needs no quorum. Only an expired root needs a directive
//! ([`super::repair`]).

use std::collections::BTreeSet;
use verbund_model::phrase::{self, Phrase, Whole};

use verbund_identity::certificate::is_issued_by;
use verbund_identity::{CaCertificate, authority_binding, key_id, sha256};
use verbund_model::resource::{
    AuthorityPhase, Der, KeyOwner, Site, SiteAuthority, Succession, Voucher,
};
use verbund_model::{Accepted, Algorithm, KeyId, PublicKey, Refusal, SiteName};

use super::rotation::check_room;
use crate::command_context::{CommandContext, Decision, check_key, conflict, invalid, within};
use crate::format::REPAIRS;
use crate::limits::{MAX_ANCHORS, MAX_RETIRED};
use crate::object::label;
use crate::tables::{Mark, Marked};

const FIELD: &str = "action.replaceAnchor.certificate";
const LINK: &str = "action.replaceAnchor.voucher.root.link";

impl CommandContext<'_> {
    /// Checked for the proposal and for each approval.
    pub(crate) fn check_anchor(
        &self,
        name: &SiteName,
        der: &Der,
        voucher: &Voucher,
    ) -> Result<(), Refusal> {
        let site = self.active_site(name)?;
        let anchor = self.certificate(FIELD, der)?;
        check_key(FIELD, &anchor.key, &[Algorithm::P384])?;
        let id = key_id(&anchor.key);
        self.state.never_excluded_key(&id)?;
        if site.succession.is_some() {
            return Err(conflict(phrase::anchor_is_replaced()));
        }
        self.check_new_ca(&id)?;
        self.check_subject(name, &anchor)?;
        within(phrase::trust_anchors, site.anchors.len() as u64 + 1, MAX_ANCHORS)?;
        match voucher {
            Voucher::Root { link } => self.check_link(site, der, &anchor, link),
            Voucher::Authority { endorsement, proof } => {
                self.check_endorsed(site, der, &anchor, endorsement, proof)
            }
        }
    }

    fn check_subject(&self, site: &SiteName, anchor: &CaCertificate) -> Result<(), Refusal> {
        match self.state.tables.marks.get(&Mark::Subject(sha256(&anchor.subject))) {
            // Two anchors with the same name can only be confused if they belong to different
            // sites.
            Some(Marked(other)) if other != site => {
                Err(conflict(phrase::anchor_of_name(label::<Site>(other))))
            }
            _ => Ok(()),
        }
    }

    /// Fails unless the new root signed itself, and the current one issued a certificate for the
    /// same name and key.
    fn check_link(
        &self,
        site: &Site,
        der: &Der,
        root: &CaCertificate,
        link: &Der,
    ) -> Result<(), Refusal> {
        let linked = self.certificate(LINK, link)?;
        if root.path_len == Some(0) || linked.path_len == Some(0) {
            return Err(invalid(FIELD, phrase::no_room_below()));
        }
        if (&linked.key, &linked.subject) != (&root.key, &root.subject) {
            return Err(invalid(LINK, phrase::link_of_another()));
        }
        if !is_issued_by(&der.0, root, self.verifier) {
            return Err(Refusal::BadProof { which: phrase::new_root() });
        }
        match self.root_above(site, link) {
            Some(_) => Ok(()),
            None => Err(Refusal::BadProof { which: phrase::present_root() }),
        }
    }

    /// Fails unless the current CA, which is the anchor, signed for the next one, and the next one
    /// for itself.
    fn check_endorsed(
        &self,
        site: &Site,
        der: &Der,
        ca: &CaCertificate,
        endorsement: &Der,
        proof: &Der,
    ) -> Result<(), Refusal> {
        if ca.path_len != Some(0) {
            return Err(invalid(FIELD, phrase::path_not_zero()));
        }
        if !is_anchor(site, &site.issuing_key) {
            return Err(invalid(FIELD, phrase::has_own_root()));
        }
        check_room(site)?;
        let binding = authority_binding(&self.federation().id, &site.name, der);
        self.check_proof(phrase::present_issuing_ca(), &site.issuing_key, &binding, endorsement)?;
        self.check_proof(phrase::new_issuing_ca(), &ca.key, &binding, proof)
    }

    /// Adds the new anchor to the current ones. The action was checked before.
    pub(crate) fn replace_anchor(&mut self, name: &SiteName, certificate: Der, voucher: Voucher) {
        let (Some(found), Ok(anchor)) =
            (self.state.find::<Site>(name), CaCertificate::from_der(&certificate.0))
        else {
            return;
        };

        let mut site = found.value.clone();
        let id = key_id(&anchor.key);
        for mark in [Mark::Key(id), Mark::Subject(sha256(&anchor.subject))] {
            self.state.tables.marks.put(mark, Marked(name.clone()));
        }

        let awaited = self.state.active_nodes().map(|(node, _)| node.value.id).collect();
        let mut succession =
            Succession { anchor: id, link: None, awaited, authorities: BTreeSet::new() };
        match voucher {
            Voucher::Root { link } => succession.link = Some(link),
            Voucher::Authority { .. } => {
                // The anchor is also the next issuing CA, so the agreement announces it.
                succession.authorities.insert(id);
                site.authorities
                    .push(SiteAuthority { key: anchor.key, phase: AuthorityPhase::Prepared });
            }
        }

        site.anchors.push(certificate);
        site.succession = Some(succession);
        self.put(site);
    }

    /// Records that the author, a node, trusts a new anchor. Changes nothing if this is no longer
    /// awaited.
    pub(crate) fn confirm_anchor(&mut self, name: &SiteName, anchor: &KeyId) -> Decision {
        let KeyOwner::Node { node } = self.author.owner else {
            return Err(conflict(phrase::only_nodes_trust()));
        };
        let found = self.existing::<Site>(name)?;
        let version = found.version;
        let mut site = found.value.clone();
        let succession = site.succession.as_mut().filter(|succession| succession.anchor == *anchor);
        if !succession.is_some_and(|succession| succession.awaited.remove(&node)) {
            return Ok(Accepted::Unchanged { version });
        }
        self.put(site);
        Ok(self.changed())
    }

    /// Fails until every node trusts the anchor above a CA that is about to issue. Stalled nodes
    /// and lost sites learn it from their peers when they return.
    pub(crate) fn check_trusted(&self, site: &Site, ca: &KeyId) -> Result<(), Refusal> {
        let Some(succession) =
            site.succession.as_ref().filter(|next| next.authorities.contains(ca))
        else {
            return Ok(());
        };
        let awaited = self
            .state
            .active_nodes()
            .filter(|(node, _)| succession.awaited.contains(&node.value.id))
            .filter(|(node, _)| !self.state.is_stalled(node.value.id))
            .filter(|(_, of)| self.state.format() < REPAIRS || !self.state.is_lost(&of.value.name));
        let awaited: Vec<Whole> = awaited
            .map(|(node, site)| Whole(phrase::node_of_site(node.value.id, &site.value.name)))
            .collect();
        if awaited.is_empty() {
            return Ok(());
        }
        Err(conflict(phrase::anchor_not_trusted(Phrase::List(awaited))))
    }
}

fn is_anchor(site: &Site, key: &PublicKey) -> bool {
    site.anchors
        .iter()
        .any(|anchor| CaCertificate::from_der(&anchor.0).is_ok_and(|anchor| anchor.key == *key))
}

/// Marks a key as permanently retired, and removes its anchor. The succession is over when only one
/// anchor is left, or the new one is removed.
pub(super) fn retire(site: &mut Site, key: &KeyId) {
    let of_key =
        |der: &Der| CaCertificate::from_der(&der.0).is_ok_and(|anchor| key_id(&anchor.key) == *key);
    site.anchors.retain(|anchor| !of_key(anchor));
    site.retired.insert(*key);
    let alone = site.anchors.len() == 1;
    site.succession =
        site.succession.take().filter(|succession| succession.anchor != *key && !alone);
    if let Some(succession) = &mut site.succession {
        succession.authorities.remove(key);
    }
}

/// Removes a root permanently during a succession: the old one to complete it, or the new one to
/// cancel it.
pub(super) fn drop_root(mut site: Site, key: &KeyId) -> Result<Option<Site>, Refusal> {
    if site.retired.contains(key) {
        return Ok(None);
    }
    let anchors = site.anchors.iter().filter_map(|anchor| CaCertificate::from_der(&anchor.0).ok());
    if !anchors.map(|anchor| key_id(&anchor.key)).any(|anchor| anchor == *key) {
        return Err(Refusal::NotFound {
            what: phrase::anchor_of_site(key, label::<Site>(&site.name)),
        });
    }

    let Some(succession) = &site.succession else {
        return Err(conflict(phrase::no_other_anchor()));
    };
    let below_new = |ca: &PublicKey| succession.authorities.contains(&key_id(ca));
    let is_new = succession.anchor == *key;
    let others = site.authorities.iter().map(|authority| &authority.key);
    if others.chain([&site.issuing_key]).any(|ca| below_new(ca) == is_new) {
        return Err(conflict(phrase::ca_below_root()));
    }
    within(phrase::retired_cas_of_site, site.retired.len() as u64 + 1, MAX_RETIRED)?;

    retire(&mut site, key);
    Ok(Some(site))
}
