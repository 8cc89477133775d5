//! Errors of requests.

use verbund_api::{ProblemDocument, ProblemKind};
use verbund_model::resource::UserRole;
use verbund_model::view::Kind;
use verbund_model::{Phrase, Refusal, SiteName};
use verbund_texts::t;

use crate::exit::Exit;
use crate::failure::Failure;

/// The reason why a request failed.
#[derive(Debug, thiserror::Error)]
pub enum ApiError {
    /// There was no connection, so the server has not received the request.
    #[error("{0}")]
    Unreachable(String),
    /// The trust anchor of the server is not the pinned one. The server has not received the
    /// request, and waiting does not help.
    #[error("{0}")]
    Stranger(String),
    /// The certificate is not valid at this machine's time. The server has not received the
    /// request, and waiting does not help.
    #[error("{0}")]
    Clocks(String),
    /// Every site that could be asked is excluded. The server has not received the request.
    #[error("{text}")]
    Excluded { text: String, remedy: String },
    /// The daemon's answers may lack what this client relies on.
    #[error("{}", t!("problem-daemon-too-old", site = .0.as_str()))]
    TooOld(SiteName),
    /// The connection broke. The server may have received the whole request.
    #[error("{0}")]
    Broken(String),
    /// The server answered with a problem.
    #[error("{}", said(.0))]
    Problem(Box<ProblemDocument>),
    /// The answer is longer than the limit of this client.
    #[error("{}", t!("client-large-answer"))]
    Large,
    /// This client cannot read the answer.
    #[error("{}", t!("client-odd-answer", reason = .0.as_str()))]
    Odd(String),
}

/// Returns the problem's own text, unless that is written for programs that call the API.
fn said(problem: &ProblemDocument) -> String {
    let no_quorum =
        problem.kind.strip_prefix("urn:verbund:problem:") == Some(ProblemKind::NoQuorum.name());
    if no_quorum { t!("client-no-quorum") } else { problem.detail.clone() }
}

impl ApiError {
    /// Returns the problem's kind, if this release knows it.
    #[must_use]
    pub fn kind(&self) -> Option<ProblemKind> {
        let Self::Problem(problem) = self else { return None };
        let name = problem.kind.strip_prefix("urn:verbund:problem:")?;
        ProblemKind::ALL.iter().find(|kind| kind.name() == name).copied()
    }

    /// Returns true if the daemon does not know the requested kind of resource. Every release then
    /// lists its kinds.
    pub(crate) fn is_unknown_kind(&self) -> bool {
        self.field("kinds").is_some() && self.kind() == Some(ProblemKind::NoSuchPath)
    }

    /// Returns a field that only some kinds of problems have.
    pub(crate) fn field(&self, name: &str) -> Option<&serde_json::Value> {
        let Self::Problem(problem) = self else { return None };
        problem.more.get(name)
    }

    /// Returns true if the same request may succeed a moment later, at this or another node.
    #[must_use]
    pub fn is_passing(&self) -> bool {
        use ProblemKind::{Busy, NoLeader, NoQuorum, OutcomeUnknown, Starting, Stopping, Timeout};
        match self {
            Self::Unreachable(_) | Self::Broken(_) => true,
            Self::Odd(_)
            | Self::Large
            | Self::Stranger(_)
            | Self::Clocks(_)
            | Self::TooOld(_)
            | Self::Excluded { .. } => false,
            Self::Problem(_) => {
                matches!(
                    self.kind(),
                    Some(
                        Busy | NoLeader | NoQuorum | OutcomeUnknown | Starting | Stopping | Timeout
                    )
                )
            }
        }
    }

    /// Returns true if no site answers, or if none has a quorum. Such a failure usually lasts too
    /// long to wait for its end.
    #[must_use]
    pub fn is_nobody_there(&self) -> bool {
        matches!(self, Self::Unreachable(_))
            || matches!(self.kind(), Some(ProblemKind::NoQuorum | ProblemKind::NoLeader))
    }

