//! The audience of each kind of resource. A kind without an entry here does not compile, and a
//! resource without a rule is hidden.

use std::sync::Arc;

use verbund_model::catalogue::{Order, OrderName};
use verbund_model::resource::{
    Action, Der, ExceptionSubject, KeyOwner, UserRole, Versioned, Workload,
};
use verbund_model::view::Kind;
use verbund_model::{KeyId, OrgName, UserId, WorkloadName};

use super::{Member, Reader, Sight};
use crate::object::{Held, Object};
use crate::state::State;

/// The readers of a kind, besides those who see everything.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Audience {
    Everybody,
    /// Users with any role. Customers need these resources to choose a service, and to see whether
    /// it runs.
    Members,
    /// Users who run workloads or sites, or offer services.
    Operators,
    /// The parties of each single resource.
    Parties,
}

impl Audience {
    pub(super) const fn of(kind: Kind) -> Self {
        use Kind as K;
        match kind {
            K::Federation
            | K::Organisation
            | K::Contact
            | K::Site
            | K::Node
            | K::NodeAbsence
            | K::Presence
            | K::Policy
            | K::Timings
            | K::CryptoProfile
            | K::CryptoAbility
            | K::CoordinatorName
            | K::Appointment
            | K::Directive
            | K::Suspension
            | K::CatalogueEntry
            | K::CatalogueVersion => Self::Everybody,
            K::Cluster | K::Lease | K::Evidence | K::EvidenceReview => Self::Members,
            K::Zone | K::ClusterAddresses => Self::Operators,
            K::User
            | K::RoleBinding
            | K::Key
            | K::SealingKey
            | K::OrganisationKey
            | K::SignIn
            | K::Invitation
            | K::Admission
            | K::Proposal
            | K::SealedSignature
            | K::Task
            | K::Finding
            | K::Hosting
            | K::Verdict
            | K::Workload
            | K::Placement
            | K::Consent
            | K::Change
            | K::Incident
            | K::Exception
            | K::LicenceVeto
            | K::Secret
            | K::Replication
            | K::DatabaseCheck
            | K::DataCopy
            | K::StoredData
            | K::Outage
            | K::Order
            | K::OrderEvent
            | K::Statement => Self::Parties,
        }
    }
}

const fn whole_if(is_seen: bool) -> Sight {
    if is_seen { Sight::Whole } else { Sight::Hidden }
}

impl Member {
    fn operates(&self) -> bool {
        use UserRole::{Auditor, CloudServiceAnbieter, Plattformbetreiber, Softwarebetreiber};
        let roles = [Softwarebetreiber, CloudServiceAnbieter, Plattformbetreiber, Auditor];
        roles.iter().any(|role| self.roles.contains(role))
    }

    fn knows(&self, organisation: &OrgName, user: &UserId) -> bool {
        let is_itself = self.organisation == *organisation && self.user == *user;
        self.is_staff_of(organisation) || (is_itself && !self.is_sign_in())
    }

    fn is_customer(&self, customer: &OrgName) -> bool {
        self.acts_for(customer, UserRole::CloudServiceKunde)
    }

    fn is_party(&self, customer: &OrgName, provider: &OrgName) -> bool {
        self.is_customer(customer) || self.acts_for(provider, UserRole::CloudServiceAnbieter)
    }

    /// A job sees the orders that its workloads serve. Otherwise it would prune those workloads.
    fn serves(&self, order: &Order) -> bool {
        let mut workloads = order.shared_workload.iter().chain([&order.name]);
        workloads.any(|name| self.runs(&order.provider, name))
    }
}

impl State {
    pub(super) fn sight(&self, reader: &Reader, object: &Object) -> Sight {
        match (reader, Audience::of(object.kind())) {
            (Reader::Everything, _) | (_, Audience::Everybody) => Sight::Whole,
            (Reader::Nobody, _) => Sight::Hidden,
            (Reader::Member(member), Audience::Members) => whole_if(member.has_role()),
            (Reader::Member(member), Audience::Operators) => whole_if(member.operates()),
            (Reader::Member(member), Audience::Parties) => self.sight_of_party(member, object),
        }
    }

    fn sight_of_party(&self, member: &Member, object: &Object) -> Sight {
        let owns = |workload| self.is_owner(member, workload);
        let sees = |workload| self.sight_of_workload(member, workload) != Sight::Hidden;
        let runs_site =
            |site| self.site(site).is_some_and(|it| member.is_staff_of(&it.value.organisation));

        whole_if(match object {
            Object::Workload(held) => return self.sight_of_existing(member, &held.value),
            Object::Secret(held) => return self.sight_of_secret(member, &held.value.workload),
            Object::Verdict(_) if member.has_role() => return Sight::Outline,
            Object::OrganisationKey(held) if !member.is_staff_of(&held.value.organisation) => {
                return Sight::Outline;
            }
            Object::OrganisationKey(_) => true,

            Object::User(held) => member.knows(&held.value.organisation, &held.value.id),
            Object::RoleBinding(held) => member.knows(&held.value.organisation, &held.value.user),
            Object::Key(held) => self.knows_key(member, &held.value.id),
            Object::SealingKey(held) => self.knows_key(member, &held.value.holder),
            Object::SignIn(held) => {
                held.value.name == member.key || member.is_staff_of(&held.value.organisation)
            }

            Object::Invitation(held) => member.is_staff_of(&held.value.organisation),
            Object::Admission(held) => member.is_staff_of(&held.value.request.organisation),
            Object::Proposal(held) => match &held.value.action {
                Action::HandOverWorkload { organisation, .. }
                | Action::AppointAdministrator { organisation, .. } => {
                    member.is_staff_of(organisation)
                }
                _ => false,
            },
            Object::Task(held) => held.value.organisation.iter().any(|one| member.is_staff_of(one)),
            Object::Finding(held) => runs_site(&held.value.site),
            Object::Hosting(held) => runs_site(&held.value.name),

            Object::Placement(held) => sees(&held.value.workload),
            Object::Outage(held) => sees(&held.value.workload),
            Object::Consent(held) => {
                member.is_customer(&held.value.customer) || owns(&held.value.workload)
            }
            Object::Change(held) => {
                self.sees_ticket(member, &held.value.organisation, &held.value.workload)
            }
            Object::Incident(held) => {
                self.sees_ticket(member, &held.value.organisation, &held.value.workload)
            }
            Object::Exception(held) => match &held.value.subject {
                ExceptionSubject::Workload(workload) => owns(workload),
                ExceptionSubject::Place(_) => member.operates(),
            },
            Object::LicenceVeto(held) => owns(&held.value.workload),
            Object::Replication(held) => owns(&held.value.workload),
            Object::DatabaseCheck(held) => owns(&held.value.workload),
            Object::DataCopy(held) => owns(&held.value.workload),
            Object::StoredData(held) => owns(&held.value.workload),

            Object::Order(held) => {
                member.is_party(&held.value.customer, &held.value.provider)
                    || member.serves(&held.value)
            }
            Object::OrderEvent(held) => self.party_order(member, &held.value.order).is_some(),
            Object::Statement(held) => member.is_party(&held.value.customer, &held.value.provider),

            _ => false,
        })
    }

