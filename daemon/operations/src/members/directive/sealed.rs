//! Exclusions whose signatures are sealed for the coordinators, so that the member to be excluded
//! cannot read them.
//!
//! Each signer writes one [`SealedSignature`], so no coordinator can remove the signature of
//! another. The name of a draft is a salted hash of its directive. Thus nobody can guess the
//! directive from the name, or swap it after a coordinator has read it. Every member still sees
//! that some exclusion is being signed, and by whom.

mod envelope;

use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet};

use serde_json::json;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource};
use verbund_identity::{key_id, sha256};
use verbund_keys::Opener;
use verbund_model::resource::{
    Action, Federation, Proposal, PublicSealingKey, RecordedDirective, SealedSignature,
    SignedDirective,
};
use verbund_model::view::{Kind, Metadata, Resource};
use verbund_model::{Accepted, Command, Hash, KeyId, PublicKey, WrittenResource};
use verbund_texts::t;

use self::envelope::Content;
use super::outlook::excluding;
use crate::cache::lists::Lists;
use crate::changes::change;
use crate::members::coordinators::CoordinatorNames;

/// The sealed signatures of one exclusion.
pub struct Draft {
    pub name: Hash,
    /// The metadata of its first signature.
    pub metadata: Metadata,
    /// The oldest comes first. There is at least one.
    signatures: Vec<SealedSignature>,
}

impl Draft {
    /// Groups sealed signatures by their drafts.
    pub fn all(resources: &[impl Borrow<Resource>]) -> Result<Vec<Self>, Failure> {
        let mut resources: Vec<&Resource> = resources.iter().map(Borrow::borrow).collect();
        resources.sort_by_key(|one| one.metadata.resource_version);
        let mut all: Vec<Self> = Vec::new();
        for resource in resources {
            let signature: SealedSignature = from_resource(resource)?;
            match all.iter_mut().find(|draft| draft.name == signature.draft) {
                Some(draft) => draft.signatures.push(signature),
                None => {
                    let metadata =
                        Metadata { name: signature.draft.to_string(), ..resource.metadata.clone() };
                    all.push(Self { name: signature.draft, metadata, signatures: vec![signature] });
                }
            }
        }
        Ok(all)
    }

    /// Reads the drafts that the site knows. Needs no quorum.
    pub async fn read(lists: &impl Lists) -> Result<Vec<Self>, Failure> {
        Self::all(&lists.all(Kind::SealedSignature).await?)
    }

    /// Reads one draft. Needs no quorum. A proposal of that name comes first, because a coordinator
    /// can claim any name for a draft.
    pub async fn named(client: &Client, name: &Hash) -> Result<Option<Self>, Failure> {
        if client.get_stale(Kind::Proposal, &name.to_string()).await?.is_some() {
            return Ok(None);
        }
        Ok(Self::read(client).await?.into_iter().find(|draft| draft.name == *name))
    }

    /// Returns the coordinators who say that they have signed. Only opening the draft proves it.
    #[must_use]
    pub fn signers(&self) -> BTreeSet<KeyId> {
        self.signatures.iter().map(|one| one.signer).collect()
    }

    /// Returns true if some signature is sealed for this coordinator.
    #[must_use]
    pub fn is_for(&self, coordinator: &KeyId) -> bool {
        self.signatures.iter().any(|one| one.recipients.contains_key(coordinator))
    }

