//! Reads: one resource, all of a kind, the status.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ::http::header::CONTENT_LENGTH;
use ::http::{HeaderMap, Method};
use futures::future::join_all;
use futures::{StreamExt as _, TryStreamExt as _};
use serde::de::DeserializeOwned;
use verbund_api::port::Consistency;
use verbund_api::share::SHARE_FIELD;
use verbund_api::wire::ResourceList;
use verbund_api::{
    Continue, MAX_LIMIT, ProblemKind, Status, VERBUND_AGE_MS, VERBUND_DIRECTORY, VERBUND_INDEX,
};
use verbund_identity::Head;
use verbund_model::SiteName;
use verbund_model::view::{Kind, Resource};
use verbund_texts::t;

use super::routes::Routes;
use super::{ApiError, Client, EXPLAIN_DELAY_AFTER, Http, RETRY_DELAYS, now};
use crate::failure::Failure;

/// This many resources always fit into one answer, because each was signed in an envelope of at
/// most 256 KiB.
const SAFE_LIMIT: usize = 100;
/// The intended maximum size of a page in bytes, far below the limit for one answer.
const PAGE_BYTES: u64 = 8 << 20;
/// Timeout for other sites that are asked in addition to the one that answers.
const OTHER_SITES_TIMEOUT: Duration = Duration::from_secs(1);
/// Number of single resources that are requested at the same time.
const AT_ONCE: usize = 32;
const STATUS: &str = "/v1/status";
// SKEW(0.5): its daemons send the delays only on request.
const WITH_DELAYS: &str = "/v1/status?delays=true";

/// A value that was read, and the state that contained it.
#[derive(Clone, Debug)]
pub struct Read<T> {
    pub value: T,
    /// Index of the state.
    pub index: u64,
    /// Maximum age of the state in milliseconds, for stale reads.
    pub age: Option<u64>,
    /// Size of the last answer in bytes.
    pub(super) bytes: u64,
}

/// Returns how many resources to request after a page. That is the number that fits into
/// [`PAGE_BYTES`] if they have the same size.
fn next_limit(bytes: u64, items: usize) -> usize {
    let fit = (items as u64).saturating_mul(PAGE_BYTES).checked_div(bytes).unwrap_or(0);
    usize::try_from(fit).unwrap_or(MAX_LIMIT).clamp(SAFE_LIMIT, MAX_LIMIT)
}

impl Client {
    /// Returns one resource, or `None` if it does not exist, or belongs to another organisation and
    /// is hidden. Fails if the key would not even see one of its own organisation.
    pub async fn get(&self, kind: Kind, name: &str) -> Result<Option<Read<Resource>>, Failure> {
        Ok(self
            .one(kind, name, self.consistency.as_str())
            .await?
            .map(|read| self.warn_if_stale(read)))
    }

    /// Like [`Client::get`] for each of these resources, but does not wait for one after the other.
    pub async fn get_each(
        &self,
        wanted: &[(Kind, &str)],
    ) -> Result<Vec<Option<Resource>>, Failure> {
        let each: Vec<_> = wanted.iter().map(|(kind, name)| self.get(*kind, name)).collect();
        let all: Vec<_> = futures::stream::iter(each).buffered(AT_ONCE).try_collect().await?;
        Ok(all.into_iter().map(|read| Some(read?.value)).collect())
    }

    /// Like [`Client::get`], but the resource may be old. Use it for details that are only shown
    /// beside other data.
    pub async fn get_stale(&self, kind: Kind, name: &str) -> Result<Option<Resource>, Failure> {
        Ok(self.one(kind, name, "stale").await?.map(|read| read.value))
    }

    async fn one(
        &self,
        kind: Kind,
        name: &str,
        consistency: &str,
    ) -> Result<Option<Read<Resource>>, Failure> {
        let path = format!("/v1/{}/{}?consistency={consistency}", kind.plural(), escape(name));
        match self.read(&path).await? {
            Ok(read) => Ok(Some(read)),
            Err(error) if error.kind() == Some(ProblemKind::NotFound) => {
                if let Some(word) = error.field(SHARE_FIELD) {
                    self.set_share(word.as_str());
                }
                Ok(None)
            }
            Err(error) => {
                Err(error.failure(t!("client-reading", what = format!("{}/{name}", kind.plural()))))
            }
        }
    }

    /// Returns all resources of a kind. Returns none, with index 0, if the daemon does not know the
    /// kind.
    pub async fn list(&self, kind: Kind) -> Result<Read<Vec<Resource>>, Failure> {
        self.list_some(kind, "", &[]).await
    }

