//! Attack 14: someone replays an older revocation list, so that a revoked certificate becomes valid
//! again, or withholds the newest list.
//!
//! Expected: the newest list of each CA counts, regardless of who submits which list and when, also
//! after a restart. Sites accept lists from strangers, so the attacker is one here. Control: a
//! newer list from the same stranger does take effect.
//! `daemon/verbund/tests/command/certificates.rs` tests with two sites that access is closed once a
//! withheld list has expired.

use std::time::{Duration, SystemTime};

use anyhow::ensure;
use http::StatusCode;
use serde_json::{Value, json};
use verbund_kit::api::log_in;
use verbund_kit::joiner::Contact;
use verbund_kit::peer::site_keys;
use verbund_kit::site::Site;
use verbund_kit::{Federation, Settings, until_async};
use verbund_model::resource::Der;

const TIMEOUT: Duration = Duration::from_secs(60);

/// Submits lists to a site, as any client can do. Returns the site's answer.
async fn bring(site: &Site, lists: &Value) -> Value {
    let mut contact = Contact::of(site).await.unwrap();
    let message = json!({ "held": {}, "lists": lists });
    let answer = contact.post("/revocations/v1/exchange", &message).await.unwrap();
    assert_eq!(answer.status, StatusCode::OK, "{answer:?}");
    answer.body
}

/// Returns the number of the newest list. The site has one CA.
fn number(told: &Value) -> u64 {
    let held = told["held"].as_object().unwrap();
    assert_eq!(held.len(), 1, "one site has one CA: {told}");
    held.values().next().unwrap().as_u64().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn older_list_does_not_restore_a_certificate() {
    let mut federation = Federation::found(Settings::default(), None).await.unwrap();
    let person = federation.new_user("erika").unwrap();
    let identity = log_in(federation.sites[0].endpoint().unwrap(), &person).await.unwrap();
    federation
        .reads(0, &identity)
        .await
        .expect("control: the certificate is valid before the revocation");
    let before = bring(&federation.sites[0], &json!([])).await;
    let old = before["lists"].clone();
    assert_eq!(old.as_array().unwrap().len(), 1, "VOID: the site has no revocation list: {before}");

    let data = federation.sites[0].data_dir().display().to_string();
    let key = person.key().to_string();
    let revoke = [
        "keys",
        "revoke",
        "--key",
        &key,
        "--reason",
        "key-compromise",
        "--yes",
        "--data-dir",
        &data,
    ];
    federation.cli.run(&revoke).unwrap();
    let refused = || async {
        ensure!(
            federation.reads(0, &identity).await.is_err(),
            "the revoked certificate is still accepted"
        );
        Ok(())
    };
    until_async("the refusal of the revoked certificate", TIMEOUT, refused).await.unwrap();

    for restarted in [false, true] {
        if restarted {
            federation.sites[0].kill().unwrap();
            federation.start(0).await.unwrap();
        }
        let told = bring(&federation.sites[0], &old).await;
        assert!(
            number(&told) > number(&before),
            "the older list is in force, restarted: {restarted}: {told}"
        );
        assert!(
            federation.reads(0, &identity).await.is_err(),
            "the revoked certificate is valid again, restarted: {restarted}"
        );
    }

    let keys = site_keys(&federation.sites[0]).unwrap();
    let next = number(&bring(&federation.sites[0], &json!([])).await) + 1;
    let newer = keys
        .ca()
        .issue_crl(next, &[], Duration::from_secs(3600), SystemTime::now().into())
        .unwrap();
    let issuer = Der(keys.ca().certificate().der().to_vec());
    let brought = json!([{ "site": "s1", "issuer": issuer, "list": Der(newer.der().to_vec()) }]);
    let told = bring(&federation.sites[0], &brought).await;
    assert!(number(&told) >= next, "control: a newer list of the CA takes effect: {told}");
}
