//! Nothing starts on data from an excluded or suspended site without its owner (I7).

use verbund_model::resource::{
    CopyRole, DataReport, DatabaseReport, FailoverAuthority, Missing, ReplicaState, Waiting,
    WorkloadSpec,
};
use verbund_model::{Command, instant::rfc3339};

use crate::data_copies::{with_files, with_secret};
use crate::databases::{CLUSTERS, Scene, drill, site_of, with_data};
use crate::exclusions::{exclude, site_order};
use crate::scenario::{Scenario, apply, ended, restored};
use crate::secret_exposure::{confirm, seal};
use crate::support::build::name;

use ReplicaState::{Current, Detached, Joining, Streaming};

const PERSON: Option<Waiting> = Some(Waiting::Person);

fn failover(accept_loss: bool) -> Command {
    Command::Failover { workload: name("w"), to: None, accept_loss }
}

fn synchronous(format: u32, failover: FailoverAuthority) -> Scene {
    let mut scene = Scene::at_format(format, WorkloadSpec { failover, ..with_data() });
    scene.observe(&[Streaming, Joining, Current]);
    scene
}

impl Scene {
    fn exclude_source(&mut self) {
        let order = site_order(&self.scenario.federation, site_of(&self.primary));
        exclude(&mut self.scenario, order);
    }

    fn as_coordinator(&mut self, command: Command) {
        let coordinator = self.scenario.federation.coordinator(0);
        self.scenario.federation.act(&coordinator, command);
        self.replan_if_due();
    }

    fn suspend_source(&mut self) {
        self.as_coordinator(Command::SuspendSite { name: name(site_of(&self.primary)) });
    }

    fn resume_source(&mut self) {
        self.as_coordinator(Command::ResumeSite { name: name(site_of(&self.primary)) });
    }

    /// Returns the number of a node at another site than the source's.
    fn clean_node(&self) -> usize {
        CLUSTERS.iter().position(|cluster| *cluster != self.primary).unwrap()
    }

    fn replan_if_due(&mut self) {
        let (node, federation) =
            (self.scenario.node(self.clean_node()), &mut self.scenario.federation);
        if federation.state.is_due(&name("w"), federation.clock) {
            federation.act(&node, Command::Replan { workload: name("w") });
        }
    }

    fn end_lease_of_source(&mut self) {
        let voters: Vec<usize> = (0..3).filter(|at| CLUSTERS[*at] != self.primary).collect();
        let verdict = self.scenario.verdict(&ended(&self.primary, 1), &voters);
        let node = self.scenario.node(self.clean_node());
        self.scenario.federation.act(&node, verdict);
    }

    fn cut_off(&mut self, at: u64) -> bool {
        let standby = self.standby.clone();
        self.report_data(&standby, DataReport::CutOff { at })
    }
}

#[test]
fn excluded_data_waits_for_its_owner_whatever_failover_says() {
    for authority in
        [FailoverAuthority::Automatic, FailoverAuthority::Ask, FailoverAuthority::Manual]
    {
        let mut scene = synchronous(9, authority);
        scene.exclude_source();
        scene.end_lease_of_source();
        scene.replan_if_due();

        assert_eq!((scene.active(), scene.waiting()), (None, PERSON), "{authority:?}");
        let (incident, reason) = scene.incident();
        assert!(incident.awaits.is_some() && reason.contains("is excluded"), "{reason}");

        scene.act(failover(false));
        assert_eq!(scene.active(), Some(scene.standby.clone()));
    }
}

#[test]
fn format_8_still_fails_over_after_an_exclusion() {
    let mut scene = synchronous(8, FailoverAuthority::Automatic);
    scene.exclude_source();
    scene.end_lease_of_source();
    scene.replan_if_due();
    assert_eq!((scene.active(), scene.waiting()), (Some(scene.standby.clone()), None));
}

#[test]
fn workload_without_data_leaves_an_excluded_site_by_itself() {
    let mut scene = Scene::current();
    scene.act(apply("w", WorkloadSpec { data: None, ..with_data() }));
    scene.exclude_source();
    scene.end_lease_of_source();
    scene.replan_if_due();
    assert_eq!((scene.active(), scene.waiting()), (Some(scene.standby.clone()), None));
}

