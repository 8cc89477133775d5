//! Backups with Barman Cloud to the S3 server Garage, and the manual's way back to a point in time.

use std::fs;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use futures::future::try_join_all;
use serde_json::{Value, json};
use tokio::time::sleep;
use verbund_testbed::{DatabasePrograms, Process, Space};

use super::case::Outcome;
use super::database::Database;
use super::faults::lose_active;
use super::history;
use super::trial::{Roles, Trial};
use crate::failover::Loss;
use crate::operator::until;

const PLUGIN: &str = "barman-cloud.cloudnative-pg.io";
const S3_PORT: u16 = 3900;
/// Name of the workload that gets the restored database.
const RESTORED: &str = "restored";

/// An S3 server with the bucket `backups`, in a place of its own.
struct Garage {
    space: Space,
    key: String,
    secret: String,
    _process: Process,
}

impl Garage {
    async fn start(trial: &Trial, programs: &DatabasePrograms) -> Result<Self> {
        let space = trial.federation.testbed.space("s3").await?;
        let (directory, random) =
            (space.directory().display(), || format!("{:032x}", rand::random::<u128>()));
        let (key, secret) = (format!("GK{}", &random()[..24]), random() + &random());

        let file = space.directory().join("garage.toml");
        let configuration = format!(
            "metadata_dir = '{directory}/volumes/meta'\ndata_dir = '{directory}/volumes/data'\nreplication_factor = 1\n\
             rpc_bind_addr = '127.0.0.1:3901'\nrpc_public_addr = '127.0.0.1:3901'\nrpc_secret = '{secret}'\n\
             [s3_api]\ns3_region = 'us-east-1'\napi_bind_addr = '0.0.0.0:{S3_PORT}'\n"
        );
        fs::create_dir_all(space.directory())?;
        fs::write(&file, configuration)?;
        let garage = |line: &str| {
            let mut command = Command::new(programs.garage());
            command.arg("--config").arg(&file).args(line.split(' '));
            command
        };

        let process = space.spawn("garage", &garage("server"))?;
        until("Garage", async || space.run(&garage("status"))).await?;
        let node = space.run(&garage("node id --quiet"))?;
        for line in [
            &format!("layout assign --zone one --capacity 10G {}", &node[..16]),
            "layout apply --version 1",
            &format!("key import --yes {key} {secret}"),
            "bucket create backups",
            &format!("bucket allow --read --write --owner backups --key {key}"),
        ] {
            space.run(&garage(line))?;
        }
        Ok(Self { space, key, secret, _process: process })
    }

    /// Adds the objects with which a workload's database reaches the bucket.
    fn add_store(&self, document: &mut Value) {
        let object = |api: &str, kind: &str, field: &str, value: Value| json!({ "apiVersion": api, "kind": kind, "metadata": { "name": "s3" }, field: value });
        let login = |key: &str| json!({ "name": "s3", "key": key });

        let store = json!({ "configuration": {
            "destinationPath": "s3://backups/", "endpointURL": format!("http://{}:{S3_PORT}", self.space.address()),
            "s3Credentials": { "accessKeyId": login("key"), "secretAccessKey": login("secret") },
            "wal": { "compression": "gzip" },
        } });
        let policy = json!({
            "podSelector": { "matchLabels": { "cnpg.io/cluster": "db" } }, "policyTypes": ["Egress"],
            "egress": [{ "ports": [{ "port": S3_PORT }] }],
        });
        add(
            document,
            object("v1", "Secret", "stringData", json!({ "key": self.key, "secret": self.secret })),
        );
        add(document, object("barmancloud.cnpg.io/v1", "ObjectStore", "spec", store));
        add(document, object("networking.k8s.io/v1", "NetworkPolicy", "spec", policy));
    }
}

fn add(document: &mut Value, manifest: Value) {
    document["spec"]["manifests"]
        .as_array_mut()
        .into_iter()
        .for_each(|all| all.push(manifest.clone()));
}

/// Takes backups, loses the active site, deletes all rows by mistake, and restores the second
/// before that.
pub(super) async fn restore_across_failover(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let programs = trial.programs()?;
    let garage = Garage::start(trial, &programs).await?;
    try_join_all(
        trial.federation.testbed.started().iter().map(|site| site.install_barman(&programs)),
    )
    .await?;
    trial.measured("barmancloud").await?;

    trial.change(with_backups(trial.document(1), &garage)).await?;
    let (old, new) = (trial.database(roles.active)?, trial.database(roles.standby)?);
    backed_up(&old).await?;
    let archive = backed_up(&new).await?;

    let outcome = lose_active(trial, roles, Loss::LinkCut).await?;
    let copied = backed_up(&old).await?;
    ensure!(copied != archive, "both sites write to the archive {archive}");

    // Rows that were acknowledged before this moment must be restored, and those sent two seconds
    // later must not.
    let before = trial.client.now();
    let second = "SELECT to_char(now() + '1 s', 'YYYY-MM-DD\"T\"HH24:MI:SS\"Z\"')";
    let (second, after) = (new.sql(&[second]).await?, trial.client.now() + Duration::from_secs(1));
    sleep(Duration::from_secs(3)).await;
    new.sql(&[
        "CREATE TABLE saved AS TABLE rows",
        "DELETE FROM rows WHERE number IN (TABLE saved)",
    ])
    .await?;
    new.sql(&["INSERT INTO rows TABLE saved", "DROP TABLE saved", "SELECT pg_switch_wal()"])
        .await?;

    let restored = restore(trial, &garage, &archive, second.trim()).await?;
    let mut rows = trial.kept_rows();
    let late = rows.iter().find(|row| row.sent > after && restored.contains(&row.number)).copied();
    rows.retain(|row| row.answered < before);
    let missing = history::missing(&rows, &restored);
    ensure!(
        missing.is_empty(),
        "LOST: the restored database lacks {} rows, from {:?} on",
        missing.len(),
        missing[0]
    );
    ensure!(late.is_none(), "the restored database has {late:?}, which is from after {second}");

    trial.change(trial.document(1)).await?;
    let reported = format!("{} rows restored from {archive} to {second}", rows.len());
    Ok(Outcome { reported, ..outcome })
}

