//! Tests the page of an exclusion: its content, and that texts from users cannot become HTML.

use verbund_audit::world::{Memory, World};
use verbund_identity::{Directive, Receipt, SignedReceipt};
use verbund_model::{Hash, NodeId};
use verbund_operations::audit::exclusion::read;
use verbund_texts::{Lang, within};

use super::*;

fn exclusion(reason: &str, mended: bool) -> Exclusion {
    let export = World::shared().export_with_exclusion(reason, mended);
    let any = |_: &Directive, _: &Hash| true;
    read(export.as_slice(), &verbund_audit::Options::default(), &Memory, &any).unwrap().unwrap()
}

/// Returns the directive as `nord` has it: with its own receipt, a forged one, and one that is
/// still missing.
fn view(exclusion: &Exclusion) -> DirectiveView {
    let world = World::shared();
    let (node, key) = &world.nodes[0];
    let receipt = Receipt {
        federation: world.federation,
        directive: exclusion.hash,
        site: "nord".parse().unwrap(),
        node: *node,
        heard: exclusion.at,
        done: exclusion.at + 125,
        lines: 3,
    };

    let signature = key.sign(&receipt.message()).unwrap();
    let made_up = SignedReceipt {
        receipt: Receipt { lines: 4, ..receipt.clone() },
        signature: signature.clone(),
    };

    let directive = &exclusion.directive;
    DirectiveView {
        hash: exclusion.hash,
        number: directive.number,
        coordinator_set_version: directive.coordinator_set_version,
        issued: directive.issued,
        order: directive.order.clone(),
        accept_quorum_loss: false,
        heard: exclusion.at,
        recorded: true,
        receipts: vec![SignedReceipt { receipt, signature }, made_up],
        awaited: vec![verbund_api::port::Awaited {
            site: "sued".parse().unwrap(),
            node: NodeId(2),
        }],
        signed: verbund_model::resource::SignedDirective {
            payload: verbund_model::resource::Der(directive.to_payload()),
            signatures: Vec::new(),
        },
    }
}

#[test]
fn texts_of_users_cannot_become_html() {
    let reason = "<script>alert(1)</script><img src=x onerror=\"a()\"> & 'so' \u{202e}nehcilrhe";
    for lang in [Lang::De, Lang::En] {
        let page = within(lang, || html(&exclusion(reason, true), None));
        assert!(page.contains("&lt;script&gt;alert(1)&lt;/script&gt;&lt;img"), "{page}");
        assert!(
            !page.contains("<script") && !page.contains("<img") && !page.contains('\u{202e}'),
            "{page}"
        );
        // The page loads nothing, and needs no other file.
        for outside in ["src=", "href=", "url(", "@import", "http://", "https://"] {
            assert!(!page.replace("&lt;img src=x", "").contains(outside), "{outside}");
        }
        assert!(
            page.starts_with("<!DOCTYPE html>")
                && page.contains(&format!("lang=\"{}\"", lang.tag()))
        );
    }
}

#[test]
fn report_lists_actions_and_open_tasks() {
    let done = exclusion("Schlüssel kopiert", true);
    let page = within(Lang::De, || html(&done, Some(&view(&done))));
    let held = |text: &str| assert!(page.contains(text), "{text}: {page}");
    held("Ausschluss von west");
    held("Schlüssel kopiert");
    held("Koordinator 1");
    held("dataport/anna hat den Befund offen gelöscht");
    held(&format!("[Eintrag {}]", done.head.index + 2));
    held("gültig");
    held("UNGÜLTIG");
    held("3 Verbindungen getrennt");
    assert!(!page.contains("4 Verbindungen getrennt"), "the forged receipt does not count: {page}");
    held(&format!("--federation {} --at-least {}", done.record.federation, done.record.head.index));
    let left = within(Lang::De, || open(&done, Some(&view(&done))));
    assert_eq!(left[0], "Die Quittung von sued (Knoten 0.2) fehlt noch.");
    assert!(left.iter().all(|text| !text.contains("Befund")), "{left:?}");

    let still = exclusion("Schlüssel kopiert", false);
    let left = within(Lang::En, || open(&still, None));
    assert!(left.contains(&"Fix the finding offen (dataport)".to_owned()), "{left:?}");
    let page = within(Lang::En, || html(&still, None));
    assert!(page.contains("no site was asked") && page.contains("<strong>open</strong>"), "{page}");
}
