//! Searches folders for the document of a workload, also where `apply` reads none: in subfolders,
//! hidden folders and charts.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use verbund_client::failure::Failure;
use verbund_model::view::{API_VERSION, Kind};
use verbund_texts::t;

use super::parse;
use super::sources::{ENDS, read_lossy};

/// Returns each of these workloads that has a document below one of the folders, with its file.
/// Fails if a file or folder cannot be read, because it may contain one.
pub fn find<'a>(
    paths: &[PathBuf],
    workloads: &[&'a str],
) -> Result<Vec<(&'a str, PathBuf)>, Failure> {
    let mut found = Vec::new();
    if workloads.is_empty() {
        return Ok(found);
    }

    let (mut files, mut seen) = (BTreeSet::new(), BTreeSet::new());
    for folder in paths.iter().filter(|path| path.is_dir()) {
        collect(folder, &mut seen, &mut files)?;
    }

    for file in files {
        let text = read_lossy(&file)?;
        let described = workloads.iter().filter(|name| describes(&text, name));
        found.extend(described.map(|name| (*name, file.clone())));
    }
    Ok(found)
}

/// Returns true if a text has the document of a workload. If it cannot be parsed, it only needs to
/// mention the workload and our API.
fn describes(text: &str, workload: &str) -> bool {
    let mut words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '-');
    text.contains(API_VERSION)
        && words.any(|word| word == workload)
        && parse("", text).ok().is_none_or(|all| {
            all.iter().any(|document| {
                document["kind"] == Kind::Workload.as_str()
                    && document["metadata"]["name"] == workload
            })
        })
}

/// Adds the files below a folder that may contain documents. Links may lead to folders in `seen`.
fn collect(
    folder: &Path,
    seen: &mut BTreeSet<PathBuf>,
    files: &mut BTreeSet<PathBuf>,
) -> Result<(), Failure> {
    let unreadable = |error: std::io::Error| {
        let path = folder.display().to_string();
        Failure::new(t!("file-unreadable", path = path, reason = verbund_errors::io(&error)))
    };
    if folder.ends_with(".git") || !seen.insert(fs::canonicalize(folder).map_err(unreadable)?) {
        return Ok(());
    }

    for entry in fs::read_dir(folder).map_err(unreadable)? {
        let path = entry.map_err(unreadable)?.path();
        let end = path.extension().unwrap_or_default();
        if path.is_dir() {
            collect(&path, seen, files)?;
        } else if path.is_file() && ENDS.iter().any(|one| end.eq_ignore_ascii_case(one)) {
            files.insert(path);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const DOCUMENT: &str = "apiVersion: verbund.de/v1\nkind: Workload\nmetadata: {name: kfz}\n";

    /// Returns true if the workload `kfz` is found in a folder with this file, beside a chart and a
    /// link to the folder itself.
    fn is_found(name: &str, content: impl AsRef<[u8]>) -> bool {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join(name);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(&file, content).unwrap();
        fs::write(file.with_file_name("Chart.yaml"), "name: kfz").unwrap();
        std::os::unix::fs::symlink(".", folder.path().join("again")).unwrap();

        let found = find(&[folder.path().to_owned()], &["kfz"]).unwrap();
        assert!(found.is_empty() || found == [("kfz", file)], "{found:?}");
        !found.is_empty()
    }

    #[test]
    fn finds_documents_that_apply_skips() {
        for name in ["chart/kfz.yaml", "a/b/kfz.yml", ".old/kfz.yaml", ".kfz.yaml", "KFZ.YAML"] {
            assert!(is_found(name, DOCUMENT), "{name}");
        }

        let utf16 = format!("\u{feff}{DOCUMENT}");
        let utf16: Vec<u8> = utf16.encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert!(is_found("a/kfz.yaml", utf16));
        assert!(is_found("a/kfz.yaml", [DOCUMENT.as_bytes(), b"# f\xfcr Kiel\n"].concat()));
        assert!(is_found("a/kfz.yaml", format!("{DOCUMENT}spec: [")));
    }

    #[test]
    fn ignores_files_that_only_mention_the_workload() {
        assert!(!is_found("a/kfz.yaml", DOCUMENT.replace("Workload", "Consent")));
        assert!(!is_found("a/kfz.yaml", DOCUMENT.replace("kfz", "kfz-neu") + "# was kfz\n"));
        assert!(!is_found("a/kfz.yaml", DOCUMENT.replace("kfz", "kfz-neu") + "spec: ["));
        assert!(!is_found("README.md", DOCUMENT));
    }
}
