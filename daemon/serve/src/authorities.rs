//! Warnings about CAs. They come long before an issuing CA or a root expires, because sites that
//! were founded together would lose their certificates at the same time, and with them the
//! connections that they need to agree on anything.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

use time::OffsetDateTime;
use verbund_api::status::Notice;
use verbund_identity::key_id;
use verbund_join::CA_ENDED;
use verbund_keys::{Anchor, Certificate, SiteKeys};
use verbund_machine::State;
use verbund_model::instant::rfc3339;
use verbund_model::resource::{Der, Millis};
use verbund_model::{KeyId, NodeId, SiteName};
use verbund_texts::t;
use verbund_tls::Trust;

use crate::notice::notice;

const DAY: Millis = 24 * 60 * 60 * 1000;
/// How long before its expiry an issuing CA should be renewed. It is valid for a year.
const CA_AHEAD: Millis = 60 * DAY;
/// The same for a root. Operators must fetch it from its safe, and coordinators must approve a new
/// one.
const ROOT_AHEAD: Millis = 180 * DAY;

/// Warns of this site's CAs that expire soon or have expired, and of certificates that other
/// systems cannot check.
pub fn warnings(keys: &Mutex<SiteKeys>, state: &State, now: Millis) -> Vec<Notice> {
    // A panic while the lock was held leaves the keys as they were.
    let keys = keys.lock().unwrap_or_else(PoisonError::into_inner);
    let (ca, anchor) = (keys.ca().certificate(), keys.anchor_certificate());
    let ends = match keys.anchor() {
        Anchor::OwnRoot => {
            let ca_ends = end(ca).and_then(|end| ca_notice(end, now));
            ca_ends
                .into_iter()
                .chain(end(anchor).and_then(|end| root_notice(end, now)))
                .collect::<Vec<_>>()
        }
        Anchor::AuthorityPki => {
            let site = state.site(&keys.trust_domain().site);
            let known = site.and_then(|site| as_agreed(&keys.ca().id(), &site.value.anchors));
            end(known.as_ref().unwrap_or(ca))
                .and_then(|end| anchor_notice(end, now))
                .into_iter()
                .collect()
        }
    };
    let unpublished = keys.publication().is_none().then(|| unpublished(ca));
    ends.into_iter().chain(unpublished).collect()
}

/// Warns of other sites' CAs whose expiry stops those sites, but only after their own operators
/// have had time to renew them. The state contains the roots, and each revocation list comes with
/// the certificate of its issuing CA. `connected` contains the nodes that this one reaches,
/// including itself.
pub fn of_others(
    trust: &Trust,
    state: &State,
    own: &SiteName,
    connected: &BTreeSet<NodeId>,
    now: Millis,
) -> Vec<Notice> {
    let lists = trust.lists();
    let ends = |ders: &mut dyn Iterator<Item = &Vec<u8>>| {
        ders.filter_map(|der| end(&Certificate::from_der(der.clone()).ok()?)).max()
    };

    let others = state
        .sites()
        .map(|site| &site.value)
        .filter(|site| site.standing.is_member() && site.name != *own);
    let warnings = others.flat_map(|site| {
        let issuing = key_id(&site.issuing_key);
        let known_by_ca = as_agreed(&issuing, &site.anchors).is_some();
        let anchor = ends(&mut site.anchors.iter().map(|anchor| &anchor.0));
        let ca = ends(
            &mut lists.iter().filter(|held| held.list.issuer == issuing).map(|held| &held.issuer),
        );

        let anchor = anchor.and_then(|end| {
            let of = if known_by_ca { Authority::AnchoredCa } else { Authority::Root };
            other(&site.name, of, end, now)
        });
        let ca =
            ca.filter(|_| !known_by_ca).and_then(|end| other(&site.name, Authority::Ca, end, now));

        // A renewed certificate arrives with the next list, hours later. A connected site must
        // already have a valid one.
        let mut nodes = state.active_nodes().filter(|(_, of)| of.value.name == site.name);
        let is_connected = nodes.any(|(node, _)| connected.contains(&node.value.id));
        anchor
            .into_iter()
            .chain(ca)
            .filter(move |warning| warning.name != CA_ENDED || !is_connected)
    });
    warnings.collect()
}

