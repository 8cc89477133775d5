//! Copies images to the registry of the cluster's site: all platforms, and everything that refers
//! to the image, such as signatures.

use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use http::header::{AUTHORIZATION, CONTENT_LENGTH, CONTENT_TYPE, LOCATION};
use http::{HeaderValue, Method, Request, StatusCode, Uri};
use http_body_util::Limited;
use serde_json::Value;
use tokio::sync::Semaphore;
use verbund_agent_core::registry::Reference;
use verbund_agent_core::registry::login::{self, Login};
use verbund_model::FileText;
use verbund_tls::Proxy;

use super::repository::{Document, Repository, set};
use super::{Arriving, Registries, RegistryError, digest, location};

/// Maximum size of all manifests that belong to one image, in bytes.
const MAX_MANIFESTS: usize = 16 << 20;
/// How many images are copied at the same time.
const MAX_COPIES: usize = 4;
/// A blob may take this long, and one more second for each MiB.
const BLOB_TIMEOUT: Duration = Duration::from_secs(60);
/// Documents about an image may have a tag that consists of the image's digest and a suffix: none
/// for a list of referrers in registries without an API for it, and these of the tool cosign.
const SUFFIXES: [&str; 4] = ["", ".sig", ".att", ".sbom"];
/// Maximum length of a tag.
const MAX_TAG: usize = 128;

/// The registry of a cluster's site.
#[derive(Clone, Debug)]
pub struct SiteRegistry {
    /// Host and optional port.
    host: String,
    /// Prefix of all repositories. May be empty.
    path: String,
    login: Option<PathBuf>,
    turns: Arc<Semaphore>,
}

#[derive(Debug, thiserror::Error)]
pub enum SiteRegistryError {
    #[error(
        "{0} is not the address of a registry; write registry.example or registry.example/folder"
    )]
    Place(String),
    #[error("cannot read the registry's login from {}: {why}", path.display())]
    Login { path: PathBuf, why: String },
    #[error("{} contains no login for {host}; add one with: docker --config FOLDER login {host}", path.display())]
    NoLogin { path: PathBuf, host: String },
}

impl SiteRegistry {
    /// Parses a host with an optional port and folder. `login` is a Docker configuration file,
    /// which is read again for each image.
    pub fn new(place: &str, login: Option<&Path>) -> Result<Self, SiteRegistryError> {
        let wrong = || SiteRegistryError::Place(place.to_owned());
        let (host, path) = place.split_once('/').unwrap_or((place, ""));
        Reference::read(&format!("{place}/x"))
            .filter(|example| example.registry == host)
            .ok_or_else(wrong)?;
        let (host, path, turns) =
            (host.to_owned(), path.to_owned(), Arc::new(Semaphore::new(MAX_COPIES)));
        Ok(Self { host, path, login: login.map(Path::to_owned), turns })
    }

    /// Adds this registry to the hosts that are reached without the proxy.
    pub fn bypass(&self, proxy: &mut Proxy) {
        let uri = self.host.parse::<Uri>().unwrap_or_default();
        proxy.except.extend(uri.host().map(|host| host.trim_matches(['[', ']']).to_owned()));
    }

    /// Fails if the login cannot be read, or is not for this registry.
    pub async fn check_login(&self) -> Result<(), SiteRegistryError> {
        self.login().await.map(drop)
    }

    pub(crate) async fn login(&self) -> Result<Option<Login>, SiteRegistryError> {
        let Some(path) = &self.login else { return Ok(None) };
        let wrong = |why: &dyn Display| SiteRegistryError::Login {
            path: path.clone(),
            why: why.to_string(),
        };
        let file = tokio::fs::read(path).await.map_err(|why| wrong(&why))?;
        let text = FileText::decode(&file).strict().ok_or_else(|| wrong(&"it is not UTF-8"))?;
        let file: Value = serde_json::from_str(&text).map_err(|why| wrong(&why))?;
        let found = login::matching(
            &login::of_places(&file["auths"]),
            &format!("{}/{}", self.host, self.path),
        );
        let (path, host) = (path.clone(), self.host.clone());
        found.into_iter().next().map(Some).ok_or(SiteRegistryError::NoLogin { path, host })
    }

