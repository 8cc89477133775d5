//! Formats of the log that can be switched on: what they change, and whether every node knows them.

use verbund_api::port::Formats;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_machine::FORMAT;
use verbund_model::Hash;
use verbund_model::resource::Proposal;
use verbund_model::view::Kind;
use verbund_texts::{listed, t};

use crate::members::proposal::federation;
use crate::status::format_of;

/// Returns the proposal to switch on a format that already waits for approvals.
pub async fn proposed(client: &Client, format: u32) -> Result<Option<Hash>, Failure> {
    let version = federation(client).await?.coordinators.version;
    let all = client.list(Kind::Proposal).await?.value;
    let all: Vec<Proposal> = all.iter().map(from_resource).collect::<Result<_, _>>()?;
    let mut open = all.iter().filter(|one| !one.done && one.coordinator_set_version == version);
    Ok(open.find(|one| format_of(one) == Some(format)).map(|one| one.hash))
}

/// Describes which nodes would halt at a format. Returns `None` if none would.
#[must_use]
pub fn lacking(formats: &Formats, format: u32) -> Option<String> {
    let nodes: Vec<String> =
        formats.lacking(format).map(|node| format!("{} ({})", node.node, node.site)).collect();
    (!nodes.is_empty()).then(|| t!("upgrade-lacking", format = format, nodes = listed(nodes)))
}

/// Returns the next format, if every node knows it.
pub fn possible(formats: &Formats) -> Option<u32> {
    formats.next().filter(|format| formats.lacking(*format).next().is_none())
}

/// Describes the format that can be switched on, or the nodes that have to be updated first.
/// Returns `None` if there is no next format.
pub fn waits(formats: &Formats) -> Option<String> {
    let format = formats.next()?;
    let possible = || t!("upgrade-possible", format = format, before = formats.switched_on);
    Some(lacking(formats, format).unwrap_or_else(possible))
}

/// Describes what an approval of `format` changes, with one line for each format that it switches
/// on. Formats of later releases are left out.
pub fn changes(formats: &Formats, format: u32) -> Vec<String> {
    let known = formats.switched_on + 1..=format.min(FORMAT);
    known
        .filter_map(|format| {
            Some(format!("{format}: {}", verbund_texts::find(&format!("upgrade-format-{format}"))?))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_format_has_a_description() {
        let formats = Formats { switched_on: 1, nodes: Vec::new() };
        assert_eq!(changes(&formats, u32::MAX).len(), (2..=FORMAT).count());
    }
}
