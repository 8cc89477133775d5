//! Reads documents from the files, folders and standard input that the user names.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;
use verbund_client::failure::Failure;
use verbund_model::FileText;
use verbund_model::view::{API_VERSION, Kind};
use verbund_texts::t;

use super::{MAX_FILE, directory, parse};
use crate::documents::document::{Origin, charts, kustomize};
use crate::documents::yaml::{self, Retyped};

/// Extensions of documents in folders, as for `kubectl`.
pub(crate) const ENDS: [&str; 3] = ["yaml", "yml", "json"];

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

    /// Returns the files and folders that a workload's document names.
    fn named(&self) -> impl Iterator<Item = PathBuf> {
        let spec = &self.value["spec"];
        let lists = charts(spec).map(|chart| &chart["valueFiles"]).chain([&spec["manifestFiles"]]);
        let named = lists.filter_map(Value::as_array).flatten();
        named.chain(charts(spec).map(|chart| &chart["helmfile"])).filter_map(|name| self.path(name))
    }

    /// Returns the paths of its charts, which may be rendered folders.
    fn chart_paths(&self) -> impl Iterator<Item = PathBuf> {
        charts(&self.value["spec"]).filter_map(|chart| self.path(&chart["path"]))
    }

    fn path(&self, name: &Value) -> Option<PathBuf> {
        let beside = self.file.as_deref().map_or(Path::new("."), directory);
        fs::canonicalize(beside.join(name.as_str()?)).ok()
    }
}

/// Reads the documents of all files. Files in a folder are read in the order of their names. A file
/// there that belongs to a workload is not a document of its own: one that the workload names, or,
/// if it names a Kustomization, one in the folder of any Kustomization.
pub fn in_files(paths: &[PathBuf], recursive: bool) -> Result<Vec<FileDocument>, Failure> {
    let mut files = Vec::new();
    for path in paths {
        for file in files_at(path, recursive)? {
            files.push((path, in_file(&file), file));
        }
    }

    let documents = files.iter().filter_map(|(_, read, _)| read.as_ref().ok()).flatten();
    let chart_paths: Vec<PathBuf> = documents.clone().flat_map(FileDocument::chart_paths).collect();
    let named: BTreeSet<PathBuf> = documents.flat_map(FileDocument::named).collect();
    let uses_kustomize = named.iter().any(|path| kustomize::folder(path).is_some());
    let is_part = |root: &Path, file: &Path| {
        let mut folders = file.ancestors().skip(1).take_while(|folder| folder.starts_with(root));
        let is_named = |path: &Path| fs::canonicalize(path).is_ok_and(|path| named.contains(&path));
        let is_in_chart = |file: PathBuf| chart_paths.iter().any(|chart| file.starts_with(chart));
        is_named(file)
            || fs::canonicalize(file).is_ok_and(is_in_chart)
            || is_named(directory(file))
            || (uses_kustomize && folders.any(|folder| kustomize::folder(folder).is_some()))
    };

    let mut all = Vec::new();
    for (root, read, file) in files {
        let is_ours = |one: &FileDocument| {
            one.value["apiVersion"] == API_VERSION || one.value["kind"] == Kind::Workload.as_str()
        };

        match read {
            read if *root == file || !is_part(root, &file) => all.extend(read?),
            Ok(documents) => all.extend(documents.into_iter().filter(is_ours)),
            // A document of ours with a mistake must not be skipped.
            Err(failure) if read_lossy(&file)?.contains(API_VERSION) => return Err(failure),
            Err(_) => {}
        }
    }
    Ok(all)
}

/// Reads a file of any size and encoding, to search it.
pub(super) fn read_lossy(file: &Path) -> Result<String, Failure> {
    let bytes = fs::read(file).map_err(|error| {
        let path = file.display().to_string();
        Failure::new(t!("file-unreadable", path = path, reason = verbund_errors::io(&error)))
    })?;
    Ok(FileText::decode(&bytes).lossy().into_owned())
}

