//! The clusters of one group, with everything that a batch has reserved there so far.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};
use std::rc::Rc;

use verbund_model::resource::{Coordinates, Millis};
use verbund_model::{ClusterName, OrgName, SiteName};

use super::load::SiteLoads;
use super::memo::Memo;
use crate::demand::{Demand, Group, Shape, SiteDemand};
use crate::distance::Point;
use crate::filter::{self, Ask, Other, Seek};
use crate::inventory::Inventory;
use crate::report::Score;
use crate::score::bound::{Loss, ScoreBound, Sizes};
use crate::score::{Near, Spot, score};
use crate::sum::Sum;
use crate::view::{ClusterView, SiteView};

/// The clusters of one group, in the order of names. Places and sites are identified by their
/// indexes.
pub(super) struct GroupClusters<'a> {
    views: Vec<ClusterView<'a>>,
    /// For each place, the index of its offer.
    offer_of: Vec<usize>,
    /// For each offer, a place that has it.
    offers: Vec<usize>,
    /// For each place, the index of its site.
    site_of: Vec<usize>,
    sites: BTreeMap<&'a SiteName, usize>,
    /// For each site, its position, if it is known.
    points: Vec<Option<Point>>,
    loads: SiteLoads,
    sizes: Sizes,
    /// For each place, an upper bound of its score.
    bounds: Vec<ScoreBound>,
    /// While a loss is tried: the earlier reservations of each place where they have changed.
    before: Option<BTreeMap<usize, Sum>>,
    /// For each shape, by its address, the places that fit, apart from other copies. They do not
    /// change within a batch. Equal shapes have one address ([`Demand::shape`]); if not, a shape
    /// would only be tried twice.
    fits: Memo<*const Shape, [usize]>,
    /// For each demand on sites, whether the site of each place fits.
    sites_fit: Memo<SiteDemand, [bool]>,
    /// For each starting point, the kilometres to each site.
    away: Memo<Coordinates, [Option<u32>]>,
    /// For each organisation, the kilometres from its nearest site to each site.
    homes: Memo<OrgName, [Option<u32>]>,
}

/// The kilometres from one point to each site of a group; `None` for a site without a known
/// position.
pub(crate) type Away = Rc<[Option<u32>]>;

/// The rank of a place: its score, then its position in the order of names. Greater is better.
type Rank = (u32, Reverse<usize>);

impl<'a> GroupClusters<'a> {
    pub(super) fn of(inventory: &'a Inventory, group: &Group) -> Self {
        let offers =
            inventory.groups.get(group).into_iter().flat_map(|offers| offers.values()).enumerate();
        let mut clusters: Vec<_> = offers
            .flat_map(|(offer, clusters)| clusters.values().map(move |cluster| (&**cluster, offer)))
            .collect();
        clusters.sort_by(|(one, _), (other, _)| one.name.cmp(&other.name));

        let (mut sites, mut site_views) = (BTreeMap::new(), vec![]);
        let (mut views, mut site_of) =
            (Vec::with_capacity(clusters.len()), Vec::with_capacity(clusters.len()));
        let mut offers = vec![0; clusters.iter().map(|(_, offer)| offer + 1).max().unwrap_or(0)];
        for (index, (cluster, offer)) in clusters.iter().enumerate() {
            let site = *sites.entry(&cluster.site).or_insert(site_views.len());
            if site == site_views.len() {
                site_views.push(SiteView::of(inventory, &cluster.site));
            }
            views.push(ClusterView::at(site_views[site], inventory, cluster));
            site_of.push(site);
            offers[*offer] = index;
        }

        Self {
            loads: SiteLoads::of(site_views.len(), views.iter().zip(site_of.iter().copied())),
            sizes: Sizes::of(&views),
            bounds: views.iter().map(ScoreBound::of).collect(),
            points: site_views
                .iter()
                .map(|site| site.facts.map(|facts| Point::of(facts.coordinates)))
                .collect(),
            views,
            offer_of: clusters.into_iter().map(|(_, offer)| offer).collect(),
            offers,
            site_of,
            sites,
            before: None,
            fits: Memo::default(),
            sites_fit: Memo::default(),
            away: Memo::default(),
            homes: Memo::default(),
        }
    }

