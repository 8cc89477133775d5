//! Converts reasons to phrases: what is wrong, what was found, and what was wanted.

use std::collections::BTreeSet;

use verbund_model::phrase::{self, Phrase, ToPhrase, Whole};
use verbund_model::resource::{ClusterStanding, KubernetesVersion, Operator, Standing};

use crate::reason::{Compute, Reason};

impl ToPhrase for Reason {
    fn to_phrase(&self) -> Phrase {
        let (found, wanted) = (self.found(), self.wanted());
        match self {
            Self::Excluded { site } | Self::SiteLost { site } => {
                phrase::site_is(site, found, wanted)
            }
            Self::SiteStanding { .. } => phrase::own_site_is(found, wanted),
            Self::OrganisationStanding { organisation, .. } => {
                let organisation =
                    organisation.as_ref().map_or_else(phrase::unknown, ToPhrase::to_phrase);
                phrase::organisation_is(organisation, found, wanted)
            }
            Self::ClusterStanding { .. } => phrase::cluster_stands(found, wanted),
            Self::NotObserved => phrase::not_measured(wanted),
            Self::NotReady { .. } => phrase::cluster_is(found, wanted),
            Self::Zone { .. } => phrase::zone_is(found, wanted),
            Self::Schutzbedarf { .. } => phrase::protection_need_is(found, wanted),
            Self::Confidentiality { .. } => phrase::serves_at_most(found, wanted),
            Self::Stage { .. } => phrase::stage_is(found, wanted),
            Self::Country { .. } => phrase::country_is(found, wanted),
            Self::PublicControl { .. } => phrase::operator_is(found, wanted),
            Self::Evidence { kind, .. } => phrase::evidence_is(text(kind), found, wanted),
            Self::Networks { .. } => phrase::reached_from(found, wanted),
            Self::Kubernetes { .. } => phrase::kubernetes_is(found, wanted),
            Self::ApiKinds { .. } => phrase::unknown_kinds(wanted),
            Self::Snapshots { .. } => phrase::no_snapshots(found, wanted),
            Self::ClusterKinds { .. } => phrase::cluster_kinds_are(found, wanted),
            Self::StorageClasses { .. } => phrase::storage_classes_are(found, wanted),
            Self::IngressClasses { .. } => phrase::ingress_classes_are(found, wanted),
            Self::Label { key, .. } => phrase::label_is(key, found, wanted),
            Self::AllowedSites { .. } => phrase::site_not_allowed(found, wanted),
            Self::LicenceVeto { .. } => phrase::licence_refused(found, wanted),
            Self::NotHosted { site, organisation } => phrase::not_hosted(site, organisation),
            Self::Stopped { site } => phrase::stopped_by_site(site),
            Self::Share { resource, wanted: 0, .. } => {
                phrase::share_needs_amount(compute(*resource))
            }
            Self::Share { resource, .. } => {
                phrase::share_is_short(phrase::free_are(compute(*resource), found, wanted))
            }
            Self::Consent { customer, .. } => phrase::consent_is(customer, found, wanted),
            Self::Secrets { site, .. } => phrase::secrets_opened(site, found, wanted),
            Self::ExtendedResource { name, .. } => phrase::free_are(name, found, wanted),
            Self::Capacity { resource, .. } => phrase::free_are(compute(*resource), found, wanted),
            Self::Lease { .. } => phrase::lease_is(found, wanted),
            Self::SameSite { other, .. } => phrase::site_has_copy(found, other, wanted),
            Self::Distance { other, .. } => phrase::distance_is(other, found, wanted),
        }
    }
}

impl Reason {
    /// Returns what was found.
    #[must_use]
    pub fn found(&self) -> Phrase {
        match self {
            Self::SiteStanding { found } | Self::OrganisationStanding { found, .. } => {
                standing(*found)
            }
            Self::SiteLost { .. } => phrase::lost(),
            Self::Excluded { .. } => phrase::excluded_member(),
            Self::ClusterStanding { found: ClusterStanding::Active } => phrase::active(),
            Self::ClusterStanding { found: ClusterStanding::Cordoned } => phrase::cordoned(),
            Self::NotObserved | Self::ApiKinds { .. } | Self::NotHosted { .. } => phrase::nothing(),
            Self::NotReady { impairment } if impairment.is_empty() => phrase::not_ready(),
            Self::NotReady { impairment } => phrase::not_ready_for(impairment),
            Self::Zone { found, .. } => text(found),
            Self::Schutzbedarf { found, .. } => text(found),
            Self::Confidentiality { found, .. } => text(found),
            Self::Stage { found, .. } => text(found),
            Self::Country { found } => found.as_ref().map_or_else(phrase::unknown, text),
            Self::PublicControl { found: Some(Operator::Public) } => phrase::publicly_run(),
            Self::PublicControl { found: Some(Operator::Private) } => phrase::privately_run(),
            Self::PublicControl { found: None } => phrase::unknown(),
            Self::Evidence { expired, .. } => expired.map_or_else(phrase::never_attested, |end| {
                phrase::expired_at(Phrase::UnixTime(end))
            }),
            Self::Networks { found, .. } => list(found),
            Self::Kubernetes { found, .. } => text(found),
            Self::ClusterKinds { found, .. } => list(found),
            Self::StorageClasses { found, .. }
            | Self::IngressClasses { found, .. }
            | Self::Snapshots { found, .. } => list(found),
            Self::Label { found, .. } => found.as_ref().map_or_else(phrase::nothing, text),
            Self::AllowedSites { found, .. } => text(found),
            Self::LicenceVeto { reason } => text(reason),
            Self::Consent { found, .. } => found.as_ref().map_or_else(phrase::no_consent, list),
            Self::Secrets { found, .. } => list(found),
            Self::ExtendedResource { found, .. }
            | Self::Capacity { found, .. }
            | Self::Share { found, .. } => text(found),
            Self::Lease { closed } => closed.map_or_else(phrase::no_lease, phrase::ended_lease),
            Self::SameSite { site, .. } | Self::Stopped { site } => text(site),
            Self::Distance { found, .. } => found.map_or_else(phrase::unknown, phrase::kilometres),
        }
    }

