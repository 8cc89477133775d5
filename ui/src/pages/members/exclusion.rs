//! Exclusions: the member and the reason, the consequences, the first signature, and which sites
//! have enforced them.
//!
//! The next signers find a proposed exclusion in the federation ([`super::signing`]). Without a
//! quorum, they pass it on as a file.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use verbund_api::port::DirectiveView;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_identity::Directive;
use verbund_identity::directive::{from_file, to_file};
use verbund_model::resource::{
    DirectiveAction, Millis, Organisation, RecordedDirective, SignedDirective, Site,
};
use verbund_model::view::Kind;
use verbund_model::{Hash, OrgName, SiteName};
use verbund_operations::action::{Loss, SubmitError};
use verbund_operations::members::directive::outlook::Outlook;
use verbund_operations::members::directive::proposed::propose_once;
use verbund_operations::members::directive::sealed::Readers;
use verbund_operations::members::directive::signing::{self, Obstacle, Preview, Received};
use verbund_operations::members::directive::{self, submit};
use verbund_operations::members::exclusion::{self, Delivery, Request, Sharing};
use verbund_operations::members::member::Member;
use verbund_operations::status::{Waiting, issues_of_placings};
use verbund_texts::{local, t};
use verbund_view::{directives, report};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Page, Section, Table, Tone};
use crate::pages::Done;
use crate::pages::members::hand_over;
use crate::parts::exclusion::consequences;
use crate::parts::{
    checklist, coordinators, decides, facts, heading, listing, path, section, status, tasks,
};
use crate::server::input::Input;

/// The field with which the user agrees that the site to be excluded is asked.
const ASK_TARGET: &str = "ask-target";

/// The field of a form that has told the user that the signature takes effect at once.
const LAST: &str = "last";

/// Returns the page with the form that prepares an exclusion.
pub async fn begin(ui: &WebUi, input: &Input) -> Page {
    let (sites, organisations) =
        (ui.live.typed::<Site>(Kind::Site), ui.live.typed::<Organisation>(Kind::Organisation));
    // The first option is empty, so that nobody excludes the first member by mistake.
    let mut options = vec![(String::new(), t!("page-choose"))];
    let of_site = |site: &Arc<Site>| {
        (format!("site:{}", site.name), t!("page-the-site", site = site.name.to_string()))
    };
    let of_organisation = |one: &Arc<Organisation>| {
        (
            format!("org:{}", one.name),
            t!("page-the-organisation", organisation = one.name.to_string()),
        )
    };
    options.extend(sites.iter().filter(|site| site.standing.is_member()).map(of_site));
    options
        .extend(organisations.iter().filter(|one| one.standing.is_member()).map(of_organisation));

    let fields = vec![
        Field::Choice {
            name: "who",
            label: t!("page-exclude-whom"),
            options,
            value: match (input.get("org"), input.get("site")) {
                ("", "") => input.get("who").to_owned(),
                ("", site) => format!("site:{site}"),
                (organisation, _) => format!("org:{organisation}"),
            },
        },
        Field::Line {
            name: "reason",
            label: t!("column-reason"),
            hint: t!("page-exclude-reason-hint"),
            value: input.get("reason").to_owned(),
            required: true,
        },
    ];
    // This only shows the consequences.
    let draw = Form {
        action: "/exclusion/draw".to_owned(),
        fields,
        button: t!("page-show-impact"),
        ..Form::default()
    };
    let file = Field::File { name: "directive", label: t!("page-directive-file"), required: true };
    let second = Form {
        action: "/exclusion/second".to_owned(),
        fields: vec![file],
        button: t!("page-look"),
        ..Form::default()
    };

    let live = live_directives(ui).await;
    let sections = vec![
        section("begin", t!("page-exclude-begin"), vec![Block::Form(draw)]),
        section(
            "second",
            t!("page-exclude-second"),
            vec![Block::Text(t!("page-exclude-second-text")), Block::Form(second)],
        ),
        section(
            "past",
            t!("page-directives"),
            vec![
                Block::Table(past(ui, live.as_deref().unwrap_or_default())),
                Block::Links(vec![Cell::link(t!("page-coordinators"), "/coordinators")]),
            ],
        ),
    ];

    let waiting = crate::parts::status::urgent(&Waiting::read(&ui.live).await);
    let mut lead: Vec<Block> =
        waiting.into_iter().chain([Block::Text(t!("page-exclusion-text"))]).collect();
    lead.extend((!decides(ui)).then(|| Block::Text(t!("page-decides-who"))));
    lead.extend(coordinators::nameless(ui));
    lead.extend(live.as_ref().err().map(status::unread));
    lead.extend(coordinators::sealing(ui).await);
    Page { title: t!("page-exclusion"), lead, sections, ..Page::default() }
}

