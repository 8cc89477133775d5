//! The form of a workload with `data`.

use std::collections::BTreeSet;

use serde_json::Value;
use verbund_model::Refusal;
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{
    Bundle, Data, FailoverAuthority, FenceLevel, Mode, Postgres, WorkloadSpec,
};

use super::form;
use crate::command_context::{invalid, within};
use crate::format::DATABASE_CHECKS;
use crate::limits::{
    MAX_CHECK_ARGUMENTS, MAX_CHECK_BYTES, MAX_DATA_WAIT, MIN_FILES_RPO, MIN_SNAPSHOTS_RPO,
    WorkloadLimits,
};

/// Fields of a `Cluster` that agents set, or that contradict those.
const RESERVED: [&str; 8] = [
    "replica",
    "postgresql.synchronous",
    "minSyncReplicas",
    "maxSyncReplicas",
    "certificates.serverCASecret",
    "certificates.serverTLSSecret",
    "certificates.clientCASecret",
    "certificates.replicationTLSSecret",
];
const ON: [&str; 4] = ["on", "true", "yes", "1"];
/// Values of `synchronous_commit` with which a commit waits until the standby has it on disk.
const WAITING_COMMITS: [&str; 5] = ["on", "true", "yes", "1", "remote_apply"];

pub(super) fn check_data(spec: &WorkloadSpec, format: u32) -> Result<(), Refusal> {
    if spec.failover == FailoverAuthority::WithinRpo && (spec.data.is_none() || spec.rpo == 0) {
        return Err(invalid("spec.failover", phrase::within_rpo_needs_data()));
    }

    let Some(data) = &spec.data else { return Ok(()) };
    match data.database() {
        Some(database) => check_database(spec, &database, format)?,
        None => check_without_database(spec, data)?,
    }
    check_copies(spec, data, WorkloadLimits::of(format).copied)
}

fn check_without_database(spec: &WorkloadSpec, data: &Data) -> Result<(), Refusal> {
    if !data.has_copies() {
        return Err(invalid("spec.data", phrase::data_is_empty()));
    }
    if !matches!(spec.mode, Mode::Exclusive { .. }) {
        return Err(invalid("spec.mode", phrase::copies_need_exclusive()));
    }
    if spec.standby.is_none() {
        return Err(invalid("spec.standby", phrase::copies_need_standby()));
    }
    form::number("spec.data.wait", data.wait.into(), 0, MAX_DATA_WAIT.into())
}

/// Checks the lists in `data`. Clients and agents look for the claims, because they may be in sealed
/// manifests.
fn check_copies(spec: &WorkloadSpec, data: &Data, most: u64) -> Result<(), Refusal> {
    for (field, names) in [
        ("spec.data.volumes", &data.volumes),
        ("spec.data.secrets", &data.secrets),
        ("spec.data.configMaps", &data.config_maps),
    ] {
        within(|| phrase::number_of(field), names.len() as u64, most)?;
        if let Some(name) = names.iter().find(|name| !Data::is_object_name(name)) {
            return Err(form::wrong(field, name, phrase::name_of_object()));
        }
    }
    if !data.snapshots.is_empty() {
        check_snapshots(spec, data, most)?;
    }
    if spec.copies_files() && spec.rpo < MIN_FILES_RPO {
        return Err(invalid("spec.rpo", phrase::volumes_need_rpo(MIN_FILES_RPO)));
    }

    let mut taken: BTreeSet<String> = spec.sealed().map(ToString::to_string).collect();
    for secret in data.copied_secrets() {
        let sealed = Data::sealed_name(&secret).map(|name| name.to_string()).unwrap_or_default();
        if taken.contains(&secret) || !taken.insert(sealed) {
            let is_config_map = secret.starts_with(Data::CONFIG_MAP);
            let field = if is_config_map { "spec.data.configMaps" } else { "spec.data.secrets" };
            return Err(invalid(field, phrase::copied_secret_clashes(secret)));
        }
    }
    Ok(())
}

fn check_snapshots(spec: &WorkloadSpec, data: &Data, most: u64) -> Result<(), Refusal> {
    let both = || phrase::number_of("spec.data.volumes + spec.data.snapshots");
    within(both, data.claims().count() as u64, most)?;

    let mut listed: BTreeSet<&String> = data.volumes.iter().collect();
    for (number, entry) in data.snapshots.iter().enumerate() {
        let field = |name: &str| format!("spec.data.snapshots[{number}].{name}");
        if !Data::is_object_name(&entry.claim) {
            return Err(form::wrong(&field("claim"), &entry.claim, phrase::name_of_object()));
        }
        if !listed.insert(&entry.claim) {
            return Err(invalid(&field("claim"), phrase::claim_listed_twice(&entry.claim)));
        }
        if let Some(command) = &entry.check {
            check_command(&field("check"), command)?;
        }
    }

    if spec.rpo < MIN_SNAPSHOTS_RPO {
        return Err(invalid("spec.rpo", phrase::snapshots_need_rpo(MIN_SNAPSHOTS_RPO)));
    }
    Ok(())
}

