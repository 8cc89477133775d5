//! The manifests in a bundle appear in no byte of a site that is not a recipient (I9), and a bundle
//! that a modified client has written harms neither a daemon nor a running copy.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use verbund_keys::secret::{SealingContext, What};
use verbund_keys::{bundle, seal_secret};
use verbund_kit::canary::Canary;
use verbund_kit::market::{CUSTOMER, DELIVERY, Market, ORDER, PROVIDER, TEMPLATE};
use verbund_kit::{Federation, Operator, Settings, Workload};
use verbund_machine::declare_bundle;
use verbund_model::resource::{Bundle, BundlePart, Der, Mode, WorkloadSpec};
use verbund_model::{Command, Document, SecretName};
use verbund_testbed::{until_blocking, usage_of};

use crate::sealed_secrets::{agent, live_of};

const BOUND: Duration = Duration::from_secs(60);

/// The site that is not a recipient.
const OTHER: usize = 2;

fn settings(text: &str) -> Value {
    json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "plan" }, "data": { "a": text } })
}

fn ingress(host: &str) -> Value {
    json!({ "apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": { "name": "web" }, "spec": { "rules": [{ "host": host }] } })
}

/// Returns a workload for these sites with a Deployment and further objects.
fn spec(sites: &[&str], objects: &[Value]) -> Result<WorkloadSpec> {
    let mut spec = Workload::new("kfz", Mode::Parallel { copies: 1 })?.only_at(sites)?.spec;
    spec.standby = None;
    spec.manifests.extend(objects.iter().filter_map(Document::from_value));
    Ok(spec)
}

/// Writes the document of the workload `kfz`. Returns the options that name it.
fn file(market: &Market<'_>, spec: &Value) -> Result<String> {
    let document = json!({ "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": { "name": "kfz" }, "spec": spec });
    Ok(format!("--org o1 -f {}", market.file("kfz.json", &document.to_string())?))
}

/// Returns the commands that upload a bundle for s1, and the one that applies it. `change` gets the
/// ciphertext. The bundle declares what the manifests of `spec` have.
fn forged(
    federation: &Federation,
    mut spec: WorkloadSpec,
    packed: Vec<u8>,
    change: impl FnOnce(&mut Vec<u8>),
) -> Result<Vec<Command>> {
    let site = federation.cli.json(&["--context", "s1", "get", "sites", "s1"])?;
    let to = BTreeMap::from([(
        "s1".parse()?,
        serde_json::from_value(site["spec"]["sealingKey"].clone())?,
    )]);
    let (organisation, workload) = ("o1".parse()?, "kfz".parse()?);
    let name: SecretName = Bundle::name(rand::random()).parse()?;

    let (values, mut ciphertext) = bundle::encrypt(packed)?;
    change(&mut ciphertext);
    let what = What::Secret { organisation: &organisation, workload: &workload, name: &name };
    let context = SealingContext { federation: &federation.id, what, revision: 1 };
    let mut key = Some(seal_secret(&context, &values, &to)?);

    let count = u8::try_from(ciphertext.len().div_ceil(Bundle::PART_BYTES))?;
    let part = |(number, bytes): (u8, &[u8])| {
        let (workload, organisation, name) = (workload.clone(), organisation.clone(), name.clone());
        let (key, ciphertext) = (key.take(), Der(bytes.to_vec()));
        Command::UploadBundle(BundlePart {
            workload,
            organisation,
            name,
            number,
            count,
            key,
            ciphertext,
        })
    };
    let mut all: Vec<Command> =
        (0..).zip(ciphertext.chunks(Bundle::PART_BYTES)).map(part).collect();

    spec.manifests = declare_bundle(name.clone(), &spec.manifests).to_manifests();
    spec.sealed_manifests.insert(name);
    let (customer, expect, emergency) = (None, None, None);
    all.push(Command::ApplyWorkload {
        name: workload,
        organisation,
        customer,
        spec,
        expect,
        emergency,
    });
    Ok(all)
}

async fn submit(federation: &Federation, operator: &Operator, commands: &[Command]) -> Result<()> {
    for command in commands {
        operator.submit(federation, 0, vec![command.clone()]).await?;
    }
    Ok(())
}

