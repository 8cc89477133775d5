//! No file and no Secret passes to or from an excluded or suspended site (I7).

use super::*;

fn cut_off(copy: &mut DesiredCopy) {
    copy.distrust.source = Some(cluster("beta"));
}

#[test]
fn standby_loses_its_receiver_and_takes_no_secret() {
    let (mut toy, mut standby) = (Toy::default(), with_claim(DesiredRole::Standby, 0));
    copy_once(&mut standby, None);
    settle(&mut toy, &standby, HELD);
    assert!(copier(&toy).is_some());

    cut_off(&mut standby);
    seal(&mut standby, "db-app", "beta", &Content::of(&secret("forged")));
    settle(&mut toy, &standby, Given { now: 1, ..HELD });

    assert!(copier(&toy).is_none() && toy.pods.is_empty());
    assert!(object(&toy, "Secret", "db-app").is_none());
    assert!(object(&toy, "PersistentVolumeClaim", "data").is_some());
}

#[test]
fn sender_does_not_run_with_an_exposed_key() {
    for given in [HELD, Given { right: Right::Starting, ..HELD }] {
        let (mut toy, mut active) = (Toy::default(), with_claim(DesiredRole::Active, 1));
        settle(&mut toy, &active, HELD);
        assert!(copier(&toy).is_some());

        active.distrust.exposed = Data::sealed_name(Data::FILES_KEY).into_iter().collect();
        let actions = settle(&mut toy, &active, given);
        assert!(copier(&toy).is_none());
        assert_eq!(phase(&actions), Some(CopyPhase::Ready));
    }
}

#[test]
fn standby_reports_the_last_pass_that_it_has_seen() {
    let (mut observer, mut standby) = (Observer::default(), with_claim(DesiredRole::Standby, 0));
    let status = Status { claim: "data".into(), complete_until: Some(70), ..Status::default() };
    copy_once(&mut standby, None);
    observer.see(&standby, &cluster("alpha"), &[status], 80);

    cut_off(&mut standby);
    let report = observer.see(&standby, &cluster("alpha"), &[], 90).unwrap();
    assert_eq!((report.complete_until, report.is_current), (Some(70), false));
}

#[test]
fn suspended_source_creates_secrets_but_seals_none() {
    let mut toy = Toy::default();
    settle(&mut toy, &with_claim(DesiredRole::Standby, 0), LOST);
    let mut active = with_claim(DesiredRole::Active, 2);
    seal(&mut active, "db-app", "beta", &Content::of(&secret("source")));
    active.distrust.source = Some(cluster("alpha"));

    assert_eq!(sealed(&settle(&mut toy, &active, HELD)), []);
    assert_eq!(object(&toy, "Secret", "db-app").unwrap()["data"], secret("source")["data"]);
}
