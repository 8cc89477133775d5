//! The example's job in `gitlab-ci-local`: good and broken releases, a killed job, a lost site, and
//! what a job may not do.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use verbund_kit::job::{Job, USER};
use verbund_kit::{Portal, Ports, Process, Said, until_blocking};
use verbund_testbed::{WAIT_TIMEOUT, run};

use super::visitor::Visitor;
use super::{Trial, broken_image, image};
use crate::failover::Loss;
use crate::keycloak::Keycloak;
use crate::tree;

/// The portal with HTTPS, and those whose tokens it accepts.
struct Entrance {
    url: String,
    certificate: PathBuf,
    keycloak: Keycloak,
    _portal: Portal,
}

pub async fn check(trial: &mut Trial) -> Result<()> {
    let entrance = Entrance::open(trial).await?;
    let person = |trial: &Trial, script: &str| trial.run(&trial.repository, script).map(drop);

    entrance.pipeline(trial, "2", "2m", "FAIL 8")?;
    person(
        trial,
        "verbund create change release-kfz --workload kfz --covers releases --description main",
    )?;

    let visitor = Visitor::start(trial)?;
    faults(trial, &entrance).await?;
    println!("the name has answered all {} visits", visitor.end().await?);

    service_account(trial, &entrance).await?;
    refusals(trial, &entrance).await?;
    broken_image::control(trial).await?;

    stateful_set(trial)
}

/// Kubernetes alone would keep the broken pod.
fn stateful_set(trial: &Trial) -> Result<()> {
    let script = [
        "sed -i 's/^kind: Deployment/kind: StatefulSet/' base/web.yaml".to_owned(),
        trial.release("1", "--wait=1m"),
        trial.release("broken", "--one-by-one --wait=15s && exit 1"),
        trial.release("1", "--one-by-one --wait=1m"),
        format!("git checkout -q .\n{}", trial.release("1", "--wait")),
    ];
    trial.run(&trial.repository, &script.join("\n"))?;

    println!("the earlier version has also repaired a StatefulSet");
    Ok(())
}

async fn faults(trial: &mut Trial, entrance: &Entrance) -> Result<()> {
    println!("{}", entrance.pipeline(trial, "2", "2m", "PASS")?);
    trial.expect_versions(&["2", "2"]).await?;

    println!("{}", entrance.pipeline(trial, "broken", "20s", "FAIL 3")?);
    trial.expect_versions(&["broken", "2"]).await?;
    entrance.pipeline(trial, "2", "2m", "PASS")?;
    trial.expect_versions(&["2", "2"]).await?;
    println!(
        "a broken image has stopped at the first cluster, and the earlier job has repaired it"
    );

    let [first, second] =
        [0, 1].map(|member| format!("kfz  {}-1  ", trial.federation.name(member)));
    entrance.begin(trial, "gitlab", "slow", &format!("{first}apps"))?.0.kill()?;
    trial.expect_versions(&["slow", "2"]).await?;
    entrance.pipeline(trial, "slow", "2m", "PASS")?;
    trial.expect_versions(&["slow", "slow"]).await?;
    println!("the next job has completed the release of a killed one");

    let (mut job, _home) = entrance.begin(trial, "gitlab", "slow-2", &format!("{second}apps"))?;
    Loss::PowerOff.strike(&mut trial.federation, 1).await?;
    ensure!(job.wait(WAIT_TIMEOUT)?.success(), "{}", job.log_tail());
    Loss::PowerOff.mend(&mut trial.federation, 1).await?;
    trial.federation.kit.returned(1).await?;
    until_blocking("two copies", WAIT_TIMEOUT, || {
        let placement = trial.run(&trial.repository, "verbund get placement kfz -o json")?;
        ensure!(placement.matches("\"active\"").count() == 2, "{placement}");
        Ok(())
    })?;
    entrance.pipeline(trial, "1", "3m", "PASS")?;
    trial.expect_versions(&["1", "1"]).await?;
    println!("a job has skipped a site that was lost halfway, and the next one has updated it");
    Ok(())
}

