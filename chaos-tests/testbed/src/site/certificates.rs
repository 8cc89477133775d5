//! Certificates by ACME: the ingress controller Traefik and cert-manager in a site, and the ACME
//! server Pebble. cert-manager runs without its webhook.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result};
use data_encoding::BASE64;
use kube::{Client, Config};
use serde_json::json;

use super::Site;
use crate::process::Process;
use crate::space::Space;
use crate::wait::until;

const MANIFESTS: &str = include_str!("certificates.yaml");
/// Name of the `ClusterIssuer`.
const ISSUER: &str = "acme";
const ACME_PORT: u16 = 14_000;
const MANAGEMENT_PORT: u16 = 15_000;

/// The directory that `.ci/install/applications certificates` prints.
#[derive(Clone, Debug)]
pub struct CertificatePrograms(pub PathBuf);

/// A running ACME server. Stops on drop. Each start creates a new root certificate.
#[derive(Debug)]
pub struct Pebble {
    process: Process,
    address: SocketAddr,
    /// The certificate of Pebble's own HTTPS, as PEM.
    server_certificate: String,
    name_server: SocketAddr,
    root: PathBuf,
}

impl Pebble {
    /// Starts Pebble in `space`, and waits until it answers. It validates a name at port 80 of the
    /// address that `name_server` returns. That server must answer `space` over TCP, and the pods
    /// of the sites over UDP.
    pub async fn start(
        space: &Space,
        programs: &CertificatePrograms,
        name_server: SocketAddr,
    ) -> Result<Self> {
        let address = SocketAddr::from((space.address(), ACME_PORT));
        let management = SocketAddr::from((space.address(), MANAGEMENT_PORT));
        let server = rcgen::generate_simple_self_signed([space.address().to_string()])?;
        let configuration = json!({ "pebble": {
            "listenAddress": address, "managementListenAddress": management, "httpPort": 80,
            "certificate": "server.crt", "privateKey": "server.key", "keyAlgorithm": "ecdsa",
        } });

        let directory = space.directory().join("pebble");
        fs::create_dir_all(&directory)?;
        fs::write(directory.join("server.crt"), server.cert.pem())?;
        fs::write(directory.join("server.key"), server.signing_key.serialize_pem())?;
        fs::write(directory.join("pebble.json"), configuration.to_string())?;

        // By default, Pebble delays validations and rejects nonces at random.
        let mut command = Command::new(programs.0.join("pebble"));
        command.args(["-config", "pebble.json", "-dnsserver", &name_server.to_string()]);
        command.envs([("PEBBLE_VA_NOSLEEP", "1"), ("PEBBLE_WFE_NONCEREJECT", "0")]);
        let process = space.spawn("pebble", command.current_dir(&directory))?;

        let root = directory.join("root.crt");
        let certificate = root_certificate(management, server.cert.der()).await;
        fs::write(&root, certificate.with_context(|| process.log_tail())?)?;
        Ok(Self { process, address, server_certificate: server.cert.pem(), name_server, root })
    }

    /// Returns the file with the root of the issued certificates (PEM). It stays after the stop.
    #[must_use]
    pub fn root(&self) -> &Path {
        &self.root
    }

    /// Kills Pebble, and waits for its end.
    pub fn stop(self) -> Result<()> {
        self.process.kill()
    }
}

impl Site {
    /// Starts Traefik at the ports 80 and 443 of the site's address, as the default ingress class,
    /// and cert-manager. Waits until the `ClusterIssuer` `acme` has an account at `pebble`. Both
    /// start again after a power failure. Call [`Site::start_services`] first.
    pub async fn install_certificates(
        &self,
        programs: &CertificatePrograms,
        pebble: &Pebble,
    ) -> Result<()> {
        for name in ["traefik", "cert-manager", "acme-solver"] {
            let archive = programs.0.join(format!("{name}.tar"));
            self.load_archive(&archive, &format!("verbund.de/testbed/{name}:1")).await?;
        }

        self.apply(&fs::read_to_string(programs.0.join("kinds.yaml"))?).await?;
        let manifests = MANIFESTS
            .replace("$ADDRESS", &self.address().to_string())
            .replace("$NAME_SERVER", &pebble.name_server.to_string());
        self.apply(&manifests).await?;
        self.rolled_out("traefik", "deployment/traefik").await?;
        self.rolled_out("cert-manager", "deployment/cert-manager").await?;

        let issuer = json!({
            "apiVersion": "cert-manager.io/v1", "kind": "ClusterIssuer", "metadata": { "name": ISSUER },
            "spec": { "acme": {
                "server": format!("https://{}/dir", pebble.address),
                "caBundle": BASE64.encode(pebble.server_certificate.as_bytes()),
                "privateKeySecretRef": { "name": "account" },
                "solvers": [{ "http01": { "ingress": { "ingressClassName": "traefik", "serviceType": "ClusterIP" } } }],
            } },
        });
        self.apply(&issuer.to_string()).await?;
        self.kubectl(&["wait", "clusterissuer", ISSUER, "--for=condition=Ready", "--timeout=2m"])
            .await
            .with_context(|| format!("cert-manager at {} has no account at Pebble", self.name()))
            .map(drop)
    }
}

/// Waits until Pebble answers, and returns its root certificate. `trusted` is the certificate of
/// its HTTPS, as DER.
async fn root_certificate(management: SocketAddr, trusted: &[u8]) -> Result<String> {
    let mut config = Config::new(format!("https://{management}").parse()?);
    config.root_cert = Some(vec![trusted.to_vec()]);
    let client = Client::try_from(config)?;

    let (root, _) = until("Pebble's root certificate", || async {
        Ok(client.request_text(http::Request::get("/roots/0").body(Vec::new())?).await?)
    })
    .await?;
    Ok(root)
}
