//! The filter for all reads of users: which part of the state a key may see.
//!
//! Apply never depends on it, except for the words of a refusal.

mod audience;
mod changes;

use std::collections::BTreeSet;

use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{
    Access, KeyOwner, OrgRole, Organisation, SignIn, Standing, User, UserRole,
};
use verbund_model::view::{Kind, Resource};
use verbund_model::{KeyId, OrgName, Refusal, UserId, WorkloadName};

use self::audience::Audience;
pub(crate) use self::changes::ShareChanges;
use crate::listing::Among;
use crate::object::{Object, label};
use crate::render::Detail;
use crate::state::State;

/// The rights of a key to read, in one state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reader {
    Everything,
    Member(Member),
    /// Sees only what concerns every member.
    Nobody,
}

/// A user or a sign-in that sees a share of its organisation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    key: KeyId,
    organisation: OrgName,
    user: UserId,
    roles: BTreeSet<UserRole>,
    /// The workloads that a sign-in names. `None` for a user's own key.
    patterns: Option<BTreeSet<String>>,
}

/// How much of a resource a reader sees.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sight {
    Hidden,
    /// Without manifests, sealed values, and the names of other workloads and keys.
    Outline,
    Whole,
}

impl Reader {
    /// Returns true if it sees the users of an organisation.
    #[must_use]
    pub fn knows_users_of(&self, organisation: &OrgName) -> bool {
        match self {
            Self::Everything => true,
            Self::Member(member) => member.is_staff_of(organisation),
            Self::Nobody => false,
        }
    }

    /// Returns true if it sees the workload that this organisation has or would have under the name.
    #[must_use]
    pub fn runs(&self, organisation: &OrgName, workload: &WorkloadName) -> bool {
        match self {
            Self::Everything => true,
            Self::Member(member) => member.runs(organisation, workload),
            Self::Nobody => false,
        }
    }
}

impl Member {
    #[must_use]
    pub fn has_role(&self) -> bool {
        !self.roles.is_empty()
    }

    #[must_use]
    pub const fn is_sign_in(&self) -> bool {
        self.patterns.is_some()
    }

    /// Returns true if it is a user with a role in this organisation, and not a sign-in.
    fn is_staff_of(&self, organisation: &OrgName) -> bool {
        self.organisation == *organisation && self.has_role() && !self.is_sign_in()
    }

    /// Returns true if it sees what a role does in this organisation. A sign-in must have that role.
    fn acts_for(&self, organisation: &OrgName, role: UserRole) -> bool {
        self.is_staff_of(organisation)
            || (self.organisation == *organisation && self.roles.contains(&role))
    }

    fn runs(&self, organisation: &OrgName, workload: &WorkloadName) -> bool {
        self.acts_for(organisation, UserRole::Softwarebetreiber)
            && self.patterns.as_ref().is_none_or(|patterns| SignIn::matches(patterns, workload))
    }
}

/// Returns true if users with these roles see everything. The operators of a site have its disk
/// anyway. A suspension ends the right, because the keys may be stolen.
pub fn oversees(
    organisation: &Organisation,
    roles: &BTreeSet<UserRole>,
    has_site: impl FnOnce() -> bool,
) -> bool {
    let audits = roles.contains(&UserRole::Auditor) && !roles.contains(&UserRole::Portal);
    let operates = audits || roles.contains(&UserRole::Plattformbetreiber);
    let coordinates = organisation.roles.contains(&OrgRole::Koordinierungsstelle);

    matches!(organisation.standing, Standing::Active | Standing::Leaving)
        && ((audits && coordinates) || (operates && has_site()))
}

impl State {
    /// Returns the rights of a key. Does not check whether a sign-in has ended.
    #[must_use]
    pub fn reader(&self, key: &KeyId) -> Reader {
        if self.access() == Access::Open {
            return Reader::Everything;
        }

        let sign_in = self.sign_in(key).map(|held| &held.value);
        let registered = self.key(&self.lender_of(key)).filter(|held| !held.value.revoked);
        let (organisation, user) = match registered.map(|held| &held.value.owner) {
            Some(KeyOwner::Coordinator) => return Reader::Everything,
            Some(KeyOwner::User { organisation, user }) => (organisation.clone(), user.clone()),
            _ => return Reader::Nobody,
        };

        let has = |role: &UserRole| {
            sign_in.is_none_or(|sign_in| sign_in.roles.contains(role))
                && self.role_binding(&(organisation.clone(), user.clone(), *role)).is_some()
        };
        let roles = UserRole::ALL.into_iter().filter(has).collect();
        let has_site = || {
            let mut sites = self.sites().map(|held| &held.value);
            sites.any(|site| site.organisation == organisation && site.standing.is_member())
        };
        if self.organisation(&organisation).is_some_and(|it| oversees(&it.value, &roles, has_site))
        {
            return Reader::Everything;
        }

        let patterns = sign_in.map(|sign_in| sign_in.workloads.clone());
        Reader::Member(Member { key: *key, organisation, user, roles, patterns })
    }

