//! Placements of workloads, followed at one site.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use futures::FutureExt as _;
use serde::Deserialize;
use verbund_model::WorkloadName;
use verbund_model::resource::{Cause, CopyPhase, CopyRole, PlacedCopy, Waiting};
use verbund_model::view::Resource;

use crate::api::{Watch, Watched};
use crate::author::Author;
use crate::federation::Federation;
use crate::serving::Serving;

/// The placement of a workload.
#[derive(Clone, Debug, Deserialize)]
pub struct Placed {
    /// The last assigned epoch.
    pub epoch: u64,
    pub copies: Vec<PlacedCopy>,
    /// The reason why there are fewer active copies than wanted.
    pub waiting: Option<Waiting>,
    /// The cause of this placement.
    pub cause: Cause,
}

impl Placed {
    /// Parses the output of `verbund get placements NAME -o json`.
    pub fn read(document: &serde_json::Value) -> Result<Self> {
        serde_json::from_value(document["status"].clone())
            .with_context(|| format!("no placement: {document}"))
    }

    /// Returns the cluster of the active copy, if there is only one and it is ready.
    #[must_use]
    pub fn serving(&self) -> Option<&str> {
        let mut active = self.of(CopyRole::Active);
        let only =
            active.next().filter(|copy| copy.phase == CopyPhase::Ready && active.next().is_none());
        only.map(|copy| copy.cluster.as_str())
    }

    /// Returns true if one copy serves, one stands by, and there are no others.
    #[must_use]
    pub fn is_settled(&self) -> bool {
        self.serving().is_some()
            && self.copies.len() == 2
            && self.of(CopyRole::Standby).count() == 1
    }

    /// Returns the copies with a role.
    pub fn of(&self, role: CopyRole) -> impl Iterator<Item = &PlacedCopy> {
        self.copies.iter().filter(move |copy| copy.role == role)
    }

    /// Returns the clusters with an active copy that is ready, as reported by the agent.
    pub fn ready(&self) -> impl Iterator<Item = &str> {
        let ready = self.of(CopyRole::Active).filter(|copy| copy.phase == CopyPhase::Ready);
        ready.map(|copy| copy.cluster.as_str())
    }

    /// Returns true if a cluster has a copy in this role.
    #[must_use]
    pub fn is_at(&self, cluster: &str, role: CopyRole) -> bool {
        self.of(role).any(|copy| copy.cluster.as_str() == cluster)
    }
}

pub type All = BTreeMap<WorkloadName, Placed>;

/// All placements, as one site reports them.
pub struct Placements {
    watch: Watch,
    all: All,
}

impl Placements {
    /// Follows the placements at a site, starting with the current ones.
    pub async fn follow(federation: &Federation, site: usize, author: &Author) -> Result<Self> {
        let mut connection = federation.connect(site, author).await?;
        let watch = Watch::open(&mut connection, &["placements"]).await?;
        let mut placements = Self { watch, all: BTreeMap::new() };
        loop {
            let watched = placements.watch.next().await?;
            let whole = matches!(watched, Watched::Upto(_));
            placements.take(watched)?;
            if whole {
                return Ok(placements);
            }
        }
    }

    /// Returns the placements as far as they were reported.
    #[must_use]
    pub fn all(&self) -> &All {
        &self.all
    }

    fn take(&mut self, watched: Watched) -> Result<()> {
        match watched {
            Watched::Is(resource) => {
                let (name, placed) = read(resource)?;
                self.all.insert(name, placed);
            }
            Watched::Gone(resource) => {
                self.all.remove(&WorkloadName::new(resource.metadata.name)?);
            }
            Watched::Upto(_) => {}
        }
        Ok(())
    }

    /// Waits until `condition` is true, and returns the time at which that happened. Fails after
    /// `bound`. The message then contains `what` and the last error.
    pub async fn until(
        &mut self,
        what: &str,
        bound: Duration,
        mut condition: impl FnMut(&All) -> Result<()>,
    ) -> Result<Instant> {
        let give_up = Instant::now() + bound;
        loop {
            let Err(missing) = condition(&self.all) else { return Ok(Instant::now()) };

            let left = give_up.saturating_duration_since(Instant::now());
            match tokio::time::timeout(left, self.watch.next()).await {
                Ok(watched) => self.take(watched.context("following the placements")?)?,
                Err(_) => bail!("{what}: not within {bound:?}; last: {missing:#}"),
            }

            // Process all changes that have already arrived before the next check.
            while let Some(watched) = self.watch.next().now_or_never() {
                self.take(watched.context("following the placements")?)?;
            }
        }
    }
}

/// Checks that each of these workloads still runs at the simulated cluster where it ran `before`,
/// and was not restarted.
pub fn expect_untouched(
    federation: &Federation,
    before: &All,
    now: &All,
    names: &[String],
) -> Result<()> {
    let serving = Serving::read(federation.sites.iter().flat_map(|site| &site.clusters))?;
    for name in names {
        let placed = |all: &All| {
            all.get(&name.parse()?).cloned().with_context(|| format!("{name} has no placement"))
        };
        let (was, is) = (placed(before)?, placed(now)?);
        ensure!(
            (was.epoch, was.serving()) == (is.epoch, is.serving()),
            "{name} was moved: {was:?}, now {is:?}"
        );
        let spans = serving.of(name);
        ensure!(
            spans.last().is_some_and(|span| span.until.is_none() && span.epoch == is.epoch),
            "{name}: {spans:?}"
        );
        let same = spans.iter().filter(|span| span.epoch == is.epoch).count();
        ensure!(same == 1, "{name} was restarted: {spans:?}");
    }
    Ok(())
}

fn read(resource: Resource) -> Result<(WorkloadName, Placed)> {
    let placed = serde_json::from_value(resource.status).context("a placement's status")?;
    Ok((WorkloadName::new(resource.metadata.name)?, placed))
}
