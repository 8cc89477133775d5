//! Excludes and suspends sites that have a database, files and snapshots.

use std::path::PathBuf;

use anyhow::{Result, ensure};
use clap::{Args, ValueEnum as _};
use verbund_sites::applications::ExclusionCase;
use verbund_testbed::DatabasePrograms;

use crate::setup::Location;

/// The words with which a case reports that a protection is missing.
const FAULTS: [&str; 3] = ["ARRIVED", "MOVED", "STARTED"];

/// Checks on real clusters that no data passes after an exclusion or a suspension, and that nothing
/// starts on it without its owner. Needs root.
#[derive(Args)]
pub struct Options {
    /// Cases to run [default: all].
    #[arg(long, value_delimiter = ',')]
    only: Vec<ExclusionCase>,
    /// Expect each case to find later data, a move or an early start, as with release 0.5 in VERBUND_BIN.
    #[arg(long)]
    control: bool,
    /// Directory of .ci/install/databases. With it, NetworkPolicies are enforced.
    #[arg(long)]
    programs: Option<PathBuf>,
    #[command(flatten)]
    location: Location,
}

pub async fn run(options: &Options) -> Result<()> {
    let (directory, mut temporary) = options.location.create()?;
    let cases =
        if options.only.is_empty() { ExclusionCase::value_variants() } else { &options.only };
    let programs = options.programs.clone().map(DatabasePrograms);

    let mut failed = Vec::new();
    for (number, case) in (1..).zip(cases) {
        let directory = directory.join(format!("{number}"));
        println!("{case:?}: starting two clusters in {} ...", directory.display());
        let result =
            case.run(&directory, programs.as_ref()).await.map_err(|error| format!("{error:#}"));

        let is_fault = |error: &String| FAULTS.iter().any(|word| error.contains(word));
        match (result, options.control) {
            (Ok(()), false) => println!("{case:?}: passed"),
            (Err(error), true) if is_fault(&error) => println!("{case:?}: as expected: {error}"),
            (result, _) => {
                let error = result.err().unwrap_or_else(|| "the control found nothing".to_owned());
                println!("{case:?}: FAILED: {error}");
                failed.push(case);
            }
        }
    }

    temporary.disable_cleanup(!failed.is_empty() && options.location.is_temporary());
    ensure!(failed.is_empty(), "{failed:?} failed; the logs are in {}/*/logs", directory.display());
    Ok(())
}
