//! The frame of every page: header, navigation, messages, and where the data comes from.

use maud::{DOCTYPE, Markup, html};
use verbund_texts::{lang, t};

use crate::html::render::Renderer;
use crate::html::{Block, Page, Tone};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Frame {
    pub federation: String,
    /// Who the user is.
    pub person: String,
    pub tabs: Vec<Tab>,
    /// The path of the page with its query. Switching the language leads back to it.
    pub path: String,
    /// Shown above the heading: lost connections, and the result of the last action.
    pub messages: Vec<Block>,
    /// The site that the data comes from, and when.
    pub source: String,
    /// Whether the data is too old to show anything as good.
    pub is_old: bool,
    /// The local date, such as `2026-12-24`.
    pub today: String,
}

/// An entry of the navigation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tab {
    pub text: String,
    pub href: &'static str,
    /// The number of items that wait for somebody.
    pub count: usize,
    /// Whether the current page belongs to it.
    pub here: bool,
}

/// Renders a page in the current language.
#[must_use]
pub fn render(frame: &Frame, page: &Page) -> String {
    let content = Renderer::new(frame, &page.sections);

    let markup = html! {
        (DOCTYPE)
        html lang=(lang().tag()) {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                title { (page.title) " – Verbund" }
                link rel="icon" href="/icon.svg" type="image/svg+xml";
                link rel="stylesheet" href="/style.css";
                script src="/page.js" defer {}
            }
            body {
                a.skip href="#main" { (t!("page-skip")) }
                (head(frame))
                main #main tabindex="-1" data-still[page.still] data-polls[page.polls] {
                    // The script shows this, because nothing can be rendered once the server has
                    // stopped.
                    div #frame-ended hidden { (content.blocks(&[Block::alert(Tone::Bad, t!("page-session-ended"))], "")) }
                    div #frame-messages data-live { (content.blocks(&frame.messages, "")) }
                    h1 #frame-title data-live { (page.title) }
                    div #frame-lead data-live { (content.blocks(&page.lead, &page.title)) }
                    @for one in &page.sections { (content.section(one)) }
                }
                (foot(frame, &content))
            }
        }
    };
    markup.into_string()
}

fn head(frame: &Frame) -> Markup {
    html! {
        header {
            div.bar {
                p.name { strong { "Verbund" } " " (frame.federation) }
                p.person #frame-person data-live { (frame.person) }
                (languages(&frame.path))
            }
            @if !frame.tabs.is_empty() {
                // On narrow screens, the script closes the menu.
                details.menu open {
                    summary { (t!("page-menu")) }
                    div { (navigation(&frame.tabs)) (search()) }
                }
            }
        }
    }
}

fn navigation(tabs: &[Tab]) -> Markup {
    html! {
        nav aria-label=(t!("page-ways")) {
            ul #frame-ways data-live {
                @for tab in tabs {
                    li {
                        a href=(tab.href) aria-current=[tab.here.then_some("page")] {
                            (tab.text)
                            @if tab.count > 0 { " " span.count { (tab.count) span.unseen { " " (t!("page-waits")) } } }
                        }
                    }
                }
            }
        }
    }
}

fn search() -> Markup {
    html! {
        form.search role="search" action="/search" {
            input #frame-search type="search" name="q" aria-label=(t!("page-search-all")) placeholder=(t!("page-search-all"));
            button type="submit" { (t!("page-find")) }
        }
    }
}

/// Renders the buttons that switch the language of the current page.
fn languages(path: &str) -> Markup {
    let here = lang().tag();
    html! {
        form.languages method="post" action="/language" {
            input type="hidden" name="back" value=(path);
            @for (tag, name) in [("de", "Deutsch"), ("en", "English")] {
                button type="submit" name="language" value=(tag) lang=(tag) aria-pressed=(if tag == here { "true" } else { "false" }) {
                    (name)
                }
            }
        }
    }
}

fn foot(frame: &Frame, content: &Renderer<'_>) -> Markup {
    html! {
        footer {
            p #frame-source data-live .stale[frame.is_old] { (content.text(&frame.source)) }
            p { a href="/accessibility" { (t!("page-accessibility")) } }
        }
    }
}
