//! The tasks that follow from a directive.

use std::sync::Arc;

use verbund_model::resource::{Organisation, Task};
use verbund_model::view::Kind;
use verbund_operations::members::task::whose;
use verbund_texts::{local, t};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Table, Tone};
use crate::parts::{decides, evidence, line, path};

pub fn due(task: &Task) -> Cell {
    if task.done.is_some() { local(task.due).into() } else { evidence::end(task.due) }
}

pub fn state(task: &Task) -> Cell {
    match &task.done {
        Some(done) => Cell::marked(Tone::Good, done.as_str()),
        None => t!("task-open").into(),
    }
}

/// Lists the tasks that follow from a directive. Coordinators also get a form to add one.
pub fn of_directive(ui: &WebUi, number: u64) -> Vec<Block> {
    let mut all = ui.live.typed::<Task>(Kind::Task);
    all.retain(|task| task.directive == Some(number));
    all.sort_by_key(|task| task.due);

    let row = |task: &Arc<Task>| {
        vec![
            Cell::link(task.summary.as_str(), path("/tasks", task.name.as_str())),
            whose(task).into(),
            due(task),
            state(task),
        ]
    };
    let table = Table {
        caption: t!("kind-tasks"),
        head: vec![t!("column-summary"), t!("column-whose"), t!("column-due"), t!("column-state")],
        rows: all.iter().map(row).collect(),
        empty: t!("page-no-tasks"),
    };

    let mut blocks = vec![Block::Table(table)];
    if decides(ui) {
        let members = ui.live.typed::<Organisation>(Kind::Organisation);
        let members = members.iter().filter(|one| one.standing.is_member());
        let mut options = vec![(String::new(), t!("task-coordinators"))];
        options.extend(members.map(|one| (one.name.to_string(), one.display_name.clone())));

        let fields = vec![
            Field::Hidden("directive", number.to_string()),
            line("summary", t!("column-summary"), t!("page-task-summary-hint")),
            Field::Choice {
                name: "organisation",
                label: t!("column-whose"),
                options,
                value: String::new(),
            },
            Field::Line {
                name: "due",
                label: t!("column-due"),
                hint: t!("page-task-due-hint"),
                value: "14d".to_owned(),
                required: true,
            },
        ];
        let (action, button) = ("/tasks".to_owned(), t!("page-task-set"));
        blocks.push(Block::Form(Form { action, fields, button, kind: FormKind::Change }));
    }
    blocks
}
