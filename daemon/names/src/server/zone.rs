//! Finds the records that answer a question.

use std::collections::BTreeSet;
use std::net::IpAddr;

use hickory_proto::op::{Message, Query, ResponseCode};
use hickory_proto::rr::rdata::{CNAME, HINFO, NS, SOA};
use hickory_proto::rr::{DNSClass, Name, RData, Record, RecordType};
use verbund_model::HostName;
use verbund_model::resource::DnsZone;

use super::Directory;
use crate::wire::{address_data, dns_name, name};

/// Seconds for which resolvers may remember that a name or an address does not exist. A workload
/// between two copies has no address, so this time adds to its outage.
const NEGATIVE_TTL: u32 = 1;
/// Seconds for which resolvers may keep the name servers of a zone, their addresses, and ACME
/// aliases.
const SERVER_TTL: u32 = 300;

/// The content of a name in a zone.
enum Node {
    /// Addresses with their TTL.
    Host(BTreeSet<IpAddr>, u32),
    /// A CNAME record, which answers questions of every type.
    Alias(Name),
    /// The name has no addresses, but is the zone's own or has names below it. NXDOMAIN would deny
    /// those, too (RFC 8020).
    Empty,
    Missing,
    /// The directory is too old to tell.
    Unknown,
}

/// Adds the records for `query` to `response`, and returns the response code.
pub fn answer(directory: &impl Directory, query: &Query, response: &mut Message) -> ResponseCode {
    let kind = query.query_type;
    if query.query_class != DNSClass::IN || matches!(kind, RecordType::AXFR | RecordType::IXFR) {
        return ResponseCode::Refused;
    }
    let Some((host, is_whole)) = host_suffix(&query.name) else { return ResponseCode::Refused };
    let Some(zone) = directory.zone_of(&host).filter(|zone| !zone.servers.is_empty()) else {
        return ResponseCode::Refused;
    };

    // Records carry the name as it was asked, because resolvers compare its case to detect forged
    // responses.
    let owner = &query.name;
    let is_apex = is_whole && host == zone.name;
    let mut code = ResponseCode::NoError;
    match kind {
        RecordType::SOA if is_apex => response.answers.push(soa(directory, zone, owner.clone())),
        RecordType::NS if is_apex => servers(zone, owner, response),
        _ => match if is_whole {
            node(directory, zone, &host)
        } else {
            challenge(zone, owner, &host)
        } {
            Node::Unknown => return ResponseCode::ServFail,
            Node::Missing => code = ResponseCode::NXDomain,
            Node::Host(..) if kind == RecordType::ANY => {
                response.answers.push(instead_of_all(owner))
            }
            Node::Empty if kind == RecordType::ANY && is_apex => {
                response.answers.push(instead_of_all(owner))
            }
            Node::Host(all, ttl) => {
                response.answers.extend(
                    addresses(owner, &all, ttl).filter(|record| record.record_type() == kind),
                );
            }
            Node::Alias(target) => {
                response.answers.push(Record::from_rdata(
                    owner.clone(),
                    SERVER_TTL,
                    RData::CNAME(CNAME(target)),
                ));
            }
            Node::Empty => {}
        },
    }

    if response.answers.is_empty() {
        response.authorities.push(soa(directory, zone, name(&zone.name)));
    }
    response.metadata.authoritative = true;
    code
}

/// Returns the longest end of `asked` that is a host name, and true if that is all of it. Other
/// names, such as `_dmarc.fach.example`, have no addresses, but may be in a zone.
fn host_suffix(asked: &Name) -> Option<(HostName, bool)> {
    let is_plain =
        |label: &&[u8]| label.iter().all(|byte| byte.is_ascii_alphanumeric() || *byte == b'-');
    let labels: Vec<&[u8]> = asked.iter().collect();
    let first_plain = labels.len() - labels.iter().rev().copied().take_while(is_plain).count();
    let text = String::from_utf8(labels[first_plain..].join(&b'.')).ok()?.to_ascii_lowercase();
    let mut ends =
        std::iter::successors(Some(text.as_str()), |end| Some(end.split_once('.')?.1)).enumerate();
    ends.find_map(|(skipped, end)| Some((end.parse().ok()?, first_plain + skipped == 0)))
}

fn node(directory: &impl Directory, zone: &DnsZone, host: &HostName) -> Node {
    // Name servers come first, so that a workload cannot take the name of one.
    if let Some(addresses) = zone.servers.get(host) {
        return Node::Host(addresses.clone(), SERVER_TTL);
    }
    let target = directory.target(host);
    // An old directory also lacks new names and copies, so it must not deny them.
    let needs_current =
        target.as_ref().is_none_or(|target| target.exclusive || target.addresses.is_empty());
    if needs_current && !directory.is_current() {
        return Node::Unknown;
    }
    if let Some(target) = target {
        return Node::Host(target.addresses, target.ttl);
    }
    let mut of_zone = zone.servers.keys().chain(zone.acme_aliases.keys());
    let is_parent = directory.has_names_below(host) || of_zone.any(|other| other.is_in(host));
    if is_parent || *host == zone.name { Node::Empty } else { Node::Missing }
}

/// Returns the alias if `asked` is the name of the ACME challenge for `host` (RFC 8555, 8.4).
fn challenge(zone: &DnsZone, asked: &Name, host: &HostName) -> Node {
    let is_challenge =
        asked.iter().next().is_some_and(|label| label.eq_ignore_ascii_case(b"_acme-challenge"));
    let is_of_host = asked.iter().count() == host.as_str().split('.').count() + 1;

    let alias = zone.acme_aliases.get(host).filter(|_| is_challenge && is_of_host);
    alias.map_or(Node::Missing, |target| Node::Alias(dns_name(target)))
}

fn addresses(owner: &Name, all: &BTreeSet<IpAddr>, ttl: u32) -> impl Iterator<Item = Record> {
    all.iter().map(move |address| Record::from_rdata(owner.clone(), ttl, address_data(*address)))
}

fn servers(zone: &DnsZone, owner: &Name, response: &mut Message) {
    for (server, all) in &zone.servers {
        response.answers.push(Record::from_rdata(
            owner.clone(),
            SERVER_TTL,
            RData::NS(NS(name(server))),
        ));
        if server.is_in(&zone.name) {
            response.additionals.extend(addresses(&name(server), all, SERVER_TTL));
        }
    }
}

fn soa(directory: &impl Directory, zone: &DnsZone, owner: Name) -> Record {
    let apex = name(&zone.name);
    let primary = zone.servers.keys().next().map_or_else(|| apex.clone(), name);
    let mailbox = apex.prepend_label("hostmaster").unwrap_or(apex);
    // Only secondary servers use the three timers, and there are none. These are the usual values.
    let data =
        SOA::new(primary, mailbox, directory.serial(), 86_400, 7_200, 3_600_000, NEGATIVE_TTL);
    Record::from_rdata(owner, NEGATIVE_TTL, RData::SOA(data))
}

/// Returns the small record that answers the type ANY (RFC 8482, 4.2).
fn instead_of_all(owner: &Name) -> Record {
    Record::from_rdata(
        owner.clone(),
        NEGATIVE_TTL,
        RData::HINFO(HINFO::new("RFC8482".to_owned(), String::new())),
    )
}
