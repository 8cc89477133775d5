//! The portal's file: where it listens, who may log in, and who gets events.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::num::NonZeroU32;
use std::path::{Path, PathBuf};

use schemars::JsonSchema;
use serde::Deserialize;
use verbund_client::failure::Failure;
use verbund_model::resource::Network;
use verbund_model::view::Kind;
use verbund_operations::documents::document;
use verbund_operations::web::{self, WebClient};
use verbund_operations::workloads::apply;
use verbund_texts::t;

use crate::sign_in::rules::Rule;

/// Maximum size of a file that the configuration names, in bytes.
const MAX_FILE: u64 = 1 << 20;
pub const MAX_CHECK_SECONDS: u64 = 300;

#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PortalConfig {
    pub(crate) listen: Vec<ListenConfig>,
    pub(crate) clients: BTreeMap<String, ClientConfig>,
    #[serde(default)]
    pub(crate) events: Vec<EventConfig>,
    /// The HTTP CONNECT proxy through which events are sent.
    pub(crate) proxy: Option<ProxyConfig>,
    /// Requests per second of each client, and of each session.
    #[serde(default = "default_rate")]
    pub(crate) rate: NonZeroU32,
    /// The file with delivered events, ticket references and bindings.
    #[serde(default = "default_state")]
    #[schemars(with = "String")]
    pub(crate) state: PathBuf,
    #[serde(skip)]
    directory: PathBuf,
}

#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ListenConfig {
    #[schemars(with = "String")]
    pub address: SocketAddr,
    pub network: Network,
    /// The address under which users reach this listener. People can sign in only where it is given.
    pub url: Option<String>,
    #[schemars(with = "Option<String>")]
    pub certificate: Option<PathBuf>,
    #[schemars(with = "Option<String>")]
    pub key: Option<PathBuf>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClientConfig {
    pub context: String,
    /// `sha256:` and the hash of the client's password.
    pub secret: Option<String>,
    /// A second password, while the first one is replaced.
    pub other_secret: Option<String>,
    /// Earlier names of this client. It keeps their instances at the broker.
    #[serde(default)]
    pub former_names: Vec<String>,
    pub sign_in: Option<SignInConfig>,
}

/// The identity provider of a client, and what its tokens give.
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SignInConfig {
    pub issuer: String,
    /// The portal's name at the provider. Without it, the client is for programs with a token.
    pub client_id: Option<String>,
    #[schemars(with = "Option<String>")]
    pub client_secret_file: Option<PathBuf>,
    /// The scopes to request beside `openid`.
    #[serde(default = "default_scopes")]
    pub scopes: Vec<String>,
    pub rules: Vec<Rule>,
    /// Seconds after which the provider is asked about a person again, 1 to 300.
    #[serde(default = "default_check")]
    pub check_seconds: u64,
    /// The HTTP CONNECT proxy through which the provider is reached.
    pub proxy: Option<ProxyConfig>,
    /// The provider's keys as a JSON Web Key Set, instead of asking it. Only for programs.
    #[schemars(with = "Option<String>")]
    pub keys_file: Option<PathBuf>,
    /// The address of these keys, if the issuer is only a name. Only for programs.
    pub keys_url: Option<String>,
    /// The audience of tokens, if the provider cannot set `URL/CLIENT`. Only for programs.
    pub audience: Option<String>,
    /// The claims that never pass to somebody else. Each rule must name one of them.
    #[serde(default)]
    pub identified_by: Vec<String>,
    /// Seconds for which a job is signed in, instead of until its token ends. Only for programs.
    pub job_seconds: Option<u64>,
}

/// The request that changes a ticket, once its number is known.
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct UpdateConfig {
    /// `{reference}` in it stands for the ticket's number.
    pub url: String,
    pub method: UpdateMethod,
    /// The body, if it differs from that of a new ticket.
    #[schemars(with = "Option<String>")]
    pub template: Option<PathBuf>,
}

#[derive(Clone, Copy, Deserialize, JsonSchema)]
#[serde(rename_all = "UPPERCASE")]
pub enum UpdateMethod {
    Post,
    Put,
    Patch,
}

