//! The plans for large federations stay the same to the byte. So a faster planner cannot change
//! decisions by accident. If plans change on purpose, the digests here change, too, and members
//! switch on the new behaviour through the log.

use crate::support::large::{federation, fill, request, workload};
use crate::support::state::{NOW, change, name};
use serde::Serialize;
use verbund_model::SiteName;
use verbund_model::resource::{Cause, Lease, Presence, VoterFinding};
use verbund_planner::{BATCH, Inventory, Request, capacity, lost, plan, plan_batch, why};

/// FNV-1a. It detects differences, not attacks.
struct Digest(u64);

impl Digest {
    const EMPTY: Self = Self(0xcbf2_9ce4_8422_2325);

    fn take(&mut self, what: &impl Serialize) {
        for byte in serde_json::to_vec(what).unwrap() {
            self.0 = (self.0 ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
        }
    }
}

/// A large federation with events. All workloads are placed, some requirements change, and a site
/// is lost.
struct Course {
    inventory: Inventory,
    /// The digests of all plans from one call, of the plans that are applied batch by batch, and of
    /// the answers of `capacity` and `why`.
    digests: [Digest; 3],
}

impl Course {
    fn of(sites: usize, clusters: usize, workloads: usize, one_group: bool) -> [u64; 3] {
        let mut inventory = federation(sites, clusters, one_group);
        let requests = fill(&mut inventory, workloads, one_group);
        let mut course = Self { inventory, digests: [Digest::EMPTY; 3] };
        course.digests[0].take(&plan_batch(&course.inventory, &requests));
        course.plan(&requests);
        for number in (0..workloads).step_by(17) {
            let mut text = workload(number, one_group);
            text.spec.requirements.amounts.cpu_millis += 500 * (number as u64 % 90);
            course.inventory.put_workload(&text);
            let plan = plan(&course.inventory, &request(&text.name, Cause::Applied));
            course.digests[1].take(&plan);
            course.inventory.put_placement(&plan.placement);
        }
        course.look();
        course.lose(name("site-1"), (1..clusters).step_by(sites));
        course.look();
        course.digests.map(|digest| digest.0)
    }

    fn plan(&mut self, requests: &[Request]) {
        for batch in requests.chunks(BATCH) {
            for plan in plan_batch(&self.inventory, batch) {
                self.digests[1].take(&plan);
                self.inventory.put_placement(&plan.placement);
            }
        }
    }

    fn look(&mut self) {
        self.digests[2].take(&capacity(&self.inventory, NOW, &change()));
        for number in 0..6 {
            self.digests[2].take(&why(&self.inventory, &name(&format!("workload-{number}")), NOW));
        }
    }

    /// Loses a site, and then the leases of its clusters.
    fn lose(&mut self, site: SiteName, clusters: impl Iterator<Item = usize>) {
        self.inventory.put_presence(&Presence { site: site.clone(), number: 1, lost: true });
        let ended = clusters.map(|number| VoterFinding::LeaseEnded {
            cluster: name(&format!("cluster-{number}")),
            generation: 1,
        });
        for finding in std::iter::once(VoterFinding::Unreachable { site, presence: 1 }).chain(ended)
        {
            if let VoterFinding::LeaseEnded { cluster, generation } = &finding {
                let (cluster, generation) = (cluster.clone(), *generation);
                self.inventory.put_lease(&Lease { cluster, generation, open: false, opened_at: 1 });
            }
            let names = lost(&self.inventory, &finding);
            let requests: Vec<Request> =
                names.iter().map(|name| request(name, Cause::Verdict { index: 1 })).collect();
            self.plan(&requests);
        }
    }
}

#[test]
fn plans_for_a_mixed_federation_are_stable() {
    let digests =
        [16_712_867_808_227_105_677, 3_858_850_431_993_474_765, 16_586_209_298_626_237_967];
    assert_eq!(Course::of(60, 270, 6000, false), digests);
}

/// The federation has no room for all workloads.
#[test]
fn plans_for_a_full_federation_are_stable() {
    let digests =
        [17_650_127_343_063_907_117, 8_032_243_226_027_401_182, 13_519_554_707_864_352_306];
    assert_eq!(Course::of(9, 14, 4000, true), digests);
}
