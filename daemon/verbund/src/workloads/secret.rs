//! `verbund secret`, `verbund get secrets` and `verbund describe secret`: secrets of workloads.
//! Values are sealed in this process, for the sites that may run the workload.

pub mod recipients;
mod replaced;
mod seal;

use std::collections::BTreeSet;

use clap::Subcommand;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, say};
use verbund_model::catalogue::Order;
use verbund_model::resource::{Bundle, SealedSecret, Site};
use verbund_model::view::Kind;
use verbund_model::{SecretName, SiteName, WorkloadName};
use verbund_operations::cache::lists::Lists as _;
use verbund_operations::members::checklist::access::renewal;
use verbund_operations::members::former::Former;
use verbund_operations::workloads::files::{copied_secret, explain_copies};
use verbund_operations::workloads::secret::outline::{Needs, Source};
use verbund_operations::workloads::secret::{replacement, sites};
use verbund_texts::{listed, t};
use verbund_view::Table;
use verbund_view::checklist::copy_replacement;
use verbund_view::secrets::fingerprint;

use self::replaced::ConfirmReplaced;
use self::seal::{SecretReseal, SecretSet};
use crate::app::App;
use crate::output::{Format, print};

/// `secret`
#[derive(Subcommand)]
pub enum SecretCommand {
    Set(SecretSet),
    Reseal(SecretReseal),
    ConfirmReplaced(ConfirmReplaced),
}

pub async fn run(app: &App, command: SecretCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    match command {
        SecretCommand::Set(set) => seal::set(app, &client, set).await,
        SecretCommand::Reseal(reseal) => match reseal.data_dir.clone() {
            Some(directory) => seal::at_site(app, &client, &reseal, &directory).await,
            None => seal::reseal(app, &client, reseal).await,
        },
        SecretCommand::ConfirmReplaced(args) => replaced::confirm(app, &client, args).await,
    }
}

/// A secret, and which excluded members know it.
struct Exposure {
    secret: SealedSecret,
    /// Former members that could open it.
    sites: Vec<SiteName>,
    /// True if an organisation that chose present or earlier values was excluded.
    former: bool,
    /// True if the present owner was excluded. Then nobody can change the values.
    orphaned: bool,
}

impl Exposure {
    /// `taken` contains the workloads whose owner is a member now.
    fn of(secret: SealedSecret, former: &Former, taken: &BTreeSet<WorkloadName>) -> Self {
        let is_former = |owner| former.organisations.contains(owner);
        let has_former_owner = secret.owners().any(is_former);
        Self {
            sites: secret.exposed.intersection(&former.sites).cloned().collect(),
            former: has_former_owner,
            orphaned: is_former(&secret.organisation) && !taken.contains(&secret.workload),
            secret,
        }
    }

    fn is_known(&self) -> bool {
        self.former || !self.sites.is_empty()
    }

    fn shown(&self) -> String {
        let sites = self.sites.iter().map(ToString::to_string);
        let owner =
            if self.orphaned { t!("secret-owner-excluded") } else { t!("secret-former-owner") };
        listed(sites.chain(self.former.then_some(owner)))
    }
}

/// Returns the workloads whose owner is a member. Reads them only if an organisation was excluded.
async fn taken(client: &Client, former: &Former) -> Result<BTreeSet<WorkloadName>, Failure> {
    let workloads = if former.organisations.is_empty() {
        Vec::new()
    } else {
        client.list_some(Kind::Workload, "", &["organisation"]).await?.value
    };
    let owned = workloads.iter().filter(|workload| !former.owns(workload));
    owned.map(|workload| Ok(workload.metadata.name.parse()?)).collect()
}

