//! A client on the machine itself. No cut affects it, so it also writes to a site that the
//! federation has lost.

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
use super::workload::HOST;
use crate::resolver::{Resolver, resolve};

/// Pause between two rows for the same site.
const PAUSE: Duration = Duration::from_millis(100);
/// How long the client waits for a connection. TCP would try again after a second, and send an old
/// row late.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(900);
/// How long the client waits for an answer. The application gives up earlier.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(15);

#[derive(Debug, Default)]
struct Seen {
    rows: Vec<Acknowledged>,
    /// The last error, by member.
    errors: BTreeMap<usize, String>,
    /// The member to which the name led last.
    named: Option<usize>,
    /// The last error of the resolver.
    name_error: String,
}

/// Sends a new row ten times a second to the workload's name, and to each other site. Each row has
/// its own connection, and does not wait for earlier answers. Stops on drop.
#[derive(Debug)]
pub struct Client {
    start: Instant,
    seen: Arc<Mutex<Seen>>,
    _task: JoinSet<()>,
    _resolver: Resolver,
}

impl Client {
    /// Starts writing to the application at these members.
    pub(super) fn start(sites: Vec<(usize, SocketAddr)>, resolver: Resolver) -> Self {
        let (start, seen) = (Instant::now(), Arc::<Mutex<Seen>>::default());
        let mut task = JoinSet::new();
        task.spawn(
            Writer { sites: sites.into(), resolver: resolver.address, start, seen: seen.clone() }
                .run(),
        );
        Self { start, seen, _task: task, _resolver: resolver }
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

    /// Waits until the client gets a row acknowledged that it sent after `since` and that is
    /// `wanted`. Returns the first one. Fails after `bound`, with the last errors.
    pub async fn first_row(
        &self,
        wanted: impl Fn(&Acknowledged) -> bool,
        since: Duration,
        bound: Duration,
    ) -> Result<Acknowledged> {
        let look = || async {
            let seen = lock(&self.seen);
            let later = seen.rows.iter().rev().take_while(|row| row.answered > since);
            let first = later.filter(|row| wanted(row) && row.sent > since).last().copied();
            first.with_context(|| {
                format!("last errors: {:?}; of the resolver: {}", seen.errors, seen.name_error)
            })
        };
        Ok(until_async("an acknowledged row", bound, look).await?.0)
    }
}

/// The state that all requests share.
#[derive(Clone)]
struct Writer {
    sites: Arc<[(usize, SocketAddr)]>,
    resolver: SocketAddr,
    start: Instant,
    seen: Arc<Mutex<Seen>>,
}

impl Writer {
    async fn run(self) {
        let (mut ticks, mut requests, mut number) = (interval(PAUSE), JoinSet::new(), 0);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
        loop {
            ticks.tick().await;
            while requests.try_join_next().is_some() {}
            number += 1;
            requests.spawn(self.clone().write_by_name(number));
            let named = lock(&self.seen).named;
            for &site in self.sites.iter().filter(|(member, _)| Some(*member) != named) {
                number += 1;
                requests.spawn(self.clone().write(site, number, false));
            }
        }
    }

    async fn write_by_name(self, number: u64) {
        let find = |address| {
            self.sites.iter().find(|(_, site)| site.ip() == address).context("not a site's address")
        };
        let found = resolve(self.resolver, HOST).await.and_then(|address| find(address).copied());
        lock(&self.seen).named = found.as_ref().ok().map(|(member, _)| *member);
        match found {
            Ok(site) => self.write(site, number, true).await,
            Err(error) => lock(&self.seen).name_error = format!("{error:#}"),
        }
    }

    async fn write(self, (member, address): (usize, SocketAddr), number: u64, by_name: bool) {
        let sent = self.start.elapsed();
        let written = write_row(address, number).await;
        let mut seen = lock(&self.seen);
        match written {
            Ok(()) => seen.rows.push(Acknowledged {
                number,
                member,
                by_name,
                sent,
                answered: self.start.elapsed(),
            }),
            Err(error) => drop(seen.errors.insert(member, format!("{address}: {error:#}"))),
        }
    }
}

async fn write_row(address: SocketAddr, number: u64) -> Result<()> {
    let mut stream =
        timeout(CONNECT_TIMEOUT, TcpStream::connect(address)).await.context("no connection")??;
    stream
        .write_all(format!("POST /rows/{number} HTTP/1.0\r\nContent-Length: 0\r\n\r\n").as_bytes())
        .await?;
    let mut answer = String::new();
    timeout(ANSWER_TIMEOUT, stream.read_to_string(&mut answer)).await.context("no answer")??;
    ensure!(
        answer.starts_with("HTTP/1.0 200 "),
        "{}",
        answer.rsplit("\r\n").next().unwrap_or_default().trim()
    );
    Ok(())
}

fn lock(seen: &Mutex<Seen>) -> MutexGuard<'_, Seen> {
    seen.lock().unwrap_or_else(PoisonError::into_inner)
}
