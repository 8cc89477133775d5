//! Moves the data of an order through an OCI registry, with the program ORAS (DVS-014).

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;

use data_encoding::BASE64;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::process::Command;
use verbund_agent_core::registry::Reference;
use verbund_agent_core::registry::login::{self, Login};
use verbund_client::failure::Failure;
use verbund_identity::sha256;
use verbund_model::Hash;
use verbund_texts::t;

use super::delivery::Secrets;
use super::jobs::run;
use super::request::Artifact;

/// Variable with the path of the program, if it is not in `PATH`.
const PROGRAM: &str = "VERBUND_ORAS";
const ARTIFACT_TYPE: &str = "application/vnd.verbund.export.v1";
const DATA: &str = "data";
const LOGIN: &str = "login.json";
const SOURCE_LOGIN: &str = "source-login.json";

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

    /// Prepares a run of ORAS. The customer's login is in a file, because other users can read
    /// arguments.
    fn oras(
        &self,
        verb: &str,
        login_option: &str,
        artifact: &Artifact,
    ) -> Result<Command, Failure> {
        let host = artifact.repository.split('/').next().unwrap_or_default();
        let login = artifact
            .user
            .as_ref()
            .map(|user| format!("{user}:{}", artifact.password.as_deref().unwrap_or_default()));
        let logins: BTreeMap<_, _> = login
            .map(|login| (host, json!({ "auth": BASE64.encode(login.as_bytes()) })))
            .into_iter()
            .collect();
        let file = self.0.path().join(LOGIN);
        fs::write(&file, json!({ "auths": logins }).to_string())?;

        let mut command = Command::new(std::env::var_os(PROGRAM).unwrap_or_else(|| "oras".into()));
        command.current_dir(self.content()).args([verb, login_option]).arg(file);
        Ok(command)
    }

    /// Copies images into the artifact's repository. Returns the place of each copy.
    pub async fn copy_images(
        &self,
        images: &BTreeSet<String>,
        logins: &[Login],
        to: &Artifact,
    ) -> Result<Value, Failure> {
        let mut copies = json!({});
        for image in images {
            let copy = format!(
                "{}:image-{}",
                without_tag(&to.repository),
                sha256(image.as_bytes()).short()
            );
            run(self.copy_command(image, logins, &copy, to)?).await?;
            copies[image] = json!(copy);
        }
        Ok(copies)
    }

    /// Prepares the copying of one image. Without a login that matches, ORAS uses the Docker
    /// configuration of this user.
    fn copy_command(
        &self,
        image: &str,
        logins: &[Login],
        copy: &str,
        to: &Artifact,
    ) -> Result<Command, Failure> {
        let reference = Reference::read(image)
            .ok_or_else(|| Failure::new(t!("delivery-image-name", image = image)))?;
        let mut command = self.oras("cp", "--to-registry-config", to)?;

        if let Some(login) = login::matching(logins, &reference.name()).first() {
            let file = self.0.path().join(SOURCE_LOGIN);
            fs::write(
                &file,
                json!({ "auths": { reference.login_key(): { "auth": login.basic } } }).to_string(),
            )?;
            command.arg("--from-registry-config").arg(file);
        }

        // Unlike a container runtime, ORAS adds no registry, no `library/` and no tag.
        command.args(["--recursive", "--", &reference.complete(), copy]);
        Ok(command)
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
        let tag = if is_tagged {
            String::new()
        } else {
            jiff::Timestamp::now().strftime(":%Y%m%d-%H%M%S").to_string()
        };
        command.args(["--artifact-type", ARTIFACT_TYPE, "--export-manifest"]).arg(&manifest);
        command
            .arg(format!("{}{tag}", to.repository))
            .arg(DATA)
            .args(documents.iter().map(|(name, _)| name));

        run(command).await?;
        Ok(sha256(&fs::read(manifest)?))
    }

    /// Fetches an export by its digest, against which ORAS checks all content.
    pub async fn pull(&self, from: &Artifact) -> Result<(), Failure> {
        let mut command = self.oras("pull", "--registry-config", from)?;
        command.arg(format!(
            "{}@sha256:{}",
            without_tag(&from.repository),
            from.digest.unwrap_or_default()
        ));
        run(command).await
    }
}

