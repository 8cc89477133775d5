//! Excludes one site after the other. Each of them joined only for this purpose.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use bytes::Bytes;
use serde_json::Value;
use verbund_identity::directive::{from_file, to_file};
use verbund_identity::{Directive, SignedReceipt, add_signature};
use verbund_keys::{AwsVerifier, KeyFile, Passphrase, Signer, SoftwareKey};
use verbund_kit::cli::PASSPHRASE;
use verbund_kit::{Author, Federation, Settings, until_async};
use verbund_testbed::until_measured;
use verbund_tls::LiveIdentity;

use crate::exclusion::excluded::{Dialling, Streams};
use crate::exclusion::options::Options;

/// Time limit of each step. A run that exceeds it is void.
const MOST: Duration = Duration::from_secs(60);
/// How long the excluded node keeps connecting after its last stream has ended.
const AFTER: Duration = Duration::from_secs(4);

/// Result of one run.
#[derive(Clone, Debug)]
pub struct Cut {
    /// For each connected site, the time from the last signature to the last closed stream or
    /// successful handshake.
    pub connected: Vec<Duration>,
    /// For each of them, the time from the last signature until it received the directive, from its
    /// receipt.
    pub heard: Vec<Duration>,
    /// For each of them, the time from the last signature until it had closed everything, from its
    /// receipt.
    pub closed: Vec<Duration>,
    /// The same as `connected` at the site that received the directive late, counted from that
    /// moment.
    pub late: Duration,
    /// Time from the last signature to the directive's record in the log.
    pub recorded: Duration,
}

/// Runs all exclusions. A void run returns its reason instead.
pub async fn all(options: &Options, directory: &Path) -> Result<Vec<Result<Cut, String>>> {
    let sites = usize::from(options.sites);
    // The last sites are delayed, because the first one votes and serves the command line.
    let delayed: BTreeMap<usize, Duration> = (sites.saturating_sub(options.delayed)..sites)
        .map(|site| (site, options.delay()))
        .collect();
    let settings = Settings { coordinators: 3, threshold: 2, delayed, ..Settings::default() };
    let mut federation = Federation::found(settings, Some(directory)).await?;
    eprintln!("growing to {sites} sites ...");
    federation.grow(sites).await?;

    let key = KeyFile::read(&federation.cli.path("coordinator-2"))?;
    let key = key.unlock(&Passphrase::new(PASSPHRASE.as_bytes().to_vec())?)?;

    let mut runs = Vec::new();
    for number in 1..=options.runs {
        let run =
            once(&mut federation, sites, &key, options).await.map_err(|error| format!("{error:#}"));
        match &run {
            Ok(cut) => {
                let worst = cut.connected.iter().max().copied().unwrap_or_default();
                eprintln!(
                    "run {number}: {worst:.0?} at the last site, {:.0?} at the late one",
                    cut.late
                );
            }
            Err(why) => eprintln!("run {number}: VOID: {why}"),
        }
        runs.push(run);
    }
    Ok(runs)
}

