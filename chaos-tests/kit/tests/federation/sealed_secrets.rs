//! A secret that the command line seals reaches the workload's namespace at its recipient sites,
//! and changes there with it. The workload does not run at any other site. Its values, the content
//! of a sealed manifest, and the details of a finding do not appear in any byte of disks, logs,
//! memory and answers of a site that is not a recipient (I9), nor on any disk or link at all. The
//! same search finds them in the same processes once the secret is sealed to that site, too. After
//! that site's exclusion, the secret is listed for rotation until it has other values.

use std::io::{Read as _, Write as _};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use verbund_agent::{
    Agent, AgentConfig, AnchorStore, Clock as _, Connection, Enrolment, Parts, SessionStore,
    SystemClock,
};
use verbund_agent_core::ObjectKey;
use verbund_agent_simulated::{Shape, Simulated};
use verbund_keys::Passphrase;
use verbund_kit::canary::Canary;
use verbund_kit::capture::Capture;
use verbund_kit::cli::PASSPHRASE;
use verbund_kit::federation::clusters::SIMULATED;
use verbund_kit::placements::Placed;
use verbund_kit::{Federation, Settings, Workload, helm, until_async};
use verbund_model::resource::Mode;
use verbund_tls::Dialer;

/// How long anything may take on a busy machine.
const BOUND: Duration = Duration::from_secs(120);
/// The site that is not a recipient at first.
const OTHER: usize = 2;

/// Runs an agent in this process, so that the tests can inspect its cluster.
pub async fn agent(federation: &mut Federation, site: usize) -> Result<Simulated> {
    let cluster = federation.add_cluster(site, SIMULATED)?;
    let folder = federation.sites[site].clusters[cluster].agent_dir();
    let enrolment = Enrolment::read(&folder)?;
    let signer = Enrolment::open_key(&folder, &Passphrase::new(PASSPHRASE)?)?;

    let simulated = Simulated::new(Shape::default());
    simulated.advance(SystemClock.wall());
    tokio::spawn(simulated.clone().follow_clock());

    let clock = Arc::new(SystemClock);
    let opened = || {
        Connection::open(
            enrolment.clone(),
            signer.clone(),
            clock.clone(),
            Dialer::default(),
            AnchorStore::none(),
        )
    };
    let look = || async { opened().await.context("no certificate yet") };
    let (connection, _) = until_async("the agent's certificate", BOUND, look).await?;

    let (driver, sessions) = (Arc::new(simulated.clone()), SessionStore::in_folder(&folder));
    let parts = Parts { driver, uplink: connection.link.clone(), signer, clock, sessions };
    let agent = Agent::new(AgentConfig::new(enrolment.cluster.clone()), parts);
    tokio::spawn(async move {
        tokio::select! {
            ended = agent.run() => drop(ended),
            () = connection.keep_fresh(1.0) => {}
        }
    });
    Ok(simulated)
}

/// Returns an object in the workload's namespace of a cluster.
fn live(cluster: &Simulated, kind: &str, name: &str) -> Option<Value> {
    live_of(cluster, "kfz", kind, name)
}

pub fn live_of(cluster: &Simulated, workload: &str, kind: &str, name: &str) -> Option<Value> {
    let mut found = None;
    let key = ObjectKey::new("v1", kind, Some(workload), name);
    cluster.tamper(&workload.parse().unwrap(), &key, |body| found = Some(body.clone()));
    found
}

fn holds(cluster: &Simulated, value: &str) -> Result<()> {
    let found = live(cluster, "Secret", "db").context("the Secret does not exist")?;
    let wanted = data_encoding::BASE64.encode(value.as_bytes());
    ensure!(found["data"]["password"] == wanted.as_str(), "the Secret has another value");
    Ok(())
}

struct Scene {
    federation: Federation,
    /// Clusters of the first two sites.
    clusters: Vec<Simulated>,
    /// Content of a sealed manifest.
    hidden: String,
}