    /// Returns what was wanted.
    #[must_use]
    pub fn wanted(&self) -> Phrase {
        match self {
            Self::SiteStanding { .. }
            | Self::OrganisationStanding { .. }
            | Self::ClusterStanding { .. } => phrase::active(),
            Self::SiteLost { .. } => phrase::present(),
            Self::Excluded { .. } => phrase::a_member(),
            Self::NotObserved | Self::NotReady { .. } => phrase::ready(),
            Self::Zone { wanted, .. } => text(wanted),
            Self::Schutzbedarf { wanted, .. } => text(wanted),
            Self::Confidentiality { wanted, .. } => text(wanted),
            Self::Stage { wanted, .. } => text(wanted),
            Self::Country { .. } => "DE".to_phrase(),
            Self::PublicControl { .. } => phrase::publicly_run(),
            Self::Evidence { .. } => phrase::valid(),
            Self::Networks { missing, .. } => list(missing),
            Self::Kubernetes { min, max, .. } => range(*min, *max).to_phrase(),
            Self::ApiKinds { missing } | Self::ClusterKinds { missing, .. } => list(missing),
            Self::StorageClasses { missing, .. } | Self::IngressClasses { missing, .. } => {
                list(missing)
            }
            Self::Snapshots { wanted, .. } if wanted.is_empty() => phrase::some_class(),
            Self::Snapshots { wanted, .. } => phrase::one_of_classes(list(wanted)),
            Self::Label { wanted, .. } => text(wanted),
            Self::AllowedSites { wanted, .. } => list(wanted),
            Self::LicenceVeto { .. } | Self::Stopped { .. } => phrase::not_refused(),
            Self::NotHosted { organisation, .. } => text(organisation),
            Self::Consent { wanted, .. } => text(wanted),
            Self::Secrets { missing, .. } => list(missing),
            Self::ExtendedResource { wanted, .. }
            | Self::Capacity { wanted, .. }
            | Self::Share { wanted, .. } => text(wanted),
            Self::Lease { .. } => phrase::open_lease(),
            Self::SameSite { .. } => phrase::another_site(),
            Self::Distance { wanted, exception: false, .. } => phrase::kilometres(wanted),
            Self::Distance { wanted, exception: true, .. } => {
                phrase::kilometres_or_exception(wanted)
            }
        }
    }
}

fn standing(standing: Option<Standing>) -> Phrase {
    match standing {
        None => phrase::unknown(),
        Some(Standing::Active) => phrase::active(),
        Some(Standing::Suspended) => phrase::suspended_member(),
        Some(Standing::Leaving) => phrase::leaving_federation(),
        Some(Standing::Left) => phrase::left_federation(),
        Some(Standing::Excluded) => phrase::excluded_member(),
    }
}

fn compute(resource: Compute) -> Phrase {
    match resource {
        Compute::CpuMillis => phrase::cpu(),
        Compute::MemoryBytes => phrase::memory(),
        Compute::StorageBytes => phrase::storage(),
        Compute::Pods => phrase::pods(),
    }
}

fn range(min: Option<KubernetesVersion>, max: Option<KubernetesVersion>) -> String {
    match (min, max) {
        (Some(min), Some(max)) => format!("{min} – {max}"),
        (Some(min), None) => format!("≥ {min}"),
        (None, Some(max)) => format!("≤ {max}"),
        (None, None) => "–".to_owned(),
    }
}

fn text<T: ToString + ?Sized>(value: &T) -> Phrase {
    Phrase::Text(value.to_string())
}

fn list<T: ToString>(items: &BTreeSet<T>) -> Phrase {
    if items.is_empty() {
        return phrase::nothing();
    }
    Phrase::List(items.iter().map(|item| Whole(text(item))).collect())
}
