//! Several issuing CAs of one site, while one replaces another. The first is in `ca.key` and
//! `ca.pem`, the others are in `ca-<key id>.key` and `.pem`. `ca.active` names the CA that issues,
//! if it is not the first. Certificates are matched to keys by their content, not by file name. So
//! a crash between two renames does not matter.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use time::OffsetDateTime;
use verbund_identity::{TrustDomain, key_id};
use verbund_model::KeyId;

use super::succession::{issuing_root, root_above};
use super::{
    ACTIVE, Anchor, CA_CERTIFICATE, CA_KEY, MAX_PUBLIC, SiteIdentity, SiteKeys, SiteKeysError,
    anchor_of, object_label, read_certificate, read_key, read_root, read_site, unlock,
};
use crate::certificate::{
    AcceptError, Certificate, CertificateError, CertificateIssue, IssuingCa, ProvenKey,
    Publication, accept_ca, csr_for_ca, issue_ca_for,
};
use crate::custody::{Access, KdfParameters, KeyFile, KeyLabel, Signer, StoredKey, UnlockError};
use crate::files::{self, FileError};

/// The maximum number of CAs: the active one, the next one and some retired ones.
const MAX_CAS: usize = 8;
/// The file with the key of a new CA, until the request for its certificate is written.
const NEW_KEY: &str = "ca-new.key";

/// A CA in the directory, with its key unopened.
#[derive(Clone, Debug)]
pub struct StoredAuthority {
    pub id: KeyId,
    pub key: StoredKey,
    /// `None` until the requested certificate is installed.
    pub certificate: Option<Certificate>,
    /// The path of the request for its certificate (PEM).
    pub request: PathBuf,
}

/// Returns all CAs in `dir`, starting with the one in `ca.key`.
pub(super) fn stored(dir: &Path) -> Result<Vec<StoredAuthority>, SiteKeysError> {
    let mut certificates = Vec::new();
    let mut keys = vec![dir.join(CA_KEY)];
    for name in names(dir)? {
        match name.rsplit_once('.') {
            Some((stem, "pem")) if is_authority(stem) => {
                certificates.push(read_certificate(&dir.join(&name), "")?)
            }
            Some((stem, "key")) if is_authority(stem) && stem != "ca" && name != NEW_KEY => {
                keys.push(dir.join(&name))
            }
            _ => {}
        }
    }

    if keys.len() > MAX_CAS {
        let reason = format!(
            "it contains the keys of {} CAs; at most {MAX_CAS} are allowed, remove the retired ones",
            keys.len()
        );
        return Err(SiteKeysError::Content { path: dir.to_owned(), reason });
    }

    let read = |path: PathBuf| {
        let key = read_key(&path, KeyLabel::IssuingCa)?;
        let of_key = |c: &&Certificate| {
            c.info().is_ok_and(|info| info.public_key.as_ref() == Some(key.public_key()))
        };
        let certificate = certificates.iter().find(of_key).cloned();
        Ok(StoredAuthority {
            id: key_id(key.public_key()),
            certificate,
            request: path.with_extension("csr"),
            key,
        })
    };
    keys.into_iter().map(read).collect()
}

pub(super) fn names(dir: &Path) -> Result<Vec<String>, SiteKeysError> {
    let io = |source: io::Error| {
        SiteKeysError::File(FileError::Io { verb: "read", path: dir.to_owned(), source })
    };
    let mut names = Vec::new();
    for entry in fs::read_dir(dir).map_err(io)? {
        names.extend(entry.map_err(io)?.file_name().into_string().ok());
    }
    names.sort();
    Ok(names)
}

fn is_authority(stem: &str) -> bool {
    stem == "ca" || stem.strip_prefix("ca-").is_some_and(|id| !id.is_empty())
}

/// Returns the CA that `ca.active` names, or `None` if the first CA issues certificates.
pub(super) fn active(dir: &Path) -> Result<Option<KeyId>, SiteKeysError> {
    let path = dir.join(ACTIVE);
    let bytes = match files::read_public(&path, MAX_PUBLIC) {
        Err(error) if error.is_missing() => return Ok(None),
        other => other?,
    };
    let content = |reason: String| SiteKeysError::Content { path: path.clone(), reason };
    let text = String::from_utf8(bytes).map_err(|_| content("not a text file".to_owned()))?;
    text.trim()
        .parse()
        .map(|hash| Some(KeyId(hash)))
        .map_err(|e: verbund_model::id::HashError| content(e.to_string()))
}