async fn service_account(trial: &Trial, entrance: &Entrance) -> Result<()> {
    let audience = format!("{}/cluster", entrance.url);
    let create = ["create", "token", "default", "--audience", &audience, "--duration", "10m"];
    let file = trial.federation.cli().path("token");
    std::fs::write(&file, trial.federation.cluster(0)?.kubectl(&create).await?)?;

    let mut job = entrance.job(trial, "gitlab")?;
    job.variables.retain(|(name, _)| !name.starts_with("VERBUND"));
    job.variables.extend([
        ("VERBUND_PORTAL", audience),
        ("VERBUND_ID_TOKEN_FILE", file.display().to_string()),
    ]);
    job.expect(&apply(trial, "2", "--one-by-one")?, 0, "Signed in")?;

    println!("a token of a ServiceAccount has signed in with keysFile");
    trial.expect_versions(&["2", "2"]).await
}

async fn refusals(trial: &Trial, entrance: &Entrance) -> Result<()> {
    let person = |script: &str| trial.run(&trial.repository, script).map(drop);
    let job = |client: &str| entrance.job(trial, client);
    let edited = |edit: &str, code, words| {
        let line = apply(trial, "1", "")?;
        person(&format!(
            "sed -i '{edit}' verbund/kfz.yaml overlays/production/kustomization.yaml"
        ))?;
        job("gitlab")?.expect(&line, code, words).map(drop)
    };

    job("stranger")?.expect(&apply(trial, "1", "")?, 1, "no rule")?;
    edited("s/kfz/melde/; s/stage: production/stage: test/", 1, "this one is for: kfz")?;
    edited("s/stage: production/stage: test/", 8, "stage")?;

    let (first, mut second) = (job("gitlab")?, job("gitlab")?);
    second.variables.clone_from(&first.variables);
    first.expect("get workloads", 0, "kfz")?;
    second.expect("get workloads", 1, "already signed in")?;

    let organisation = |freezes: &str| {
        let name = trial.federation.organisation();
        person(&format!(
            "echo '{{apiVersion: verbund.de/v1, kind: Organisation, metadata: {{name: {name}}}, spec: {{maintenance: {{freezes: [{freezes}]}}}}}}' | verbund apply -f -"
        ))
    };
    organisation("{from: 2020-01-01, to: 2099-01-01, reason: Wahl}")?;
    entrance.pipeline(trial, "1", "2m", "FAIL 8")?;
    organisation("")?;

    let (mut short, _home) = entrance.begin(trial, "short", "broken", "apps")?;
    ensure!(short.wait(WAIT_TIMEOUT)?.code() == Some(7), "{}", short.log_tail());
    entrance.pipeline(trial, "2", "2m", "PASS")?;

    person("verbund close change release-kfz")?;
    entrance.pipeline(trial, "1", "2m", "FAIL 8")?;
    println!(
        "refused: another project, another workload, a changed stage, a second key, a freeze, a closed change"
    );
    trial.expect_versions(&["2", "2"]).await
}

/// Sets the example's image, and returns the arguments that apply it.
fn apply(trial: &Trial, version: &str, options: &str) -> Result<String> {
    let edit = format!(
        "git checkout -q . && cd overlays/production && kustomize edit set image web={}",
        image(version)
    );
    trial.run(&trial.repository, &edit)?;

    let (folder, organisation) =
        (trial.repository.join("verbund"), trial.federation.organisation());
    Ok(format!("apply -f {} --org {organisation} {options}", folder.display()).trim().to_owned())
}

