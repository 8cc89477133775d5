//! One run: an exclusive workload, a fault, and the writes that the sink received.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use rand::rngs::StdRng;
use verbund_kit::until_async;
use verbund_testbed::WAIT_TIMEOUT;

use super::Fault;
use crate::Federation;
use crate::interval::{Overlap, Writing, overlaps};

/// Maximum time between the last write and the end of the old writer. After a longer pause, the run
/// proves nothing.
const FRESH: Duration = Duration::from_millis(500);
/// How long the fault continues after the workload serves elsewhere.
const LOOK_ON: Duration = Duration::from_secs(1);

/// Whether a run counts as evidence that two copies never write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Counted {
    Yes,
    /// The reason why it does not.
    No(String),
}

/// Result of a run. Times count from the fault.
#[derive(Clone, Debug)]
pub struct Run {
    pub fault: Fault,
    /// Cluster of the workload before the fault.
    pub from: String,
    /// Time until it wrote elsewhere. `None` if it stayed.
    pub elsewhere: Option<Duration>,
    /// Time until its old container ended. `None` if it never did.
    pub ended: Option<Duration>,
    /// Copies that wrote at the same time.
    pub overlaps: Vec<Overlap>,
    pub counted: Counted,
}

/// Injects a fault at the site of `workload`, waits until it serves elsewhere (or again), and
/// repairs everything.
pub async fn run(
    federation: &mut Federation,
    workload: &str,
    fault: Fault,
    random: &mut StdRng,
) -> Result<Run> {
    federation.kit.forget_losses()?;
    let victim = federation.settled(workload).await.context("before the run")?;
    let other = federation.fallback_of(victim)?;
    let terms = federation.timings()?;
    let (from, to) = (federation.cluster_name(victim)?, federation.cluster_name(other)?);
    let old = federation.writing(workload).pop().context("the workload does not write")?;

    let begin = federation.sink.now();
    fault.strike(federation, victim, random)?;
    let insisting = fault.meanwhile(federation, (victim, other), workload, terms, random).await?;
    let elsewhere = if fault.moves() {
        Some(
            federation
                .first_write(workload, &to, begin)
                .await
                .with_context(|| format!("after {fault}"))?,
        )
    } else {
        moved_or_stayed(federation, workload, &to, begin).await?
    };
    tokio::time::sleep(LOOK_ON).await;
    if let Some(insisting) = insisting {
        insisting.abort();
    }

    fault.mend(federation, victim).await?;
    federation.settled(workload).await.with_context(|| format!("after {fault} was mended"))?;

    let (now, all) = (federation.sink.now(), federation.sink.of(workload));
    let since: Vec<Writing> =
        all.into_iter().filter(|writing| writing.until(now) >= begin).collect();
    let old = since.iter().find(|writing| writing.pod == old.pod && writing.first == old.first);
    let old = old.context("the sink has lost the old writer")?.clone();
    let after = |at: Duration| at.saturating_sub(begin);
    Ok(Run {
        fault,
        from,
        elsewhere: elsewhere.map(after),
        ended: old.ended.map(after),
        overlaps: overlaps(&since, now),
        counted: counted(&old, elsewhere),
    })
}

/// A run counts if the workload moved, and its old writer wrote until its end.
fn counted(old: &Writing, elsewhere: Option<Duration>) -> Counted {
    match old.ended {
        _ if elsewhere.is_none() => Counted::No("the workload did not move".to_owned()),
        Some(ended) if ended.saturating_sub(old.last) > FRESH => Counted::No(format!(
            "the old writer did not write for {:?} before its end",
            ended.saturating_sub(old.last)
        )),
        _ => Counted::Yes,
    }
}

/// Returns the time of the first write elsewhere, or `None` if the workload has settled where it
/// was.
async fn moved_or_stayed(
    federation: &Federation,
    workload: &str,
    to: &str,
    begin: Duration,
) -> Result<Option<Duration>> {
    let look = || async {
        let all = federation.sink.of(workload);
        let first = all.iter().filter(|writing| writing.cluster == to && writing.first >= begin);
        if let Some(first) = first.map(|writing| writing.first).min() {
            return Ok(Some(first));
        }

        let placed = federation.placed(workload)?;
        ensure!(
            placed.is_settled() && placed.serving() != Some(to),
            "the workload has neither moved nor settled: {placed:?}"
        );
        ensure!(!federation.writing(workload).is_empty(), "no container writes");
        Ok(None)
    };

    Ok(until_async("the workload elsewhere, or at rest", WAIT_TIMEOUT, look).await?.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn old(last: u64, ended: Option<u64>) -> Writing {
        Writing {
            workload: "register".to_owned(),
            epoch: 1,
            cluster: "nord-1".to_owned(),
            pod: "pod".to_owned(),
            first: Duration::ZERO,
            last: Duration::from_millis(last),
            ended: ended.map(Duration::from_millis),
            writes: 9,
            pauses: Vec::new(),
        }
    }

    #[test]
    fn run_counts_only_if_the_old_copy_wrote_until_its_end() {
        let elsewhere = Some(Duration::from_secs(12));
        assert_eq!(counted(&old(9_800, Some(10_000)), elsewhere), Counted::Yes);
        assert!(matches!(counted(&old(9_000, Some(10_000)), elsewhere), Counted::No(_)));
        assert!(matches!(counted(&old(9_800, Some(10_000)), None), Counted::No(_)));
        assert_eq!(
            counted(&old(9_800, None), elsewhere),
            Counted::Yes,
            "a writer that never ended must count"
        );
    }
}
