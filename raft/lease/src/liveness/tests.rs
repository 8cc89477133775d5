use super::*;

const SETTINGS: LivenessSettings = LivenessSettings {
    silence: 2_000,
    steady: 5_000,
    steady_max: 15_000,
    memory: 60_000,
    stall: 1_000,
    restart: 10_000,
};

const FIRST: Start = Start { node: NodeId(1), number: 7 };
const SECOND: Start = Start { node: NodeId(1), number: 8 };

fn site() -> SiteName {
    "nord".parse().unwrap()
}

/// Lets time pass until `until` in steps of 100 ms, with a heartbeat of the site at each step if
/// `heard` is true.
fn pass(detector: &mut Liveness, now: &mut Tick, until: Tick, heard: bool) {
    while *now < until {
        *now += 100;
        if heard { detector.heard(&site(), *now) } else { detector.look(*now) }
    }
}

fn detector() -> (Liveness, Tick) {
    let mut detector = Liveness::new(SETTINGS, 0);
    detector.expect(&site(), 0);
    (detector, 0)
}

#[test]
fn unreachable_after_two_seconds_of_silence() {
    let (mut detector, mut now) = detector();
    pass(&mut detector, &mut now, 10_000, true);
    pass(&mut detector, &mut now, 11_900, false);
    assert!(!detector.unreachable(&site(), 11_999));
    assert!(detector.unreachable(&site(), 12_000));
    assert_eq!(detector.standing(&site(), 12_000), Some(Standing::Silent { since: 10_000 }));
}

#[test]
fn expected_site_without_heartbeats_becomes_unreachable() {
    let (mut detector, mut now) = detector();
    pass(&mut detector, &mut now, 1_900, false);
    assert!(!detector.unreachable(&site(), now));
    pass(&mut detector, &mut now, 2_000, false);
    assert!(detector.unreachable(&site(), now));
    assert!(!detector.unreachable(&"sued".parse().unwrap(), now));
}

#[test]
fn admitted_site_has_time_to_start() {
    let mut detector = Liveness::new(SETTINGS, 0);
    detector.welcome(&site(), 0);
    let mut now = 0;
    pass(&mut detector, &mut now, 9_900, false);
    assert!(!detector.unreachable(&site(), now));
    pass(&mut detector, &mut now, 10_000, false);
    assert!(detector.unreachable(&site(), now));
}

#[test]
fn site_returns_after_steady_heartbeats() {
    let (mut detector, mut now) = detector();
    pass(&mut detector, &mut now, 3_000, false);
    pass(&mut detector, &mut now, 8_000, true);
    assert_eq!(detector.standing(&site(), now), Some(Standing::Returning { until: 8_100 }));
    assert!(detector.unreachable(&site(), now));
    pass(&mut detector, &mut now, 8_100, true);
    assert_eq!(detector.standing(&site(), now), Some(Standing::Reachable));
}

#[test]
fn a_flapping_site_stays_lost() {
    let (mut detector, mut now) = detector();
    pass(&mut detector, &mut now, 3_000, false);
    for round in 0..10 {
        pass(&mut detector, &mut now, 3_000 + round * 6_000 + 3_500, true);
        assert!(detector.unreachable(&site(), now), "round {round}");
        pass(&mut detector, &mut now, 3_000 + round * 6_000 + 6_000, false);
        assert!(detector.unreachable(&site(), now), "round {round}");
    }
}

#[test]
fn repeated_losses_double_the_time_to_return() {
    let (mut detector, mut now) = detector();
    for (loss, wanted) in [5_000, 10_000, 15_000, 15_000].into_iter().enumerate() {
        let lost = now + 3_000;
        pass(&mut detector, &mut now, lost, false);
        pass(&mut detector, &mut now, lost + wanted, true);
        assert!(detector.unreachable(&site(), now), "loss {loss}");
        pass(&mut detector, &mut now, lost + wanted + 100, true);
        assert!(!detector.unreachable(&site(), now), "loss {loss}");
    }
    let calm = now + 60_200;
    pass(&mut detector, &mut now, calm, true);
    pass(&mut detector, &mut now, calm + 3_000, false);
    pass(&mut detector, &mut now, calm + 3_000 + 5_100, true);
    assert!(!detector.unreachable(&site(), now));
}

