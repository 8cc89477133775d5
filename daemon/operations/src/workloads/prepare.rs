//! Prepares a workload for planning and applying: its Secrets are sealed, and values that its chart
//! would generate again are kept.

mod amounts;
mod bundle;
mod clusters;
mod fixed;
mod generated;
mod limits;
mod lost;
mod note;
mod pod_security;
mod split;
mod stored;

use serde_json::json;
use sha2::{Digest as _, Sha256};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource};
use verbund_keys::SecretValues;
use verbund_machine::DryRun;
use verbund_machine::limits::MAX_CIPHERTEXT;
use verbund_machine::planner::Rule;
use verbund_model::resource::{Data, FailoverAuthority, SealedSecret, Workload};
use verbund_model::view::{Kind, Resource};
use verbund_model::{Hash, SecretName, WorkloadName};
use verbund_texts::{listed, t};

use self::bundle::NextBundle;
pub use self::bundle::Sealing;
pub(super) use self::fixed::without_part_names;
use self::generated::Generated;
pub use self::generated::Renew;
use self::note::Note;
use self::stored::Stored;
use crate::documents::document::amounts::keep_stored;
use crate::documents::document::{Described, volatile};
use crate::workloads::apply::SecretsAmong;
use crate::workloads::database::authority;
use crate::workloads::files::manifests::Advice;
use crate::workloads::secret::among::{GivenAuthority, Parted, may_be_secret, part};
use crate::workloads::secret::recipients::Recipients;
use crate::workloads::secret::{Origin, find, recipients, replacement};
use crate::workloads::{database, secret};

const FIXED: &str = SealedSecret::OF_MANIFESTS;
/// Prefix of the sealed secrets with generated values from charts.
const GENERATED: &str = "generated-";

/// Returns true if sealed manifests of this name are only Secrets, which `apply` has sealed itself.
pub fn holds_only_secrets(name: &SecretName) -> bool {
    SealedSecret::is_of_manifests(name) || holds_generated_values(name)
}

pub(super) fn holds_generated_values(name: &SecretName) -> bool {
    name.as_str().starts_with(GENERATED)
}

/// A secret in the state, with its version.
type Old = Option<(u64, SealedSecret)>;

/// A workload that can be planned and applied.
pub struct Ready {
    /// The next version with its manifests. The log gets [`Self::applied`].
    pub workload: Workload,
    /// The present version, with its manifests unless its bundle cannot be opened.
    pub now: Option<Workload>,
    /// The present version as the log has it.
    pub(super) stored: Option<Workload>,
    /// The key of its bundle.
    pub(super) key: Option<SealedSecret>,
    bundle: Option<NextBundle>,
    /// Its version, or 0.
    pub(super) version: u64,
    /// Names of the Secrets among the manifests.
    pub secrets: Vec<String>,
    /// Digest of what a plan binds besides the placement.
    bound: Hash,
    /// Secrets that this command seals.
    parts: Vec<Part>,
    /// Secrets that stay as they were sealed.
    kept: Vec<SealedSecret>,
    /// Translated notes about its manifests.
    remarks: Vec<String>,
}

/// A secret to be sealed.
struct Part {
    name: SecretName,
    values: SecretValues,
    old: Old,
    /// True if the values are unchanged. The secret is then sealed only if a site cannot open it
    /// yet.
    same: bool,
    delegated: bool,
}

impl Part {
    /// Returns true if this version of the workload already had these values. An interrupted `apply`
    /// may have sealed them later.
    fn is_unchanged_since(&self, version: u64) -> bool {
        let is_newer = |(stored, old): &(u64, SealedSecret)| {
            *stored > version && old.values_since == old.sealed.revision
        };
        self.same && !self.old.as_ref().is_some_and(is_newer)
    }
}

/// Compares a workload with the current state. Changes nothing. Fails if the values that its chart
/// generates cannot be kept.
pub async fn ready(
    client: &Client,
    described: &Described,
    how: &SecretsAmong,
) -> Result<Ready, Failure> {
    let read = client.get(Kind::Workload, described.workload.name.as_str()).await?;
    ready_from(client, described, how, read.map(|read| read.value).as_ref()).await
}

