//! Tests the drain with the planner that the log uses.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use verbund_client::exit::Exit;
use verbund_machine::planner::{Inventory, Plan, Request, plan};
use verbund_model::key::{Algorithm, PublicKey};
use verbund_model::resource::{
    Cause, Cluster, CopyPhase, CopyRole, Lease, Maintenance, Organisation, Placement, Site,
    Standing, Waiting, Workload,
};
use verbund_model::{ClusterName, SiteName};

use super::moving::{a_few, arrived, left};
use super::narrowing::{arrival, without_site};
use super::{CopyMove, Course, Drain, Obstacle, destination, ended, is_away, is_under_way};

const NOW: u64 = 1_795_000_000_000;

/// Sites with clusters that fit every workload here; nord-1 is cordoned.
struct Federation {
    inventory: Inventory,
    sites: BTreeSet<SiteName>,
}

impl Federation {
    fn new(clusters: &[(&str, &str)]) -> Self {
        let mut inventory = Inventory::default();

        for (site, cluster) in clusters {
            let organisation = json!({ "name": site, "displayName": site, "roles": [], "parent": null, "standing": "active" });
            inventory
                .put_organisation(&serde_json::from_value::<Organisation>(organisation).unwrap());

            let mut point = vec![7; 1 + 2 * Algorithm::P384.coordinate_len()];
            point[0] = 4;
            let key = PublicKey::from_point(Algorithm::P384, point).unwrap();
            let coordinates = json!({ "latitude": 54_000_000, "longitude": 10_000_000 });
            let facts = json!({ "coordinates": coordinates, "country": "DE", "operator": "public", "fallback": true });
            inventory.put_site(&Site {
                name: site.parse().unwrap(),
                organisation: site.parse().unwrap(),
                land: "DE-HH".parse().unwrap(),
                anchors: Vec::new(),
                issuing_key: key.clone(),
                authorities: Vec::new(),
                retired: BTreeSet::new(),
                sealing_key: key,
                facts: None,
                maintenance: Maintenance::default(),
                standing: Standing::Active,
                succession: None,
            });
            inventory.put_facts(&site.parse().unwrap(), &serde_json::from_value(facts).unwrap());

            inventory.put_cluster(&described(site, cluster));
            let lease = json!({ "cluster": cluster, "generation": 1, "open": true, "openedAt": 1 });
            inventory.put_lease(&serde_json::from_value::<Lease>(lease).unwrap());
        }

        Self { inventory, sites: clusters.iter().map(|(site, _)| site.parse().unwrap()).collect() }
    }

    /// Plans a workload as it is applied or moved.
    fn plan(
        &mut self,
        workload: &Workload,
        before: &Placement,
        cause: Cause,
        target: Option<&str>,
    ) -> Plan {
        self.inventory.put_workload(workload);
        self.inventory.put_placement(before);
        let (name, change) = (workload.name.clone(), "chg-2".parse().unwrap());
        let target = target.map(|target| target.parse().unwrap());
        plan(
            &self.inventory,
            &Request { workload: name, cause, now: NOW, target, change, held: false },
        )
    }

    /// Plans the workload without site nord, and returns where its copy on nord-1 goes.
    fn without_nord(
        &mut self,
        workload: &Workload,
        before: &Placement,
        role: CopyRole,
    ) -> (Plan, Option<ClusterName>) {
        let narrowed = without_site(workload, &"nord".parse().unwrap(), &self.sites).unwrap();
        let found = self.plan(&narrowed, before, Cause::Applied, None);
        let to = arrival(before, &found.placement, &nord(), role);
        (found, to)
    }
}

fn described(site: &str, name: &str) -> Cluster {
    let amounts = json!({ "cpuMillis": 8_000, "memoryBytes": 8_u64 << 30, "storageBytes": 0, "pods": 50, "extended": {} });
    let none =
        json!({ "cpuMillis": 0, "memoryBytes": 0, "storageBytes": 0, "pods": 0, "extended": {} });
    serde_json::from_value(json!({
        "name": name, "site": site, "agent": "01".repeat(32), "incarnation": 0,
        "standing": if name == "nord-1" { "cordoned" } else { "active" },
        "spec": { "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal", "stage": "production",
            "networks": [], "labels": {}, "clusterKinds": [], "price": 0 },
        "observation": { "measured": NOW, "kubernetes": { "major": 1, "minor": 35 }, "kinds": [], "storageClasses": [],
            "ingressClasses": [], "allocatable": amounts, "foreign": none, "ready": true, "impairment": "" },
    }))
    .unwrap()
}

