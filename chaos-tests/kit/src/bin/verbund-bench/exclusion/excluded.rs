//! Open streams of an excluded site, and a node of it that keeps connecting.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

use anyhow::{Context as _, Result, ensure};
use rustls::{ClientConfig, HandshakeKind};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use verbund_identity::Subject;
use verbund_kit::Federation;
use verbund_kit::api::Watch;
use verbund_kit::peer::site_keys;
use verbund_kit::rewritten::under_the_other_signature;
use verbund_kit::tls::{client, client_as, handshake};
use verbund_model::NodeId;
use verbund_tls::{Alpn, LiveIdentity};

/// Pause between two handshakes of the excluded node.
const DIAL: Duration = Duration::from_millis(100);
/// How long a watch may take to start.
const BEGIN: Duration = Duration::from_secs(60);

/// Open streams at one site. Each task returns the time at which its stream ended.
pub struct Streams(Vec<JoinHandle<Instant>>);

impl Streams {
    /// Opens `count` watches at a site, distributed over the readers, and waits for the first
    /// message of each.
    pub async fn open(
        federation: &Federation,
        site: usize,
        readers: &[Arc<LiveIdentity>],
        count: usize,
    ) -> Result<Self> {
        let mut all = Vec::with_capacity(count);
        for (number, reader) in readers.iter().enumerate() {
            let mut connection = federation.sites[site].endpoint()?.connect(Some(reader)).await?;
            let share = count / readers.len() + usize::from(number < count % readers.len());
            for _ in 0..share {
                let begin = async {
                    let mut watch = Watch::open(&mut connection, &["sites"]).await?;
                    watch.next().await?;
                    anyhow::Ok(watch)
                };

                let mut watch = tokio::time::timeout(BEGIN, begin)
                    .await
                    .context("a watch did not start in time")??;
                all.push(tokio::spawn(async move {
                    while watch.next().await.is_ok() {}
                    Instant::now()
                }));
            }
        }
        Ok(Self(all))
    }

    /// Waits until all streams have ended, and returns the time of the last end. Fails after
    /// `most`.
    pub async fn ended(self, most: Duration) -> Result<Instant> {
        let all = futures::future::try_join_all(self.0);
        let ends = tokio::time::timeout(most, all).await.context("a stream stayed open")??;
        ends.into_iter().max().context("no stream was open")
    }

    /// Returns true if no stream has ended.
    pub fn all_open(&self) -> bool {
        self.0.iter().all(|stream| !stream.is_finished())
    }
}

/// A node of the excluded site that keeps connecting to one site, under its old id, with each form
/// of its certificate in turn.
pub struct Dialling {
    task: JoinHandle<[Dialled; FORMS]>,
    stop: watch::Sender<bool>,
}

/// The number of clients. One sends the original certificate and resumes its session if it can. The
/// other one sends the same certificate in another encoding.
const FORMS: usize = 2;

/// Result of one form of the certificate.
#[derive(Clone, Copy, Debug, Default)]
pub struct Dialled {
    /// Time of the last successful handshake.
    pub last: Option<Instant>,
    /// Number of successful handshakes.
    pub succeeded: u32,
    /// Number of refused handshakes since the last successful one.
    pub refused: u32,
    /// Number of handshakes that resumed an earlier session without a certificate.
    pub resumed: u32,
}

impl Dialled {
    async fn dial(&mut self, client: &Arc<ClientConfig>, address: SocketAddr) {
        match tokio::time::timeout(Duration::from_secs(2), handshake(client, address)).await {
            Ok(Ok(Ok(kind))) => {
                (self.last, self.refused) = (Some(Instant::now()), 0);
                self.succeeded += 1;
                self.resumed += u32::from(kind == HandshakeKind::Resumed);
            }
            _ => self.refused += 1,
        }
    }
}

impl Dialling {
    /// Starts the node, and waits until a handshake has succeeded with each form of the
    /// certificate, because links may be slow.
    pub async fn start(
        federation: &Federation,
        site: usize,
        out: usize,
        node: NodeId,
    ) -> Result<Self> {
        let keys = site_keys(&federation.sites[out])?;
        let (subject, now) = (Subject::Node(node), SystemTime::now().into());
        let identity =
            keys.ca().issue_identity(subject, vec![], vec![], Duration::from_secs(3600), now)?;
        let alpn = Alpn::Peer.as_str();
        let clients: [_; FORMS] =
            [client(&identity, alpn)?, client_as(&identity, under_the_other_signature, alpn)?];
        let address: SocketAddr = federation.sites[site].peer_address().parse()?;

        let (stop, mut stopped) = watch::channel(false);
        let (all, mut began) = watch::channel(false);
        let task = tokio::spawn(async move {
            let mut dialled = [Dialled::default(); FORMS];
            while !*stopped.borrow() {
                for (one, client) in dialled.iter_mut().zip(&clients) {
                    one.dial(client, address).await;
                    let _ = tokio::time::timeout(DIAL, stopped.changed()).await;
                }
                if dialled.iter().all(|one| one.succeeded > 0) {
                    all.send_replace(true);
                }
            }
            dialled
        });

        let began = tokio::time::timeout(BEGIN, began.wait_for(|began| *began)).await;
        began.context("no handshake of the site succeeded before its exclusion")??;
        Ok(Self { task, stop })
    }

    /// Stops the node, and returns the time of the last successful handshake. Fails if it connected
    /// too rarely for a result, or if a session was resumed.
    pub async fn stop(self) -> Result<Option<Instant>> {
        self.stop.send_replace(true);
        let dialled = self.task.await?;
        for one in &dialled {
            ensure!(
                one.succeeded > 0 && one.refused > 0,
                "the excluded node connected too rarely: {dialled:?}"
            );
            ensure!(one.resumed == 0, "a session was resumed: {dialled:?}");
        }
        Ok(dialled.iter().filter_map(|one| one.last).max())
    }
}
