//! Shell completions for arguments with known values.

use clap_complete::CompletionCandidate;
use verbund_client::context::Contexts;
use verbund_client::paths::Paths;
use verbund_model::resource::{Group, LAENDER, Suite, TimingsProfile};

pub fn kinds() -> Vec<CompletionCandidate> {
    verbund_texts::kinds().into_iter().map(CompletionCandidate::new).collect()
}

/// Kinds of resources that can be deleted.
pub fn deletable() -> Vec<CompletionCandidate> {
    super::values::deletable().into_iter().map(CompletionCandidate::new).collect()
}

pub fn org_roles() -> Vec<CompletionCandidate> {
    super::values::org_roles().iter().copied().map(CompletionCandidate::new).collect()
}

pub fn timings_profiles() -> Vec<CompletionCandidate> {
    TimingsProfile::ALL.iter().map(|profile| CompletionCandidate::new(profile.as_str())).collect()
}

pub fn user_roles() -> Vec<CompletionCandidate> {
    super::values::user_roles().iter().copied().map(CompletionCandidate::new).collect()
}

pub fn laender() -> Vec<CompletionCandidate> {
    LAENDER.into_iter().map(CompletionCandidate::new).collect()
}

/// Rules that can have exceptions.
pub fn exception_rules() -> Vec<CompletionCandidate> {
    vec![CompletionCandidate::new(verbund_machine::planner::GEOREDUNDANCY)]
}

/// Key exchange groups.
pub fn groups() -> Vec<CompletionCandidate> {
    Group::ALL.iter().map(|group| CompletionCandidate::new(group.as_str())).collect()
}

/// Cipher suites.
pub fn suites() -> Vec<CompletionCandidate> {
    Suite::ALL.iter().map(|suite| CompletionCandidate::new(suite.as_str())).collect()
}

/// Algorithms of authors' keys.
pub fn algorithms() -> Vec<CompletionCandidate> {
    super::values::algorithms().iter().copied().map(CompletionCandidate::new).collect()
}

/// Contexts of this user. There are none if the file cannot be read, because completion cannot show
/// errors.
pub fn contexts() -> Vec<CompletionCandidate> {
    let path = Paths::from_environment().ok().map(|paths| paths.contexts());
    let contexts = path.and_then(|path| Contexts::read(&path).ok()).unwrap_or_default();
    contexts.contexts.into_keys().map(CompletionCandidate::new).collect()
}
