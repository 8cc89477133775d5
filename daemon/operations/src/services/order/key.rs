//! The key for which the orders of an organisation are sealed.
//!
//! Its private half is in the state, sealed for the personal sealing key of each user who may read
//! orders. So no key file is passed around. When a user loses that right, a new key replaces the
//! old one, which stays sealed for the new one.

use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet};

use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource, read_all};
use verbund_identity::Precondition;
use verbund_keys::{Opener, SharedKey};
use verbund_model::resource::{
    Der, KeyOwner, OrganisationKey, PublicSealingKey, RegisteredKey, RoleBinding, UserRole,
};
use verbund_model::view::Kind;
use verbund_model::{Command, FederationId, KeyId, OrgName, PublicKey, UserId, WrittenResource};
use verbund_texts::t;
use zeroize::Zeroizing;

use crate::cache::lists::Lists;
use crate::members::directive::sealed::{opener, register};
use crate::status::Waits;

/// The purposes of the sealed private halves (HPKE `info`).
const PRESENT: &[u8] = b"verbund.organisation-key.v1";
const FORMER: &[u8] = b"verbund.organisation-key.former.v1";
/// Users with these roles hold the key. Administrators need it to share it.
const ROLES: [UserRole; 3] =
    [UserRole::Administrator, UserRole::CloudServiceKunde, UserRole::CloudServiceAnbieter];

/// The private keys of the author's organisation.
pub struct OrderKeys {
    pub organisation: OrgName,
    pub(super) federation: FederationId,
    /// The present key comes first.
    pub(super) keys: Vec<SharedKey>,
}

impl OrderKeys {
    /// Fails if the author's organisation has no key, or if the author does not hold it.
    pub async fn open(client: &Client) -> Result<Self, Failure> {
        let (organisation, _) = user(client).await?;
        let (_, stored) =
            stored(client, &organisation).await?.ok_or_else(|| lacking(&organisation))?;
        Self::of(client, &stored).await?.ok_or_else(|| {
            let failure =
                Failure::new(t!("order-key-not-held", organisation = organisation.as_str()));
            failure.remedy(t!("order-key-not-held-remedy")).of_kind(ProblemKind::NotAuthorised)
        })
    }

    /// Returns `None` if the author does not hold this key.
    pub async fn of(client: &Client, stored: &OrganisationKey) -> Result<Option<Self>, Failure> {
        let (own, opener) = (client.author().await?.id(), opener(client, false).await?);
        let (federation, organisation) = (client.context().federation, stored.organisation.clone());
        let context = context(&federation, &organisation);
        let open = || {
            let present = SharedKey::receive(
                opener.as_deref()?,
                PRESENT,
                &context,
                stored.holders.get(&own)?,
            )?;
            let former = present.open(FORMER, &context, &stored.former.0).ok()?;
            let former =
                former.chunks(SharedKey::SCALAR).map(|scalar| SharedKey::from_scalar(scalar).ok());
            std::iter::once(Some(present)).chain(former).collect::<Option<_>>()
        };
        Ok(open().map(|keys| Self { organisation, federation, keys }))
    }
}

fn context(federation: &FederationId, organisation: &OrgName) -> Vec<u8> {
    format!("{federation}\n{organisation}").into_bytes()
}

/// Returns the author's organisation and user. Fails for a coordinator.
pub async fn user(client: &Client) -> Result<(OrgName, UserId), Failure> {
    let key = client.get(Kind::Key, &client.author().await?.id().to_string()).await?;
    match key
        .map(|read| from_resource::<RegisteredKey>(&read.value))
        .transpose()?
        .map(|key| key.owner)
    {
        Some(KeyOwner::User { organisation, user }) => Ok((organisation, user)),
        _ => Err(Failure::new(t!("order-not-a-user")).of_kind(ProblemKind::NotAuthorised)),
    }
}

