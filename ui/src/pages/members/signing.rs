//! The page of a proposed exclusion, for the coordinators who are to sign it next. It first shows
//! the state and what a signature would do, then the reason and the consequences, and finally the
//! form.

use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_identity::{Directive, key_id};
use verbund_model::Hash;
use verbund_model::resource::{DirectiveAction, Federation, Proposal};
use verbund_operations::members::directive::proposed::{self, Signed};
use verbund_operations::members::directive::signing::Received;
use verbund_operations::members::directive::standing::{self, Standing};
use verbund_operations::members::directive::submit::submit;
use verbund_operations::members::{coordinators, directive, proposal};
use verbund_texts::{local, t};
use verbund_view::directives;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Page, Section, Table, Tone};
use crate::parts::{exclusion, facts, heading, path, section};
use crate::server::input::Input;

/// A proposed directive with what its signers need to know.
struct Draft<'a> {
    federation: &'a Federation,
    proposal: &'a Proposal,
    directive: Directive,
    hash: Hash,
}

impl Draft<'_> {
    fn act(&self) -> String {
        directive::act(&self.directive.order)
    }

    /// Returns the number of missing signatures.
    fn missing(&self) -> usize {
        standing::missing(self.federation, self.proposal)
    }

    /// Returns a link to the form that prepares the same exclusion again.
    fn prepare_again(&self) -> Cell {
        let whom = match &self.directive.order {
            DirectiveAction::ExcludeSite { site, .. } => format!("?site={site}"),
            DirectiveAction::ExcludeOrganisation { organisation, .. } => {
                format!("?org={organisation}")
            }
            DirectiveAction::Recover(_) | DirectiveAction::Repair { .. } => String::new(),
        };
        Cell::link(t!("page-prepare-again"), format!("/exclusion{whom}"))
    }
}

/// Returns a proposed directive with its state for the user.
async fn read<'a>(
    ui: &WebUi,
    federation: &'a Federation,
    proposal: &'a Proposal,
) -> Result<(Draft<'a>, Standing), Failure> {
    let signed = directive::drafted(proposal).ok_or_else(|| Failure::internal("no directive"))?;
    let received = Received::new(signed.clone(), &ui.client, &ui.context)?;
    let (directive, hash) = (received.directive().clone(), Directive::hash_of(signed));

    let standing =
        Standing::read(&ui.client, &ui.live, federation, proposal, received, ui.key).await?;
    Ok((Draft { federation, proposal, directive, hash }, standing))
}

pub async fn page(
    ui: &WebUi,
    federation: &Federation,
    proposal: &Proposal,
) -> Result<Page, Failure> {
    let (draft, standing) = read(ui, federation, proposal).await?;
    let outlook = standing.preview().map(|preview| &preview.outlook);

    let mut what = vec![
        (t!("column-reason"), draft.directive.order.reason().into()),
        (t!("column-prepared"), local(draft.directive.issued).into()),
    ];
    what.extend(prepared_by(ui, &draft));
    if let Standing::InForce = standing {
        what.push((
            t!("column-standing"),
            Cell::link(t!("page-who-enforced"), path("/directives", &draft.hash.to_string())),
        ));
    }

    let mut sections = vec![
        section("what", t!("page-why-excluded"), vec![Block::Facts(what)]),
        section(
            "signatures",
            t!("page-who-signed"),
            vec![Block::Table(signatures(ui, &draft, &standing))],
        ),
    ];
    if let Some(outlook) = outlook
        && let Some(impact) = &outlook.impact
    {
        sections.extend(exclusion::consequences(impact, &outlook.unchanged));
    }
    sections.push(next(&draft, &standing));
    let exact = directive::drafted(proposal).map(|signed| {
        facts(directives::facts(&draft.directive, signed, &crate::parts::coordinators::names(ui)))
    });
    let exact = Block::Details(t!("page-exact"), exact.into_iter().collect());
    sections.push(section("exact", t!("page-what-is-signed"), vec![exact]));

    let mut lead = vec![summary(&draft, &standing)];
    let warnings = outlook.into_iter().flat_map(|outlook| outlook.warnings.clone());
    lead.extend(warnings.map(|title| Block::alert(Tone::Warning, title)));
    Ok(Page { title: heading(&draft.act()), lead, sections, ..Page::default() })
}