/// Like [`ready`], if the caller has already read the workload, or has found that there is none.
pub(super) async fn ready_from(
    client: &Client,
    described: &Described,
    how: &SecretsAmong,
    read: Option<&Resource>,
) -> Result<Ready, Failure> {
    let name = described.workload.name.clone();
    let in_log: Option<Workload> = read.map(from_resource).transpose()?;
    let (now, unopened) = match in_log.clone() {
        None => (None, None),
        // The owner must be able to replace a bundle that no site can open.
        Some(stored) => match super::bundle::open(client, stored).await {
            Ok(now) => (Some(now), None),
            Err(failure) => (in_log.clone(), Some(failure)),
        },
    };
    let version = read.map_or(0, |read| read.metadata.resource_version);

    let Parted { mut workload, mut volatile, names, fixed, generated, authority, bound } =
        part(described, how.plain_secrets);
    limits::check_document(&described.workload)?;
    let seals = how.sealing.seals(client, &workload, in_log.as_ref()).await?;
    if !how.plain_secrets {
        fixed::check_unique(&name, &names)?;
    }
    fixed::check_named(&workload, now.as_ref(), &fixed)?;

    if let Some(now) = now.as_ref().filter(|_| described.computes_amounts) {
        keep_stored(&mut workload.spec.requirements.amounts, &now.spec.requirements.amounts);
    }
    database::require_operator(&mut workload, now.as_ref());
    super::hooks::keep_annotations(&mut workload, now.as_ref());
    let bound =
        json!([&workload.organisation, &workload.customer, without_manifests(&workload), bound]);
    let bound = Hash(Sha256::digest(bound.to_string()).into());

    let fixed = split::split(&fixed).map_err(|key| {
        Failure::new(t!(
            "limit-value",
            workload = name.as_str(),
            key = key,
            most = MAX_CIPHERTEXT >> 10
        ))
    })?;
    let (mut parts, mut kept) =
        (fixed::parts(client, &name, now.as_ref(), fixed).await?, Vec::new());
    workload.spec.sealed_manifests.extend(parts.iter().map(|part| part.name.clone()));

    let keys = generated.keys().cloned().collect();
    let stored = Stored::read(client, &name, now.as_ref(), &keys).await?;
    let mut remarks = check_generated(client, described, how, now.as_ref(), &stored).await?;
    if let Some(failure) = unopened {
        remarks.push(check_unopened(described, how, &stored, failure)?);
    }
    remarks.extend(clusters::unknown(client, &described.workload).await?);
    remarks.extend(pod_security::without_consent(client, &described.workload).await?);

    for (name, old) in stored.kept(&how.renew) {
        workload.spec.sealed_manifests.insert(name.clone());
        kept.push(old.clone());
    }

    let mut values = SecretValues::default();
    for (key, value) in generated.into_iter().filter(|(key, _)| !stored.keeps(key, &how.renew)) {
        values.insert(key, value);
    }
    if !values.is_empty() {
        let (name, old) = stored.free(client, &name, &how.renew).await?;
        workload.spec.sealed_manifests.insert(name.clone());
        // Only its sites will ever know these values, so they may seal them for further sites.
        parts.push(Part { name, values, old, same: false, delegated: true });
    }

    if let Some(secret) = workload.spec.database().and_then(|database| database.authority()) {
        workload.spec.secrets.insert(secret.clone());
        match prepare_authority(client, &workload, secret, authority, seals).await? {
            Authority::Kept(old) => kept.push(old),
            Authority::ToSeal(part) => parts.push(part),
        }
    }

    let values: Vec<_> = parts.iter().map(|part| &part.values).collect();
    limits::check_secrets(name.as_str(), &values)?;

    let scope = if how.renew == Renew::All {
        Keep::Nothing
    } else if parts.iter().all(|part| part.is_unchanged_since(version)) {
        Keep::AllIfUnchanged
    } else {
        Keep::InSecrets
    };
    how.renew.exempt(&workload, &mut volatile);
    keep(&mut workload, &volatile, now.as_ref(), scope);
    amounts::lower(client, described, now.as_ref(), &mut workload).await?;

    let key = bundle::key_of(client, in_log.as_ref()).await?;
    let bundle = match seals {
        true => {
            Some(NextBundle::of(client, &how.sealing, &workload, now.as_ref(), key.as_ref()).await?)
        }
        false => None,
    };

    Ok(Ready {
        workload,
        now,
        stored: in_log,
        key,
        bundle,
        version,
        secrets: names,
        bound,
        parts,
        kept,
        remarks,
    })
}

