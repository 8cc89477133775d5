use serde_json::json;

use super::*;

/// Values, each with what `sigs.k8s.io/yaml` 1.4 makes of it.
const AS_KUBECTL: &[(&str, &str)] = &[
    ("0400", "256"),
    ("0755", "493"),
    ("0o17", "15"),
    ("08", "8"),
    ("019", "19"),
    ("01067", "567"),
    ("-0400", "-256"),
    ("+0400", "256"),
    ("+4943112345", "4943112345"),
    ("1_000", "1000"),
    ("1__0", "10"),
    ("_1", "\"_1\""),
    ("1_000.5", "1000.5"),
    ("0x1F", "31"),
    ("0b11", "3"),
    ("-0b11", "-3"),
    ("0b12", "\"0b12\""),
    ("y", "true"),
    ("no", "false"),
    ("On", "true"),
    ("yEs", "\"yEs\""),
    ("1:30", "\"1:30\""),
    ("12:30:45", "\"12:30:45\""),
    ("2026-12-18", "\"2026-12-18\""),
    ("1.0", "1"),
    ("1.10", "1.1"),
    (".5", "0.5"),
    ("5.", "5"),
    ("1e3", "1000"),
    ("12e", "\"12e\""),
    ("0e1234", "0"),
    ("1e999", "\"1e999\""),
    ("18446744073709551615", "18446744073709551615"),
    ("-9223372036854775808", "-9223372036854775808"),
    ("~", "null"),
    ("", "null"),
    ("!!str 0755", "\"0755\""),
    ("! 0755", "\"0755\""),
    ("!!int \"0755\"", "493"),
    ("'0755'", "\"0755\""),
    ("!!binary aGk=", "\"hi\""),
    ("+", "\"+\""),
    ("0x", "\"0x\""),
    ("1 2", "\"1 2\""),
    ("00", "0"),
    ("=", "\"=\""),
    ("!foo 12", "\"12\""),
    ("inf", "\"inf\""),
    ("0x_1", "1"),
    ("-.5", "-0.5"),
    ("1.2.3", "\"1.2.3\""),
];

fn one(text: &str) -> Value {
    let mut all = documents(text).unwrap_or_else(|error| panic!("{text}: {error}"));
    assert_eq!(all.len(), 1, "{text}");
    all.remove(0)
}

