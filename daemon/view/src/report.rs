//! The report about an exclusion. It is a single HTML page without external resources, so that it
//! can be printed, filed, and read in ten years.

use std::collections::BTreeSet;

use maud::{DOCTYPE, Html, ToHtml, html};
use verbund_api::port::DirectiveView;
use verbund_errors::phrase;
use verbund_identity::Receipt;
use verbund_keys::AwsVerifier;
use verbund_machine::Impact;
use verbund_model::phrase::ToPhrase as _;
use verbund_model::resource::{DirectiveAction, Millis};
use verbund_operations::audit::exclusion::{Done, Exclusion, Matter};
use verbund_operations::audit::listing::Author;
use verbund_operations::members::checklist::command;
use verbund_operations::members::directive;
use verbund_operations::members::exclusion::Unchanged;
use verbund_operations::workloads::placing;
use verbund_texts::{groups, listed, local, t};

use crate::{checklist, clean_text, directives};

/// Allows the style in the page, but no scripts and nothing from other places.
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'";
const STYLE: &str = include_str!("report/page.css");

/// Returns the page, in the current language. `view` is the directive as a site has it, with the
/// receipts.
pub fn html(exclusion: &Exclusion, view: Option<&DirectiveView>) -> String {
    let title = t!("report-title", who = whom(&exclusion.directive.order));
    let received = view.into_iter().flat_map(|view| &view.receipts);
    let checked: Vec<Checked<'_>> =
        received.map(|signed| (&signed.receipt, exclusion.proves(signed, &AwsVerifier))).collect();

    let subtitle = t!(
        "report-subtitle",
        federation = exclusion.record.name.to_string(),
        number = exclusion.directive.number,
        time = local(exclusion.record.time)
    );
    let main = html! {
        (summary(exclusion, &checked))
        (remaining(exclusion, view))
        (course(exclusion, &checked))
        (consequences(exclusion))
        (receipts(view, &checked))
        (afterwards(exclusion))
        (checking(exclusion))
    };
    page(&title, &subtitle, &main)
}

/// Returns a whole page for printing.
pub(crate) fn page(title: &str, subtitle: &str, main: &Html) -> String {
    let page = html! {
        (DOCTYPE)
        html lang=(verbund_texts::lang().tag()) {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy" content=(POLICY);
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (title) }
                style { (Html::from_already_escaped_const(STYLE)) }
            }
            body {
                header {
                    h1 { (title) }
                    p { (subtitle) }
                }
                main { (main) }
            }
        }
    };

    // Marks that change the reading direction could make one name look like another, even on paper.
    clean_text(&page.into_string())
}

/// Returns what is still open, with a sentence for each item.
pub fn open(exclusion: &Exclusion, view: Option<&DirectiveView>) -> Vec<String> {
    let awaited = view.into_iter().flat_map(|view| &view.awaited);
    let awaited = awaited.map(|one| {
        let (site, node) = (one.site.to_string(), one.node.to_string());
        t!("report-awaited", site = site, node = node)
    });
    let matters = exclusion.matters.iter().filter(|matter| matter.done.is_none());
    awaited.chain(matters.map(|matter| task(exclusion, matter))).collect()
}

fn summary(exclusion: &Exclusion, checked: &[Checked<'_>]) -> Html {
    let directive = &exclusion.directive;
    let (need, all) = exclusion.needed;
    let done: Vec<Millis> = proven(checked).map(|receipt| receipt.done).collect();
    let (first, last) = (done.iter().min(), done.iter().max());

    html! {
        section {
            table class="facts" {
                (fact(&t!("report-what"), &directive::act(&directive.order)))
                (fact(&t!("report-reason"), directive.order.reason()))
                tr {
                    th scope="row" { (t!("report-signed-by")) }
                    td {
                        ul { @for signer in &exclusion.signers {
                            li { (signer.shown()) " " span class="key" { (groups(&signer.key.0.to_string())) } }
                        } }
                        p { (t!("report-threshold", need = need, all = all)) }
                    }
                }
                (fact(&t!("report-issued"), &local(directive.issued)))
                @if let (Some(first), Some(last)) = (first, last) {
                    (fact(&t!("report-enforced"), &t!("report-between", first = local(*first), last = local(*last))))
                }
                (fact(&t!("report-recorded"), &format!("{} {}", local(exclusion.at), entry(exclusion.head.index))))
            }
            p { (t!("report-signature-time")) }
        }
    }
}

fn remaining(exclusion: &Exclusion, view: Option<&DirectiveView>) -> Html {
    let open = open(exclusion, view);
    html! {
        section {
            h2 { (t!("report-open")) }
            @if open.is_empty() { p { (t!("report-nothing-open")) } }
            @else {
                ul class="open" { @for one in &open { li { (one) } } }
                p { (t!("checklist-next", command = command(exclusion.directive.number))) }
            }
        }
    }
}

/// A receipt, and whether its signature is valid.
type Checked<'a> = (&'a Receipt, bool);

