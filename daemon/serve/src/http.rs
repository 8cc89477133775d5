//! Serving axum routers on TLS connections and on plain listeners.

use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use axum::Router;
use futures::StreamExt as _;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use hyper_util::server::graceful::GracefulShutdown;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpListener;
use tokio::sync::{Semaphore, watch};
use tower::Service as _;
use verbund_api::Caller;
use verbund_tls::{Acceptor, Gate, Incoming};

/// Maximum size of a request's headers in bytes. Our own clients send less.
const MAX_HEADERS: u32 = 64 * 1024;
/// Time limit for the head of a request to arrive, also of the first one. It ends idle connections
/// of HTTP/1.1.
const ARRIVAL: Duration = Duration::from_secs(15);

/// Serves the administration listener until `stop`, then waits for open connections to end. Each
/// request carries its [`Caller`]. `streams` limits the open requests of a connection.
pub async fn serve_admin(
    mut acceptor: Acceptor,
    router: Router,
    streams: u32,
    mut stop: watch::Receiver<bool>,
) {
    let open = GracefulShutdown::new();
    loop {
        let accepted = tokio::select! {
            accepted = acceptor.next() => accepted,
            _ = stop.wait_for(|stop| *stop) => break,
        };
        let Some(accepted) = accepted else { break };

        let caller = Caller::from_certificate(accepted.peer.as_ref().map(|peer| peer.id.clone()));
        let remote = accepted.stream.caller().remote;
        serve_connection(
            accepted.stream,
            router.clone(),
            Extensions { caller: Some(caller), source: remote.ip() },
            Bounds { arrival: ARRIVAL, streams, lifetime: None },
            &open,
            (),
        );
    }

    open.shutdown().await;
}

/// Serves joining sites until `stop`. Each request carries its source as an [`IpAddr`].
pub async fn serve_joins(
    mut joins: Incoming,
    router: Router,
    streams: u32,
    mut stop: watch::Receiver<bool>,
) {
    let open = GracefulShutdown::new();
    loop {
        let connection = tokio::select! {
            connection = joins.next() => connection,
            _ = stop.wait_for(|stop| *stop) => break,
        };
        let Some(Ok(connection)) = connection else { break };
        let source = connection.caller().remote.ip();
        let bounds = Bounds { arrival: ARRIVAL, streams, lifetime: None };
        serve_connection(
            connection,
            router.clone(),
            Extensions { caller: None, source },
            bounds,
            &open,
            (),
        );
    }
    open.shutdown().await;
}

/// Bounds of a listener without TLS.
#[derive(Clone, Copy)]
pub struct PlainLimits {
    /// Maximum number of open connections. Further clients wait in the kernel's accept queue, which
    /// uses no file descriptor of this process.
    pub connections: usize,
    /// Maximum number of open connections of one address. Further ones are closed at once, so that
    /// one client cannot use up all connections.
    pub connections_per_source: usize,
    /// Time limit for the head of a request to arrive.
    pub arrival: Duration,
    /// Time limit for a connection. Without it, idle ones of HTTP/2 would keep their places.
    pub lifetime: Duration,
}

impl Default for PlainLimits {
    fn default() -> Self {
        Self {
            connections: 256,
            connections_per_source: 64,
            arrival: Duration::from_secs(10),
            lifetime: Duration::from_secs(5 * 60),
        }
    }
}

