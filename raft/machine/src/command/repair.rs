//! Carries out repairs. The log records a repair even if it has no effect, because later
//! exclusions follow it in the chain of directives.

use verbund_identity::certificate::is_issued_by;
use verbund_identity::directive::MAX_DIRECTIVE;
use verbund_identity::{
    CaCertificate, Directive, DirectiveError, SignatureVerifier, authority_binding, key_id, sha256,
};
use verbund_model::Algorithm;
use verbund_model::resource::{
    AuthorityPhase, DataCopy, Der, Exception, Handover, Millis, NewRoot, NodeAbsence, Repair,
    SignIn, SignedDirective, Site, Voucher,
};

use crate::command_context::CommandContext;
use crate::coordinators::Proof;
use crate::session::{LastSession, Session};
use crate::state::State;
use crate::tables::{GapEnd, Mark, Marked};

/// Fails for a repair exactly as a build does that cannot read one.
pub(super) fn refuse_repair(signed: &SignedDirective) -> Result<(), DirectiveError> {
    let payload = &signed.payload.0;
    let is_repair = payload.len() <= MAX_DIRECTIVE
        && serde_json::from_slice::<Directive>(payload)
            .is_ok_and(|directive| directive.order.repair().is_some());

    if is_repair { Err(DirectiveError::Form { reason: String::new() }) } else { Ok(()) }
}

fn read(certificate: &Der) -> Option<CaCertificate> {
    CaCertificate::from_der(&certificate.0).ok()
}

fn marks(root: &CaCertificate) -> [Mark; 2] {
    [Mark::Key(key_id(&root.key)), Mark::Subject(sha256(&root.subject))]
}

impl State {
    /// Returns true if `new` may replace a site's `anchors`. They must have expired at `issued`, and
    /// one of them must have signed it. Name and key must not belong to another site.
    ///
    /// The anchors may come from a roster, and belong to a site that this state does not know yet.
    #[must_use]
    pub fn accepts_new_root<'a>(
        &self,
        new: &NewRoot,
        anchors: impl IntoIterator<Item = &'a Vec<u8>>,
        issued: Millis,
        verifier: &dyn SignatureVerifier,
    ) -> bool {
        let Some(root) = read(&new.certificate) else { return false };
        let (id, site) = (key_id(&root.key), self.site(&new.site).map(|site| &site.value));
        let has_expired = |one: &CaCertificate| one.not_after < (issued / 1000).cast_signed();
        let phase = |one: &CaCertificate| {
            let mut cas = site.iter().flat_map(|site| &site.authorities);
            cas.find(|ca| ca.key == one.key).map(|ca| ca.phase)
        };
        // A prepared CA may have become the issuing one after this state.
        let may_sign =
            |one: &CaCertificate| matches!(phase(one), None | Some(AuthorityPhase::Prepared));

        let is_fit = root.key.algorithm() == Algorithm::P384
            && !has_expired(&root)
            && phase(&root) != Some(AuthorityPhase::Tainted);
        let is_foreign =
            |mark: &Mark| self.tables.marks.get(mark).is_some_and(|of| of.0 != new.site);
        let is_barred = self.is_excluded_key(&id)
            || site.is_some_and(|site| !site.standing.is_member() || site.retired.contains(&id))
            || marks(&root).iter().any(is_foreign);

        let former = anchors.into_iter().filter_map(|der| CaCertificate::from_der(der).ok());
        let (expired, valid): (Vec<_>, Vec<_>) = former.partition(has_expired);
        // A valid anchor is only replaced through the log.
        let drops_valid = valid.iter().any(|old| old.key != root.key);

        is_fit
            && !is_barred
            && !drops_valid
            && expired.iter().any(|old| may_sign(old) && self.has_signed(old, new, &root, verifier))
    }

    /// Returns true if both `old` and its successor `root` have signed `new`. A root is followed by a
    /// root, and a CA below an authority's PKI by such a CA.
    fn has_signed(
        &self,
        old: &CaCertificate,
        new: &NewRoot,
        root: &CaCertificate,
        verifier: &dyn SignatureVerifier,
    ) -> bool {
        match &new.voucher {
            Voucher::Root { link } => read(link).is_some_and(|linked| {
                [old, root, &linked].iter().all(|one| one.path_len != Some(0))
                    && (&linked.key, &linked.subject) == (&root.key, &root.subject)
                    && is_issued_by(&new.certificate.0, root, verifier)
                    && is_issued_by(&link.0, old, verifier)
            }),
            Voucher::Authority { endorsement, proof } => {
                let binding =
                    authority_binding(&self.federation().value.id, &new.site, &new.certificate);
                [(old, endorsement), (root, proof)].iter().all(|(ca, signature)| {
                    ca.path_len == Some(0) && verifier.verify(&ca.key, &binding, &signature.0)
                })
            }
        }
    }

    /// Returns a member with `new` as its only anchor, if [`Self::accepts_new_root`] allows that.
    #[must_use]
    pub fn with_new_root(
        &self,
        new: &NewRoot,
        issued: Millis,
        verifier: &dyn SignatureVerifier,
    ) -> Option<Site> {
        let (site, root) = (&self.site(&new.site)?.value, read(&new.certificate)?);
        if !self.accepts_new_root(new, site.anchors.iter().map(|der| &der.0), issued, verifier) {
            return None;
        }

        let mut next =
            Site { anchors: vec![new.certificate.clone()], succession: None, ..site.clone() };
        let former = site.anchors.iter().filter_map(read).filter(|old| old.key != root.key);
        next.retired.extend(former.map(|old| key_id(&old.key)));

        if matches!(new.voucher, Voucher::Authority { .. }) {
            next.issuing_key = root.key;
            next.authorities.clear();
        }
        Some(next)
    }
}

