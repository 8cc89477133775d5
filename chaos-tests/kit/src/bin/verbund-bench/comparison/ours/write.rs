//! Writers that sign each write on its own.

use std::sync::Arc;

use anyhow::Result;
use verbund_kit::Author;

use super::lanes::{Lane, check, command};
use crate::comparison::load::Operation;

pub struct Single {
    pub lane: Arc<Lane>,
    /// All clients share one author.
    pub author: Author,
    pub client: usize,
    /// Number of clients.
    pub clients: usize,
}

impl Operation for Single {
    async fn run(&mut self, number: u64) -> Result<()> {
        let command = command(self.client, self.clients, number)?;
        let statement = self.author.statement(self.lane.session.take(), None, command);
        let envelope = self.author.sign(&statement)?;
        check(self.lane.stream.submit(&envelope).await?)
    }
}
