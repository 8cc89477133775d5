//! `verbund submit FILE`: submits a directive to all sites that the context knows, and shows which
//! of them enforce it. This needs neither a login nor a quorum.

use std::time::Duration;

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_identity::Directive;
use verbund_identity::directive::from_file;
use verbund_machine::Impact;
use verbund_model::SiteName;
use verbund_model::view::Kind;
use verbund_operations::documents::duration::Span;
use verbund_operations::members::checklist::Checklist;
use verbund_operations::members::directive::signing::Received;
use verbund_operations::members::directive::submit::{Progress, Submission};
use verbund_operations::members::directive::{self, submit};
use verbund_operations::members::exclusion::Unchanged;
use verbund_texts::t;
use verbund_view::directives;

use crate::app::App;

/// Default time to wait for receipts.
const WAIT: Duration = Duration::from_secs(30);
const CHECKLIST_TIMEOUT: Duration = Duration::from_secs(5);

/// Submits the content of a directive's file.
pub async fn submit(
    app: &App,
    file: &[u8],
    sites: &[SiteName],
    wait: Option<Span>,
) -> Result<Exit, Failure> {
    let client = app.client()?;
    let received = Received::new(from_file(file)?, &client, &app.context()?.0)?;
    everywhere(app, &client, &received, None, sites, wait).await
}

/// Submits a directive to `sites`, or to all sites that the context knows, and shows which of them
/// enforce it.
pub async fn everywhere(
    app: &App,
    client: &Client,
    received: &Received,
    impact: Option<&Impact>,
    sites: &[SiteName],
    wait: Option<Span>,
) -> Result<Exit, Failure> {
    let submitted = Submitted::follow(client, received, sites, wait).await?;
    app.output.value(submitted.progress(), || submitted.receipts())?;
    submitted.advise(app, client, received.directive(), impact).await?;
    Ok(if submitted.is_finished { Exit::Ok } else { Exit::Warnings })
}

/// A directive that is in force at one of the remaining sites, at least.
pub struct Submitted {
    submission: Submission,
    /// True if every site enforces it, and the log contains it.
    is_finished: bool,
}

impl Submitted {
    /// Submits a directive, and waits for the receipts until `wait` is over or the user interrupts.
    pub async fn follow(
        client: &Client,
        received: &Received,
        sites: &[SiteName],
        wait: Option<Span>,
    ) -> Result<Self, Failure> {
        say(&t!("directive-hands-in", what = directive::act(&received.directive().order)));
        let mut submission = submit::submit(client, received, sites, &say).await?;
        let is_finished = tokio::select! {
            finished = submission.follow(wait.map_or(WAIT, |span| span.0), &say) => finished,
            _ = tokio::signal::ctrl_c() => false,
        };
        Ok(Self { submission, is_finished })
    }

    pub const fn progress(&self) -> &Progress {
        &self.submission.progress
    }

    /// Returns the table of receipts.
    pub fn receipts(&self) -> String {
        let view = self.progress().directive.as_ref();
        view.map(|view| directives::receipts(view).render()).unwrap_or_default()
    }

    /// Returns `None` if the checklist cannot be read at once. Submitting needs neither a login nor
    /// a quorum, so it waits for neither.
    async fn checklist(&self, client: &Client) -> Option<Checklist> {
        let view = self.progress().directive.as_ref();
        let hash = view.filter(|view| view.recorded && client.can_read_unattended())?.hash;
        let read = async {
            client.list(Kind::Directive).await?;
            Checklist::read_all(client).await
        };
        let all = tokio::time::timeout(CHECKLIST_TIMEOUT, read).await.ok()?.ok()?;
        all.into_iter().find(|one| one.excluded.hash == hash)
    }

    /// Prints which sites have not confirmed the directive, and what is left to do.
    pub async fn advise(
        &self,
        app: &App,
        client: &Client,
        directive: &Directive,
        impact: Option<&Impact>,
    ) -> Result<(), Failure> {
        if let Some(view) = &self.progress().directive {
            say(&directives::open(view));
        }
        if directive.order.recovery().is_some() {
            say(&t!("recover-still-to-do"));
            return Ok(());
        }
        if let Some(repair) = directive.order.repair() {
            if !repair.roots().is_empty() {
                say(&t!("repair-roots-next"));
            }
            return Ok(());
        }

        let checklist = self.checklist(client).await;
        directives::still_to_do(directive.number, checklist.as_ref())
            .iter()
            .for_each(|line| say(line));
        let unchanged = match impact {
            Some(impact) => {
                verbund_operations::unread::or_warn(Unchanged::read(client, impact).await)
            }
            None => Unchanged::default(),
        };
        for owner in unchanged.owners.keys() {
            say(&t!("directive-owner-stays", organisation = owner.as_str()));
        }
        crate::audit::report::advise(directive.number);
        if let Some(site) = self.submission.excluded_own_site().await {
            say(&t!("directive-own-site", context = app.context()?.0, site = site.as_str()));
        }
        Ok(())
    }
}
