//! The frame of every page: header, navigation, messages, and where the data comes from.

use maud::{DOCTYPE, Html, html};
use verbund_texts::{lang, t};

use crate::html::render::Renderer;
use crate::html::{Block, Cell, Icon, Page, Section, Tone};

#[derive(Clone, Debug, Default)]
pub struct Frame {
    pub place: Place,
    pub federation: String,
    /// Who the user is.
    pub person: String,
    /// The user's roles. Narrow screens leave them out.
    pub roles: String,
    pub tabs: Vec<Tab>,
    /// The pages above this one.
    pub trail: Vec<Cell>,
    /// The address of the search, if there is one.
    pub search: Option<&'static str>,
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

/// Where a page is served.
#[derive(Clone, Copy, Debug, Default)]
pub enum Place {
    /// On the user's own machine.
    #[default]
    Local,
    /// By a portal, which has only the paths that the function accepts.
    Portal(fn(&str) -> bool),
}

impl Place {
    pub(super) fn serves(self, href: &str) -> bool {
        match self {
            Self::Portal(has) if href.starts_with('/') => {
                has(href.split(['?', '#']).next().unwrap_or(href))
            }
            _ => true,
        }
    }
}

/// An entry of the navigation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tab {
    pub icon: Icon,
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
    let is_portal = matches!(frame.place, Place::Portal(_));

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
            // The script shows times in the browser's zone, in these forms.
            body data-portal[is_portal] data-time=(t!("page-time", year = "YYYY", month = "MM", day = "DD", time = "TIME"))
                data-time-today=(t!("page-time-today", time = "TIME")) {
                a.skip href="#main" { (t!("page-skip")) }
                (header(frame))
                main #main tabindex="-1" data-still[page.still] data-polls[page.polls] {
                    // The script shows this, because nothing can be rendered once the server has
                    // stopped.
                    div #frame-ended hidden { (content.blocks(&[ended(frame)], "")) }
                    div #frame-messages data-live { (content.blocks(&frame.messages, "")) }
                    (head(frame, page, &content))
                    div #frame-lead data-live { (content.blocks(&page.lead, &page.title)) }
                    (sections(page, &content))
                }
                (foot(frame, &content))
            }
        }
    };
    markup.into_string()
}

fn ended(frame: &Frame) -> Block {
    match frame.place {
        Place::Local => Block::alert(Tone::Bad, t!("page-session-ended")),
        Place::Portal(_) => Block::Alert {
            tone: Tone::Bad,
            title: t!("page-portal-ended"),
            lines: vec![Cell::link(t!("page-load-again"), frame.path.as_str())],
        },
    }
}

fn head(frame: &Frame, Page { title, head, .. }: &Page, content: &Renderer<'_>) -> Html {
    html! {
        div #frame-head data-live {
            @if !frame.trail.is_empty() {
                nav.trail aria-label=(t!("page-trail")) { ol { @for step in &frame.trail { li { (content.cell(step)) } } } }
            }
            div.heading {
                div {
                    h1 #frame-title { (title) }
                    @if let Some(state) = &head.state { p.state { (content.cell(state)) } }
                    @if !head.text.is_empty() { p.about { (content.text(&head.text)) } }
                }
                @if head.action.is_some() || !head.more.is_empty() {
                    div.actions {
                        @if let Some(action) = &head.action { (content.button(action, true)) }
                        @for other in &head.more { (content.button(other, false)) }
                    }
                }
            }
            @if !head.figures.is_empty() {
                dl.figures { @for (name, value) in &head.figures { div { dt { (name) } dd { (content.cell(value)) } } } }
            }
        }
    }
}

/// Renders the sections, by tab. Without the script, all of them are shown and the tabs lead to them.
fn sections(Page { head, sections, .. }: &Page, content: &Renderer<'_>) -> Html {
    let within = |ids: &[&str]| {
        let found = ids.iter().filter_map(|id| sections.iter().find(|one| one.id == *id));
        found.collect::<Vec<_>>()
    };
    let tabs = head.tabs.iter().map(|(name, ids)| (name, within(ids)));
    let tabs: Vec<_> = tabs.filter(|(_, all)| !all.is_empty()).collect();
    let is_refused = |section: &&Section| section.blocks.iter().any(Block::is_refused);
    let shown = tabs.iter().position(|(_, all)| all.iter().any(is_refused)).unwrap_or(0);

    let above =
        sections.iter().filter(|one| head.tabs.iter().all(|(_, ids)| !ids.contains(&one.id)));
    html! {
        @for one in above { (content.section(one, None)) }
        @if !tabs.is_empty() {
            nav #frame-tabs .tabs data-live aria-label=(t!("page-parts")) {
                ul {
                    @for (at, (name, all)) in tabs.iter().enumerate() {
                        li { a href={ "#" (all[0].id) } aria-current=[(at == shown).then_some("true")] { (name) } }
                    }
                }
            }
        }
        @for (at, (_, all)) in tabs.iter().enumerate() {
            @for one in all { (content.section(one, Some((all[0].id, at == shown)))) }
        }
    }
}

fn header(frame: &Frame) -> Html {
    let is_signed_in = matches!(frame.place, Place::Portal(_)) && !frame.tabs.is_empty();
    html! {
        header {
            div.bar {
                a.name href="/" { img src="/icon.svg" alt="" width="32" height="32"; strong { "Verbund" } " " span { (frame.federation) } }
                @if !frame.person.is_empty() {
                    p.person #frame-person data-live {
                        (Icon::Person) span { (frame.person) @if !frame.roles.is_empty() { span.roles { ": " (frame.roles) } } }
                    }
                }
                @if !frame.tabs.is_empty() { (languages(&frame.path)) }
                @if is_signed_in {
                    form.sign-out method="post" action="/sign-out" { button type="submit" { (t!("page-sign-out")) } }
                }
            }
            @if !frame.tabs.is_empty() {
                // On narrow screens, the script closes the menu.
                details.menu open {
                    summary #frame-menu data-live { (t!("page-menu")) (count(frame.tabs.iter().map(|tab| tab.count).sum())) }
                    div { (navigation(&frame.tabs)) @if let Some(to) = frame.search { (search(to)) } }
                }
            }
        }
    }
}

fn navigation(tabs: &[Tab]) -> Html {
    html! {
        nav aria-label=(t!("page-ways")) {
            ul #frame-ways data-live {
                @for tab in tabs {
                    li {
                        a href=(tab.href) aria-current=[tab.here.then_some("page")] {
                            (tab.icon) (tab.text) (count(tab.count))
                        }
                    }
                }
            }
        }
    }
}

fn count(waiting: usize) -> Html {
    html! { @if waiting > 0 { " " span.count { (waiting) span.unseen { " " (t!("page-waits")) } } } }
}

fn search(action: &str) -> Html {
    let label =
        if action == "/search" { t!("page-search-all") } else { t!("page-search-catalogue") };
    html! {
        form.search role="search" action=(action) {
            input #frame-search type="search" name="q" aria-label=(label) placeholder=(label);
            button type="submit" { (Icon::Search) span.unseen { (t!("page-find")) } }
        }
    }
}

/// Renders the buttons that switch the language of the current page.
fn languages(path: &str) -> Html {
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

fn foot(frame: &Frame, content: &Renderer<'_>) -> Html {
    html! {
        footer {
            p #frame-source data-live .stale[frame.is_old] { (content.text(&frame.source)) }
            p #frame-zone hidden { (t!("page-zone")) " " span {} }
            p { a href="/accessibility" { (t!("page-accessibility")) } }
        }
    }
}
