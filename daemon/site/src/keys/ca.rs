//! Replaces a site's issuing CA, and renews the CA's certificate. The site's Plattformbetreiber
//! signs each step of a rotation, and the log records it. The site's daemon follows the log. The
//! CA's key is created at the site and never leaves it.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use serde::Serialize;
use time::OffsetDateTime;
use verbund_client::Change;
use verbund_client::failure::Failure;
use verbund_config::files;
use verbund_identity::{authority_binding, key_id};
use verbund_join::RENEW;
use verbund_join::enrolment::Enrolment;
use verbund_keys::{
    Anchor, Certificate, CertificateIssue, IssuingCa, Signer as _, SiteKeys, StoredAuthority,
    TokenUri,
};
use verbund_model::resource::{AuthorityPhase, AuthorityStep, Der, NewRoot, Site, Voucher};
use verbund_model::{Command, FederationId, KeyId};
use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::key_cost::passphrase_cost;
use verbund_texts::t;

use super::root::{NextAnchor, hand_over};
use crate::local_site::LocalSite;
use crate::passphrases::Passphrases;
use crate::service;
use crate::unlocking::Unlocking;

/// How long the running daemon may take to renew its certificate.
const RENEWAL_TIMEOUT: Duration = Duration::from_secs(20);
/// Validity of a new CA's certificate.
const VALIDITY: Duration = Duration::from_secs(365 * 24 * 60 * 60);
/// Maximum size of a request or certificate in bytes.
const MAX_FILE: u64 = 128 * 1024;

/// Asks the running daemon to renew its own certificate, and waits for it. Returns false if there
/// is none in time.
pub fn renew_node(keys: &Path) -> Result<bool, Failure> {
    // Fails if this is not a site's directory.
    SiteKeys::authorities(keys)?;
    let request = keys.join(RENEW);
    files::replace(&request, b"")?;
    let begun = Instant::now();
    while request.exists() {
        if begun.elapsed() > RENEWAL_TIMEOUT {
            return Ok(false);
        }
        std::thread::sleep(Duration::from_millis(200));
    }
    Ok(true)
}

/// Signs the certificate request of an issuing CA with the site's root key, and writes the
/// certificate to `out`.
pub fn sign(
    local: &LocalSite,
    request: &Path,
    valid: Duration,
    out: &Path,
    passphrases: &Passphrases,
    tell: &mut dyn FnMut(&str),
) -> Result<Certificate, Failure> {
    let keys = local.keys();
    let request = read(request)?;
    let unlocking =
        Unlocking::of_root(passphrases.of_site(local.config.as_ref(), tell), &keys, None)?;

    let now = OffsetDateTime::now_utc();
    let certificate =
        SiteKeys::sign_authority(&keys, &request, &unlocking.as_stored(), valid, now)?;

    files::create(out, certificate.pem().as_bytes()).map_err(|error| {
        Failure::new(t!(
            "file-unwritable",
            path = out.display().to_string(),
            reason = verbund_errors::chain(&error)
        ))
    })?;
    Ok(certificate)
}

fn read(path: &Path) -> Result<Vec<u8>, Failure> {
    files::read_bytes(path, MAX_FILE).map_err(|error| {
        Failure::new(t!(
            "file-unreadable",
            path = path.display().to_string(),
            reason = verbund_errors::chain(&error)
        ))
    })
}

/// Accepts the certificate of a CA that the root signed elsewhere. Returns warnings about it.
fn accept(keys: &Path, answer: &Path) -> Result<Vec<CertificateIssue>, Failure> {
    Ok(SiteKeys::accept_authority(keys, read(answer)?, OffsetDateTime::now_utc())?.1)
}

/// A request for a CA's certificate, which must be taken to the root.
pub struct CaRequest {
    pub file: PathBuf,
    /// The id of the CA's key.
    pub key: KeyId,
}

/// Options for renewing a CA's certificate, and for a new CA.
#[derive(Default)]
pub struct CaOptions {
    /// The root's answer to an earlier request.
    pub certificate: Option<PathBuf>,
    /// Where to write a request, if not beside the keys.
    pub request: Option<PathBuf>,
    /// The token that is to hold a new CA's key.
    pub custody: Option<TokenUri>,
}

