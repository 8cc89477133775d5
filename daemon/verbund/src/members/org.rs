//! `verbund create org`, `verbund create administrator`, `verbund update org` and
//! `verbund describe org`: organisations and their administrators.

use clap::{Args, Subcommand};
use clap_complete::ArgValueCandidates;
use verbund_api::port::WantedExclusion;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource, say};
use verbund_identity::{Precondition, key_id};
use verbund_model::resource::{Action, Contact, KeyOwner, OrgRole, Organisation, RegisteredKey};
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, OrgName, PublicKey, UserId};
use verbund_operations::action::Loss;
use verbund_operations::changes::change;
use verbund_operations::documents::values::{org_role, public_key};
use verbund_operations::members::fingerprint::fingerprint;
use verbund_operations::members::proposal::federation;
use verbund_operations::members::suspension::Members;
use verbund_operations::resource;
use verbund_texts::t;
use verbund_view::Table;

use super::directive::exclude::Exclude;
use super::invitation::NewOrganisation;
use super::leaving::Leave;
use super::suspend::{Suspend, suspend};
use crate::app::App;
use crate::cli::{Confirm, candidates};
use crate::output::Format;

/// Default roles of a new organisation. Each of them allows its users to do something.
const ROLES: [OrgRole; 3] =
    [OrgRole::Plattformbetreiber, OrgRole::Softwarebetreiber, OrgRole::CloudServiceKunde];

/// `org`: hidden commands of earlier releases.
#[derive(Subcommand)]
pub enum OrgCommand {
    List,
    Show {
        #[arg(value_name = "ORG")]
        name: OrgName,
    },
}

/// Creates the organisation of an invited site if it does not exist. Fails if there is no
/// administrator's key for that, or if the organisation exists and the key does not belong to one
/// of its users.
pub async fn ensure(client: &Client, name: &OrgName, new: NewOrganisation) -> Result<(), Failure> {
    if client.get(Kind::Organisation, name.as_str()).await?.is_some() {
        let Some(key) = new.administrator_key else { return Ok(()) };
        let known = client.get(Kind::Key, &key_id(&key).to_string()).await?;
        let known = known.map(|known| from_resource::<RegisteredKey>(&known.value)).transpose()?;
        let is_own = |owner: &KeyOwner| matches!(owner, KeyOwner::User { organisation, .. } if organisation == name);
        if known.is_some_and(|known| is_own(&known.owner) && !known.revoked) {
            return Ok(());
        }
        return Err(Failure::new(t!("invite-other-key", organisation = name.to_string()))
            .remedy(t!("invite-other-key-remedy", organisation = name.to_string())));
    }
    let Some(administrator_key) = new.administrator_key else {
        return Err(Failure::new(t!("invite-no-org", organisation = name.to_string()))
            .remedy(t!("invite-no-org-remedy")));
    };
    let administrator = match new.administrator {
        Some(administrator) => administrator,
        None => verbund_site::found::ADMINISTRATOR.parse()?,
    };
    let roles = if new.roles.is_empty() { ROLES.to_vec() } else { new.roles };
    let command = Command::CreateOrganisation {
        name: name.clone(),
        display_name: new.display_name.unwrap_or_else(|| name.to_string()),
        roles: roles.into_iter().collect(),
        administrator,
        administrator_key,
    };
    let about = t!("about-create-org", name = name.to_string());
    let accepted = client.write(about.clone(), command).await?;
    if let Accepted::Changed { version } = accepted {
        say(&t!("done-changed", about = about, version = version));
    }
    Ok(())
}

pub async fn run(app: &App, command: OrgCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    match command {
        OrgCommand::List => {
            crate::resources::get::print_list(app, &client, Kind::Organisation).await
        }
        OrgCommand::Show { name } => show(app, &client, &name).await,
    }
}