/// Returns a note that the present manifests are unknown. Fails if they may have generated values
/// that would be replaced.
fn check_unopened(
    described: &Described,
    how: &SecretsAmong,
    stored: &Stored,
    failure: Failure,
) -> Result<String, Failure> {
    let sealed = if how.plain_secrets { [].into() } else { stored.keys() };
    let fresh = Generated::of(described).fresh(&sealed, &how.renew);
    if !fresh.is_empty() {
        return Err(failure.and_remedy(&t!("bundle-has-generated", keys = listed(fresh))));
    }

    Ok(t!("bundle-not-compared", reason = failure.problem()))
}

/// Returns the notes about the values that a chart generates. Fails if they cannot be kept.
async fn check_generated(
    client: &Client,
    described: &Described,
    how: &SecretsAmong,
    now: Option<&Workload>,
    stored: &Stored,
) -> Result<Vec<String>, Failure> {
    let (name, generated) = (&described.workload.name, Generated::of(described));
    let unsealed = now.map(|now| generated::unsealed(described, now)).unwrap_or_default();
    let (present, other) = match now {
        Some(now) if how.plain_secrets => (unsealed, stored::keys_in_use(client, now).await?),
        _ => (stored.keys(), unsealed),
    };
    generated.check_switch(&other, &how.renew)?;
    let mut notes = generated.check(&present, &how.renew)?;

    let fresh = generated.fresh(&present, &how.renew);
    let is_new =
        now.is_none_or(|now| now.spec.manifests.is_empty() && now.spec.sealed_manifests.is_empty());
    if !is_new && !fresh.is_empty() {
        // The keys of a sealed Secret are hidden, so the key may have had a value of the user.
        notes.push(t!("generated-new", workload = name.as_str(), keys = listed(&fresh)));
    }

    let keys = lost::Keys { fresh, present: &present, are_all_lost: is_new && !stored.has_any() };
    notes.extend(keys.check(client, name).await?);
    Ok(notes)
}

/// Returns false if [`Ready::seal`] has nothing to write for this workload.
pub(super) fn may_seal(workload: &Workload) -> bool {
    workload.spec.database().is_some() || workload.spec.manifests.iter().any(may_be_secret)
}

/// The CA of a workload's database.
enum Authority {
    Kept(SealedSecret),
    ToSeal(Part),
}

/// Keeps the CA that is sealed, unless the manifests contain another one. Creates one if there is
/// none. A generated CA is never renewed, because the running databases would stop trusting each
/// other.
async fn prepare_authority(
    client: &Client,
    workload: &Workload,
    name: SecretName,
    given: Option<GivenAuthority>,
    seals: bool,
) -> Result<Authority, Failure> {
    let old = find(client, &workload.name, &name).await?;
    let is_generated = given.as_ref().is_none_or(|given| given.is_generated);
    if let Some((_, old)) = old.as_ref().filter(|_| is_generated) {
        if ![authority::CERTIFICATE, authority::KEY]
            .iter()
            .all(|key| old.sealed.keys.contains(*key))
        {
            let (secret, keys) = (format!("{}.{name}", workload.name), listed(&old.sealed.keys));
            return Err(Failure::new(t!(
                "database-ca-keys",
                secret = secret.as_str(),
                keys = keys
            ))
            .remedy(t!("database-ca-keys-remedy", secret = secret)));
        }
        return Ok(Authority::Kept(old.clone()));
    }

    let values = match &given {
        Some(given) => authority::given(&name, &given.secret)?,
        None => authority::create(&workload.name, &name)?,
    };

    if old.is_none() {
        // The plan and the first command leave the database out until the CA is sealed. This finds
        // mistakes in it before that.
        let mut whole =
            if seals { bundle::declared(workload, bundle::new_name()?) } else { workload.clone() };
        // Their zone may be among the same documents.
        whole.spec.names.clear();
        client.plan(&whole).await?;
    }

    let same = old
        .as_ref()
        .is_some_and(|(_, old)| Note::read(client, old).is_some_and(|note| note.is_of(&values)));
    // As with other generated values, only its sites know the key, so they may seal it for further
    // sites.
    Ok(Authority::ToSeal(Part { name, values, old, same, delegated: is_generated }))
}

