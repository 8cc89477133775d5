//! The terms of the Rahmenwerk, such as zones and protection needs, in words and in forms.

use verbund_client::failure::Failure;
use verbund_model::resource::{ClusterSpec, Placement, Workload};
use verbund_texts::t;
use verbund_view::terms::{described, name};

use crate::html::{Block, Field};
use crate::parts::facts;
use crate::server::input::Input;

/// Describes what a cluster is approved for.
pub fn approved(spec: &ClusterSpec) -> String {
    described(spec.zone, spec.schutzbedarf, spec.confidentiality, spec.stage)
}

/// Returns the properties of a workload. The command line has the values of the document there; the
/// page has words.
pub fn of_workload(workload: &Workload, placement: Option<&Placement>) -> Block {
    let wanted = &workload.spec.requirements;
    let mut block = facts(verbund_view::workloads::facts(workload, placement));
    if let Block::Facts(all) = &mut block
        && let Some((_, value)) = all.iter_mut().find(|(name, _)| *name == t!("cluster-place"))
    {
        *value = described(wanted.zone, wanted.schutzbedarf, wanted.confidentiality, wanted.stage)
            .into();
    }
    block
}

/// Returns the terms of the Rahmenwerk as options, with their names in the current language.
pub fn options<T: Copy + ToString>(kind: &str, all: &[T]) -> Vec<(String, String)> {
    all.iter().map(|word| (word.to_string(), name(kind, word))).collect()
}

/// Returns a field with the terms of the kind `name`. The term in `input` is selected, or else the
/// usual one.
pub fn choice<T: Copy + ToString>(
    name: &'static str,
    label: String,
    all: &[T],
    usual: T,
    input: &Input,
) -> Field {
    let value = Some(input.get(name))
        .filter(|value| !value.is_empty())
        .map_or_else(|| usual.to_string(), str::to_owned);
    Field::Choice { name, label, options: options(name, all), value }
}

/// Returns the term that was selected in a field.
pub fn chosen<T: Copy + ToString>(input: &Input, name: &str, all: &[T]) -> Result<T, Failure> {
    let found = all.iter().find(|word| word.to_string() == input.get(name)).copied();
    found.ok_or_else(|| Failure::usage(t!("page-not-chosen", field = name)))
}
