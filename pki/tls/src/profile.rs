//! Converts the federation's crypto profile for rustls. No other algorithms are offered or
//! accepted.

use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock};

use rustls::crypto::aws_lc_rs::{cipher_suite, default_provider, kx_group};
use rustls::crypto::{CryptoProvider, SupportedKxGroup, WebPkiSupportedAlgorithms};
use rustls::{SignatureScheme, SupportedCipherSuite};
use verbund_model::resource::{CryptoProfile, Group, Suite};

/// Signature algorithms for certificates, revocation lists and handshakes.
static ALGORITHMS: WebPkiSupportedAlgorithms = WebPkiSupportedAlgorithms {
    all: &[webpki::aws_lc_rs::ECDSA_P256_SHA256, webpki::aws_lc_rs::ECDSA_P384_SHA384],
    mapping: &[
        (SignatureScheme::ECDSA_NISTP384_SHA384, &[webpki::aws_lc_rs::ECDSA_P384_SHA384]),
        (SignatureScheme::ECDSA_NISTP256_SHA256, &[webpki::aws_lc_rs::ECDSA_P256_SHA256]),
    ],
};

static PROVIDER: LazyLock<Arc<CryptoProvider>> =
    LazyLock::new(|| provider_of(&CryptoProfile::default(), &Abilities::default()));

/// Anchors that are being replaced. Each comes with the keys of the CAs that are still valid below
/// it, so a stolen key of such an anchor cannot certify new CAs.
#[must_use]
pub fn provider() -> Arc<CryptoProvider> {
    PROVIDER.clone()
}

/// Algorithms that this process supports: all that are compiled in, or fewer by configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Abilities {
    pub groups: BTreeSet<Group>,
    pub suites: BTreeSet<Suite>,
}

impl Default for Abilities {
    fn default() -> Self {
        Self {
            groups: Group::ALL.iter().copied().collect(),
            suites: Suite::ALL.iter().copied().collect(),
        }
    }
}

/// Returns the provider with all algorithms that the profile allows and this process supports, in
/// the profile's order. If there are none, every handshake fails.
pub(crate) fn provider_of(profile: &CryptoProfile, can: &Abilities) -> Arc<CryptoProvider> {
    Arc::new(CryptoProvider {
        cipher_suites: profile
            .suites
            .iter()
            .filter(|one| can.suites.contains(one))
            .map(|one| suite(*one))
            .collect(),
        kx_groups: profile
            .groups
            .iter()
            .filter(|one| can.groups.contains(one))
            .map(|one| group(*one))
            .collect(),
        signature_verification_algorithms: ALGORITHMS,
        ..default_provider()
    })
}

fn suite(suite: Suite) -> SupportedCipherSuite {
    match suite {
        Suite::Aes128 => cipher_suite::TLS13_AES_128_GCM_SHA256,
        Suite::Aes256 => cipher_suite::TLS13_AES_256_GCM_SHA384,
    }
}

fn group(group: Group) -> &'static dyn SupportedKxGroup {
    match group {
        Group::Secp256r1 => kx_group::SECP256R1,
        Group::Secp384r1 => kx_group::SECP384R1,
        Group::Secp256r1MlKem768 => kx_group::SECP256R1MLKEM768,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustls::NamedGroup;

    #[test]
    fn provider_offers_supported_groups_in_the_profiles_order() {
        let names = |provider: &CryptoProvider| {
            provider.kx_groups.iter().map(|g| g.name()).collect::<Vec<_>>()
        };
        let all = [NamedGroup::secp256r1MLKEM768, NamedGroup::secp384r1, NamedGroup::secp256r1];
        assert_eq!(names(&provider()), all);
        let classical = Abilities {
            groups: [Group::Secp256r1, Group::Secp384r1].into(),
            ..Abilities::default()
        };
        assert_eq!(names(&provider_of(&CryptoProfile::default(), &classical)), all[1..]);
        let hybrid = CryptoProfile {
            version: 2,
            groups: vec![Group::Secp256r1MlKem768],
            ..CryptoProfile::default()
        };
        assert_eq!(names(&provider_of(&hybrid, &Abilities::default())), all[..1]);
        assert!(names(&provider_of(&hybrid, &classical)).is_empty());
    }
}
