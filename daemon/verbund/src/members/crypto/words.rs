//! Texts about crypto profiles and plans to change them.

use verbund_model::crypto::{CryptoPlan, Obstacle, Straggler};
use verbund_model::resource::{CryptoProfile, Group, KeyOwner, NotUpwards, Schutzbedarf};
use verbund_texts::{listed, t};
use verbund_view::Table;

fn group(group: &Group) -> String {
    let until = |protection| group.use_until(protection).map(|year| year.to_string());
    match (until(Schutzbedarf::Hoch), until(Schutzbedarf::SehrHoch)) {
        (Some(year), Some(earlier)) => {
            t!("crypto-use-until", group = group.to_string(), year = year, earlier = earlier)
        }
        _ => group.to_string(),
    }
}

/// Describes a profile in full, so that coordinators can read it before they sign. `since` is the
/// log index at which it took effect.
pub fn profile(profile: &CryptoProfile, since: Option<u64>) -> String {
    let mut table = Table::plain();
    let version = match since {
        Some(index) => t!("crypto-since", version = profile.version, index = index),
        None => profile.version.to_string(),
    };
    table.row(vec![t!("crypto-version"), version]);
    table.row(vec![t!("crypto-groups"), listed(profile.groups.iter().map(group))]);
    table.row(vec![t!("crypto-suites"), listed(&profile.suites)]);
    table.row(vec![t!("crypto-authors"), listed(profile.authors.iter().map(|one| one.as_str()))]);
    table.row(vec![t!("crypto-fixed"), t!("crypto-fixed-value")]);
    table.render()
}

/// Describes what a change would do.
pub fn plan(plan: &CryptoPlan) -> String {
    let mut text = String::new();
    if let Some(why) = &plan.downwards {
        text += &format!("{}\n", downwards(why));
        if *why == NotUpwards::Same {
            return text;
        }
    }

    let mut table = Table::new(vec![String::new(), t!("crypto-now"), t!("crypto-then")]);
    table.row(vec![
        t!("crypto-version"),
        plan.from.version.to_string(),
        plan.to.version.to_string(),
    ]);
    let mut row = |name: String, from: String, to: String| {
        if from != to {
            table.row(vec![name, from, to]);
        }
    };
    row(t!("crypto-groups"), listed(&plan.from.groups), listed(&plan.to.groups));
    row(t!("crypto-suites"), listed(&plan.from.suites), listed(&plan.to.suites));
    let algorithms = |of: &CryptoProfile| listed(of.authors.iter().map(|one| one.as_str()));
    row(t!("crypto-authors"), algorithms(&plan.from), algorithms(&plan.to));
    text += &table.render();

    if plan.from.groups != plan.to.groups || plan.from.suites != plan.to.suites {
        text += &format!("\n{}\n", t!("crypto-handshakes"));
    }
    if plan.stragglers.is_empty() {
        text += &format!("\n{}\n", t!("crypto-all-follow"));
    } else {
        text += &format!("\n{}\n{}", t!("crypto-stragglers"), stragglers(&plan.stragglers));
    }
    if !plan.quorum {
        text += &format!("\n{}\n", t!("crypto-no-quorum"));
    }

    if !plan.retiring.is_empty() {
        let mut table =
            Table::new(vec![t!("column-key"), t!("column-owner"), t!("crypto-algorithm")]);
        for one in &plan.retiring {
            table.row(vec![
                one.key.0.short(),
                owner(&one.owner),
                one.algorithm.as_str().to_owned(),
            ]);
        }
        text += &format!("\n{}\n{}", t!("crypto-retiring"), table.render());
    }
    text
}

fn stragglers(all: &[Straggler]) -> String {
    let mut table = Table::new(vec![
        t!("column-node"),
        t!("column-site"),
        t!("crypto-votes"),
        t!("column-reason"),
    ]);
    for Straggler { node, site, voter, obstacles } in all {
        let votes = if *voter { t!("word-yes") } else { t!("word-no") };
        let why = obstacles.iter().map(obstacle).collect::<Vec<_>>().join("; ");
        table.row(vec![node.to_string(), site.to_string(), votes, why]);
    }
    table.render()
}

fn obstacle(obstacle: &Obstacle) -> String {
    match obstacle {
        Obstacle::Silent {} => t!("crypto-silent"),
        Obstacle::Groups { can } => t!("crypto-only-groups", can = listed(can.iter().rev())),
        Obstacle::Suites { can } => t!("crypto-only-suites", can = listed(can.iter().rev())),
        Obstacle::Key { key, algorithm } => {
            t!("crypto-weak-key", key = key.0.short(), algorithm = algorithm.as_str())
        }
    }
}

fn owner(owner: &KeyOwner) -> String {
    match owner {
        KeyOwner::Coordinator => t!("crypto-owner-coordinator"),
        KeyOwner::Invitation => t!("crypto-owner-invitation"),
        KeyOwner::User { organisation, user } => {
            t!(
                "crypto-owner-user",
                user = user.to_string(),
                organisation = organisation.to_string()
            )
        }
        KeyOwner::Node { node } => t!("crypto-owner-node", node = node.to_string()),
        KeyOwner::Agent { cluster } => t!("crypto-owner-agent", cluster = cluster.to_string()),
    }
}

/// Explains why a profile cannot replace the one in force.
pub fn downwards(why: &NotUpwards) -> String {
    match why {
        NotUpwards::Version { found, wanted } => {
            t!("crypto-not-next", found = *found, wanted = *wanted)
        }
        NotUpwards::Same => t!("crypto-same"),
        NotUpwards::Empty { field } => t!("crypto-empty", field = field.as_str()),
        NotUpwards::Order { field, wanted } => {
            t!("crypto-order", field = field.as_str(), wanted = wanted.join(", "))
        }
        NotUpwards::Weaker { field, added, strongest } => {
            t!(
                "crypto-weaker",
                field = field.as_str(),
                added = added.as_str(),
                strongest = strongest.as_str()
            )
        }
        NotUpwards::Dropped { field, dropped } => {
            t!("crypto-dropped", field = field.as_str(), dropped = dropped.as_str())
        }
    }
}