/// Serves a listener without TLS until `stop`: metrics, probes, revocation lists.
pub async fn serve_plain(
    listener: TcpListener,
    router: Router,
    limits: PlainLimits,
    mut stop: watch::Receiver<bool>,
) {
    let (open, places) = (GracefulShutdown::new(), Arc::new(Semaphore::new(limits.connections)));
    let gate = Gate::new(verbund_tls::Limits {
        connections: usize::MAX,
        connections_per_source: limits.connections_per_source,
        ..verbund_tls::Limits::default()
    });

    loop {
        let accepted = async {
            let place = places.clone().acquire_owned().await;
            let (stream, remote) = listener.accept().await?;
            verbund_tls::prepare(&stream)?;
            Ok::<_, std::io::Error>((stream, remote, place))
        };
        let accepted = tokio::select! {
            accepted = accepted => accepted,
            _ = stop.wait_for(|stop| *stop) => break,
        };

        match accepted {
            Ok((stream, remote, place)) => {
                let Some(mut slot) = gate.enter(remote.ip()) else { continue };
                // There is no handshake to wait for.
                slot.settle();
                let bounds =
                    Bounds { arrival: limits.arrival, streams: 8, lifetime: Some(limits.lifetime) };
                let extensions = Extensions { caller: None, source: remote.ip() };
                serve_connection(stream, router.clone(), extensions, bounds, &open, (place, slot));
            }
            Err(error) => {
                // Too many open files, most likely: some will be closed.
                tracing::warn!(%error, "cannot accept a connection; retrying");
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        }
    }

    open.shutdown().await;
}

#[derive(Clone)]
struct Extensions {
    caller: Option<Caller>,
    source: IpAddr,
}

/// Bounds of a connection.
struct Bounds {
    arrival: Duration,
    /// Requests that it may have open.
    streams: u32,
    lifetime: Option<Duration>,
}

/// Serves a connection in a task of its own, which holds `place` until the connection ends.
fn serve_connection(
    connection: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    router: Router,
    extensions: Extensions,
    Bounds { arrival, streams, lifetime }: Bounds,
    open: &GracefulShutdown,
    place: impl Send + 'static,
) {
    let extensions = Arc::new(extensions);
    let asked = Arc::new(AtomicBool::new(false));
    let has_asked = asked.clone();
    let service =
        hyper::service::service_fn(move |mut request: hyper::Request<hyper::body::Incoming>| {
            asked.store(true, Ordering::Relaxed);
            if let Some(caller) = &extensions.caller {
                request.extensions_mut().insert(caller.clone());
            }
            request.extensions_mut().insert(extensions.source);
            router.clone().call(request)
        });

    let mut builder = Builder::new(TokioExecutor::new());
    builder.http1().timer(TokioTimer::new()).header_read_timeout(arrival);
    builder
        .http2()
        .timer(TokioTimer::new())
        .max_header_list_size(MAX_HEADERS)
        .max_concurrent_streams(streams)
        .max_pending_accept_reset_streams(Some(32))
        .keep_alive_interval(Duration::from_secs(30))
        .keep_alive_timeout(Duration::from_secs(20));

    let connection =
        builder.serve_connection_with_upgrades(TokioIo::new(connection), service).into_owned();
    let watched = open.watch(connection);
    tokio::spawn(async move {
        let _place = place;
        let mut watched = std::pin::pin!(watched);
        // The limits of HTTP begin with the first byte.
        let ended = match tokio::time::timeout(arrival, watched.as_mut()).await {
            Ok(ended) => ended,
            Err(_) if has_asked.load(Ordering::Relaxed) => match lifetime {
                Some(lifetime) => tokio::time::timeout(lifetime, watched).await.unwrap_or(Ok(())),
                None => watched.await,
            },
            Err(_) => {
                tracing::debug!("closing an idle connection");
                return;
            }
        };
        if let Err(error) = ended {
            // Clients disconnect all the time, so this is only for debugging.
            tracing::debug!(error, "connection closed by the client");
        }
    });
}

#[cfg(test)]
mod tests {
    use std::net::SocketAddr;

    use axum::routing::get;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::{TcpSocket, TcpStream};

    use super::*;

    const REQUEST: &[u8] = b"GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";

    async fn serve(limits: PlainLimits) -> (SocketAddr, watch::Sender<bool>) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let (stop, stopped) = watch::channel(false);
        tokio::spawn(serve_plain(
            listener,
            Router::new().route("/", get(|| async { "ok" })),
            limits,
            stopped,
        ));
        (address, stop)
    }

    /// Returns everything that arrives until the other side closes the connection.
    async fn answer(mut stream: TcpStream) -> String {
        let mut answer = String::new();
        stream.read_to_string(&mut answer).await.unwrap();
        answer
    }

    #[tokio::test]
    async fn connections_without_a_whole_request_are_closed() {
        let limits = PlainLimits { arrival: Duration::from_millis(50), ..PlainLimits::default() };
        let (address, _stop) = serve(limits).await;
        for (sent, closed_with) in
            [(&b""[..], ""), (&REQUEST[..20], ""), (b"GET / HTTP/1.1\r\nHost: x\r\n\r\n", "ok")]
        {
            let mut stream = TcpStream::connect(address).await.unwrap();
            stream.write_all(sent).await.unwrap();
            // Without the limit it would stay open.
            let answer =
                tokio::time::timeout(Duration::from_secs(20), answer(stream)).await.unwrap();
            assert!(answer.ends_with(closed_with), "{answer}");
        }
    }

    #[tokio::test]
    async fn one_address_cannot_take_all_connections() {
        let limits =
            PlainLimits { connections: 3, connections_per_source: 2, ..PlainLimits::default() };
        let (address, _stop) = serve(limits).await;
        let _idle = [
            TcpStream::connect(address).await.unwrap(),
            TcpStream::connect(address).await.unwrap(),
        ];
        let refused = TcpStream::connect(address).await.unwrap();
        assert_eq!(answer(refused).await, "");
        let other = TcpSocket::new_v4().unwrap();
        other.bind("127.0.0.2:0".parse().unwrap()).unwrap();
        let mut other = other.connect(address).await.unwrap();
        other.write_all(REQUEST).await.unwrap();
        assert!(answer(other).await.ends_with("ok"));
    }

    #[tokio::test]
    async fn further_connections_wait_for_a_place() {
        let limits = PlainLimits {
            connections: 2,
            arrival: Duration::from_secs(60),
            ..PlainLimits::default()
        };
        let (address, _stop) = serve(limits).await;
        let idle = [
            TcpStream::connect(address).await.unwrap(),
            TcpStream::connect(address).await.unwrap(),
        ];
        let mut third = TcpStream::connect(address).await.unwrap();
        third.write_all(REQUEST).await.unwrap();
        let mut answered = std::pin::pin!(answer(third));
        assert!(tokio::time::timeout(Duration::from_millis(200), answered.as_mut()).await.is_err());
        drop(idle);
        assert!(answered.await.ends_with("ok"));
    }
}
