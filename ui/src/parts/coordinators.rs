//! The names of coordinators.

use verbund_client::failure::Failure;
use verbund_identity::key_id;
use verbund_model::resource::Federation;
use verbund_model::view::Kind;
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive::sealed::Readers;
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Cell, Form};
use crate::parts::{decides, heading};

pub fn names(ui: &WebUi) -> CoordinatorNames {
    CoordinatorNames::of(&ui.live.every(Kind::CoordinatorName))
}

/// Returns the name under which others see the user; `None` if the user is not a coordinator.
pub fn own_name(ui: &WebUi) -> Option<String> {
    let federation = federation(ui).ok()?;
    let at = federation.coordinators.keys.iter().position(|key| key_id(key) == ui.key)?;
    Some(heading(&names(ui).called(at + 1, &ui.key)))
}

/// Returns a link with which a coordinator who has no name yet can choose one.
pub fn nameless(ui: &WebUi) -> Option<Block> {
    let who = own_name(ui).filter(|_| names(ui).get(&ui.key).is_none())?;
    Some(Block::Links(vec![Cell::link(t!("page-nameless", who = who), "/coordinators#name")]))
}

/// Names the coordinators who cannot read sealed exclusions. If the user is one of them, offers to
/// register a key.
pub async fn sealing(ui: &WebUi) -> Vec<Block> {
    let Ok(federation) = federation(ui) else { return Vec::new() };
    let readers = match Readers::read(&ui.live, &federation).await {
        Ok(readers) => readers,
        Err(failure) => return vec![super::status::unread(&failure)],
    };
    let Some(who) = readers.lacking(None).filter(|_| decides(ui)) else { return Vec::new() };
    let (action, button) =
        ("/coordinators/sealing-key".to_owned(), t!("page-register-sealing-key"));
    let register =
        readers.lacks(&ui.key).then(|| Block::Form(Form { action, button, ..Form::default() }));
    std::iter::once(Block::Text(t!("sealed-lacking", who = who))).chain(register).collect()
}

pub fn federation(ui: &WebUi) -> Result<std::sync::Arc<Federation>, Failure> {
    ui.live
        .typed::<Federation>(Kind::Federation)
        .pop()
        .ok_or_else(|| Failure::new(t!("page-asking")))
}
