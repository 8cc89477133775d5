//! TCP settings that detect a lost peer even if nothing is sent.

use std::io;
use std::time::Duration;

use socket2::{SockRef, TcpKeepalive};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

/// Idle time before the first keepalive probe.
const IDLE: Duration = Duration::from_secs(15);
const INTERVAL: Duration = Duration::from_secs(5);
/// Number of unanswered probes after which the connection is closed.
const RETRIES: u32 = 3;
/// Time after which the connection is closed if sent data is not acknowledged (RFC 5482).
#[cfg(target_os = "linux")]
const USER_TIMEOUT: Duration = Duration::from_secs(30);
/// Time for a peer to receive the last data before the socket is closed.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);
/// Maximum number of bytes to read and discard in that time.
const MAX_DISCARDED: u64 = 64 * 1024;

/// Closes a socket so that the peer receives the last data, such as a TLS alert. In TLS 1.3, a
/// client may already send data while its certificate is being rejected. Closing a socket with
/// unread data causes a reset, which the client would see instead of the alert.
pub(crate) async fn finish(mut stream: TcpStream) {
    let heard = async {
        stream.shutdown().await?;
        tokio::io::copy(&mut stream.take(MAX_DISCARDED), &mut tokio::io::sink()).await
    };
    // Close the socket anyway if the peer is too slow or gone.
    let _ = tokio::time::timeout(CLOSE_TIMEOUT, heard).await;
}

/// Configures a connected socket to detect a peer that is lost or does not read. Fails if the
/// socket is closed.
pub fn prepare(stream: &TcpStream) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let socket = SockRef::from(stream);
    socket.set_tcp_keepalive(
        &TcpKeepalive::new().with_time(IDLE).with_interval(INTERVAL).with_retries(RETRIES),
    )?;
    #[cfg(target_os = "linux")]
    socket.set_tcp_user_timeout(Some(USER_TIMEOUT))?;
    Ok(())
}
