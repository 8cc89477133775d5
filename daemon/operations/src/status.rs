//! The state of the federation, and what in it needs attention.

mod bundles;
mod causes;
mod decisions;
mod explained;
mod files;
mod hooks;
mod machine;
mod outages;
mod placings;
mod pod_security;
mod rules;
mod sites;
mod standbys;
mod survey;
mod waiting;

pub use machine::{own_site_excluded, with_own};
pub use placings::issues as issues_of_placings;
use serde::Serialize;
pub use standbys::gaps as standby_gaps;
pub use survey::{FORMAT_TOO_OLD, Survey, format_alarm};
pub use verbund_api::silence::{HEARD_MS, SILENT_MS};
use verbund_api::status::{NO_LEASE, Notice, Role, SiteStatus};
use verbund_api::{Status, size};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_errors::phrase;
use verbund_model::view::Kind;
use verbund_model::{KeyId, Phrase, SiteName};
use verbund_texts::{Lang, local, t};
pub use waiting::{Waiting, Waits, format_of};

use crate::cache::lists::Lists;

/// A certificate that is valid for less than this should already have been renewed.
const CERTIFICATE_MS: u64 = 60 * 60 * 1000;
/// The daemon's warning that there is no leader.
const NO_LEADER: &str = "no-leader";
/// The alarm of a node whose site was excluded.
pub const EXCLUDED: &str = "site-excluded";
/// The alarm that somebody has reported a coordinator's key as lost.
pub const DECLARED_LOST: &str = "coordinator-declared-lost";
/// The alarm that another site is in a later federation generation than the node that answers.
const GENERATION_ENDED: &str = "generation-ended";
/// The node's alarm that its disk is nearly full.
const LOW_DISK: &str = "low-disk";

/// An alarm that a node of another site reports, but not the one that answers.
#[derive(Serialize, Debug)]
pub struct Elsewhere {
    /// The site whose node reports it.
    pub site: SiteName,
    pub alarm: Notice,
}

impl Elsewhere {
    fn issue(&self) -> StatusIssue {
        let [text, plain] =
            [notice, words].map(|say| format!("{}: {}", self.site, say(&self.alarm)));
        let plain = Some(plain);
        StatusIssue { text, plain, ..StatusIssue::of_notice(Severity::Error, &self.alarm) }
            .about(Kind::Site, &self.site)
    }
}

/// Returns the alarms of other sites that are not reported here. Several sites may report the same
/// about one node, each in its own words.
pub fn elsewhere(here: &Status, others: &[Status]) -> Vec<Elsewhere> {
    let mut all: Vec<Elsewhere> = Vec::new();
    // Leave out excluded sites, because their alarms do not concern those that stay.
    let takes_part = |other: &&Status| {
        let known = here.sites.iter().find(|site| site.site == other.site);
        known.is_none_or(|site| site.standing.is_member())
    };
    all.extend(others.iter().filter(takes_part).find_map(|other| later_generation(here, other)));

    for other in others.iter().filter(takes_part) {
        // A site without a quorum does not learn that the workloads have moved.
        let counts = |alarm: &&Notice| {
            alarm.name != GENERATION_ENDED && (other.quorum.held || alarm.name != NO_LEASE)
        };
        for alarm in other.alarms.iter().filter(counts) {
            let same = |told: &Notice| {
                let one = told.subject.is_some() && told.subject == alarm.subject;
                told.name == alarm.name && (one || told.message == alarm.message)
            };
            if !here.alarms.iter().any(same) && !all.iter().any(|told| same(&told.alarm)) {
                all.push(Elsewhere { site: other.site.clone(), alarm: alarm.clone() });
            }
        }
    }
    all
}

/// Returns an alarm if `other` shows that a recovery has ended the generation of the node that
/// answers.
fn later_generation(here: &Status, other: &Status) -> Option<Elsewhere> {
    // A new node has the state of an earlier generation until it has caught up.
    let old = here.node.map_or(here.federation.generation, verbund_model::NodeId::generation);
    let new = other.federation.generation;

    (new > old).then(|| {
        let say =
            || t!("recover-generation-ended", site = here.site.to_string(), old = old, new = new);
        let message = verbund_texts::both(say);
        let alarm =
            Notice { name: GENERATION_ENDED.to_owned(), since: other.now, subject: None, message };
        Elsewhere { site: other.site.clone(), alarm }
    })
}

/// How urgent an issue is. The worse one is greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// Something needs attention.
    Warning,
    /// Something is wrong.
    Error,
}

