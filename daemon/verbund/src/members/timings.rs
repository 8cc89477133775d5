//! `verbund describe timings` and `verbund federation set-timings`: the duration of leases, the
//! time until a site counts as lost, and how long a failover takes with them.

use clap::Args;
use clap_complete::ArgValueCandidates;
use serde::Serialize;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, say};
use verbund_model::Command;
use verbund_model::resource::{Action, Timings, TimingsInForce, TimingsProfile};
use verbund_model::view::Kind;
use verbund_operations::changes::change;
use verbund_operations::documents::duration::Span;
use verbund_operations::documents::values;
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
    let client = app.client()?;
    let current = current(&client).await?;

    let yes = set.confirm.yes;
    let timings = changed(current.timings, set)?;
    check(&timings)?;

    say(&screen(&timings, None));
    for warning in warnings(&current.timings, &timings) {
        say(&warning);
    }
    app.confirm(&t!("confirm-timings"), yes)?;
    let action = Action::SetTimings { timings };
    app.change(&client, change(t!("about-timings"), Command::Propose { action })).await
}

/// Returns the timings in force, or the defaults if the federation has never set any.
async fn current(client: &Client) -> Result<TimingsInForce, Failure> {
    let found = client.get(Kind::Timings, "timings").await?;
    found.map_or_else(|| Ok(TimingsInForce::default()), |read| from_resource(&read.value))
}

fn changed(timings: Timings, set: FederationSetTimings) -> Result<Timings, Failure> {
    let timings = set.profile.map_or(timings, |profile| timings.with_profile(profile));
    let millis = |span: Option<Span>, before: u32| match span {
        None => Ok(before),
        Some(span) => u32::try_from(span.millis()).map_err(|_| Failure::usage(t!("timings-long"))),
    };
    Ok(Timings {
        lease: millis(set.lease, timings.lease)?,
        margin: millis(set.margin, timings.margin)?,
        drift: set.drift.unwrap_or(timings.drift),
        unreachable_after: millis(set.unreachable_after, timings.unreachable_after)?,
        returned_after: millis(set.returned_after, timings.returned_after)?,
        one_liar: set.one_liar.unwrap_or(timings.one_liar),
    })
}

/// Fails if the margin is so small that two copies could run (lease.md, Numbers).
fn check(timings: &Timings) -> Result<(), Failure> {
    match timings.least_margin() {
        Some(least) if least <= u64::from(timings.margin) => Ok(()),
        Some(least) => Err(Failure::usage(t!(
            "timings-margin",
            margin = timings.margin,
            lease = timings.lease,
            drift = timings.drift,
            least = least
        ))),
        None => Err(Failure::usage(t!("timings-drift", drift = timings.drift))),
    }
}

/// Returns how safe timings may still stop workloads that ran well before.
fn warnings(before: &Timings, after: &Timings) -> Vec<String> {
    let shorter = (after.lease < before.lease).then(|| t!("timings-lease-shorter"));
    let ends_first =
        (after.lease <= after.unreachable_after).then(|| t!("timings-lease-ends-first"));
    shorter.into_iter().chain(ends_first).collect()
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
    fn unsafe_margin_is_rejected() {
        let timings = Timings::default();
        assert!(screen(&timings, None).contains("12.0"), "{}", screen(&timings, None));
        check(&timings).unwrap();
        let least = u32::try_from(timings.least_margin().unwrap()).unwrap();
        check(&Timings { margin: least, ..timings }).unwrap();
        let refused = check(&Timings { margin: least - 1, ..timings }).unwrap_err();
        assert_eq!(refused.exit(), Exit::Usage);
        assert!(refused.to_string().contains(&least.to_string()), "{refused}");
        assert!(check(&Timings { drift: 1_000_000, ..timings }).is_err());
    }

    #[test]
    fn short_lease_gets_a_warning() {
        let (standard, quick) = (TimingsProfile::Standard.into(), TimingsProfile::Quick.into());
        assert!(warnings(&quick, &standard).is_empty() && warnings(&quick, &quick).is_empty());
        assert_eq!(warnings(&standard, &quick), [t!("timings-lease-shorter")]);

        let patient = Timings { unreachable_after: 60_000, ..standard };
        assert_eq!(warnings(&standard, &patient), [t!("timings-lease-ends-first")]);
    }

    #[test]
    fn timings_without_an_option_stay_the_same() {
        let set = FederationSetTimings {
            profile: None,
            lease: Some("20s".parse().unwrap()),
            margin: None,
            drift: Some(1),
            unreachable_after: None,
            returned_after: None,
            one_liar: None,
            confirm: crate::cli::Confirm::default(),
        };
        let timings = changed(Timings::default(), set.clone()).unwrap();
        assert_eq!(timings, Timings { lease: 20_000, drift: 1, ..Timings::default() });

        // Options override a profile, and a profile does not weaken the protection against a lying
        // voter.
        let (strict, profile) = (Timings { one_liar: true, ..timings }, TimingsProfile::Standard);
        let timings =
            changed(strict, FederationSetTimings { profile: Some(profile), ..set }).unwrap();
        assert_eq!(timings, Timings { lease: 20_000, drift: 1, one_liar: true, ..profile.into() });
    }
}
