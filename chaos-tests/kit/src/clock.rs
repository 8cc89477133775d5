//! Shifts the time that the processes of one test see, with libfaketime.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, ensure};

use crate::cli::binary;

/// Writes a program into a directory that runs `verbund` with the time that [`shift`] sets there.
pub fn shifted_program(directory: &Path) -> Result<PathBuf> {
    let folders = fs::read_dir("/usr/lib")?.flatten();
    let mut libraries = folders.map(|folder| folder.path().join("faketime/libfaketimeMT.so.1"));
    let library = libraries.find(|path| path.exists()).context("apt install faketime")?;

    let script = format!(
        "#!/bin/sh\nexport LD_PRELOAD={library:?} FAKETIME_TIMESTAMP_FILE={:?}\n\
         export FAKETIME_CACHE_DURATION=1 FAKETIME_DONT_FAKE_MONOTONIC=1\nexec {:?} \"$@\"\n",
        directory.join("clock"),
        binary()?
    );
    // Another process writes the program. Children of other tests would keep it open and busy.
    let (text, program) = (directory.join("shifted.txt"), directory.join("shifted"));
    fs::write(&text, script)?;
    ensure!(Command::new("install").args([&text, &program]).status()?.success());

    shift(directory, 0)?;
    Ok(program)
}

pub fn shift(directory: &Path, days: u32) -> Result<()> {
    shift_seconds(directory, i64::from(days) * 86_400)
}

/// Like [`shift`], but also into the past.
pub fn shift_seconds(directory: &Path, seconds: i64) -> Result<()> {
    fs::write(directory.join("clock.new"), format!("{seconds:+}\n"))?;
    Ok(fs::rename(directory.join("clock.new"), directory.join("clock"))?)
}
