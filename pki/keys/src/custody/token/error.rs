//! Errors of a token. Each variant requires a different action from the operator.

use std::path::PathBuf;

use verbund_model::PublicKey;

use super::mechanisms::Mechanism;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TokenError {
    #[error(
        "this build of verbund does not support tokens (PKCS#11); use one built with the feature `pkcs11`"
    )]
    NotBuilt,
    #[error(
        "no module is set for the token {token:?}; add ?module-path=/path/of/module.so to its URI, or set {variable}"
    )]
    NoModule { token: String, variable: &'static str },
    #[error("no PKCS#11 module at {}; install the token's software, or correct module-path", .path.display())]
    ModuleNotFound { path: PathBuf },
    #[error(
        "cannot use the PKCS#11 module {}: {reason}; check that it belongs to the token, was built for this machine, \
         and can read its configuration",
        .path.display()
    )]
    Module { path: PathBuf, reason: String },
    #[error(
        "no token with the label {token:?} at {}{}; insert or switch on the token, or correct token= in the URI",
        .module.display(), found(.present)
    )]
    TokenMissing { token: String, module: PathBuf, present: Vec<String> },
    #[error("{count} tokens have the label {token:?}; add ;serial= to the URI to select one")]
    TokenAmbiguous { token: String, count: usize },
    #[error("no PIN for the token {token:?}: {reason}")]
    NoPin { token: String, reason: String },
    #[error(
        "the token {token:?} rejected the PIN{}; correct it at its source ({from}). The same PIN is not tried again, \
         so that the token does not lock",
        if *.last_try { ", and the next wrong PIN locks it" } else { "" }
    )]
    PinWrong {
        token: String,
        from: String,
        /// True if the next wrong PIN locks the token.
        last_try: bool,
    },
    #[error(
        "the PIN of the token {token:?} is locked after too many wrong attempts; find out the cause, then unlock it \
         with the security officer's PIN (for example `pkcs11-tool --init-pin --login --login-type so`)"
    )]
    PinLocked { token: String },
    #[error(
        "the token {token:?} has no user PIN, because it is new or was reinitialised. Set a PIN with the security \
         officer's PIN; if the token contained keys, restore them from the vendor's backup"
    )]
    PinNotSet { token: String },
    #[error(
        "the token {token:?} is empty, but should contain {key:?}; it was reinitialised. Restore it from the vendor's \
         backup; create and register keys without a backup again"
    )]
    Wiped { token: String, key: String },
    #[error(
        "the token {token:?} has no private key {key:?}, only {}; correct object= or id= in the \
         URI", .present.join(", "))]
    KeyMissing { token: String, key: String, present: Vec<String> },
    #[error(
        "the token {token:?} has {count} private keys {key:?}; add ;id= to the URI to select one"
    )]
    KeyAmbiguous { token: String, key: String, count: usize },
    #[error("the token {token:?} already has a key {key:?}; choose another name (object=)")]
    KeyExists { token: String, key: String },
    #[error("the URI of the token {token:?} does not name a key; add ;object=NAME")]
    NoKeyNamed { token: String },
    #[error(
        "the key {key:?} in the token {token:?} is {found}, but {wanted} is required; use another key, or create one"
    )]
    KeyType { token: String, key: String, found: String, wanted: String },
    #[error(
        "the key {key:?} in the token {token:?} is {found}, not {wanted}; it was replaced, or this is another token. \
         Restore the old key from the vendor's backup"
    )]
    OtherKey { token: String, key: String, found: PublicKey, wanted: PublicKey },
    #[error(
        "the key {key:?} in the token {token:?} {why}, so it can be copied; do not use it. Create one with `verbund \
         keys new --custody`"
    )]
    Unprotected { token: String, key: String, why: &'static str },
    #[error(
        "the token {token:?} has no usable public key for {key:?} ({reason}); restore the public key object"
    )]
    NoPublicKey { token: String, key: String, reason: String },
    #[error(
        "the token {token:?} does not support {mechanism}, so {}; see `verbund keys probe`",
        .mechanism.needed_for()
    )]
    MechanismMissing { token: String, mechanism: Mechanism },
    #[error(
        "all {most} sessions of the token {token:?} have been in use for {seconds} s; check whether the token still \
         answers"
    )]
    Busy { token: String, most: usize, seconds: u64 },
    #[error("the token {token:?} failed while {verb}: {reason}; check the token, and try again")]
    Failed { token: String, verb: &'static str, reason: String },
}

fn found(present: &[String]) -> String {
    if present.is_empty() {
        " (it has none)".to_owned()
    } else {
        format!(" (it has {})", present.join(", "))
    }
}
