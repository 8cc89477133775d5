//! Sign-ins: a portal's user lends some of its roles to a short-lived key.
//!
//! Such a key is not a [`RegisteredKey`] of the state, so it has no quota of keys and never gets the
//! key for orders. Code that accepts it must ask [`State::author_key`] and [`State::role_of`].

use std::borrow::Cow;

use verbund_model::catalogue::OrderStep;
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{
    KeyOwner, Millis, RegisteredKey, RoleBinding, SignIn, User, UserRole,
};
use verbund_model::view::Kind;
use verbund_model::{Command, KeyId, OrgName, Refusal, UserId, WorkloadName, WrittenResource};

use crate::authority::{Needed, Scope};
use crate::command::{form, is_about_vulnerability};
use crate::command_context::{CommandContext, conflict, invalid, within};
use crate::format::{LISTED_RELEASES, SHARES_OF_SIGN_INS};
use crate::limits::{
    KEPT_SIGN_IN, MAX_ORGANISATION_SIGN_INS, MAX_SIGN_IN, MAX_SIGN_IN_SOURCE,
    MAX_SIGN_IN_WORKLOADS, MAX_USER_SIGN_INS,
};
use crate::object::label;
use crate::state::State;
use crate::written::Written;

/// How many old sign-ins a new one deletes.
const SWEEP_LIMIT: usize = 8;

impl State {
    /// Returns a registered key, or that of a sign-in. The latter appears as a key of the portal's
    /// user, and as revoked if it does not count at `now`.
    #[must_use]
    pub fn author_key(&self, id: &KeyId, now: Millis) -> Option<Cow<'_, RegisteredKey>> {
        if let Some(registered) = self.key(id) {
            return Some(Cow::Borrowed(&registered.value));
        }

