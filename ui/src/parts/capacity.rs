//! How full clusters are: what Verbund's workloads have reserved, what others use, and what is
//! free.

use std::collections::BTreeMap;

use verbund_model::ClusterName;
use verbund_model::resource::{Amounts, Cluster, Placement, Workload};
use verbund_model::view::Kind;
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Bar, Block, Cell, Tone};
use crate::parts::tenths;

/// From this percentage on, a cluster counts as nearly full.
const NEARLY_FULL: u8 = 90;

/// What workloads have reserved, by cluster. The planner reserves the same for a standby as for an
/// active copy.
pub struct Reserved(BTreeMap<ClusterName, Amounts>);

/// The use of one or several clusters.
#[derive(Default)]
pub struct Usage {
    reserved: Amounts,
    foreign: Amounts,
    whole: Amounts,
}

/// One kind of resource.
struct Measure {
    name: String,
    of: fn(&Amounts) -> u64,
    text: fn(u64) -> String,
}

impl Reserved {
    pub fn read(ui: &WebUi) -> Self {
        let mut all: BTreeMap<ClusterName, Amounts> = BTreeMap::new();
        for placement in ui.live.typed::<Placement>(Kind::Placement) {
            let Some(workload) =
                ui.live.one_typed::<Workload>(Kind::Workload, placement.workload.as_str())
            else {
                continue;
            };
            for copy in &placement.copies {
                let sum = all.entry(copy.cluster.clone()).or_default();
                *sum = sum.plus(&workload.spec.requirements.amounts);
            }
        }
        Self(all)
    }

    /// Returns the use of clusters, without those that were never measured.
    pub fn usage<'a>(&self, clusters: impl IntoIterator<Item = &'a Cluster>) -> Usage {
        let measured = clusters
            .into_iter()
            .filter_map(|cluster| Some((&cluster.name, cluster.observation.as_ref()?)));
        measured.fold(Usage::default(), |sum, (name, seen)| Usage {
            reserved: sum.reserved.plus(self.0.get(name).unwrap_or(&Amounts::default())),
            foreign: sum.foreign.plus(&seen.foreign),
            whole: sum.whole.plus(&seen.allocatable),
        })
    }
}

impl Usage {
    /// Returns the resources that the clusters have, each with its bar.
    fn bars(&self) -> impl Iterator<Item = (Measure, Bar)> {
        let cores = |millis: u64| t!("page-cores", count = number(millis / 100));
        let gib = |bytes: u64| format!("{} GiB", number((bytes >> 20) * 10 / 1024));
        let all = [
            Measure { name: "CPU".to_owned(), of: |one| one.cpu_millis, text: cores },
            Measure { name: t!("page-memory"), of: |one| one.memory_bytes, text: gib },
            Measure { name: t!("page-storage"), of: |one| one.storage_bytes, text: gib },
            Measure {
                name: "Pods".to_owned(),
                of: |one| one.pods,
                text: |count| count.to_string(),
            },
        ];
        all.into_iter().filter(|one| (one.of)(&self.whole) > 0).map(|one| {
            let bar =
                Bar::of((one.of)(&self.reserved), (one.of)(&self.foreign), (one.of)(&self.whole));
            (one, bar)
        })
    }

    /// Returns the bar of the scarcest resource.
    pub fn scarcest(&self) -> Cell {
        // Of equally scarce ones, the first counts.
        let Some((measure, bar)) = self.bars().min_by_key(|(_, bar)| 100 - bar.first - bar.second)
        else {
            return "-".into();
        };
        cell(bar, t!("page-used", what = measure.name, percent = u16::from(bar.first + bar.second)))
    }

    /// Shows a bar for each resource.
    pub fn all(&self) -> Block {
        let free = self.whole.minus(&self.reserved).minus(&self.foreign);
        let fact = |(Measure { name, of, text }, bar)| {
            let [free, whole, own, others] =
                [&free, &self.whole, &self.reserved, &self.foreign].map(|one| text(of(one)));
            (
                name,
                cell(bar, t!("page-free", free = free, whole = whole, own = own, others = others)),
            )
        };
        let facts: Vec<_> = self.bars().map(fact).collect();
        if facts.is_empty() { Block::Text(t!("page-never-measured")) } else { Block::Facts(facts) }
    }
}

fn cell(bar: Bar, text: String) -> Cell {
    Cell {
        bar: Some(bar),
        tone: (bar.first + bar.second >= NEARLY_FULL).then_some(Tone::Warning),
        ..text.into()
    }
}

/// Formats a number of tenths, without a decimal place if it is whole.
fn number(count: u64) -> String {
    if count.is_multiple_of(10) { (count / 10).to_string() } else { tenths(count) }
}
