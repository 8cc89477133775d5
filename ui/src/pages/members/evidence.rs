//! Evidence and exceptions: how long they are valid, and which have expired.

use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_machine::planner::{EXCEPTION_APPROVALS, GEOREDUNDANCY};
use verbund_model::resource::{
    Cluster, Evidence, EvidenceKind, EvidenceSubject, Exception, Site, Workload,
};
use verbund_model::view::Kind;
use verbund_model::{EvidenceName, ExceptionName};
use verbund_operations::documents::moment::Until;
use verbund_operations::members::review::{self, Decision};
use verbund_operations::members::{self, exception};
use verbund_operations::resource;
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Head, Page, Table, Tone};
use crate::parts::evidence::{end, evidence, evidence_end, subject};
use crate::parts::{line, path, reviews, section};
use crate::server::input::Input;
use crate::server::rejections::is_rejected;

/// Lists all evidence and exceptions, expired ones first.
pub fn list(ui: &WebUi) -> Page {
    let exceptions = vec![Block::Table(exceptions(ui)), requesting(ui)];
    let sections = vec![
        section(
            "evidence",
            t!("kind-evidence"),
            vec![Block::Table(evidence(ui, |_| true)), registering(ui)],
        ),
        section("exceptions", t!("kind-exceptions"), exceptions),
    ];
    Page {
        title: t!("page-proofs"),
        lead: vec![Block::Text(t!("page-proofs-text"))],
        sections,
        ..Page::default()
    }
}

/// Lists all exceptions by expiry date.
fn exceptions(ui: &WebUi) -> Table {
    let mut all = ui.live.typed::<Exception>(Kind::Exception);
    all.sort_by_key(|one| one.until);

    let row = |one: &Arc<Exception>| {
        let name = one.name.to_string();
        vec![
            Cell::link(name.as_str(), path("/exceptions", &name)),
            crate::parts::exceptions::subject(one),
            one.rule.clone().into(),
            crate::parts::exceptions::state(ui, one),
            if is_rejected(ui, one) { "-".into() } else { end(one.until) },
        ]
    };
    Table {
        caption: t!("kind-exceptions"),
        head: vec![
            t!("column-name"),
            t!("column-subject"),
            t!("column-rule"),
            t!("column-state"),
            t!("column-until"),
        ],
        rows: all.iter().map(row).collect(),
        empty: t!("page-no-exceptions"),
    }
}

/// Returns the form that registers evidence. The document does not leave this machine; only its
/// hash is registered.
fn registering(ui: &WebUi) -> Block {
    let sites = ui.live.typed::<Site>(Kind::Site);
    let sites = sites.iter().filter(|site| site.standing.is_member());
    let sites = sites
        .map(|site| (format!("site:{}", site.name), t!("page-site", site = site.name.to_string())));
    let clusters = ui.live.typed::<Cluster>(Kind::Cluster);
    let cluster = |one: &Arc<Cluster>| {
        (format!("cluster:{}", one.name), t!("page-cluster", cluster = one.name.to_string()))
    };
    let kinds = EvidenceKind::ALL.iter().filter(|kind| !kind.is_measured());
    let kinds = kinds.map(|kind| (kind.to_string(), kind.to_string())).collect();

    let fields = vec![
        line("name", t!("column-name"), t!("page-evidence-name-hint")),
        Field::Choice {
            name: "subject",
            label: t!("page-evidence-subject"),
            options: sites.chain(clusters.iter().map(cluster)).collect(),
            value: String::new(),
        },
        Field::Choice {
            name: "kind",
            label: t!("column-kind"),
            options: kinds,
            value: String::new(),
        },
        line("issuer", t!("column-issuer"), String::new()),
        line("until", t!("column-until"), t!("page-date-hint")),
        Field::File { name: "document", label: t!("page-evidence-document"), required: true },
    ];

    let form = Form {
        action: "/evidence".to_owned(),
        fields,
        button: t!("page-register"),
        ..Form::default()
    };
    let inner = vec![Block::Text(t!("page-evidence-text")), Block::Form(form)];
    Block::Details(t!("page-register-evidence"), inner)
}

/// Returns the form that requests an exception.
fn requesting(ui: &WebUi) -> Block {
    let workloads = ui.live.typed::<Workload>(Kind::Workload);
    let options: Vec<_> =
        workloads.iter().map(|one| (one.name.to_string(), one.name.to_string())).collect();
    if options.is_empty() {
        return Block::Text(t!("page-no-workloads"));
    }

    let workload = Field::Choice {
        name: "workload",
        label: t!("column-workload"),
        options,
        value: String::new(),
    };
    let rule = Field::Hidden("rule", GEOREDUNDANCY.to_owned());
    exception_form([workload, rule], t!("page-exception-text", need = EXCEPTION_APPROVALS))
}

/// Returns the form for an exception, with the fields for its subject and its rule.
pub fn exception_form([subject, rule]: [Field; 2], text: String) -> Block {
    let fields = vec![
        line("exception", t!("column-name"), t!("page-exception-name-hint")),
        subject,
        rule,
        line("reason", t!("column-reason"), t!("page-exception-reason-hint")),
        line("expires", t!("column-until"), t!("page-date-hint")),
    ];

    let (action, button) = ("/exceptions".to_owned(), t!("page-ask-exception"));
    let form = Form { action, fields, button, ..Form::default() };
    Block::Details(t!("page-ask-for-exception"), vec![Block::Text(text), Block::Form(form)])
}

