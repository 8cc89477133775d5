//! Attack 30: someone changes a backup, presents an old one as the newest, or starts a site with an
//! old copy of its disk.
//!
//! Expected: every changed backup is refused, with a message that names the fault. An old backup is
//! valid, but `--at-least` and `--max-age` detect it. A node with an old disk stops before it
//! votes, because other nodes know what it has signed since. The kit's tests (`backup_recovery.rs`)
//! check that a federation is founded only from the longest of several backups, and only by m of n
//! coordinators.

use std::path::Path;
use std::time::Duration;

use anyhow::ensure;
use verbund_identity::SignedManifest;
use verbund_keys::{KeyFile, Passphrase, Signer as _};
use verbund_kit::audit::{END, GENESIS, HEAD, Parts, RECORD, frames};
use verbund_kit::cli::{PASSPHRASE, Said};
use verbund_kit::{Federation, Settings, until_async};
use verbund_model::resource::Der;

/// Kind of the manifest's frame.
const MANIFEST: u8 = b'B';
/// Exit code after a failed check.
const BAD: i32 = 3;
/// Enough for any step on a busy machine.
const BOUND: Duration = Duration::from_secs(120);

/// Makes a change and waits until it is acknowledged.
fn write(federation: &Federation, site: usize, role: &str) {
    let (context, organisation) =
        (&federation.sites[site].name, &federation.sites[site].organisation);
    federation
        .cli
        .run(&["--context", context, "create", "role", "admin", role, "--org", organisation])
        .unwrap();
}

fn create(federation: &Federation, site: usize, name: &str) -> Vec<u8> {
    let out = federation.cli.path(name);
    let file = out.display().to_string();
    federation
        .cli
        .run(&["--context", &federation.sites[site].name, "backup", "create", "--out", &file])
        .unwrap();
    std::fs::read(out).unwrap()
}

fn verify(federation: &Federation, backup: &[u8], more: &[&str]) -> Said {
    let file = federation.cli.path("checked");
    std::fs::write(&file, backup).unwrap();
    let (file, id) = (file.display().to_string(), federation.id.to_string());
    federation
        .cli
        .say(&[&["backup", "verify", &file, "--federation", &id, "-o", "json"], more].concat())
        .unwrap()
}

