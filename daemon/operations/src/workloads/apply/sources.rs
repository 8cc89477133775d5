//! Reads documents from the files, folders and standard input that the user names.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;
use verbund_client::failure::Failure;
use verbund_texts::t;

use super::{MAX_FILE, directory, parse};
use crate::documents::document::Origin;
use crate::documents::yaml::{self, Retyped};

/// Extensions of documents in folders, as for `kubectl`.
const ENDS: [&str; 3] = ["yaml", "yml", "json"];

/// A document and the file that it comes from.
pub struct FileDocument {
    pub value: Value,
    /// `None` if the document was typed.
    file: Option<PathBuf>,
    pub(super) retyped: Vec<Retyped>,
}

impl From<Value> for FileDocument {
    fn from(value: Value) -> Self {
        Self { value, file: None, retyped: Vec::new() }
    }
}

impl FileDocument {
    /// Returns the origin with the directory of the document's own file, to which its paths are
    /// relative.
    pub(super) fn origin<'a>(&'a self, origin: Origin<'a>) -> Origin<'a> {
        Origin { directory: self.file.as_deref().map_or(origin.directory, directory), ..origin }
    }

    /// Returns true if both are in the same file.
    pub(super) fn is_beside(&self, other: &Self) -> bool {
        self.file == other.file
    }

    /// Returns the name of the resource, with its file if there are several.
    pub(super) fn shown(&self, several: bool) -> String {
        let name = self.value.pointer("/metadata/name").and_then(Value::as_str).unwrap_or("?");
        match &self.file {
            Some(file) if several => format!("{name}, {}", file.display()),
            _ => name.to_owned(),
        }
    }

    /// Returns the manifest files that a workload's document names.
    fn taken(&self) -> impl Iterator<Item = PathBuf> {
        let named = self
            .value
            .pointer("/spec/manifestFiles")
            .and_then(Value::as_array)
            .into_iter()
            .flatten();
        let beside = self.file.as_deref().map_or(Path::new("."), directory);
        named.filter_map(Value::as_str).filter_map(|name| fs::canonicalize(beside.join(name)).ok())
    }
}

/// Reads the documents of all files. Files in a folder are read in the order of their names. A
/// manifest that a workload in the same folder names is part of that workload, and not a document
/// of its own.
pub fn in_files(paths: &[PathBuf], recursive: bool) -> Result<Vec<FileDocument>, Failure> {
    let (mut all, mut found) = (Vec::new(), BTreeSet::new());
    for path in paths {
        let mut files = vec![path.clone()];
        if path.is_dir() {
            files.clear();
            collect(path, recursive, &mut files)?;
            if files.is_empty() {
                let folder = path.display().to_string();
                return Err(Failure::usage(t!(
                    "apply-empty-folder",
                    folder = folder,
                    ends = ENDS.join(", ")
                )));
            }
            found.extend(files.iter().cloned());
        }
        for file in files {
            all.extend(in_file(&file)?);
        }
    }

    let taken: BTreeSet<PathBuf> = all.iter().flat_map(FileDocument::taken).collect();
    let is_taken = |file: &PathBuf| {
        found.contains(file) && fs::canonicalize(file).is_ok_and(|file| taken.contains(&file))
    };
    all.retain(|one| !one.file.as_ref().is_some_and(is_taken));
    Ok(all)
}

fn in_file(file: &Path) -> Result<Vec<FileDocument>, Failure> {
    let text = verbund_client::read_argument(file, MAX_FILE)?;
    let all = in_text(&file.display().to_string(), &text)?;
    Ok(all.into_iter().map(|one| FileDocument { file: Some(file.to_owned()), ..one }).collect())
}

/// Parses the documents in a text. Errors call it `name`.
pub fn in_text(name: &str, text: &str) -> Result<Vec<FileDocument>, Failure> {
    let values = parse(name, text)?;

    let retyped = yaml::retyped(text, &values);
    let all = values.into_iter().zip(retyped);
    Ok(all.map(|(value, retyped)| FileDocument { value, file: None, retyped }).collect())
}

/// Adds the documents in a folder to `all`, sorted by file name.
fn collect(folder: &Path, recursive: bool, all: &mut Vec<PathBuf>) -> Result<(), Failure> {
    let unreadable = |error: std::io::Error| {
        let path = folder.display().to_string();
        Failure::new(t!("file-unreadable", path = path, reason = verbund_errors::io(&error)))
    };

    let entries = fs::read_dir(folder)
        .and_then(Iterator::collect::<Result<Vec<_>, _>>)
        .map_err(unreadable)?;
    let mut paths: Vec<PathBuf> = entries.into_iter().map(|entry| entry.path()).collect();
    paths.sort();

    for path in paths {
        if path.is_dir() {
            // A chart's files are templates and values, not documents.
            if recursive && !path.join("Chart.yaml").exists() {
                collect(&path, recursive, all)?;
            }
        } else if path.extension().is_some_and(|end| ENDS.iter().any(|one| end == *one)) {
            all.push(path);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(paths: &[PathBuf], recursive: bool) -> Vec<String> {
        let all = in_files(paths, recursive).unwrap_or_else(|error| panic!("{error}"));
        all.iter().map(|one| one.value["metadata"]["name"].as_str().unwrap().to_owned()).collect()
    }

    #[test]
    fn folders_are_read_in_order_of_name() {
        let directory = tempfile::tempdir().unwrap();
        let path = |name: &str| directory.path().join(name);
        fs::create_dir(path("sub")).unwrap();
        for name in ["b.yaml", "a.yml", "c.json", "notes.txt", "sub/d.yaml"] {
            fs::write(path(name), format!("{{\"metadata\": {{\"name\": \"{name}\"}}}}")).unwrap();
        }
        assert_eq!(names(&[directory.path().into()], false), ["a.yml", "b.yaml", "c.json"]);
        assert_eq!(
            names(&[directory.path().into()], true),
            ["a.yml", "b.yaml", "c.json", "sub/d.yaml"]
        );
        assert_eq!(names(&[path("notes.txt"), path("a.yml")], false), ["notes.txt", "a.yml"]);
        fs::create_dir(path("empty")).unwrap();
        assert!(in_files(&[path("empty")], false).is_err());
    }

    #[test]
    fn skips_manifests_that_a_workload_names() {
        let directory = tempfile::tempdir().unwrap();
        let path = |name: &str| directory.path().join(name);
        fs::write(path("app.yaml"), "{kind: Deployment, metadata: {name: app}}").unwrap();
        fs::write(path("kfz.yaml"), "{metadata: {name: kfz}, spec: {manifestFiles: [app.yaml]}}")
            .unwrap();
        assert_eq!(names(&[directory.path().into()], false), ["kfz"]);
        // A manifest that the user names directly is read as a document.
        assert_eq!(names(&[path("kfz.yaml"), path("app.yaml")], false), ["kfz", "app"]);
    }
}