    pub(super) fn index(&self, cluster: &ClusterName) -> Option<usize> {
        self.views.binary_search_by(|view| view.cluster.name.cmp(cluster)).ok()
    }

    pub(super) fn view(&self, index: usize) -> &ClusterView<'a> {
        &self.views[index]
    }

    /// Reserves a demand's amounts at a place, or frees them.
    pub(super) fn reserve(&mut self, demand: &Demand, index: usize, present: bool) {
        let sum = &mut self.views[index].reserved;
        if let Some(before) = &mut self.before {
            before.entry(index).or_insert_with(|| sum.clone());
        }
        let before = sum.plain;
        if present {
            sum.add(&demand.amounts);
        } else {
            sum.take(&demand.amounts);
        }
        self.refresh(index, before);
    }

    /// Updates loads and bounds after a change of the reservations at a place.
    fn refresh(&mut self, index: usize, before: [u128; 4]) {
        let view = &mut self.views[index];
        view.refresh();
        self.loads.change(self.site_of[index], before, view.reserved.plain);
        self.bounds[index] = ScoreBound::of(view);
    }

    /// Treats the places of a site as lost, until [`GroupClusters::undo`].
    pub(super) fn lose(&mut self, site: &SiteName) {
        self.before = Some(BTreeMap::new());
        self.set_gone(site, true);
    }

    /// Undoes the loss of a site, and everything that was reserved since.
    pub(super) fn undo(&mut self, site: &SiteName) {
        for (index, sum) in self.before.take().into_iter().flatten() {
            let after = std::mem::replace(&mut self.views[index].reserved, sum);
            self.refresh(index, after.plain);
        }
        self.set_gone(site, false);
    }

    fn set_gone(&mut self, site: &SiteName, gone: bool) {
        let Some(number) = self.sites.get(site) else { return };
        let there = self
            .views
            .iter_mut()
            .zip(&mut self.bounds)
            .zip(&self.site_of)
            .filter(|(_, site)| *site == number);
        for ((view, bound), _) in there {
            view.gone = gone;
            *bound = ScoreBound::of(view);
        }
    }

    /// Returns the best place by score, then by name. `None` if no place fits. Tries the places
    /// with the greatest bounds first, and stops when no other place can be better.
    pub(super) fn best(
        &self,
        seek: &Seek<'_>,
        inventory: &Inventory,
    ) -> Option<(&'a ClusterName, Score)> {
        let near = self.near(seek, inventory);
        let loss = self.loss(seek);
        let fits = &seek.subject.fits;

        let mut bounds: Vec<Rank> = Vec::with_capacity(fits.len());
        bounds.extend(
            fits.iter()
                .filter_map(|&index| Some((self.bound(index, &near, &loss)?, Reverse(index)))),
        );
        let mut bounds = BinaryHeap::from(bounds);

        let mut best: Option<(Rank, Score)> = None;
        while let Some(bound) = bounds.pop() {
            if best.is_some_and(|(rank, _)| rank >= bound) {
                break;
            }
            let Reverse(index) = bound.1;
            let view = &self.views[index];
            let away = |other: &Other<'_>| self.away(other.coordinates?)[self.site_of[index]];
            if seek.avoid.contains(&view.cluster.name) || !filter::suits(seek, view, away) {
                continue;
            }

            let score = self.score_at(index, seek, &near);
            debug_assert!(score.total <= bound.0, "no score may exceed its bound");
            let rank = (score.total, Reverse(index));
            if best.is_none_or(|(other, _)| rank > other) {
                best = Some((rank, score));
            }
        }

        best.map(|((_, Reverse(index)), score)| (&self.views[index].cluster.name, score))
    }

    /// Returns an upper bound of a place's total score. `None` if its site is lost.
    fn bound(&self, index: usize, near: &Near, loss: &Loss) -> Option<u32> {
        let site = self.site_of[index];
        self.bounds[index].total(near, loss, (index, site), self.loads.free(site))
    }

    fn loss(&self, seek: &Seek<'_>) -> Loss {
        Loss::of(seek, self.loads.least_brought(), &self.sizes)
    }

    pub(super) fn score(
        &self,
        seek: &Seek<'_>,
        inventory: &Inventory,
        cluster: &ClusterName,
    ) -> Option<Score> {
        Some(self.score_at(self.index(cluster)?, seek, &self.near(seek, inventory)))
    }

    fn score_at(&self, index: usize, seek: &Seek<'_>, near: &Near) -> Score {
        let site = self.site_of[index];
        let free_of_site = self.loads.free_with(site, &seek.subject.amounts);
        let spot = Spot {
            view: &self.views[index],
            index,
            site,
            free_of_site,
            worst_other: self.loads.worst_other(site),
        };
        score(seek, near, &spot)
    }

    /// Returns the places that fit, apart from other copies and lost sites.
    pub(super) fn fits(&self, inventory: &Inventory, now: Millis, shape: &'a Shape) -> Rc<[usize]> {
        self.fits.get(&std::ptr::from_ref(shape), || {
            let offers =
                self.offers.iter().map(|&one| filter::cluster_fits(shape, self.views[one].cluster));
            let offers: Vec<bool> = offers.collect();
            let ask = Ask { shape, inventory, now };
            let try_all = || self.views.iter().map(|view| filter::site_fits(&ask, view)).collect();
            let sites = self.sites_fit.get(&shape.of_site(), try_all);
            (0..self.views.len())
                .filter(|index| offers[self.offer_of[*index]] && sites[*index])
                .collect()
        })
    }

    /// Returns the kilometres from a point to each site.
    fn away(&self, from: Coordinates) -> Away {
        self.away.get(&from, || {
            let from = Point::of(from);
            self.points.iter().map(|to| to.map(|to| from.kilometres(to))).collect()
        })
    }

    /// Combines the kilometres from several points to each site with `choose`. `None` if there is
    /// no point.
    fn away_from(
        &self,
        points: impl Iterator<Item = Coordinates>,
        choose: fn(Option<u32>, Option<u32>) -> Option<u32>,
    ) -> Option<Away> {
        let both = |one: Away, other: Away| {
            one.iter().zip(&*other).map(|(one, other)| choose(*one, *other)).collect()
        };
        points.map(|point| self.away(point)).reduce(both)
    }

    /// Returns what the place should be near to: the farthest of the other copies; without any, the
    /// place where the workload was before; without that, the nearest site of the customer or the
    /// operator.
    fn near(&self, seek: &Seek<'_>, inventory: &Inventory) -> Near {
        let home = || seek.home.and_then(|home| inventory.facts.get(inventory.site_of(home)?));
        let away = if !seek.others.is_empty() {
            self.away_from(seek.others.iter().filter_map(|other| other.coordinates), Ord::max)
        } else if let Some(facts) = home() {
            Some(self.away(facts.coordinates))
        } else {
            let organisation = seek.subject.demand.home();
            Some(self.homes.get(organisation, || {
                // An unknown distance is never the shortest.
                let nearest =
                    |one: Option<u32>, other: Option<u32>| one.into_iter().chain(other).min();
                let nowhere = || self.points.iter().map(|_| None).collect();
                self.away_from(Near::homes(organisation, inventory).into_iter(), nearest)
                    .unwrap_or_else(nowhere)
            }))
        };

        let held = seek.holds.iter().map(|copy| &copy.cluster);
        let site = |cluster| match self.index(cluster) {
            Some(index) => Some(self.site_of[index]),
            None => self.sites.get(inventory.site_of(cluster)?).copied(),
        };
        Near::of(
            seek,
            away,
            held.clone().filter_map(|cluster| self.index(cluster)),
            held.chain(seek.home).filter_map(site),
        )
    }
}

#[cfg(test)]
#[path = "../../tests/planner/support/mod.rs"]
mod support;
#[cfg(test)]
mod tests;
