//! The other sites of a federation, as reported by the pinned site. They are asked when the pinned
//! site does not answer.
//!
//! Trust anchors come only from a linearizable read at the site that the user pinned, never from a
//! site that was itself learned. They expire after a week, so that excluded sites are no longer
//! asked after that time. Before the first such read, pins of other sites that the user entered are
//! used as well.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use verbund_identity::TrustDomain;
use verbund_model::resource::{Address, Millis};
use verbund_model::{Hash, SiteName};

use super::Context;

/// How long learned sites are used.
const USED_FOR: Millis = 7 * 24 * 60 * 60 * 1000;
/// Age at which they are read again.
const FRESH_FOR: Millis = 10 * 60 * 1000;

/// The sites that were learned, and the time of the read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Learned {
    /// The log index of the state from which they were read.
    pub index: u64,
    /// When they were read, in milliseconds since 1970 by the local clock.
    pub time: Millis,
    pub sites: Vec<OtherSite>,
    /// The number of coordinators that must agree. It is needed for signing when no site can be
    /// reached.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub needed: Option<Needed>,
}

/// The number of coordinators that must agree, for one version of their set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Needed {
    pub version: u64,
    pub threshold: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct OtherSite {
    /// The trust domain that its nodes must belong to.
    #[serde(with = "text")]
    pub trust_domain: TrustDomain,
    /// Pins of its trust anchors.
    pub pins: BTreeSet<Hash>,
    /// HTTP APIs of its nodes, as listed in the state. May be empty.
    #[serde(with = "super::addresses", default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<Address>,
}

impl Learned {
    /// Returns true if the sites should be read again.
    #[must_use]
    pub fn is_due(&self, now: Millis) -> bool {
        now.abs_diff(self.time) > FRESH_FOR
    }

    /// Returns true if the sites may still be used.
    #[must_use]
    pub fn counts(&self, now: Millis) -> bool {
        now.abs_diff(self.time) <= USED_FOR
    }
}

/// Another site that can be asked, with the data that identifies it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alternative {
    pub name: SiteName,
    /// The trust domain to which its nodes must belong. `None` if the user entered the pin. Then
    /// only the pin is checked.
    pub trust_domain: Option<TrustDomain>,
    /// Pins of its trust anchors.
    pub pins: BTreeSet<Hash>,
    /// HTTP APIs of its nodes without duplicates. Those that the user entered come first.
    pub addresses: Vec<Address>,
}

impl Context {
    /// Returns the other sites that can be asked at `now`, each with all its known addresses.
    #[must_use]
    pub fn other_sites(&self, now: Millis) -> Vec<Alternative> {
        let counts = self.learned.as_ref().filter(|learned| learned.counts(now));
        let learned = counts.iter().flat_map(|learned| &learned.sites).map(|site| Alternative {
            name: site.trust_domain.site.clone(),
            trust_domain: Some(site.trust_domain.clone()),
            pins: site.pins.clone(),
            addresses: self.addresses_of(&site.trust_domain.site, &site.addresses),
        });

        // Pins that the user entered are used while there is no valid list of sites. A site that
        // was not in the last list stays excluded, even after that list has expired.
        let gone = |name: &SiteName| {
            self.learned
                .as_ref()
                .is_some_and(|all| all.sites.iter().all(|site| site.trust_domain.site != *name))
        };
        let said = self.other_pins.iter().filter(|(name, _)| counts.is_none() && !gone(name));
        let said = said.map(|(name, pin)| Alternative {
            name: name.clone(),
            trust_domain: None,
            pins: [*pin].into(),
            addresses: self.addresses_of(name, &[]),
        });

        learned.chain(said).filter(|site| !site.addresses.is_empty()).collect()
    }

    /// Returns the sites for which the user entered an address, but which cannot be asked at `now`,
    /// because their pin is not known.
    #[must_use]
    pub fn unknown_others(&self, now: Millis) -> BTreeSet<&str> {
        let known = self.other_sites(now);
        let names = self.others.iter().map(|address| address.network.as_str());
        names.filter(|name| known.iter().all(|site| site.name.as_str() != *name)).collect()
    }

    /// Returns the addresses of a site, however long ago they were learned. A site without any may
    /// be the pinned one.
    pub(crate) fn last_addresses(&self, site: &SiteName) -> Vec<Address> {
        let mut learned = self.learned.iter().flat_map(|learned| &learned.sites);
        let learned = learned.find(|other| other.trust_domain.site == *site);
        let known = self.addresses_of(site, learned.map_or(&[], |other| &other.addresses));
        if known.is_empty() { self.addresses.clone() } else { known }
    }

    /// Returns the user's and the learned addresses of a site, without duplicates.
    fn addresses_of(&self, site: &SiteName, learned: &[Address]) -> Vec<Address> {
        let own = self.others.iter().filter(|address| address.network == site.as_str());
        let mut all: Vec<Address> = Vec::new();
        for address in own.chain(learned) {
            if all.iter().all(|there| there.authority() != address.authority()) {
                all.push(address.clone());
            }
        }
        all
    }

