//! Any resource of the state with its version, as reads, lists and watches return it. All of this
//! is generated from the declaration of the kinds ([`verbund_model::kinds`]).

use std::fmt::Debug;
use std::ops::Bound;
use std::sync::Arc;

use postcard::serialized_size;
use schemars::{JsonSchema, SchemaGenerator};
use serde::Serialize;
use serde::de::DeserializeOwned;
use verbund_model::Phrase;
use verbund_model::id::ResourceKey;
use verbund_model::resource::Versioned;
use verbund_model::view::{Kind, Resource};

use crate::render::{Schemas, Shape, resource, schemas_of};
use crate::table::{Row, Table};
use crate::tables::Tables;

/// A resource as the state stores it: shared, so that a clone is cheap.
pub type Held<T> = Arc<Versioned<T>>;

/// A filter for lists.
pub(crate) type Fits<'a> = &'a dyn Fn(&Object) -> bool;

/// A type whose values are the resources of one kind.
pub(crate) trait Stored:
    Clone + PartialEq + Debug + Serialize + DeserializeOwned + JsonSchema
{
    const TAG: u8;
    const KIND: Kind;
    const SHAPE: Shape;
    type Key: ResourceKey + Ord + Clone + Debug + Serialize + DeserializeOwned;

    fn key(&self) -> Self::Key;
    fn object(held: Held<Self>) -> Object;
    fn table(tables: &Tables) -> &Table<Held<Self>>;
    fn table_mut(tables: &mut Tables) -> &mut Table<Held<Self>>;
}

impl<T: Stored> Row for Held<T> {
    const TAG: u8 = T::TAG;
    type Key = T::Key;
}

macro_rules! objects {
    ({} $(
        $(#[$doc:meta])*
        $kind:ident: $value:ty {
            $plural:literal, $said:literal, $tag:literal;
            $table:ident $(, $one:ident)?: $key:ty = $key_of:expr;
            status [$($status:literal),*] times [$($time:literal),*] $(lifted $lifted:literal)?
        }
    )*) => {
        /// A resource of any kind.
        #[derive(Clone, Debug, PartialEq)]
        pub enum Object {
            $($(#[$doc])* $kind(Held<$value>),)*
        }

        impl Object {
            #[must_use]
            pub const fn kind(&self) -> Kind {
                match self { $(Self::$kind(_) => Kind::$kind,)* }
            }

            /// Returns the name, which is unique within the kind.
            #[must_use]
            pub fn name(&self) -> String {
                if let Self::Federation(held) = self {
                    return held.value.name.to_string();
                }
                match self { $(Self::$kind(held) => name_of(held),)* }
            }

            /// Returns the log index of the last change.
            #[must_use]
            pub fn version(&self) -> u64 {
                match self { $(Self::$kind(held) => held.version,)* }
            }

            /// Returns the size of the stored form in bytes.
            #[must_use]
            pub fn stored_size(&self) -> usize {
                // Serialising a resource never fails.
                match self { $(Self::$kind(held) => serialized_size(&**held).unwrap_or(0),)* }
            }

            /// Renders the resource by its declaration alone.
            pub(crate) fn plain(&self) -> Resource {
                match self { $(Self::$kind(held) => resource(held),)* }
            }
        }

        /// Returns the resource of a kind with this name.
        pub(crate) fn one(tables: &Tables, kind: Kind, name: &str) -> Option<Object> {
            fn one<T: Stored>(tables: &Tables, name: &str) -> Option<Object> {
                T::table(tables).get(&T::Key::parse(name)?).map(|held| T::object(Arc::clone(held)))
            }
            let found = match kind { $(Kind::$kind => one::<$value>(tables, name),)* };
            // Any name parses as the key of a kind that has only one resource.
            found.filter(|object| object.name() == name)
        }

        /// Returns up to `limit` resources of a kind that `fits` accepts, starting after the one named `after`.
        pub(crate) fn page(tables: &Tables, kind: Kind, wanted: (Option<&str>, usize, Fits<'_>)) -> Vec<Object> {
            fn page<T: Stored>(tables: &Tables, (after, limit, fits): (Option<&str>, usize, Fits<'_>)) -> Vec<Object> {
                let from = match after.map(T::Key::parse) {
                    None => Bound::Unbounded,
                    Some(Some(key)) => Bound::Excluded(key),
                    Some(None) => return Vec::new(),
                };
                let rows = T::table(tables).range((from, Bound::Unbounded));
                rows.map(|(_, held)| T::object(Arc::clone(held))).filter(fits).take(limit).collect()
            }
            match kind { $(Kind::$kind => page::<$value>(tables, wanted),)* }
        }

        /// Returns the schemas of a kind. The generator keeps the schemas that they refer to.
        pub fn schemas(kind: Kind, generator: &mut SchemaGenerator) -> Schemas {
            match kind { $(Kind::$kind => schemas_of::<$value>(generator),)* }
        }

        $(impl Stored for $value {
            const TAG: u8 = $tag;
            const KIND: Kind = Kind::$kind;
            const SHAPE: Shape =
                Shape { status: &[$($status),*], times: &[$($time),*], lifted: &[$($lifted)?] };
            type Key = $key;

            fn key(&self) -> $key {
                let key_of: fn(&Self) -> $key = $key_of;
                key_of(self)
            }

            fn object(held: Held<Self>) -> Object {
                Object::$kind(held)
            }

            fn table(tables: &Tables) -> &Table<Held<Self>> {
                &tables.$table
            }

            fn table_mut(tables: &mut Tables) -> &mut Table<Held<Self>> {
                &mut tables.$table
            }
        })*
    };
}

verbund_model::kinds!(objects! {});

/// Returns the name of a resource. The only resource of a kind is named after the kind.
pub(crate) fn name_of<T: Stored>(held: &Versioned<T>) -> String {
    Some(held.value.key().text())
        .filter(|text| !text.is_empty())
        .unwrap_or_else(|| T::KIND.plural().to_owned())
}

/// Returns a resource as refusals name it, such as `site nord`.
pub(crate) fn label<T: Stored>(key: &T::Key) -> Phrase {
    Phrase::Resource(T::KIND, key.text())
}