/// Waits until the log has a phase of `kfz` with this text.
fn until_phase(market: &Market<'_>, text: &str) -> Result<()> {
    until_blocking(text, BOUND, || {
        let placement = market.get(PROVIDER, "placements kfz")?;
        ensure!(
            placement["status"]["copies"][0]["phase"].to_string().contains(text),
            "{placement}"
        );
        Ok(())
    })
}

/// Returns how often a site has a canary in its files, and in its daemon's memory.
fn occurrences(
    federation: &mut Federation,
    site: usize,
    canary: &Canary,
) -> Result<(usize, usize)> {
    let site = &mut federation.sites[site];
    let (files, read) = canary.below(site.directory())?;
    let (in_memory, mapped) = canary.in_memory_of(site.process()?.id().pid)?;
    ensure!(read > 10_000 && mapped > 1_000_000, "VOID: the search has read too little");
    Ok((files.len(), in_memory))
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn manifests_exist_only_at_recipients() -> Result<()> {
    let mut federation = Federation::of(3, Settings::default()).await?;
    federation.simulate_clusters().await?;
    let market = Market(&federation);
    market.open()?;
    market.run(CUSTOMER, "create order-key")?;
    // The owner reaches the federation through the other site.
    federation.add_context("relayed", OTHER, "admin-o1")?;
    let [content, name, delivered] = [(); 3].map(|()| Canary::new());

    let sealed = spec(&["s1", "s2"], &[settings(&content.value)])?;
    let options = file(&market, &json!(sealed))?;
    let tried = market.say("relayed", &format!("plan {options} --seal --server -o json"))?;
    ensure!(tried.code == 5 && tried.out.contains("\"created\""), "{tried:?}");
    market.run("relayed", &format!("apply {options} --seal --wait"))?;
    let read = market.say("relayed", "get workloads kfz -o json")?;
    ensure!(content.occurs_in(&read.out), "the owner cannot read its manifests: {read:?}");
    let read = read.json();
    let packed =
        bundle::pack(&serde_json::from_value::<Vec<Document>>(read["spec"]["manifests"].clone())?)?;
    let compressed = Canary::of_bytes(&packed[16..64]);
    ensure!(!content.occurs_in(market.run("s2", "get workloads kfz -o json")?));

    // The quota has no room for the pods of this Deployment.
    let mut failing = json!(sealed);
    failing["manifests"][0]["metadata"]["name"] = json!(name.value);
    failing["manifests"][0]["spec"]["replicas"] = json!(40);
    market.run("relayed", &format!("apply {}", file(&market, &failing)?))?;
    until_phase(&market, "not ready yet")?;
    until_blocking("the reason for the owner", BOUND, || {
        let shown = market.run(PROVIDER, "describe workload kfz")?;
        ensure!(name.occurs_in(&shown), "{shown}");
        Ok(())
    })?;

    // A delivery gets the recipients of its template, although every site would fit.
    let template = format!("{TEMPLATE}    - {}\n", settings(&delivered.value));
    let narrow = template.replace("    stage:", "    sites: [s1, s2]\n    stage:");
    market.run(
        "relayed",
        &format!("apply --org o1 --seal -f {}", market.file("first.yaml", &narrow)?),
    )?;
    let _serve = market.serve(&template, DELIVERY)?;
    market.order(ORDER)?;
    market.until_state("melde-db", "active")?;
    ensure!(delivered.occurs_in(market.get(PROVIDER, "workloads melde-db")?.to_string()));

    federation.settle().await?;
    for (what, canary) in [
        ("content", &content),
        ("compressed", &compressed),
        ("name", &name),
        ("delivered", &delivered),
    ] {
        let found = occurrences(&mut federation, OTHER, canary)?;
        ensure!(found == (0, 0), "{what}: {found:?}");
    }

    // Controls: the search finds manifests that are plain, or only compressed.
    let operator = Operator::new(&federation, "olga", 0).await?;
    let unencrypted = forged(&federation, sealed, packed.clone(), |bytes| *bytes = packed)?;
    submit(&federation, &operator, &unencrypted).await?;
    let market = Market(&federation);
    let options = file(&market, &json!(spec(&["s1", "s2"], &[settings(&content.value)])?))?;
    market.run(PROVIDER, &format!("apply {options} --seal=false"))?;
    federation.settle().await?;
    for canary in [&content, &compressed] {
        let (files, in_memory) = occurrences(&mut federation, OTHER, canary)?;
        ensure!(files > 0 && in_memory > 0, "VOID: the search finds nothing");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn bad_bundles_and_killed_uploads_leave_the_copy_running() -> Result<()> {
    let mut federation = Federation::of(1, Settings::default()).await?;
    let cluster = agent(&mut federation, 0).await?;
    let pid = federation.sites[0].process()?.id().pid;
    let (operator, market) = (Operator::new(&federation, "olga", 0).await?, Market(&federation));
    market.run(PROVIDER, "create role admin softwarebetreiber --org o1")?;

    let (good, other) = (spec(&["s1"], &[settings("good")])?, spec(&["s1"], &[settings("bad")])?);
    let apply = format!("apply --seal {}", file(&market, &json!(good))?);
    market.run(PROVIDER, &apply)?;
    until_phase(&market, r#""ready""#)?;
    let workload = "kfz".parse()?;
    let world = || {
        (
            cluster.pods(&workload),
            live_of(&cluster, "kfz", "ConfigMap", "plan").map(|mut live| live["data"].take()),
        )
    };
    let before = world();
    ensure!(before.0.len() == 1 && before.1 == Some(json!({ "a": "good" })), "{before:?}");

    let (packed, whole) = (bundle::pack(&other.manifests)?, |_: &mut Vec<u8>| ());
    let long =
        forged(&federation, other.clone(), packed.clone(), |bytes| bytes.resize(300 << 10, 0))?;
    let listed = || market.get(PROVIDER, "workloads").map(|mut all| all["items"].take());
    let (stored, secrets) = (listed()?, market.run(PROVIDER, "get secrets -o name")?);
    submit(&federation, &operator, &long[..2]).await?;
    ensure!(submit(&federation, &operator, &long[3..]).await.is_err(), "a part is missing");
    ensure!((listed()?, market.run(PROVIDER, "get secrets -o name")?) == (stored, secrets));
    ensure!(market.run(PROVIDER, &apply)?.contains("unchanged"));

    let bomb = bundle::compress(&vec![b' '; 256 << 20]);
    let nested = format!(r#"{{"a":[{}0]}}"#, r#"{"":0},"#.repeat(1_100_000));
    let mut on_node = other.manifests[0].to_value();
    on_node["spec"]["template"]["spec"]["hostPID"] = json!(true);
    let mut honest = other.clone();
    honest.manifests.extend(Document::from_value(&ingress("own.example")));
    let lie = bundle::compress(ingress("neighbour.example").to_string().as_bytes());
    let bad = [
        (forged(&federation, honest, lie, whole)?, "bundle.hosts"),
        (forged(&federation, other.clone(), packed.clone(), |bytes| bytes[9] ^= 1)?, "damaged"),
        (forged(&federation, other.clone(), bomb, whole)?, "more than 8 MiB"),
        (forged(&federation, other.clone(), packed, |bytes| bytes.truncate(99))?, "incomplete"),
        (forged(&federation, other.clone(), bundle::compress(nested.as_bytes()), whole)?, "values"),
        (forged(&federation, other.clone(), bundle::compress(b""), whole)?, "damaged"),
        (
            forged(&federation, other, bundle::compress(on_node.to_string().as_bytes()), whole)?,
            "hostPID",
        ),
    ];

    let cap = usage_of(pid)?.peak + (48 << 20);
    for (commands, reason) in bad {
        submit(&federation, &operator, &commands).await?;
        let began = Instant::now();
        until_phase(&market, reason)?;

        let peak = usage_of(pid)?.peak;
        ensure!(
            peak < cap && began.elapsed() < Duration::from_secs(10),
            "{reason}: {peak} of {cap}"
        );
        ensure!(world() == before, "{reason}: the copy has changed");
    }

    let said = market.say(PROVIDER, &apply)?;
    ensure!(said.code == 0, "{said:?}");
    until_phase(&market, r#""ready""#)?;
    ensure!(world() == before);
    Ok(())
}
