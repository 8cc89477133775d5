//! Why coordinators rejected exceptions. Only the audit log has these reasons, and reading it may
//! take long.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;
use verbund_client::now;
use verbund_machine::planner::EXCEPTION_APPROVALS;
use verbund_model::ExceptionName;
use verbund_model::resource::{Exception, Millis};
use verbund_model::view::Kind;
use verbund_operations::audit::listing::{self, Author, RecordFilter, Recorded};
use verbund_texts::{t, utc};

use crate::WebUi;

/// How long a rejection is news.
pub const RECENT_MS: Millis = 14 * 24 * 60 * 60 * 1000;
const INTERVAL: Duration = Duration::from_secs(1);
/// Pause after the audit log could not be read.
const RETRY: Duration = Duration::from_secs(60);

/// The entries that rejected exceptions, by name and end of the exception.
#[derive(Default)]
pub struct Rejections(Mutex<BTreeMap<(ExceptionName, Millis), Recorded>>);

/// Returns true if a coordinator ended an exception before it took effect. Ending sets its end to
/// the time of that change.
pub fn is_rejected(ui: &WebUi, exception: &Exception) -> bool {
    let resource = ui.live.one(Kind::Exception, exception.name.as_str());
    exception.approvals.len() < EXCEPTION_APPROVALS
        && resource.is_some_and(|resource| resource.metadata.changed == utc(exception.until))
}

impl Rejections {
    /// Describes a rejection, with its author and reason once they are known.
    pub fn text(&self, exception: &Exception) -> String {
        let all = self.0.lock();
        let entry = all.get(&(exception.name.clone(), exception.until));
        match entry.map(|entry| (entry.author.as_ref().map(Author::shown), entry.reason.clone())) {
            Some((Some(who), Some(reason))) => t!("page-rejected-by", who = who, reason = reason),
            _ => t!("page-rejected"),
        }
    }

    /// Reads the reasons of recent rejections. Never returns.
    pub async fn follow(&self, ui: &WebUi) {
        let act = Some("exception".to_owned());
        let filter = RecordFilter { act, ..RecordFilter::default() };

        loop {
            tokio::time::sleep(INTERVAL).await;
            let mut unknown = ui.live.typed::<Exception>(Kind::Exception);
            unknown.retain(|one| {
                let is_known = self.0.lock().contains_key(&(one.name.clone(), one.until));
                one.until.saturating_add(RECENT_MS) > now() && !is_known && is_rejected(ui, one)
            });
            if unknown.is_empty() {
                continue;
            }

            let Ok(listing) =
                listing::read(&ui.client, &ui.record.cache, &filter, verbund_texts::lang()).await
            else {
                tokio::time::sleep(RETRY).await;
                continue;
            };

            for one in unknown {
                let ends = |entry: &&Recorded| {
                    entry.at == one.until
                        && entry.subject.as_deref() == Some(one.name.as_str())
                        && entry.refused().is_none()
                };
                if let Some(entry) = listing.items.iter().rfind(ends) {
                    self.0.lock().insert((one.name.clone(), one.until), entry.clone());
                    ui.live.changed();
                }
            }
        }
    }
}
