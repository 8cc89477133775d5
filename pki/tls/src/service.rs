//! Decides by a certificate's name which services it may call.

use verbund_identity::Subject;

/// Services of a daemon, grouped by their callers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Service {
    /// Votes, appended entries, snapshots.
    Raft,
    /// Exchange of signed heads and checkpoint signatures.
    Heads,
    /// Writes and linearizable reads that are forwarded to the leader.
    Forward,
    /// Older audit records.
    Archive,
    /// Heartbeats, lease renewals, statements of voters.
    Lease,
    /// Directives, which nodes spread without a quorum.
    Directives,
    /// Revocation lists. Every caller may send or fetch them, because they are signed.
    Revocations,
    /// Requests for admission with an invitation.
    Join,
    /// Requests for a user certificate, signed with a registered key.
    Enrol,
    /// Reads and writes of the administration API.
    Admin,
    /// API for the agents of clusters.
    AgentApi,
    /// Version, liveness, description of the API.
    Public,
}

impl Service {
    pub const ALL: [Self; 12] = [
        Self::Raft,
        Self::Heads,
        Self::Forward,
        Self::Archive,
        Self::Lease,
        Self::Directives,
        Self::Revocations,
        Self::Join,
        Self::Enrol,
        Self::Admin,
        Self::AgentApi,
        Self::Public,
    ];
}

/// Kinds of callers. `Nobody` has no certificate.
#[derive(Clone, Copy)]
enum Kind {
    Node,
    Agent,
    User,
    Workload,
    Nobody,
}

/// Returns true if a caller with this name may call the service. `None` is a caller without a
/// certificate. This does not decide whether a change is allowed. That is checked when its signed
/// envelope is applied.
#[must_use]
pub fn may_call(subject: Option<&Subject>, service: Service) -> bool {
    use Kind::{Agent, Nobody, Node, User, Workload};
    let kind = match subject {
        Some(Subject::Node(_)) => Node,
        Some(Subject::Agent(_)) => Agent,
        Some(Subject::User(_)) => User,
        Some(Subject::Workload(_)) => Workload,
        None => Nobody,
    };

    #[rustfmt::skip]
    let allowed = match service {
        //                                 node   agent   user   workload   nobody
        Service::Raft        => matches!(kind, Node),
        Service::Heads       => matches!(kind, Node),
        Service::Forward     => matches!(kind, Node),
        Service::Archive     => matches!(kind, Node),
        Service::Lease       => matches!(kind, Node),
        Service::Directives  => matches!(kind, Node),
        Service::Revocations => matches!(kind, Node | Agent | User | Workload | Nobody),
        Service::Join        => matches!(kind,                                  Nobody),
        Service::Enrol       => matches!(kind,                User            | Nobody),
        Service::Admin       => matches!(kind,                User),
        Service::AgentApi    => matches!(kind,        Agent),
        Service::Public      => matches!(kind, Node | Agent | User | Workload | Nobody),
    };
    allowed
}

#[cfg(test)]
mod tests {
    use super::*;
    use verbund_model::{NodeId, SiteName, UserId};

    /// The same permissions, listed by caller instead of by service.
    #[test]
    fn certificate_name_decides_which_services_are_allowed() {
        let name = SiteName::new("x").unwrap();
        let table: [(Option<Subject>, &[Service]); 5] = [
            (
                Some(Subject::Node(NodeId::mint(0, 1))),
                &[
                    Service::Raft,
                    Service::Heads,
                    Service::Forward,
                    Service::Archive,
                    Service::Lease,
                    Service::Directives,
                    Service::Revocations,
                    Service::Public,
                ],
            ),
            (
                Some(Subject::Agent(name.clone())),
                &[Service::AgentApi, Service::Revocations, Service::Public],
            ),
            (
                Some(Subject::User(UserId::new("u").unwrap())),
                &[Service::Admin, Service::Enrol, Service::Revocations, Service::Public],
            ),
            (Some(Subject::Workload(name)), &[Service::Revocations, Service::Public]),
            (None, &[Service::Join, Service::Enrol, Service::Revocations, Service::Public]),
        ];

        for (subject, allowed) in &table {
            for service in Service::ALL {
                assert_eq!(
                    may_call(subject.as_ref(), service),
                    allowed.contains(&service),
                    "{subject:?} calling {service:?}"
                );
            }
        }
    }
}
