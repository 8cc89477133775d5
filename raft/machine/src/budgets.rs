//! Budgets, so that no organisation uses up the memory or the disks of all. Apply checks stored bytes
//! and names. Each node counts envelopes itself, because a refused entry takes space, too.

use imbl::OrdMap;
use verbund_model::catalogue::OrderStep;
use verbund_model::phrase;
use verbund_model::resource::{Access, Budget, KeyOwner, Millis};
use verbund_model::{
    ClusterName, Command, KeyId, OrgName, Refusal, UserId, WorkloadName, WrittenResource,
};

use crate::command_context::conflict;
use crate::object::Object;
use crate::state::State;

/// Bytes that uploads may use beyond the budget, because a bundle arrives before it replaces another.
const UPLOAD_ROOM: u64 = 8 << 20;

/// The account that an envelope is charged to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Payer {
    /// A user, or an invited site without a `user`.
    Member {
        organisation: OrgName,
        /// The organisation without a parent that it is or belongs to.
        top: OrgName,
        user: Option<UserId>,
    },
    /// The agent of a cluster. It has an account of its own, so that no user can silence it.
    Agent { cluster: ClusterName, top: OrgName },
}

impl Payer {
    /// Returns the organisation whose budget counts.
    #[must_use]
    pub const fn top(&self) -> &OrgName {
        let (Self::Member { top, .. } | Self::Agent { top, .. }) = self;
        top
    }
}

/// What each organisation without a parent uses, together with its sub-organisations.
#[derive(Clone, Debug, Default)]
pub(crate) struct Usages {
    parents: OrdMap<OrgName, OrgName>,
    used: OrdMap<OrgName, Usage>,
}

/// The used part of a [`Budget`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Usage {
    pub stored_bytes: u64,
    pub workloads: u64,
}

impl Usages {
    /// Notes the parent of an organisation. A restore does this first, for all of them.
    pub(crate) fn note_parent(&mut self, organisation: &OrgName, parent: Option<&OrgName>) {
        self.parents.extend(parent.map(|parent| (organisation.clone(), parent.clone())));
    }

    /// Adds a resource if `present`, otherwise removes it.
    pub(crate) fn enter(&mut self, object: &Object, present: bool) {
        match object {
            Object::Organisation(held) => {
                self.note_parent(&held.value.name, held.value.parent.as_ref());
            }
            Object::Workload(held) => self.count_name(&held.value.organisation, present),
            _ => {}
        }

        if let Some(organisation) = charged(object) {
            self.count_bytes(organisation, object.stored_size(), present);
        }
    }

    /// Counts stored bytes if `present`, otherwise takes them back.
    pub(crate) fn count_bytes(&mut self, organisation: &OrgName, bytes: usize, present: bool) {
        add(&mut self.of(organisation).stored_bytes, bytes as u64, present);
    }

    /// Counts the name of a workload if `present`, otherwise takes it back.
    pub(crate) fn count_name(&mut self, organisation: &OrgName, present: bool) {
        add(&mut self.of(organisation).workloads, 1, present);
    }

    fn of(&mut self, organisation: &OrgName) -> &mut Usage {
        let top = self.top(organisation).clone();
        self.used.entry(top).or_default()
    }

    fn top<'a>(&'a self, organisation: &'a OrgName) -> &'a OrgName {
        self.parents.get(organisation).map_or(organisation, |parent| self.top(parent))
    }
}

const fn add(total: &mut u64, amount: u64, present: bool) {
    *total = if present { total.saturating_add(amount) } else { total.saturating_sub(amount) };
}

/// Returns the organisation whose budget a resource uses. Other kinds have a limit for each of these
/// resources or for each site, or only coordinators write them.
fn charged(object: &Object) -> Option<&OrgName> {
    Some(match object {
        Object::Organisation(held) => &held.value.name,
        Object::User(held) => &held.value.organisation,
        Object::RoleBinding(held) => &held.value.organisation,
        Object::Key(held) => match &held.value.owner {
            KeyOwner::User { organisation, .. } => organisation,
            _ => return None,
        },
        Object::OrganisationKey(held) => &held.value.organisation,
        Object::Workload(held) => &held.value.organisation,
        Object::Secret(held) => &held.value.organisation,
        Object::CatalogueEntry(held) => &held.value.organisation,
        Object::CatalogueVersion(held) => &held.value.organisation,
        Object::Order(held) => &held.value.customer,
        Object::OrderEvent(held) => &held.value.organisation,
        _ => return None,
    })
}