/// Lists all directives in force, the newest first.
fn past(ui: &WebUi, live: &[DirectiveView]) -> Table {
    let row =
        |hash: Hash, order: &DirectiveAction, issued: Millis, is_recorded: bool| -> Vec<Cell> {
            let link =
                Cell::link(heading(&directive::act(order)), path("/directives", &hash.to_string()));
            let state = Cell {
                tone: (!is_recorded).then_some(Tone::Warning),
                ..directive::state(is_recorded).into()
            };
            vec![link, order.reason().into(), local(issued).into(), state]
        };

    let mut all = BTreeMap::new();
    for one in live {
        all.insert((one.number, one.hash), row(one.hash, &one.order, one.issued, one.recorded));
    }
    for one in ui.live.typed::<RecordedDirective>(Kind::Directive) {
        all.insert((one.number, one.hash), row(one.hash, &one.order, one.issued, true));
    }

    Table {
        caption: t!("page-directives"),
        head: vec![
            t!("column-action"),
            t!("column-reason"),
            t!("column-prepared"),
            t!("column-state"),
        ],
        rows: all.into_values().rev().collect(),
        empty: t!("page-none"),
    }
}

/// Returns the directives that the site enforces, if it warns that the log lacks one. Otherwise the
/// page need not wait for the site.
async fn live_directives(ui: &WebUi) -> Result<Vec<DirectiveView>, Failure> {
    let last = ui.live.last_status().filter(|_| !ui.live.is_old());
    if !last.is_some_and(|last| {
        last.status.warnings.iter().any(|warning| warning.name == "directive-unrecorded")
    }) {
        return Ok(Vec::new());
    }
    ui.client.directives().await
}

/// Prepares an exclusion and shows its consequences to the first signer.
pub async fn drawn(ui: &WebUi, input: &Input) -> Result<Page, Failure> {
    let reason = input.get("reason").to_owned();
    if reason.is_empty() {
        return Err(Failure::usage(t!("page-reason-missing")));
    }

    let member = match input.get("who").split_once(':') {
        Some(("site", site)) => Member::Site(site.parse()?),
        Some(("org", organisation)) => Member::Organisation(organisation.parse()?),
        _ => return Err(Failure::usage(t!("page-whom-missing"))),
    };
    // The user is asked below whether the quorum may be lost, if that would happen.
    let accepted = Vec::from_iter(input.has("accept-quorum-loss").then_some(Loss::QuorumLoss));

    let mut asked = None;
    let may_ask = |site| {
        if !input.has(ASK_TARGET) {
            return Err(SubmitError::NotAccepted(site));
        }
        asked = Some(site);
        Ok(())
    };
    let request = Request { member, reason, accepted };
    let preview = match exclusion::preview(&ui.client, request, may_ask).await {
        Ok(preview) => preview,
        Err(SubmitError::NotAccepted(site)) => return Ok(only_target(&site, input)),
        Err(SubmitError::Failed(failure)) => return Err(failure),
    };

    let mut page = previewed(ui, &preview).await?;
    if let Some(site) = asked {
        let title = t!("directive-asked-itself", site = site.to_string());
        page.lead.push(Block::alert(Tone::Warning, title));
    }
    // Shows pending exclusions. If two coordinators prepare the same one, each waits for the other.
    page.lead.extend(crate::parts::status::urgent(&Waiting::read(&ui.live).await));
    // A browser that goes back does not keep what was typed.
    let again = [("who", input.get("who")), ("reason", input.get("reason"))];
    let again = form_urlencoded::Serializer::new(String::new()).extend_pairs(again).finish();
    page.lead.push(Block::Links(vec![Cell::link(
        t!("page-exclude-other"),
        format!("/exclusion?{again}"),
    )]));

    if preview.obstacle() == Some(Obstacle::QuorumLoss) {
        // Prepares the directive again with the answer, so that the answer is part of what is
        // signed.
        let tick = Field::Tick { name: "accept-quorum-loss", label: t!("page-accept-quorum-loss") };
        let text = Block::Text(t!("page-quorum-means"));
        let ask = section("quorum", t!("directive-quorum"), vec![text, draw_again(input, tick)]);
        if let Some(sign) = page.sections.iter_mut().find(|section| section.id == "sign") {
            *sign = ask;
        }
    }
    Ok(page)
}

