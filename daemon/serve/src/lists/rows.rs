//! Stores the lists on disk. They are public data.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};
use verbund_identity::TrustDomain;
use verbund_model::KeyId;
use verbund_model::resource::Der;
use verbund_store::{StoreFailure, Table, Tables};
use verbund_tls::HeldList;

use crate::ServeError;

/// The lists in force of each CA, by its key.
const LISTS: Table<Vec<Stored>> = Table::new("revocation-lists", 1);

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Stored {
    trust_domain: String,
    issuer: Der,
    list: Der,
}

/// A trust domain, its list, and the certificate of the CA that signed it, both in DER.
type SignedList = (TrustDomain, Vec<u8>, Vec<u8>);

/// Returns all lists. Skips unreadable ones with a warning, because they are fetched again. Until
/// then, the expiry of the older lists limits the damage.
pub(super) fn read(tables: &Tables) -> Result<Vec<SignedList>, StoreFailure> {
    let mut all = Vec::new();
    for row in tables.rows(&LISTS)?.unwrap_or_default() {
        for stored in row.value.unwrap_or_default() {
            match stored.trust_domain.parse() {
                Ok(domain) => all.push((domain, stored.list.0, stored.issuer.0)),
                Err(_) => tracing::warn!(
                    ca = row.key,
                    "cannot read a stored revocation list; fetching it again from other nodes"
                ),
            }
        }
    }
    Ok(all)
}

/// Replaces the stored lists of a CA by those in force.
pub(super) fn keep(tables: &Tables, ca: &KeyId, lists: &[HeldList]) -> Result<(), StoreFailure> {
    let stored = |held: &HeldList| {
        let (issuer, list) = (Der(held.issuer.clone()), Der(held.der.clone()));
        Stored { trust_domain: held.domain.to_string(), issuer, list }
    };
    tables.write(&LISTS, [(&ca.to_string()[..], Some(&lists.iter().map(stored).collect()))])
}

/// Imports the files in which earlier releases stored the lists, `CA.json` or `CA-N.json`, and
/// deletes their directory.
pub(super) fn take_over(tables: &Tables, dir: &Path) -> Result<(), ServeError> {
    let failed = |source| ServeError::Io { path: dir.to_owned(), source };
    if !fs::exists(dir).map_err(failed)? {
        return Ok(());
    }
    let found = files(dir).map_err(failed)?;
    tables.write(&LISTS, found.iter().map(|(ca, lists)| (&ca[..], Some(lists))))?;
    // The deletion must be durable before a newer list is written. Otherwise, the old files could
    // return and replace it.
    let gone = fs::remove_dir_all(dir)
        .and_then(|()| fs::File::open(dir.parent().unwrap_or(dir))?.sync_all());
    gone.map_err(failed)
}

fn files(dir: &Path) -> io::Result<BTreeMap<String, Vec<Stored>>> {
    let mut found: BTreeMap<String, Vec<Stored>> = BTreeMap::new();
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        let name = path.file_stem().and_then(|name| name.to_str()).unwrap_or_default();
        let ca = name.split('-').next().unwrap_or_default().to_owned();
        match serde_json::from_slice(&fs::read(&path)?) {
            Ok(stored) => found.entry(ca).or_default().push(stored),
            Err(_) => {
                tracing::warn!(path = %path.display(),
                    "cannot read a revocation list of an earlier release; fetching it again from other nodes")
            }
        }
    }
    Ok(found)
}
