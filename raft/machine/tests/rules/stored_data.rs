//! The data that agents report: who may report it, how long it stays, and its effect on plans and
//! secrets.

use verbund_machine::limits::MAX_STORED_OBJECTS;
use verbund_model::resource::{
    CopyRole, FailoverAuthority, FenceLevel, LicenceVeto, Mode, StoredData, StoredObject,
    StoredReport, Usage, UserRole, Waiting, WorkloadSpec,
};
use verbund_model::{Accepted, Command, Refusal};

use crate::exclusions::{exclude, site_order};
use crate::scenario::{Scenario, apply, ended, restored, spec, unreachable, workload};
use crate::secrets::sealed;
use crate::support::build::name;
use crate::support::keys::Signer;

const EXCLUSIVE: Mode = Mode::Exclusive { fence: FenceLevel::Guard };
const PARALLEL: Mode = Mode::Parallel { copies: 1 };
/// The cluster where the tests start their workloads. The planner would prefer `c-nord`.
const HOME: &str = "c-site-b";

type Change = fn(&mut Scene);

pub fn claim(name: &str, usage: Usage) -> StoredObject {
    let kind = "PersistentVolumeClaim".to_owned();
    StoredObject { kind, name: name.to_owned(), bytes: 1 << 30, usage }
}

pub fn report(cluster: &str, workload: &str, objects: &[StoredObject]) -> Command {
    let objects = objects.to_vec();
    Command::ReportStored(StoredReport {
        retained: Vec::new(),
        cluster: name(cluster),
        workload: name(workload),
        objects,
    })
}

fn automatic(mode: Mode) -> WorkloadSpec {
    spec(mode, FailoverAuthority::Automatic, None)
}

pub fn unplaceable() -> WorkloadSpec {
    let mut spec = automatic(PARALLEL);
    spec.requirements.labels.insert("never".to_owned(), "there".to_owned());
    spec
}

struct Scene {
    scenario: Scenario,
}

impl Scene {
    /// Starts the workload `w` at [`HOME`].
    fn new(mode: Mode) -> Self {
        Self::in_format(mode, 8)
    }

    fn in_format(mode: Mode, format: u32) -> Self {
        let mut scene = Self { scenario: Scenario::new() };
        scene.scenario.federation.switch_on(format);
        scene.start("w", mode);
        scene
    }

    fn start(&mut self, workload: &str, mode: Mode) {
        let mut at_home = automatic(mode.clone());
        at_home.requirements.sites = [name("site-b")].into();
        self.act(apply(workload, at_home));
        self.act(apply(workload, automatic(mode)));
    }

    /// Submits a command as the owner.
    fn act(&mut self, command: Command) -> Accepted {
        self.scenario.federation.act(&self.scenario.ada(), command)
    }

    fn report(&mut self, cluster: &str, objects: &[StoredObject]) -> Accepted {
        self.scenario.federation.act(&self.scenario.agent(cluster), report(cluster, "w", objects))
    }

    fn refused(&mut self, author: &Signer, command: Command) -> Refusal {
        self.scenario.refused_everywhere(author, command)
    }

    fn row(&self, cluster: &str) -> Option<StoredData> {
        let held = self.scenario.federation.state.stored_data(&(name("w"), name(cluster)));
        held.map(|held| held.value.clone())
    }

    fn active(&self) -> Vec<String> {
        self.scenario.active("w").iter().map(|copy| copy.cluster.to_string()).collect()
    }

    fn secrets(&self) -> usize {
        self.scenario.federation.state.secrets().count()
    }

    /// Lets the agents stop old copies, and the leader plan what is due. Continues from a snapshot,
    /// so that nothing depends on what only memory has.
    fn settle(&mut self) {
        for (cluster, role, epoch) in self.scenario.copies("w") {
            if role == CopyRole::Stopping {
                self.scenario.receipt("w", &cluster, epoch);
            }
        }
        self.scenario.federation.state = restored(&self.scenario.federation.state);
        self.replan("w");
    }

    fn replan(&mut self, name: &str) {
        let command = Command::Replan { workload: workload(name) };
        self.scenario.federation.try_to(&self.scenario.node(0), command);
    }

    fn delete(&mut self) {
        self.act(Command::DeleteWorkload { name: name("w") });
        self.settle();
        assert!(self.scenario.federation.state.workload(&name("w")).is_none());
    }

    fn seal(&mut self) {
        let sealed = sealed(&self.scenario, 1, &["nord", "site-b"]);
        let (workload, name) = (name("w"), name("db"));
        self.act(Command::ApplySecret {
            workload,
            name,
            sealed,
            same_values: false,
            delegated: true,
        });
    }

