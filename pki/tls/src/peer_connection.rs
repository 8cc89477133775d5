//! A TLS connection that can be closed at any time, for example when its peer is excluded.

use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::SystemTime;

use rustls::CommonState;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio_rustls::TlsStream;
use tonic::transport::server::Connected;

use crate::alpn::Alpn;
use crate::limits::ConnectionSlot;
use crate::peer::{Caller, Direction, Peer};
use crate::switch::Switch;
use crate::trust::{Registration, Trust};
use crate::trust_error::TrustError;
use crate::verify::{Role, Verified};

/// Maximum number of bytes that a peer may send on an idle reverse connection. HTTP/2 starts with a
/// SETTINGS frame of a few dozen bytes (RFC 9113, 3.4).
const MAX_EARLY: usize = 4096;

/// A TLS connection. Reads and writes fail once its peer is no longer trusted.
#[derive(Debug)]
pub struct PeerConnection {
    tls: TlsStream<TcpStream>,
    /// Bytes that the peer sent while the connection was idle.
    early: Vec<u8>,
    /// Number of bytes in `early` that were already read.
    handed: usize,
    switch: Arc<Switch>,
    caller: Caller,
    _registration: Option<Registration>,
    slot: Option<ConnectionSlot>,
}

pub(crate) struct Agreed {
    pub(crate) remote: SocketAddr,
    pub(crate) alpn: Alpn,
    pub(crate) direction: Direction,
}

impl PeerConnection {
    /// Creates a connection to a member of the federation. `trust` can close it.
    pub(crate) fn of_member(
        tls: TlsStream<TcpStream>,
        agreed: &Agreed,
        trust: &Arc<Trust>,
    ) -> Result<Self, TrustError> {
        let role = match agreed.direction {
            Direction::Accepted => Role::Client,
            Direction::Dialled => Role::Server,
        };
        let state = tls.get_ref().1;
        let chain =
            state.peer_certificates().ok_or(TrustError::Local("the peer has no certificate"))?;
        let chain: Vec<_> = chain.iter().map(|der| der.clone().into_owned()).collect();
        let peer = Arc::new(describe(trust.verify(&chain, role)?, agreed, state));
        let switch = Arc::new(Switch::default());
        let registration = trust.adopt(chain, role, peer.clone(), switch.clone())?;
        Ok(Self::new(tls, agreed, Some(peer), switch, Some(registration)))
    }

    /// Creates a connection to a pinned server. No change of trust closes it, because there is no
    /// bundle yet.
    pub(crate) fn pinned(tls: TlsStream<TcpStream>, agreed: &Agreed, verified: Verified) -> Self {
        let peer = Arc::new(describe(verified, agreed, tls.get_ref().1));
        Self::new(tls, agreed, Some(peer), Arc::default(), None)
    }

    /// Creates a connection to a client without a certificate.
    pub(crate) fn anonymous(
        tls: TlsStream<TcpStream>,
        agreed: &Agreed,
        trust: &Arc<Trust>,
    ) -> Result<Self, TrustError> {
        let switch = Arc::new(Switch::default());
        let registration = trust.adopt_anonymous(switch.clone())?;
        Ok(Self::new(tls, agreed, None, switch, Some(registration)))
    }

    fn new(
        tls: TlsStream<TcpStream>,
        agreed: &Agreed,
        peer: Option<Arc<Peer>>,
        switch: Arc<Switch>,
        registration: Option<Registration>,
    ) -> Self {
        let caller = Caller { peer, alpn: agreed.alpn, remote: agreed.remote };
        Self {
            tls,
            early: Vec::new(),
            handed: 0,
            switch,
            caller,
            _registration: registration,
            slot: None,
        }
    }

    #[must_use]
    pub fn caller(&self) -> &Caller {
        &self.caller
    }

    /// Returns the peer, if it has a certificate.
    #[must_use]
    pub fn peer(&self) -> Option<&Arc<Peer>> {
        self.caller.peer.as_ref()
    }

    pub(crate) fn hold(&mut self, slot: ConnectionSlot) {
        self.slot = Some(slot);
    }

    pub(crate) fn switch(&self) -> &Arc<Switch> {
        &self.switch
    }

