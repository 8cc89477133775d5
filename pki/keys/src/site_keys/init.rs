//! Creates a site's keys, step by step. Steps that were done before are skipped, so a second run
//! completes an interrupted one and otherwise changes nothing.

use std::fmt;
use std::path::Path;
use std::time::Duration;

use time::OffsetDateTime;
use verbund_identity::TrustDomain;

use super::{
    Anchor, CA_CERTIFICATE, CA_KEY, CA_REQUEST, NODE_KEY, ROOT_CERTIFICATE, ROOT_KEY, SEALING_KEY,
    SITE, SITE_VERSION, SiteFile, SiteKeys, SiteKeysError, read_certificate, read_key, read_site,
    unlock,
};
use crate::certificate::{Certificate, Publication, csr_for_ca, issue_ca_for, make_root};
use crate::custody::{Access, KdfParameters, KeyFile, KeyLabel, StoredKey, UnlockError};
use crate::files;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InitOptions {
    pub anchor: Anchor,
    /// The maximum is six years.
    pub root_validity: Duration,
    /// The maximum is five years.
    pub ca_validity: Duration,
    /// The address of the site's revocation lists and CA certificates, for all certificates that
    /// are issued from then on. `None` keeps the address of an earlier run.
    pub publication: Option<Publication>,
    pub kdf: KdfParameters,
}

impl Default for InitOptions {
    /// Returns the options for a site with its own root, valid for five years, and a CA, valid for
    /// one year. TR-03116-TS allows six and five years.
    fn default() -> Self {
        const DAY: u64 = 24 * 60 * 60;
        Self {
            anchor: Anchor::OwnRoot,
            root_validity: Duration::from_secs(5 * 365 * DAY),
            ca_validity: Duration::from_secs(365 * DAY),
            publication: None,
            kdf: KdfParameters::default(),
        }
    }
}

/// A file that `init` creates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Piece {
    RootKey,
    RootCertificate,
    CaKey,
    CaRequest,
    CaCertificate,
    NodeKey,
    SealingKey,
}

impl Piece {
    #[must_use]
    pub const fn file_name(self) -> &'static str {
        match self {
            Self::RootKey => ROOT_KEY,
            Self::RootCertificate => ROOT_CERTIFICATE,
            Self::CaKey => CA_KEY,
            Self::CaRequest => CA_REQUEST,
            Self::CaCertificate => CA_CERTIFICATE,
            Self::NodeKey => NODE_KEY,
            Self::SealingKey => SEALING_KEY,
        }
    }
}

impl fmt::Display for Piece {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.file_name())
    }
}

/// The result of `init` for one file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    Made,
    /// Existed before and was left unchanged.
    Present,
    /// Not in the directory and not needed now, because the root's key is offline.
    Away,
    /// The authority's PKI must provide it before the site can serve.
    Awaited,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InitReport {
    pub trust_domain: TrustDomain,
    /// In the order of the steps.
    pub pieces: Vec<(Piece, State)>,
}

impl InitReport {
    /// Returns `None` if this site has no such file.
    #[must_use]
    pub fn state(&self, piece: Piece) -> Option<State> {
        self.pieces.iter().find(|(p, _)| *p == piece).map(|(_, state)| *state)
    }

    #[must_use]
    pub fn changed_nothing(&self) -> bool {
        self.pieces.iter().all(|(_, state)| *state != State::Made)
    }
}

struct Init<'a> {
    dir: &'a Path,
    trust_domain: &'a TrustDomain,
    access: &'a Access<'a>,
    options: &'a InitOptions,
    publication: Option<Publication>,
    now: OffsetDateTime,
    pieces: Vec<(Piece, State)>,
}

