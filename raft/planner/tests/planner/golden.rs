//! Scenarios in text files. The input is a state, and the output is placements with reasons.
//! `VERBUND_BLESS=1` writes the output into the files.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use crate::support::scenario::{Scenario, run};
use verbund_planner::Rule;

/// Separates input and output.
const LINE: &str = "\n=== out ===\n";

fn files() -> Vec<PathBuf> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden");
    let mut files: Vec<PathBuf> =
        fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    files.retain(|path| path.extension().is_some_and(|extension| extension == "txt"));
    files.sort();
    files
}

#[test]
fn scenarios_match_the_golden_files() {
    let bless = std::env::var_os("VERBUND_BLESS").is_some();
    let files = files();
    assert!(files.len() >= 20, "scenario files are missing");
    let mut differ = vec![];
    for path in files {
        let text = fs::read_to_string(&path).unwrap();
        let (input, expected) = text.split_once(LINE).unwrap_or((text.trim_end(), ""));
        let scenario: Scenario = serde_saphyr::from_str(input)
            .unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        let out = run(&scenario);
        if bless {
            fs::write(&path, format!("{input}{LINE}{out}")).unwrap();
        } else if out != expected {
            differ
                .push(format!("{}\n--- written\n{expected}\n--- came out\n{out}", path.display()));
        }
    }
    assert!(differ.is_empty(), "{}", differ.join("\n"));
}

#[test]
fn every_rule_rejects_a_cluster_in_some_scenario() {
    let all: String = files().iter().map(|path| fs::read_to_string(path).unwrap()).collect();
    let unused: BTreeSet<Rule> = Rule::ALL
        .iter()
        .filter(|rule| {
            let word = serde_json::to_string(rule).unwrap().replace('"', "");
            !all.contains(&format!("    {word} ({})\n", rule.standard()))
        })
        .copied()
        .collect();
    assert_eq!(unused, BTreeSet::new());
}
