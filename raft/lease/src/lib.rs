//! The lease protocol: which cluster may run an exclusive workload, and when that workload may
//! start elsewhere (architecture/lease.md).
//!
//! A majority of voters grants each cluster a lease for a limited time. A majority also ends it,
//! after these voters have not granted it for long enough.
//!
//! All decisions are state machines without I/O. The daemon, the agent and the guard run them
//! unchanged, and the model in `tests/` checks the same code with every order of events within a
//! bound.
//!
//! ```text
//!   guard ──question──▶ agent ──renewal──▶ voter ─────statement──▶ log: verdict ──▶ activation elsewhere
//!   Guard ◀──grant───── GuardGrants        Voter                   count()
//!                       Holder ◀──answer──
//! ```
//!
//! **The rules.** For each one, a test of the model shows what goes wrong without it.
//!
//! | # | rule | where |
//! |---|---|---|
//! | 1 | a lease or grant counts from the moment at which its request was sent, by the clock of the side that relies on it | [`Holder::renew`], [`Guard::ask`] |
//! | 2 | a renewal names the incarnation of its holder: the number that the log gave to this start of the agent. Voters answer only the newest one | [`Voter::answer`], [`Holder::adopt`] |
//! | 3 | only answers under the same membership add up, and a majority of it is needed | [`Holder::answered`] |
//! | 4 | a voter answers only if it has applied the log up to the membership before its effective one, and never for a generation that is closed or unknown there | [`Voter::answer`] |
//! | 5 | a voter states "ended" only L + m after its last answer, and only once its refusal is durable. A change of membership restarts the wait | [`Voter::close`] |
//! | 6 | a voter treats every lease as granted now when it starts, when the membership changes, and when a generation opens | [`Voter::observe`] |
//! | 7 | a statement names the log id of its membership. Only statements under the membership in force count | [`count()`] |
//! | 8 | a generation is usable only with a desired state from the entry that opened it, or later | [`Holder::adopt`] |
//! | 9 | a holder that starts has no lease, and reads the desired state before it activates anything | [`Holder::start`] |
//! | 10 | the agent answers a guard for its workload and epoch, never for the lease alone | [`GuardGrants::answer`] |
//! | 11 | a receipt is signed only when every grant has ended, or the kubelet confirmed that the pods are gone | [`GuardGrants::may_sign_receipt`] |
//! | 12 | renewals name L. A lower L takes effect after L + m of the old one | [`Terms`], [`Voter::observe`] |
//! | 13 | a node that may have lost its refusals neither answers nor signs | [`Memory::Lost`] |
//! | 14 | the leader closes a generation that enough voters no longer grant, and replaces one that any voter refuses. The holder keeps its lease across the replacement | [`LeaseFacts::step`], [`Voter::expiries`], [`Holder::adopt`] |
//!
//! Rules 1 to 13 prevent two active copies. Rule 14 ensures that one runs again. Its other half is
//! in `verbund-machine`: no voter is replaced while a verdict is pending.
//!
//! **Time** is a [`Tick`]: milliseconds of the caller's `CLOCK_BOOTTIME`, which also counts while
//! the machine is suspended. Ticks never travel between machines. Durations do, and the receiver
//! counts them from the moment at which it sent its request. The ticks passed to one state machine
//! never go back.
//!
//! **Never in this crate**: clocks, randomness, I/O, tokio, cryptography (the caller verifies
//! statements first), and placement.

mod count;
mod desired;
mod grants;
mod guard;
mod holder;
mod leader;
mod liveness;
mod membership;
mod number;
mod renewal;
mod settings;
mod statement;
mod view;
mod voter;

pub use count::{CountError, Demand, Strictness, count};
pub use desired::{Desired, Granted, Read};
pub use grants::{Denied, Gone, GuardGrants, NotYet, Stopped};
pub use guard::{Advice, Guard, GuardError};
pub use holder::{AdoptError, AnswerError, Holder, NoLease, RenewError};
pub use leader::{Expiry, ExpiryReport, LeaseFacts, LeaseStep, RECENT, is_current_request};
pub use liveness::{Liveness, LivenessSettings, RESTART, Standing, Start};
pub use membership::Voters;
pub use number::{Epoch, Generation, Incarnation, Nonce};
pub use renewal::{Answer, Grant, Question, Refused, Renewal};
pub use settings::{LeaseSettings, SettingsError, Sum, Terms};
pub use statement::Statement;
pub use verbund_model::resource::{MembershipId, VoterFinding};
pub use view::{Leases, OpenLease, View};
pub use voter::{CannotClose, Closing, Memory, Refusal, Voter, VoterIdentity};

/// Milliseconds of the caller's `CLOCK_BOOTTIME`. A tick has no meaning on another machine, or
/// after a reboot.
pub type Tick = u64;
