//! Images in the registry of a cluster's site: a standby copies them, and the failover needs no
//! other registry.

use std::sync::Arc;

use anyhow::{Context as _, Result, ensure};
use verbund_agent_core::{DesiredCopy, DesiredRole, Settings};
use verbund_agent_kube::{Options, Registries, SiteRegistry};
use verbund_model::resource::{FenceLevel, Mode};
use verbund_testbed::{Image, Site, Testbed};

use crate::agent::{Agent, copy};
use crate::registry::DebiansRegistry;
use crate::samples;

const NAME: &str = "fundbuero";

pub async fn starts_pods_without_the_first_registry(testbed: &Testbed, site: &Site) -> Result<()> {
    let address = testbed.host().to_string();
    let (first, own) =
        (DebiansRegistry::start_at(&address, false), DebiansRegistry::start_at(&address, false));
    first.store(&Image::busybox()?, "fund/web", "1");
    let folder = tempfile::tempdir()?;
    let authorities = folder.path().join("ca.pem");
    std::fs::write(
        &authorities,
        [first.ca(), own.ca()]
            .map(std::fs::read_to_string)
            .into_iter()
            .collect::<Result<String, _>>()?,
    )?;
    for registry in [&first, &own] {
        site.trust_registry(&registry.host(), &authorities)?;
    }
    let options = Options {
        registries: Some(Arc::new(Registries::new(Some(&authorities), None)?)),
        images_to: Some(SiteRegistry::new(&own.host(), None)?),
        ..Options::default()
    };
    let agent = Agent::with_driver(site, Settings::default(), options).await?;

    let image = format!("{}/fund/web:1", first.host());
    let web = samples::one("web")
        .replace("verbund.de/testbed/busybox:1", &image)
        .replace("Never", "IfNotPresent");
    let wanted = copy(NAME, Mode::Exclusive { fence: FenceLevel::Agent }, &web)?;
    agent.ready(&DesiredCopy { role: DesiredRole::Standby, epoch: 0, ..wanted.clone() }).await?;
    drop(first);
    let active = DesiredCopy { epoch: 3, ..wanted };
    agent.ready(&active).await?;
    let pods =
        ["get", "pods", "--namespace", NAME, "-o", "jsonpath={.items[*].spec.containers[*].image}"];
    let used = site.kubectl(&pods).await?;
    ensure!(used.contains(&own.host()) && !used.contains(&image), "the pods use {used}");
    agent.remove(&active).await.context("removing the workload")
}