/// Asks whether the site to be excluded may compute the consequences, because no other site
/// answers.
fn only_target(site: &SiteName, input: &Input) -> Page {
    let (title, lines) = (
        t!("directive-warns-target", site = site.as_str()),
        vec![t!("directive-warns-target-remedy").into()],
    );
    let tick = Field::Tick { name: ASK_TARGET, label: t!("page-ask-target", site = site.as_str()) };
    let sections = vec![section("target", t!("page-next"), vec![draw_again(input, tick)])];
    let lead = vec![Block::Alert { tone: Tone::Warning, title: heading(&title), lines }];
    Page { title: t!("page-exclusion"), lead, sections, ..Page::default() }
}

/// Returns the form that prepares the same exclusion again, with one more answer.
fn draw_again(input: &Input, answer: Field) -> Block {
    let given =
        ["who", "reason", ASK_TARGET].into_iter().filter(|name| !input.get(name).is_empty());
    let fields =
        given.map(|name| Field::Hidden(name, input.get(name).to_owned())).chain([answer]).collect();
    let (action, button) = ("/exclusion/draw".to_owned(), t!("page-go-on"));
    Block::Form(Form { action, fields, button, kind: FormKind::Destructive })
}

/// Shows a directive from a file, and its consequences, to the next signer.
pub async fn second(ui: &WebUi, form: &Input) -> Result<Page, Failure> {
    let preview = signing::preview(&ui.client, received(ui, form)?).await;
    preview.check()?;
    previewed(ui, &preview).await
}

/// Returns the directive that a form carries.
fn received(ui: &WebUi, form: &Input) -> Result<Received, Failure> {
    Received::new(from_file(form.get("directive").as_bytes())?, &ui.client, &ui.context)
}

/// Shows a directive with its consequences, and the next step if there is one.
async fn previewed(ui: &WebUi, preview: &Preview) -> Result<Page, Failure> {
    let Preview { directive, signed, outlook: Outlook { impact, unchanged, warnings }, .. } =
        preview;
    let mut page = reason_page(directive);
    page.sections.extend(impact.iter().flat_map(|impact| consequences(impact, unchanged)));

    if preview.obstacle() == Some(Obstacle::NobodyLeft) {
        let lines = vec![t!("directive-nobody-left-remedy").into()];
        page.lead.push(Block::Alert { tone: Tone::Bad, title: t!("directive-nobody-left"), lines });
        return Ok(page);
    }

    page.lead.extend(unchanged.owners.keys().map(|owner| stays(owner, directive.order.reason())));
    page.lead.extend(warnings.iter().map(|title| Block::alert(Tone::Warning, title.clone())));
    page.sections.extend(to_sign(ui, directive, signed).await?);
    Ok(page)
}

/// Returns the beginning of a directive's page: what it does, and why.
fn reason_page(directive: &Directive) -> Page {
    let why = vec![
        (t!("column-reason"), directive.order.reason().into()),
        (t!("column-prepared"), local(directive.issued).into()),
    ];
    let sections = vec![section("what", t!("page-why-excluded"), vec![Block::Facts(why)])];
    Page { title: heading(&directive::act(&directive.order)), sections, ..Page::default() }
}

