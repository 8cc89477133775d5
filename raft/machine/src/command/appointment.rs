//! Sites appoint coordinators if fewer than m are left whose keys have not lapsed
//! ([`crate::coordinators`]).
//!
//! ```text
//! roots of sites sign  ─▶  two thirds of the sites: notice  ─▶  seven days  ─▶  the new set is in force
//!                                                      │
//!                          a site withdraws its signature and too few are left, or m coordinators object: it is void
//! ```
//!
//! **Every site counts**, even a suspended one, because a single coordinator can suspend it. A
//! signature proves itself, so anybody may submit it, also for a site whose users cannot. While
//! fewer than m coordinators are left, one alone cannot suspend an organisation: nobody could
//! resume it, and the last coordinator would choose who appoints the next.
//!
//! **m coordinators can stop it, even with lapsed keys**, as long as those count for exclusions.
//! Coordinators who could still exclude the sites that signed can also declare that the federation
//! has its coordinators. A lapsed key has no other use here.

use std::collections::{BTreeMap, BTreeSet};
use verbund_model::phrase::{self};

use verbund_identity::{CaCertificate, appointment_binding, is_fixed_form, key_id, sha256};
use verbund_model::resource::{
    Appointment, CoordinatorSet, Millis, Organisation, Site, SiteSignature,
};
use verbund_model::{Accepted, Hash, KeyId, Refusal, SiteName};

use super::coordinators::Count;
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::coordinators::Proof;
use crate::limits::{APPOINTMENT_NOTICE, MAX_APPOINTMENTS, MAX_SITE_SIGNATURES};
use crate::object::label;