    /// Returns the repository for the images of another one.
    fn repository(&self, of: &Reference) -> String {
        // A path must not contain the colons of ports and IPv6 addresses.
        let host = of.registry.to_ascii_lowercase().replace(['[', ']'], "").replace(':', "_");
        let parts = [self.path.as_str(), host.trim_matches('_'), &of.repository];
        parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("/")
    }
}

/// Returns the tag of a copy. It contains the digest, because a registry may delete an image whose
/// tag was moved to another one.
fn tag(of: &Reference, digest: &str) -> String {
    let (_, hex) = digest.split_once(':').unwrap_or(("", digest));
    let short = &hex[..hex.len().min(12)];
    match &of.tag {
        Some(tag) => format!("{}-{short}", &tag[..tag.len().min(MAX_TAG - 13)]),
        None => short.to_owned(),
    }
}

impl Registries {
    /// Copies an image unless the site's registry has it, and returns its reference there.
    pub(crate) async fn copy(
        &self,
        image: &str,
        logins: &[Login],
        to: &SiteRegistry,
    ) -> Result<String, RegistryError> {
        let of = Reference::read(image).ok_or(RegistryError::Name)?;
        let there = Reference {
            registry: to.host.clone(),
            repository: to.repository(&of),
            tag: None,
            digest: None,
        };
        let reference = |digest: &str| format!("{}:{}@{digest}", there.name(), tag(&of, digest));
        let mut target = Repository::writable(self, there.clone(), to.login().await?);

        // The tag contains the digest, and is stored last.
        if let Some(digest) = &of.digest
            && target.has(&format!("manifests/{}", tag(&of, digest))).await?
        {
            return Ok(reference(digest));
        }

        let (from, image) = self.open(&of, logins).await?;
        let tag = tag(&of, &image.digest);
        if of.digest.is_some() || !target.has(&format!("manifests/{tag}")).await? {
            // The semaphore is never closed.
            let _turn = to.turns.acquire().await;
            Copying { from, to: target }.image(&image, &tag).await?;
        }
        Ok(reference(&image.digest))
    }
}

/// The copying of one image.
struct Copying<'a> {
    from: Repository<'a>,
    to: Repository<'a>,
}

