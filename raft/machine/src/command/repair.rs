//! Carries out repairs. The log records a repair even if it has no effect, because later
//! exclusions follow it in the chain of directives.

use verbund_identity::certificate::is_issued_by;
use verbund_identity::directive::MAX_DIRECTIVE;
use verbund_identity::{
    CaCertificate, Directive, DirectiveError, SignatureVerifier, key_id, sha256,
};
use verbund_model::Algorithm;
use verbund_model::resource::{
    DataCopy, Der, Exception, Handover, Millis, NewRoot, NodeAbsence, Repair, SignIn,
    SignedDirective, Site,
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
    /// Returns a member with `new` as its only anchor. Returns `None` unless one of its roots has
    /// signed `new` and had expired at `issued`. Name and key must not belong to another site.
    #[must_use]
    pub fn with_new_root(
        &self,
        new: &NewRoot,
        issued: Millis,
        verifier: &dyn SignatureVerifier,
    ) -> Option<Site> {
        let site = &self.site(&new.site).filter(|site| site.value.standing.is_member())?.value;
        let (root, link) = (read(&new.certificate)?, read(&new.link)?);
        let (id, former) = (key_id(&root.key), || site.anchors.iter().filter_map(read));
        let has_expired = |one: &CaCertificate| one.not_after < (issued / 1000).cast_signed();

        let is_root = root.key.algorithm() == Algorithm::P384
            && root.path_len != Some(0)
            && !has_expired(&root)
            && is_issued_by(&new.certificate.0, &root, verifier);
        let is_linked = (&link.key, &link.subject) == (&root.key, &root.subject)
            && link.path_len != Some(0)
            && former().any(|old| {
                old.path_len != Some(0)
                    && has_expired(&old)
                    && is_issued_by(&new.link.0, &old, verifier)
            });
        // A valid anchor is only replaced through the log.
        let drops_valid = former().any(|old| old.key != root.key && !has_expired(&old));
        let is_foreign = |mark| self.tables.marks.get(mark).is_some_and(|of| of.0 != site.name);
        let marks = marks(&root);
        let is_taken =
            self.is_excluded_key(&id) || site.retired.contains(&id) || marks.iter().any(is_foreign);
        if !is_root || !is_linked || drops_valid || is_taken {
            return None;
        }

        let mut next =
            Site { anchors: vec![new.certificate.clone()], succession: None, ..site.clone() };
        next.retired.extend(former().map(|old| key_id(&old.key)).filter(|old| *old != id));
        Some(next)
    }
}

impl CommandContext<'_> {
    pub(super) fn repair(&mut self, repair: &Repair, issued: Millis) {
        // A leader must not keep the directive, and use it when the log has moved on.
        if repair.latest_time().is_some_and(|latest| self.now <= latest) {
            self.back_to = Some(issued);
        }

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
