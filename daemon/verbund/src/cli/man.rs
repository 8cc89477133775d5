//! `verbund man`: writes the help of every command as manual pages, in the language of the process.

use std::fs;
use std::path::Path;

use clap::Command;
use clap_mangen::Man;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_texts::t;

use crate::cli;

pub fn run(directory: &Path) -> Result<Exit, Failure> {
    write(&cli::command(), directory).map_err(|error| {
        let (path, reason) = (directory.display().to_string(), verbund_errors::chain(&error));
        Failure::new(t!("file-unwritable", path = path, reason = reason))
    })?;
    Ok(Exit::Ok)
}

/// Writes the pages of a command and of all its visible subcommands.
fn write(command: &Command, directory: &Path) -> std::io::Result<()> {
    fs::create_dir_all(directory)?;
    command
        .get_subcommands()
        .filter(|child| !child.is_hide_set())
        .try_for_each(|child| write(child, directory))?;
    let page = Man::new(command.clone())
        .source(concat!("verbund ", env!("CARGO_PKG_VERSION")))
        .manual("Verbund");
    let mut text = Vec::new();
    page.render(&mut text)?;
    fs::write(directory.join(page.get_filename()), with_headings(&String::from_utf8_lossy(&text)))
}

/// Translates the headings that `clap_mangen` always writes in English.
fn with_headings(page: &str) -> String {
    let heading = |line: &str| {
        let name = line.strip_prefix(".SH ")?;
        let name = match name {
            "NAME" => t!("man-name"),
            "SYNOPSIS" => t!("man-synopsis"),
            "DESCRIPTION" => t!("man-description"),
            "EXTRA" => t!("man-exit-status"),
            _ => name.to_uppercase(),
        };
        Some(format!(".SH {name}\n"))
    };
    page.lines().map(|line| heading(line).unwrap_or_else(|| format!("{line}\n"))).collect()
}
