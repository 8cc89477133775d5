//! Moves the data of an order through an OCI registry, with the program ORAS (DVS-014).

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;

use data_encoding::BASE64;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::process::Command;
use verbund_identity::sha256;
use verbund_model::Hash;

use super::jobs::run;
use super::request::Artifact;
use crate::failure::Failure;

/// Variable with the path of the program, if it is not in `PATH`.
const PROGRAM: &str = "VERBUND_ORAS";
const ARTIFACT_TYPE: &str = "application/vnd.verbund.export.v1";
const DATA: &str = "data";
const LOGIN: &str = "login.json";

/// A private directory with the content of an export. It is deleted when this is dropped.
pub(super) struct Parcel(TempDir);

impl Parcel {
    pub fn new() -> Result<Self, Failure> {
        let mut builder = tempfile::Builder::new();
        let private = std::os::unix::fs::PermissionsExt::from_mode(0o700);
        let parcel = Self(builder.prefix("verbund-export-").permissions(private).tempdir()?);
        fs::create_dir_all(parcel.data())?;
        Ok(parcel)
    }

    /// Returns the directory for the files of jobs.
    pub fn data(&self) -> PathBuf {
        self.content().join(DATA)
    }

    fn content(&self) -> PathBuf {
        self.0.path().join("content")
    }

    /// Prepares a run of ORAS. The customer's login is in a file, because other users can read arguments.
    fn oras(&self, verb: &str, login_option: &str, artifact: &Artifact) -> Result<Command, Failure> {
        let host = artifact.repository.split('/').next().unwrap_or_default();
        let login =
            artifact.user.as_ref().map(|user| format!("{user}:{}", artifact.password.as_deref().unwrap_or_default()));
        let logins: BTreeMap<_, _> =
            login.map(|login| (host, json!({ "auth": BASE64.encode(login.as_bytes()) }))).into_iter().collect();
        let file = self.0.path().join(LOGIN);
        fs::write(&file, json!({ "auths": logins }).to_string())?;
        let mut command = Command::new(std::env::var_os(PROGRAM).unwrap_or_else(|| "oras".into()));
        command.current_dir(self.content()).args([verb, login_option]).arg(file);
        Ok(command)
    }

    /// Copies images into the artifact's repository. Returns the place of each copy.
    pub async fn copy_images(&self, images: &BTreeSet<String>, to: &Artifact) -> Result<Value, Failure> {
        let mut copies = json!({});
        for image in images {
            let copy = format!("{}:image-{}", without_tag(&to.repository), sha256(image.as_bytes()).short());
            let mut command = self.oras("cp", "--to-registry-config", to)?;
            command.args(["--recursive", "--", image, &copy]);
            run(command).await?;
            copies[image] = json!(copy);
        }
        Ok(copies)
    }

    /// Pushes the data with documents that describe it. Returns the digest of the manifest.
    pub async fn push(&self, documents: &[(&str, Value)], to: &Artifact) -> Result<Hash, Failure> {
        for (name, document) in documents {
            fs::write(self.content().join(name), serde_json::to_vec_pretty(document)?)?;
        }
        let manifest = self.0.path().join("manifest.json");
        let mut command = self.oras("push", "--registry-config", to)?;
        // Registries may delete a manifest without a tag.
        let is_tagged = without_tag(&to.repository) != to.repository;
        let tag = if is_tagged { String::new() } else { jiff::Timestamp::now().strftime(":%Y%m%d-%H%M%S").to_string() };
        command.args(["--artifact-type", ARTIFACT_TYPE, "--export-manifest"]).arg(&manifest);
        command.arg(format!("{}{tag}", to.repository)).arg(DATA).args(documents.iter().map(|(name, _)| name));
        run(command).await?;
        Ok(sha256(&fs::read(manifest)?))
    }

    /// Fetches an export by its digest, against which ORAS checks all content.
    pub async fn pull(&self, from: &Artifact) -> Result<(), Failure> {
        let mut command = self.oras("pull", "--registry-config", from)?;
        command.arg(format!("{}@sha256:{}", without_tag(&from.repository), from.digest.unwrap_or_default()));
        run(command).await
    }
}

fn without_tag(repository: &str) -> &str {
    repository.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')).map_or(repository, |(name, _)| name)
}

/// Returns true if a repository lies in one of these registries or folders.
pub(super) fn is_within(repository: &str, places: &[String]) -> bool {
    places
        .iter()
        .any(|place| repository.strip_prefix(place.trim_end_matches('/')).is_some_and(|rest| rest.starts_with('/')))
}

/// Adds the images that manifests name. CloudNativePG calls the field `imageName`.
pub(super) fn add_images(images: &mut BTreeSet<String>, value: &Value) {
    match value {
        Value::Object(fields) => {
            images.extend(
                ["image", "imageName"].iter().filter_map(|field| fields.get(*field)?.as_str().map(str::to_owned)),
            );
            fields.values().for_each(|value| add_images(images, value));
        }
        Value::Array(items) => items.iter().for_each(|item| add_images(images, item)),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repository_must_lie_below_an_allowed_place() {
        let places = ["registry.example".to_owned(), "other.example:5000/kiel/".to_owned()];
        for (repository, wanted) in [
            ("registry.example/a", true),
            ("other.example:5000/kiel/a:1", true),
            ("registry.example.invalid/a", false),
            ("registry.example:81/a", false),
            ("other.example:5000/kiel2/a", false),
        ] {
            assert_eq!(is_within(repository, &places), wanted, "{repository}");
        }
    }

    #[test]
    fn port_is_not_taken_for_a_tag() {
        assert_eq!(["a:5000/b", "a:5000/b:1"].map(without_tag), ["a:5000/b"; 2]);
    }
}
