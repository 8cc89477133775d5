//! `verbund create role` and `verbund delete role`: roles of users.

use clap::Args;
use clap_complete::ArgValueCandidates;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::resource::UserRole;
use verbund_model::{OrgName, SiteName, UserId};
use verbund_operations::documents::values::user_role;
use verbund_operations::members::user::{bind_role, unbind_role};

use crate::app::App;
use crate::cli::candidates;

/// `create role`
#[derive(Args)]
pub struct CreateRole {
    #[arg(value_name = "USER")]
    pub user: UserId,
    #[arg(value_name = "ROLE", value_parser = user_role, add = ArgValueCandidates::new(candidates::user_roles))]
    pub role: UserRole,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: OrgName,
    #[arg(long = "site", value_name = "SITE")]
    pub sites: Vec<SiteName>,
}

pub async fn create_role(app: &App, args: CreateRole) -> Result<Exit, Failure> {
    let CreateRole { user, role, organisation, sites } = args;
    let client = app.client()?;
    app.change(&client, bind_role(organisation, user, role, sites.into_iter().collect())).await
}

/// `delete role`
#[derive(Args)]
pub struct DeleteRole {
    #[arg(value_name = "USER")]
    pub user: UserId,
    #[arg(value_name = "ROLE", value_parser = user_role, add = ArgValueCandidates::new(candidates::user_roles))]
    pub role: UserRole,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: OrgName,
}

pub async fn delete_role(app: &App, args: DeleteRole) -> Result<Exit, Failure> {
    let DeleteRole { user, role, organisation } = args;
    let client = app.client()?;
    app.change(&client, unbind_role(organisation, user, role)).await
}