    /// Returns the recorded directive that this draft has become.
    #[must_use]
    pub fn recorded<'a>(
        &self,
        recorded: &'a [impl Borrow<RecordedDirective>],
    ) -> Option<&'a RecordedDirective> {
        // The number keeps a coordinator from hiding a draft behind a signature of an earlier
        // directive.
        let names: BTreeSet<(u64, Hash)> =
            self.signatures.iter().map(|one| (one.number, one.name)).collect();
        let contains = |one: &&RecordedDirective| {
            one.signed
                .signatures
                .iter()
                .any(|signature| names.contains(&(one.number, sha256(&signature.signature.0))))
        };
        recorded.iter().map(Borrow::borrow).find(contains)
    }

    /// Returns true if the draft can still take effect.
    #[must_use]
    pub fn waits(
        &self,
        federation: &Federation,
        recorded: &[impl Borrow<RecordedDirective>],
    ) -> bool {
        self.signatures.iter().any(|one| {
            one.coordinator_set_version == federation.coordinators.version
                && recorded.iter().all(|other| other.borrow().number != one.number)
        })
    }

    /// Opens the draft with the author's sealing key. Fails if it is not sealed for the author.
    async fn content(&self, client: &Client, federation: &Federation) -> Result<Content, Failure> {
        let author = client.author().await?;
        let opened = opener(client, false).await?.and_then(|opener| {
            envelope::open(&self.signatures, federation, &author.id(), opener.as_ref())
        });
        opened.ok_or_else(|| {
            Failure::new(t!("sealed-unreadable", hash = self.name.short()))
                .remedy(t!("sealed-unreadable-remedy"))
        })
    }

    /// Opens the draft, and returns it in the form of a proposal with the draft's name. Its
    /// approvals are the valid signatures that nobody has withdrawn.
    pub async fn open(
        &self,
        client: &Client,
        federation: &Federation,
    ) -> Result<Resource, Failure> {
        let Content { directive, .. } = self.content(client, federation).await?;
        let recorded = client.all_typed::<RecordedDirective>(Kind::Directive).await?;
        let done = recorded.iter().find(|one| one.signed.payload == directive.payload);
        let directive = done.map_or(directive, |one| one.signed.clone());
        let approvals: BTreeSet<KeyId> = directive.signatures.iter().map(|one| one.key).collect();
        let version = super::parse(&directive)?.coordinator_set_version;
        Ok(Resource {
            api_version: verbund_model::view::API_VERSION.to_owned(),
            kind: Kind::Proposal,
            metadata: self.metadata.clone(),
            spec: json!({ "action": Action::IssueDirective { directive } }),
            status: json!({ "approvals": approvals, "coordinatorSetVersion": version, "done": done.is_some() }),
        })
    }

    /// Adds the author's signature in `signed` to the draft. Returns the directive with all
    /// signatures by now: another coordinator may have signed at the same time. Fails if only a
    /// site to be excluded answers, because it could pass off its own sealing key as a
    /// coordinator's.
    pub async fn sign(
        &self,
        client: &Client,
        federation: &Federation,
        signed: SignedDirective,
    ) -> Result<SignedDirective, Failure> {
        if let Some(wanted) = excluding(&super::parse(&signed)?)
            && let Some(site) = client.turn_from(&wanted).await?
        {
            let failure = Failure::new(t!("sealed-only-target", site = site.as_str()));
            return Err(failure.remedy(t!("directive-warns-target-remedy")));
        }

        let Content { salt, .. } = self.content(client, federation).await?;
        write(client, federation, &Content { salt, directive: signed.clone() }).await?;

        let now = Self::all(&client.list(Kind::SealedSignature).await?.value)?;
        match now.iter().find(|draft| draft.name == self.name) {
            Some(draft) => Ok(draft.content(client, federation).await?.directive),
            None => Ok(signed),
        }
    }

    /// Returns the command that deletes this coordinator's signature, if there is one.
    #[must_use]
    pub fn withdrawal(&self, coordinator: &KeyId) -> Option<Command> {
        let own = self.signatures.iter().find(|one| one.signer == *coordinator)?;
        Some(Command::Delete { kind: Kind::SealedSignature, name: own.name.to_string() })
    }
}

/// Returns the drafts that still wait and that the author can open, as proposals.
pub async fn readable(client: &Client, federation: &Federation) -> Result<Vec<Proposal>, Failure> {
    let mut all = Vec::new();
    for draft in Draft::read(client).await? {
        if client.known_key().is_some_and(|own| !draft.is_for(&own)) {
            continue;
        }
        match draft.open(client, federation).await {
            Ok(opened) => {
                all.extend(Some(from_resource::<Proposal>(&opened)?).filter(|one| !one.done))
            }
            // The author's key does not open it. A failure of a site has a kind.
            Err(failure) if failure.kind().is_none() => {}
            Err(failure) => return Err(failure),
        }
    }
    Ok(all)
}

