//! Resources that people write as a whole: one command creates and changes them, and one deletes
//! them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::view::Kind;

macro_rules! written {
    ({} $($kind:ident: $value:ty, $format:literal, $named:ident;)*) => {
        /// A resource that people write as a whole.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
        #[serde(rename_all = "camelCase")]
        pub enum WrittenResource {
            $(
                #[doc = concat!("Of the kind `", stringify!($kind), "`.")]
                $kind($value),
            )*
        }

        impl WrittenResource {
            #[must_use]
            pub const fn kind(&self) -> Kind {
                match self { $(Self::$kind(_) => Kind::$kind,)* }
            }

            #[must_use]
            pub fn name(&self) -> String {
                match self { $(Self::$kind(value) => value.$named.to_string(),)* }
            }
        }

        impl Kind {
            /// Returns the first log format in which people write resources of this kind as a
            /// whole. `None` if this kind has its own commands.
            #[must_use]
            pub const fn written_from(self) -> Option<u32> {
                match self {
                    $(Self::$kind => Some($format),)*
                    _ => None,
                }
            }

            /// Returns the field that names a resource of this kind, if people write it as a whole.
            #[must_use]
            pub const fn named_by(self) -> &'static str {
                match self {
                    $(Self::$kind => stringify!($named),)*
                    _ => "name",
                }
            }
        }
    };
}

crate::written_kinds!(written! {});