        let SignIn { key, by, organisation, user, until, .. } = &self.sign_in(id)?.value;
        let counts = now.max(self.time()) < *until
            && self.key(by).is_some_and(|by| !by.value.revoked)
            && self.is_portal(organisation, user)
            && self.check_organisation(organisation).is_ok();
        let owner = KeyOwner::User { organisation: organisation.clone(), user: user.clone() };
        Some(Cow::Owned(RegisteredKey { id: *id, key: key.clone(), owner, revoked: !counts }))
    }

    /// Returns the ids of the first registered key and of the first sign-in from `first` on.
    pub fn keys_from(&self, first: &KeyId) -> impl Iterator<Item = KeyId> + use<> {
        let key = self.tables.keys.range(first..).next().map(|(id, _)| *id);
        key.into_iter().chain(self.tables.sign_ins.range(first..).next().map(|(id, _)| *id))
    }

    /// Returns the key whose exclusion also ends this one: for a sign-in the portal's, otherwise the
    /// key itself.
    #[must_use]
    pub fn lender_of(&self, key: &KeyId) -> KeyId {
        self.sign_in(key).map_or(*key, |held| held.value.by)
    }

    /// Returns a role of a user if this key can use it. A portal can only lend its other roles, and
    /// a sign-in has only the lent ones.
    #[must_use]
    pub fn role_of(
        &self,
        key: &KeyId,
        (organisation, user): (&OrgName, &UserId),
        role: UserRole,
    ) -> Option<&RoleBinding> {
        let is_usable = match self.sign_in(key) {
            Some(held) => held.value.roles.contains(&role),
            None => role == UserRole::Portal || !self.is_portal(organisation, user),
        };
        let binding = self.role_binding(&(organisation.clone(), user.clone(), role));
        binding.filter(|_| is_usable).map(|held| &held.value)
    }

    pub(crate) fn is_portal(&self, organisation: &OrgName, user: &UserId) -> bool {
        self.role_binding(&(organisation.clone(), user.clone(), UserRole::Portal)).is_some()
    }

    /// Fails if a user would be a portal, and also manage users or sites, after getting a role.
    pub(crate) fn check_apart_from_portal(
        &self,
        organisation: &OrgName,
        user: &UserId,
        role: UserRole,
    ) -> Result<(), Refusal> {
        let has = |one: UserRole| {
            one == role || self.role_binding(&(organisation.clone(), user.clone(), one)).is_some()
        };
        if has(UserRole::Portal)
            && (has(UserRole::Administrator) || has(UserRole::Plattformbetreiber))
        {
            return Err(invalid("role", phrase::portal_has_no_power()));
        }
        Ok(())
    }

    /// Fails if a portal has other roles. Without the role `portal`, its key could use them itself.
    pub(crate) fn check_lends_nothing(
        &self,
        organisation: &OrgName,
        user: &UserId,
    ) -> Result<(), Refusal> {
        let is_lent = |role: &UserRole| {
            *role != UserRole::Portal
                && self.role_binding(&(organisation.clone(), user.clone(), *role)).is_some()
        };
        let lent = UserRole::ALL.into_iter().find(is_lent);
        lent.map_or(Ok(()), |role| Err(conflict(phrase::portal_keeps_role(role))))
    }

    /// Fails if a new sign-in would leave too little of a limit to others. One person or branch gets
    /// a quarter. All sign-ins for the same workloads get half, because branches are easy to create.
    fn check_share(&self, new: &SignIn, counted: &[&KeyId], limit: u64) -> Result<(), Refusal> {
        if self.format() < SHARES_OF_SIGN_INS {
            return Ok(());
        }

        let others = counted.iter().filter_map(|id| self.sign_in(id)).map(|held| &held.value);
        let (mut of_subject, mut for_workloads) = (1, 1);
        for other in others.filter(|other| other.user == new.user) {
            of_subject += u64::from(other.subject == new.subject);
            for_workloads +=
                u64::from(!new.workloads.is_empty() && other.workloads == new.workloads);
        }

        within(phrase::sign_ins_of_subject, of_subject, limit / 4)?;
        within(phrase::sign_ins_for_workloads, for_workloads, limit / 2)
    }

    /// Fails if the key is that of a sign-in which does not name the workload.
    pub fn check_lent_workload(&self, key: &KeyId, workload: &WorkloadName) -> Result<(), Refusal> {
        let Some(sign_in) = self.sign_in(key).map(|held| &held.value) else { return Ok(()) };
        if SignIn::matches(&sign_in.workloads, workload) {
            return Ok(());
        }

        let allowed = Vec::from_iter(sign_in.workloads.iter().map(String::as_str)).join(", ");
        let needed = phrase::sign_in_for_workload(workload, allowed);
        Err(Refusal::NotAuthorised { author: author(sign_in), needed })
    }

    /// Fails if the key is that of a sign-in.
    pub(crate) fn check_personal(&self, key: &KeyId) -> Result<(), Refusal> {
        self.sign_in(key).map_or(Ok(()), |held| {
            let needed = phrase::own_key_not_lent();
            Err(Refusal::NotAuthorised { author: author(&held.value), needed })
        })
    }

    /// Fails unless a command is on the closed list of a sign-in or a portal, if the author is one.
    /// Roles are checked afterwards.
    pub(crate) fn check_lending(
        &self,
        command: &Command,
        key: &KeyId,
        owner: &KeyOwner,
    ) -> Result<(), Refusal> {
        use Command as C;
        let KeyOwner::User { organisation, user } = owner else { return Ok(()) };
        if !self.is_portal(organisation, user) {
            return Ok(());
        }

        if self.sign_in(key).is_none() {
            return match command {
                C::OpenSession {}
                | C::Apply {
                    resource: WrittenResource::SignIn(_) | WrittenResource::SealingKey(_),
                }
                | C::Delete { kind: Kind::SignIn | Kind::SealingKey, .. } => Ok(()),
                _ => Err(Refusal::NotAuthorised {
                    author: label::<User>(&(organisation.clone(), user.clone())),
                    needed: phrase::own_key_not_portal(),
                }),
            };
        }

        match command {
            C::Order { step: OrderStep::ReleaseData {}, .. } => self.check_personal(key),
            C::OpenSession {} | C::Order { .. } | C::OpenIncident { customer: Some(_), .. } => {
                Ok(())
            }
            C::OpenIncident { workload, .. } => self.check_lent_incident(key, workload),
            C::CloseIncident { name }
                if is_about_vulnerability(name) && self.format() >= LISTED_RELEASES =>
            {
                self.check_personal(key)
            }
            C::CloseIncident { name } => self
                .incident(name)
                .map_or(Ok(()), |held| self.check_lent_incident(key, &held.value.workload)),
            C::ApplyWorkload { name: workload, emergency: None, .. }
            | C::DeleteWorkload { name: workload }
            | C::ApplySecret { workload, .. }
            | C::DeleteSecret { workload, .. } => self.check_lent_workload(key, workload),
            C::ConfirmReplacement(secret) => self.check_lent_workload(key, &secret.workload),
            C::UploadBundle(part) => self.check_lent_workload(key, &part.workload),
            _ => self.check_personal(key),
        }
    }

    /// A provider handles the incidents of all its orders, and an operator those of its workloads.
    fn check_lent_incident(&self, key: &KeyId, workload: &WorkloadName) -> Result<(), Refusal> {
        let provides = self.sign_in(key).zip(self.order(workload)).is_some_and(|(held, order)| {
            let SignIn { organisation, user, .. } = &held.value;
            order.value.provider == *organisation
                && self.role_of(key, (organisation, user), UserRole::CloudServiceAnbieter).is_some()
        });
        if provides { Ok(()) } else { self.check_lent_workload(key, workload) }
    }
}