impl Entrance {
    async fn open(trial: &Trial) -> Result<Self> {
        let (cli, address) = (trial.federation.cli(), format!("127.0.0.1:{}", Ports::free()?));
        let url = format!("https://{address}");
        trial.federation.kit.add_job_user()?;

        let own = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()])?;
        let (certificate, key) = (cli.path("portal.crt"), cli.path("portal.key"));
        std::fs::write(&certificate, own.cert.pem())?;
        std::fs::write(&key, own.signing_key.serialize_pem())?;
        run(Command::new("chmod").arg("600").arg(&key))?;
        let keys =
            trial.federation.cluster(0)?.kubectl(&["get", "--raw", "/openid/v1/jwks"]).await?;
        std::fs::write(cli.path("cluster.jwks"), keys)?;

        let mut keycloak = Keycloak::new()?;
        for (client, project, seconds) in
            [("gitlab", "4711", 1800), ("short", "4711", 20), ("stranger", "815", 1800)]
        {
            let claims = [
                ("project_id", project),
                ("project_path", "kfz/betrieb"),
                ("ref", "main"),
                ("ref_type", "branch"),
                ("ref_protected", "true"),
                ("sha", "714a629c0b401fdce83e847fc9589983fc6f46bc"),
                ("pipeline_id", "574"),
            ];
            keycloak.add_client(client, &format!("{url}/ci"), &claims, seconds);
        }
        let home = tree::script(".ci/install/keycloak", &[])?.join("keycloak");
        let keycloak = keycloak.start(&home, &url, json!([]), &cli.path("keycloak.log"))?;

        let rule = |claims| json!([{ "claims": claims, "roles": ["softwarebetreiber"], "workloads": ["kfz"] }]);
        let of_main = json!({ "project_id": "4711", "ref": "main", "ref_type": "branch", "ref_protected": "true" });
        let mut config = Portal::config("", USER)?;
        config["listen"][1] = json!({ "address": address, "url": url, "network": "landesnetz", "certificate": certificate, "key": key });
        config["clients"] = json!({
            "ci": { "context": USER, "signIn": { "issuer": keycloak.issuer(), "rules": rule(of_main) } },
            "cluster": { "context": USER, "signIn": {
                "issuer": "https://kubernetes.default.svc.cluster.local", "keysFile": "cluster.jwks",
                "rules": rule(json!({ "sub": "system:serviceaccount:default:default" })),
            } },
        });
        Ok(Self { _portal: Portal::start(cli, &config)?, url, certificate, keycloak })
    }

    fn job(&self, trial: &Trial, client: &str) -> Result<Job> {
        let mut job = Job::new(&format!("{}/ci", self.url), &self.keycloak.token_of(client)?)?;
        job.variables.push(("SSL_CERT_FILE", self.certificate.display().to_string()));
        job.variables.push(("PATH", trial.path.to_str().context("PATH is not UTF-8")?.to_owned()));
        Ok(job)
    }

    /// Starts a release without `gitlab-ci-local`, and waits until its output has these words.
    fn begin(
        &self,
        trial: &Trial,
        client: &str,
        version: &str,
        words: &str,
    ) -> Result<(Process, Job)> {
        let (line, log) =
            (apply(trial, version, "--one-by-one")?, trial.federation.cli().path(version));
        let job = self.job(trial, client)?;
        let process = Process::spawn("job", &mut job.command(&line), &log)?;

        until_blocking(words, WAIT_TIMEOUT, || {
            ensure!(process.log_tail().contains(words), "{}", process.log_tail());
            Ok(())
        })?;
        Ok((process, job))
    }

    /// Runs the example's pipeline, and returns its output. Fails unless it ends with this verdict.
    fn pipeline(&self, trial: &Trial, version: &str, wait: &str, verdict: &str) -> Result<String> {
        trial.run(&trial.repository, "git checkout -q .")?;
        let (job, home) = (self.job(trial, "gitlab")?, tempfile::tempdir()?);
        let own = [
            ("IMAGE", image(version)),
            ("WAIT", wait.to_owned()),
            ("ORGANISATION", trial.federation.organisation().to_owned()),
        ];

        let mut command = Command::new("gitlab-ci-local");
        command.args(["--force-shell-executor", "--no-color"]).current_dir(&trial.repository);
        command.env_clear().env("PATH", &trial.path).env("HOME", home.path()).env("LANG", "en");
        for (name, value) in job.variables.iter().chain(&own) {
            command.env(format!("GCL_VARIABLE_{name}"), value);
        }

        let said = Said::of(&mut command)?;
        let text = said.out + &said.err;
        ensure!(
            text.contains(verdict) && (said.code == 0) == (verdict == "PASS"),
            "not {verdict}:\n{text}"
        );
        Ok(text)
    }
}
