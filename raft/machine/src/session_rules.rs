//! The rules of sessions: each statement is applied once, and its author can ask for the outcome
//! again.

use verbund_model::phrase::{self};
use verbund_model::resource::{Invitation, InvitationUse, KeyOwner, Millis};
use verbund_model::{Accepted, Command, Outcome, Refusal};

use crate::command_context::{CommandContext, Decision, invalid, outcome};
use crate::format::RELEASES;
use crate::limits::{MAX_KEPT_SESSIONS, MAX_SESSIONS, MAX_VALIDITY, SESSION_LENGTH, WINDOW};
use crate::session::{Answer, InvitationAnswer, LastSession, Session};

/// How many answers of ended sessions one entry deletes: more than it can add, but few enough to
/// stay fast.
const SWEEP_LIMIT: usize = 64;

impl CommandContext<'_> {
    /// Returns the stored answer if the statement was sent before. Otherwise applies it, and stores
    /// the answer in the author's session.
    pub(crate) fn answer(&mut self) -> Outcome {
        self.sweep();
        let not_after = self.author.statement.not_after;
        if not_after < self.now {
            return Outcome::Refused(Refusal::Expired { not_after, now: self.now });
        }
        match (&self.author.owner, &self.author.statement.command) {
            (KeyOwner::Invitation, _) => self.answer_invitation(),
            (_, Command::OpenSession {}) => self.answer_opening(),
            _ => self.answer_in_session(),
        }
    }

    fn check_validity(&self) -> Result<(), Refusal> {
        let not_after = self.author.statement.not_after;
        if not_after <= self.now.saturating_add(MAX_VALIDITY) {
            return Ok(());
        }
        Err(Refusal::ValidTooLong { not_after, now: self.now, limit: MAX_VALIDITY })
    }

    /// An invitation has no session. Its request is recognised by its bytes, and only an accepted
    /// one is stored.
    fn answer_invitation(&mut self) -> Outcome {
        let (key, payload) = (self.author.key, self.author.payload);
        let used = self.state.find::<Invitation>(&key).map(|invitation| invitation.value.used);
        if let Some(InvitationUse::Used { request }) = used {
            let first =
                self.state.tables.invitation_answers.get(&key).filter(|_| request == payload);
            let spent = || Refusal::InvitationSpent { reason: phrase::used_for(request.short()) };
            return first.map_or_else(|| Outcome::Refused(spent()), |first| first.outcome.clone());
        }
        let outcome = outcome(self.decide_invitation());
        if matches!(outcome, Outcome::Accepted(_)) {
            self.state
                .tables
                .invitation_answers
                .put(key, InvitationAnswer { outcome: outcome.clone() });
        }
        outcome
    }

    fn decide_invitation(&mut self) -> Decision {
        self.check_validity()?;
        let statement = &self.author.statement;
        if statement.session != 0 {
            return Err(Refusal::NoSession { session: statement.session });
        }
        if statement.sequence != 0 {
            return Err(invalid("sequence", phrase::one_request()));
        }
        self.decide()
    }

    fn answer_opening(&mut self) -> Outcome {
        let place = (self.author.key, self.author.statement.session);
        if let Some(session) = self.state.tables.sessions.get(&place)
            && session.opening == self.author.payload
        {
            return Outcome::Accepted(Accepted::SessionOpened { until: session.until });
        }
        outcome(self.check_validity().and_then(|()| self.decide()))
    }

    /// Applies the command `OpenSession`.
    pub(crate) fn open_session(&mut self) -> Decision {
        let (key, number) = (self.author.key, self.author.statement.session);
        if self.author.statement.sequence != 0 {
            return Err(invalid("sequence", phrase::opened_with_zero()));
        }
        let last = self.state.tables.last_sessions.get(&key).map_or(0, |last| last.number);
        if number <= last {
            return Err(Refusal::SessionNotNew { session: number, last });
        }
        self.make_room_for_session()?;

        let until = self.now.saturating_add(SESSION_LENGTH);
        let session = Session { id: self.index, opening: self.author.payload, until, highest: 0 };
        self.state.index.session_ends.insert((until, session.id), (key, number));
        self.state.tables.sessions.put((key, number), session);
        self.state.tables.last_sessions.put(key, LastSession { number, until });
        Ok(Accepted::SessionOpened { until })
    }

    /// Ends the author's oldest session if there are too many. Its answers stay until its last
    /// statement has expired, so nothing is applied twice.
    fn make_room_for_session(&mut self) -> Result<(), Refusal> {
        let (key, now) = (self.author.key, self.now);
        let of_key = || self.state.tables.sessions.range((key, 0)..=(key, u64::MAX));

        let open: Vec<_> = of_key().filter(|(_, session)| now < session.until).collect();
        let oldest = open.iter().min_by_key(|(_, session)| session.until);
        let Some((place, oldest)) = oldest.filter(|_| open.len() >= MAX_SESSIONS as usize) else {
            return Ok(());
        };
        if self.state.format() < RELEASES {
            return Err(Refusal::TooManySessions { limit: MAX_SESSIONS, first_end: oldest.until });
        }

        let ends = of_key().map(|(_, session)| forgotten_at(session));
        let kept: Vec<Millis> = ends.filter(|end| now <= *end).collect();
        if let Some(first) = kept.iter().min().filter(|_| kept.len() >= MAX_KEPT_SESSIONS as usize)
        {
            return Err(Refusal::TooManySessions { limit: MAX_KEPT_SESSIONS, first_end: *first });
        }

        let (place, oldest) = (**place, Session::clone(oldest));
        self.state.index.session_ends.remove(&(oldest.until, oldest.id));
        self.state.index.session_ends.insert((now, oldest.id), place);
        self.state.tables.sessions.put(place, Session { until: now, ..oldest });
        Ok(())
    }

    fn answer_in_session(&mut self) -> Outcome {
        let (number, sequence) = (self.author.statement.session, self.author.statement.sequence);
        let found = self.state.tables.sessions.get(&(self.author.key, number));
        let Some(session) = found.filter(|session| self.now <= forgotten_at(session)).cloned()
        else {
            return Outcome::Refused(Refusal::NoSession { session: number });
        };

        let oldest = oldest(session.highest);
        if sequence < oldest {
            return Outcome::Refused(Refusal::SequenceTooOld { sequence, oldest });
        }
        if sequence == 0 {
            return Outcome::Refused(Refusal::SequenceReused { sequence }); // it was used to open the session
        }

        if let Some(first) = self.state.tables.answers.get(&(session.id, sequence)) {
            let same = first.payload == self.author.payload;
            let reused = Outcome::Refused(Refusal::SequenceReused { sequence });
            return if same { first.outcome.clone().into() } else { reused };
        }

        if self.now >= session.until {
            return Outcome::Refused(Refusal::NoSession { session: number });
        }

        // A refusal is stored, too: what was refused as valid for too long must not be applied when
        // it is sent again later.
        let outcome = outcome(self.check_validity().and_then(|()| self.decide()));
        self.remember(session, &outcome);
        outcome
    }

    fn remember(&mut self, mut session: Session, outcome: &Outcome) {
        let sequence = self.author.statement.sequence;
        let answer =
            Answer { payload: self.author.payload, outcome: self.state.to_keep(outcome).into() };
        self.state.tables.answers.put((session.id, sequence), answer);
        if sequence <= session.highest {
            return;
        }
        let (before, after) = (oldest(session.highest), oldest(sequence));
        session.highest = sequence;
        if before < after {
            self.forget(session.id, after - 1, usize::MAX);
        }
        self.state.tables.sessions.put((self.author.key, self.author.statement.session), session);
    }

    /// Deletes up to `limit` answers of a session, up to the sequence number `last`. Returns true
    /// if there were fewer.
    fn forget(&mut self, session: u64, last: u64, limit: usize) -> bool {
        let range = self.state.tables.answers.range((session, 0)..=(session, last));
        let places: Vec<(u64, u64)> = range.take(limit).map(|(place, _)| *place).collect();
        for place in &places {
            self.state.tables.answers.take(place);
        }
        places.len() < limit
    }

    /// Deletes the session that ended first, a few answers at a time, once none of its statements
    /// can be repeated.
    fn sweep(&mut self) {
        let Some(((until, id), place)) = self.state.index.session_ends.get_min().copied() else {
            return;
        };
        if self.now <= until.saturating_add(MAX_VALIDITY) {
            return;
        }
        if self.forget(id, u64::MAX, SWEEP_LIMIT) {
            self.state.tables.sessions.take(&place);
            self.state.index.session_ends.remove(&(until, id));

            // Registered keys are kept permanently, and so is the number of their last session.
            let (key, number) = place;
            let last = self.state.tables.last_sessions.get(&key).map(|last| last.number);
            if self.state.key(&key).is_none() && last == Some(number) {
                self.state.tables.last_sessions.take(&key);
            }
        }
    }
}

/// Returns when a session's last envelope expires. Until then its answers can be requested again.
const fn forgotten_at(session: &Session) -> Millis {
    session.until.saturating_add(MAX_VALIDITY)
}

/// Returns the lowest sequence number in the window that ends at `highest`.
const fn oldest(highest: u64) -> u64 {
    highest.saturating_sub(WINDOW - 1)
}
