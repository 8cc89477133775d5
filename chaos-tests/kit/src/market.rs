//! A federation whose first organisation offers the demo's service, and the customer `kiel`, which
//! has no site, orders it.

pub mod crowd;

use std::fs;
use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::Value;
use verbund_testbed::{Process, until_blocking};

use crate::federation::COORDINATOR;
use crate::{Federation, Said};

/// The contexts of the two parties, if the sites have their usual names.
pub const PROVIDER: &str = "s1";
pub const CUSTOMER: &str = "kiel";

pub const ENTRY: &str = include_str!("../../../deploy/demo/postgresql/entry.yaml");
pub const TEMPLATE: &str = include_str!("../../../deploy/demo/postgresql/template.yaml");
pub const DELIVERY: &str = include_str!("../../../deploy/demo/postgresql/delivery.yaml");
pub const ORDER: &str = include_str!("../../../deploy/demo/postgresql/order.yaml");

const PATIENCE: Duration = Duration::from_secs(120);

pub struct Market<'a>(pub &'a Federation);

impl Market<'_> {
    /// Returns the provider's context.
    #[must_use]
    pub fn provider(&self) -> &str {
        &self.0.sites[0].name
    }

    #[must_use]
    pub fn organisation(&self) -> &str {
        &self.0.sites[0].organisation
    }

    /// Creates the customer, and publishes the service. The customer has no key for orders yet.
    pub fn open(&self) -> Result<()> {
        let key = self.0.cli.new_key("user", "kiel.key")?;
        let (provider, own) = (self.provider(), self.organisation());
        let role = "--role cloud-service-kunde --administrator admin";
        self.run(
            COORDINATOR,
            &format!("create org kiel --display-name Kiel {role} --administrator-key {key}"),
        )?;
        self.0.add_context(CUSTOMER, 0, "kiel.key")?;
        self.run(CUSTOMER, "create role admin cloud-service-kunde --org kiel")?;
        self.run(provider, &format!("create role admin cloud-service-anbieter --org {own}"))?;
        self.run(provider, &format!("create role admin softwarebetreiber --org {own}"))?;
        self.run(provider, "create order-key")?;
        self.run(provider, &format!("apply --org {own} -f {}", self.file("entry.yaml", ENTRY)?))
            .map(drop)
    }

    /// Writes a file into the user's home, and returns its path.
    pub fn file(&self, name: &str, content: &str) -> Result<String> {
        let path = self.0.cli.path(name);
        fs::write(&path, content)?;
        Ok(path.display().to_string())
    }

    /// Runs a command whose words have no spaces. Accepts any exit code.
    pub fn say(&self, context: &str, line: &str) -> Result<Said> {
        self.0
            .cli
            .say(&["--context", context].into_iter().chain(line.split(' ')).collect::<Vec<_>>())
    }

    /// Like [`Self::say`], for a command that must succeed. Returns its standard output.
    pub fn run(&self, context: &str, line: &str) -> Result<String> {
        let said = self.say(context, line)?;
        ensure!(said.code == 0, "{line}: {said:?}");
        Ok(said.out)
    }

    pub fn get(&self, context: &str, what: &str) -> Result<Value> {
        Ok(serde_json::from_str(&self.run(context, &format!("get {what} -o json"))?)?)
    }

    /// Applies a document as the customer.
    pub fn order(&self, document: &str) -> Result<Said> {
        self.say(CUSTOMER, &format!("apply -f {}", self.file("order.yaml", document)?))
    }

    /// Starts the template, and starts `order serve`. Its log is `serve.log` in the user's home.
    pub fn serve(&self, template: &str, delivery: &str) -> Result<Process> {
        let (provider, own) = (self.provider(), self.organisation());
        self.run(
            provider,
            &format!("apply --org {own} -f {}", self.file("template.yaml", template)?),
        )?;
        let value = self.file("username", "app")?;
        let values = format!(
            "--from-file username={value} --from-file password={}",
            self.0.cli.passphrase_file().display()
        );
        self.run(
            provider,
            &format!("secret set zugang --workload postgresql-muster --yes {values}"),
        )?;
        self.file("delivery.yaml", delivery)?;
        self.start_serving()
    }

    /// Starts `order serve` again, after [`Self::serve`].
    pub fn start_serving(&self) -> Result<Process> {
        let file = self.0.cli.path("delivery.yaml").display().to_string();
        let mut command =
            self.0.cli.command(&["--context", self.provider(), "order", "serve", "-f", &file]);
        Process::spawn("order serve", &mut command, &self.0.cli.path("serve.log"))
    }

    /// Waits until a resource has a value at a JSON Pointer. Returns the resource as the customer
    /// sees it.
    pub fn until(&self, what: &str, at: &str, wanted: impl Into<Value>) -> Result<Value> {
        let wanted = wanted.into();
        until_blocking(&format!("{wanted} at {at} of {what}"), PATIENCE, || {
            let found = self.get(CUSTOMER, what)?;
            let log = || verbund_testbed::tail(&self.0.cli.path("serve.log"));
            ensure!(found.pointer(at) == Some(&wanted), "{found}\n{}", log());
            Ok(found)
        })
    }

    pub fn until_state(&self, order: &str, state: &str) -> Result<Value> {
        self.until(&format!("order {order}"), "/status/state", state)
    }
}
