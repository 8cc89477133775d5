//! The audit log in readable form: who did what, with whom, when and why, and with what result. It
//! contains values only, from which a table, a spreadsheet and a page are made.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::Read;
use std::ops::Range;

use serde::Serialize;
use verbund_api::ProblemKind;
use verbund_audit::{Anchored, Bad, Options, Report, Said, Summary, verify_behind, verify_state};
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_identity::{Head, SignatureVerifier, key_id};
use verbund_machine::{AuditRecord, State};
use verbund_model::resource::{Decider, KeyOwner, Millis, RegisteredKey};
use verbund_model::view::Kind;
use verbund_model::{FederationId, KeyId, SiteName, UserId};
use verbund_texts::{Lang, Localised, t, utc};

use super::{RecordCache, concerned, describe, failure, source, starts};
use crate::cache::lists::Lists;
pub use crate::documents::moment::EntrySelector;
use crate::members::coordinators::called;

/// The outcome of a command that was not refused.
const ACCEPTED: &str = "accepted";

/// Selects entries of the audit log. By default, these are all that people caused.
#[derive(Clone, Debug, Default)]
pub struct RecordFilter {
    /// The first index or time. It can be parsed from a text such as `2026-12-15`.
    pub from: Option<EntrySelector>,
    /// The last index or time, inclusive.
    pub to: Option<EntrySelector>,
    /// The author or a signer: a user (also `organisation/user`), `coordinator`, a node's id, a
    /// cluster, or the beginning of a key's id.
    pub author: Option<String>,
    /// An organisation or a site that the entry concerns, or whose people made it.
    pub member: Option<String>,
    /// A part of the action's name in [`Recorded::act`].
    pub act: Option<String>,
    /// Also includes what daemons and agents write regularly. If `author` names a machine, its
    /// entries are always included.
    pub machines: bool,
    /// Only these positions among the selected entries, counted from the newest.
    pub newest: Option<Range<usize>>,
}

/// A verified part of the audit log.
#[derive(Clone, Debug)]
pub struct Listing {
    pub federation: FederationId,
    /// The name of the federation.
    pub name: SiteName,
    /// The head at the end of the log, signed by a majority of sites.
    pub head: Head,
    /// The sites that signed the head.
    pub signed_by: BTreeSet<SiteName>,
    /// Where the verification began.
    pub anchored: Anchored,
    /// The entries, oldest first.
    pub items: Vec<Recorded>,
    /// Number of selected entries, also outside [`RecordFilter::newest`].
    pub count: usize,
    /// Number of entries left out only because machines wrote them.
    pub machines_left_out: usize,
}

/// An entry of the audit log.
#[derive(Serialize, Clone, Debug, PartialEq, Eq)]
#[serde(rename_all = "camelCase")]
pub struct Recorded {
    pub index: u64,
    /// When it was recorded, for programs.
    pub time: String,
    /// `None` if the entry has no author.
    pub author: Option<Author>,
    /// The command as the API names it.
    pub kind: String,
    /// The subject of the command, if the command names it.
    pub subject: Option<String>,
    /// `accepted` or the name of the refusal. `None` if the entry has no outcome.
    pub outcome: Option<String>,
    /// The signers of the directive that the entry submits or signs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub signers: Vec<Author>,
    /// When it was recorded, in milliseconds since 1970.
    #[serde(skip)]
    pub at: Millis,
    /// The action, as the API names it. For a directive this is its order, for a proposal and its
    /// approvals the proposed action.
    #[serde(skip)]
    pub act: String,
    /// The organisations and sites that it concerns.
    #[serde(skip)]
    pub members: BTreeSet<String>,
    /// The reason, in the author's words.
    #[serde(skip)]
    pub reason: Option<String>,
    /// See `concerned::is_routine`.
    #[serde(skip)]
    pub routine: bool,
    /// A sentence about the action, in the requested language. It follows the author's name.
    #[serde(skip)]
    pub told: String,
}