/// Something in a status that is wrong, or needs attention.
#[derive(Debug, PartialEq, Eq)]
pub struct StatusIssue {
    pub severity: Severity,
    /// The problem and its remedy.
    pub text: String,
    /// The text for the page, if that differs: without the name under which the manual lists it, or
    /// without a command.
    pub plain: Option<String>,
    /// The resource that it concerns, if there is one.
    pub about: Option<(Kind, String)>,
    /// True if it concerns several workloads.
    pub is_about_workloads: bool,
    /// The node's name for it, if it is an alarm or a warning.
    pub name: Option<String>,
    /// True if it reports a failed read.
    pub is_unread: bool,
}

impl StatusIssue {
    fn new(severity: Severity, text: String) -> Self {
        Self {
            severity,
            text,
            plain: None,
            about: None,
            is_about_workloads: false,
            name: None,
            is_unread: false,
        }
    }

    /// Reports a failed read, so that the status does not look as if all were well.
    #[must_use]
    pub fn unread(failure: &Failure) -> Self {
        let text = t!("status-unread", reason = failure.problem());
        Self { is_unread: true, ..Self::warning(text) }
    }

    fn of_notice(severity: Severity, told: &Notice) -> Self {
        Self {
            name: Some(told.name.clone()),
            plain: Some(words(told)),
            ..Self::new(severity, notice(told))
        }
    }

    fn error(text: String) -> Self {
        Self::new(Severity::Error, text)
    }

    fn warning(text: String) -> Self {
        Self::new(Severity::Warning, text)
    }

    #[must_use]
    pub fn is_error(&self) -> bool {
        self.severity == Severity::Error
    }

    /// Returns the text for a page, without the name under which the manual lists it.
    #[must_use]
    pub fn plain(&self) -> &str {
        self.plain.as_deref().unwrap_or(&self.text)
    }

    fn about_workloads(self) -> Self {
        Self { is_about_workloads: true, ..self }
    }

    fn about(mut self, kind: Kind, name: &impl ToString) -> Self {
        self.about = Some((kind, name.to_string()));
        self
    }
}

/// Returns everything that needs attention, the worst first. It comes from the status of the site
/// that answers, from those of other sites, and from placements.
pub async fn assess(lists: &impl Lists, status: &Status, others: &[Status]) -> Vec<StatusIssue> {
    let mut found = placings::issues(lists, status).await;
    found.extend(rules::issues(lists, status, others).await);
    judge(status, &elsewhere(status, others), found)
}

/// Returns true if the site that answers was excluded. What was waiting there then no longer waits
/// for its users.
#[must_use]
pub fn is_excluded(status: &Status) -> bool {
    status.alarms.iter().any(|alarm| alarm.name == EXCLUDED)
}

/// Returns true if no writes would be possible without this site, because its votes are needed.
#[must_use]
pub fn stops_writes(status: &Status, site: &SiteStatus) -> bool {
    let votes = site
        .nodes
        .iter()
        .filter(|node| status.voters.contains(&node.node) && status.answers(node))
        .count();
    votes > 0
        && status.quorum.held
        && (status.quorum.reachable as usize).saturating_sub(votes) < status.quorum.needed as usize
}

/// Returns how many sites answer with a node that `counts`, and how many a starting voter needs.
#[must_use]
pub fn site_quorum(
    status: &Status,
    counts: impl Fn(verbund_model::NodeId) -> bool,
) -> (usize, usize) {
    let sites = status.sites.iter().filter(|site| !site.nodes.is_empty());
    let answers =
        |site: &&SiteStatus| site.nodes.iter().any(|one| counts(one.node) && status.answers(one));

    (sites.clone().filter(answers).count(), sites.count() / 2 + 1)
}

/// Returns an exclusion that waits for the reader's signature. Until that is decided, not all is
/// well.
#[must_use]
pub fn to_sign(waiting: &Waiting) -> Option<StatusIssue> {
    let waits = waiting.proposals.iter().find(|one| one.urgent && one.mine)?;
    Some(
        StatusIssue::error(t!("status-exclusion-waits", what = waits.line()))
            .about(Kind::Proposal, &waits.name),
    )
}

/// Returns an issue if somebody has reported the reader's key as lost. The report ends once the
/// reader proves the key.
#[must_use]
pub fn to_prove(status: &Status, own: Option<KeyId>) -> Option<StatusIssue> {
    let own = format!("key {}", own?.0.short());
    let is_own = |alarm: &&Notice| {
        alarm.name == DECLARED_LOST && alarm.subject.as_deref() == Some(own.as_str())
    };
    let told = status.alarms.iter().find(is_own)?;
    Some(StatusIssue {
        name: Some(told.name.clone()),
        ..StatusIssue::error(t!("status-own-key-lost"))
    })
}

