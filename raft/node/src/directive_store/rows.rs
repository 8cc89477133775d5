//! The tables of directives and receipts. Directives are verified again when they are read.

use serde::{Deserialize, Serialize};
use verbund_identity::directive::Directive;
use verbund_identity::{SignatureVerifier, SignedReceipt};
use verbund_model::resource::{Federation, Millis, SignedDirective};
use verbund_model::{FederationId, Hash};
use verbund_store::{StoreFailure, Table, Tables};

/// Directives by their hash.
pub(super) const DIRECTIVES: Table<Stored> = Table::new("directives", 1);
/// Receipts by the hash of their directive.
const RECEIPTS: Table<Vec<SignedReceipt>> = Table::new("receipts", 1);

/// A directive on disk.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct Stored {
    /// When this node received it.
    pub(super) heard: Millis,
    /// The federation against which the signatures were verified. The state of a restarted node may
    /// be older.
    pub(super) federation: Federation,
    pub(super) signed: SignedDirective,
}

/// Writes a directive to disk.
pub(super) fn keep(tables: &Tables, hash: &Hash, stored: &Stored) -> Result<(), StoreFailure> {
    tables.write(&DIRECTIVES, [(&hash.to_string()[..], Some(stored))])
}

/// Writes the receipts to disk. If some are lost, they are requested or signed again.
pub(super) fn keep_receipts(
    tables: &Tables,
    all: &[(String, Vec<SignedReceipt>)],
) -> Result<(), StoreFailure> {
    tables.write(&RECEIPTS, all.iter().map(|(hash, receipts)| (&hash[..], Some(receipts))))
}

/// Reads all directives with their receipts, and verifies the directives. An invalid one is logged
/// and skipped. Peers send it again before this node accepts calls.
pub(super) fn read(
    tables: &Tables,
    federation: &FederationId,
    verifier: &dyn SignatureVerifier,
) -> Result<Vec<(Directive, Stored, Vec<SignedReceipt>)>, StoreFailure> {
    let mut receipts = tables.rows(&RECEIPTS)?.unwrap_or_default();
    let mut all = Vec::new();

    for row in tables.rows(&DIRECTIVES)?.unwrap_or_default() {
        let stored = row.value.map_err(|error| error.to_string());
        match stored
            .and_then(|stored| Ok((verify(&row.key, &stored, federation, verifier)?, stored)))
        {
            Ok((directive, stored)) => {
                let at = receipts.iter().position(|receipts| receipts.key == row.key);
                let receipts = at.and_then(|at| receipts.swap_remove(at).value.ok());
                all.push((directive, stored, receipts.unwrap_or_default()));
            }
            Err(why) => {
                tracing::warn!(
                    directive = row.key,
                    why,
                    "a directive on disk is damaged; fetching it from peers, check the disk if this happens again"
                );
            }
        }
    }

    Ok(all)
}

fn verify(
    key: &str,
    stored: &Stored,
    federation: &FederationId,
    verifier: &dyn SignatureVerifier,
) -> Result<Directive, String> {
    if stored.federation.id != *federation {
        return Err(format!("it belongs to federation {}", stored.federation.id));
    }
    if key != Directive::hash_of(&stored.signed).to_string() {
        return Err("its key does not match its hash".to_owned());
    }
    Directive::verify(&stored.signed, &stored.federation, verifier)
        .map_err(|error| error.to_string())
}
