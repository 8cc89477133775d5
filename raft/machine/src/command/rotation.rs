//! Replaces a site's issuing CA: prepare, activate, taint, revoke. Until revoke, there is a way
//! back.

use verbund_identity::certificate::is_issued_by;
use verbund_identity::{CaCertificate, authority_binding, key_id};
use verbund_model::phrase::{self};
use verbund_model::resource::{AuthorityPhase, AuthorityStep, Der, Site, SiteAuthority};
use verbund_model::{Accepted, Algorithm, KeyId, Refusal, SiteName};

use super::succession::{drop_root, retire};
use crate::command_context::{CommandContext, Decision, check_key, conflict, invalid, within};
use crate::limits::{MAX_AUTHORITIES, MAX_RETIRED};
use crate::object::label;
use crate::tables::{Mark, Marked};

impl CommandContext<'_> {
    pub(crate) fn rotate_authority(&mut self, name: &SiteName, step: &AuthorityStep) -> Decision {
        let found = self.existing::<Site>(name)?;
        let version = found.version;
        self.active_site(name)?;
        let site = found.value.clone();

        let changed = match step {
            AuthorityStep::Prepare { certificate, proof } => {
                self.prepare(site, certificate, proof)?
            }
            AuthorityStep::Activate { key } => {
                self.check_trusted(&site, key)?;
                activate(site, key)?
            }
            AuthorityStep::Taint { key } => taint(site, key)?,
            AuthorityStep::Revoke { key } => take_out(site, key, AuthorityPhase::Tainted)?,
            AuthorityStep::Withdraw { key } => take_out(site, key, AuthorityPhase::Prepared)?,
            AuthorityStep::DropRoot { key } => drop_root(site, key)?,
        };

        let Some(site) = changed else { return Ok(Accepted::Unchanged { version }) };
        self.put(site);
        Ok(self.changed())
    }

    fn prepare(
        &mut self,
        mut site: Site,
        certificate: &Der,
        proof: &Der,
    ) -> Result<Option<Site>, Refusal> {
        const FIELD: &str = "step.prepare.certificate";
        let ca = self.certificate(FIELD, certificate)?;
        check_key(FIELD, &ca.key, &[Algorithm::P384])?;
        let id = key_id(&ca.key);
        self.state.never_excluded_key(&id)?;

        if find(&site, &id).is_some_and(|known| known.phase == AuthorityPhase::Prepared) {
            return Ok(None);
        }
        if ca.path_len != Some(0) {
            return Err(invalid(FIELD, phrase::path_not_zero()));
        }
        self.check_new_ca(&id)?;
        check_room(&site)?;

        let Some(root) = self.root_above(&site, certificate) else {
            return Err(invalid(FIELD, phrase::not_the_sites_root()));
        };
        if let Some(succession) = &mut site.succession {
            if succession.anchor != root {
                return Err(conflict(phrase::root_goes()));
            }
            succession.authorities.insert(id);
        }

        let binding = authority_binding(&self.federation().id, &site.name, certificate);
        self.check_proof(phrase::new_issuing_ca(), &ca.key, &binding, proof)?;

        self.state.tables.marks.put(Mark::Key(id), Marked(site.name.clone()));
        site.authorities.push(SiteAuthority { key: ca.key, phase: AuthorityPhase::Prepared });
        Ok(Some(site))
    }

    /// Fails if the key ever belonged to a CA or a trust anchor.
    pub(crate) fn check_new_ca(&self, key: &KeyId) -> Result<(), Refusal> {
        match self.state.tables.marks.get(&Mark::Key(*key)) {
            None => Ok(()),
            Some(Marked(other)) => {
                let other = label::<Site>(other);
                Err(conflict(phrase::key_was_anothers(other)))
            }
        }
    }

    /// Returns the key of the site's root that issued a certificate.
    pub(crate) fn root_above(&self, site: &Site, certificate: &Der) -> Option<KeyId> {
        let roots =
            site.anchors.iter().filter_map(|anchor| CaCertificate::from_der(&anchor.0).ok());
        let mut roots = roots.filter(|root| root.path_len != Some(0));
        roots
            .find(|root| is_issued_by(&certificate.0, root, self.verifier))
            .map(|root| key_id(&root.key))
    }
}

/// Fails if the site cannot announce another CA.
pub(crate) fn check_room(site: &Site) -> Result<(), Refusal> {
    if site.authorities.iter().any(|known| known.phase == AuthorityPhase::Prepared) {
        return Err(conflict(phrase::ca_announced()));
    }
    within(phrase::cas_of_site, site.authorities.len() as u64 + 1, MAX_AUTHORITIES)
}

/// Removes a CA permanently. If it is also an anchor, removes that as well.
fn take_out(mut site: Site, key: &KeyId, from: AuthorityPhase) -> Result<Option<Site>, Refusal> {
    if site.retired.contains(key) {
        return Ok(None);
    }
    let phase = known(&site, key)?.phase;
    if phase != from {
        let wanted = match from {
            AuthorityPhase::Prepared => phrase::ca_has_issued(),
            _ => phrase::taint_first(),
        };
        return Err(conflict(wanted));
    }
    within(phrase::retired_cas_of_site, site.retired.len() as u64 + 1, MAX_RETIRED)?;
    site.authorities.retain(|authority| key_id(&authority.key) != *key);
    retire(&mut site, key);
    Ok(Some(site))
}

fn find<'a>(site: &'a Site, key: &KeyId) -> Option<&'a SiteAuthority> {
    site.authorities.iter().find(|authority| key_id(&authority.key) == *key)
}

/// Returns a CA of the site that does not issue now.
fn known<'a>(site: &'a Site, key: &KeyId) -> Result<&'a SiteAuthority, Refusal> {
    if let Some(found) = find(site, key) {
        return Ok(found);
    }
    if key_id(&site.issuing_key) == *key {
        return Err(conflict(phrase::ca_issues()));
    }
    Err(Refusal::NotFound { what: phrase::ca_of_site(key, label::<Site>(&site.name)) })
}

fn activate(mut site: Site, key: &KeyId) -> Result<Option<Site>, Refusal> {
    if key_id(&site.issuing_key) == *key {
        return Ok(None);
    }
    let next = known(&site, key)?.key.clone();
    site.authorities.retain(|authority| key_id(&authority.key) != *key);
    let before = std::mem::replace(&mut site.issuing_key, next);
    site.authorities.push(SiteAuthority { key: before, phase: AuthorityPhase::Previous });
    Ok(Some(site))
}

fn taint(mut site: Site, key: &KeyId) -> Result<Option<Site>, Refusal> {
    match known(&site, key)?.phase {
        AuthorityPhase::Tainted => return Ok(None),
        AuthorityPhase::Prepared => return Err(conflict(phrase::ca_never_issued())),
        AuthorityPhase::Previous => {}
    }
    for authority in site.authorities.iter_mut().filter(|authority| key_id(&authority.key) == *key)
    {
        authority.phase = AuthorityPhase::Tainted;
    }
    Ok(Some(site))
}
