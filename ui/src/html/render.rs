//! Renders the sections and blocks of a page.

use maud::{Html, html};
use verbund_texts::t;

use crate::html::form::{Ids, form};
use crate::html::{
    Block, Card, Cell, Frame, Icon, Post, Section, Table, Tone, commands, drawing, map, times,
};

impl Tone {
    pub(super) const fn class(self) -> &'static str {
        match self {
            Self::Good => "good",
            Self::Warning => "warning",
            Self::Bad => "bad",
            Self::Info => "info",
            Self::Unknown => "unknown",
        }
    }

    /// Returns the tone for data that may be old. Old data proves nothing good.
    pub(super) fn aged(self, is_old: bool) -> Self {
        if is_old && self == Self::Good { Self::Unknown } else { self }
    }

    /// Returns a sign, so that the meaning does not depend on the colour.
    const fn sign(self) -> Icon {
        match self {
            Self::Good => Icon::Good,
            Self::Warning => Icon::Warning,
            Self::Bad => Icon::Bad,
            Self::Info => Icon::Info,
            Self::Unknown => Icon::Unknown,
        }
    }
}

/// Renders the content of one page.
pub struct Renderer<'a> {
    frame: &'a Frame,
    ids: Ids,
}

impl<'a> Renderer<'a> {
    pub fn new(frame: &'a Frame, sections: &[Section]) -> Self {
        Self { frame, ids: Ids::beside(sections) }
    }

    /// `tab` has the id of the section's tab, and whether that is shown at first.
    pub fn section(&self, section: &Section, tab: Option<(&str, bool)>) -> Html {
        let heading = format!("{}-title", section.id);
        let is_bare = section.blocks.iter().any(|block| matches!(block, Block::Cards(_)));
        html! {
            section.bare[is_bare] id=(section.id) aria-labelledby=(heading) data-live data-tab=[tab.map(|tab| tab.0)]
                data-shown[tab.is_some_and(|tab| tab.1)] {
                h2 id=(heading) { (self.text(&section.title)) }
                (self.blocks(&section.blocks, &section.title))
            }
        }
    }