fn nord() -> ClusterName {
    "nord-1".parse().unwrap()
}

fn workload(mode: &Value, standby: bool) -> Workload {
    let standby = if standby { json!({ "distance": "betriebsredundant" }) } else { Value::Null };
    let amounts = json!({ "cpuMillis": 500, "memoryBytes": 1 << 20, "storageBytes": 0, "pods": 4, "extended": {} });
    serde_json::from_value(json!({
        "name": "kfz", "organisation": "dataport", "customer": null, "deleting": false, "spec": {
            "requirements": { "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal",
                "stage": "production", "amounts": amounts },
            "mode": mode, "standby": standby, "stopBudget": 2000, "failover": "ask", "manifests": [] },
    }))
    .unwrap()
}

fn exclusive(standby: bool) -> Workload {
    workload(&json!({ "exclusive": { "fence": "guard" } }), standby)
}

fn placed(copies: &[(&str, &str)]) -> Placement {
    let copy = |(cluster, role): &(&str, &str)| {
        let epoch = u64::from(*role != "standby");
        json!({ "cluster": cluster, "role": role, "epoch": epoch, "generation": epoch, "since": 1, "phase": "ready" })
    };
    let copies: Vec<Value> = copies.iter().map(copy).collect();
    serde_json::from_value(
        json!({ "workload": "kfz", "epoch": 1, "copies": copies, "waiting": null, "target": null,
        "cause": "applied", "home": null, "change": "chg-1" }),
    )
    .unwrap()
}

const THREE: &[(&str, &str)] = &[("nord", "nord-1"), ("sued", "sued-1"), ("west", "west-1")];

#[test]
fn leaving_out_a_site_moves_its_standby() {
    let (mut federation, kfz) = (Federation::new(THREE), exclusive(true));
    let before = placed(&[("nord-1", "standby"), ("sued-1", "active")]);
    let as_it_is = federation.plan(&kfz, &before, Cause::Applied, None);
    assert!(!as_it_is.changed, "the positive control: a cordon alone moves no standby");
    let (moved, to) = federation.without_nord(&kfz, &before, CopyRole::Standby);
    assert_eq!(to, Some("west-1".parse().unwrap()));
    let back = federation.plan(&kfz, &moved.placement, Cause::Applied, None);
    assert!(
        !back.changed,
        "no copy moves when the workload allows the site again: {:?}",
        back.placement
    );
}

#[test]
fn leaving_out_a_site_moves_one_of_several_copies() {
    let web = workload(&json!({ "parallel": { "copies": 2 } }), false);
    let (mut federation, mut before) =
        (Federation::new(THREE), placed(&[("nord-1", "active"), ("sued-1", "active")]));
    before.copies.iter_mut().for_each(|copy| copy.generation = 0);

    let relocated = federation.plan(&web, &before, Cause::Relocate, Some("west-1"));
    assert_eq!(
        relocated.placement.home,
        Some("sued-1".parse().unwrap()),
        "the positive control: a move takes the other copy"
    );

    let (moved, to) = federation.without_nord(&web, &before, CopyRole::Active);
    assert_eq!(to, Some("west-1".parse().unwrap()));
    assert!(
        is_away(&moved.placement, &nord()),
        "the workload can be brought back: {:?}",
        moved.placement
    );

    let back = federation.plan(&web, &moved.placement, Cause::Applied, None);
    assert!(!back.changed, "{:?}", back.placement);
}

#[test]
fn copy_without_another_place_stays() {
    let mut federation = Federation::new(&THREE[..2]);
    let before = placed(&[("nord-1", "standby"), ("sued-1", "active")]);
    assert_eq!(federation.without_nord(&exclusive(true), &before, CopyRole::Standby).1, None);
    let only_there = Workload {
        spec: {
            let mut spec = exclusive(true).spec;
            spec.requirements.sites = ["nord".parse().unwrap()].into();
            spec
        },
        ..exclusive(true)
    };
    assert!(
        without_site(&only_there, &"nord".parse().unwrap(), &federation.sites).is_none(),
        "an empty list of sites would allow all of them"
    );
}

