//! Decides when a database gets another image. That restarts PostgreSQL, and a major upgrade ends
//! the replication.

use serde_json::Value;
use verbund_model::resource::ReplicaState;

use super::Database;
use super::commits::waits_for_standby;
use crate::desired::DesiredCopy;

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
    /// Puts the image of the existing `Cluster` into `body`, unless it may change now. Then
    /// `manifest` gets the name under which its owner wrote that image, and the result is true.
    pub(super) fn keep_image(&self, body: &mut Value, manifest: &mut Value) -> bool {
        let Some(live) = self.live.as_deref() else { return false };
        let accepted = self.accepted_manifest();
        let written = accepted.as_ref().unwrap_or(live);
        if !self.must_keep_image(live, written, body) {
            return false;
        }

        copy_image(live, body);
        copy_image(written, manifest);
        true
    }

    fn must_keep_image(&self, live: &Value, written: &Value, body: &Value) -> bool {
        let has_run =
            live["status"]["currentPrimary"].as_str().is_some_and(|name| !name.is_empty());
        if !has_run {
            return false;
        }
        if major(body).zip(major(live)).is_some_and(|(wanted, now)| wanted > now) {
            return !self.may_upgrade(live);
        }

        // A copy of the same image in the site's registry is not worth a restart.
        let wanted = &body["spec"]["imageName"];
        wanted.is_string() && *wanted == written["spec"]["imageName"]
    }

    /// Only a primary without a standby is upgraded. `pg_upgrade` refuses a replica, so the standby
    /// is copied again afterwards.
    fn may_upgrade(&self, live: &Value) -> bool {
        let is_alone =
            self.replication().is_none_or(|log| log.serving && log.state == ReplicaState::Detached);
        self.is_primary() && is_alone && !waits_for_standby(live)
    }
}

fn copy_image(from: &Value, to: &mut Value) {
    let Some(spec) = to["spec"].as_object_mut() else { return };
    for name in IMAGE_FIELDS {
        match &from["spec"][name] {
            Value::Null => spec.remove(name),
            value => spec.insert(name.to_owned(), value.clone()),
        };
    }
}