#[test]
fn owners_order_outlasts_the_wait_for_the_lease() {
    let mut scene = Scene::following(with_files());
    scene.exclude_source();
    scene.act(failover(true));
    assert!(matches!(scene.waiting(), Some(Waiting::Fence { .. })));

    scene.end_lease_of_source();
    scene.replan_if_due();
    assert_eq!(scene.active(), Some(scene.standby.clone()));
}

#[test]
fn fresh_files_do_not_start_without_the_owner() {
    let mut scene = Scene::following(with_files());
    scene.exclude_source();
    scene.end_lease_of_source();
    scene.measure(0, |_| ());

    assert_eq!((scene.active(), scene.waiting()), (None, PERSON));
    assert!(!scene.data().files_at(&name(&scene.standby)).is_current);
}

#[test]
fn owner_is_told_the_first_time_that_the_standby_reports() {
    let mut scene = Scene::current();
    assert!(!scene.cut_off(5), "nothing is suspect yet");
    scene.exclude_source();
    assert!(scene.incident().1.contains("has not confirmed"));

    let at = scene.scenario.federation.clock - 7;
    assert!(scene.cut_off(at) && !scene.cut_off(at + 1));
    assert!(scene.incident().1.contains(&format!("followed it until {}", rfc3339(at))));
    restored(&scene.scenario.federation.state);
}

#[test]
fn outage_never_calls_excluded_data_complete() {
    let mut scene = Scene::current();
    scene.exclude_source();
    scene.act(failover(false));

    let state = &scene.scenario.federation.state;
    assert_eq!(state.outages_of(&name("w")).next_back().unwrap().rows, Some(Missing::Unknown));
}

#[test]
fn preview_has_the_planners_decision() {
    let scene = Scene::current();
    let federation = &scene.scenario.federation;
    let order = site_order(federation, site_of(&scene.primary));

    let excluded = federation.state.impact(&order, federation.clock).workloads;
    for moved in [excluded, federation.state.impact_of_suspension(&order, federation.clock)] {
        assert_eq!((&moved[0].waiting, moved[0].to.len()), (&PERSON, 0));
    }
}

#[test]
fn suspended_copy_keeps_running_without_waiting_for_its_standby() {
    let mut scene = Scene::current();
    scene.suspend_source();

    assert_eq!((scene.active(), scene.waiting()), (Some(scene.primary.clone()), PERSON));
    assert_eq!(scene.log().state, Detached);
    assert!(scene.incident().1.contains("is suspended"));
    assert!(scene.refused(drill()).contains("suspended or excluded"));

    let (primary, round) = (scene.primary.clone(), scene.log().round);
    assert!(!scene.report(&primary, DatabaseReport::Standby { round, state: Streaming }));
}

#[test]
fn suspension_of_the_organisation_counts_too() {
    let mut scene = Scene::current();
    let site = scene.scenario.federation.state.site(&name(site_of(&scene.standby))).unwrap();
    let organisation = site.value.organisation.clone();
    scene.act(failover(true));
    scene.as_coordinator(Command::SuspendOrganisation { name: organisation });

    assert_eq!((scene.active(), scene.waiting()), (Some(scene.standby.clone()), PERSON));
}

#[test]
fn resume_ends_the_wait_and_forgets_the_time() {
    let mut scene = Scene::current();
    scene.suspend_source();
    assert!(scene.cut_off(5));
    scene.resume_source();

    assert_eq!(scene.waiting(), None);
    assert!(scene.scenario.federation.state.incidents().all(|held| held.value.resolved));
    scene.observe(&[Streaming, Joining, Current]);

    scene.suspend_source();
    assert!(scene.incident().1.contains("has not confirmed"));
}

#[test]
fn failover_from_a_suspended_site_keeps_its_later_rows() {
    let mut scene = Scene::current();
    scene.suspend_source();
    scene.act(failover(true));
    scene.end_lease_of_source();
    scene.replan_if_due();

    assert_eq!(scene.active(), Some(scene.standby.clone()));
    assert!(scene.kept(&scene.primary));
}

