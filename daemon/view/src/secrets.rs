//! The sites for which a secret is sealed.

use verbund_identity::key_id;
use verbund_operations::workloads::secret::recipients::Recipients;
use verbund_texts::{groups, t};

use crate::Table;

/// Returns the sites, each with the key for which the secret is encrypted.
pub fn table(to: &Recipients) -> Table {
    let mut table = Table::new(vec![t!("column-site"), t!("column-sealing-key")]);
    for (site, key) in to {
        table.row(vec![site.to_string(), fingerprint(key)]);
    }
    table
}

/// Returns the beginning of a sealing key's fingerprint, as `verbund describe site` shows it.
pub fn fingerprint(key: &verbund_model::PublicKey) -> String {
    groups(&key_id(key).to_string()[..32])
}
