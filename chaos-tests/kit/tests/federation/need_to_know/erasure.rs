//! The id of a deleted user leaves the data directory after the retention period.

use std::os::unix::fs::MetadataExt as _;

use anyhow::{Result, ensure};
use serde_json::json;
use verbund_kit::canary::Canary;
use verbund_kit::federation::COORDINATOR;
use verbund_kit::{Federation, Operator, Settings, clock, until_async};

use super::{add_member, expect, set_settings};
use crate::site_loss::BOUND;

/// More than a segment of the archive, and than the first file of the Raft log.
const LATER_ENTRIES: u64 = 4_200;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn id_of_a_deleted_user_leaves_the_data_directory() -> Result<()> {
    let directory = tempfile::tempdir()?;
    let settings = Settings {
        need_to_know: true,
        binary: Some(clock::shifted_program(directory.path())?),
        extra: "raft: {keptEntries: 100, snapshotEntries: 500}".to_owned(),
        ..Settings::default()
    };
    let mut federation = Federation::of(1, settings).await?;
    let (id, data) = (Canary::of("erika-mustermann".to_owned()), federation.sites[0].data_dir());

    add_member(&federation, "justiz", "admin", 0)?;
    let key = federation.cli.new_key("user", "erika")?;
    federation.add_context("erika", 0, "erika")?;
    for (context, line) in [
        ("justiz", format!("create user {} --key {key}", id.value)),
        ("justiz", format!("create role {} administrator", id.value)),
        ("erika", format!("create role {} auditor", id.value)),
        ("justiz", format!("delete user {} --yes", id.value)),
    ] {
        expect(&federation, context, &format!("{line} --org justiz"), 0, "")?;
    }

    let writer = Operator::of(&federation, federation.new_provider("writer")?, 0).await?;
    federation.write_history(&writer, 0..LATER_ENTRIES).await?;
    let settings = json!({ "verbund.de/access": "need-to-know", "verbund.de/keepDays": 30 });
    ensure!(set_settings(&federation, &settings)?.contains("older than 30 days"));
    ensure!(!id.below(&data)?.0.is_empty(), "the search does not find the id in the archive");

    // Only records before a checkpoint are removed.
    until_async("the checkpoint of the first segment", BOUND, || async {
        ensure!(federation.status(0)?["checkpoint"].as_u64() >= Some(4_096));
        Ok(())
    })
    .await?;

    federation.sites[0].terminate()?;
    // Free pages keep the id only by chance. So also check that the file is replaced.
    let old_file = std::fs::File::open(data.join("state/state.redb"))?;
    clock::shift(directory.path(), 31)?;
    let cli = federation.cli.clone();
    federation.sites[0].launch(&cli)?;
    until_async("the removal of the id", BOUND, || async {
        ensure!(old_file.metadata()?.nlink() == 0, "the state's file was not replaced");
        let (found, _) = id.below(&data)?;
        ensure!(found.is_empty(), "{found:?}\n{}", federation.logs());
        Ok(())
    })
    .await?;

    // The log no longer has the entries about justiz, so only the new file has that organisation.
    federation.sites[0].terminate()?;
    federation.sites[0].launch(&cli)?;
    federation.settle().await?;
    expect(&federation, "justiz", "get org justiz", 0, "justiz")?;

    expect(&federation, COORDINATOR, "audit export --out rest.audit", 0, "")?;
    let verify = ["audit", "verify", "rest.audit", "--federation", &federation.id.to_string()];
    ensure!([0, 4].contains(&cli.say(&verify)?.code), "{:?}", cli.say(&verify)?);
    Ok(())
}
