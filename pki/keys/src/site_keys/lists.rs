//! The site's revocation lists, one for each of its CAs and signed with that CA's key. Their
//! numbers increase. They are stored beside the keys and renewed long before they expire.

use std::path::{Path, PathBuf};
use std::time::Duration;

use time::OffsetDateTime;
use verbund_model::KeyId;

use super::issued::{Issued, IssuedLog, hex, read_issued};
use super::revoked::{self, Revocation};
use super::{SiteKeys, SiteKeysError};
use crate::certificate::{
    BACKDATE, Certificate, IssuingCa, LeafRequest, RevocationList, Revoked, TlsIdentity,
};
use crate::files;

/// How long a list is valid. If a CA's list has expired, other sites no longer trust any
/// certificate of that CA. So this is how long a site's certificates still work without its CA's
/// key, or without a connection to any other site.
pub const LIST_VALIDITY: Duration = Duration::from_secs(72 * 60 * 60);
/// The age after which a list is signed again, even if nothing changed.
pub const LIST_EVERY: Duration = Duration::from_secs(12 * 60 * 60);
const MAX_LIST: u64 = 1024 * 1024;

impl SiteKeys {
    /// Issues a leaf certificate, and records it first so that it can be revoked.
    pub fn issue_leaf(
        &mut self,
        request: &LeafRequest,
        now: OffsetDateTime,
    ) -> Result<Certificate, SiteKeysError> {
        let leaf = self.ca().issue_leaf(request, now)?;
        self.note(&leaf, now)?;
        Ok(leaf)
    }

    /// Issues a leaf certificate for a new key, and records it first so that it can be revoked.
    pub fn issue_identity(
        &mut self,
        subject: verbund_identity::Subject,
        dns_names: Vec<String>,
        ip_addresses: Vec<std::net::IpAddr>,
        lifetime: Duration,
        now: OffsetDateTime,
    ) -> Result<TlsIdentity, SiteKeysError> {
        let identity = self.ca().issue_identity(subject, dns_names, ip_addresses, lifetime, now)?;
        if let Some(leaf) = identity.chain.first() {
            self.note(leaf, now)?;
        }
        Ok(identity)
    }

    fn note(&mut self, leaf: &Certificate, now: OffsetDateTime) -> Result<(), SiteKeysError> {
        let issued = Issued::of(leaf, self.ca().id())
            .map_err(crate::certificate::IssueError::CaCertificate)?;
        self.issued.note(&issued, now)
    }

    /// Returns the certificates that the site in `dir` issued and that are valid at `now`, in the
    /// order of issuing.
    pub fn issued(dir: &Path, now: OffsetDateTime) -> Result<Vec<Issued>, SiteKeysError> {
        let all = read_issued(&IssuedLog::path_in(dir))?.into_iter();
        Ok(all.filter(|issued| issued.not_after >= now.unix_timestamp()).collect())
    }

    /// Revokes certificates of the site in `dir`. The running daemon then signs a new list. Returns
    /// how many were not revoked before. On failure, nothing changes.
    pub fn revoke(
        dir: &Path,
        certificates: Vec<Revocation>,
        now: OffsetDateTime,
    ) -> Result<usize, SiteKeysError> {
        super::read_site(dir)?;
        files::check_directory(dir)?;
        revoked::add(&revoked::path_in(dir), certificates, now)
    }

    pub fn revoked(dir: &Path) -> Result<Vec<Revocation>, SiteKeysError> {
        revoked::read(&revoked::path_in(dir))
    }

