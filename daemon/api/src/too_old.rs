//! Refuses Verbund's own clients if they are too old to read this release's answers.

use http::HeaderMap;
use http::header::ACCEPT;
use verbund_machine::MIN_FORMAT;
use verbund_texts::t;

use crate::conditional::single;
use crate::problem::{Problem, ProblemKind};
use crate::wire::{OWN_ACCEPT, VERBUND_FORMAT};

/// Fails if the caller is such a client. Other programs pass, because the API's description binds
/// every release.
pub fn check(headers: &HeaderMap) -> Result<(), Problem> {
    if headers.get(ACCEPT).is_none_or(|accepted| accepted != OWN_ACCEPT) {
        return Ok(());
    }

    let known = single(headers, &VERBUND_FORMAT)?.and_then(|format| format.parse().ok());
    if known >= Some(MIN_FORMAT) {
        return Ok(());
    }
    let detail = || t!("problem-client-too-old", version = env!("CARGO_PKG_VERSION"));
    Err(Problem::with_detail(ProblemKind::BadHeader, detail))
}
