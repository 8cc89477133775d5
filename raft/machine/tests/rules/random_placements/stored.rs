//! The rules about stored data that must hold after each command.

use verbund_machine::State;
use verbund_model::Command;
use verbund_model::resource::{CopyRole, Placement, Usage, Waiting};

/// Panics with `place` if a rule is broken.
pub fn check(before: &State, command: &Command, after: &State, place: &str) {
    for secret in after.secrets().map(|held| &held.value) {
        let has_data = after.stored_of(&secret.workload).next().is_some();
        assert!(has_data || after.workload(&secret.workload).is_some(), "{place}: {secret:?}");
    }

    for row in after.all_stored_data().map(|held| &held.value) {
        let site = after.cluster(&row.cluster).map(|cluster| &cluster.value.site);
        assert!(site.is_some_and(|site| !after.is_excluded_site(site)), "{place}: {row:?}");
    }

    if !is_from_owner(command) {
        check_local_claims(before, after, place);
    }
}

/// A settled copy with a local claim stays active, or its workload waits for a person.
fn check_local_claims(before: &State, after: &State, place: &str) {
    let rows = before.all_stored_data().map(|held| &held.value);
    for row in rows.filter(|row| row.with_usage(Usage::Local).next().is_some()) {
        let (Some(old), Some(new)) =
            (before.placement(&row.workload), after.placement(&row.workload))
        else {
            continue;
        };
        let is_active = |placement: &Placement| {
            placement
                .copies
                .iter()
                .any(|copy| copy.cluster == row.cluster && copy.role == CopyRole::Active)
        };

        let (old, new) = (&old.value, &new.value);
        if is_active(old) && old.waiting.is_none() && old.target.is_none() {
            assert!(
                is_active(new) || new.waiting == Some(Waiting::Person),
                "{place}: {old:?} became {new:?}"
            );
        }
    }
}

const fn is_from_owner(command: &Command) -> bool {
    matches!(
        command,
        Command::ApplyWorkload { .. }
            | Command::DeleteWorkload { .. }
            | Command::Failover { .. }
            | Command::Relocate { .. }
            | Command::Failback { .. }
            | Command::StartDrill { .. }
    )
}
