//! The operator CloudNativePG, and images for it, for PostgreSQL, and for an application that
//! writes rows.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};

use super::Site;
use crate::binaries::addition;
use crate::image::{Image, ImageFile, architecture};
use crate::wait::until;

/// Image of the application in `postgres/web`, which writes numbered rows.
pub const WEB_IMAGE: &str = "verbund.de/testbed/web:1";
const OPERATOR_IMAGE: &str = "verbund.de/testbed/cloudnative-pg:1";
/// The programs that CloudNativePG starts, and two clients.
const PROGRAMS: [&str; 11] = [
    "initdb",
    "pg_basebackup",
    "pg_config",
    "pg_controldata",
    "pg_ctl",
    "pg_isready",
    "pg_resetwal",
    "pg_rewind",
    "pgbench",
    "postgres",
    "psql",
];
const LIBRARIES: [&str; 3] = ["dict_snowball.so", "libpqwalreceiver.so", "plpgsql.so"];
/// The user id under which CloudNativePG runs PostgreSQL.
pub(super) const USER: u32 = 26;
/// The API server accepts this object only if the operator's webhooks answer.
const PROBE: &str = "{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: probe, namespace: default}, \
                     spec: {instances: 1, storage: {size: 1Gi}}}";

/// Returns the name of the image with Debian's PostgreSQL. CloudNativePG reads the version from its
/// tag. Fails unless `.ci/install/postgres` has unpacked the packages.
pub fn postgres_image() -> Result<String> {
    Ok(format!("verbund.de/testbed/postgresql:{}", version(&addition("programs")?)?))
}

impl Site {
    /// Installs CloudNativePG from the manifests of its release, loads [`postgres_image`] and
    /// [`WEB_IMAGE`], and waits until the operator answers. Call [`Site::start_services`] first.
    /// Databases also need [`Site::offer_volumes`].
    pub async fn install_postgres(&self) -> Result<()> {
        self.install_operator(&addition("bin/manager")?, &addition("operator.yaml")?).await
    }

    pub(super) async fn install_operator(&self, manager: &Path, manifests: &Path) -> Result<()> {
        self.load(&operator(manager)?).await?;
        self.load(&postgresql(&postgres_image()?, Vec::new())?).await?;
        let web = ImageFile::copy(&addition("bin/web")?, "/web", 0o755);
        self.load(&Image::with_files(WEB_IMAGE, [web])?.runs(["/web"])).await?;
        self.apply(&with_our_image(&fs::read_to_string(manifests)?)?).await?;
        self.rolled_out("cnpg-system", "deployment/cnpg-controller-manager").await?;
        let probe = self.layout.path("images/probe.yaml");
        fs::write(&probe, format!("---\n{PROBE}\n"))?;
        let probe = probe.display().to_string();
        let create = ["create", "--dry-run=server", "--filename", &probe];
        until(&format!("the webhooks of CloudNativePG at {}", self.name()), || {
            self.kubectl(&create)
        })
        .await
        .map(drop)
    }
}

/// Replaces the operator's image in the manifests of its release.
fn with_our_image(manifests: &str) -> Result<String> {
    let image = manifests.lines().find_map(|line| line.trim().strip_prefix("image: "));
    let image = image.context("the manifests of CloudNativePG do not name an image")?;
    Ok(manifests
        .replace(image, OPERATOR_IMAGE)
        .replace("imagePullPolicy: Always", "imagePullPolicy: Never"))
}

fn operator(manager: &Path) -> Result<Image> {
    let path = format!("/operator/manager_{}", architecture());
    let files = [ImageFile::copy(manager, &path, 0o755), ImageFile::link(&path, "/manager")];
    Image::with_files(OPERATOR_IMAGE, files)
}

/// Returns an image with Debian's PostgreSQL and further files.
pub(super) fn postgresql(reference: &str, mut files: Vec<ImageFile>) -> Result<Image> {
    let root = addition("programs")?;
    let home = format!("usr/lib/postgresql/{}", version(&root)?);
    let programs = PROGRAMS.iter().map(|name| format!("{home}/bin/{name}"));
    for path in programs.chain(LIBRARIES.iter().map(|name| format!("{home}/lib/{name}"))) {
        files.extend(ImageFile::unpacked_program(&root, &root.join(&path), &path)?);
    }
    files.extend(
        PROGRAMS.map(|name| {
            ImageFile::link(&format!("/{home}/bin/{name}"), &format!("/usr/bin/{name}"))
        }),
    );
    for path in ["usr/share/postgresql", "usr/share/zoneinfo/Etc"] {
        files.extend(ImageFile::folder(&root.join(path), path)?);
    }
    files.push(ImageFile::link("Etc/UTC", "/usr/share/zoneinfo/UTC"));
    Ok(Image::with_files(reference, files)?.and_busybox()?.and_user("postgres", USER))
}

/// Returns the major version of the PostgreSQL that is unpacked below `root`.
fn version(root: &Path) -> Result<String> {
    let versions = root.join("usr/lib/postgresql");
    let found: Vec<_> = fs::read_dir(&versions)?.collect::<Result<_, _>>()?;
    ensure!(found.len() == 1, "{} must contain exactly one version", versions.display());
    Ok(found[0].file_name().to_string_lossy().into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replaces_the_image_in_container_and_environment() {
        let manifests = "  value: example.org/operator:1\n  image: example.org/operator:1\n  imagePullPolicy: Always\n";
        let wanted = format!(
            "  value: {OPERATOR_IMAGE}\n  image: {OPERATOR_IMAGE}\n  imagePullPolicy: Never\n"
        );
        assert_eq!(with_our_image(manifests).unwrap(), wanted);
    }
}
