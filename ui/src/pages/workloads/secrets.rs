//! Secrets of a workload. They are sealed on this machine for the sites that may run it. Values can
//! be set, but are never shown.

use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::WorkloadName;
use verbund_model::resource::{Bundle, SealedSecret, Workload};
use verbund_model::view::Kind;
use verbund_operations::action::Risk as _;
use verbund_operations::members::former::Former;
use verbund_operations::workloads::files::{copied_secret, explain_copies};
use verbund_operations::workloads::secret::setting::{self, Request, Risk, Values};
use verbund_operations::workloads::secret::{recipients, replacement, values};
use verbund_texts::{listed, t};
use verbund_view::checklist::copy_replacement;
use verbund_view::secrets;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Page, Table, Tone};
use crate::parts::{documents, listing, path, section};
use crate::server::input::Input;

pub async fn page(ui: &WebUi, name: &str) -> Result<Page, Failure> {
    let workload: WorkloadName = name.parse()?;
    let mut all = ui.live.typed::<SealedSecret>(Kind::Secret);
    all.retain(|secret| secret.workload == workload);

    let row = |secret: &Arc<SealedSecret>| {
        let sealed = &secret.sealed;
        vec![
            Cell::from(secret.name.to_string()),
            listed(&sealed.keys).into(),
            listed(sealed.recipients.keys()).into(),
            sealed.revision.to_string().into(),
        ]
    };
    let table = Table {
        caption: t!("page-secrets"),
        head: vec![
            t!("column-secret"),
            t!("column-keys"),
            t!("column-recipients"),
            t!("column-revision"),
        ],
        rows: all.iter().map(row).collect(),
        empty: t!("page-none"),
    };

    let to = recipients::resolve(&ui.client, &workload, &[]).await?;
    let fields = vec![
        Field::Line {
            name: "name",
            label: t!("column-secret"),
            hint: t!("page-secret-name-hint"),
            value: String::new(),
            required: true,
        },
        Field::Lines {
            name: "values",
            label: t!("page-secret-values"),
            hint: t!("page-secret-values-hint"),
            value: String::new(),
        },
    ];
    let action = path("/workloads", name) + "/secrets";
    let form = Form { action, fields, button: t!("page-seal"), ..Form::default() };

    let mut sections = vec![
        section("list", t!("page-secrets"), vec![Block::Table(table)]),
        section(
            "set",
            t!("page-set-secret"),
            vec![
                Block::Text(t!("secret-recipients")),
                Block::Table(listing(t!("column-recipients"), secrets::table(&to))),
                Block::Form(form),
            ],
        ),
    ];

    let former = Former::read_stale(&ui.live).await?;
    let forms = Vec::from_iter(all.iter().filter_map(|secret| confirmation(ui, &former, secret)));
    sections.extend((!forms.is_empty()).then(|| section("replaced", t!("page-replaced"), forms)));

    let mut lead = Vec::new();
    lead.extend(all.iter().filter_map(|secret| exposure(&former, secret)));
    lead.extend(explain_copies(all.iter().map(AsRef::as_ref)).map(Block::Text));
    if let Some(described) = ui.live.one_typed::<Workload>(Kind::Workload, name) {
        let unused = all
            .iter()
            .filter(|secret| copied_secret(secret).is_none())
            .filter(|secret| !described.spec.sealed().any(|needed| *needed == secret.name));
        lead.extend(unused.map(|secret| Block::Alert {
            tone: Tone::Warning,
            title: t!("secret-not-named", workload = name, secret = secret.name.to_string()),
            lines: vec![Cell::link(
                t!("page-change-this"),
                documents::editing(Kind::Workload, name),
            )],
        }));
    }
    Ok(Page { title: t!("page-secrets-of", workload = name), lead, sections, ..Page::default() })
}

fn exposure(former: &Former, secret: &SealedSecret) -> Option<Block> {
    let members = Some(former.knowing(secret)).filter(|all| !all.is_empty())?;
    let title = t!("page-secret-exposed", secret = secret.name.as_str(), members = listed(members));

    let workload = secret.workload.as_str();
    let edit = || Cell::link(t!("page-change-this"), documents::editing(Kind::Workload, workload));
    let lines = if Bundle::is_name(secret.name.as_str()) {
        vec![t!("bundle-exposed", workload = workload).into(), edit()]
    } else if SealedSecret::is_of_manifests(&secret.name) {
        vec![t!("checklist-secret-manifests").into(), edit()]
    } else {
        Vec::from_iter(copied_secret(secret).map(|id| copy_replacement(workload, &id).into()))
    };
    Some(Block::Alert { tone: Tone::Warning, title, lines })
}

/// Returns the form for a secret that a former member may know, but can no longer open.
fn confirmation(ui: &WebUi, former: &Former, secret: &SealedSecret) -> Option<Block> {
    let knows_present_values = former.organisations.contains(&secret.organisation)
        || secret.sealed.recipients.keys().any(|site| former.sites.contains(site));
    if knows_present_values || former.knowing(secret).is_empty() {
        return None;
    }

    let (workload, name) = (secret.workload.as_str(), secret.name.as_str());
    let (version, _) = ui.live.version(Kind::Secret, &format!("{workload}.{name}"))?;
    let fields = vec![
        Field::Hidden("name", name.to_owned()),
        Field::Hidden("version", version.to_string()),
        Field::Tick { name: "replaced", label: replacement::statement(secret) },
    ];
    let action = path("/workloads", workload) + "/secrets/replaced";
    let button = t!("page-confirm-replaced", secret = name);
    Some(Block::Form(Form { action, fields, button, ..Form::default() }))
}

pub async fn confirm_replaced(ui: &WebUi, workload: &str, form: &Input) -> Result<String, Failure> {
    if !form.has("replaced") {
        return Err(Failure::usage(t!("page-not-replaced")).remedy(t!("page-tick")));
    }

    let (name, version) = (form.parse("name")?, form.parse("version")?);
    ui.write_if(replacement::confirm(workload.parse()?, name, version)).await?;
    Ok(format!("/workloads/{workload}/secrets"))
}

/// Seals and saves the values of a form.
pub async fn set(ui: &WebUi, workload: &str, form: &Input) -> Result<String, Failure> {
    let request = Request {
        workload: workload.parse()?,
        name: form.parse("name")?,
        values: Values::New,
        sites: Vec::new(),
        delegate: None,
    };
    let read = || values::of_text(form.get("values"), &mut say);

    let preview = setting::preview(&ui.client, request, read).await?;
    let put = setting::submit(&ui.client, &preview, &[]).await?;

    // The page lists unused secrets at every visit.
    let risks = preview.risks.iter().filter(|risk| !matches!(risk, Risk::Unused { .. }));
    let warnings: Vec<String> = risks.map(Risk::text).chain(put.reminder).collect();
    if !warnings.is_empty() {
        ui.results.tell(Tone::Warning, warnings.join(" "));
    }
    Ok(format!("/workloads/{workload}/secrets"))
}