    /// Stores the sites that were learned through the context `through`, if this context is still
    /// the same and does not contain newer ones.
    pub fn learn(&mut self, through: &Self, learned: Learned) {
        let same = (self.federation, self.pin) == (through.federation, through.pin);
        if same && self.learned.as_ref().is_none_or(|known| known.index <= learned.index) {
            self.learned = Some(learned);
        }
    }
}

/// Reads and writes a trust domain as text.
mod text {
    use serde::{Deserialize as _, Deserializer, Serializer, de};
    use verbund_identity::TrustDomain;

    pub fn serialize<S: Serializer>(
        domain: &TrustDomain,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.collect_str(domain)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<TrustDomain, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use verbund_model::FederationId;

    use super::*;

    fn learned(index: u64, time: Millis) -> Learned {
        let site = |name: &str, addresses: &[&str]| OtherSite {
            trust_domain: format!("{name}.dvc").parse().unwrap(),
            pins: [Hash([3; 32])].into(),
            addresses: addresses.iter().map(|text| text.parse().unwrap()).collect(),
        };
        Learned {
            index,
            time,
            sites: vec![site("sued", &["api=10.0.0.2:7101"]), site("west", &[])],
            needed: None,
        }
    }

    fn context() -> Context {
        Context {
            addresses: vec!["127.0.0.1:7101".parse().unwrap()],
            federation: FederationId(Hash([1; 32])),
            pin: Hash([2; 32]),
            key: None,
            others: Vec::new(),
            other_pins: Default::default(),
            learned: None,
        }
    }

    #[test]
    fn learned_sites_expire_after_a_week() {
        let mut context = context();
        assert!(context.other_sites(0).is_empty());
        context.learn(&context.clone(), learned(5, 1_000));
        let names = |context: &Context, now| -> Vec<String> {
            context
                .other_sites(now)
                .iter()
                .map(|site| site.trust_domain.as_ref().unwrap().to_string())
                .collect()
        };
        assert_eq!(names(&context, 1_000), ["sued.dvc"]);
        context.others.push("west=10.0.0.3:7101".parse().unwrap());
        // An address alone is not enough, because the trust anchor of this site is not known.
        context.others.push("evil=10.0.0.4:7101".parse().unwrap());
        assert_eq!(names(&context, 1_000 + USED_FOR), ["sued.dvc", "west.dvc"]);
        assert!(names(&context, 1_001 + USED_FOR).is_empty());
    }

    #[test]
    fn duplicate_addresses_are_merged() {
        let mut context = context();
        context.others =
            ["sued=10.0.0.2:7101", "sued=10.0.0.9:7101"].map(|text| text.parse().unwrap()).into();
        context.learn(&context.clone(), learned(5, 1_000));
        let sites = context.other_sites(1_000);
        let addresses: Vec<String> =
            sites[0].addresses.iter().map(|address| address.authority()).collect();
        assert_eq!(addresses, ["10.0.0.2:7101", "10.0.0.9:7101"]);
    }

    #[test]
    fn entered_pin_counts_until_sites_are_learned() {
        let mut context = context();
        context.others =
            ["sued=10.0.0.2:7101", "ost=10.0.0.4:7101"].map(|text| text.parse().unwrap()).into();
        assert!(context.other_sites(0).is_empty());
        assert_eq!(context.unknown_others(0), ["ost", "sued"].into());

        context.other_pins =
            ["sued", "ost"].map(|name| (name.parse().unwrap(), Hash([7; 32]))).into();
        let pins = |context: &Context, now| -> Vec<(String, Hash)> {
            let sites = context.other_sites(now);
            sites.iter().map(|site| (site.name.to_string(), *site.pins.first().unwrap())).collect()
        };
        assert_eq!(
            pins(&context, 0),
            [("ost".to_owned(), Hash([7; 32])), ("sued".to_owned(), Hash([7; 32]))]
        );
        assert!(context.unknown_others(0).is_empty());

        // The pinned site does not list ost, and has another anchor for sued.
        context.learn(&context.clone(), learned(5, 1_000));
        assert_eq!(pins(&context, 1_000), [("sued".to_owned(), Hash([3; 32]))]);

        // The list has expired, but ost stays excluded.
        assert_eq!(pins(&context, 1_001 + USED_FOR), [("sued".to_owned(), Hash([7; 32]))]);
    }

    #[test]
    fn outdated_or_foreign_sites_are_not_stored() {
        let mut context = context();
        let pinned = context.clone();
        context.learn(&pinned, learned(5, 1));
        context.learn(&pinned, learned(4, 2));
        assert_eq!(context.learned.as_ref().unwrap().index, 5);
        let other = Context { pin: Hash([9; 32]), ..pinned.clone() };
        context.learn(&other, learned(6, 3));
        assert_eq!(context.learned.as_ref().unwrap().index, 5);
        context.learn(&pinned, learned(6, 4));
        let text = serde_saphyr::to_string(&context).unwrap();
        assert_eq!(serde_saphyr::from_str::<Context>(&text).unwrap(), context, "{text}");
    }
}
