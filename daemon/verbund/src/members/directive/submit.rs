//! `verbund submit FILE`: submits a directive to all sites that the context knows, and shows which
//! of them enforce it. This needs neither a login nor a quorum.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::join_all;
use hyper::body::Bytes;
use tokio::time::Instant;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_identity::directive::{from_file, to_file};
use verbund_machine::Impact;
use verbund_model::SiteName;
use verbund_model::resource::SignedDirective;
use verbund_operations::documents::duration::Span;
use verbund_operations::members::directive;
use verbund_operations::members::directive::submit::{Progress, REACH, follow, hand_in};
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
    everywhere(app, &*app.client()?, (&from_file(file)?, None), sites, wait).await
}

/// Submits a directive to `sites`, or to all sites that the context knows, and shows which of them
/// enforce it. Takes the directive with its impact, if that is known.
pub async fn everywhere(
    app: &App,
    client: &Client,
    (signed, impact): (&SignedDirective, Option<&Impact>),
    sites: &[SiteName],
    wait: Option<Span>,
) -> Result<Exit, Failure> {
    let directive = directive::parse(signed)?;
    if directive.federation != client.context().federation {
        return Err(Failure::new(t!("directive-other-federation", context = app.context()?.0)));
    }
    say(&t!("directive-hands-in", what = directive::act(&directive.order)));
    let mut endpoints = client.endpoints();
    if !sites.is_empty() {
        let names = join_all(
            endpoints.iter().map(|endpoint| tokio::time::timeout(REACH, endpoint.find_site())),
        )
        .await;
        let mut names = names.into_iter().map(|name| name.ok().flatten());
        endpoints.retain(|_| names.next().flatten().is_some_and(|name| sites.contains(&name)));
    }
    // The survivor decides whether a recovery is carried out, and gives a reason if not.
    let survivor = directive
        .order
        .recovery()
        .and_then(|recovery| recovery.survivors_end())
        .map(|end| &end.site);
    if endpoints
        .iter()
        .any(|endpoint| endpoint.site.is_some() && endpoint.site.as_ref() == survivor)
    {
        endpoints.retain(|endpoint| endpoint.site.as_ref() == survivor);
    }
    let bytes = Bytes::from(to_file(signed));
    let begun = Instant::now();
    let mut progress = Progress::default();
    let excluded: BTreeSet<SiteName> =
        directive.order.sites().iter().map(|site| site.site.clone()).collect();
    let mut taken = hand_in(&endpoints, &bytes, &excluded, begun, &mut progress, &say).await?;
    let end = begun + wait.map_or(WAIT, |span| span.0);
    let finished = tokio::select! {
        finished = follow(&mut taken, &bytes, (begun, end), &mut progress, &say) => finished,
        _ = tokio::signal::ctrl_c() => false,
    };
    let text = progress
        .directive
        .as_ref()
        .map(|view| directives::receipts(view).render())
        .unwrap_or_default();
    app.output.value(&progress, || text)?;
    if let Some(view) = &progress.directive {
        say(&directives::open(view));
    }
    if survivor.is_none() {
        let unchanged = match impact {
            Some(impact) => Unchanged::read(client, impact).await,
            None => Unchanged::default(),
        };
        directives::still_to_do(impact, &unchanged).iter().for_each(|line| say(line));
        crate::audit::report::advise(directive.number);
        if let Some(pinned) = endpoints.iter().find(|endpoint| endpoint.site.is_none())
            && let Some(site) = pinned.answered().await.filter(|site| excluded.contains(site))
        {
            say(&t!("directive-own-site", context = app.context()?.0, site = site.as_str()));
        }
    } else {
        say(&t!("recover-still-to-do"));
    }
    Ok(if finished { Exit::Ok } else { Exit::Warnings })
}
