//! Coordinators: their keys and names, and how to replace a key or declare it lost.

use verbund_client::failure::Failure;
use verbund_identity::key_id;
use verbund_model::resource::{CoordinatorName, Federation, Organisation};
use verbund_model::view::Kind;
use verbund_operations::documents::values::public_key;
use verbund_operations::members::coordinators::{self, lost, next};
use verbund_operations::members::upgrade::Impossible;
use verbund_operations::members::{directive, upgrade};
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Field, Form, FormKind, Page, Section};
use crate::pages::gone;
use crate::parts::coordinators::{federation, names, sealing};
use crate::parts::{decides, line, listing, path, section};
use crate::server::input::Input;

/// Shows the coordinators' keys and how long they are valid, with forms for coordinators.
pub async fn page(ui: &WebUi) -> Page {
    let title = t!("page-coordinators");
    let Some(last) = ui.live.last_status() else {
        return Page { title, lead: vec![Block::Text(t!("page-asking"))], ..Page::default() };
    };

    let (table, sum) = verbund_view::coordinators::tables(
        &last.status.coordinators,
        ui.key,
        &names(ui),
        last.status.now,
    );
    let table = listing(title.clone(), table);
    let mut sections =
        vec![section("list", title.clone(), vec![Block::Text(sum), Block::Table(table)])];
    if decides(ui) {
        sections.extend(federation(ui).ok().map(|federation| replacing(ui, &federation)));
        let (action, button) = ("/coordinators/prove".to_owned(), t!("page-prove"));
        let form = Form { action, button, ..Form::default() };
        sections.push(section(
            "prove",
            t!("page-prove"),
            vec![Block::Text(t!("page-prove-text")), Block::Form(form)],
        ));
        sections.push(naming(ui));
    }

    if let Some(formats) = ui.live.formats()
        && let Some(text) = upgrade::waits(&formats)
    {
        let mut blocks = vec![Block::Text(text)];
        if let Some(format) = upgrade::possible(&formats) {
            blocks.extend(upgrade::changes(&formats, format).into_iter().map(Block::Text));
            let fields = vec![Field::Hidden("format", format.to_string())];
            let (action, button) =
                ("/coordinators/upgrade".to_owned(), t!("page-switch-on", format = format));
            blocks.push(Block::Form(Form { action, fields, button, ..Form::default() }));
        }
        sections.push(section("upgrade", t!("status-upgrade"), blocks));
    }
    Page { title, lead: sealing(ui).await, sections, ..Page::default() }
}

/// Returns the field that selects a coordinator.
fn which(ui: &WebUi, federation: &Federation) -> Field {
    let names = names(ui);
    let numbered = (1..).zip(&federation.coordinators.keys);
    let options = numbered
        .map(|(number, key): (usize, _)| (number.to_string(), names.called(number, &key_id(key))))
        .collect();
    Field::Choice {
        name: "number",
        label: t!("page-which-coordinator"),
        options,
        value: String::new(),
    }
}

/// Returns the forms for coordinators who lost a key or hand over their office.
fn replacing(ui: &WebUi, federation: &Federation) -> Section {
    let key = line("key", t!("page-new-key"), t!("page-new-key-hint"));
    let replace = Form {
        action: "/coordinators/replace/look".to_owned(),
        fields: vec![which(ui, federation), key],
        button: t!("page-replace-look"),
        ..Form::default()
    };

    let lost = Form {
        action: "/coordinators/lost".to_owned(),
        fields: vec![
            which(ui, federation),
            Field::Tick { name: "sure", label: t!("page-lost-sure") },
        ],
        button: t!("page-lost"),
        kind: FormKind::Destructive,
    };

    let blocks = vec![
        Block::Text(t!("page-replace-text")),
        Block::Form(replace),
        Block::Details(t!("page-lost"), vec![Block::Text(t!("page-lost-text")), Block::Form(lost)]),
    ];
    section("replace", t!("page-replace-key"), blocks)
}