#[test]
fn lost_suspended_site_does_not_fail_over() {
    let mut scene = Scene::following(with_files());
    scene.suspend_source();
    scene.lose_primary_for_good();
    scene.measure(0, |_| ());

    assert_eq!((scene.active(), scene.waiting()), (Some(scene.primary.clone()), PERSON));
}

#[test]
fn suspension_ends_a_move_where_it_began() {
    let mut scene = Scene::following(with_files());
    scene.act(drill());
    scene.stop_application();
    scene.suspend_source();

    assert_eq!((scene.active(), scene.waiting()), (Some(scene.primary.clone()), PERSON));
    assert_eq!(scene.scenario.placement("w").target, None);
}

#[test]
fn suspended_source_cannot_replace_a_copied_secret() {
    let mut scene = Scene::copying(with_secret());
    let (source, standby) = (scene.primary.clone(), scene.standby.clone());
    let sites = [site_of(&source), site_of(&standby)];
    assert!(scene.seal(&source, 1, &sites));

    scene.suspend_source();
    assert!(!scene.seal(&source, 2, &sites));
    scene.resume_source();
    assert!(scene.seal(&source, 2, &sites));
}

#[test]
fn lost_standby_stays_beside_a_suspended_source() {
    let mut scene = Scene::current();
    scene.suspend_source();
    let standby = scene.standby.clone();
    scene.lose(&standby);

    assert!(scene.scenario.copies("w").contains(&(standby, CopyRole::Standby, 0)));
}

#[test]
fn format_8_treats_the_new_reports_like_unknown_ones() {
    let mut scenario = Scenario::new();
    scenario.federation.switch_on(8);
    let (cluster, workload) = (name(CLUSTERS[0]), name("w"));
    let command = Command::ReportData { cluster, workload, report: DataReport::CutOff { at: 1 } };
    assert_eq!(scenario.federation.state.lacks_format(&command), Some(9));
}

#[test]
fn suspended_standby_stays_beside_a_suspended_source() {
    let mut scene = Scene::current();
    scene.suspend_source();
    scene.as_coordinator(Command::SuspendSite { name: name(site_of(&scene.standby)) });

    assert_eq!(scene.log().standby, Some(name(&scene.standby)));
}

#[test]
fn suspension_ends_the_move_from_a_cordoned_cluster() {
    let mut scene = Scene::following(with_files());
    let at = CLUSTERS.iter().position(|cluster| *cluster == scene.primary).unwrap();
    let operator = scene.scenario.chefs[at].clone();
    let cordon = Command::CordonCluster { name: name(&scene.primary), cordoned: true };
    scene.scenario.federation.act(&operator, cordon);

    scene.act(drill());
    scene.stop_application();
    scene.suspend_source();
    assert_eq!(scene.active(), Some(scene.primary.clone()));
}

#[test]
fn loss_of_the_standby_does_not_stop_a_suspended_copy() {
    let mut scene = Scene::current();
    scene.suspend_source();

    let federation = &scene.scenario.federation;
    let all = federation.state.capacity(federation.clock);
    assert!(
        all.iter().find(|loss| loss.site.as_str() == site_of(&scene.standby)).unwrap().can_be_lost
    );
}

#[test]
fn outage_doubts_copied_secrets_too() {
    let mut scene = Scene::copying(with_secret());
    scene.exclude_source();
    scene.act(failover(true));
    scene.end_lease_of_source();
    scene.replan_if_due();

    let state = &scene.scenario.federation.state;
    assert_eq!(state.outages_of(&name("w")).next_back().unwrap().files, Some(Missing::Unknown));
}

impl Scene {
    fn close_port(&mut self, closed: bool) -> bool {
        self.report(&self.primary.clone(), self.port(closed))
    }

    /// Returns the report of an agent that has the current state.
    fn port(&self, closed: bool) -> DatabaseReport {
        DatabaseReport::Port { closed, since: self.closed_since().unwrap_or(0) }
    }

    fn closed_since(&self) -> Option<u64> {
        self.scenario.federation.state.database_closed_since(&name("w"))
    }

    fn exclude_third_site(&mut self) {
        let order = site_order(&self.scenario.federation, site_of(self.third()));
        exclude(&mut self.scenario, order);
    }

