//! Checks invariants with random sequences of desired states, leases, failures and actions of
//! users.

use proptest::prelude::*;

use super::*;
use crate::role::Role;

#[derive(Clone, Debug)]
enum Event {
    /// Changes the desired role. With `true`, also increases the epoch.
    Desire(DesiredRole, bool),
    Lease(Right),
    /// The agent observes and acts. Only this many of its actions succeed.
    Act(usize),
    /// The agent observes now and acts later.
    LookAndWait,
    /// Controllers and kubelet do their work.
    Settle,
    /// A user starts another pod.
    ScaleUp,
}

fn event() -> impl Strategy<Value = Event> {
    let role = prop_oneof![
        4 => Just(DesiredRole::Active),
        1 => Just(DesiredRole::Standby),
        2 => Just(DesiredRole::Stopping),
        1 => Just(DesiredRole::Gone { deleted: false }),
    ];
    let right = prop_oneof![
        3 => Just(Right::Held { generation: 7 }),
        1 => Just(Right::Held { generation: 8 }),
        2 => Just(Right::None),
        1 => Just(Right::Starting),
    ];

    prop_oneof![
        2 => (role, any::<bool>()).prop_map(|(role, rises)| Event::Desire(role, rises)),
        2 => right.prop_map(Event::Lease),
        6 => (0usize..8).prop_map(Event::Act),
        1 => Just(Event::LookAndWait),
        4 => Just(Event::Settle),
        1 => Just(Event::ScaleUp),
    ]
}

/// Returns a Deployment that also runs at the standby. The fence level `guard` does not allow that.
fn replicas(mode: &verbund_model::resource::Mode) -> Vec<serde_json::Value> {
    if *mode == GUARDED { Vec::new() } else { vec![standby::replica("Deployment", "db")] }
}

struct World {
    toy: Toy,
    copy: DesiredCopy,
    right: Right,
    receipts: BTreeSet<u64>,
    epoch_seen: u64,
    waiting: Vec<Action>,
    /// Makes the agent act as if it held every lease, which the checks must detect.
    ignores_lease: bool,
}

impl World {
    fn new(mode: verbund_model::resource::Mode, ignores_lease: bool) -> Self {
        Self {
            toy: Toy::default(),
            copy: copy(mode.clone(), DesiredRole::Active, 1, &[bodies(), replicas(&mode)].concat()),
            right: Right::None,
            receipts: BTreeSet::new(),
            epoch_seen: 0,
            waiting: Vec::new(),
            ignores_lease,
        }
    }

    fn look(&self) -> Vec<Action> {
        let fixture = ClusterFixture::new();
        let right = if self.ignores_lease {
            Right::Held { generation: self.copy.generation }
        } else {
            self.right
        };
        let given = Given { right, ..HELD };
        reconcile(
            &self.copy.workload,
            Some(&self.copy),
            &self.toy.observe(),
            given,
            &fixture.context(),
        )
    }

    fn run(&mut self, event: &Event) -> Result<(), String> {
        match event {
            Event::Desire(role, rises) => {
                let raise = *rises
                    || (*role == DesiredRole::Active && self.copy.role != DesiredRole::Active);
                self.copy.role = *role;
                self.copy.epoch += u64::from(raise);
            }
            Event::Lease(right) => self.right = *right,
            Event::Act(succeed) => {
                let actions = self.look();
                self.check(&actions)?;
                for action in actions.iter().take(*succeed) {
                    if let Act::SignReceipt { epoch } = action.act {
                        self.receipts.insert(epoch);
                    }
                    // After a failure, the remaining actions are not tried.
                    if self.toy.carry_out(&action.act).is_err() {
                        break;
                    }
                }
            }
            Event::LookAndWait => self.waiting = self.look(),
            Event::Settle => self.toy.settle(),
            Event::ScaleUp => self.toy.scale_up(self.copy.epoch),
        }

        // A delayed write arrives. Only conditional writes may be this late.
        if matches!(event, Event::Act(_)) {
            for action in std::mem::take(&mut self.waiting) {
                if let Act::EnsureNamespace { objects } = &action.act {
                    for object in objects.iter().filter(|object| object.expect.is_some()) {
                        let _ = self.toy.apply(object);
                    }
                }
            }
        }

        self.check_world()
    }

