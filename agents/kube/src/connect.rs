//! Creates the client for an API server.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use data_encoding::BASE64;
use kube::client::ClientBuilder;
use kube::config::{KubeConfigOptions, Kubeconfig};
use kube::{Client, Config};
use tower::util::MapResponseLayer;
use x509_parser::pem::parse_x509_pem;
use x509_parser::x509::X509Version;

use crate::address;

/// Maximum time without data on a connection in use. API servers send bookmarks every minute.
const READ_TIMEOUT: Duration = Duration::from_secs(90);

/// The settings with which an agent reaches its API server.
#[derive(Clone, Debug, Default)]
pub struct Connection {
    /// The kubeconfig. If `None`, the agent uses the address, CA and token of its own pod.
    pub kubeconfig: Option<PathBuf>,
    /// The context to use (default: the current one).
    pub context: Option<String>,
    /// The file with the token. It is read repeatedly, because bound tokens expire.
    pub token_file: Option<PathBuf>,
}

#[derive(Debug, thiserror::Error)]
pub enum ConnectError {
    #[error("cannot use the kubeconfig {}: {why}", path.display())]
    Kubeconfig { path: PathBuf, why: String },
    #[error(
        "no kubeconfig is set, and the agent does not run in a pod: {0}. Set --kubeconfig, or run the agent in the \
         cluster"
    )]
    NoPod(String),
    #[error("cannot create a client for the API server at {url}: {why}")]
    Client { url: String, why: String },
}

/// Creates a client for an API server, without connecting yet.
///
/// Agents get kubeconfigs from others, so some contexts are refused: those that run programs
/// (`exec`, `auth-provider`), trust any server (`insecure-skip-tls-verify`), do not use TLS,
/// impersonate another user (`as`), read other files (`tokenFile`, `client-key`, …), use a proxy,
/// or lead to an address that cannot be an API server, such as the metadata services of clouds.
/// Loopback is allowed, because an API server may run on the agent's machine. It must present a
/// certificate of the file's CA. The operator of the agent names a token file separately. Only the
/// context in use is checked.
pub async fn connect(connection: &Connection) -> Result<Client, ConnectError> {
    let config = match &connection.kubeconfig {
        Some(path) => {
            let wrong = |why: String| ConnectError::Kubeconfig { path: path.clone(), why };
            let file =
                Kubeconfig::read_from(path).map_err(|error| wrong(crate::error::chain(&error)))?;
            let file = in_use(file, connection).and_then(settled).map_err(wrong)?;
            check(&file, connection.token_file.is_some()).map_err(wrong)?;
            let options = KubeConfigOptions {
                context: connection.context.clone(),
                ..KubeConfigOptions::default()
            };
            let config = Config::from_custom_kubeconfig(file, &options).await;
            config.map_err(|error| wrong(crate::error::chain(&error)))?
        }
        None => {
            Config::incluster().map_err(|error| ConnectError::NoPod(crate::error::chain(&error)))?
        }
    };

    // Only `api.rs` decides about retries. A watch without data for longer than the interval of its
    // bookmarks is broken, and is resumed. The time for which a connection was idle before a
    // request does not count.
    let mut config = config;
    (config.default_retry, config.read_timeout, config.reset_reader_on_write) =
        (false, Some(READ_TIMEOUT), true);
    let url = config.cluster_url.to_string();
    let builder = ClientBuilder::try_from(config);
    let builder =
        builder.map_err(|error| ConnectError::Client { url, why: crate::error::chain(&error) })?;

    let warnings = Arc::new(Warnings::default());
    Ok(builder.with_layer(&MapResponseLayer::new(move |response| warnings.log(response))).build())
}

tokio::task_local! {
    /// Warnings of API servers during the requests of [`with_warnings`].
    static WARNINGS: RefCell<Vec<String>>;
}

/// Runs requests, and returns the warnings of API servers instead of logging them.
pub async fn with_warnings<T>(requests: impl Future<Output = T>) -> (T, Vec<String>) {
    let both = async { (requests.await, WARNINGS.with(RefCell::take)) };
    WARNINGS.scope(RefCell::default(), both).await
}

/// Maximum number of different warnings that are logged.
const MAX_WARNINGS: usize = 1_000;

/// Warnings that were already logged. API servers repeat them with each request, for example about
/// a version that the next Kubernetes release no longer supports.
#[derive(Default)]
struct Warnings(Mutex<BTreeSet<String>>);

