//! `verbund invite`, `verbund get invitations` and `verbund delete invitation`: invitations of
//! sites.

use std::path::PathBuf;

use clap::Args;
use clap_complete::ArgValueCandidates;
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::resource::{Address, Millis, OrgRole};
use verbund_model::{KeyId, OrgName, PublicKey, SiteName, UserId};
use verbund_operations::documents::moment::Until;
use verbund_operations::documents::values;
use verbund_operations::members::invitation::{self, Issued, Request};
use verbund_operations::members::organisation::New;
use verbund_texts::{local, t, utc};

use crate::app::App;
use crate::cli::candidates;
use crate::output::print;

/// `invite`
#[derive(Args, Clone)]
pub struct Invite {
    #[arg(value_name = "SITE")]
    pub site: SiteName,
    #[arg(long = "org", value_name = "NAME")]
    pub organisation: OrgName,
    #[command(flatten)]
    pub new: NewOrganisation,
    #[arg(long, value_name = "TIME", default_value = "24h")]
    pub expires: Until,
    #[arg(long = "contact", value_name = "ADDRESS")]
    pub contacts: Vec<Address>,
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

/// The organisation of an invited site, if there is none yet.
#[derive(Args, Clone)]
pub struct NewOrganisation {
    #[arg(long, value_name = "KEY|FILE", value_parser = values::public_key)]
    pub administrator_key: Option<PublicKey>,
    #[arg(long, value_name = "USER")]
    pub administrator: Option<UserId>,
    #[arg(long, value_name = "TEXT")]
    pub display_name: Option<String>,
    #[arg(long = "role", value_name = "ROLE", value_parser = values::org_role, add = ArgValueCandidates::new(candidates::org_roles))]
    pub roles: Vec<OrgRole>,
}

pub async fn invite(app: &App, invite: Invite) -> Result<Exit, Failure> {
    let Invite { site, organisation, new, expires: Until(expires), contacts, out } = invite;
    let NewOrganisation { administrator_key, administrator, display_name, roles } = new;
    let organisation = New { name: organisation, parent: None, display_name, roles, administrator };
    let is_printed = out.is_none();
    let request =
        Request { site: site.clone(), organisation, administrator_key, expires, contacts, out };

    let Issued { id, text, path } = invitation::invite(&*app.client()?, request, &say).await?;
    if is_printed {
        show(app, &text, &id, expires)?;
        std::fs::remove_file(&path)?;
    }

    say(&t!("invite-secret", site = site.as_str(), expires = local(expires)));
    say(&t!("invite-next", site = site.as_str()));
    Ok(Exit::Ok)
}

fn show(app: &App, text: &str, id: &KeyId, expires: Millis) -> Result<(), Failure> {
    match app.output.format() {
        crate::output::Format::Json | crate::output::Format::Yaml => {
            let value =
                json!({ "id": id.to_string(), "invitation": text, "expires": utc(expires) });
            app.output.value(&value, String::new)
        }
        _ => print(&format!("{text}\n")),
    }
}
