//! Suspending and resuming members. A single coordinator can do both, with immediate effect.

use std::collections::BTreeSet;

use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_identity::Precondition;
use verbund_machine::{Moved, SUSPECT_DATA};
use verbund_model::resource::{Millis, Organisation, Site, Standing, Suspension};
use verbund_model::view::Kind;
use verbund_model::{Command, OrgName, SiteName, SuspensionName, WrittenResource};
use verbund_texts::{listed, t};

use super::member::Member;
use crate::cache::lists::Lists;
use crate::changes::change;

/// What a suspension would do.
#[derive(Default)]
pub struct Preview {
    /// The workloads with a copy there, by name.
    pub moved: Vec<Moved>,
    /// Why the effect on some members is unknown. If there is no such member, the log rejects the
    /// suspension itself.
    pub unknown: Vec<Failure>,
}

/// Asks a site's planner what the suspension of each member would do.
pub async fn preview(client: &Client, members: &BTreeSet<Member>) -> Preview {
    // SKEW(0.5): its daemons plan only exclusions, which come close.
    let is_planned = client.has_format(SUSPECT_DATA).await.unwrap_or(true);

    let mut preview = Preview::default();
    for member in members.iter().cloned() {
        let wanted = if is_planned {
            member.suspension()
        } else {
            member.exclusion(t!("suspend-reason"), true)
        };
        match client.draw_up(&wanted).await {
            Ok(drawn) => preview.moved.extend(drawn.impact.workloads),
            Err(failure) => preview.unknown.push(failure),
        }
    }

    preview.moved.sort_by(|one, other| one.workload.cmp(&other.workload));
    preview.moved.dedup_by(|one, other| one.workload == other.workload);
    preview
}

/// Suspends members at once, until a person ends the suspension or `until` is reached. Fails
/// without a reason, unless it is for one member and has no end.
pub async fn suspend(
    lists: &impl Lists,
    members: BTreeSet<Member>,
    reason: Option<String>,
    until: Option<Millis>,
) -> Result<Change, Failure> {
    let about = t!("about-suspend", members = listed(members.iter().map(Member::name)));
    let Some(reason) = reason else { return Ok(change(about, without_reason(&members, until)?)) };

    let all = lists.all(Kind::Suspension).await?;
    let taken = |name: &str| all.iter().any(|one| one.metadata.name == name);
    let first = members.first().map(Member::name).unwrap_or_default();
    let name = free_name(first, taken).ok_or_else(|| Failure::internal("every name is taken"))?;

    let (mut organisations, mut sites) = (BTreeSet::new(), BTreeSet::new());
    for member in members {
        match member {
            Member::Organisation(name) => organisations.insert(name),
            Member::Site(name) => sites.insert(name),
        };
    }

    let suspension = Suspension { name, organisations, sites, reason, until };
    let command = Command::Apply { resource: WrittenResource::Suspension(suspension) };
    // Somebody else may have taken the name in the meantime.
    Ok(Change { about, command, precondition: Some(Precondition::Absent) })
}

/// Returns the command that all releases support. It names one member, and has no end.
fn without_reason(members: &BTreeSet<Member>, until: Option<Millis>) -> Result<Command, Failure> {
    match members.first().cloned().filter(|_| members.len() == 1 && until.is_none()) {
        Some(Member::Organisation(name)) => Ok(Command::SuspendOrganisation { name }),
        Some(Member::Site(name)) => Ok(Command::SuspendSite { name }),
        None => Err(Failure::usage(t!("suspend-why"))),
    }
}

#[must_use]
pub fn resume(member: Member) -> Change {
    match member {
        Member::Organisation(name) => {
            let about = t!("about-resume-org", name = name.to_string());
            change(about, Command::ResumeOrganisation { name })
        }
        Member::Site(name) => {
            change(t!("about-resume-site", site = name.to_string()), Command::ResumeSite { name })
        }
    }
}

/// Returns the organisation of a site if it is suspended. Then resuming the site is not enough.
pub async fn suspended_owner(client: &Client, site: &SiteName) -> Result<Option<OrgName>, Failure> {
    let Some(site) = client.named::<Site>(Kind::Site, site.as_str()).await? else {
        return Ok(None);
    };
    let owner =
        client.named::<Organisation>(Kind::Organisation, site.organisation.as_str()).await?;
    Ok(owner.filter(|owner| owner.standing == Standing::Suspended).map(|owner| owner.name.clone()))
}

/// Returns a name that no suspension has: that of the first member, with a number if it is taken.
fn free_name(first: &str, taken: impl Fn(&str) -> bool) -> Option<SuspensionName> {
    let name = |count: u64| if count == 1 { first.to_owned() } else { format!("{first}-{count}") };
    (1..=u64::MAX).map(name).find(|name| !taken(name))?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reason_is_optional_only_for_one_member_without_an_end() {
        let sites = |names: &[&str]| -> BTreeSet<Member> {
            names.iter().map(|name| Member::Site(name.parse().unwrap())).collect()
        };

        let command = without_reason(&sites(&["ost"]), None).unwrap();
        assert_eq!(command, Command::SuspendSite { name: "ost".parse().unwrap() });
        assert!(without_reason(&sites(&["ost"]), Some(1)).is_err());
        assert!(without_reason(&sites(&["ost", "west"]), None).is_err());
    }

    #[test]
    fn suspension_is_named_after_its_first_member() {
        assert_eq!(free_name("ost", |_| false).unwrap().as_str(), "ost");
        assert_eq!(free_name("ost", |name| name == "ost").unwrap().as_str(), "ost-2");
    }
}
