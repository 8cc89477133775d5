//! Shared by all commands: global options, the output, and the client of the chosen context.

use std::cell::RefCell;
use std::io::{self, BufRead as _, IsTerminal as _, Read as _, Write as _};
use std::sync::Arc;

use verbund_api::ProblemKind;
use verbund_api::port::Consistency;
use verbund_client::context::{Context, Contexts};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::paths::Paths;
use verbund_client::{Change, Client, Settings, say};
use verbund_keys::PassphraseSource;
use verbund_model::Accepted;
use verbund_model::resource::Policy;
use verbund_model::view::Kind;
use verbund_operations::changes::outcome;
use verbund_operations::members::job::{Access, Job};
use verbund_site::passphrases::Passphrases;
use verbund_texts::t;
use verbund_view::clean_line;

use crate::cli::{self, Global};
use crate::output::Output;

/// Maximum length of a typed or pasted line, in bytes.
const MAX_LINE: u64 = 64 * 1024;

/// Messages use this name for the context of a job.
const JOB: &str = "VERBUND_PORTAL";

/// One run of a client command.
pub struct App {
    pub global: Global,
    pub output: Output,
    /// True if the command line names the source of passphrases. False if a variable does.
    source_said: bool,
    used: RefCell<Option<Arc<Client>>>,
    job: RefCell<Option<Arc<Client>>>,
}

impl App {
    /// `source_said` is true if the command line names the source of passphrases, and false if a
    /// variable does.
    #[must_use]
    pub fn new(global: Global, source_said: bool) -> Self {
        let output = Output::new(global.output);
        Self { global, output, source_said, used: RefCell::default(), job: RefCell::default() }
    }

    pub fn paths(&self) -> Result<Paths, Failure> {
        Paths::from_environment()
    }

    /// Returns the chosen context with its name.
    pub fn context(&self) -> Result<(String, Context), Failure> {
        let contexts = Contexts::read(&self.paths()?.contexts())?;
        let (name, context) = contexts.choose(self.global.context.as_deref())?;
        Ok((name.to_owned(), context.clone()))
    }

    /// Returns a client of the chosen context, or of the job that runs this command.
    pub fn client(&self) -> Result<Arc<Client>, Failure> {
        if let Some(job) = self.job()? {
            return Ok(job);
        }

        let (name, context) = self.context()?;
        let client = Arc::new(self.client_of(&name, context, self.paths()?));
        self.used.replace(Some(Arc::clone(&client)));
        Ok(client)
    }

    /// Like [`Self::client`], but returns `None` if there is no such context.
    pub fn client_if_any(&self) -> Result<Option<Arc<Client>>, Failure> {
        if self.job()?.is_none() {
            // A service may have no home directory.
            let Ok(paths) = self.paths() else { return Ok(None) };
            if Contexts::read(&paths.contexts())?.choose(self.global.context.as_deref()).is_err() {
                return Ok(None);
            }
        }
        self.client().map(Some)
    }

    /// Signs in, if the environment is that of a pipeline's job and no context is named.
    fn job(&self) -> Result<Option<Arc<Client>>, Failure> {
        if self.global.context.is_some() || self.job.borrow().is_some() {
            return Ok(self.job.borrow().clone());
        }
        let Some(job) = Job::from_environment()? else { return Ok(None) };

        // Callers are not async, and a runtime cannot be entered from within another one.
        let paths = self.paths()?;
        let sign_in = || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            runtime.block_on(job.sign_in(&paths))
        };
        let Access { author, signed_in, is_new } = std::thread::scope(|scope| {
            scope.spawn(sign_in).join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        })?;

