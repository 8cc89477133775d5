//! Persistent connections for writes, each with one stream of envelopes and one session.

use std::sync::Arc;

use anyhow::{Result, bail};
use verbund_api::wire::StreamAnswer;
use verbund_kit::api::{ApiEndpoint, EnvelopeStream, log_in};
use verbund_kit::author::{Author, Session};
use verbund_model::resource::CatalogueEntry;
use verbund_model::{Accepted, Command, Document, Outcome};

use crate::comparison::workload;

/// A connection with one stream and one session.
pub struct Lane {
    pub stream: EnvelopeStream,
    pub session: Arc<Session>,
}

/// Opens a lane for each session.
pub async fn open(
    endpoint: &ApiEndpoint,
    author: &Author,
    sessions: &[Arc<Session>],
) -> Result<Vec<Arc<Lane>>> {
    let identity = log_in(endpoint, author).await?;
    let mut lanes = Vec::with_capacity(sessions.len());
    for session in sessions {
        let mut connection = endpoint.connect(Some(&identity)).await?;
        let stream = EnvelopeStream::open(&mut connection).await?;
        lanes.push(Arc::new(Lane { stream, session: session.clone() }));
    }
    Ok(lanes)
}

/// Opens one session for each possible connection.
pub async fn open_sessions(endpoint: &ApiEndpoint, author: &Author) -> Result<Vec<Arc<Session>>> {
    let mut connection = endpoint.connect(Some(&log_in(endpoint, author).await?)).await?;
    let stream = EnvelopeStream::open(&mut connection).await?;
    let mut sessions = Vec::new();
    for number in 1..=workload::CONNECTIONS as u64 {
        let statement = author.statement((number, 0), None, Command::OpenSession {});
        match stream.submit(&author.sign(&statement)?).await? {
            StreamAnswer::Outcome { outcome: Outcome::Accepted(_), .. } => {}
            other => bail!("session {number} was not opened: {other:?}"),
        }
        sessions.push(Arc::new(Session::opened(number, 0)));
    }
    Ok(sessions)
}

/// Returns the next write of a client.
pub fn command(client: usize, clients: usize, number: u64) -> Result<Command> {
    let document: Document = serde_json::from_str(&workload::value())?;
    let entry = CatalogueEntry {
        name: verbund_model::CatalogueName::new(workload::key(client, clients, number))?,
        organisation: verbund_model::OrgName::new("o1")?,
        schema_version: 1,
        document,
    };
    let CatalogueEntry { name, organisation, schema_version, document } = entry;
    Ok(Command::ApplyCatalogueEntry { name, organisation, schema_version, document })
}

/// Fails unless the answer confirms the write.
pub fn check(answer: StreamAnswer) -> Result<()> {
    match answer {
        StreamAnswer::Outcome { outcome: Outcome::Accepted(Accepted::Changed { .. }), .. } => {
            Ok(())
        }
        other => bail!("not written: {other:?}"),
    }
}