/// Returns the file at a path, or the files with documents in the folder there. Fails if a folder
/// has none.
pub fn files_at(path: &Path, recursive: bool) -> Result<Vec<PathBuf>, Failure> {
    if !path.is_dir() {
        return Ok(vec![path.to_owned()]);
    }

    let mut files = Vec::new();
    collect(path, recursive, &mut files)?;
    if files.is_empty() {
        let (folder, ends) = (path.display().to_string(), ENDS.join(", "));
        return Err(Failure::usage(t!("apply-empty-folder", folder = folder, ends = ends)));
    }
    Ok(files)
}

fn in_file(file: &Path) -> Result<Vec<FileDocument>, Failure> {
    let text = verbund_client::read_argument(file, MAX_FILE)?;
    let name = file.display().to_string();
    // A failed generator leaves such a file, and `--prune` would delete its workloads.
    if text.trim().is_empty() {
        return Err(Failure::usage(t!("apply-empty-file", file = name)));
    }

    let all = in_text(&name, &text)?;
    Ok(all.into_iter().map(|one| FileDocument { file: Some(file.to_owned()), ..one }).collect())
}

/// Parses the documents in a text. Errors call it `name`.
pub fn in_text(name: &str, text: &str) -> Result<Vec<FileDocument>, Failure> {
    let values = parse(name, text)?;

    let retyped = yaml::retyped(text, &values);
    let all = values.into_iter().zip(retyped);
    Ok(all.map(|(value, retyped)| FileDocument { value, file: None, retyped }).collect())
}

/// Adds the documents in a folder to `all`, sorted by file name. Hidden files and folders belong
/// to other tools.
fn collect(folder: &Path, recursive: bool, all: &mut Vec<PathBuf>) -> Result<(), Failure> {
    let unreadable = |error: std::io::Error| {
        let path = folder.display().to_string();
        Failure::new(t!("file-unreadable", path = path, reason = verbund_errors::io(&error)))
    };

    let entries = fs::read_dir(folder)
        .and_then(Iterator::collect::<Result<Vec<_>, _>>)
        .map_err(unreadable)?;
    let mut paths: Vec<PathBuf> = entries.into_iter().map(|entry| entry.path()).collect();
    paths.retain(|path| {
        !path.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"."))
    });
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
    fn empty_file_is_refused_beside_others() {
        let directory = tempfile::tempdir().unwrap();
        let (full, empty) = (directory.path().join("a.yaml"), directory.path().join("b.yaml"));
        fs::write(&full, "metadata: {name: a}").unwrap();
        fs::write(&empty, "\n").unwrap();

        for paths in [vec![full, empty.clone()], vec![directory.path().to_owned()]] {
            let Err(failure) = in_files(&paths, false) else { panic!("{paths:?} are accepted") };
            assert!(failure.to_string().contains("b.yaml"), "{failure}");
        }

        fs::write(&empty, "# switched off\n").unwrap();
        assert_eq!(names(&[directory.path().to_owned()], false), ["a"]);
    }

    #[test]
    fn skips_hidden_files_and_those_of_kustomize() {
        let directory = tempfile::tempdir().unwrap();
        let write = |name: &str, text: &str| {
            let path = directory.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        };
        let workload =
            "{apiVersion: verbund.de/v1, metadata: {name: kfz}, spec: {manifestFiles: [.]}}";
        for name in [".sops.yaml", ".github/ci.yml", "base/kustomization.yaml", "base/a/web.yaml"] {
            write(name, "a: [");
        }
        write("prod/kustomization.yaml", "resources: [../base]");
        write("prod/workload.yaml", workload);
        assert_eq!(names(&[directory.path().into()], true), ["kfz"]);

        write("prod/other.yaml", &workload[1..]);
        assert!(in_files(&[directory.path().into()], true).is_err());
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