        if is_new {
            let (user, source) =
                (format!("{}.{}", signed_in.organisation, signed_in.user), &signed_in.source);
            say(&clean_line(&match source.as_str() {
                "" => t!("job-signed-in", user = user),
                source => t!("job-signed-in-for", user = user, source = source),
            }));
        }
        let client = self.client_of(JOB, signed_in.context()?, paths).with_author(author);
        Ok(Some(Arc::clone(self.job.borrow_mut().insert(Arc::new(client)))))
    }

    /// Adds to a failure about a missing resource that it may only be hidden from this key.
    pub async fn with_share(&self, failure: Failure) -> Failure {
        let client = self.used.borrow().clone().or_else(|| self.job.borrow().clone());
        let Some(client) = client.filter(|_| failure.kind() == Some(ProblemKind::NotFound)) else {
            return failure;
        };

        // Only some refusals name the share, but the answer to any lookup does.
        if client.share().is_none() {
            let _answer = client.get_stale(Kind::Policy, Policy::FEDERATION).await;
        }
        if client.sees_part() { failure.and_remedy(&t!("access-maybe-hidden")) } else { failure }
    }

    /// Updates what the context knows about other sites. Called after each successful command.
    pub async fn keep_learning(&self) {
        let client = self.used.take();
        if let Some(client) = client {
            client.keep_learning().await;
        }
    }

    #[must_use]
    pub fn client_of(&self, name: &str, context: Context, paths: Paths) -> Client {
        let consistency = match self.global.consistency {
            Some(cli::Consistency::Stale) => Consistency::Stale,
            Some(cli::Consistency::Linearizable) | None => Consistency::Linearizable,
        };
        let (passphrase, deadline) = (self.passphrase(), self.global.deadline.map(|span| span.0));
        Client::new(name, context, paths, Settings { passphrase, deadline, consistency })
    }

    /// Returns the source of passphrases, by default a prompt.
    #[must_use]
    pub fn passphrase(&self) -> PassphraseSource {
        self.global.passphrase_source.clone().unwrap_or(PassphraseSource::Prompt)
    }

    /// Returns the source of passphrases for operations that also open a site's keys.
    #[must_use]
    pub fn passphrases(&self) -> Passphrases {
        Passphrases { own: self.passphrase(), is_said: self.source_said }
    }

    /// Asks the user for confirmation, unless `yes` is set. Fails if the user declines, or if there
    /// is no terminal.
    pub fn confirm(&self, question: &str, yes: bool) -> Result<(), Failure> {
        if yes {
            return Ok(());
        }
        if !io::stdin().is_terminal() {
            return Err(Failure::usage(t!("confirm-nobody")).remedy(t!("confirm-nobody-remedy")));
        }
        let mut talk = io::stderr().lock();
        write!(talk, "{question} {} ", t!("confirm-choice"))?;
        talk.flush()?;
        let mut line = String::new();
        io::stdin().lock().read_line(&mut line)?;
        let answer = line.trim().to_lowercase();
        if is_yes(&answer) { Ok(()) } else { Err(Failure::new(t!("confirm-refused"))) }
    }

    /// Asks a question and reads the answer from standard input. Fails if it is empty, with
    /// `remedy` as advice.
    pub fn ask(&self, question: &str, remedy: &str) -> Result<String, Failure> {
        let mut talk = io::stderr().lock();
        write!(talk, "{question} ")?;
        talk.flush()?;
        let mut line = String::new();
        io::stdin().lock().take(MAX_LINE).read_line(&mut line)?;
        match line.trim() {
            "" => Err(Failure::usage(t!("ask-nothing")).remedy(remedy)),
            answer => Ok(answer.to_owned()),
        }
    }

    /// Submits a change and prints the result. Returns [`Exit::Waiting`] if other people must
    /// approve it.
    pub async fn change(&self, client: &Client, change: Change) -> Result<Exit, Failure> {
        let about = change.about.clone();
        let accepted = client.write_if(change).await?;
        self.tell(&about, &accepted, None)
    }

    /// Prints the result of a change. If other people must approve it, also prints the command for
    /// that, which is by default the one for proposals.
    pub fn tell(
        &self,
        about: &str,
        accepted: &Accepted,
        approval: Option<String>,
    ) -> Result<Exit, Failure> {
        self.output.value(accepted, || outcome(about, accepted, approval) + "\n")?;
        Ok(if matches!(accepted, Accepted::Waiting { .. }) { Exit::Waiting } else { Exit::Ok })
    }
}

/// Returns true for "yes" and its first letter, in the language of the process and in English.
fn is_yes(answer: &str) -> bool {
    [t!("confirm-yes").as_str(), "yes"]
        .iter()
        .any(|yes| answer == *yes || (answer.len() == 1 && yes.starts_with(answer)))
}
