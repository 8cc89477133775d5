//! Shows a refused form again on its page, with the user's input and each fault at its field.

use std::collections::BTreeMap;

use verbund_client::failure::Failure;
use verbund_identity::sha256;

use crate::html::{Block, Cell, Field, Form, Page, Tone};
use crate::server::input::Input;
use crate::server::shown;

/// The hidden field with a hash of each initial value.
pub const INITIAL: &str = "initial";

/// What a user has submitted.
#[derive(Clone)]
pub struct Submitted {
    pub action: String,
    pub input: Input,
    /// The problem and its remedies. `None` if the user only wants to edit the input.
    pub refusal: Option<(String, Vec<String>)>,
}

impl Submitted {
    pub fn refused(action: &str, input: Input, failure: &Failure) -> Self {
        let refusal =
            (failure.problem().to_owned(), failure.remedies().map(str::to_owned).collect());
        Self { action: action.to_owned(), input: input.without_files(), refusal: Some(refusal) }
    }

    /// Fills the form of a page in again. If the page no longer has it, only says why it was refused.
    pub fn restore(&self, page: &mut Page) {
        // The page is not updated, because the input would be lost.
        page.still = true;

        let forms = page.forms().into_iter().filter(|form| form.action == self.action);
        match forms.min_by_key(|form| self.distance(form)) {
            Some(form) => self.fill(form),
            None => page.lead.splice(..0, self.refusal.iter().map(alert)).for_each(drop),
        }
    }

    /// Counts the hidden values in which a form differs from the submitted one. Several forms of a
    /// page may have the same action.
    fn distance(&self, form: &Form) -> usize {
        let differs = |field: &&Field| matches!(field, Field::Hidden(name, value) if self.input.whole(name) != value && ![INITIAL, shown::FIELD].contains(name));
        form.fields.iter().filter(differs).count()
    }

    fn fill(&self, form: &mut Form) {
        let initial: Vec<&str> = self.input.get(INITIAL).split(' ').collect();

        for (number, field) in numbered(&mut form.fields) {
            // A field that the user has not touched keeps what somebody else has changed since.
            let mut typed = field.clone();
            self.set(&mut typed, number);
            if !initial.contains(&fingerprint(&typed).as_str()) {
                *field = typed;
            }
        }
        self.mark(form);
    }

    /// Puts each fault before its field, and the refusal above all of them.
    fn mark(&self, form: &mut Form) {
        form.fields.retain(|field| !matches!(field, Field::Refusal { .. } | Field::Fault(_)));
        let (faults, mut fields) = (self.input.faults(), Vec::new());
        for (number, field) in numbered(&mut form.fields) {
            let fault =
                faults.iter().find(|one| (Some(one.field), one.number) == (field.name(), number));
            fields.extend(fault.map(|fault| Field::Fault(fault.text.clone())));
            fields.push(field.clone());
        }

        if let Some((title, lines)) = &self.refusal {
            // A problem that already stands at its field is not said three times.
            let is_repeated =
                fields.iter().any(|one| matches!(one, Field::Fault(text) if text == title));
            let title = if is_repeated {
                verbund_texts::t!("page-faults", count = 1)
            } else {
                title.clone()
            };
            // A review has only hidden fields.
            let homeless = faults.iter().map(|fault| fault.text.clone());
            let homeless = homeless
                .filter(|text| *text != title && !fields.contains(&Field::Fault(text.clone())));
            let lines = homeless.chain(lines.iter().cloned()).collect();
            fields.insert(0, Field::Refusal { title, lines });
        }
        form.fields = fields;
    }

    /// Passphrases and confirmations are not filled in again.
    fn set(&self, field: &mut Field, number: usize) {
        match field {
            Field::Line { name, value, .. }
            | Field::Message { name, value, .. }
            | Field::Lines { name, value, .. }
            | Field::Choice { name, value, .. } => {
                let typed = self.input.pairs().filter(|(field, _)| field == name).nth(number);
                typed.into_iter().for_each(|(_, typed)| typed.clone_into(value));
            }
            Field::Several { name, chosen, .. } => {
                *chosen = self.input.all(name).map(str::to_owned).collect()
            }
            _ => {}
        }
    }
}

/// Shows a failure in the first form of a page that has filled itself in again.
pub fn with_failure(mut page: Page, input: &Input, failure: &Failure) -> Page {
    let submitted = Submitted::refused("", input.clone(), failure);
    page.forms().into_iter().take(1).for_each(|form| submitted.mark(form));
    page
}

/// Returns each field with its position among those of its name.
fn numbered(fields: &mut [Field]) -> impl Iterator<Item = (usize, &mut Field)> {
    let mut numbers = BTreeMap::new();
    fields.iter_mut().map(move |field| {
        (*numbers.entry(field.name()).and_modify(|number| *number += 1).or_default(), field)
    })
}

fn alert((title, lines): &(String, Vec<String>)) -> Block {
    let lines = lines.iter().map(|line| Cell::from(line.as_str())).collect();
    Block::Alert { tone: Tone::Bad, title: title.clone(), lines }
}

/// Returns the field from which [`Submitted::restore`] learns what the user has not touched.
pub fn initial_values(form: &Form) -> Field {
    let all: Vec<String> =
        form.fields.iter().filter(|one| one.name().is_some()).map(fingerprint).collect();
    Field::Hidden(INITIAL, all.join(" "))
}

/// Returns a hash of a field with its value.
fn fingerprint(field: &Field) -> String {
    format!("{:.8}", sha256(format!("{field:?}").as_bytes()).to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn form(plan: &str, ground: &str) -> Form {
        let line = |name: &'static str, value: &str| Field::Line {
            name,
            label: name.to_owned(),
            hint: String::new(),
            value: value.to_owned(),
            required: false,
        };
        Form {
            action: "/a".to_owned(),
            fields: vec![line("plan", plan), line("ground", ground)],
            ..Form::default()
        }
    }

    #[test]
    fn input_is_merged_with_the_change_of_a_colleague() {
        let Field::Hidden(_, initial) = initial_values(&form("s", "")) else { panic!() };
        let input = Input::of_query(&format!("plan=s&ground=GWB&{INITIAL}={initial}"));
        input.add_fault("ground", 0, "too short".to_owned());

        let mut page = Page { lead: vec![Block::Form(form("m", ""))], ..Page::default() };
        Submitted::refused("/a", input, &Failure::new("changed")).restore(&mut page);

        let mut wanted = form("m", "GWB").fields;
        wanted.insert(1, Field::Fault("too short".to_owned()));
        wanted.insert(0, Field::Refusal { title: "changed".to_owned(), lines: Vec::new() });
        assert_eq!(page.forms()[0].fields, wanted);
    }

    #[test]
    fn fault_without_a_visible_field_is_named_above_the_form() {
        let input = Input::of_query("name=db");
        input.add_fault("name", 0, "db is taken".to_owned());

        let mut page = Page { lead: vec![Block::Form(form("m", ""))], ..Page::default() };
        Submitted::refused("/a", input, &Failure::new("one fault")).restore(&mut page);

        let (title, lines) = ("one fault".to_owned(), vec!["db is taken".to_owned()]);
        assert_eq!(page.forms()[0].fields[0], Field::Refusal { title, lines });
    }

    #[test]
    fn page_without_the_form_says_why_it_was_refused() {
        let mut page = Page::default();
        Submitted::refused("/a", Input::default(), &Failure::new("gone")).restore(&mut page);
        assert_eq!(page.lead, [Block::alert(Tone::Bad, "gone")]);
    }
}