    /// Adopts the entries of a list that another node of this site signed for `ca`. The caller must
    /// have verified the list. If it is the newest list but lacks a revocation of this node, the
    /// next list is due at once. Returns how many entries were new.
    pub fn adopt(
        &self,
        ca: KeyId,
        list: &RevocationList,
        now: OffsetDateTime,
    ) -> Result<usize, SiteKeysError> {
        let revocation = |entry: &Revoked| Revocation {
            serial: hex(&entry.serial),
            ca,
            since: entry.since.unix_timestamp(),
            reason: entry.reason,
            not_after: Some(entry.since.unix_timestamp().saturating_add(revoked::LONGEST_LIFE)),
        };
        let added = revoked::add(
            &revoked::path_in(&self.dir),
            list.revoked().iter().map(revocation).collect(),
            now,
        )?;
        let path = self.list_path(&ca);
        if self.cas().any(|own| own.id() == ca)
            && read_list(&path)?.is_none_or(|last| last.number() < list.number())
        {
            files::replace(&path, list.der(), files::PUBLIC)?;
        }
        Ok(added)
    }

    /// Returns each CA with its latest list.
    pub fn lists(&self) -> Result<Vec<(IssuingCa, RevocationList)>, SiteKeysError> {
        let mut all = Vec::new();
        for ca in self.cas() {
            if let Some(list) = read_list(&self.list_path(&ca.id()))? {
                all.push((ca.clone(), list));
            }
        }
        Ok(all)
    }

    /// Signs the lists that are due: missing ones, those that lack a revocation, and those older
    /// than [`LIST_EVERY`]. Returns how many were signed. If a CA fails, the others still get their
    /// lists, and the first error is returned.
    pub fn renew_lists(&self, now: OffsetDateTime) -> Result<usize, SiteKeysError> {
        let revoked = revoked::read(&revoked::path_in(&self.dir))?;
        let mut signed = 0;
        let mut failed = None;
        // A former CA that has expired cannot sign, and its certificates are invalid anyway.
        for ca in self.cas().filter(|ca| ca.id() == self.ca.id() || !ca.has_expired(now)) {
            match self.renew_list(ca, &revoked, now) {
                Ok(true) => signed += 1,
                Ok(false) => {}
                Err(error) => failed = failed.or(Some(error)),
            }
        }
        failed.map_or(Ok(signed), Err)
    }

    fn renew_list(
        &self,
        ca: &IssuingCa,
        revoked: &[Revocation],
        now: OffsetDateTime,
    ) -> Result<bool, SiteKeysError> {
        let id = ca.id();
        let path = self.list_path(&id);
        let last = read_list(&path)?;
        let own = revoked.iter().filter(|revocation| revocation.ca == id);
        let entries: Vec<Revoked> = own.filter_map(Revocation::entry).collect();
        if last.as_ref().is_some_and(|last| !is_due(last, &entries, now)) {
            return Ok(false);
        }
        // The number is based on the clock, so it increases even if the file was lost or another
        // node of the site signs, too.
        let clock = u64::try_from(now.unix_timestamp()).unwrap_or(0);
        let number = last.map_or(clock, |last| clock.max(last.number() + 1));
        let list = ca.issue_crl(number, &entries, LIST_VALIDITY, now)?;
        files::replace(&path, list.der(), files::PUBLIC)?;
        Ok(true)
    }

    pub(super) fn list_path(&self, ca: &KeyId) -> PathBuf {
        self.dir.join(format!("{ca}.crl"))
    }
}

fn is_due(last: &RevocationList, entries: &[Revoked], now: OffsetDateTime) -> bool {
    let serials = |entries: &[Revoked]| {
        entries.iter().map(|entry| entry.serial.clone()).collect::<std::collections::BTreeSet<_>>()
    };
    let old = now >= last.this_update() + BACKDATE + LIST_EVERY || now >= last.next_update();
    // If the clock was set back, the list must still be renewed at some time.
    old || now < last.this_update() || serials(last.revoked()) != serials(entries)
}

fn read_list(path: &Path) -> Result<Option<RevocationList>, SiteKeysError> {
    let bytes = match files::read_public(path, MAX_LIST) {
        Err(error) if error.is_missing() => return Ok(None),
        other => other?,
    };
    let content = |reason: String| SiteKeysError::Content { path: path.to_owned(), reason };
    RevocationList::from_der(bytes).map(Some).map_err(|e| content(e.to_string()))
}
