//! Who the user is, so that pages offer only what the user may do. The federation checks each
//! change itself.

use std::sync::Arc;

use verbund_model::OrgName;
use verbund_model::resource::{KeyOwner, RegisteredKey, RoleBinding, Site, UserRole};
use verbund_model::view::Kind;
use verbund_operations::cache::lists::runs_workloads;

use crate::WebUi;

/// The user's organisation and roles. Coordinators have neither.
#[derive(Default)]
pub struct Me {
    pub organisation: Option<OrgName>,
    pub roles: Vec<Arc<RoleBinding>>,
    /// Whether the user has signed in at a portal, and borrows the roles of its user.
    pub is_visitor: bool,
}

impl Me {
    pub fn of(ui: &WebUi) -> Self {
        let is_visitor = ui.visitor.is_some();
        let key = ui.live.one_typed::<RegisteredKey>(Kind::Key, &ui.key.to_string());
        let Some(KeyOwner::User { organisation, user }) = key.as_ref().map(|key| &key.owner) else {
            return Self { is_visitor, ..Self::default() };
        };

        let mut roles = ui
            .live
            .typed_below::<RoleBinding>(Kind::RoleBinding, &format!("{organisation}.{user}."));
        roles.retain(|one| one.organisation == *organisation && one.user == *user);
        if let Some(visitor) = &ui.visitor {
            let grant = visitor.grant.lock();
            roles.retain(|one| grant.roles.contains(&one.role));
        }
        Self { organisation: Some(organisation.clone()), roles, is_visitor }
    }

    /// Returns true if the user comes for services, and not to run the federation.
    pub fn is_only_customer(&self) -> bool {
        let roles = [UserRole::CloudServiceKunde, UserRole::Administrator];
        let has_others = self.roles.iter().any(|one| !roles.contains(&one.role));
        self.is_visitor || (self.has(UserRole::CloudServiceKunde) && !has_others)
    }

    pub fn has(&self, role: UserRole) -> bool {
        self.roles.iter().any(|one| one.role == role)
    }

    /// Returns the organisation whose workloads the user may change. In a portal, people only read
    /// them.
    pub fn runs_workloads_of(&self) -> Option<&OrgName> {
        let role = self.roles.iter().find(|one| runs_workloads(one) && !self.is_visitor);
        role.map(|one| &one.organisation)
    }

    /// Returns true if the user may change a site and its clusters.
    pub fn operates(&self, site: &Site) -> bool {
        let covers = |one: &RoleBinding| one.sites.is_empty() || one.sites.contains(&site.name);
        site.standing.is_member()
            && self.organisation.as_ref() == Some(&site.organisation)
            && self.roles.iter().any(|one| one.role == UserRole::Plattformbetreiber && covers(one))
    }
}
