//! Summarises an audit record: the command, its subject, its author and the outcome.

use serde_json::Value;
use verbund_identity::{Envelope, Statement};
use verbund_machine::{AuditRecord, Entry, RecordedEntry};
use verbund_model::resource::SignedDirective;
use verbund_model::{Command, KeyId, Outcome};

/// The decoded entry of a record.
pub enum Said<'a> {
    /// The first entry of a new leader.
    Lead,
    /// A change of the Raft members.
    Membership,
    /// The start of the next federation generation, with the directive that ordered it.
    Founding(&'a SignedDirective),
    /// A command, with its author's key.
    Command(KeyId, Box<Command>),
    /// An entry that this version cannot decode, with its author's key if at least that is
    /// readable.
    Unreadable(Option<KeyId>),
}

impl<'a> Said<'a> {
    #[must_use]
    pub fn of(record: &'a AuditRecord) -> Self {
        let bytes = match &record.entry {
            RecordedEntry::Blank => return Self::Lead,
            RecordedEntry::Membership { .. } => return Self::Membership,
            RecordedEntry::Founding { directive, .. } => return Self::Founding(directive),
            RecordedEntry::Command(bytes) => bytes,
        };
        let Ok(entry) = Entry::from_bytes(bytes) else { return Self::Unreadable(None) };
        let Ok(envelope) = Envelope::from_bytes(&entry.envelope) else {
            return Self::Unreadable(None);
        };
        match Statement::from_payload(&envelope.payload) {
            Ok(statement) => Self::Command(envelope.key, Box::new(statement.command)),
            Err(_) => Self::Unreadable(Some(envelope.key)),
        }
    }

    /// Returns the directive that the entry contains.
    #[must_use]
    pub fn directive(&self) -> Option<&SignedDirective> {
        match self {
            Self::Founding(directive) => Some(directive),
            Self::Command(_, command) => match command.as_ref() {
                Command::RecordDirective { directive } => Some(directive),
                _ => None,
            },
            Self::Lead | Self::Membership | Self::Unreadable(_) => None,
        }
    }
}

/// Fields that can name the subject of a command, in order of preference.
const SUBJECTS: &[&str] = &[
    "name",
    "workload",
    "cluster",
    "user",
    "node",
    "site",
    "subject",
    "invitation",
    "change",
    "proposal",
    "organisation",
    "appointment",
    "key",
];

/// A short description of a record. Its texts are names from the API, the same in every language.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary {
    /// The command as the API names it, or `leader`, `membership`, `recovery` or `unreadable`.
    pub kind: String,
    /// Name of the resource that the command is about, if it contains one.
    pub subject: Option<String>,
    pub key: Option<KeyId>,
    /// Name of the refusal. `None` if the command was accepted, or if the entry is not a command.
    pub refused: Option<String>,
}

impl Summary {
    #[must_use]
    pub fn of(record: &AuditRecord) -> Self {
        Self::new(&Said::of(record), record)
    }

    /// Returns the summary of a record whose entry is already decoded.
    #[must_use]
    pub fn new(said: &Said<'_>, record: &AuditRecord) -> Self {
        let refused = match &record.outcome {
            Some(Outcome::Refused(refusal)) => Some(refusal.name().to_owned()),
            Some(Outcome::Accepted(_)) | None => None,
        };

        let (kind, key) = match said {
            Said::Lead => ("leader", None),
            Said::Membership => ("membership", None),
            Said::Founding(_) => ("recovery", None),
            Said::Unreadable(key) => ("unreadable", *key),
            Said::Command(key, command) => {
                let command = serde_json::to_value(command).ok();
                let named = command
                    .as_ref()
                    .and_then(Value::as_object)
                    .and_then(|fields| fields.iter().next());
                if let Some((kind, fields)) = named {
                    return Self {
                        kind: kind.clone(),
                        subject: subject(fields),
                        key: Some(*key),
                        refused,
                    };
                }
                ("unreadable", Some(*key))
            }
        };

        Self { kind: kind.to_owned(), subject: None, key, refused }
    }
}

/// Returns the subject of a command: one of [`SUBJECTS`], else the signing sites, else the subject
/// of the nested action, request, finding or spec.
fn subject(fields: &Value) -> Option<String> {
    let word = |value: &Value| match value {
        Value::String(text) => Some(text.clone()),
        Value::Number(number) => Some(number.to_string()),
        _ => None,
    };

    let own = SUBJECTS.iter().find_map(|field| fields.get(field).and_then(word));
    let signers = || {
        let all = fields.get("signatures")?.as_array()?;
        let names: Vec<&str> = all.iter().filter_map(|one| one.get("site")?.as_str()).collect();
        Some(names.join(", "))
    };

    own.or_else(signers).or_else(|| {
        let inner =
            ["action", "request", "finding", "spec"].iter().find_map(|field| fields.get(field))?;
        let (name, below) = inner.as_object()?.iter().next()?;
        if !below.is_object() {
            return subject(inner);
        }
        Some(subject(below).map_or_else(|| name.clone(), |of| format!("{name} {of}")))
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn subject_is_found_in_nested_fields() {
        let of = |fields| subject(&fields);
        assert_eq!(of(json!({ "name": "geodaten", "organisation": "lgln" })).unwrap(), "geodaten");
        assert_eq!(
            of(json!({ "organisation": "lgln", "user": "anna", "role": "auditor" })).unwrap(),
            "anna"
        );
        assert_eq!(
            of(json!({ "action": { "replaceVoter": { "lost": 2 } } })).unwrap(),
            "replaceVoter"
        );
        assert_eq!(
            of(json!({ "finding": { "unreachable": { "site": "nord", "presence": 0 } } })).unwrap(),
            "unreachable nord"
        );
        assert_eq!(of(json!({ "request": { "site": "nord", "anchors": [] } })).unwrap(), "nord");
        let signatures = json!([{ "site": "nord", "signature": "AQ==" }, { "site": "ost", "signature": "AQ==" }]);
        assert_eq!(
            of(json!({ "coordinators": { "version": 2 }, "signatures": signatures })).unwrap(),
            "nord, ost"
        );
        assert_eq!(of(json!({})), None);
    }
}
