//! The rules for data that may be suspect (I7).

use verbund_model::resource::{Cause, CopyRole, Data, DataCopy, Placement};
use verbund_planner::{Inventory, Violation, check, plan};

use crate::support::large::request;
use crate::support::scenario::Scenario;
use crate::support::state::{NOW, WorkloadText, name};

/// The nearest place for a standby is at the same organisation.
const STATE: &str = r#"
shows: a workload without its standby
state:
  sites:
    altona: {at: [53.55, 9.93], organisation: hamburg}
    hamburg: {at: [53.55, 9.99], standing: STANDING}
    muenchen: {at: [48.13, 11.58], lost: LOST}
  clusters:
    altona-1: {site: altona}
    hamburg-1: {site: hamburg}
    muenchen-1: {site: muenchen}
  placements:
    w: {epoch: 1, copies: {hamburg-1: {role: active, epoch: 1, generation: 1}}}
steps: []
"#;

fn inventory(standing: &str, has_data: bool, is_other_lost: bool) -> Inventory {
    let state = STATE.replace("STANDING", standing).replace("LOST", &is_other_lost.to_string());
    let scenario: Scenario = serde_saphyr::from_str(&state).unwrap();
    let mut inventory = Inventory::default();
    scenario.state.put(&mut inventory);

    let text = "{wants: {cpu: 1, memory: 1}, exclusive: data, standby: betriebsredundant}";
    let mut workload = serde_saphyr::from_str::<WorkloadText>(text).unwrap().workload(&name("w"));
    workload.spec.data = has_data.then(Data::default);
    inventory.put_workload(&workload);
    inventory.set_suspects_data(true);
    inventory
}

fn standby(inventory: &Inventory) -> String {
    let placement = plan(inventory, &request(&name("w"), Cause::Room)).placement;
    assert_eq!(check(inventory, &placement, NOW), Ok(()));
    placement.copies.iter().find(|copy| copy.role == CopyRole::Standby).unwrap().cluster.to_string()
}

#[test]
fn standby_with_data_avoids_the_active_organisation_if_another_fits() {
    assert_eq!(standby(&inventory("active", true, false)), "muenchen-1");
    assert_eq!(standby(&inventory("active", true, true)), "altona-1");
    assert_eq!(standby(&inventory("active", false, false)), "altona-1");
}

#[test]
fn checker_refuses_a_start_on_suspect_data_without_the_owner() {
    let mut inventory = inventory("excluded", true, false);
    let mut stopped = inventory.placement(&name("w")).unwrap().clone();
    stopped.copies.clear();
    inventory.put_placement(&stopped);
    let started = plan(&inventory, &request(&name("w"), Cause::Excluded)).placement;
    let place = started.copies.iter().find(|copy| copy.role == CopyRole::Active).unwrap();

    inventory.put_data_copy(&DataCopy::first(name("w"), name("hamburg-1"), 1));
    let refusal = Violation::SuspectData(place.cluster.clone());
    assert_eq!(check(&inventory, &started, NOW), Err(refusal));

    let ordered = Placement { cause: Cause::Failover, ..started };
    assert_eq!(check(&inventory, &ordered, NOW), Ok(()));
}
