//! Challenges that prove possession of a sealing key. The joining site must send back their
//! decrypted content.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use verbund_model::{Hash, KeyId, PublicKey};

/// Time limit for an answer.
const LIFETIME: Duration = Duration::from_secs(60);
/// Maximum number of open challenges. Beyond it, the oldest is removed.
const MAX_OPEN: usize = 256;

struct Open {
    since: Instant,
    secret: Hash,
    invitation: KeyId,
    sealing_key: PublicKey,
}

/// Challenges that have no answer yet.
#[derive(Default)]
pub struct Challenges {
    open: BTreeMap<Hash, Open>,
}

impl Challenges {
    pub fn put(
        &mut self,
        id: Hash,
        secret: Hash,
        invitation: KeyId,
        sealing_key: PublicKey,
        now: Instant,
    ) {
        self.open.retain(|_, open| now.duration_since(open.since) < LIFETIME);
        if self.open.len() >= MAX_OPEN
            && let Some(oldest) =
                self.open.iter().min_by_key(|(_, open)| open.since).map(|(id, _)| *id)
        {
            self.open.remove(&oldest);
        }
        self.open.insert(id, Open { since: now, secret, invitation, sealing_key });
    }

    /// Removes a challenge and checks the answer, so that each can be answered only once. Fails
    /// with the reason.
    pub fn answer(
        &mut self,
        id: &Hash,
        answer: &Hash,
        invitation: &KeyId,
        sealing_key: &PublicKey,
        now: Instant,
    ) -> Result<(), &'static str> {
        let open = self.open.remove(id).ok_or("unknown, or already answered")?;
        if now.duration_since(open.since) >= LIFETIME {
            return Err("answered too late");
        }
        if open.invitation != *invitation || open.sealing_key != *sealing_key {
            return Err("made for another invitation or key");
        }
        if open.secret == *answer { Ok(()) } else { Err("wrong answer") }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(byte: u8) -> PublicKey {
        let mut point = vec![byte; 97];
        point[0] = 4;
        PublicKey::from_point(verbund_model::Algorithm::P384, point).unwrap()
    }

    #[test]
    fn challenge_accepts_one_timely_answer_for_its_key() {
        let now = Instant::now();
        let (id, secret, invitation) = (Hash([1; 32]), Hash([2; 32]), KeyId(Hash([3; 32])));
        let mut challenges = Challenges::default();
        let fresh =
            |challenges: &mut Challenges| challenges.put(id, secret, invitation, key(1), now);

        fresh(&mut challenges);
        assert_eq!(challenges.answer(&id, &secret, &invitation, &key(1), now), Ok(()));
        assert!(
            challenges.answer(&id, &secret, &invitation, &key(1), now).is_err(),
            "each challenge can be answered only once"
        );
        fresh(&mut challenges);
        assert!(challenges.answer(&id, &Hash([9; 32]), &invitation, &key(1), now).is_err());
        assert!(
            challenges.answer(&id, &secret, &invitation, &key(1), now).is_err(),
            "a wrong answer ends the challenge"
        );
        fresh(&mut challenges);
        assert!(challenges.answer(&id, &secret, &invitation, &key(2), now).is_err());
        fresh(&mut challenges);
        assert!(challenges.answer(&id, &secret, &invitation, &key(1), now + LIFETIME).is_err());
    }

    #[test]
    fn number_of_open_challenges_is_limited() {
        let now = Instant::now();
        let mut challenges = Challenges::default();
        for n in 0..MAX_OPEN as u64 + 10 {
            let mut id = [0; 32];
            id[..8].copy_from_slice(&n.to_be_bytes());
            challenges.put(
                Hash(id),
                Hash([0; 32]),
                KeyId(Hash([0; 32])),
                key(1),
                now + Duration::from_millis(n),
            );
        }
        assert_eq!(challenges.open.len(), MAX_OPEN);
    }
}
