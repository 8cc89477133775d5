//! `verbund describe timings` and `verbund federation set-timings`: the duration of leases, the
//! time until a site counts as lost, and how long a failover takes with them.

use clap::Args;
use clap_complete::ArgValueCandidates;
use serde::Serialize;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::resource::{Timings, TimingsInForce, TimingsProfile};
use verbund_operations::action::Risk as _;
use verbund_operations::documents::duration::Span;
use verbund_operations::documents::values;
use verbund_operations::members::timings::{Request, current, preview};
use verbund_texts::t;
use verbund_view::Table;

use crate::app::App;
use crate::cli::{Confirm, candidates};

/// Time for the voters' statements, the verdict and the activation elsewhere, after lease and
/// margin, in milliseconds.
const ACTIVATION: u64 = 2_000;

/// `federation set-timings`: values without an option are those of the profile, or stay the same.
#[derive(Args, Clone)]
pub struct FederationSetTimings {
    #[arg(long, value_name = "NAME", value_parser = values::timings_profile, add = ArgValueCandidates::new(candidates::timings_profiles))]
    pub profile: Option<TimingsProfile>,
    #[arg(long, value_name = "TIME")]
    pub lease: Option<Span>,
    #[arg(long, value_name = "TIME")]
    pub margin: Option<Span>,
    #[arg(long, value_name = "PPM")]
    pub drift: Option<u32>,
    #[arg(long, value_name = "TIME")]
    pub unreachable_after: Option<Span>,
    #[arg(long, value_name = "TIME")]
    pub returned_after: Option<Span>,
    #[arg(long, value_name = "BOOL")]
    pub one_liar: Option<bool>,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// The timings in force, and what follows from them.
#[derive(Serialize)]
struct Shown<'a> {
    #[serde(flatten)]
    in_force: &'a TimingsInForce,
    /// How long a daemon may take for an announced restart before its site counts as lost, in
    /// milliseconds.
    restart: u64,
    /// `null` if the durations are the federation's own.
    profile: Option<TimingsProfile>,
}

pub async fn describe_timings(app: &App) -> Result<Exit, Failure> {
    let client = app.client()?;
    let current = current(&client).await?;

    let shown = Shown {
        in_force: &current,
        restart: current.timings.restart(),
        profile: current.timings.profile(),
    };
    app.output.value(&shown, || screen(&current.timings, Some(&current)))?;
    Ok(Exit::Ok)
}

pub async fn set_timings(app: &App, set: FederationSetTimings) -> Result<Exit, Failure> {
    let request = Request {
        profile: set.profile,
        lease: set.lease,
        margin: set.margin,
        drift: set.drift,
        unreachable_after: set.unreachable_after,
        returned_after: set.returned_after,
        one_liar: set.one_liar,
    };
    let client = app.client()?;
    let preview = preview(&client, &request).await?;

    say(&screen(&preview.timings, None));
    for risk in &preview.risks {
        say(&risk.text());
    }
    app.confirm(&t!("confirm-timings"), set.confirm.yes)?;

    app.change(&client, preview.change()).await
}

fn screen(timings: &Timings, in_force: Option<&TimingsInForce>) -> String {
    let ms = |value: u32| format!("{value} ms");
    let mut table = Table::plain();
    table.row(vec![t!("timings-lease"), ms(timings.lease)]);
    let least = timings.least_margin().unwrap_or(u64::MAX);
    table.row(vec![
        t!("timings-margin-row"),
        t!("timings-margin-value", margin = timings.margin, least = least),
    ]);
    table.row(vec![t!("timings-drift-row"), t!("timings-drift-value", drift = timings.drift)]);
    table.row(vec![t!("timings-unreachable"), ms(timings.unreachable_after)]);
    table.row(vec![t!("timings-restart"), format!("{} ms", timings.restart())]);
    table.row(vec![t!("timings-returned"), ms(timings.returned_after)]);
    let liar = if timings.one_liar { t!("word-yes") } else { t!("word-no") };
    table.row(vec![t!("timings-liar"), liar]);
    if let Some(before) = in_force.filter(|in_force| in_force.lease_before > 0) {
        table.row(vec![t!("timings-before"), ms(before.lease_before)]);
    }

    let sum = u64::from(timings.lease) + u64::from(timings.margin) + ACTIVATION;
    let seconds = |ms: u64| format!("{}.{}", ms / 1_000, ms % 1_000 / 100);
    let text = table.render();
    let profile =
        timings.profile().map_or_else(|| t!("timings-own"), |profile| profile.to_string());
    format!(
        "{text}\n{}: {profile}\n{}\n",
        t!("timings-profile"),
        t!(
            "timings-sum",
            lease = seconds(timings.lease.into()),
            margin = seconds(timings.margin.into()),
            sum = seconds(sum)
        )
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn screen_shows_the_time_of_a_failover() {
        let text = screen(&Timings::default(), None);
        assert!(text.contains("12.0"), "{text}");
    }
}
