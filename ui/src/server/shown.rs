//! Lets a form notice that its subject has changed since it was shown.
//!
//! The form carries what the user saw, and the handler compares that with the present. This guards
//! against mistakes, not against the user, so it needs no signature.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use verbund_client::failure::Failure;
use verbund_identity::sha256;
use verbund_model::view::Kind;
use verbund_texts::{Lang, lang, t};

use crate::WebUi;
use crate::html::{Field, Page};
use crate::server::input::Input;
use crate::server::refused;

pub const FIELD: &str = "shown";
/// Longer values are only compared.
const LONGEST: usize = 300;

/// The kinds whose forms are below a path such as `/workloads/NAME`. Orders compare more than their
/// spec, and proposals are named by their content.
const SUBJECTS: [(&str, Kind); 8] = [
    ("workloads", Kind::Workload),
    ("sites", Kind::Site),
    ("clusters", Kind::Cluster),
    ("people", Kind::Organisation),
    ("evidence", Kind::Evidence),
    ("exceptions", Kind::Exception),
    ("tasks", Kind::Task),
    ("changes", Kind::Change),
];
/// The ends of the addresses of forms that change nothing.
const HARMLESS: [&str; 4] = ["/output", "/report", "/compare", "/drain/stop"];

/// Values as the user saw them, by their label.
#[derive(Serialize, Deserialize)]
pub struct Shown {
    is_german: bool,
    values: BTreeMap<String, String>,
}

impl Shown {
    pub fn of(values: impl IntoIterator<Item = (String, String)>) -> Self {
        let short = |value: String| match value.len() {
            ..=LONGEST => value,
            _ => format!("SHA-256 {}", sha256(value.as_bytes()).short()),
        };
        let values = values.into_iter().map(|(label, value)| (label, short(value))).collect();
        Self { is_german: lang() == Lang::De, values }
    }

    pub fn field(&self) -> Field {
        Field::Hidden(FIELD, self.text())
    }

    /// Returns the value of [`Self::field`].
    pub fn text(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Fails with each value that differs from what a form has shown. Programs that submit a form
    /// without having seen it are not checked.
    pub fn check(form: &Input, present: impl FnOnce() -> Self) -> Result<(), Failure> {
        let Ok(before) = serde_json::from_str::<Self>(form.get(FIELD)) else { return Ok(()) };
        // The user may have switched the language in another tab.
        let now =
            verbund_texts::within(if before.is_german { Lang::De } else { Lang::En }, present);
        if now.values == before.values {
            return Ok(());
        }

        let mut failure = Failure::usage(t!("page-subject-changed"));
        let added = now.values.keys().filter(|label| !before.values.contains_key(*label));
        for label in before.values.keys().chain(added) {
            let [was, is] =
                [&before, &now].map(|one| one.values.get(label).map_or("-", String::as_str));
            if was != is {
                let line = t!("page-was-is", label = label.as_str(), was = was, is = is);
                failure = failure.and_remedy(&line.replace('\n', "; "));
            }
        }
        Err(failure)
    }
}

impl WebUi {
    /// Adds to each form of a page what it shows of its subject.
    pub fn stamp(&self, page: &mut Page) {
        for form in page.forms() {
            form.fields.extend(self.subject(&form.action).map(|shown| shown.field()));
            if form.fields.iter().any(|field| matches!(field, Field::Hidden(FIELD, _))) {
                form.fields.push(refused::initial_values(form));
            }
        }
    }

    /// Brings the form with this action up to date, on a page that was built earlier. Its refusal
    /// names each difference, so the user has seen them. Otherwise it would be refused for good.
    pub fn stamp_again(&self, page: &mut Page, action: &str) {
        let Some(present) = self.subject(action) else { return };
        let forms = page.forms().into_iter().filter(|form| form.action == action);
        for field in forms.flat_map(|form| &mut form.fields) {
            if matches!(field, Field::Hidden(FIELD, _)) {
                *field = present.field();
            }
        }
    }

    /// Fails if the subject of the form at `path` has changed.
    pub fn check_subject(&self, path: &str, form: &Input) -> Result<(), Failure> {
        self.subject(path).map_or(Ok(()), |present| Shown::check(form, || present))
    }

    fn subject(&self, path: &str) -> Option<Shown> {
        let [_, area, name, _, ..] = path.split('/').collect::<Vec<_>>()[..] else { return None };
        let (_, kind) = SUBJECTS.into_iter().find(|(known, _)| *known == area)?;
        if HARMLESS.iter().any(|end| path.ends_with(end)) {
            return None;
        }

        let resource = self.live.one(kind, name)?;
        let fields = resource.spec.as_object()?.iter();
        let mut shown = Shown::of(
            fields.map(|(name, value)| (name.clone(), verbund_view::orders::value(value))),
        );
        shown.is_german = false;
        if kind == Kind::Workload {
            // The mirror has no manifests, so only the version shows that they have changed.
            let version = resource.metadata.resource_version.to_string();
            shown.values.insert("resourceVersion".to_owned(), version);
        }
        Some(shown)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(price: &str) -> Shown {
        Shown::of([("Price".to_owned(), price.to_owned()), ("Plan".to_owned(), "s".to_owned())])
    }

    #[test]
    fn changed_value_is_named_with_both_states() {
        let Field::Hidden(name, value) = shown("80 €").field() else { panic!() };
        let form = Input::of_query(&format!("{name}={}", verbund_client::escape(&value)));
        assert!(Shown::check(&form, || shown("80 €")).is_ok());

        let failure = Shown::check(&form, || shown("800 €")).unwrap_err();
        assert_eq!(failure.remedies().collect::<Vec<_>>(), ["Price: was 80 €, is now 800 €"]);
    }
}
