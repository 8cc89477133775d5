//! Creating and updating organisations, and appointing their administrators.

use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource};
use verbund_identity::{Precondition, key_id};
use verbund_model::resource::{Action, KeyOwner, OrgRole, Organisation, RegisteredKey};
use verbund_model::view::Kind;
use verbund_model::{Command, OrgName, PublicKey, UserId};
use verbund_texts::t;

use crate::cache::lists::Lists as _;
use crate::changes::change;
use crate::resource;

/// Default pseudonym of an organisation's first administrator.
pub const ADMINISTRATOR: &str = "admin";

/// Default roles of a new organisation. Each of them allows its users to do something.
const ROLES: [OrgRole; 3] =
    [OrgRole::Plattformbetreiber, OrgRole::Softwarebetreiber, OrgRole::CloudServiceKunde];

/// A new organisation. The optional fields and the roles have defaults.
pub struct New {
    pub name: OrgName,
    pub parent: Option<OrgName>,
    pub display_name: Option<String>,
    pub roles: Vec<OrgRole>,
    pub administrator: Option<UserId>,
}

/// Changes to an organisation.
pub struct Update {
    pub display_name: Option<String>,
    pub contact: Option<String>,
    pub add_roles: Vec<OrgRole>,
    pub remove_roles: Vec<OrgRole>,
}

pub fn create(new: New, administrator_key: PublicKey) -> Result<Change, Failure> {
    let New { name, parent, display_name, roles, administrator } = new;
    let display_name = display_name.unwrap_or_else(|| name.to_string());
    let roles = if roles.is_empty() { ROLES.to_vec() } else { roles }.into_iter().collect();
    let administrator = administrator.map_or_else(|| ADMINISTRATOR.parse(), Ok)?;

    let about = t!("about-create-org", name = name.to_string());
    let command = match parent {
        None => Command::CreateOrganisation {
            name,
            display_name,
            roles,
            administrator,
            administrator_key,
        },
        Some(parent) => Command::CreateSubOrganisation {
            parent,
            name,
            display_name,
            roles,
            administrator,
            administrator_key,
        },
    };
    Ok(change(about, command))
}

/// Returns the change that creates the organisation of an invited site, or `None` if it exists.
/// Fails if there is no administrator's key for that, or if the organisation exists and the key
/// does not belong to one of its users. `tell` receives a warning if it exists with other roles or
/// another display name than `new` asks for.
pub(super) async fn create_if_missing(
    client: &Client,
    new: New,
    administrator_key: Option<PublicKey>,
    tell: &(dyn Fn(&str) + Sync),
) -> Result<Option<Change>, Failure> {
    let name = new.name.to_string();
    let Some(read) = client.get(Kind::Organisation, &name).await? else {
        let key = administrator_key.ok_or_else(|| {
            Failure::new(t!("invite-no-org", organisation = name))
                .remedy(t!("invite-no-org-remedy"))
        })?;
        return create(new, key).map(Some);
    };

    let found: Organisation = from_resource(&read.value)?;
    let has_roles = new.roles.is_empty() || found.roles == new.roles.iter().copied().collect();
    if !has_roles || new.display_name.as_ref().is_some_and(|name| *name != found.display_name) {
        let warning = t!("invite-org-stays", organisation = name.as_str());
        tell(&format!("{}: {warning}", t!("warning-prefix")));
    }

    let Some(key) = administrator_key else { return Ok(None) };
    let key = client.named::<RegisteredKey>(Kind::Key, &key_id(&key).to_string()).await?;
    let is_own = key.is_some_and(|key| match &key.owner {
        KeyOwner::User { organisation, .. } => *organisation == new.name && !key.revoked,
        _ => false,
    });
    if is_own {
        return Ok(None);
    }
    Err(Failure::new(t!("invite-other-key", organisation = name.as_str()))
        .remedy(t!("invite-other-key-remedy", organisation = name)))
}

/// Changes either the name and contact of an organisation, or its roles. The former is up to its
/// administrator, the latter to those who grant roles.
pub async fn update(client: &Client, name: OrgName, update: Update) -> Result<Change, Failure> {
    let Update { display_name, contact, add_roles, remove_roles } = update;
    let has_texts = display_name.is_some() || contact.is_some();
    let has_roles = !add_roles.is_empty() || !remove_roles.is_empty();
    if has_texts == has_roles {
        let problem = if has_texts { t!("org-update-both") } else { t!("org-update-nothing") };
        return Err(Failure::usage(problem).remedy(t!("org-update-remedy", name = name.as_str())));
    }

    let about = t!("about-update-org", name = name.to_string());
    if has_texts {
        let command = Command::UpdateOrganisation { organisation: name, display_name, contact };
        return Ok(change(about, command));
    }

    let Some(read) = client.get(Kind::Organisation, name.as_str()).await? else {
        return Err(resource::none(Kind::Organisation, name.as_str()));
    };
    let mut roles = from_resource::<Organisation>(&read.value)?.roles;
    roles.extend(add_roles);
    roles.retain(|role| !remove_roles.contains(role));

    // Somebody else may change the roles at the same time.
    let precondition = Some(Precondition::Version(read.value.metadata.resource_version));
    let command = Command::SetOrganisationRoles { organisation: name, roles };
    Ok(Change { about, command, precondition })
}

/// Proposes an administrator for an organisation whose own users can no longer appoint one.
#[must_use]
pub fn appoint_administrator(organisation: OrgName, user: UserId, key: PublicKey) -> Change {
    let about = t!(
        "about-appoint-administrator",
        user = user.to_string(),
        organisation = organisation.to_string()
    );
    let action = Action::AppointAdministrator { organisation, user, key };
    change(about, Command::Propose { action })
}