/// The author or a signer of an entry.
#[derive(Serialize, Clone, Debug, PartialEq, Eq)]
#[serde(rename_all = "camelCase")]
pub struct Author {
    pub key: KeyId,
    /// The owner of the key at that time; `None` if the key was not registered.
    pub owner: Option<KeyOwner>,
    /// The number of a coordinator at that time.
    #[serde(skip)]
    pub number: Option<usize>,
    /// The name that a coordinator had given itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub display_name: Option<String>,
    /// The pseudonym of the person or program that signed in, if the key is that of a sign-in. The
    /// owner is then the portal's user.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<UserId>,
}

/// Returns the selected entries of a site's verified audit log, with sentences in `lang`. `cache`
/// keeps what was read. The site is read again only if it has new entries and the selected period
/// reaches them.
pub async fn read(
    client: &Client,
    cache: &RecordCache,
    filter: &RecordFilter,
    lang: Lang,
) -> Result<Listing, Failure> {
    Ok(cache.read(client, filter.to).await?.listing(filter, lang))
}

/// The newest entries as one site reports them, without any verification.
pub struct Unverified(Vec<(Recorded, Localised)>);

impl Unverified {
    /// Reads them. There is no replayed state, so authors are looked up as they are now, and
    /// sentences name proposals by their hash.
    pub async fn read(client: &Client, lists: &impl Lists) -> Result<Self, Failure> {
        let (genesis, records) = source::newest(client).await?;
        let state = State::from_genesis(&genesis)?;

        let mut entries: Vec<_> = records.iter().map(|one| Recorded::of(&state, one)).collect();
        for author in entries.iter_mut().filter_map(|(entry, _)| entry.author.as_mut()) {
            let key = lists.named::<RegisteredKey>(Kind::Key, &author.key.to_string()).await?;
            author.owner = key.map(|key| key.owner.clone());
        }
        Ok(Self(entries))
    }

    /// Returns the selected entries, oldest first.
    #[must_use]
    pub fn selected(&self, filter: &RecordFilter, lang: Lang) -> Vec<Recorded> {
        filter.select(&self.0, lang).0
    }
}

/// Returns the selected entries of an export.
pub fn read_export(export: File, filter: &RecordFilter, lang: Lang) -> Result<Listing, Failure> {
    let listed = source::listed(export, &Options::default()).map_err(|bad| failure(&bad))?;
    Ok(listed.listing(filter, lang))
}

/// All entries of a verified export, with their sentences in both languages.
#[derive(Clone, Debug)]
pub(super) struct Listed {
    pub(super) report: Report,
    entries: Vec<(Recorded, Localised)>,
    /// The state at the end of the export, needed to verify later entries.
    state: State,
}

impl Listed {
    /// Reads and verifies an export. Fails with the first error in it.
    pub(super) fn read(
        export: impl Read,
        options: &Options,
        verifier: &dyn SignatureVerifier,
    ) -> Result<Self, Bad> {
        let mut entries = Vec::new();
        let mut visit = |state: &State, record: &AuditRecord| push(&mut entries, state, record);
        let (report, state) = verify_state(export, options, verifier, &mut visit)?;
        Ok(Self::ending_at(report, entries, state))
    }

    /// Adds the entries of an export that continues this one. Fails with the first error in it.
    pub(super) fn and(
        self,
        export: impl Read,
        verifier: &dyn SignatureVerifier,
    ) -> Result<Self, Bad> {
        let mut entries = Vec::new();
        let mut visit = |state: &State, record: &AuditRecord| push(&mut entries, state, record);
        let (report, state) =
            verify_behind(export, (self.report, self.state), verifier, &mut visit)?;

        let mut all = Self::ending_at(report, entries, state);
        all.entries.splice(..0, self.entries);
        Ok(all)
    }

    fn ending_at(report: Report, mut entries: Vec<(Recorded, Localised)>, state: State) -> Self {
        entries.last_mut().into_iter().for_each(|last| starts::add(last, &state));
        Self { report, entries, state }
    }

    /// Returns true if all entries up to `to` are here.
    pub(super) fn reaches(&self, to: EntrySelector) -> bool {
        match to {
            EntrySelector::Index(index) => index <= self.report.head.index,
            EntrySelector::Time(time) => time.last < self.report.time,
        }
    }

