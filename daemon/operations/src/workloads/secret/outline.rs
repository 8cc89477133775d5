//! Secrets without their sealed values, and the commands that replace or reseal them.

use std::collections::BTreeSet;

use serde::Deserialize;
use verbund_client::failure::Failure;
use verbund_model::resource::{Bundle, Data, Mode, SealedSecret, Standby, Workload};
use verbund_model::view::{Kind, Resource};
use verbund_model::{OrgName, SecretName, SiteName, WorkloadName};

use super::replacement;
use crate::cache::lists::Lists;
use crate::shell::quoted;
use crate::workloads::prepare::{holds_generated_values, holds_only_secrets};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SecretOutline {
    pub workload: WorkloadName,
    pub name: SecretName,
    /// The organisations that chose its present or earlier values.
    pub owners: BTreeSet<OrgName>,
    pub keys: BTreeSet<String>,
    pub recipients: BTreeSet<SiteName>,
    pub exposed: BTreeSet<SiteName>,
    pub delegated: bool,
    /// True if it had other values before.
    pub was_replaced: bool,
    /// Log index of its last change.
    pub version: u64,
}

impl SecretOutline {
    #[must_use]
    pub fn of(secret: &SealedSecret, version: u64) -> Self {
        Self {
            workload: secret.workload.clone(),
            name: secret.name.clone(),
            owners: secret.owners().cloned().collect(),
            keys: secret.sealed.keys.clone(),
            recipients: secret.sealed.recipients.keys().cloned().collect(),
            exposed: secret.exposed.clone(),
            delegated: secret.delegated,
            was_replaced: secret.values_since > 1,
            version,
        }
    }

    pub async fn all(lists: &impl Lists) -> Result<Vec<Self>, Failure> {
        let fields = ["workload", "organisation", "keys", "recipients", "delegated"];
        lists.parts(Kind::Secret, &fields).await?.iter().map(|one| Self::parse(one)).collect()
    }

    pub async fn of_workload(
        lists: &impl Lists,
        name: &WorkloadName,
    ) -> Result<Vec<Self>, Failure> {
        let all = lists.matching(Kind::Secret, &format!("spec.workload={name}")).await?;
        let own = all.iter().filter(|one| one.spec["workload"] == name.as_str());
        own.map(|one| Self::parse(one)).collect()
    }

    fn parse(Resource { metadata, spec, status, .. }: &Resource) -> Result<Self, Failure> {
        let name = metadata.name.split_once('.').map_or("", |(_, name)| name);
        let recipients = spec["recipients"].as_object().into_iter().flat_map(|all| all.keys());
        let earlier_owners = status["earlierOwners"].as_array().into_iter().flatten();
        let owners = earlier_owners.chain([&spec["organisation"]]);

        Ok(Self {
            workload: Deserialize::deserialize(&spec["workload"])?,
            name: name.parse()?,
            owners: owners.map(OrgName::deserialize).collect::<Result<_, _>>()?,
            keys: Deserialize::deserialize(&spec["keys"])?,
            recipients: recipients
                .map(|site| site.parse::<SiteName>())
                .collect::<Result<_, _>>()?,
            exposed: Deserialize::deserialize(&status["exposed"])?,
            delegated: spec["delegated"] == true,
            was_replaced: status["valuesSince"] != 1,
            version: metadata.resource_version,
        })
    }

    /// Returns the commands that replace its values, and confirm that.
    #[must_use]
    pub fn rotation(&self, source: &Source) -> Vec<String> {
        let confirmation = source
            .needs_confirmation(self)
            .then(|| replacement::command(&self.workload, &self.name));
        [self.replacement(source)].into_iter().chain(confirmation).collect()
    }

    /// Returns the command that replaces its values. For a copy, it only shows the progress.
    fn replacement(&self, source: &Source) -> String {
        let Self { workload, name, .. } = self;
        match source {
            Source::Given => self.with_files("set"),
            Source::Generated => format!("{} --renew-secrets", apply(workload)),
            Source::Authority if self.delegated => {
                format!("verbund secret set {name} --workload {workload} --new-ca")
            }
            Source::Bundle | Source::Manifests | Source::Authority => apply(workload),
            Source::Copy(_) => format!("verbund describe secret {name} --workload {workload}"),
            Source::Unused => format!("verbund delete secret {name} --workload {workload}"),
        }
    }