/// `create administrator`
#[derive(Args)]
pub struct CreateAdministrator {
    #[arg(value_name = "ORG")]
    pub name: OrgName,
    #[arg(long, value_name = "USER")]
    pub user: UserId,
    #[arg(long, value_name = "KEY|FILE", value_parser = public_key)]
    pub key: PublicKey,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn create_administrator(app: &App, args: CreateAdministrator) -> Result<Exit, Failure> {
    let CreateAdministrator { name, user, key, confirm } = args;
    let client = app.client()?;
    appoint_administrator(app, &client, name, user, key, &confirm).await
}

/// `create org`
#[derive(Args)]
pub struct CreateOrg {
    #[arg(value_name = "ORG")]
    pub name: OrgName,
    #[arg(long, value_name = "TEXT")]
    pub display_name: Option<String>,
    #[arg(long = "role", value_name = "ROLE", value_parser = org_role, add = ArgValueCandidates::new(candidates::org_roles))]
    pub roles: Vec<OrgRole>,
    #[arg(long, value_name = "USER", default_value = verbund_site::found::ADMINISTRATOR)]
    pub administrator: UserId,
    #[arg(long, value_name = "KEY|FILE", value_parser = public_key)]
    pub administrator_key: PublicKey,
    #[arg(long, value_name = "ORG")]
    pub parent: Option<OrgName>,
}

pub async fn create_org(app: &App, args: CreateOrg) -> Result<Exit, Failure> {
    let CreateOrg { name, display_name, roles, administrator, administrator_key, parent } = args;
    let client = app.client()?;

    let about = t!("about-create-org", name = name.to_string());
    let organisation = name.to_string();
    let display_name = display_name.unwrap_or_else(|| organisation.clone());
    let roles = if roles.is_empty() { ROLES.to_vec() } else { roles }.into_iter().collect();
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
    let exit = app.change(&client, change(about, command)).await?;
    say(&t!("org-next", name = organisation));
    Ok(exit)
}

/// `exclude org`
#[derive(Args)]
pub struct ExcludeOrg {
    #[arg(value_name = "ORG")]
    pub name: OrgName,
    #[command(flatten)]
    pub options: Exclude,
}

pub async fn exclude_org(app: &App, args: ExcludeOrg) -> Result<Exit, Failure> {
    let ExcludeOrg { name, options } = args;

    let (reason, accept_quorum_loss) =
        (options.reason.clone(), options.accept.contains(&Loss::QuorumLoss));
    let wanted = WantedExclusion::ExcludeOrganisation {
        organisation: name.clone(),
        reason,
        accept_quorum_loss,
    };
    super::directive::exclude(app, wanted, options, name.as_str()).await
}

/// `leave org`
#[derive(Args)]
pub struct LeaveOrg {
    #[arg(value_name = "ORG")]
    pub name: OrgName,
    #[command(flatten)]
    pub options: Leave,
}

pub async fn leave_org(app: &App, args: LeaveOrg) -> Result<Exit, Failure> {
    let LeaveOrg { name, options } = args;
    let client = app.client()?;
    super::leaving::run(app, &client, name, None, options).await
}

/// `resume org`
#[derive(Args)]
pub struct ResumeOrg {
    #[arg(value_name = "ORG")]
    pub name: OrgName,
}

pub async fn resume_org(app: &App, args: ResumeOrg) -> Result<Exit, Failure> {
    let ResumeOrg { name } = args;
    let client = app.client()?;
    let about = t!("about-resume-org", name = name.to_string());
    app.change(&client, change(about, Command::ResumeOrganisation { name })).await
}

/// `suspend org`
#[derive(Args)]
pub struct SuspendOrg {
    #[arg(value_name = "ORG", required = true)]
    pub name: Vec<OrgName>,
    #[command(flatten)]
    pub options: Suspend,
}

pub async fn suspend_org(app: &App, args: SuspendOrg) -> Result<Exit, Failure> {
    let SuspendOrg { name, options } = args;
    let client = app.client()?;
    let members = Members { organisations: name.into_iter().collect(), ..Members::default() };
    suspend(app, &client, members, options).await
}

/// `update org`
#[derive(Args)]
pub struct UpdateOrg {
    #[arg(value_name = "ORG")]
    pub name: OrgName,
    #[arg(long, value_name = "TEXT")]
    pub display_name: Option<String>,
    #[arg(long, value_name = "TEXT")]
    pub contact: Option<String>,
    #[arg(long = "add-role", value_name = "ROLE", value_parser = org_role, add = ArgValueCandidates::new(candidates::org_roles))]
    pub add: Vec<OrgRole>,
    #[arg(long = "remove-role", value_name = "ROLE", value_parser = org_role, add = ArgValueCandidates::new(candidates::org_roles))]
    pub remove: Vec<OrgRole>,
}

pub async fn update_org(app: &App, args: UpdateOrg) -> Result<Exit, Failure> {
    let UpdateOrg { name, display_name, contact, add, remove } = args;
    let client = app.client()?;
    update(app, &client, name, (display_name, contact), (&add, &remove)).await
}

/// Proposes an administrator for an organisation whose own users can no longer appoint one.
async fn appoint_administrator(
    app: &App,
    client: &Client,
    organisation: OrgName,
    user: UserId,
    key: PublicKey,
    confirm: &Confirm,
) -> Result<Exit, Failure> {
    let need = federation(client).await?.coordinators.threshold;
    let (whose, who) = (organisation.to_string(), user.to_string());
    let (of, name, digits) = (whose.as_str(), who.as_str(), fingerprint(&key));
    say(&t!(
        "appoint-administrator-means",
        user = name,
        organisation = of,
        key = digits,
        need = need
    ));
    app.confirm(&t!("confirm-appoint-administrator"), confirm.yes)?;
    let about = t!("about-appoint-administrator", user = who, organisation = whose);
    let action = Action::AppointAdministrator { organisation, user, key };
    app.change(client, change(about, Command::Propose { action })).await
}

/// Shows an organisation. The text output also contains its contact.
async fn show(app: &App, client: &Client, name: &OrgName) -> Result<Exit, Failure> {
    let exit =
        crate::resources::get::print_one(app, client, Kind::Organisation, name.as_str()).await?;
    if app.output.format() == Format::Table
        && let Some(read) = client.get(Kind::Contact, name.as_str()).await?
    {
        let mut table = Table::plain();
        table.row(vec![t!("column-contact"), from_resource::<Contact>(&read.value)?.contact]);
        crate::output::print(&table.render())?;
    }
    Ok(exit)
}

/// Changes either the name and contact of an organisation, or its roles. The former is up to its
/// administrator, the latter to those who grant roles.
async fn update(
    app: &App,
    client: &Client,
    name: OrgName,
    (display_name, contact): (Option<String>, Option<String>),
    (add, remove): (&[OrgRole], &[OrgRole]),
) -> Result<Exit, Failure> {
    let (says, roles) =
        (display_name.is_some() || contact.is_some(), !add.is_empty() || !remove.is_empty());
    if says == roles {
        let problem = if says { t!("org-update-both") } else { t!("org-update-nothing") };
        return Err(
            Failure::usage(problem).remedy(t!("org-update-remedy", name = name.to_string()))
        );
    }
    let about = t!("about-update-org", name = name.to_string());
    if says {
        let command = Command::UpdateOrganisation { organisation: name, display_name, contact };
        return app.change(client, change(about, command)).await;
    }
    let Some(read) = client.get(Kind::Organisation, name.as_str()).await? else {
        return Err(resource::none(Kind::Organisation, name.as_str()));
    };
    let mut roles = from_resource::<Organisation>(&read.value)?.roles;
    roles.extend(add);
    roles.retain(|role| !remove.contains(role));
    // Somebody else may change the roles at the same time.
    let precondition = Some(Precondition::Version(read.value.metadata.resource_version));
    let command = Command::SetOrganisationRoles { organisation: name, roles };
    app.change(client, Change { precondition, ..change(about, command) }).await
}
