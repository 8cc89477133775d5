//! Revocation lists from any source, including replayed and withheld ones.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use rustls::pki_types::UnixTime;
use rustls::time_provider::TimeProvider;
use verbund_tls::{ListUpdate, Role, Trust, TrustError};

use crate::ca::{Leaf, Site, bundle};
use crate::echo::{ended, ticks};
use crate::node::{Options, connect, name, start, start_as};

#[derive(Debug)]
struct Clock(Mutex<u64>);

impl Clock {
    fn days(&self, days: u64) {
        *self.0.lock().unwrap() += days * 86_400;
    }
}

impl TimeProvider for Clock {
    fn current_time(&self) -> Option<UnixTime> {
        Some(UnixTime::since_unix_epoch(Duration::from_secs(*self.0.lock().unwrap())))
    }
}

fn clock() -> Arc<Clock> {
    Arc::new(Clock(Mutex::new(UnixTime::now().as_secs())))
}

#[test]
fn replayed_list_does_not_undo_a_revocation() {
    let a = Site::new("a");
    let issued = a.issue(&Leaf::named("spiffe://a.fed/user/erika"));
    let trust = Trust::new(bundle(1, &[&a]));
    let empty = a.crl(&[], (-1, 3));
    let revoking = a.crl(&[issued.serial], (-1, 3));
    let check = || trust.check(&issued.chain, Role::Client);

    assert!(matches!(trust.take_list(&a.domain, &empty, &a.issuing), Ok(ListUpdate::New(_))));
    assert!(check().is_ok());

    assert!(matches!(trust.take_list(&a.domain, &revoking, &a.issuing), Ok(ListUpdate::New(_))));
    assert_eq!(trust.take_list(&a.domain, &revoking, &a.issuing), Ok(ListUpdate::Known));
    assert!(matches!(check(), Err(TrustError::Revoked { .. })));

    let replayed = trust.take_list(&a.domain, &empty, &a.issuing).unwrap_err().to_string();
    assert!(replayed.contains("only a later list is accepted"), "{replayed}");
    assert!(matches!(check(), Err(TrustError::Revoked { .. })), "the replay changed nothing");

    // A new bundle does not undo the revocation, and neither does restoring the lists in another
    // order.
    trust.set_bundle(bundle(2, &[&a])).unwrap();
    assert!(matches!(check(), Err(TrustError::Revoked { .. })));
    let again = Trust::new(bundle(1, &[&a]));
    again.restore_lists(
        [&revoking, &empty].map(|list| (a.domain.clone(), list.clone(), a.issuing.to_vec())),
    );
    assert!(matches!(again.check(&issued.chain, Role::Client), Err(TrustError::Revoked { .. })));

    // Positive control: without the revoking list, the certificate is accepted.
    let without = Trust::new(bundle(1, &[&a]));
    without.restore_lists([(a.domain.clone(), empty, a.issuing.to_vec())]);
    assert!(without.check(&issued.chain, Role::Client).is_ok());
}

#[test]
fn newer_incomplete_list_does_not_undo_a_revocation() {
    let a = Site::new("a");
    let (x, y) = (
        a.issue(&Leaf::named("spiffe://a.fed/user/x")),
        a.issue(&Leaf::named("spiffe://a.fed/user/y")),
    );
    let (with_x, with_y, complete) = (
        a.crl(&[x.serial], (-1, 3)),
        a.crl(&[y.serial], (-1, 3)),
        a.crl(&[x.serial, y.serial], (-1, 3)),
    );
    let revoked = |trust: &Trust| {
        [&x, &y].map(|one| {
            matches!(trust.check(&one.chain, Role::Client), Err(TrustError::Revoked { .. }))
        })
    };
    let (earlier, later) = (Trust::new(bundle(1, &[&a])), Trust::new(bundle(1, &[&a])));

    // Use both orders, and restart in between.
    for (trust, lists) in [(&earlier, [&with_x, &with_y]), (&later, [&with_y, &with_x])] {
        for list in lists {
            assert!(matches!(trust.take_list(&a.domain, list, &a.issuing), Ok(ListUpdate::New(_))));
        }
        assert_eq!(revoked(trust), [true, true]);
        assert_eq!(trust.take_list(&a.domain, &with_x, &a.issuing), Ok(ListUpdate::Known));
        let again = Trust::new(bundle(1, &[&a]));
        again.restore_lists(
            trust.lists().into_iter().map(|held| (held.domain, held.der, held.issuer)),
        );
        assert_eq!(revoked(&again), [true, true]);

        // A complete list replaces both.
        trust.take_list(&a.domain, &complete, &a.issuing).unwrap();
        assert_eq!((trust.lists().len(), revoked(trust)), (1, [true, true]));
    }

    // Positive control: the list of the disconnected node revokes only y.
    let only = Trust::new(bundle(1, &[&a]));
    only.take_list(&a.domain, &with_y, &a.issuing).unwrap();
    assert_eq!(revoked(&only), [false, true]);
}