    fn lose_site(&mut self) {
        self.scenario.find(&unreachable("site-b", 0));
        self.scenario.find(&ended(HOME, 1));
    }

    fn exclude_site(&mut self) {
        let order = site_order(&self.scenario.federation, "site-b");
        exclude(&mut self.scenario, order);
        self.scenario.find(&ended(HOME, 1));
    }

    fn suspend_site(&mut self) {
        let coordinator = self.scenario.federation.coordinator(0);
        self.scenario.federation.act(&coordinator, Command::SuspendSite { name: name("site-b") });
        self.replan("w");
    }

    fn veto(&mut self) {
        let veto =
            LicenceVeto { site: name("site-b"), workload: name("w"), reason: "x".to_owned() };
        let chef = self.scenario.chefs[1].clone();
        self.scenario.federation.act(&chef, Command::SetLicenceVeto { veto });
        self.replan("w");
    }

    /// Ends the exclusive copy's lease, and opens the next one.
    fn renew_lease(&mut self) {
        self.scenario.find(&ended(HOME, 1));
        let open = Command::OpenLease { cluster: name(HOME), generation: 2, refusal: None };
        self.scenario.federation.act(&self.scenario.node(0), open);
    }
}

#[test]
fn report_needs_its_format() {
    let mut scene = Scene::in_format(PARALLEL, 7);
    let (agent, objects) = (scene.scenario.agent(HOME), [claim("data", Usage::Local)]);

    let outcome = scene.scenario.federation.try_to(&agent, report(HOME, "w", &objects));
    assert!(format!("{outcome:?}").contains("Malformed"), "{outcome:?}");

    scene.scenario.federation.switch_on(8);
    scene.report(HOME, &objects);
    assert_eq!(scene.row(HOME).unwrap().objects, objects);
}

#[test]
fn only_the_agent_of_the_cluster_reports() {
    let mut scene = Scene::new(PARALLEL);
    let scenario = &scene.scenario;

    for author in
        [scenario.agent("c-nord"), scenario.ada(), scenario.chefs[1].clone(), scenario.node(1)]
    {
        let refusal = scene.refused(&author, report(HOME, "w", &[claim("data", Usage::Kept)]));
        assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal}");
    }
}

#[test]
fn invalid_reports_are_refused() {
    let mut scene = Scene::new(PARALLEL);
    let agent = scene.scenario.agent(HOME);
    let kept = |name: &str| claim(name, Usage::Kept);

    let unknown = scene.refused(&agent, report(HOME, "never", &[kept("data")]));
    assert!(matches!(unknown, Refusal::NotFound { .. }), "{unknown}");

    let too_many = vec![kept("data"); StoredData::MAX_OBJECTS + 1];
    let no_kind = vec![StoredObject { kind: String::new(), ..kept("data") }];
    let names = ["", "a/b", "a b", "\u{1b}[2J", &"a".repeat(254)].map(|name| vec![kept(name)]);
    for objects in names.into_iter().chain([too_many, no_kind]) {
        let refusal = scene.refused(&agent, report(HOME, "w", &objects)).to_string();
        assert!(refusal.contains("objects"), "{refusal}");
    }

    scene.report(HOME, &vec![kept(&"a".repeat(253)); StoredData::MAX_OBJECTS]);
}

#[test]
fn full_cluster_still_reports_on_its_copies() {
    let mut scene = Scene::new(PARALLEL);
    let agent = scene.scenario.agent(HOME);
    let full = vec![claim("a", Usage::Kept); StoredData::MAX_OBJECTS];

    for number in 0..MAX_STORED_OBJECTS / full.len() as u64 {
        let other = format!("other-{number}");
        scene.act(apply(&other, unplaceable()));
        scene.scenario.federation.act(&agent, report(HOME, &other, &full));
    }
    scene.act(apply("last", unplaceable()));

    let refusal = scene.refused(&agent, report(HOME, "last", &full[..1])).to_string();
    assert!(refusal.contains("stored objects"), "{refusal}");
    scene.report(HOME, &[claim("data", Usage::Local)]);

    scene.scenario.federation.act(&agent, report(HOME, "other-0", &full[..1]));
    scene.scenario.federation.act(&agent, report(HOME, "last", &full[..1]));
}