    /// Returns true if a change may have been made although its outcome is missing.
    #[must_use]
    pub fn leaves_doubt(&self) -> bool {
        matches!(self, Self::Broken(_) | Self::Odd(_) | Self::Large)
            || matches!(
                self.kind(),
                Some(ProblemKind::OutcomeUnknown | ProblemKind::Timeout | ProblemKind::Stopping)
            )
            || matches!(self, Self::Problem(_)) && self.kind().is_none()
    }
}

impl ApiError {
    /// Returns the failure for the user. `tried` describes the attempt.
    #[must_use]
    pub fn failure(self, tried: String) -> Failure {
        let exit = if self.kind() == Some(ProblemKind::OutcomeUnknown) {
            Exit::Unknown
        } else {
            Exit::Error
        };
        let remedy = match &self {
            Self::Unreachable(_) | Self::Broken(_) => Some(t!("client-unreachable-remedy")),
            Self::Stranger(_) => Some(t!("client-stranger-remedy")),
            Self::Clocks(_) => Some(t!("client-clocks-remedy")),
            Self::TooOld(_) => Some(t!("problem-daemon-too-old-remedy")),
            Self::Excluded { remedy, .. } => Some(remedy.clone()),
            Self::Odd(_) | Self::Large => Some(t!("client-odd-remedy")),
            Self::Problem(problem) => match &problem.refusal {
                Some(refusal) => of_refusal(refusal),
                None => self.kind().and_then(remedy),
            },
        };

        let mut failure = Failure::new(format!("{tried}: {self}"))
            .exit_with(exit)
            .unreachable(matches!(self, Self::Unreachable(_) | Self::Broken(_)));
        if let Some(kind) = self.kind().or(self.is_passing().then_some(ProblemKind::NoQuorum)) {
            failure = failure.of_kind(kind);
        }
        match remedy {
            Some(remedy) => failure.remedy(remedy),
            None => failure,
        }
    }
}

/// Returns the remedy for a refusal.
pub fn of_refusal(refusal: &Refusal) -> Option<String> {
    match refusal {
        // No role makes a user a coordinator. Plain text does not show whether a role would help.
        Refusal::NotAuthorised { needed: needed @ Phrase::Said(..), .. }
            if needed.value("role").is_none()
                && !needed.is("user_with_any_role")
                && !needed.is("reader_of_everything") =>
        {
            Some(t!("client-not-authorised-person"))
        }
        // An organisation's own users appoint its administrators, unless none of them can do so.
        Refusal::NotAuthorised { author, needed }
            if author.is("coordinator") && is_administrator(needed) =>
        {
            let organisation =
                needed.value("organisation").map(ToString::to_string).unwrap_or_default();
            Some(t!("client-not-administrator", organisation = organisation))
        }
        // A key is named by its hash, so this one is already registered.
        Refusal::AlreadyExists { what, .. } if what.is_of(Kind::Key) => {
            Some(t!("client-key-exists-remedy"))
        }
        // Usually, the user wants the site to return after a loss.
        Refusal::AlreadyExists { what, .. } if what.is_of(Kind::Site) => {
            Some(t!("client-site-exists-remedy"))
        }
        // Which roles an organisation can assign depends on its own roles.
        Refusal::Invalid { field, .. } if field == "role" => Some(t!("client-role-remedy")),
        Refusal::NotFound { what } if what.is_of(Kind::Organisation) => {
            Some(t!("client-no-organisation-remedy"))
        }
        Refusal::NotFound { what } if what.is("site_among_members") => {
            Some(t!("client-no-site-remedy"))
        }
        Refusal::NotFound { what } if what.is("organisation_among_members") => {
            Some(t!("client-no-organisation-remedy"))
        }
        Refusal::NotFound { what: Phrase::Resource(kind, _) } => {
            Some(t!("resource-none-remedy", kind = kind.plural()))
        }
        Refusal::NotEnabled { what } if what.is("commands_of_format") => {
            Some(t!("client-format-remedy"))
        }
        _ => remedy(ProblemKind::from(refusal)),
    }
}

