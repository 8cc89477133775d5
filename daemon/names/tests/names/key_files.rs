//! Reading the files that `tsig-keygen` writes.

use std::os::unix::fs::PermissionsExt as _;

use verbund_config::{UpdateAlgorithm, read_update_keys};

use crate::bind::{key_file, key_of, key_text};

const SECRET: &str = "MDEyMzQ1Njc4OWFiY2RlZg==";

fn text() -> String {
    format!("key \"verbund\" {{\n\talgorithm hmac-sha256;\n\tsecret \"{SECRET}\";\n}};\n")
}

fn error(text: &str) -> String {
    read_update_keys(&[key_file(&tempfile::tempdir().unwrap(), text)]).unwrap_err().to_string()
}

#[test]
#[ignore = "system: make test-system"]
fn file_may_contain_several_keys() {
    let directory = tempfile::tempdir().unwrap();
    let both = key_text("hmac-sha256", "one") + &key_text("hmac-sha512", "Two.Example.");
    let keys = read_update_keys(&[key_file(&directory, both)]).unwrap();
    let found: Vec<_> =
        keys.iter().map(|key| (key.name.as_str(), key.algorithm, key.secret().len())).collect();
    assert_eq!(
        found,
        [
            ("one", UpdateAlgorithm::HmacSha256, 32),
            ("two.example", UpdateAlgorithm::HmacSha512, 64)
        ]
    );
}

#[test]
fn edited_files_give_the_same_key() {
    let utf_16: Vec<u8> =
        format!("\u{feff}{}", text()).encode_utf16().flat_map(u16::to_le_bytes).collect();
    let variants = [
        text().replace('\n', "\r\n").into_bytes(),
        format!("\u{feff}# one\n// two\n/* three;\n\"four */ {}", text()).into_bytes(),
        format!(
            "key verbund{{secret \"{} {}\";algorithm HMAC-SHA256;}};",
            &SECRET[..8],
            &SECRET[8..]
        )
        .into_bytes(),
        [&b"# Schl\xfcssel\n"[..], text().as_bytes()].concat(),
        utf_16,
    ];
    for variant in variants {
        let keys = read_update_keys(&[key_file(&tempfile::tempdir().unwrap(), &variant)]).unwrap();
        assert_eq!(
            (keys[0].name.as_str(), keys[0].secret()),
            ("verbund", &b"0123456789abcdef"[..])
        );
    }
}

/// Returns a key as `keymgr -t` prints it.
fn of_knot() -> String {
    format!(
        "# hmac-sha256:verbund:{SECRET}\nkey:\n  - id: verbund\n    algorithm: hmac-sha256\n    secret: {SECRET}\n"
    )
}

#[test]
fn formats_of_knot_give_the_same_key() {
    let edited = of_knot().replace("id: verbund", "id: \"Verbund.\" # ours").replace('\n', "\r\n");
    for text in [of_knot(), edited, format!("hmac-sha256:verbund:{SECRET}\n")] {
        let key = key_of(&text);
        assert_eq!((key.name.as_str(), key.secret()), ("verbund", &b"0123456789abcdef"[..]));
    }
}

#[test]
fn errors_name_the_cause_and_never_the_secret() {
    for (text, cause) in [
        (String::new(), "contains no TSIG key"),
        (SECRET.to_owned(), "cannot parse line 1"),
        (text().replace("secret ", ""), "cannot parse line 3"),
        (text().replace("};", ""), "cannot parse line 3"),
        (text().replace("verbund", SECRET), "needs a name"),
        (text().replace("hmac-sha256", "hmac-md5"), "line 2 of"),
        (text().replace("hmac-sha256", SECRET), "needs the algorithm"),
        (text().replace("==", "=!"), "needs a secret"),
        (text().replace(SECRET, "c2hvcnQ="), "at least 16 bytes"),
        (text() + &text(), "a second key named verbund"),
        (of_knot().replace("algorithm: hmac-sha256", ""), "needs the algorithm"),
        (of_knot().replace("secret: ", ""), "cannot parse line 5"),
        (format!("hmac-sha256:{SECRET}"), "cannot parse line 1"),
        (
            format!("Private-key-format: v1.3\nAlgorithm: 163 (HMAC_SHA256)\nKey: {SECRET}\n"),
            "hmac-sha256:NAME:SECRET",
        ),
    ] {
        let said = verbund_texts::within(verbund_texts::Lang::En, || error(&text));
        assert!(
            said.contains(cause) && !said.to_lowercase().contains(&SECRET[..12].to_lowercase()),
            "{said}"
        );
    }
}

#[test]
fn every_incomplete_file_is_rejected() {
    let whole = text();
    for length in 0..whole.trim_end().len() {
        assert!(error(&whole[..length]).contains("tsig.key"));
    }
}

#[test]
fn file_that_others_can_read_is_rejected() {
    let directory = tempfile::tempdir().unwrap();
    let paths = [key_file(&directory, text())];
    assert!(read_update_keys(&paths).is_ok());
    std::fs::set_permissions(&paths[0], std::fs::Permissions::from_mode(0o644)).unwrap();
    assert!(read_update_keys(&paths).unwrap_err().to_string().contains("chmod 600"));
}

#[test]
fn debug_output_hides_the_secret() {
    assert_eq!(format!("{:?}", key_of(&text())), r#"UpdateKey { name: DnsName("verbund"), .. }"#);
}