    pub(super) fn listing(&self, filter: &RecordFilter, lang: Lang) -> Listing {
        let (items, count, machines_left_out) = filter.select(&self.entries, lang);
        let Report { federation, name, head, signed_by, anchored, .. } = self.report.clone();
        Listing { federation, name, head, signed_by, anchored, items, count, machines_left_out }
    }
}

/// Adds the entry for a record. `state` is the state before it, which shows what the last entry did.
fn push(entries: &mut Vec<(Recorded, Localised)>, state: &State, record: &AuditRecord) {
    entries.last_mut().into_iter().for_each(|last| starts::add(last, state));
    entries.push(Recorded::of(state, record));
}

impl RecordFilter {
    /// Returns the selected entries, the number of all that match, and that of those left out.
    fn select(
        &self,
        entries: &[(Recorded, Localised)],
        lang: Lang,
    ) -> (Vec<Recorded>, usize, usize) {
        let (mut items, mut count, mut machines_left_out) = (Vec::new(), 0, 0);
        for (entry, told) in entries.iter().rev().filter(|(entry, _)| self.fits(entry)) {
            if entry.routine && !self.machines && !self.names_machine_of(entry) {
                machines_left_out += 1;
                continue;
            }
            if self.newest.as_ref().is_none_or(|newest| newest.contains(&count)) {
                let told = if lang == Lang::De { &told.de } else { &told.en };
                items.push(Recorded { told: told.clone(), ..entry.clone() });
            }
            count += 1;
        }
        items.reverse();
        (items, count, machines_left_out)
    }

    fn fits(&self, entry: &Recorded) -> bool {
        let from = |selector: EntrySelector| match selector {
            EntrySelector::Index(index) => entry.index >= index,
            EntrySelector::Time(time) => entry.at >= time.first,
        };
        let to = |selector: EntrySelector| match selector {
            EntrySelector::Index(index) => entry.index <= index,
            EntrySelector::Time(time) => entry.at <= time.last,
        };
        let by = |name: &String| entry.people().any(|author| author.is(name));
        let about = |name: &String| {
            entry.members.contains(name)
                || entry.people().any(|author| author.organisation() == Some(name.as_str()))
        };
        let does = |part: &String| {
            let part = part.to_lowercase();
            [&entry.act, &entry.kind].iter().any(|act| act.to_lowercase().contains(&part))
        };

        self.from.is_none_or(from)
            && self.to.is_none_or(to)
            && self.author.as_ref().is_none_or(by)
            && self.member.as_ref().is_none_or(about)
            && self.act.as_ref().is_none_or(does)
    }

    /// Returns true if the filter names the machine that wrote the entry.
    fn names_machine_of(&self, entry: &Recorded) -> bool {
        let machine = |author: &Author| {
            matches!(author.owner, Some(KeyOwner::Node { .. } | KeyOwner::Agent { .. }))
        };
        self.author.is_some() && entry.author.as_ref().is_some_and(machine)
    }
}

impl Recorded {
    /// Returns the entry for a record, and its sentence in both languages. `state` is the state
    /// before the record.
    pub(super) fn of(state: &State, record: &AuditRecord) -> (Self, Localised) {
        let said = Said::of(record);
        let Summary { kind, subject, key, refused } = Summary::new(&said, record);
        let signatures =
            concerned::directive(state, &said).map(|signed| signed.signatures).unwrap_or_default();

        let entry = Self {
            index: record.at.index,
            time: utc(record.time),
            author: key.map(|key| Author::of(state, key)),
            subject,
            outcome: record
                .outcome
                .as_ref()
                .map(|_| refused.unwrap_or_else(|| ACCEPTED.to_owned())),
            signers: signatures.iter().map(|one| Author::of(state, one.key)).collect(),
            at: record.time,
            act: concerned::act(state, &said, &kind),
            members: concerned::members(state, &said),
            reason: concerned::reason(state, &said),
            routine: concerned::is_routine(state, &said),
            told: String::new(),
            kind,
        };
        (entry, verbund_texts::both(|| describe::told(state, &said)))
    }

