//! Documents that must not run.

use anyhow::{Result, ensure};
use futures::future::try_join_all;
use serde_json::{Value, json};
use verbund_model::resource::{Postgres, ReplicaState};

use super::case::Outcome;
use super::faults::continues_alone;
use super::trial::{Roles, Trial};
use super::workload::NAME;
use crate::failover::Loss;
use crate::operator::until;

pub(super) async fn no_operator(trial: &Trial) -> Result<Outcome> {
    ensure!(
        !trial.is_deployed(),
        "this case must run before all others, because they install the operator"
    );

    let programs = trial.programs()?;
    try_join_all(
        trial.federation.testbed.started().iter().map(|site| site.define_outdated_kinds(&programs)),
    )
    .await?;
    trial.measured(Postgres::GROUP).await?;

    let said = trial.try_apply(&trial.document(1))?;
    let reported = format!("$ verbund apply\n{}{}", said.out, said.err);
    ensure!(
        reported.contains("CloudNativePG"),
        "apply does not name the missing operator:\n{reported}"
    );
    let placed = trial.placed()?;
    ensure!(
        placed.copies.is_empty(),
        "the workload was placed on a cluster without the operator: {placed:?}"
    );
    Ok(Outcome { reported, ..Outcome::default() })
}

pub(super) fn unsafe_settings(trial: &Trial) -> Result<Outcome> {
    let settings = [
        ("synchronous", json!({ "synchronous": { "method": "any", "number": 1 } })),
        ("synchronous_commit", json!({ "parameters": { "synchronous_commit": "off" } })),
        ("synchronous_commit", json!({ "parameters": { "synchronous_commit": "local" } })),
        ("fsync", json!({ "parameters": { "fsync": "off" } })),
        ("wal_level", json!({ "parameters": { "wal_level": "minimal" } })),
    ];
    let mut reported = String::new();
    for (field, postgresql) in settings {
        let mut document = trial.document(1);
        document["spec"]["manifests"][0]["spec"]["postgresql"] = postgresql;
        reported += &refused(trial, &document, field)?;
    }
    Ok(Outcome { reported, ..Outcome::default() })
}

/// Applies changes that CloudNativePG rejects. Commits must continue without the standby, and the
/// workload must fail over.
pub(super) async fn rejected_manifest(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let (mut document, standby) = (trial.document(1), trial.database(roles.standby)?);
    let cluster = &mut document["spec"]["manifests"][0];
    (cluster["spec"]["storage"]["size"], cluster["spec"]["postgresUID"]) =
        ("500Mi".into(), 1234.into());
    trial.try_apply(&document)?;

    let reported = until("the report of the refusal", async || {
        let reported = trial.reported()? + &trial.say(&["describe", "workload", NAME])?.out;
        ensure!(reported.contains("can't shrink"), "{reported}");
        Ok(reported)
    });
    let survived = async {
        let reported = reported.await?;
        standby.0.cut_off_pods()?;
        continues_alone(trial, roles).await?;
        standby.0.reconnect_pods()?;
        trial.reaches(ReplicaState::Current).await?;
        anyhow::Ok(reported)
    };
    let reported = survived.await;

    Loss::LinkCut.strike(&mut trial.federation, roles.active).await?;
    let answered = trial.answers(roles.standby).await;
    Loss::LinkCut.mend(&mut trial.federation, roles.active).await?;

    trial.apply(&trial.document(1))?;
    answered?;
    Ok(Outcome { reported: reported?, ..Outcome::default() })
}

/// Returns the refusal. Fails if `apply` accepts the document, or if the refusal does not contain
/// `word`.
fn refused(trial: &Trial, document: &Value, word: &str) -> Result<String> {
    let said = trial.try_apply(document)?;
    let text = format!("$ verbund apply\n{}{}", said.out, said.err);
    ensure!(
        said.code != 0,
        "apply accepted a document that it must refuse because of {word}:\n{text}"
    );
    ensure!(text.contains(word), "the refusal does not name {word}:\n{text}");
    Ok(text)
}