    /// Like [`Client::list`], but only the resources that match a selector, and only these fields of
    /// each spec. If either is empty, it leaves nothing out.
    pub async fn list_some(
        &self,
        kind: Kind,
        selector: &str,
        fields: &[&str],
    ) -> Result<Read<Vec<Resource>>, Failure> {
        let query = selecting(selector) + &with_fields(fields);
        Ok(self.warn_if_stale(self.all(kind, self.consistency.as_str(), &query).await?))
    }

    /// Like [`Client::list_stale`], but only the resources that match a selector, such as
    /// `spec.customer=kiel`.
    pub async fn list_selected(
        &self,
        kind: Kind,
        selector: &str,
    ) -> Result<Vec<Resource>, Failure> {
        Ok(self.all(kind, "stale", &selecting(selector)).await?.value)
    }

    /// Returns up to `limit` resources that match a selector, and the token with which the next
    /// page is read.
    pub async fn page(
        &self,
        kind: Kind,
        selector: &str,
        limit: usize,
        token: Option<&str>,
    ) -> Result<Read<(Vec<Resource>, Option<String>)>, Failure> {
        let next = token.map(|token| format!("&continue={}", escape(token))).unwrap_or_default();
        let (consistency, selecting) = (self.consistency.as_str(), selecting(selector));
        let path = format!(
            "/v1/{}?consistency={consistency}&limit={limit}{selecting}{next}",
            kind.plural()
        );

        let page = self.read::<ResourceList>(&path).await?;
        let page =
            page.map_err(|error| error.failure(t!("client-reading", what = kind.plural())))?;

        let Read { value, index, age, bytes } = page;
        let items =
            value.items.into_iter().map(serde_json::from_value).collect::<Result<_, _>>()?;
        Ok(Read { value: (items, value.metadata.next), index, age, bytes })
    }

    /// Like [`Client::list`], but the resources may be old. Use it for details that are only shown
    /// beside other data.
    pub async fn list_stale(&self, kind: Kind) -> Result<Vec<Resource>, Failure> {
        Ok(self.read_stale(kind).await?.value)
    }

    /// Like [`Client::list_stale`], but also returns the index of the state. Use it for commands
    /// that must work without a quorum.
    pub async fn read_stale(&self, kind: Kind) -> Result<Read<Vec<Resource>>, Failure> {
        self.all(kind, "stale", "").await
    }

    /// Like [`Client::list_stale`], but each spec has only these fields. Use it for kinds with
    /// large resources.
    pub async fn list_parts(&self, kind: Kind, fields: &[&str]) -> Result<Vec<Resource>, Failure> {
        Ok(self.all(kind, "stale", &with_fields(fields)).await?.value)
    }

    /// Like [`Client::list_stale`], but only the resources named `owner.NUMBER`.
    pub async fn list_numbered(&self, kind: Kind, owner: &str) -> Result<Vec<Resource>, Failure> {
        const LIMIT: usize = 32;
        let (mut all, prefix) = (Vec::<Resource>::new(), format!("{owner}."));

        loop {
            let after =
                all.last().map_or_else(|| format!("{prefix}0"), |last| last.metadata.name.clone());
            let token = Continue::new(kind, after).to_token();
            let path =
                format!("/v1/{}?consistency=stale&limit={LIMIT}&continue={token}", kind.plural());
            let page = match self.read::<ResourceList>(&path).await? {
                Ok(page) => page.value,
                Err(error) if error.is_unknown_kind() => return Ok(all),
                Err(error) => return Err(error.failure(t!("client-reading", what = kind.plural()))),
            };

            for item in page.items {
                let resource: Resource = serde_json::from_value(item)?;
                if !resource.metadata.name.starts_with(&prefix) {
                    return Ok(all);
                }
                all.push(resource);
            }
            if page.metadata.next.is_none() {
                return Ok(all);
            }
        }
    }

