//! The sessions of people. They are only in memory, so a restart ends them.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use data_encoding::HEXLOWER;
use parking_lot::Mutex;
use verbund_identity::sha256;
use verbund_model::{Hash, UserId};

const IDLE: Duration = Duration::from_secs(30 * 60);
const LONGEST: Duration = Duration::from_secs(8 * 60 * 60);
const MAX_SESSIONS: usize = 1_000;
const MAX_OF_PERSON: usize = 10;

struct Kept<T> {
    subject: UserId,
    began: Instant,
    used: Instant,
    session: T,
}

/// The sessions, by the hash of their cookie and their listener. So a cookie counts for one listener.
pub struct Sessions<T>(Mutex<BTreeMap<Hash, Kept<T>>>);

impl<T> Default for Sessions<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T> Kept<T> {
    fn has_ended(&self, now: Instant) -> bool {
        now - self.used >= IDLE || now - self.began >= LONGEST
    }
}

fn key(url: &str, cookie: &str) -> Hash {
    sha256(format!("{url}\n{cookie}").as_bytes())
}

impl<T: Clone> Sessions<T> {
    /// Returns the cookie of a new session, or `None` if the portal is full. A person with too many
    /// loses the one that was not used for the longest time, which `lost` gets.
    pub fn begin(
        &self,
        url: &str,
        subject: UserId,
        session: T,
        now: Instant,
        lost: impl FnOnce(T),
    ) -> Option<String> {
        let mut all = self.0.lock();
        all.retain(|_, one| !one.has_ended(now));

        let own: Vec<_> = all
            .iter()
            .filter(|(_, one)| one.subject == subject)
            .map(|(key, one)| (one.used, *key))
            .collect();
        let oldest = own.iter().min().filter(|_| own.len() >= MAX_OF_PERSON);
        if let Some(kept) = oldest.and_then(|(_, key)| all.remove(key)) {
            lost(kept.session);
        }
        if all.len() >= MAX_SESSIONS {
            return None;
        }

        let cookie = HEXLOWER.encode(&rand::random::<[u8; 32]>());
        all.insert(key(url, &cookie), Kept { subject, began: now, used: now, session });
        Some(cookie)
    }

    /// Removes all sessions, and returns them.
    pub fn take_all(&self) -> Vec<T> {
        std::mem::take(&mut *self.0.lock()).into_values().map(|kept| kept.session).collect()
    }

    /// Returns a session that has not ended. A page that updates itself does not count as use.
    pub fn find(&self, url: &str, cookie: &str, is_use: bool, now: Instant) -> Option<T> {
        let mut all = self.0.lock();
        let kept = all.get_mut(&key(url, cookie)).filter(|one| !one.has_ended(now))?;
        if is_use {
            kept.used = now;
        }
        Some(kept.session.clone())
    }

    pub fn end(&self, url: &str, cookie: &str) {
        self.0.lock().remove(&key(url, cookie));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    fn begin(all: &Sessions<()>, person: usize, now: Instant) -> Option<String> {
        all.begin("a", format!("p{person}").parse().unwrap(), (), now, drop)
    }

    #[test]
    fn updates_of_a_page_do_not_keep_a_session() {
        let (all, start) = (Sessions::default(), Instant::now());
        let cookie = begin(&all, 0, start).unwrap();

        assert!(all.find("a", &cookie, false, start + MINUTE * 29).is_some());
        assert!(all.find("a", &cookie, true, start + MINUTE * 30).is_none());
    }

    #[test]
    fn session_in_use_ends_after_eight_hours() {
        let (all, start) = (Sessions::default(), Instant::now());
        let cookie = begin(&all, 0, start).unwrap();

        let end =
            (1..).find(|minutes| all.find("a", &cookie, true, start + MINUTE * *minutes).is_none());
        assert_eq!(end, Some(8 * 60));
    }

    #[test]
    fn cookie_counts_for_one_listener() {
        let (all, now) = (Sessions::default(), Instant::now());
        assert!(all.find("b", &begin(&all, 0, now).unwrap(), true, now).is_none());
    }

    #[test]
    fn one_person_cannot_fill_the_portal() {
        let (all, start) = (Sessions::default(), Instant::now());
        let own: Vec<_> =
            (0..20).map(|minutes| begin(&all, 0, start + MINUTE * minutes).unwrap()).collect();
        let now = start + MINUTE * 20;

        let kept: Vec<_> =
            own.iter().map(|cookie| all.find("a", cookie, false, now).is_some()).collect();
        assert_eq!(kept, [[false; 10], [true; 10]].concat());
        assert_eq!(
            (1..).take_while(|person| begin(&all, *person, now).is_some()).count(),
            MAX_SESSIONS - 10
        );
        assert!(begin(&all, 1, now + IDLE).is_some());
    }
}
