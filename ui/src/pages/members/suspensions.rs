//! Suspending and resuming members. A single coordinator can do both, with immediate effect.

use verbund_client::failure::Failure;
use verbund_model::resource::{Standing, Suspension};
use verbund_model::view::Kind;
use verbund_operations::documents::moment::Until;
use verbund_operations::members::member::Member;
use verbund_operations::members::suspension::{resume, suspend};
use verbund_texts::{local, t};

use crate::WebUi;
use crate::html::{Block, Field, Form, FormKind, Section};
use crate::parts::{decides, line, path, section};
use crate::server::input::Input;

fn field(member: &Member) -> Field {
    match member {
        Member::Organisation(name) => Field::Hidden("organisation", name.to_string()),
        Member::Site(name) => Field::Hidden("site", name.to_string()),
    }
}

/// Returns the member that a form names, and the path of its page.
fn member_of(form: &Input) -> Result<(Member, String), Failure> {
    Ok(match (form.get("site"), form.get("organisation")) {
        ("", name) => (Member::Organisation(name.parse()?), path("/people", name)),
        (name, _) => (Member::Site(name.parse()?), path("/sites", name)),
    })
}

fn is_in(member: &Member, suspension: &Suspension) -> bool {
    match member {
        Member::Organisation(name) => suspension.organisations.contains(name),
        Member::Site(name) => suspension.sites.contains(name),
    }
}

/// Shows why a member is suspended and until when. Coordinators also get a form to suspend or
/// resume it.
pub fn of(ui: &WebUi, member: &Member, standing: Standing) -> Option<Section> {
    if !standing.is_member() {
        return None;
    }

    let mut blocks = Vec::new();
    if standing == Standing::Suspended {
        let all = ui.live.typed::<Suspension>(Kind::Suspension);
        for suspension in all.iter().filter(|one| is_in(member, one)) {
            let until = suspension.until.map_or_else(|| t!("page-suspended-open"), local);
            let reason = suspension.reason.as_str().into();
            blocks.push(Block::Facts(vec![
                (t!("column-reason"), reason),
                (t!("column-until"), until.into()),
            ]));
        }
        if decides(ui) {
            let (action, button) = ("/suspensions/end".to_owned(), t!("page-resume"));
            blocks.push(Block::Form(Form {
                action,
                fields: vec![field(member)],
                button,
                ..Form::default()
            }));
        }
    } else if decides(ui) {
        let until = Field::Line {
            name: "until",
            label: t!("column-until"),
            hint: t!("page-suspend-until-hint"),
            value: "3d".to_owned(),
            required: false,
        };
        let fields = vec![
            field(member),
            line("reason", t!("column-reason"), t!("page-suspend-reason-hint")),
            until,
            Field::Tick { name: "sure", label: t!("page-suspend-sure") },
        ];
        let (action, button) = ("/suspensions".to_owned(), t!("page-suspend"));
        let form = Form { action, fields, button, kind: FormKind::Destructive };
        blocks.extend([Block::Text(t!("page-suspend-text")), Block::Form(form)]);
    }

    (!blocks.is_empty()).then(|| section("suspension", t!("page-suspension"), blocks))
}

/// Suspends a member. Returns the path of its page.
pub async fn begin(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    form.sure()?;
    let until: Option<Until> = Some(form.get("until"))
        .filter(|until| !until.is_empty())
        .map(str::parse)
        .transpose()
        .map_err(Failure::usage)?;
    let (member, back) = member_of(form)?;

    let (reason, until) = (Some(form.get("reason").to_owned()), until.map(|until| until.0));
    ui.write_if(suspend(&ui.live, [member].into(), reason, until).await?).await?;
    ui.live.hurry();
    Ok(back)
}

/// Ends the suspension of a member. Returns the path of its page.
pub async fn end(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    let (member, back) = member_of(form)?;
    ui.write_if(resume(member)).await?;
    ui.live.hurry();
    Ok(back)
}
