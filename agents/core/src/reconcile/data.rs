//! The steps that copy Secrets, ConfigMaps and files to the standby.

use std::cell::LazyCell;
use std::sync::Arc;

use verbund_model::ClusterName;
use verbund_model::resource::{CopyPhase, Data, DataCopy, DataReport, FileTrouble};

use super::activate::differs;
use super::{SETTLE, Work};
use crate::action::{Act, Why};
use crate::content::Content;
use crate::copied::{self, Copied};
use crate::deletion::Deletion;
use crate::desired::{DesiredCopy, DesiredData, DesiredRole, SealedCopy};
use crate::facts::Facts;
use crate::files::{self, Copier, jobs, volumes};
use crate::manifest::{self, Manifest};
use crate::names;
use crate::object::{Object, ObjectKey};
use crate::observed::ObservedCopy;
use crate::own_objects::OwnObjects;
use crate::readiness::{self, Readiness};
use crate::render::Context;

/// Returns the keys of the listed objects and claims, which may lack the owner's label.
pub(super) fn keys(copy: &DesiredCopy) -> impl Iterator<Item = ObjectKey> {
    copy.data.iter().flat_map(move |DesiredData { data, .. }| {
        let claims = data.claims().map(move |claim| Copier::claim_key(copy, claim));
        let kinds = data
            .snapshots
            .first()
            .into_iter()
            .flat_map(move |entry| jobs::kinds(copy, &entry.claim));
        data.copied_secrets().map(move |id| copied::key(copy, &id)).chain(claims).chain(kinds)
    })
}

/// Returns why this site lacks a listed object that the other one has sealed for it.
pub(super) fn unopened(copy: &DesiredCopy, context: &Context<'_>) -> Option<String> {
    let (wanted, log) = with_log(copy)?;
    let is_foreign =
        |id: &String| log.secrets.get(id).is_some_and(|one| one.from != *context.cluster.name);

    wanted.data.listed().filter(is_foreign).find_map(|id| {
        let (object, reason) = (copied::described(&id), copied::closed(wanted, &id)?);
        let or = match id.as_str() {
            names::HOOKS => "",
            _ if id.starts_with(Data::CONFIG_MAP) => ", or remove it from data.configMaps",
            _ => ", or remove it from data.secrets",
        };
        Some(format!("cannot open the copy of {object}: {reason}. Repair the site's key{or}"))
    })
}