impl SiteKeys {
    /// Creates a site's keys and certificates in `dir`, which gets mode 0700. If `access` names a
    /// token, the keys are created there. Existing files are kept and reported. After a failure,
    /// the next run continues with the files that exist.
    pub fn init<'a>(
        dir: &Path,
        trust_domain: &TrustDomain,
        access: impl Into<Access<'a>>,
        options: &InitOptions,
        now: OffsetDateTime,
    ) -> Result<InitReport, SiteKeysError> {
        let access = &access.into();
        files::ensure_directory(dir)?;
        let publication = claim(dir, trust_domain, options)?;
        let mut init =
            Init { dir, trust_domain, access, options, publication, now, pieces: Vec::new() };

        let root = match options.anchor {
            Anchor::OwnRoot => Some(init.root()?),
            Anchor::AuthorityPki => None,
        };
        init.key(Piece::CaKey, KeyLabel::IssuingCa)?;
        match root {
            Some(root) => init.ca_certificate(&root)?,
            None => init.ca_request()?,
        }

        init.key(Piece::NodeKey, KeyLabel::Node)?;
        init.key(Piece::SealingKey, KeyLabel::Sealing)?;
        Ok(InitReport { trust_domain: trust_domain.clone(), pieces: init.pieces })
    }
}

/// Writes the site's identity to `dir`, or checks the existing one. Returns the address at which
/// the site publishes.
fn claim(
    dir: &Path,
    trust_domain: &TrustDomain,
    options: &InitOptions,
) -> Result<Option<Publication>, SiteKeysError> {
    let anchor = options.anchor;
    let describe = |trust_domain: &TrustDomain, anchor| match anchor {
        Anchor::OwnRoot => format!("{trust_domain} with its own root"),
        Anchor::AuthorityPki => format!("{trust_domain} below an authority's PKI"),
    };
    let bytes = |publication: &Option<Publication>| {
        let published_at = publication.as_ref().map(ToString::to_string);
        let site = SiteFile {
            version: SITE_VERSION,
            trust_domain: trust_domain.to_string(),
            anchor,
            published_at,
        };
        // Serialising strings and numbers cannot fail.
        serde_json::to_vec_pretty(&site).unwrap_or_default()
    };

    let path = dir.join(SITE);
    match read_site(dir) {
        Err(SiteKeysError::Nothing { .. }) => {
            files::create(&path, &bytes(&options.publication), files::PUBLIC)?;
            Ok(options.publication.clone())
        }
        Ok(found) if found.trust_domain == *trust_domain && found.anchor == anchor => {
            if options.publication.is_none() || options.publication == found.publication {
                return Ok(found.publication);
            }
            files::replace(&path, &bytes(&options.publication), files::PUBLIC)?;
            Ok(options.publication.clone())
        }
        Ok(found) => Err(SiteKeysError::OtherSite {
            dir: dir.to_owned(),
            found: describe(&found.trust_domain, found.anchor),
            wanted: describe(trust_domain, anchor),
        }),
        Err(error) => Err(error),
    }
}

/// Returns the label of a site's key in a token.
#[must_use]
pub fn object_label(trust_domain: &TrustDomain, label: KeyLabel) -> String {
    format!("{trust_domain}:{label}")
}