/// Returns the alert at the top of the page, which sums up the state.
fn summary(draft: &Draft<'_>, standing: &Standing) -> Block {
    let missing = draft.missing();
    let void = |why| (Tone::Warning, why, vec![t!("page-void").into(), draft.prepare_again()]);

    let (tone, title, lines) = match standing {
        Standing::InForce => {
            let receipts =
                Cell::link(t!("page-who-enforced"), path("/directives", &draft.hash.to_string()));
            (Tone::Good, t!("page-exclusion-holds"), vec![receipts])
        }
        Standing::Overtaken => void(t!("page-overtaken")),
        Standing::OtherCoordinators => void(t!("page-other-coordinators")),
        Standing::Watched(_) => {
            (Tone::Info, t!("page-waits-for-coordinators", missing = missing), Vec::new())
        }
        Standing::Signed(_) => (
            Tone::Info,
            t!("page-you-signed"),
            vec![t!("page-still-missing", missing = missing).into()],
        ),
        Standing::Blocked(_, failure) => {
            (Tone::Bad, failure.problem().to_owned(), vec![draft.prepare_again()])
        }
        Standing::Open(_) => {
            let then = if missing <= 1 {
                t!("page-yours-is-last")
            } else {
                t!("page-yours-is-not-last", missing = missing - 1)
            };
            (Tone::Bad, t!("page-waits-for-you"), vec![then.into()])
        }
    };
    Block::Alert { tone, title, lines }
}

/// Returns who prepared the directive and how to reach them, so that signers can call if in doubt.
fn prepared_by(ui: &WebUi, draft: &Draft<'_>) -> Vec<(String, Cell)> {
    let first = directive::drafted(draft.proposal).and_then(|signed| signed.signatures.first());
    let Some(first) = first.map(|signature| signature.key).filter(|key| *key != ui.key) else {
        return Vec::new();
    };

    let names = crate::parts::coordinators::names(ui);
    let number = draft
        .federation
        .coordinators
        .keys
        .iter()
        .position(|key| key_id(key) == first)
        .map(|at| at + 1);
    let named = names.get(&first);
    let who = heading(&coordinators::called(
        named.map(|named| named.display_name.as_str()),
        number,
        &first,
    ));

    let contact = named.map(|named| named.contact.as_str()).filter(|contact| !contact.is_empty());
    let contact = contact.map_or_else(|| t!("page-reached-nowhere"), str::to_owned);
    vec![(t!("page-prepared-by"), who.into()), (t!("page-reached-at"), contact.into())]
}

/// Lists all coordinators, and whether they have signed.
fn signatures(ui: &WebUi, draft: &Draft<'_>, standing: &Standing) -> Table {
    let names = crate::parts::coordinators::names(ui);
    let row = |(number, key): (usize, &verbund_model::PublicKey)| {
        let key = key_id(key);
        let who = names.called(number, &key);
        let who = if key == ui.key { t!("page-that-is-you", who = who) } else { heading(&who) };
        let has = draft.proposal.approvals.contains(&key);
        let state = match standing {
            _ if has => Cell::marked(Tone::Good, t!("page-has-signed")),
            Standing::InForce => t!("page-not-needed").into(),
            _ => t!("page-has-not-signed").into(),
        };
        let contact = names.get(&key).map_or_else(|| "-".to_owned(), |named| named.contact.clone());
        vec![who.into(), state, contact.into()]
    };

    Table {
        caption: t!("page-who-signed"),
        head: vec![t!("column-coordinators"), t!("page-state"), t!("page-reached-at")],
        rows: (1..).zip(&draft.federation.coordinators.keys).map(row).collect(),
        empty: String::new(),
    }
}

