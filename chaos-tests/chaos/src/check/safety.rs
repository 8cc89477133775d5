//! Checks the invariants, with the clients' histories, the logs of the clusters, and the audit log
//! of every node.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use verbund_kit::audit::{Applied, Parts};
use verbund_kit::checker::export_reaching;
use verbund_kit::serving::Span;
use verbund_kit::{Replay, Serving};
use verbund_model::resource::{Millis, VoterFinding};
use verbund_testbed::until_blocking;

use crate::load::History;
use crate::world::{Outage, World};

/// How long the nodes may take to agree on a head once the clients have stopped.
const CONVERGE: Duration = Duration::from_secs(30);
/// How long a resumed agent may take to notice that its lease has ended, and to stop its copies, in
/// milliseconds.
const NOTICE: Millis = 3_000;

/// The time in which a copy of an exclusive workload could serve.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Copy {
    cluster: String,
    epoch: u64,
    from: Millis,
    until: Millis,
}

/// Checks everything that was recorded. The clients must have stopped.
pub fn check(world: &World) -> Result<()> {
    exclusive_workloads(world)?;
    until_blocking("equal heads (I11)", CONVERGE, || equal_heads(world))?;

    let (last, _) = world.record.histories.last().context("no client ran")?;
    let last = last
        .acknowledged
        .iter()
        .map(|(_, index)| *index)
        .max()
        .context("no write was acknowledged")?;
    for (number, machine) in world.nodes().enumerate() {
        let export = world.runtime.block_on(export_reaching(&mut world.connect(machine)?, last));
        let export = export.with_context(|| format!("I8: the audit log of {}", machine.name()))?;

        let file = world.desk.path(&format!("{}.audit", machine.name()));
        std::fs::write(&file, &export)?;
        let verify =
            ["audit", "verify", "--federation", &world.author.federation().to_string(), &file];
        world
            .desk
            .cli
            .run_to(&verify, &[0, 4])
            .with_context(|| format!("I8: the audit log of {}", machine.name()))?;

        let applied = Applied::of(&export)?;
        for (history, kept) in &world.record.histories {
            clients(history, *kept, &applied).with_context(|| format!("at {}", machine.name()))?;
        }
        if number == 0 {
            returns(&export, &world.record.dead_sites)?;
        }
    }
    Ok(())
}

/// Never two copies (I5), and each activation has a higher epoch (I6).
pub fn exclusive_workloads(world: &World) -> Result<()> {
    let serving = Serving::read(world.sites.values().map(|site| &site.agent))?;

    for name in world.workloads.keys().filter(|name| name.starts_with("exclusive")) {
        let copies = serving.of(name).iter().map(|span| copy(span, &world.record.paused_agents));
        one_at_a_time(&copies.collect::<Result<Vec<_>>>()?).context(name.clone())?;
    }
    Ok(())
}

/// A simulated cluster runs inside its agent, and has no guard. So a copy that a resumed agent
/// stops at once counts as stopped since the pause began. In a real cluster, its guard would have
/// ended it with the lease.
fn copy(span: &Span, pauses: &[Outage]) -> Result<Copy> {
    let millis = |text: &str| {
        anyhow::Ok(Millis::try_from(text.parse::<jiff::Timestamp>()?.as_millisecond())?)
    };
    let (from, until) =
        (millis(&span.from)?, span.until.as_deref().map_or(Ok(Millis::MAX), millis)?);

    let ended_it = |pause: &&Outage| {
        format!("s{}-1", pause.site) == span.cluster
            && from <= pause.from
            && (pause.from..=pause.until.saturating_add(NOTICE)).contains(&until)
    };
    let until = pauses.iter().find(ended_it).map_or(until, |pause| pause.from);
    Ok(Copy { cluster: span.cluster.clone(), epoch: span.epoch, from, until })
}

fn one_at_a_time(copies: &[Copy]) -> Result<()> {
    for (position, later) in copies.iter().enumerate() {
        for earlier in &copies[..position] {
            if earlier.cluster == later.cluster {
                ensure!(
                    earlier.epoch <= later.epoch,
                    "I6: an older epoch came back: {earlier:?}, then {later:?}"
                );
                continue;
            }

            let overlap = earlier.until.min(later.until).saturating_sub(later.from);
            ensure!(overlap == 0, "I5: two copies for {overlap} ms: {earlier:?} and {later:?}");
            ensure!(
                earlier.epoch < later.epoch,
                "I6: the epoch did not rise: {earlier:?}, then {later:?}"
            );
        }
    }
    Ok(())
}

fn equal_heads(world: &World) -> Result<()> {
    let mut heads = BTreeSet::new();
    for machine in world.nodes() {
        heads.insert(world.get(&mut world.connect(machine)?, "/v1/status")?["head"].to_string());
    }

    ensure!(heads.len() == 1, "{heads:?}");
    Ok(())
}