fn without_manifests(workload: &Workload) -> Workload {
    let mut workload = workload.clone();
    workload.spec.manifests.clear();
    workload
}

async fn existing(
    client: &Client,
    workload: &WorkloadName,
    name: String,
) -> Result<(SecretName, Old), Failure> {
    let name: SecretName = name.parse().map_err(Failure::internal)?;
    let old = find(client, workload, &name).await?;
    Ok((name, old))
}

/// Which earlier values of a chart stay.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Keep {
    /// The user has asked for new values.
    Nothing,
    /// Those in Secrets that are not sealed.
    InSecrets,
    /// Also those elsewhere, if no object has changed, because a new value restarts pods and
    /// repeats hooks.
    AllIfUnchanged,
}

/// Keeps the earlier values of what a chart generates at each rendering.
fn keep(
    workload: &mut Workload,
    volatile: &[volatile::Volatile],
    now: Option<&Workload>,
    scope: Keep,
) {
    let Some(now) = now.filter(|_| scope != Keep::Nothing) else { return };

    let with = |all: bool| -> Workload {
        let mut workload = workload.clone();
        for (manifest, volatile) in workload.spec.manifests.iter_mut().zip(volatile) {
            if !volatile.is_empty() && (all || manifest.to_value()["kind"] == "Secret") {
                *manifest = volatile::kept(manifest, volatile, &now.spec.manifests);
            }
        }
        workload
    };

    let whole = with(true);
    let is_same =
        whole.spec.manifests == now.spec.manifests && whole.spec.sealed().eq(now.spec.sealed());
    *workload = if scope == Keep::AllIfUnchanged && is_same { whole } else { with(false) };
}

impl Ready {
    /// Returns the next version as the log gets it.
    pub fn applied(&self) -> Workload {
        self.bundle
            .as_ref()
            .map_or_else(|| self.workload.clone(), |next| next.stored(&self.workload))
    }

    /// Returns the workload as it is planned.
    pub fn planned(&self) -> Workload {
        let workload = self.tried();
        self.bundle.as_ref().map(|next| next.planned(&workload)).unwrap_or(workload)
    }

    /// Returns the workload with its manifests. Secrets that are not sealed yet are left out,
    /// because they will be sealed for every site that might run the workload.
    pub(super) fn tried(&self) -> Workload {
        let mut workload = self.workload.clone();
        for part in &self.parts {
            workload.spec.sealed_manifests.remove(&part.name);
            // The log refuses a database without its CA. Volumes and Secrets stay, because they
            // bind a running workload to its cluster.
            if self.is_authority(&part.name) && part.old.is_none() {
                workload.spec.secrets.remove(&part.name);
                let rest = workload.spec.data.take().map(|data| Data { postgres: None, ..data });
                workload.spec.data = rest.filter(Data::has_copies);
            }
        }

        if workload.spec.failover == FailoverAuthority::WithinRpo
            && workload.spec.data.is_none()
            && self.workload.spec.data.is_some()
        {
            // The log refuses this authority without `data`.
            workload.spec.failover = FailoverAuthority::Ask;
        }
        workload
    }

    fn is_authority(&self, name: &SecretName) -> bool {
        self.workload.spec.database().and_then(|database| database.authority()).as_ref()
            == Some(name)
    }

    /// Returns the workload as it is created before its secrets are sealed.
    fn bare(&self) -> Workload {
        let mut bare = self.tried();
        self.bundle.iter().for_each(|next| next.narrow(&mut bare));
        if self.workload.spec.data.is_some() {
            // It must begin in a cluster that can run its manifests, because it moves only to a
            // copy of its data.
            bare.spec.requirements.kinds.extend(database::kinds_of_operators(&self.workload));
        }
        bare.spec.manifests.clear();
        // Values that a deleted workload has left are only parts of Secrets.
        bare.spec.sealed_manifests.retain(|name| !holds_only_secrets(name));
        bare.spec.names.clear();
        bare
    }