    /// Returns the address of a link, unless this page is not served here.
    pub fn href<'c>(&self, cell: &'c Cell) -> Option<&'c str> {
        cell.href.as_deref().filter(|href| self.frame.place.serves(href))
    }

    /// Renders a link as a button, or nothing if it would lead nowhere.
    pub fn button(&self, cell: &Cell, is_main: bool) -> Html {
        html! { @if let Some(href) = self.href(cell) { a.button.main[is_main] href=(href) { (cell.text) } } }
    }

    /// Renders the blocks below a heading.
    pub fn blocks(&self, all: &[Block], heading: &str) -> Html {
        html! { @for one in all { (self.block(one, heading)) } }
    }

    /// Renders a text with short times, and its commands as code.
    pub fn text(&self, text: &str) -> Html {
        let (mut rest, mut parts) = (text, Vec::new());
        while let Some((before, command, after)) = commands::split(rest) {
            parts.push((before, command));
            rest = after;
        }

        let prose = |text| times::shortened(text, &self.frame.today);
        html! { @for (before, command) in parts { (prose(before)) code.command { (command) } } (prose(rest)) }
    }

    fn block(&self, block: &Block, heading: &str) -> Html {
        match block {
            Block::Text(text) => html! { p { (self.text(text)) } },
            Block::Alert { tone, title, lines } => {
                self.alert(tone.aged(self.frame.is_old), title, lines)
            }
            Block::Facts(facts) => html! {
                dl { @for (name, value) in facts { div { dt { (name) } dd { (self.cell(value)) } } } }
            },
            Block::Table(table) => self.table(table, heading),
            Block::Tree(tree) => self.tree(tree),
            Block::Matrix(matrix) => self.matrix(matrix),
            Block::Heading(text) => html! { h3.part { (text) } },
            Block::Code(text) => html! { pre tabindex="0" { code { (text) } } },
            Block::Links(links) => {
                let links =
                    links.iter().filter(|link| link.href.is_none() || self.href(link).is_some());
                html! { ul.links { @for link in links { li { (self.cell(link)) } } } }
            }
            Block::Map(sites) => map::draw(sites, self.frame.is_old),
            Block::Form(one) => form(one, &self.ids),
            Block::Details(words, inner) => {
                html! { details open[block.is_refused()] { summary { (self.text(words)) } (self.blocks(inner, words)) } }
            }
            Block::Tabs(tabs) => html! {
                nav.tabs aria-label=(t!("page-parts")) {
                    ul { @for tab in tabs { li { a href=[&tab.href] aria-current=[tab.href.is_none().then_some("page")] { (tab.text) } } } }
                }
            },
            Block::Cards(cards) => html! { ul.cards { @for card in cards { (self.card(card)) } } },
            Block::Copyable(values) => copyable(values),
            Block::Thread(posts) => {
                html! { ol.thread { @for post in posts { (self.post(post)) } } }
            }
            Block::Chart(columns) => self.chart(columns),
            Block::Axis(axis) => self.axis(axis),
        }
    }

    fn card(&self, card: &Card) -> Html {
        html! {
            li.card {
                div.top {
                    @if let Some(icon) = card.icon { span.symbol { (icon) } }
                    div { h3 { (self.cell(&card.title)) } @if !card.by.is_empty() { p.by { (card.by) } } }
                }
                @if !card.text.is_empty() { p { (self.text(&card.text)) } }
                @if !card.tags.is_empty() { ul.tags { @for tag in &card.tags { li.plain[tag.tone.is_none()] { (self.cell(tag)) } } } }
                @if let Some((figure, words)) = &card.price { p.price { strong { (figure) } " " (words) } }
                @if !card.facts.is_empty() { dl { @for (name, value) in &card.facts { div { dt { (name) } dd { (value) } } } } }
                @if let Some(action) = &card.action { (self.button(action, false)) }
                @if let Some(cue) = &card.cue { span.button aria-hidden="true" { (cue) } }
            }
        }
    }

    fn post(&self, post: &Post) -> Html {
        html! { li.own[post.is_own] { p.by { strong { (post.author) } " " (self.text(&post.time)) } p { (post.text) } } }
    }

    fn alert(&self, tone: Tone, title: &str, lines: &[Cell]) -> Html {
        // Screen readers announce changes in both roles. An `alert` also interrupts them.
        let role = if tone == Tone::Bad { "alert" } else { "status" };
        html! {
            div.alert.(tone.class()) role=(role) {
                p.title { (tone.sign()) span { (self.text(title)) } }
                @if !lines.is_empty() { ul { @for line in lines { li { (self.cell(line)) } } } }
            }
        }
    }

    pub fn cell(&self, cell: &Cell) -> Html {
        let text = self.text(&cell.text);
        let text = match cell.tone.map(|tone| tone.aged(self.frame.is_old)) {
            Some(tone) => {
                html! { span.mark.(tone.class()) { (tone.sign()) span { (text) } } }
            }
            None => text,
        };
        html! {
            @if let Some(shares) = cell.bar { (drawing::bar(shares)) }
            @match self.href(cell) {
                Some(href) => a href=(href) { (text) },
                None => (text),
            }
        }
    }

    fn table(&self, table: &Table, heading: &str) -> Html {
        if table.rows.is_empty() {
            return html! { p.empty { (table.empty) } };
        }

        html! {
            // Wide tables scroll on their own. The script makes those a tab stop with this name.
            div.wide data-name=(t!("page-table", caption = table.caption.as_str())) {
                // On narrow screens, the stylesheet shows each row as a list. Browsers then drop
                // the implicit roles, so they are set here.
                table role="table" {
                    @if table.caption != heading { caption.unseen { (table.caption) } }
                    thead role="rowgroup" {
                        tr role="row" { @for name in &table.head { th scope="col" role="columnheader" { (name) } } }
                    }
                    tbody role="rowgroup" {
                        @for row in &table.rows {
                            tr role="row" {
                                @for (at, one) in row.iter().enumerate() {
                                    @if at == 0 { th scope="row" role="rowheader" { (self.cell(one)) } }
                                    @else { td role="cell" data-name=[table.head.get(at)] { (self.cell(one)) } }
                                }
                            }
                        }
                    }
                }
            }
        }
    }
}

/// The script shows the buttons, because they do nothing without it.
fn copyable(values: &[(String, String)]) -> Html {
    html! {
        dl.copyable {
            @for (name, value) in values {
                div {
                    dt { (name) }
                    dd {
                        code { (value) }
                        button.copy type="button" data-done=(t!("page-copied")) {
                            (Icon::Copy) span aria-live="polite" { (t!("page-copy")) } span.unseen { " " (name) }
                        }
                    }
                }
            }
        }
    }
}
