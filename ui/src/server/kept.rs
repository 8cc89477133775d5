//! The answers to recent forms, and their input. Each has an address of its own, so that going back
//! or reloading does not submit the form again.

use std::collections::BTreeMap;

use parking_lot::Mutex;

use crate::html::Page;
use crate::server::refused::Submitted;

/// The parameter of an address that names kept input.
pub const INPUT: &str = "input";

/// The latest values, by number.
struct Recent<T>(Mutex<BTreeMap<usize, T>>);

impl<T: Clone> Recent<T> {
    fn keep(&self, value: T, most: usize) -> usize {
        let mut all = self.0.lock();
        let number = all.last_key_value().map_or(1, |(last, _)| last + 1);
        all.insert(number, value);
        if all.len() > most {
            all.pop_first();
        }
        number
    }

    fn get(&self, number: &str) -> Option<T> {
        self.0.lock().get(&number.parse().ok()?).cloned()
    }
}

pub struct KeptAnswers {
    most: usize,
    /// Each with the path of the area to which it belongs.
    pages: Recent<(String, Page)>,
    /// Each with the path of its form's page.
    inputs: Recent<(String, Submitted)>,
}

impl KeptAnswers {
    pub fn new(most: usize) -> Self {
        Self { most, pages: Recent(Mutex::default()), inputs: Recent(Mutex::default()) }
    }

    /// Keeps the answer to the form that was submitted to `path`, and returns the answer's address.
    pub fn keep(&self, path: &str, page: Page) -> String {
        // The navigation marks the area of the form, and switching the language leads there.
        let area = format!("/{}", path.split('/').nth(1).unwrap_or_default());
        format!("/answers/{}", self.pages.keep((area, Page { still: true, ..page }), self.most))
    }

    /// Returns the area and the answer at an address.
    pub fn at(&self, path: &str) -> Option<(String, Page)> {
        self.pages.get(path.strip_prefix("/answers/")?)
    }

    /// Keeps input, and returns the address at which the page at `address` shows it again.
    pub fn keep_input(&self, address: &str, submitted: Submitted) -> String {
        let (path, query) = address.split_once('?').unwrap_or((address, ""));
        let number = self.inputs.keep((path.to_owned(), submitted), self.most);

        let others = query
            .split('&')
            .filter(|pair| !pair.is_empty() && pair.split('=').next() != Some(INPUT));
        format!(
            "{path}?{}{INPUT}={number}",
            others.map(|pair| format!("{pair}&")).collect::<String>()
        )
    }

    /// Returns the input with this number, if it belongs to the page at `path`.
    pub fn input(&self, path: &str, number: &str) -> Option<Submitted> {
        self.inputs.get(number).filter(|(own, _)| own == path).map(|(_, submitted)| submitted)
    }
}
