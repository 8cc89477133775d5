//! Deletes a resource of any kind. [`preview`] says what depends on it, and [`submit`] deletes it.
//! Orders end by the rules of [`crate::services::order::ending`].

use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_identity::Precondition;
use verbund_model::catalogue::{Order, OrderStep};
use verbund_model::resource::{Hosting, Workload};
use verbund_model::view::Kind;
use verbund_model::{Accepted, CatalogueName, ClusterName, Command, OrgName, WorkloadName};
use verbund_texts::{listed, t};

use crate::action::{self, Loss, SubmitError};
use crate::cache::lists::Lists;
use crate::documents::values::{deletable, user_role};
use crate::members::{evidence, finding, invitation, node, policy, user};
use crate::workloads::data::{self, erasing};
use crate::workloads::silence::Silences;
use crate::workloads::{cluster, consent, hosting, kept, placing, secret, ticket};

/// What a deletion would do.
pub struct Preview {
    /// The resource, such as `workloads/kfz`.
    pub what: String,
    pub risks: Vec<Risk>,
    command: Command,
    /// The workload whose data is deleted, too.
    erased: Option<WorkloadName>,
    /// True if an earlier run has deleted the workload, but not its data.
    pub is_deleted: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Risk {
    /// The workload stops. `copies` says where it runs.
    Runs { workload: WorkloadName, copies: String },
    /// The workload's data stays, or is deleted with it. `objects` has a line for each cluster.
    Data { workload: WorkloadName, objects: Vec<String>, will_be_lost: bool },
    /// The clusters cannot be asked for the data that stays, for this translated reason.
    UnknownData(String),
    /// These clusters of former members keep any data that they have.
    LeftAtFormerMembers { workload: WorkloadName, clusters: Vec<ClusterName> },
    /// This many orders continue without their catalogue entry.
    OpenOrders(usize),
    /// The site hosts everybody again, with these effects.
    Hosting(hosting::Effects),
}

impl action::Risk for Risk {
    fn loss(&self) -> Option<Loss> {
        matches!(self, Self::Data { will_be_lost: true, .. }).then_some(Loss::DataLoss)
    }