#[test]
fn each_kept_object_has_its_own_age() {
    let mut scene = Scene::new(PARALLEL);
    let mut report = |first: Usage, second: Usage| {
        let federation = &mut scene.scenario.federation;
        federation.wait_until(federation.clock + 60_000);
        scene.report(HOME, &[claim("a", first), claim("b", second)]);

        let row = scene.row(HOME).unwrap();
        let times: Vec<u64> = row.kept_times.into_values().collect();
        (scene.scenario.federation.state.time(), row.kept_since, times)
    };

    let (early, ..) = report(Usage::Kept, Usage::Local);
    let (late, since, times) = report(Usage::Kept, Usage::Kept);
    assert_eq!((since, times), (Some(early), vec![early, late]));

    let (_, since, times) = report(Usage::Local, Usage::Kept);
    assert_eq!((since, times), (Some(late), vec![late]));
    assert_eq!(report(Usage::Local, Usage::Local).1, None);
}

#[test]
fn repeated_report_changes_nothing() {
    let mut scene = Scene::new(PARALLEL);
    assert!(matches!(scene.report(HOME, &[]), Accepted::Unchanged { .. }));

    let objects = [claim("data", Usage::Kept)];
    assert!(matches!(scene.report(HOME, &objects), Accepted::Changed { .. }));
    assert!(matches!(scene.report(HOME, &objects), Accepted::Unchanged { .. }));
}

#[test]
fn local_claim_stops_every_automatic_move() {
    let causes: [(&str, Change); 4] = [
        ("loss", Scene::lose_site),
        ("exclusion", Scene::exclude_site),
        ("suspension", Scene::suspend_site),
        ("veto", Scene::veto),
    ];

    for ((cause, happen), mode) in
        causes.into_iter().flat_map(|one| [(one, EXCLUSIVE), (one, PARALLEL)])
    {
        let after = |usage| {
            let mut scene = Scene::new(mode.clone());
            scene.report(HOME, &[claim("data", usage)]);
            happen(&mut scene);
            scene.settle();
            scene
        };
        let has_moved = |scene: &Scene| scene.active().iter().any(|cluster| cluster != HOME);
        for usage in [Usage::Declared, Usage::Copied, Usage::Kept] {
            assert!(has_moved(&after(usage)), "{cause}, {mode:?}, {usage:?}");
        }

        let mut scene = after(Usage::Local);
        assert!(!has_moved(&scene), "{cause}, {mode:?}");
        if scene.active().is_empty() || cause == "loss" {
            assert_eq!(scene.scenario.placement("w").waiting, Some(Waiting::Person), "{cause}");
            let state = &scene.scenario.federation.state;
            assert!(state.incidents().any(|held| held.value.awaits.is_some()), "{cause}, {mode:?}");

            // Without a copy, the agent lists the claim as kept.
            let kept = report(HOME, "w", &[claim("data", Usage::Kept)]);
            scene.scenario.federation.try_to(&scene.scenario.agent(HOME), kept);
            scene.settle();
            assert!(!has_moved(&scene), "{cause}, {mode:?}");
        }

        scene.act(Command::Failover { workload: name("w"), to: None, accept_loss: true });
        scene.settle();
        assert!(has_moved(&scene), "the owner decides: {cause}, {mode:?}");
    }
}

#[test]
fn exclusion_remembers_claims_beyond_its_first_batch() {
    let mut scene = Scene::new(PARALLEL);
    scene.report(HOME, &[claim("data", Usage::Local)]);
    for number in 0..verbund_planner::BATCH {
        let mut small = automatic(PARALLEL);
        small.requirements.sites = [name("site-b")].into();
        small.requirements.amounts = verbund_model::resource::Amounts::default();
        scene.act(apply(&format!("a-{number}"), small));
    }

    let order = site_order(&scene.scenario.federation, "site-b");
    exclude(&mut scene.scenario, order);
    assert_eq!((scene.active(), scene.row(HOME)), (vec![HOME.to_owned()], None));

    scene.settle();
    assert_eq!(scene.scenario.placement("w").waiting, Some(Waiting::Person));
    assert!(scene.active().is_empty());
}

#[test]
fn workload_with_a_local_claim_continues_in_place() {
    let mut scene = Scene::new(EXCLUSIVE);
    scene.report(HOME, &[claim("data", Usage::Local)]);

    scene.renew_lease();
    scene.settle();
    assert_eq!(scene.scenario.copies("w"), [(HOME.to_owned(), CopyRole::Active, 2)]);
}

#[test]
fn declaring_the_claim_allows_a_failover_again() {
    let mut scene = Scene::new(EXCLUSIVE);
    scene.report(HOME, &[claim("data", Usage::Local)]);
    scene.report(HOME, &[claim("data", Usage::Declared)]);

    scene.lose_site();
    assert_eq!(scene.active(), ["c-nord"]);
}