    /// Returns the command that seals its values for these further sites.
    #[must_use]
    pub fn resealing(&self, source: &Source, sites: &BTreeSet<SiteName>) -> String {
        let Self { workload, name, .. } = self;
        if self.delegated {
            let to: String = sites.iter().flat_map(|site| [" --to ", site.as_str()]).collect();
            let at_site = "--data-dir /var/lib/verbund";
            return format!("verbund secret reseal {name} --workload {workload} {at_site}{to}");
        }
        if *source == Source::Given { self.with_files("reseal") } else { apply(workload) }
    }

    /// Names a file for each key, so that none is dropped by mistake.
    fn with_files(&self, verb: &str) -> String {
        let Self { workload, name, keys, .. } = self;
        let files = keys.iter().map(|key| quoted(&format!("{key}={workload}.{name}.{key}")));
        let files: Vec<String> = files.map(|file| format!("--from-file {file}")).collect();
        format!("verbund secret {verb} {name} --workload {workload} {}", files.join(" "))
    }
}

fn apply(workload: &WorkloadName) -> String {
    format!("verbund apply -f {workload}.yaml")
}

/// Where the values of a secret come from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Source {
    /// A user or a provider's delivery sets them.
    Given,
    /// They are Secrets among the manifests.
    Manifests,
    /// It is the key of the bundle with the workload's manifests.
    Bundle,
    /// A chart generates them.
    Generated,
    /// They are the CA of the workload's database.
    Authority,
    /// The agent copies the object with this id.
    Copy(String),
    /// The workload does not name the secret.
    Unused,
}

impl Source {
    /// Returns true if the owner must confirm the values that replace exposed ones.
    #[must_use]
    pub fn needs_confirmation(&self, secret: &SecretOutline) -> bool {
        match self {
            Self::Given | Self::Manifests | Self::Bundle | Self::Generated => true,
            Self::Authority => !secret.delegated,
            Self::Copy(id) => Data::is_owners_secret(id),
            Self::Unused => false,
        }
    }
}

/// The fields of a workload that decide which secrets and copies it needs.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Needs {
    pub organisation: OrgName,
    pub mode: Mode,
    pub standby: Option<Standby>,
    data: Option<Data>,
    #[serde(default)]
    secrets: BTreeSet<SecretName>,
    #[serde(default)]
    sealed_manifests: BTreeSet<SecretName>,
}

impl Needs {
    pub const FIELDS: [&str; 6] =
        ["organisation", "mode", "standby", "data", "secrets", "sealedManifests"];

    #[must_use]
    pub fn of(Workload { organisation, spec, .. }: &Workload) -> Self {
        Self {
            organisation: organisation.clone(),
            mode: spec.mode.clone(),
            standby: spec.standby,
            data: spec.data.clone(),
            secrets: spec.secrets.clone(),
            sealed_manifests: spec.sealed_manifests.clone(),
        }
    }

    /// Reads a workload that has at least [`Self::FIELDS`].
    pub fn parse(workload: &Resource) -> Result<Self, Failure> {
        Ok(Self::deserialize(&workload.spec)?)
    }

    #[must_use]
    pub const fn has_data(&self) -> bool {
        self.data.is_some()
    }

    /// Returns the secrets that a site must open to run the workload.
    pub fn sealed(&self) -> impl Iterator<Item = &SecretName> {
        self.secrets.iter().chain(&self.sealed_manifests)
    }

    #[must_use]
    pub fn source(&self, name: &SecretName) -> Source {
        let data = self.data.as_ref();
        let authority = data.and_then(Data::database).and_then(|database| database.authority());
        let mut copies = data.into_iter().flat_map(Data::copied_secrets);

        if authority.as_ref() == Some(name) {
            Source::Authority
        } else if Bundle::is_name(name.as_str()) {
            Source::Bundle
        } else if self.sealed_manifests.contains(name) && holds_only_secrets(name) {
            if holds_generated_values(name) { Source::Generated } else { Source::Manifests }
        } else if self.sealed().any(|needed| needed == name) {
            Source::Given
        } else {
            let copy = copies.find(|id| Data::sealed_name(id).as_ref() == Some(name));
            copy.map_or(Source::Unused, Source::Copy)
        }
    }

    /// Returns the command that sets a secret for the first time.
    #[must_use]
    pub fn first_setting(&self, workload: &WorkloadName, name: &SecretName) -> String {
        let set = format!("verbund secret set {name} --workload {workload}");
        match self.source(name) {
            Source::Given if self.secrets.contains(name) => {
                format!("{set} --from-env-file {workload}.{name}.env")
            }
            Source::Given => format!("{set} --from-file {name}.yaml"),
            _ => apply(workload),
        }
    }
}