#[test]
fn manifests_are_read_as_kubectl_reads_them() {
    for (text, wanted) in AS_KUBECTL {
        assert_eq!(
            one(&format!("apiVersion: v1\na: {text}\n"))["a"].to_string(),
            *wanted,
            "{text}"
        );
    }

    for (text, wanted) in [
        ("{0755: a}", json!({ "493": "a" })),
        ("{on: a}", json!({ "true": "a" })),
        ("{1.10: a}", json!({ "1.1": "a" })),
        ("{\"y\": a}", json!({ "y": "a" })),
        ("{8080: a}", json!({ "8080": "a" })),
        ("|\n  x", json!("x")),
        ("|\n  x\n", json!("x\n")),
        (
            "{x: &a {p: 1, q: 2}, v: {<<: *a, q: 3}, z: {q: 3, <<: *a}}",
            json!({ "x": { "p": 1, "q": 2 }, "v": { "p": 1, "q": 3 }, "z": { "p": 1, "q": 2 } }),
        ),
        (
            "{x: &a {p: 1}, w: &b {p: 2, r: 1}, v: {<<: [*a, *b]}}",
            json!({ "x": { "p": 1 }, "w": { "p": 2, "r": 1 }, "v": { "p": 1, "r": 1 } }),
        ),
    ] {
        assert_eq!(one(&format!("apiVersion: v1\na: {text}"))["a"], wanted, "{text}");
    }

    assert_eq!(one(r#"{"apiVersion": "v1", "b": [1e2, 0.5]}"#)["b"].to_string(), "[100,0.5]");
}

/// Returns the spec of one of our own documents that has the value in a field for each [`Reading`].
fn ours(value: &str) -> Value {
    one(&format!(
        "apiVersion: verbund.de/v1\nspec:\n  field: {value}\n  document: {{x: {value}}}\n  manifests: [{{x: {value}}}]\n  \
         chart: {{values: {{x: {value}}}}}\n"
    ))["spec"]
        .clone()
}

#[test]
fn unquoted_codes_stay_text_in_the_catalogue() {
    for (text, field, typed, kubernetes) in [
        ("01067", json!("01067"), json!("01067"), json!(567)),
        ("05315000", json!("05315000"), json!("05315000"), json!(1_415_680)),
        ("no", json!(false), json!(false), json!(false)),
        ("+4943112345", json!(4_943_112_345_u64), json!("+4943112345"), json!(4_943_112_345_u64)),
        ("1.10", json!(1.1), json!(1.1), json!(1.1)),
        ("1_000", json!(1000), json!(1000), json!(1000)),
        ("12e4", json!(120_000.0), json!(120_000.0), json!(120_000)),
        ("52.0", json!(52.0), json!(52.0), json!(52)),
        ("-3", json!(-3), json!(-3), json!(-3)),
        ("0", json!(0), json!(0), json!(0)),
        ("true", json!(true), json!(true), json!(true)),
        ("~", json!(null), json!(null), json!(null)),
        ("2026-12-18", json!("2026-12-18"), json!("2026-12-18"), json!("2026-12-18")),
    ] {
        let found = ours(text);

        assert_eq!(found["field"], field, "{text}");
        assert_eq!(found["document"]["x"], typed, "{text}");
        assert_eq!(found["manifests"][0]["x"], kubernetes, "{text}");
        assert_eq!(found["chart"]["values"]["x"], kubernetes, "{text}");
    }
}

#[test]
fn catalogue_values_match_the_yaml_library() {
    // The only difference is in codes that a number would shorten.
    for text in [
        "12.50",
        "yes",
        "no",
        "On",
        "1e3",
        "1_000",
        "0x10",
        "0o17",
        "0b11",
        "~",
        "null",
        "2026-12-18",
        ".5",
        "-.5",
        "5.",
        "-3",
        "1.0",
        "0.5",
        "0",
        "1:30",
        "1.2.3",
        "inf",
        "12e",
    ] {
        let before: Value = serde_saphyr::from_str(text).unwrap();
        assert_eq!(ours(text)["document"]["x"], before, "{text}");
    }

    for code in ["01067", "0431.12345", "-007", "+4943112345", "0e1234", "123456789012345678901234"]
    {
        assert_eq!(ours(code)["document"]["x"], json!(code), "{code}");
    }
}

/// `federation set-policy` reads a document without an `apiVersion`.
#[test]
fn unquoted_policy_values_keep_their_types() {
    let policy = one("satz: 12.50\naktiv: yes\nbudget: 1e3\nplz: 01067\ntelefon: +4943112345\n");
    let wanted = json!({ "satz": 12.5, "aktiv": true, "budget": 1000.0, "plz": "01067", "telefon": "+4943112345" });
    assert_eq!(policy, wanted);
}

#[test]
fn reads_yaml_json_and_lists() {
    let names = |text: &str| {
        let all = documents(text).unwrap_or_else(|error| panic!("{text}: {error}")).into_iter();
        all.map(|one| {
            format!(
                "{} {}",
                one["kind"].as_str().unwrap(),
                one["metadata"]["name"].as_str().unwrap()
            )
        })
        .collect::<Vec<_>>()
    };

    let map = |name: &str| format!("apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}}}\n");
    let (one, two) = (map("eins"), map("zwei"));
    let json = r#"{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"eins"}}"#;

    for text in [
        format!("{one}---\n{two}"),
        format!("---\n{one}---\n---\n# nothing\n---\n{two}"),
        // Two files from Windows, joined together.
        format!("\u{feff}{one}---\n\u{feff}{two}"),
        format!("\u{feff}---\n{one}\u{feff}---\n{two}"),
        format!("{json}\n{}\n", json.replace("eins", "zwei")),
        format!("{json}{}", json.replace("eins", "zwei")),
        "apiVersion: v1\nkind: ConfigMapList\nitems: [{metadata: {name: eins}}, {metadata: {name: zwei}}]\n".to_owned(),
        format!("kind: List\nitems: [{json}, {{kind: List, items: [{}]}}]\n", json.replace("eins", "zwei")),
    ] {
        assert_eq!(names(&text), ["ConfigMap eins", "ConfigMap zwei"], "{text}");
    }

    // Text that only looks like JSON is YAML, and a byte order mark within a text belongs to it.
    assert_eq!(names("{apiVersion: v1, kind: A, metadata: {name: b}}"), ["A b"]);
    assert_eq!(super::documents("a: \"x\u{feff}\"\n").unwrap()[0]["a"], "x\u{feff}");
    assert!(documents("").unwrap().is_empty() && documents("# nothing\n---\n").unwrap().is_empty());
}

#[test]
fn errors_name_the_line() {
    let deep = format!("{}1{}", "[".repeat(150), "]".repeat(150));

    for (text, parts) in [
        ("a: 1\nlabels:\n  app: a\n  app: b\n", &["line 4", "app"][..]),
        ("{\"a\": 1,\n \"a\": 2}", &["line 2", "a"]),
        ("a: 1\nb: [", &["line 2", "bracket"]),
        ("a:\n\tb: 1", &["line 2", "Use spaces"]),
        ("a: {b: 1,\n\tc: 2}\nd:\n  e: 1\n\tf: 2", &["line 4", "Use spaces"]),
        ("a: b: c", &["line 1", "quotes"]),
        ("a: 'b", &["line 1", "quote"]),
        ("a: \"C:\\data\"", &["line 1", "backslash"]),
        ("a: @b", &["line 1", "quotes"]),
        ("a:\n    b: 1\n  c: 2", &["line 3", "indentation"]),
        ("a: &a [*a]", &["line 1", "alias"]),
        ("[a, b]: c", &["line 1", "key"]),
        ("a: .inf", &[".inf", "quotes"]),
        ("a: 1\nexpression: ! has(a.b)", &["line 2", "quotes"]),
        ("where: !has(a.b)", &["line 1", "quotes"]),
        ("a: *b", &["line 1"]),
        ("a: {<<: 1}", &["line 1", "<<"]),
        (&deep, &["100"]),
    ] {
        let error = documents(text).unwrap_err();
        assert!(parts.iter().all(|part| error.contains(part)), "{text}: {error}");
        assert!(!error.contains("Option"), "{error}");
    }
}

#[test]
fn errors_explain_copied_characters() {
    for (text, wanted) in [
        ("```yaml\na: 1\n```\n", "line 1: remove"),
        ("a: 1\nb:\u{a0}2\nc: 3\n", "line 2: replace the non-breaking space"),
        ("a\0:\0 \0b\0\n\0", "UTF-8"),
    ] {
        let error = documents(text).unwrap_err();
        assert!(error.contains(wanted), "{error}");
    }
}
