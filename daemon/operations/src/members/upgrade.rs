//! Formats of the log that can be switched on: what they change, and whether every node knows them.

use verbund_api::port::{Formats, NodeFormat};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource};
use verbund_machine::FORMAT;
use verbund_model::Hash;
use verbund_model::resource::{Action, Proposal};
use verbund_model::view::Kind;
use verbund_texts::{listed, t};

use crate::members::proposal::{federation, propose};
use crate::status::format_of;

/// An upgrade that can be proposed.
#[derive(Debug)]
pub struct Preview {
    pub formats: Formats,
    /// The newest format that it switches on.
    pub format: u32,
}

/// The reason why no upgrade can be proposed.
#[derive(Debug, PartialEq, Eq)]
pub enum Impossible {
    /// This format is in use, and no node knows a newer one.
    UpToDate(u32),
    /// These nodes would halt at the format.
    Unsupported { format: u32, nodes: Vec<NodeFormat> },
    /// A second proposal would split the approvals with this one.
    Proposed { format: u32, proposal: Hash },
}

impl Impossible {
    #[must_use]
    pub fn text(&self) -> String {
        match self {
            Self::UpToDate(format) => t!("upgrade-nothing", format = *format),
            Self::Unsupported { format, nodes } => {
                let nodes = nodes.iter().map(|node| format!("{} ({})", node.node, node.site));
                t!("upgrade-lacking", format = *format, nodes = listed(nodes))
            }
            Self::Proposed { format, proposal } => {
                let command = format!("verbund approve {}", proposal.short());
                t!("upgrade-proposed", format = *format, command = command)
            }
        }
    }
}

impl From<Impossible> for Failure {
    fn from(impossible: Impossible) -> Self {
        let failure = Self::new(impossible.text());
        match impossible {
            Impossible::UpToDate(_) => failure,
            Impossible::Unsupported { .. } => failure.remedy(t!("upgrade-lacking-remedy")),
            Impossible::Proposed { .. } => failure.exit_with(Exit::Waiting),
        }
    }
}

/// Asks the nodes for their formats, and returns the next upgrade or the reason why there is none.
/// Fails if the state cannot be read.
pub async fn preview(client: &Client) -> Result<Result<Preview, Impossible>, Failure> {
    let formats = client.formats().await?;
    if let Err(impossible) = next(&formats) {
        return Ok(Err(impossible));
    }

    let version = federation(client).await?.coordinators.version;
    let all = client.list(Kind::Proposal).await?.value;
    let mut open: Vec<Proposal> = all.iter().map(from_resource).collect::<Result<_, _>>()?;
    open.retain(|one| !one.done && one.coordinator_set_version == version);
    Ok(Preview::of(formats, &open))
}

impl Preview {
    fn of(formats: Formats, open: &[Proposal]) -> Result<Self, Impossible> {
        let format = next(&formats)?;
        match open.iter().find(|one| format_of(one) == Some(format)) {
            Some(same) => Err(Impossible::Proposed { format, proposal: same.hash }),
            None => Ok(Self { formats, format }),
        }
    }

    #[must_use]
    pub fn change(&self) -> Change {
        let format = self.format;
        propose(t!("about-upgrade", format = format), Action::SwitchOn { format })
    }
}

fn next(formats: &Formats) -> Result<u32, Impossible> {
    let format = formats.next().ok_or(Impossible::UpToDate(formats.switched_on))?;
    let nodes: Vec<NodeFormat> = formats.lacking(format).cloned().collect();
    if nodes.is_empty() { Ok(format) } else { Err(Impossible::Unsupported { format, nodes }) }
}

/// Returns the next format, if every node knows it.
pub fn possible(formats: &Formats) -> Option<u32> {
    next(formats).ok()
}

/// Describes the format that can be switched on, or the nodes that have to be updated first.
/// Returns `None` if there is no next format.
pub fn waits(formats: &Formats) -> Option<String> {
    match next(formats) {
        Ok(format) => Some(t!("upgrade-possible", format = format, before = formats.switched_on)),
        Err(Impossible::UpToDate(_)) => None,
        Err(impossible) => Some(impossible.text()),
    }
}

/// Describes what an approval of `format` changes, with one line for each format that it switches
/// on. Formats that this program does not know are left out.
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

    /// Previews the upgrade from format 1, with one node that knows this format.
    fn upgrade(known: Option<u32>, open: &[Proposal]) -> Result<u32, Impossible> {
        let node =
            NodeFormat { node: "0.1".parse().unwrap(), site: "nord".parse().unwrap(), known };
        Preview::of(Formats { switched_on: 1, nodes: vec![node] }, open).map(|one| one.format)
    }

    #[test]
    fn upgrade_needs_a_newer_format() {
        assert_eq!(upgrade(Some(2), &[]), Ok(2));
        assert_eq!(upgrade(Some(1), &[]), Err(Impossible::UpToDate(1)));
    }

    #[test]
    fn format_is_not_proposed_twice() {
        let proposal = |format| Proposal {
            hash: Hash([7; 32]),
            action: Action::SwitchOn { format },
            coordinator_set_version: 1,
            approvals: Default::default(),
            done: false,
        };
        let refused = Impossible::Proposed { format: 2, proposal: Hash([7; 32]) };
        assert_eq!(upgrade(Some(2), &[proposal(2)]), Err(refused));
        assert_eq!(upgrade(Some(2), &[proposal(3)]), Ok(2));
    }

    #[test]
    fn each_format_has_a_description() {
        let formats = Formats { switched_on: 1, nodes: Vec::new() };
        assert_eq!(changes(&formats, u32::MAX).len(), (2..=FORMAT).count());
    }
}