/// The result of renewing a CA.
pub enum Renewal {
    /// There is a new certificate. The daemon should renew its own next.
    Done,
    /// The root is elsewhere, and has to sign this request.
    AskRoot(CaRequest),
    /// The authority's PKI has to sign this request.
    AskPki(CaRequest),
    /// The new CA issues here. Other sites trust it once coordinators have signed a directive.
    Anchor(NextAnchor),
}

/// Has the root sign another certificate for the same CA. Others trust the CA by its key, so
/// neither an approval nor a connection is needed. This also helps if all certificates have
/// expired.
///
/// Below an authority's PKI, the federation knows the site by the CA's certificate itself. There,
/// this fails until that has expired, and then replaces the CA.
pub fn renew(
    local: &LocalSite,
    options: &CaOptions,
    passphrases: &Passphrases,
    tell: &mut dyn FnMut(&str),
) -> Result<Renewal, Failure> {
    let directory = local.keys();
    if SiteKeys::anchor_in(&directory)? == Anchor::AuthorityPki {
        return replace_expired(local, options, passphrases, tell);
    }

    if let Some(answer) = &options.certificate {
        warn(&accept(&directory, answer)?, tell);
        return Ok(Renewal::Done);
    }

    let unlocking =
        Unlocking::to_open(passphrases.of_site(local.config.as_ref(), tell), &directory)?;
    let mut keys = SiteKeys::open(&directory, unlocking.access())?;
    if keys.root_key_is_here() {
        keys.renew_ca(unlocking.access(), VALIDITY, OffsetDateTime::now_utc())?;
        service::hand_over(&local.data_dir)?;
        return Ok(Renewal::Done);
    }

    let file = options.request.clone().unwrap_or_else(|| directory.join("ca-renewal.csr"));
    files::replace(&file, keys.ca_request()?.as_bytes())?;
    Ok(Renewal::AskRoot(CaRequest { file, key: keys.ca().id() }))
}

/// Replaces an expired CA below an authority's PKI, without a connection. The expired CA signs for
/// its successor, which may have the same key.
fn replace_expired(
    local: &LocalSite,
    options: &CaOptions,
    passphrases: &Passphrases,
    tell: &mut dyn FnMut(&str),
) -> Result<Renewal, Failure> {
    let (directory, now) = (local.keys(), OffsetDateTime::now_utc());
    let source = passphrases.of_site(local.config.as_ref(), tell);
    let unlocking = Unlocking::to_add(source, &directory, options.custody.clone())?;
    let access = unlocking.access();
    let mut keys = SiteKeys::open(&directory, unlocking.access())?;

    // An earlier run, or `keys init`, may have installed the answer.
    let answer = options.certificate.as_deref().map(read).transpose()?;
    let offered = answer.as_ref().and_then(|answer| Certificate::all_from_file(answer).ok());
    let is_installed = offered.is_some_and(|all| all.contains(keys.ca().certificate()));
    if !keys.ca().has_expired(now) && !is_installed {
        return Err(Failure::new(t!("keys-renew-anchor")).remedy(t!("keys-renew-anchor-remedy")));
    }
    let (Enrolment { federation, site, .. }, _) = Enrolment::read(&local.data_dir)?;

    // Continue a replacement that began before the expiry.
    let mut next = keys.cas().find(|ca| !ca.has_expired(now)).map(IssuingCa::id);
    if let Some(answer) = answer {
        let (id, issues) = SiteKeys::accept_authority(&directory, answer, now)?;
        warn(&issues, tell);
        next = Some(id);
    }
    let is_next = |one: &StoredAuthority| next.map_or(one.certificate.is_none(), |id| one.id == id);
    let new = match SiteKeys::authorities(&directory)?.into_iter().find(is_next) {
        Some(new) => new,
        None => SiteKeys::new_authority(&directory, &access, passphrase_cost(), VALIDITY, now)?,
    };
    let Some(certificate) = &new.certificate else {
        return Ok(Renewal::AskPki(request(&new, options.request.as_deref())?));
    };

    let certificate = Der(certificate.der().to_vec());
    let binding = authority_binding(&federation, &site, &certificate);
    // In a second run, the new CA is the active one already.
    let rank = |ca: &&IssuingCa| {
        (ca.id() == keys.ca().id(), ca.certificate().info().ok().map(|info| info.not_after))
    };
    let expired = keys.cas().filter(|ca| ca.has_expired(now)).max_by_key(rank).unwrap_or(keys.ca());
    let voucher = Voucher::Authority {
        endorsement: Der(expired.signer().sign(&binding)?),
        proof: Der(new.key.unlock(&access)?.sign(&binding)?),
    };
    let anchor = hand_over(&fresh_file(&new)?, &NewRoot { site, certificate, voucher }, true)?;

    keys.load_authorities(&access)?;
    keys.activate(&new.id)?;
    service::hand_over(&local.data_dir)?;
    Ok(Renewal::Anchor(anchor))
}