    async fn all(
        &self,
        kind: Kind,
        consistency: &str,
        query: &str,
    ) -> Result<Read<Vec<Resource>>, Failure> {
        let mut items = Vec::new();
        let mut next = String::new();
        let mut limit = SAFE_LIMIT;

        loop {
            let path = format!(
                "/v1/{}?consistency={consistency}&limit={limit}{query}{next}",
                kind.plural()
            );
            let page = match self.read::<ResourceList>(&path).await? {
                Ok(page) => page,
                // These resources are larger than those before.
                Err(ApiError::Large) if limit > SAFE_LIMIT => {
                    limit = SAFE_LIMIT;
                    continue;
                }
                // A daemon cannot have resources of a kind that it does not know: it stops at their
                // log format.
                Err(error) if items.is_empty() && error.is_unknown_kind() => {
                    return Ok(Read { value: items, index: 0, age: None, bytes: 0 });
                }
                Err(error) => return Err(error.failure(t!("client-reading", what = kind.plural()))),
            };

            limit = next_limit(page.bytes, page.value.items.len());
            for item in page.value.items {
                items.push(serde_json::from_value(item)?);
            }
            match page.value.metadata.next {
                Some(token) => next = format!("&continue={}", escape(&token)),
                None => {
                    let Read { index, age, bytes, .. } = page;
                    return Ok(Read { value: items, index, age, bytes });
                }
            }
        }
    }

    /// Returns the status of the federation and of the node that answers.
    pub async fn status(&self) -> Result<Status, Failure> {
        self.status_at(STATUS).await
    }

    /// Like [`Client::status`], with the delay to each node.
    pub async fn status_with_delays(&self) -> Result<Status, Failure> {
        self.status_at(WITH_DELAYS).await
    }

    async fn status_at(&self, path: &str) -> Result<Status, Failure> {
        let asked = now();
        let read = self.read::<Status>(path).await?;
        let status = read
            .map(|read| read.value)
            .map_err(|error| error.failure(t!("client-reading-status")))?;
        self.clocks.note(&status, asked);

        if status.quorum.held {
            self.reader().await?.note_proof().await;
        }
        Ok(status)
    }

    /// Returns the status of the site that answers, and those of the others. None comes from a site
    /// that one of them proves to be excluded.
    pub async fn statuses(&self) -> Result<(Status, Vec<Status>), Failure> {
        let status = self.status().await?;
        let known = self.exclusions();
        self.reader().await?.learn_coordinators().await;

        let (others, refusing) = self.ask_others(&status.site).await;
        join_all(refusing.iter().map(|site| self.log_in_and_ask(site, true))).await;
        if self.exclusions() == known {
            return Ok((status, others));
        }

        let status = self.status().await?;
        let others = self.other_statuses(&status.site).await;
        Ok((status, others))
    }

    /// Returns the statuses of the context's other sites, if they answer at once. Some problems of
    /// a node are only known to that node.
    pub async fn other_statuses(&self, answered: &SiteName) -> Vec<Status> {
        self.ask_others(answered).await.0
    }

    /// Also returns the sites that refuse our certificate.
    async fn ask_others(&self, answered: &SiteName) -> (Vec<Status>, Vec<Arc<Routes>>) {
        let Ok(Some(identity)) = self.cached_identity() else { return Default::default() };
        let ask = async |name: Option<SiteName>, routes: Routes| {
            let (routes, asked) = (Arc::new(routes), now());
            let http = Http::new(Arc::clone(&routes), Some(identity.clone()));
            let answer = http.json::<Status>(Method::GET, WITH_DELAYS, None);

            match tokio::time::timeout(OTHER_SITES_TIMEOUT, answer).await.ok()? {
                // A site must not report under the name of another.
                Ok((_, status)) if name.is_none_or(|name| name == status.site) => {
                    self.clocks.note(&status, asked);
                    Some(Ok(status))
                }
                Err(error) if is_refused_certificate(&error) => Some(Err(routes)),
                _ => None,
            }
        };

        let each = self.routes.each().into_iter().map(|(name, routes)| ask(name, routes));
        let (mut all, mut refusing) = (BTreeMap::<SiteName, Status>::new(), Vec::new());
        for answer in join_all(each).await.into_iter().flatten() {
            match answer {
                Ok(status) => drop(all.insert(status.site.clone(), status)),
                Err(routes) => refusing.push(routes),
            }
        }

        all.retain(|site, _| site != answered && self.routes.exclusions().get(site).is_none());
        (all.into_values().collect(), refusing)
    }

    /// Returns the status of one site. `None` if the context has no address of it, or if it does
    /// not answer within a second.
    pub async fn status_of(&self, site: &SiteName) -> Option<Status> {
        let identity = self.cached_identity().ok()??;
        let mut asked = futures::stream::FuturesUnordered::new();
        for (name, routes) in self.routes.each() {
            if name.is_none_or(|name| name == *site) {
                let http = Http::new(Arc::new(routes), Some(identity.clone()));
                asked.push(
                    async move { http.json::<Status>(Method::GET, "/v1/status", None).await },
                );
            }
        }

        let first = async {
            while let Some(answer) = asked.next().await {
                match answer {
                    Ok((_, status)) if status.site == *site => return Some(status),
                    _ => {}
                }
            }
            None
        };
        tokio::time::timeout(OTHER_SITES_TIMEOUT, first).await.ok()?
    }

