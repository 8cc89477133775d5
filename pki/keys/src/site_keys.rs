//! The keys of one site in one directory.
//!
//! ```text
//! site.json      trust domain, and the kind of trust anchor                      public
//! root.key       site root; can be moved offline, and back for renewals          sealed
//! root.pem       its certificate (absent below an authority's own PKI)           public
//! ca.key         issuing CA                                                      sealed
//! ca.csr         the request, where an authority's PKI signs the CA              public
//! ca.pem         the CA's certificate                                            public
//! node.key       signs the daemon's reports                                      sealed
//! sealing.key    opens data sealed for the site                                  sealed
//! sealing-….key  further sealing keys, while secrets are resealed                sealed
//! ca-….key/.pem  further issuing CAs, while one replaces another                 sealed, public
//! root-….…       the next root, and afterwards the link from the former one      sealed, public
//! ca.active      which CA issues, if not the first                               public
//! issued.jsonl   issued certificates that are still valid                        public
//! revoked.json   revoked certificates                                            public
//! <key id>.crl   the last revocation list of the CA with that key                public
//! ```
//!
//! If a key is in a token, its file refers to the token instead ([`StoredKey`]). The root's key may
//! be in a token of its own, and its file moves with it. Keys of TLS certificates are not here:
//! each is created in memory with its certificate and never written.

mod anchor;
mod authorities;
mod error;
mod init;
mod issued;
mod lists;
mod revoked;
mod sealing;
mod succession;

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

pub use authorities::StoredAuthority;
pub use error::SiteKeysError;
pub use init::{InitOptions, InitReport, Piece, State, object_label};
pub use issued::{Issued, from_hex, hex};
pub use lists::{LIST_EVERY, LIST_VALIDITY};
pub use revoked::{MAX_REVOKED, Revocation};
use serde::{Deserialize, Serialize};
pub use succession::NextRoot;
use time::OffsetDateTime;
use verbund_identity::TrustDomain;
use verbund_identity::spiffe::SpiffeError;

use crate::certificate::{
    AcceptError, Certificate, CertificateError, CertificateIssue, IssueError, IssuingCa,
    Publication, PublicationError, accept_ca, csr_for_ca, issue_ca_for,
};
use crate::custody::{Access, KeyLabel, ReadError, Signer, StoredKey};
use crate::files;
use crate::sealing::Opener;
use issued::IssuedLog;

