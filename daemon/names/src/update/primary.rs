//! A TCP connection to the primary name server of a zone. Every request is signed, and every
//! response is verified.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use hickory_proto::op::{Message, MessageType, OpCode, Query, ResponseCode};
use hickory_proto::rr::rdata::TXT;
use hickory_proto::rr::rdata::tsig::{TsigAlgorithm, TsigError};
use hickory_proto::rr::{Name, RData, Record, RecordType, TSigner};
use tokio::net::{TcpStream, ToSocketAddrs, lookup_host};
use tokio::time::timeout;
use verbund_config::{UpdateAlgorithm, UpdateKey};
use verbund_model::HostName;

use super::marker::Marker;
use super::{Change, Fault, Records};
use crate::wire::{self, read_message, write_message};

/// Time limit for connecting, and for each response.
const TIMEOUT: Duration = Duration::from_secs(5);
/// Seconds by which the clocks may differ, as RFC 8945 recommends.
const FUDGE: u16 = 300;

pub struct Primary {
    stream: TcpStream,
    zone: Name,
    signer: TSigner,
}

impl Primary {
    /// Connects to the first address of `server` that answers.
    pub async fn connect(
        server: impl ToSocketAddrs,
        zone: &HostName,
        key: &UpdateKey,
    ) -> Result<Self, Fault> {
        let algorithm = match key.algorithm {
            UpdateAlgorithm::HmacSha256 => TsigAlgorithm::HmacSha256,
            UpdateAlgorithm::HmacSha384 => TsigAlgorithm::HmacSha384,
            UpdateAlgorithm::HmacSha512 => TsigAlgorithm::HmacSha512,
        };
        let signer =
            TSigner::new(key.secret().to_vec(), algorithm, wire::dns_name(&key.name), FUDGE);
        let signer = signer.map_err(|_| Fault::Key)?;

        let connect = async {
            Ok::<_, Fault>(verbund_tls::connect_to_any(lookup_host(server).await?.collect()).await?)
        };
        let stream = timeout(TIMEOUT, connect).await??;
        Ok(Self { stream, zone: wire::name(zone), signer })
    }

    /// Returns the marker and the addresses of `host`. Returns `None` if another sender changed
    /// them between the queries.
    pub async fn read(&mut self, host: &HostName) -> Result<Option<Records>, Fault> {
        let texts = self.marker_texts(host).await?;
        let mut addresses = BTreeMap::new();
        for kind in [RecordType::A, RecordType::AAAA] {
            for record in self.query(host, wire::name(host), kind).await? {
                match record.data {
                    RData::A(address) => addresses.insert(IpAddr::V4(address.0), record.ttl),
                    RData::AAAA(address) => addresses.insert(IpAddr::V6(address.0), record.ttl),
                    _ => None,
                };
            }
        }
        // A server may return several records in any order.
        let again = self.marker_texts(host).await?;
        let is_same = again.len() == texts.len() && again.iter().all(|text| texts.contains(text));
        Ok(is_same.then(|| Records { host: host.clone(), texts, addresses }))
    }

    /// Sends an update, and returns the server's response code.
    pub async fn send(&mut self, change: Change) -> Result<ResponseCode, Fault> {
        let mut update = Message::query();
        update.metadata.op_code = OpCode::Update;
        update.queries.push(Query::query(self.zone.clone(), RecordType::SOA));
        // An update uses the sections of a response under other names (RFC 2136, 2).
        (update.answers, update.authorities) = (change.prerequisites, change.updates);
        Ok(self.exchange(update).await?.response_code)
    }

    async fn marker_texts(&mut self, host: &HostName) -> Result<Vec<TXT>, Fault> {
        let records = self.query(host, Marker::name(host), RecordType::TXT).await?;
        let text =
            |record: Record| if let RData::TXT(text) = record.data { Some(text) } else { None };
        Ok(records.into_iter().filter_map(text).collect())
    }

    /// Returns the records of `name`, without those behind an alias. Errors name `host`.
    async fn query(
        &mut self,
        host: &HostName,
        name: Name,
        kind: RecordType,
    ) -> Result<Vec<Record>, Fault> {
        let mut query = Message::query();
        query.queries.push(Query::query(name.clone(), kind));
        let response = self.exchange(query).await?;
        match response.response_code {
            ResponseCode::NoError | ResponseCode::NXDomain if response.authoritative => {
                Ok(response.answers.into_iter().filter(|record| record.name == name).collect())
            }
            ResponseCode::NoError | ResponseCode::NXDomain => {
                Err(Fault::NotAuthoritative(host.clone()))
            }
            code => Err(Fault::Refused(host.clone(), code)),
        }
    }

    async fn exchange(&mut self, mut request: Message) -> Result<Message, Fault> {
        let now = SystemTime::now().duration_since(UNIX_EPOCH).map_err(|_| Fault::Clock)?.as_secs();
        let mut verifier = request.finalize(&self.signer, now).ok().flatten().ok_or(Fault::Key)?;
        let bytes = request.to_vec().map_err(std::io::Error::other)?;

        timeout(TIMEOUT, write_message(&mut self.stream, &bytes)).await??;
        let bytes = timeout(TIMEOUT, read_message(&mut self.stream, u16::MAX)).await??;
        let response = Message::from_vec(&bytes).map_err(|_| Fault::Unverified)?;

        let signature = &response.signature().ok_or(Fault::Unverified)?.data;
        // A server cannot sign that it lacks the key. So these errors only select the text of the
        // failure.
        match signature.error {
            Some(TsigError::BadTime) => return Err(Fault::Clock),
            Some(_) => return Err(Fault::Key),
            None if signature.time.abs_diff(now) > u64::from(signature.fudge) => {
                return Err(Fault::Clock);
            }
            None => {}
        }

        // The response's signature covers that of the request, so an earlier response does not
        // pass.
        verifier.verify(&bytes).map_err(|_| Fault::Unverified)?;
        if response.message_type != MessageType::Response || response.id != request.id {
            return Err(Fault::Unverified);
        }
        Ok(response)
    }
}
