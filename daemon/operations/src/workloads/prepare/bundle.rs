//! Decides whether a workload gets a bundle and for which sites, and uploads it.

use std::collections::BTreeSet;
use std::sync::Arc;

use tokio::sync::OnceCell;
use verbund_client::Client;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_keys::secret::{SealingContext, What};
use verbund_keys::{bundle, seal_secret};
use verbund_machine::planner::Rule;
use verbund_machine::{check_bundled, declare_bundle};
use verbund_model::resource::{
    Access, Bundle, BundlePart, Der, Policy, Postgres, SealedSecret, Workload,
};
use verbund_model::view::Kind;
use verbund_model::{Command, SecretName, SiteName};
use verbund_texts::{listed, t};

use crate::cache::lists::Lists as _;
use crate::documents::document::manifests;
use crate::workloads::bundle::pack;
use crate::workloads::secret::recipients::{self, Recipients};
use crate::workloads::secret::{self, find};

/// Which workloads of a command get a bundle.
#[derive(Clone, Default)]
pub struct Sealing {
    /// `None` seals manifests that are too large or already sealed, and all if the federation's
    /// access is by need to know.
    wanted: Option<bool>,
    /// The recipients of a first bundle whose workload names no sites. If empty, all that fit.
    first: BTreeSet<SiteName>,
    /// Read once for all workloads.
    is_need_to_know: Arc<OnceCell<bool>>,
}

impl Sealing {
    #[must_use]
    pub fn new(wanted: Option<bool>) -> Self {
        Self { wanted, ..Self::default() }
    }

    /// Returns the sealing for copies of a stored workload. Those of a bundle get its recipients.
    pub(crate) async fn like(client: &Client, original: &Workload) -> Result<Self, Failure> {
        let Some(key) = key_of(client, Some(original)).await? else { return Ok(Self::default()) };
        Ok(Self { first: key.sealed.recipients.into_keys().collect(), ..Self::new(Some(true)) })
    }

    /// Returns true if a workload gets a bundle. Fails if the log would accept it in neither form.
    pub(super) async fn seals(
        &self,
        client: &Client,
        workload: &Workload,
        stored: Option<&Workload>,
    ) -> Result<bool, Failure> {
        let plain = manifests::check_plain_size(workload);
        let is_sealed = stored.is_some_and(|stored| stored.spec.bundle().is_some());
        let seals = match self.wanted {
            _ if workload.spec.manifests.is_empty() => false,
            Some(wanted) => wanted,
            None => plain.is_err() || is_sealed || self.is_need_to_know(client).await?,
        };

        if !seals {
            return plain.map(|()| false).map_err(Failure::new);
        }
        Ok(true)
    }

    async fn is_need_to_know(&self, client: &Client) -> Result<bool, Failure> {
        let read = || async {
            let policy = client.named::<Policy>(Kind::Policy, Policy::FEDERATION).await?;
            Ok(policy.is_some_and(|policy| policy.access() == Access::NeedToKnow))
        };
        self.is_need_to_know.get_or_try_init(read).await.copied()
    }
}

/// Returns the secret with the key of a stored workload's bundle.
pub(super) async fn key_of(
    client: &Client,
    stored: Option<&Workload>,
) -> Result<Option<SealedSecret>, Failure> {
    let Some((stored, name)) = stored.and_then(|one| Some((one, one.spec.bundle()?))) else {
        return Ok(None);
    };
    Ok(find(client, &stored.name, name).await?.map(|(_, key)| key))
}

/// Returns a workload with only the declaration of its manifests. A plan for it assumes that every
/// site can open them.
pub(super) fn declared(workload: &Workload, name: SecretName) -> Workload {
    let mut declared = workload.clone();
    declared.spec.manifests = declare_bundle(name, &workload.spec.manifests).to_manifests();
    declared
}

pub(super) fn new_name() -> Result<SecretName, Failure> {
    Bundle::name(rand::random()).parse().map_err(Failure::internal)
}

/// The bundle that a workload will have.
pub(super) struct NextBundle {
    declared: Bundle,
    /// `None` for a first bundle, which is sealed for the sites that fit.
    to: Option<Recipients>,
    /// The present bundle, if all of these sites can open it.
    equivalent: Option<SecretName>,
    /// True if that is also the next one.
    pub(super) is_stored: bool,
}

