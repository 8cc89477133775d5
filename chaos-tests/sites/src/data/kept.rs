//! Ordinary acts that must not delete data, and the orders that do. The checks read files and rows in
//! pods, and search the disks of the volumes.

use std::process::Command;
use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use verbund_kit::market::{CUSTOMER, Market, ORDER};
use verbund_kit::{Federation, Said, Settings};
use verbund_testbed::Site;

use super::case::Outcome;
use super::trial::{Roles, Trial};
use super::workload::NAME;
use crate::operator::{step, until};

/// A workload with a claim and a database, and the order of a copy of it.
const RECORDS: &str = "akten";
const ORDERED: &str = "melde-db";
/// Time for an agent to delete what it must not.
const TEMPTATION: Duration = Duration::from_secs(5);

/// A file and a row. Each contains a text that no other volume has.
struct Content {
    site: Site,
    namespace: &'static str,
    /// The start of the names of claim and database, as Kustomize's `namePrefix` sets it.
    prefix: &'static str,
}

pub(super) async fn data_outlives_ordinary_acts(
    trial: &mut Trial,
    roles: Roles,
) -> Result<Outcome> {
    let site = trial.cluster(roles.standby)?.clone();
    let [first, renamed, ordered] = [(RECORDS, ""), (RECORDS, "new-"), (ORDERED, "")]
        .map(|(namespace, prefix)| Content { site: site.clone(), namespace, prefix });

    rename_and_end_order(trial, [&first, &renamed, &ordered], roles).await?;
    delete_and_apply_again(trial, &first, roles).await?;
    join_another_federation(trial, &first, roles).await?;
    Ok(Outcome::default())
}

/// Both acts run at the same time, because each waits for a new database.
async fn rename_and_end_order(
    trial: &Trial,
    [first, renamed, ordered]: [&Content; 3],
    roles: Roles,
) -> Result<()> {
    let (market, site) = (Market(&trial.kit), trial.name(roles.standby));
    trial.apply(&first.document(trial, site))?;
    market.open()?;
    let access = json!({ "host": { "text": "db.example" } });
    let delivery = json!({ "entry": "postgresql", "workload": RECORDS, "access": access });
    market.file("delivery.yaml", &delivery.to_string())?;
    let _provider = market.start_serving()?;
    market.run(CUSTOMER, "create order-key")?;
    market.order(ORDER)?;

    first.write().await?;
    ordered.write().await?;
    market.until_state(ORDERED, "active")?;

    trial.apply(&renamed.document(trial, site))?;
    market.run(CUSTOMER, &format!("delete order {ORDERED} --yes"))?;
    market.until_state(ORDERED, "retained")?;
    renamed.write().await?;
    trial.apply(&first.document(trial, site))?;
    first.read("a rename").await?;

    // Nothing may start in the namespace of a retained order.
    ordered.stopped().await?;
    tokio::time::sleep(TEMPTATION).await;
    ordered.expect_on_disk().await?;
    renamed.expect_on_disk().await?;

    market.run(CUSTOMER, &format!("delete order {ORDERED} --accept data-loss --yes"))?;
    trial.run(&["delete", "data", RECORDS, "--yes"])?;
    renamed.gone().await?;
    ordered.gone().await?;
    market.until_state(ORDERED, "closed")?;
    first.read("the deletion of the kept claim beside it").await
}

/// Does that also with the database that has a standby. The log forgets their replication, so the
/// former standby keeps its database until its owner decides.
async fn delete_and_apply_again(trial: &mut Trial, content: &Content, roles: Roles) -> Result<()> {
    let standby = trial.database(roles.standby)?;
    let claims = standby.claims().await?;
    for name in [RECORDS, NAME] {
        trial.run(&["delete", "workload", name, "--yes"])?;
    }
    step("both workloads are deleted", async || {
        ensure!([RECORDS, NAME].iter().all(|name| trial.get(&["workloads", name]).is_err()));
        Ok(())
    })
    .await?;
    content.stopped().await?;
    tokio::time::sleep(TEMPTATION).await;

    trial.apply(&content.document(trial, trial.name(roles.standby)))?;
    trial.apply(&trial.document(1))?;
    content.read("delete workload").await?;
    trial.answers(roles.active).await?;
    trial.expect_all_rows(roles.active).await?;

    step("the former standby keeps its database", async || {
        let described = trial.described()?;
        ensure!(described.contains("delete data"), "{described}");
        Ok(())
    })
    .await?;
    ensure!(standby.claims().await? == claims, "LOST: the volumes of the former standby");

    let cluster = trial.cluster_name(roles.standby)?;
    trial.run(&["delete", "data", NAME, "--cluster", &cluster, "--yes"])?;
    trial.settled().await?;
    ensure!(standby.claims().await?.is_disjoint(&claims), "the standby was not copied again");
    Ok(())
}