    /// Returns the genesis document, byte for byte. Fails if it belongs to another federation.
    pub async fn genesis(&self) -> Result<Vec<u8>, Failure> {
        let read = self.read::<Box<serde_json::value::RawValue>>("/v1/genesis").await?;
        let genesis =
            read.map_err(|error| error.failure(t!("client-reading", what = "genesis")))?;
        let genesis = genesis.value.get().as_bytes().to_vec();
        if verbund_identity::sha256(&genesis) != self.context.federation.0 {
            return Err(Failure::new(t!("client-odd-answer", reason = "genesis")));
        }
        Ok(genesis)
    }

    /// Starts an audit export up to an index, or up to the newest checkpoint if `to` is `None`.
    /// `manifest` adds the manifest of a backup. Returns the body, which is only a valid export if
    /// it is complete. If the federation is new and its sites have not confirmed any index yet,
    /// waits for that.
    pub async fn audit_export(
        &self,
        to: Option<u64>,
        manifest: bool,
    ) -> Result<hyper::body::Incoming, Failure> {
        let to = to.map(|to| format!("&to={to}")).unwrap_or_default();
        self.exported(&format!("manifest={manifest}{to}")).await
    }

    /// Like [`Client::audit_export`], but returns only the records after a head that was verified.
    pub async fn audit_export_after(&self, head: &Head) -> Result<hyper::body::Incoming, Failure> {
        self.exported(&format!("after={}&chain={}", head.index, head.chain)).await
    }

    /// Starts a short backup.
    pub async fn short_backup(&self) -> Result<hyper::body::Incoming, Failure> {
        self.exported("manifest=true&short=true").await
    }

    async fn exported(&self, wanted: &str) -> Result<hyper::body::Incoming, Failure> {
        let path = format!("/v1/audit/export?{wanted}");
        // This also renews a certificate that the site no longer accepts.
        self.status().await?;
        let http = self.reader().await?;
        let response = self
            .until_deadline(|| http.send(Method::GET, &path, &[], hyper::body::Bytes::new()))
            .await;
        response
            .map(::http::Response::into_body)
            .map_err(|error| error.failure(t!("client-exporting")))
    }

    /// Reads with the user's certificate. Logs in again if the site no longer accepts it.
    pub(super) async fn read<T: DeserializeOwned>(
        &self,
        path: &str,
    ) -> Result<Result<Read<T>, ApiError>, Failure> {
        self.ask(Method::GET, path, None).await
    }

