//! Suspending and resuming members. A single coordinator can do both, with immediate effect.

use verbund_client::failure::Failure;
use verbund_model::resource::{Standing, Suspension};
use verbund_model::view::Kind;
use verbund_model::{Command, OrgName, SiteName};
use verbund_operations::documents::moment::Until;
use verbund_operations::members::suspension::{Members, suspend};
use verbund_texts::{local, t};

use crate::WebUi;
use crate::html::{Block, Field, Form, FormKind, Section};
use crate::parts::{decides, line, path, section};
use crate::server::input::Input;

/// The member to suspend or to resume.
pub enum Member<'a> {
    Organisation(&'a OrgName),
    Site(&'a SiteName),
}

impl Member<'_> {
    fn field(&self) -> Field {
        match self {
            Self::Organisation(name) => Field::Hidden("organisation", name.to_string()),
            Self::Site(name) => Field::Hidden("site", name.to_string()),
        }
    }

    fn is_in(&self, suspension: &Suspension) -> bool {
        match self {
            Self::Organisation(name) => suspension.organisations.contains(*name),
            Self::Site(name) => suspension.sites.contains(*name),
        }
    }
}

/// Shows why a member is suspended and until when. Coordinators also get a form to suspend or
/// resume it.
pub fn of(ui: &WebUi, member: &Member<'_>, standing: Standing) -> Option<Section> {
    if !standing.is_member() {
        return None;
    }

    let mut blocks = Vec::new();
    if standing == Standing::Suspended {
        let all = ui.live.typed::<Suspension>(Kind::Suspension);
        for suspension in all.iter().filter(|one| member.is_in(one)) {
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
                fields: vec![member.field()],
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
            member.field(),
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

    let (members, back) = match form.get("site") {
        "" => {
            let name: OrgName = form.get("organisation").parse()?;
            let back = path("/people", name.as_str());
            (Members { organisations: [name].into(), ..Members::default() }, back)
        }
        site => {
            let name: SiteName = site.parse()?;
            let back = path("/sites", name.as_str());
            (Members { sites: [name].into(), ..Members::default() }, back)
        }
    };

    let reason = form.get("reason").to_owned();
    ui.write_if(suspend(&ui.live, members, reason, until.map(|until| until.0)).await?).await?;
    ui.live.hurry();
    Ok(back)
}

/// Ends the suspension of a member. Returns the path of its page.
pub async fn end(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    let (about, command, back) = match form.get("site") {
        "" => {
            let name: OrgName = form.get("organisation").parse()?;
            let (about, back) =
                (t!("about-resume-org", name = name.to_string()), path("/people", name.as_str()));
            (about, Command::ResumeOrganisation { name }, back)
        }
        site => {
            let name: SiteName = site.parse()?;
            let (about, back) =
                (t!("about-resume-site", site = name.to_string()), path("/sites", name.as_str()));
            (about, Command::ResumeSite { name }, back)
        }
    };
    ui.write(about, command).await?;
    ui.live.hurry();
    Ok(back)
}