/// Names a sign-in in refusals.
pub(crate) fn author(sign_in: &SignIn) -> Phrase {
    let portal = label::<User>(&(sign_in.organisation.clone(), sign_in.user.clone()));
    phrase::portal_for(portal, &sign_in.subject)
}

impl Written for SignIn {
    /// Each organisation has its own limit, so that none can lock the others out.
    const MAX_COUNT: u64 = u64::MAX;

    fn writer<'a>(&'a self, _: &'a State) -> Needed<'a> {
        Needed::Role(UserRole::Portal, Scope::Organisation(&self.organisation))
    }

    fn check(&self, before: Option<&Self>, context: &CommandContext<'_>) -> Result<(), Refusal> {
        if before.is_some() {
            return Err(conflict(phrase::sign_in_is_fixed()));
        }

        let (state, now) = (&*context.state, context.now);
        let user = (self.organisation.clone(), self.user.clone());
        let id = context.fresh_author("key", &self.key)?;
        if (id, context.author.key) != (self.name, self.by)
            || state.user_of(&self.by).as_ref() != Some(&user)
        {
            return Err(invalid("by", phrase::sign_in_of_author()));
        }
        if self.until <= now || self.until > now + MAX_SIGN_IN {
            return Err(invalid(
                "until",
                phrase::sign_in_too_long(Phrase::Time(now + MAX_SIGN_IN)),
            ));
        }

        for role in &self.roles {
            if !Self::ROLES.contains(role) {
                return Err(invalid("roles", phrase::role_not_lent(role)));
            }
            let binding = state.role_binding(&(user.0.clone(), user.1.clone(), *role));
            if binding.is_none_or(|held| !held.value.sites.is_empty()) {
                return Err(invalid("roles", phrase::user_lacks_role(label::<User>(&user), role)));
            }
        }
        check_form(self)?;

        let ends = state.index.sign_ins_of_user.of(&user);
        let live: Vec<_> = ends.range((now + 1, KeyId::default())..).map(|(_, id)| id).collect();
        within(phrase::sign_ins_of_user, live.len() as u64 + 1, MAX_USER_SIGN_INS)?;

        // The oldest ones of this organisation are deleted afterwards.
        let all = state.index.sign_ins.of(&self.organisation);
        let kept = all.range((now.saturating_sub(KEPT_SIGN_IN), KeyId::default())..);
        let kept: Vec<_> = kept.map(|(_, id)| id).collect();
        within(phrase::sign_ins_of_organisation, kept.len() as u64 + 1, MAX_ORGANISATION_SIGN_INS)?;

        state.check_share(self, &live, MAX_USER_SIGN_INS)?;
        state.check_share(self, &kept, MAX_ORGANISATION_SIGN_INS)
    }

    fn deleter<'a>(&'a self, _: &'a State) -> Needed<'a> {
        let roles = [UserRole::Portal, UserRole::Administrator];
        Needed::EitherRole(roles, Scope::Organisation(&self.organisation))
    }

    /// One portal cannot end the sign-ins of another.
    fn check_deletion(&self, context: &CommandContext<'_>) -> Result<(), Refusal> {
        match context.state.user_of(&context.author.key) {
            Some(user) if user.1 != self.user && context.state.is_portal(&user.0, &user.1) => {
                let needed = phrase::user_with_role_in(UserRole::Administrator, &user.0);
                Err(Refusal::NotAuthorised { author: label::<User>(&user), needed })
            }
            _ => Ok(()),
        }
    }

    /// The key stays known for a while. An entry with an unknown key raises an alarm against the
    /// leader, and an honest one may have accepted it just before.
    fn ended(&self, now: Millis) -> Option<Self> {
        Some(Self { until: self.until.min(now), ..self.clone() })
    }

    fn follow(_: Option<&Self>, after: Option<&Self>, context: &mut CommandContext<'_>) {
        let Some(after) = after else { return };

        let (all, now) = (context.state.index.sign_ins.of(&after.organisation), context.now);
        let old = all.iter().take_while(|(until, _)| until.saturating_add(KEPT_SIGN_IN) < now);
        old.take(SWEEP_LIMIT).for_each(|(_, key)| context.delete::<Self>(key));
    }
}

fn check_form(sign_in: &SignIn) -> Result<(), Refusal> {
    let SignIn { source, workloads, .. } = sign_in;
    if !source.is_empty() {
        form::line("source", source)?;
    }
    within(|| phrase::number_of("source"), source.chars().count() as u64, MAX_SIGN_IN_SOURCE)?;

    within(|| phrase::number_of("workloads"), workloads.len() as u64, MAX_SIGN_IN_WORKLOADS)?;
    let odd = workloads.iter().find(|pattern| !SignIn::is_pattern(pattern));
    odd.map_or(Ok(()), |odd| Err(form::wrong("workloads", odd, phrase::workload_pattern())))
}