/// Begins a draft with the author's signature in `signed`, and returns its name.
pub async fn begin(
    client: &Client,
    federation: &Federation,
    signed: &SignedDirective,
) -> Result<Hash, Failure> {
    let content = Content::new(signed.clone())?;
    write(client, federation, &content).await?;
    Ok(content.draft())
}

/// Writes the author's signature, sealed for the author and for all coordinators with a sealing
/// key.
async fn write(
    client: &Client,
    federation: &Federation,
    content: &Content,
) -> Result<Accepted, Failure> {
    let signer = client.author().await?.id();
    let Readers { mut keys, .. } = Readers::read(client, federation).await?;
    keys.insert(signer, own_key(client).await?);
    let resource =
        WrittenResource::SealedSignature(envelope::seal(content, federation, signer, &keys)?);
    client.write(t!("about-seal-directive"), Command::Apply { resource }).await
}

/// The coordinators for whom an exclusion can be sealed.
pub struct Readers {
    keys: BTreeMap<KeyId, PublicKey>,
    /// The coordinators without a sealing key, each with a name for people.
    lacking: Vec<(KeyId, String)>,
    threshold: usize,
}

impl Readers {
    pub async fn read(lists: &impl Lists, federation: &Federation) -> Result<Self, Failure> {
        let registered = lists.all_typed::<PublicSealingKey>(Kind::SealingKey).await?;
        let names = CoordinatorNames::read(lists).await?;
        let (mut keys, mut lacking) = (BTreeMap::new(), Vec::new());
        for (number, id) in (1..).zip(federation.coordinators.keys.iter().map(key_id)) {
            match registered.iter().find(|one| one.holder == id) {
                Some(found) => drop(keys.insert(id, found.key.clone())),
                None => lacking.push((id, names.called(number, &id))),
            }
        }
        Ok(Self { keys, lacking, threshold: federation.coordinators.threshold as usize })
    }

    /// Returns true if enough coordinators can read a draft of `signer` to complete it.
    #[must_use]
    pub fn suffice_for(&self, signer: &KeyId) -> bool {
        self.keys.keys().filter(|id| *id != signer).count() + 1 >= self.threshold
    }

    /// Returns true if this coordinator has no sealing key.
    #[must_use]
    pub fn lacks(&self, coordinator: &KeyId) -> bool {
        self.lacking.iter().any(|(id, _)| id == coordinator)
    }

    /// Lists the coordinators without a sealing key, except `but`. `None` if there are none, or if
    /// one signature suffices.
    #[must_use]
    pub fn lacking(&self, but: Option<KeyId>) -> Option<String> {
        let names: Vec<&String> =
            self.lacking.iter().filter(|(id, _)| Some(*id) != but).map(|(_, name)| name).collect();
        (!names.is_empty() && self.threshold > 1).then(|| verbund_texts::listed(names))
    }

    /// Tells the first signer who will be able to read the exclusion.
    #[must_use]
    pub fn explain(&self, signer: KeyId) -> String {
        match self.lacking(Some(signer)) {
            None => t!("sealed-for-all"),
            Some(who) if self.suffice_for(&signer) => t!("sealed-for-some", who = who),
            Some(who) => t!("sealed-impossible", who = who),
        }
    }
}

/// Returns the change that registers the author's sealing key. A token generates the key first.
pub async fn register(client: &Client) -> Result<Change, Failure> {
    let key = PublicSealingKey { holder: client.author().await?.id(), key: own_key(client).await? };
    Ok(change(
        t!("about-sealing-key"),
        Command::Apply { resource: WrittenResource::SealingKey(key) },
    ))
}

async fn own_key(client: &Client) -> Result<PublicKey, Failure> {
    let opener = opener(client, true)
        .await?
        .ok_or_else(|| Failure::internal("the author has no sealing key"))?;
    Ok(opener.public_key().clone())
}

pub(crate) async fn opener(
    client: &Client,
    create: bool,
) -> Result<Option<Box<dyn Opener>>, Failure> {
    client.author().await?.opener(create).map_err(|error| match error {
        verbund_keys::OpenerError::Key(error) => Failure::internal(error.to_string()),
        verbund_keys::OpenerError::Token(error) => error.into(),
    })
}
