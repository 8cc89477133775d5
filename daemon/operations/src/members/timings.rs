//! Timings: the duration of leases, and the time until a site counts as lost.

use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource};
use verbund_model::resource::{Action, Timings, TimingsInForce, TimingsProfile};
use verbund_model::view::Kind;
use verbund_texts::t;

use crate::action::{self, Loss};
use crate::documents::duration::Span;
use crate::members::proposal::propose;

/// Changes to the timings. Values that are `None` are those of the profile, or stay the same.
#[derive(Clone, Debug, Default)]
pub struct Request {
    pub profile: Option<TimingsProfile>,
    pub lease: Option<Span>,
    pub margin: Option<Span>,
    pub drift: Option<u32>,
    pub unreachable_after: Option<Span>,
    pub returned_after: Option<Span>,
    pub one_liar: Option<bool>,
}

#[derive(Debug)]
pub struct Preview {
    pub timings: Timings,
    pub risks: Vec<Risk>,
}

/// A way in which safe timings may still stop workloads that ran well before.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Risk {
    ShorterLease,
    /// A lease ends before its site counts as lost.
    LeaseEndsFirst,
}

impl action::Risk for Risk {
    fn loss(&self) -> Option<Loss> {
        None
    }

    fn text(&self) -> String {
        match self {
            Self::ShorterLease => t!("timings-lease-shorter"),
            Self::LeaseEndsFirst => t!("timings-lease-ends-first"),
        }
    }
}

/// Applies the request to the timings in force. Fails if the result is not safe.
pub async fn preview(client: &Client, request: &Request) -> Result<Preview, Failure> {
    let before = current(client).await?.timings;
    let timings = changed(before, request)?;
    check(&timings)?;
    Ok(Preview { risks: risks(&before, &timings), timings })
}

impl Preview {
    #[must_use]
    pub fn change(&self) -> Change {
        propose(t!("about-timings"), Action::SetTimings { timings: self.timings })
    }
}

/// Returns the timings in force, or the defaults if the federation has never set any.
pub async fn current(client: &Client) -> Result<TimingsInForce, Failure> {
    let found = client.get(Kind::Timings, "timings").await?;
    found.map_or_else(|| Ok(TimingsInForce::default()), |read| from_resource(&read.value))
}

fn changed(timings: Timings, set: &Request) -> Result<Timings, Failure> {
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

fn risks(before: &Timings, after: &Timings) -> Vec<Risk> {
    let shorter = (after.lease < before.lease).then_some(Risk::ShorterLease);
    let ends_first = (after.lease <= after.unreachable_after).then_some(Risk::LeaseEndsFirst);
    shorter.into_iter().chain(ends_first).collect()
}

#[cfg(test)]
mod tests {
    use verbund_client::exit::Exit;

    use super::*;

    #[test]
    fn unsafe_margin_is_rejected() {
        let timings = Timings::default();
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
        assert!(risks(&quick, &standard).is_empty() && risks(&quick, &quick).is_empty());
        assert_eq!(risks(&standard, &quick), [Risk::ShorterLease]);

        let patient = Timings { unreachable_after: 60_000, ..standard };
        assert_eq!(risks(&standard, &patient), [Risk::LeaseEndsFirst]);
    }

    #[test]
    fn timings_without_an_option_stay_the_same() {
        let set =
            Request { lease: Some("20s".parse().unwrap()), drift: Some(1), ..Request::default() };
        let timings = changed(Timings::default(), &set).unwrap();
        assert_eq!(timings, Timings { lease: 20_000, drift: 1, ..Timings::default() });

        // Options override a profile, and a profile does not weaken the protection against a lying
        // voter.
        let (strict, profile) = (Timings { one_liar: true, ..timings }, TimingsProfile::Standard);
        let timings = changed(strict, &Request { profile: Some(profile), ..set }).unwrap();
        assert_eq!(timings, Timings { lease: 20_000, drift: 1, one_liar: true, ..profile.into() });
    }
}