impl Work<'_> {
    /// Seals the Secrets and ConfigMaps at the source, and creates them elsewhere. A new source
    /// creates them, too, until its application may start. Returns the id of a listed object that
    /// must still be sealed before the copy has stopped, or be created before it starts.
    pub(super) fn copy_secrets(
        &mut self,
        copy: &DesiredCopy,
        facts: &Facts,
        observed: &ObservedCopy,
        context: &Context<'_>,
    ) -> Option<String> {
        let (wanted, log) = with_log(copy)?;
        let here = context.cluster.name;
        let is_source = copy.role != DesiredRole::Standby && log.epoch == copy.epoch;
        if !is_source && copy.role != DesiredRole::Standby {
            return None;
        }

        let (mut pending, is_stopping) = (None, copy.role == DesiredRole::Stopping);
        let declared = LazyCell::new(|| manifest::first_contents(copy, context.cluster));
        for id in wanted.data.copied_secrets() {
            let name = id.as_str();
            let (copied, live) =
                (Copied::find(wanted, name), observed.live(&copied::key(copy, name)));
            let from = log.secrets.get(name).map(|secret| &secret.from);
            // After a takeover, only the new owner can replace her own Secrets.
            let is_current = |sealed: &SealedCopy| {
                sealed.has_recipients
                    && (sealed.organisation == copy.organisation || Data::is_owners_secret(name))
            };
            let is_sealed = from == Some(here) && wanted.sealed.get(name).is_some_and(is_current);
            let (is_key, is_foreign) =
                (name == Data::FILES_KEY, from.is_some_and(|from| from != here));

            let mut acts = if is_key && is_source && !is_sealed {
                // Each pair of sites gets its own key, and so does each owner.
                let act =
                    Act::SealSecret { name: name.to_owned(), content: None, same_values: false };
                vec![(act, Why::Changed)]
            } else if !is_key && !is_source && live.is_some() && !volumes_follow(log, here) {
                // The Secret here may be the only one that opens the files here.
                Vec::new()
            } else if is_key || !is_source || (facts.fenced && is_foreign) {
                copied.map(|copied| copied.writes(copy, live)).unwrap_or_default()
            } else if live.is_none() && !is_stopping {
                Vec::from_iter(restore(copy, wanted, name, &declared))
            } else {
                // A revision that cannot be opened may be outdated, which a move must not pass on.
                let old = copied.map(|copied| copied.content);
                let differs =
                    |content: &Content| old.as_ref().map_or(is_stopping, |old| old != content);
                let changed =
                    live.map(Content::of).filter(|content| !is_sealed || differs(content));
                let act = changed.and_then(|content| seal(copy, wanted, name, content, old));
                act.map(|act| (act, Why::Changed)).into_iter().collect()
            };

            // The log takes nothing from a suspect source.
            acts.retain(|(act, _)| !act.is_report() || copy.distrust.source.is_none());

            let is_awaited = |(act, _): &(Act, Why)| act.is_report() == is_stopping;
            pending = pending.or((!is_key && acts.iter().any(is_awaited)).then(|| id.clone()));
            acts.into_iter().for_each(|(act, why)| self.push(act, why));
        }
        pending
    }

    /// Runs a sender or a receiver for each volume, and removes all others. Returns the state of
    /// the first one that is not ready.
    pub(super) fn copy_files(
        &mut self,
        copy: &DesiredCopy,
        facts: &Facts,
        observed: &ObservedCopy,
        context: &Context<'_>,
    ) -> Readiness {
        let manifests = files::log(copy).map(|_| manifest::read(copy, context.cluster));
        // The pods stay as they are while the manifests cannot be read.
        let Ok(manifests) = manifests.unwrap_or(Ok(Vec::new())) else { return Readiness::Ready };
        let (copiers, mut state) = copiers(copy, facts, &manifests, observed, context);

        let own = OwnObjects::of(copy.workload.as_str(), observed);
        // A new Service would get another port than the one that the firewalls know.
        let claims = files::log(copy).into_iter().flat_map(|log| log.volumes.keys());
        let mut wanted: Vec<_> = claims.map(|claim| Copier::service_key(copy, claim)).collect();
        let step = self.copy_snapshots(copy, facts, &manifests, &copiers, observed, context);
        wanted.extend(step.wanted);
        wanted.extend(files::cycle::being_taken(observed, self.now));

        for copier in &copiers {
            if let Some(claim) = copier.missing_claim() {
                self.push(Act::Apply { object: Arc::new(claim) }, Why::Missing);
            }
            let reader = step.reader.as_ref().filter(|(claim, _)| claim == copier.volume.claim);
            for object in copier.objects(reader.map(|(_, time)| *time)) {
                wanted.push(object.key.clone());
                let found = self.apply_copier(object, &own, facts);
                state = if state == Readiness::Ready { found } else { state };
            }
            if let Some(address) = copier.new_address() {
                let report =
                    DataReport::Reachable { claim: copier.volume.claim.to_owned(), address };
                self.push(Act::ReportData { report }, Why::Observed);
            }
            if state == Readiness::Ready && copier.source().is_none() {
                state = Readiness::Waiting("waiting for the address of the sender".to_owned());
            }
        }

        let objects = own.in_order_of_removal(|key| {
            own.is_copier(key) && !wanted.iter().any(|one| one.identity() == key.identity())
        });
        let permit = |key| Deletion::without_data(key, observed, false);
        let is_of_snapshot =
            |one: &Deletion| one.key().kind.kind == "Job" || jobs::is_snapshot(&one.key().kind);
        let (mut of_snapshots, others): (Vec<_>, _) =
            objects.into_iter().filter_map(permit).partition(is_of_snapshot);
        self.prune(others, Why::LeftManifest);
        // Without its Job, a snapshot would look like the start of a cycle.
        of_snapshots.sort_by_key(|one| one.key().kind.kind == "Job");
        self.prune(of_snapshots, Why::Snapshot);
        state
    }

    fn apply_copier(&mut self, object: Object, own: &OwnObjects<'_>, facts: &Facts) -> Readiness {
        let (key, there) = (object.key.clone(), own.get(&object.key));
        let is_pod = key.kind.kind == "Deployment";

        // Controllers back off when their pods are rejected.
        let may_write = !is_pod || there.is_some() || facts.admits(true);
        if let Some(why) = differs(&object, there).filter(|_| may_write) {
            self.push(Act::Apply { object: Arc::new(object) }, why);
        }

        let is_ready =
            there.is_some_and(|one| readiness::of(&key.kind, &one.live) == Readiness::Ready);
        if is_ready || !is_pod {
            return Readiness::Ready;
        }
        Readiness::Waiting(format!("{key} is not ready"))
    }

    /// Offers the files of an application that has stopped for `quiet` milliseconds, until the
    /// standby has them (files.md 6).
    pub(super) fn hand_over_files(
        &mut self,
        copy: &DesiredCopy,
        facts: &Facts,
        observed: &ObservedCopy,
        quiet: u64,
        context: &Context<'_>,
    ) {
        self.copy_files(copy, facts, observed, context);

        if quiet >= SETTLE && files::log(copy).is_some_and(|log| log.handover.is_none()) {
            let report = DataReport::Stopped { epoch: copy.epoch };
            self.push(Act::ReportData { report }, Why::Stopping);
        }
        let reason = "waiting until the standby has the last files".to_owned();
        self.report(copy.epoch, CopyPhase::Starting { reason });
    }
}

/// Returns the action that creates a missing object if the manifests have it. Its copy comes
/// before its manifest, whose content would replace that copy.
fn restore(
    copy: &DesiredCopy,
    wanted: &DesiredData,
    id: &str,
    declared: &[Manifest],
) -> Option<(Act, Why)> {
    let manifest = declared.iter().find(|one| one.key == copied::key(copy, id));
    let content = manifest.and_then(|manifest| match wanted.sealed.contains_key(id) {
        true => Copied::find(wanted, id),
        false => Some(Copied::first(id, &manifest.body)),
    });
    content?.creation(copy)
}