/// Returns what a person must do, if the release of a job waits for one.
pub fn of_release(refusal: &Refusal) -> Option<String> {
    let Refusal::Conflict { what } = refusal else { return None };
    let workload = what.value("workload")?.to_string();

    if what.is("release_needs_change") {
        Some(t!("release-change-remedy", workload = workload))
    } else {
        let for_people = [
            "release_needs_person",
            "release_in_freeze",
            "release_drops_freeze",
            "release_changes_field",
            "release_deletes_consent",
            "release_moves_copy",
        ];
        for_people.iter().any(|sentence| what.is(sentence)).then(|| t!("release-person-remedy"))
    }
}

/// Returns true if only an administrator of one organisation has the permission.
fn is_administrator(needed: &Phrase) -> bool {
    needed.is("user_with_role_in")
        && needed
            .value("role")
            .is_some_and(|role| role.to_string() == UserRole::Administrator.as_str())
}

/// Returns the remedy for a problem, if the problem's own text does not contain one.
pub fn remedy(kind: ProblemKind) -> Option<String> {
    use ProblemKind as K;
    Some(match kind {
        K::NoQuorum => t!("client-no-quorum-remedy"),
        K::NoLeader => t!("client-no-leader-remedy"),
        K::Clock => t!("client-clock-remedy"),
        K::UnknownKey => t!("client-unknown-key-remedy"),
        K::KeyRevoked => t!("client-key-revoked-remedy"),
        K::NotAuthorised => t!("client-not-authorised-remedy"),
        K::Suspended => t!("client-suspended-remedy"),
        K::NotNow => t!("client-not-now-remedy"),
        K::Excluded => t!("client-excluded-remedy"),
        K::NotFound => t!("client-not-found-remedy"),
        K::AlreadyExists => t!("client-exists-remedy"),
        K::InvitationSpent => t!("client-invitation-remedy"),
        K::WrongFederation | K::WrongGeneration => t!("client-federation-remedy"),
        K::Expired | K::ValidTooLong => t!("client-expired-remedy"),
        K::LowDisk => t!("client-full-disk-remedy"),
        K::WritesStopped => t!("client-stopped-remedy"),
        K::RangeNotHeld => t!("client-range-remedy"),
        K::CaUnavailable => t!("client-ca-remedy"),
        // This client has written the request, so the server only rejects it if it has another
        // release.
        K::Malformed => t!("client-odd-remedy"),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use verbund_model::phrase;

    use super::*;

    #[test]
    fn remedy_fits_the_refusal() {
        let resource = |kind, name: &str| Phrase::Resource(kind, name.to_owned());
        let anna = resource(Kind::User, "dataport.anna");
        let refused = |needed| of_refusal(&Refusal::NotAuthorised { author: anna.clone(), needed });

        assert!(
            refused(phrase::user_with_role("auditor")).unwrap().contains("create role"),
            "the user can get a role"
        );
        assert!(!refused(phrase::a_coordinator()).unwrap().contains("create role"));

        let by_coordinator = |role| {
            let (author, needed) =
                (phrase::coordinator("ab12"), phrase::user_with_role_in(role, "amt"));
            of_refusal(&Refusal::NotAuthorised { author, needed }).unwrap()
        };
        assert!(by_coordinator("administrator").contains("verbund create administrator amt "));
        assert!(!by_coordinator("softwarebetreiber").contains("create administrator"));
        assert!(
            refused(Phrase::Text("a user with the role auditor".to_owned()))
                .unwrap()
                .contains("create role")
        );

        let later = Refusal::NotEnabled { what: phrase::commands_of_format(5_u32) };
        assert!(of_refusal(&later).unwrap().contains("verbund federation upgrade"));

        let there = |what| of_refusal(&Refusal::AlreadyExists { what, version: 3 });
        let none =
            of_refusal(&Refusal::NotFound { what: resource(Kind::Cluster, "nord-9") }).unwrap();
        assert!(none.contains("verbund get clusters"), "{none}");
        let role =
            Refusal::Invalid { field: "role".to_owned(), reason: Phrase::Text(String::new()) };
        assert!(of_refusal(&role).unwrap().contains("verbund update org"));
        assert!(there(resource(Kind::Key, "abcd")).unwrap().contains("keys new"));
        assert!(there(resource(Kind::Site, "nord")).unwrap().contains("verbund node add"));
        assert!(!there(anna.clone()).unwrap().contains("keys new"));
    }
}
