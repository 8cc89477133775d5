//! The load of the sites within a group, for scores.

use crate::score::BEST;
use crate::view::ClusterView;

/// CPU and memory of the sites of a group.
pub(super) struct SiteLoads {
    /// The capacity of all sites.
    whole: [u128; 2],
    sites: Vec<SiteLoad>,
    /// For CPU and for memory, the two sites whose loss would put most load on the others: the
    /// load, and the site's index.
    worst: [[(u64, usize); 2]; 2],
}

/// CPU and memory of one site within a group.
#[derive(Clone, Default)]
struct SiteLoad {
    capacity: [u128; 2],
    reserved: [u128; 2],
    /// The load that its loss would put on the others, in millionths of their capacity.
    share: [u64; 2],
    /// The free part of its capacity, in thousandths.
    free: u32,
}

impl SiteLoads {
    /// Creates the loads of `count` sites. Each place comes with the index of its site.
    pub(super) fn of<'p, 'a: 'p>(
        count: usize,
        views: impl Iterator<Item = (&'p ClusterView<'a>, usize)>,
    ) -> Self {
        let mut loads =
            Self { whole: [0; 2], sites: vec![SiteLoad::default(); count], worst: [NO_SITE; 2] };
        for (view, site) in views {
            let site = &mut loads.sites[site];
            for i in 0..2 {
                site.capacity[i] += u128::from(view.capacity[i]);
                site.reserved[i] += view.reserved.plain[i];
                loads.whole[i] += u128::from(view.capacity[i]);
            }
        }
        loads.sites.iter_mut().for_each(|site| site.refresh(loads.whole));
        loads.worst = core::array::from_fn(|i| loads.find_worst(i));
        loads
    }

    /// Updates a site after a change of the reservations at one of its places.
    pub(super) fn change(&mut self, number: usize, before: [u128; 4], after: [u128; 4]) {
        let site = &mut self.sites[number];
        site.reserved = core::array::from_fn(|i| site.reserved[i] - before[i] + after[i]);
        site.refresh(self.whole);
        let share = site.share;
        for (i, share) in share.into_iter().enumerate() {
            // The two worst sites rarely change.
            let [first, second] = self.worst[i];
            if first.1 == number || second.1 == number || share > second.0 {
                self.worst[i] = self.find_worst(i);
            }
        }
    }

    fn find_worst(&self, i: usize) -> [(u64, usize); 2] {
        let mut worst = NO_SITE;
        for (number, site) in self.sites.iter().enumerate() {
            let share = site.share[i];
            if share > worst[0].0 {
                worst = [(share, number), worst[0]];
            } else if share > worst[1].0 {
                worst[1] = (share, number);
            }
        }
        worst
    }

    /// Returns the free part of a site's capacity in this group, in thousandths.
    pub(super) fn free(&self, site: usize) -> u32 {
        self.sites[site].free
    }

    /// Returns the part that stays free with `amounts` more, in thousandths.
    pub(super) fn free_with(&self, site: usize, amounts: &[u64; 4]) -> u32 {
        self.sites[site].free_with(amounts)
    }

    /// Returns the load from the loss of the worst site other than this one, in millionths of the
    /// remaining capacity.
    pub(super) fn worst_other(&self, site: usize) -> [u64; 2] {
        self.worst.map(|[first, second]| if first.1 == site { second.0 } else { first.0 })
    }

    /// Returns the least value of [`SiteLoads::worst_other`] for any site.
    pub(super) fn least_brought(&self) -> [u64; 2] {
        self.worst.map(|[_, second]| second.0)
    }
}

/// No site, which adds no load.
const NO_SITE: [(u64, usize); 2] = [(0, usize::MAX); 2];

impl SiteLoad {
    /// Updates `share` and `free`. `whole` is the capacity of the group.
    fn refresh(&mut self, whole: [u128; 2]) {
        self.share = core::array::from_fn(|i| {
            let rest = whole[i] - self.capacity[i];
            let share =
                (self.reserved[i] * 1_000_000).checked_div(rest).unwrap_or(u128::from(u32::MAX));
            u64::try_from(share).unwrap_or(u64::MAX).min(u64::from(u32::MAX))
        });
        self.free = self.free_with(&[0; 4]);
    }

    fn free_with(&self, amounts: &[u64; 4]) -> u32 {
        let left = (0..2).map(|i| {
            let capacity = self.capacity[i];
            let free =
                capacity.saturating_sub(self.reserved[i]).saturating_sub(u128::from(amounts[i]));
            (free * u128::from(BEST))
                .checked_div(capacity)
                .map_or(0, |part| u32::try_from(part).unwrap_or(BEST))
        });
        left.min().unwrap_or(0)
    }
}
