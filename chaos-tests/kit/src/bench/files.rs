//! Locations of a benchmark's data and results.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context as _, Result, ensure};
use tempfile::TempDir;

use super::{Row, ended, write_rows};

/// `statfs` type of a RAM disk (statfs(2)).
const TMPFS: i64 = 0x0102_1994;

/// Locations of a benchmark's data and results.
#[derive(Clone, Debug, clap::Args)]
pub struct Files {
    /// Directory for the sites' data, not on a RAM disk [default: next to this program].
    #[arg(long)]
    dir: Option<PathBuf>,
    #[command(flatten)]
    list: List,
}

/// Location of a benchmark's JSON list.
#[derive(Clone, Debug, clap::Args)]
pub struct List {
    /// File for the JSON list [default: named after this program, in bench/ next to this program's
    /// directory].
    #[arg(long)]
    out: Option<PathBuf>,
}

impl Files {
    /// Runs the benchmark `name` in a new directory, and writes its rows. This is the whole
    /// program.
    pub async fn run(
        &self,
        name: &str,
        measure: impl AsyncFnOnce(&Path) -> Result<Vec<Row>>,
    ) -> ExitCode {
        let measured = async {
            let directory = self.directory(name)?;
            self.list.write(name, &measure(directory.path()).await?).map(drop)
        };
        ended(name, measured.await)
    }

    /// Creates a directory for the data. Fails on a RAM disk, where fsync costs nothing.
    fn directory(&self, name: &str) -> Result<TempDir> {
        let parent = self.dir.clone().map_or_else(directory_of_this_program, Ok)?;
        let kind = rustix::fs::statfs(&parent)
            .with_context(|| format!("looking at {}", parent.display()))?
            .f_type;
        ensure!(
            kind != TMPFS,
            "{} is a RAM disk, where fsync costs nothing; choose another directory with --dir",
            parent.display()
        );
        Ok(tempfile::Builder::new().prefix(&format!("{name}-")).tempdir_in(&parent)?)
    }
}

impl List {
    /// Writes the rows of the benchmark `name` as a JSON list. Prints its path as the last line,
    /// and returns it.
    pub fn write(&self, name: &str, rows: &[Row]) -> Result<PathBuf> {
        let usual = || {
            directory_of_this_program()
                .map(|path| path.join("../bench").join(format!("{name}.json")))
        };
        let out = self.out.clone().map_or_else(usual, Ok)?;
        write_rows(&out, rows)?;
        let out = out.canonicalize()?;
        println!("\n{}", out.display());
        Ok(out)
    }
}

fn directory_of_this_program() -> Result<PathBuf> {
    let path = std::env::current_exe()?;
    Ok(path.parent().map_or_else(|| PathBuf::from("."), PathBuf::from))
}