/// Returns the form in which coordinators enter their own name.
fn naming(ui: &WebUi) -> Section {
    let names = names(ui);
    let said = names.get(&ui.key);
    let of = |field: fn(&CoordinatorName) -> &str| said.map_or("", field).to_owned();

    let members = ui.live.typed::<Organisation>(Kind::Organisation);
    let mut options = vec![(String::new(), t!("page-no-organisation"))];
    options.extend(members.iter().map(|one| (one.name.to_string(), one.display_name.clone())));
    let organisation = said
        .and_then(|said| said.organisation.as_ref())
        .map(ToString::to_string)
        .unwrap_or_default();
    let fields = vec![
        Field::Line {
            name: "name",
            label: t!("column-name"),
            hint: t!("page-own-name-hint"),
            value: of(|said| &said.display_name),
            required: true,
        },
        Field::Choice {
            name: "organisation",
            label: t!("column-organisation"),
            options,
            value: organisation,
        },
        Field::Line {
            name: "contact",
            label: t!("column-contact"),
            hint: t!("page-own-contact-hint"),
            value: of(|said| &said.contact),
            required: false,
        },
    ];

    let (action, button) = ("/coordinators/name".to_owned(), t!("page-own-name-save"));
    let form = Form { action, fields, button, ..Form::default() };
    section(
        "name",
        t!("page-own-name"),
        vec![Block::Text(t!("page-own-name-text")), Block::Form(form)],
    )
}

/// Saves the name of the coordinator who uses this page.
pub async fn name(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    let organisation = Some(form.get("organisation"))
        .filter(|name| !name.is_empty())
        .map(str::parse)
        .transpose()?;
    let (display_name, contact) = (form.get("name").to_owned(), form.get("contact").to_owned());
    let named = CoordinatorName { key: ui.key, display_name, organisation, contact };
    ui.write_if(coordinators::name(named)).await?;
    ui.live.hurry();
    Ok("/coordinators".to_owned())
}

fn replacement(form: &Input) -> Result<next::Request, Failure> {
    let key = public_key(form.get("key")).map_err(Failure::usage)?;
    Ok(next::Request::Replace { number: form.parse("number")?, key })
}

/// Shows which coordinators a replacement would add, remove and keep.
pub fn look(ui: &WebUi, form: &Input) -> Result<Page, Failure> {
    let next::Preview { current, keys, threshold } =
        next::Preview::of(federation(ui)?.coordinators.clone(), replacement(form)?)?;
    let (table, rule) =
        verbund_view::coordinators::comparison(&current, &names(ui), &keys, threshold);
    let title = t!("page-replace-key");
    let table = listing(title.clone(), table);

    let fields = vec![
        Field::Hidden("number", form.get("number").to_owned()),
        Field::Hidden("key", form.get("key").to_owned()),
        Field::Tick { name: "sure", label: t!("page-replace-sure") },
    ];
    let (action, button) = ("/coordinators/replace/do".to_owned(), t!("page-replace-propose"));
    let propose = Form { action, fields, button, ..Form::default() };

    let blocks = vec![Block::Table(table), Block::Text(rule), Block::Form(propose)];
    Ok(Page {
        title: title.clone(),
        sections: vec![section("next", title, blocks)],
        ..Page::default()
    })
}

/// Proposes the replacement that the page showed.
pub async fn replace(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    form.sure()?;
    ui.write_if(next::preview(&ui.client, replacement(form)?).await?.change()).await?;
    ui.live.hurry();
    Ok("/".to_owned())
}

/// Declares a coordinator's key lost.
pub async fn lost(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    form.sure()?;
    let preview = lost::preview(&ui.client, &[form.parse("number")?]).await?;
    ui.write_if(preview.change(None)).await?;
    ui.live.hurry();
    Ok("/coordinators".to_owned())
}

/// Proposes to switch on the log format that the page showed. If it is proposed already, leads to
/// that proposal.
pub async fn upgrade(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    let shown: u32 = form.parse("format")?;
    match upgrade::preview(&ui.client).await? {
        Ok(preview) if preview.format == shown => {
            ui.write_if(preview.change()).await?;
            Ok("/".to_owned())
        }
        Ok(_) => Err(gone()),
        Err(Impossible::Proposed { proposal, .. }) => Ok(path("/proposals", &proposal.to_string())),
        Err(impossible) => Err(impossible.into()),
    }
}

/// Registers the user's key for sealed directives.
pub async fn register_sealing_key(ui: &WebUi) -> Result<String, Failure> {
    ui.write_if(directive::sealed::register(&ui.client).await?).await?;
    Ok("/coordinators".to_owned())
}

/// Proves that the user still has a coordinator's key.
pub async fn prove(ui: &WebUi) -> Result<String, Failure> {
    ui.write_if(coordinators::prove()).await?;
    Ok("/coordinators".to_owned())
}