#[test]
fn paused_detector_reports_no_site_as_lost() {
    let (mut detector, mut now) = detector();
    pass(&mut detector, &mut now, 5_000, true);
    assert!(!detector.unreachable(&site(), 60_000), "a paused detector must not report a site");
    detector.look(60_000);
    assert!(!detector.unreachable(&site(), 60_000));
    let mut now = 60_000;
    pass(&mut detector, &mut now, 61_900, false);
    assert!(!detector.unreachable(&site(), now));
    pass(&mut detector, &mut now, 62_000, false);
    assert!(detector.unreachable(&site(), now));
}

#[test]
fn forgotten_site_has_no_status() {
    let (mut detector, mut now) = detector();
    pass(&mut detector, &mut now, 3_000, false);
    detector.forget(&site());
    assert_eq!(detector.standing(&site(), now), None);
}

/// Returns a detector that received heartbeats of the site until tick 10,000, when the site's
/// daemon announced a restart.
fn restarting() -> (Liveness, Tick) {
    let (mut detector, mut now) = detector();
    pass(&mut detector, &mut now, 10_000, true);
    detector.restarts(&site(), FIRST, 60_000, now);
    (detector, now)
}

#[test]
fn announced_restart_time_is_limited() {
    let (mut detector, mut now) = restarting();
    // Neither a late heartbeat of the same start nor a repeated announcement changes the deadline.
    detector.heard_from(&site(), FIRST, now + 50);
    pass(&mut detector, &mut now, 15_000, false);
    detector.restarts(&site(), FIRST, 60_000, now);
    pass(&mut detector, &mut now, 19_900, false);
    assert_eq!(detector.standing(&site(), 19_999), Some(Standing::Presumed { until: None }));
    assert!(detector.unreachable(&site(), 20_000));
}

#[test]
fn new_settings_keep_announced_restarts() {
    let (mut detector, mut now) = restarting();
    let later = LivenessSettings { silence: 3_000, ..SETTINGS };
    detector.follow(later, now);
    pass(&mut detector, &mut now, 19_900, false);
    assert!(!detector.unreachable(&site(), 19_999));
    assert!(detector.unreachable(&site(), 20_000));
    detector.follow(SETTINGS, 20_000);
    assert!(!detector.unreachable(&site(), 21_000));
}

#[test]
fn shorter_announced_restart_is_respected() {
    let (mut detector, mut now) = detector();
    pass(&mut detector, &mut now, 10_000, true);
    detector.restarts(&site(), FIRST, 3_000, now);
    pass(&mut detector, &mut now, 12_900, false);
    assert!(!detector.unreachable(&site(), 12_999));
    assert!(detector.unreachable(&site(), 13_000));
}

#[test]
fn loss_after_a_restart_is_detected_without_delay() {
    let (mut detector, mut now) = restarting();
    pass(&mut detector, &mut now, 11_000, false);
    detector.heard_from(&site(), SECOND, now);
    pass(&mut detector, &mut now, 12_900, false);
    assert!(!detector.unreachable(&site(), 12_999));
    assert!(detector.unreachable(&site(), 13_000));
}

#[test]
fn restart_soon_after_another_gets_no_extra_time() {
    let (mut detector, mut now) = restarting();
    pass(&mut detector, &mut now, 11_000, false);
    detector.heard_from(&site(), SECOND, now);
    pass(&mut detector, &mut now, 15_000, true);
    detector.restarts(&site(), SECOND, 10_000, now);
    pass(&mut detector, &mut now, 17_000, false);
    assert!(
        detector.unreachable(&site(), now),
        "4 s after a restart, another one must get no extra time"
    );

    let (mut detector, mut now) = restarting();
    pass(&mut detector, &mut now, 11_000, false);
    detector.heard_from(&site(), SECOND, now);
    pass(&mut detector, &mut now, 16_000, true);
    detector.restarts(&site(), SECOND, 10_000, now);
    pass(&mut detector, &mut now, 25_900, false);
    assert!(
        !detector.unreachable(&site(), now),
        "5 s after a restart, another one must get extra time"
    );
}

#[test]
fn announced_restart_does_not_help_a_lost_site() {
    let (mut detector, mut now) = detector();
    pass(&mut detector, &mut now, 3_000, false);
    pass(&mut detector, &mut now, 4_000, true);
    detector.restarts(&site(), FIRST, 10_000, now);
    pass(&mut detector, &mut now, 6_000, false);
    assert!(detector.unreachable(&site(), now));
    assert!(matches!(detector.standing(&site(), now), Some(Standing::Silent { .. })));
}