async fn stored(
    client: &Client,
    organisation: &OrgName,
) -> Result<Option<(u64, OrganisationKey)>, Failure> {
    let Some(read) = client.get(Kind::OrganisationKey, organisation.as_str()).await? else {
        return Ok(None);
    };
    Ok(Some((read.value.metadata.resource_version, from_resource(&read.value)?)))
}

/// Returns the public key of an organisation. Fails with the command that creates it.
pub(super) async fn public_key(
    client: &Client,
    organisation: &OrgName,
) -> Result<PublicKey, Failure> {
    stored(client, organisation)
        .await?
        .map(|(_, stored)| stored.key)
        .ok_or_else(|| lacking(organisation))
}

fn lacking(organisation: &OrgName) -> Failure {
    let failure = Failure::new(t!("order-key-lacking", organisation = organisation.as_str()));
    failure.remedy(t!("order-key-lacking-remedy")).of_kind(ProblemKind::Conflict)
}

/// The state of an organisation's key after [`set_up`].
#[derive(serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub struct KeyReport {
    pub organisation: OrgName,
    pub holders: BTreeSet<UserId>,
    /// Users who may hold the key, but do not yet.
    pub lacking: BTreeSet<UserId>,
    /// Whether the author holds it.
    pub held: bool,
    /// Whether a new key has replaced an earlier one.
    pub replaced: bool,
}

impl KeyReport {
    /// Describes the state and what remains to be done.
    #[must_use]
    pub fn lines(&self) -> Vec<String> {
        let organisation = self.organisation.as_str();
        if !self.held {
            return vec![t!("order-key-ask", organisation = organisation)];
        }
        let users = verbund_texts::listed(&self.holders);
        let lacking = (!self.lacking.is_empty())
            .then(|| t!("order-key-others", users = verbund_texts::listed(&self.lacking)));
        let replaced = self.replaced.then(|| t!("order-key-replaced"));
        [t!("order-key-holders", organisation = organisation, users = users)]
            .into_iter()
            .chain(replaced)
            .chain(lacking)
            .collect()
    }
}

/// Returns the keys of the users who may read an organisation's orders.
fn entitled(
    organisation: &OrgName,
    bindings: &[impl Borrow<RoleBinding>],
    keys: &[impl Borrow<RegisteredKey>],
) -> BTreeMap<KeyId, UserId> {
    let bindings = bindings.iter().map(Borrow::borrow);
    let users: BTreeSet<&UserId> = bindings
        .filter(|one| one.organisation == *organisation && ROLES.contains(&one.role))
        .map(|one| &one.user)
        .collect();

    let entitled = keys.iter().map(Borrow::borrow).filter_map(|key| match &key.owner {
        KeyOwner::User { organisation: of, user }
            if of == organisation && !key.revoked && users.contains(user) =>
        {
            Some((key.id, user.clone()))
        }
        _ => None,
    });
    entitled.collect()
}

/// Returns the work of an administrator if a holder of the reader's key has lost that right, or a
/// user has asked for it.
pub async fn waiting(lists: &impl Lists) -> Result<Option<Waits>, Failure> {
    let Some(own) = lists.own_organisation().await? else { return Ok(None) };
    let all = lists.all(Kind::OrganisationKey).await?;
    let Some(resource) = all.iter().find(|one| one.metadata.name == own.as_str()) else {
        return Ok(None);
    };
    let stored: OrganisationKey = from_resource(resource)?;

    let (bindings, keys) = (
        lists.all_typed::<RoleBinding>(Kind::RoleBinding).await?,
        lists.all_typed::<RegisteredKey>(Kind::Key).await?,
    );
    let (entitled, asked) = (
        entitled(&own, &bindings, &keys),
        lists.all_typed::<PublicSealingKey>(Kind::SealingKey).await?,
    );
    let lacking = asked.iter().filter(|one| !stored.holders.contains_key(&one.holder));
    let lacking: BTreeSet<&UserId> = lacking.filter_map(|one| entitled.get(&one.holder)).collect();

    let text = match (
        stored.holders.keys().all(|holder| entitled.contains_key(holder)),
        lacking.is_empty(),
    ) {
        (true, true) => return Ok(None),
        (true, false) => t!("order-key-asked", users = verbund_texts::listed(lacking)),
        (false, _) => t!("order-key-outdated"),
    };

    let (since, command) =
        (resource.metadata.changed.clone(), "verbund create order-key".to_owned());
    Ok(Some(Waits { name: own.to_string(), since, text, command, mine: true, urgent: false }))
}