#[test]
fn exclusive_copy_moves_to_its_failover_target() {
    let (mut federation, kfz) = (Federation::new(THREE), exclusive(true));
    let before = placed(&[("nord-1", "active"), ("west-1", "standby")]);

    let failover = federation.plan(&kfz, &before, Cause::Failover, None);
    let to = destination(&before, &failover.placement).unwrap();
    assert_eq!(to.as_str(), "west-1", "the copy moves to its prepared standby");

    let moved = federation.plan(&kfz, &before, Cause::Relocate, Some(to.as_str())).placement;
    assert!(is_under_way(&moved, &nord()) && left(&moved, &nord(), CopyRole::Active).is_none());

    // Its agent has stopped it.
    let stopped = Placement {
        copies: moved.copies.iter().filter(|copy| copy.cluster != nord()).cloned().collect(),
        ..moved
    };
    let mut started = federation.plan(&kfz, &stopped, Cause::Released, None).placement;
    assert!(
        left(&started, &nord(), CopyRole::Active).is_none(),
        "the copy has not started elsewhere yet: {started:?}"
    );
    started.copies.iter_mut().for_each(|copy| copy.phase = CopyPhase::Ready);
    assert!(matches!(left(&started, &nord(), CopyRole::Active), Some(Ok(()))), "{started:?}");
    assert!(is_away(&started, &nord()) && !is_away(&started, &to));
}

#[test]
fn waiting_ends_if_no_place_is_found() {
    let waits = |copies: &[(&str, &str)], waiting: Waiting| Placement {
        waiting: Some(waiting),
        ..placed(copies)
    };

    let nowhere = waits(&[], Waiting::NotPlaceable);
    assert!(matches!(
        arrived(&nowhere),
        Some(Err(Obstacle::Waits { waiting: Waiting::NotPlaceable }))
    ));

    // It lacked another copy before the move, too.
    let partly = waits(&[("sued-1", "active")], Waiting::NotPlaceable);
    assert!(matches!(left(&partly, &nord(), CopyRole::Active), Some(Ok(()))));

    let stopping = waits(&[("nord-1", "stopping")], Waiting::Fence { cluster: nord() });
    assert!(arrived(&stopping).is_none());
    let reserved = placed(&[("nord-1", "standby"), ("sued-1", "active")]);
    assert!(
        left(&reserved, &nord(), CopyRole::Standby).is_none(),
        "the reserved place is not released yet"
    );
}

#[test]
fn staying_copies_have_reason_remedy_and_exit_code() {
    let drain = |cordoned, copies| Drain { cluster: nord(), cordoned, copies };
    let copy = |stays: Option<Obstacle>| CopyMove {
        stays,
        ..CopyMove::of(&exclusive(false), CopyRole::Active)
    };
    assert_eq!(copy(None).course, Course::StopsFirst);

    assert_eq!(
        (drain(true, vec![]).planned(), drain(false, vec![]).planned()),
        (Exit::Ok, Exit::Differences)
    );
    assert_eq!(drain(true, vec![copy(None)]).planned(), Exit::Differences);

    let foreign = copy(Some(Obstacle::Foreign));
    let again = "verbund cluster drain nord-1";
    assert!(
        foreign.reason().unwrap().contains("dataport")
            && foreign.remedy(again).unwrap().contains(again)
    );
    let no_place = copy(Some(Obstacle::NoPlace { clusters: Vec::new() }));
    assert!(no_place.remedy(again).unwrap().contains("verbund why kfz"));

    let found = drain(false, vec![copy(None), no_place]);
    assert_eq!((found.planned(), ended(&found.copies)), (Exit::NotPlaceable, Exit::NotPlaceable));
    assert_eq!(ended(&[copy(Some(Obstacle::Interrupted)), foreign]), Exit::Unknown);
    assert_eq!(ended(&[copy(None)]), Exit::Ok);

    let value = serde_json::to_value(&found).unwrap();
    assert_eq!(value["copies"][1]["stays"], json!({ "noPlace": { "clusters": [] } }));
    assert_eq!(
        (&value["copies"][0]["stays"], &value["copies"][0]["course"]),
        (&Value::Null, &json!("stopsFirst"))
    );
}

#[tokio::test]
async fn runs_four_items_at_a_time() {
    let (running, most) = (std::cell::Cell::new(0), std::cell::Cell::new(0));
    let mut done = a_few(0..11, async |number| {
        running.set(running.get() + 1);
        most.set(running.get().max(most.get()));
        tokio::task::yield_now().await;
        running.set(running.get() - 1);
        number
    })
    .await;
    done.sort_unstable();
    assert_eq!((done, most.get()), ((0..11).collect(), 4));
}