/// Returns the path of a new CA's file for the coordinators. Removes that of an earlier run, because
/// new signatures are just as good.
fn fresh_file(new: &StoredAuthority) -> Result<PathBuf, Failure> {
    let out = new.request.with_extension("json");
    if out.exists() {
        std::fs::remove_file(&out)?;
    }
    Ok(out)
}

fn warn(issues: &[CertificateIssue], tell: &mut dyn FnMut(&str)) {
    issues.iter().for_each(|issue| tell(&format!("{}: {issue}", t!("warning-prefix"))));
}

/// The state of a CA in its rotation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Phase {
    /// It issues certificates.
    Issuing,
    /// Others know it, and it will issue next.
    Prepared,
    /// It issued certificates before.
    Previous,
    /// The certificates that it issued have to be replaced.
    Tainted,
    /// Its key is here, but the federation does not know it yet.
    Unannounced,
}

/// One of a site's issuing CAs.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Ca {
    /// The id of its key.
    pub key: KeyId,
    /// Whether its key is on this node.
    pub key_is_here: bool,
    pub phase: Phase,
    /// The number of valid certificates that it has issued on this node.
    pub valid_certificates: usize,
}

/// The result of preparing another CA.
pub enum NextCa {
    /// The root is elsewhere. It has to sign this request, and the answer has to come back.
    Request(CaRequest),
    /// Below an authority's PKI, the CA is the site's trust anchor. Coordinators have to agree to
    /// it, which also announces it.
    Anchor(NextAnchor),
    /// The site announces the CA with this key.
    Announcement(KeyId, AuthorityStep),
}

/// The rotation of a site's issuing CA, at the site.
pub struct Rotation {
    /// The site on this machine.
    pub local: LocalSite,
    /// The same site in the federation's state.
    pub site: Site,
}

impl Rotation {
    /// Returns the number of valid certificates that a CA has issued on this node.
    pub fn issued_by(&self, ca: &KeyId) -> Result<usize, Failure> {
        let issued = SiteKeys::issued(&self.local.keys(), OffsetDateTime::now_utc())?;
        Ok(issued.iter().filter(|issued| issued.ca == *ca).count())
    }

    /// Returns all CAs of the site, the issuing one first.
    pub fn all(&self) -> Result<Vec<Ca>, Failure> {
        let stored = SiteKeys::authorities(&self.local.keys())?;
        let mut all = vec![(key_id(&self.site.issuing_key), Phase::Issuing)];
        all.extend(self.site.authorities.iter().map(|other| {
            let phase = match other.phase {
                AuthorityPhase::Prepared => Phase::Prepared,
                AuthorityPhase::Previous => Phase::Previous,
                AuthorityPhase::Tainted => Phase::Tainted,
            };
            (key_id(&other.key), phase)
        }));
        all.extend(
            stored
                .iter()
                .filter(|one| !self.knows(&one.id))
                .map(|one| (one.id, Phase::Unannounced)),
        );

        let ca = |(key, phase)| {
            let key_is_here = stored.iter().any(|one| one.id == key);
            Ok(Ca { key, key_is_here, phase, valid_certificates: self.issued_by(&key)? })
        };
        all.into_iter().map(ca).collect()
    }

    /// Returns true if the federation knows a CA, or has known it.
    fn knows(&self, ca: &KeyId) -> bool {
        key_id(&self.site.issuing_key) == *ca
            || self.site.retired.contains(ca)
            || self.site.authorities.iter().any(|other| key_id(&other.key) == *ca)
    }

