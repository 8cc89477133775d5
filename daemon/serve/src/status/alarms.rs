//! The texts of a node's alarms for users. The log has others, for debugging.

use verbund_api::size;
use verbund_api::status::Notice;
use verbund_model::NodeId;
use verbund_node::{Alarm, PeerStatus, RaisedAlarm, Status};
use verbund_texts::t;
use verbund_texts::{age, listed, local};

use super::About;
use crate::notice::notice;

const LOW_DISK: &str = "low-disk";

/// Returns the notice of an alarm. If the disk is full, it contains path and free space, which only
/// the daemon knows.
pub(super) fn with_place(raised: &RaisedAlarm, seen: &Status, about: &About) -> Notice {
    let (own, free, is_full) = (seen.node, seen.free_bytes, seen.full_disk);
    if !matches!(raised.alarm, Alarm::LowDisk { .. }) {
        return alarm_notice(raised);
    }
    notice(LOW_DISK, raised.since, Some(format!("node {own}")), || {
        let path = about.data_dir.display().to_string();
        if is_full {
            return t!("alarm-full-disk", path = path);
        }
        t!("alarm-low-disk", path = path, free = size(free), mark = size(about.low_water))
    })
}

/// Reports that a node ran twice, and where. Otherwise, nobody would look for the copied directory.
pub(super) fn ended_copy(raised: &RaisedAlarm) -> Option<Notice> {
    let Alarm::RunsTwice { node, first, second } = &raised.alarm else { return None };
    let node = node.to_string();
    let [first, second] = [first, second].map(|one| one.address.to_string());
    Some(notice("ran-twice", raised.since, Some(format!("node {node}")), || {
        let until = local(raised.last);
        t!(
            "notice-ran-twice",
            node = node.as_str(),
            first = first.as_str(),
            second = second.as_str(),
            until = until
        )
    }))
}

/// Returns the alarm that another node's disk is nearly full. That node raises it, too, but not
/// every user has an address of its site.
pub(super) fn disk_of_another(peer: &PeerStatus) -> Option<Notice> {
    let disk = peer.low_disk?;
    let (node, site) = (peer.node.to_string(), peer.site.to_string());
    let subject = Some(format!("node {node}"));
    Some(notice(LOW_DISK, disk.since, subject, || match disk.full {
        true => t!("alarm-full-disk-there", node = node.as_str(), site = site.as_str()),
        false => t!("alarm-low-disk-there", node = node.as_str(), site = site.as_str()),
    }))
}

/// Returns the notice of a node's alarm.
pub fn alarm_notice(raised: &RaisedAlarm) -> Notice {
    let subject = about(&raised.alarm).map(|node| format!("node {node}"));
    notice(raised.alarm.name(), raised.since, subject, || say(&raised.alarm))
}

/// Returns the node that an alarm is about, if there is one.
const fn about(alarm: &Alarm) -> Option<&NodeId> {
    match alarm {
        Alarm::UnauthorisedEntry { leader: node, .. }
        | Alarm::FalseCause { author: node, .. }
        | Alarm::ForgedMembership { leader: node, .. }
        | Alarm::ClockAhead { node, .. }
        | Alarm::LearnerDiffers { node, .. }
        | Alarm::ForgedHead { from: node, .. }
        | Alarm::RunsTwice { node, .. } => Some(node),
        Alarm::Equivocation { one, .. } => Some(&one.node),
        Alarm::ForkedDirectives { .. }
        | Alarm::Fork { .. }
        | Alarm::Diverged { .. }
        | Alarm::UnknownFormat { .. }
        | Alarm::LowDisk { .. } => None,
    }
}

fn say(alarm: &Alarm) -> String {
    match alarm {
        Alarm::UnauthorisedEntry { index, leader, .. } => {
            t!("alarm-unauthorised-entry", index = *index, leader = leader.to_string())
        }
        Alarm::FalseCause { index, leader, author, .. } => {
            t!(
                "alarm-false-cause",
                index = *index,
                leader = leader.to_string(),
                author = author.to_string()
            )
        }
        Alarm::ForkedDirectives { index, number, .. } => {
            t!("alarm-forked-directives", index = *index, number = *number)
        }
        Alarm::ForgedMembership { leader, index, why } => {
            t!(
                "alarm-forged-membership",
                leader = leader.to_string(),
                index = *index,
                why = why.as_str()
            )
        }
        Alarm::ClockAhead { node, ahead, .. } => {
            t!("alarm-clock-ahead", node = node.to_string(), ahead = age(*ahead))
        }
        Alarm::Fork { index, one, other } => {
            t!(
                "alarm-fork",
                index = *index,
                one = one.node.to_string(),
                other = other.node.to_string()
            )
        }
        Alarm::Diverged { own, voters } => {
            t!("alarm-diverged", index = own.index, voters = listed(voters))
        }
        Alarm::LearnerDiffers { node, index } => {
            t!("alarm-learner-differs", node = node.to_string(), index = *index)
        }
        Alarm::Equivocation { one, .. } => {
            t!("alarm-equivocation", node = one.node.to_string(), index = one.head.index)
        }
        Alarm::ForgedHead { from, node } => {
            t!("alarm-forged-head", from = from.to_string(), node = node.to_string())
        }
        Alarm::UnknownFormat { index, format, known } => {
            t!("alarm-unknown-format", index = *index, format = *format, known = *known)
        }
        Alarm::RunsTwice { first, second, .. } => {
            let [(first, since), (second, later)] =
                [first, second].map(|one| (one.address.to_string(), local(one.start)));
            t!("alarm-runs-twice", first = first, since = since, second = second, later = later)
        }
        Alarm::LowDisk { free } => t!("alarm-low-disk-here", free = size(*free)),
    }
}