    fn check(&self, actions: &[Action]) -> Result<(), String> {
        let held = self.right == Right::Held { generation: self.copy.generation };
        let is_replica = |object: &Object| Role::of(&object.body) == Some(Role::Both);

        for action in actions {
            let opens = match &action.act {
                Act::Apply { object } => !pods::is_inert(&object.key.kind) && !is_replica(object),
                Act::EnsureNamespace { objects } => {
                    let namespace = objects
                        .iter()
                        .find(|object| object.key.is_namespace())
                        .map(|object| &object.body);
                    let facts = namespace.or(self.toy.namespace()).map(Facts::read);
                    let admits_all = facts.is_none_or(|facts| !(facts.fenced && facts.standby));
                    admits_all
                        && objects.iter().any(|object| {
                            object.key.kind.kind == "ResourceQuota"
                                && object.body["spec"]["hard"]["pods"] != "0"
                        })
                }
                _ => false,
            };

            if opens && self.copy.is_exclusive() && !held {
                return Err(format!("{action:?} without a lease"));
            }
            if opens && self.receipts.contains(&self.copy.epoch) {
                return Err(format!("{action:?} after a receipt of that epoch"));
            }
            if let Act::SignReceipt { epoch } = action.act
                && self.toy.pods.values().any(|pod| pod.epoch <= epoch && !pod.ended)
            {
                return Err(format!("a receipt for {epoch} while its pods are there"));
            }
        }

        Ok(())
    }

    fn check_world(&mut self) -> Result<(), String> {
        // The epoch never decreases while the namespace exists.
        let epoch = self.toy.namespace().map(|body| Facts::read(body).epoch);
        if epoch.is_some_and(|epoch| epoch < self.epoch_seen) {
            return Err(format!("epoch {epoch:?} after {}", self.epoch_seen));
        }
        self.epoch_seen = epoch.unwrap_or(0);
        Ok(())
    }
}

fn play(
    mode: verbund_model::resource::Mode,
    ignores_lease: bool,
    events: &[Event],
) -> Result<World, String> {
    let mut world = World::new(mode, ignores_lease);
    events.iter().try_for_each(|event| world.run(event))?;
    Ok(world)
}

/// Returns true if the agent alone, without a new epoch, reaches the desired role: an active copy
/// is ready, and a stopping one has its receipt.
fn heals(world: &mut World, right: Right) -> bool {
    // An action may fail because an earlier one of its round changed the object. The next round
    // repeats it.
    world.right = right;
    for _ in 0..12 {
        world.run(&Event::Act(usize::MAX)).unwrap();
        world.run(&Event::Settle).unwrap();
    }

    let actions = world.look();
    let epoch = world.copy.epoch;
    let mut pods = world.toy.pods.values().filter(|pod| !pod.is_replica && !pod.ended).peekable();
    match world.copy.role {
        DesiredRole::Active => {
            // A parallel copy may keep pods of earlier epochs.
            let may_run = |pod: &ObservedPod| pod.epoch == epoch || !world.copy.is_exclusive();
            phase(&actions) == Some(CopyPhase::Ready) && pods.peek().is_some() && pods.all(may_run)
        }
        DesiredRole::Stopping => {
            actions.iter().any(|action| action.act == Act::SignReceipt { epoch })
        }
        _ => pods.next().is_none(),
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(200))]
    #[test]
    fn pods_start_only_with_a_lease_and_before_the_receipt(
        events in prop::collection::vec(event(), 1..60),
        mode in prop_oneof![Just(EXCLUSIVE), Just(GUARDED), Just(PARALLEL)],
    ) {
        if let Err(broken) = play(mode, false, &events) {
            prop_assert!(false, "{broken}");
        }
    }

    #[test]
    fn copy_reaches_its_role_once_the_lease_is_held(
        events in prop::collection::vec(event(), 0..60),
        mode in prop_oneof![Just(EXCLUSIVE), Just(GUARDED), Just(PARALLEL)],
    ) {
        let mut world = play(mode, false, &events).unwrap();
        prop_assert!(heals(&mut world, HELD.right), "{:?} is not reached", world.copy.role);
    }

    #[test]
    fn copy_becomes_ready_after_any_events(events in prop::collection::vec(event(), 0..40)) {
        let mut world = play(EXCLUSIVE, false, &events).unwrap();
        world.copy.role = DesiredRole::Active;
        world.copy.epoch += 1;
        // The first time, it may still wait for old pods to stop.
        settle(&mut world.toy, &world.copy, HELD);
        let actions = settle(&mut world.toy, &world.copy, HELD);
        prop_assert_eq!(phase(&actions), Some(CopyPhase::Ready));
        let epoch = world.copy.epoch;
        prop_assert!(world.toy.pods.values().all(|pod| pod.is_replica || pod.epoch == epoch));
    }
}

/// Positive control for the invariants.
#[test]
fn checks_detect_an_agent_that_ignores_the_lease() {
    let events = [Event::Act(8), Event::Act(8)];
    assert!(play(EXCLUSIVE, true, &events).is_err());
    assert!(play(EXCLUSIVE, false, &events).is_ok());
    assert!(play(PARALLEL, true, &events).is_ok(), "parallel copies need no lease");
}

/// Positive control for the check of healing.
#[test]
fn exclusive_copy_does_not_heal_without_a_lease() {
    let mut world = play(EXCLUSIVE, false, &[]).unwrap();
    assert!(!heals(&mut world, Right::None));
    assert!(heals(&mut world, HELD.right));
}
