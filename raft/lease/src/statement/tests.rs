use verbund_model::Hash;

use super::*;

fn statement(finding: VoterFinding) -> Statement {
    Statement {
        federation: FederationId(Hash([7; 32])),
        federation_generation: 1,
        finding,
        membership: MembershipId { term: 2, node: 3, index: 4 },
        node: NodeId(5),
    }
}

#[test]
fn message_encoding_is_stable() {
    let finding = VoterFinding::LeaseEnded { cluster: "nord-1".parse().unwrap(), generation: 6 };
    let mut wanted = b"DSSEv1 36 application/vnd.verbund.statement.v1 84 ".to_vec();
    wanted.extend([7; 32]);
    wanted.extend([0, 0, 0, 1]);
    for number in [2u8, 3, 4, 5] {
        wanted.extend([0, 0, 0, 0, 0, 0, 0, number]);
    }
    wanted.extend([1, 6]);
    wanted.extend(b"nord-1");
    wanted.extend([0, 0, 0, 0, 0, 0, 0, 6]);
    assert_eq!(statement(finding).message(), wanted);
}

#[test]
fn every_field_changes_the_message() {
    let finding = VoterFinding::LeaseEnded { cluster: "nord-1".parse().unwrap(), generation: 6 };
    let base = statement(finding);

    let mut others = vec![base.clone()];
    others.push(Statement { federation: FederationId(Hash([8; 32])), ..base.clone() });
    others.push(Statement { federation_generation: 2, ..base.clone() });
    others.push(Statement {
        membership: MembershipId { term: 3, ..base.membership },
        ..base.clone()
    });
    others.push(Statement {
        membership: MembershipId { node: 4, ..base.membership },
        ..base.clone()
    });
    others.push(Statement {
        membership: MembershipId { index: 5, ..base.membership },
        ..base.clone()
    });
    others.push(Statement { node: NodeId(6), ..base.clone() });
    for finding in [
        VoterFinding::LeaseEnded { cluster: "nord-1".parse().unwrap(), generation: 7 },
        VoterFinding::LeaseEnded { cluster: "nord-2".parse().unwrap(), generation: 6 },
        VoterFinding::Unreachable { site: "nord-1".parse().unwrap(), presence: 6 },
        VoterFinding::Returned { site: "nord-1".parse().unwrap(), presence: 6 },
    ] {
        others.push(Statement { finding, ..base.clone() });
    }

    let messages: std::collections::BTreeSet<_> = others.iter().map(Statement::message).collect();
    assert_eq!(messages.len(), others.len());
}