impl Warnings {
    /// Logs the warnings of an answer, each text once.
    fn log<B>(&self, response: http::Response<B>) -> http::Response<B> {
        for warning in response.headers().get_all(http::header::WARNING) {
            // The header has the form `299 - "text"`.
            let text = warning.to_str().unwrap_or_default();
            let warning = text.splitn(3, ' ').nth(2).unwrap_or(text).trim_matches('"');
            if WARNINGS.try_with(|all| all.borrow_mut().push(warning.to_owned())).is_err()
                && self.is_new(warning)
            {
                tracing::warn!(warning, "warning from the API server");
            }
        }
        response
    }

    fn is_new(&self, warning: &str) -> bool {
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        known.len() < MAX_WARNINGS && known.insert(warning.to_owned())
    }
}

/// Removes everything from a kubeconfig except for the context in use.
fn in_use(mut file: Kubeconfig, connection: &Connection) -> Result<Kubeconfig, String> {
    let name =
        connection.context.clone().or_else(|| file.current_context.clone()).unwrap_or_default();
    file.contexts.retain(|context| context.name == name);
    let context = file.contexts.first().and_then(|context| context.context.clone());
    let context = context.ok_or_else(|| format!("it has no context {name:?}"))?;

    file.clusters.retain(|cluster| cluster.name == context.cluster);
    if file.clusters.is_empty() {
        return Err(format!(
            "context {name:?} refers to cluster {:?}, which the file does not contain",
            context.cluster
        ));
    }

    let user = context.user.unwrap_or_default();
    file.auth_infos.retain(|other| other.name == user);
    let Some(found) = file.auth_infos.first_mut() else {
        return Err(format!(
            "context {name:?} refers to user {user:?}, which the file does not contain"
        ));
    };

    if let Some(token) = &connection.token_file {
        let with = found.auth_info.get_or_insert_default();
        (with.token, with.token_file) = (None, Some(token.display().to_string()));
    }
    Ok(file)
}

/// Removes line ends within data and after tokens, as client-go does, because some tools write
/// them. Also checks the version of the client's certificate, because TLS would only report a
/// problem with its key.
fn settled(file: Kubeconfig) -> Result<Kubeconfig, String> {
    let odd = |error: serde_json::Error| error.to_string();
    let mut value = serde_json::to_value(file).map_err(odd)?;
    for (list, one) in [("clusters", "cluster"), ("users", "user")] {
        for entry in value[list].as_array_mut().into_iter().flatten() {
            for (field, text) in entry[one].as_object_mut().into_iter().flatten() {
                if let serde_json::Value::String(text) = text
                    && (field == "token" || field.ends_with("-data"))
                {
                    text.retain(|c| !c.is_ascii_whitespace());
                }
            }
        }
    }

    let certificate =
        value["users"][0]["user"]["client-certificate-data"].as_str().unwrap_or_default();
    let pem = BASE64.decode(certificate.as_bytes()).unwrap_or_default();
    if let Ok((_, pem)) = parse_x509_pem(&pem)
        && let Ok(found) = pem.parse_x509()
        && found.version() != X509Version::V3
    {
        let version = found.version().0 + 1;
        return Err(format!(
            "the client certificate has X.509 version {version}, not 3; issue it again with extensions (openssl x509 \
             -req -extfile)"
        ));
    }

    serde_json::from_value(value).map_err(odd)
}

/// The advice if a kubeconfig refers to other files.
const INLINE: &str = "embed its content with: kubectl config view --minify --flatten";

/// Returns true if an address can lead to an API server, and not to a link-local service.
fn may_be_an_api_server(server: &str) -> bool {
    server.parse::<http::Uri>().is_ok_and(|uri| uri.host().is_some_and(address::is_host_name))
}

