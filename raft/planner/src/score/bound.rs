//! Upper bounds of scores. They need no division for each place, so that only promising places are
//! scored exactly.

use super::{BEST, Near, price, total};
use crate::filter::Seek;
use crate::view::ClusterView;

/// An upper bound of the score of a place, for any workload. It is updated when reservations
/// change.
#[derive(Clone, Copy)]
pub(crate) struct ScoreBound {
    /// False if its site is lost.
    present: bool,
    /// The free part of its CPU and of its memory, in thousandths, rounded down.
    free: [u32; 2],
    price: u32,
}

/// Greater than any loss. A place without any CPU or memory counts as entirely free for workloads
/// that need none.
const ALWAYS: u32 = u32::MAX;

impl ScoreBound {
    pub(crate) fn of(view: &ClusterView<'_>) -> Self {
        let free = core::array::from_fn(|i| {
            let free = u128::from(view.free(i, 0)) * u128::from(BEST);
            free.checked_div(u128::from(view.capacity[i]))
                .map_or(ALWAYS, |part| u32::try_from(part).unwrap_or(BEST))
        });
        Self { present: !view.is_lost(), free, price: price(view.cluster.spec.price) }
    }

    /// Returns an upper bound of the place's total score. `None` if its site is lost. Takes the
    /// indexes of the place and of its site, and the free part of that site in thousandths.
    pub(crate) fn total(
        &self,
        near: &Near,
        loss: &Loss,
        (index, site): (usize, usize),
        free_of_site: u32,
    ) -> Option<u32> {
        let loss = if near.holds(index) { loss.where_it_is } else { loss.elsewhere };
        let headroom =
            (0..2).map(|i| self.free[i].saturating_sub(loss[i]).min(BEST)).min().unwrap_or(0);
        let spread = free_of_site / 2 + BEST / 2;
        let parts =
            [spread, headroom, near.locality(site), self.price, near.stability(index, site)];
        self.present.then(|| total(parts))
    }
}

/// The headroom that every place of a group loses at least, to the workload and to the loss of the
/// worst other site. In thousandths of CPU and of memory.
pub(crate) struct Loss {
    /// For places with a copy of the workload, where its amounts are already reserved.
    where_it_is: [u32; 2],
    elsewhere: [u32; 2],
}

impl Loss {
    /// `brought` is the least load from the loss of any other site, in millionths.
    pub(crate) fn of(seek: &Seek<'_>, brought: [u64; 2], sizes: &Sizes) -> Self {
        let with = |amounts: &[u64; 4]| {
            core::array::from_fn(|i| {
                let own = u128::from(amounts[i]) * u128::from(BEST);
                let own = own.checked_div(u128::from(sizes.most[i])).unwrap_or(0);
                let whole = own + u128::from(brought[i] / 1000);
                // The load that moves to a place is rounded down to whole amounts, which matters
                // for small places.
                let rounded = u64::from(BEST).checked_div(sizes.least[i]).unwrap_or(0) + 1;
                u32::try_from(whole.saturating_sub(u128::from(rounded))).unwrap_or(BEST)
            })
        };
        Self { where_it_is: with(&[0; 4]), elsewhere: with(&seek.subject.amounts) }
    }
}

/// The smallest and the largest CPU and memory of the places in a group. Places without any do not
/// count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Sizes {
    least: [u64; 2],
    most: [u64; 2],
}

impl Sizes {
    pub(crate) fn of(views: &[ClusterView<'_>]) -> Self {
        let some = |i: usize| views.iter().map(move |view| view.capacity[i]).filter(|has| *has > 0);
        Self {
            least: core::array::from_fn(|i| some(i).min().unwrap_or(0)),
            most: core::array::from_fn(|i| some(i).max().unwrap_or(0)),
        }
    }
}
