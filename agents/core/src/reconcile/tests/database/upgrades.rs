//! Upgrades of PostgreSQL with a standby.

use super::*;

#[test]
fn major_upgrade_waits_until_the_standby_is_detached() {
    let mut site = with_image(
        with_image(Site::primary(), "host:5000/postgres:16.4"),
        "host:5000/postgres:17.1@sha256:1",
    );
    assert_eq!(site.spec()["imageName"], "host:5000/postgres:16.4");

    site.follow(
        DesiredRole::Active,
        1,
        Replication { state: ReplicaState::Detached, ..log("alpha", "beta") },
    );
    assert_eq!(site.spec()["imageName"], "host:5000/postgres:17.1@sha256:1");
}

#[test]
fn standby_gets_minor_upgrades_only() {
    let mut site = with_image(
        with_image(with_image(Site::standby(), "postgres:16.4"), "postgres:16.5"),
        "postgres:17.1",
    );
    site.follow(
        DesiredRole::Standby,
        0,
        Replication { state: ReplicaState::Detached, ..log("beta", "alpha") },
    );

    assert_eq!(site.spec()["imageName"], "postgres:16.5");
}

#[test]
fn image_stays_until_the_manifest_names_another() {
    let mut site = with_image(Site::primary(), "postgres:16.4");
    site.live().unwrap()["spec"]["imageName"] = "mirror/postgres:16.4".into();

    site.follow(
        DesiredRole::Active,
        1,
        Replication { state: ReplicaState::Detached, ..log("alpha", "beta") },
    );
    assert_eq!(site.spec()["imageName"], "mirror/postgres:16.4");
    assert_eq!(with_image(site, "postgres:16.5").spec()["imageName"], "postgres:16.5");
}
