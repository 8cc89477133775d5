//! Checks that the German and the English manual have the same pages, in the same order and with
//! the same structure.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use super::{page, root};

/// Returns the pages in the same folder to which a README links, in order.
fn linked(readme: &str) -> Vec<String> {
    let targets = readme.split("](").skip(1).filter_map(|rest| rest.split([')', '#']).next());
    targets
        .filter(|target| target.ends_with(".md") && !target.contains('/'))
        .map(str::to_owned)
        .collect()
}

/// Returns each English page with the German one at the same place in the README files.
fn pairs() -> BTreeSet<(String, String)> {
    let (english, german) = (linked(&page("en/README.md")), linked(&page("de/README.md")));
    assert_eq!(
        english.len(),
        german.len(),
        "the README files link other pages:\n{english:?}\n{german:?}"
    );
    english.into_iter().zip(german).collect()
}

/// Returns heading levels, code blocks and table rows, in order.
fn structure(text: &str) -> Vec<&str> {
    let (mut is_code, mut form) = (false, Vec::new());
    for line in text.lines().map(str::trim_start) {
        if let Some(language) = line.strip_prefix("```") {
            is_code = !is_code;
            form.extend(is_code.then_some(if language.is_empty() { "```" } else { language }));
        } else if !is_code && line.starts_with('#') {
            form.extend(line.split(' ').next());
        } else if !is_code && line.starts_with('|') {
            form.push("|");
        }
    }
    form
}

#[test]
fn both_readmes_link_the_same_pages_in_the_same_order() {
    let pairs = pairs();
    let (to_german, to_english): (BTreeMap<_, _>, BTreeMap<_, _>) =
        (pairs.iter().cloned().collect(), pairs.iter().cloned().map(|(en, de)| (de, en)).collect());
    assert!(
        to_german.len() == pairs.len() && to_english.len() == pairs.len(),
        "a page has two translations: {pairs:?}"
    );
    for (folder, linked) in
        [("en", to_german.keys().collect::<BTreeSet<_>>()), ("de", to_english.keys().collect())]
    {
        let files = fs::read_dir(root().join("deploy/docs").join(folder)).unwrap();
        let names = files.map(|file| file.unwrap().file_name().into_string().unwrap());
        let pages = names.filter(|name| name.ends_with(".md") && name != "README.md");
        let missing: Vec<String> = pages.filter(|name| !linked.contains(name)).collect();
        assert!(missing.is_empty(), "{folder}/README.md does not link {missing:?}");
    }
}

#[test]
fn both_languages_have_the_same_structure() {
    let mut pairs = pairs();
    assert!(pairs.len() > 20, "{pairs:?}");
    pairs.insert(("README.md".to_owned(), "README.md".to_owned()));
    for (english, german) in pairs {
        let (in_english, in_german) =
            (page(&format!("en/{english}")), page(&format!("de/{german}")));
        let (in_english, in_german) = (structure(&in_english), structure(&in_german));
        let other = in_english.iter().zip(&in_german).position(|(one, other)| one != other);
        assert_eq!(in_english, in_german, "{english} and {german} differ from part {other:?} on");
    }
}

#[test]
fn structure_ignores_the_content_of_code() {
    assert_eq!(
        structure("# A\n```sh\n# b\n| c |\n```\n| d |\n  ```\n  x\n  ```\n"),
        ["#", "sh", "|", "```"]
    );
}
