//! `verbund check --explain`: prints the manual's explanation of a finding.

use serde::Serialize;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_site::check::NOTICES;
use verbund_texts::{Lang, t};

use crate::app::App;

/// The manual's pages with a row for each number, or for each name.
const ENGLISH: [&str; 2] = [
    include_str!("../../../../../deploy/docs/en/requirements.md"),
    include_str!("../../../../../deploy/docs/en/failures.md"),
];
const GERMAN: [&str; 2] = [
    include_str!("../../../../../deploy/docs/de/voraussetzungen.md"),
    include_str!("../../../../../deploy/docs/de/stoerungen.md"),
];

/// The manual's explanation of a finding.
#[derive(Serialize, Debug, PartialEq, Eq)]
struct Explained {
    number: u16,
    name: String,
    what: String,
    remedy: String,
}

pub fn run(app: &App, number: u16) -> Result<Exit, Failure> {
    let Some(explained) = find(number, verbund_texts::lang()) else {
        return Err(Failure::usage(t!("check-no-number", number = number))
            .remedy(t!("check-no-number-remedy")));
    };
    app.output.value(&explained, || {
        let Explained { number, name, what, remedy } = &explained;
        let is_notice = NOTICES.iter().any(|(known, _)| known == number);
        // In the manual, the text about a check continues the heading "wrong if". The text about an
        // alarm is a sentence.
        let what =
            if is_notice { what.clone() } else { t!("check-fails-if", what = what.as_str()) };
        format!("{number} {name}\n  {what}\n  → {remedy}\n")
    })?;
    Ok(Exit::Ok)
}

fn find(number: u16, lang: Lang) -> Option<Explained> {
    let name =
        NOTICES.iter().find(|(known, _)| *known == number).map(|(_, name)| format!("`{name}`"));
    let key = name.unwrap_or_else(|| number.to_string());
    let pages = match lang {
        Lang::De => GERMAN,
        Lang::En => ENGLISH,
    };

    let rows = pages
        .iter()
        .flat_map(|page| page.lines())
        .filter_map(|line| line.strip_prefix("| ")?.strip_suffix(" |"));
    let mut cells = rows
        .map(|row| row.split(" | ").collect::<Vec<_>>())
        .find(|cells| cells[0] == key)?
        .into_iter();

    // Rows that begin with a number have the name in the next cell.
    let first = cells.next()?;
    let name = if first.starts_with('`') { first } else { cells.next()? };
    let (what, remedy) = (without_links(cells.next()?), without_links(cells.next()?));
    Some(Explained { number, name: name.replace('`', ""), what, remedy })
}

/// Replaces links by their text, for terminals.
fn without_links(text: &str) -> String {
    let (mut plain, mut rest) = (String::new(), text);
    while let Some((before, linked)) = rest.split_once('[') {
        let Some((words, after)) = linked.split_once("](") else { break };
        let Some((_, after)) = after.split_once(')') else { break };
        plain += before;
        plain += words;
        rest = after;
    }
    plain + rest
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// Numbers of the findings of `check` itself.
    const CHECKS: [u16; 17] =
        [101, 102, 103, 104, 105, 106, 201, 202, 203, 204, 301, 302, 401, 402, 403, 404, 405];

    #[test]
    fn every_number_is_explained_in_both_languages() {
        let numbers: Vec<u16> = NOTICES.iter().map(|(number, _)| *number).chain(CHECKS).collect();
        assert_eq!(numbers.iter().collect::<BTreeSet<_>>().len(), numbers.len());
        for number in numbers {
            for lang in [Lang::De, Lang::En] {
                let found =
                    find(number, lang).unwrap_or_else(|| panic!("{number} is not in the manual"));
                assert!(!found.what.is_empty() && !found.remedy.contains("]("), "{found:?}");
            }
        }
        assert_eq!(find(499, Lang::En), None);
    }

    #[test]
    fn links_are_replaced_by_their_text() {
        assert_eq!(without_links("see [a page](x.md#y), then [b](z)"), "see a page, then b");
        assert_eq!(without_links("a [b] c"), "a [b] c");
    }
}
