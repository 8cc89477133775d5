//! The HTTP client for servers outside the federation: registries, receivers of events, and the
//! services of workloads.

use std::net::IpAddr;
use std::sync::Arc;

use reqwest::{ClientBuilder, Url, redirect};
use rustls::{ClientConfig, RootCertStore};

use crate::proxy::{Proxy, ProxyError};

/// The reason why there is no client.
#[derive(Debug, thiserror::Error)]
pub enum WebError {
    #[error(transparent)]
    Proxy(#[from] ProxyError),
    #[error("cannot set up TLS: {0}")]
    Tls(#[from] rustls::Error),
    #[error("cannot create an HTTP client: {0}")]
    Client(#[from] reqwest::Error),
}

/// Prepares a client that trusts `roots`. It does not follow redirects, and ignores variables such
/// as `HTTPS_PROXY`. Fails if the proxy's name and password cannot be read.
pub fn client(roots: RootCertStore, proxy: Option<&Proxy>) -> Result<ClientBuilder, WebError> {
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let tls = ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(rustls::DEFAULT_VERSIONS)?;
    let tls = tls.with_root_certificates(roots).with_no_client_auth();

    // Callers set their own time limits. A registry may stop reading an upload for longer than
    // reqwest allows.
    let builder = reqwest::Client::builder().tls_backend_preconfigured(tls).tcp_user_timeout(None);
    let builder = builder.redirect(redirect::Policy::none()).no_proxy();
    let Some(proxy) = proxy.cloned() else { return Ok(builder) };

    if let Some(auth) = &proxy.auth {
        auth.read()?;
    }
    Ok(builder.proxy(reqwest::Proxy::custom(move |url| proxy.carries(url).then(|| proxy.url()))))
}

impl Proxy {
    /// Returns true if requests for `url` go through this proxy. Those for loopback never do,
    /// because the proxy would take them for its own machine.
    #[must_use]
    pub fn carries(&self, url: &Url) -> bool {
        let host =
            url.host_str().unwrap_or_default().trim_matches(['[', ']']).trim_end_matches('.');
        let is_loopback = host == "localhost"
            || host.parse().is_ok_and(|ip: IpAddr| ip.to_canonical().is_loopback());
        !is_loopback && self.serves(host)
    }

    /// Returns the proxy's URL, with the name and password that its file contains now.
    fn url(&self) -> String {
        let login = self.auth.as_ref().and_then(|auth| {
            auth.read()
                .inspect_err(
                    |error| tracing::warn!(%error, "connecting to the proxy without a password"),
                )
                .ok()
        });

        let escaped =
            |text: &str| text.bytes().map(|byte| format!("%{byte:02X}")).collect::<String>();
        match login.as_deref().and_then(|login| login.split_once(':')) {
            Some((name, password)) => {
                format!("http://{}:{}@{}", escaped(name), escaped(password), self.address)
            }
            None => format!("http://{}", self.address),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loopback_and_exceptions_bypass_the_proxy() {
        let except = ["Tickets.example", ".nord.example", "2001:db8::1"].map(str::to_owned).into();
        let proxy = Proxy { address: "proxy.example:3128".parse().unwrap(), auth: None, except };
        let carries = |host: &str| proxy.carries(&format!("https://{host}/").parse().unwrap());

        for host in [
            "localhost",
            "127.0.0.2:80",
            "[::1]",
            "TICKETS.example.:8443",
            "a.nord.example",
            "[2001:db8::1]",
        ] {
            assert!(!carries(host), "{host}");
        }
        for host in
            ["localhost.example", "my-tickets.example", "192.0.2.1", "xn--lbeck-kva.example"]
        {
            assert!(carries(host), "{host}");
        }
    }
}