    fn knows_key(&self, member: &Member, key: &KeyId) -> bool {
        self.key(key).is_some_and(|held| match &held.value.owner {
            KeyOwner::Coordinator | KeyOwner::Node { .. } | KeyOwner::Agent { .. } => true,
            KeyOwner::User { organisation, user } => member.knows(organisation, user),
            KeyOwner::Invitation => false,
        })
    }

    fn is_owner(&self, member: &Member, name: &WorkloadName) -> bool {
        self.last_owner(name).is_some_and(|owner| member.runs(owner, name))
    }

    pub(super) fn sight_of_workload(&self, member: &Member, name: &WorkloadName) -> Sight {
        match self.workload(name) {
            Some(held) => self.sight_of_existing(member, &held.value),
            None if self.shares_or_takes(member, name) => Sight::Outline,
            None => whole_if(self.is_owner(member, name)),
        }
    }

    fn sight_of_existing(&self, member: &Member, workload: &Workload) -> Sight {
        if member.runs(&workload.organisation, &workload.name) {
            return Sight::Whole;
        }

        let is_seen = workload.customer.iter().any(|one| member.is_customer(one))
            || self.shares_or_takes(member, &workload.name);
        if is_seen { Sight::Outline } else { Sight::Hidden }
    }

    /// Returns true if the member has ordered a service that shares the workload, or is asked to take
    /// the workload over.
    fn shares_or_takes(&self, member: &Member, name: &WorkloadName) -> bool {
        let is_customer = |order: &OrderName| {
            self.order(order).is_some_and(|held| member.is_customer(&held.value.customer))
        };
        self.index.orders.sharing.members(name).any(is_customer) || self.takes(member, name)
    }

    fn takes(&self, member: &Member, name: &WorkloadName) -> bool {
        let mut takers = self.index.takers.members(name);
        takers.any(|(taker, _)| member.is_staff_of(taker))
            && self.last_owner(name).is_some_and(|owner| self.is_excluded_organisation(owner))
    }

    /// A customer must learn that an excluded site knows the secrets of its order.
    fn sight_of_secret(&self, member: &Member, name: &WorkloadName) -> Sight {
        if self.is_owner(member, name) {
            return Sight::Whole;
        }

        let is_ordered = self.open_order(name).is_some_and(|one| member.is_customer(&one.customer));
        if is_ordered || self.takes(member, name) { Sight::Outline } else { Sight::Hidden }
    }

    /// Returns true if the member sees the changes and incidents that `owner` has under a name. The
    /// name may be that of an order without a workload, and may have had another owner before.
    fn sees_ticket(&self, member: &Member, owner: &OrgName, name: &WorkloadName) -> bool {
        if member.runs(owner, name) {
            return true;
        }

        let is_owners = self.last_owner(name) == Some(owner);
        let workload = self.workload(name).map(|held| &held.value).filter(|_| is_owners);
        let is_ordered = self.party_order(member, name).is_some_and(|order| {
            order.provider == *owner
                && workload.is_none_or(|one| one.customer.as_ref() == Some(&order.customer))
        });
        is_ordered || (is_owners && self.sight_of_workload(member, name) != Sight::Hidden)
    }

    fn party_order(&self, member: &Member, name: &OrderName) -> Option<&Order> {
        let order = self.order(name).map(|held| &held.value);
        order.filter(|order| member.is_party(&order.customer, &order.provider))
    }
}

/// Returns a resource without the parts that [`Sight::Outline`] hides. Rendering removes manifests.
pub(super) fn outline(object: &Object) -> Object {
    fn without<T: Clone>(held: &Held<T>, remove: impl FnOnce(&mut T)) -> Held<T> {
        let mut copy = Versioned::clone(held);
        remove(&mut copy.value);
        Arc::new(copy)
    }

    match object {
        Object::Verdict(held) => Object::Verdict(without(held, |one| one.remaining.clear())),
        Object::Secret(held) => Object::Secret(without(held, |one| {
            one.sealed.ciphertext = Der(Vec::new());
            one.sealed.keys.clear();
            one.sealed.recipients.clear();
        })),
        Object::OrganisationKey(held) => Object::OrganisationKey(without(held, |one| {
            one.former = Der(Vec::new());
            one.holders.clear();
        })),
        other => other.clone(),
    }
}
