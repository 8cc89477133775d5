//! The answers to recent forms. Each has an address of its own, so that going back or reloading
//! does not submit the form again.

use std::collections::BTreeMap;

use parking_lot::Mutex;

use crate::html::Page;

const MAX_ANSWERS: usize = 50;

/// Answers by number, each with the path of the area to which it belongs.
#[derive(Default)]
pub struct KeptAnswers(Mutex<BTreeMap<usize, (String, Page)>>);

impl KeptAnswers {
    /// Keeps the answer to the form that was submitted to `path`, and returns the answer's address.
    pub fn keep(&self, path: &str, page: Page) -> String {
        // The navigation marks the area of the form, and switching the language leads there.
        let area = format!("/{}", path.split('/').nth(1).unwrap_or_default());

        let mut answers = self.0.lock();
        let number = answers.last_key_value().map_or(1, |(last, _)| last + 1);
        answers.insert(number, (area, Page { still: true, ..page }));
        if answers.len() > MAX_ANSWERS {
            answers.pop_first();
        }
        format!("/answers/{number}")
    }

    /// Returns the area and the answer at an address.
    pub fn at(&self, path: &str) -> Option<(String, Page)> {
        let number = path.strip_prefix("/answers/")?.parse().ok()?;
        self.0.lock().get(&number).cloned()
    }
}
