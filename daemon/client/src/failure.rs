//! The failure of a command. It contains the attempt, the problem and the remedy.

use std::fmt;

use verbund_api::ProblemKind;
use verbund_texts::t;

use crate::exit::Exit;

/// A command's failure, as the user sees it.
#[derive(Debug)]
pub struct Failure {
    exit: Exit,
    problem: String,
    remedy: Option<String>,
    kind: Option<ProblemKind>,
    is_unreachable: bool,
}

impl Failure {
    /// Creates a failure. `problem` describes the attempt and the problem.
    pub fn new(problem: impl Into<String>) -> Self {
        Self {
            exit: Exit::Error,
            problem: problem.into(),
            remedy: None,
            kind: None,
            is_unreachable: false,
        }
    }

    /// Creates a failure for an invalid command line.
    pub fn usage(problem: impl Into<String>) -> Self {
        Self { exit: Exit::Usage, ..Self::new(problem) }
    }

    /// Creates a failure from an error of a library or of this program itself.
    pub fn internal(error: impl fmt::Display) -> Self {
        Self::new(error.to_string())
    }

    /// Creates a failure that prints nothing and exits with 0.
    #[must_use]
    pub const fn silent() -> Self {
        Self {
            exit: Exit::Ok,
            problem: String::new(),
            remedy: None,
            kind: None,
            is_unreachable: false,
        }
    }

    /// Sets the remedy.
    #[must_use]
    pub fn remedy(mut self, remedy: impl Into<String>) -> Self {
        self.remedy = Some(remedy.into());
        self
    }

    /// Adds another remedy.
    #[must_use]
    pub fn and_remedy(mut self, more: &str) -> Self {
        self.remedy =
            Some(self.remedy.map_or_else(|| more.to_owned(), |first| format!("{first}\n  {more}")));
        self
    }

    /// Sets the exit code (default: 1).
    #[must_use]
    pub const fn exit_with(mut self, exit: Exit) -> Self {
        self.exit = exit;
        self
    }

    /// Sets the kind of problem, by which programs decide what to do.
    #[must_use]
    pub const fn of_kind(mut self, kind: ProblemKind) -> Self {
        self.kind = Some(kind);
        self
    }

    /// Returns `None` for failures on this machine, and for answers that cannot be read.
    #[must_use]
    pub const fn kind(&self) -> Option<ProblemKind> {
        self.kind
    }

    /// Notes whether no site has answered at all.
    #[must_use]
    pub(crate) const fn unreachable(mut self, is_unreachable: bool) -> Self {
        self.is_unreachable = is_unreachable;
        self
    }

    /// Returns true if no site has answered. The federation itself may have a quorum.
    #[must_use]
    pub const fn is_unreachable(&self) -> bool {
        self.is_unreachable
    }

    /// Returns true if the federation could not answer, and may do so later.
    #[must_use]
    pub fn is_passing(&self) -> bool {
        self.kind.is_some_and(|kind| kind.status().is_server_error())
    }

    /// Returns the problem without the remedy.
    #[must_use]
    pub fn problem(&self) -> &str {
        &self.problem
    }

    /// Returns the remedies, one for each line.
    pub fn remedies(&self) -> impl Iterator<Item = &str> {
        self.remedy.iter().flat_map(|remedy| remedy.lines().map(str::trim))
    }

    #[must_use]
    pub const fn exit(&self) -> Exit {
        self.exit
    }

    /// Prints the failure to standard error.
    pub fn report(&self) {
        if !self.problem.is_empty() {
            crate::say(&self.to_string());
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", t!("error-prefix"), self.problem)?;
        match &self.remedy {
            Some(remedy) => write!(f, "\n  {remedy}"),
            None => Ok(()),
        }
    }
}

/// Returns an error with its causes in one line, without causes that the outer error already
/// contains.
pub fn chain(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut source = error.source();
    while let Some(inner) = source {
        let inner_text = inner.to_string();
        if !text.contains(&inner_text) {
            text = format!("{text}: {inner_text}");
        }
        source = inner.source();
    }
    text
}

impl<E: std::error::Error + 'static> From<E> for Failure {
    fn from(error: E) -> Self {
        Self::new(verbund_errors::chain(&error))
    }
}