/// Shows what the user can do next.
fn next(draft: &Draft<'_>, standing: &Standing) -> Section {
    let action = |verb: &str| format!("/proposals/{}/{verb}", draft.proposal.hash);
    let overview = || Block::Links(vec![Cell::link(t!("page-overview"), "/")]);

    let blocks = match standing {
        Standing::InForce => vec![Block::Text(t!("page-nothing-to-sign")), overview()],
        Standing::Overtaken | Standing::OtherCoordinators | Standing::Blocked(..) => {
            vec![
                Block::Text(t!("page-prepare-again-text")),
                Block::Links(vec![draft.prepare_again()]),
            ]
        }
        Standing::Watched(_) => vec![Block::Text(t!("page-decides-who")), overview()],
        Standing::Signed(_) => {
            let (action, button) = (action("withdraw"), t!("page-withdraw-signature"));
            let withdraw = Form { action, button, ..Form::default() };
            vec![Block::Text(t!("page-withdraw-signature-text")), Block::Form(withdraw)]
        }
        Standing::Open(preview) => {
            let is_last = draft.missing() <= 1;
            // Recoveries have no consequences to show.
            let is_known =
                preview.outlook.impact.is_some() || draft.directive.order.recovery().is_some();
            let agreed = if is_known {
                t!("page-sure-to-exclude", what = draft.act())
            } else {
                t!("page-sure-though-unknown", what = draft.act())
            };
            let mut fields = vec![Field::Tick { name: "sure", label: agreed }];
            fields.extend(is_last.then(|| Field::Hidden("last", "yes".to_owned())));
            let button = if is_last { t!("page-sign-and-exclude") } else { t!("page-sign") };
            let form =
                Form { action: action("approve"), fields, button, kind: FormKind::Destructive };
            vec![Block::Form(form), Block::Text(t!("page-in-doubt")), overview()]
        }
    };
    section("sign", t!("page-next"), blocks)
}

/// Signs the directive that the page showed. Returns the path of the page to show next.
pub async fn sign(
    ui: &WebUi,
    federation: &Federation,
    proposal: &Proposal,
    form: &Input,
) -> Result<String, Failure> {
    let (draft, standing) = read(ui, federation, proposal).await?;
    let here = path("/proposals", &proposal.hash.to_string());
    let preview = match standing {
        Standing::Open(preview) => preview,
        // The user pressed the button twice, or another coordinator was faster. The page shows the
        // new state.
        Standing::InForce
        | Standing::Signed(_)
        | Standing::Overtaken
        | Standing::OtherCoordinators => return Ok(here),
        Standing::Watched(_) => return Err(Failure::new(t!("page-decides-who"))),
        Standing::Blocked(_, failure) => return Err(failure),
    };

    form.sure()?;
    if draft.missing() <= 1 && !form.has("last") {
        return Err(Failure::new(t!("page-last-by-now")).remedy(t!("page-gone-remedy")));
    }

    let next = match proposed::add_signature(&ui.client, federation, proposal, &preview).await? {
        Signed::Waits(_) => here,
        Signed::Complete(signed) => {
            path("/directives", &submit(&ui.client, &signed, &[], &say).await?.hash.to_string())
        }
    };
    ui.live.hurry();
    Ok(next)
}

/// Withdraws the user's signature or approval.
pub async fn withdraw(ui: &WebUi, hash: &str) -> Result<Page, Failure> {
    ui.write_if(proposal::withdraw(&ui.client, hash.parse()?).await?).await?;
    ui.live.hurry();
    let lead = vec![
        Block::alert(Tone::Good, t!("page-withdrawn")),
        Block::Links(vec![Cell::link(t!("page-overview"), "/")]),
    ];
    Ok(Page { title: t!("page-withdraw-signature"), lead, ..Page::default() })
}