    /// Renders a resource for a reader. Returns `None` if it is hidden. The resource may be from an
    /// earlier state.
    #[must_use]
    pub fn shown(&self, reader: &Reader, object: &Object, detail: Detail) -> Option<Resource> {
        match self.sight(reader, object) {
            Sight::Hidden => None,
            Sight::Outline => Some(audience::outline(object).render_with(Detail::WithoutManifests)),
            Sight::Whole => Some(object.render_with(detail)),
        }
    }

    /// Returns up to `limit` resources that a reader sees, starting after the one named `after`.
    #[must_use]
    pub fn list_for(
        &self,
        reader: &Reader,
        (kind, among, detail): (Kind, &Among, Detail),
        after: Option<&str>,
        limit: usize,
    ) -> Vec<Resource> {
        let is_seen = |object: &Object| self.sight(reader, object) != Sight::Hidden;
        let objects = self.objects_among(kind, (among, &is_seen), after, limit);
        objects.iter().filter_map(|object| self.shown(reader, object, detail)).collect()
    }

    /// Returns true if a reader sees at least the outline of a resource.
    #[must_use]
    pub fn sees(&self, reader: &Reader, kind: Kind, name: &str) -> bool {
        self.object(kind, name).is_some_and(|object| self.sight(reader, &object) != Sight::Hidden)
    }

    /// Returns true if a reader sees a workload as its owner or customer, also after its deletion.
    #[must_use]
    pub fn sees_workload(&self, reader: &Reader, name: &WorkloadName) -> bool {
        match reader {
            Reader::Everything => true,
            Reader::Member(member) => self.sight_of_workload(member, name) != Sight::Hidden,
            Reader::Nobody => false,
        }
    }

    /// Fails if a reader would not see this resource even if its own organisation had it. The answer
    /// must then not claim that the resource is missing. Does not depend on whether it exists.
    pub fn check_lookup(&self, reader: &Reader, kind: Kind, name: &str) -> Result<(), Refusal> {
        let Reader::Member(member) = reader else { return Ok(()) };
        if Audience::of(kind) == Audience::Everybody {
            return Ok(());
        }
        if !member.has_role() {
            return Err(self.not_for(reader, phrase::user_with_any_role(&member.organisation)));
        }

        let workload = name.parse().ok().filter(|_| kind == Kind::Workload);
        workload.map_or(Ok(()), |workload| self.check_lent_workload(&member.key, &workload))
    }

    /// Fails unless a reader sees the workload that an organisation has or would have under a name.
    pub fn check_runs(
        &self,
        reader: &Reader,
        organisation: &OrgName,
        workload: &WorkloadName,
    ) -> Result<(), Refusal> {
        if reader.runs(organisation, workload) {
            return Ok(());
        }
        if let Reader::Member(member) = reader {
            self.check_lent_workload(&member.key, workload)?;
        }
        let needed = phrase::user_with_role_in(UserRole::Softwarebetreiber, organisation);
        Err(self.not_for(reader, needed))
    }

    /// Fails unless a reader sees everything.
    pub fn check_sees_everything(&self, reader: &Reader) -> Result<(), Refusal> {
        if *reader == Reader::Everything {
            return Ok(());
        }
        Err(self.not_for(reader, phrase::reader_of_everything()))
    }

    fn not_for(&self, reader: &Reader, needed: Phrase) -> Refusal {
        let Reader::Member(Member { key, organisation, user, .. }) = reader else {
            return Refusal::NotAuthorised { author: phrase::this_key(), needed };
        };

        let lent = self.sign_in(key).map(|held| crate::sign_in::author(&held.value));
        let author = lent.unwrap_or_else(|| label::<User>(&(organisation.clone(), user.clone())));
        Refusal::NotAuthorised { author, needed }
    }

    /// Returns the words for a workload that another organisation has. They name that organisation
    /// only if everybody may know it.
    pub(crate) fn foreign_workload(&self, name: &WorkloadName, owner: &OrgName) -> Phrase {
        match self.access() {
            Access::Open => phrase::workload_of_another(name, owner),
            Access::NeedToKnow => phrase::name_of_another(name),
        }
    }
}
