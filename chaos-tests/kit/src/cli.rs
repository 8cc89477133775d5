//! The command line as one user runs it, with their own key files, contexts and passphrase file.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::sync::{Arc, LazyLock};

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use serde_json::Value;
use tempfile::TempDir;
use verbund_testbed::{Process, WAIT_TIMEOUT, tail, until_blocking};

/// Passphrase of all keys in the tests. It does not protect anything.
pub const PASSPHRASE: &str = "correct horse battery staple 1949";

/// `verbund` with the files of one user.
#[derive(Clone, Debug)]
pub struct UserCli {
    home: PathBuf,
    binary: PathBuf,
    /// A temporary home, which is deleted with the last clone.
    _temporary: Option<Arc<TempDir>>,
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
        Ok(output.into())
    }

    /// Repeats a command until its output meets the condition. Fails after [`WAIT_TIMEOUT`].
    pub fn until(command: &mut Command, wanted: impl Fn(&Self) -> bool) -> Result<Self> {
        let what = format!("the expected output of {:?}", Vec::from_iter(command.get_args()));
        until_blocking(&what, WAIT_TIMEOUT, || {
            let said = Self::of(command)?;
            ensure!(wanted(&said), "{}", said.all());
            Ok(said)
        })
    }

    /// Returns the exit code and both outputs, for failure messages.
    #[must_use]
    pub fn all(&self) -> String {
        format!("code {}\n{}\n{}", self.code, self.out, self.err)
    }

    /// Panics if the command had another exit code.
    #[track_caller]
    pub fn expect(self, code: i32) -> Self {
        assert_eq!(self.code, code, "{}", self.all());
        self
    }

    /// Parses the output of a command with `-o json`. Panics if it is not JSON.
    #[must_use]
    #[track_caller]
    pub fn json(&self) -> Value {
        serde_json::from_str(&self.out).unwrap_or_else(|error| panic!("{error}: {}", self.all()))
    }
}

impl From<Output> for Said {
    fn from(output: Output) -> Self {
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        Self {
            code: output.status.code().unwrap_or(-1),
            out: text(&output.stdout),
            err: text(&output.stderr),
        }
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
            // Cargo keeps the programs of tests some levels below the binaries.
            let mut candidates = own.ancestors().skip(1).map(|folder| folder.join("verbund"));
            candidates.find(|path| path.is_file()).unwrap_or_else(|| own.with_file_name("verbund"))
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
        let cli = Self { home: home.to_owned(), binary: binary()?, _temporary: None };
        cli.secret("passphrase", PASSPHRASE)?;
        Ok(cli)
    }

    /// Creates the user's files in a temporary directory. Fails without a binary.
    pub fn temporary() -> Result<Self> {
        let home = tempfile::tempdir()?;
        let cli = Self::at(home.path())?;
        Ok(Self { _temporary: Some(Arc::new(home)), ..cli })
    }

    /// Uses another binary, for example of the previous release.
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

    /// Like [`UserCli::path`], as text for an argument.
    #[must_use]
    pub fn text(&self, name: &str) -> String {
        self.path(name).display().to_string()
    }

    /// Writes a file to which only its owner has access.
    pub fn secret(&self, name: &str, content: &str) -> Result<()> {
        fs::write(self.path(name), content)?;
        Ok(fs::set_permissions(self.path(name), fs::Permissions::from_mode(0o600))?)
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
        // Lets any suite run its workloads from bundles.
        let applies_files = arguments.contains(&"apply") && arguments.contains(&"-f");
        if applies_files && std::env::var_os("VERBUND_KIT_SEAL").is_some() {
            command.arg("--seal");
        }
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

    /// Like [`UserCli::command`], without a source of passphrases.
    #[must_use]
    pub fn bare_command(&self, arguments: &[&str]) -> Command {
        let mut command = self.command(arguments);
        command.env_remove("VERBUND_PASSPHRASE_SOURCE");
        command
    }

    /// Starts a command in the background, and appends its output to `log`.
    pub fn spawn(&self, arguments: &[&str], log: &Path) -> Result<Process> {
        let name = format!("verbund {}", arguments.join(" "));
        Process::spawn(&name, &mut self.command(arguments), log)
    }

    /// Like [`UserCli::say`], but panics if the binary cannot be started.
    pub fn call(&self, arguments: &[&str]) -> Said {
        self.say(arguments).unwrap_or_else(|error| panic!("{error:#}"))
    }

    /// Like [`UserCli::call`], without a source of passphrases.
    pub fn bare(&self, arguments: &[&str]) -> Said {
        Said::of(&mut self.bare_command(arguments)).unwrap_or_else(|error| panic!("{error:#}"))
    }

    /// Repeats a command until its output meets the condition. Panics, with the ends of the logs,
    /// after [`WAIT_TIMEOUT`].
    #[track_caller]
    pub fn until(&self, arguments: &[&str], wanted: impl Fn(&Said) -> bool) -> Said {
        match Said::until(&mut self.command(arguments), wanted) {
            Ok(said) => said,
            Err(error) => panic!("{error:#}\n{}", self.logs()),
        }
    }

    /// Returns the ends of the logs in the user's home: `*.log`, and `*/log` of sites.
    fn logs(&self) -> String {
        let paths = fs::read_dir(&self.home).into_iter().flatten().flatten();
        let paths = paths.map(|entry| entry.path()).flat_map(|path| [path.join("log"), path]);
        paths
            .filter(|path| path.ends_with("log") || path.extension().is_some_and(|e| e == "log"))
            .filter(|path| path.is_file())
            .map(|path| format!("--- {}\n{}", path.display(), tail(&path)))
            .collect::<Vec<_>>()
            .join("\n")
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
        let path = self.text(name);
        self.run(&["keys", "new", "--kind", kind, "--out", &path])?;
        Ok(self.run(&["keys", "show", &path, "-o", "name"])?.trim().to_owned())
    }
}