impl Scene {
    /// Starts three sites with a cluster each, and applies a workload with a secret that is not
    /// sealed yet.
    async fn new() -> Self {
        let mut federation = Federation::of(3, Settings::default()).await.unwrap();
        let mut clusters = Vec::new();
        for site in 0..OTHER {
            clusters.push(agent(&mut federation, site).await.unwrap());
        }
        let cluster = federation.add_cluster(OTHER, SIMULATED).unwrap();
        let cli = federation.cli.clone();
        federation.sites[OTHER].clusters[cluster].launch(&cli).unwrap();

        let scene = Self { federation, clusters, hidden: Canary::new().value };
        scene.cli(&["create", "role", "admin", "softwarebetreiber", "--org", "o1"]);

        let measured = || async {
            let all = scene.federation.cli.json(&["--context", "s1", "get", "clusters"])?;
            let items = all["items"].as_array().cloned().unwrap_or_default();
            let ready =
                items.iter().filter(|one| one["status"]["observation"]["ready"] == true).count();
            ensure!(ready == 3, "{ready} of three clusters are measured");
            Ok(())
        };
        until_async("all clusters being measured", BOUND, measured).await.unwrap();
        // A site that was started seconds after its admission counts as lost until it has been
        // reachable for long enough.
        for site in 0..=OTHER {
            scene.federation.returned(site).await.unwrap();
        }

        let mut spec =
            serde_json::to_value(Workload::new("kfz", Mode::Parallel { copies: 1 }).unwrap().spec)
                .unwrap();
        spec["secrets"] = json!(["db"]);
        spec["sealedManifests"] = json!(["net"]);
        spec["standby"] = json!({ "distance": "betriebsredundant" });
        spec["organisation"] = json!("o1");
        let document = json!({
            "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": { "name": "kfz" }, "spec": spec,
        });
        scene.federation.apply(0, "kfz", &document).unwrap();

        let path = scene.federation.cli.path("net.yaml");
        let manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: plan}\ndata: {plan: ";
        std::fs::write(&path, format!("{manifest}{}}}\n", scene.hidden)).unwrap();
        let set =
            ["secret", "set", "net", "--workload", "kfz", "--from-file", path.to_str().unwrap()];
        scene.cli(&[&set[..], &["--to", "s1", "--to", "s2", "--delegate", "true"]].concat());
        scene
    }

    /// Runs a command as the first site's administrator, who operates the workload.
    fn cli(&self, arguments: &[&str]) -> String {
        self.federation.cli.run(&[&["--context", "s1"], arguments].concat()).unwrap()
    }