/// Returns everything that needs attention, the worst first.
#[must_use]
pub fn judge(
    status: &Status,
    elsewhere: &[Elsewhere],
    placings: Vec<StatusIssue>,
) -> Vec<StatusIssue> {
    let mut issues = issues(status);
    issues.extend(elsewhere.iter().map(Elsewhere::issue));
    // A node without a state knows no placements, and what an excluded site knows is outdated.
    if status.applied > 0 && !is_excluded(status) {
        issues.extend(placings);
    }

    // An ended generation makes all other advice wrong. But it is only another site's word, so it
    // must not hide anything.
    issues
        .sort_by_key(|issue| (issue.name.as_deref() != Some(GENERATION_ENDED), !issue.is_error()));
    issues
}

/// Returns the exit code for all issues together.
pub fn verdict(issues: &[StatusIssue]) -> Exit {
    match (issues.iter().any(StatusIssue::is_error), issues.is_empty()) {
        (true, _) => Exit::CheckFailed,
        (false, false) => Exit::Warnings,
        (false, true) => Exit::Ok,
    }
}

fn text(notice: &Notice) -> &str {
    match verbund_texts::lang() {
        Lang::De => &notice.message.de,
        Lang::En => &notice.message.en,
    }
}

/// Returns the text of a warning or an alarm, in the language of the process.
#[must_use]
pub fn words(notice: &Notice) -> String {
    t!("status-words", text = text(notice), since = local(notice.since))
}

/// Returns a warning or an alarm in one line, with the name under which the manual lists it, in the
/// language of the process.
pub fn notice(notice: &Notice) -> String {
    // A kind and a name, such as `site nord`.
    let named = |subject: &String| {
        let resource = subject
            .split_once(' ')
            .and_then(|(kind, name)| Some((kind.parse().ok()?, name.to_owned())));
        resource
            .map_or_else(|| subject.clone(), |(kind, name)| phrase(&Phrase::Resource(kind, name)))
    };
    let subject =
        notice.subject.as_ref().map(|subject| format!(" {}", named(subject))).unwrap_or_default();
    t!(
        "status-notice",
        name = format!("{}{subject}", notice.name),
        text = text(notice),
        since = local(notice.since)
    )
}

/// Returns the issues in the status of the node that answers.
#[must_use]
pub fn issues(status: &Status) -> Vec<StatusIssue> {
    // The other sites have excluded this one, so they no longer answer it. Report only that,
    // because it causes the other issues.
    if let Some(alarm) = status.alarms.iter().find(|alarm| alarm.name == EXCLUDED) {
        return vec![StatusIssue::of_notice(Severity::Error, alarm)];
    }

    let mut all: Vec<StatusIssue> =
        status.alarms.iter().map(|alarm| StatusIssue::of_notice(Severity::Error, alarm)).collect();
    let mut add = |severity, text| all.push(StatusIssue::new(severity, text));

    let quorum = &status.quorum;
    let lost = quorum.reachable < quorum.needed;
    if lost && status.leader.is_some() {
        // A majority answers, but accepts no writes.
        add(
            Severity::Error,
            t!("status-no-writes", reachable = quorum.reachable, needed = quorum.needed),
        );
    } else if lost {
        add(
            Severity::Error,
            t!("status-no-quorum", reachable = quorum.reachable, needed = quorum.needed),
        );
    } else if !quorum.held {
        add(Severity::Error, t!("status-no-leader"));
    } else if quorum.spare == 0 && quorum.voters > 1 {
        add(Severity::Warning, t!("status-no-spare", voters = quorum.voters));
    }

    if status.role == Role::Halted {
        add(Severity::Error, t!("status-halted"));
    }
    // The node's own alarm contains the same, with its time.
    if status.disk.writes_refused && !status.alarms.iter().any(|alarm| alarm.name == LOW_DISK) {
        add(Severity::Error, t!("status-disk", free = size(status.disk.free)));
    }
    if status.applied == 0 && matches!(status.role, Role::Joining | Role::Learner) {
        // The state at the founding does not list a node that was added later.
        add(Severity::Warning, t!("status-empty"));
    } else if status.node.is_some()
        && status.sites.iter().flat_map(|site| &site.nodes).all(|n| Some(n.node) != status.node)
    {
        add(Severity::Error, t!("status-removed", site = status.site.to_string()));
    }

    all.extend(sites::issues(status, lost));
    let mut add = |severity, text| all.push(StatusIssue::new(severity, text));

    if let Some(end) = status.certificate_not_after
        && end < status.now.saturating_add(CERTIFICATE_MS)
    {
        let severity = if end < status.now { Severity::Error } else { Severity::Warning };
        add(severity, t!("status-certificate", end = local(end)));
    }

    // The missing leader was reported above.
    let told = lost || !quorum.held;
    let warnings = status.warnings.iter().filter(|warning| !(told && warning.name == NO_LEADER));
    all.extend(warnings.map(|warning| StatusIssue::of_notice(Severity::Warning, warning)));
    all
}