    /// Watches an idle connection and returns the reason once it has ended. Keeps the received
    /// bytes for the first reader. Must be polled again after each wake-up.
    pub(crate) fn poll_dead(&mut self, cx: &mut Context<'_>) -> Poll<io::Error> {
        loop {
            if let Err(error) = self.switch.check() {
                return Poll::Ready(error);
            }

            let mut space = [0; 512];
            let mut buffer = ReadBuf::new(&mut space);
            match Pin::new(&mut self.tls).poll_read(cx, &mut buffer) {
                Poll::Pending => match self.switch.wait_reading(cx) {
                    Ok(()) => return Poll::Pending,
                    Err(error) => return Poll::Ready(error),
                },
                Poll::Ready(Err(error)) => return Poll::Ready(error),
                Poll::Ready(Ok(())) if buffer.filled().is_empty() => {
                    return Poll::Ready(io::ErrorKind::UnexpectedEof.into());
                }
                Poll::Ready(Ok(())) if self.early.len() + buffer.filled().len() > MAX_EARLY => {
                    return Poll::Ready(io::Error::other(
                        "the peer sent too much data on an idle connection",
                    ));
                }
                Poll::Ready(Ok(())) => self.early.extend_from_slice(buffer.filled()),
            }
        }
    }

    fn writing<T>(&self, cx: &Context<'_>, poll: Poll<io::Result<T>>) -> Poll<io::Result<T>> {
        if poll.is_pending() {
            self.switch.wait_writing(cx)?;
        }
        poll
    }
}

impl Drop for PeerConnection {
    fn drop(&mut self) {
        self.switch.kill("this side closed the connection");
    }
}

fn describe(verified: Verified, agreed: &Agreed, state: &CommonState) -> Peer {
    Peer {
        id: verified.id,
        direction: agreed.direction,
        remote: agreed.remote,
        alpn: agreed.alpn,
        fingerprint: verified.leaf.fingerprint,
        key: verified.leaf.key,
        not_after: verified.leaf.not_after,
        suite: state
            .negotiated_cipher_suite()
            .map_or(rustls::CipherSuite::Unknown(0), |suite| suite.suite()),
        group: state
            .negotiated_key_exchange_group()
            .map_or(rustls::NamedGroup::Unknown(0), |group| group.name()),
        since: SystemTime::now(),
    }
}

impl AsyncRead for PeerConnection {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let connection = self.get_mut();
        connection.switch.check()?;

        if connection.handed < connection.early.len() {
            connection.switch.mark_used()?;
            let rest = &connection.early[connection.handed..];
            let count = rest.len().min(buf.remaining());
            buf.put_slice(&rest[..count]);
            connection.handed += count;
            if connection.handed == connection.early.len() {
                connection.early = Vec::new();
                connection.handed = 0;
            }
            return Poll::Ready(Ok(()));
        }

        let before = buf.filled().len();
        let poll = Pin::new(&mut connection.tls).poll_read(cx, buf);
        if poll.is_pending() {
            connection.switch.wait_reading(cx)?;
            return Poll::Pending;
        }

        ready!(poll)?;
        if buf.filled().len() > before {
            // Do not return data that arrived while the connection was being closed.
            if let Err(error) = connection.switch.mark_used() {
                buf.set_filled(before);
                return Poll::Ready(Err(error));
            }
        }
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for PeerConnection {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<io::Result<usize>> {
        let connection = self.get_mut();
        connection.switch.check()?;
        let poll = Pin::new(&mut connection.tls).poll_write(cx, buf);
        connection.writing(cx, poll)
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bufs: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let connection = self.get_mut();
        connection.switch.check()?;
        let poll = Pin::new(&mut connection.tls).poll_write_vectored(cx, bufs);
        connection.writing(cx, poll)
    }

    fn is_write_vectored(&self) -> bool {
        self.tls.is_write_vectored()
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let connection = self.get_mut();
        connection.switch.check()?;
        let poll = Pin::new(&mut connection.tls).poll_flush(cx);
        connection.writing(cx, poll)
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let connection = self.get_mut();
        // An excluded peer must not get any more data, not even a close message.
        connection.switch.check()?;
        let poll = Pin::new(&mut connection.tls).poll_shutdown(cx);
        connection.writing(cx, poll)
    }
}

impl Connected for PeerConnection {
    type ConnectInfo = Caller;

    fn connect_info(&self) -> Caller {
        self.caller.clone()
    }
}