/// Returns true for the commands that stop, move, delete or revoke, and those that they may need
/// first. A low disk and a used budget still let them pass.
#[must_use]
pub const fn is_urgent(command: &Command) -> bool {
    use {Command as C, OrderStep as S};
    matches!(
        command,
        C::OpenSession {}
            | C::Failover { .. }
            | C::Relocate { .. }
            | C::RelocateWithKeptFiles { .. }
            | C::Failback { .. }
            | C::ChooseStandby { .. }
            | C::GiveConsent { .. }
            | C::ResealSecret { .. }
            | C::LiftLicenceVeto { .. }
            | C::ConfirmFence { .. }
            | C::CordonCluster { .. }
            | C::SetLicenceVeto { .. }
            | C::Apply { resource: WrittenResource::Hosting(_) }
            | C::WithdrawConsent { .. }
            | C::TakeWorkload { .. }
            | C::DeleteWorkload { .. }
            | C::DeleteSecret { .. }
            | C::ConfirmReplacement(_)
            | C::DiscardFiles { .. }
            | C::DeleteData(_)
            | C::DeleteCatalogueEntry { .. }
            | C::DeleteEvidence { .. }
            | C::DeleteFinding { .. }
            | C::Delete { .. }
            | C::Order { step: S::End {} | S::Terminate { .. } | S::ReleaseData {}, .. }
            | C::DeleteUser { .. }
            | C::AddUserKey { .. }
            | C::RevokeUserKey { .. }
            | C::UnbindRole { .. }
            | C::RotateAuthority { .. }
            | C::ApplyCluster { .. }
            | C::RemoveCluster { .. }
            | C::AddNode { .. }
            | C::RemoveNode { .. }
            | C::UpdateNode { .. }
            | C::DeclareLost { .. }
            | C::AppointCoordinators { .. }
    )
}

impl State {
    /// Returns the account of a key's envelopes. Nodes and coordinators have none.
    #[must_use]
    pub fn payer(&self, key: &KeyId, now: Millis) -> Option<Payer> {
        let (organisation, user) = match self.author_key(key, now)?.into_owned().owner {
            KeyOwner::Coordinator | KeyOwner::Node { .. } => return None,
            KeyOwner::Agent { cluster } => {
                let site = self.site(&self.cluster(&cluster)?.value.site)?;
                let top = self.index.usages.top(&site.value.organisation).clone();
                return Some(Payer::Agent { cluster, top });
            }
            KeyOwner::User { organisation, user } => (organisation, Some(user)),
            KeyOwner::Invitation => (self.invitation(key)?.value.organisation.clone(), None),
        };

        let top = self.index.usages.top(&organisation).clone();
        Some(Payer::Member { organisation, top, user })
    }

    /// Returns the budget of an organisation without a parent. `None` if there are no budgets.
    #[must_use]
    pub fn budget(&self, top: &OrgName) -> Option<Budget> {
        (self.access() == Access::NeedToKnow).then(|| self.index.settings.budget_of(top))
    }

    /// Returns what an organisation without a parent uses of its budget.
    #[must_use]
    pub fn usage(&self, top: &OrgName) -> Usage {
        self.index.usages.used.get(top).copied().unwrap_or_default()
    }

    /// Fails if a command would add to a budget that its author's organisation has used up.
    pub(crate) fn check_budget(&self, owner: &KeyOwner, command: &Command) -> Result<(), Refusal> {
        let KeyOwner::User { organisation, .. } = owner else { return Ok(()) };
        let top = self.index.usages.top(organisation);
        let Some(budget) = self.budget(top) else { return Ok(()) };
        let usage = self.usage(top);

        if let Command::ApplyWorkload { name, .. } = command
            && usage.workloads >= budget.workloads
            && self.last_owner(name).is_none()
        {
            return Err(conflict(phrase::names_used_up(top, budget.workloads)));
        }

        // An upload that has begun within the budget may finish. Otherwise its parts would use it up.
        let room = match command {
            Command::UploadBundle(part) if part.number > 0 => UPLOAD_ROOM,
            Command::UploadBundle(part) if self.workload(&part.workload).is_some() => UPLOAD_ROOM,
            Command::ApplyWorkload { name, organisation, spec, .. } => {
                self.bundle_bytes(organisation, name, spec) as u64
            }
            _ => 0,
        };
        if usage.stored_bytes >= budget.stored_bytes + room && self.grows(command) {
            return Err(conflict(phrase::storage_used_up(top, budget.stored_bytes >> 20)));
        }
        Ok(())
    }

    /// Returns true if a command may store more than it replaces.
    fn grows(&self, command: &Command) -> bool {
        use Command as C;
        fn size(value: &impl serde::Serialize) -> usize {
            postcard::serialized_size(value).unwrap_or(0)
        }

        match command {
            C::ApplyWorkload { name, organisation, spec, .. } => {
                let whole = |spec| size(spec) + self.bundle_bytes(organisation, name, spec);
                self.workload(name).is_none_or(|old| whole(spec) > whole(&old.value.spec))
            }
            C::ApplySecret { workload, name, sealed, .. } => self
                .secret(&(workload.clone(), name.clone()))
                .is_none_or(|old| size(sealed) > size(&old.value.sealed)),
            C::Order { step, .. } => {
                matches!(step, OrderStep::Place { .. } | OrderStep::Report(_) | OrderStep::Reply(_))
            }
            C::UploadBundle(_)
            | C::ApplyCatalogueEntry { .. }
            | C::CreateSubOrganisation { .. }
            | C::CreateUser { .. }
            | C::AddUserKey { .. } => true,
            _ => false,
        }
    }

    /// Takes back the count of a deleted workload's name, before a new workload gets that name.
    pub(crate) fn reuse_name(&mut self, name: &WorkloadName) {
        if let Some(owner) = self.last_owner(name).filter(|_| self.workload(name).is_none()) {
            self.index.usages.count_name(&owner.clone(), false);
        }
    }
}
