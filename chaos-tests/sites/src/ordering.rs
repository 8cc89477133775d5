//! A customer orders PostgreSQL from the catalogue, and logs in from this machine with the access
//! data of the order.

use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use verbund_kit::Process;
use verbund_kit::market::{CUSTOMER, ENTRY, Market};
use verbund_testbed::postgres_image;

use crate::Federation;
use crate::operator::until;

/// The testbed has no load balancer, so each order chooses the port at which its site forwards to
/// it.
const PORT: &str = "            port: {type: integer, title: Port, minimum: 30101, maximum: 30199, default: 30101}\n";
const ORDER: &str = "apiVersion: verbund.de/v1
kind: Order
metadata: {name: melde-db}
spec: {entry: postgresql, plan: s, request: {parameters: {connections: 80}}}
";

fn template(site: &str, image: &str) -> Value {
    let database = json!({
        "apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "metadata": { "name": "db" },
        "spec": {
            "instances": 1, "imageName": image, "imagePullPolicy": "Never", "storage": { "size": "1Gi" },
            "resources": { "requests": { "cpu": "50m", "memory": "128Mi" } },
            "postgresql": { "parameters": { "max_connections": "50" } },
            "bootstrap": { "initdb": { "database": "app", "owner": "app", "secret": { "name": "zugang" } } },
        },
    });

    let service = json!({
        "apiVersion": "v1", "kind": "Service", "metadata": { "name": "outside" },
        "spec": {
            "type": "NodePort", "selector": { "cnpg.io/cluster": "db", "cnpg.io/instanceRole": "primary" },
            "ports": [{ "port": 5432, "nodePort": 30_100 }],
        },
    });

    json!({
        "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": { "name": "postgresql-muster" },
        "spec": {
            "requirements": {
                "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal", "stage": "production",
                "networks": ["landesnetz"], "storageClasses": ["testbed"], "sites": [site],
                "amounts": { "cpuMillis": 50, "memoryBytes": 256 << 20, "storageBytes": 1 << 30, "pods": 1 },
            },
            "mode": { "parallel": { "copies": 1 } }, "stopBudget": 2_000, "failover": "ask",
            "secrets": ["zugang"], "manifests": [database, service],
        },
    })
}

fn delivery(host: &str) -> Value {
    let port = "/spec/manifests/1/spec/ports/0/nodePort";
    json!({
        "entry": "postgresql", "workload": "postgresql-muster",
        "set": [
            { "at": "/spec/manifests/0/spec/postgresql/parameters/max_connections", "parameter": "connections" },
            { "at": "/spec/manifests/0/spec/storage/size", "plans": { "s": "1Gi", "m": "4Gi" } },
            { "at": "/spec/requirements/amounts/storageBytes", "plans": { "s": 1_u64 << 30, "m": 4_u64 << 30 } },
            { "at": port, "parameter": "port" },
        ],
        "secrets": { "zugang": { "username": { "text": "app" }, "password": "random" } },
        "access": {
            "host": { "text": host }, "port": { "at": port }, "database": { "text": "app" },
            "user": { "secret": "zugang/username" }, "password": { "secret": "zugang/password" },
        },
    })
}

/// Runs a query with `psql`, which knows nothing but this access data.
fn query(access: &Value, sql: &str) -> Result<String> {
    let variables = [
        ("PGHOST", "host"),
        ("PGPORT", "port"),
        ("PGDATABASE", "database"),
        ("PGUSER", "user"),
        ("PGPASSWORD", "password"),
    ];
    let mut command = Command::new("psql");
    command.envs(
        variables.map(|(variable, name)| (variable, access[name].as_str().unwrap_or_default())),
    );
    let output = command
        .env("PGCONNECT_TIMEOUT", "5")
        .args(["-AtXw", "--command", sql])
        .output()
        .context("running psql")?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

impl Federation {
    /// Publishes the service, orders it, and logs in. Returns `order serve`, which delivers further
    /// orders while it runs.
    pub async fn order_database(&self) -> Result<Process> {
        let market = Market(&self.kit);
        market.open()?;
        let entry =
            ENTRY.replace("          properties:\n", &format!("          properties:\n{PORT}"));
        market.run(
            market.provider(),
            &format!(
                "apply --org {} -f {}",
                market.organisation(),
                market.file("entry.yaml", &entry)?
            ),
        )?;

        let (site, host) = (self.name(0), self.cluster(0)?.address().to_string());
        let serve = market
            .serve(&template(site, &postgres_image()?).to_string(), &delivery(&host).to_string())?;

        market.run(CUSTOMER, "create order-key")?;
        market.order(ORDER)?;
        let access = until("the order becoming active", async || {
            let mut order = market.get(CUSTOMER, "order melde-db")?;
            ensure!(order["status"]["state"] == "active", "{}", serve.log_tail());
            Ok(order["status"]["access"].take())
        });
        let mut access = access.await?;
        print!("{}", market.run(CUSTOMER, "get orders")?);

        let answer =
            query(&access, "SELECT current_user || ', ' || current_setting('max_connections')")?;
        ensure!(answer == "app, 80", "the database is not the ordered one: {answer}");
        println!(
            "psql has logged in at {host} with the order's access data. User and max_connections: {answer}"
        );

        access["password"] = json!("guessed");
        ensure!(query(&access, "SELECT 1").is_err(), "the database accepts any password");
        Ok(serve)
    }

    /// Replaces the password of the ordered database, as its provider does after an exclusion.
    /// Fails unless the database then accepts only the customer's new one.
    pub async fn renew_database_password(&self) -> Result<()> {
        let market = Market(&self.kit);
        let access = || -> Result<Value> {
            Ok(market.get(CUSTOMER, "order melde-db")?["status"]["access"].take())
        };
        let old = access()?;
        query(&old, "CREATE TABLE kept AS SELECT 'Meier' AS name")?;

        let delivery = self.kit.cli.text("delivery.yaml");
        let renew = format!("order fulfil melde-db -f {delivery} --new-secrets --yes");
        market.run(market.provider(), &renew)?;

        let new = until("the database accepting the new password", async || {
            let new = access()?;
            ensure!(new["password"] != old["password"], "the customer has the old password");
            query(&new, "SELECT name FROM kept")
        });
        ensure!(new.await? == "Meier", "the database has lost its rows");
        let refused = query(&old, "SELECT 1").err().context("the old password still works")?;
        ensure!(refused.to_string().contains("password authentication failed"), "{refused}");
        println!("The provider has replaced the password. The database accepts only the new one.");
        Ok(())
    }
}
