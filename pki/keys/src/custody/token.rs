//! Keys in a token: an HSM or smartcard behind PKCS#11.
//!
//! ```text
//! pkcs11:token=LABEL;object=KEY?module-path=…&pin-source=…     TokenUri: names labels, never a slot number or a PIN
//!   Module    loaded and initialised once; lends sessions to a few threads at the same time
//!   Token     found by its label and logged in; opened again after it was removed
//!   TokenKey  Signer and Opener; each time it is looked up, its public half is compared
//! ```
//!
//! The private key is created in the token and stays there. Only signatures leave it, and the
//! shared secrets of a sealing key with its senders. All calls block, so async callers need a
//! blocking thread.

mod error;
mod mechanisms;
mod pin;
mod uri;

#[cfg(feature = "pkcs11")]
mod each_use;
#[cfg(feature = "pkcs11")]
mod key;
#[cfg(feature = "pkcs11")]
mod login;
#[cfg(feature = "pkcs11")]
mod module;
#[cfg(feature = "pkcs11")]
mod objects;
#[cfg(feature = "pkcs11")]
mod session;

#[cfg(not(feature = "pkcs11"))]
mod absent;

#[cfg(not(feature = "pkcs11"))]
pub use absent::{Token, TokenKey};
pub use error::TokenError;
#[cfg(feature = "pkcs11")]
pub use key::TokenKey;
pub use mechanisms::Mechanism;
pub use pin::PinSource;
#[cfg(feature = "pkcs11")]
pub use session::Token;
pub use uri::{TokenUri, TokenUriError};
use verbund_model::PublicKey;

/// The environment variable with the path of the module. It is used if the URI does not contain
/// one.
pub const MODULE_VARIABLE: &str = "VERBUND_PKCS11_MODULE";

/// The information that a token provides about one of its private keys.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TokenKeyInfo {
    /// The URI with the label and the id of the key.
    pub uri: TokenUri,
    /// Set if the key is on P-256 or P-384, and the token has its public half.
    pub public: Option<PublicKey>,
    /// The type of the key, as text for the user.
    pub kind: String,
    pub signs: bool,
    /// True if it may agree on shared secrets, as sealing keys do.
    pub agrees: bool,
    /// True if it can neither be read nor exported.
    pub protected: bool,
}