    /// Returns the sites to seal for, or `None` if the workload fits none.
    async fn recipients(&self, client: &Client) -> Result<Option<Recipients>, Failure> {
        // The CA cannot be sealed here again, so it is also sealed for sites that install the
        // operator later.
        let ignored: &[Rule] =
            if self.workload.spec.data.is_some() { &[Rule::ApiKinds] } else { &[] };
        match recipients::fitting(client, &self.workload.name, ignored).await {
            Err(nowhere) if nowhere.exit() == Exit::NotPlaceable => Ok(None),
            to => to.map(Some),
        }
    }

    pub(super) fn is_unchanged(&self) -> bool {
        self.stored == Some(self.applied()) && !self.has_new_secrets()
    }

    /// Returns the recipients of the next bundle, or `None` if the manifests stay plain.
    pub(super) async fn sealed_for(&self, client: &Client) -> Result<Option<Recipients>, Failure> {
        let Some(next) = &self.bundle else { return Ok(None) };
        next.recipients(client, &self.tried()).await.map(Some)
    }

    /// Uploads the next bundle, if the log lacks it.
    pub(super) async fn upload(
        &self,
        client: &Client,
        tell: &mut (dyn FnMut(&str) + Send),
    ) -> Result<(), Failure> {
        let Some(next) = self.bundle.as_ref().filter(|next| !next.is_stored) else { return Ok(()) };
        let to = next.recipients(client, &self.tried()).await?;
        let reminder = match &self.key {
            Some(key) if replacement::loses_readers(key, &self.workload.organisation, &to) => {
                replacement::reminder(client, key).await?
            }
            _ => None,
        };

        next.upload(client, &self.workload, &to, tell).await?;
        reminder.iter().for_each(|text| tell(text));
        Ok(())
    }

    /// Returns true unless its Secrets are known to be sealed with these values.
    pub(super) fn has_new_secrets(&self) -> bool {
        self.parts.iter().any(|part| !part.same)
    }

    /// Returns the id of a plan. It covers the placement and the manifests.
    pub fn plan_id(&self, dry: &DryRun) -> Hash {
        let all = [b"verbund.plan.v2".as_slice(), &dry.hash.0, &self.bound.0].concat();
        Hash(Sha256::digest(all).into())
    }

    /// Returns the hash of the plan that the log must expect, if the user has seen the plan with
    /// the id `seen`. Returns `None` if nothing would change. Fails if the plan has changed since.
    /// The preview for volumes passes the hash of the placement instead of an id.
    pub async fn expected(&self, client: &Client, seen: Hash) -> Result<Option<Hash>, Failure> {
        if self.is_unchanged() {
            return Ok(None);
        }
        let dry = client.plan(&self.planned()).await?.value;
        if seen != self.plan_id(&dry) && seen != dry.hash {
            return Err(Failure::new(t!(
                "apply-plan-other",
                workload = self.workload.name.to_string()
            ))
            .remedy(t!("apply-plan-other-remedy")));
        }
        Ok(Some(dry.hash))
    }

    /// Returns what the user should know before the workload is applied.
    pub fn notes(&self, plain: bool) -> Vec<String> {
        let advice = self.now.iter().flat_map(|now| Advice::of_change(now, &self.workload));
        let advice = advice.map(|advice| advice.text(self.workload.name.as_str()));
        self.fate(plain).into_iter().chain(self.remarks.clone()).chain(advice).collect()
    }

    /// Describes what happens to the Secrets among the manifests, if there are any.
    fn fate(&self, plain: bool) -> Option<String> {
        if self.secrets.is_empty() {
            return None;
        }
        let (workload, secrets) = (self.workload.name.to_string(), listed(&self.secrets));
        Some(if plain {
            t!("among-plain", workload = workload, secrets = secrets)
        } else {
            t!("among-sealed", workload = workload, secrets = secrets)
        })
    }

    /// Returns true if the workload existed before, and has Secrets to be sealed or parts to be
    /// deleted.
    pub fn has_sealed(&self) -> bool {
        self.now.as_ref().is_some_and(|now| {
            !self.parts.is_empty() || now.spec.sealed().any(SealedSecret::is_part)
        })
    }

