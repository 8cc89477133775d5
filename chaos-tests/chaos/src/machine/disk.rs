//! The disk of a node: ext4 on a loop device, so that it can really fill up and lose what was not
//! synced.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;
use verbund_testbed::run;

const SIZE: u64 = 512 << 20;

#[derive(Debug)]
pub struct Disk {
    image: PathBuf,
    mount: PathBuf,
}

impl Disk {
    /// Creates and mounts a disk in `directory`. The testbed unmounts it at its end.
    pub fn create(directory: &Path) -> Result<Self> {
        let disk = Self { image: directory.join("disk.img"), mount: directory.join("disk") };
        fs::create_dir_all(&disk.mount)?;
        fs::File::create(&disk.image)?.set_len(SIZE)?;

        run(Command::new("mkfs.ext4")
            .args(["-q", "-m", "0", "-E", "lazy_journal_init=1"])
            .arg(&disk.image))?;
        disk.mount()?;
        Ok(disk)
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.mount.join(name)
    }

    /// Stops the file system without writing its cache or its journal, as a power failure does, and
    /// mounts it again.
    pub fn lose_power(&self) -> Result<()> {
        run(Command::new("xfs_io").args(["-x", "-c", "shutdown"]).arg(&self.mount))?;
        run(Command::new("umount").arg(&self.mount))?;
        self.mount()
    }

    /// Writes everything to the disk. A power failure must not undo what the harness itself has
    /// changed there.
    pub fn sync(&self) -> Result<()> {
        run(Command::new("sync").arg("--file-system").arg(&self.mount)).map(drop)
    }

    /// Takes all free space. Returns true if less than 1 MiB is left.
    pub fn fill(&self) -> Result<bool> {
        // This fails once the disk is full, and ext4 keeps what it has allocated.
        let _ = run(Command::new("fallocate")
            .args(["--length", &SIZE.to_string()])
            .arg(self.path("filler")));

        let free =
            run(Command::new("df").args(["--output=avail", "--block-size=1"]).arg(&self.mount))?;
        Ok(free.lines().last().unwrap_or_default().trim().parse::<u64>()? < 1 << 20)
    }

    pub fn free(&self) -> Result<()> {
        let filler = self.path("filler");
        if filler.exists() {
            fs::remove_file(filler)?;
            self.sync()?;
        }
        Ok(())
    }

    /// Mounts with a long interval between commits of the journal, so that only fsync makes data
    /// durable.
    fn mount(&self) -> Result<()> {
        run(Command::new("mount")
            .args(["-o", "loop,commit=600,noinit_itable"])
            .arg(&self.image)
            .arg(&self.mount))
        .map(drop)
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        // The loop device keeps its file until it is unmounted.
        let _ = fs::remove_file(&self.image);
    }
}
