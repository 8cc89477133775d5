//! The file with what the federation does not know: delivered events, ticket references and bindings.

use std::fs::OpenOptions;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;

use redb::{Database, ReadableDatabase as _, ReadableTable as _, TableDefinition};
use verbund_client::failure::Failure;
use verbund_texts::t;

/// By subscription and subject: the resource version that was delivered last, and the ticket's reference or "".
const DELIVERED: TableDefinition<'_, (&str, &str), (u64, &str)> = TableDefinition::new("delivered");
/// By order and binding id: the hash of the request that created the binding.
const BINDINGS: TableDefinition<'_, (&str, &str), &str> = TableDefinition::new("bindings");

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Delivered {
    pub version: u64,
    pub reference: Option<String>,
}

pub struct Store(Database);

impl Store {
    /// Creates the file if it is missing. Fails if another portal has it open.
    pub fn open(path: &Path) -> Result<Self, Failure> {
        let open = || -> Result<Self, Failure> {
            OpenOptions::new().write(true).create(true).truncate(false).mode(0o600).open(path)?;
            let database = redb::Builder::new().set_cache_size(8 << 20).create(path)?;
            let transaction = database.begin_write()?;
            transaction.open_table(DELIVERED)?;
            transaction.open_table(BINDINGS)?;
            transaction.commit()?;
            Ok(Self(database))
        };
        let path = path.display().to_string();
        open().map_err(|failure| Failure::new(t!("portal-state", path = path, reason = failure.problem())))
    }

    pub fn delivered(&self, subscription: &str, subject: &str) -> Result<Option<Delivered>, Failure> {
        let table = self.0.begin_read()?.open_table(DELIVERED)?;
        Ok(table.get((subscription, subject))?.map(|found| {
            let (version, reference) = found.value();
            Delivered { version, reference: (!reference.is_empty()).then(|| reference.to_owned()) }
        }))
    }

    pub fn set_delivered(
        &self,
        subscription: &str,
        subject: &str,
        delivered: Option<&Delivered>,
    ) -> Result<(), Failure> {
        let (transaction, key) = (self.0.begin_write()?, (subscription, subject));
        match delivered {
            Some(one) => drop(
                transaction
                    .open_table(DELIVERED)?
                    .insert(key, (one.version, one.reference.as_deref().unwrap_or_default()))?,
            ),
            None => drop(transaction.open_table(DELIVERED)?.remove(key)?),
        }
        Ok(transaction.commit()?)
    }

    pub fn binding(&self, order: &str, id: &str) -> Result<Option<String>, Failure> {
        Ok(self.0.begin_read()?.open_table(BINDINGS)?.get((order, id))?.map(|found| found.value().to_owned()))
    }

    pub fn set_binding(&self, order: &str, id: &str, request: Option<&str>) -> Result<(), Failure> {
        let transaction = self.0.begin_write()?;
        match request {
            Some(request) => drop(transaction.open_table(BINDINGS)?.insert((order, id), request)?),
            None => drop(transaction.open_table(BINDINGS)?.remove((order, id))?),
        }
        Ok(transaction.commit()?)
    }
}