/// A CA of another site, by the way in which it is renewed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Authority {
    Root,
    Ca,
    /// A CA below an authority's PKI that is itself the site's trust anchor.
    AnchoredCa,
}

fn other(site: &SiteName, of: Authority, end: Millis, now: Millis) -> Option<Notice> {
    let (what, name, command, ahead) = match of {
        Authority::Root => (
            "root",
            "site-root-expires",
            "verbund keys rotate root prepare --out root.json",
            ROOT_AHEAD / 2,
        ),
        Authority::AnchoredCa if now < end => {
            ("ca", "issuing-ca-expires", "verbund keys rotate ca prepare", CA_AHEAD / 2)
        }
        Authority::Ca | Authority::AnchoredCa => {
            ("ca", "issuing-ca-expires", "verbund keys rotate ca renew", CA_AHEAD / 2)
        }
    };
    let (subject, named) = (Some(format!("site {site}")), site.to_string());
    if now >= end {
        return Some(notice(CA_ENDED, end, subject, || {
            t!(
                "notice-site-ca-ended",
                what = what,
                site = named.as_str(),
                end = rfc3339(end),
                command = command
            )
        }));
    }
    let since = end.saturating_sub(ahead);
    (now >= since).then(|| {
        notice(name, since, subject, || {
            t!(
                "notice-site-ca-ends",
                what = what,
                site = named.as_str(),
                end = rfc3339(end),
                command = command
            )
        })
    })
}

/// Returns when the site's own CAs and the newest revocation list of its issuing CA expire, for
/// metrics.
pub fn ends(keys: &Mutex<SiteKeys>, trust: &Trust) -> Vec<(&'static str, Millis)> {
    // A panic while the lock was held leaves the keys as they were.
    let keys = keys.lock().unwrap_or_else(PoisonError::into_inner);
    let root = match keys.anchor() {
        Anchor::OwnRoot => end(keys.anchor_certificate()),
        Anchor::AuthorityPki => None,
    };
    let lists = trust.lists().into_iter().filter(|held| held.list.issuer == keys.ca().id());
    let list = lists
        .filter_map(|held| u64::try_from(held.list.next_update).ok())
        .max()
        .map(|end| end * 1000);
    let all =
        [("issuing-ca", end(keys.ca().certificate())), ("root", root), ("revocation-list", list)];
    all.into_iter().filter_map(|(name, end)| Some((name, end?))).collect()
}

/// Returns the certificate by which the federation knows a CA that is an anchor. The authority's
/// PKI may have issued another one for the same key since, which nobody uses.
fn as_agreed(ca: &KeyId, anchors: &[Der]) -> Option<Certificate> {
    let certificates = anchors.iter().filter_map(|der| Certificate::from_der(der.0.clone()).ok());
    certificates
        .into_iter()
        .find(|certificate| certificate.info().is_ok_and(|info| info.key_id == Some(*ca)))
}

/// Warns that certificates do not contain the address of their revocation list (TR-03116-TS,
/// TLS_CERT_04).
fn unpublished(ca: &Certificate) -> Notice {
    let since = ca.info().map_or(0, |info| millis(info.not_before));
    notice("revocation-list-unpublished", since, None, || t!("notice-ca-unpublished"))
}

fn end(certificate: &Certificate) -> Option<Millis> {
    Some(millis(certificate.info().ok()?.not_after))
}

/// Converts a time to milliseconds since 1970.
fn millis(time: OffsetDateTime) -> Millis {
    u64::try_from(time.unix_timestamp()).unwrap_or(0).saturating_mul(1000)
}

