//! One decision for all workloads that wait because their site is lost.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use verbund_kit::placements::All;
use verbund_kit::web::Visitor;
use verbund_kit::{Placements, Said, Serving, Ui, Workload};
use verbund_model::resource::{FailoverAuthority, FenceLevel, Mode, Waiting};

use crate::site_loss::{BOUND, cluster_of, elsewhere, federation};

fn workloads(site: &str) -> Result<[Workload; 5]> {
    let waits = |name, authority, rpo| -> Result<Workload> {
        Ok(Workload::new(name, Mode::Exclusive { fence: FenceLevel::Guard })?
            .moved_by(authority, rpo))
    };
    let asks = |name| waits(name, FailoverAuthority::Ask, 30);

    let mut bound = asks("bound")?.only_at(&[site])?;
    bound.spec.standby = None;
    let mut files = asks("files")?;
    files.spec.manifests.push(serde_json::from_value(json!({
        "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "data" },
        "spec": { "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Mi" } } },
    }))?);
    Ok([asks("akte")?, asks("bau")?, waits("kfz", FailoverAuthority::Manual, 45)?, files, bound])
}

fn states(said: &Said) -> Value {
    let rows = said.json()["workloads"].as_array().unwrap().clone();
    rows.iter().map(|row| (row["workload"].as_str().unwrap(), row["state"].clone())).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn one_decision_moves_the_waiting_workloads_of_a_lost_site() -> Result<()> {
    let (mut federation, operator) = federation().await;
    let site = if federation.leader(0)? == 2 { 1 } else { 2 };
    let (name, cluster) = (federation.sites[site].name.clone(), cluster_of(&federation, site));
    let other = federation.sites[3 - site].name.clone();
    let [movable @ .., bound] = workloads(&name)?;
    operator.apply(&federation, 0, &[bound]).await?;
    operator.settle_at(&federation, site, &movable).await?;

    let cli = federation.cli.clone();
    let run = |context: &str, command: &str| {
        let said = cli.call(
            &["--context", context].into_iter().chain(command.split(' ')).collect::<Vec<_>>(),
        );
        println!("{command}: {}\n{}", said.code, said.all());
        said
    };
    let decide = |more: &str| run("s1", &format!("failover --site {name} {more}"));
    run("s1", "create role admin softwarebetreiber --org o1").expect(0);
    assert!(decide("--yes").expect(1).err.contains("does not count as lost"));
    assert!(run("s1", "failover --site nowhere --yes").expect(1).err.contains("nowhere"));

    let mut placements = Placements::follow(&federation, 0, &operator.author).await?;
    federation.lose(site)?;
    let all_wait = |all: &All| {
        ensure!(all.values().all(|one| one.waiting == Some(Waiting::Person)), "{all:?}");
        Ok(())
    };
    placements.until("all waiting for a person", BOUND, all_wait).await?;
    let command = format!("verbund failover --site {name}");
    cli.until(&["--context", "s1", "status"], |said| said.out.contains(&command));

    // None of these decides anything.
    let shown = decide("--dry-run");
    for part in ["Up to 30 s", "Up to 45 s", "--accept empty-volumes"] {
        assert!(shown.code != 0 && shown.err.contains(part), "{part}: {}", shown.all());
    }
    decide("--no-wait").expect(2);
    let foreign = run(&other, &format!("failover --site {name} --yes")).expect(0);
    assert!(foreign.err.contains("Other organisations decide about: akte"), "{}", foreign.all());

    let ui = Ui::start(&cli, "s1").await?;
    let (mut visitor, path) = (Visitor::of(&ui)?, format!("/sites/{name}/failover"));
    assert!(visitor.until("/", &[&command])?.links().any(|link| link == path));
    let preview = visitor.until(&path, &["Up to 45 s", "Stays down", "Fail over 4 workloads"])?;
    assert!(!preview.text().contains(": -"), "a box names no workload: {}", preview.text());

    // A form starts only the failovers that it names.
    let first = format!(
        "no-standby=yes&failover={}",
        preview.field("/failover", "failover")?.replace(' ', "+")
    );
    visitor.send("POST", &path, &format!("Origin: {}\r\n", visitor.origin), &first)?;
    placements.until("akte elsewhere", BOUND, |all| elsewhere(all, "akte", &cluster)).await?;

    let said = decide("--yes -o json");
    let wanted = json!({ "bau": "serving", "kfz": "serving", "files": "down", "bound": "down" });
    assert_eq!((said.code, states(&said)), (6, wanted), "{}", said.all());

    // The preview is outdated now, and its box for empty volumes is not ticked.
    let answer = visitor.submit(&preview, "/failover", &[])?;
    answer.says(&["have not started, or got no answer", "bau: ", "files: "])?;
    assert!(!answer.text().contains("Started"), "{}", answer.text());

    let said = decide("--yes --accept empty-volumes -o json");
    assert_eq!(states(&said), json!({ "files": "serving", "bound": "down" }), "{}", said.all());
    run("s1", "delete workload bound --yes");
    assert!(decide("--yes").expect(0).err.contains("None of your workloads"));

    let serving = Serving::read(federation.sites.iter().flat_map(|site| &site.clusters))?;
    for workload in ["akte", "bau", "kfz", "files"] {
        assert_eq!(serving.of(workload).len(), 2, "{workload}: {:?}", serving.of(workload));
    }
    Ok(())
}