const SITE: &str = "site.json";
const ROOT_KEY: &str = "root.key";
const ROOT_CERTIFICATE: &str = "root.pem";
const CA_KEY: &str = "ca.key";
const CA_REQUEST: &str = "ca.csr";
const CA_CERTIFICATE: &str = "ca.pem";
const ACTIVE: &str = "ca.active";
const NODE_KEY: &str = "node.key";
const SEALING_KEY: &str = "sealing.key";
/// Maximum size of a public file, in bytes.
const MAX_PUBLIC: u64 = 128 * 1024;
const SITE_VERSION: u32 = 1;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Anchor {
    OwnRoot,
    /// The site's CA, which an authority's PKI signed. The authority's own root is never the
    /// anchor.
    AuthorityPki,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct SiteFile {
    version: u32,
    trust_domain: String,
    anchor: Anchor,
    /// The base URL of revocation lists and CA certificates. Issued certificates contain it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    published_at: Option<String>,
}

struct SiteIdentity {
    trust_domain: TrustDomain,
    anchor: Anchor,
    publication: Option<Publication>,
}

/// A site's opened keys. The root's key is not included, because it is only needed to renew the CA.
pub struct SiteKeys {
    dir: PathBuf,
    anchor: Anchor,
    ca: IssuingCa,
    /// Former and future CAs. Their revocation lists are kept current, too.
    others: Vec<IssuingCa>,
    anchor_certificate: Certificate,
    node: Arc<dyn Signer>,
    /// The first one is the key in `sealing.key`.
    sealing: Vec<Arc<dyn Opener>>,
    issued: IssuedLog,
}

impl SiteKeys {
    /// Opens the keys of an initialised site with a passphrase or a token's PIN. Files that were
    /// sealed together need only one key derivation. Drop the passphrase afterwards, because it is
    /// no longer needed.
    pub fn open<'a>(dir: &Path, access: impl Into<Access<'a>>) -> Result<Self, SiteKeysError> {
        let access = &access.into();
        let site = read_site(dir)?;
        files::check_directory(dir)?;
        let (ca, others) = authorities::open(dir, &site, access)?;
        let anchor = site.anchor;
        let anchor_certificate = anchor_of(dir, anchor, ca.certificate())?;
        let node = unlock(&dir.join(NODE_KEY), KeyLabel::Node, access)?;
        let sealing = sealing::open(dir, access)?;
        let issued = IssuedLog::new(IssuedLog::path_in(dir));
        Ok(Self {
            dir: dir.to_owned(),
            anchor,
            ca,
            others,
            anchor_certificate,
            node,
            sealing,
            issued,
        })
    }

    /// Returns the keys in `dir` without opening them, including the root's key if it is there. The
    /// result shows whether a passphrase or a token is needed.
    pub fn stored(dir: &Path) -> Result<Vec<StoredKey>, SiteKeysError> {
        let mut found = Vec::new();
        for (name, label) in [
            (ROOT_KEY, KeyLabel::SiteRoot),
            (succession::NEXT_KEY, KeyLabel::SiteRoot),
            (CA_KEY, KeyLabel::IssuingCa),
            (NODE_KEY, KeyLabel::Node),
            (SEALING_KEY, KeyLabel::Sealing),
        ] {
            match read_key(&dir.join(name), label) {
                Ok(key) => found.push(key),
                Err(SiteKeysError::Missing { .. }) => {}
                Err(error) => return Err(error),
            }
        }
        found.extend(sealing::further(dir)?);
        Ok(found)
    }

    /// Reads the trust domain of the keys in `dir` without opening any.
    pub fn trust_domain_of(dir: &Path) -> Result<TrustDomain, SiteKeysError> {
        Ok(read_site(dir)?.trust_domain)
    }

    /// Reads the kind of trust anchor from `dir` without opening any key.
    pub fn anchor_in(dir: &Path) -> Result<Anchor, SiteKeysError> {
        Ok(read_site(dir)?.anchor)
    }

    #[must_use]
    pub fn trust_domain(&self) -> &TrustDomain {
        self.ca.trust_domain()
    }

    #[must_use]
    pub fn ca(&self) -> &IssuingCa {
        &self.ca
    }

    /// Returns the CAs whose certificates may still be valid, starting with the one that issues.
    pub fn cas(&self) -> impl Iterator<Item = &IssuingCa> {
        std::iter::once(&self.ca).chain(&self.others)
    }

    /// Returns the address of the site's revocation lists and CA certificates. Issued certificates
    /// contain it.
    #[must_use]
    pub fn publication(&self) -> Option<&Publication> {
        self.ca.publication()
    }

    #[must_use]
    pub fn anchor(&self) -> Anchor {
        self.anchor
    }

    /// Returns the certificate that the federation's bundle lists for this site. That is its root,
    /// or its CA if an authority's PKI signed that.
    #[must_use]
    pub fn anchor_certificate(&self) -> &Certificate {
        &self.anchor_certificate
    }

    #[must_use]
    pub fn node_key(&self) -> Arc<dyn Signer> {
        self.node.clone()
    }

    /// Returns the first sealing key. The site joins the federation with it.
    #[must_use]
    pub fn sealing_key(&self) -> Arc<dyn Opener> {
        // `open` fails without a sealing key.
        self.sealing[0].clone()
    }

    #[must_use]
    pub fn root_key_is_here(&self) -> bool {
        self.dir.join(ROOT_KEY).exists()
    }

    /// Replaces the CA's certificate by a new one for the same key. The root signs it, so its key
    /// must be in the directory. If it has expired, the next root signs. On failure, the old
    /// certificate stays.
    pub fn renew_ca<'a>(
        &mut self,
        access: impl Into<Access<'a>>,
        validity: Duration,
        now: OffsetDateTime,
    ) -> Result<(), SiteKeysError> {
        if self.anchor == Anchor::AuthorityPki {
            let remedy = "this site does not have its own root; its trust anchor is the CA, which you replace with \
                `verbund keys rotate ca prepare`";
            return Err(SiteKeysError::Missing { path: self.dir.join(ROOT_KEY), remedy });
        }

        let above = succession::root_above(&self.dir, self.ca.certificate())?;
        let (anchor, file) = match above {
            Some(above) if self.check_root(now).is_ok() => above,
            _ => succession::issuing_root(&self.dir)?,
        };
        let root = unlock(&self.dir.join(file), KeyLabel::SiteRoot, &access.into())?;
        let key = self.ca.signer().public_key();
        let published = self.publication();

        let renewed =
            issue_ca_for(&root, &anchor, key, self.trust_domain(), published, validity, now)?;
        self.put_ca(renewed)?;
        self.anchor_certificate = anchor;
        Ok(())
    }

    /// Fails if the root above the issuing CA has expired.
    pub fn check_root(&self, now: OffsetDateTime) -> Result<(), IssueError> {
        let info = self.anchor_certificate.info()?;
        if self.anchor == Anchor::OwnRoot && info.not_after < now {
            let (not_before, not_after) = (info.not_before, info.not_after);
            return Err(IssueError::CaNotValid { what: "root", not_before, not_after });
        }
        Ok(())
    }

    /// Reads the CA's certificate again, so that a running daemon uses a renewed one. Does not need
    /// a passphrase, because the keys stay the same. Returns true if the certificate changed. On
    /// failure, the old one stays in use.
    pub fn reload_ca(&mut self) -> Result<bool, SiteKeysError> {
        files::check_directory(&self.dir)?;
        let stored = authorities::stored(&self.dir)?
            .into_iter()
            .find(|authority| authority.id == self.ca.id());
        let certificate = match stored.and_then(|stored| stored.certificate) {
            Some(certificate) => certificate,
            None => read_ca(&self.dir, self.anchor)?.0,
        };
        let anchor_certificate = anchor_of(&self.dir, self.anchor, &certificate)?;
        if certificate == *self.ca.certificate() && anchor_certificate == self.anchor_certificate {
            return Ok(false);
        }
        self.ca = self.with_certificate(certificate)?;
        self.anchor_certificate = anchor_certificate;
        Ok(true)
    }

    /// Returns the request (PEM) with which an authority's PKI signs or renews this site's CA.
    pub fn ca_request(&self) -> Result<String, IssueError> {
        csr_for_ca(self.ca.signer(), self.trust_domain())
    }

    fn with_certificate(&self, certificate: Certificate) -> Result<IssuingCa, IssueError> {
        let (trust_domain, publication) =
            (self.trust_domain().clone(), self.publication().cloned());
        Ok(IssuingCa::new(trust_domain, certificate, self.ca.signer().clone())?
            .published_at(publication))
    }

    fn put_ca(&mut self, certificate: Certificate) -> Result<(), SiteKeysError> {
        let ca = self.with_certificate(certificate.clone())?;
        let stored =
            authorities::stored(&self.dir)?.into_iter().find(|authority| authority.id == ca.id());
        let path = stored.map_or_else(
            || self.dir.join(CA_CERTIFICATE),
            |stored| stored.request.with_extension("pem"),
        );
        files::replace(&path, certificate.pem().as_bytes(), files::PUBLIC)?;
        self.ca = ca;
        Ok(())
    }

    /// Installs the certificate (PEM, DER or PKCS#7, with or without the authority's own) that an
    /// authority's PKI issued for this site's CA. An earlier certificate is replaced, so this also
    /// renews it. Does not need a passphrase. Returns the issues that [`accept_ca`] finds. On
    /// failure, nothing changes.
    pub fn accept_ca_certificate(
        dir: &Path,
        answer: impl AsRef<[u8]>,
        now: OffsetDateTime,
    ) -> Result<Vec<CertificateIssue>, SiteKeysError> {
        let SiteIdentity { trust_domain, anchor, .. } = read_site(dir)?;
        let path = dir.join(CA_CERTIFICATE);
        if anchor == Anchor::OwnRoot {
            let reason =
                "this site has its own root, which signs its CA; no other certificate is accepted"
                    .to_owned();
            return Err(SiteKeysError::Content { path, reason });
        }

        let key = read_key(&dir.join(CA_KEY), KeyLabel::IssuingCa)?;
        let all = Certificate::all_from_file(answer.as_ref()).map_err(AcceptError::Form)?;
        let ours = |c: &&Certificate| {
            c.info().is_ok_and(|info| info.public_key.as_ref() == Some(key.public_key()))
        };
        // If none is for our key, check the first one, so that the error names its subject.
        let Some(certificate) = all.iter().find(ours).or(all.first()) else {
            let reason = "it contains none".to_owned();
            return Err(AcceptError::Form(CertificateError::Pem {
                wanted: "certificates",
                reason,
            })
            .into());
        };

        let issues = accept_ca(certificate, key.public_key(), &trust_domain, now)?;
        authorities::check_own_name(&authorities::stored(dir)?, certificate, &path)?;
        files::replace(&path, certificate.pem().as_bytes(), files::PUBLIC)?;
        Ok(issues)
    }
}