#[test]
fn reports_of_other_clusters_affect_no_plan() {
    let mut scene = Scene::new(EXCLUSIVE);
    scene.report("c-site-c", &[claim("data", Usage::Local), claim("old", Usage::Kept)]);

    scene.lose_site();
    scene.settle();
    assert_eq!(scene.active(), ["c-nord"]);

    scene.delete();
    scene.act(apply("w", automatic(EXCLUSIVE)));
    assert_eq!(scene.active(), ["c-nord"]);
}

#[test]
fn deleted_workload_returns_to_its_kept_data() {
    let place_after = |mode: &Mode, change: Change| {
        let mut scene = Scene::new(mode.clone());
        scene.delete();
        for cluster in ["c-nord", HOME] {
            scene.report(cluster, &[claim("data", Usage::Kept)]);
        }

        change(&mut scene);
        scene.act(apply("w", automatic(mode.clone())));
        scene.active()
    };

    for mode in [EXCLUSIVE, PARALLEL] {
        assert_eq!(place_after(&mode, |_| {}), [HOME]);
        assert_eq!(place_after(&mode, |scene| _ = scene.report(HOME, &[])), ["c-nord"]);
        assert_eq!(place_after(&mode, Scene::suspend_site), ["c-nord"]);
    }
}

#[test]
fn workload_that_waited_for_a_place_returns_to_its_kept_data() {
    let mut scene = Scene::in_format(EXCLUSIVE, 7);
    scene.scenario.federation.switch_on(8);
    scene.delete();
    scene.report(HOME, &[claim("data", Usage::Kept)]);

    scene.act(apply("w", WorkloadSpec { secrets: [name("db")].into(), ..automatic(EXCLUSIVE) }));
    assert!(scene.active().is_empty());

    scene.seal();
    scene.settle();
    assert_eq!(scene.active(), [HOME]);
}

#[test]
fn secrets_stay_until_the_last_row_ends() {
    let ends: [Change; 3] = [
        |scene| _ = scene.report(HOME, &[]),
        Scene::exclude_site,
        |scene| {
            let chef = scene.scenario.chefs[1].clone();
            scene.scenario.federation.act(&chef, Command::RemoveCluster { name: name(HOME) });
        },
    ];

    for end in ends {
        let mut scene = Scene::new(PARALLEL);
        scene.seal();
        for cluster in ["c-nord", HOME] {
            scene.report(cluster, &[claim("data", Usage::Local)]);
        }

        scene.delete();
        scene.report("c-nord", &[]);
        assert_eq!(scene.secrets(), 1);
        assert!(scene.scenario.federation.state.stored_at(&name(HOME)).eq([workload("w")]));

        end(&mut scene);
        assert_eq!((scene.secrets(), scene.row(HOME)), (0, None));
    }
}

#[test]
fn secrets_without_data_end_with_their_workload() {
    let mut scene = Scene::new(PARALLEL);
    scene.seal();
    scene.report(HOME, &[claim("data", Usage::Local)]);
    scene.report(HOME, &[]);
    assert_eq!(scene.secrets(), 1);

    scene.delete();
    assert_eq!(scene.secrets(), 0);
}

fn with_kept_secret() -> Scene {
    let mut scene = Scene::new(PARALLEL);
    scene.seal();
    scene.report("c-nord", &[claim("data", Usage::Kept)]);
    scene.delete();
    scene
}

#[test]
fn only_its_owner_deletes_a_kept_secret() {
    let mut scene = with_kept_secret();
    let other = scene.scenario.chefs[1].clone();
    scene.scenario.federation.bind(&other, "b", "chef", UserRole::Softwarebetreiber, &[]);
    let delete = Command::DeleteSecret { workload: name("w"), name: name("db") };

    let refusal = scene.refused(&other, delete.clone());
    assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal}");

    scene.act(delete);
    assert_eq!(scene.secrets(), 0);
}

#[test]
fn site_reseals_a_kept_secret() {
    let mut scene = with_kept_secret();
    let recipients = sealed(&scene.scenario, 1, &["site-c"]).recipients;
    let (site, workload, secret) = (name("nord"), workload("w"), name("db"));

    scene.act(Command::ResealSecret { site, workload, name: secret, revision: 1, recipients });
    let held = scene.scenario.federation.state.secrets().next().unwrap();
    assert_eq!(held.value.sealed.recipients.len(), 3);
}

#[test]
fn kept_secret_needs_rotation_once_its_workload_returns() {
    let mut scene = with_kept_secret();
    let to_rotate = |scene: &Scene| scene.scenario.federation.state.secrets_to_rotate().count();

    scene.exclude_site();
    assert_eq!((scene.secrets(), to_rotate(&scene)), (1, 0));

    scene.act(apply("w", automatic(PARALLEL)));
    assert_eq!(to_rotate(&scene), 1);
}
