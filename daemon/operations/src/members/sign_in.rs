//! Sign-ins from the side of a portal: it lends roles to a key that exists only in its memory.

use std::collections::BTreeSet;
use std::sync::OnceLock;

use tokio::sync::Mutex;
use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_client::{Client, now};
use verbund_keys::{Author, SoftwareKey};
use verbund_model::resource::{
    KeyOwner, Millis, Organisation, RegisteredKey, RoleBinding, SignIn, Standing, UserRole,
};
use verbund_model::view::Kind;
use verbund_model::{Algorithm, Command, KeyId, PublicKey, UserId, WrittenResource};
use verbund_texts::t;

use crate::cache::lists::Lists as _;
use crate::cache::mirror::Mirror;
use crate::services::order::key;

/// The duration of a sign-in. The log allows twice as much, by a clock that may differ.
const DURATION: Millis = 30 * 60 * 1000;
/// A sign-in with less time left is replaced, so that it does not end during a change.
const LEAST_LIFE: Millis = 2 * 60 * 1000;

/// What a portal's rules give to a person or a program.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Grant {
    pub roles: BTreeSet<UserRole>,
    /// The workloads for which the role `softwarebetreiber` counts.
    pub workloads: BTreeSet<String>,
}

impl Grant {
    /// Returns the part that a portal's key can lend at present. `None` if it is not, or no longer,
    /// the key of a portal, or if its organisation may not act.
    #[must_use]
    pub fn lendable(&self, mirror: &Mirror, portal: KeyId) -> Option<Self> {
        let key = mirror.one_typed::<RegisteredKey>(Kind::Key, &portal.to_string())?;
        let KeyOwner::User { organisation, user } = &key.owner else { return None };
        let has = |role: &UserRole| {
            let name = format!("{organisation}.{user}.{}", role.as_str());
            mirror
                .one_typed::<RoleBinding>(Kind::RoleBinding, &name)
                .is_some_and(|one| one.sites.is_empty())
        };

        let standing =
            mirror.one_typed::<Organisation>(Kind::Organisation, organisation.as_str())?.standing;
        let may_act = !key.revoked && matches!(standing, Standing::Active | Standing::Leaving);

        let roles: BTreeSet<_> = self.roles.iter().copied().filter(has).collect();
        let operates = roles.contains(&UserRole::Softwarebetreiber);
        let workloads = if operates { self.workloads.clone() } else { BTreeSet::new() };
        (may_act && has(&UserRole::Portal)).then_some(Self { roles, workloads })
    }
}

/// A key that is to get roles of a portal's user.
pub struct Loan {
    pub key: PublicKey,
    pub subject: UserId,
    pub source: String,
    pub until: Millis,
}

impl Loan {
    /// Writes the sign-in.
    pub async fn write(self, portal: &Client, grant: &Grant) -> Result<SignIn, Failure> {
        let (Self { key, subject, source, until }, by) = (self, portal.author().await?.id());
        let (organisation, user) = key::user(portal).await?;
        let Grant { roles, workloads } = grant.clone();
        let name = verbund_identity::key_id(&key);
        let sign_in =
            SignIn { name, key, by, organisation, user, subject, source, roles, workloads, until };

        let resource = WrittenResource::SignIn(sign_in.clone());
        portal.write(t!("about-sign-in"), Command::Apply { resource }).await?;
        Ok(sign_in)
    }
}

/// A person or a program that has signed in at a portal. The log learns of it only when it needs a
/// key, so reading leaves no record.
pub struct Borrower {
    pub subject: UserId,
    lent: Mutex<Option<(SignIn, Client)>>,
    /// When an administrator has ended its sign-in.
    ended: OnceLock<Millis>,
}

impl Borrower {
    #[must_use]
    pub fn new(subject: UserId) -> Self {
        Self { subject, lent: Mutex::default(), ended: OnceLock::new() }
    }

    /// Returns when an administrator has ended its sign-in, if one has.
    pub fn ended(&self, mirror: &Mirror) -> Option<Millis> {
        // A request that holds the lock asks a site itself.
        if let Ok(lent) = self.lent.try_lock()
            && let Some((own, _)) = &*lent
        {
            self.compare(own, mirror.one_typed(Kind::SignIn, &own.name.to_string()).as_deref());
        }
        self.ended.get().copied()
    }

    fn compare(&self, own: &SignIn, stored: Option<&SignIn>) {
        if let Some(stored) = stored.filter(|stored| stored.until < own.until) {
            self.ended.get_or_init(|| stored.until);
        }
    }

    /// Returns a client that signs with these roles. Writes a sign-in if there is none that fits.
    /// Fails if an administrator has ended the last one.
    pub async fn client(&self, portal: &Client, grant: &Grant) -> Result<Client, Failure> {
        let mut lent = self.lent.lock().await;

        if let Some((sign_in, client)) = &*lent {
            let stored = portal.named::<SignIn>(Kind::SignIn, &sign_in.name.to_string()).await?;
            self.compare(sign_in, stored.as_deref());
            if self.ended.get().is_some() {
                return Err(Failure::new(t!("sign-in-ended")).of_kind(ProblemKind::NotAuthorised));
            }

            let fits = (&sign_in.roles, &sign_in.workloads) == (&grant.roles, &grant.workloads);
            if fits && now() + LEAST_LIFE < sign_in.until {
                return Ok(client.clone());
            }
        }

        Ok(lent.insert(self.sign_in(portal, grant).await?).1.clone())
    }

    async fn sign_in(&self, portal: &Client, grant: &Grant) -> Result<(SignIn, Client), Failure> {
        let author = Author::in_memory(SoftwareKey::generate(Algorithm::P256)?);
        let loan = Loan {
            key: author.signer().public_key().clone(),
            subject: self.subject.clone(),
            source: String::new(),
            until: now() + DURATION,
        };
        Ok((loan.write(portal, grant).await?, portal.with_author(author)))
    }

    /// Forgets the key, and ends its sign-in in the log.
    pub async fn sign_out(&self, portal: &Client) -> Result<(), Failure> {
        let lent = self.lent.lock().await.take();
        let Some((sign_in, _)) = lent.filter(|(one, _)| now() < one.until) else { return Ok(()) };

        let command = Command::Delete { kind: Kind::SignIn, name: sign_in.name.to_string() };
        portal.write(t!("about-sign-out"), command).await.map(drop)
    }
}
