use verbund_model::Algorithm;
use verbund_model::crypto::{Obstacle, RetiringKey, Straggler};
use verbund_model::resource::{CryptoProfile, Group, KeyOwner};

use super::*;

fn straggler() -> Straggler {
    let obstacles = vec![Obstacle::Groups { can: [Group::Secp256r1].into() }];
    Straggler { node: NodeId::mint(0, 3), site: "west".parse().unwrap(), voter: true, obstacles }
}

fn plan_of(stragglers: Vec<Straggler>) -> CryptoPlan {
    let from = CryptoProfile::default();
    let to = CryptoProfile { version: 2, groups: vec![Group::Secp256r1MlKem768], ..from.clone() };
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
fn change_needs_an_option() {
    assert_eq!(request(CryptoChange::default()).unwrap_err().exit(), Exit::Usage);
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

    let propose = |plan: &CryptoPlan, nodes: &[NodeId]| {
        crypto::propose(plan.clone(), nodes.iter().copied().collect()).map_err(explain)
    };
    let refused = propose(&plan, &[]).unwrap_err();
    assert_eq!(refused.exit(), Exit::CheckFailed);
    assert!(refused.to_string().contains("--leave-behind 0.3"), "{refused}");
    propose(&plan, &[NodeId::mint(0, 3)]).unwrap();

    // Without a quorum, `--leave-behind` does not help.
    let lost = CryptoPlan { quorum: false, ..plan };
    assert_eq!(propose(&lost, &[NodeId::mint(0, 3)]).unwrap_err().exit(), Exit::CheckFailed);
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
