//! Translated texts, in German and English (Fluent). Programs get JSON, which is never translated.
//!
//! Each message has an id, and `t!` returns its text in the language of the process. Both languages
//! have the same ids and variables, except that English refusals may use the words of the model.
//! Tests check that, and that every id in the code exists.
//!
//! **Never in this crate**: a decision about the federation, a request, or output. Nor a text that
//! replicas hash: those are in [`verbund_model`].

mod happened;
mod lang;
mod lists;
mod localised;
mod parsing;
mod phrase;
mod time;
mod yaml;

use std::cell::Cell;
use std::sync::OnceLock;

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::{FluentArgs, FluentResource, FluentValue};

pub use happened::{
    happened, is_about_missing_copy, is_about_missing_rows, is_about_suspect_data,
    is_about_suspension, is_drill, is_exclusion, verdict_of,
};
pub use lang::Lang;
pub use lists::{groups, kinds, listed, word};
pub use localised::{Localised, both};
pub use parsing::{form, not_decimal, parse_error};
pub use phrase::phrase;
pub use time::{age, day, duration, local, local_of, millis_of, naive, utc};
pub use yaml::yaml;

/// Includes the message files. Each has the same name and the same messages in both languages.
macro_rules! files {
    ($($name:literal),* $(,)?) => {
        const ENGLISH: &[(&str, &str)] = &[$(($name, include_str!(concat!("../i18n/en/", $name)))),*];
        const GERMAN: &[(&str, &str)] = &[$(($name, include_str!(concat!("../i18n/de/", $name)))),*];
    };
}

files!(
    "access.ftl",
    "alarm.ftl",
    "alerts.ftl",
    "apply.ftl",
    "audit.ftl",
    "backup.ftl",
    "bundles.ftl",
    "catalogue.ftl",
    "check.ftl",
    "checklist.ftl",
    "cli.ftl",
    "client.ftl",
    "clusters.ftl",
    "config.ftl",
    "coordinator.ftl",
    "crypto.ftl",
    "database.ftl",
    "deciding.ftl",
    "did.ftl",
    "directive.ftl",
    "document.ftl",
    "draft.ftl",
    "drain.ftl",
    "errors.ftl",
    "excluded.ftl",
    "files.ftl",
    "foresee.ftl",
    "help.ftl",
    "hooks.ftl",
    "hosting.ftl",
    "joining.ftl",
    "limits.ftl",
    "logs.ftl",
    "members.ftl",
    "moves.ftl",
    "neighbours.ftl",
    "notice.ftl",
    "order.ftl",
    "outage.ftl",
    "page.ftl",
    "people.ftl",
    "pki.ftl",
    "pod-security.ftl",
    "pods.ftl",
    "portal.ftl",
    "problem.ftl",
    "reading.ftl",
    "recover.ftl",
    "refusal.ftl",
    "release.ftl",
    "repair.ftl",
    "report.ftl",
    "review.ftl",
    "root.ftl",
    "rules.ftl",
    "secret.ftl",
    "services.ftl",
    "sign-in.ftl",
    "snapshots.ftl",
    "standby.ftl",
    "status.ftl",
    "suspension.ftl",
    "task.ftl",
    "tickets.ftl",
    "timings.ftl",
    "upgrade.ftl",
    "values.ftl",
    "volumes.ftl",
    "workloads.ftl",
);

static LANG: OnceLock<Lang> = OnceLock::new();
thread_local! {
    /// Language of texts for someone else, set by [`within`].
    static OTHERS: Cell<Option<Lang>> = const { Cell::new(None) };
}
static TEXTS: [OnceLock<FluentBundle<FluentResource>>; 2] = [OnceLock::new(), OnceLock::new()];

/// English and German messages that override those of the program.
static REPLACED: OnceLock<[&str; 2]> = OnceLock::new();

/// Overrides messages, for tests that compare with recorded texts. Must be called before
/// the first text is created.
pub fn replace_messages(english: &'static str, german: &'static str) {
    let _ = REPLACED.set([english, german]);
}

