//! Builds container images from files of this machine, without a registry or container engine.

mod file;
mod layout;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, bail, ensure};

use crate::binaries::on_path;
use crate::command::run;
use file::Entry;
pub use file::ImageFile;
pub(crate) use layout::architecture;

/// Image of the container that holds a pod's namespaces.
pub(crate) const PAUSE: &str = "verbund.de/testbed/pause:1";
/// Path of busybox in an image.
const BUSYBOX: &str = "bin/busybox";

/// A container image with one layer. Pods must use it with `imagePullPolicy: Never`.
#[derive(Clone, Debug)]
pub struct Image {
    reference: String,
    entries: BTreeMap<PathBuf, Entry>,
    command: Vec<String>,
    stop_signal: Option<String>,
}

impl Image {
    /// Returns `verbund.de/testbed/busybox:1`: a shell and the usual tools, from Debian's
    /// busybox-static. As process 1, `sh` ignores SIGTERM, so scripts must begin with
    /// `trap 'exit 0' TERM`. Fails if busybox is missing or not static.
    pub fn busybox() -> Result<Self> {
        let image = Self::with_files("verbund.de/testbed/busybox:1", [])?.and_busybox()?;
        Ok(image.runs(["/bin/sh"]))
    }

    /// Returns the image that the runtime starts in each pod beside its containers.
    pub(crate) fn pause() -> Result<Self> {
        let image = Self::with_files(PAUSE, [])?.and_busybox()?;
        Ok(image.runs(["/bin/busybox", "sleep", "2147483647"]))
    }

    /// Returns an image with just these files. `reference` is its full name with a tag, such as
    /// `verbund.de/testbed/guard:1`. Fails if two different files have the same path, or if the
    /// reference is not full.
    pub fn with_files(reference: &str, files: impl IntoIterator<Item = ImageFile>) -> Result<Self> {
        let (repository, tag) = reference.rsplit_once(':').unwrap_or_default();
        let full = repository.split_once('/').is_some_and(|(host, _)| host.contains('.'));
        ensure!(
            full && !tag.is_empty() && !tag.contains('/'),
            "{reference} is not a full reference such as verbund.de/name:tag"
        );

        let (entries, command) = (BTreeMap::new(), Vec::new());
        let mut image =
            Self { reference: reference.to_owned(), entries, command, stop_signal: None };
        for directory in ["etc", "proc", "sys", "dev", "run", "tmp"] {
            let mode = if directory == "tmp" { 0o1777 } else { 0o755 };
            image.entries.insert(directory.into(), Entry::Directory { mode });
        }

        let users = "root:x:0:0:root:/:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n";
        image.add(ImageFile::text("/etc/passwd", users, 0o644))?;
        image.add(ImageFile::text("/etc/group", "root:x:0:\nnogroup:x:65534:\n", 0o644))?;
        for file in files {
            image.add(file)?;
        }
        Ok(image)
    }

    /// Adds busybox and a link for each of its tools. Fails if busybox is missing or not static.
    pub fn and_busybox(mut self) -> Result<Self> {
        let busybox = on_path("busybox")
            .context("busybox is not on the path; `.ci/install/kubernetes` installs it")?;
        let files = ImageFile::program(&busybox, &format!("/{BUSYBOX}"))?;
        ensure!(
            files.len() == 1,
            "{} is not static; `.ci/install/kubernetes` installs one that is",
            busybox.display()
        );
        files.into_iter().try_for_each(|file| self.add(file))?;
        for tool in
            run(Command::new(&busybox).arg("--list"))?.lines().filter(|tool| *tool != "busybox")
        {
            // A file with the same name that was added earlier takes precedence.
            let link = Entry::Link { target: "busybox".into() };
            self.entries.entry(Path::new("bin").join(tool)).or_insert(link);
        }
        Ok(self)
    }

    /// Adds a user name. Some programs refuse to run under an id without a name.
    #[must_use]
    pub fn and_user(mut self, name: &str, id: u32) -> Self {
        if let Some(Entry::Bytes { bytes, .. }) = self.entries.get_mut(Path::new("etc/passwd")) {
            bytes.extend(format!("{name}:x:{id}:{id}:{name}:/:/bin/sh\n").bytes());
        }
        self
    }

    /// Sets the default command.
    #[must_use]
    pub fn runs<S: Into<String>>(mut self, command: impl IntoIterator<Item = S>) -> Self {
        self.command = command.into_iter().map(Into::into).collect();
        self
    }

    /// Sets the signal that stops the program. The default is SIGTERM.
    #[must_use]
    pub fn stopped_by(mut self, signal: &str) -> Self {
        self.stop_signal = Some(signal.to_owned());
        self
    }

    /// Returns the name that pods use.
    #[must_use]
    pub fn reference(&self) -> &str {
        &self.reference
    }

    /// Writes the image to a tar archive for `ctr images import`, as an OCI image layout
    /// (image-spec 1.1, image-layout.md).
    pub fn write_to(&self, file: &Path) -> Result<()> {
        layout::write(self, file)
            .with_context(|| format!("writing the image {} to {}", self.reference, file.display()))
    }

    /// Adds a file. The same file may be added twice, because two programs may need the same
    /// library.
    fn add(&mut self, file: ImageFile) -> Result<()> {
        let (path, entry) = (file.path().to_owned(), file.into_entry());
        match self.entries.get(&path) {
            Some(there) if *there == entry => {}
            Some(_) => bail!(
                "the image {} would have two different files at /{}",
                self.reference,
                path.display()
            ),
            None => drop(self.entries.insert(path, entry)),
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_short_references_and_conflicting_files() {
        assert!(Image::with_files("busybox", []).is_err());
        assert!(Image::with_files("verbund.de/x", []).is_err());
        let twice = [ImageFile::text("/a", "1", 0o644), ImageFile::text("/a", "2", 0o644)];
        let message = Image::with_files("verbund.de/x:1", twice).unwrap_err().to_string();
        assert!(message.contains("two different files at /a"), "{message}");
        let same = [ImageFile::text("/a", "1", 0o644), ImageFile::text("/a", "1", 0o644)];
        assert!(
            Image::with_files("verbund.de/x:1", same).is_ok(),
            "two programs may need the same library"
        );
    }
}