/// Lists all secrets, or only those that excluded members know. Returns a failed check if there are
/// any of the latter.
pub async fn list(
    app: &App,
    client: &Client,
    workload: Option<&WorkloadName>,
    to_rotate: bool,
) -> Result<Exit, Failure> {
    let selector = workload.map(|name| format!("spec.workload={name}")).unwrap_or_default();
    let mut read = client.list_some(Kind::Secret, &selector, &[]).await?;
    let former = Former::read(client).await?;
    let taken = taken(client, &former).await?;

    // Nobody can replace the secrets of a deleted workload until it is applied again.
    let workloads = if to_rotate {
        client.list_parts(Kind::Workload, &["organisation"]).await?
    } else {
        Vec::new()
    };
    let workloads: BTreeSet<&str> =
        workloads.iter().map(|one| one.metadata.name.as_str()).collect();

    let mut rows: Vec<Exposure> = Vec::new();
    let mut kept = Vec::new();
    for resource in std::mem::take(&mut read.value) {
        let exposure = Exposure::of(from_resource(&resource)?, &former, &taken);
        if workload.is_none_or(|wanted| *wanted == exposure.secret.workload)
            && (!to_rotate
                || (exposure.is_known() && workloads.contains(exposure.secret.workload.as_str())))
        {
            rows.push(exposure);
            kept.push(resource);
        }
    }

    if app.output.format() != Format::Table {
        app.output.resources(&kept, read.index)?;
    } else if rows.is_empty() {
        say(&if to_rotate {
            t!("secret-none-to-rotate")
        } else {
            t!("resource-empty", kind = Kind::Secret.plural())
        });
    } else {
        print(&table(&rows).render())?;
        explain_copies(rows.iter().map(|row| &row.secret)).iter().for_each(|text| say(text));
        advise(client, &rows).await?;
    }
    Ok(if to_rotate && rows.iter().any(Exposure::is_known) { Exit::CheckFailed } else { Exit::Ok })
}

/// Prints how to replace the secrets that excluded members know.
async fn advise(client: &Client, rows: &[Exposure]) -> Result<(), Failure> {
    let (mut orders, mut workloads) = (Vec::new(), Vec::new());
    if rows.iter().any(Exposure::is_known) {
        let serves = |order: &Order| order.has_workload && order.serves(verbund_client::now());
        orders = client.selected(Kind::Order, "status.state!=closed", serves).await?;
        workloads = client.parts(Kind::Workload, &Needs::FIELDS).await?;
    }
    let is_given = |secret: &SealedSecret| {
        let workload = workloads.iter().find(|one| one.metadata.name == secret.workload.as_str());
        let needs = workload.map(|one| Needs::parse(one)).transpose()?;
        Ok::<_, Failure>(needs.is_some_and(|needs| needs.source(&secret.name) == Source::Given))
    };

    let (mut others, mut renewals) = (Vec::new(), BTreeSet::new());
    for row in rows.iter().filter(|row| row.is_known()) {
        let order = orders.iter().find(|order| order.name == row.secret.workload);
        match order {
            Some(order) if !row.orphaned && is_given(&row.secret)? => drop(renewals.insert(t!(
                "secret-rotate-order",
                order = order.name.as_str(),
                customer = order.customer.as_str(),
                command = renewal(order)
            ))),
            _ => others.push(row),
        }
    }
    to_do(&others).iter().chain(&renewals).for_each(|text| say(text));
    Ok(())
}

/// Returns advice about secrets that do not belong to an order.
fn to_do(rows: &[&Exposure]) -> Vec<String> {
    let known = rows.iter().filter(|exposure| exposure.is_known() && !exposure.orphaned);
    let copies: Vec<String> = known.clone().filter_map(|one| rotate_copy(&one.secret)).collect();
    let count = known.count() - copies.len();
    let orphaned: BTreeSet<&WorkloadName> = rows
        .iter()
        .filter(|exposure| exposure.orphaned)
        .map(|exposure| &exposure.secret.workload)
        .collect();
    let rotate = (count > 0).then(|| t!("secret-to-rotate", count = count));
    let delete =
        (!orphaned.is_empty()).then(|| t!("secret-orphaned", workloads = listed(orphaned)));
    rotate.into_iter().chain(copies).chain(delete).collect()
}

/// Returns how to replace a secret that `secret set` does not. Returns `None` for other secrets.
fn rotate_copy(secret: &SealedSecret) -> Option<String> {
    if Bundle::is_name(secret.name.as_str()) {
        return Some(t!("bundle-exposed", workload = secret.workload.as_str()));
    }
    Some(copy_replacement(secret.workload.as_str(), &copied_secret(secret)?))
}

