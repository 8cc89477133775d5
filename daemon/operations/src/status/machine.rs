//! Issues of the reader's own machine: its context, and its clock.

use verbund_api::Status;
use verbund_client::Client;
use verbund_model::view::Kind;
use verbund_texts::{age, t};

use super::{EXCLUDED, StatusIssue};

/// A greater difference between clocks causes refusals.
const CLOCK_MS: u64 = 30_000;

/// Adds the issues of this machine to those of the federation.
#[must_use]
pub fn with_own(client: &Client, status: &Status, issues: Vec<StatusIssue>) -> Vec<StatusIssue> {
    let clock = client.clock_difference(&status.site).and_then(clock);
    own_site_excluded(client).into_iter().chain(issues).chain(clock).collect()
}

/// Returns an alarm if the context's site is excluded. That site is not asked, so it cannot raise
/// the alarm itself.
#[must_use]
pub fn own_site_excluded(client: &Client) -> Option<StatusIssue> {
    let (exclusion, remedy) = client.own_exclusion()?;
    let site = exclusion.site.as_str();
    let plain = t!("excluded-own-site", fact = exclusion.text(), site = site, remedy = remedy);

    let issue = StatusIssue::error(format!("{EXCLUDED}: {plain}")).about(Kind::Site, &site);
    Some(StatusIssue { plain: Some(plain), name: Some(EXCLUDED.to_owned()), ..issue })
}

fn clock(difference: u64) -> Option<StatusIssue> {
    (difference > CLOCK_MS)
        .then(|| StatusIssue::warning(t!("status-clock", difference = age(difference))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_large_difference_of_clocks_is_reported() {
        assert_eq!(clock(CLOCK_MS), None);
        assert!(!clock(CLOCK_MS + 1).unwrap().is_error());
    }
}
