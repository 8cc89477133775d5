//! Requests about one repository of a registry.

use http::header::{ACCEPT, CONTENT_LENGTH, CONTENT_TYPE, USER_AGENT, WWW_AUTHENTICATE};
use http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, Uri};
use http_auth::ChallengeRef;
use http_auth::parser::ChallengeParser;
use hyper::body::Bytes;
use serde::Deserialize;
use serde_json::Value;
use verbund_agent_core::registry::Reference;
use verbund_agent_core::registry::login::Login;

use super::location::{self, Authorizations};
use super::{
    Answer, Arriving, Asked, MAX_ANSWER, MAX_REDIRECTS, Registries, RegistryError, digest,
};
use crate::error::retry_after;

/// Accepted formats of manifests and indexes.
const MANIFESTS: &str = "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, \
    application/vnd.docker.distribution.manifest.list.v2+json, application/vnd.docker.distribution.manifest.v2+json";
/// Maximum number of pages in a list of referrers.
const MAX_PAGES: usize = 100;

/// Access to a repository, with one login or none.
pub(super) struct Repository<'a> {
    pub(super) registries: &'a Registries,
    pub(super) reference: Reference,
    login: Option<Login>,
    pub(super) authorizations: Authorizations,
    /// True for the site's registry, to which images are copied.
    writes: bool,
}

/// A manifest or configuration. Its content matches its digest.
#[derive(Clone, Debug)]
pub(super) struct Document {
    pub(super) digest: String,
    pub(super) media_type: Option<HeaderValue>,
    pub(super) content: Bytes,
    host: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct MediaType {
    media_type: String,
}

impl Document {
    pub(super) fn json(&self) -> Result<Value, RegistryError> {
        serde_json::from_slice(&self.content)
            .map_err(|why| RegistryError::Answer { host: self.host.clone(), why: why.to_string() })
    }

    /// Returns this index with the entries of another one added.
    fn joined(self, other: &Self) -> Result<Self, RegistryError> {
        let (mut index, other) = (self.json()?, other.json()?);
        let entries = [&index, &other]
            .into_iter()
            .filter_map(|index| index["manifests"].as_array())
            .flatten();
        let entries: Value = entries.cloned().collect();
        if let Some(fields) = index.as_object_mut() {
            fields.insert("manifests".to_owned(), entries);
        }

        let content = Bytes::from(index.to_string());
        Ok(Self { digest: digest::of(&content), content, ..self })
    }
}

impl<'a> Repository<'a> {
    pub(super) fn new(
        registries: &'a Registries,
        reference: Reference,
        login: Option<Login>,
    ) -> Self {
        Self {
            registries,
            reference,
            login,
            authorizations: Authorizations::default(),
            writes: false,
        }
    }

    /// Like [`Repository::new`], for the site's registry.
    pub(super) fn writable(
        registries: &'a Registries,
        reference: Reference,
        login: Option<Login>,
    ) -> Self {
        Self { writes: true, ..Self::new(registries, reference, login) }
    }

    /// Reads a document of the image. If `version` is a digest, the document must match it.
    pub(super) async fn read(
        &mut self,
        kind: &str,
        version: &str,
    ) -> Result<Document, RegistryError> {
        let answer = self.ask(Method::GET, &format!("{kind}/{version}"), None).await?;
        if answer.status != StatusCode::OK {
            return Err(self.refused(&answer));
        }
        self.document(version, answer)
    }

    /// Reads a manifest. Downloads it only if the registry does not confirm the one that was kept.
    /// That request also checks the login, which may be another workload's.
    pub(super) async fn manifest(&mut self, version: &str) -> Result<Document, RegistryError> {
        let path = format!("manifests/{version}");
        let address = self.address(&path)?.to_string();

        if let Some(kept) = self.registries.manifests.get(&address) {
            let head = self.ask(Method::HEAD, &path, None).await?;
            let is_same = head
                .headers
                .get("docker-content-digest")
                .is_some_and(|digest| *digest == kept.digest);
            if head.status == StatusCode::OK && (is_same || version == kept.digest) {
                return Ok(kept);
            }
        }

        let manifest = self.read("manifests", version).await?;
        self.registries.manifests.keep(address, manifest.clone());
        Ok(manifest)
    }

    /// Returns the manifest with a tag, or `None` if the registry does not have it.
    pub(super) async fn tagged(&mut self, tag: &str) -> Result<Option<Document>, RegistryError> {
        let answer = self.find(&format!("manifests/{tag}")).await?;
        answer.map(|answer| self.document(tag, answer)).transpose()
    }

