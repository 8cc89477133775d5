//! Lets coordinators accept or reject evidence.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::EvidenceName;
use verbund_model::view::Kind;
use verbund_operations::documents::yaml;
use verbund_operations::members::review::{self, Decision, Reviewed, find};
use verbund_operations::resource::none;
use verbund_texts::t;
use verbund_view::Table;

use crate::app::App;
use crate::cli::Confirm;

/// Shows the evidence, asks for confirmation, and accepts or rejects it.
pub async fn decide(
    app: &App,
    client: &Client,
    name: EvidenceName,
    decision: Decision,
    reason: String,
    confirm: &Confirm,
) -> Result<Exit, Failure> {
    let found = client.get(Kind::Evidence, name.as_str()).await?;
    let resource = found.ok_or_else(|| none(Kind::Evidence, name.as_str()))?.value;

    // Coordinators read the evidence before they decide.
    say(&yaml::text(&resource.spec)?);
    let question = match decision {
        Decision::Accept => t!("confirm-accept-evidence", name = name.to_string()),
        Decision::Reject => t!("confirm-reject-evidence", name = name.to_string()),
    };
    app.confirm(&question, confirm.yes)?;

    let version = resource.metadata.resource_version;
    app.change(client, review::decide(name, version, decision, reason)).await
}

/// Prints the coordinators' decisions about evidence as text. Programs read them as resources of
/// their own kind.
pub async fn show(client: &Client, only: Option<&EvidenceName>) -> Result<(), Failure> {
    let reviews = client.list_stale(Kind::EvidenceReview).await?;
    if reviews.is_empty() {
        return Ok(());
    }
    let mut table = Table::new(vec![t!("column-name"), t!("column-reviewed"), t!("column-reason")]);
    let mut evidence = client.list_stale(Kind::Evidence).await?;
    evidence.retain(|one| only.is_none_or(|name| one.metadata.name == name.as_str()));
    for one in evidence {
        if let Some(review) = find(&reviews, &one.metadata.name)? {
            let reviewed = Reviewed::of(one.metadata.resource_version, Some(&review));
            table.row(vec![one.metadata.name, reviewed.text(), review.reason]);
        }
    }
    crate::output::print(&format!("\n{}", table.render()))
}
