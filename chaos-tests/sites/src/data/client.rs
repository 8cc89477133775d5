//! A client on the machine itself. No cut affects it, so it also writes to a site that the federation has lost.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, interval, timeout};
use verbund_kit::until_async;

use super::history::Acknowledged;

/// Pause between two rows for the same site.
const PAUSE: Duration = Duration::from_millis(100);
/// How long the client waits for a connection. TCP would try again after a second, and send an old row late.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(900);
/// How long the client waits for an answer. The application gives up earlier.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(15);

#[derive(Debug, Default)]
struct Seen {
    rows: Vec<Acknowledged>,
    /// The last error, by member.
    errors: BTreeMap<usize, String>,
}

/// Sends a new row to each site ten times a second, each on a new connection. It does not wait for earlier answers. Stops on drop.
#[derive(Debug)]
pub struct Client {
    start: Instant,
    seen: Arc<Mutex<Seen>>,
    _task: JoinSet<()>,
}

impl Client {
    /// Starts writing to the application at these members.
    pub(super) fn start(sites: Vec<(usize, SocketAddr)>) -> Self {
        let (start, seen) = (Instant::now(), Arc::<Mutex<Seen>>::default());
        let mut task = JoinSet::new();
        task.spawn(write_rows(sites, start, seen.clone()));
        Self { start, seen, _task: task }
    }

    /// Returns the time since the start of the client.
    #[must_use]
    pub fn now(&self) -> Duration {
        self.start.elapsed()
    }

    /// Returns the acknowledged rows, in the order of their answers.
    #[must_use]
    pub fn rows(&self) -> Vec<Acknowledged> {
        lock(&self.seen).rows.clone()
    }

    /// Waits until `member` acknowledges a row that was sent after `since`, and returns the first one. Fails after `bound`.
    pub async fn first_row(&self, member: usize, since: Duration, bound: Duration) -> Result<Acknowledged> {
        let look = || async {
            let seen = lock(&self.seen);
            let later = seen.rows.iter().rev().take_while(|row| row.answered > since);
            let first = later.filter(|row| row.member == member && row.sent > since).last().copied();
            first.with_context(|| seen.errors.get(&member).cloned().unwrap_or_default())
        };
        Ok(until_async("an acknowledged row", bound, look).await?.0)
    }
}

async fn write_rows(sites: Vec<(usize, SocketAddr)>, start: Instant, seen: Arc<Mutex<Seen>>) {
    let (mut ticks, mut requests, mut number) = (interval(PAUSE), JoinSet::new(), 0);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
    loop {
        ticks.tick().await;
        while requests.try_join_next().is_some() {}
        for &(member, address) in &sites {
            number += 1;
            let seen = seen.clone();
            requests.spawn(async move {
                let sent = start.elapsed();
                let written = write_row(address, number).await;
                let mut seen = lock(&seen);
                match written {
                    Ok(()) => seen.rows.push(Acknowledged { number, member, sent, answered: start.elapsed() }),
                    Err(error) => drop(seen.errors.insert(member, format!("{address}: {error:#}"))),
                }
            });
        }
    }
}

async fn write_row(address: SocketAddr, number: u64) -> Result<()> {
    let mut stream = timeout(CONNECT_TIMEOUT, TcpStream::connect(address)).await.context("no connection")??;
    stream.write_all(format!("POST /rows/{number} HTTP/1.0\r\nContent-Length: 0\r\n\r\n").as_bytes()).await?;
    let mut answer = String::new();
    timeout(ANSWER_TIMEOUT, stream.read_to_string(&mut answer)).await.context("no answer")??;
    ensure!(answer.starts_with("HTTP/1.0 200 "), "{}", answer.rsplit("\r\n").next().unwrap_or_default().trim());
    Ok(())
}

fn lock(seen: &Mutex<Seen>) -> MutexGuard<'_, Seen> {
    seen.lock().unwrap_or_else(PoisonError::into_inner)
}