/// Opens every CA that is usable. Returns the one that issues certificates, and the others.
pub(super) fn open(
    dir: &Path,
    site: &SiteIdentity,
    access: &Access<'_>,
) -> Result<(IssuingCa, Vec<IssuingCa>), SiteKeysError> {
    let all = stored(dir)?;
    let wanted = active(dir)?.or(all.first().map(|first| first.id));

    let (mut issues, mut others) = (None, Vec::new());
    for authority in all {
        if Some(authority.id) != wanted && !is_usable(dir, site, &authority)? {
            continue;
        }
        let signer = authority.key.unlock(access)?;
        let ca = ready(dir, site, authority, signer)?;
        if Some(ca.id()) == wanted {
            issues = Some(ca);
        } else {
            others.push(ca);
        }
    }

    let issues = issues.ok_or_else(|| SiteKeysError::Content {
        path: dir.join(ACTIVE),
        reason: "the key of this CA is missing; restore it, or name another CA".to_owned(),
    })?;
    Ok((issues, others))
}

/// Returns true if a CA has a certificate below a known root. A node that was off learns of a new
/// root only after its start.
fn is_usable(
    dir: &Path,
    site: &SiteIdentity,
    authority: &StoredAuthority,
) -> Result<bool, SiteKeysError> {
    let Some(certificate) = &authority.certificate else { return Ok(false) };
    Ok(site.anchor != Anchor::OwnRoot || root_above(dir, certificate)?.is_some())
}

fn ready(
    dir: &Path,
    site: &SiteIdentity,
    authority: StoredAuthority,
    signer: Arc<dyn Signer>,
) -> Result<IssuingCa, SiteKeysError> {
    let certificate = match authority.certificate {
        Some(certificate) => certificate,
        // This usually fails, with an error that explains how to get the certificate.
        None => super::read_ca(dir, site.anchor)?.0,
    };
    if site.anchor == Anchor::OwnRoot {
        read_root(dir, &certificate)?;
    }
    Ok(IssuingCa::new(site.trust_domain.clone(), certificate, signer)?
        .published_at(site.publication.clone()))
}

impl SiteKeys {
    /// Returns the CAs in `dir` without opening their keys.
    pub fn authorities(dir: &Path) -> Result<Vec<StoredAuthority>, SiteKeysError> {
        stored(dir)
    }

    /// Creates the key of another CA in `dir`, in a file or token according to `access`, and a
    /// request for its certificate. The root signs the request at once if its key is there.
    pub fn new_authority(
        dir: &Path,
        access: &Access<'_>,
        kdf: KdfParameters,
        validity: Duration,
        now: OffsetDateTime,
    ) -> Result<StoredAuthority, SiteKeysError> {
        let site = read_site(dir)?;
        files::check_directory(dir)?;

        let new = dir.join(NEW_KEY);
        // An interrupted run may have left a key. No other file refers to it yet, so use it.
        let key = if new.exists() {
            read_key(&new, KeyLabel::IssuingCa)?
        } else {
            make_key(&new, KeyLabel::IssuingCa, &site.trust_domain, access, kdf)?
        };
        let signer = key.unlock(access)?;

        let id = key_id(key.public_key());
        let path = dir.join(format!("ca-{}.key", short(&id)));
        let request = csr_for_ca(&signer, &site.trust_domain)?;
        files::replace(&path.with_extension("csr"), request.as_bytes(), files::PUBLIC)?;
        if site.anchor == Anchor::OwnRoot && dir.join(issuing_root(dir)?.1).exists() {
            let certificate = Self::sign_authority(dir, request.as_bytes(), access, validity, now)?;
            files::replace(
                &path.with_extension("pem"),
                certificate.pem().as_bytes(),
                files::PUBLIC,
            )?;
        }

        rename(&new, &path)?;
        let found = stored(dir)?.into_iter().find(|authority| authority.id == id);
        found.ok_or(SiteKeysError::Missing {
            path,
            remedy: "it existed a moment ago; check whether another process changes this directory",
        })
    }