impl fmt::Debug for SiteKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (node, sealing) = (self.node.public_key(), self.sealing[0].public_key());
        write!(f, "SiteKeys({}, {:?}, node {node}, sealing {sealing})", self.dir.display(), self.ca)
    }
}

fn read_site(dir: &Path) -> Result<SiteIdentity, SiteKeysError> {
    let path = dir.join(SITE);
    let bytes = match files::read_public(&path, MAX_PUBLIC) {
        Err(error) if error.is_missing() => {
            return Err(SiteKeysError::Nothing { dir: dir.to_owned() });
        }
        other => other?,
    };
    let content = |reason: String| SiteKeysError::Content { path: path.clone(), reason };
    let site: SiteFile = serde_json::from_slice(&bytes).map_err(|e| content(e.to_string()))?;
    if site.version != SITE_VERSION {
        return Err(content(format!(
            "it has version {}, but this program supports only version {SITE_VERSION}",
            site.version
        )));
    }
    let trust_domain =
        site.trust_domain.parse().map_err(|e: SpiffeError| content(e.to_string()))?;
    let publication = site.published_at.map(|base| base.parse()).transpose();
    let publication = publication.map_err(|e: PublicationError| content(e.to_string()))?;
    Ok(SiteIdentity { trust_domain, anchor: site.anchor, publication })
}

