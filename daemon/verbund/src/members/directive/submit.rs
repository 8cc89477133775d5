//! `verbund submit FILE`: submits a directive to all sites that the context knows, and shows which
//! of them enforce it. This needs neither a login nor a quorum.

use std::time::Duration;

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_identity::directive::from_file;
use verbund_machine::Impact;
use verbund_model::SiteName;
use verbund_operations::documents::duration::Span;
use verbund_operations::members::directive::signing::Received;
use verbund_operations::members::directive::{self, submit};
use verbund_operations::members::exclusion::Unchanged;
use verbund_texts::t;
use verbund_view::directives;

use crate::app::App;

/// Default time to wait for receipts.
const WAIT: Duration = Duration::from_secs(30);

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
    let directive = received.directive();
    say(&t!("directive-hands-in", what = directive::act(&directive.order)));
    let mut submission = submit::submit(client, received, sites, &say).await?;
    let finished = tokio::select! {
        finished = submission.follow(wait.map_or(WAIT, |span| span.0), &say) => finished,
        _ = tokio::signal::ctrl_c() => false,
    };

    let view = submission.progress.directive.as_ref();
    let text = view.map(|view| directives::receipts(view).render()).unwrap_or_default();
    app.output.value(&submission.progress, || text)?;
    if let Some(view) = view {
        say(&directives::open(view));
    }

    if directive.order.recovery().is_some() {
        say(&t!("recover-still-to-do"));
    } else {
        let unchanged = match impact {
            Some(impact) => Unchanged::read(client, impact).await,
            None => Unchanged::default(),
        };
        directives::still_to_do(impact, &unchanged).iter().for_each(|line| say(line));
        crate::audit::report::advise(directive.number);
        if let Some(site) = submission.excluded_own_site().await {
            say(&t!("directive-own-site", context = app.context()?.0, site = site.as_str()));
        }
    }
    Ok(if finished { Exit::Ok } else { Exit::Warnings })
}
