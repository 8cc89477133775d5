//! Creates notices for the status.

use verbund_api::status::Notice;
use verbund_model::resource::Millis;

/// Creates a notice in both languages. `name` is for programs and never changes. `since` is the
/// time at which the problem began, and `subject` the affected resource.
pub fn notice(
    name: &str,
    since: Millis,
    subject: Option<String>,
    say: impl Fn() -> String,
) -> Notice {
    Notice { name: name.to_owned(), since, subject, message: verbund_texts::both(say) }
}