/// Shows the exact content of a directive, and the next step: sign it, pass it on, or submit it to
/// all sites.
async fn to_sign(
    ui: &WebUi,
    directive: &Directive,
    signed: &SignedDirective,
) -> Result<[Section; 2], Failure> {
    if directive.order.repair().is_some() {
        return Err(Failure::usage(t!("repair-not-on-page")));
    }

    let text = String::from_utf8(to_file(signed))?;
    let carried = || vec![Field::Hidden("directive", text.clone())];
    let sure = || Field::Tick {
        name: "sure",
        label: t!("page-sure-to-exclude", what = directive::act(&directive.order)),
    };
    let need = ui.live.last_status().map_or(0, |last| last.status.coordinators.threshold as usize);
    let have = signed.signatures.len();
    let mut next = vec![Block::Text(t!("page-signatures", have = have, need = need))];

    if have >= need && need > 0 {
        let (action, button) = ("/exclusion/submit".to_owned(), t!("page-exclude-now"));
        next.push(Block::Text(t!("page-exclude-now-text")));
        let fields = carried().into_iter().chain([sure()]).collect();
        next.push(Block::Form(Form { action, fields, button, kind: FormKind::Destructive }));
    } else if signed.signatures.iter().any(|signature| signature.key == ui.key) {
        next.push(Block::Text(t!("page-signed-file", missing = need.saturating_sub(have))));
    } else {
        let (action, mut button) = ("/exclusion/sign".to_owned(), t!("page-sign"));
        let mut fields = carried();
        if need == 1 && directive.order.is_exclusion() {
            next.push(Block::Text(t!("page-yours-is-last")));
            fields.push(Field::Hidden(LAST, "yes".to_owned()));
            button = t!("page-sign-and-exclude");
        }
        // The first signer decides how the other coordinators get the directive.
        if have == 0 && need > 1 {
            let readers = Readers::read(&ui.live, &*coordinators::federation(ui)?).await?;
            next.push(Block::Text(readers.explain(ui.key)));
            fields.push(if readers.suffice_for(&ui.key) {
                Field::Tick { name: "file-only", label: t!("page-file-only") }
            } else {
                Field::Tick { name: "unsealed", label: t!("page-unsealed") }
            });
        }
        fields.push(sure());
        next.push(Block::Form(Form { action, fields, button, kind: FormKind::Destructive }));
    }

    if have > 0 {
        let (action, button) = ("/exclusion/file".to_owned(), t!("page-save-file"));
        next.push(Block::Text(t!("page-save-file-text")));
        next.push(Block::Form(Form { action, fields: carried(), button, kind: FormKind::Change }));
    }

    let exact = facts(directives::facts(directive, signed, &coordinators::names(ui)));
    let exact = Block::Details(t!("page-exact"), vec![exact]);
    Ok([
        section("sign", t!("page-next"), next),
        section("exact", t!("page-what-is-signed"), vec![exact]),
    ])
}

/// Points out that the owner of an excluded site stays a member, with a link to exclude the owner
/// instead. If a site's keys were sold, its owner is the most likely seller.
fn stays(owner: &OrgName, reason: &str) -> Block {
    let again = [("org", owner.as_str()), ("reason", reason)];
    let again = form_urlencoded::Serializer::new(String::new()).extend_pairs(again).finish();
    let instead = Cell::link(t!("page-exclude-owner"), format!("/exclusion?{again}"));
    let title = t!("page-owner-stays", organisation = owner.to_string());
    Block::Alert { tone: Tone::Info, title, lines: vec![instead] }
}

/// Signs a directive. If the first signature is enough, submits it. Otherwise the first signature
/// proposes it to the other coordinators, sealed unless the form says otherwise. If neither
/// succeeds, the page explains how to continue with the file.
pub async fn sign(ui: &WebUi, form: &Input) -> Result<Done, Failure> {
    form.sure()?;
    let federation = coordinators::federation(ui)?;
    let preview = signing::preview(&ui.client, received(ui, form)?).await;
    // A directive that has a signature is passed on as a file.
    let mut delivery = Delivery::File;
    if preview.signed.signatures.is_empty() {
        let sharing = Sharing::of(form.has("file-only"), form.has("unsealed"));
        delivery = exclusion::delivery(&ui.live, &federation, ui.key, sharing).await?;
    }

    let signed = signing::sign(&ui.client, &preview).await?;
    let mut page = reason_page(&preview.directive);
    page.lead.push(Block::alert(Tone::Good, t!("page-has-signed-now")));
    if matches!(delivery, Delivery::Submit) && form.has(LAST) {
        match enforce(ui, &Received::new(signed.clone(), &ui.client, &ui.context)?).await {
            Ok(path) => return Ok(Done::Redirect(path)),
            Err(failure) => page.lead.push(Block::alert(Tone::Bad, failure.problem().to_owned())),
        }
    }
    if let Some(audience) = delivery.audience() {
        match propose_once(&ui.client, &federation, &signed, audience).await {
            Ok(proposal) => return Ok(Done::Redirect(path("/proposals", &proposal.to_string()))),
            Err(failure) => {
                page.lead.push(Block::alert(Tone::Warning, failure.problem().to_owned()))
            }
        }
    }

    page.sections.extend(to_sign(ui, &preview.directive, &signed).await?);
    Ok(Done::Page(page))
}