/// The other federation has an organisation and a workload of the same names.
async fn join_another_federation(trial: &mut Trial, content: &Content, roles: Roles) -> Result<()> {
    let standby = trial.database(roles.standby)?;
    let claims = standby.claims().await?;
    trial.federation.kill_agent(roles.standby)?;

    let mut other = Federation::found(Settings::default(), None).await?;
    let kubeconfig = trial.kit.sites[roles.standby].directory().join("agent.kubeconfig");
    other.add_cluster(0, &["--kubeconfig", &kubeconfig.display().to_string()])?;
    other.sites[0].clusters[0].launch(&other.cli)?;
    other.clusters_ready().await?;
    let market = Market(&other);
    market.run("s1", "create role admin softwarebetreiber --org o1")?;
    tokio::time::sleep(TEMPTATION).await;

    other.apply(0, RECORDS, &content.document(trial, "s1"))?;
    step("the other federation refuses the namespace", async || {
        let placement = market.get("s1", &format!("placements {RECORDS}"))?.to_string();
        ensure!(placement.contains("federation"), "{placement}");
        Ok(())
    })
    .await?;
    content.read("another federation").await?;

    let namespace = format!("namespace/{RECORDS}");
    content.site.kubectl(&["annotate", &namespace, "verbund.de/applied-"]).await?;
    content.site.kubectl(&["label", &namespace, "verbund.de/fence-"]).await?;
    step("the other federation runs the workload", async || {
        let placement = market.get("s1", &format!("placements {RECORDS}"))?;
        let placed = verbund_kit::placements::Placed::read(&placement)?;
        ensure!(placed.serving().is_some(), "{placed:?}");
        Ok(())
    })
    .await?;
    content.read("a handover").await?;

    // A cluster may need more time to remove a namespace than the command waits.
    let delete =
        ["--context", "s1", "delete", "workload", RECORDS, "--accept", "data-loss", "--yes"];
    other.cli.run_to(&delete, &[0, 7])?;
    content.gone().await?;
    ensure!(standby.claims().await? == claims, "LOST: the volumes of the first federation");

    drop(other);
    trial.run(&["delete", "workload", RECORDS, "--yes"])?;
    trial.federation.revive(roles.standby)
}

impl Content {
    /// Returns the workload for a site. Its database is not in `data`, so it needs no second site.
    fn document(&self, trial: &Trial, site: &str) -> Value {
        let mut document = trial.document(1);
        document["metadata"]["name"] = RECORDS.into();
        let spec = &mut document["spec"];
        for field in ["standby", "data", "names"] {
            spec.as_object_mut().and_then(|fields| fields.remove(field));
        }
        (spec["mode"], spec["failover"]) = (json!({ "parallel": { "copies": 1 } }), "ask".into());
        spec["requirements"]["sites"] = json!([site]);
        spec["requirements"]["amounts"]["memoryBytes"] = (1_u64 << 30).into();

        let [mut database, mut pod] = [0, 1].map(|at| spec["manifests"][at].take());
        let files = format!("{}files", self.prefix);
        database["metadata"]["name"] = format!("{}db", self.prefix).into();
        database["spec"]["smartShutdownTimeout"] = 0.into();
        pod["metadata"]["name"] = files.as_str().into();
        let template = &mut pod["spec"]["template"]["spec"];
        template["volumes"] =
            json!([{ "name": "files", "persistentVolumeClaim": { "claimName": files } }]);
        template["containers"][0] = json!({
            "name": "files", "image": trial.image, "imagePullPolicy": "Never", "command": ["sleep", "9999"],
            "volumeMounts": [{ "name": "files", "mountPath": "/files" }],
            "securityContext": template["containers"][0]["securityContext"],
        });
        let labels = json!({ "app": files });
        pod["spec"]["selector"]["matchLabels"] = labels.clone();
        pod["spec"]["template"]["metadata"]["labels"] = labels;

        let claim = json!({
            "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": files },
            "spec": { "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } },
        });
        let policy = json!({
            "apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": { "name": "open" },
            "spec": { "podSelector": {}, "policyTypes": ["Ingress", "Egress"], "ingress": [{}], "egress": [{}] },
        });
        spec["manifests"] = json!([database, pod, claim, policy]);
        document
    }

