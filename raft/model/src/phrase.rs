//! The text of refusals as values: the name of a sentence, and the values in it. Each user
//! interface translates them with the message files.
//!
//! The sentences in this crate are what programs read in the fields of a refusal, and what records
//! of the first format contain. Once released, they never change. Add a new sentence to
//! `sentences.rs`, and to the German message file. The English one contains only better words for
//! released sentences.

mod sentences;

use std::borrow::Cow;
use std::fmt;

use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::catalogue::{Decimal, OfferVersion};
use crate::id::{
    CatalogueName, ClusterName, EvidenceName, ExceptionName, FederationId, Hash, HostName, KeyId,
    NodeId, OrgName, PlanName, SecretName, SiteName, TicketName, UnitName, UserId, WorkloadName,
};
use crate::instant::rfc3339;
use crate::local::{Date, Month, TimeOfDay};
use crate::resource::{KubernetesVersion, MaintenanceOf, Millis, UserRole};
use crate::view::Kind;

pub use sentences::*;

/// A sentence with named values.
#[derive(Debug)]
pub struct Sentence {
    pub name: &'static str,
    /// The names of its values, in order.
    pub values: &'static [&'static str],
    /// The words, with each value's name in braces.
    words: &'static str,
}

/// A part of a refusal's text. It serialises as its words, because records and programs have only
/// these. [`Whole`] serialises its structure.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(remote = "Self", rename_all = "camelCase")]
pub enum Phrase {
    /// A name, or text from a person or another program. It is the same in every language.
    Text(String),
    Number(u64),
    Time(Millis),
    /// A time that records of the first format contain as seconds since 1970.
    UnixTime(Millis),
    /// A resource by its kind and name.
    Resource(Kind, String),
    /// One of [`SENTENCES`] by its name, with its values in order.
    Said(Cow<'static, str>, Vec<Whole>),
    /// Several phrases, separated by commas.
    List(Vec<Whole>),
    /// Several complete sentences.
    Sentences(Vec<Whole>),
}

/// A phrase that serialises with its structure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Whole(#[serde(with = "Phrase")] pub Phrase);

impl Phrase {
    /// Returns the first value with this name, such as `organisation`. Searches nested phrases,
    /// too.
    #[must_use]
    pub fn value(&self, name: &str) -> Option<&Self> {
        let Self::Said(sentence, values) = self else { return None };
        let at = sentence_named(sentence)?.values.iter().position(|value| *value == name);
        let own = at.and_then(|at| values.get(at)).map(|value| &value.0);
        own.or_else(|| values.iter().find_map(|value| value.0.value(name)))
    }

    /// Returns true if it is this sentence.
    #[must_use]
    pub fn is(&self, sentence: &str) -> bool {
        matches!(self, Self::Said(name, _) if name == sentence)
    }

    /// Returns true if it is a resource of this kind.
    #[must_use]
    pub fn is_of(&self, kind: Kind) -> bool {
        matches!(self, Self::Resource(found, _) if *found == kind)
    }

    /// Returns true if there are no words. Only the first answer to a statement has them.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        matches!(self, Self::Text(text) if text.is_empty())
    }
}

#[must_use]
pub fn sentence_named(name: &str) -> Option<&'static Sentence> {
    SENTENCES.iter().find(|sentence| sentence.name == name)
}

impl fmt::Display for Phrase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Text(text) => f.write_str(text),
            Self::Number(number) => write!(f, "{number}"),
            Self::Time(time) => f.write_str(&rfc3339(*time)),
            Self::UnixTime(time) => write!(f, "{}", time / 1000),
            Self::Resource(kind, name) => f.write_str(format!("{} {name}", kind.said()).trim_end()),
            Self::Said(name, values) => match sentence_named(name) {
                Some(sentence) => sentence.write(values, f),
                None => f.write_str(name),
            },
            Self::List(all) => joined(all, ", ", f),
            Self::Sentences(all) => joined(all, " ", f),
        }
    }
}

fn joined(all: &[Whole], between: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    all.iter().enumerate().try_for_each(|(at, one)| {
        f.write_str(if at == 0 { "" } else { between })?;
        write!(f, "{}", one.0)
    })
}

impl Sentence {
    fn write(&self, values: &[Whole], f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut parts = self.words.split('{');
        f.write_str(parts.next().unwrap_or_default())?;
        for part in parts {
            let (name, rest) = part.split_once('}').unwrap_or((part, ""));
            if let Some(value) =
                self.values.iter().position(|value| *value == name).and_then(|at| values.get(at))
            {
                write!(f, "{}", value.0)?;
            }
            f.write_str(rest)?;
        }
        Ok(())
    }
}