fn table(rows: &[Exposure]) -> Table {
    let mut table = Table::new(vec![
        t!("column-workload"),
        t!("column-secret"),
        t!("column-revision"),
        t!("column-keys"),
        t!("column-recipients"),
        t!("column-known-to-excluded"),
    ]);

    for exposure in rows {
        let secret = &exposure.secret;
        table.row(vec![
            secret.workload.to_string(),
            secret.name.to_string(),
            secret.sealed.revision.to_string(),
            listed(&secret.sealed.keys),
            listed(secret.sealed.recipients.keys()),
            exposure.shown(),
        ]);
    }
    table
}

pub async fn show(
    client: &Client,
    workload: &WorkloadName,
    name: &SecretName,
) -> Result<Exit, Failure> {
    let secrets = replacement::named(client, workload, name).await?;
    let former = Former::read(client).await?;
    let taken = taken(client, &former).await?;
    let rows = secrets.into_iter().map(|(_, secret)| Exposure::of(secret, &former, &taken));
    let (rows, all) = (Vec::from_iter(rows), sites(client).await?);

    print(&Vec::from_iter(rows.iter().map(|row| description(row, &all))).join("\n"))?;
    explain_copies(rows.iter().map(|row| &row.secret)).iter().for_each(|text| say(text));
    advise(client, &rows).await?;
    Ok(Exit::Ok)
}

fn description(exposure: &Exposure, all: &[Site]) -> String {
    let secret = &exposure.secret;
    let mut table = Table::plain();
    let mut row = |name: String, text: String| table.fact(name, text);
    row(t!("column-workload"), secret.workload.to_string());
    row(t!("column-secret"), secret.name.to_string());
    row(t!("column-organisation"), secret.organisation.to_string());
    row(t!("column-revision"), secret.sealed.revision.to_string());
    row(t!("column-values-since"), secret.values_since.to_string());
    row(t!("column-keys"), listed(&secret.sealed.keys));
    row(t!("column-delegated"), if secret.delegated { t!("word-yes") } else { t!("word-no") });
    row(t!("column-exposed"), listed(&secret.exposed));
    row(t!("column-known-to-excluded"), exposure.shown());
    let facts = table.render();

    let mut table =
        Table::new(vec![t!("column-site"), t!("column-sealing-key"), t!("column-can-open")]);
    for (site, recipient) in &secret.sealed.recipients {
        let found = all.iter().find(|found| found.name == *site);
        let can_open = match found {
            Some(found) if !found.standing.is_member() => t!("secret-excluded"),
            Some(found) if found.sealing_key == recipient.key => t!("word-yes"),
            _ => t!("secret-other-key"),
        };
        table.row(vec![site.to_string(), fingerprint(&recipient.key), can_open]);
    }
    format!("{facts}\n{}", table.render())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn secrets_known_to_excluded_members_are_marked() {
        let former = Former {
            sites: ["ost".parse().unwrap()].into(),
            organisations: ["lgln".parse().unwrap()].into(),
        };
        let exposure = |organisation: &str, exposed: &[&str], taken: &[&str]| {
            let sealed = json!({ "revision": 1, "keys": ["password"], "recipients": {}, "ciphertext": "AQ==" });
            let secret = serde_json::from_value(json!({
                "workload": "kfz", "name": "db", "organisation": organisation, "sealed": sealed, "valuesSince": 1,
                "delegated": false, "exposed": exposed,
            }));
            Exposure::of(
                secret.unwrap(),
                &former,
                &taken.iter().map(|name| name.parse().unwrap()).collect(),
            )
        };

        let (own, orphan, safe) = (
            exposure("dataport", &["nord", "ost"], &[]),
            exposure("lgln", &["nord"], &[]),
            exposure("dataport", &["nord"], &[]),
        );
        let taken = exposure("lgln", &["nord"], &["kfz"]);

        assert!(
            taken.is_known() && taken.shown() == t!("secret-former-owner"),
            "{}",
            taken.shown()
        );
        assert_eq!(to_do(&[&taken]), [t!("secret-to-rotate", count = 1_usize)]);

        assert_eq!([own.is_known(), orphan.is_known(), safe.is_known()], [true, true, false]);
        assert_eq!(own.shown(), "ost");
        assert_eq!(orphan.shown(), t!("secret-owner-excluded"));
        let texts = to_do(&[&own, &orphan, &safe]);
        assert_eq!(texts[0], t!("secret-to-rotate", count = 1_usize));
        assert!(
            texts[1].contains("kfz") && texts[1].contains("verbund delete workload"),
            "{texts:?}"
        );
    }
}
