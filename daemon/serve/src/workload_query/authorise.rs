//! Decides who may ask about a workload on a cluster of this site:
//!
//! | user | logs | events, pods, roll-outs, which objects may hold data |
//! |---|---|---|
//! | Softwarebetreiber of the workload's organisation | yes | yes |
//! | Plattformbetreiber of the cluster's site | yes | yes |
//! | Auditor, coordinator | no: they are the customer's data | yes |
//! | all others | no | no |
//!
//! With `need-to-know`, a user must also see the workload, so most auditors only ask about those of
//! their own organisation.
//!
//! A sign-in counts as a Softwarebetreiber of the workloads that it names, and never deletes data.
//!
//! Users who may delete a workload, by the same rules as in apply, may also delete its kept data,
//! once the log has their order.
//! Users who may apply a workload may also try it on a cluster. Users who may drill it may also
//! have its standby's copy proved.

use std::collections::BTreeSet;

use verbund_agent_core::{Clearing, ServerDryRun};
use verbund_agent_link::Question;
use verbund_api::wire::question_bytes;
use verbund_identity::{AskedBy, SignatureVerifier as _};
use verbund_keys::{AwsVerifier, ProvenKey};
use verbund_machine::State;
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{
    KeyOwner, Millis, Placement, RegisteredKey, Replication, UserRole, Workload,
};
use verbund_model::view::Kind;
use verbund_model::{
    ClusterName, Command, FederationId, KeyId, OrgName, Refusal, SiteName, UserId,
};

/// Verifies the user and their right to ask, using only the state and the proof in `by`. `now` is
/// this node's clock.
pub fn authorise(
    state: &State,
    own: &SiteName,
    cluster: &ClusterName,
    question: &Question,
    by: &AskedBy,
    now: Millis,
) -> Result<(), Refusal> {
    let key = &by.login.key;
    let registered = state.author_key(key, now);
    let registered = registered.as_deref();
    let asker =
        proven(state.federation().value.id, registered, &question_bytes(question), by, now)?;
    if let Question::DryRun(asked) = question {
        return triable(state, own, cluster, asked, &by.login.key, now);
    }

    let workload = question.workload();
    let site = state.site(own).map(|site| &site.value);
    let is_own = state.cluster(cluster).is_some_and(|cluster| cluster.value.site == *own);
    let placement = state.placement(workload).map(|placement| &placement.value);
    let has_copy = placement
        .is_some_and(|placement| placement.copies.iter().any(|copy| copy.cluster == *cluster));
    let organisation =
        state.last_owner(workload).filter(|_| state.sees_workload(&state.reader(key), workload));
    let is_there = has_copy || question.is_about_remains();
    let (Some(site), Some(organisation), true, true) = (site, organisation, is_own, is_there)
    else {
        return Err(Refusal::NotFound { what: phrase::copy_at_cluster_of(workload, cluster, own) });
    };

    let sites_of = |home: &OrgName, user: &UserId, role| {
        state.role_of(key, (home, user), role).map(|binding| binding.sites.clone())
    };
    if let Question::Clear(clearing) = question {
        state.authorise_clearing(&by.login.key, workload, now)?;
        let replication = state.replication(workload).map(|held| &held.value);
        clearable(clearing, cluster, placement, replication)?;
        return state.check_recorded(&by.login.key, clearing, now);
    }

    if let Question::Proof(_) = question {
        let drill = Command::StartDrill { workload: workload.clone(), emergency: None };
        return state.authorise(key, &drill, now);
    }

    let events = matches!(
        question,
        Question::Events(_)
            | Question::Data(_)
            | Question::Stored(_)
            | Question::Rollout(_)
            | Question::Pods(_)
    );
    if may(&asker, sites_of, organisation, (&site.organisation, own), events) {
        return state.check_lent_workload(key, workload);
    }

    let author = registered.map_or_else(|| Phrase::Text(String::new()), author);
    let operator = phrase::user_with_role_in(UserRole::Softwarebetreiber, organisation);
    let mut needed =
        phrase::either(operator, phrase::user_with_role_for(UserRole::Plattformbetreiber, own));
    if events {
        needed = phrase::either(needed, phrase::user_with_role(UserRole::Auditor));
    }
    Err(Refusal::NotAuthorised { author, needed })
}

/// Returns a description of a key's owner.
pub fn author(key: &RegisteredKey) -> Phrase {
    match &key.owner {
        KeyOwner::User { organisation, user } => {
            Phrase::Resource(Kind::User, format!("{organisation}.{user}"))
        }
        KeyOwner::Coordinator => phrase::coordinator(key.id.0.short()),
        KeyOwner::Node { .. } | KeyOwner::Invitation | KeyOwner::Agent { .. } => {
            Phrase::Resource(Kind::Key, key.id.to_string())
        }
    }
}

