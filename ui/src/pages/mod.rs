//! The pages, in a folder for each feature. The file of a page also has the handlers of its forms.

pub mod administration;
pub mod audit;
pub mod documents;
pub mod members;
pub mod services;
pub mod sites;
pub mod status;
pub mod workloads;

use verbund_client::failure::Failure;
use verbund_texts::{Lang, t};

use crate::WebUi;
use crate::html::{Block, Cell, Page};
use crate::server::input::Input;

/// The response to a submitted form. A handler that always redirects returns only the path.
#[expect(clippy::large_enum_variant, reason = "a request has one, and stores none")]
pub enum Done {
    /// The path of a page that shows the new state.
    Redirect(String),
    /// A page with the result or the next step.
    Page(Page),
    /// A file to download.
    File { name: String, content: Vec<u8> },
}

impl From<String> for Done {
    fn from(path: String) -> Self {
        Self::Redirect(path)
    }
}

impl From<Page> for Done {
    fn from(page: Page) -> Self {
        Self::Page(page)
    }
}

/// Switches the language of all pages.
pub fn choose_language(ui: &WebUi, form: &Input) -> String {
    *ui.chosen.lock() = Some(Lang::from_locale(form.get("language")));
    ui.live.changed();
    local_path(form.get("back"))
}

/// Returns `path` if it is on this page, otherwise `/`. So a forged form cannot redirect the user
/// to another server.
#[must_use]
pub fn local_path(path: &str) -> String {
    let is_own = path.starts_with('/')
        && !path.starts_with("//")
        && !path.contains(|c: char| c == '\\' || c.is_control());
    if is_own { path.to_owned() } else { "/".to_owned() }
}

/// Returns the error for a form whose subject does not exist.
pub fn gone() -> Failure {
    Failure::usage(t!("page-gone")).remedy(t!("page-gone-remedy"))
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
    Page {
        title: t!("page-closed"),
        lead: vec![Block::Text(t!("page-closed-text"))],
        ..Page::default()
    }
}

pub fn accessibility() -> Page {
    let texts = [
        t!("page-accessibility-text"),
        t!("page-accessibility-known"),
        t!("page-accessibility-report"),
        t!("page-credits"),
    ];
    Page {
        title: t!("page-accessibility"),
        lead: texts.into_iter().map(Block::Text).collect(),
        ..Page::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn redirects_stay_on_this_server() {
        assert_eq!(local_path("/workloads?q=kfz"), "/workloads?q=kfz");
        for elsewhere in
            ["//evil.example", "https://evil.example", "/\\evil.example", "", "/a\r\nSet-Cookie: x"]
        {
            assert_eq!(local_path(elsewhere), "/", "{elsewhere}");
        }
    }
}