/// Returns the receipts that their nodes signed. Other receipts prove nothing.
fn proven<'a>(checked: &'a [Checked<'_>]) -> impl Iterator<Item = &'a Receipt> {
    checked.iter().filter(|(_, holds)| *holds).map(|(receipt, _)| *receipt)
}

/// Lists all events in chronological order.
fn course(exclusion: &Exclusion, checked: &[Checked<'_>]) -> Html {
    let mut events: Vec<(Millis, String)> = vec![
        (exclusion.directive.issued, t!("report-was-issued")),
        (exclusion.at, format!("{} {}", t!("report-was-recorded"), entry(exclusion.head.index))),
    ];
    for receipt in proven(checked) {
        events.push((
            receipt.done,
            t!("report-was-enforced", site = receipt.site.to_string(), lines = receipt.lines),
        ));
    }

    let mut told = BTreeSet::from([exclusion.head.index]);
    for done in exclusion.matters.iter().filter_map(|matter| matter.done.as_ref()) {
        if told.insert(done.index) {
            events.push((done.at, format!("{} {} {}", by(done), done.told(), entry(done.index))));
        }
    }
    events.sort();

    html! {
        section {
            h2 { (t!("report-course")) }
            table {
                (heading(&[t!("report-when"), t!("report-happened")]))
                @for (at, what) in &events { tr { td class="time" { (local(*at)) } td { (what) } } }
            }
        }
    }
}

fn consequences(exclusion: &Exclusion) -> Html {
    let impact = &exclusion.impact;

    html! {
        section {
            h2 { (t!("report-consequences")) }
            p { (t!("report-computed", entry = exclusion.head.index)) }
            table class="facts" {
                @for (label, text) in facts(impact, &exclusion.unchanged).iter().filter(|(_, text)| !text.is_empty()) { (fact(label, text)) }
            }
            p { (checklist::exposure(&exclusion.excluded)) }
            @if impact.workloads.is_empty() { p { (t!("report-no-workloads")) } }
            @else {
                table {
                    (heading(&[t!("report-workload"), t!("report-from"), t!("report-to"), t!("report-now"), t!("report-protection")]))
                    @for moved in &impact.workloads {
                        @let now = exclusion.locations.iter().find(|location| location.workload == moved.workload);
                        tr {
                            td { (moved.workload) " (" (moved.organisation) ")" }
                            td { (directives::comes_from(moved)) }
                            td { (directives::goes_to(moved)) }
                            td {
                                @match now {
                                    None => (t!("report-deleted")),
                                    Some(location) => {
                                        (listed(&location.active))
                                        @if let Some(waiting) = &location.waiting { " (" (placing::waiting_with(waiting, moved.protection)) ")" }
                                    }
                                }
                            }
                            td { (phrase(&moved.protection.to_phrase())) }
                        }
                    }
                }
            }
        }
    }
}

fn facts(impact: &Impact, unchanged: &Unchanged) -> Vec<(String, String)> {
    let list = |all: &mut dyn Iterator<Item = String>| all.collect::<Vec<_>>().join(", ");
    vec![
        (t!("report-quorum"), directives::quorum(&impact.quorum, &unchanged.voters)),
        (t!("impact-undecided"), directives::undecided(impact)),
        (t!("impact-closed"), directives::closed_databases(impact)),
        (
            t!("report-organisations"),
            list(&mut impact.organisations.iter().map(ToString::to_string)),
        ),
        (t!("report-sites"), list(&mut impact.sites.iter().map(ToString::to_string))),
        (t!("report-nodes"), list(&mut impact.nodes.iter().map(ToString::to_string))),
        (t!("report-keys"), t!("directive-keys", count = impact.keys.len())),
        (t!("report-users"), list(&mut impact.users.iter().cloned())),
        (t!("impact-owner-stays"), list(&mut unchanged.owners.iter().map(directives::owner))),
        (t!("report-offerings"), list(&mut impact.offerings.iter().map(ToString::to_string))),
        (t!("report-secrets"), list(&mut impact.secrets.iter().cloned())),
        (t!("impact-exposed"), directives::exposed(&unchanged.customers)),
        (t!("report-findings"), list(&mut impact.findings.iter().map(ToString::to_string))),
        (t!("report-orphaned"), list(&mut impact.orphaned.iter().map(ToString::to_string))),
    ]
}

fn receipts(view: Option<&DirectiveView>, checked: &[Checked<'_>]) -> Html {
    let proof = |holds: bool| {
        if holds { t!("report-signature-holds") } else { t!("report-signature-wrong") }
    };

    html! {
        section {
            h2 { (t!("report-receipts")) }
            @match view {
                None => p { (t!("report-no-receipts")) },
                Some(view) => {
                    p { (t!("report-receipts-about")) }
                    table {
                        (heading(&[
                            t!("report-site"),
                            t!("report-heard"),
                            t!("report-done"),
                            t!("report-took"),
                            t!("report-lines"),
                            t!("report-signature"),
                        ]))
                        @for (receipt, holds) in checked {
                            tr {
                                td { (receipt.site) " (" (receipt.node) ")" }
                                td class="time" { (local(receipt.heard)) }
                                td class="time" { (local(receipt.done)) }
                                td { (t!("directive-ms", ms = receipt.done.saturating_sub(receipt.heard))) }
                                td { (receipt.lines) }
                                td { (proof(*holds)) }
                            }
                        }
                        @for awaited in &view.awaited {
                            tr { td { (awaited.site) " (" (awaited.node) ")" } td colspan="5" { strong { (t!("directive-awaited")) } } }
                        }
                    }
                }
            }
        }
    }
}

fn afterwards(exclusion: &Exclusion) -> Html {
    html! {
        section {
            h2 { (t!("report-afterwards")) }
            @if exclusion.matters.is_empty() { p { (t!("report-nothing-to-do")) } }
            @else {
                table {
                    (heading(&[t!("report-task"), t!("report-by"), t!("report-when")]))
                    @for matter in &exclusion.matters {
                        tr {
                            td { (task(exclusion, matter)) }
                            @match &matter.done {
                                None => td colspan="2" { strong { (t!("report-is-open")) } },
                                Some(done) => {
                                    td { (by(done)) " " (done.told()) }
                                    td class="time" { (local(done.at)) " " (entry(done.index)) }
                                }
                            }
                        }
                    }
                }
            }
            p { (t!("report-pseudonyms")) }
        }
    }
}

/// Explains how a reader can check the report.
fn checking(exclusion: &Exclusion) -> Html {
    let record = &exclusion.record;
    let (federation, end) = (record.federation.to_string(), record.head.index);
    let commands = [
        "verbund audit export --out record.export".to_owned(),
        format!("verbund audit verify record.export --federation {federation} --at-least {end}"),
        format!("verbund audit report {} --export record.export --out report.html", exclusion.hash),
    ];

    html! {
        section {
            h2 { (t!("report-checking")) }
            p { (t!("report-checking-how", signed = record.signed_by.len(), all = record.sites, sites = listed(&record.signed_by))) }
            ol { @for command in &commands { li { code { (command) } } } }
            table class="facts" {
                (fact(&t!("report-federation"), &groups(&federation)))
                (fact(&t!("report-directive"), &groups(&exclusion.hash.to_string())))
                (fact(&t!("report-head", index = exclusion.head.index), &groups(&exclusion.head.chain.to_string())))
                (fact(&t!("report-head", index = end), &groups(&record.head.chain.to_string())))
            }
        }
    }
}

fn task(exclusion: &Exclusion, matter: &Matter) -> String {
    let item = &matter.item;
    format!("{} ({})", checklist::title(item, &exclusion.excluded), checklist::owner(item))
}

/// Returns the site or the organisation that an order is about.
pub fn whom(order: &DirectiveAction) -> String {
    match order {
        DirectiveAction::ExcludeSite { site, .. } => site.to_string(),
        DirectiveAction::ExcludeOrganisation { organisation, .. } => organisation.to_string(),
        DirectiveAction::Recover(recovery) => recovery.survivor.to_string(),
        DirectiveAction::Repair { .. } => String::new(),
    }
}

fn by(done: &Done) -> String {
    done.author.as_ref().map(Author::shown).unwrap_or_default()
}

fn entry(index: u64) -> String {
    t!("report-entry", index = index)
}

pub(crate) fn fact(label: &str, text: &str) -> Html {
    html! { tr { th scope="row" { (label) } td { (text) } } }
}

pub(crate) fn heading(cells: &[impl ToHtml]) -> Html {
    html! { thead { tr { @for cell in cells { th scope="col" { (cell) } } } } }
}

#[cfg(test)]
mod tests;
