//! An agent whose certificate is refused gets a new one without a restart.

use anyhow::ensure;
use verbund_kit::{Federation, Settings, until_async};

use crate::site_loss::BOUND;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn agent_replaces_the_certificate_of_a_revoked_ca() {
    let mut federation = Federation::of(1, Settings::default()).await.unwrap();
    federation.simulate_clusters().await.unwrap();
    let site = &federation.sites[0];
    let log = || std::fs::read_to_string(site.clusters[0].log()).unwrap();

    let data = site.data_dir().display().to_string();
    for step in [&["prepare"][..], &["activate"], &["taint"], &["revoke", "--yes"]] {
        assert!(!log().contains("replaced it"), "a certificate that works must stay: {}", log());
        let command =
            [&["--context", &site.name, "keys", "rotate", "ca"], step, &["--data-dir", &data]]
                .concat();
        until_async(step[0], BOUND, || async { federation.cli.run(&command) }).await.unwrap();
    }

    let replaced = || async {
        ensure!(log().contains("replaced it"), "{}", log());
        Ok(())
    };
    until_async("a new certificate", BOUND, replaced).await.unwrap();
}
