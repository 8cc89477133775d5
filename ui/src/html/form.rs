//! Renders forms, with each fault at its field and all of them in a summary.

use std::cell::RefCell;
use std::collections::BTreeMap;

use maud::{Html, html};
use verbund_texts::t;

use crate::html::{Field, Form, FormKind, Icon, Section};

/// The HTML ids that a page already uses. Two forms may have a field of the same name.
pub struct Ids(RefCell<BTreeMap<String, usize>>);

impl Ids {
    /// Starts with the ids of the sections, as a field may have the name of one.
    pub fn beside(sections: &[Section]) -> Self {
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

/// A field with its id, and with what is wrong with it.
struct Placed<'a> {
    field: &'a Field,
    id: String,
    fault: Option<&'a str>,
}

pub fn form(form: &Form, ids: &Ids) -> Html {
    let (mut all, mut fault) = (Vec::new(), None);
    for field in &form.fields {
        if let Field::Fault(text) = field {
            fault = Some(text.as_str());
        } else {
            let id = field.name().map(|name| ids.of(name)).unwrap_or_default();
            all.push(Placed { field, id, fault: fault.take() });
        }
    }

    let is_search = form.kind == FormKind::Search;
    let method = if is_search { "get" } else { "post" };
    let has_file = form.fields.iter().any(|field| matches!(field, Field::File { .. }));
    html! {
        form method=(method) action=(form.action) enctype=[has_file.then_some("multipart/form-data")] .asks[is_search] {
            @for one in &all { (one.render(&all, is_search, ids)) }
            button.button.main[!is_search].grave[form.kind == FormKind::Destructive] type="submit" { (form.button) }
        }
    }
}

impl Placed<'_> {
    /// Search forms require none of their fields, so that users can search by any of them, or clear
    /// the search.
    fn render(&self, all: &[Self], is_search: bool, ids: &Ids) -> Html {
        let (id, invalid) = (&self.id, self.fault.map(|_| "true"));
        let field = |label: &str, hint: &str, required: bool, input: Html| {
            html! {
                div.field.faulty[self.fault.is_some()] {
                    label for=(id) { (label) @if !required && !is_search { " " span.optional { (t!("page-optional")) } } }
                    @if !hint.is_empty() { p.hint id={ (id) "-hint" } { (hint) } }
                    (input)
                    (self.fault())
                }
            }
        };

        match self.field {
            Field::Hidden(name, value) => html! { input type="hidden" name=(name) value=(value); },
            Field::Line { name, label, hint, value, required } => field(
                label,
                hint,
                *required,
                html! {
                    input id=(id) type="text" name=(name) value=(value) required[*required && !is_search] autocomplete="off"
                        spellcheck="false" aria-invalid=[invalid] aria-describedby=[self.described(hint)];
                },
            ),
            Field::Message { name, label, hint, value } => field(
                label,
                hint,
                true,
                html! {
                    textarea id=(id) name=(name) rows="4" required aria-invalid=[invalid] aria-describedby=[self.described(hint)] { (value) }
                },
            ),
            Field::Lines { name, label, hint, value } => field(
                label,
                hint,
                true,
                html! {
                    textarea.code id=(id) name=(name) rows="16" spellcheck="false" aria-invalid=[invalid]
                        aria-describedby=[self.described(hint)] { (value) }
                },
            ),
            Field::Choice { name, label, options, value } => field(
                label,
                "",
                true,
                html! {
                    select id=(id) name=(name) aria-invalid=[invalid] aria-describedby=[self.described("")] {
                        @for (option, text) in options { option value=(option) selected[option == value] { (text) } }
                    }
                },
            ),
            Field::Several { name, label, options, chosen } => html! {
                fieldset.field.faulty[self.fault.is_some()] aria-describedby=[self.described("")] {
                    legend { (label) " " span.optional { (t!("page-optional")) } }
                    @for (at, (value, text)) in options.iter().enumerate() {
                        @let id = if at == 0 { id.clone() } else { ids.of(name) };
                        div.tick {
                            input id=(id) type="checkbox" name=(name) value=(value) checked[chosen.contains(value)];
                            label for=(id) { (text) }
                        }
                    }
                    (self.fault())
                }
            },
            Field::Secret { name, label, hint } => field(
                label,
                hint,
                true,
                html! {
                    input id=(id) type="password" name=(name) required autocomplete="new-password" aria-invalid=[invalid]
                        aria-describedby=[self.described(hint)];
                },
            ),
            Field::Tick { name, label } => html! {
                div.field.faulty[self.fault.is_some()] {
                    div.tick {
                        input id=(id) type="checkbox" name=(name) value="yes" aria-invalid=[invalid] aria-describedby=[self.described("")];
                        label for=(id) { (label) }
                    }
                    (self.fault())
                }
            },
            Field::File { name, label, required } => field(
                label,
                "",
                *required,
                html! {
                    input id=(id) type="file" name=(name) required[*required && !is_search] aria-describedby=[self.described("")];
                },
            ),
            Field::Group(title) => html! { h3.group { (title) } },
            Field::Refusal { title, lines } => summary(title, lines, all),
            Field::Fault(_) => html! {},
        }
    }

    fn fault(&self) -> Html {
        html! { @if let Some(text) = self.fault { p.fault id={ (self.id) "-fault" } { (Icon::Bad) span { (text) } } } }
    }

    fn described(&self, hint: &str) -> Option<String> {
        let parts = [(!hint.is_empty()).then_some("hint"), self.fault.map(|_| "fault")];
        let ids: Vec<String> =
            parts.iter().flatten().map(|part| format!("{}-{part}", self.id)).collect();
        (!ids.is_empty()).then(|| ids.join(" "))
    }
}

/// It gets the focus, so that the user lands at the form and not at the top of the page.
fn summary(title: &str, lines: &[String], all: &[Placed<'_>]) -> Html {
    let faults: Vec<_> = all.iter().filter_map(|one| Some((&one.id, one.fault?))).collect();
    html! {
        div.alert.bad.refusal role="alert" tabindex="-1" autofocus {
            p.title { (Icon::Bad) span { (title) } }
            @if !lines.is_empty() || !faults.is_empty() {
                ul {
                    @for (id, text) in faults { li { a href={ "#" (id) } { (text) } } }
                    @for line in lines { li { (line) } }
                }
            }
        }
    }
}