impl CommandContext<'_> {
    pub(crate) fn appoint_coordinators(
        &mut self,
        coordinators: &CoordinatorSet,
        signatures: &[SiteSignature],
    ) -> Decision {
        let federation = self.federation();
        let (living, need) =
            (self.state.living_coordinators(self.now), federation.coordinators.threshold);
        if living >= need as usize {
            return Err(conflict(phrase::enough_coordinators(living, need)));
        }
        if signatures.is_empty() {
            return Err(invalid("signatures", phrase::no_site_signed()));
        }
        within(phrase::signatures, signatures.len() as u64, MAX_SITE_SIGNATURES)?;

        let binding = appointment_binding(&federation.id, federation.generation, coordinators);
        let hash = sha256(&binding);
        let found =
            self.state.find::<Appointment>(&hash).map(|found| (found.version, found.value.clone()));
        let (version, mut appointment) = match found {
            Some((version, found)) => (Some(version), found),
            None => (None, self.begin_appointment(hash, coordinators)?),
        };
        if appointment.stopped {
            return Err(conflict(phrase::appointment_stopped()));
        }

        let before = appointment.sites.clone();
        for signature in signatures {
            let key = self.check_site_signature(&appointment, &binding, signature)?;
            appointment.sites.insert(signature.site.clone(), key);
        }
        if let Some(version) = version.filter(|_| appointment.sites == before) {
            return Ok(Accepted::Unchanged { version });
        }

        // If support fell below two thirds in the meantime, for example by an exclusion, the notice
        // starts again.
        if !self.state.is_wanted(&Appointment { sites: before, ..appointment.clone() }) {
            appointment.effective = None;
        }
        let (have, need) = self.state.support(&appointment);
        if have >= need {
            appointment.effective.get_or_insert(self.now.saturating_add(APPOINTMENT_NOTICE));
        }

        self.put(appointment);
        Ok(if have >= need {
            self.changed()
        } else {
            Accepted::Waiting { subject: hash, have, need }
        })
    }

    /// Returns a new appointment. Fails if these keys could not be the coordinators.
    fn begin_appointment(
        &self,
        hash: Hash,
        coordinators: &CoordinatorSet,
    ) -> Result<Appointment, Refusal> {
        let next = self.federation().coordinators.version.saturating_add(1);
        let CoordinatorSet { version, keys, threshold } = coordinators;
        if *version != next {
            return Err(invalid("coordinators.version", phrase::set_has_changed(version, next)));
        }
        self.check_coordinators("coordinators", keys, *threshold)?;
        Ok(Appointment {
            hash,
            coordinators: coordinators.clone(),
            sites: BTreeMap::new(),
            withdrawn: BTreeSet::new(),
            objections: BTreeSet::new(),
            stopped: false,
            effective: None,
        })
    }

    /// Returns the key with which a site signed an appointment. Fails if the key is none of its
    /// trust anchors', or the site does not count.
    fn check_site_signature(
        &self,
        appointment: &Appointment,
        binding: &[u8],
        signature: &SiteSignature,
    ) -> Result<KeyId, Refusal> {
        let name = &signature.site;
        let site = &self.existing::<Site>(name)?.value;
        if !site.standing.is_member() {
            return Err(Refusal::Excluded { what: label::<Site>(name) });
        }
        if appointment.withdrawn.contains(name) {
            let what = label::<Site>(name);
            return Err(conflict(phrase::signature_taken_back(what)));
        }

        let holds = |key: &verbund_model::PublicKey| {
            is_fixed_form(key.algorithm(), &signature.signature.0)
                && self.verifier.verify(key, binding, &signature.signature.0)
        };
        let anchors =
            site.anchors.iter().filter_map(|anchor| CaCertificate::from_der(&anchor.0).ok());
        let key = anchors.map(|anchor| anchor.key).find(holds);
        let key = key.ok_or_else(|| {
            invalid(&format!("signatures.{name}"), phrase::no_signature_of_site())
        })?;

        if !appointment.sites.contains_key(name) {
            let named = |one: &&crate::Held<Appointment>| {
                one.value.sites.contains_key(name) || one.value.withdrawn.contains(name)
            };
            let count = self.state.appointments().filter(named).count() as u64;
            within(phrase::appointments_of_site, count + 1, MAX_APPOINTMENTS)?;
        }
        Ok(key_id(&key))
    }

    /// Stopping an appointment needs less than signing it: the site's users can do it without the
    /// root's key.
    pub(crate) fn withdraw_appointment(&mut self, site: &SiteName, hash: &Hash) -> Decision {
        let found = self.existing::<Appointment>(hash)?;
        if found.value.withdrawn.contains(site) {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let mut appointment = found.value.clone();
        if appointment.sites.remove(site).is_none() {
            return Err(conflict(phrase::has_not_signed(label::<Site>(site))));
        }
        appointment.withdrawn.insert(site.clone());
        if !self.state.is_wanted(&appointment) {
            appointment.effective = None;
        }
        self.put(appointment);
        Ok(self.changed())
    }

    pub(crate) fn object_to_appointment(&mut self, hash: &Hash) -> Decision {
        let found = self.existing::<Appointment>(hash)?;
        if found.value.stopped || found.value.objections.contains(&self.author.key) {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let mut appointment = found.value.clone();
        appointment.objections.insert(self.author.key);
        match self.count(*hash, &appointment.objections) {
            Count::Waiting(waiting) => {
                self.put(appointment);
                Ok(waiting)
            }
            Count::Enough => {
                self.put(Appointment { stopped: true, effective: None, ..appointment });
                Ok(self.changed())
            }
        }
    }

    /// Puts the coordinators whom the sites appointed into office, and removes the previous ones
    /// unless the sites kept them. Any node may submit it, because the state shows when it is due.
    pub(crate) fn install_coordinators(&mut self, hash: &Hash) -> Decision {
        let appointment = &self.existing::<Appointment>(hash)?.value;
        if !self.state.is_due_appointment(appointment, self.now) {
            return Err(conflict(phrase::notice_runs()));
        }
        let CoordinatorSet { keys, threshold, .. } = appointment.coordinators.clone();
        let ids: Vec<KeyId> = keys.iter().map(key_id).collect();
        self.set_coordinators(keys, threshold);
        for id in ids {
            self.state.tables.proofs.put(id, Proof(self.now));
        }
        self.drop_appointments();
        Ok(self.changed())
    }

    /// Signatures for one set of coordinators, or for one federation generation, do not count for
    /// the next.
    pub(crate) fn drop_appointments(&mut self) {
        let all: Vec<Hash> = self.state.appointments().map(|one| one.value.hash).collect();
        all.iter().for_each(|hash| self.delete::<Appointment>(hash));
    }

    /// Fails if too few coordinators are left to suspend an organisation: they could not be
    /// replaced without it.
    pub(crate) fn may_suspend(&self, name: &verbund_model::OrgName) -> Result<(), Refusal> {
        let need = self.federation().coordinators.threshold as usize;
        if self.state.living_coordinators(self.now) >= need {
            return Ok(());
        }
        let what = label::<Organisation>(name);
        Err(conflict(phrase::nobody_may_suspend(need, what)))
    }
}

impl crate::State {
    /// Returns how many active sites support an appointment, and how many are needed: two thirds. A
    /// signature of a root that was replaced since no longer counts.
    #[must_use]
    pub fn support(&self, appointment: &Appointment) -> (u32, u32) {
        let sites: BTreeMap<&SiteName, &Site> =
            self.active_nodes().map(|(_, site)| (&site.value.name, &site.value)).collect();
        let wants = |site: &&&Site| {
            appointment.sites.get(&site.name).is_some_and(|key| is_anchor(site, key))
        };
        let have = sites.values().filter(wants).count();
        let count = |n: usize| u32::try_from(n).unwrap_or(u32::MAX);
        (count(have), count((2 * sites.len()).div_ceil(3)))
    }

    /// Returns true if two thirds of the sites support it.
    pub(crate) fn is_wanted(&self, appointment: &Appointment) -> bool {
        let (have, need) = self.support(appointment);
        have >= need
    }

    /// Returns true if an appointment may take effect at `now`.
    #[must_use]
    pub fn is_due_appointment(&self, appointment: &Appointment, now: Millis) -> bool {
        let gone = |key| self.is_excluded_key(&key_id(key));
        let over = appointment.effective.is_some_and(|at| at <= now);
        over && self.is_wanted(appointment) && !appointment.coordinators.keys.iter().any(gone)
    }
}

fn is_anchor(site: &Site, key: &KeyId) -> bool {
    let anchors = site.anchors.iter().filter_map(|anchor| CaCertificate::from_der(&anchor.0).ok());
    anchors.map(|anchor| key_id(&anchor.key)).any(|anchor| anchor == *key)
}
