//! The command line as one user runs it, with their own key files, contexts and passphrase file.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::LazyLock;

use anyhow::{Context as _, Result, anyhow, bail};
use serde_json::Value;

/// Passphrase of all keys in the tests. It does not protect anything.
pub const PASSPHRASE: &str = "correct horse battery staple 1949";

/// `verbund` with the files of one user.
#[derive(Clone, Debug)]
pub struct UserCli {
    home: PathBuf,
    binary: PathBuf,
}

/// Output of a command.
#[derive(Clone, Debug)]
pub struct Said {
    pub code: i32,
    /// Standard output.
    pub out: String,
    /// Standard error.
    pub err: String,
}

impl Said {
    /// Runs a command to its end. Accepts any exit code.
    pub fn of(command: &mut Command) -> Result<Self> {
        let arguments = format!("{:?}", Vec::from_iter(command.get_args()));
        let output = command.output().with_context(|| format!("running {arguments}"))?;
        let text = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).into_owned();
        Ok(Self {
            code: output.status.code().unwrap_or(-1),
            out: text(output.stdout),
            err: text(output.stderr),
        })
    }
}

/// Returns the tested binary: `$VERBUND_BIN`, or `verbund` in the directory of this program's
/// build.
pub fn binary() -> Result<PathBuf> {
    let path = match std::env::var_os("VERBUND_BIN") {
        Some(path) => PathBuf::from(path),
        None => {
            BUILT.as_ref().map_err(|error| anyhow!("{error:#}"))?;
            let own = std::env::current_exe()?;
            let directory =
                own.parent().filter(|d| !d.ends_with("deps")).or_else(|| own.parent()?.parent());
            directory.context("this program has no directory")?.join("verbund")
        }
    };
    if !path.is_file() {
        bail!(
            "{} is missing: build it (make build) or name another in VERBUND_BIN",
            path.display()
        );
    }
    Ok(path)
}

static BUILT: LazyLock<Result<()>> = LazyLock::new(build);

/// Builds the binary if Cargo runs this program. `cargo test -p` does not build the binaries of
/// other crates, so the test would run an old one.
fn build() -> Result<()> {
    let Some(cargo) = std::env::var_os("CARGO") else { return Ok(()) };
    let mut command = Command::new(cargo);
    command.args(["build", "--locked", "--workspace", "--bin", "verbund"]);
    command.args((!cfg!(debug_assertions)).then_some("--release"));

    // Build scripts watch the variables that Cargo sets for this program, and would run again.
    let names = std::env::vars_os().filter_map(|(name, _)| name.into_string().ok());
    for name in names.filter(|name| SET_BY_CARGO.iter().any(|prefix| name.starts_with(prefix))) {
        command.env_remove(name);
    }

    let said = Said::of(&mut command)?;
    if said.code != 0 {
        bail!("cannot build verbund: {}", said.err);
    }
    Ok(())
}

const SET_BY_CARGO: [&str; 3] = ["CARGO_PKG_", "CARGO_MANIFEST_", "OUT_DIR"];

impl UserCli {
    /// Creates the user's files in `home`. Fails without a binary.
    pub fn at(home: &Path) -> Result<Self> {
        fs::create_dir_all(home)?;
        let cli = Self { home: home.to_owned(), binary: binary()? };
        let file = cli.passphrase_file();
        fs::write(&file, PASSPHRASE)?;
        fs::set_permissions(&file, fs::Permissions::from_mode(0o600))?;
        Ok(cli)
    }

    /// Uses another binary, for example of an earlier release.
    #[must_use]
    pub fn with_binary(self, binary: PathBuf) -> Self {
        Self { binary, ..self }
    }

    #[must_use]
    pub fn passphrase_file(&self) -> PathBuf {
        self.home.join("passphrase")
    }

    /// Returns the path of a file in the user's home.
    #[must_use]
    pub fn path(&self, name: &str) -> PathBuf {
        self.home.join(name)
    }

    /// Returns a command that runs with a clean environment and English output.
    #[must_use]
    pub fn command(&self, arguments: &[&str]) -> Command {
        self.command_in(&[], arguments)
    }

    /// Like [`UserCli::command`], with `enter` before the command, which moves it into another
    /// network.
    #[must_use]
    pub fn command_in(&self, enter: &[String], arguments: &[&str]) -> Command {
        let mut words = enter.iter().map(std::ffi::OsStr::new).chain([self.binary.as_os_str()]);
        // There is always at least one word, which is the binary.
        let mut command = Command::new(words.next().unwrap_or(self.binary.as_os_str()));
        command
            .args(words)
            .args(arguments)
            .current_dir(&self.home)
            .stdin(Stdio::null())
            .env_clear();
        for name in ["PATH", "TMPDIR", "RUST_BACKTRACE"] {
            if let Some(value) = std::env::var_os(name) {
                command.env(name, value);
            }
        }
        command
            .env("HOME", &self.home)
            .env("LANG", "en_US.UTF-8")
            .env("VERBUND_TEST_WEAK_KEY_FILES", "1");
        command
            .env("VERBUND_PASSPHRASE_SOURCE", format!("file:{}", self.passphrase_file().display()));
        command
    }

    /// Runs a command to its end. Accepts any exit code.
    pub fn say(&self, arguments: &[&str]) -> Result<Said> {
        self.say_in(&[], arguments)
    }

    /// Like [`UserCli::say`], with `enter` before the command.
    pub fn say_in(&self, enter: &[String], arguments: &[&str]) -> Result<Said> {
        Said::of(&mut self.command_in(enter, arguments))
    }

    /// Runs a command that must succeed, and returns its standard output.
    pub fn run(&self, arguments: &[&str]) -> Result<String> {
        self.run_to(arguments, &[0])
    }

    /// Runs a command that must end with one of `codes`, and returns its standard output.
    pub fn run_to(&self, arguments: &[&str], codes: &[i32]) -> Result<String> {
        let said = self.say(arguments)?;
        if !codes.contains(&said.code) {
            bail!(
                "verbund {}: exit code {}\n{}{}",
                arguments.join(" "),
                said.code,
                said.out,
                said.err
            );
        }
        Ok(said.out)
    }

    /// Runs a command with `-o json`, and returns its output.
    pub fn json(&self, arguments: &[&str]) -> Result<Value> {
        let out = self.run(&[arguments, &["-o", "json"]].concat())?;
        serde_json::from_str(&out)
            .with_context(|| format!("verbund {arguments:?} printed no JSON: {out}"))
    }

    /// Creates a key, and returns the public key.
    pub fn new_key(&self, kind: &str, name: &str) -> Result<String> {
        let path = self.path(name).display().to_string();
        self.run(&["keys", "new", "--kind", kind, "--out", &path])?;
        Ok(self.run(&["keys", "show", &path, "-o", "name"])?.trim().to_owned())
    }
}