    fn texts(&self) -> [String; 2] {
        ["file", "row"].map(|what| format!("{what}-of-{}-{}content", self.namespace, self.prefix))
    }

    /// Runs a script beside the file, and SQL in the database. Returns both outputs.
    async fn run(&self, script: &str, sql: &str) -> Result<[String; 2]> {
        let exec = async |pod: String, command: &[&str]| {
            let exec = ["exec", "--namespace", self.namespace, &pod, "--"];
            let output = self.site.kubectl(&[&exec, command].concat()).await?;
            anyhow::Ok(output.trim().to_owned())
        };

        let psql = ["psql", "-qAtX", "--set=ON_ERROR_STOP=1", "app", "-c", sql, "-c", "CHECKPOINT"];
        let file = exec(format!("deployment/{}files", self.prefix), &["sh", "-c", script]).await?;
        Ok([file, exec(format!("{}db-1", self.prefix), &psql).await?])
    }

    async fn write(&self) -> Result<()> {
        let [file, row] = self.texts();
        let (script, sql) = (
            format!("echo {file} >/files/note"),
            format!("CREATE TABLE IF NOT EXISTS notes AS SELECT text '{row}'"),
        );

        step(&format!("{file} and {row} are written"), async || self.run(&script, &sql).await)
            .await?;
        self.expect_on_disk().await
    }

    async fn read(&self, act: &str) -> Result<()> {
        self.expect_on_disk().await?;
        let what = format!("file and row are read after {act}");
        let found = step(&what, async || self.run("cat /files/note", "TABLE notes").await).await?;

        ensure!(found == self.texts(), "LOST after {act}: found {found:?}");
        Ok(())
    }

    async fn stopped(&self) -> Result<()> {
        until(&format!("the end of all pods of {}", self.namespace), async || {
            let pods = self
                .site
                .kubectl(&["get", "pods", "--namespace", self.namespace, "-o=name"])
                .await?;
            ensure!(pods.trim().is_empty(), "{pods}");
            Ok(())
        })
        .await
    }

    /// Returns the texts that a volume of the site contains.
    fn on_disk(&self) -> Result<Vec<String>> {
        let (mut found, volumes) = (Vec::new(), self.site.directory().join("volumes"));
        for text in self.texts() {
            let mut search = Command::new("grep");
            search.args(["-rqsF", "--exclude-dir=pg_wal", &text]).arg(&volumes);
            found.extend((Said::of(&mut search)?.code == 0).then_some(text));
        }
        Ok(found)
    }

    /// A claim that is marked for deletion counts as lost, even if a pod still holds its volume.
    async fn expect_on_disk(&self) -> Result<()> {
        let [files, database] = ["files", "db-1"].map(|name| format!("pvc/{}{name}", self.prefix));
        let marks = "--output=jsonpath={.items[*].metadata.deletionTimestamp}";
        let marks = self
            .site
            .kubectl(&["get", "--namespace", self.namespace, &files, &database, marks])
            .await?;

        let found = self.on_disk()?;
        ensure!(
            found == self.texts() && marks.trim().is_empty(),
            "LOST: the disks have {found:?}; deleted at {marks:?}"
        );
        Ok(())
    }

    async fn gone(&self) -> Result<()> {
        step(&format!("{} are gone after the order", self.texts().join(" and ")), async || {
            let found = self.on_disk()?;
            ensure!(found.is_empty(), "the disks still have {found:?}");
            Ok(())
        })
        .await
    }
}
