//! Checks that nothing starts on the data of an excluded or suspended site without its owner (I7).
//! For that, a workload with `data` runs at such a site.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use verbund_kit::{Serving, Workload};
use verbund_model::resource::{FenceLevel, Mode};
use verbund_testbed::until_blocking;

use crate::desk::OWNER;
use crate::schedule::SiteNumber;
use crate::world::{World, document};

/// How long a step may take. The last ones begin right after the faults.
const TIMEOUT: Duration = Duration::from_secs(90);

/// A workload whose data is at a site that is about to be excluded or suspended.
pub struct Suspect {
    name: String,
    cluster: String,
}

impl Suspect {
    /// Applies it, and waits until its standby could take over.
    pub fn plant(world: &World, site: SiteNumber) -> Result<Self> {
        let (name, cluster) =
            (format!("suspect-{}", jiff::Timestamp::now().as_second()), format!("s{site}-1"));
        let apply = |spec: &Value| {
            let file =
                world.desk.file("suspect.json", &document("Workload", &name, spec.clone()))?;
            world.desk.insist(
                OWNER,
                world.first_node(1)?,
                &format!("apply --org {OWNER} -f {file}"),
            )
        };

        let mode = Mode::Exclusive { fence: FenceLevel::Guard };
        let mut spec = serde_json::to_value(Workload::new(&name, mode)?.spec)?;
        let standby = spec["standby"].take();
        spec["requirements"]["sites"] = json!([format!("s{site}")]);
        apply(&spec)?;

        let history = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "history" }, "data": { "a": "b" } });
        spec["manifests"] = json!([spec["manifests"][0], history]);
        // Sealed manifests reach a further site only if it is named.
        let sites = world.members().map(|(site, _)| format!("s{site}")).collect();
        (spec["standby"], spec["requirements"]["sites"]) = (standby, sites);
        spec["data"] = json!({ "configMaps": ["history"] });
        apply(&spec)?;

        let suspect = Self { name, cluster };
        until_blocking("a copy of the data that will be suspect", TIMEOUT, || {
            let copy = suspect.get(world, "data-copies")?["status"].take();
            let is_copied = copy["secrets"].as_object().is_some_and(|all| !all.is_empty());
            ensure!(is_copied && copy["standby"].is_string(), "{copy}");
            ensure!(suspect.clusters(world)? == [suspect.cluster.clone()], "it does not run yet");
            Ok(())
        })?;
        Ok(suspect)
    }

    /// Fails unless it waits for its owner, and has started nowhere else.
    pub fn expect_waiting(&self, world: &World) -> Result<()> {
        let waits = until_blocking("the wait for the owner", TIMEOUT, || {
            let waiting = self.get(world, "placements")?["status"]["waiting"].take();
            ensure!(waiting == "person" || self.has_left(world)?, "it waits for {waiting}");
            Ok(())
        });
        ensure!(
            !self.has_left(world)?,
            "I7: {} has started on suspect data without its owner",
            self.name
        );
        waits.context("I7")
    }

    /// Lets the owner fail over once only she is missing. Fails if it starts before that, or does
    /// not start afterwards.
    pub fn decide(&self, world: &World) -> Result<()> {
        until_blocking("the end of the excluded cluster's lease", TIMEOUT, || {
            let lease = world.get(
                &mut world.connect(world.any_node()?)?,
                &format!("/v1/leases/{}", self.cluster),
            )?;
            ensure!(lease["status"]["open"] == false, "{lease}");
            Ok(())
        })?;
        self.expect_waiting(world)?;

        let line = format!("failover {} --accept data-loss --yes --no-wait", self.name);
        until_blocking("the start on the owner's command", TIMEOUT, || {
            let said = world.desk.say(OWNER, world.any_node()?, &line)?;
            ensure!(self.has_left(world)?, "{said:?}");
            Ok(())
        })
    }

    pub fn delete(&self, world: &World) -> Result<()> {
        let line = format!("delete workload {} --yes", self.name);
        world.desk.insist(OWNER, world.any_node()?, &line).map(drop)
    }

    fn get(&self, world: &World, kind: &str) -> Result<Value> {
        world.get(&mut world.connect(world.any_node()?)?, &format!("/v1/{kind}/{}", self.name))
    }

    /// Returns the clusters where it has ever run, by their own logs.
    fn clusters(&self, world: &World) -> Result<Vec<String>> {
        let serving = Serving::read(world.sites.values().map(|site| &site.agent))?;
        let mut clusters: Vec<String> =
            serving.of(&self.name).iter().map(|span| span.cluster.clone()).collect();
        clusters.dedup();
        Ok(clusters)
    }

    fn has_left(&self, world: &World) -> Result<bool> {
        Ok(self.clusters(world)?.iter().any(|cluster| *cluster != self.cluster))
    }
}
