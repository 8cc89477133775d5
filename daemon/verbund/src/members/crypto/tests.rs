use verbund_model::Algorithm;
use verbund_model::crypto::{Obstacle, RetiringKey, Straggler};
use verbund_model::resource::{Group, KeyOwner};

use super::*;

fn hybrid() -> CryptoChange {
    CryptoChange { groups: vec![Group::Secp256r1MlKem768], ..CryptoChange::default() }
}

fn straggler() -> Straggler {
    let obstacles = vec![Obstacle::Groups { can: [Group::Secp256r1].into() }];
    Straggler { node: NodeId::mint(0, 3), site: "west".parse().unwrap(), voter: true, obstacles }
}

fn plan_of(stragglers: Vec<Straggler>) -> CryptoPlan {
    let from = CryptoProfile::default();
    let to = next(&from, hybrid()).unwrap();
    CryptoPlan {
        downwards: to.rises_from(&from).err(),
        from,
        to,
        stragglers,
        quorum: true,
        retiring: vec![],
    }
}

#[test]
fn settings_without_an_option_stay_the_same() {
    let old = CryptoProfile::default();
    let new = next(&old, hybrid()).unwrap();
    assert_eq!((new.version, &new.suites, &new.authors), (2, &old.suites, &old.authors));
    assert_eq!(new.groups, [Group::Secp256r1MlKem768]);
    assert_eq!(next(&old, CryptoChange::default()).unwrap_err().exit(), Exit::Usage);
}

#[test]
fn exit_code_shows_if_the_change_is_possible() {
    assert_eq!(exit_of(&plan_of(vec![])), Exit::Differences);
    assert_eq!(exit_of(&plan_of(vec![straggler()])), Exit::CheckFailed);
    assert_eq!(exit_of(&CryptoPlan { quorum: false, ..plan_of(vec![]) }), Exit::CheckFailed);
    let with = |why| CryptoPlan { downwards: Some(why), ..plan_of(vec![]) };
    assert_eq!(exit_of(&with(NotUpwards::Same)), Exit::Ok);
    assert_eq!(exit_of(&with(NotUpwards::Version { found: 1, wanted: 2 })), Exit::CheckFailed);
}

#[test]
fn nodes_without_support_need_leave_behind() {
    let plan = plan_of(vec![straggler()]);
    let text = words::plan(&plan);
    assert!(text.contains("0.3") && text.contains("west") && text.contains("secp256r1"), "{text}");
    let refused = check(&plan, &BTreeSet::new()).unwrap_err();
    assert_eq!(refused.exit(), Exit::CheckFailed);
    assert!(refused.to_string().contains("--leave-behind 0.3"), "{refused}");
    check(&plan, &[NodeId::mint(0, 3)].into()).unwrap();
    // Without a quorum, `--leave-behind` does not help.
    let lost = CryptoPlan { quorum: false, ..plan };
    assert_eq!(check(&lost, &[NodeId::mint(0, 3)].into()).unwrap_err().exit(), Exit::CheckFailed);
}

#[test]
fn keys_to_replace_keep_their_order() {
    let owner = |text: &str| KeyOwner::User {
        organisation: "amt".parse().unwrap(),
        user: text.parse().unwrap(),
    };
    let key = |owner| RetiringKey { key: Default::default(), owner, algorithm: Algorithm::P256 };
    let retiring = vec![key(owner("anna")), key(KeyOwner::Node { node: NodeId::mint(0, 7) })];
    let text = words::plan(&CryptoPlan { retiring, ..plan_of(vec![]) });
    assert!(text.find("anna").unwrap() < text.find("0.7").unwrap(), "{text}");
}