pub fn one(ui: &WebUi, name: &str) -> Option<Page> {
    let one = ui.live.one_typed::<Evidence>(Kind::Evidence, name)?;
    let head = Head {
        state: Some(evidence_end(&one)),
        figures: vec![
            (t!("column-subject"), subject(&one.subject)),
            (t!("column-kind"), one.kind.to_string().into()),
            (t!("column-issuer"), one.issuer.clone().into()),
        ],
        action: Some(Cell::link(t!("page-check-document"), "#check")),
        tabs: vec![
            (t!("page-facts"), &["facts", "check", "review"]),
            (t!("page-withdraw-evidence"), &["withdraw"]),
        ],
        ..Head::default()
    };
    let rows = vec![(t!("page-evidence-hash"), one.document.to_string().into())];

    let fields = vec![Field::Tick { name: "sure", label: t!("page-withdraw-evidence-means") }];
    let (action, button) = (path("/evidence", name) + "/withdraw", t!("page-withdraw-evidence"));
    let form = Form { action, fields, button, kind: FormKind::Destructive };
    let sections = vec![
        section("facts", t!("page-facts"), vec![Block::Facts(rows)]),
        section(
            "check",
            t!("page-check-document"),
            vec![Block::Text(t!("page-check-document-text")), check(name)],
        ),
        reviews::section(ui, name),
        section("withdraw", t!("page-withdraw-evidence"), vec![Block::Form(form)]),
    ];
    Some(Page { title: t!("page-evidence", name = name), head, sections, ..Page::default() })
}

/// Returns the form that compares a document with the registered one.
fn check(name: &str) -> Block {
    let fields =
        vec![Field::File { name: "document", label: t!("page-evidence-document"), required: true }];
    let (action, button) = (path("/evidence", name) + "/compare", t!("page-compare"));
    Block::Form(Form { action, fields, button, ..Form::default() })
}

/// Shows whether the uploaded document is the registered one.
pub fn compare(ui: &WebUi, name: &str, form: &Input) -> Result<Page, Failure> {
    let one = ui.live.one_typed::<Evidence>(Kind::Evidence, name);
    let one = one.ok_or_else(|| resource::none(Kind::Evidence, name))?;
    let digest = form.digest("document").ok_or_else(|| Failure::usage(t!("page-no-document")))?;
    let same = digest == one.document;
    let title = if same { t!("page-same-document") } else { t!("page-other-document") };
    let alert =
        Block::Alert { tone: if same { Tone::Good } else { Tone::Bad }, title, lines: Vec::new() };
    let back =
        Block::Links(vec![Cell::link(t!("page-evidence", name = name), path("/evidence", name))]);
    Ok(Page { title: t!("page-check-document"), lead: vec![alert, back], ..Page::default() })
}

/// Registers evidence. Returns the path of its page.
pub async fn register(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    let subject = match form.get("subject").split_once(':') {
        Some(("site", site)) => EvidenceSubject::Site(site.parse()?),
        Some(("cluster", cluster)) => EvidenceSubject::Cluster(cluster.parse()?),
        _ => {
            return Err(Failure::usage(t!("page-not-chosen", field = t!("page-evidence-subject"))));
        }
    };
    let kind = EvidenceKind::ALL.iter().copied().find(|kind| kind.as_str() == form.get("kind"));
    let name: EvidenceName = form.parse("name")?;
    let evidence = Evidence {
        name: name.clone(),
        subject,
        kind: kind
            .ok_or_else(|| Failure::usage(t!("page-not-chosen", field = t!("column-kind"))))?,
        issuer: form.get("issuer").to_owned(),
        document: form.digest("document").ok_or_else(|| Failure::usage(t!("page-no-document")))?,
        valid_until: form
            .get("until")
            .parse::<Until>()
            .map_err(|text| form.blame("until", Failure::usage(text)))?
            .0,
    };

    ui.write_if(members::evidence::register(evidence)).await?;
    Ok(path("/evidence", name.as_str()))
}

/// Withdraws evidence. Returns the path of the page to show next.
pub async fn withdraw(ui: &WebUi, name: &str, form: &Input) -> Result<String, Failure> {
    form.sure()?;
    ui.write_if(members::evidence::delete(name.parse()?)).await?;
    Ok("/evidence".to_owned())
}

/// Requests an exception. Returns the path of its page.
pub async fn ask(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    let name: ExceptionName = form.parse("exception")?;
    let request = exception::Request {
        name: name.clone(),
        rule: form.get("rule").to_owned(),
        subject: form.parse("workload")?,
        reason: form.get("reason").to_owned(),
        until: form
            .get("expires")
            .parse::<Until>()
            .map_err(|text| form.blame("expires", Failure::usage(text)))?
            .0,
    };
    ui.write_if(exception::request(&ui.client, request).await?).await?;
    Ok(path("/exceptions", name.as_str()))
}

/// Accepts or rejects the version of the evidence that the page showed. Returns the path of its
/// page.
pub async fn review(ui: &WebUi, name: &str, form: &Input) -> Result<String, Failure> {
    let decision = if form.get("says") == "accepted" { Decision::Accept } else { Decision::Reject };
    if decision == Decision::Reject {
        form.sure()?;
    }
    let (version, reason) = (form.parse("version")?, form.get("reason").to_owned());
    ui.write_if(review::decide(name.parse()?, version, decision, reason)).await?;
    ui.live.hurry();
    Ok(path("/evidence", name))
}