    /// Applies a workload whose chart contains a Secret, with a value from the document and one
    /// that the chart generates at each rendering. Both are sealed automatically.
    async fn seal_a_secret_of_a_chart(&self, given: &Canary) {
        let chart = self.federation.cli.path("amt/templates");
        std::fs::create_dir_all(&chart).unwrap();
        let about = "apiVersion: v2\nname: amt\nversion: 1.0.0\n";
        std::fs::write(self.federation.cli.path("amt/Chart.yaml"), about).unwrap();
        let secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: zugang, labels: {app: amt}}\n\
                      stringData: {given: {{ .Values.given | quote }}, made: {{ randAlphaNum 24 | quote }}}\n";
        std::fs::write(chart.join("zugang.yaml"), secret).unwrap();
        let text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: text}\ndata: {a: {{ .Values.text }}}\n";
        std::fs::write(chart.join("text.yaml"), text).unwrap();
        let file = self.federation.cli.path("amt.yaml");
        let describe = |text: &str, sites: &[&str]| {
            let mode = Mode::Parallel { copies: 1 };
            let mut spec = serde_json::to_value(Workload::new("amt", mode).unwrap().spec).unwrap();
            spec["organisation"] = json!("o1");
            spec["standby"] = Value::Null;
            spec["requirements"]["sites"] = json!(sites);
            spec["manifests"] = json!([]);
            spec["chart"] =
                json!({ "path": "amt", "values": { "given": given.value, "text": text } });
            let document = json!({ "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": { "name": "amt" }, "spec": spec });
            std::fs::write(&file, document.to_string()).unwrap();
        };
        let say = |command: &str, more: &[&str]| {
            let arguments =
                [&["--context", "s1", command, "-f", file.to_str().unwrap()], more].concat();
            let output = self
                .federation
                .cli
                .command(&arguments)
                .env("VERBUND_HELM", helm().unwrap())
                .output()
                .unwrap();
            let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
            (output.status.code(), text(&output.stdout), text(&output.stderr))
        };
        let made = |before: Option<String>| {
            let clusters = &self.clusters;
            let look = move || {
                let before = before.clone();
                async move {
                    let found = clusters
                        .iter()
                        .find_map(|cluster| live_of(cluster, "amt", "Secret", "zugang"));
                    let found = found.context("the Secret does not exist")?;
                    let value = data_encoding::BASE64.encode(given.value.as_bytes());
                    ensure!(
                        found["data"]["given"] == value.as_str(),
                        "the Secret has another value"
                    );
                    ensure!(found["metadata"]["labels"]["app"] == "amt", "{}", found["metadata"]);
                    let made = found["data"]["made"]
                        .as_str()
                        .context("the Secret has no generated value")?
                        .to_owned();
                    ensure!(before != Some(made.clone()), "the generated value has not changed");
                    Ok(made)
                }
            };
            until_async("the Secret of the manifests", BOUND, look)
        };

        describe("eins", &["s1"]);
        let (code, plan, said) = say("plan", &["-o", "json"]);
        assert!(code == Some(5) && said.contains("zugang"), "{said}");
        let plan: Value = serde_json::from_str(&plan).unwrap();
        let id = plan[0]["plan"].as_str().unwrap();
        describe("zwei", &["s1"]);
        let (code, _, said) = say("apply", &["--plan", id]);
        assert!(code == Some(1) && said.contains("the plan has changed since"), "{said}");
        describe("eins", &["s1"]);
        // Values that the chart generates are not part of the plan.
        let (code, out, said) = say("apply", &["--plan", id]);
        assert!(
            code == Some(0) && out.contains("created") && said.contains("sealed"),
            "{out}{said}"
        );
        let first = made(None).await.unwrap().0;
        let (code, out, said) = say("apply", &[]);
        assert!(code == Some(0) && out.contains("unchanged"), "{out}{said}");
        assert_eq!(say("plan", &[]).0, Some(0), "{:?}", say("plan", &[]));
        let recipients = || {
            self.cli(&["describe", "secret", "manifest-secrets", "--workload", "amt", "-o", "json"])
        };
        assert!(!recipients().contains("\"s2\""), "{}", recipients());
        describe("zwei", &["s1", "s2"]);
        let (code, out, said) = say("apply", &[]);
        assert!(code == Some(0) && out.contains("updated"), "{out}{said}");
        assert!(recipients().contains("\"s2\""), "s2 is not a recipient yet: {}", recipients());
        assert_eq!(made(None).await.unwrap().0, first, "the generated value has changed");
        let (code, out, said) = say("apply", &["--renew-secrets"]);
        assert!(code == Some(0), "{out}{said}");
        made(Some(first)).await.unwrap();
        // The file contains the value in plaintext, the federation does not.
        std::fs::remove_file(&file).unwrap();
    }

    /// Like `cli`, but accepts any exit code.
    fn say(&self, arguments: &[&str]) -> verbund_kit::cli::Said {
        self.federation.cli.say(&[&["--context", "s1"], arguments].concat()).unwrap()
    }

    /// Returns the report of the exclusion, as soon as the records reach far enough for it to
    /// contain `wanted`.
    async fn reported(&self, wanted: &str) -> String {
        let path = self.federation.cli.path("bericht.html");
        let write = || async {
            let _none = std::fs::remove_file(&path);
            let said =
                self.say(&["audit", "report", "1", "--out", path.to_str().context("no UTF-8")?]);
            ensure!(said.code == 0, "{said:?}");
            let report = std::fs::read_to_string(&path)?;
            ensure!(
                report.contains(wanted),
                "the report does not contain {wanted:?} yet: {report}"
            );
            Ok(report)
        };
        until_async("the report of the exclusion", BOUND, write).await.unwrap().0
    }

    /// Reports a finding about the first site, and returns its details, which are sealed.
    fn report(&self, to: &[&str]) -> Canary {
        let details = Canary::new();
        let path = self.federation.cli.path("bericht.txt");
        std::fs::write(&path, &details.value).unwrap();
        let report =
            ["create", "finding", "offen", "--site", "s1", "--summary", "Ein Zugang steht offen"];
        self.cli(&[&report[..], &["--details", path.to_str().unwrap()], to].concat());
        std::fs::remove_file(&path).unwrap();
        let shown = self.cli(&["describe", "finding", "offen"]);
        assert!(shown.contains("Ein Zugang steht offen") && shown.contains(to[1]), "{shown}");
        details
    }

    /// Opens the finding's details at a site.
    fn open(&self, site: usize) -> verbund_kit::cli::Said {
        let site = &self.federation.sites[site];
        let (name, data) = (site.name.to_string(), site.data_dir().display().to_string());
        self.federation
            .cli
            .say(&[
                "--context",
                &name,
                "describe",
                "finding",
                "offen",
                "--details",
                "--data-dir",
                &data,
            ])
            .unwrap()
    }

    /// Writes the canary to a file, so that commands only contain the file's name.
    fn file(&self, canary: &Canary) -> String {
        let path = self.federation.cli.path("password.txt");
        std::fs::write(&path, &canary.value).unwrap();
        format!("password={}", path.display())
    }

    fn placed(&self) -> Result<Placed> {
        Placed::read(&self.federation.cli.json(&["--context", "s1", "get", "placements", "kfz"])?)
    }

    /// Waits until the clusters of both recipients have the Secret with this value, and the
    /// workload is ready at one of them.
    async fn settled(&self, canary: &Canary) {
        let look = || async {
            let placed = self.placed()?;
            ensure!(placed.is_settled(), "{placed:?}");
            for cluster in &self.clusters {
                holds(cluster, &canary.value)?;
                let plan = live(cluster, "ConfigMap", "plan")
                    .context("the sealed manifest was not applied")?;
                ensure!(
                    plan["data"]["plan"] == self.hidden.as_str(),
                    "the ConfigMap has another value"
                );
            }
            Ok(())
        };
        until_async("the secret at both sites", BOUND, look)
            .await
            .with_context(|| self.federation.logs())
            .unwrap();
    }

    /// Returns how often a canary is found at the other site: in files, in its processes' memory,
    /// and in answers.
    fn occurrences_at_the_other_site(&mut self, canary: &Canary) -> (usize, usize, usize) {
        let mut told = 0;
        for arguments in [
            &["get", "secrets", "kfz.db", "-o", "json"][..],
            &["get", "secrets", "-o", "yaml"],
            &["get", "secrets", "-o", "wide"],
            &["describe", "secret", "db", "--workload", "kfz"],
            &["get", "workloads", "kfz", "-o", "json"],
            &["get", "placements", "kfz", "-o", "json"],
            &["why", "kfz", "-o", "json"],
            &["status", "-o", "json"],
        ] {
            let said =
                self.federation.cli.say(&[&["--context", "s3"], arguments].concat()).unwrap();
            assert!([0, 4, 6].contains(&said.code), "{arguments:?}: {said:?}");
            told += usize::from(canary.occurs_in(said.out) || canary.occurs_in(said.err));
        }
        // A backup is an audit export with a manifest.
        let export = self.federation.cli.path("s3.backup").display().to_string();
        self.federation
            .cli
            .run(&["--context", "s3", "backup", "create", "--out", &export])
            .unwrap();
        told += usize::from(canary.occurs_in(std::fs::read(&export).unwrap()));
        std::fs::remove_file(&export).unwrap();

        let site = &mut self.federation.sites[OTHER];
        let (files, read) = canary.below(site.directory()).unwrap();
        assert!(read > 10_000, "VOID: only {read} bytes of files were read");
        // Control: the search finds other text in these files. The name of the key is next to the
        // ciphertext.
        let control = Canary::of("password".to_owned()).below(&site.data_dir()).unwrap().0;
        assert!(!control.is_empty(), "VOID: the log was not searched");
        let pids = [site.process().unwrap().id().pid, site.clusters[0].process().unwrap().id().pid];
        let mut places = 0;
        for pid in pids {
            let (found, read) = canary.in_memory_of(pid).unwrap();
            assert!(read > 1_000_000, "VOID: only {read} bytes of memory were read");
            places += found;
        }
        (files.len(), places, told)
    }
}

