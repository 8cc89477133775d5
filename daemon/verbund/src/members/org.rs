//! `verbund create org`, `verbund create administrator` and `verbund update org`: organisations and
//! their administrators.

use clap::Args;
use clap_complete::ArgValueCandidates;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::resource::OrgRole;
use verbund_model::{OrgName, PublicKey, UserId};
use verbund_operations::documents::values::{org_role, public_key};
use verbund_operations::members::fingerprint::fingerprint;
use verbund_operations::members::member::Member;
use verbund_operations::members::organisation::{self, ADMINISTRATOR, New, Update};
use verbund_operations::members::proposal::federation;
use verbund_operations::members::suspension;
use verbund_texts::t;

use super::directive::exclude::Exclude;
use super::leaving::Leave;
use super::suspend::{Suspend, suspend};
use crate::app::App;
use crate::cli::{Confirm, candidates};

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

    say(&t!(
        "appoint-administrator-means",
        user = user.as_str(),
        organisation = name.as_str(),
        key = fingerprint(&key),
        need = federation(&client).await?.coordinators.threshold
    ));
    app.confirm(&t!("confirm-appoint-administrator"), confirm.yes)?;
    app.change(&client, organisation::appoint_administrator(name, user, key)).await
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
    #[arg(long, value_name = "USER", default_value = ADMINISTRATOR)]
    pub administrator: UserId,
    #[arg(long, value_name = "KEY|FILE", value_parser = public_key)]
    pub administrator_key: PublicKey,
    #[arg(long, value_name = "ORG")]
    pub parent: Option<OrgName>,
}

pub async fn create_org(app: &App, args: CreateOrg) -> Result<Exit, Failure> {
    let CreateOrg { name, display_name, roles, administrator, administrator_key, parent } = args;
    let next = t!("org-next", name = name.to_string());
    let new = New { name, parent, display_name, roles, administrator: Some(administrator) };

    let exit = app.change(&*app.client()?, organisation::create(new, administrator_key)?).await?;
    say(&next);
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
    super::directive::exclude(app, Member::Organisation(args.name), args.options).await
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
    super::leaving::run(app, Member::Organisation(args.name), args.options).await
}

/// `resume org`
#[derive(Args)]
pub struct ResumeOrg {
    #[arg(value_name = "ORG")]
    pub name: OrgName,
}

pub async fn resume_org(app: &App, args: ResumeOrg) -> Result<Exit, Failure> {
    app.change(&*app.client()?, suspension::resume(Member::Organisation(args.name))).await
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
    suspend(app, args.name.into_iter().map(Member::Organisation).collect(), args.options).await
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

    let update = Update { display_name, contact, add_roles: add, remove_roles: remove };
    app.change(&client, organisation::update(&client, name, update).await?).await
}