/// Shows a directive in force: which sites have enforced it, and what is left to do.
pub async fn held(ui: &WebUi, hash: &str) -> Result<Option<Page>, Failure> {
    let Some(view) = ui.client.directive(hash).await? else { return Ok(None) };
    let directive = directive::parse(&view.signed)?;

    let is_done = view.awaited.is_empty() && view.recorded;
    let state = Block::Alert {
        tone: if is_done { Tone::Good } else { Tone::Warning },
        title: directives::open(&view),
        lines: vec![t!("page-in-force-since", at = local(view.heard)).into()],
    };
    let receipts = listing(t!("page-receipts"), directives::receipts(&view));

    let issues = match ui.live.last_status() {
        Some(last) => issues_of_placings(&ui.live, &last.status).await,
        None => Vec::new(),
    };
    let down: Vec<Cell> =
        issues.iter().filter(|one| one.is_error() || one.is_unread).map(status::line).collect();
    let mut to_do = Vec::new();
    if view.order.is_exclusion() {
        to_do.extend(checklist::of_directive(ui, &view.hash).await);
        to_do.extend(remaining_owners(ui, &view.order));
    } else {
        let lines: Vec<Cell> = issues
            .iter()
            .filter(|one| !one.is_error() && !one.is_unread)
            .map(status::line)
            .collect();
        let title = t!("page-to-know");
        to_do.extend((!lines.is_empty()).then_some(Block::Alert {
            tone: Tone::Warning,
            title,
            lines,
        }));
    }
    if !down.is_empty() {
        to_do
            .insert(0, Block::Alert { tone: Tone::Bad, title: t!("page-still-down"), lines: down });
    }
    if view.recorded && view.order.is_exclusion() {
        let fields = vec![Field::Hidden("hash", view.hash.to_string())];
        let (action, button) = ("/exclusion/report".to_owned(), t!("page-report"));
        to_do.push(Block::Text(t!("page-report-text")));
        to_do.push(Block::Form(Form { action, fields, button, kind: FormKind::Change }));
    }

    let mut sections = vec![
        section("to-do", t!("page-to-do"), to_do),
        section("tasks", t!("kind-tasks"), tasks::of_directive(ui, directive.number)),
        section("receipts", t!("page-receipts"), vec![Block::Table(receipts)]),
        section(
            "what",
            t!("page-signed-what"),
            vec![facts(directives::facts(&directive, &view.signed, &coordinators::names(ui)))],
        ),
    ];
    sections.splice(1..1, hand_over::orphans(ui));
    sections.retain(|section| !section.blocks.is_empty());
    let title = match &directive.order {
        DirectiveAction::Recover(_) | DirectiveAction::Repair { .. } => {
            heading(&directive::act(&directive.order))
        }
        order => t!("page-is-excluded", who = report::whom(order)),
    };
    Ok(Some(Page { title, lead: vec![state], sections, ..Page::default() }))
}

/// Points out the owners of excluded sites that are still members.
fn remaining_owners(ui: &WebUi, order: &DirectiveAction) -> Vec<Block> {
    let excluded: BTreeSet<SiteName> = order.sites().into_iter().map(|site| site.site).collect();
    let owners: BTreeSet<OrgName> = ui
        .live
        .typed::<Site>(Kind::Site)
        .iter()
        .filter(|site| excluded.contains(&site.name))
        .map(|site| site.organisation.clone())
        .collect();
    let members = ui.live.typed::<Organisation>(Kind::Organisation);
    let stay = members.iter().filter(|one| one.standing.is_member() && owners.contains(&one.name));
    stay.map(|one| stays(&one.name, order.reason())).collect()
}

/// Returns the directive of a form as a file.
pub fn file(form: &Input) -> Result<Done, Failure> {
    let text = form.get("directive");
    let number = directive::parse(&from_file(text.as_bytes())?)?.number;
    Ok(Done::File { name: format!("directive-{number}.json"), content: text.as_bytes().to_vec() })
}

/// Returns the report on an exclusion as a file.
pub async fn report(ui: &WebUi, form: &Input) -> Result<Done, Failure> {
    let report = directive::report::Report::of(&ui.client, form.get("hash")).await?;
    let name = format!(
        "{}.html",
        t!("page-report-file", who = report::whom(&report.exclusion.directive.order))
    );
    Ok(Done::File {
        name,
        content: report::html(&report.exclusion, report.view.as_ref()).into_bytes(),
    })
}

/// Submits a directive that has all its signatures.
pub async fn submit(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    form.sure()?;
    enforce(ui, &received(ui, form)?).await
}

/// Submits a directive to all sites. Returns the path of the page with the receipts.
async fn enforce(ui: &WebUi, received: &Received) -> Result<String, Failure> {
    let submission = submit::submit(&ui.client, received, &[], &say).await?;
    ui.live.hurry();
    Ok(format!("/directives/{}", submission.hash))
}