#[test]
fn daemons_of_a_site_may_restart_together() {
    let (mut detector, mut now) = restarting();
    let other = |number| Start { node: NodeId(2), number };
    detector.heard_from(&site(), other(1), now);
    detector.restarts(&site(), other(1), 10_000, now);
    pass(&mut detector, &mut now, 15_000, false);
    assert!(!detector.unreachable(&site(), now));
    detector.heard_from(&site(), SECOND, now);
    assert!(!detector.unreachable(&site(), now));
}

const LONG_SILENCE: LivenessSettings = LivenessSettings { silence: 20_000, ..SETTINGS };

/// Returns a detector and its time after each event that lets it count silence from the start. The
/// site is dead.
fn after_each_new_start() -> Vec<(&'static str, Liveness, Tick)> {
    let lost = |settings: LivenessSettings| {
        let (mut detector, mut now) = (Liveness::new(settings, 0), 0);
        pass(&mut detector, &mut now, 10_000, true);
        pass(&mut detector, &mut now, 10_000 + settings.silence, false);
        (detector, now)
    };
    let (mut followed, changed) = lost(SETTINGS);
    followed.follow(LONG_SILENCE, changed);

    let (mut paused, _) = lost(LONG_SILENCE);
    paused.look(60_000);

    let (mut paused_before_the_loss, mut now) = (Liveness::new(LONG_SILENCE, 0), 0);
    pass(&mut paused_before_the_loss, &mut now, 10_000, true);
    paused_before_the_loss.look(60_000);

    let (mut started, mut welcomed) =
        (Liveness::new(LONG_SILENCE, 0), Liveness::new(LONG_SILENCE, 0));
    started.expect(&site(), 0);
    welcomed.welcome(&site(), 0);
    vec![
        ("new settings", followed, changed),
        ("pause", paused, 60_000),
        ("pause before the loss", paused_before_the_loss, 60_000),
        ("start", started, 0),
        ("admission", welcomed, 0),
    ]
}

#[test]
fn dead_site_never_becomes_reachable() {
    for (event, mut detector, mut now) in after_each_new_start() {
        for _ in 0..300 {
            assert_ne!(
                detector.standing(&site(), now),
                Some(Standing::Reachable),
                "{event}, at {now}"
            );
            let next = now + 100;
            pass(&mut detector, &mut now, next, false);
        }
        assert!(detector.unreachable(&site(), now), "{event}");
    }
}

#[test]
fn living_site_becomes_reachable_after_steady_heartbeats() {
    for (event, mut detector, began) in after_each_new_start() {
        let mut now = began;
        pass(&mut detector, &mut now, began + 5_000, true);
        assert_eq!(
            detector.standing(&site(), now),
            Some(Standing::Presumed { until: Some(began + 5_100) }),
            "{event}"
        );
        pass(&mut detector, &mut now, began + 5_100, true);
        assert_eq!(detector.standing(&site(), now), Some(Standing::Reachable), "{event}");
    }
}

#[test]
fn single_heartbeat_does_not_end_a_loss() {
    let (mut detector, mut now) = (Liveness::new(LONG_SILENCE, 0), 0);
    detector.expect(&site(), 0);
    pass(&mut detector, &mut now, 20_000, false);
    detector.heard(&site(), now);
    pass(&mut detector, &mut now, 39_000, false);
    assert!(detector.unreachable(&site(), now));
}

#[test]
fn new_settings_forget_the_number_of_losses() {
    let (mut detector, mut now) = detector();
    for round in 1..=2 {
        pass(&mut detector, &mut now, round * 20_000 - 17_000, false);
        pass(&mut detector, &mut now, round * 20_000, true);
    }
    detector.follow(LivenessSettings { steady: 3_000, ..SETTINGS }, now);
    assert_eq!(detector.standing(&site(), now), Some(Standing::Reachable));

    pass(&mut detector, &mut now, 43_000, false);
    pass(&mut detector, &mut now, 43_100, true);
    assert_eq!(detector.standing(&site(), now), Some(Standing::Returning { until: 46_100 }));
}