#[test]
fn anchors_with_the_same_name_have_separate_lists() {
    let (old, new) = (Site::new("a"), Site::new("a"));
    let mut both = bundle(1, &[&old]);
    both.domains.get_mut(&old.domain).unwrap().anchors =
        vec![old.issuing.to_vec(), new.issuing.to_vec()];
    let trust = Trust::new(both);
    let leaf = Leaf::named("spiffe://a.fed/user/erika");
    let issued = [&old, &new].map(|site| [site.issue(&leaf), site.issue(&leaf)]);
    for (site, [_, revoked]) in [&old, &new].into_iter().zip(&issued) {
        trust
            .take_list(&site.domain, &site.crl(&[revoked.serial], (-1, 3)), &site.issuing)
            .unwrap();
    }
    for [good, revoked] in &issued {
        assert!(trust.check(&good.chain, Role::Client).is_ok());
        // The result is the same with and without the issuing CA in the chain.
        for chain in [&revoked.chain[..], &revoked.chain[..1]] {
            assert!(matches!(trust.check(chain, Role::Client), Err(TrustError::Revoked { .. })));
        }
    }
}

#[test]
fn recertified_ca_can_sign_lists() {
    let a = Site::new("a");
    let mut below_an_authority = bundle(1, &[&a]);
    below_an_authority.domains.get_mut(&a.domain).unwrap().anchors = vec![a.issuing.to_vec()];
    let trust = Trust::new(below_an_authority);
    let update = trust.take_list(&a.domain, &a.crl(&[], (-1, 3)), &a.certify_again());
    assert!(matches!(update, Ok(ListUpdate::New(_))), "{update:?}");
    // The list is forwarded with the original certificate, which every node has.
    assert_eq!(trust.lists()[0].issuer, a.issuing.to_vec());
    let stranger = Site::new("a");
    assert!(trust.take_list(&a.domain, &stranger.crl(&[], (-1, 3)), &stranger.issuing).is_err());
}

#[test]
fn expired_list_blocks_its_ca_until_it_is_renewed() {
    let (a, b) = (Site::new("a"), Site::new("b"));
    let (of_a, of_b) = (
        a.issue(&Leaf::named("spiffe://a.fed/user/u")),
        b.issue(&Leaf::named("spiffe://b.fed/user/u")),
    );
    let clock = clock();
    let trust = Trust::with_clock(bundle(1, &[&a, &b]), clock.clone());
    trust.take_list(&a.domain, &a.crl(&[], (-1, 2)), &a.issuing).unwrap();
    assert!(trust.check(&of_a.chain, Role::Client).is_ok());
    assert_eq!(trust.lists_run_out(&a.domain), []);
    clock.days(3);
    let refused = trust.check(&of_a.chain, Role::Client).unwrap_err();
    assert!(matches!(refused, TrustError::RevocationListExpired { .. }), "{refused}");
    assert_eq!(trust.lists_run_out(&a.domain).len(), 1);
    assert!(
        trust.check(&of_b.chain, Role::Client).is_ok(),
        "one site's list must not affect another site"
    );
    // A new list is accepted although all certificates of the site are rejected.
    trust.take_list(&a.domain, &a.crl(&[], (2, 6)), &a.issuing).unwrap();
    assert!(trust.check(&of_a.chain, Role::Client).is_ok());
    assert_eq!(trust.lists_run_out(&a.domain), []);
}

#[test]
fn restored_revocation_lists_wait_until_their_domain_is_known() {
    let (a, b) = (Site::new("a"), Site::new("b"));
    let issued = b.issue(&Leaf::named("spiffe://b.fed/user/u"));
    let trust = Trust::new(bundle(1, &[&a]));
    let list = b.crl(&[issued.serial], (-1, 3));
    assert!(
        trust.take_list(&b.domain, &list, &b.issuing).is_err(),
        "a list of an unknown site must not be stored"
    );
    trust.restore_lists([(b.domain.clone(), list.clone(), b.issuing.to_vec())]);
    assert_eq!(trust.lists(), []);
    trust.set_bundle(bundle(2, &[&a, &b])).unwrap();
    assert_eq!(trust.lists().len(), 1);
    assert!(matches!(trust.check(&issued.chain, Role::Client), Err(TrustError::Revoked { .. })));
    let mut excluded = bundle(3, &[&a, &b]);
    excluded.excluded_sites.insert(b.domain.site.clone());
    trust.set_bundle(excluded).unwrap();
    assert_eq!(trust.lists(), []);
    assert!(trust.take_list(&b.domain, &b.crl(&[], (-1, 3)), &b.issuing).is_err());
}

#[test]
fn replaced_root_invalidates_its_lists() {
    let (a, b, other) = (Site::new("a"), Site::new("b"), Site::new("b"));
    let trust = Trust::new(bundle(1, &[&a, &b]));
    for site in [&a, &b] {
        trust.take_list(&site.domain, &site.crl(&[], (-1, 3)), &site.issuing).unwrap();
    }
    trust.set_bundle(bundle(2, &[&a, &other])).unwrap();
    let left: Vec<_> = trust.lists().into_iter().map(|held| held.domain).collect();
    assert_eq!(left, [a.domain]);
}

#[tokio::test]
async fn revocation_list_closes_open_connections() {
    let (a, b) = (Site::new("a"), Site::new("b"));
    let one = start(&a, 1, bundle(1, &[&a, &b]), Options::default()).await;
    let issued = b.issue(&Leaf::named(&name(&b, 2)));
    let two = start_as(&issued, bundle(1, &[&a, &b]), Options::default()).await;
    connect(&[&one, &two]);
    let mut stream = ticks(&two.channel(one.number)).await;
    stream.message().await.unwrap();
    one.trust.take_list(&b.domain, &b.crl(&[], (-1, 3)), &b.issuing).unwrap();
    assert!(stream.message().await.unwrap().is_some());
    one.trust.take_list(&b.domain, &b.crl(&[issued.serial], (-1, 3)), &b.issuing).unwrap();
    ended(&mut stream).await;
}
