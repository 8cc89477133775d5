//! Upgrades of PostgreSQL.

use anyhow::{Result, ensure};
use futures::future::try_join_all;

use super::case::Outcome;
use super::trial::Trial;
use crate::operator::until;

/// Changes the image, and waits until both sites run its version. Later cases keep it.
pub(super) async fn upgrade(trial: &mut Trial, version: &str) -> Result<Outcome> {
    let (programs, sites) = (trial.programs()?, trial.federation.testbed.started());
    trial.image = try_join_all(sites.iter().map(|site| site.load_postgres(&programs, version))).await?.remove(0);

    // The distribution's PostgreSQL may be a later patch, with options of columns that the new version does not know.
    let active = trial.settled().await?.active;
    trial.database(active)?.sql(&["UPDATE pg_attribute SET attoptions = NULL WHERE attoptions IS NOT NULL"]).await?;

    let begin = trial.client.now();
    trial.apply(&trial.document(1))?;
    for member in trial.members() {
        let database = trial.database(member)?;
        until(&format!("PostgreSQL {version} at {}", database.0.name()), async || {
            let found = database.sql(&["SHOW server_version"]).await?;
            ensure!(found.trim() == version, "it runs {found}");
            Ok(())
        })
        .await?;
    }

    trial.settled().await?;
    Ok(Outcome { gap: trial.gap_since(begin), ..Outcome::default() })
}
