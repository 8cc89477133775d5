//! Proposals that set or delete a policy.

use std::path::Path;

use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_model::resource::{Action, Policy};
use verbund_model::view::API_VERSION;
use verbund_model::{Document, PolicyName};
use verbund_texts::t;

use crate::members::access;
use crate::members::proposal::propose;
use crate::rules;
use crate::workloads::apply;

/// Proposes the document in a file as the policy. Fails unless the file has exactly one.
pub async fn set(
    client: &Client,
    name: PolicyName,
    file: &Path,
    tell: &mut (dyn FnMut(&str) + Send),
) -> Result<Change, Failure> {
    let documents = apply::documents(file)?;
    let [document] = documents.as_slice() else {
        return Err(Failure::usage(t!("policy-one-document", count = documents.len())));
    };

    // The output of `get policy` wraps the policy in a resource.
    let is_resource = document["apiVersion"] == API_VERSION && document["kind"] == "Policy";
    let document = if is_resource { &document["spec"]["document"] } else { document };
    let document =
        Document::from_value(document).ok_or_else(|| Failure::usage(t!("policy-no-document")))?;
    notes(client, &name, Some(&document)).await?.iter().for_each(|note| tell(note));

    let about = t!("about-set-policy", name = name.to_string());
    Ok(propose(about, Action::SetPolicy { name, document }))
}

/// Returns what the coordinators should know about a new policy, or about its deletion. Fails if
/// it does not fit to the other policies or to the log format.
pub async fn notes(
    client: &Client,
    name: &PolicyName,
    document: Option<&Document>,
) -> Result<Vec<String>, Failure> {
    let mut notes = Vec::new();
    if name.as_str() == Policy::FEDERATION {
        notes = access::notes(client, document).await?;
    }
    if let Some(document) = document {
        notes.extend(rules::notes(client, name, document).await?);
    }
    Ok(notes)
}

#[must_use]
pub fn delete(name: PolicyName) -> Change {
    propose(t!("about-delete-policy", name = name.to_string()), Action::DeletePolicy { name })
}
