//! The source of a passphrase: a user, or the system that starts an unattended daemon.

use std::ffi::OsString;
use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;
use std::sync::OnceLock;

use zeroize::Zeroizing;

use super::passphrase::{Passphrase, PassphraseError};
use crate::files::{self, FileError};

/// Maximum size of a file with a passphrase, in bytes.
const MAX_FILE: u64 = 4096;

#[derive(Debug, thiserror::Error)]
pub enum SourceError {
    #[error(
        "no source for the key's passphrase is set; use file:PATH (mode 0600), credential:NAME (systemd), env:VARIABLE \
         or prompt"
    )]
    None,
    #[error(
        "{got:?} is not a passphrase source; use file:PATH, credential:NAME, env:VARIABLE or prompt"
    )]
    Form {
        /// Truncated to 80 characters.
        got: String,
    },
    #[error(transparent)]
    File(#[from] FileError),
    #[error(
        "cannot read the systemd credential {name:?}, because $CREDENTIALS_DIRECTORY is not set; start the daemon as a \
         unit with LoadCredentialEncrypted={name}:…"
    )]
    NoCredentials { name: String },
    #[error("the environment variable {name}, which should contain the passphrase, is not set")]
    NoVariable { name: String },
    #[error(
        "cannot ask for the passphrase on the terminal: {source}; without a terminal, use file:PATH, credential:NAME \
         or env:VARIABLE"
    )]
    Prompt {
        #[source]
        source: std::io::Error,
    },
    #[error("the passphrases differ; nothing was created, try again")]
    Differ,
    #[error("{from}: {source}")]
    Unusable {
        from: String,
        #[source]
        source: PassphraseError,
    },
}

/// Whether the passphrase opens an existing key, or is chosen now. A new one is typed twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Asking {
    Existing,
    New,
}