    /// Returns the list of all documents that refer to a manifest, or `None` if the registry has no
    /// such lists.
    pub(super) async fn referrers(
        &mut self,
        digest: &str,
    ) -> Result<Option<Document>, RegistryError> {
        let Some(first) = self.find(&format!("referrers/{digest}")).await? else { return Ok(None) };
        let mut next = location::next_page(&first.uri, &first.headers);
        // The list is named after the digest of the image, not after its own.
        let mut list = self.document("", first)?;

        for _ in 0..MAX_PAGES {
            let Some(address) = next else { return Ok(Some(list)) };
            let uri = address.parse().map_err(|_| RegistryError::Address(address))?;
            let page = self.answer(self.request(Method::GET, uri)).await?;
            if page.status != StatusCode::OK {
                return Err(self.refused(&page));
            }

            next = location::next_page(&page.uri, &page.headers);
            list = list.joined(&self.document("", page)?)?;
            if list.content.len() > MAX_ANSWER {
                break;
            }
        }
        Err(self.unusable("the list of referrers is too long"))
    }

    /// Returns the answer with a document, or `None` if the registry does not have it.
    async fn find(&mut self, path: &str) -> Result<Option<Answer>, RegistryError> {
        let answer = match self.ask(Method::GET, path, None).await {
            Err(RegistryError::Refused { status: StatusCode::UNAUTHORIZED, .. }) => {
                return Ok(None);
            }
            answer => answer?,
        };
        match answer.status {
            StatusCode::OK => Ok(Some(answer)),
            StatusCode::TOO_MANY_REQUESTS => Err(self.refused(&answer)),
            status if status.is_client_error() => Ok(None),
            _ => Err(self.refused(&answer)),
        }
    }

    fn document(&self, version: &str, answer: Answer) -> Result<Document, RegistryError> {
        let Answer { headers, body: content, host, .. } = answer;
        // Digests contain a colon; tags do not.
        let digest = if version.contains(':') {
            digest::check(version, &content)
                .map_err(|why| RegistryError::Answer { host: host.clone(), why })?;
            version.to_owned()
        } else {
            digest::of(&content)
        };
        // Some registries send manifests as `application/json`.
        let named = serde_json::from_slice::<MediaType>(&content)
            .ok()
            .and_then(|it| it.media_type.parse().ok());
        let media_type = named.or_else(|| headers.get(CONTENT_TYPE).cloned());
        Ok(Document { digest, media_type, content, host })
    }

    /// Returns true if the registry has a manifest or blob.
    pub(super) async fn has(&mut self, path: &str) -> Result<bool, RegistryError> {
        let answer = self.ask(Method::HEAD, path, None).await?;
        match answer.status {
            StatusCode::OK => Ok(true),
            StatusCode::NOT_FOUND => Ok(false),
            _ => Err(self.refused(&answer)),
        }
    }

    /// Sends a request about the repository. Logs in if the registry requires it.
    pub(super) async fn ask(
        &mut self,
        method: Method,
        path: &str,
        document: Option<&Document>,
    ) -> Result<Answer, RegistryError> {
        let mut request = self.request(method, self.address(path)?);
        // Some registries demand a length even without content.
        if request.method == Method::POST {
            request.headers.insert(CONTENT_LENGTH, HeaderValue::from_static("0"));
        }
        if let Some(document) = document {
            request.content = document.content.clone();
            set(&mut request.headers, CONTENT_TYPE, document.media_type.as_ref());
        }
        self.answer(request).await
    }

    /// Sends a request. Logs in at each server on its way that requires it.
    async fn answer(&mut self, mut request: Asked) -> Result<Answer, RegistryError> {
        let mut tried = Vec::new();
        loop {
            let answer = self.registries.ask(&request).await?;
            if answer.status != StatusCode::UNAUTHORIZED
                || !self.log_in(&answer, &mut tried).await?
            {
                return Ok(answer);
            }
            request.authorizations = self.authorizations.clone();
        }
    }

    /// Begins to read a blob.
    pub(super) async fn begin(&mut self, digest: &str) -> Result<Arriving, RegistryError> {
        let (uri, mut tried) = (self.address(&format!("blobs/{digest}"))?, Vec::new());
        loop {
            let arriving = self.registries.send(&self.request(Method::GET, uri.clone())).await?;
            if arriving.status == StatusCode::OK {
                return Ok(arriving);
            }

            // The token may have expired while other blobs were copied.
            let answer = arriving.whole().await?;
            if answer.status != StatusCode::UNAUTHORIZED
                || !self.log_in(&answer, &mut tried).await?
            {
                return Err(self.refused(&answer));
            }
        }
    }

    /// Logs in at the server that sent a challenge, and adds it to `tried`. Returns false if it was
    /// tried already.
    async fn log_in(
        &mut self,
        challenge: &Answer,
        tried: &mut Vec<Uri>,
    ) -> Result<bool, RegistryError> {
        if tried.len() >= MAX_REDIRECTS
            || tried.iter().any(|server| location::is_same_server(server, &challenge.uri))
        {
            return Ok(false);
        }
        tried.push(challenge.uri.clone());

        let authorization = self.authorize(challenge).await?;
        self.authorizations.set(&challenge.uri, authorization);
        Ok(true)
    }

