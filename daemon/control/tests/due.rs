//! Due work. The leader finds workloads in a wrong place, submits the cause, and does not touch the
//! others. The port uses a real state: a node signs the controller's commands, and they are
//! applied.

#![allow(clippy::unwrap_used)] // a panic fails the test

#[path = "due/absences.rs"]
mod absences;
#[path = "../../../raft/machine/tests/rules/federation.rs"]
#[allow(dead_code)]
mod federation;
#[path = "due/leader.rs"]
mod leader;
#[path = "due/leases.rs"]
mod leases;
#[path = "../../../raft/machine/tests/rules/scenario.rs"]
#[allow(dead_code, unused_imports)] // shared with the tests of the machine
mod scenario;
#[path = "due/stalls.rs"]
mod stalls;
#[path = "../../../raft/machine/tests/rules/support/mod.rs"]
mod support;

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use scenario::{Scenario, apply, cluster_spec, spec, workload};
use support::build::name;
use verbund_control::{Budget, Controller, LocalObservations, Port, Said, Search, Task};
use verbund_identity::Directive;
use verbund_machine::State;
use verbund_model::resource::{
    Cause, Consent, CoordinatorSet, Der, DirectiveSignature, DistanceClass, Evidence, EvidenceKind,
    EvidenceSubject, FailoverAuthority, LicenceVeto, Millis, Mode, Recipient, Sealed,
    SignedDirective, SignedFinding, Standby, UserRole, VoterFinding,
};
use verbund_model::{Command, Outcome, SiteName, WorkloadName};

/// A node that leads, with the state of a whole federation.
struct Node(Mutex<Scenario>);

impl Port for Node {
    fn leads(&self) -> bool {
        true
    }

    async fn until_leading(&self) {}

    async fn until_applied(&self, _: u64) {}

    fn state(&self) -> Arc<State> {
        Arc::new(self.0.lock().unwrap().federation.state.clone())
    }

    fn now(&self) -> Millis {
        self.0.lock().unwrap().federation.clock
    }

    async fn observations(&self) -> LocalObservations {
        // All agents ask for their leases, and all sites are reachable.
        let asked =
            self.state().clusters().map(|cluster| (cluster.value.name.clone(), 0)).collect();
        LocalObservations { asked, ..LocalObservations::default() }
    }

    fn silence_of(&self, _: &SiteName) -> Option<u64> {
        None
    }

    async fn find(&self, _: &VoterFinding) -> Vec<SignedFinding> {
        Vec::new()
    }

    async fn say(&self, command: Command) -> Result<(), Said> {
        let scenario = &mut *self.0.lock().unwrap();
        let node = scenario.node(1);
        match scenario.federation.try_to(&node, command) {
            Outcome::Accepted(_) => Ok(()),
            Outcome::Refused(refusal) => Err(Said::Refused(refusal.to_string())),
        }
    }
}

/// Returns a scenario in which workload `p` runs only at `c-nord`, but could run anywhere.
fn with_workload(change: impl FnOnce(&mut Scenario)) -> (Arc<Node>, Controller<Node>) {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    change(&mut scenario);
    let mut wanted = parallel();
    wanted.requirements.sites = [name("nord")].into();
    scenario.federation.act(&ada, apply("p", wanted));
    let anywhere = parallel();
    scenario.federation.act(&ada, apply("p", anywhere));
    assert_eq!(place(&scenario), "c-nord");
    let node = Arc::new(Node(Mutex::new(scenario)));
    let controller = Controller::new(Arc::clone(&node));
    (node, controller)
}

fn parallel() -> verbund_model::resource::WorkloadSpec {
    spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None)
}

fn place(scenario: &Scenario) -> String {
    let active = scenario.active("p");
    assert_eq!(active.len(), 1, "{active:?}");
    active[0].cluster.to_string()
}

