//! A running `verbund portal`, and the set-up with which people of the customer sign in to it.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use verbund_testbed::{Process, until_blocking};

use crate::identity_provider::{CLIENT, IdentityProvider};
use crate::market::{CUSTOMER, Market};
use crate::web::{Message, Visitor};
use crate::{Ports, UserCli};

/// The portal's user at the customer, and its context.
pub const USER: &str = "web";
/// The group of people who may order.
pub const BUYERS: &str = "/cloud/einkauf";
/// The group of people who may read the catalogue.
pub const READERS: &str = "/cloud/alle";

const PATIENCE: Duration = Duration::from_secs(120);

#[derive(Debug)]
pub struct Portal {
    pub process: Process,
    /// The ports of its listeners.
    pub ports: Vec<u16>,
    log: std::path::PathBuf,
}

impl Portal {
    /// Returns the configuration for people of this issuer, with a listener for the Landesnetz and one
    /// for the internet.
    pub fn config(issuer: &str, context: &str) -> Result<Value> {
        let listener = |network| {
            let address = format!("127.0.0.1:{}", Ports::free()?);
            anyhow::Ok(
                json!({ "url": format!("http://{address}"), "address": address, "network": network }),
            )
        };
        let rules = json!([{ "claims": { "groups": BUYERS }, "roles": ["cloud-service-kunde"] }, { "claims": { "groups": READERS } }]);

        Ok(json!({
            "listen": [listener("landesnetz")?, listener("internet")?],
            "clients": { CUSTOMER: { "context": context, "signIn": { "issuer": issuer, "clientId": CLIENT, "rules": rules } } },
            "rate": 1000,
        }))
    }

    /// Starts it, and does not wait. All starts write to `portal.log` in the user's home.
    pub fn launch(cli: &UserCli, config: &Value) -> Result<Self> {
        let (file, log) = (cli.path("portal.yaml"), cli.path("portal.log"));
        std::fs::write(&file, config.to_string())?;

        let listeners = config["listen"].as_array().into_iter().flatten();
        let ports = listeners
            .filter_map(|one| one["address"].as_str()?.rsplit(':').next()?.parse().ok())
            .collect();
        let mut command = cli.command(&["portal", "--config", &file.display().to_string()]);
        Ok(Self { process: Process::spawn("portal", &mut command, &log)?, ports, log })
    }

    /// Starts it, and waits until it answers.
    pub fn start(cli: &UserCli, config: &Value) -> Result<Self> {
        let portal = Self::launch(cli, config)?;
        portal.ready().map(|()| portal)
    }

    pub fn ready(&self) -> Result<()> {
        until_blocking("the portal", PATIENCE, || {
            Message::exchange(self.ports[0], "GET /livez", "Host: x\r\n", "")
                .with_context(|| self.process.log_tail())
        })
        .map(drop)
    }

    #[must_use]
    pub fn url(&self, listener: usize) -> String {
        format!("http://127.0.0.1:{}", self.ports[listener])
    }

    /// Waits until its log has a text.
    pub fn until_logged(&self, text: &str) -> Result<String> {
        until_blocking(text, PATIENCE, || {
            let log = std::fs::read_to_string(&self.log)?;
            ensure!(log.contains(text), "{log}");
            Ok(log)
        })
    }

    /// Signs a person of one group in, with a new browser.
    pub fn sign_in(
        &self,
        listener: usize,
        provider: &IdentityProvider,
        sub: &str,
        group: &str,
    ) -> Result<Visitor> {
        provider.welcome(sub, json!({ "groups": [group], "name": format!("Person {sub}") }));

        let mut visitor = Visitor::new(&self.url(listener));
        visitor.go("/")?.says(&["Sign out"])?;
        Ok(visitor)
    }
}

impl Market<'_> {
    /// Creates the portal's user at the customer, as the manual says.
    pub fn add_portal_user(&self) -> Result<()> {
        let key = self.0.cli.new_key("user", "web.key")?;
        self.run(CUSTOMER, &format!("create user {USER} --org {CUSTOMER} --key {key}"))?;
        for role in ["portal", "cloud-service-kunde"] {
            self.run(CUSTOMER, &format!("create role {USER} {role} --org {CUSTOMER}"))?;
        }
        self.0.add_context(USER, 0, "web.key")
    }

    /// Starts a portal of that user for the first time, and gives it the key for orders.
    pub fn start_portal(&self, config: &Value) -> Result<Portal> {
        let portal = Portal::start(&self.0.cli, config)?;
        portal.until_logged("verbund create order-key")?;
        self.run(CUSTOMER, "create order-key").map(|_| portal)
    }
}
