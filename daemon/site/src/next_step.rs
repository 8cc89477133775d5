//! Commands that users copy after they have set up a node.

use std::path::Path;

use verbund_model::resource::Address;
use verbund_operations::shell::quoted;

use crate::service;

/// Placeholder for the address of the daemon's HTTP API, if it is not known.
const NO_API: &str = "HOST:PORT";

/// Returns the address of the API, or a placeholder.
#[must_use]
pub fn shown(api: Option<&Address>) -> String {
    api.map_or_else(|| NO_API.to_owned(), ToString::to_string)
}

/// Returns the command that starts the daemon, with the configuration that the caller named, or
/// otherwise the data directory.
#[must_use]
pub fn serve(config: Option<&Path>, data_dir: &Path) -> String {
    match config {
        Some(_) if service::runs_with(config) => service::start_command(),
        Some(path) => format!("verbund serve --config {}", quoted(&path.display().to_string())),
        None => format!("verbund serve --data-dir {}", quoted(&data_dir.display().to_string())),
    }
}
