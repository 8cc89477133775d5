//! Keeps what was derived from the manifests of a copy between its checks.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::time::Instant;
use verbund_agent_core::render::{Rendered, render};
use verbund_agent_core::{
    Cluster, Context, DesiredCopy, Driver, Facts, ImageNeeds, Images, Mirror, MirrorNeeds,
    NamespaceState, ObjectKey, ObservedCopy, Scopes, keys,
};
use verbund_model::WorkloadName;
use verbund_model::resource::ApiKind;

use crate::state::{ReconcileTarget, Shared};

/// The most bytes of manifests whose objects are kept. Objects take about ten times as much memory.
const MAX_BYTES: usize = 4 << 20;

/// The renderings of all copies that are not being checked.
#[derive(Default)]
pub(crate) struct Renderings(Mutex<Kept>);

#[derive(Default)]
struct Kept {
    all: BTreeMap<WorkloadName, Rendering>,
    /// The sum of [`Rendering::bytes`].
    bytes: usize,
}

pub(crate) struct Rendering {
    copy: Arc<DesiredCopy>,
    scopes: Arc<Scopes>,
    listed: BTreeSet<ApiKind>,
    used: Instant,
    pub(crate) keys: BTreeSet<ObjectKey>,
    needs: Option<Needs>,
    /// The objects, with the images for which they were rendered.
    objects: Option<((Images, Mirror), Rendered)>,
}

struct Needs {
    /// The answers that were stored in the namespace, if it existed.
    stored: Option<(String, String)>,
    images: ImageNeeds,
    mirror: MirrorNeeds,
}

impl Renderings {
    /// Takes out the rendering of a copy, or creates one if its inputs have changed.
    pub(crate) fn take(&self, target: &ReconcileTarget, shared: &Shared) -> Option<Rendering> {
        let (copy, context) = (target.copy.clone()?, target.context(shared));
        let (scopes, listed) = (target.scopes.clone(), context.cluster.listed);

        let kept = self.lock().remove(&copy.workload);
        if let Some(kept) = kept
            && (&kept.copy, &kept.scopes, &kept.listed) == (&copy, &scopes, listed)
        {
            return Some(Rendering { copy, used: Instant::now(), ..kept });
        }

        let rendered = render(&copy, &context);
        Some(Rendering {
            keys: keys(&copy, &Context { rendered: Some(&rendered), ..context }),
            copy,
            scopes,
            listed: listed.clone(),
            used: Instant::now(),
            needs: None,
            objects: Some((Default::default(), rendered)),
        })
    }

    /// Puts a rendering back. If the room is used up, a settled copy gives up its own objects,
    /// because all others are checked before it.
    pub(crate) fn put(&self, mut rendering: Rendering, is_settled: bool) {
        let Kept { all, bytes } = &mut *self.lock();
        if is_settled && *bytes + rendering.bytes() > MAX_BYTES {
            rendering.objects = None;
        }
        *bytes += rendering.bytes();
        all.insert(rendering.copy.workload.clone(), rendering);

        while *bytes > MAX_BYTES
            && let Some(oldest) =
                all.values_mut().filter(|one| one.objects.is_some()).min_by_key(|one| one.used)
        {
            *bytes -= oldest.bytes();
            oldest.objects = None;
        }
    }

    pub(crate) fn forget(&self, name: &WorkloadName) {
        self.lock().remove(name);
    }

    fn lock(&self) -> MutexGuard<'_, Kept> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Kept {
    fn remove(&mut self, name: &WorkloadName) -> Option<Rendering> {
        self.all.remove(name).inspect(|one| self.bytes -= one.bytes())
    }
}

impl Rendering {
    /// Returns what is known about the copy's images. The driver finds out the rest in the
    /// background.
    pub(crate) fn images(
        &mut self,
        driver: &impl Driver,
        observed: &ObservedCopy,
        cluster: Cluster<'_>,
    ) -> (Images, Mirror) {
        let stored = match &observed.namespace {
            NamespaceState::Ours(namespace) => Some(Facts::read(&namespace.live)),
            _ => None,
        };
        let (stored, copy) = (stored.map(|facts| (facts.images, facts.mirror)), &self.copy);

        self.needs.take_if(|needs| needs.stored != stored);
        let Needs { images, mirror, .. } = self.needs.get_or_insert_with(|| Needs {
            stored,
            images: ImageNeeds::of(copy, observed, cluster),
            mirror: MirrorNeeds::of(copy, observed, cluster, driver.has_mirror()),
        });
        (
            images.clone().answered(&driver.images(&copy.workload, &images.questions())),
            mirror.clone().answered(&driver.mirrored(&copy.workload, &mirror.questions())),
        )
    }

    /// Returns the copy's objects. Returns `None` if it has a database, because they then depend on
    /// each sample.
    pub(crate) fn objects(&mut self, context: &Context<'_>) -> Option<&Rendered> {
        if context.database.is_some() {
            self.objects = None;
            return None;
        }

        let images = (context.images?.clone(), context.mirror?.clone());
        self.objects.take_if(|(known, _)| *known != images);
        Some(&self.objects.get_or_insert_with(|| (images, render(&self.copy, context))).1)
    }

    /// Returns the size of the manifests if their objects are kept.
    fn bytes(&self) -> usize {
        self.objects.as_ref().map_or(0, |_| self.copy.bytes())
    }
}