/// Runs one round after the search interval, and returns how many entries it added to the log.
async fn look(node: &Node, controller: &mut Controller<Node>) -> u64 {
    let before = node.0.lock().unwrap().federation.index;
    tokio::time::advance(std::time::Duration::from_secs(3)).await;
    controller.round().await;
    node.0.lock().unwrap().federation.index - before
}

fn act(node: &Node, command: impl FnOnce(&mut Scenario) -> (support::keys::Signer, Command)) {
    let scenario = &mut *node.0.lock().unwrap();
    let (author, command) = command(scenario);
    scenario.federation.act(&author, command);
}

fn assert_moved(node: &Node, cause: &Cause) {
    let scenario = node.0.lock().unwrap();
    assert_ne!(place(&scenario), "c-nord");
    assert_eq!(scenario.placement("p").cause, *cause);
    assert!(
        scenario.federation.state.change(&scenario.placement("p").change).is_some(),
        "each move belongs to a change"
    );
}

#[tokio::test(start_paused = true)]
async fn expired_evidence_moves_the_workload() {
    let attest = |scenario: &mut Scenario, site: &str, number: usize, valid_until| {
        let evidence = Evidence {
            name: name(&format!("c5-{site}")),
            subject: EvidenceSubject::Site(name(site)),
            kind: EvidenceKind::C5,
            issuer: "Prüfer".to_owned(),
            document: verbund_model::Hash([1; 32]),
            valid_until,
        };
        let chef = scenario.chefs[number].clone();
        scenario.federation.act(&chef, Command::ApplyEvidence { evidence });
    };

    let mut end = 0;
    let (node, mut controller) = with_workload(|scenario| {
        end = scenario.federation.clock + 3_600_000;
        attest(scenario, "nord", 0, end);
        attest(scenario, "site-c", 2, end * 2);
    });
    act(&node, |scenario| {
        let mut wanted = parallel();
        wanted.requirements.evidence = [EvidenceKind::C5].into();
        (scenario.ada(), apply("p", wanted))
    });

    assert_eq!(
        look(&node, &mut controller).await,
        0,
        "the workload stays while the evidence is valid"
    );

    node.0.lock().unwrap().federation.clock = end + 1;
    assert!(look(&node, &mut controller).await > 0);
    assert_moved(&node, &Cause::EvidenceExpired);
    assert_eq!(look(&node, &mut controller).await, 0, "once");
}

/// Returns the command that excludes a site, signed by two coordinators.
fn exclusion(scenario: &Scenario, site: &str) -> Command {
    let federation = &scenario.federation.state.federation().value;
    let directive = Directive {
        v: 1,
        federation: federation.id,
        generation: 0,
        number: 1,
        predecessor: federation.id.0,
        coordinator_set_version: 1,
        issued: scenario.federation.clock,
        order: scenario
            .federation
            .state
            .exclude_site_order(&name(site), "Schlüssel entwendet")
            .unwrap(),
        accept_quorum_loss: false,
    };

    let payload = directive.to_payload();
    let message = Directive::message(&payload);
    let sign = |number| {
        let signer = scenario.federation.coordinator(number);
        DirectiveSignature { key: signer.id, signature: Der(signer.sign(&message)) }
    };

    let signatures = vec![sign(0), sign(1)];
    Command::RecordDirective { directive: SignedDirective { payload: Der(payload), signatures } }
}

/// More workloads run at the excluded site than one entry can plan. The others become due work.
#[tokio::test(start_paused = true)]
async fn remaining_workloads_leave_an_excluded_site() {
    let all: Vec<String> = (0..70).map(|number| format!("w-{number}")).collect();
    let (node, mut controller) = with_workload(|scenario| {
        let ada = scenario.ada();
        for workload in &all {
            let mut wanted = parallel();
            wanted.requirements.sites = [name("nord")].into();
            scenario.federation.act(&ada, apply(workload, wanted));
            scenario.federation.act(&ada, apply(workload, parallel()));
        }
    });
    assert_eq!(look(&node, &mut controller).await, 0);

    act(&node, |scenario| (scenario.federation.coordinator(2), exclusion(scenario, "nord")));
    let left = |node: &Node| {
        let scenario = node.0.lock().unwrap();
        let stays = |workload: &&String| scenario.active(workload)[0].cluster == name("c-nord");
        all.iter().filter(stays).count()
    };

    assert_eq!(left(&node), 7, "the entry itself moves 64 of 71 workloads");

    for _ in 0..4 {
        look(&node, &mut controller).await;
    }
    assert_eq!(left(&node), 0);
    assert_moved(&node, &Cause::Excluded);
    assert_eq!(look(&node, &mut controller).await, 0, "once");
}

