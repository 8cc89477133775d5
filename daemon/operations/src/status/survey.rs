//! Everything that `verbund status` reads besides the statuses of the sites.

use verbund_api::Status;
use verbund_api::port::Formats;
use verbund_api::status::Notice;
use verbund_client::failure::Failure;
use verbund_machine::MIN_FORMAT;
use verbund_texts::t;

use super::waiting::or_note;
use super::{Elsewhere, StatusIssue, Waiting, elsewhere, is_excluded, judge, placings, rules};
use crate::cache::lists::Lists;
use crate::members::upgrade;
use crate::workloads::kept::Stored;

/// The alarm that the log format in use is below [`MIN_FORMAT`].
pub const FORMAT_TOO_OLD: &str = "format-too-old";

pub struct Survey {
    /// The status of the node that answers, with [`format_alarm`] among its alarms.
    pub status: Status,
    pub elsewhere: Vec<Elsewhere>,
    /// The worst comes first. Each failed read is one of them.
    pub issues: Vec<StatusIssue>,
    pub waiting: Waiting,
    pub stored: Stored,
}

impl Survey {
    /// Reads only the node's own state, so that it works without a leader.
    pub async fn read(
        lists: &impl Lists,
        formats: impl Future<Output = Result<Formats, Failure>>,
        status: &Status,
        others: &[Status],
    ) -> Self {
        let (mut status, elsewhere) = (status.clone(), elsewhere(status, others));
        if is_excluded(&status) {
            let (issues, waiting, stored) =
                (judge(&status, &elsewhere, Vec::new()), Waiting::default(), Stored::default());
            return Self { status, elsewhere, issues, waiting, stored };
        }

        let (mut found, of_rules, mut waiting, stored, formats) = tokio::join!(
            Box::pin(placings::issues(lists, &status)),
            Box::pin(rules::issues(lists, &status, others)),
            Box::pin(Waiting::read(lists)),
            Box::pin(Stored::read(lists)),
            Box::pin(formats)
        );
        let stored = or_note(stored, &mut waiting.unread);
        if let Some(formats) = or_note(formats.map(Some), &mut waiting.unread) {
            waiting.upgrade = upgrade::waits(&formats);
            status.alarms.splice(0..0, format_alarm(&formats, &status));
        }

        // Several parts read the same kinds.
        for issue in of_rules.into_iter().chain(waiting.unread.iter().map(StatusIssue::unread)) {
            if !found.contains(&issue) {
                found.push(issue);
            }
        }
        let issues = judge(&status, &elsewhere, found);
        Self { status, elsewhere, issues, waiting, stored }
    }
}

/// Returns an alarm if the nodes refuse changes until a later log format is switched on.
#[must_use]
pub fn format_alarm(formats: &Formats, status: &Status) -> Option<Notice> {
    let format = formats.switched_on;
    let say = || t!("alarm-format-too-old", format = format, needed = MIN_FORMAT);

    // A node without a state knows only the format of the founding.
    (format < MIN_FORMAT && status.applied > 0).then(|| Notice {
        name: FORMAT_TOO_OLD.to_owned(),
        since: status.now,
        subject: None,
        message: verbund_texts::both(say),
    })
}

#[cfg(test)]
mod tests;
