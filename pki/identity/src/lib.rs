//! Names, keys and signed documents: envelopes, batches, the genesis, invitations, directives,
//! signed heads.
//!
//! Everything here is a pure function of bytes. An envelope's statement is parsed from the same
//! bytes that the signature covers (DSSE).
//!
//! **Never in this crate**: I/O, clocks, randomness, tokio, private keys, C libraries. Nor does it
//! decide whether an author *may* do something; `verbund-machine` does.

pub mod admission;
pub mod appointment;
pub mod asked;
pub mod backup;
pub mod base64_bytes;
pub mod batch;
pub mod certificate;
pub mod directive;
pub mod envelope;
pub mod genesis;
pub mod head;
pub mod login;
pub mod receipt;
pub mod recovery;
pub mod spiffe;
pub mod statement;
pub mod verify;

pub use admission::{
    InvitationToken, TokenError, admission_binding, authority_binding, node_binding,
};
pub use appointment::{AppointmentFile, appointment_binding};
pub use asked::AskedBy;
pub use backup::{BackupManifest, SignedManifest};
pub use batch::BatchProof;
pub use certificate::{CaCertificate, CaCertificateError};
pub use directive::{Directive, DirectiveError, add_signature};
pub use envelope::{Authentication, Envelope, EnvelopeError};
pub use genesis::{Genesis, GenesisError};
pub use head::{Head, SignedHead};
pub use login::LoginRequest;
pub use receipt::{Receipt, SignedReceipt};
pub use recovery::log_end_message;
pub use spiffe::{SpiffeId, Subject, TrustDomain};
pub use statement::{Precondition, Statement, StatementError};
pub use verify::{
    PureVerifier, SignatureVerifier, is_fixed_form, is_on_curve, key_id, normalise, sha256,
};
