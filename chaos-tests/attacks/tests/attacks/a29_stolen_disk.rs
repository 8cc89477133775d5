//! Attack 29: someone steals a site's disk, a copy of it, or a backup (I9).
//!
//! Expected: it contains no private key in clear, in any encoding, and is useless without the
//! passphrase. Control: the same search does find the public keys. The kit's tests
//! (`sealed_secrets.rs`) search disks and backups for a workload's secret. Keys in a token are
//! tested in `daemon/verbund/tests/command/custody.rs`.

use std::path::Path;

use data_encoding::{BASE64, BASE64_NOPAD, BASE64URL_NOPAD, HEXLOWER};
use verbund_keys::{KeyFile, KeyLabel, Passphrase};
use verbund_kit::cli::PASSPHRASE;
use verbund_kit::{Federation, Settings};

/// Reads all files below a directory.
fn contents(at: &Path, into: &mut Vec<(String, Vec<u8>)>) {
    for entry in std::fs::read_dir(at).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            contents(&path, into);
        } else if path.is_file() {
            into.push((path.display().to_string(), std::fs::read(&path).unwrap()));
        }
    }
}

/// Returns the encodings in which the bytes could be stored. In Base64, the text depends on the
/// position of the bytes.
fn forms(bytes: &[u8]) -> Vec<Vec<u8>> {
    let mut all = vec![
        bytes.to_vec(),
        HEXLOWER.encode(bytes).into(),
        HEXLOWER.encode(bytes).to_uppercase().into(),
    ];
    for shift in 0..3 {
        // Only the inner characters, which do not depend on the neighbouring bytes.
        let encoded = BASE64_NOPAD.encode(&[&vec![0; shift][..], bytes].concat());
        all.push(encoded.as_bytes()[4..encoded.len() - 2].to_vec());
    }
    all.extend([BASE64.encode(bytes).into(), BASE64URL_NOPAD.encode(bytes).into_bytes()]);
    all
}

fn found(files: &[(String, Vec<u8>)], needle: &[u8]) -> Vec<String> {
    let holds =
        |content: &[u8], form: &[u8]| content.windows(form.len()).any(|window| window == form);
    let all = forms(needle);
    let names = files.iter().filter(|(_, content)| all.iter().any(|form| holds(content, form)));
    names.map(|(name, _)| name.clone()).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn stolen_disk_reveals_no_private_key() {
    let mut federation = Federation::found(Settings::default(), None).await.unwrap();
    let person = federation.new_provider("erika").unwrap();
    federation.connect(0, &person).await.unwrap().get("/v1/sites").await.unwrap();
    // One of the files is a backup.
    let backup = federation.sites[0].directory().join("backup");
    let out = backup.display().to_string();
    federation.cli.run(&["--context", "s1", "backup", "create", "--out", &out]).unwrap();
    federation.sites[0].terminate().unwrap();
    let keys = federation.sites[0].data_dir().join("keys");
    let passphrase = Passphrase::new(PASSPHRASE.as_bytes().to_vec()).unwrap();
    let mut files = Vec::new();
    contents(federation.sites[0].directory(), &mut files);
    let bytes: usize = files.iter().map(|(_, content)| content.len()).sum();

    let in_backup = vec![(out.clone(), std::fs::read(&backup).unwrap())];
    let mut looked = 0;
    for entry in std::fs::read_dir(&keys).unwrap() {
        let path = entry.unwrap().path();
        let Ok(file) = KeyFile::read(&path) else { continue };
        let public = file.public_key().point().to_vec();
        assert!(
            !found(&files, &public).is_empty(),
            "control: the scan finds the public half of {}",
            path.display()
        );
        if file.label() == KeyLabel::Sealing {
            continue;
        }
        if file.label() == KeyLabel::Node {
            assert!(
                !found(&in_backup, &public).is_empty(),
                "control: the scan finds the node's public key in the backup"
            );
        }
        let key = file.unlock(&passphrase).unwrap();
        let scalar = key.scalar().unwrap();
        let places = found(&files, &scalar);
        assert!(places.is_empty(), "the private half of {} is in {places:?}", path.display());
        looked += 1;
        assert!(
            file.unlock(&Passphrase::new(b"correct horse battery staple 1950".to_vec()).unwrap())
                .is_err()
        );
    }
    assert!(looked >= 3, "VOID: only {looked} keys of root, issuing CA and node were searched for");
    assert!(found(&files, PASSPHRASE.as_bytes()).is_empty(), "the disk contains the passphrase");
    println!(
        "searched {} files, {bytes} bytes, for {looked} private keys and the passphrase",
        files.len()
    );

    // The thief cannot found a federation from the backup with their own keys.
    let (own, new) = (federation.cli.path("thief"), federation.cli.path("thief-node"));
    let (own, new) = (own.display().to_string(), new.display().to_string());
    federation
        .cli
        .run(&["keys", "init", "--site", "s1", "--federation", "dvc", "--data-dir", &own])
        .unwrap();
    let restore = ["backup", "restore", &out, "--found", "--data-dir", &new, "--ca-dir", &own];
    let said = federation.cli.say(&restore).unwrap();
    assert!(said.code == 1 && said.err.contains("contains no active node"), "{said:?}");

    // Nor can the thief's daemon start with this disk and another passphrase.
    let wrong = federation.cli.path("wrong");
    std::fs::write(&wrong, "another passphrase 1949").unwrap();
    std::fs::set_permissions(&wrong, std::os::unix::fs::PermissionsExt::from_mode(0o600)).unwrap();
    let config = federation.sites[0].config().display().to_string();
    let source = format!("file:{}", wrong.display());
    let said = federation
        .cli
        .say(&["serve", "--config", &config, "--passphrase-source", &source])
        .unwrap();
    assert!(said.code != 0 && said.err.contains("passphrase"), "{said:?}");
    federation.start(0).await.expect("control: the daemon starts with the right passphrase");
}
