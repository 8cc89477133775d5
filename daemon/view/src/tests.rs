//! Golden outputs.

use serde_json::json;
use verbund_model::view::{API_VERSION, Kind, Metadata, Resource};

use crate::kinds::{of_resources, standing};
use crate::{Cell, Paint, Table, Tone};

fn entry(name: &str) -> Resource {
    Resource {
        api_version: API_VERSION.to_owned(),
        kind: Kind::CatalogueEntry,
        metadata: Metadata {
            name: name.to_owned(),
            resource_version: 42,
            created: "2026-11-22T16:04:31.000Z".to_owned(),
            changed: "2026-11-22T16:05:00.250Z".to_owned(),
        },
        spec: json!({ "organisation": "dataport", "schemaVersion": 1, "document": { "title": "Geodaten" } }),
        status: serde_json::Value::Null,
    }
}

#[test]
fn columns_are_aligned_without_trailing_spaces() {
    let text = of_resources(&[entry("geodaten"), entry("x")]).render();
    let lines: Vec<&str> = text.lines().collect();
    assert_eq!(
        lines[0].split_whitespace().collect::<Vec<_>>(),
        ["NAME", "ORGANISATION", "SCHEMA", "VERSION", "CHANGED"]
    );
    assert!(
        lines[1].starts_with("geodaten  dataport      1       42       2026-11-22 "),
        "{}",
        lines[1]
    );
    assert!(lines[2].starts_with("x         dataport"), "{}", lines[2]);
    assert!(lines.iter().all(|line| line.trim_end() == *line));
}

#[test]
fn headings_are_upper_case_only_when_rendered() {
    let mut table = Table::new(vec!["Maßnahme".to_owned(), "Gültig bis".to_owned()]);
    table.row(vec!["ersetzen".to_owned(), "morgen".to_owned()]);
    table.fact("Gemacht".to_owned(), "heute".to_owned());
    let lines = ["MAẞNAHME  GÜLTIG BIS", "ersetzen  morgen", "GEMACHT   heute"];
    assert_eq!(table.render().lines().collect::<Vec<_>>(), lines);
    let rows = table.into_rows();
    assert_eq!((rows[0][0].text.as_str(), rows[2][0].text.as_str()), ("Maßnahme", "Gemacht"));
}

#[test]
fn expired_invitation_is_not_open() {
    let invitation = |expires: &str| Resource {
        kind: Kind::Invitation,
        spec: json!({ "site": "nord", "organisation": "dataport", "expires": expires }),
        status: json!({ "used": { "state": "open" } }),
        ..entry("ab")
    };
    let row = |resource| of_resources(&[resource]).render().lines().nth(1).unwrap().to_owned();
    assert!(
        row(invitation("2026-01-01T00:00:00.000Z"))
            .contains(&verbund_texts::t!("invitation-expired"))
    );
    assert!(
        row(invitation("2999-01-01T00:00:00.000Z")).contains(&verbund_texts::t!("invitation-open"))
    );
}

#[test]
fn proposal_names_the_node_of_its_action() {
    let proposal = Resource {
        kind: Kind::Proposal,
        spec: json!({ "action": { "replaceVoter": { "lost": 3 } } }),
        status: json!({ "approvals": [], "done": false }),
        ..entry("cd")
    };
    let text = of_resources(&[proposal]).render();
    assert!(text.lines().nth(1).unwrap().contains("0.3"), "{text}");
}

#[test]
fn expired_evidence_is_marked() {
    let evidence = |until: &str| Resource {
        kind: Kind::Evidence,
        spec: json!({ "subject": { "site": "nord" }, "kind": "c5", "issuer": "auditor", "validUntil": until }),
        ..entry("c5-nord")
    };
    let row = |until| of_resources(&[evidence(until)]).render().lines().nth(1).unwrap().to_owned();
    assert!(row("2026-01-01T00:00:00.000Z").contains("(expired)"));
    assert!(!row("2999-01-01T00:00:00.000Z").contains("(expired)"));
}

#[test]
fn every_standing_has_a_translation() {
    for known in ["active", "suspended", "excluded", "removed", "cordoned"] {
        let id = format!("standing-{known}");
        assert_eq!(standing(&json!(known)), verbund_texts::find(&id).unwrap());
        // The German text must differ from the English word.
        assert_ne!(verbund_texts::text_in(verbund_texts::Lang::De, &id, &[]), known);
    }
    assert_eq!(standing(&json!("later")), "later");
}

#[test]
fn rows_of_several_kinds_name_their_kind() {
    let site = Resource { kind: Kind::Site, ..entry("nord") };
    let text = of_resources(&[entry("geodaten"), site]).render();
    assert!(text.contains("\ncatalogue/geodaten  42"), "{text}");
    assert!(text.contains("\nsites/nord"), "{text}");
}

#[test]
fn control_characters_are_replaced() {
    let mut table = Table::plain();
    table.row(vec![
        "a\u{1b}[2Jb\u{7}\u{202e}c".to_owned().into(),
        Cell::marked(Tone::Good, "ok"),
        "end".to_owned().into(),
    ]);
    let text = table.painted(Paint::new(true));
    assert!(
        !text.contains("\u{1b}[2J") && !text.contains('\u{7}') && !text.contains('\u{202e}'),
        "{text:?}"
    );
    assert!(text.contains("\u{1b}[32mok\u{1b}[0m  end"), "{text:?}");
}

#[test]
fn colours_are_optional() {
    assert_eq!(Paint::new(false).paint(Tone::Bad, "x"), "x");
    assert_eq!(Paint::new(true).paint(Tone::Bad, "x"), "\u{1b}[31;1mx\u{1b}[0m");
}
