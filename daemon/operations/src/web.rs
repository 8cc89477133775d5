//! Requests to web servers outside the federation, directly or through the site's proxy, and the
//! tokens that they carry.

use std::error::Error;
use std::net::IpAddr;
use std::path::PathBuf;

use data_encoding::BASE64URL_NOPAD;
use hyper::Uri;
use reqwest::{Request, Response, Url};
use rustls::RootCertStore;
use serde_json::Value;
use verbund_client::failure::Failure;
use verbund_model::HostName;
use verbund_texts::t;
use verbund_tls::{Proxy, ProxyAuth};

/// Maximum size of a token of an identity provider, in bytes.
pub const MAX_TOKEN: usize = 16 * 1024;

/// Parses the URL of another server. Requests contain credentials, so plain HTTP must stay on this
/// machine.
#[must_use]
pub fn safe_url(text: &str) -> Option<Url> {
    let url: Uri = text.parse().ok()?;
    let host = url.host()?.trim_matches(['[', ']']);
    let is_local =
        host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback());
    let is_safe =
        url.scheme_str() == Some("https") || (url.scheme_str() == Some("http") && is_local);
    (is_safe && !url.authority()?.as_str().contains('@')).then(|| text.parse().ok())?
}

/// Returns the claims of a token without any check. `None` if it is no JWT, or too large.
#[must_use]
pub fn unchecked_claims(token: &str) -> Option<Value> {
    let [_, claims, _] = token.split('.').collect::<Vec<_>>()[..] else { return None };
    let json =
        BASE64URL_NOPAD.decode(claims.as_bytes()).ok().filter(|_| token.len() <= MAX_TOKEN)?;
    serde_json::from_slice(&json).ok().filter(Value::is_object)
}

/// Returns true if the claims of a token name this audience.
#[must_use]
pub fn has_audience(claims: &Value, audience: &str) -> bool {
    let stated = &claims["aud"];
    stated == audience || stated.as_array().is_some_and(|all| all.iter().any(|one| one == audience))
}

/// Returns the settings of a proxy. Fails if its address or one of the exceptions has the wrong
/// form.
pub fn proxy(
    address: &str,
    credentials: Option<PathBuf>,
    except: &[String],
) -> Result<Proxy, Failure> {
    // The text is not quoted, because a URL may contain a password.
    let address = address.parse().map_err(|_| Failure::usage(t!("web-proxy-address")))?;

    let exception = |text: &String| {
        let host = text.trim().to_ascii_lowercase();
        match host.parse::<IpAddr>() {
            Ok(address) => Ok(address.to_string()),
            Err(_) if host.strip_prefix('.').unwrap_or(&host).parse::<HostName>().is_ok() => {
                Ok(host)
            }
            Err(_) => Err(Failure::usage(t!("web-proxy-except", got = text.as_str()))),
        }
    };
    let except = except.iter().map(exception).collect::<Result<_, _>>()?;

    Ok(Proxy { address, auth: credentials.map(ProxyAuth::from_file), except })
}

/// A client that trusts the certification authorities of this machine. It opens a new connection
/// for each request.
#[derive(Clone)]
pub struct WebClient {
    http: reqwest::Client,
    proxy: Option<Proxy>,
}

impl WebClient {
    /// Fails if the proxy's name and password cannot be read.
    pub fn new(proxy: Option<Proxy>) -> Result<Self, Failure> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);

        let http =
            verbund_tls::web::client(roots, proxy.as_ref())?.pool_max_idle_per_host(0).build()?;
        Ok(Self { http, proxy })
    }

    /// Sends a request. Fails with the reason, which never contains the URL, because its path may
    /// be a secret.
    pub async fn send(&self, request: Request) -> Result<Response, String> {
        let url = request.url().clone();
        self.http
            .execute(request)
            .await
            .map_err(|error| self.explain(&url, first_cause(&error.without_url())))
    }

    /// Adds the proxy to the reason for a failure, if requests for `url` go through it.
    #[must_use]
    pub fn explain(&self, url: &Url, reason: String) -> String {
        match self.proxy.as_ref().filter(|proxy| proxy.carries(url)) {
            Some(proxy) => {
                t!("web-through-proxy", reason = reason, proxy = proxy.address.to_string())
            }
            None => reason,
        }
    }
}

/// Returns the first cause of an error. The errors around it only name the library's steps.
fn first_cause(error: &(dyn Error + 'static)) -> String {
    error.source().map_or_else(|| verbund_errors::chain(error), first_cause)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exception_must_be_a_host_or_a_domain() {
        let except = |host: &str| {
            proxy("proxy.example:3128", None, &[host.to_owned()]).map(|proxy| proxy.except)
        };

        assert_eq!(except(" .Nord.example").unwrap(), [".nord.example"]);
        assert_eq!(except("2001:DB8:0::1").unwrap(), ["2001:db8::1"]);
        for wrong in ["*.nord.example", "10.0.0.0/8", "nord.example:443"] {
            assert!(except(wrong).unwrap_err().problem().contains(wrong));
        }
    }

    #[test]
    fn wrong_address_does_not_show_a_password() {
        let refused = proxy("http://agent:geheim@proxy.example:3128", None, &[]).unwrap_err();
        assert!(!refused.problem().contains("geheim"));
    }

    #[test]
    fn missing_password_file_is_reported_at_once() {
        let file = tempfile::tempdir().unwrap().path().join("proxy-login");
        let refused =
            WebClient::new(proxy("proxy.example:3128", Some(file), &[]).ok()).err().unwrap();
        assert!(refused.problem().contains("proxy-login"));
    }
}