/// The voters are asked at once whether the lease has ended.
#[tokio::test(start_paused = true)]
async fn lease_at_an_excluded_site_is_never_reopened() {
    let (node, _) = with_workload(|_| {});
    act(&node, |scenario| (scenario.federation.coordinator(2), exclusion(scenario, "site-c")));
    let state = node.state();
    let observations = node.observations().await;
    let tasks = verbund_control::tasks(&state, &observations);
    let finding = VoterFinding::LeaseEnded { cluster: name("c-site-c"), generation: 1 };
    assert_eq!(
        tasks,
        [Task::Ask(finding.clone())],
        "the voters are asked although the agent still answers"
    );
    let scenario = &mut *node.0.lock().unwrap();
    let (command, by) = (scenario.verdict(&finding, &[0, 1]), scenario.node(0));
    scenario.federation.act(&by, command);
    assert!(verbund_control::tasks(&scenario.federation.state, &observations).is_empty());
}

#[tokio::test(start_paused = true)]
async fn veto_suspension_or_withdrawn_consent_moves_the_workload() {
    // The site has a veto.
    let (node, mut controller) = with_workload(|_| {});
    assert_eq!(look(&node, &mut controller).await, 0);
    act(&node, |scenario| {
        let veto = LicenceVeto {
            site: name("nord"),
            workload: workload("p"),
            reason: "Lizenz".to_owned(),
        };
        (scenario.ada(), Command::SetLicenceVeto { veto })
    });
    assert!(look(&node, &mut controller).await > 0);
    assert_moved(&node, &Cause::Misplaced);
    // After the veto was lifted, the workload stays where it runs well.
    act(&node, |scenario| {
        (scenario.ada(), Command::LiftLicenceVeto { site: name("nord"), workload: workload("p") })
    });
    assert_eq!(look(&node, &mut controller).await, 0);

    // The organisation that runs the place is suspended.
    let (node, mut controller) = with_workload(|_| {});
    assert_eq!(look(&node, &mut controller).await, 0);
    act(&node, |scenario| {
        (scenario.federation.coordinator(0), Command::SuspendOrganisation { name: name("kost") })
    });
    assert!(look(&node, &mut controller).await > 0);
    assert_moved(&node, &Cause::Misplaced);

    // Only the site is suspended.
    let (node, mut controller) = with_workload(|_| {});
    assert_eq!(look(&node, &mut controller).await, 0);
    act(&node, |scenario| {
        (scenario.federation.coordinator(0), Command::SuspendSite { name: name("nord") })
    });
    assert!(look(&node, &mut controller).await > 0);
    assert_moved(&node, &Cause::Misplaced);

    // The customer consents to this site, and withdraws the consent. Then the workload runs
    // nowhere.
    let (node, mut controller) = with_workload(|_| {});
    let customer = node.0.lock().unwrap().chefs[1].clone();
    act(&node, |scenario| {
        scenario.federation.bind(&customer, "b", "chef", UserRole::CloudServiceKunde, &[]);
        let Command::ApplyWorkload { name, organisation, spec, expect, emergency, .. } =
            apply("p", parallel())
        else {
            panic!("`apply` returns ApplyWorkload")
        };
        let customer = Some("b".parse().unwrap());
        (
            scenario.ada(),
            Command::ApplyWorkload { name, organisation, customer, spec, expect, emergency },
        )
    });
    act(&node, |_| {
        let consent =
            Consent { customer: name("b"), workload: workload("p"), sites: [name("nord")].into() };
        (customer.clone(), Command::GiveConsent { consent })
    });
    look(&node, &mut controller).await;
    look(&node, &mut controller).await;
    assert_eq!(place(&node.0.lock().unwrap()), "c-nord");
    act(&node, |_| (customer.clone(), Command::WithdrawConsent { workload: workload("p") }));
    assert!(look(&node, &mut controller).await > 0);
    assert!(
        node.0.lock().unwrap().active("p").is_empty(),
        "without consent, no copy of the workload may run"
    );
}

