//! Answers the guards of this cluster over UDP.

use std::collections::BTreeMap;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use tokio::net::UdpSocket;
use tokio::time::Instant;
use verbund_guard::wire;
use verbund_keys::Signer;
use verbund_lease::{Denied, Grant, Question};
use verbund_tls::Repeats;

use crate::state::Shared;

/// The maximum number of answers to one address in each [`WINDOW`]. A guard asks up to four times a
/// second, and the guards of a whole node may share its address.
const MAX_ANSWERS: u32 = 1_000;
const WINDOW: Duration = Duration::from_secs(1);

/// Decides what guards may do. Clones share the agent.
#[derive(Clone)]
pub struct GuardService(pub(crate) Arc<Shared>);

impl GuardService {
    /// Decides whether a container may run, and for how long from the moment at which the guard
    /// sent its question.
    pub fn answer(&self, question: &Question) -> Result<Grant, Denied> {
        self.0.answer(question)
    }
}

/// Answers guards on a socket, with signatures of the agent's key. Returns only when the socket
/// fails.
pub async fn serve_guards(
    socket: UdpSocket,
    service: GuardService,
    signer: Arc<dyn Signer>,
) -> io::Error {
    let mut desk = Desk::new(service, signer);
    let mut bytes = [0; wire::QUESTION + 1];
    loop {
        let (length, from) = match socket.recv_from(&mut bytes).await {
            Ok(received) => received,
            // An earlier answer did not reach its guard, which has exited. Others may still ask.
            Err(error) if error.kind() == io::ErrorKind::ConnectionRefused => continue,
            Err(error) => return error,
        };
        let Some(answer) = desk.answer(&bytes[..length], from.ip()) else { continue };
        if let Err(error) = socket.send_to(&answer, from).await {
            tracing::debug!(%error, %from, "cannot send an answer to a guard; the guard asks again");
        }
    }
}

/// Answers guards, and protects the agent from other senders. Every machine in the cluster's
/// network can send to the desk, and each signature costs processor time. So the desk only answers
/// questions that a guard of this cluster may ask, and limits the number of answers to each
/// address.
struct Desk {
    service: GuardService,
    signer: Arc<dyn Signer>,
    /// Answers since `since`, by address.
    answered: BTreeMap<IpAddr, u32>,
    since: Instant,
    flooding: Repeats,
}

impl Desk {
    fn new(service: GuardService, signer: Arc<dyn Signer>) -> Self {
        Self {
            service,
            signer,
            answered: BTreeMap::new(),
            since: Instant::now(),
            flooding: Repeats::default(),
        }
    }

    /// Returns the answer to a datagram, or `None` if the datagram must not be answered.
    fn answer(&mut self, datagram: &[u8], from: IpAddr) -> Option<[u8; wire::ANSWER]> {
        let question = wire::decode_question(datagram).ok()?;
        if !self.service.0.may_have_guards(&question.workload) || !self.is_within_limit(from) {
            return None;
        }
        let decision = self.service.answer(&question);
        let sign = |message: &[u8]| match self.signer.sign(message) {
            Ok(signature) => signature.try_into().ok(),
            Err(error) => {
                tracing::error!(%error,
                    "cannot sign the answer to a guard; the guarded program stops when its lease ends, check the agent's key");
                None
            }
        };
        Some(wire::encode_answer(&question, &decision, sign))
    }

    /// Counts an answer. Returns false if the address has reached its limit for now.
    fn is_within_limit(&mut self, from: IpAddr) -> bool {
        if self.since.elapsed() >= WINDOW {
            (self.answered, self.since) = (BTreeMap::new(), Instant::now());
        }
        let answered = self.answered.entry(from).or_default();
        *answered += 1;
        if *answered <= MAX_ANSWERS {
            return true;
        }
        if let Some(unlogged) = self.flooding.due(&from.to_string(), std::time::Instant::now()) {
            tracing::warn!(%from, unlogged, "too many guard requests from one address; ignoring some of them");
        }
        false
    }
}

#[cfg(test)]
mod tests;
