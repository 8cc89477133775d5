//! The terms of the Rahmenwerk in words.

use verbund_model::resource::{Confidentiality, Schutzbedarf, Stage, Zone};
use verbund_texts::t;

/// Returns the name of a term of this kind, such as `zone`.
#[must_use]
pub fn name(kind: &str, word: &impl ToString) -> String {
    verbund_texts::text(&format!("{kind}-{}", word.to_string()), &[])
}

/// Like [`name`], without the explanation for forms. A word that is not such a term stays as it is.
#[must_use]
pub fn name_or_word(kind: &str, word: &str) -> String {
    let is_term = matches!(kind, "zone" | "schutzbedarf" | "category");
    let name = verbund_texts::find(&format!("{kind}-{}", word.to_lowercase().replace(' ', "-")))
        .filter(|_| is_term);
    name.as_deref().and_then(|name| name.split(':').next()).unwrap_or(word).to_owned()
}

#[must_use]
pub fn described(zone: Zone, need: Schutzbedarf, data: Confidentiality, stage: Stage) -> String {
    let zone = name_or_word("zone", zone.as_str());
    let need = t!("page-protection-need", need = name("schutzbedarf", &need));
    [zone, need, name("confidentiality", &data), name("stage", &stage)].join(" · ")
}
