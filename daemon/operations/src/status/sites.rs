//! Sites and nodes that need attention: lost, unresponsive, or not started yet.

use verbund_api::Status;
use verbund_api::status::{Loss, NODE_AWAY, NodeStatus, SiteStatus};
use verbund_join::CA_ENDED;
use verbund_join::client::CLOCKS_DIFFER;
use verbund_model::resource::Standing;
use verbund_model::view::Kind;
use verbund_texts::{age, local, t};

use super::{Severity, StatusIssue};

/// Returns what is wrong with sites, or needs attention. With `no_quorum`, nothing can be changed,
/// so no node can be replaced.
pub(super) fn issues(status: &Status, no_quorum: bool) -> Vec<StatusIssue> {
    let mut all = Vec::new();
    for site in status.sites.iter().filter(|site| site.standing.is_member()) {
        of_site(status, site, no_quorum, &mut all);
    }
    all
}

fn of_site(status: &Status, site: &SiteStatus, no_quorum: bool, all: &mut Vec<StatusIssue>) {
    let name = site.site.to_string();
    let mut add =
        |severity, text| all.push(StatusIssue::new(severity, text).about(Kind::Site, &site.site));

    if site.standing == Standing::Suspended {
        add(Severity::Warning, t!("status-suspended", site = name.as_str()));
    }
    if site.standing == Standing::Leaving {
        add(Severity::Warning, t!("status-leaving", site = name.as_str()));
    }
    if site.nodes.is_empty() {
        // A site without nodes cannot answer, so it is not reported as lost, too.
        add(Severity::Warning, t!("status-no-node", site = name));
        return;
    }

    match &site.lost {
        // The site has never run, so nothing was lost. Each of its nodes is reported with the way
        // to start it.
        Some(_) if !site.started => {}
        Some(loss) if status.returns(site) => add(Severity::Warning, returning(&name, loss)),
        Some(loss) => {
            add(Severity::Error, t!("status-lost", site = name.as_str(), since = local(loss.since)))
        }
        None => {}
    }

    let subject = format!("site {name}");
    let warned = |of: &str| {
        status
            .warnings
            .iter()
            .any(|one| one.name == of && one.subject.as_deref() == Some(&*subject))
    };
    let (clock, ca) = (warned(CLOCKS_DIFFER), warned(CA_ENDED));

    for node in site.nodes.iter().filter(|node| !status.answers(node)) {
        let subject = Some(format!("node {}", node.node));
        let is_away =
            status.notes.iter().any(|note| note.name == NODE_AWAY && note.subject == subject);
        let text = match () {
            () if is_away => {
                t!("status-node-away", node = node.node.to_string(), site = name.as_str())
            }
            // Those warnings already contain the remedy.
            () if ca => t!("status-silent-ca", node = node.node.to_string(), site = name.as_str()),
            () if clock => {
                t!("status-silent-clock", node = node.node.to_string(), site = name.as_str())
            }
            () => silent(site, node, no_quorum),
        };
        add(Severity::Warning, text);
    }
}

/// Describes a site that answers, but still counts as lost. It counts as returned once it was heard
/// for long enough.
fn returning(site: &str, loss: &Loss) -> String {
    let since = local(loss.since);
    match loss.returns_in_ms {
        // It has never run before, so nothing was lost.
        Some(ms) if loss.before_start => {
            t!("status-starting-in", site = site, seconds = ms.div_ceil(1000).max(1))
        }
        None if loss.before_start => t!("status-starting", site = site),
        Some(ms) => t!(
            "status-returning-in",
            site = site,
            since = since,
            seconds = ms.div_ceil(1000).max(1)
        ),
        None => t!("status-returning", site = site, since = since),
    }
}

