//! DNS zones, the addresses of clusters, and the names of workloads.

use std::collections::BTreeSet;
use std::net::IpAddr;

use verbund_model::Refusal;
use verbund_model::phrase::{self};
use verbund_model::resource::{
    Address, Cluster, ClusterAddresses, DnsZone, Organisation, UserRole, Workload,
};

use super::form;
use crate::authority::{Needed, cluster_of};
use crate::command_context::{CommandContext, invalid, within};
use crate::format::NEIGHBOURS;
use crate::limits::{
    MAX_ACME_ALIASES, MAX_ADDRESSES, MAX_CLUSTER_ADDRESSES, MAX_NAME_SERVERS, MAX_TTL, MAX_ZONES,
};
use crate::state::State;
use crate::written::Written;

impl Written for DnsZone {
    const MAX_COUNT: u64 = MAX_ZONES;

    fn writer<'a>(&'a self, _: &'a State) -> Needed<'a> {
        Needed::Coordinator
    }

    fn check(&self, _before: Option<&Self>, context: &CommandContext<'_>) -> Result<(), Refusal> {
        for organisation in &self.organisations {
            context.existing::<Organisation>(organisation)?;
        }
        if self.servers.is_empty() && self.updates.is_none() {
            return Err(invalid("servers", phrase::zone_without_servers()));
        }
        within(|| phrase::number_of("servers"), self.servers.len() as u64, MAX_NAME_SERVERS)?;
        for (server, addresses) in &self.servers {
            let field = format!("servers.{server}");
            check_addresses(&field, addresses)?;
            if addresses.is_empty() && server.is_in(&self.name) {
                return Err(invalid(&field, phrase::server_needs_address()));
            }
        }

        within(
            || phrase::number_of("acmeAliases"),
            self.acme_aliases.len() as u64,
            MAX_ACME_ALIASES,
        )?;
        if let Some(host) =
            self.acme_aliases.keys().find(|host| self.servers.is_empty() || !host.is_in(&self.name))
        {
            return Err(invalid(&format!("acmeAliases.{host}"), phrase::alias_not_served()));
        }

        let server = self.updates.as_ref().map(|updates| &updates.server);
        match server.filter(|server| server.contains('=') || server.parse::<Address>().is_err()) {
            Some(_) => Err(invalid("updates.server", phrase::not_host_and_port())),
            None => Ok(()),
        }
    }
}

impl Written for ClusterAddresses {
    const MAX_COUNT: u64 = MAX_CLUSTER_ADDRESSES;

    fn writer<'a>(&'a self, state: &'a State) -> Needed<'a> {
        Needed::Role(UserRole::Plattformbetreiber, cluster_of(state, &self.cluster))
    }

    fn check(&self, _before: Option<&Self>, context: &CommandContext<'_>) -> Result<(), Refusal> {
        context.existing::<Cluster>(&self.cluster)?;
        self.addresses
            .iter()
            .try_for_each(|(network, all)| check_addresses(&format!("addresses.{network}"), all))
    }
}

fn check_addresses(field: &str, addresses: &BTreeSet<IpAddr>) -> Result<(), Refusal> {
    within(|| phrase::number_of(field), addresses.len() as u64, MAX_ADDRESSES)?;
    match addresses.iter().find(|address| address.is_unspecified() || address.is_multicast()) {
        Some(address) => Err(form::wrong(field, &address.to_string(), phrase::address_of_host())),
        None => Ok(()),
    }
}

impl State {
    /// Checks that each name of a workload is free, and in a zone that lists its organisation.
    pub(super) fn check_names(&self, workload: &Workload) -> Result<(), Refusal> {
        let names = &workload.spec.names;
        within(|| phrase::number_of("spec.names"), names.len() as u64, self.limits().names)?;

        for (number, name) in names.iter().enumerate() {
            form::number(&format!("spec.names[{number}].ttl"), name.ttl.into(), 1, MAX_TTL.into())?;
            let (host, organisation) = (&name.host, &workload.organisation);
            let owner = self.index.hosts.get(host).filter(|owner| **owner != workload.name);
            let twice = names[..number].iter().any(|earlier| earlier.host == *host);

            let problem = match (self.zone_of(host), owner.or(twice.then_some(&workload.name))) {
                (None, _) => phrase::name_without_zone(host),
                (Some(zone), _) if !zone.organisations.contains(organisation) => {
                    phrase::zone_of_others(&zone.name, organisation)
                }
                (Some(zone), _) if zone.servers.contains_key(host) => {
                    phrase::name_of_server(host, &zone.name)
                }
                (_, Some(owner))
                    if self.format() >= NEIGHBOURS
                        && self.last_owner(owner).is_some_and(|other| other != organisation) =>
                {
                    phrase::host_is_taken(host)
                }
                (_, Some(owner)) => phrase::name_is_taken(owner, host),
                (Some(_), None) => continue,
            };
            return Err(invalid(&format!("spec.names[{number}].host"), problem));
        }
        Ok(())
    }
}
