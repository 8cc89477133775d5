//! A person releases a broken image while a visitor opens the name. Needs neither Keycloak nor
//! `gitlab-ci-local`.

use anyhow::{Result, ensure};

use super::Trial;
use super::visitor::{Visitor, until_served};

/// Fails unless the release stops at the first cluster, and the name answers throughout.
pub async fn check(trial: &Trial) -> Result<()> {
    let release = |version: &str, options: &str| {
        trial.run(&trial.repository, &trial.release(version, options)).map(drop)
    };
    release("2", "--one-by-one --wait=2m")?;
    until_served(trial).await?;

    let visitor = Visitor::start(trial)?;
    release("broken", "--one-by-one --wait=20s && exit 1 || [ $? -eq 3 ]")?;
    trial.expect_versions(&["broken", "2"]).await?;
    release("2", "--one-by-one --wait=2m")?;
    trial.expect_versions(&["2", "2"]).await?;

    let visits = visitor.end().await?;
    println!("a broken image stopped at the first cluster; the name answered all {visits} visits");
    control(trial).await
}

/// Control: without steps, a release that replaces all pods at once takes the name down. Ends with
/// version 1.
pub(super) async fn control(trial: &Trial) -> Result<()> {
    let person = |script: &str| trial.run(&trial.repository, script).map(drop);

    let visitor = Visitor::start(trial)?;
    let recreate = "sed -i 's/^  selector: {matchL/  strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 1}}\\n&/' base/web.yaml";
    person(&format!("{recreate}\n{} || true", trial.release("broken", "--wait=15s")))?;
    ensure!(visitor.end().await.is_err(), "the visitor does not notice an outage");
    println!("control: a broken image at all clusters at once takes the name down");

    person(&format!("git checkout -q .\n{}", trial.release("1", "--wait")))
}
