//! Tasks: what is to be done by a date, and what was done.

use verbund_client::failure::Failure;
use verbund_model::resource::Task;
use verbund_model::view::Kind;
use verbund_operations::documents::moment::Until;
use verbund_operations::members::task::{after_directive, finish, whose};
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Form, FormKind, Head, Page};
use crate::pages::gone;
use crate::parts::tasks::{due, state};
use crate::parts::{heading, line, path, section};
use crate::server::input::Input;

/// Shows a task, with a form to report that it is done.
pub fn one(ui: &WebUi, name: &str) -> Option<Page> {
    let task = ui.live.one_typed::<Task>(Kind::Task, name)?;
    let mut figures =
        vec![(t!("column-due"), due(&task)), (t!("column-whose"), whose(&task).into())];
    if let Some(number) = task.directive {
        figures.push((t!("task-follows-from"), t!("task-directive", number = number).into()));
    }
    let head = Head { state: Some(state(&task)), figures, ..Head::default() };

    let mut sections = Vec::new();
    if task.done.is_none() {
        let what = line("what", t!("page-task-done"), t!("page-task-done-hint"));
        let (action, button) = (path("/tasks", name) + "/done", t!("page-task-finish"));
        let form = Form { action, fields: vec![what], button, kind: FormKind::Change };
        sections.push(section("done", t!("page-task-finish"), vec![Block::Form(form)]));
    }
    Some(Page { title: heading(&task.summary), head, sections, ..Page::default() })
}

/// Adds a task that follows from a directive. Returns the path of its page.
pub async fn add(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    let number: u64 = form.parse("directive")?;
    let organisation = Some(form.get("organisation"))
        .filter(|name| !name.is_empty())
        .map(str::parse)
        .transpose()?;
    let due: Until =
        form.get("due").parse().map_err(|text| form.blame("due", Failure::usage(text)))?;
    let summary = form.get("summary").to_owned();

    let taken = |name: &str| ui.live.one(Kind::Task, name).is_some();
    let (name, change) = after_directive(number, organisation, summary, due.0, taken)?;
    ui.write_if(change).await?;
    ui.live.hurry();
    Ok(path("/tasks", name.as_str()))
}

/// Marks a task as done. Returns the path of its page.
pub async fn done(ui: &WebUi, name: &str, form: &Input) -> Result<String, Failure> {
    let resource = ui.live.one(Kind::Task, name).ok_or_else(gone)?;
    ui.write_if(finish(&resource, form.get("what").to_owned())?).await?;
    ui.live.hurry();
    Ok(path("/tasks", name))
}