fn read_certificate(path: &Path, remedy: &'static str) -> Result<Certificate, SiteKeysError> {
    let bytes = match files::read_public(path, MAX_PUBLIC) {
        Err(error) if error.is_missing() => {
            return Err(SiteKeysError::Missing { path: path.to_owned(), remedy });
        }
        other => other?,
    };
    let content = |reason: String| SiteKeysError::Content { path: path.to_owned(), reason };
    let text = String::from_utf8(bytes).map_err(|_| content("not a PEM file".to_owned()))?;
    Certificate::from_pem(&text).map_err(|e| content(e.to_string()))
}

/// Returns the CA's certificate, and the one that is its trust anchor.
fn read_ca(dir: &Path, anchor: Anchor) -> Result<(Certificate, Certificate), SiteKeysError> {
    let remedy = match anchor {
        Anchor::OwnRoot => "run `verbund keys init` again to create what is missing",
        Anchor::AuthorityPki => {
            "have your PKI sign ca.csr, then run `verbund keys init --ca-certificate FILE`"
        }
    };
    let certificate = read_certificate(&dir.join(CA_CERTIFICATE), remedy)?;
    let anchor_certificate = anchor_of(dir, anchor, &certificate)?;
    Ok((certificate, anchor_certificate))
}

/// Returns the certificate that is the trust anchor of this CA.
fn anchor_of(dir: &Path, anchor: Anchor, ca: &Certificate) -> Result<Certificate, SiteKeysError> {
    match anchor {
        Anchor::AuthorityPki => Ok(ca.clone()),
        Anchor::OwnRoot => read_root(dir, ca),
    }
}

/// Returns the certificate of the root that signed `ca`.
fn read_root(dir: &Path, ca: &Certificate) -> Result<Certificate, SiteKeysError> {
    let path = dir.join(ROOT_CERTIFICATE);
    if let Some((root, _)) = succession::root_above(dir, ca)? {
        return Ok(root);
    }
    let reason =
        "it did not sign the certificate in ca.pem; one of the two belongs to another site, or was replaced".to_owned();
    Err(SiteKeysError::Content { path, reason })
}

fn read_key(path: &Path, label: KeyLabel) -> Result<StoredKey, SiteKeysError> {
    let remedy = match label {
        KeyLabel::SiteRoot => {
            "the root's key is kept elsewhere; bring it back for this step, then move it away again"
        }
        _ => "restore it from your copy; with a new key, this would be another site",
    };
    let file = match StoredKey::read(path) {
        Err(ReadError::File(error)) if error.is_missing() => {
            return Err(SiteKeysError::Missing { path: path.to_owned(), remedy });
        }
        other => other?,
    };
    file.expect_label(label)?;
    Ok(file)
}

fn unlock(
    path: &Path,
    label: KeyLabel,
    access: &Access<'_>,
) -> Result<Arc<dyn Signer>, SiteKeysError> {
    Ok(read_key(path, label)?.unlock(access)?)
}

#[cfg(test)]
mod tests;