/// A question to the user at the terminal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question<'a> {
    /// Asks for the passphrase of this key.
    Passphrase(&'a str),
    /// Asks for a passphrase for this new key.
    NewPassphrase(&'a str),
    /// Asks for the new passphrase a second time.
    Again(&'a str),
    /// Asks for the PIN of the token with this label.
    Pin(&'a str),
}

/// The function that words the questions. English is the default.
static WORDS: OnceLock<fn(Question<'_>) -> String> = OnceLock::new();

/// Sets the function that words the questions of this process, for example in the user's language.
/// Only the first call has an effect.
pub fn ask_with(words: fn(Question<'_>) -> String) {
    let _ = WORDS.set(words);
}

fn english(question: Question<'_>) -> String {
    match question {
        Question::Passphrase(what) => format!("Passphrase of {what}: "),
        Question::NewPassphrase(what) => format!("New passphrase of {what}: "),
        Question::Again(what) => format!("New passphrase of {what}, again: "),
        Question::Pin(token) => format!("PIN of the token {token}: "),
    }
}

/// Asks the user at the terminal.
fn put(question: Question<'_>) -> std::io::Result<String> {
    let words = WORDS.get().copied().unwrap_or(english);
    rpassword::prompt_password(words(question))
}

/// A source of a passphrase. Text form: `file:PATH`, `credential:NAME`, `env:VARIABLE`, `prompt`,
/// `none`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PassphraseSource {
    /// A file with mode 0600 or stricter. One line break at its end is ignored.
    File(PathBuf),
    /// A systemd credential, `$CREDENTIALS_DIRECTORY/<name>` (systemd.exec(5)).
    Credential(String),
    Environment(String),
    Prompt,
    /// No source. Keys that need a passphrase are refused, because there are no unencrypted key
    /// files.
    None,
}

/// The environment variables and the terminal, which tests replace.
struct Surroundings<'a> {
    variable: &'a dyn Fn(&str) -> Option<OsString>,
    prompt: &'a dyn Fn(Question<'_>) -> std::io::Result<String>,
}

impl PassphraseSource {
    /// Returns the passphrase. `what` names the key in the question to the user.
    pub fn obtain(&self, what: &str, asking: Asking) -> Result<Passphrase, SourceError> {
        self.obtain_from(
            what,
            asking,
            &Surroundings { variable: &|name| std::env::var_os(name), prompt: &put },
        )
    }

    /// Returns the PIN of the token with the label `token`. It always asks for an existing PIN,
    /// never for a new one.
    #[cfg(feature = "pkcs11")]
    pub(super) fn obtain_pin(&self, token: &str) -> Result<Zeroizing<Vec<u8>>, SourceError> {
        let prompt = |_: Question<'_>| put(Question::Pin(token));
        let around = Surroundings { variable: &|name| std::env::var_os(name), prompt: &prompt };
        let pin = self.obtain_from(token, Asking::Existing, &around)?;
        Ok(Zeroizing::new(pin.bytes().to_vec()))
    }

    fn obtain_from(
        &self,
        what: &str,
        asking: Asking,
        around: &Surroundings<'_>,
    ) -> Result<Passphrase, SourceError> {
        let bytes = match self {
            Self::None => return Err(SourceError::None),
            Self::File(path) => files::read_secret(path, MAX_FILE)?,
            Self::Credential(name) => {
                let directory = (around.variable)("CREDENTIALS_DIRECTORY");
                let directory =
                    directory.ok_or_else(|| SourceError::NoCredentials { name: name.clone() })?;
                // systemd protects that directory itself. The mode may have group bits, which
                // represent an access list.
                files::read_public(&PathBuf::from(directory).join(name), MAX_FILE)?.into()
            }
            Self::Environment(name) => {
                let value = (around.variable)(name)
                    .ok_or_else(|| SourceError::NoVariable { name: name.clone() })?;
                Zeroizing::new(value.into_encoded_bytes())
            }
            Self::Prompt => prompt(what, asking, around)?,
        };

        let unusable = |source| SourceError::Unusable { from: self.to_string(), source };
        let passphrase = Passphrase::from_line(bytes).map_err(unusable)?;
        if asking == Asking::New {
            passphrase.check_new().map_err(unusable)?;
        }
        Ok(if *self == Self::Prompt {
            passphrase
        } else {
            passphrase.with_origin(self.to_string())
        })
    }
}

fn prompt(
    what: &str,
    asking: Asking,
    around: &Surroundings<'_>,
) -> Result<Zeroizing<Vec<u8>>, SourceError> {
    let ask = |question: Question<'_>| match (around.prompt)(question) {
        Ok(typed) => Ok(Zeroizing::new(typed.into_bytes())),
        Err(source) => Err(SourceError::Prompt { source }),
    };
    if asking == Asking::Existing {
        return ask(Question::Passphrase(what));
    }
    let first = ask(Question::NewPassphrase(what))?;
    // Check it first, before the user has to type it again.
    let checked =
        Passphrase::from_line(first.clone()).and_then(|passphrase| passphrase.check_new());
    checked.map_err(|source| SourceError::Unusable {
        from: PassphraseSource::Prompt.to_string(),
        source,
    })?;
    if ask(Question::Again(what))? == first { Ok(first) } else { Err(SourceError::Differ) }
}

impl fmt::Display for PassphraseSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File(path) => write!(f, "file:{}", path.display()),
            Self::Credential(name) => write!(f, "credential:{name}"),
            Self::Environment(name) => write!(f, "env:{name}"),
            Self::Prompt => f.write_str("prompt"),
            Self::None => f.write_str("none"),
        }
    }
}

impl FromStr for PassphraseSource {
    type Err = SourceError;

