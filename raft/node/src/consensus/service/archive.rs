//! Serves audit records to members that joined later.

use std::pin::Pin;
use std::sync::Arc;

use futures::Stream;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Code, Request, Response, Status};
use verbund_store::{Archive, ArchiveError};
use verbund_tls::Service;

use crate::local::proto;
use crate::local::proto::archive_server::Archive as Calls;
use crate::peers::gate::Gate;

/// The approximate size of a message in bytes.
const MESSAGE: usize = 1024 * 1024;
/// The maximum number of records in one call.
const MOST: u64 = 1_000_000;

#[derive(Clone)]
pub(crate) struct ArchiveService {
    pub(crate) gate: Arc<Gate>,
    pub(crate) archive: Arc<Archive>,
}

type Messages = Pin<Box<dyn Stream<Item = Result<proto::FetchReply, Status>> + Send>>;
type Sender = tokio::sync::mpsc::Sender<Result<proto::FetchReply, Status>>;

/// Sends the records `first..=last`, as fast as the caller accepts them.
fn send(archive: &Archive, first: u64, last: u64, sender: &Sender) {
    let fail = |error: &ArchiveError| {
        // With this code, the caller gives up on the records, because they no longer exist
        // anywhere. So no other error may use it.
        let forgotten = matches!(error, ArchiveError::Missing { .. });
        let code = if forgotten { Code::OutOfRange } else { Code::NotFound };
        // The caller may have cancelled the call.
        let _ = sender.blocking_send(Err(Status::new(code, error.to_string())));
    };

    let records = match archive.read(first..last.saturating_add(1)) {
        Ok(records) => records,
        Err(error) => return fail(&error),
    };

    let (mut piece, mut bytes) = (Vec::new(), 0);
    for record in records {
        let (_, record) = match record {
            Ok(record) => record,
            Err(error) => return fail(&error),
        };
        bytes += record.len();
        piece.push(record.into());
        if bytes >= MESSAGE {
            bytes = 0;
            if sender
                .blocking_send(Ok(proto::FetchReply { records: std::mem::take(&mut piece) }))
                .is_err()
            {
                return;
            }
        }
    }

    if !piece.is_empty() {
        let _ = sender.blocking_send(Ok(proto::FetchReply { records: piece }));
    }
}

#[tonic::async_trait]
impl Calls for ArchiveService {
    type FetchStream = Messages;

    async fn fetch(
        &self,
        request: Request<proto::FetchRequest>,
    ) -> Result<Response<Messages>, Status> {
        self.gate.admit(&request, Service::Archive)?;
        let proto::FetchRequest { first, last } = request.into_inner();
        if last < first || last - first >= MOST {
            return Err(Status::invalid_argument(format!(
                "{first} to {last} is not a valid range of at most {MOST} records"
            )));
        }
        let (sender, receiver) = tokio::sync::mpsc::channel(2);
        let archive = self.archive.clone();
        tokio::task::spawn_blocking(move || send(&archive, first, last, &sender));
        Ok(Response::new(Box::pin(ReceiverStream::new(receiver))))
    }
}