/// Describes the role of a node.
pub fn role(role: Role) -> String {
    match role {
        Role::Leader => t!("role-leader"),
        Role::Follower => t!("role-follower"),
        Role::Candidate => t!("role-candidate"),
        Role::Learner => t!("role-learner"),
        Role::Joining => t!("role-joining"),
        Role::Halted => t!("role-halted"),
    }
}

/// Returns a status without issues, for tests.
#[doc(hidden)]
#[must_use]
#[allow(clippy::unwrap_used, reason = "it is for tests alone")]
pub fn example() -> Status {
    serde_json::from_value(serde_json::json!({
        "federation": { "id": "ab".repeat(32), "name": "dvc", "generation": 0 },
        "site": "nord", "node": 1, "version": "0.1.0", "role": "leader", "leader": 1, "term": 3,
        "applied": 42, "time": 1_000, "now": 1_000_000, "ageMs": 12,
        "quorum": { "held": true, "voters": 3, "reachable": 3, "needed": 2, "spare": 1 },
        "sites": [
            { "site": "nord", "organisation": "dataport", "land": "DE-HH", "standing": "active",
              "lost": null, "started": true, "nodes": [
                { "node": 1, "role": "leader", "connected": true, "lastSeenMs": null, "matched": 42 } ] },
            { "site": "sued", "organisation": "akdb", "land": "DE-BY", "standing": "active",
              "lost": null, "started": true, "nodes": [
                { "node": 2, "role": "follower", "connected": true, "lastSeenMs": 40, "matched": 42 } ] },
        ],
        "voters": [1, 2], "learners": [], "head": null, "checkpoint": 0, "certificateNotAfter": 90_000_000_u64,
        "disk": { "total": 1_099_511_627_776_u64, "free": 549_755_813_888_u64, "lowWater": 1, "writesRefused": false },
        "coordinators": { "version": 1, "threshold": 1, "keys": [] },
        "notes": [], "warnings": [], "alarms": [],
    }))
    .unwrap()
}

#[cfg(test)]
mod tests {
    use super::{example as status, *};

    fn judged(status: &Status) -> Exit {
        verdict(&issues(status))
    }

    #[test]
    fn excluded_site_reports_only_its_exclusion() {
        let mut status = status();
        status.quorum.reachable = 0;
        status.alarms.push(Notice {
            name: EXCLUDED.to_owned(),
            since: 1,
            subject: None,
            message: verbund_texts::Localised::new("ausgeschlossen", "this site is excluded"),
        });
        let found = issues(&status);
        assert!(
            found.len() == 1
                && found[0].is_error()
                && found[0].text.contains("this site is excluded"),
            "{found:?}"
        );
    }

    #[test]
    fn alarm_of_another_site_is_reported_once() {
        let alarm = |name: &str| Notice {
            name: name.to_owned(),
            since: 1,
            subject: None,
            message: verbund_texts::Localised::new("voll", "the disk is nearly full"),
        };
        let (mut here, mut sued, mut west) = (status(), status(), status());
        (sued.site, west.site) = ("sued".parse().unwrap(), "west".parse().unwrap());

        here.alarms.push(alarm("fork"));
        sued.alarms.extend([alarm("fork"), alarm(LOW_DISK)]);
        west.alarms.push(alarm("fork"));

        let found = elsewhere(&here, &[sued.clone(), west.clone()]);
        assert_eq!(found.len(), 1, "{found:?}");

        // Sites describe the same alarm of a node in different words. Alarms of two nodes are two
        // alarms.
        let of = |node: &str, words: &str| Notice {
            subject: Some(format!("node {node}")),
            message: verbund_texts::Localised::new(words, words),
            ..alarm(LOW_DISK)
        };
        here.alarms = vec![of("0.3", "its disk")];
        (sued.alarms, west.alarms) = (vec![of("0.3", "my disk")], vec![of("0.4", "my disk")]);
        let other = elsewhere(&here, &[sued, west]);
        assert!(other.len() == 1 && other[0].site.to_string() == "west", "{other:?}");

        let issue = found[0].issue();
        assert!(
            issue.is_error() && issue.text.starts_with("sued: ") && issue.text.contains("full"),
            "{issue:?}"
        );
    }

