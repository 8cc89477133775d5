//! Deletes a resource of any kind. [`preview`] says what depends on it, and [`submit`] deletes it.
//! Orders end by the rules of [`crate::services::order::ending`].

use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_identity::Precondition;
use verbund_model::catalogue::{Order, OrderStep};
use verbund_model::view::Kind;
use verbund_model::{Accepted, CatalogueName, Command, WorkloadName};
use verbund_texts::{listed, t};

use crate::action::{self, Loss, SubmitError};
use crate::cache::lists::Lists as _;
use crate::documents::values::{deletable, user_role};
use crate::members::{evidence, finding, invitation, node, policy, user};
use crate::workloads::silence::Silences;
use crate::workloads::{cluster, consent, placing, secret, ticket};

/// What a deletion would do.
pub struct Preview {
    /// The resource, such as `workloads/kfz`.
    pub what: String,
    pub risks: Vec<Risk>,
    command: Command,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Risk {
    /// The workload stops. `copies` says where it runs.
    Runs { workload: WorkloadName, copies: String },
    /// This many orders continue without their catalogue entry.
    OpenOrders(usize),
}

impl action::Risk for Risk {
    fn loss(&self) -> Option<Loss> {
        None
    }

    fn text(&self) -> String {
        match self {
            Self::Runs { workload, copies } => {
                t!("delete-runs", workload = workload.as_str(), copies = copies.as_str())
            }
            Self::OpenOrders(count) => t!("order-entry-has-orders", count = *count),
        }
    }
}

/// Plans a deletion, and changes nothing. Fails if resources of this kind cannot be deleted.
pub async fn preview(client: &Client, kind: Kind, name: &str) -> Result<Preview, Failure> {
    let command = command(kind, name)?;
    let risk = match &command {
        Command::DeleteWorkload { name } => runs(client, name).await?,
        Command::DeleteCatalogueEntry { name } => open_orders(client, name).await,
        _ => None,
    };
    Ok(Preview { what: format!("{}/{name}", kind.plural()), risks: Vec::from_iter(risk), command })
}

/// Deletes the resource. Fails if `version` is given, and the resource has another one.
pub async fn submit(
    client: &Client,
    preview: &Preview,
    version: Option<u64>,
    accepted: &[Loss],
) -> Result<Accepted, SubmitError<Risk>> {
    action::check(&preview.risks, accepted)?;

    let (about, command) = (preview.about(), preview.command.clone());
    let precondition = version.map(Precondition::Version);
    Ok(client.write_if(Change { about, command, precondition }).await?)
}

impl Preview {
    /// Names the deletion in messages about it.
    #[must_use]
    pub fn about(&self) -> String {
        t!("about-delete", what = self.what.as_str())
    }
}

async fn runs(client: &Client, name: &WorkloadName) -> Result<Option<Risk>, Failure> {
    let placement = placing::placement(client, name).await?;
    let Some(placement) = placement.filter(|placement| !placement.copies.is_empty()) else {
        return Ok(None);
    };

    let copies = placing::line(&placement, &Silences::ask(client).await);
    Ok(Some(Risk::Runs { workload: name.clone(), copies }))
}

async fn open_orders(client: &Client, entry: &CatalogueName) -> Option<Risk> {
    let is_open = |order: &Order| !order.state.is_final();
    // A site of an earlier release does not know orders.
    let open = client.selected(Kind::Order, &format!("spec.entry={entry}"), is_open).await.ok()?;
    (!open.is_empty()).then_some(Risk::OpenOrders(open.len()))
}

/// Returns the command that deletes a resource. Fails if the kind has none.
fn command(kind: Kind, name: &str) -> Result<Command, Failure> {
    let parts = |problem| name.split_once('.').ok_or_else(|| Failure::usage(problem));

    Ok(match kind {
        Kind::CatalogueEntry => Command::DeleteCatalogueEntry { name: name.parse()? },
        Kind::Policy => policy::delete(name.parse()?).command,
        Kind::Invitation => invitation::revoke(name.parse()?).command,
        Kind::Node => node::remove(name.parse()?).command,
        Kind::Workload => Command::DeleteWorkload { name: name.parse()? },
        Kind::Order => Command::Order { name: name.parse()?, step: OrderStep::End {} },
        Kind::Evidence => evidence::delete(name.parse()?).command,
        Kind::Finding => finding::delete(name.parse()?).command,
        Kind::Cluster => cluster::remove(name.parse()?).command,
        Kind::Consent => consent::withdraw(name.parse()?).command,
        Kind::Change => ticket::close_change(name.parse()?, String::new()).command,
        Kind::Incident => ticket::close_incident(name.parse()?).command,
        Kind::User => {
            let (organisation, id) = parts(t!("delete-user-name", name = name))?;
            user::delete(organisation.parse()?, id.parse()?).command
        }
        Kind::RoleBinding => {
            let malformed = || Failure::usage(t!("delete-user-name", name = name));
            let (whole, role) = name.rsplit_once('.').ok_or_else(malformed)?;
            let (organisation, id) = whole.split_once('.').ok_or_else(malformed)?;
            let role = user_role(role).map_err(Failure::usage)?;
            user::unbind_role(organisation.parse()?, id.parse()?, role).command
        }
        Kind::LicenceVeto => {
            let (site, workload) = parts(t!("delete-veto-name", name = name))?;
            Command::LiftLicenceVeto { site: site.parse()?, workload: workload.parse()? }
        }
        Kind::Secret => {
            let (workload, name) = parts(t!("delete-secret-name", name = name))?;
            secret::delete(workload.parse()?, name.parse()?).command
        }
        kind if kind.written_from().is_some() => Command::Delete { kind, name: name.to_owned() },
        _ => {
            return Err(Failure::usage(t!("delete-not-possible", kind = kind.plural()))
                .remedy(t!("delete-not-possible-remedy", kinds = listed(deletable()))));
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::documents::values::is_deletable;

    #[test]
    fn deletable_kinds_have_a_deletion_command() {
        for kind in Kind::ALL {
            let refused = command(*kind, "x").err().map(|failure| failure.problem().to_owned());
            let impossible = refused == Some(t!("delete-not-possible", kind = kind.plural()));
            assert_ne!(is_deletable(*kind), impossible, "{kind:?}");
        }
    }
}
