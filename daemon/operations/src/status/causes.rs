//! Merges the issues of workloads that have the same cause.

use std::collections::BTreeMap;

use verbund_texts::{listed, t};

use super::{Severity, StatusIssue};

/// The smallest number of issues that are merged, and the number of workloads that a merged issue
/// names.
const SEVERAL: usize = 3;

/// Returns one issue for each cause: the worst first, then the largest. It has the number of
/// workloads, and the text of the first one, which names the cause and the next step.
pub(super) fn merged<Cause: Ord>(
    all: impl IntoIterator<Item = (Cause, StatusIssue)>,
) -> Vec<StatusIssue> {
    let mut groups: BTreeMap<(Severity, Cause), Vec<StatusIssue>> = BTreeMap::new();
    for (cause, issue) in all {
        groups.entry((issue.severity, cause)).or_default().push(issue);
    }
    let mut groups: Vec<Vec<StatusIssue>> = groups.into_values().collect();
    groups.sort_by_key(|group| std::cmp::Reverse((group[0].severity, group.len())));
    groups
        .into_iter()
        .flat_map(|group| if group.len() < SEVERAL { group } else { vec![one(&group)] })
        .collect()
}

fn one(group: &[StatusIssue]) -> StatusIssue {
    let names =
        group.iter().filter_map(|issue| Some(issue.about.as_ref()?.1.as_str())).take(SEVERAL);
    let workloads = listed(names.chain((group.len() > SEVERAL).then_some("…")));
    let (count, StatusIssue { severity, text: first, .. }) = (group.len(), &group[0]);
    let text = if *severity == Severity::Error {
        t!("status-several-down", count = count, workloads = workloads, first = first.as_str())
    } else {
        t!("status-several", count = count, workloads = workloads, first = first.as_str())
    };
    StatusIssue::new(*severity, text).about_workloads()
}

#[cfg(test)]
mod tests {
    use verbund_model::view::Kind;

    use super::*;

    #[test]
    fn each_cause_has_one_line_and_the_worst_comes_first() {
        let some = |cause: &'static str, severity: Severity, count: usize| {
            let issue = move |n| {
                StatusIssue::new(severity, format!("w-{n}: {cause}"))
                    .about(Kind::Workload, &format!("w-{n}"))
            };
            (0..count).map(move |n| (cause, issue(n)))
        };

        let found = merged(
            some("waits", Severity::Warning, 90)
                .chain(some("alone", Severity::Error, 1))
                .chain(some("no room", Severity::Error, 52)),
        );

        let texts: Vec<&str> = found.iter().map(|issue| issue.text.as_str()).collect();
        assert_eq!(texts.len(), 3, "{texts:?}");
        assert!(
            texts[0].starts_with("52 workloads are down") && texts[0].ends_with("w-0: no room"),
            "{texts:?}"
        );
        assert!(
            texts[1] == "w-0: alone" && texts[2].starts_with("90 workloads need attention"),
            "{texts:?}"
        );
    }
}
