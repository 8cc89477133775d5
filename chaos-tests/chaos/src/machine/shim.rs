//! Controls the library `shim.c` in one daemon.

use std::fs::File;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;
use verbund_testbed::run;

/// Offset and size of the text at which the daemon is killed.
const TEXT_AT: u64 = 64;
const TEXT_SIZE: usize = 256;

/// The numbers in the shared file. Each setting is followed by the count of its effects.
#[derive(Clone, Copy, Debug)]
pub enum Field {
    SlowMillis,
    Slowed,
    Fail,
    Failed,
    ShiftSeconds,
    Shifted,
    Armed,
    Sprung,
}

#[derive(Debug)]
pub struct Shim {
    file: File,
    path: PathBuf,
    library: PathBuf,
}

/// Compiles the library in `directory`, and returns its path.
pub fn compile(directory: &Path) -> Result<PathBuf> {
    let (source, library) = (directory.join("shim.c"), directory.join("shim.so"));
    std::fs::write(&source, include_str!("shim.c"))?;

    let flags = ["-std=c23", "-O2", "-Wall", "-Wextra", "-Werror", "-shared", "-fPIC", "-o"];
    run(Command::new("cc").args(flags).arg(&library).arg(source).arg("-ldl"))?;
    Ok(library)
}

impl Shim {
    pub fn create(directory: &Path, library: &Path) -> Result<Self> {
        let path = directory.join("shim");
        let file = File::options().read(true).write(true).create_new(true).open(&path)?;

        let shim = Self { file, path, library: library.to_owned() };
        shim.clear()?;
        Ok(shim)
    }

    /// Returns the words before a command that load the library into it.
    pub fn loading(&self) -> [String; 3] {
        let (library, path) = (self.library.display(), self.path.display());
        ["env".to_owned(), format!("LD_PRELOAD={library}"), format!("VERBUND_SHIM={path}")]
    }

    pub fn set(&self, field: Field, value: i64) -> Result<()> {
        Ok(self.file.write_all_at(&value.to_ne_bytes(), 8 * field as u64)?)
    }

    /// Returns true if a count is above zero.
    pub fn happened(&self, field: Field) -> Result<bool> {
        let mut bytes = [0; 8];
        self.file.read_exact_at(&mut bytes, 8 * field as u64)?;
        Ok(i64::from_ne_bytes(bytes) > 0)
    }

    /// Kills the daemon as soon as it has logged `text`.
    pub fn arm(&self, text: &str) -> Result<()> {
        self.file.write_all_at(format!("{text}\0").as_bytes(), TEXT_AT)?;
        self.set(Field::Armed, 1)
    }

    /// Ends all faults, and resets their counts.
    pub fn clear(&self) -> Result<()> {
        // The settings come first. An empty text would match every line while the daemon is still
        // armed.
        self.file.write_all_at(&[0; TEXT_AT as usize], 0)?;
        Ok(self.file.write_all_at(&[0; TEXT_SIZE], TEXT_AT)?)
    }
}