    /// Issues the CA certificate for `request` (PEM or DER) with the root in `dir`, which may be
    /// the place where the root is kept offline. If there is a next root, that one signs. Only the
    /// key in the request is used.
    pub fn sign_authority(
        dir: &Path,
        request: &[u8],
        access: &Access<'_>,
        validity: Duration,
        now: OffsetDateTime,
    ) -> Result<Certificate, SiteKeysError> {
        let SiteIdentity { trust_domain, publication, .. } = read_site(dir)?;
        let key = ProvenKey::from_ca_csr(request)?;
        let (root, root_key) = issuing_root(dir)?;
        let root_key = unlock(&dir.join(root_key), KeyLabel::SiteRoot, access)?;
        let (key, published) = (key.public_key(), publication.as_ref());
        Ok(issue_ca_for(&root_key, &root, key, &trust_domain, published, validity, now)?)
    }

    /// Installs the certificate (PEM, DER or PKCS#7) that the root or an authority's PKI issued for
    /// a CA in `dir`. Returns the CA's id and the issues that [`accept_ca`] finds. On failure,
    /// nothing changes.
    pub fn accept_authority(
        dir: &Path,
        answer: impl AsRef<[u8]>,
        now: OffsetDateTime,
    ) -> Result<(KeyId, Vec<CertificateIssue>), SiteKeysError> {
        let SiteIdentity { trust_domain, anchor, .. } = read_site(dir)?;
        let all = Certificate::all_from_file(answer.as_ref()).map_err(AcceptError::Form)?;
        let stored = stored(dir)?;

        for authority in &stored {
            let ours = |c: &&Certificate| {
                c.info()
                    .is_ok_and(|info| info.public_key.as_ref() == Some(authority.key.public_key()))
            };
            let Some(certificate) = all.iter().find(ours) else { continue };
            let path = authority.request.with_extension("pem");
            if anchor == Anchor::OwnRoot && root_above(dir, certificate)?.is_none() {
                let reason = "the root of this site did not sign the certificate".to_owned();
                return Err(SiteKeysError::Content { path, reason });
            }

            let issues = accept_ca(certificate, authority.key.public_key(), &trust_domain, now)?;
            check_own_name(&stored, certificate, &path)?;
            files::replace(&path, certificate.pem().as_bytes(), files::PUBLIC)?;
            return Ok((authority.id, issues));
        }

        let found = all.first().and_then(|c| c.info().ok()).map(|info| info.subject);
        let other = |subject| AcceptError::OtherKey { subject };
        let none = || {
            AcceptError::Form(CertificateError::Pem {
                wanted: "certificates",
                reason: "it contains none".to_owned(),
            })
        };
        Err(found.map_or_else(none, other).into())
    }

    /// Opens the CAs that were added to the directory since it was last read, and returns how many
    /// there are. On failure, the open ones stay open.
    pub fn load_authorities(&mut self, access: &Access<'_>) -> Result<usize, SiteKeysError> {
        let site = self.identity();
        let mut new = Vec::new();
        for authority in stored(&self.dir)? {
            let known = self.cas().any(|ca| ca.id() == authority.id);
            if !known && authority.certificate.is_some() {
                let signer = authority.key.unlock(access)?;
                new.push(ready(&self.dir, &site, authority, signer)?);
            }
        }
        let count = new.len();
        self.others.extend(new);
        Ok(count)
    }

    /// Makes another open CA issue certificates from now on, also after a restart. Returns true if
    /// it did not do so before. Fails without any change if the CA is not open.
    pub fn activate(&mut self, id: &KeyId) -> Result<bool, SiteKeysError> {
        if self.ca.id() == *id {
            return Ok(false);
        }
        let place = self.others.iter().position(|ca| ca.id() == *id).ok_or_else(|| SiteKeysError::Missing {
            path: self.dir.join(format!("ca-{}.key", short(id))),
            remedy: "the federation uses another CA of this site, whose key is not here; bring that key",
        })?;
        let anchor = anchor_of(&self.dir, self.anchor, self.others[place].certificate())?;
        files::replace(&self.dir.join(ACTIVE), format!("{id}\n").as_bytes(), files::PUBLIC)?;
        std::mem::swap(&mut self.ca, &mut self.others[place]);
        self.anchor_certificate = anchor;
        Ok(true)
    }

