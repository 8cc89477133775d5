//! The page for each address.

mod administration;
mod catalogue;
pub mod clusters;
pub mod coordinators;
pub mod decisions;
pub mod documents;
pub mod drain;
pub mod drills;
pub mod exclusion;
pub mod hand_over;
pub mod logs;
pub mod moves;
pub mod new_workload;
pub mod order_form;
pub mod orders;
mod overview;
pub mod people;
pub mod proofs;
pub mod record;
mod resources;
mod search;
pub mod secrets;
pub mod signing;
mod sites;
pub mod statements;
pub mod tasks;
pub mod todo;
mod workload_list;
pub mod workloads;

use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_model::resource::Proposal;
use verbund_operations::members::directive;
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Cell, Page};
use crate::parts::error_page;
use crate::server::input::Input;

/// The response to a submitted form.
pub enum Done {
    /// The path of a page that shows the new state.
    Redirect(String),
    /// A page with the result or the next step.
    Page(Page),
    /// A file to download.
    File { name: String, content: Vec<u8> },
}

/// Returns the page at a path; `None` if there is none.
pub async fn page(ui: &WebUi, path: &str, input: &Input) -> Result<Option<Page>, Failure> {
    let segments: Vec<String> = path.split('/').skip(1).map(decoded).collect();
    let segments: Vec<&str> = segments.iter().map(String::as_str).collect();
    Ok(match segments.as_slice() {
        [""] => Some(overview::page(ui).await),
        // Pages that are not updated ask for this one, which has only the frame.
        ["messages"] => Some(Page::default()),
        ["search"] => Some(search::page(ui, input)),
        ["todo"] => Some(todo::page(ui).await),
        ["administration"] => Some(administration::page()),
        ["new"] => Some(new_workload::page(ui, input)),
        ["workloads"] => Some(workload_list::page(ui, input).await?),
        ["workloads", name] => workloads::one(ui, name).await?,
        ["workloads", name, "move"] => Some(moves::page(ui, name, input).await?),
        ["workloads", name, "drill"] => drills::page(ui, name)?,
        ["workloads", name, "output"] => Some(logs::page(ui, name, input).await?),
        ["workloads", name, "secrets"] => Some(secrets::page(ui, name).await?),
        ["changes", name] => decisions::change(ui, name)?,
        ["coordinators"] => Some(coordinators::page(ui).await),
        ["sites"] => Some(sites::list(ui)),
        ["sites", name] => sites::one(ui, name),
        ["sites", name, "add-cluster"] => clusters::adding(ui, name),
        ["clusters", name] => clusters::one(ui, name),
        ["clusters", name, "drain"] => Some(drain::page(ui, &name.parse()?).await?),
        ["admissions", hash] => decisions::admission(ui, hash)?,
        ["proposals", hash] => proposal(ui, hash).await?,
        ["exceptions", name] => decisions::exception(ui, name)?,
        ["exclusion"] => Some(exclusion::begin(ui, input).await),
        ["directives", hash] => exclusion::held(ui, hash).await?,
        ["tasks", name] => tasks::one(ui, name),
        ["apply"] => Some(documents::write(ui, input)?),
        ["record"] => Some(record::page(ui, input).await?),
        ["resources"] => Some(resources::kinds(ui)),
        ["resources", kind] => resources::list(ui, kind, input),
        ["resources", kind, name] => resources::one(ui, kind, name)?,
        ["people"] => Some(people::organisations(ui)),
        ["people", name] => people::organisation(ui, name),
        ["people", organisation, user] => people::person(ui, organisation, user),
        ["evidence"] => Some(proofs::list(ui)),
        ["evidence", name] => proofs::one(ui, name),
        ["catalogue"] => Some(catalogue::list(ui, input)),
        ["catalogue", name] => catalogue::one(ui, name).await?,
        ["catalogue", name, "order"] => Some(order_form::placing(ui, &name.parse()?, input).await?),
        ["orders"] => Some(orders::list(ui, input)),
        ["orders", name] => orders::one(ui, name).await?,
        ["orders", name, "change"] => order_form::changing(ui, name, input).await?,
        ["statements"] => Some(statements::list(ui, input)),
        ["statements", name] => statements::one(ui, name),
        ["accessibility"] => Some(accessibility()),
        _ => None,
    })
}

/// Returns the page of a proposal. Proposed directives have a page of their own.
async fn proposal(ui: &WebUi, hash: &str) -> Result<Option<Page>, Failure> {
    let Some((resource, federation)) = decisions::proposed(ui, hash).await? else { return Ok(None) };
    let proposal: Proposal = from_resource(&resource)?;
    let page = if directive::drafted(&proposal).is_some() {
        signing::page(ui, &federation, &proposal).await?
    } else {
        decisions::proposal(ui, hash, &federation, &resource, &proposal).await?
    };
    Ok(Some(page))
}

fn decoded(segment: &str) -> String {
    // In a path, a plus stands for itself; in a query, it would be a space.
    let query = segment.replace('+', "%2B");
    form_urlencoded::parse(query.as_bytes()).next().map(|(name, _)| name.into_owned()).unwrap_or_default()
}

/// Returns the error page for a submitted form, with a link back to the form.
pub fn refused(failure: &Failure, from: Option<String>) -> Page {
    let mut page = error_page(failure);
    page.lead.extend(from.map(|from| Block::Links(vec![Cell::link(t!("page-back"), from)])));
    page
}

/// Returns the page for an unknown path.
pub fn nothing(path: &str) -> Page {
    let text = Block::Text(t!("page-nothing-text", path = path));
    Page {
        title: t!("page-nothing"),
        lead: vec![text, Block::Links(vec![Cell::link(t!("page-overview"), "/")])],
        ..Page::default()
    }
}

/// Returns the page that is shown until a site has answered. The script then updates it.
pub fn asking() -> Page {
    Page { title: t!("page-asking"), ..Page::default() }
}

/// Returns the page for browsers that have not been admitted.
pub fn closed() -> Page {
    Page { title: t!("page-closed"), lead: vec![Block::Text(t!("page-closed-text"))], ..Page::default() }
}

fn accessibility() -> Page {
    let texts = [t!("page-accessibility-text"), t!("page-accessibility-known"), t!("page-accessibility-report")];
    Page { title: t!("page-accessibility"), lead: texts.into_iter().map(Block::Text).collect(), ..Page::default() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parts::path;

    #[test]
    fn names_survive_escaping_in_paths() {
        for name in ["kfz", "a b", "a+b", "a/b", "50%", "ä"] {
            let whole = path("/workloads", name);
            assert_eq!(decoded(whole.rsplit_once('/').unwrap().1), name);
        }
    }
}