#[tokio::test(start_paused = true)]
async fn expired_exception_removes_its_standby() {
    let (node, mut controller) = with_workload(|_| {});
    let end = node.now() + 3_600_000;
    act(&node, |scenario| {
        let far = Some(Standby { distance: DistanceClass::Georedundant });
        let mut wanted = spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, far);
        // Hannover and Hamburg are more than 100 km apart, and less than 200.
        wanted.requirements.sites = [name("nord"), name("site-b")].into();
        (scenario.ada(), apply("p", wanted))
    });

    look(&node, &mut controller).await;
    assert_eq!(
        node.0.lock().unwrap().copies("p").len(),
        1,
        "no site is far enough away for a standby"
    );

    act(&node, |scenario| {
        let (workload, reason) = (workload("p"), "weil es so ist".to_owned());
        let name = name("naeher");
        let rule = "georedundancy".to_owned();
        (
            scenario.ada(),
            Command::RequestException {
                name,
                rule,
                subject: verbund_model::resource::ExceptionSubject::Workload(workload),
                reason,
                until: end,
            },
        )
    });
    for number in [0, 1] {
        act(&node, |scenario| {
            (
                scenario.federation.coordinator(number),
                Command::ApproveException { name: name("naeher") },
            )
        });
    }

    assert!(look(&node, &mut controller).await > 0);
    assert_eq!(node.0.lock().unwrap().copies("p").len(), 2);
    assert_eq!(look(&node, &mut controller).await, 0);

    node.0.lock().unwrap().federation.clock = end + 1;
    assert!(look(&node, &mut controller).await > 0, "the exception has expired");
    assert_eq!(node.0.lock().unwrap().copies("p").len(), 1);
    assert_eq!(node.0.lock().unwrap().placement("p").cause, Cause::Misplaced);
}

#[tokio::test(start_paused = true)]
async fn workload_stays_when_other_clusters_score_better() {
    let (node, mut controller) = with_workload(|_| {});
    assert_eq!(look(&node, &mut controller).await, 0);
    // Its cluster becomes the most expensive one, and does not accept new workloads. The others are
    // as good as before.
    act(&node, |scenario| {
        let agent_key = scenario.agent("c-nord").key.clone();
        let spec = verbund_model::resource::ClusterSpec { price: 1_000, ..cluster_spec() };
        (
            scenario.ada(),
            Command::ApplyCluster { name: name("c-nord"), site: name("nord"), spec, agent_key },
        )
    });
    act(&node, |scenario| {
        (scenario.ada(), Command::CordonCluster { name: name("c-nord"), cordoned: true })
    });
    for _ in 0..20 {
        assert_eq!(
            look(&node, &mut controller).await,
            0,
            "a better score elsewhere does not move the workload"
        );
    }
    assert_eq!(place(&node.0.lock().unwrap()), "c-nord");
}

/// Creates workloads that run at `c-nord` and could run anywhere.
fn at_nord(scenario: &mut Scenario, count: usize) -> BTreeSet<WorkloadName> {
    let ada = scenario.ada();
    let names: BTreeSet<WorkloadName> =
        (0..count).map(|number| workload(&format!("v-{number:02}"))).collect();
    for workload in &names {
        for sites in [BTreeSet::from([name("nord")]), BTreeSet::new()] {
            let mut wanted = parallel();
            wanted.requirements.sites = sites;
            scenario.federation.act(&ada, apply(workload.as_str(), wanted));
        }
    }
    names
}

