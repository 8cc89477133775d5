//! Sends audit records to the SIEM as syslog (RFC 5424) over TLS (RFC 5425).
//!
//! RFC 5425 has no acknowledgement. TCP has one, but it only shows that the collector's system has
//! the bytes. If the collector hangs and is then killed, it never reads them. So the cursor follows
//! the acknowledgements of TCP at a distance of [`RESENT`]. After a break, the records since the
//! cursor are sent again. Each message contains its log index, by which the SIEM recognises
//! repeats.
//!
//! The sink writes to the socket itself, because it needs these acknowledgements. A syslog library
//! hides them.

mod cursor;
mod message;

use std::io;
use std::os::fd::AsRawFd as _;
use std::sync::Arc;
use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio::time::Instant;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use verbund_config::{CollectorError, Syslog};
use verbund_machine::AuditRecord;
use verbund_node::{Clock as _, SystemClock};
use verbund_texts::{Lang, within};
use verbund_tls::{AttemptError, Backoff};

use crate::siem::Delivery;
use crate::start::waiting;

pub use cursor::{Cursor, CursorError};
pub use message::Origin;

/// Records that are sent before their acknowledgement is awaited.
const BATCH: usize = 256;
/// The minimum time between the acknowledgement of a record by TCP and the moment when the cursor
/// passes it. Until then, the record is sent again after a break. It takes at most twice this time.
const RESENT: Duration = Duration::from_secs(5 * 60);
/// Interval between two checks whether TCP has acknowledged everything.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Time limit for a connection attempt.
const CONNECT: Duration = Duration::from_secs(10);
/// Time limit for writing one record.
const WRITE: Duration = Duration::from_secs(30);
/// Time limit for closing a connection in order.
const CLOSE: Duration = Duration::from_secs(1);
/// The pauses after errors.
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(60));

/// The source of the records, which is the archive of this node.
pub trait Records: Send + Sync + 'static {
    /// Returns at most `most` records from index `from` on, in order. Fails with a reason for the
    /// log.
    fn from(&self, from: u64, most: usize) -> Result<Vec<AuditRecord>, String>;
}

/// Why records were not sent. The sink tries again.
#[derive(Debug)]
pub enum SinkError {
    /// A setting or one of its files cannot be used.
    Settings(CollectorError),
    /// The collector was not reached, or the connection broke.
    Connection(AttemptError),
    /// The archive could not be read.
    Records(String),
    /// The cursor could not be read or written.
    Cursor(CursorError),
}

impl SinkError {
    /// Returns the reason in the language of the process.
    pub fn reason(&self) -> String {
        match self {
            Self::Settings(error) => error.to_string(),
            Self::Connection(error) => verbund_errors::attempt(error),
            Self::Records(reason) => reason.clone(),
            Self::Cursor(error) => error.to_string(),
        }
    }
}

impl From<CursorError> for SinkError {
    fn from(error: CursorError) -> Self {
        Self::Cursor(error)
    }
}

/// A connection that was open and broke.
impl From<io::Error> for SinkError {
    fn from(error: io::Error) -> Self {
        Self::Connection(match error.kind() {
            // Its text is the TLS library's.
            io::ErrorKind::UnexpectedEof => {
                AttemptError::Connect(io::ErrorKind::ConnectionReset.into())
            }
            // In TLS 1.3 a server refuses a client's certificate after the handshake.
            io::ErrorKind::InvalidData => AttemptError::Tls(error),
            _ => AttemptError::Connect(error),
        })
    }
}

/// Sends the records of a node to its SIEM.
pub struct Sink {
    /// The collector.
    pub settings: Syslog,
    /// The position from which records are sent again after a break.
    pub cursor: Cursor,
    pub origin: Origin,
    pub records: Arc<dyn Records>,
    /// The index up to which records exist.
    pub applied: watch::Receiver<u64>,
    /// The progress that the status shows.
    pub delivery: Delivery,
}

type Connection = TlsStream<TcpStream>;

/// The state that is kept between connections.
struct Progress {
    backoff: Backoff,
    /// The next position of the cursor, and when it moves there.
    due: Option<(Instant, u64)>,
}

impl Sink {
    /// Sends records until `stop`. Never gives up: a collector that was unreachable gets all
    /// records that the archive still has.
    pub async fn run(self, stop: watch::Receiver<bool>) {
        self.run_with(RESENT, stop).await;
    }

    async fn run_with(mut self, resent: Duration, mut stop: watch::Receiver<bool>) {
        let mut progress = Progress { backoff: BACKOFF, due: None };
        loop {
            let mut connection = None;
            let ended = tokio::select! {
                ended = self.session(&mut connection, &mut progress, resent) => ended,
                _ = stop.wait_for(|stop| *stop) => Ok(()),
            };
            if let Some(mut connection) = connection {
                // A broken one cannot be closed in order.
                let _ = tokio::time::timeout(CLOSE, connection.shutdown()).await;
            }

            let Err(error) = ended else { return };
            let pause = progress.backoff.next_delay();
            let reason = within(Lang::En, || error.reason());
            tracing::warn!(address = %self.settings.address, reason, retry_in = ?pause,
                "cannot send audit records to the SIEM; retrying");
            self.delivery.failed(error, SystemClock.now());

            tokio::select! {
                () = tokio::time::sleep(pause) => {}
                _ = stop.wait_for(|stop| *stop) => return,
            }
        }
    }