    /// Like [`Client::read`], for a question with a body. The question does not change anything, so
    /// it may be repeated.
    pub(super) async fn ask<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        body: Option<hyper::body::Bytes>,
    ) -> Result<Result<Read<T>, ApiError>, Failure> {
        let (mut refused, mut turned) = (None, false);
        loop {
            let http = self.reader().await?;

            let result = self
                .until_deadline(|| async {
                    let content = body.clone().map(|body| ("application/json", body));
                    let result = http.json::<T>(method.clone(), path, content).await;
                    // Stay with a site that refuses our certificate, because it will issue another
                    // one.
                    if result.as_ref().is_err_and(|e| e.is_passing() && !is_refused_handshake(e)) {
                        http.turn_elsewhere().await;
                    }
                    result
                })
                .await;

            match result {
                // The site's disk is full, so it does not have the newest state. Other sites do.
                Err(error) if !turned && error.kind() == Some(ProblemKind::LowDisk) => {
                    turned = true;
                    http.turn_elsewhere().await;
                }
                Err(error) => {
                    if !self.log_in_again(&error, &mut refused).await? {
                        return Ok(Err(error));
                    }
                }
                Ok((headers, value)) => {
                    self.note_share(&headers);
                    if path.contains("consistency=linearizable") {
                        http.note_proof().await;
                    }
                    let number = |name: &_| number(&headers, name);
                    if let Some(version) = number(&VERBUND_DIRECTORY) {
                        http.note_directory(version).await;
                    }

                    // The maximum means that the site does not know the age.
                    let known = |age: &u64| *age < (1 << 53) - 1;
                    let (index, age) = (
                        number(&VERBUND_INDEX).unwrap_or(0),
                        number(&VERBUND_AGE_MS).filter(known),
                    );
                    let bytes = number(&CONTENT_LENGTH).unwrap_or(0);
                    return Ok(Ok(Read { value, index, age, bytes }));
                }
            }
        }
    }

    /// Retries until the attempt succeeds, fails permanently, or the deadline is over. It does not
    /// take an `AsyncFnMut`, because the compiler cannot prove that the future of one is `Send`.
    pub(super) async fn until_deadline<T, F: Future<Output = Result<T, ApiError>>>(
        &self,
        mut attempt: impl FnMut() -> F,
    ) -> Result<T, ApiError> {
        let began = tokio::time::Instant::now();
        let end = began + self.deadline;
        let mut delays = RETRY_DELAYS;
        let (mut told, mut last) = (false, None);

        loop {
            let error = match tokio::time::timeout_at(end, attempt()).await {
                Ok(Ok(value)) => return Ok(value),
                Ok(Err(error)) => error,
                // The previous error is more helpful than a timeout.
                Err(_) => {
                    let late = || {
                        ApiError::Broken(t!("client-deadline", seconds = self.deadline.as_secs()))
                    };
                    return Err(last.unwrap_or_else(late));
                }
            };

            let pause = delays.next_delay();
            let over = tokio::time::Instant::now() + pause >= end;
            let hopeless = error.is_nobody_there() && began.elapsed() >= self.unreachable_deadline;
            if !error.is_passing() || over || hopeless || is_refused_handshake(&error) {
                return Err(error);
            }

            self.explain_delay(&error, began, &mut told);
            last = Some(error);
            tokio::time::sleep(pause).await;
        }
    }

    /// Tells the user once why the command takes so long.
    pub(super) fn explain_delay(
        &self,
        error: &ApiError,
        began: tokio::time::Instant,
        told: &mut bool,
    ) {
        if !*told && began.elapsed() >= EXPLAIN_DELAY_AFTER {
            *told = true;
            let most =
                if error.is_nobody_there() { self.unreachable_deadline } else { self.deadline };
            crate::say(&t!(
                "client-patience",
                reason = error.to_string(),
                seconds = most.as_secs()
            ));
        }
    }

    /// Prints how old a stale answer is, so that the user does not take it for the newest state.
    pub(super) fn warn_if_stale<T>(&self, read: Read<T>) -> Read<T> {
        if self.consistency == Consistency::Stale {
            crate::say(&match read.age {
                Some(age) => t!("client-stale", age = verbund_texts::age(age), index = read.index),
                None => t!("client-stale-unknown", index = read.index),
            });
        }
        read
    }
}

/// Returns true if the site refuses our certificate. The site either answers with that problem or
/// closes the connection after the handshake, because TLS 1.3 reports a refused client only then.
pub(super) fn is_refused_certificate(error: &ApiError) -> bool {
    error.kind() == Some(ProblemKind::Unauthenticated) || is_refused_handshake(error)
}

/// Returns true if the site has sent a TLS alert. The HTTP/2 library keeps only the text of an error
/// of rustls.
pub(super) fn is_refused_handshake(error: &ApiError) -> bool {
    let (ApiError::Broken(text) | ApiError::Unreachable(text)) = error else { return false };
    text.contains("fatal alert")
}

fn selecting(selector: &str) -> String {
    if selector.is_empty() { String::new() } else { format!("&fieldSelector={}", escape(selector)) }
}

fn with_fields(of_spec: &[&str]) -> String {
    if of_spec.is_empty() {
        return String::new();
    }
    let fields: String = of_spec.iter().map(|field| format!(",spec.{field}")).collect();
    format!("&fields={}", escape(&format!("metadata,status{fields}")))
}

fn number(headers: &HeaderMap, name: &::http::HeaderName) -> Option<u64> {
    headers.get(name)?.to_str().ok()?.parse().ok()
}

/// Percent-encodes everything but unreserved characters (RFC 3986, 2.1).
pub fn escape(text: &str) -> String {
    let unreserved = |b: u8| b.is_ascii_alphanumeric() || b"-._~".contains(&b);
    text.bytes()
        .map(|b| if unreserved(b) { char::from(b).to_string() } else { format!("%{b:02X}") })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn alert_of_rustls_is_a_refused_handshake() {
        let broken = |error: rustls::Error| ApiError::Broken(error.to_string());
        let alert = rustls::Error::AlertReceived(rustls::AlertDescription::UnknownCA);

        assert!(is_refused_handshake(&broken(alert)));
        assert!(!is_refused_handshake(&broken(rustls::Error::DecryptError)));
    }
}
