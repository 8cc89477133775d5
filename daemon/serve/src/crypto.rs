//! Reports this node's crypto algorithms to the federation, so that a change of the crypto profile
//! shows in advance which nodes it would exclude. Also warns before an algorithm of the profile
//! becomes outdated.

use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use tokio::sync::watch;
use verbund_api::status::Notice;
use verbund_model::resource::{CryptoProfile, Group, Millis, Schutzbedarf};
use verbund_model::{Command, NodeId};
use verbund_node::NodeHandle;
use verbund_texts::t;
use verbund_tls::Abilities;

use super::author::NodeAuthor;
use super::notice::notice;

const RETRY_DELAY: Duration = Duration::from_secs(1);

/// Reports the algorithms unless the state already contains them. Returns once it does, or on
/// `stop`. They depend only on the build and the configuration, so they stay the same while the
/// process runs.
pub async fn report(
    node: NodeHandle,
    id: NodeId,
    can: Abilities,
    author: Arc<NodeAuthor>,
    mut stop: watch::Receiver<bool>,
) {
    loop {
        let state = node.read_stale().0;
        if let Some(said) = state.crypto_ability(&id)
            && (&said.value.groups, &said.value.suites) == (&can.groups, &can.suites)
        {
            return;
        }

        // The federation accepts reports only from nodes in the state.
        if state.node(&id).is_some() {
            let (groups, suites) = (can.groups.clone(), can.suites.clone());
            match author.submit(Command::ReportCrypto { groups, suites }).await {
                Ok(_) => {
                    tracing::info!(groups = ?can.groups, "reported the supported crypto algorithms to the federation")
                }
                Err(error) => {
                    tracing::debug!(%error, "cannot report the supported crypto algorithms; retrying")
                }
            }
        }

        tokio::select! {
            () = tokio::time::sleep(RETRY_DELAY) => {}
            _ = stop.wait_for(|stop| *stop) => return,
        }
    }
}

/// Warns of groups in the profile that the BSI recommends only until the end of this year, or of an
/// earlier one, for data with this protection requirement (TR-02102-2).
pub fn ending(profile: &CryptoProfile, protection: Schutzbedarf, now: Millis) -> Option<Notice> {
    let year = profile.groups.iter().filter_map(|group| group.use_until(protection)).min()?;
    let since = format!("{year}-01-01T00:00:00Z").parse::<Timestamp>().ok()?;
    let since = Millis::try_from(since.as_millisecond()).ok().filter(|since| *since <= now)?;
    let names = |groups: &[Group], until: Option<u16>| {
        let found = groups.iter().filter(|group| group.use_until(protection) == until);
        found.map(|group| group.as_str()).collect::<Vec<_>>().join(",")
    };
    let (old, rest) = (names(&profile.groups, Some(year)), names(Group::ALL, None));
    Some(notice("crypto-profile-ends", since, None, || {
        t!("notice-crypto-ends", groups = old.as_str(), year = year, rest = rest.as_str())
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn outdated_groups_are_reported_in_their_last_year() {
        let at = |text: &str| {
            Millis::try_from(text.parse::<Timestamp>().unwrap().as_millisecond()).unwrap()
        };
        let founding = CryptoProfile::default();
        let (high, highest) = (Schutzbedarf::Hoch, Schutzbedarf::SehrHoch);
        assert_eq!(ending(&founding, high, at("2030-12-31T23:59:59Z")), None);
        let said = ending(&founding, highest, at("2030-01-01T00:00:00Z")).unwrap();
        assert!(said.message.en.contains("until 2030"), "{said:?}");
        let said = ending(&founding, high, at("2031-01-01T00:00:00Z")).unwrap();
        assert!(said.message.en.contains("secp384r1,secp256r1 until 2031"), "{said:?}");
        assert!(
            said.message
                .de
                .ends_with("verbund federation set-crypto --groups SECP256R1MLKEM768 --dry-run"),
            "{said:?}"
        );
        let hybrid = CryptoProfile { groups: vec![Group::Secp256r1MlKem768], ..founding };
        assert_eq!(ending(&hybrid, highest, at("2040-01-01T00:00:00Z")), None);
    }
}
