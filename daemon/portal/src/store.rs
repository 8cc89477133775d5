//! The file with what the federation does not know: delivered events, ticket references, bindings,
//! the earlier names of clients, the tokens that jobs have used, and the key for pseudonyms.

use std::fs::OpenOptions;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;

use redb::{Database, ReadableDatabase as _, ReadableTable as _, TableDefinition};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use verbund_client::failure::Failure;
use verbund_model::resource::Millis;
use verbund_model::{Hash, KeyId};
use verbund_texts::t;

/// How long a used token is remembered after its end, in case the clock is set back.
const KEPT_TOKEN: Millis = 60 * 60 * 1000;

/// By subscription and subject: a [`Delivered`] as JSON.
const DELIVERED: TableDefinition<'_, (&str, &str), &str> = TableDefinition::new("delivered");
/// By subscription: the time of its first start.
const STARTED: TableDefinition<'_, &str, Millis> = TableDefinition::new("started");
/// By order and binding id: the hash of the request that created the binding.
const BINDINGS: TableDefinition<'_, (&str, &str), &str> = TableDefinition::new("bindings");
/// The name of each client that the portal has ever had.
const CLIENTS: TableDefinition<'_, &str, ()> = TableDefinition::new("clients");
/// By the hash of a job's token: the id of the key that it has signed in, and the token's end.
const SPENT: TableDefinition<'_, [u8; 32], ([u8; 32], Millis)> = TableDefinition::new("spent");
/// By purpose: a secret key.
const KEYS: TableDefinition<'_, &str, [u8; 32]> = TableDefinition::new("keys");

/// What a receiver has got last of a resource. For alerts, `version` is the time of the delivery,
/// and `open` has those that were active.
#[derive(Serialize, Deserialize)]
pub struct Delivered {
    pub version: u64,
    /// The ticket's number at the receiver.
    pub reference: Option<String>,
    /// A ticket that was open. It is kept, because the log deletes tickets with their workload.
    pub open: Option<Value>,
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
            transaction.open_table(SPENT)?;
            transaction.commit()?;
            Ok(Self(database))
        };
        let path = path.display().to_string();
        open().map_err(|failure| {
            Failure::new(t!("portal-state", path = path, reason = failure.problem()))
        })
    }

    pub fn delivered(
        &self,
        subscription: &str,
        subject: &str,
    ) -> Result<Option<Delivered>, Failure> {
        let table = self.0.begin_read()?.open_table(DELIVERED)?;
        Ok(table
            .get((subscription, subject))?
            .map(|found| serde_json::from_str(found.value()))
            .transpose()?)
    }

    /// Returns the subjects that a subscription has delivered.
    pub fn subjects(&self, subscription: &str) -> Result<Vec<String>, Failure> {
        let mut all = Vec::new();
        for row in self
            .0
            .begin_read()?
            .open_table(DELIVERED)?
            .range((subscription, "")..(subscription, "\u{10ffff}"))?
        {
            all.push(row?.0.value().1.to_owned());
        }
        Ok(all)
    }

    /// Returns the time at which a subscription first started. Stores `now` if that is now.
    pub fn started(&self, subscription: &str, now: Millis) -> Result<Millis, Failure> {
        let transaction = self.0.begin_write()?;
        let mut table = transaction.open_table(STARTED)?;
        let started = table.get(subscription)?.map_or(now, |found| found.value());
        table.insert(subscription, started)?;
        drop(table);
        transaction.commit()?;
        Ok(started)
    }

    /// Returns the key for pseudonyms, which is created at the first call.
    pub fn pseudonym_key(&self) -> Result<[u8; 32], Failure> {
        let transaction = self.0.begin_write()?;
        let mut table = transaction.open_table(KEYS)?;
        let key = table.get("pseudonyms")?.map_or_else(rand::random, |found| found.value());
        table.insert("pseudonyms", key)?;
        drop(table);

        transaction.commit()?;
        Ok(key)
    }

    /// Binds a token to a key, unless it has one. Returns the key that it has.
    pub fn spend(
        &self,
        token: &Hash,
        key: KeyId,
        ends: Millis,
        now: Millis,
    ) -> Result<KeyId, Failure> {
        let transaction = self.0.begin_write()?;
        let mut table = transaction.open_table(SPENT)?;
        table.retain(|_, (_, ends)| now < ends.saturating_add(KEPT_TOKEN))?;
        let first = table.get(token.0)?.map_or(key.0.0, |found| found.value().0);
        table.insert(token.0, (first, ends))?;
        drop(table);

        transaction.commit()?;
        Ok(KeyId(Hash(first)))
    }

    pub fn is_spent(&self, token: &Hash) -> Result<bool, Failure> {
        Ok(self.0.begin_read()?.open_table(SPENT)?.get(token.0)?.is_some())
    }

    /// Notes the names of the present clients. Returns them with all earlier ones.
    pub fn known_clients<'a>(
        &self,
        present: impl Iterator<Item = &'a String>,
    ) -> Result<Vec<String>, Failure> {
        let transaction = self.0.begin_write()?;
        let mut table = transaction.open_table(CLIENTS)?;
        for name in present {
            table.insert(name.as_str(), ())?;
        }
        let all = table.iter()?.map(|row| Ok(row?.0.value().to_owned())).collect();
        drop(table);

        transaction.commit()?;
        all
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
                transaction.open_table(DELIVERED)?.insert(key, &*serde_json::to_string(one)?)?,
            ),
            None => drop(transaction.open_table(DELIVERED)?.remove(key)?),
        }
        Ok(transaction.commit()?)
    }

    pub fn binding(&self, order: &str, id: &str) -> Result<Option<String>, Failure> {
        Ok(self
            .0
            .begin_read()?
            .open_table(BINDINGS)?
            .get((order, id))?
            .map(|found| found.value().to_owned()))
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