impl CommandContext<'_> {
    pub(super) fn repair(&mut self, repair: &Repair, issued: Millis) {
        // A leader must not keep the directive, and use it when the log has moved on.
        if repair.latest_time().is_some_and(|latest| self.now <= latest) {
            self.back_to = Some(issued);
        }

        // A postdated directive must not make an anchor count as expired.
        let issued = issued.min(self.now);
        for new in repair.roots() {
            let Some(site) = self.state.with_new_root(new, issued, self.verifier) else { continue };
            for mark in read(&new.certificate).iter().flat_map(marks) {
                self.state.tables.marks.put(mark, Marked(site.name.clone()));
            }
            self.put(site);
        }
    }

    /// Returns the log's time after this entry. If a directive orders it, that is the leader's
    /// `stamp`, even if the log was further. Call it after the author's session was updated.
    pub(crate) fn settle_time(&mut self, stamp: Millis) -> Millis {
        let wanted = self.back_to.map(|earliest| stamp.max(earliest));
        if let Some(time) = wanted.filter(|time| *time < self.now) {
            self.now = time;
            self.end_sessions();
            self.end_permissions();
            self.end_waits();
        }
        self.now
    }

    /// Ends all sessions. Otherwise an envelope that was refused as expired, or whose answer was
    /// deleted, would be applied if somebody sent it again.
    fn end_sessions(&mut self) {
        let (before, until) = (self.state.clone(), self.now);

        for (place, session) in before.tables.sessions.iter().filter(|(_, one)| one.until > until) {
            self.state.index.session_ends.remove(&(session.until, session.id));
            self.state.index.session_ends.insert((until, session.id), *place);
            self.state.tables.sessions.put(*place, Session { until, ..session.clone() });
        }
        for (key, last) in before.tables.last_sessions.iter().filter(|(_, one)| one.until > until) {
            self.state.tables.last_sessions.put(*key, LastSession { until, ..*last });
        }
    }

    /// Keeps sign-ins, exceptions that somebody has ended, and coordinators' keys from gaining
    /// time.
    fn end_permissions(&mut self) {
        let (before, until) = (self.state.clone(), self.now);

        for held in before.sign_ins().filter(|held| held.value.until > until) {
            self.put(SignIn { until, ..held.value.clone() });
        }
        for held in before.exceptions() {
            if until < held.value.until && held.value.until <= held.changed {
                self.put(Exception { until, ..held.value.clone() });
            }
        }
        for life in before.coordinators().filter(|life| life.proven > until) {
            self.state.tables.proofs.put(life.key, Proof(until));
        }
    }

    /// Ends absences, handovers and gaps, which would otherwise last until the wrong date.
    fn end_waits(&mut self) {
        let (before, now) = (self.state.clone(), self.now);

        before.absences().for_each(|held| self.delete::<NodeAbsence>(&held.value.node));
        for (site, _) in before.tables.away_periods.iter() {
            self.state.tables.away_periods.take(site);
        }

        for held in before.data_copies() {
            if let Some(handover) = held.value.handover.filter(|handover| handover.began > now) {
                let ends = now.saturating_add(handover.ends.saturating_sub(handover.began));
                let handover = Some(Handover { ends, ..handover });
                self.put(DataCopy { handover, ..held.value.clone() });
            }
        }

        for (start, _) in before.tables.gaps.iter().filter(|(_, end)| end.0 > now) {
            self.state.tables.gaps.take(start);
            if *start < now {
                self.state.tables.gaps.put(*start, GapEnd(now));
            }
        }
    }
}