fn with_backups(mut document: Value, garage: &Garage) -> Value {
    garage.add_store(&mut document);
    document["spec"]["manifests"][0]["spec"]["plugins"] = json!([{ "name": PLUGIN, "isWALArchiver": true, "parameters": { "barmanObjectName": "s3" } }]);
    // A standby's backup ends only when the primary begins a new WAL segment.
    document["spec"]["manifests"][0]["spec"]["postgresql"]["parameters"]["archive_timeout"] =
        "20s".into();

    let schedule = json!({
        "apiVersion": "postgresql.cnpg.io/v1", "kind": "ScheduledBackup", "metadata": { "name": "daily" },
        "spec": {
            "cluster": { "name": "db" }, "schedule": "0 0 2 * * *", "immediate": true,
            "method": "plugin", "pluginConfiguration": { "name": PLUGIN },
        },
    });
    add(&mut document, schedule);
    document
}

/// Waits until a database has a base backup and archives its WAL. Returns the name of its archive.
async fn backed_up(database: &Database) -> Result<String> {
    until(&format!("a backup at {}", database.0.name()), async || {
        let cluster = database.cluster().await?;
        let backups: Value =
            serde_json::from_str(&database.kubectl(&["get", "backups", "--output=json"]).await?)?;
        let created =
            |object: &Value| object["metadata"]["creationTimestamp"].as_str().map(str::to_owned);
        let mut own = backups["items"]
            .as_array()
            .into_iter()
            .flatten()
            .filter(|one| created(one) >= created(&cluster));
        ensure!(own.any(|backup| backup["status"]["phase"] == "completed"), "{}", backups["items"]);

        let mut conditions = cluster["status"]["conditions"].as_array().into_iter().flatten();
        let archiving = conditions
            .find(|one| one["type"] == "ContinuousArchiving")
            .context("no WAL is archived")?;
        ensure!(archiving["status"] == "True", "{archiving}");
        Ok(cluster["spec"]["plugins"][0]["parameters"]["serverName"]
            .as_str()
            .unwrap_or("db")
            .to_owned())
    })
    .await
}

/// Restores an archive to a second, as a new workload. Returns its rows, and deletes it.
async fn restore(
    trial: &Trial,
    garage: &Garage,
    archive: &str,
    second: &str,
) -> Result<history::Stored> {
    let mut document = trial.document(1);
    let mut cluster = document["spec"]["manifests"][0].take();
    let source = json!({ "name": PLUGIN, "parameters": { "barmanObjectName": "s3", "serverName": archive } });
    cluster["spec"]["externalClusters"] = json!([{ "name": "archive", "plugin": source }]);
    cluster["spec"]["bootstrap"] =
        json!({ "recovery": { "source": "archive", "recoveryTarget": { "targetTime": second } } });

    document["metadata"]["name"] = RESTORED.into();
    (document["spec"]["manifests"], document["spec"]["names"]) = (json!([cluster]), json!([]));
    garage.add_store(&mut document);
    trial.apply(&document)?;

    let rows = until("the restored database with a current standby", async || {
        let replication = &trial.get(&["replications", RESTORED])?["status"];
        ensure!(replication["state"] == "current", "{replication}");
        let primary =
            trial.federation.kit.site_of(replication["primary"].as_str().unwrap_or_default())?;
        Database(trial.federation.cluster(primary)?.clone(), RESTORED).rows().await
    });
    let rows = rows.await?;

    delete_restored(trial).await?;
    Ok(rows)
}

/// Frees the volumes of the restored database at both sites, because later cases need them.
async fn delete_restored(trial: &Trial) -> Result<()> {
    // A cluster may need more time to remove a namespace than the command waits.
    let said = trial.say(&["delete", "workload", RESTORED, "--accept", "data-loss", "--yes"])?;
    if said.code == 0 {
        return Ok(());
    }
    ensure!(said.code == 7, "cannot delete {RESTORED}: {said:?}");

    until("the deletion of the restored database", async || {
        ensure!(trial.get(&["workloads", RESTORED]).is_err(), "its workload has not stopped");
        trial.run(&["delete", "data", RESTORED, "--yes"]).map(drop)
    })
    .await
}