/// Checks the traffic on this machine's links, from the first seal to the last move.
fn expect_no_plaintext_on_links(capture: Capture, canaries: &[&Canary]) {
    let control = Canary::new();
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let mut open = std::net::TcpStream::connect(listener.local_addr().unwrap()).unwrap();
    open.write_all(control.value.as_bytes()).unwrap();
    let mut arrived = vec![0; control.value.len()];
    listener.accept().unwrap().0.read_exact(&mut arrived).unwrap();
    let captured = capture.end().unwrap();
    let bytes = captured.bytes();
    assert!(
        captured.has(&control) && bytes > 1_000_000,
        "VOID: the search does not find plaintext in {bytes} bytes"
    );
    assert!(
        canaries.iter().all(|canary| !captured.has(canary)),
        "a value went over the wire in clear"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "cluster: make test-cluster"]
async fn plaintext_exists_only_at_recipients() {
    let capture = Capture::start().unwrap();
    let mut scene = Scene::new().await;
    // No site can open the secret yet, so there is no suitable cluster for the workload. The reason
    // is given in both languages.
    let why = scene.say(&["why", "kfz"]);
    assert_eq!(why.code, 6, "{why:?}");
    assert!(
        why.out.contains("Secrets that the site s1 can open: net; missing: db."),
        "{}",
        why.out
    );
    let why = scene.say(&["--lang", "de", "why", "kfz"]);
    assert!(
        why.out.contains("Geheimnisse, die der Standort s1 öffnen kann: net; es fehlt: db."),
        "{}",
        why.out
    );

    let first = Canary::new();
    let from = scene.file(&first);
    let set = ["secret", "set", "db", "--workload", "kfz", "--from-file", &from];
    // The command first lists the recipients, because all three sites could run the workload.
    // Without a terminal, it gets no answer.
    let said = scene.say(&set);
    assert_eq!(said.code, 2, "{said:?}");
    assert!(["s1", "s2", "s3"].iter().all(|site| said.err.contains(site)), "{said:?}");
    let said = scene.say(&[&set[..], &["--to", "s1", "--to", "s2", "--delegate", "true"]].concat());
    assert_eq!(said.code, 0, "{said:?}");
    assert!(
        said.err.contains("s1") && said.err.contains("s2") && !said.err.contains("s3"),
        "{said:?}"
    );
    scene.settled(&first).await;
    let placed = scene.placed().unwrap();
    assert!(placed.copies.iter().all(|copy| copy.cluster.as_str() != "s3-1"), "{placed:?}");

    // Another value replaces it, and the old one disappears from the clusters.
    let second = Canary::new();
    let from = scene.file(&second);
    let set = [
        "secret",
        "set",
        "db",
        "--workload",
        "kfz",
        "--from-file",
        &from,
        "--to",
        "s1",
        "--to",
        "s2",
    ];
    scene.cli(&set);
    scene.settled(&second).await;
    let shown = scene.cli(&["describe", "secret", "db", "--workload", "kfz"]);
    assert!(shown.contains("password") && !second.occurs_in(&shown), "{shown}");

    let among = Canary::new();
    scene.seal_a_secret_of_a_chart(&among).await;

    let hidden = Canary::of(scene.hidden.clone());
    let details = scene.report(&["--to", "s2"]);
    assert_eq!(scene.open(1).out, details.value);
    let said = scene.open(OTHER);
    assert!(
        said.code == 1 && said.out.is_empty() && said.err.contains("not sealed for the site s3"),
        "{said:?}"
    );
    for canary in [&first, &second, &hidden, &details, &among] {
        assert_eq!(
            scene.occurrences_at_the_other_site(canary),
            (0, 0, 0),
            "files, memory, answers of s3"
        );
        for site in &scene.federation.sites {
            let (files, _) = canary.below(site.directory()).unwrap();
            assert!(files.is_empty(), "{}: {files:?}", site.name);
        }
    }
    // Control: a recipient has the value in memory.
    let opens = scene.federation.sites[0].process().unwrap().id().pid;
    assert!(
        second.in_memory_of(opens).unwrap().0 > 0,
        "VOID: the search finds no value in a recipient's memory"
    );

    scene.cli(&["delete", "workloads", "amt", "--yes"]);
    let gone = || async {
        let left = scene.cli(&["get", "secrets", "-o", "wide"]);
        ensure!(!left.contains("amt"), "{left}");
        Ok(())
    };
    until_async("the end of amt with its secrets", BOUND, gone).await.unwrap();

    // From now on, the second site uses another sealing key. It seals its secrets for that, and
    // keeps the former key for the finding.
    let data = scene.federation.sites[1].data_dir().display().to_string();
    let rotate = ["--context", "s2", "keys", "rotate", "sealing", "--data-dir", &data, "--yes"];
    let said = scene.federation.cli.say(&rotate).unwrap();
    assert!(said.code == 0 && said.err.contains("offen") && !said.err.contains("kfz."), "{said:?}");
    assert_eq!(scene.open(1).out, details.value, "the former key must still open the finding");
    let forget = [&rotate[..], &["--forget"]].concat();
    assert_eq!(
        scene.federation.cli.say(&forget).unwrap().code,
        3,
        "the finding still needs the former key"
    );
    scene.cli(&["delete", "finding", "offen", "--yes"]);
    scene.federation.cli.run(&forget).unwrap();
    let third = Canary::new();
    let from = scene.file(&third);
    scene.cli(&[
        "secret",
        "set",
        "db",
        "--workload",
        "kfz",
        "--from-file",
        &from,
        "--to",
        "s1",
        "--to",
        "s2",
    ]);
    scene.settled(&third).await;

    // A recipient's Plattformbetreiber seals the secret to the third site. Then the same search
    // finds it in the same processes.
    for name in ["db", "net"] {
        let reseal = [
            "--context",
            "s2",
            "secret",
            "reseal",
            name,
            "--workload",
            "kfz",
            "--data-dir",
            &data,
            "--to",
            "s3",
        ];
        scene.federation.cli.run(&reseal).unwrap();
    }
    // Reading its memory pauses a daemon, so its site may count as lost for a while.
    let relocate = || async {
        let said = scene.say(&["move", "kfz", "--to", "s3-1", "--yes"]);
        ensure!(said.code == 0, "{said:?}");
        Ok(())
    };
    until_async("a place at s3", BOUND, relocate).await.unwrap();
    let moved = || async {
        let placed = scene.placed()?;
        ensure!(placed.ready().any(|cluster| cluster == "s3-1"), "{placed:?}");
        Ok(())
    };
    let moved = until_async("the workload at s3", BOUND, moved).await;
    moved.with_context(|| scene.federation.logs()).unwrap();
    expect_no_plaintext_on_links(capture, &[&first, &second, &third, &hidden, &details, &among]);
    let (files, places, told) = scene.occurrences_at_the_other_site(&third);
    assert!(places > 0, "VOID: the search finds no value in the new recipient's memory");
    assert_eq!((files, told), (0, 0), "the value must be in memory only");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn exclusion_marks_known_secrets_for_rotation() {
    let scene = Scene::new().await;
    let first = Canary::new();
    let from = scene.file(&first);
    let set = ["secret", "set", "db", "--workload", "kfz", "--from-file", &from];
    // Seal it to all sites that could run the workload.
    scene.cli(&[&set[..], &["--yes"]].concat());
    let to_rotate = ["get", "secrets", "--to-rotate"];
    assert_eq!(scene.say(&to_rotate).code, 0);
    scene.report(&["--to", "s3"]);
    let (said, _) = scene.federation.draw_up(OTHER, &[]).unwrap();
    assert!(
        said.err.contains("kfz.db") && said.err.contains("offen"),
        "the consequences must name the secret and the finding: {said:?}"
    );
    let seen = scene.federation.exclude(OTHER, 0, &[]).unwrap();
    assert!(!seen["recordedAfterMs"].is_null(), "{seen}");
    let said = scene.say(&to_rotate);
    assert!(said.code == 3 && said.out.contains("kfz") && said.out.contains("s3"), "{said:?}");
    let findings = scene.cli(&["get", "findings", "-o", "wide"]);
    assert!(
        findings.lines().any(|line| line.contains("offen") && line.trim_end().ends_with("s3")),
        "{findings}"
    );
    let refused = scene.say(&[&set[..], &["--to", "s3"]].concat());
    assert!(refused.code == 1 && refused.err.contains("excluded"), "{refused:?}");

    // Sealing the same value again does not help, because the excluded site knows it.
    let reseal = ["secret", "reseal", "db", "--workload", "kfz", "--from-file", &from, "--yes"];
    let said = scene.say(&reseal);
    assert!(said.code == 0 && !said.err.contains("s3"), "{said:?}");
    assert_eq!(scene.say(&to_rotate).code, 3);
    let confirm = ["secret", "confirm-replaced", "db", "--workload", "kfz", "--yes"];
    let said = scene.say(&confirm);
    assert!(said.code == 1 && said.err.contains("s3 knows the present values"), "{said:?}");

    let second = Canary::new();
    let from = scene.file(&second);
    let said =
        scene.say(&["secret", "set", "db", "--workload", "kfz", "--from-file", &from, "--yes"]);
    assert!(said.code == 0 && said.err.contains(&confirm[..5].join(" ")), "{said:?}");
    assert_eq!(scene.say(&to_rotate).code, 3);
    scene.cli(&confirm);
    let said = scene.say(&to_rotate);
    assert!(said.code == 0 && said.err.contains("No secret is known"), "{said:?}");
    scene.settled(&second).await;

    // The report shows all this with the responsible users, from the records alone. It also lists
    // open tasks.
    let report = scene.reported("values of the secret kfz.db are new").await;
    for held in [
        "Exclusion of s3",
        "sold the keys",
        "Coordinator 1",
        "valid",
        "Fix the finding offen",
        "o1/admin confirmed",
    ] {
        assert!(report.to_lowercase().contains(&held.to_lowercase()), "{held}: {report}");
    }
    assert!(!report.contains("NOT VALID"), "the signature of a receipt is invalid: {report}");
    scene.cli(&["delete", "finding", "offen", "--yes"]);
    scene.reported("o1/admin deleted the finding offen").await;
}