/// Arguments may be empty, or scripts of several lines. No process can get one with a NUL.
fn check_command(field: &str, command: &[String]) -> Result<(), Refusal> {
    let bytes: usize = command.iter().map(String::len).sum();
    within(|| phrase::number_of(field), command.len() as u64, MAX_CHECK_ARGUMENTS)?;
    within(|| Phrase::Text(field.to_owned()), bytes as u64, MAX_CHECK_BYTES)?;

    let has_program = command.first().is_some_and(|program| !program.trim().is_empty());
    if !has_program || command.iter().any(|argument| argument.contains('\0')) {
        return Err(invalid(field, phrase::check_needs_command()));
    }
    Ok(())
}

/// Checks the database in `data`, and the `Cluster` that it names.
fn check_database(spec: &WorkloadSpec, data: &Postgres, format: u32) -> Result<(), Refusal> {
    if spec.mode != (Mode::Exclusive { fence: FenceLevel::Data }) {
        return Err(invalid("spec.mode", phrase::data_needs_fence()));
    }
    if spec.standby.is_none() {
        return Err(invalid("spec.standby", phrase::data_needs_standby()));
    }
    form::number("spec.data.wait", data.wait.into(), 0, MAX_DATA_WAIT.into())?;

    let no_cluster =
        || form::wrong("spec.data.postgres", &data.postgres, phrase::name_of_database());
    let authority = data.authority().ok_or_else(no_cluster)?;
    if !spec.secrets.contains(&authority) {
        return Err(invalid("spec.secrets", phrase::data_needs_authority(authority)));
    }

    // A workload with secrets is created without manifests, and gets them after its secrets.
    // The manifests of a bundle are checked where it is opened.
    let mut found = spec.manifests.is_empty() || Bundle::of(&spec.manifests).is_some();
    for (number, manifest) in spec.manifests.iter().enumerate() {
        let (field, manifest) = (format!("spec.manifests[{number}]"), manifest.to_value());
        let items = manifest["items"]
            .as_array()
            .filter(|_| manifest["kind"] == "List")
            .into_iter()
            .flatten();
        let items =
            items.enumerate().map(|(number, item)| (format!("{field}.items[{number}]"), item));
        for (field, cluster) in
            items.chain([(field.clone(), &manifest)]).filter(|(_, one)| data.is_cluster(one))
        {
            check_cluster(&field, &cluster["spec"], spec.database_rpo() == 0)?;
            if format >= DATABASE_CHECKS {
                check_durability(&field, &cluster["spec"])?;
            }
            found = true;
        }
    }

    if found { Ok(()) } else { Err(no_cluster()) }
}

fn check_cluster(field: &str, spec: &Value, synchronous: bool) -> Result<(), Refusal> {
    for path in RESERVED {
        let value = path.split('.').fold(spec, |value, name| &value[name]);
        if !value.is_null() && *value != 0 {
            return Err(invalid(&format!("{field}.spec.{path}"), phrase::set_by_agents()));
        }
    }

    match other_value(spec, "synchronous_commit", &WAITING_COMMITS).filter(|_| synchronous) {
        Some((name, value)) => {
            Err(form::wrong(&parameter(field, name), &value, phrase::waiting_commit()))
        }
        None => Ok(()),
    }
}

/// Refuses parameters with which the database loses rows in a crash, or cannot have a standby.
fn check_durability(field: &str, spec: &Value) -> Result<(), Refusal> {
    if let Some((name, value)) = other_value(spec, "fsync", &ON) {
        return Err(form::wrong(&parameter(field, name), &value, phrase::durable_commit()));
    }
    if let Some((name, value)) = other_value(spec, "wal_level", &["replica", "logical"]) {
        return Err(form::wrong(&parameter(field, name), &value, phrase::wal_for_standby()));
    }
    Ok(())
}

/// Returns the name and the value of a parameter, if that is not one of `allowed`. PostgreSQL
/// ignores the case of both.
fn other_value<'a>(spec: &'a Value, wanted: &str, allowed: &[&str]) -> Option<(&'a str, String)> {
    let parameters = spec["postgresql"]["parameters"].as_object()?;
    parameters.iter().filter(|(name, _)| name.eq_ignore_ascii_case(wanted)).find_map(
        |(name, value)| {
            let value = value.as_str().map_or_else(|| value.to_string(), str::to_ascii_lowercase);
            (!allowed.contains(&value.as_str())).then_some((name.as_str(), value))
        },
    )
}

fn parameter(field: &str, name: &str) -> String {
    format!("{field}.spec.postgresql.parameters.{name}")
}
