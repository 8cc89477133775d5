//! Releases on two real clusters, with the example pipeline and the programs that teams use.
//!
//! Two things stand in: Keycloak issues the tokens of GitLab, and the API server's proxy for
//! Services is the ingress.

pub mod broken_image;
pub mod jobs;
pub mod moving_in;
pub mod sources;
pub mod timing;
mod visitor;

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};
use verbund_kit::Said;
use verbund_testbed::{Image, ImageFile, Site, run};

use crate::resolver::Resolver;
use crate::{Federation, Guards, Plan, tree};

/// The members with a cluster.
const SITES: [usize; 2] = [0, 1];
/// Answers with the file that names the image's version. A `slow` one needs 20 s to start.
const SERVER: &str =
    "trap 'exit 0' TERM; grep -q slow /www/index.html && sleep 20; httpd -f -p 8080 -h /www & wait";

pub struct Trial {
    resolver: Resolver,
    pub federation: Federation,
    /// A copy of the example, as a Git repository.
    repository: PathBuf,
    /// `PATH` with all programs.
    path: OsString,
}

/// Nothing serves this name, so a version that is not loaded cannot be pulled.
fn image(version: &str) -> String {
    format!("registry.invalid/web:{version}")
}

impl Trial {
    /// Starts the sites, and lets a person apply the example for the first time.
    pub async fn up(directory: &Path) -> Result<Self> {
        let federation = Federation::up(directory, &Plan::of(3, Guards::Real)).await?;
        for version in ["1", "2", "slow", "slow-2"] {
            let page = ImageFile::text("/www/index.html", version, 0o644);
            let web = Image::with_files(&image(version), [page])?.and_busybox()?;
            let web = web.runs(["/bin/sh", "-c", SERVER]);
            for member in SITES {
                federation.cluster(member)?.load(&web).await?;
            }
        }

        let tools = tree::script(".ci/install/pipeline-tools", &[])?.join("bin");
        let programs = [
            verbund_kit::cli::binary()?,
            verbund_kit::helm()?,
            federation.cluster(0)?.kubectl_path(),
        ];
        let folders = programs.iter().filter_map(|program| program.parent()).map(Path::to_owned);
        let usual = std::env::var_os("PATH").unwrap_or_default();
        let path =
            std::env::join_paths(folders.chain([tools]).chain(std::env::split_paths(&usual)))?;

        let (resolver, repository) = (Resolver::start(&federation).await?, directory.join("kfz"));
        run(Command::new("cp")
            .arg("-r")
            .arg(tree::path("deploy/examples/pipeline"))
            .arg(&repository))?;
        let trial = Self { resolver, federation, repository, path };
        trial.run(&trial.repository, COMMIT)?;
        trial.run(&trial.repository, &trial.release("1", "--wait"))?;
        Ok(trial)
    }

    /// Returns the commands with which a person releases a version.
    fn release(&self, version: &str, options: &str) -> String {
        format!(
            "(cd overlays/production && kustomize edit set image web={})\nverbund apply -f verbund/ --org {} {options}",
            image(version),
            self.federation.organisation()
        )
    }

    /// Returns a shell of a person who has a key of the first site, and operates the second cluster.
    fn shell(&self, folder: &Path, script: &str) -> Result<Command> {
        let own = self.federation.cli().command(&[]);
        let mut command = Command::new("sh");
        command.args(["-ec", script]).current_dir(folder).env_clear();
        command.envs(own.get_envs().filter_map(|(name, value)| Some((name, value?))));
        command.env("PATH", &self.path).env("VERBUND_CONTEXT", self.federation.name(0));
        command.env("KUBECONFIG", self.federation.cluster(1)?.kubeconfig());
        Ok(command)
    }

    /// Runs a script that must succeed, and returns its standard output.
    fn run(&self, folder: &Path, script: &str) -> Result<String> {
        let said = Said::of(&mut self.shell(folder, script)?)?;
        ensure!(said.code == 0, "{script}\nexit code {}\n{}{}", said.code, said.out, said.err);
        Ok(said.out)
    }

    fn sites(&self) -> Result<Vec<Site>> {
        SITES.iter().map(|member| self.federation.cluster(*member).cloned()).collect()
    }

    /// Fails unless `kubectl` shows these versions, in the order of the members.
    async fn expect_versions(&self, versions: &[&str]) -> Result<()> {
        for (site, version) in self.sites()?.iter().zip(versions) {
            let field = "jsonpath={.spec.template.spec.containers[0].image}";
            let found = site.kubectl(&["get", "deployment/web", "-n", "kfz", "-o", field]).await?;
            ensure!(found == image(version), "{} has {found}, not version {version}", site.name());
        }
        Ok(())
    }
}

/// Makes a Git repository of the current folder.
const COMMIT: &str = "git init -q -b main && git add . && git -c user.name=test -c user.email=test@example.org commit -qm first";
