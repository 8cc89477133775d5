//! `verbund invite`, `verbund get invitations` and `verbund delete invitation`: invitations of
//! sites.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use clap_complete::ArgValueCandidates;
use data_encoding::BASE64URL_NOPAD;
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, read_all, say};
use verbund_config::files;
use verbund_identity::{InvitationToken, key_id};
use verbund_keys::files::is_free;
use verbund_keys::{Signer as _, SoftwareKey};
use verbund_model::resource::{
    API_NETWORK, Address, Federation, Millis, Node, NodeStanding, OrgRole, Site,
};
use verbund_model::view::Kind;
use verbund_model::{
    Accepted, Algorithm, Command, Hash, KeyId, OrgName, PublicKey, SiteName, UserId,
};
use verbund_operations::changes::change;
use verbund_operations::documents::moment::Until;
use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::documents::values;
use verbund_operations::members::proposal::federation;
use verbund_operations::resource::by_prefix;
use verbund_texts::{local, t, utc};
use verbund_tls::Pin;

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

/// `invitation`: hidden commands of earlier releases.
#[derive(Subcommand)]
pub enum InvitationCommand {
    List,
    Revoke {
        #[arg(value_name = "ID")]
        id: HashPrefix,
    },
}

pub async fn run(app: &App, command: InvitationCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    match command {
        InvitationCommand::List => {
            crate::resources::get::print_list(app, &client, Kind::Invitation).await
        }
        InvitationCommand::Revoke { id } => {
            let found = by_prefix(&client, Kind::Invitation, &id).await?;
            let id: KeyId = found.metadata.name.parse()?;
            let about = t!("about-revoke-invitation", id = id.0.short());
            app.change(&client, change(about, Command::RevokeInvitation { invitation: id })).await
        }
    }
}

/// Invites a site. The one-time key is created here, and leaves this process only in the
/// invitation.
pub async fn invite(app: &App, invite: Invite) -> Result<Exit, Failure> {
    let client = app.client()?;
    let Federation { name, generation, .. } = federation(&client).await?;
    let (contacts, pin) = contacts(&client, invite.contacts).await?;
    // Check this now, before an organisation is created for the invitation.
    if let Some(out) = invite.out.as_ref().filter(|out| !is_free(out)) {
        let path = out.display().to_string();
        return Err(Failure::new(t!("invite-exists", path = path)).remedy(t!("keys-exists-remedy")));
    }
    if client.get(Kind::Site, invite.site.as_str()).await?.is_none() {
        super::org::ensure(&client, &invite.organisation, invite.new).await?;
    }
    let key = SoftwareKey::generate(Algorithm::P256)?;
    let expires = invite.expires.0;
    let command = Command::Invite {
        key: key.public_key().clone(),
        site: invite.site.clone(),
        organisation: invite.organisation.clone(),
        expires,
    };
    let token = InvitationToken {
        federation: client.context().federation,
        federation_name: name,
        generation,
        site: invite.site.clone(),
        organisation: invite.organisation,
        expires,
        contacts,
        pin,
        secret: BASE64URL_NOPAD.encode(&key.scalar()?),
    };
    let text = token.to_text();
    // Write the file before the request, so that the one-time key is not lost if the answer is.
    let id = key_id(key.public_key());
    let path = invite
        .out
        .clone()
        .unwrap_or_else(|| client.paths().pending().join(format!("invitation-{}", id.0.short())));
    files::create(&path, format!("{text}\n").as_bytes()).map_err(|error| {
        Failure::new(t!(
            "file-unwritable",
            path = path.display().to_string(),
            reason = verbund_errors::chain(&error)
        ))
    })?;
    let about = t!("about-invite", site = invite.site.to_string());
    kept(&path, client.write(about, command).await)?;
    if invite.out.is_none() {
        show(app, &text, &id, expires)?;
        std::fs::remove_file(&path)?;
    }
    let site = invite.site.to_string();
    say(&t!("invite-secret", site = site.as_str(), expires = local(expires)));
    say(&t!("invite-next", site = site));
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

/// Deletes the file if the federation has rejected the invitation. If the outcome is unknown, keeps
/// the file, and the error names it.
fn kept(path: &Path, written: Result<Accepted, Failure>) -> Result<Accepted, Failure> {
    written.map_err(|failure| {
        if failure.exit() == Exit::Unknown {
            return failure.and_remedy(&t!("invite-unknown", path = path.display().to_string()));
        }
        // The file is useless now, so it does not matter if it cannot be deleted.
        let _ = std::fs::remove_file(path);
        failure
    })
}

/// Returns the addresses for a joining site, and the pin of the site there. By default that is the
/// site that answers, otherwise the one to which the addresses in `said` belong.
async fn contacts(client: &Client, said: Vec<Address>) -> Result<(Vec<Address>, Hash), Failure> {
    let mut nodes: Vec<Node> = read_all(client, Kind::Node).await?;
    nodes.retain(|node| node.standing == NodeStanding::Active);
    let is_said =
        |address: &Address| said.iter().any(|said| said.authority() == address.authority());
    let site = if said.is_empty() {
        Some(client.status().await?.site)
    } else {
        nodes.iter().find(|node| node.addresses.iter().any(is_said)).map(|node| node.site.clone())
    };
    let sites: Vec<Site> = read_all(client, Kind::Site).await?;
    let pin =
        pin_of(sites.iter().find(|one| Some(&one.name) == site.as_ref()), client.context().pin)?;
    if !said.is_empty() {
        return Ok((said, pin));
    }
    let own = nodes.into_iter().filter(|node| Some(&node.site) == site.as_ref());
    let contacts: Vec<Address> =
        own.flat_map(|node| node.addresses).filter(|a| a.network != API_NETWORK).collect();
    if contacts.is_empty() {
        let site = site.map(|site| site.to_string()).unwrap_or_default();
        return Err(Failure::usage(t!("invite-no-contact", site = site))
            .remedy(t!("invite-no-contact-remedy")));
    }
    Ok((contacts, pin))
}

/// Returns the pin of a site's trust anchor. That is the context's pin if the site has it or is
/// unknown.
fn pin_of(site: Option<&Site>, pinned: Hash) -> Result<Hash, Failure> {
    let anchors = site.map(|site| site.anchors.as_slice()).unwrap_or_default();
    let pins = anchors
        .iter()
        .map(|anchor| Ok(Pin::of_certificate(&anchor.0)?.0))
        .collect::<Result<Vec<_>, Failure>>()?;
    // The first anchor will be valid longest.
    Ok(pins.first().copied().filter(|_| !pins.contains(&pinned)).unwrap_or(pinned))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invitation_file_is_deleted_only_after_a_refusal() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("invitation");
        let unknown = || Failure::new("x").remedy("verbund retry y").exit_with(Exit::Unknown);
        std::fs::write(&path, "secret").unwrap();
        let failure = kept(&path, Err(unknown())).unwrap_err();
        assert_eq!(failure.exit(), Exit::Unknown);
        let text = failure.to_string();
        assert!(
            path.exists()
                && text.contains(&path.display().to_string())
                && text.contains("verbund retry y"),
            "{text}"
        );
        assert!(kept(&path, Ok(Accepted::Changed { version: 1 })).is_ok() && path.exists());
        assert!(kept(&path, Err(Failure::new("refused"))).is_err() && !path.exists());
    }
}
