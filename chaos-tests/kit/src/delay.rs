//! A delayed link. Data arrives later, but in order and without loss.

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use anyhow::Result;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::task::AbortHandle;
use tokio::time::{Instant, sleep, sleep_until};

/// Maximum bytes of one read, and maximum number of reads in flight.
const PIECE: usize = 64 * 1024;
const PIECES: usize = 256;

/// A loopback port that forwards to another one, with a delay in each direction.
#[derive(Debug)]
pub struct Delayed {
    port: u16,
    task: AbortHandle,
    bytes: Arc<AtomicUsize>,
}

impl Delayed {
    /// Opens the link to `target` on loopback. Must be called within a tokio runtime.
    pub fn open(target: u16, delay: Duration) -> Result<Self> {
        let listener =
            std::net::TcpListener::bind((Ipv4Addr::LOCALHOST, crate::ports::Ports::free()?))?;
        listener.set_nonblocking(true)?;
        let port = listener.local_addr()?.port();
        let listener = TcpListener::from_std(listener)?;
        let target = SocketAddr::from((Ipv4Addr::LOCALHOST, target));
        let bytes = Arc::<AtomicUsize>::default();
        let counter = Arc::clone(&bytes);
        let task = tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(forward(stream, target, delay, Arc::clone(&counter)));
            }
        });
        Ok(Self { port, task: task.abort_handle(), bytes })
    }

    /// Returns the number of bytes in both directions since the last call.
    pub fn take_bytes(&self) -> usize {
        self.bytes.swap(0, Ordering::Relaxed)
    }

    /// Returns the port at which the link starts.
    #[must_use]
    pub fn port(&self) -> u16 {
        self.port
    }
}

impl Drop for Delayed {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Copies bytes in both directions. Waits for one round trip before it connects to `target`,
/// because a TCP handshake over the delayed link would take that long.
async fn forward(stream: TcpStream, target: SocketAddr, delay: Duration, bytes: Arc<AtomicUsize>) {
    sleep(delay * 2).await;
    let Ok(other) = TcpStream::connect(target).await else { return };
    // Disables Nagle's algorithm, which would add to the delay.
    let (_, _) = (stream.set_nodelay(true), other.set_nodelay(true));
    let ((from_here, to_here), (from_there, to_there)) = (stream.into_split(), other.into_split());
    tokio::join!(
        carry(from_here, to_there, delay, &bytes),
        carry(from_there, to_here, delay, &bytes)
    );
}

/// Copies until either side ends. Dropping the writing half also ends the other connection.
async fn carry(
    mut from: OwnedReadHalf,
    mut to: OwnedWriteHalf,
    delay: Duration,
    bytes: &AtomicUsize,
) {
    let (sender, mut pieces) = mpsc::channel::<(Instant, Vec<u8>)>(PIECES);
    let reading = async move {
        loop {
            let mut piece = vec![0; PIECE];
            let Ok(count) = from.read(&mut piece).await else { return };
            piece.truncate(count);
            bytes.fetch_add(count, Ordering::Relaxed);
            if count == 0 || sender.send((Instant::now(), piece)).await.is_err() {
                return;
            }
        }
    };

    let writing = async move {
        while let Some((read, piece)) = pieces.recv().await {
            sleep_until(read + delay).await;
            if to.write_all(&piece).await.is_err() {
                return;
            }
        }
        // This fails if the connection is already shut down.
        let _ = to.shutdown().await;
    };

    tokio::join!(reading, writing);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn link_delays_data_without_loss() {
        let server = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
        let delay = Duration::from_millis(60);
        let link = Delayed::open(server.local_addr().unwrap().port(), delay).unwrap();
        let echo = tokio::spawn(async move {
            let (mut stream, _) = server.accept().await.unwrap();
            let (mut from, mut to) = stream.split();
            tokio::io::copy(&mut from, &mut to).await.unwrap()
        });

        let mut stream = TcpStream::connect((Ipv4Addr::LOCALHOST, link.port())).await.unwrap();
        stream.write_all(b"first").await.unwrap();
        let mut answer = [0; 5];
        stream.read_exact(&mut answer).await.unwrap();

        let begun = Instant::now();
        let text = vec![7; 300_000];
        let (mut from, mut to) = stream.split();
        let mut back = vec![0; text.len()];
        let (written, read) = tokio::join!(to.write_all(&text), from.read_exact(&mut back));
        written.unwrap();
        read.unwrap();
        assert!(back == text && begun.elapsed() >= 2 * delay, "{:?}", begun.elapsed());

        to.shutdown().await.unwrap();
        assert_eq!(echo.await.unwrap(), 300_005);
    }
}