    /// Seals the same Secrets for the sites at which the workload may run only since it was
    /// applied. Deletes the parts that it does not name, also if it was refused.
    pub async fn seal_further(
        mut self,
        client: &Client,
        tell: &mut (dyn FnMut(&str) + Send),
    ) -> Result<(), Failure> {
        if let Err(failure) = self.cleanup(false).run(client, &self.workload.name).await {
            let workload = self.workload.name.as_str();
            tell(&t!("limit-parts-stay", workload = workload, reason = failure.problem()));
        }
        let named: Vec<_> = self.now.iter().flat_map(|now| now.spec.sealed()).collect();
        self.parts.retain(|part| !SealedSecret::is_part(&part.name) || named.contains(&&part.name));

        let Some(to) = self.recipients(client).await? else { return Ok(()) };
        self.seal_for(client, &to, tell).await
    }

    /// Seals the Secrets before the workload itself is applied. A new workload is first applied
    /// without manifests, because nothing can be sealed for a workload that does not exist. Returns
    /// true if that was done, with the change from `first`.
    pub async fn seal(
        &self,
        client: &Client,
        first: impl FnOnce(Workload) -> Change,
        tell: &mut (dyn FnMut(&str) + Send),
    ) -> Result<bool, Failure> {
        if self.parts.is_empty() && self.workload.spec.database().is_none() {
            return Ok(false);
        }

        if self.now.is_none() {
            client.write_if(first(self.bare())).await?;
        }

        let Some(to) = self.recipients(client).await? else {
            // The workload waits for a place. Its Secrets are sealed when it is applied again.
            if !self.parts.is_empty() {
                tell(&t!("among-nowhere", workload = self.workload.name.to_string()));
            }
            return Ok(self.now.is_none());
        };

        if self.parts.iter().any(|part| SealedSecret::is_part(&part.name) && !part.same) {
            // The log has room for two releases.
            self.cleanup(true).run(client, &self.workload.name).await?;
        }
        self.seal_for(client, &to, tell).await?;
        Ok(self.now.is_none())
    }

    fn cleanup(&self, keeps_own: bool) -> fixed::Cleanup<'_> {
        let named = self.now.iter().flat_map(|now| now.spec.sealed()).collect();
        fixed::Cleanup {
            version: self.version,
            named,
            own: self.workload.spec.sealed().collect(),
            keeps_own,
        }
    }

    async fn seal_for(
        &self,
        client: &Client,
        to: &Recipients,
        tell: &mut (dyn FnMut(&str) + Send),
    ) -> Result<(), Failure> {
        let opens = |old: &SealedSecret| recipients::can_open(old, to);

        for old in self.kept.iter().filter(|old| !opens(old)) {
            let (secret, sites) = (old.name.to_string(), listed(old.sealed.recipients.keys()));
            let workload = old.workload.to_string();
            tell(&if self.is_authority(&old.name) {
                t!("database-ca-sites", workload = workload, secret = secret, sites = sites)
            } else {
                t!("among-generated", workload = workload, secret = secret, sites = sites)
            });
        }

        for part in &self.parts {
            if part.same && part.old.as_ref().is_some_and(|(_, old)| opens(old)) {
                continue;
            }

            let to_seal = secret::SecretToSeal {
                workload: &self.workload,
                name: &part.name,
                values: &part.values,
                to,
                // A chart may put a fixed password into a generated value.
                origin: if part.same { Origin::Same } else { Origin::Given },
            };
            let put = secret::put(client, &to_seal, part.delegated, part.old.clone()).await?;
            if !part.delegated {
                Note::write(client, &self.workload.name, &part.name, &put, &part.values)?;
            }
            if part.old.is_some() && !part.same {
                let secret = format!("{}.{}", self.workload.name, part.name);
                tell(&t!("among-new-revision", secret = secret, revision = put.revision));
            }
            put.reminder.iter().for_each(|text| tell(text));

            if self.is_authority(&part.name) && !part.same {
                let (workload, secret) = (self.workload.name.to_string(), part.name.to_string());
                tell(&t!(
                    "database-ca-sealed",
                    workload = workload,
                    secret = secret,
                    sites = listed(to.keys())
                ));
            }
        }
        Ok(())
    }
}
