//! Reads whose failure must not stop a command, for example because its change is already made. The
//! user still learns what is missing.

use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_texts::t;

/// Describes a failed read, in place of the text that it would have given.
#[must_use]
pub fn text(failure: &Failure) -> String {
    t!("unread", reason = failure.problem())
}

/// Returns the result of a read. After a failure, prints it and returns an empty result.
pub fn or_warn<T: Default>(read: Result<T, Failure>) -> T {
    read.map_err(|failure| verbund_client::say(&text(&failure))).unwrap_or_default()
}

/// Returns an empty result if the user lacks the right to a read that only adds detail.
pub fn unless_forbidden<T: Default>(read: Result<T, Failure>) -> Result<T, Failure> {
    match read {
        Err(failure) if failure.kind() == Some(ProblemKind::NotAuthorised) => Ok(T::default()),
        read => read,
    }
}