/// Registers the author's sealing key. An administrator also creates the organisation's key, and
/// shares it with exactly the users who may read orders. `replace` creates a new key even if the
/// author cannot open the old one, which is then lost.
pub async fn set_up(client: &Client, replace: bool) -> Result<KeyReport, Failure> {
    let ((organisation, me), own) = (user(client).await?, client.author().await?.id());
    client.write_if(register(client).await?).await?;

    let bindings = read_all::<RoleBinding>(client, Kind::RoleBinding).await?;
    let entitled =
        entitled(&organisation, &bindings, &read_all::<RegisteredKey>(client, Kind::Key).await?);

    let before = stored(client, &organisation).await?;
    let mut after = before.as_ref().map(|(_, stored)| stored.clone());
    if bindings.iter().any(|one| {
        (&one.organisation, &one.user, one.role) == (&organisation, &me, UserRole::Administrator)
    }) {
        let registered = read_all::<PublicSealingKey>(client, Kind::SealingKey).await?.into_iter();
        let holders = registered
            .filter(|one| entitled.contains_key(&one.holder))
            .map(|one| (one.holder, one.key))
            .collect();
        after = Some(share(client, &organisation, before.as_ref(), &holders, replace).await?);
    }

    let holds = |key: &KeyId| after.as_ref().is_some_and(|after| after.holders.contains_key(key));
    let holders: BTreeSet<UserId> =
        entitled.iter().filter(|(key, _)| holds(key)).map(|(_, user)| user.clone()).collect();
    Ok(KeyReport {
        lacking: entitled.values().filter(|user| !holders.contains(*user)).cloned().collect(),
        held: holds(&own),
        replaced: before
            .zip(after.as_ref())
            .is_some_and(|((_, before), after)| before.key != after.key),
        organisation,
        holders,
    })
}

/// Writes the key for these holders, unless it has them already. Replaces it if a former holder is
/// not among them.
async fn share(
    client: &Client,
    organisation: &OrgName,
    before: Option<&(u64, OrganisationKey)>,
    holders: &BTreeMap<KeyId, PublicKey>,
    replace: bool,
) -> Result<OrganisationKey, Failure> {
    let (mut keys, mut stays) = (Vec::new(), false);
    if let Some((_, before)) = before {
        match OrderKeys::of(client, before).await? {
            Some(opened) => keys = opened.keys,
            None if replace => {}
            None => {
                let failure =
                    Failure::new(t!("order-key-not-held", organisation = organisation.as_str()));
                return Err(failure.remedy(t!("order-key-lost-remedy")));
            }
        }
        stays = !replace
            && before.holders.iter().all(|(id, holder)| holders.get(id) == Some(&holder.key));
        if stays && before.holders.len() == holders.len() {
            return Ok(before.clone());
        }
    }

    let present = if stays { keys.remove(0) } else { SharedKey::generate()? };
    let former = Zeroizing::new(keys.iter().map(SharedKey::scalar).collect::<Vec<_>>().concat());
    let context = context(&client.context().federation, organisation);
    let key = OrganisationKey {
        organisation: organisation.clone(),
        key: present.public_key().clone(),
        holders: present.share(PRESENT, &context, holders)?,
        former: Der(verbund_keys::seal(present.public_key(), FORMER, &context, &former)?),
    };

    let precondition =
        Some(before.map_or(Precondition::Absent, |(version, _)| Precondition::Version(*version)));
    let command = Command::Apply { resource: WrittenResource::OrganisationKey(key.clone()) };
    let about = t!("about-order-key", organisation = organisation.as_str());
    client.write_if(Change { about, command, precondition }).await?;
    Ok(key)
}
