//! A real Keycloak on loopback, with the realm of the manual.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use verbund_kit::Ports;
use verbund_testbed::{Process, run, until_blocking};

const REALM: &str = include_str!("../../../deploy/keycloak/realm.json");
/// The password of all people, and the secret of all clients.
pub const PASSWORD: &str = "nur-zum-testen-0123456789";
const START: Duration = Duration::from_mins(10);
const STOP: Duration = Duration::from_mins(1);

#[derive(Debug)]
pub struct Keycloak {
    port: u16,
    process: Option<Process>,
    /// Further clients of the realm.
    clients: Vec<Value>,
}

/// kc.sh passes `SIGTERM` on to Java. After `SIGKILL`, Java would continue to run.
impl Drop for Keycloak {
    fn drop(&mut self) {
        let _ended = self.process.take().map(|process| process.terminate(STOP));
    }
}

impl Keycloak {
    /// Chooses the port, so that a portal can name it.
    pub fn new() -> Result<Self> {
        Ok(Self { port: Ports::free()?, process: None, clients: Vec::new() })
    }

    #[must_use]
    pub fn issuer(&self) -> String {
        self.url("realms/kiel")
    }

    /// Its host differs from the portal's, so that browsers treat the two as different sites.
    fn url(&self, path: &str) -> String {
        format!("http://localhost:{}/{path}", self.port)
    }

    /// Adds a client whose tokens have these claims, and last this many seconds.
    pub fn add_client(
        &mut self,
        name: &str,
        audience: &str,
        claims: &[(&str, &str)],
        seconds: u32,
    ) {
        let mapper = |name: &str, kind: &str, mut config: Value| {
            config["access.token.claim"] = "true".into();
            json!({ "name": name, "protocol": "openid-connect", "protocolMapper": kind, "config": config })
        };
        let claim = |(name, value): &(&str, &str)| {
            let config =
                json!({ "claim.name": name, "claim.value": value, "jsonType.label": "String" });
            mapper(name, "oidc-hardcoded-claim-mapper", config)
        };

        let mut mappers: Vec<Value> = claims.iter().map(claim).collect();
        mappers.push(mapper(
            "aud",
            "oidc-audience-mapper",
            json!({ "included.custom.audience": audience }),
        ));
        self.clients.push(json!({
            "clientId": name, "secret": PASSWORD, "serviceAccountsEnabled": true, "protocolMappers": mappers,
            "attributes": { "access.token.lifespan": seconds.to_string() },
        }));
    }

    /// Starts the Keycloak in `home` with a new database. `users` are in the form of its exports.
    pub fn start(
        mut self,
        home: &Path,
        portal_url: &str,
        users: Value,
        log: &Path,
    ) -> Result<Self> {
        let (data, mut realm) = (home.join("data"), serde_json::from_str::<Value>(REALM)?);
        if data.exists() {
            std::fs::remove_dir_all(&data)?;
        }
        realm["users"] = users;
        realm["clients"].as_array_mut().context("no clients")?.append(&mut self.clients);
        std::fs::create_dir_all(data.join("import"))?;
        std::fs::write(data.join("import/kiel-realm.json"), realm.to_string())?;

        let mut command = Command::new(home.join("bin/kc.sh"));
        command.args(["start-dev", "--http-host=127.0.0.1", "--cache=local", "--import-realm"]);
        command.arg(format!("--http-port={}", self.port));
        command.envs([("PORTAL_URL", portal_url), ("KC_BOOTSTRAP_ADMIN_USERNAME", "admin")]);
        command.envs(
            ["PORTAL_SECRET", "PROGRAM_SECRET", "KC_BOOTSTRAP_ADMIN_PASSWORD"]
                .map(|name| (name, PASSWORD)),
        );
        let process = Process::spawn("Keycloak", &mut command, log)?;

        until_blocking("Keycloak", START, || match process.is_alive() {
            true => self.administrator().map(drop).with_context(|| process.log_tail()),
            false => Ok(()),
        })?;
        ensure!(process.is_alive(), "Keycloak has stopped: {}", process.log_tail());

        self.process = Some(process);
        Ok(self)
    }

    /// Returns an access token of the realm's program.
    pub fn program(&self) -> Result<String> {
        self.token_of("einkauf-programm")
    }

    pub fn token_of(&self, client: &str) -> Result<String> {
        let form =
            format!("grant_type=client_credentials&client_id={client}&client_secret={PASSWORD}");
        self.token("kiel", &form)
    }

    fn administrator(&self) -> Result<String> {
        self.token(
            "master",
            &format!("grant_type=password&client_id=admin-cli&username=admin&password={PASSWORD}"),
        )
    }

    fn token(&self, realm: &str, form: &str) -> Result<String> {
        let answer =
            self.call(&format!("realms/{realm}/protocol/openid-connect/token"), &["--data", form])?;
        let answer: Value = serde_json::from_str(&answer)?;
        Ok(answer["access_token"].as_str().context("the answer has no token")?.to_owned())
    }

    pub fn disable(&self, user: &str) -> Result<()> {
        let (token, body) = (self.administrator()?, json!({ "enabled": false }).to_string());
        self.call(
            &format!("admin/realms/kiel/users/{user}"),
            &["--oauth2-bearer", &token, "-X", "PUT", "--json", &body],
        )
        .map(drop)
    }

    fn call(&self, path: &str, options: &[&str]) -> Result<String> {
        run(Command::new("curl")
            .args(["--silent", "--show-error", "--fail-with-body", "--noproxy", "*"])
            .args(options)
            .arg(self.url(path)))
    }
}