    #[test]
    fn missing_lease_is_not_taken_from_a_site_without_a_quorum() {
        let mut sued = status();
        let message = verbund_texts::Localised::new("keine Lease", "no lease");
        sued.alarms.push(Notice { name: NO_LEASE.to_owned(), since: 1, subject: None, message });
        assert_eq!(elsewhere(&status(), std::slice::from_ref(&sued)).len(), 1);

        sued.quorum.held = false;
        assert!(elsewhere(&status(), &[sued]).is_empty());
    }

    #[test]
    fn later_generation_of_another_site_comes_first_and_hides_nothing() {
        let (mut here, mut sued) = (status(), status());
        (sued.site, sued.federation.generation) = ("sued".parse().unwrap(), 1);
        here.quorum.reachable = 1;
        let found = judge(&here, &elsewhere(&here, std::slice::from_ref(&sued)), Vec::new());
        assert!(
            found.len() > 1 && found[0].is_error() && found[0].text.contains("can run twice"),
            "{found:?}"
        );

        here.node = Some(verbund_model::NodeId::mint(1, 2));
        assert!(
            elsewhere(&here, &[sued]).is_empty(),
            "a node of the new generation is only catching up"
        );
    }

    #[test]
    fn writes_stop_without_a_needed_vote() {
        let mut status = status();
        assert!(!stops_writes(&status, &status.sites[0]), "two of three are left");
        // After an exclusion, only one node votes, and the other one is a learner.
        (status.quorum.voters, status.quorum.reachable, status.quorum.needed) = (1, 1, 1);
        status.voters = [verbund_model::NodeId(1)].into();
        assert!(
            stops_writes(&status, &status.sites[0]) && !stops_writes(&status, &status.sites[1])
        );
    }

    #[test]
    fn new_node_without_state_does_not_count_as_removed() {
        let texts = |status: &Status| {
            issues(status).into_iter().map(|issue| issue.text).collect::<String>()
        };
        let mut status = status();
        status.node = Some(verbund_model::NodeId(4));
        assert!(texts(&status).contains("removed permanently"), "{}", texts(&status));
        (status.applied, status.role) = (0, Role::Joining);
        assert!(!texts(&status).contains("removed permanently"), "{}", texts(&status));
    }

    #[test]
    fn notices_are_translated_completely() {
        let message = verbund_texts::Localised::new("Die Uhr geht vor", "the clock is ahead");
        let told = Notice {
            name: "clock-ahead".to_owned(),
            since: 1,
            subject: Some("node 0.3".to_owned()),
            message,
        };
        assert!(
            verbund_texts::within(Lang::De, || notice(&told)).contains("clock-ahead Knoten 0.3: ")
        );
        assert!(
            verbund_texts::within(Lang::En, || notice(&told)).contains("clock-ahead node 0.3: ")
        );
    }

    #[test]
    fn outages_fail_the_check() {
        let bad = |change: fn(&mut Status)| {
            let mut status = status();
            change(&mut status);
            judged(&status)
        };

        assert_eq!(bad(|s| s.quorum.held = false), Exit::CheckFailed);
        assert_eq!(bad(|s| s.quorum.reachable = 1), Exit::CheckFailed);
        assert_eq!(bad(|s| s.disk.writes_refused = true), Exit::CheckFailed);
        assert_eq!(bad(|s| s.role = Role::Halted), Exit::CheckFailed);
        assert_eq!(bad(|s| s.certificate_not_after = Some(999_999)), Exit::CheckFailed);
        assert_eq!(bad(|s| s.certificate_not_after = Some(1_000_001)), Exit::Warnings);
        assert_eq!(
            bad(|s| s.sites[1].nodes[0].connected = false),
            Exit::Ok,
            "the node answered 40 ms ago"
        );
        assert_eq!(
            bad(|s| {
                s.sites[1].nodes[0].connected = false;
                s.sites[1].nodes[0].last_seen_ms = Some(60_000);
            }),
            Exit::Warnings
        );
    }
}