    fn text(&self) -> String {
        match self {
            Self::Runs { workload, copies } => {
                t!("delete-runs", workload = workload.as_str(), copies = copies.as_str())
            }
            Self::Data { workload: name, objects, will_be_lost } => {
                let (workload, objects) = (name.as_str(), objects.join("\n  "));
                if *will_be_lost {
                    return format!("{}\n  {objects}", t!("delete-with-data", workload = workload));
                }
                let command = kept::delete_command(name, None);
                let way_out = t!("delete-keeps-data-way", command = command);
                format!("{}\n  {objects}\n{way_out}", t!("delete-keeps-data", workload = workload))
            }
            Self::LeftAtFormerMembers { workload, clusters } => {
                data::left_at_former(workload, clusters)
            }
            Self::UnknownData(reason) => t!("data-unknown", reason = reason.as_str()),
            Self::OpenOrders(count) => t!("order-entry-has-orders", count = *count),
            Self::Hosting(effects) => effects.lines().join("\n"),
        }
    }
}

/// Fails if the resource belongs to another organisation than the user has named.
pub async fn check_owner(
    client: &Client,
    kind: Kind,
    name: &str,
    named: &OrgName,
) -> Result<(), Failure> {
    let read = client.get(kind, name).await?;
    let owner = read.as_ref().and_then(|read| read.value.spec["organisation"].as_str());

    owner.filter(|owner| *owner != named.as_str()).map_or(Ok(()), |owner| {
        let what = format!("{}/{name}", kind.plural());
        Err(Failure::usage(t!(
            "delete-other-owner",
            what = what,
            owner = owner,
            named = named.as_str()
        )))
    })
}

/// Plans a deletion, and changes nothing. The data of a workload is part of it only if its loss is
/// `accepted`. Fails if resources of this kind cannot be deleted.
pub async fn preview(
    client: &Client,
    kind: Kind,
    name: &str,
    accepted: &[Loss],
) -> Result<Preview, Failure> {
    let command = command(kind, name)?;
    let (mut risks, mut erased, mut is_deleted) = (Vec::new(), None, false);

    match &command {
        Command::DeleteWorkload { name } if accepted.contains(&Loss::DataLoss) => {
            let workload = client.named::<Workload>(Kind::Workload, name.as_str()).await?;
            let data::OfMembers { copies, former } =
                data::of_members(client, data::everywhere(client, name).await?).await?;
            let stored = stored(name, &copies, true);
            if workload.is_none() && stored.is_none() {
                return Err(super::none(kind, name.as_str()));
            }
            check_may_erase(client, name, &copies)?;

            risks.extend(runs(client, name).await?.into_iter().chain(stored));
            if !former.is_empty() {
                risks.push(Risk::LeftAtFormerMembers { workload: name.clone(), clusters: former });
            }
            (erased, is_deleted) = (Some(name.clone()), workload.is_none_or(|one| one.deleting));
        }
        Command::DeleteWorkload { name } => {
            data::check_outlives_deletion(client).await?;
            risks.extend(runs(client, name).await?);

            // The data stays, so the deletion does not depend on this list.
            risks.extend(match data::everywhere(client, name).await {
                Ok(copies) => stored(name, &copies, false),
                Err(failure) => Some(Risk::UnknownData(failure.problem().to_owned())),
            });
        }
        Command::DeleteCatalogueEntry { name } => risks.extend(open_orders(client, name).await?),
        Command::Delete { kind: Kind::Hosting, name } => {
            client.get(kind, name).await?.ok_or_else(|| super::none(kind, name))?;
            let effects = hosting::preview(client, Hosting::open(name.parse()?)).await?;
            risks.extend(effects.map(Risk::Hosting));
        }
        _ => {}
    }
    Ok(Preview { what: format!("{}/{name}", kind.plural()), risks, command, erased, is_deleted })
}

/// Fails if the caller could delete the workload, but not its data.
fn check_may_erase(
    client: &Client,
    name: &WorkloadName,
    copies: &[data::CopyData],
) -> Result<(), Failure> {
    let mut found = copies.iter().flat_map(|copy| copy.found.iter().flatten());
    if client.is_signed_in() && found.any(data::has_data) {
        let remedy = t!("erase-needs-key-remedy", command = kept::delete_command(name, None));
        return Err(Failure::new(t!("erase-needs-key", workload = name.as_str())).remedy(remedy));
    }
    Ok(())
}

/// Deletes the resource. Fails if `version` is given, and the resource has another one.
pub async fn submit(
    client: &Client,
    preview: &Preview,
    version: Option<u64>,
    accepted: &[Loss],
) -> Result<Accepted, SubmitError<Risk>> {
    action::check(&preview.risks, accepted)?;

    // A version also protects the data, so the log must check it.
    if preview.is_deleted && version.is_none() {
        return Ok(Accepted::Unchanged { version: 0 });
    }

    let (about, command) = (preview.about(), preview.command.clone());
    let precondition = version.map(Precondition::Version);
    Ok(client.write_if(Change { about, command, precondition }).await?)
}

/// Follows [`submit`]. If the loss of a workload's data was accepted, waits until it has stopped, and
/// deletes the data. Returns the clusters that had some.
pub async fn erase(client: &Client, preview: &Preview) -> Result<erasing::Cleared, Failure> {
    match &preview.erased {
        Some(workload) => erasing::after_deletion(client, workload).await,
        None => Ok(erasing::Cleared::new()),
    }
}

impl Preview {
    /// Returns true if [`erase`] must wait until the workload has stopped.
    #[must_use]
    pub fn waits_for_stop(&self) -> bool {
        self.erased.is_some() && self.risks.iter().any(|risk| matches!(risk, Risk::Runs { .. }))
    }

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

    let copies = placing::line(&placement, &Silences::ask(client).await?);
    Ok(Some(Risk::Runs { workload: name.clone(), copies }))
}

fn stored(name: &WorkloadName, copies: &[data::CopyData], will_be_lost: bool) -> Option<Risk> {
    let line = |copy: &data::CopyData| {
        let found = copy.found.iter().flatten().find(|found| data::has_data(found));
        let objects = match found {
            Some(found) => listed(found.objects.iter().map(data::named)),
            None if copy.failed.is_some() && (will_be_lost || copy.role.is_some()) => {
                t!("delete-data-unknown")
            }
            None => return None,
        };
        Some(format!("{}: {objects}", copy.cluster))
    };

    let objects: Vec<String> = copies.iter().filter_map(line).collect();
    (!objects.is_empty()).then(|| Risk::Data { workload: name.clone(), objects, will_be_lost })
}

pub(crate) async fn open_orders(
    lists: &impl Lists,
    entry: &CatalogueName,
) -> Result<Option<Risk>, Failure> {
    let is_open = |order: &Order| !order.state.is_final();
    let open = lists.selected(Kind::Order, &format!("spec.entry={entry}"), is_open).await?;
    Ok((!open.is_empty()).then_some(Risk::OpenOrders(open.len())))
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
            let remedy = match kind {
                Kind::StoredData => t!("data-clear-with", command = "verbund delete data WORKLOAD"),
                _ => t!("delete-not-possible-remedy", kinds = listed(deletable())),
            };
            return Err(
                Failure::usage(t!("delete-not-possible", kind = kind.plural())).remedy(remedy)
            );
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