/// Checks whether the data that a copy left on a cluster may be deleted. The request must be for
/// this cluster and the current epoch, and no copy may be wanted there, except a standby whose
/// database does not follow the primary. Of named objects, the agent checks that they are not in use.
fn clearable(
    clearing: &Clearing,
    cluster: &ClusterName,
    placement: Option<&Placement>,
    replication: Option<&Replication>,
) -> Result<(), Refusal> {
    let conflict = |what: Phrase| Err(Refusal::Conflict { what });
    let workload = &clearing.workload;
    if clearing.cluster != *cluster {
        return conflict(phrase::cleared_elsewhere(workload, &clearing.cluster, cluster));
    }

    let Some(placement) = placement else { return Ok(()) };
    let is_detached = replication.and_then(Replication::detached) == Some(cluster);
    let has_copy = placement.copies.iter().any(|copy| copy.cluster == *cluster);
    let is_wanted = (has_copy && !is_detached) || placement.target.as_ref() == Some(cluster);
    if is_wanted && clearing.objects.is_empty() {
        return conflict(phrase::copy_is_wanted(workload, cluster));
    }
    if placement.epoch != clearing.epoch {
        let (found, now) = (clearing.epoch, placement.epoch);
        return conflict(phrase::has_moved_since(workload, found, now));
    }

    Ok(())
}

/// Checks whether a user may try a workload. The user must be allowed to apply it, the request must
/// be for this cluster, and the workload must not belong to another organisation.
fn triable(
    state: &State,
    own: &SiteName,
    cluster: &ClusterName,
    asked: &ServerDryRun,
    key: &KeyId,
    now: Millis,
) -> Result<(), Refusal> {
    let Workload { name, organisation, customer, spec, .. } = asked.workload.clone();
    let conflict = |what: Phrase| Err(Refusal::Conflict { what });

    if state.cluster(cluster).is_none_or(|found| found.value.site != *own) {
        return Err(Refusal::NotFound { what: phrase::cluster_of_site(cluster, own) });
    }
    if asked.cluster != *cluster {
        return conflict(phrase::tried_elsewhere(name, &asked.cluster, cluster));
    }
    if state.workload(&name).is_some_and(|there| there.value.organisation != organisation) {
        return conflict(phrase::workload_of_others(name));
    }

    let command = Command::ApplyWorkload {
        name,
        organisation,
        customer,
        spec,
        expect: None,
        emergency: None,
    };
    state.authorise(key, &command, now)
}

/// Returns the owner of the registered key that vouches for the login key. Fails unless the login
/// key signed this question.
pub fn proven(
    federation: FederationId,
    registered: Option<&RegisteredKey>,
    question: &[u8],
    by: &AskedBy,
    now: Millis,
) -> Result<KeyOwner, Refusal> {
    let login = &by.login;
    if login.federation != federation {
        return Err(Refusal::WrongFederation { found: login.federation });
    }

    let registered = registered.ok_or(Refusal::UnknownKey { key: login.key })?;
    if registered.revoked {
        return Err(Refusal::KeyRevoked { key: login.key });
    }
    if !by.is_fresh(now) {
        return Err(Refusal::Expired { not_after: by.until(), now });
    }
    if !AwsVerifier.verify(&registered.key, &login.signed_message(), &login.signature) {
        return Err(Refusal::BadSignature { key: login.key });
    }

    let asking = ProvenKey::from_csr(login.csr.as_bytes())
        .map_err(|error| Refusal::BadProof { which: Phrase::Text(error.to_string()) })?;
    let message = by.signed_message(question);
    if !AwsVerifier.verify(asking.public_key(), &message, &by.signature) {
        return Err(Refusal::BadProof { which: phrase::asking_key() });
    }
    Ok(registered.owner.clone())
}

/// Implements the table above. `sites_of` returns the sites to which a user's role is limited, or
/// `None` without the role. An empty set means no limit.
fn may(
    asker: &KeyOwner,
    sites_of: impl Fn(&OrgName, &UserId, UserRole) -> Option<BTreeSet<SiteName>>,
    organisation: &OrgName,
    (operator, site): (&OrgName, &SiteName),
    events: bool,
) -> bool {
    match asker {
        KeyOwner::Coordinator => events,
        KeyOwner::User { organisation: home, user } => {
            let sites = |role| sites_of(home, user, role);
            // As in apply, a role that is limited to sites does not count for workloads.
            let runs = || sites(UserRole::Softwarebetreiber).is_some_and(|sites| sites.is_empty());
            let operates = || {
                sites(UserRole::Plattformbetreiber)
                    .is_some_and(|sites| sites.is_empty() || sites.contains(site))
            };
            let audits = || sites(UserRole::Auditor).is_some();
            (home == organisation && runs())
                || (home == operator && operates())
                || (events && audits())
        }
        KeyOwner::Node { .. } | KeyOwner::Invitation | KeyOwner::Agent { .. } => false,
    }
}

#[cfg(test)]
mod tests;