#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct EventConfig {
    pub client: String,
    pub url: String,
    pub kinds: BTreeSet<EventKind>,
    /// The key for signatures.
    #[schemars(with = "Option<String>")]
    pub secret_file: Option<PathBuf>,
    /// The value of the header `Authorization`.
    #[schemars(with = "Option<String>")]
    pub authorization_file: Option<PathBuf>,
    /// The body for a ticket system, instead of the event.
    #[schemars(with = "Option<String>")]
    pub template: Option<PathBuf>,
    /// A JSON Pointer to the ticket's number in the answer.
    pub reference: Option<String>,
    pub update: Option<UpdateConfig>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ProxyConfig {
    /// `host:port`.
    address: String,
    /// The file with `user:password`.
    #[schemars(with = "Option<String>")]
    credentials_file: Option<PathBuf>,
    /// Hosts to reach directly: names, IP addresses, or domains that start with a dot.
    #[serde(default)]
    except: Vec<String>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum EventKind {
    Orders,
    Statements,
    Incidents,
    Changes,
    Alerts,
}

impl EventKind {
    /// Returns the kind of the resources whose changes are sent. Alerts are not resources.
    pub const fn resource(self) -> Option<Kind> {
        match self {
            Self::Orders => Some(Kind::Order),
            Self::Statements => Some(Kind::Statement),
            Self::Incidents => Some(Kind::Incident),
            Self::Changes => Some(Kind::Change),
            Self::Alerts => None,
        }
    }

    pub fn plural(self) -> &'static str {
        self.resource().map_or("alerts", Kind::plural)
    }

    pub fn singular(self) -> String {
        self.resource().map_or("alert", Kind::as_str).to_lowercase()
    }
}

fn default_rate() -> NonZeroU32 {
    NonZeroU32::MIN.saturating_add(19)
}

fn default_scopes() -> Vec<String> {
    vec!["profile".to_owned()]
}

const fn default_check() -> u64 {
    MAX_CHECK_SECONDS
}

fn default_state() -> PathBuf {
    "portal.redb".into()
}

impl PortalConfig {
    pub fn read(path: &Path) -> Result<Self, Failure> {
        let wrong = |reason: String| {
            Failure::new(t!("file-form", path = path.display().to_string(), reason = reason))
        };
        let [only] = &apply::documents(path)?[..] else {
            return Err(wrong(t!("delivery-one-document")));
        };
        let config: Self = document::names::read("", only).map_err(wrong)?;
        for (field, is_empty) in
            [("listen", config.listen.is_empty()), ("clients", config.clients.is_empty())]
        {
            if is_empty {
                return Err(wrong(t!("portal-empty", field = field)));
            }
        }

        let signs_in = config.clients.values().any(|client| client.sign_in.is_some());
        if signs_in && config.listen.iter().all(|listener| listener.url.is_none()) {
            return Err(wrong(t!("sign-in-needs-url")));
        }

        if let Some(audience) = config.shared_audience() {
            return Err(wrong(t!("sign-in-audience-twice", audience = audience)));
        }
        Ok(Self { directory: apply::directory(path).to_owned(), ..config })
    }

    /// Returns an `audience` whose tokens would also count for another client.
    fn shared_audience(&self) -> Option<&str> {
        let urls = || self.listen.iter().filter_map(|listener| listener.url.as_deref());
        let all =
            || self.clients.iter().filter_map(|(name, one)| Some((name, one.sign_in.as_ref()?)));

        let accepts = |name: &str, settings: &SignInConfig, audience: &str| match settings
            .client_id
            .as_ref()
            .or(settings.audience.as_ref())
        {
            Some(own) => own == audience,
            None => urls().any(|url| format!("{}/{name}", url.trim_end_matches('/')) == audience),
        };

        all().find_map(|(name, settings)| {
            let audience = settings.audience.as_deref()?;
            let mut others =
                all().filter(|other| other.0 != name && other.1.issuer == settings.issuer);
            others.any(|(name, other)| accepts(name, other, audience)).then_some(audience)
        })
    }

    /// Returns a client for other servers. Fails if the settings of the proxy cannot be used.
    pub(crate) fn web_client(&self, proxy: Option<&ProxyConfig>) -> Result<WebClient, Failure> {
        let proxy = proxy.map(|proxy| {
            let credentials = proxy.credentials_file.as_ref().map(|file| self.path(file));
            web::proxy(&proxy.address, credentials, &proxy.except)
        });
        WebClient::new(proxy.transpose()?)
    }

    /// Resolves a path against the directory of this file.
    pub(crate) fn path(&self, path: &Path) -> PathBuf {
        self.directory.join(path)
    }

    /// Reads a file that this one names.
    pub(crate) fn text(&self, path: &Path) -> Result<String, Failure> {
        read_text(&self.path(path))
    }
}

pub(crate) fn read_text(path: &Path) -> Result<String, Failure> {
    verbund_client::read_argument(path, MAX_FILE)
}