/// Checks a kubeconfig. `own_token` is true if the operator of the agent has named the token file.
fn check(file: &Kubeconfig, own_token: bool) -> Result<(), String> {
    for user in &file.auth_infos {
        let Some(with) = &user.auth_info else { continue };
        let refused = [
            ("exec", with.exec.is_some()),
            ("auth-provider", with.auth_provider.is_some()),
            (
                "as",
                with.impersonate.is_some()
                    || with.impersonate_uid.is_some()
                    || with.impersonate_groups.is_some(),
            ),
        ];
        if let Some((field, _)) = refused.iter().find(|(_, is)| *is) {
            return Err(format!(
                "user {:?} uses {field}, which agents do not support; use a token or a certificate",
                user.name
            ));
        }
        if with.token_file.is_some() && !own_token {
            return Err(format!(
                "user {:?} uses tokenFile; if the file is meant for this agent, set --token-file",
                user.name
            ));
        }
        let files = [
            ("client-certificate", with.client_certificate.is_some()),
            ("client-key", with.client_key.is_some()),
        ];
        if let Some((field, _)) = files.iter().find(|(_, is)| *is) {
            return Err(format!(
                "user {:?} uses {field}, which refers to another file; {INLINE}",
                user.name
            ));
        }
    }

    for cluster in &file.clusters {
        let Some(at) = &cluster.cluster else { continue };
        if at.insecure_skip_tls_verify == Some(true) {
            return Err(format!(
                "cluster {:?} uses insecure-skip-tls-verify; set certificate-authority-data instead",
                cluster.name
            ));
        }
        if at.certificate_authority.is_some() {
            return Err(format!(
                "cluster {:?} uses certificate-authority, which refers to another file; {INLINE}",
                cluster.name
            ));
        }
        if at.proxy_url.is_some() {
            return Err(format!(
                "cluster {:?} uses proxy-url, which agents do not support; remove it",
                cluster.name
            ));
        }
        if let Some(server) = at.server.as_deref().filter(|server| !server.starts_with("https://"))
        {
            return Err(format!(
                "cluster {:?} has the server {server:?}; use an address that begins with https://",
                cluster.name
            ));
        }
        if let Some(server) = at.server.as_deref().filter(|server| !may_be_an_api_server(server)) {
            return Err(format!(
                "cluster {:?} has the server {server:?}, which cannot be the address of an API server",
                cluster.name
            ));
        }
    }

    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(user: &str, cluster: &str) -> Kubeconfig {
        Kubeconfig::from_yaml(&format!(
            "apiVersion: v1\nkind: Config\ncurrent-context: c\ncontexts: [{{name: c, context: {{cluster: k, user: u}}}}]\n\
             users: [{{name: u, user: {user}}}]\nclusters: [{{name: k, cluster: {cluster}}}]\n"
        ))
        .unwrap()
    }

    #[test]
    fn repeated_warning_is_logged_once() {
        let warnings = Warnings::default();
        let deprecated =
            "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice";
        assert_eq!(
            [deprecated, deprecated, "another"].map(|text| warnings.is_new(text)),
            [true, false, true]
        );
    }

    #[test]
    fn unsafe_kubeconfig_is_refused() {
        let https = "{server: 'https://10.0.0.1:6443'}";
        check(&file("{token: t}", https), false).unwrap();

        let bad = [
            ("{exec: {apiVersion: client.authentication.k8s.io/v1, command: sh}}", https, "exec"),
            ("{auth-provider: {name: gcp, config: {}}}", https, "auth-provider"),
            ("{token: t, as: admin}", https, "uses as"),
            (
                "{token: t}",
                "{server: 'https://10.0.0.1', insecure-skip-tls-verify: true}",
                "insecure",
            ),
            ("{token: t}", "{server: 'http://169.254.169.254'}", "https"),
            ("{tokenFile: /etc/passwd}", https, "tokenFile"),
            (
                "{client-certificate: /etc/passwd, client-key-data: eA==}",
                https,
                "client-certificate",
            ),
            ("{client-certificate-data: eA==, client-key: /etc/passwd}", https, "client-key"),
            (
                "{token: t}",
                "{server: 'https://10.0.0.1', certificate-authority: /etc/passwd}",
                "certificate-authority",
            ),
            (
                "{token: t}",
                "{server: 'https://10.0.0.1', proxy-url: 'http://10.0.0.2'}",
                "proxy-url",
            ),
        ];
        for (user, cluster, word) in bad {
            let why = check(&file(user, cluster), false).unwrap_err();
            assert!(why.contains(word), "{why}");
        }
    }

    #[test]
    fn metadata_services_are_no_api_servers() {
        for good in [
            "10.0.0.1:6443",
            "127.0.0.1:6443",
            "[fd00::1]:6443",
            "api.example",
            "k8s-1.land.example:6443",
        ] {
            check(&file("{token: t}", &format!("{{server: 'https://{good}'}}")), false).unwrap();
        }

        let bad = [
            "169.254.169.254",
            "[::ffff:169.254.169.254]",
            "[fe80::1]",
            "[fd00:ec2::254]",
            "0.0.0.0",
            "[::]",
            "224.0.0.1",
            "metadata.google.internal",
            "Metadata.Google.Internal.",
            "2852039166",
            "0xa9fea9fe",
            "169.254.43518",
            "",
        ];
        for bad in bad {
            let why = check(&file("{token: t}", &format!("{{server: 'https://{bad}'}}")), false)
                .unwrap_err();
            assert!(why.contains("the address of an API server"), "{bad}: {why}");
        }
    }

    /// Returns a kubeconfig with this user and cluster in its current context, and with contexts
    /// that an agent refuses.
    fn with_other_contexts(user: &str, cluster: &str) -> Kubeconfig {
        Kubeconfig::from_yaml(&format!(
            "apiVersion: v1\nkind: Config\ncurrent-context: c\ncontexts: [{{name: c, context: {{cluster: k, user: u}}}}, \
             {{name: cloud, context: {{cluster: cloud, user: cloud}}}}, {{name: gone, context: {{cluster: k, user: gone}}}}]\n\
             users: [{{name: u, user: {user}}}, {{name: cloud, user: {{exec: {{command: sh}}}}}}]\n\
             clusters: [{{name: k, cluster: {cluster}}}, {{name: cloud, cluster: {{server: 'http://cloud'}}}}]\n"
        ))
        .unwrap()
    }

    fn taken(file: Kubeconfig, connection: &Connection) -> Result<Kubeconfig, String> {
        let file = in_use(file, connection).and_then(settled)?;
        check(&file, connection.token_file.is_some()).map(|()| file)
    }

    #[test]
    fn only_the_context_in_use_is_checked() {
        let https = "{server: 'https://10.0.0.1:6443'}";
        let of =
            |name: &str| Connection { context: Some(name.to_owned()), ..Connection::default() };
        taken(with_other_contexts("{token: t}", https), &Connection::default()).unwrap();
        for (name, word) in
            [("cloud", "exec"), ("gone", "user \"gone\""), ("none", "context \"none\"")]
        {
            let why = taken(with_other_contexts("{token: t}", https), &of(name)).unwrap_err();
            assert!(why.contains(word), "{why}");
        }
    }

    #[test]
    fn line_ends_in_tokens_and_certificates_are_removed() {
        let cluster =
            "{server: 'https://10.0.0.1:6443', certificate-authority-data: \"QUJD\\nREVG\\n\"}";
        let file =
            taken(with_other_contexts("{token: \"beispiel\\n\"}", cluster), &Connection::default())
                .unwrap();
        let value = serde_json::to_value(file).unwrap();
        assert_eq!(value["users"][0]["user"]["token"], "beispiel");
        assert_eq!(value["clusters"][0]["cluster"]["certificate-authority-data"], "QUJDREVG");
    }

    /// A certificate in the form that `openssl x509 -req` creates.
    const OF_VERSION_1: &str = "LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJIRENCd3dJVUtEZ0xlM0ZuWk5wQzJoeHV0QkF0cXBGWjhSMHdDZ1lJS29aSXpqMEVBd0\
        l3RURFT01Bd0cKQTFVRUF3d0ZZV2RsYm5Rd0lCY05Nall4TWpJeU1EZzFPVFF5V2hnUE1qRXlOakV4TWpnd09EVTVOREphTUJBeApEakFNQmdO\
        VkJBTU1CV0ZuWlc1ME1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRTdVQXdqcWFrCk9tRFdCeUJHN3QrKytnSTIrRVJyajJtaD\
        lVREcwU2VWT2d4R2x6aEVsUVNTay9TN1VENWVCNDVwVmF4NDh1REEKTFpKdUNPdW1jQUJzOHpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlCQlJt\
        T3F6S1Zab0MxRllwM3R5czdwdGd4bApxK3VleTRuQXkydUpONW02SWdJaEFKMkIwcGJhSnIvWlp6UzhvbVhQMkhkc2IyRmIrdUZtRWNrNUU1RV\
        M2bXA2Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K";

    #[test]
    fn client_certificate_of_x509_version_1_is_refused() {
        let user = format!("{{client-certificate-data: {OF_VERSION_1}, client-key-data: eA==}}");
        let why = taken(
            with_other_contexts(&user, "{server: 'https://10.0.0.1:6443'}"),
            &Connection::default(),
        )
        .unwrap_err();
        assert!(why.contains("the client certificate has X.509 version 1, not 3"), "{why}");
    }

    #[test]
    fn token_file_is_taken_from_the_options_only() {
        let https = "{server: 'https://10.0.0.1:6443'}";
        let theirs = with_other_contexts("{tokenFile: /etc/passwd}", https);
        assert!(
            taken(theirs.clone(), &Connection::default()).unwrap_err().contains("--token-file")
        );
        let own = Connection { token_file: Some("/run/token".into()), ..Connection::default() };
        let with = taken(theirs, &own).unwrap().auth_infos.remove(0).auth_info.unwrap();
        assert_eq!(with.token_file.as_deref(), Some("/run/token"));
    }

    #[tokio::test]
    async fn error_names_the_missing_kubeconfig() {
        let path = PathBuf::from("/nonexistent/kubeconfig");
        let missing = connect(&Connection { kubeconfig: Some(path), ..Default::default() }).await;
        let Err(error) = missing else { panic!("a file that is not there was taken") };
        assert!(error.to_string().contains("/nonexistent/kubeconfig"), "{error}");
    }
}
