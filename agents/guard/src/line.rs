//! The connection to the agent.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::os::fd::{AsFd, BorrowedFd};

use crate::wire::ANSWER;

/// One non-blocking socket for each address of the agent. A question that cannot be sent counts as
/// lost, because the next one follows soon.
#[derive(Debug)]
pub struct Line {
    desks: Vec<SocketAddr>,
    sockets: Vec<UdpSocket>,
}

impl Line {
    pub fn new(desks: Vec<SocketAddr>) -> Self {
        let mut line = Self { desks, sockets: Vec::new() };
        line.renew();
        line
    }

    /// Opens new sockets with other ports. An address translation on the network path may still
    /// remember an agent that no longer runs. An address without a route is tried again the next
    /// time.
    pub fn renew(&mut self) {
        self.sockets = self.desks.iter().filter_map(|desk| open(*desk).ok()).collect();
    }

    pub fn ask(&mut self, question: &[u8]) {
        if self.sockets.len() < self.desks.len() {
            self.renew();
        }
        for socket in &self.sockets {
            // All failures are treated as a lost question, because the next one follows soon and a
            // grant counts from the moment of sending.
            let _lost = socket.send(question);
        }
    }

    /// Returns the sockets to wait for.
    pub fn sockets(&self) -> impl Iterator<Item = BorrowedFd<'_>> {
        self.sockets.iter().map(AsFd::as_fd)
    }

    /// Returns received datagrams: at most 64, so that a flood cannot keep the guard from checking
    /// its clock.
    pub fn heard(&self) -> Vec<Vec<u8>> {
        let mut all = Vec::new();
        for socket in &self.sockets {
            // One byte longer than an answer, to recognise datagrams that are too long.
            let mut buffer = [0; ANSWER + 1];
            while all.len() < 64 {
                match socket.recv(&mut buffer) {
                    Ok(length) => all.push(buffer[..length].to_vec()),
                    // The address refused an earlier question (ICMP). That is reported once for
                    // each question, and an answer may follow.
                    Err(error) if error.kind() == io::ErrorKind::ConnectionRefused => {}
                    Err(_) => break,
                }
            }
        }
        all
    }
}

fn open(desk: SocketAddr) -> io::Result<UdpSocket> {
    let any = match desk {
        SocketAddr::V4(_) => IpAddr::V4(Ipv4Addr::UNSPECIFIED),
        SocketAddr::V6(_) => IpAddr::V6(Ipv6Addr::UNSPECIFIED),
    };
    let socket = UdpSocket::bind((any, 0))?;
    // The kernel drops datagrams from other addresses than the connected one.
    socket.connect(desk)?;
    socket.set_nonblocking(true)?;
    Ok(socket)
}
