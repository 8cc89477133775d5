//! Prints results to standard output: human-readable tables, or JSON, YAML or names for programs.
//! Messages go to standard error.

mod format;

#[cfg(test)]
mod tests;

use std::io::{self, IsTerminal as _, Write as _};

pub use format::Format;
use serde::Serialize;
use verbund_client::failure::Failure;
use verbund_model::view::{API_VERSION, Resource};
use verbund_operations::documents::yaml::text as yaml;
use verbund_view::Paint;
use verbund_view::kinds::of_resources;

/// Prints results in the chosen format.
pub struct Output {
    format: Format,
    is_wide: bool,
    paint: Paint,
}

impl Output {
    /// Uses colours only on a terminal, and never with `NO_COLOR` (no-color.org).
    #[must_use]
    pub fn new(format: Option<Format>) -> Self {
        let colours = std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty());
        let dumb = std::env::var_os("TERM").is_some_and(|term| term == "dumb");
        Self {
            format: format.filter(|format| *format != Format::Wide).unwrap_or(Format::Table),
            is_wide: format == Some(Format::Wide),
            paint: Paint::new(colours && !dumb && io::stdout().is_terminal()),
        }
    }

    #[must_use]
    pub const fn format(&self) -> Format {
        self.format
    }

    /// Returns true if the user asked for more columns.
    #[must_use]
    pub const fn is_wide(&self) -> bool {
        self.is_wide
    }

    #[must_use]
    pub fn is_csv(&self) -> bool {
        self.format == Format::Csv
    }

    #[must_use]
    pub const fn paint(&self) -> Paint {
        self.paint
    }

    /// Prints one resource.
    pub fn resource(&self, resource: &Resource) -> Result<(), Failure> {
        match self.format {
            Format::Table | Format::Wide | Format::Csv => {
                print(&of_resources(std::slice::from_ref(resource)).render())
            }
            Format::Name => print(&format!("{}\n", name(resource))),
            Format::Json | Format::Yaml => self.structured(resource),
        }
    }

    /// Prints resources of one or several kinds.
    pub fn resources(&self, resources: &[Resource], index: u64) -> Result<(), Failure> {
        match self.format {
            Format::Table | Format::Wide | Format::Csv => print(&of_resources(resources).render()),
            Format::Name => print(&resources.iter().map(|r| name(r) + "\n").collect::<String>()),
            Format::Json | Format::Yaml => self.structured(&serde_json::json!({
                "apiVersion": API_VERSION,
                "kind": "List",
                "metadata": { "index": index },
                "items": resources,
            })),
        }
    }

    /// Prints any value: as text, also with `-o name`, or as JSON or YAML.
    pub fn value<T: Serialize>(
        &self,
        value: &T,
        text: impl FnOnce() -> String,
    ) -> Result<(), Failure> {
        match self.format {
            Format::Table | Format::Wide | Format::Csv | Format::Name => print(&text()),
            Format::Json | Format::Yaml => self.structured(value),
        }
    }

    /// Prints one item of a stream: a line of JSON, a YAML document, or the text.
    pub fn item<T: Serialize>(
        &self,
        value: &T,
        text: impl FnOnce() -> String,
    ) -> Result<(), Failure> {
        match self.format {
            Format::Table | Format::Wide | Format::Csv | Format::Name => print(&text()),
            Format::Json => {
                print(&format!("{}\n", serde_json::to_string(value).map_err(Failure::internal)?))
            }
            Format::Yaml => print(&format!("---\n{}", yaml(value)?)),
        }
    }

    fn structured<T: Serialize>(&self, value: &T) -> Result<(), Failure> {
        print(&structured(self.format, value)?)
    }
}

/// Returns a value as JSON or YAML.
fn structured<T: Serialize>(format: Format, value: &T) -> Result<String, Failure> {
    if format == Format::Yaml {
        return yaml(value);
    }
    serde_json::to_string_pretty(value).map(|text| text + "\n").map_err(Failure::internal)
}

/// Returns kind and name as the command line takes them, such as `catalogue/geodaten`.
fn name(resource: &Resource) -> String {
    format!("{}/{}", resource.kind.plural(), resource.metadata.name)
}

/// Prints a warning to standard error.
pub fn warn(warning: &str) {
    verbund_client::say(&format!("{}: {warning}", verbund_texts::t!("warning-prefix")));
}

/// Writes text to standard output.
pub fn print(text: &str) -> Result<(), Failure> {
    print_bytes(text.as_bytes())
}

/// Writes bytes to standard output.
pub fn print_bytes(bytes: &[u8]) -> Result<(), Failure> {
    let mut out = io::stdout().lock();
    out.write_all(bytes).and_then(|()| out.flush()).map_err(|error| {
        // The reader has closed the pipe, as in `verbund get … | head`. That needs no error
        // message.
        if error.kind() == io::ErrorKind::BrokenPipe {
            Failure::silent()
        } else {
            Failure::internal(error)
        }
    })
}
