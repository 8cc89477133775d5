//! Scores places, in whole numbers.

pub(crate) mod bound;

use verbund_model::OrgName;
use verbund_model::resource::{Coordinates, CopyRole, DistanceClass};

use crate::distance::GEOREDUNDANT;
use crate::filter::Seek;
use crate::inventory::Inventory;
use crate::report::Score;
use crate::view::ClusterView;
use crate::workspace::Away;

/// The best score in each part.
pub(crate) const BEST: u32 = 1000;

/// The weights of spread, headroom, locality, price and stability.
const WEIGHTS: [u32; 5] = [2, 3, 2, 1, 4];

/// The price in cents that halves the score for the price.
const HALF_PRICE: u32 = 1000;

/// A place that is scored, within its group.
pub(crate) struct Spot<'f, 'a> {
    pub(crate) view: &'f ClusterView<'a>,
    /// The indexes of the place and of its site within the group.
    pub(crate) index: usize,
    pub(crate) site: usize,
    /// The part of the site's capacity in this group that stays free with the workload there, in
    /// thousandths.
    pub(crate) free_of_site: u32,
    /// The load from the loss of the worst other site, in millionths of the remaining capacity.
    pub(crate) worst_other: [u64; 2],
}

/// Scores a place that fits.
pub(crate) fn score(seek: &Seek<'_>, near: &Near, spot: &Spot<'_, '_>) -> Score {
    let parts = [
        spread(seek, spot),
        headroom(seek, near, spot),
        near.locality(spot.site),
        price(spot.view.cluster.spec.price),
        near.stability(spot.index, spot.site),
    ];
    let [spread, headroom, locality, price, stability] = parts;
    Score { spread, headroom, locality, price, stability, total: total(parts) }
}

/// Returns the weighted sum of the parts.
fn total(parts: [u32; 5]) -> u32 {
    parts.iter().zip(WEIGHTS).map(|(part, weight)| part * weight).sum()
}

/// Gives half of the score to an organisation that runs no other copy, and half to free capacity at
/// the site.
fn spread(seek: &Seek<'_>, spot: &Spot<'_, '_>) -> u32 {
    let ours = spot.view.site.map(|site| &site.organisation);
    let alone = seek.others.iter().all(|other| other.organisation != ours);
    spot.free_of_site / 2 + if alone { BEST / 2 } else { 0 }
}

/// Returns the part of the cluster that stays free, in thousandths, with the workload there and
/// after the loss of the worst other site in the group. The load of that site moves to the
/// remaining clusters in proportion to their size.
fn headroom(seek: &Seek<'_>, near: &Near, spot: &Spot<'_, '_>) -> u32 {
    let (view, amounts) = (spot.view, &seek.subject.amounts);
    let holds = near.holds(spot.index);
    let left = (0..2).map(|i| {
        let capacity = u128::from(view.capacity[i]);
        if capacity == 0 {
            return if amounts[i] == 0 { BEST } else { 0 };
        }
        let free = view.free(i, if holds { amounts[i] } else { 0 });
        let moved = capacity * u128::from(spot.worst_other[i]) / 1_000_000;
        let left = u128::from(free).saturating_sub(u128::from(amounts[i])).saturating_sub(moved);
        u32::try_from(left * u128::from(BEST) / capacity).unwrap_or(BEST)
    });
    left.min().unwrap_or(0)
}

/// Gives a higher score to a lower price. An unknown price counts as the highest.
const fn price(cents: u32) -> u32 {
    match cents {
        0 => 0,
        _ => (BEST as u64 * HALF_PRICE as u64 / (HALF_PRICE as u64 + cents as u64)) as u32,
    }
}

/// The sites near which a place should be. Places and sites are identified by their indexes within
/// the group.
pub(crate) struct Near {
    /// The kilometres to each site, if the position is known.
    away: Option<Away>,
    /// A place nearer than this scores nothing for locality.
    least: u32,
    /// The places where the workload has a copy.
    holds: Vec<usize>,
    /// The sites where it has a copy, or was before.
    sites: Vec<usize>,
}

impl Near {
    /// `away` has the distances to each site. `holds` and `sites` are the places where the workload
    /// is or was.
    pub(crate) fn of(
        seek: &Seek<'_>,
        away: Option<Away>,
        holds: impl Iterator<Item = usize>,
        sites: impl Iterator<Item = usize>,
    ) -> Self {
        let standby = seek.subject.demand.standby.filter(|_| seek.role == CopyRole::Standby);
        // An exception may allow a standby that is nearer than demanded. It scores nothing here, so
        // that one far enough is preferred.
        let georedundant =
            standby.is_some_and(|standby| standby.distance == DistanceClass::Georedundant);
        let least = if georedundant { GEOREDUNDANT } else { 0 };
        Self { away, least, holds: holds.collect(), sites: sites.collect() }
    }

    /// Returns the positions of an organisation's sites.
    pub(crate) fn homes(organisation: &OrgName, inventory: &Inventory) -> Vec<Coordinates> {
        let sites = inventory.organisation_sites.get(organisation).into_iter().flatten();
        let facts = sites.take(MOST_POINTS).filter_map(|site| inventory.facts.get(site));
        facts.map(|facts| facts.coordinates).collect()
    }

    /// Returns true if the workload has a copy at this place.
    fn holds(&self, index: usize) -> bool {
        self.holds.contains(&index)
    }

    /// Takes off one point for each kilometre.
    fn locality(&self, site: usize) -> u32 {
        let away = self.away.as_ref().and_then(|away| away[site]);
        away.filter(|away| *away >= self.least).map_or(0, |away| BEST.saturating_sub(away))
    }

    /// Prefers a place that is already reserved, then one at a site where the workload is or was.
    fn stability(&self, index: usize, site: usize) -> u32 {
        if self.holds(index) {
            BEST
        } else if self.sites.contains(&site) {
            BEST / 2
        } else {
            0
        }
    }
}

/// How many sites of an organisation count, in the order of names.
const MOST_POINTS: usize = 8;
