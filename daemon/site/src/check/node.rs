//! Checks the running node, with the judgement of `status`.

use verbund_client::Client;
use verbund_model::view::Kind;
use verbund_operations::services::order::Due;
use verbund_operations::status::{
    EXCLUDED, Severity, StatusIssue, Survey, own_site_excluded, with_own,
};

use super::{Finding, Verdict, What, number_of};

/// Findings from 401 on.
pub async fn check(client: &Client) -> Vec<Finding> {
    let read = client.statuses().await;
    // Another site may have answered, but this check is about the context's own.
    if let Some(alarm) = own_site_excluded(client) {
        return vec![finding(alarm)];
    }
    let (status, others) = match read {
        Ok(read) => read,
        Err(failure) => return vec![Finding::failed(401, failure)],
    };

    let mut all =
        vec![Finding::new(401, Verdict::Ok, What::Node(status.site.clone(), status.node))];
    let Survey { issues, waiting, .. } =
        Survey::read(client, client.formats(), &status, &others).await;
    let issues = with_own(client, &status, issues);
    let is_incomplete = issues.iter().any(|issue| issue.is_unread);
    all.extend(issues.into_iter().map(finding));

    // An excluded site has no connection to the others, so it cannot confirm that all is well.
    if status.alarms.iter().any(|alarm| alarm.name == EXCLUDED) {
        return all;
    }

    let drills = waiting.orders.into_iter().filter(|(due, _)| *due == Due::Drill);
    all.extend(
        drills.map(|(_, waits)| Finding::new(405, Verdict::Warning, What::Issue(waits.line()))),
    );

    for (number, good) in [(402, What::Quorum), (403, What::Sites), (404, What::Work)] {
        if !is_incomplete && all.iter().all(|one| one.number != number) {
            all.push(Finding::new(number, Verdict::Ok, good));
        }
    }
    all
}

fn finding(issue: StatusIssue) -> Finding {
    let number = issue.name.as_deref().and_then(number_of).unwrap_or(match issue.about {
        None => 402,
        Some((Kind::Site, _)) => 403,
        Some(_) => 404,
    });
    Finding::new(
        number,
        match issue.severity {
            Severity::Error => Verdict::Failed,
            Severity::Warning => Verdict::Warning,
        },
        What::Issue(issue.text),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn named_issues_have_their_own_finding_number() {
        let issue = |name: Option<&str>, about: Option<(Kind, String)>| {
            let name = name.map(str::to_owned);
            finding(StatusIssue {
                severity: Severity::Error,
                text: String::new(),
                plain: None,
                about,
                is_about_workloads: false,
                is_unread: false,
                name,
            })
            .number
        };
        assert_eq!(issue(Some("fork"), None), 501);
        assert_eq!(issue(Some("clocks-differ"), Some((Kind::Site, "nord".to_owned()))), 602);
        assert_eq!(issue(Some("from-a-later-release"), None), 402);
        assert_eq!(issue(None, Some((Kind::Site, "nord".to_owned()))), 403);
        assert_eq!(issue(None, Some((Kind::Workload, "kfz".to_owned()))), 404);
    }
}