    pub(super) fn address(&self, path: &str) -> Result<Uri, RegistryError> {
        let host = self.reference.host();
        let address = format!("https://{host}/v2/{}/{path}", self.reference.repository);
        address.parse().map_err(|_| RegistryError::Address(host.to_owned()))
    }

    fn request(&self, method: Method, uri: Uri) -> Asked {
        let headers = HeaderMap::from_iter([
            (ACCEPT, HeaderValue::from_static(MANIFESTS)),
            (USER_AGENT, HeaderValue::from_static("verbund-agent")),
        ]);
        Asked {
            method,
            uri,
            headers,
            authorizations: self.authorizations.clone(),
            content: Bytes::new(),
        }
    }

    pub(super) fn unusable(&self, why: &str) -> RegistryError {
        RegistryError::Answer { host: self.reference.host().to_owned(), why: why.to_owned() }
    }

    /// Returns true if the answer comes from the registry itself, and not from the target of a
    /// redirect.
    fn is_own(&self, answer: &Answer) -> bool {
        self.address("").is_ok_and(|own| location::is_same_server(&own, &answer.uri))
    }

    pub(super) fn refused(&self, answer: &Answer) -> RegistryError {
        self.refused_login(answer, self.is_own(answer))
    }

    fn refused_login(&self, answer: &Answer, had_login: bool) -> RegistryError {
        let to = match &self.login {
            None => "",
            Some(_) if !had_login => " after a redirect, which does not carry the login",
            Some(_) if self.writes => " for the login to the site's registry",
            Some(login) if login.needs_token => {
                " for an imagePullSecret with an identitytoken, which kubelets cannot use; use a user name and a \
                 password"
            }
            Some(_) => " for the login of an imagePullSecret",
        };
        let (host, status, wait) =
            (answer.host.clone(), answer.status, retry_after(&answer.headers));
        RegistryError::Refused { host, status, to, wait }
    }

    /// Returns the authorization that a server requires, which is a token from the server that it
    /// names, or the password. `None` if that is not a valid header value. The target of a redirect
    /// only gets an anonymous token.
    async fn authorize(&self, answer: &Answer) -> Result<Option<HeaderValue>, RegistryError> {
        let is_own = self.is_own(answer);
        let basic =
            self.login.as_ref().filter(|_| is_own).map(|login| format!("Basic {}", login.basic));
        let texts =
            answer.headers.get_all(WWW_AUTHENTICATE).iter().filter_map(|value| value.to_str().ok());
        let challenges: Vec<ChallengeRef<'_>> =
            texts.flat_map(ChallengeParser::new).filter_map(Result::ok).collect();
        let Some(bearer) = challenges.iter().find(|one| one.scheme.eq_ignore_ascii_case("bearer"))
        else {
            return basic.map(|basic| basic.parse().ok()).ok_or_else(|| self.refused(answer));
        };

        let uri = token_uri(bearer, &self.reference.repository, self.writes && is_own)?;
        let mut authorizations = Authorizations::default();
        authorizations.set(&uri, basic.and_then(|basic| basic.parse().ok()));
        let request = Asked {
            method: Method::GET,
            uri,
            headers: HeaderMap::new(),
            authorizations,
            content: Bytes::new(),
        };

        let answer = self.registries.ask(&request).await?;
        if answer.status != StatusCode::OK {
            return Err(self.refused_login(&answer, is_own));
        }
        let token = self.document("", answer)?.json()?;
        let token = token["token"].as_str().or_else(|| token["access_token"].as_str());
        Ok(token.and_then(|token| format!("Bearer {token}").parse().ok()))
    }
}

pub(super) fn set(headers: &mut HeaderMap, name: HeaderName, value: Option<&HeaderValue>) {
    if let Some(value) = value {
        headers.insert(name, value.clone());
    }
}

/// Returns the address that issues tokens for a repository.
fn token_uri(
    bearer: &ChallengeRef<'_>,
    repository: &str,
    writes: bool,
) -> Result<Uri, RegistryError> {
    let parameter = |name: &str| {
        let found = bearer.params.iter().find(|(key, _)| key.eq_ignore_ascii_case(name));
        found.map(|(_, value)| value.to_unescaped())
    };
    let realm = parameter("realm").unwrap_or_default();
    let mut query = form_urlencoded::Serializer::new(String::new());
    if let Some(service) = parameter("service") {
        query.append_pair("service", &service);
    }
    let scope = parameter("scope").filter(|_| !writes);
    let rights = if writes { "pull,push" } else { "pull" };
    query.append_pair(
        "scope",
        &scope.unwrap_or_else(|| format!("repository:{repository}:{rights}")),
    );
    let separator = if realm.contains('?') { '&' } else { '?' };
    format!("{realm}{separator}{}", query.finish())
        .parse()
        .map_err(|_| RegistryError::Address(realm))
}
