//! A database is kept, and the log has forgotten its replication.

use super::*;
use crate::desired::{DesiredSecret, SecretContent, SecretText};
use crate::object::owner;

/// A recovery repeats log indexes, so the lineages of two replications can overlap.
#[test]
fn database_of_an_earlier_replication_is_kept() {
    for (began, is_kept) in [(5, true), (10, false)] {
        let mut site = Site::primary();
        let log = Replication { began, ..failed_over(true, DatabaseCopy::default()) };

        let before = site.spec();
        site.follow(DesiredRole::Standby, 0, log);
        assert_eq!(site.spec() == before, is_kept);
    }
}

#[test]
fn former_primary_is_kept_as_the_standby_of_a_new_database() {
    let mut site = Site::primary();
    let before = site.spec();
    (site.copy.role, site.copy.epoch) = (DesiredRole::Standby, 0);
    site.copy.database.as_mut().unwrap().replication = None;
    site.run();

    let new = Replication { began: 30, lineage: 30, ..failed_over(true, DatabaseCopy::default()) };
    site.follow(DesiredRole::Standby, 0, new);
    assert!(site.spec() == before && site.pods().is_empty());
}

#[test]
fn certificates_are_deleted_only_for_another_ca() {
    let mut site = Site::primary();
    let workload = site.copy.workload.to_string();
    let keys = ["db-server", "db-replication"]
        .map(|name| ObjectKey::new("v1", "Secret", Some(&workload), name));
    let left_with = |site: &mut Site, certificate: &str| {
        let data = [("ca.crt".to_owned(), SecretText::new(certificate.as_bytes()))].into();
        let (name, content) = ("db-sites-ca".parse().unwrap(), SecretContent::Opened { data });
        site.copy.secrets = [DesiredSecret { name, stamp: certificate.to_owned(), content }].into();

        site.run();
        keys.iter().filter(|key| site.toy.objects.contains_key(key)).count()
    };
    left_with(&mut site, "first");

    for key in &keys {
        let metadata = json!({ "name": key.name, "labels": owner(&workload) });
        site.toy.objects.insert(key.clone(), json!({ "metadata": metadata }));
    }
    assert_eq!(left_with(&mut site, "first"), 2);
    assert_eq!(left_with(&mut site, "second"), 0);
}