/// Reads were linearizable (I1), acknowledged writes were applied exactly once (I2), and the watch
/// was complete (I3). A recovery may lose the entries after the index `kept`.
fn clients(history: &History, kept: u64, applied: &Applied) -> Result<()> {
    ensure!(history.stale_reads.is_empty(), "I1: {:?}", history.stale_reads);

    let acknowledged = || history.acknowledged.iter().filter(|(_, index)| *index <= kept);
    let lost = acknowledged()
        .filter(|(payload, index)| applied.changes.get(payload) != Some(&vec![*index]));
    let lost: Vec<u64> = lost.map(|(_, index)| *index).collect();
    ensure!(
        lost.is_empty(),
        "I2: {} acknowledged writes are lost or doubled, at the indexes {lost:?}",
        lost.len()
    );

    let watched = &history.watched;
    ensure!(
        watched.is_sorted_by(|before, after| before < after),
        "I3: the watch repeated or reordered changes: {watched:?}"
    );
    let is_missed = |index: &u64| {
        Some(index) <= watched.last()
            && watched.binary_search(index).is_err()
            && !history.skipped.iter().any(|skipped| skipped.contains(index))
    };
    let missed: Vec<u64> = acknowledged().map(|(_, index)| *index).filter(is_missed).collect();
    ensure!(missed.is_empty(), "I3: the watch missed the changes at {missed:?}");
    Ok(())
}

/// Applies the whole log again (I16), and checks that no site has returned without having run since
/// it was lost.
fn returns(export: &[u8], dead_sites: &[Outage]) -> Result<()> {
    let times: BTreeMap<u64, Millis> =
        Parts::of(export)?.records()?.iter().map(|record| (record.at.index, record.time)).collect();

    let mut lost_at = BTreeMap::new();
    for (index, verdict) in Replay::of(export)?.verdicts {
        match verdict.finding {
            VoterFinding::Unreachable { site, .. } => drop(lost_at.insert(site, times[&index])),
            VoterFinding::Returned { site, .. } => {
                let (lost, returned) = (
                    *lost_at.get(&site).context("a site returned that was not lost")?,
                    times[&index],
                );
                let covers = |dead: &&Outage| {
                    format!("s{}", dead.site) == site.as_str()
                        && dead.from <= lost
                        && returned <= dead.until
                };
                ensure!(
                    !dead_sites.iter().any(|dead| covers(&dead)),
                    "entry {index} says that {site} has returned, but it was dead"
                );
            }
            VoterFinding::LeaseEnded { .. } | VoterFinding::NodeProgress { .. } => {}
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use verbund_model::Hash;

    use super::*;

    fn at(cluster: &str, epoch: u64, from: Millis, until: Millis) -> Copy {
        Copy { cluster: cluster.to_owned(), epoch, from, until }
    }

    #[test]
    fn overlap_and_repeated_epoch_are_reported() {
        let error = |second| {
            one_at_a_time(&[at("a", 1, 0, 10), second]).err().map(|error| error.to_string())
        };

        assert_eq!(error(at("b", 2, 10, 20)), None);
        assert!(error(at("b", 2, 7, 20)).unwrap().contains("two copies for 3 ms"));
        assert!(error(at("a", 0, 12, 20)).unwrap().contains("I6"));
        assert!(error(at("b", 1, 12, 20)).unwrap().contains("I6"));
    }

    #[test]
    fn lost_write_and_missed_change_are_reported() {
        let write = |index: u8| (Hash([index; 32]), u64::from(index));
        let error = |in_log: &[u8], watched: &[u64], kept| {
            let mut history = History::default();
            (history.acknowledged, history.watched) =
                (vec![write(1), write(2), write(3)], watched.to_vec());
            let changes =
                in_log.iter().map(|index| (write(*index).0, vec![u64::from(*index)])).collect();
            clients(&history, kept, &Applied { changes, last: 3 })
                .err()
                .map(|error| error.to_string())
        };

        assert_eq!(error(&[1, 2, 3], &[1, 2], u64::MAX), None);
        assert_eq!(error(&[1, 2], &[1, 2], 2), None, "a recovery may lose later writes");
        assert!(error(&[1, 2], &[1, 2], u64::MAX).unwrap().contains("I2"));
        assert!(error(&[1, 2, 3], &[1, 3], u64::MAX).unwrap().contains("missed"));
        assert!(error(&[1, 2, 3], &[1, 2, 2], u64::MAX).unwrap().contains("repeated"));
    }

    #[test]
    fn only_skipped_changes_may_be_missing() {
        let mut history = History::default();
        history.acknowledged = (1..=4).map(|index| (Hash([index; 32]), index.into())).collect();
        history.watched = vec![1, 4];
        history.skipped.push(2..3);
        let changes = history.acknowledged.iter().map(|(hash, at)| (*hash, vec![*at])).collect();

        let error = clients(&history, u64::MAX, &Applied { changes, last: 4 }).unwrap_err();
        assert_eq!(error.to_string(), "I3: the watch missed the changes at [3]");
    }
}