    /// Returns the name of the refusal, if the command was refused.
    #[must_use]
    pub fn refused(&self) -> Option<&str> {
        self.outcome.as_deref().filter(|outcome| *outcome != ACCEPTED)
    }

    /// Returns the outcome in the reader's language, or `None` if the entry has none.
    #[must_use]
    pub fn came_of_it(&self) -> Option<String> {
        let title = |name: &str| {
            let known = ProblemKind::ALL.iter().find(|kind| kind.name() == name);
            known.map_or_else(
                || name.to_owned(),
                |kind| kind.title(verbund_texts::lang()).to_owned(),
            )
        };
        let outcome = self.outcome.as_ref()?;
        Some(self.refused().map_or_else(
            || t!("audit-accepted"),
            |_| t!("audit-refused", refusal = title(outcome)),
        ))
    }

    /// Returns the author and the signers.
    fn people(&self) -> impl Iterator<Item = &Author> {
        self.author.iter().chain(&self.signers)
    }
}

impl From<&Decider> for Author {
    fn from(Decider { key, owner, subject }: &Decider) -> Self {
        let (owner, subject) = (Some(owner.clone()), subject.clone());
        Self { key: *key, owner, number: None, display_name: None, subject }
    }
}

impl Author {
    /// Looks up the owner of a key in a state.
    pub(super) fn of(state: &State, key: KeyId) -> Self {
        let owner = state.author_key(&key, 0).map(|key| key.owner.clone());
        let subject = state.sign_in(&key).map(|held| held.value.subject.clone());
        let coordinators = &state.federation().value.coordinators.keys;
        let number = match owner {
            Some(KeyOwner::Coordinator) => {
                coordinators.iter().position(|one| key_id(one) == key).map(|at| at + 1)
            }
            _ => None,
        };
        let display_name =
            state.coordinator_name(&key).map(|named| named.value.display_name.clone());
        Self { key, owner, number, display_name, subject }
    }

    /// Returns true if `name` means this author: a user, a node, a cluster, `coordinator`, or the
    /// beginning of the key's id.
    fn is(&self, name: &str) -> bool {
        // At least four digits are required, because fewer could match a name by chance.
        let key = name.len() >= 4 && self.key.to_string().starts_with(name);
        let subject = self.subject.as_ref().is_some_and(|subject| subject.as_str() == name);
        key || subject
            || match &self.owner {
                Some(KeyOwner::Coordinator) => {
                    name == "coordinator" || self.display_name.as_deref() == Some(name)
                }
                Some(KeyOwner::Invitation) => name == "invitation",
                Some(KeyOwner::User { organisation, user }) => {
                    name == user.to_string() || name == format!("{organisation}/{user}")
                }
                Some(KeyOwner::Node { node }) => name == node.to_string(),
                Some(KeyOwner::Agent { cluster }) => name == cluster.as_str(),
                None => false,
            }
    }

    /// Returns the organisation for which a user acted.
    fn organisation(&self) -> Option<&str> {
        match &self.owner {
            Some(KeyOwner::User { organisation, .. }) => Some(organisation.as_str()),
            _ => None,
        }
    }

    /// Returns the display name, in the reader's language.
    #[must_use]
    pub fn shown(&self) -> String {
        let key = self.key.0.short();
        match (&self.owner, self.number) {
            (Some(KeyOwner::Coordinator), number) => {
                called(self.display_name.as_deref(), number, &self.key)
            }
            (Some(KeyOwner::Invitation), _) => t!("audit-by-invitation", key = key),
            (Some(KeyOwner::User { organisation, user }), _) => match &self.subject {
                Some(subject) => t!(
                    "audit-by-sign-in",
                    user = format!("{organisation}/{user}"),
                    subject = subject.as_str()
                ),
                None => format!("{organisation}/{user}"),
            },
            (Some(KeyOwner::Node { node }), _) => t!("audit-by-node", node = node.to_string()),
            (Some(KeyOwner::Agent { cluster }), _) => {
                t!("audit-by-agent", cluster = cluster.to_string())
            }
            (None, _) => t!("audit-by-unknown", key = key),
        }
    }
}

#[cfg(test)]
mod tests;
