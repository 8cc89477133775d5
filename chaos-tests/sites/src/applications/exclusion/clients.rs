//! Clients that log in to the clean site's database with a password that the excluded site knows.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use tokio::time::sleep;
use verbund_model::resource::{Address, Millis, SealedSecret};
use verbund_testbed::postgres_image;

use super::document::{FIRST_PASSWORD, NAME, NEIGHBOUR, ROLE, client_of_site, neighbour};
use super::{CLEAN, Quorum, SUSPECT, Trial, WATCH, now};
use crate::operator::step;

/// The shortest time for which an agent closes a port.
const CLOSING_TIME: Duration = Duration::from_secs(140);
const NEW_PASSWORD: &str = "known-to-the-clean-site";

#[derive(Clone, Copy, Debug)]
pub(super) enum Client {
    /// It comes from the excluded site, through `db-sites`.
    Member,
    /// A pod of another workload.
    Neighbour,
    /// A pod of the site, which might be a proxy.
    Site,
}

impl Trial<'_> {
    pub(super) async fn deploy_clients(&self) -> Result<()> {
        let image = postgres_image()?;
        self.apply_without(SUSPECT, &neighbour(self.0.organisation(), &image)).await?;
        self.0.cluster(CLEAN)?.apply(&client_of_site(&image).to_string()).await?;

        self.begin_session(Client::Member).await?;
        self.begin_session(Client::Neighbour).await
    }

    /// Runs `psql` with more arguments for the shell.
    async fn psql(&self, client: Client, password: &str, rest: &str) -> Result<String> {
        let local = format!("host=db-rw.{NAME}");
        let (member, namespace, pod, host) = match client {
            Client::Member => (SUSPECT, NAME, "db-1", self.port_for_sites()?),
            Client::Neighbour => (CLEAN, NEIGHBOUR, "deployment/client", local),
            Client::Site => (CLEAN, "default", "deployment/client", local),
        };

        let script = format!(
            "psql -AtX '{host} dbname=app user={ROLE} password={password} \
             application_name={client:?} connect_timeout=3' {rest}"
        );
        let exec = ["--namespace", namespace, "exec", pod, "--", "sh", "-c", &script];
        self.0.kubectl(member, &exec).await
    }

    fn port_for_sites(&self) -> Result<String> {
        let mut log = self.0.get(&["replications", NAME])?;
        let address = log["status"]["copies"][&self.0.cluster_name(CLEAN)?]["address"].take();
        let Address { host, port, .. } =
            serde_json::from_value(address).with_context(|| log.to_string())?;
        Ok(format!("host={host} port={port}"))
    }

    /// Begins a session that never connects again.
    pub(super) async fn begin_session(&self, client: Client) -> Result<()> {
        let log_in = async || self.log_in(client, FIRST_PASSWORD).await;
        step(&format!("the client {client:?} can log in"), log_in).await?;

        let stay = "-c 'SELECT pg_sleep(3600)' >/dev/null 2>&1 &";
        self.psql(client, FIRST_PASSWORD, stay).await?;
        step("its session has begun", async || self.expect_session(client, true).await).await
    }

    pub(super) async fn expect_session(&self, client: Client, is_wanted: bool) -> Result<()> {
        let query =
            format!("SELECT pid FROM pg_stat_activity WHERE application_name = '{client:?}'");
        let has_it = !self.0.sql(CLEAN, &query).await?.trim().is_empty();
        ensure!(is_wanted || !has_it, "ARRIVED: the client {client:?} still has its session");
        ensure!(has_it || !is_wanted, "BLOCKED: the client {client:?} has no session");
        Ok(())
    }

    /// The new agent finds nothing that the member knows, but must end its sessions.
    pub(super) async fn replace_credentials_without_agent(&mut self) -> Result<()> {
        self.deploy_clients().await?;
        self.0.kill_agent(CLEAN)?;
        self.exclude(Quorum::Kept).await?;
        step("the owner replaces the CA", async || self.set_new_ca()).await?;
        self.apply(&self.document(NEW_PASSWORD)?)?;
        self.confirm_replaced()?;
        self.expect_session(Client::Member, true).await?;

        self.0.revive(CLEAN)?;
        let has_ended = async || self.expect_session(Client::Member, false).await;
        step("the new agent ends the member's session", has_ended).await?;
        self.expect_open().await
    }

    fn set_new_ca(&self) -> Result<()> {
        self.0
            .run(&["secret", "set", "db-sites-ca", "--workload", NAME, "--new-ca", "--yes"])
            .map(drop)
    }

    fn confirm_replaced(&self) -> Result<()> {
        let secret = SealedSecret::OF_MANIFESTS;
        self.0.run(&["secret", "confirm-replaced", secret, "--workload", NAME, "--yes"]).map(drop)
    }

    async fn log_in(&self, client: Client, password: &str) -> Result<()> {
        self.psql(client, password, "-c 'SELECT 1'").await.map(drop)
    }

    async fn expect_open(&self) -> Result<()> {
        let opens = async || self.log_in(Client::Member, NEW_PASSWORD).await;
        step("the database is open to other sites again", opens).await?;
        ensure!(self.log_in(Client::Member, FIRST_PASSWORD).await.is_err(), "ARRIVED: a login");

        step("the log knows that the database is open", async || {
            ensure!(!self.refuses_move()?, "the database is still closed");
            Ok(())
        })
        .await
    }

    /// Returns true if a move is refused for the closed database. No other site is left, so it is
    /// refused in any case.
    fn refuses_move(&self) -> Result<bool> {
        let to = self.0.cluster_name(SUSPECT)?;
        let said = self.0.shown(&["--lang", "en", "move", NAME, "--to", &to, "--yes", "--no-wait"]);
        Ok(said.contains("while its database is closed"))
    }

    /// Replaces the secrets in three steps. The old password must never pass the port.
    pub(super) async fn replace_credentials(&self, cut: Millis) -> Result<()> {
        // The owner confirms by mistake: she has only added a Secret.
        let mut unchanged = self.document(FIRST_PASSWORD)?;
        let mail = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "mail" },
            "stringData": { "password": NEW_PASSWORD } });
        unchanged["spec"]["manifests"].as_array_mut().context("no manifests")?.push(mail);
        self.set_new_ca()?;
        self.apply(&unchanged)?;
        self.confirm_replaced()?;
        sleep(CLOSING_TIME.saturating_sub(Duration::from_millis(now() - cut))).await;
        self.expect_closed("still knows the value of the Secret report").await?;

        // A lock keeps CloudNativePG from setting the new password.
        let lock = format!(
            "PGAPPNAME=lock psql -c 'ALTER ROLE {ROLE} CONNECTION LIMIT 9; SELECT pg_sleep(3600)' >/dev/null 2>&1 &"
        );
        self.0.kubectl(CLEAN, &["exec", "db-1", "--", "sh", "-c", &lock]).await?;
        self.apply(&self.document(NEW_PASSWORD)?)?;
        self.expect_closed("the role report still has its old password").await?;

        let unlock = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'lock'";
        self.0.sql(CLEAN, unlock).await?;
        self.expect_open().await
    }

    /// Fails if the old password passes the port, or if the owner is not told this reason.
    async fn expect_closed(&self, reason: &str) -> Result<()> {
        sleep(WATCH).await;
        self.log_in(Client::Site, FIRST_PASSWORD).await.context("the password has changed")?;
        ensure!(self.log_in(Client::Member, FIRST_PASSWORD).await.is_err(), "ARRIVED: a login");

        let events = self.0.shown(&["get", "events", NAME]);
        ensure!(events.contains(reason), "{events}");
        ensure!(self.refuses_move()?, "MOVED: a closed database may move");
        Ok(())
    }
}
