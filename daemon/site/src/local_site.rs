//! A site on this machine: its directories, and its daemon's configuration.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};

use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_config::{Config, Sources, files};
use verbund_identity::CaCertificate;
use verbund_join::enrolment::Enrolment;
use verbund_keys::Certificate;
use verbund_model::Hash;
use verbund_model::resource::{API_NETWORK, Address, Site};
use verbund_model::view::Kind;
use verbund_texts::t;

/// The default data directory.
pub(crate) const DATA_DIR: &str = "/var/lib/verbund";
/// Maximum size of a certificate in bytes.
const MAX_CERTIFICATE: u64 = 128 * 1024;

/// Reads the daemon's configuration. If it cannot be read, this fails if `file` names it, and
/// returns `None` otherwise.
pub fn configuration(file: Option<&Path>) -> Result<Option<Config>, Failure> {
    let environment = |name: &str| std::env::var(name).ok();
    let sources =
        Sources { file: file.map(Path::to_owned), environment: &environment, flags: Vec::new() };
    match verbund_config::load(&sources) {
        Ok(loaded) => Ok(Some(loaded.config)),
        Err(errors) if file.is_some() => Err(Failure::new(errors.to_string())),
        Err(_) => Ok(None),
    }
}

/// Returns the data directory as an absolute path: the caller's, or that of the daemon's
/// configuration, or the default.
pub fn data_dir(said: Option<PathBuf>, config: Option<&Config>) -> Result<PathBuf, Failure> {
    let data_dir = said.or_else(|| config.map(|config| config.data_dir.clone()));
    Ok(std::path::absolute(data_dir.unwrap_or_else(|| DATA_DIR.into()))?)
}

#[must_use]
pub fn keys_directory(data_dir: &Path) -> PathBuf {
    data_dir.join(verbund_join::KEYS)
}

/// A site on this machine: its directory, and its daemon's configuration, which names the source of
/// the passphrase for its keys.
pub struct LocalSite {
    pub data_dir: PathBuf,
    /// `None` if there is none, or if it is for another directory.
    pub config: Option<Config>,
}

impl LocalSite {
    /// Uses the caller's directory, or otherwise that of the configuration in `file`. Fails if a
    /// configuration that was named is wrong.
    pub fn of(said: Option<PathBuf>, file: Option<&Path>) -> Result<Self, Failure> {
        let config = configuration(file)?;
        let data_dir = data_dir(said, config.as_ref())?;
        // A medium that contains only the root has its own passphrase.
        let is_meant = |config: &Config| file.is_some() || config.data_dir == data_dir;
        Ok(Self { config: config.filter(is_meant), data_dir })
    }

    #[must_use]
    pub fn keys(&self) -> PathBuf {
        keys_directory(&self.data_dir)
    }
}

/// Returns the site to which the data directory belongs, from the federation's state.
pub async fn own_site(client: &Client, data_dir: &Path) -> Result<Site, Failure> {
    let (enrolment, _) = Enrolment::read(data_dir)?;
    if enrolment.federation != client.context().federation {
        let path = data_dir.display().to_string();
        return Err(Failure::new(t!("node-other-federation", path = path)));
    }
    let found = client.get(Kind::Site, enrolment.site.as_str()).await?;
    let missing = || Failure::new(t!("keys-rotate-no-site", site = enrolment.site.to_string()));
    from_resource(&found.ok_or_else(missing)?.value)
}

/// Returns the pin of the site's trust anchor, or `None` while an authority's PKI has not answered.
pub fn anchor_pin(keys: &Path) -> Result<Option<Hash>, Failure> {
    for name in ["root.pem", "ca.pem"] {
        let Some(text) = files::read_text(&keys.join(name), MAX_CERTIFICATE)? else { continue };
        let certificate = Certificate::from_pem(&text)?;
        return Ok(Some(CaCertificate::from_der(certificate.der())?.spki_hash));
    }
    Ok(None)
}

/// Returns the address of the daemon's HTTP API: the one that the site advertises, or otherwise the
/// one that the daemon binds.
#[must_use]
pub fn api_address(addresses: &[Address], config: Option<&Config>) -> Option<Address> {
    if let Some(advertised) = addresses.iter().find(|address| address.network == API_NETWORK) {
        return advertised.authority().parse().ok();
    }
    bound_address(&config?.listen.admin)?.to_string().parse().ok()
}

/// Returns an address at which the daemon can be reached, preferably with IPv4. If it binds all
/// addresses, that is the loopback address.
fn bound_address(bound: &[SocketAddr]) -> Option<SocketAddr> {
    let reachable = |socket: &SocketAddr| match socket.ip() {
        ip if !ip.is_unspecified() => *socket,
        _ => SocketAddr::from((Ipv4Addr::LOCALHOST, socket.port())),
    };
    let bound: Vec<SocketAddr> = bound.iter().map(reachable).collect();
    bound.iter().find(|socket| socket.is_ipv4()).or(bound.first()).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn advertised_api_address_comes_first() {
        let sockets = |texts: &[&str]| {
            texts.iter().map(|text| text.parse().unwrap()).collect::<Vec<SocketAddr>>()
        };
        let bound =
            |texts: &[&str]| bound_address(&sockets(texts)).map(|socket| socket.to_string());
        assert_eq!(bound(&["[::1]:7101", "127.0.0.1:8101"]).unwrap(), "127.0.0.1:8101");
        assert_eq!(bound(&["0.0.0.0:9000"]).unwrap(), "127.0.0.1:9000");
        assert_eq!(bound(&[]), None);
        let addresses: Vec<Address> =
            vec!["nord.example:7100".parse().unwrap(), "api=nord.example:443".parse().unwrap()];
        assert_eq!(api_address(&addresses, None).unwrap().to_string(), "nord.example:443");
        assert_eq!(api_address(&addresses[..1], None), None);
    }
}
