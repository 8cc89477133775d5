//! Attack 9: users of an excluded site keep a hundred streams open at another site, and continue to
//! read (Teleport's locked agent that stayed reachable).
//!
//! Expected: all these streams end when the directive takes effect, and none can be opened again.
//! Streams of other users stay open. The goal is 5 s (I7): this test prints the time, and
//! `make bench-exclusion` measures it with twenty sites. Here the excluded site is not the leader.
//! The kit's tests exclude a leader, and a site that is needed for the quorum.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use verbund_kit::api::{Connection, Watch, Watched, log_in};
use verbund_kit::{Author, Federation, Settings};
use verbund_tls::LiveIdentity;

/// Streams of each of the two users, who may have 64 each.
const EACH: usize = 50;
/// The time limit for the last stream. It is far above the goal, so that the test also passes on a
/// busy machine.
const TIMEOUT: Duration = Duration::from_secs(20);

async fn watches(
    federation: &Federation,
    identity: &Arc<LiveIdentity>,
    count: usize,
) -> Result<Vec<Watch>> {
    let mut all = Vec::new();
    let mut connection: Option<Connection> = None;
    for number in 0..count {
        // Open ten streams on each connection, to check the end of whole connections and of single
        // streams.
        if number % 10 == 0 {
            connection = Some(federation.sites[0].endpoint()?.connect(Some(identity)).await?);
        }
        let connection = connection.as_mut().context("a connection")?;
        let mut watch = Watch::open(connection, &["sites"]).await?;
        assert!(
            matches!(watch.next().await?, Watched::Is(_)),
            "the first message must contain a site"
        );
        all.push(watch);
    }
    Ok(all)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn exclusion_ends_only_the_excluded_streams() {
    let federation = Federation::of(2, Settings::default()).await.unwrap();
    let administrator = federation.administrator_of(1).await.unwrap();
    let second = Author::new(federation.id).unwrap();
    let key = second.public_key().to_string();
    federation
        .cli
        .run(&["--context", "s2", "create", "user", "second", "--org", "o2", "--key", &key])
        .unwrap();
    let second = log_in(federation.sites[1].endpoint().unwrap(), &second).await.unwrap();
    let mut open = watches(&federation, &administrator, EACH).await.unwrap();
    open.extend(watches(&federation, &second, EACH).await.unwrap());
    let ours = federation.administrator_of(0).await.unwrap();
    let mut staying = watches(&federation, &ours, 1).await.unwrap();
    for theirs in [&administrator, &second] {
        federation
            .reads(0, theirs)
            .await
            .expect("control: users of the site may read before the exclusion");
    }

    let (said, file) = federation.draw_up(1, &[]).unwrap();
    assert_eq!(said.code, 0, "one coordinator is enough here: {said:?}");
    let since = Instant::now();
    let handing_in = federation.hand_in(0, &file, "20s").unwrap();
    assert!([0, 4].contains(&handing_in.code), "{handing_in:?}");
    let mut ended = 0;
    for mut watch in open {
        let end = async { while watch.next().await.is_ok() {} };
        tokio::time::timeout(TIMEOUT, end)
            .await
            .unwrap_or_else(|_| panic!("a stream stayed open after {ended} others had ended"));
        ended += 1;
    }
    println!(
        "{ended} streams had ended {:?} after the directive was submitted, including the wait for receipts",
        since.elapsed()
    );
    assert_eq!(ended, 2 * EACH);
    for theirs in [&administrator, &second] {
        assert!(
            federation.reads(0, theirs).await.is_err(),
            "a user of the excluded site can still read"
        );
        assert!(
            watches(&federation, theirs, 1).await.is_err(),
            "a user of the excluded site can still open streams"
        );
    }
    federation.reads(0, &ours).await.unwrap();
    // Changes in flight may still arrive, but the stream does not end.
    let mut last = staying.swap_remove(0);
    let end = async { while last.next().await.is_ok() {} };
    assert!(
        tokio::time::timeout(Duration::from_secs(1), end).await.is_err(),
        "the stream of another site's user ended"
    );
}
