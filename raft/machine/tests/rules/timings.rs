//! The timings with which a federation begins.

use verbund_identity::Genesis;
use verbund_lease::LeaseSettings;
use verbund_machine::{GenesisError, State};
use verbund_model::resource::{Timings, TimingsProfile};

use crate::federation::Federation;

fn founded(timings: Option<Timings>) -> Result<State, GenesisError> {
    State::from_genesis(&Genesis { timings, ..Federation::new().founders.genesis(2) }.to_bytes())
}

#[test]
fn genesis_sets_the_first_timings() {
    for profile in TimingsProfile::ALL {
        let state = founded(Some((*profile).into())).unwrap();
        assert_eq!(state.timings().value.timings.profile(), Some(*profile));
    }
}

#[test]
fn genesis_with_an_unsafe_margin_is_rejected() {
    let timings = Timings { margin: 1_600, ..TimingsProfile::Standard.into() };
    assert!(matches!(founded(Some(timings)), Err(GenesisError::Rule { field: "timings", .. })));
}

#[test]
fn older_federation_stays_quick_after_an_upgrade() {
    let mut federation = Federation::new();
    assert!(!String::from_utf8_lossy(federation.state.genesis()).contains("timings"));

    federation.switch_all_on();
    assert_eq!(federation.state.timings().value.timings.profile(), Some(TimingsProfile::Quick));
}

#[test]
fn standard_profile_leaves_room_for_a_cut_of_six_seconds() {
    // After the cut, a new connection may need two more seconds (architecture/lease.md).
    let (gap, heartbeat) = (6_000 + 2_200, 400);
    let holds = |profile: TimingsProfile| {
        let timings = Timings::from(profile);
        let used = LeaseSettings { stop_budget: 4_000, ..LeaseSettings::default() }.used();
        [
            heartbeat + gap < u64::from(timings.unreachable_after),
            used + gap < u64::from(timings.lease),
        ]
    };
    assert_eq!(holds(TimingsProfile::Standard), [true; 2]);
    assert_eq!(holds(TimingsProfile::Quick), [false; 2], "the positive control");
}