/// Sets the language of this process. Only the first call has an effect.
pub fn init(lang: Lang) {
    let _ = LANG.set(lang);
}

/// Returns the language of this process, or the one that [`within`] set.
#[must_use]
pub fn lang() -> Lang {
    OTHERS.get().or_else(|| LANG.get().copied()).unwrap_or(Lang::En)
}

/// Creates texts in another language than that of the process, for callers of a daemon and readers
/// of a page.
pub fn within<T>(lang: Lang, say: impl FnOnce() -> T) -> T {
    let before = OTHERS.replace(Some(lang));
    let said = say();
    OTHERS.set(before);
    said
}

/// Like [`within`], for work that waits. It sets the language for each poll, because a thread
/// handles several requests at once.
pub async fn in_language<T>(lang: impl Fn() -> Lang, work: impl Future<Output = T>) -> T {
    let mut work = std::pin::pin!(work);
    std::future::poll_fn(|context| within(lang(), || work.as_mut().poll(context))).await
}

/// Returns the text with this id in the current language.
#[must_use]
pub fn text(id: &str, args: &[(&str, Arg)]) -> String {
    text_in(lang(), id, args)
}

#[must_use]
pub fn exists(id: &str) -> bool {
    bundle(lang()).has_message(id)
}

/// Returns the text with this id, or `None` if there is none. Use it only for ids that are built at
/// run time. Tests check these ids.
#[must_use]
pub fn find(id: &str) -> Option<String> {
    bundle(lang()).has_message(id).then(|| text(id, &[]))
}

/// Returns the text with this id in a language. Without a text, which the tests rule out, it
/// returns the id.
#[must_use]
pub fn text_in(lang: Lang, id: &str, args: &[(&str, Arg)]) -> String {
    let bundle = bundle(lang);
    let Some(pattern) = bundle.get_message(id).and_then(|m| m.value()) else {
        return id.to_owned();
    };
    let mut values = FluentArgs::new();
    for (name, value) in args {
        values.set(*name, value.0.clone());
    }
    let mut errors = Vec::new();
    bundle.format_pattern(pattern, Some(&values), &mut errors).into_owned()
}

/// A value in a text.
#[derive(Clone, Debug, PartialEq)]
pub struct Arg(FluentValue<'static>);

impl From<&str> for Arg {
    fn from(value: &str) -> Self {
        Self(FluentValue::from(value.to_owned()))
    }
}

impl From<String> for Arg {
    fn from(value: String) -> Self {
        Self(FluentValue::from(value))
    }
}

macro_rules! number_arg {
    ($($number:ty),*) => {$(
        impl From<$number> for Arg {
            fn from(value: $number) -> Self {
                Self(FluentValue::from(value))
            }
        }
    )*};
}

number_arg!(u16, u32, u64, usize, i32, i64);

/// Returns the text with an id: `t!("id")`, `t!("id", name = value)`.
#[macro_export]
macro_rules! t {
    ($id:literal $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::text($id, &[$((stringify!($name), $crate::Arg::from($value))),*])
    };
}

fn bundle(lang: Lang) -> &'static FluentBundle<FluentResource> {
    let (slot, files, id) = match lang {
        Lang::En => (&TEXTS[0], ENGLISH, "en"),
        Lang::De => (&TEXTS[1], GERMAN, "de"),
    };

    slot.get_or_init(|| {
        let mut bundle = FluentBundle::new_concurrent(id.parse().into_iter().collect());
        // Direction marks around values would get into what people copy from the terminal.
        bundle.set_use_isolating(false);
        let replaced = REPLACED.get().map(|both| both[usize::from(lang == Lang::De)]);
        for source in files.iter().map(|(_, source)| *source).chain(replaced) {
            // The files are part of the program, and the tests parse them strictly. So a broken
            // message is left out and not fatal.
            let resource =
                FluentResource::try_new(source.to_owned()).unwrap_or_else(|(partial, _)| partial);
            bundle.add_resource_overriding(resource);
        }
        bundle
    })
}

#[cfg(test)]
mod tests;