impl Copying<'_> {
    /// Copies an image and everything that refers to it. The image's own manifest comes last, so
    /// that a copy is complete if the registry has it.
    async fn image(&mut self, image: &Document, tag: &str) -> Result<(), RegistryError> {
        for digest in self.content(image).await? {
            self.referrers(&digest).await?;
        }
        self.put(image, tag).await
    }

    /// Copies everything to which a manifest refers. Returns the digests of the manifest and of
    /// those below it.
    async fn content(&mut self, top: &Document) -> Result<Vec<String>, RegistryError> {
        let mut found = vec![top.clone()];
        let (mut next, mut size) = (0, 0);
        while let Some(manifest) = found.get(next).cloned() {
            next += 1;
            let manifest = manifest.json()?;
            for child in manifest["manifests"].as_array().into_iter().flatten() {
                let digest = self.digest(child)?;
                let child = self.from.manifest(digest).await?;
                size += child.content.len();
                if size > MAX_MANIFESTS {
                    return Err(self
                        .from
                        .unusable(&format!("the manifests have more than {MAX_MANIFESTS} bytes")));
                }
                found.push(child);
            }

            let layers = manifest["layers"].as_array().into_iter().flatten();
            for blob in layers.chain(Some(&manifest["config"]).filter(|config| config.is_object()))
            {
                // A blob with addresses may not be copied to other registries.
                if blob["urls"].as_array().is_none_or(Vec::is_empty) {
                    let size = blob["size"]
                        .as_u64()
                        .ok_or_else(|| self.from.unusable("a layer has no size"))?;
                    let digest = self.digest(blob)?;
                    self.blob(digest, size).await?;
                }
            }
        }

        for manifest in found[1..].iter().rev() {
            self.put(manifest, &manifest.digest).await?;
        }
        Ok(found.into_iter().map(|manifest| manifest.digest).collect())
    }

    /// Returns the digest in a descriptor. It becomes part of addresses, so it must be valid.
    fn digest<'v>(&self, descriptor: &'v Value) -> Result<&'v str, RegistryError> {
        let digest = descriptor["digest"].as_str().filter(|digest| digest::is_valid(digest));
        digest.ok_or_else(|| self.from.unusable("the manifest contains an invalid digest"))
    }

    /// Copies signatures and other documents about a manifest.
    async fn referrers(&mut self, digest: &str) -> Result<(), RegistryError> {
        let name = digest.replace(':', "-");
        if let Some(list) = self.from.referrers(digest).await? {
            self.content(&list).await?;
            if list.json()?["manifests"].as_array().is_some_and(|list| !list.is_empty()) {
                self.put(&list, &name).await?;
            }
        }
        for suffix in SUFFIXES {
            let tag = format!("{name}{suffix}");
            if let Some(document) = self.from.tagged(&tag).await? {
                self.content(&document).await?;
                self.put(&document, &tag).await?;
            }
        }
        Ok(())
    }

    async fn put(&mut self, manifest: &Document, version: &str) -> Result<(), RegistryError> {
        let answer =
            self.to.ask(Method::PUT, &format!("manifests/{version}"), Some(manifest)).await?;
        if answer.status.is_success() { Ok(()) } else { Err(self.to.refused(&answer)) }
    }

    async fn blob(&mut self, digest: &str, size: u64) -> Result<(), RegistryError> {
        if self.to.has(&format!("blobs/{digest}")).await? {
            return Ok(());
        }

        let begun = self.to.ask(Method::POST, "blobs/uploads/", None).await?;
        if begun.status != StatusCode::ACCEPTED {
            return Err(self.to.refused(&begun));
        }

        let place = begun.headers.get(LOCATION).and_then(|place| place.to_str().ok());
        let place = place.ok_or_else(|| self.to.unusable("it sent no Location for an upload"))?;
        let place = location::resolve(&self.to.address("blobs/uploads/")?, place);
        let separator = if place.contains('?') { '&' } else { '?' };
        let place = format!("{place}{separator}digest={digest}");
        let place: Uri = place.parse().map_err(|_| RegistryError::Address(place.clone()))?;

        let limit = BLOB_TIMEOUT + Duration::from_secs(size >> 20);
        let copied = tokio::time::timeout(limit, async {
            let blob = self.from.begin(digest).await?;
            self.to.send(place, blob, size).await
        });
        let copied = copied.await;
        let late =
            || self.to.unusable(&format!("copying {digest} took more than {} s", limit.as_secs()));
        copied.unwrap_or_else(|_| Err(late()))
    }
}

impl Repository<'_> {
    /// Sends a blob to the place that the registry named for it. The registry checks the digest.
    async fn send(&self, place: Uri, blob: Arriving, size: u64) -> Result<(), RegistryError> {
        // A source must not fill the registry.
        let blob = Limited::new(blob.body, usize::try_from(size).unwrap_or(usize::MAX));
        let mut request = Request::new(reqwest::Body::wrap(blob));
        let headers = request.headers_mut();
        set(headers, AUTHORIZATION, self.authorizations.of(&place));
        headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/octet-stream"));
        headers.insert(CONTENT_LENGTH, size.into());
        (*request.method_mut(), *request.uri_mut()) = (Method::PUT, place);
        let answer = self.registries.exchange(request).await?;
        if answer.status == StatusCode::CREATED {
            Ok(())
        } else {
            Err(self.refused(&answer.whole().await?))
        }
    }
}
