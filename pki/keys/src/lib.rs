//! Custody of a site's private keys, and the operations that need them: signing, issuing
//! certificates and opening data sealed for the site (architecture/keys.md).
//!
//! ```text
//! passphrase ─ Argon2id ─▶ key file ─ AES-256-GCM ─▶ SoftwareKey ─ Signer ─▶ root ─▶ issuing CA ─▶ leaves
//! PIN ─ PKCS#11 ─▶ token (HSM, smartcard) ─────────▶ TokenKey ────┘
//!                                                 └▶ SealingKey, TokenKey ─ Opener ─ HPKE ─▶ plaintext
//! ```
//!
//! Every signature goes through [`Signer`], so keys in files and keys in an HSM are
//! interchangeable. Time is always a parameter.
//!
//! **Never in this crate**: tokio, sockets, trust decisions about *other* sites (the replicated
//! bundle and `verbund-tls` make those), or a function that writes a private key unencrypted.

mod author;
pub mod bundle;
pub mod certificate;
pub mod custody;
pub mod files;
pub mod sealing;
pub mod secret;
pub mod site_keys;

pub use author::{Author, OpenerError};
pub use certificate::{
    AcceptError, Certificate, CertificateError, CertificateInfo, CertificateIssue, CsrError,
    IssueError, IssuingCa, LeafRequest, ProvenKey, Publication, PublicationError, Reason,
    RevocationList, Revoked, TlsIdentity, accept_ca, certificate_path, check_certificate,
    check_chain, check_names, check_pointers, check_revocation, csr_for_ca, csr_for_leaf,
    is_signed_by, issue_ca, issue_ca_for, link_root, list_path, make_root,
};
pub use custody::{
    Access, Asking, AwsVerifier, CreateError, KdfError, KdfParameters, KeyError, KeyFile, KeyLabel,
    Mechanism, Passphrase, PassphraseError, PassphraseSource, PinSource, Question, ReadError,
    SignError, Signer, SoftwareKey, SourceError, StoredKey, Token, TokenError, TokenKey,
    TokenKeyInfo, TokenUri, TokenUriError, UnlockError, ask_with,
};
pub use files::FileError;
pub use sealing::{OpenError, Opener, SealError, SealingKey, SharedKey, seal};
pub use secret::{
    OpenSecretError, SealSecretError, SecretValues, open_secret, reseal_secret, seal_secret,
};
pub use site_keys::{
    Anchor, InitOptions, InitReport, Issued, NextRoot, Piece, Revocation, SiteKeys, SiteKeysError,
    State, StoredAuthority,
};