/// Returns the action that brings a changed Secret into the log, or takes an outdated one out of it.
fn seal(
    copy: &DesiredCopy,
    wanted: &DesiredData,
    name: &str,
    content: Content,
    old: Option<Content>,
) -> Option<Act> {
    let has_room = wanted.room.get(name).is_some_and(|room| content.fits(*room));
    let (is_in_log, name) = (wanted.sealed.contains_key(name), name.to_owned());
    if !has_room {
        let report = DataReport::SecretTooLarge { epoch: copy.epoch, name };
        return is_in_log.then_some(Act::ReportData { report });
    }

    // In doubt, the sites that could open the last revision know these values. Those of a
    // ConfigMap or of the record of hooks are not secret, so nobody must replace them.
    let is_secret = Data::is_owners_secret(&name);
    let same_values = is_secret && is_in_log && old.is_none_or(|old| content.is_known_from(&old));
    Some(Act::SealSecret { name, content: Some(content), same_values })
}

/// Returns true if the volumes of a standby are known to be copies of the source's, or it has none.
fn volumes_follow(log: &DataCopy, here: &ClusterName) -> bool {
    let files = log.files_at(here);
    log.volumes.is_empty()
        || (files.complete_until.is_some() && !files.trouble.is_some_and(FileTrouble::needs_owner))
}

fn with_log(copy: &DesiredCopy) -> Option<(&DesiredData, &DataCopy)> {
    let wanted = copy.data.as_ref()?;
    Some((wanted, wanted.log.as_ref()?))
}

/// Returns the copiers that can run, and the reason if one cannot.
fn copiers<'a>(
    copy: &'a DesiredCopy,
    facts: &Facts,
    manifests: &'a [Manifest],
    observed: &'a ObservedCopy,
    context: &Context<'a>,
) -> (Vec<Copier<'a>>, Readiness) {
    let (Some(wanted), Some(log)) = (&copy.data, files::log(copy)) else {
        return (Vec::new(), Readiness::Ready);
    };

    let has_part = match copy.role {
        DesiredRole::Standby => log.standby.as_ref() == Some(context.cluster.name),
        _ => log.epoch == copy.epoch,
    };
    let is_of_source = log.secrets.get(Data::FILES_KEY).is_some_and(|key| key.from == log.source);
    let key = Copied::find(wanted, Data::FILES_KEY)
        .filter(|_| has_part && is_of_source && !copy.distrust.exposes_files());
    let Some(key_stamp) = key.map(|key| key.stamp) else {
        return (
            Vec::new(),
            Readiness::Waiting("waiting for the key of the active copy".to_owned()),
        );
    };

    let (mut copiers, mut state) = (Vec::new(), Readiness::Ready);
    let refused = volumes::check_snapshots(&wanted.data, manifests).err();
    for claim in log.volumes.keys() {
        let found = match &refused {
            Some((refused, why)) if refused == claim => Err(why.to_string()),
            _ => copier(copy, claim, facts, manifests, observed, context),
        };
        match found {
            Ok(copier) => copiers.push(Copier { key_stamp, ..copier }),
            Err(reason) => state = Readiness::Failed(format!("claim {claim}: {reason}")),
        }
    }
    (copiers, state)
}

/// Returns the copier of a claim without its key, or the reason why it cannot run.
pub(super) fn copier<'a>(
    copy: &'a DesiredCopy,
    claim: &'a str,
    facts: &Facts,
    manifests: &'a [Manifest],
    observed: &'a ObservedCopy,
    context: &Context<'a>,
) -> Result<Copier<'a>, String> {
    let log = files::log(copy).ok_or("the federation does not copy it yet")?;
    let volume = volumes::find(claim, manifests).map_err(|unusable| unusable.to_string())?;

    // Without a user of its own for the guard, the cluster gives all pods the same one.
    let is_chosen = context.settings.guard_user.is_none();
    let volume = if is_chosen { volume.without_annotated_user() } else { volume };
    if volume.uid() == Some(0) && copy.pod_security.is_restricted() {
        return Err("root copies files only with requirements.podSecurity: baseline".to_owned());
    }
    if volume.uid().is_none() && !is_chosen {
        let reason = "the owner of its files is unknown; set runAsUser in the pod that uses it, or the annotation verbund.de/files-user";
        return Err(reason.to_owned());
    }

    let references = context.mirror.and_then(|mirror| mirror.references(volume.object));
    let image = references.and_then(|all| all.of(volume.image())).unwrap_or_else(|| volume.image());
    Ok(Copier {
        copy,
        log,
        volume,
        here: context.cluster.name,
        epoch: if copy.role == DesiredRole::Standby { facts.epoch } else { copy.epoch },
        key_stamp: "",
        admits_root: !facts.pod_security.is_restricted(),
        settings: context.settings,
        image,
        observed,
    })
}
