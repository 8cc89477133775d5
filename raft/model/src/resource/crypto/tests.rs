use super::*;

fn profile(version: u64, groups: &[Group]) -> CryptoProfile {
    CryptoProfile { version, groups: groups.to_vec(), ..CryptoProfile::default() }
}

use Group::{Secp256r1 as P256, Secp256r1MlKem768 as HYBRID, Secp384r1 as P384};

#[test]
fn default_profile_prefers_the_hybrid_group() {
    let default = CryptoProfile::default();
    assert_eq!((default.version, default.groups.first()), (1, Some(&HYBRID)));
    let next = CryptoProfile { version: 2, ..default.clone() };
    // The order is correct. The only mistake is that nothing changes.
    assert_eq!(next.rises_from(&default), Err(NotUpwards::Same));
}

#[test]
fn rejects_each_kind_of_downgrade() {
    let (field, default) = (ProfileField::Groups, CryptoProfile::default());
    let hybrid = profile(2, &[HYBRID]);
    assert_eq!(hybrid.rises_from(&default), Ok(()));

    let refused = |new: &[Group], old: &CryptoProfile| {
        profile(old.version + 1, new).rises_from(old).unwrap_err()
    };
    let weaker = |added: Group, strongest: Group| NotUpwards::Weaker {
        field,
        added: added.to_string(),
        strongest: strongest.to_string(),
    };

    assert_eq!(refused(&[HYBRID, P384], &hybrid), weaker(P384, HYBRID));
    assert_eq!(
        refused(&[P384, P256], &default),
        NotUpwards::Dropped { field, dropped: HYBRID.to_string() }
    );
    assert_eq!(refused(&[], &default), NotUpwards::Empty { field });
    let wanted = vec![HYBRID.to_string(), P256.to_string()];
    assert_eq!(
        refused(&[P256, HYBRID], &default),
        NotUpwards::Order { field, wanted: wanted.clone() }
    );
    assert_eq!(refused(&[HYBRID, HYBRID, P256], &default), NotUpwards::Order { field, wanted });

    for version in [0, 1, 3] {
        let refused = profile(version, &[HYBRID]).rises_from(&default).unwrap_err();
        assert_eq!(
            (refused.field(), &refused),
            ("version", &NotUpwards::Version { found: version, wanted: 2 })
        );
    }

    // A profile without the strongest group can get stronger, but not weaker.
    let classical = profile(1, &[P384]);
    assert_eq!(profile(2, &[HYBRID, P384]).rises_from(&classical), Ok(()));
    assert_eq!(refused(&[P384, P256], &classical), weaker(P256, P384));
}

#[test]
fn suites_and_author_keys_only_get_stronger() {
    let default = CryptoProfile::default();
    let suites =
        |suites: &[Suite]| CryptoProfile { version: 2, suites: suites.to_vec(), ..default.clone() };
    assert_eq!(suites(&[Suite::Aes256]).rises_from(&default), Ok(()));
    assert_eq!(suites(&[Suite::Aes128]).rises_from(&default).unwrap_err().field(), "suites");
    let authors = |authors: &[Algorithm]| CryptoProfile {
        version: 2,
        authors: authors.to_vec(),
        ..default.clone()
    };
    assert_eq!(authors(&[Algorithm::P384, Algorithm::P256]).rises_from(&default), Ok(()));
    assert_eq!(authors(&[Algorithm::P384]).rises_from(&default), Ok(()));
    assert_eq!(
        authors(&[]).rises_from(&default),
        Err(NotUpwards::Empty { field: ProfileField::Authors })
    );
}

/// Returns every list of groups, including those in the wrong order.
fn lists() -> Vec<Vec<Group>> {
    let mut lists = vec![vec![]];
    for length in 1..=3_u32 {
        for number in 0..3_usize.pow(length) {
            let at = |place: u32| Group::ALL[number / 3_usize.pow(place) % 3];
            lists.push((0..length).map(at).collect());
        }
    }
    lists
}

/// Follows every sequence of profiles that the rule allows, from every valid profile. No algorithm
/// gets weaker, and none that was dropped returns.
#[test]
fn no_sequence_of_profiles_gets_weaker() {
    let (lists, mut walked, mut risen) = (lists(), 0_u32, 0_u32);
    let sound = |list: &[Group]| !list.is_empty() && list.windows(2).all(|pair| pair[0] > pair[1]);

    for first in lists.iter().filter(|list| sound(list)) {
        let mut ways = vec![vec![first.clone()]];
        while let Some(way) = ways.pop() {
            walked += 1;
            let old = profile(way.len() as u64, way.last().unwrap());
            for list in &lists {
                let new = profile(old.version + 1, list);
                if new.rises_from(&old).is_err() {
                    continue;
                }

                risen += 1;
                assert!(sound(list), "{list:?}");
                assert!(list.iter().min() >= old.groups.iter().min(), "{way:?} {list:?}");
                assert!(list.iter().max() >= old.groups.iter().max(), "{way:?} {list:?}");
                for (at, before) in way.iter().enumerate() {
                    let given_up = before
                        .iter()
                        .filter(|one| way[at + 1..].iter().any(|later| !later.contains(one)));
                    given_up.for_each(|one| {
                        assert!(!list.contains(one), "{one} returns: {way:?} {list:?}")
                    });
                }

                ways.push([way.clone(), vec![list.clone()]].concat());
            }
        }
    }

    // The rule does not forbid everything: there are sequences, and each one ends.
    assert!(walked > 20 && risen > 15, "{walked} {risen}");
}

#[test]
fn names_parse_in_any_case() {
    assert_eq!("secp256r1mlkem768".parse(), Ok(HYBRID));
    assert_eq!(serde_json::to_string(&HYBRID).unwrap(), "\"SECP256R1MLKEM768\"");
    for group in Group::ALL {
        assert_eq!(serde_json::to_value(group).unwrap(), group.as_str());
        assert_eq!(group.as_str().parse(), Ok(*group));
    }
    for suite in Suite::ALL {
        assert_eq!(serde_json::to_value(suite).unwrap(), suite.as_str());
    }
    let error = "x25519".parse::<Group>().unwrap_err().to_string();
    assert!(error.contains("x25519") && error.contains("secp384r1"), "{error}");
    assert!(
        serde_json::from_str::<CryptoProfile>(
            r#"{"version":1,"groups":[],"suites":[],"authors":[],"x":1}"#
        )
        .is_err()
    );
}