    /// Returns the CA that a step concerns: the one that is named, or the only one in that phase.
    pub fn chosen(
        &self,
        named: Option<&HashPrefix>,
        phase: AuthorityPhase,
    ) -> Result<KeyId, Failure> {
        if let Some(wanted) = named {
            let all = self.site.authorities.iter().map(|other| key_id(&other.key));
            let mut found = all.filter(|id| wanted.fits(&id.to_string()));
            return match (found.next(), found.next()) {
                (Some(only), None) => Ok(only),
                _ => Err(Failure::new(t!("keys-rotate-no-ca", key = wanted.to_string()))
                    .remedy(t!("keys-rotate-remedy"))),
            };
        }

        let mut fitting = self.site.authorities.iter().filter(|other| other.phase == phase);
        match (fitting.next(), fitting.next()) {
            (Some(only), None) => Ok(key_id(&only.key)),
            (None, _) => Err(Failure::new(t!("keys-rotate-none")).remedy(t!("keys-rotate-remedy"))),
            _ => Err(Failure::usage(t!("keys-rotate-several")).remedy(t!("keys-rotate-remedy"))),
        }
    }

    /// Returns the change for a step of the rotation.
    #[must_use]
    pub fn change(&self, step: AuthorityStep) -> Change {
        let about = t!("about-rotate-ca", site = self.site.name.to_string());
        let command = Command::RotateAuthority { site: self.site.name.clone(), step };
        Change { about, command, precondition: None }
    }

    /// Creates the next CA, or continues with one that was created before.
    pub fn prepare(
        &self,
        federation: &FederationId,
        options: &CaOptions,
        passphrases: &Passphrases,
        tell: &mut dyn FnMut(&str),
    ) -> Result<NextCa, Failure> {
        let directory = self.local.keys();
        // The daemon does this too, but may not have done it yet.
        SiteKeys::learn_root(&directory, &self.site)?;
        if let Some(answer) = &options.certificate {
            warn(&accept(&directory, answer)?, tell);
        }

        // The caller's own key has another passphrase than the site's.
        let source = passphrases.of_site_beside_own(self.local.config.as_ref(), tell);
        let unlocking = Unlocking::to_add(source, &directory, options.custody.clone())?;
        let access = unlocking.access();
        let unannounced =
            SiteKeys::authorities(&directory)?.into_iter().find(|one| !self.knows(&one.id));
        let new = match unannounced {
            Some(new) => new,
            None => {
                let now = OffsetDateTime::now_utc();
                SiteKeys::new_authority(&directory, &access, passphrase_cost(), VALIDITY, now)?
            }
        };

        let Some(certificate) = &new.certificate else {
            return Ok(NextCa::Request(request(&new, options.request.as_deref())?));
        };
        let certificate = Der(certificate.der().to_vec());
        let binding = authority_binding(federation, &self.site.name, &certificate);
        let proof = Der(new.key.unlock(&access)?.sign(&binding)?);

        let keys = SiteKeys::open(&directory, unlocking.access())?;
        if keys.anchor() != Anchor::AuthorityPki {
            // The daemon opens it as soon as the log names it.
            service::hand_over(&self.local.data_dir)?;
            return Ok(NextCa::Announcement(new.id, AuthorityStep::Prepare { certificate, proof }));
        }

        let voucher =
            Voucher::Authority { endorsement: Der(keys.ca().signer().sign(&binding)?), proof };
        let anchor = NewRoot { site: self.site.name.clone(), certificate, voucher };
        Ok(NextCa::Anchor(hand_over(&fresh_file(&new)?, &anchor, false)?))
    }
}

/// Returns the request for a new CA's certificate, in the place that the caller wants.
fn request(new: &StoredAuthority, wanted: Option<&Path>) -> Result<CaRequest, Failure> {
    if let Some(path) = wanted {
        let request = std::fs::read(&new.request)?;
        if !std::fs::read(path).is_ok_and(|there| there == request) {
            files::create(path, &request)?;
        }
    }
    Ok(CaRequest { file: wanted.unwrap_or(&new.request).to_owned(), key: new.id })
}