    /// Sends everything after the cursor over one connection, then new records. Returns when the
    /// daemon stops.
    async fn session(
        &mut self,
        connection: &mut Option<Connection>,
        progress: &mut Progress,
        resent: Duration,
    ) -> Result<(), SinkError> {
        let mut stored = waiting(|| self.cursor.sent())?;
        // The last record that was written, and the last that was acknowledged.
        let (mut written, mut acknowledged) = (stored, stored);
        self.delivery.resumes_after(stored);

        if !reaches(&mut self.applied, stored + 1).await {
            return Ok(());
        }
        let connection = connection.insert(connect(&self.settings).await?);
        let mut byte = [0];

        loop {
            tokio::select! {
                // A collector sends nothing, so this is the end.
                end = connection.read(&mut byte) => if end? == 0 {
                    return Err(io::Error::from(io::ErrorKind::ConnectionReset).into());
                },
                () = tokio::time::sleep(POLL_INTERVAL), if acknowledged < written => {
                    if unacknowledged(connection.get_ref().0)? == 0 {
                        acknowledged = written;
                        self.delivery.acknowledged(acknowledged);
                        progress.backoff.reset();
                        progress.due.get_or_insert_with(|| (Instant::now() + resent, acknowledged));
                    }
                }
                // The cursor moves only past records that this connection has delivered, too.
                // Otherwise, another break would lose them.
                index = due(progress.due), if progress.due.is_some_and(|(_, index)| index <= acknowledged) => {
                    if index > stored {
                        waiting(|| self.cursor.set(index))?;
                        stored = index;
                    }
                    progress.due = (acknowledged > stored).then(|| (Instant::now() + resent, acknowledged));
                }
                grown = reaches(&mut self.applied, written + 1), if acknowledged == written => {
                    if !grown {
                        return Ok(());
                    }
                    written = send(connection, &self.origin, self.records.as_ref(), written + 1).await?;
                }
            }
        }
    }
}

/// Waits for an index. Returns `false` if the daemon stops.
async fn reaches(applied: &mut watch::Receiver<u64>, wanted: u64) -> bool {
    applied.wait_for(|index| *index >= wanted).await.is_ok()
}

/// Waits until the cursor may move, and returns its next position.
async fn due(next: Option<(Instant, u64)>) -> u64 {
    let Some((at, index)) = next else { return std::future::pending().await };
    tokio::time::sleep_until(at).await;
    index
}

/// Returns how many bytes the peer's TCP has not acknowledged (`SIOCOUTQ`, tcp(7)).
#[allow(unsafe_code, reason = "no safe crate has this ioctl")]
fn unacknowledged(stream: &TcpStream) -> io::Result<libc::c_int> {
    let mut bytes = 0;
    // SAFETY: The descriptor is open while the stream is borrowed. The call writes one int.
    // TIOCOUTQ has the same number.
    match unsafe { libc::ioctl(stream.as_raw_fd(), libc::TIOCOUTQ, &raw mut bytes) } {
        0 => Ok(bytes),
        _ => Err(io::Error::last_os_error()),
    }
}

/// Writes the next records. Returns the index of the last.
async fn send(
    connection: &mut Connection,
    origin: &Origin,
    records: &dyn Records,
    next: u64,
) -> Result<u64, SinkError> {
    let batch = waiting(|| records.from(next, BATCH)).map_err(SinkError::Records)?;
    let last = batch.last().map(|record| record.at.index);
    let last = last.ok_or_else(|| {
        SinkError::Records(format!("the audit archive does not contain record {next}"))
    })?;
    if let Some(first) = batch.first().map(|record| record.at.index).filter(|first| *first > next) {
        tracing::warn!(
            from = next,
            before = first,
            "these audit records were removed before they were sent, so the SIEM lacks them; another site may still \
             have them (verbund audit export)"
        );
    }

    for record in &batch {
        let frame = message::frame(&message::render(origin, record));
        limited(connection.write_all(&frame)).await?;
    }
    // Passes the data that TLS has buffered to TCP.
    limited(connection.flush()).await?;
    Ok(last)
}

async fn limited(written: impl Future<Output = io::Result<()>>) -> io::Result<()> {
    tokio::time::timeout(WRITE, written)
        .await
        .unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()))
}

async fn connect(settings: &Syslog) -> Result<Connection, SinkError> {
    let (config, name) = waiting(|| settings.tls()).map_err(SinkError::Settings)?;
    let dial = async {
        let address = settings.address.to_string();
        let address = address
            .parse()
            .map_err(|_| AttemptError::Resolve(io::ErrorKind::InvalidInput.into()))?;
        let stream = verbund_tls::connect(&address).await?;
        TlsConnector::from(Arc::new(config)).connect(name, stream).await.map_err(AttemptError::Tls)
    };
    let dialled = tokio::time::timeout(CONNECT, dial).await;
    dialled.unwrap_or(Err(AttemptError::Timeout(CONNECT))).map_err(SinkError::Connection)
}

#[cfg(test)]
mod tests;
