//! `secret set` and `secret reseal`: seals values that the user provides. [`preview`] says for
//! which sites, and [`submit`] seals them.

use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_keys::SecretValues;
use verbund_model::catalogue::Order;
use verbund_model::resource::{Cluster, CopyRole, SealedSecret, Workload};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, OrgName, SecretName, SiteName, WorkloadName};
use verbund_texts::{listed, t};

use super::outline::{Needs, Source};
use super::recipients::{self, Recipients};
use super::{Origin, Put, SecretToSeal, existing, find, manifests, put};
use crate::action::{self, Loss, SubmitError};
use crate::cache::lists::Lists as _;
use crate::members::checklist::access::renewal;
use crate::workloads::database::authority;
use crate::workloads::placing;

pub struct Request {
    pub workload: WorkloadName,
    pub name: SecretName,
    pub values: Values,
    /// The recipients. If empty, the sites at which the workload might run.
    pub sites: Vec<SiteName>,
    /// Whether recipients may seal it for further sites. `None` keeps the setting; for a new
    /// secret, it means no.
    pub delegate: Option<bool>,
}

/// What the user says about the values.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Values {
    New,
    /// The secret has them already, and only its recipients change.
    Same,
    /// They are created here: a new CA for the workload's database.
    NewAuthority,
}

/// A secret that is ready to be sealed.
pub struct Preview {
    request: Request,
    workload: Workload,
    values: SecretValues,
    old: Option<(u64, SealedSecret)>,
    pub to: Recipients,
    pub risks: Vec<Risk>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Risk {
    /// The workload's document does not name the secret.
    Unused { workload: WorkloadName, secret: SecretName },
    /// A copy is at a site that is not a recipient.
    CopyCannotOpen { workload: WorkloadName, site: SiteName, cluster: ClusterName },
    /// The workload belongs to an order, whose customer keeps the old access data.
    Ordered { order: WorkloadName, customer: OrgName, command: String },
}

impl action::Risk for Risk {
    fn loss(&self) -> Option<Loss> {
        None
    }

    fn text(&self) -> String {
        match self {
            Self::Unused { workload, secret } => {
                t!("secret-not-named", workload = workload.as_str(), secret = secret.as_str())
            }
            Self::CopyCannotOpen { workload, site, cluster } => t!(
                "secret-runs-elsewhere",
                workload = workload.as_str(),
                site = site.as_str(),
                cluster = cluster.as_str()
            ),
            Self::Ordered { order, customer, command } => t!(
                "secret-of-order",
                order = order.as_str(),
                customer = customer.as_str(),
                command = command.as_str()
            ),
        }
    }
}

/// Checks the values and finds the recipients. Calls `read` only if the workload exists. Fails if
/// values that should be the same have other keys.
pub async fn preview(
    client: &Client,
    request: Request,
    read: impl FnOnce() -> Result<SecretValues, Failure>,
) -> Result<Preview, Failure> {
    let workload = placing::workload(client, &request.workload).await?;
    let old = match request.values {
        Values::New | Values::NewAuthority => find(client, &workload.name, &request.name).await?,
        Values::Same => Some(existing(client, &workload.name, &request.name).await?),
    };

    let source = Needs::of(&workload).source(&request.name);
    let values = match request.values {
        Values::NewAuthority if source == Source::Authority => {
            authority::create(&workload.name, &request.name)?
        }
        Values::NewAuthority => {
            let (secret, workload) = (request.name.as_str(), workload.name.as_str());
            return Err(Failure::usage(t!(
                "secret-not-a-ca",
                secret = secret,
                workload = workload
            )));
        }
        _ => manifests::as_named(&workload, &request.name, read()?)?,
    };
    manifests::check_hosts(&workload, &request.name, &values)?;
    if let (Values::Same, Some((_, old))) = (request.values, &old)
        && values.keys() != old.sealed.keys
    {
        let (found, wanted) = (listed(values.keys()), listed(&old.sealed.keys));
        return Err(Failure::usage(t!("secret-other-keys", found = found, wanted = wanted)));
    }

    let to = recipients::resolve(client, &workload.name, &request.sites).await?;
    let mut risks = risks(client, &workload, &request.name, &to).await?;
    if request.values == Values::New && source == Source::Given {
        risks.extend(ordered(client, &workload.name).await?);
    }
    Ok(Preview { request, workload, values, old, to, risks })
}

/// Seals the values and stores them. Fails if the secret has changed since the preview.
pub async fn submit(
    client: &Client,
    preview: &Preview,
    accepted: &[Loss],
) -> Result<Put, SubmitError<Risk>> {
    let Preview { request, workload, values, old, to, risks } = preview;
    action::check(risks, accepted)?;

    let origin = match request.values {
        Values::New => Origin::Given,
        Values::Same => Origin::Same,
        Values::NewAuthority => Origin::Generated,
    };
    let to_seal = SecretToSeal { workload, name: &request.name, values, to, origin };
    let was_delegated = old.as_ref().is_some_and(|(_, old)| old.delegated);
    Ok(put(client, &to_seal, request.delegate.unwrap_or(was_delegated), old.clone()).await?)
}

async fn ordered(client: &Client, workload: &WorkloadName) -> Result<Option<Risk>, Failure> {
    let order = client.named::<Order>(Kind::Order, workload.as_str()).await?;
    let order = order.filter(|order| order.has_workload && order.serves(verbund_client::now()));
    Ok(order.map(|order| Risk::Ordered {
        order: order.name.clone(),
        customer: order.customer.clone(),
        command: renewal(&order),
    }))
}

async fn risks(
    client: &Client,
    workload: &Workload,
    name: &SecretName,
    to: &Recipients,
) -> Result<Vec<Risk>, Failure> {
    if !workload.spec.sealed().any(|needed| needed == name) {
        return Ok(vec![Risk::Unused { workload: workload.name.clone(), secret: name.clone() }]);
    }

    let placement = placing::placement(client, &workload.name).await?;
    let copies = placement.map(|placement| placement.copies).unwrap_or_default();
    let mut risks = Vec::new();
    for copy in copies {
        if copy.role != CopyRole::Stopping
            && let Some(at) = client.named::<Cluster>(Kind::Cluster, copy.cluster.as_str()).await?
            && !to.contains_key(&at.site)
        {
            let (workload, site) = (workload.name.clone(), at.site.clone());
            risks.push(Risk::CopyCannotOpen { workload, site, cluster: copy.cluster });
        }
    }
    Ok(risks)
}