/// Like `at_nord`, but with a veto against each of them there.
fn vetoed(scenario: &mut Scenario, count: usize) -> BTreeSet<WorkloadName> {
    let (ada, names) = (scenario.ada(), at_nord(scenario, count));
    for workload in &names {
        let veto = LicenceVeto {
            site: name("nord"),
            workload: workload.clone(),
            reason: "Lizenz".to_owned(),
        };
        scenario.federation.act(&ada, Command::SetLicenceVeto { veto });
    }
    names
}

const SMALL: Budget = Budget { concerned: 4, restless: 4, any: 4 };

#[test]
fn search_reaches_every_workload_within_its_budget() {
    let mut scenario = Scenario::new();
    let before = Arc::new(scenario.federation.state.clone());
    let mut search = Search::new(SMALL);
    assert_eq!(search.look(&before, scenario.federation.clock), []);

    let names = vetoed(&mut scenario, 40);
    let (state, now) = (Arc::new(scenario.federation.state.clone()), scenario.federation.clock);

    let mut found = BTreeSet::new();
    for _ in 0..10 {
        let due = search.look(&state, now);
        assert!(due.len() <= 8, "a step exceeds the budget: {due:?}");
        found.extend(due);
    }
    assert_eq!(found, names);

    // Unplanned workloads are found again, including by a new leader.
    let again: BTreeSet<_> = (0..10).flat_map(|_| search.look(&state, now)).collect();
    assert_eq!(again, names);

    let mut other = Search::new(SMALL);
    let by_other: BTreeSet<_> = (0..10).flat_map(|_| other.look(&state, now)).collect();
    assert_eq!(by_other, names);
}

#[test]
fn site_cannot_prolong_the_wait_for_its_resealing() {
    let (mut scenario, mut search) = (Scenario::new(), Search::default());
    scenario.federation.switch_all_on();
    let (ada, workload) = (scenario.ada(), vetoed(&mut scenario, 1).pop_first().unwrap());
    let (federation, site) = (&mut scenario.federation, name::<SiteName>("nord"));

    let key = federation.state.site(&site).unwrap().value.sealing_key.clone();
    let recipients = [(site.clone(), Recipient { key, sealed: Der(vec![5; 145]) })].into();
    let (keys, ciphertext) = (["password".to_owned()].into(), Der(vec![6; 284]));
    let sealed = Sealed { revision: 1, keys, ciphertext, recipients };
    let (name, same_values, delegated) = (name("db"), false, false);
    federation.act(&ada, Command::ApplySecret { workload, name, sealed, same_values, delegated });

    let mut found = Vec::new();
    for _ in 0..3 {
        let key = federation.ring.p384().key;
        federation.act(&ada, Command::ReplaceSealingKey { site: site.clone(), key });
        found.push(search.look(&Arc::new(federation.state.clone()), federation.clock).len());
        federation.clock += 40_000;
    }
    assert_eq!(found, [0, 0, 1]);
}

/// A new leader treats all workloads as changed, but usually nothing is due.
#[test]
fn new_leader_checks_all_workloads_in_few_steps() {
    let mut scenario = Scenario::new();
    at_nord(&mut scenario, 90);
    let (state, now) = (Arc::new(scenario.federation.state.clone()), scenario.federation.clock);
    let looks = |took: Duration| {
        let mut search = Search::new(Budget { concerned: 16, restless: 0, any: 0 });
        let mut count = 0;
        loop {
            assert_eq!(search.look(&state, now), []);
            count += 1;
            if !search.is_behind() {
                return count;
            }
            search.pace(took);
        }
    };
    assert_eq!(looks(Duration::ZERO), 3, "steps of 16, 32, and the remaining workloads");
    assert_eq!(looks(Duration::from_secs(1)), 6, "slow steps stay at 16 workloads");
}