/// Compares the words, because a phrase from the network or from a record has nothing else.
impl PartialEq for Phrase {
    fn eq(&self, other: &Self) -> bool {
        self.to_string() == other.to_string()
    }
}

impl Eq for Phrase {}

impl Serialize for Phrase {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Phrase {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        <String as Deserialize>::deserialize(deserializer).map(Self::Text)
    }
}

impl JsonSchema for Phrase {
    fn schema_name() -> Cow<'static, str> {
        String::schema_name()
    }

    fn inline_schema() -> bool {
        String::inline_schema()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        String::json_schema(generator)
    }
}

/// A value that a sentence can contain.
pub trait ToPhrase {
    fn to_phrase(&self) -> Phrase;
}

impl<T: ToPhrase + ?Sized> ToPhrase for &T {
    fn to_phrase(&self) -> Phrase {
        (**self).to_phrase()
    }
}

impl ToPhrase for Phrase {
    fn to_phrase(&self) -> Phrase {
        self.clone()
    }
}

impl ToPhrase for UserRole {
    fn to_phrase(&self) -> Phrase {
        self.as_str().to_phrase()
    }
}

impl ToPhrase for MaintenanceOf {
    fn to_phrase(&self) -> Phrase {
        match self {
            Self::Workload(name) => Phrase::Resource(Kind::Workload, name.to_string()),
            Self::Organisation(name) => Phrase::Resource(Kind::Organisation, name.to_string()),
            Self::Site(name) => Phrase::Resource(Kind::Site, name.to_string()),
        }
    }
}

macro_rules! plain {
    ($variant:ident as $to:ident: $($type:ty),* $(,)?) => {$(
        impl ToPhrase for $type {
            fn to_phrase(&self) -> Phrase {
                Phrase::$variant(self.$to())
            }
        }
    )*};
}

plain!(Text as to_string:
    str, String, CatalogueName, ClusterName, EvidenceName, ExceptionName, FederationId, Hash, HostName, KeyId, NodeId, OrgName, SecretName, SiteName, TicketName,
    UserId, WorkloadName, Date, TimeOfDay, KubernetesVersion, Kind, i32, PlanName, UnitName, OfferVersion, Decimal, Month,
);

macro_rules! numbers {
    ($($type:ty),*) => {$(
        impl ToPhrase for $type {
            fn to_phrase(&self) -> Phrase {
                // No platform has larger sizes.
                Phrase::Number(u64::try_from(*self).unwrap_or(u64::MAX))
            }
        }
    )*};
}

numbers!(u16, u32, u64, usize);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sentence_contains_its_values() {
        let site = Phrase::Resource(Kind::Site, "nord".to_owned());
        let said = of_organisation_not(&site, "{owner}", "lgln");
        assert_eq!(said.to_string(), "site nord belongs to organisation {owner}, not lgln");
        assert!(said.value("what").unwrap().is_of(Kind::Site) && said.value("nobody").is_none());
        assert_eq!(
            Phrase::List(vec![Whole(site), Whole(Phrase::Number(3))]).to_string(),
            "site nord, 3"
        );
        assert_eq!(Phrase::Resource(Kind::Timings, String::new()).to_string(), "the timings");
    }

    #[test]
    fn sentences_use_exactly_their_values() {
        for sentence in SENTENCES {
            let named =
                sentence.words.split('{').skip(1).filter_map(|part| Some(part.split_once('}')?.0));
            assert_eq!(named.collect::<Vec<_>>(), sentence.values, "{}", sentence.name);
            assert!(
                std::ptr::eq(sentence_named(sentence.name).unwrap(), sentence),
                "{} is defined twice",
                sentence.name
            );
        }
    }

    #[test]
    fn values_survive_json() {
        let said = expired(Phrase::Time(1), Phrase::Time(2));
        let json = serde_json::to_string(&Whole(said.clone())).unwrap();
        assert_eq!(json, r#"{"said":["expired",[{"time":1},{"time":2}]]}"#);
        let Whole(back) = serde_json::from_str(&json).unwrap();
        assert!(back.is("expired") && back == said);
        let words: Phrase = serde_json::from_str(&serde_json::to_string(&said).unwrap()).unwrap();
        assert!(
            matches!(words, Phrase::Text(_)) && words == said,
            "a sentence outside of a phrase must be stored as text"
        );
    }
}