fn end_of(said: &Said) -> u64 {
    let report: serde_json::Value = serde_json::from_str(&said.out).unwrap();
    report["head"]["index"].as_u64().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn changed_and_outdated_backups_are_detected() {
    let federation = Federation::of(3, Settings::default()).await.unwrap();
    let old = create(&federation, 1, "old.backup");
    write(&federation, 0, "auditor");
    // A backup ends at the last entry that a majority of sites has signed.
    let reached = end_of(&verify(&federation, &old, &[])) + 1;
    let mut number = 0;
    let newer = || {
        number += 1;
        let backup = create(&federation, 1, &format!("{number}.backup"));
        let said = verify(&federation, &backup, &["--at-least", &reached.to_string()]);
        std::future::ready(if said.code == 0 {
            Ok((backup, said))
        } else {
            Err(anyhow::anyhow!("{said:?}"))
        })
    };
    let ((whole, said), _) =
        until_async("a backup with the last change", BOUND, newer).await.unwrap();
    assert!(
        said.out.contains(r#""site":"s2""#) || said.out.contains(r#""site": "s2""#),
        "the report must name the site that made the backup: {said:?}"
    );

    // Change one byte in the middle of each kind of frame.
    for kind in [GENESIS, RECORD, HEAD, MANIFEST, END] {
        let of_kind: Vec<_> =
            frames(&whole).unwrap().into_iter().filter(|frame| frame.kind == kind).collect();
        let frame = &of_kind[of_kind.len() / 2];
        let mut changed = whole.clone();
        changed[(frame.range.start + 5 + frame.range.end) / 2] ^= 1;
        // Also try each change with a last frame that matches it.
        for backup in [changed.clone(), Parts::of(&changed).unwrap().assemble()] {
            if backup == whole {
                continue;
            }
            let said = verify(&federation, &backup, &[]);
            assert_eq!(said.code, BAD, "a frame {} changed: {said:?}", char::from(kind));
        }
    }
    forged_manifests(&federation, &old, &whole);

    // The old backup is valid. It is only refused if the user knows that there are newer entries.
    assert_eq!(verify(&federation, &old, &[]).code, 0);
    let said = verify(&federation, &old, &["--at-least", &reached.to_string()]);
    assert!(said.code == BAD && said.err.contains(&reached.to_string()), "{said:?}");
    let said = verify(&federation, &old, &["--max-age", "1ms"]);
    assert_eq!(said.code, BAD, "{said:?}");
}

/// Checks manifests that do not belong to the backup: that of an older backup, one that the thief
/// signed, and none.
fn forged_manifests(federation: &Federation, old: &[u8], whole: &[u8]) {
    let parts = Parts::of(whole).unwrap();
    let manifest = |parts: &Parts| parts.0.iter().position(|part| part.kind == MANIFEST).unwrap();
    let (at, older) = (manifest(&parts), Parts::of(old).unwrap());
    let mut exchanged = parts.clone();
    exchanged.0[at] = older.0[manifest(&older)].clone();
    let said = verify(federation, &exchanged.assemble(), &[]);
    assert!(said.code == BAD && said.err.contains("the content of this file"), "{said:?}");

    let mut signed: SignedManifest = serde_json::from_slice(&parts.0[at].payload).unwrap();
    signed.manifest.made += 1;
    let thief = KeyFile::read(&federation.cli.path("admin-o1")).unwrap();
    let thief = thief.unlock(&Passphrase::new(PASSPHRASE.as_bytes().to_vec()).unwrap()).unwrap();
    signed.signature = Der(thief.sign(&signed.manifest.message()).unwrap());
    let mut forged = parts.clone();
    forged.0[at].payload = serde_json::to_vec(&signed).unwrap();
    let said = verify(federation, &forged.assemble(), &[]);
    assert!(said.code == BAD && said.err.contains("signature"), "{said:?}");

    let mut without = parts;
    without.0.remove(at);
    let said = verify(federation, &without.assemble(), &[]);
    assert!(said.code == BAD && said.err.contains("no manifest"), "{said:?}");
}

fn copy(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).unwrap();
    for entry in std::fs::read_dir(from).unwrap() {
        let path = entry.unwrap().path();
        let to = to.join(path.file_name().unwrap());
        if path.is_dir() {
            copy(&path, &to);
        } else {
            std::fs::copy(&path, &to).unwrap();
        }
    }
    std::fs::set_permissions(to, std::fs::metadata(from).unwrap().permissions()).unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn node_on_an_old_disk_halts() {
    const OLD: usize = 1;
    let mut federation = Federation::of(3, Settings::default()).await.unwrap();
    federation.sites[OLD].terminate().unwrap();
    let data = federation.sites[OLD].data_dir();
    let (before, newer) = (data.with_extension("before"), data.with_extension("newer"));
    copy(&data, &before);
    federation.start(OLD).await.unwrap();
    write(&federation, OLD, "auditor");
    let wanted = federation.status(OLD).unwrap()["applied"].as_u64().unwrap();
    let node = serde_json::json!(federation.node_of(OLD, 0).unwrap());
    // Other nodes remember what this node has signed, and it signs once a second.
    let seen = || async {
        let said = federation.cli.say(&[
            "--context",
            "s1",
            "federation",
            "recover",
            "--dry-run",
            "-o",
            "json",
        ])?;
        let plan: serde_json::Value = serde_json::from_str(&said.out)?;
        let logs = plan["answered"].as_array().into_iter().flatten();
        let heads = logs
            .filter_map(|log| log["seen"].as_array())
            .flatten()
            .filter(|head| head["node"] == node);
        let signed = heads.filter_map(|head| head["index"].as_u64()).max();
        ensure!(signed >= Some(wanted), "{signed:?}, not {wanted}: {}", said.err);
        Ok(())
    };
    until_async("other nodes reporting the node's last signature", BOUND, seen).await.unwrap();
    federation.sites[OLD].terminate().unwrap();

    std::fs::rename(&data, &newer).unwrap();
    copy(&before, &data);
    let cli = federation.cli.clone();
    for _ in 0..2 {
        federation.sites[OLD].launch(&cli).unwrap();
        let log = federation.ended_by_itself(OLD, BOUND).unwrap();
        assert!(log.contains("is an old copy") && log.contains("verbund node add"), "{log}");
    }
    // The other nodes continue, and so does the site with its newer disk.
    write(&federation, 0, "softwarebetreiber");
    std::fs::remove_dir_all(&data).unwrap();
    std::fs::rename(&newer, &data).unwrap();
    federation.start(OLD).await.expect("control: the node starts with its newer disk");
    federation.settle().await.unwrap();
    write(&federation, OLD, "plattformbetreiber");
}