/// A verdict plans its workloads in batches. The remaining ones are due, too. But only the verdict
/// may move them, so that the audit record names it as the cause.
#[test]
fn search_skips_workloads_of_a_verdict() {
    let mut scenario = Scenario::new();
    let names = at_nord(&mut scenario, 80);
    scenario.find(&VoterFinding::Unreachable { site: name("nord"), presence: 0 });
    let (state, now) = (Arc::new(scenario.federation.state.clone()), scenario.federation.clock);
    let left: BTreeSet<&WorkloadName> = state.left_to_verdicts();
    assert!(!left.is_empty() && left.len() < names.len(), "{left:?}");
    assert!(
        left.iter().all(|name| state.is_due(name, now)),
        "control: without the verdict, these workloads would be due"
    );
    let mut search = Search::default();
    let found: BTreeSet<_> = (0..10).flat_map(|_| search.look(&state, now)).collect();
    assert!(found.iter().all(|name| !left.contains(name)), "{found:?}");
}

/// A place that becomes free does not affect the place of any other workload. So only the search
/// through all workloads finds those that need it.
#[test]
fn search_finds_workloads_for_a_freed_place() {
    let mut scenario = Scenario::new();
    let cordon = |scenario: &mut Scenario, cordoned| {
        for number in [1, 2] {
            let chef = scenario.chefs[number].clone();
            let cluster = name(["c-nord", "c-site-b", "c-site-c"][number]);
            scenario.federation.act(&chef, Command::CordonCluster { name: cluster, cordoned });
        }
    };

    cordon(&mut scenario, true);
    let names = vetoed(&mut scenario, 6);
    let mut search = Search::new(Budget { concerned: 4, restless: 0, any: 4 });
    let mut changes_only = Search::new(Budget { concerned: 4, restless: 0, any: 0 });
    let state = Arc::new(scenario.federation.state.clone());
    let now = scenario.federation.clock;
    assert!(
        (0..10)
            .all(|_| search.look(&state, now).is_empty()
                && changes_only.look(&state, now).is_empty())
    );

    cordon(&mut scenario, false);
    let state = Arc::new(scenario.federation.state.clone());
    let found: BTreeSet<_> = (0..10).flat_map(|_| search.look(&state, now)).collect();
    assert_eq!(found, names);

    let found: BTreeSet<_> = (0..10).flat_map(|_| changes_only.look(&state, now)).collect();
    assert_eq!(found, [].into(), "a search through changed workloads misses them");
}

/// New coordinators take office seven days after two thirds of the sites appointed them, without
/// any further command. Long after a key lapsed, it leaves the set.
#[tokio::test(start_paused = true)]
async fn coordinators_take_office_and_retire_when_due() {
    const DAY: Millis = 24 * 3_600_000;
    let (node, mut controller) = with_workload(|_| {});
    let wait = |days: u64| {
        let scenario = &mut *node.0.lock().unwrap();
        let later = scenario.federation.clock + days * DAY;
        scenario.federation.wait_until(later);
    };
    let set = |node: &Node| node.state().federation().value.coordinators.clone();

    wait(365);
    let keys = vec![node.0.lock().unwrap().federation.ring.p384().key];
    let next = CoordinatorSet { version: 2, keys, threshold: 1 };
    act(&node, |scenario| {
        (scenario.ada(), scenario.federation.appoint(&["nord", "site-b"], &next))
    });
    look(&node, &mut controller).await;
    assert_eq!(set(&node).version, 1, "the appointment is not in effect yet");

    wait(7);
    look(&node, &mut controller).await;
    assert_eq!(set(&node), next);
    let settled = look(&node, &mut controller).await;

    wait(365 + 179);
    look(&node, &mut controller).await;
    assert_eq!((settled, set(&node).keys.len()), (0, 1));

    wait(1);
    look(&node, &mut controller).await;
    assert_eq!((set(&node).version, set(&node).keys.len()), (3, 0));
    look(&node, &mut controller).await;
    assert_eq!(look(&node, &mut controller).await, 0, "once");
}