    fn from_str(text: &str) -> Result<Self, SourceError> {
        // A credential is a single file name, so it cannot lead out of its directory.
        let is_name = |name: &str| {
            !name.is_empty() && !name.contains(['/', '\0']) && name != "." && name != ".."
        };
        match text.split_once(':') {
            Some(("file", path)) if !path.is_empty() => Ok(Self::File(path.into())),
            Some(("credential", name)) if is_name(name) => Ok(Self::Credential(name.to_owned())),
            Some(("env", name)) if !name.is_empty() && !name.contains(['=', '\0']) => {
                Ok(Self::Environment(name.to_owned()))
            }
            None if text == "prompt" => Ok(Self::Prompt),
            None if text == "none" => Ok(Self::None),
            _ => Err(SourceError::Form { got: text.chars().take(80).collect() }),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;
    use crate::custody::KdfParameters;

    fn same(a: &Passphrase, b: &str) -> bool {
        let cheap = KdfParameters { memory_kib: 8, passes: 1, lanes: 1 };
        let b = Passphrase::new(b).unwrap();
        a.derive(cheap, [1; 16]).unwrap().key == b.derive(cheap, [1; 16]).unwrap().key
    }

    fn from(
        source: &str,
        variables: &[(&str, &str)],
        typed: &[&str],
        asking: Asking,
    ) -> Result<Passphrase, SourceError> {
        let typed = RefCell::new(typed.to_vec());
        let around = Surroundings {
            variable: &|name| {
                variables.iter().find(|(n, _)| *n == name).map(|(_, v)| OsString::from(v))
            },
            prompt: &|_| {
                let mut typed = typed.borrow_mut();
                if typed.is_empty() {
                    Err(std::io::Error::other("no terminal"))
                } else {
                    Ok(typed.remove(0).to_owned())
                }
            },
        };

        source.parse::<PassphraseSource>().unwrap().obtain_from("the test's key", asking, &around)
    }

    #[test]
    fn reads_the_passphrase_from_each_source() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("secret");
        std::fs::write(&path, "from file\n").unwrap();
        std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o600)).unwrap();
        let file = format!("file:{}", path.display());
        let credentials =
            [("CREDENTIALS_DIRECTORY", dir.path().to_str().unwrap()), ("PASS", "from env")];
        assert!(same(&from(&file, &[], &[], Asking::Existing).unwrap(), "from file"));
        assert!(same(
            &from("credential:secret", &credentials, &[], Asking::Existing).unwrap(),
            "from file"
        ));
        assert!(same(&from("env:PASS", &credentials, &[], Asking::Existing).unwrap(), "from env"));
        assert!(same(&from("prompt", &[], &["typed"], Asking::Existing).unwrap(), "typed"));
        assert_eq!(
            from("env:PASS", &credentials, &[], Asking::Existing).unwrap().origin(),
            Some("env:PASS")
        );
        assert_eq!(from("prompt", &[], &["typed"], Asking::Existing).unwrap().origin(), None);
        assert!(same(
            &from("prompt", &[], &["typed at last", "typed at last"], Asking::New).unwrap(),
            "typed at last"
        ));
    }

    #[test]
    fn errors_contain_the_remedy() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("open");
        std::fs::write(&path, "x").unwrap();
        std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o640)).unwrap();
        let file = format!("file:{}", path.display());
        let missing = format!("file:{}", dir.path().join("missing").display());

        for (source, typed, asking, wanted) in [
            (file.as_str(), &[][..], Asking::Existing, "chmod 600"),
            (missing.as_str(), &[], Asking::Existing, "missing"),
            ("credential:x", &[], Asking::Existing, "LoadCredentialEncrypted"),
            ("env:NOT_THERE", &[], Asking::Existing, "NOT_THERE"),
            ("prompt", &[], Asking::Existing, "no terminal"),
            ("prompt", &["typed at last", "typed at list"], Asking::New, "differ"),
            ("prompt", &[""], Asking::Existing, "empty"),
            ("prompt", &["ÄÖÜäöüß-123"], Asking::New, "at least 12"),
            ("none", &[], Asking::Existing, "no source"),
        ] {
            let message = from(source, &[], typed, asking).unwrap_err().to_string();
            assert!(message.contains(wanted), "{source}: {message}");
        }
    }

    #[test]
    fn refused_passphrase_is_asked_for_only_once() {
        for (typed, times) in [("short", 1), ("long enough for that", 2)] {
            let asked = std::cell::Cell::new(0);
            let prompt = |_: Question<'_>| {
                asked.set(asked.get() + 1);
                Ok(typed.to_owned())
            };
            let around = Surroundings { variable: &|_| None, prompt: &prompt };
            let taken = PassphraseSource::Prompt.obtain_from("the key a", Asking::New, &around);
            assert_eq!((taken.is_ok(), asked.get()), (times == 2, times));
        }
    }

    #[test]
    fn questions_name_the_key() {
        let asked = RefCell::new(Vec::new());
        let prompt = |question: Question<'_>| {
            asked.borrow_mut().push(english(question));
            Ok("typed at last".to_owned())
        };
        let around = Surroundings { variable: &|_| None, prompt: &prompt };
        PassphraseSource::Prompt.obtain_from("the key a", Asking::New, &around).unwrap();
        PassphraseSource::Prompt.obtain_from("the key a", Asking::Existing, &around).unwrap();
        let wanted = [
            "New passphrase of the key a: ",
            "New passphrase of the key a, again: ",
            "Passphrase of the key a: ",
        ];
        assert_eq!(*asked.borrow(), wanted);
        assert_eq!(english(Question::Pin("hsm")), "PIN of the token hsm: ");
    }

    #[test]
    fn invalid_sources_do_not_parse() {
        for good in ["file:/a", "credential:a", "env:A", "prompt", "none"] {
            assert_eq!(good.parse::<PassphraseSource>().unwrap().to_string(), good);
        }
        for bad in [
            "",
            "file:",
            "credential:../a",
            "credential:..",
            "env:",
            "env:A=B",
            "prompt:",
            "hunter2",
            "unsealed",
        ] {
            assert!(bad.parse::<PassphraseSource>().is_err(), "{bad}");
        }
    }
}