async fn once(
    federation: &mut Federation,
    sites: usize,
    key: &SoftwareKey,
    options: &Options,
) -> Result<Cut> {
    let out = federation.invite()?;
    federation.join(out).await?;
    let readers = readers(federation, out).await?;
    let node = federation.node_of(out, 0)?;
    // Each run delays the directive for another site. It is never the first one, which distributes
    // the directive.
    let late = 1 + out % (sites - 1);
    let mut streams = BTreeMap::new();
    let mut dials = BTreeMap::new();
    for site in 0..sites {
        let federation: &Federation = federation;
        let known = || federation.reads(site, &readers[0]);
        until_async("the new site being known everywhere", MOST, known).await?;
        streams.insert(
            site,
            Streams::open(federation, site, &readers, usize::from(options.streams)).await?,
        );
        dials.insert(site, Dialling::start(federation, site, out, node).await?);
    }
    let (said, file) = federation.draw_up(out, &[])?;
    ensure!(said.code == 8, "drawing up: {said:?}");
    let mut signed = from_file(&std::fs::read(&file)?)?;
    let mut connection = federation.sites[0].endpoint()?.connect(None).await?;
    ensure!(streams.values().all(Streams::all_open), "a stream ended before anything happened");
    federation.sites[late].freeze()?;

    // All sites use this machine's clock, so the times in receipts are comparable.
    let (begun, begun_at) = (Instant::now(), SystemTime::now().duration_since(UNIX_EPOCH)?);
    let signature = key.sign(&Directive::message(&signed.payload.0))?;
    add_signature(&mut signed, key.public_key(), &signature, &AwsVerifier)?;
    let file = Bytes::from(to_file(&signed));
    let answer = connection.post("/v1/directives/live", "application/json", file.clone()).await;
    let cut = async {
        answer?.json::<Value>()?;
        let of_late = streams.remove(&late).context("the late site has streams")?;
        let mut ends = BTreeMap::new();
        for (site, streams) in streams {
            ends.insert(site, streams.ended(MOST).await?);
        }
        tokio::time::sleep(AFTER).await;
        let dialled_late = dials.remove(&late).context("the late site is dialled")?;
        let mut connected = Vec::new();
        for (site, dialling) in dials {
            let last = dialling
                .stop()
                .await
                .with_context(|| format!("the node that dials site {site}"))?;
            let end = ends[&site].max(last.unwrap_or(begun));
            connected.push(end.saturating_duration_since(begun));
        }
        Ok::<_, anyhow::Error>((of_late, dialled_late, connected))
    }
    .await;
    federation.sites[late].thaw()?;
    let (of_late, dialled_late, connected) = cut?;
    let end = of_late.ended(MOST).await?;
    tokio::time::sleep(AFTER).await;
    let end = end.max(dialled_late.stop().await?.unwrap_or(begun));
    let name = federation.sites[late].name.clone();
    let complete = || {
        let (mut connection, file) = (connection.clone(), file.clone());
        async move {
            let view: Value =
                connection.post("/v1/directives/live", "application/json", file).await?.json()?;
            ensure!(
                view["recorded"] == true && view["awaited"] == Value::Array(Vec::new()),
                "{}",
                view["awaited"]
            );
            Ok(view)
        }
    };
    let (view, _) = until_measured("every site's receipt, and the record", MOST, complete).await?;
    let recorded = begun.elapsed();
    let receipts: Vec<SignedReceipt> = serde_json::from_value(view["receipts"].clone())?;
    let since = |millis: u64| Duration::from_millis(millis).saturating_sub(begun_at);
    let (of_late, others): (Vec<_>, Vec<_>) = receipts
        .iter()
        .map(|signed| &signed.receipt)
        .partition(|receipt| receipt.site.as_str() == name);
    let learned = since(of_late.first().context("the late site's receipt")?.heard);
    let late = end.saturating_duration_since(begun).saturating_sub(learned);
    let heard = others.iter().map(|receipt| since(receipt.heard)).collect();
    let closed = others.iter().map(|receipt| since(receipt.done)).collect();
    federation.sites[out].kill()?;
    Ok(Cut { connected, heard, closed, late, recorded })
}

/// Returns two readers of the site that will be excluded, because one alone may not open that many
/// streams.
async fn readers(federation: &Federation, out: usize) -> Result<Vec<Arc<LiveIdentity>>> {
    let first = federation.administrator_of(out).await?;
    let second = Author::new(federation.id)?;
    let (context, organisation) =
        (federation.sites[out].name.as_str(), federation.sites[out].organisation.as_str());
    let create = ["--context", context, "create", "user", "second", "--org", organisation];
    federation.cli.run(&[&create[..], &["--key", &second.public_key().to_string()]].concat())?;
    let second = verbund_kit::api::log_in(federation.sites[out].endpoint()?, &second).await?;
    Ok(vec![first, second])
}