fn silent(site: &SiteStatus, node: &NodeStatus, no_quorum: bool) -> String {
    let (name, of) = (node.node.to_string(), site.site.to_string());
    match node.last_seen_ms {
        _ if !site.started => t!("status-not-started", node = name, site = of),
        Some(ms) if no_quorum => t!("status-silent-away", node = name, site = of, since = age(ms)),
        Some(ms) => t!("status-silent", node = name, site = of, since = age(ms)),
        None if no_quorum => t!("status-unheard-away", node = name, site = of),
        None => t!("status-unheard", node = name, site = of),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use verbund_texts::Lang;

    use super::*;

    /// Returns a status in which nord answers. The only node of sued was last heard `seen`
    /// milliseconds ago.
    fn status(seen: Option<u64>, lost: serde_json::Value, started: bool) -> Status {
        let mut status = super::super::example();
        let value = json!({ "site": "sued", "organisation": "akdb", "land": "DE-BY", "standing": "active", "lost": lost,
            "started": started, "nodes": [
                { "node": 2, "role": "learner", "connected": false, "lastSeenMs": seen, "matched": null } ] });
        status.sites[1] = serde_json::from_value(value).unwrap();
        status
    }

    #[test]
    fn returning_site_is_not_reported_as_lost() {
        let lost = |left: Option<u64>| json!({ "since": 1_000, "returnsInMs": left, "beforeStart": false });

        // It answers, and the remaining time is shown.
        let found = issues(&status(Some(119), lost(Some(7_400)), true), false);
        assert!(
            found.len() == 1 && !found[0].is_error() && found[0].text.contains(" 8 s"),
            "{found:?}"
        );
        let found = issues(&status(Some(119), lost(None), true), false);
        assert!(
            found.len() == 1
                && !found[0].is_error()
                && found[0].text.contains("verbund describe timings"),
            "{found:?}"
        );

        // It does not answer, so it is lost.
        let found = issues(&status(Some(60_000), lost(None), true), false);
        assert_eq!(
            found.iter().map(StatusIssue::is_error).collect::<Vec<_>>(),
            [true, false],
            "{found:?}"
        );
        assert_eq!(found[0].text, t!("status-lost", site = "sued", since = local(1_000)));
        let found = issues(&status(Some(4_000), lost(None), true), false);
        assert_eq!(
            found.iter().map(StatusIssue::is_error).collect::<Vec<_>>(),
            [true],
            "the node stopped answering a moment ago: {found:?}"
        );

        // The site that answers has no connection to itself.
        let mut own = status(None, lost(None), true);
        own.node = Some(own.sites[1].nodes[0].node);
        let found = issues(&own, false);
        assert!(found.iter().all(|f| !f.is_error()), "{found:?}");
    }

    #[test]
    fn wrong_clock_or_ended_ca_does_not_propose_replacement() {
        for name in [CLOCKS_DIFFER, CA_ENDED] {
            let mut silent = status(Some(60_000), json!(null), true);
            assert!(
                issues(&silent, false)[0].text.contains("node replace"),
                "the positive control"
            );
            let message = verbund_texts::Localised::new("x", "x");
            let subject = Some("site sued".to_owned());
            silent.warnings.push(verbund_api::status::Notice {
                name: name.to_owned(),
                since: 1,
                subject,
                message,
            });
            let found = issues(&silent, false);
            assert!(found.len() == 1 && !found[0].text.contains("verbund "), "{found:?}");
        }
    }

    #[test]
    fn new_site_is_to_be_started_not_replaced() {
        let new = status(
            None,
            json!({ "since": 1_000, "returnsInMs": null, "beforeStart": true }),
            false,
        );
        let found = issues(&new, false);
        assert!(found.len() == 1 && !found[0].is_error(), "{found:?}");

        // Seconds after its first start, it is not reported as lost.
        let mut starting = status(
            Some(119),
            json!({ "since": 1_000, "returnsInMs": 7_400, "beforeStart": true }),
            true,
        );
        for left in [Some(7_400), None] {
            starting.sites[1].lost.as_mut().unwrap().returns_in_ms = left;
            let found = issues(&starting, false);
            assert!(
                found.len() == 1 && !found[0].is_error() && !found[0].text.contains("lost"),
                "{found:?}"
            );
        }

        // A node that ran before, but has not answered since this node started, may have to be
        // started or replaced.
        let found = issues(&status(None, json!(null), true), false);
        assert!(
            found[0].text.contains("verbund serve") && found[0].text.contains("node replace 0.2"),
            "{found:?}"
        );
        let found = issues(&status(None, json!(null), true), true);
        assert!(!found[0].text.contains("node replace"), "{found:?}");

        for lang in [Lang::En, Lang::De] {
            let text = verbund_texts::text_in(
                lang,
                "status-not-started",
                &[("node", "0.2".into()), ("site", "sued".into())],
            );
            assert!(
                text.contains("0.2")
                    && text.contains("verbund serve")
                    && !text.contains("node replace"),
                "{text}"
            );
        }
    }
}
