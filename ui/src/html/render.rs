//! Renders the sections and blocks of a page.

use std::cell::RefCell;
use std::collections::BTreeMap;

use maud::{Markup, html};
use verbund_texts::t;

use crate::html::{
    Bar, Block, Cell, Field, Form, FormKind, Frame, Section, Table, Tone, map, times,
};

impl Tone {
    const fn class(self) -> &'static str {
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
    const fn sign(self) -> &'static str {
        match self {
            Self::Good => "✓",
            Self::Warning => "!",
            Self::Bad => "✗",
            Self::Info => "i",
            Self::Unknown => "?",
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

    pub fn section(&self, section: &Section) -> Markup {
        let heading = format!("{}-title", section.id);
        html! {
            section id=(section.id) aria-labelledby=(heading) data-live {
                h2 id=(heading) { (self.text(&section.title)) }
                (self.blocks(&section.blocks, &section.title))
            }
        }
    }

    /// Renders the blocks below a heading.
    pub fn blocks(&self, all: &[Block], heading: &str) -> Markup {
        html! { @for one in all { (self.block(one, heading)) } }
    }

    pub fn text(&self, text: &str) -> Markup {
        times::shortened(text, &self.frame.today)
    }

    fn block(&self, block: &Block, heading: &str) -> Markup {
        match block {
            Block::Text(text) => html! { p { (self.text(text)) } },
            Block::Alert { tone, title, lines } => {
                self.alert(tone.aged(self.frame.is_old), title, lines)
            }
            Block::Facts(facts) => html! {
                dl { @for (name, value) in facts { div { dt { (name) } dd { (self.cell(value)) } } } }
            },
            Block::Table(table) => self.table(table, heading),
            Block::Code(text) => html! { pre tabindex="0" { code { (text) } } },
            Block::Links(links) => {
                html! { ul.links { @for link in links { li { (self.cell(link)) } } } }
            }
            Block::Map(sites) => map::draw(sites, self.frame.is_old),
            Block::Form(form) => self::form(form, &self.ids),
            Block::Details(words, inner) => {
                html! { details { summary { (words) } (self.blocks(inner, words)) } }
            }
        }
    }

    fn alert(&self, tone: Tone, title: &str, lines: &[Cell]) -> Markup {
        // Screen readers announce changes in both roles. An `alert` also interrupts them.
        let role = if tone == Tone::Bad { "alert" } else { "status" };
        html! {
            div.alert.(tone.class()) role=(role) {
                p.title { span.sign aria-hidden="true" { (tone.sign()) } " " (self.text(title)) }
                @if !lines.is_empty() { ul { @for line in lines { li { (self.cell(line)) } } } }
            }
        }
    }

    fn cell(&self, cell: &Cell) -> Markup {
        let text = self.text(&cell.text);
        let text = match cell.tone.map(|tone| tone.aged(self.frame.is_old)) {
            Some(tone) => {
                html! { span.mark.(tone.class()) { span.sign aria-hidden="true" { (tone.sign()) } "\u{a0}" (text) } }
            }
            None => text,
        };
        html! {
            @if let Some(shares) = cell.bar { (bar(shares)) }
            @match &cell.href {
                Some(href) => a href=(href) { (text) },
                None => (text),
            }
        }
    }

    fn table(&self, table: &Table, heading: &str) -> Markup {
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

fn bar(Bar { first, second }: Bar) -> Markup {
    html! {
        svg.shares viewBox="0 0 100 1" preserveAspectRatio="none" aria-hidden="true" {
            rect.first width=(first) height="1" {}
            rect.second x=(first) width=(second) height="1" {}
        }
    }
}

fn form(form: &Form, ids: &Ids) -> Markup {
    let is_search = form.kind == FormKind::Search;
    let method = if is_search { "get" } else { "post" };
    let has_file = form.fields.iter().any(|field| matches!(field, Field::File { .. }));
    html! {
        form method=(method) action=(form.action) enctype=[has_file.then_some("multipart/form-data")] .asks[is_search] {
            @for one in &form.fields { (field(one, form.kind, ids)) }
            button.main.grave[form.kind == FormKind::Destructive] type="submit" { (form.button) }
        }
    }
}

/// The HTML ids that a page already uses. Two forms may have a field of the same name.
struct Ids(RefCell<BTreeMap<String, usize>>);

impl Ids {
    /// Starts with the ids of the sections, as a field may have the name of one.
    fn beside(sections: &[Section]) -> Self {
        Self(RefCell::new(sections.iter().map(|section| (section.id.to_owned(), 1)).collect()))
    }

    /// Returns a free id for a field: its name, with a number from the second field on.
    fn of(&self, name: &str) -> String {
        let mut all = self.0.borrow_mut();
        let count = all.entry(name.to_owned()).or_default();
        *count += 1;
        if *count == 1 { name.to_owned() } else { format!("{name}-{count}") }
    }
}

/// Renders a field. Search forms require none of their fields, so that users can search by any of
/// them, or clear the search.
fn field(field: &Field, kind: FormKind, ids: &Ids) -> Markup {
    match field {
        Field::Hidden(name, value) => html! { input type="hidden" name=(name) value=(value); },
        Field::Line { name, label, hint, value, required } => {
            let id = ids.of(name);
            html! {
                div.field {
                    (labelled(&id, label, hint, *required))
                    input id=(id) type="text" name=(name) value=(value) required[*required && kind != FormKind::Search] autocomplete="off" spellcheck="false"
                        aria-describedby=[described(&id, hint)];
                }
            }
        }
        Field::Lines { name, label, hint, value } => {
            let id = ids.of(name);
            html! {
                div.field {
                    (labelled(&id, label, hint, true))
                    textarea id=(id) name=(name) rows="16" spellcheck="false" aria-describedby=[described(&id, hint)] { (value) }
                }
            }
        }
        Field::Choice { name, label, options, value } => {
            let id = ids.of(name);
            html! {
                div.field {
                    (labelled(&id, label, "", true))
                    select id=(id) name=(name) {
                        @for (option, text) in options { option value=(option) selected[option == value] { (text) } }
                    }
                }
            }
        }
        Field::Several { name, label, options, chosen } => html! {
            fieldset.field {
                legend { (label) " " span.optional { (t!("page-optional")) } }
                @for (value, text) in options {
                    @let id = ids.of(name);
                    div.tick {
                        input id=(id) type="checkbox" name=(name) value=(value) checked[chosen.contains(value)];
                        label for=(id) { (text) }
                    }
                }
            }
        },
        Field::Secret { name, label, hint } => {
            let id = ids.of(name);
            html! {
                div.field {
                    (labelled(&id, label, hint, true))
                    input id=(id) type="password" name=(name) required autocomplete="new-password" aria-describedby=[described(&id, hint)];
                }
            }
        }
        Field::Tick { name, label } => {
            let id = ids.of(name);
            html! {
                div.field.tick {
                    input id=(id) type="checkbox" name=(name) value="yes";
                    label for=(id) { (label) }
                }
            }
        }
        Field::File { name, label, required } => {
            let id = ids.of(name);
            html! {
                div.field {
                    (labelled(&id, label, "", *required))
                    input id=(id) type="file" name=(name) required[*required && kind != FormKind::Search];
                }
            }
        }
    }
}

fn labelled(id: &str, label: &str, hint: &str, required: bool) -> Markup {
    html! {
        label for=(id) { (label) @if !required { " " span.optional { (t!("page-optional")) } } }
        @if !hint.is_empty() { p.hint id={ (id) "-hint" } { (hint) } }
    }
}

fn described(id: &str, hint: &str) -> Option<String> {
    (!hint.is_empty()).then(|| format!("{id}-hint"))
}