fn without_tag(repository: &str) -> &str {
    repository
        .rsplit_once(':')
        .filter(|(_, tag)| !tag.contains('/'))
        .map_or(repository, |(name, _)| name)
}

/// Returns true if a repository lies in one of these registries or folders.
pub(super) fn is_within(repository: &str, places: &[String]) -> bool {
    places.iter().any(|place| {
        repository
            .strip_prefix(place.trim_end_matches('/'))
            .is_some_and(|rest| rest.starts_with('/'))
    })
}

/// Returns the logins in those secrets of a workload that are pull secrets.
pub(super) fn pull_logins(secrets: &Secrets) -> Vec<Login> {
    let files = secrets
        .values()
        .filter_map(|keys| serde_json::from_str::<Value>(keys.get(".dockerconfigjson")?).ok());
    files.flat_map(|file| login::of_places(&file["auths"])).collect()
}

/// Adds the images that manifests name. CloudNativePG calls the field `imageName`.
pub(super) fn add_images(images: &mut BTreeSet<String>, value: &Value) {
    match value {
        Value::Object(fields) => {
            images.extend(
                ["image", "imageName"]
                    .iter()
                    .filter_map(|field| fields.get(*field)?.as_str().map(str::to_owned)),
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

    /// Returns the source that ORAS gets for an image, and the content of the file with its login.
    fn source(image: &str, logins: &[Login]) -> (String, Option<Value>) {
        let to =
            serde_json::from_value(json!({ "repository": "registry.example/kiel/alt" })).unwrap();
        let parcel = Parcel::new().unwrap();
        let command = parcel.copy_command(image, logins, "copy", &to).unwrap();

        let words: Vec<&str> =
            command.as_std().get_args().map(|word| word.to_str().unwrap()).collect();
        let after = |option| words.iter().skip_while(|word| **word != option).nth(1).copied();
        let read = |file| serde_json::from_slice(&fs::read(file).unwrap()).unwrap();
        (after("--").unwrap().to_owned(), after("--from-registry-config").map(read))
    }

    #[test]
    fn short_image_names_are_completed() {
        for (image, complete) in [
            ("postgres:17", "docker.io/library/postgres:17"),
            ("grafana/grafana", "docker.io/grafana/grafana:latest"),
            ("registry.example:5000/akte:2@sha256:00", "registry.example:5000/akte@sha256:00"),
        ] {
            assert_eq!(source(image, &[]), (complete.to_owned(), None));
        }
    }

    #[test]
    fn image_is_read_with_its_pull_secret_only() {
        let file = json!({ "auths": { "docker.io": { "auth": "aHViOnA=" }, "*.example/land": { "auth": "dTpw" } } });
        let secret = [(".dockerconfigjson".to_owned(), file.to_string())].into();
        let logins = pull_logins(&[("pull".parse().unwrap(), secret)].into());
        let only = |host: &str, auth: &str| Some(json!({ "auths": { host: { "auth": auth } } }));

        assert_eq!(
            source("land/akte:2", &logins).1,
            only("https://index.docker.io/v1/", "aHViOnA=")
        );
        assert_eq!(
            source("registry.example/land/akte:2", &logins).1,
            only("registry.example", "dTpw")
        );
        assert_eq!(source("registry.example/bund/akte:2", &logins).1, None);
    }

    #[test]
    fn port_is_not_taken_for_a_tag() {
        assert_eq!(["a:5000/b", "a:5000/b:1"].map(without_tag), ["a:5000/b"; 2]);
    }
}