impl NextBundle {
    /// `key` belongs to the present bundle, and `now` is the present workload, opened if possible.
    /// Fails if no site would run these manifests.
    pub(super) async fn of(
        client: &Client,
        how: &Sealing,
        workload: &Workload,
        now: Option<&Workload>,
        key: Option<&SealedSecret>,
    ) -> Result<Self, Failure> {
        // A site declares its own properties, so it never becomes a recipient merely by fitting.
        let named: BTreeSet<&SiteName> = match (&workload.spec.requirements.sites, key) {
            (sites, _) if !sites.is_empty() => sites.iter().collect(),
            (_, Some(key)) => key.sealed.recipients.keys().collect(),
            (_, None) => how.first.iter().collect(),
        };
        let mut to = None;
        if !named.is_empty() {
            let mut sites = secret::sites(client).await?;
            sites.retain(|site| site.standing.is_member() && named.contains(&site.name));
            to = Some(Recipients::from_iter(
                sites.into_iter().map(|one| (one.name, one.sealing_key)),
            ));
        }

        let equivalent = key.zip(to.as_ref()).filter(|(key, to)| recipients::can_open(key, to));
        let same = equivalent.filter(|(key, to)| {
            key.sealed.recipients.keys().eq(to.keys())
                && key.organisation == workload.organisation
                && now.is_some_and(|now| now.spec.manifests == workload.spec.manifests)
        });
        let name = same.map_or_else(new_name, |(key, _)| Ok(key.name.clone()))?;
        let (is_stored, equivalent) = (same.is_some(), equivalent.map(|(key, _)| key.name.clone()));

        let declared = declare_bundle(name, &workload.spec.manifests);
        let next = Self { declared, to, equivalent, is_stored };
        check_bundled(&next.stored(workload), &workload.spec.manifests)
            .map_err(|refusal| client.refused(workload.name.as_str(), &refusal))?;
        Ok(next)
    }

    /// Returns a workload in the form in which the log gets it.
    pub(super) fn stored(&self, workload: &Workload) -> Workload {
        self.named(workload, &self.declared.name)
    }

    /// Returns a workload that is planned as the stored one will be after the upload.
    pub(super) fn planned(&self, workload: &Workload) -> Workload {
        if let Some(equivalent) = &self.equivalent {
            return self.named(workload, equivalent);
        }

        let mut planned = self.stored(workload);
        planned.spec.sealed_manifests.remove(&self.declared.name);
        self.narrow(&mut planned);
        planned
    }

    /// Keeps a workload that does not name the bundle yet at the sites of the recipients.
    pub(super) fn narrow(&self, workload: &mut Workload) {
        let sites = &mut workload.spec.requirements.sites;
        if sites.is_empty() {
            sites.extend(self.to.iter().flat_map(Recipients::keys).cloned());
        }
    }

    fn named(&self, workload: &Workload, name: &SecretName) -> Workload {
        let mut named = workload.clone();
        named.spec.manifests =
            Bundle { name: name.clone(), ..self.declared.clone() }.to_manifests();
        named.spec.sealed_manifests.insert(name.clone());
        named
    }

    /// Returns the recipients, or none if no site fits. `workload` names only secrets that exist.
    pub(super) async fn recipients(
        &self,
        client: &Client,
        workload: &Workload,
    ) -> Result<Recipients, Failure> {
        if let Some(to) = &self.to {
            return Ok(to.clone());
        }

        let mut asked = self.stored(workload);
        // Their zone may be among the same documents.
        asked.spec.names.clear();
        let report = client.plan(&asked).await?.value.plan.report;

        // A customer can consent only to a workload that exists. A site may install the operator of
        // a database later.
        let has_database = workload.spec.requirements.kinds.contains(&Postgres::required_kind());
        let ignored = [Some(Rule::Consent), has_database.then_some(Rule::ApiKinds)];
        recipients::in_report(client, report, &Vec::from_iter(ignored.into_iter().flatten())).await
    }

    /// Seals the manifests of a workload with a new key, and uploads them. Until the workload is
    /// applied, that changes nothing.
    pub(super) async fn upload(
        &self,
        client: &Client,
        workload: &Workload,
        to: &Recipients,
        tell: &mut (dyn FnMut(&str) + Send),
    ) -> Result<(), Failure> {
        let (Workload { organisation, .. }, name) = (workload, &self.declared.name);
        let shown = workload.name.as_str();
        if to.is_empty() {
            return Err(Failure::new(t!("bundle-nowhere", workload = shown))
                .remedy(t!("bundle-nowhere-remedy"))
                .exit_with(Exit::NotPlaceable));
        }

        let (values, ciphertext) = bundle::encrypt(pack(workload)?)?;
        let what = What::Secret { organisation, workload: &workload.name, name };
        let context =
            SealingContext { federation: &client.context().federation, what, revision: 1 };
        let mut key = Some(seal_secret(&context, &values, to)?);

        let count = u8::try_from(ciphertext.len().div_ceil(Bundle::PART_BYTES))?;
        for (number, bytes) in (0..count).zip(ciphertext.chunks(Bundle::PART_BYTES)) {
            let part = BundlePart {
                workload: workload.name.clone(),
                organisation: organisation.clone(),
                name: name.clone(),
                number,
                count,
                key: key.take(),
                ciphertext: Der(bytes.to_vec()),
            };
            let about = t!(
                "about-bundle",
                workload = shown,
                number = u32::from(number) + 1,
                count = u32::from(count)
            );
            client.write(about, Command::UploadBundle(part)).await?;
        }

        let sites = listed(to.keys());
        tell(&match self.to {
            Some(_) => t!("bundle-sealed", workload = shown, sites = sites),
            None => t!("bundle-sealed-first", workload = shown, sites = sites),
        });
        Ok(())
    }
}