    /// Replaces the CA by one that only the sites of the two copies know.
    fn replace_authority(&mut self) {
        let sites = [site_of(&self.primary), site_of(&self.standby)];
        seal(&mut self.scenario, "db-sites-ca", &sites, false);
        self.act(confirm("db-sites-ca"));
    }

    /// Returns the workload with requirements that only its standby meets.
    fn only_at_standby(&self) -> WorkloadSpec {
        let mut spec = with_data();
        spec.requirements.sites = [name(site_of(&self.standby))].into();
        spec
    }
}

#[test]
fn database_moves_only_while_its_port_is_open() {
    let mut scene = Scene::current();
    assert!(scene.close_port(true) && !scene.close_port(true));
    scene.scenario.federation.state = restored(&scene.scenario.federation.state);

    let to = name(&scene.standby);
    let relocate = Command::Relocate { workload: name("w"), to, emergency: None };
    for command in [relocate.clone(), drill()] {
        assert!(scene.refused(command).contains("cannot move while its database is closed"));
    }

    scene.close_port(false);
    scene.act(relocate);
    assert_eq!(scene.active(), None);
}

#[test]
fn standby_cannot_report_the_port() {
    let mut scene = Scene::current();
    scene.close_port(true);
    let standby = scene.standby.clone();
    assert!(!scene.report(&standby, scene.port(false)));
}

#[test]
fn new_primary_counts_as_closed_until_it_reports_its_own_port() {
    let mut scene = Scene::current();
    scene.close_port(true);
    scene.lose_primary_for_good();
    assert_eq!(scene.active().as_ref(), Some(&scene.standby));
    assert!(scene.closed_since().is_some());

    scene.report(&scene.standby.clone(), scene.port(false));
    assert_eq!(scene.closed_since(), None);
}

#[test]
fn exclusion_holds_moves_before_the_agent_reports() {
    let mut scene = Scene::current();
    scene.exclude_third_site();
    assert!(scene.refused(drill()).contains("cannot move while its database is closed"));

    scene.close_port(false);
    scene.act(drill());
    assert_eq!(scene.active(), None);
}

#[test]
fn report_from_before_an_exclusion_opens_no_database() {
    let mut scene = Scene::current();
    scene.close_port(true);
    let delayed = scene.port(false);

    scene.exclude_third_site();
    assert!(!scene.report(&scene.primary.clone(), delayed));
    assert!(scene.refused(drill()).contains("cannot move while its database is closed"));
}

#[test]
fn exclusion_holds_no_move_at_format_8() {
    let mut scene = synchronous(8, FailoverAuthority::Automatic);
    scene.exclude_third_site();
    assert_eq!(scene.closed_since(), None);
}

#[test]
fn exclusion_of_a_site_that_knows_no_secret_holds_no_move() {
    let mut scene = Scene::current();
    scene.replace_authority();
    scene.exclude_third_site();
    assert_eq!(scene.closed_since(), None);
}

#[test]
fn change_that_moves_a_closed_database_is_refused() {
    let mut scene = Scene::current();
    scene.close_port(true);
    let moving = apply("w", scene.only_at_standby());
    assert!(scene.refused(moving.clone()).contains("this change would move"));

    scene.act(apply("w", WorkloadSpec { priority: 9, ..with_data() }));
    assert_eq!(scene.active().as_ref(), Some(&scene.primary));

    scene.close_port(false);
    scene.act(moving);
    assert_eq!(scene.active(), None);
}

#[test]
fn move_that_was_due_before_waits_for_the_port_and_refuses_no_change() {
    // The move is due once the standby has the rows.
    let mut scene = Scene::new(with_data());
    scene.act(apply("w", scene.only_at_standby()));
    scene.close_port(true);
    scene.observe(&[Streaming, Joining, Current]);

    scene.act(apply("w", WorkloadSpec { priority: 9, ..scene.only_at_standby() }));
    scene.replan_if_due();
    assert_eq!(scene.active().as_ref(), Some(&scene.primary));

    let before = scene.scenario.federation.state.clone();
    scene.close_port(false);
    assert!(scene.scenario.federation.state.concerned_since(&before).contains(&name("w")));
    scene.replan_if_due();
    assert_eq!(scene.active(), None);
}
