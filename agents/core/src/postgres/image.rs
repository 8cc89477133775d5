//! Decides when a database gets another image. That restarts PostgreSQL, and a major upgrade ends the replication.

use serde_json::Value;
use verbund_model::resource::ReplicaState;

use super::Database;
use super::commits::waits_for_standby;
use super::fields::set;
use super::sample::{ROUND, STANDBY};
use crate::desired::DesiredCopy;
use crate::names;

/// The two fields of a `Cluster` that can name its image.
const IMAGE_FIELDS: [&str; 2] = ["imageName", "imageCatalogRef"];

/// Returns the major version of PostgreSQL that the manifests of a copy demand, if they name one.
#[must_use]
pub fn wanted_major(copy: &DesiredCopy) -> Option<u32> {
    let data = &copy.database.as_ref()?.data;
    copy.manifests.iter().map(|manifest| manifest.to_value()).find_map(|manifest| {
        let items = manifest["items"].as_array().into_iter().flatten();
        major(items.chain([&manifest]).find(|one| data.is_cluster(one))?)
    })
}

/// Reads the major version of a `Cluster` as CloudNativePG does.
fn major(cluster: &Value) -> Option<u32> {
    if let Some(major) = cluster["spec"]["imageCatalogRef"]["major"].as_u64() {
        return major.try_into().ok();
    }

    let name = cluster["spec"]["imageName"].as_str()?.split('@').next()?;
    let (_, tag) = name.rsplit('/').next()?.split_once(':')?;
    tag.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()
}

impl Database<'_> {
    /// Puts the image of the existing `Cluster` into a completed body, unless it may change now. Returns true if it did.
    pub(super) fn keep_image(&self, body: &mut Value) -> bool {
        let written = body["spec"]["imageName"].clone();
        let kept = self.live.as_deref().filter(|live| self.must_keep_image(live, body));

        let origin = kept.map_or(&written, written_image);
        if origin.is_string() {
            set(body, &["metadata", "annotations", names::WRITTEN_IMAGE], origin.clone());
        }

        let (Some(live), Some(spec)) = (kept, body["spec"].as_object_mut()) else { return false };
        for name in IMAGE_FIELDS {
            match &live["spec"][name] {
                Value::Null => spec.remove(name),
                value => spec.insert(name.to_owned(), value.clone()),
            };
        }
        true
    }

    fn must_keep_image(&self, live: &Value, body: &Value) -> bool {
        let has_run = live["status"]["currentPrimary"].as_str().is_some_and(|name| !name.is_empty());
        if !has_run {
            return false;
        }
        if major(body).zip(major(live)).is_some_and(|(wanted, now)| wanted > now) {
            return !self.may_upgrade(live);
        }

        // A copy of the same image in the site's registry is not worth a restart.
        let written = &body["spec"]["imageName"];
        written.is_string() && (written == written_image(live) || refuses_both_at_once(live, body))
    }

    /// Only a primary without a standby is upgraded. `pg_upgrade` refuses a replica, so the standby is copied again afterwards.
    fn may_upgrade(&self, live: &Value) -> bool {
        let is_alone = self.replication().is_none_or(|log| log.serving && log.state == ReplicaState::Detached);
        self.is_primary() && is_alone && !waits_for_standby(live)
    }
}

/// Returns the image in the manifest from which a `Cluster` was made.
fn written_image(live: &Value) -> &Value {
    match &live["metadata"]["annotations"][names::WRITTEN_IMAGE] {
        Value::Null => &live["spec"]["imageName"],
        written => written,
    }
}

/// Returns true if CloudNativePG would reject a new image, because parameters change in the same write.
fn refuses_both_at_once(live: &Value, body: &Value) -> bool {
    let (now, wanted) = (&live["spec"]["postgresql"]["parameters"], &body["spec"]["postgresql"]["parameters"]);
    let names = wanted.as_object().into_iter().flat_map(|all| all.keys().map(String::as_str));

    body["spec"]["primaryUpdateMethod"] == "switchover"
        && names.chain([ROUND, STANDBY]).any(|name| now[name] != wanted[name])
}
