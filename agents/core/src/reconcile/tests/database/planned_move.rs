//! A planned move hands the database over without losing rows.

use super::*;

#[test]
fn receipt_of_a_planned_move_waits_until_the_log_has_the_token() {
    let mut site = Site::primary();
    let synchronous = site.spec()["postgresql"]["synchronous"].clone();

    let actions = site.follow(DesiredRole::Stopping, 1, log("alpha", "beta"));
    let position = |name| acts(&actions).iter().position(|act| *act == name);
    assert!(
        position("pods") < position("apply") && position("receipt").is_none(),
        "{:?}",
        acts(&actions)
    );
    let spec = site.spec();
    assert_eq!(
        (&spec["replica"]["primary"], &spec["postgresql"]["synchronous"]),
        (&json!("verbund-site-beta"), &synchronous)
    );

    site.live().unwrap()["status"]["demotionToken"] = "token".into();
    let actions = site.run();
    assert!(
        matches!(reports(&actions)[0], DatabaseReport::Demoted { epoch: 1, .. })
            && !acts(&actions).contains(&"receipt")
    );

    let handed_over = Replication { token: Some("token".into()), ..log("alpha", "beta") };
    assert!(acts(&site.follow(DesiredRole::Stopping, 1, handed_over)).contains(&"receipt"));
    let actions = site.follow(DesiredRole::Standby, 0, log("beta", "alpha"));
    assert!(!acts(&actions).contains(&"pods") && site.pods() == ["db-0"]);
}

#[test]
fn late_demotion_is_given_up_only_if_the_standby_has_every_row() {
    let after = |seconds: u64, state, skips_standby: bool| {
        let (mut site, mut observer) = (Site::primary(), Observer::default());
        let check = json!({
            "workload": "wohngeld", "lineage": 10, "standby": "beta", "upgrading": false,
            "skipsStandby": skips_standby, "hasOwnWalSize": false,
        });
        let measuring =
            Measuring { check: serde_json::from_value(check).unwrap(), standby_has_lease: true };
        site.copy.database.as_mut().unwrap().measuring = measuring;
        site.follow(DesiredRole::Stopping, 1, Replication { state, ..log("alpha", "beta") });

        observer.is_demotion_late(&site.copy, 0);
        site.seen.is_demotion_late = observer.is_demotion_late(&site.copy, seconds * 1_000);
        let actions = site.run();

        let names_way_out = format!("{actions:?}").contains("verbund failover wohngeld --to beta");
        (site.pods().len(), acts(&actions).contains(&"receipt"), names_way_out)
    };

    assert_eq!(after(59, ReplicaState::Current, false), (1, false, false));
    assert_eq!(after(120, ReplicaState::Current, false), (0, true, false));
    assert_eq!(after(120, ReplicaState::Current, true), (1, false, true));
    assert_eq!(after(120, ReplicaState::Streaming, false), (1, false, true));
}

#[test]
fn promotion_of_a_planned_move_waits_for_the_last_rows() {
    let mut site = Site::standby();
    let token = BASE64.encode(br#"{"latestCheckpointREDOLocation":"0/64"}"#);
    let moved = Replication {
        serving: false,
        token: Some(token.clone()),
        state: ReplicaState::Detached,
        ..log("alpha", "beta")
    };
    site.follow(DesiredRole::Active, 2, moved);
    assert_eq!(site.spec()["replica"]["primary"], "verbund-site-beta");
    site.seen.sample = Some(Sample { position: 101, ..REPLICA });
    site.run();
    let replica = &site.spec()["replica"];
    assert!(replica["primary"] == "verbund-site-alpha" && replica["promotionToken"] == *token);
}
