//! The terms of the Rahmenwerk, such as zones and protection needs, in words and in forms.

use verbund_client::failure::Failure;
use verbund_model::resource::ClusterSpec;
use verbund_texts::t;

use crate::html::Field;
use crate::server::input::Input;

fn name(kind: &str, word: &impl ToString) -> String {
    verbund_texts::text(&format!("{kind}-{}", word.to_string()), &[])
}

/// Describes what a cluster is approved for.
pub fn approved(spec: &ClusterSpec) -> String {
    // The explanation after a colon is meant for forms.
    let zone = name("zone", &spec.zone).split(':').next().unwrap_or_default().to_owned();
    let need = t!("page-protection-need", need = name("schutzbedarf", &spec.schutzbedarf));
    [zone, need, name("confidentiality", &spec.confidentiality), name("stage", &spec.stage)].join(" · ")
}

/// Returns the terms of the Rahmenwerk as options, with their names in the current language.
pub fn options<T: Copy + ToString>(kind: &str, all: &[T]) -> Vec<(String, String)> {
    all.iter().map(|word| (word.to_string(), name(kind, word))).collect()
}

/// Returns a field with the terms of the kind `name`. The term in `input` is selected, or else the usual one.
pub fn choice<T: Copy + ToString>(name: &'static str, label: String, all: &[T], usual: T, input: &Input) -> Field {
    let value =
        Some(input.get(name)).filter(|value| !value.is_empty()).map_or_else(|| usual.to_string(), str::to_owned);
    Field::Choice { name, label, options: options(name, all), value }
}

/// Returns the term that was selected in a field.
pub fn chosen<T: Copy + ToString>(input: &Input, name: &str, all: &[T]) -> Result<T, Failure> {
    let found = all.iter().find(|word| word.to_string() == input.get(name)).copied();
    found.ok_or_else(|| Failure::usage(t!("page-not-chosen", field = name)))
}