    /// Removes the keys, certificates and revocation lists of retired CAs from the directory.
    /// Returns how many CAs were removed. The active CA always stays. If a key is in a token, the
    /// operator has to delete it there.
    pub fn retire(&mut self, ids: &BTreeSet<KeyId>) -> Result<usize, SiteKeysError> {
        let active = self.ca.id();
        let mut count = 0;

        for authority in
            stored(&self.dir)?.into_iter().filter(|one| one.id != active && ids.contains(&one.id))
        {
            let key = authority.key.path().to_owned();
            if key == self.dir.join(CA_KEY) {
                // `ca.key` must always exist, so the active CA moves there.
                let moves = stored(&self.dir)?.into_iter().find(|one| one.id == active);
                let moves = moves.ok_or(SiteKeysError::Missing {
                    path: self.dir.join(ACTIVE),
                    remedy: "restore it",
                })?;
                rename(moves.key.path(), &key)?;
                rename(&moves.request.with_extension("pem"), &self.dir.join(CA_CERTIFICATE))?;
                remove(&moves.request)?;
            } else {
                for extension in ["pem", "csr", "key"] {
                    remove(&key.with_extension(extension))?;
                }
            }
            remove(&self.list_path(&authority.id))?;
            count += 1;
        }

        self.others.retain(|ca| !ids.contains(&ca.id()));
        Ok(count)
    }

    fn identity(&self) -> SiteIdentity {
        let publication: Option<Publication> = self.publication().cloned();
        SiteIdentity { trust_domain: self.trust_domain().clone(), anchor: self.anchor, publication }
    }
}

/// Fails if another CA of the site has the same name as `certificate`, which is to be stored at
/// `path`.
pub(super) fn check_own_name(
    stored: &[StoredAuthority],
    certificate: &Certificate,
    path: &Path,
) -> Result<(), SiteKeysError> {
    let content = |reason: String| SiteKeysError::Content { path: path.to_owned(), reason };
    let new = certificate.info().map_err(|error| content(error.to_string()))?;
    let others = stored.iter().filter(|other| Some(other.id) != new.key_id);
    let others = others.filter_map(|other| other.certificate.as_ref()?.info().ok());
    if others.into_iter().any(|other| other.subject == new.subject) {
        return Err(content(format!(
            "another CA of this site has the same name ({}), and revocation lists are found by that name; request a \
             certificate with a unique name, preferably the one of the request",
            new.subject
        )));
    }
    Ok(())
}

/// Returns the beginning of a key's id, for file names.
pub(super) fn short(id: &KeyId) -> String {
    id.to_string().chars().take(16).collect()
}

/// Creates another key for a purpose that already has one.
pub(super) fn make_key(
    path: &Path,
    label: KeyLabel,
    trust_domain: &TrustDomain,
    access: &Access<'_>,
    kdf: KdfParameters,
) -> Result<StoredKey, SiteKeysError> {
    if let Some(place) = access.place() {
        let number: u32 = rand::random();
        let object = format!("{}-{number:08x}", object_label(trust_domain, label));
        return Ok(StoredKey::create_in_token(path, label, place, &object, access)?);
    }
    let passphrase =
        access.passphrase().ok_or_else(|| UnlockError::NoPassphrase { path: path.to_owned() })?;
    Ok(StoredKey::Sealed(KeyFile::create(path, label, passphrase, kdf)?))
}

pub(super) fn rename(from: &Path, to: &Path) -> Result<(), SiteKeysError> {
    let io =
        |source| SiteKeysError::File(FileError::Io { verb: "move", path: from.to_owned(), source });
    fs::rename(from, to).map_err(io)?;
    Ok(files::sync_directory(to)?)
}

pub(super) fn remove(path: &Path) -> Result<(), SiteKeysError> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            Err(FileError::Io { verb: "remove", path: path.to_owned(), source: error }.into())
        }
        _ => Ok(()),
    }
}