fn ca_notice(end: Millis, now: Millis) -> Option<Notice> {
    ending("issuing-ca-expires", end, CA_AHEAD, now, |end| t!("notice-ca-ends", end = end))
}

fn anchor_notice(end: Millis, now: Millis) -> Option<Notice> {
    if now >= end {
        return ca_notice(end, now);
    }
    ending("issuing-ca-expires", end, CA_AHEAD, now, |end| t!("notice-anchor-ends", end = end))
}

fn root_notice(end: Millis, now: Millis) -> Option<Notice> {
    ending("site-root-expires", end, ROOT_AHEAD, now, |end| t!("notice-root-ends", end = end))
}

fn ending(
    name: &str,
    end: Millis,
    ahead: Millis,
    now: Millis,
    say: impl Fn(String) -> String,
) -> Option<Notice> {
    let since = end.saturating_sub(ahead);
    (now >= since).then(|| notice(name, since, None, || say(rfc3339(end))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use verbund_keys::{Signer as _, SoftwareKey, issue_ca, make_root};
    use verbund_model::Algorithm;

    #[test]
    fn ca_expiry_is_reported_months_before() {
        let end = 1_000 * DAY;
        assert_eq!(ca_notice(end, end - CA_AHEAD - 1), None);
        let said = ca_notice(end, end - CA_AHEAD).unwrap();
        assert_eq!((said.name.as_str(), said.since), ("issuing-ca-expires", end - CA_AHEAD));
        assert!(
            said.message.en.contains(&rfc3339(end))
                && said.message.de.contains("keys rotate ca renew")
        );
        assert!(ca_notice(end, end + DAY).is_some(), "the warning continues after the expiry");
        assert_eq!(root_notice(end, end - ROOT_AHEAD - 1), None);
        assert!(root_notice(end, end - ROOT_AHEAD).is_some());
    }

    #[test]
    fn other_sites_are_warned_later_than_the_owner() {
        let (site, end) = ("sued".parse().unwrap(), 1_000 * DAY);
        assert_eq!(
            other(&site, Authority::Ca, end, end - CA_AHEAD),
            None,
            "the site's own operators are warned first"
        );
        let soon = other(&site, Authority::Ca, end, end - 30 * DAY).unwrap();
        assert_eq!(
            (soon.name.as_str(), soon.subject.as_deref()),
            ("issuing-ca-expires", Some("site sued"))
        );
        let ended = other(&site, Authority::Ca, end, end).unwrap();
        assert_eq!((ended.name.as_str(), ended.since), (CA_ENDED, end));
        assert!(
            ended.message.en.contains("issuing CA of sued")
                && ended.message.de.contains("keys rotate ca renew")
        );
        let root = other(&site, Authority::Root, end, end).unwrap();
        assert!(
            root.message.en.contains("root of sued")
                && root.message.de.contains("keys rotate root prepare")
        );
    }

    #[test]
    fn anchored_ca_expires_with_its_agreed_certificate() {
        let domain = "berlin.verbund".parse().unwrap();
        let [authority, ca] = [(); 2].map(|()| SoftwareKey::generate(Algorithm::P384).unwrap());
        let (now, day) = (OffsetDateTime::now_utc(), std::time::Duration::from_secs(86_400));
        let above = make_root(&authority, &domain, 900 * day, now).unwrap();
        let certify =
            |days| issue_ca(&authority, &above, ca.public_key(), &domain, days * day, now).unwrap();
        let (agreed, later) = (certify(30), certify(300));
        let anchors = [&above, &agreed].map(|one| Der(one.der().to_vec()));
        let id = later.info().unwrap().key_id.unwrap();
        assert_eq!(as_agreed(&id, &anchors), Some(agreed));
        let said = anchor_notice(1_000 * DAY, 1_000 * DAY - CA_AHEAD).unwrap();
        assert!(
            said.message.en.contains("keys rotate ca prepare")
                && said.message.de.contains("ca prepare")
        );
    }
}