impl Init<'_> {
    fn done(&mut self, piece: Piece, state: State) {
        self.pieces.push((piece, state));
    }

    fn has(&self, piece: Piece) -> bool {
        self.dir.join(piece.file_name()).exists()
    }

    fn key(&mut self, piece: Piece, label: KeyLabel) -> Result<(), SiteKeysError> {
        let path = self.dir.join(piece.file_name());
        if self.has(piece) {
            let key = read_key(&path, label)?;
            if let (Some(place), None) = (self.access.place(), key.token()) {
                // If only some of a site's keys were in a token, the site would look safer than it
                // is.
                return Err(UnlockError::NotInToken { path, token: place.token.clone() }.into());
            }
            self.done(piece, State::Present);
        } else {
            self.check_not_lost(piece)?;
            match self.access.place() {
                Some(place) => {
                    let object = object_label(self.trust_domain, label);
                    StoredKey::create_in_token(&path, label, place, &object, self.access)?;
                }
                None => self.seal(&path, label)?,
            }
            self.done(piece, State::Made);
        }

        Ok(())
    }

    fn seal(&self, path: &Path, label: KeyLabel) -> Result<(), SiteKeysError> {
        self.check_passphrase()?;
        let passphrase = self.access.passphrase();
        let passphrase =
            passphrase.ok_or_else(|| UnlockError::NoPassphrase { path: path.to_owned() })?;
        KeyFile::create(path, label, passphrase, self.options.kdf)?;
        Ok(())
    }

    /// Fails if `piece` is missing although a later file exists. Files are created in a fixed
    /// order, so this means that the key was lost. A new key would silently create another site.
    fn check_not_lost(&self, piece: Piece) -> Result<(), SiteKeysError> {
        let later = match piece {
            Piece::CaKey => {
                &[Piece::CaCertificate, Piece::CaRequest, Piece::NodeKey, Piece::SealingKey][..]
            }
            Piece::NodeKey => &[Piece::SealingKey],
            _ => &[],
        };
        if later.iter().any(|later| self.has(*later)) {
            let remedy = "it existed before; restore it from your copy, or start again in an empty directory";
            return Err(SiteKeysError::Missing { path: self.dir.join(piece.file_name()), remedy });
        }
        Ok(())
    }

    /// Fails if the passphrase does not open an existing key. All keys of a site have the same
    /// passphrase.
    fn check_passphrase(&self) -> Result<(), SiteKeysError> {
        let made = [(Piece::RootKey, KeyLabel::SiteRoot), (Piece::CaKey, KeyLabel::IssuingCa)];
        if let Some((piece, label)) = made.into_iter().find(|(piece, _)| self.has(*piece)) {
            unlock(&self.dir.join(piece.file_name()), label, self.access)?;
        }
        Ok(())
    }

    fn write(&mut self, piece: Piece, text: &str) -> Result<(), SiteKeysError> {
        files::create(&self.dir.join(piece.file_name()), text.as_bytes(), files::PUBLIC)?;
        self.done(piece, State::Made);
        Ok(())
    }

    fn root(&mut self) -> Result<Certificate, SiteKeysError> {
        let path = self.dir.join(ROOT_CERTIFICATE);
        if self.has(Piece::RootCertificate) {
            // A root certificate without its key means that the key is kept offline. Never create
            // another root.
            let state = if self.has(Piece::RootKey) { State::Present } else { State::Away };
            self.done(Piece::RootKey, state);
            self.done(Piece::RootCertificate, State::Present);
            return read_certificate(&path, "");
        }
        self.key(Piece::RootKey, KeyLabel::SiteRoot)?;
        let key = unlock(&self.dir.join(ROOT_KEY), KeyLabel::SiteRoot, self.access)?;
        let root = make_root(&key, self.trust_domain, self.options.root_validity, self.now)?;
        self.write(Piece::RootCertificate, &root.pem())?;
        Ok(root)
    }

    fn ca_certificate(&mut self, root: &Certificate) -> Result<(), SiteKeysError> {
        if self.has(Piece::CaCertificate) {
            self.done(Piece::CaCertificate, State::Present);
            return Ok(());
        }
        let ca = unlock(&self.dir.join(CA_KEY), KeyLabel::IssuingCa, self.access)?;
        let root_key = unlock(&self.dir.join(ROOT_KEY), KeyLabel::SiteRoot, self.access)?;
        let (published, validity) = (self.publication.as_ref(), self.options.ca_validity);
        let certificate = issue_ca_for(
            &root_key,
            root,
            ca.public_key(),
            self.trust_domain,
            published,
            validity,
            self.now,
        )?;
        self.write(Piece::CaCertificate, &certificate.pem())
    }

    fn ca_request(&mut self) -> Result<(), SiteKeysError> {
        if self.has(Piece::CaRequest) {
            self.done(Piece::CaRequest, State::Present);
        } else {
            let ca = unlock(&self.dir.join(CA_KEY), KeyLabel::IssuingCa, self.access)?;
            self.write(Piece::CaRequest, &csr_for_ca(&ca, self.trust_domain)?)?;
        }
        let state = if self.has(Piece::CaCertificate) { State::Present } else { State::Awaited };
        self.done(Piece::CaCertificate, state);
        Ok(())
    }
}
