//! Tasks that organisations have to complete by a date.

use verbund_client::failure::Failure;
use verbund_client::{Change, from_resource, now};
use verbund_identity::Precondition;
use verbund_model::resource::{Millis, Task};
use verbund_model::view::{Kind, Metadata, Resource};
use verbund_model::{Command, OrgName, TaskName, WrittenResource};
use verbund_texts::{local, t};

use crate::cache::lists::Lists;
use crate::status::Waits;

/// Returns the change that creates a task, or replaces the one with the same name.
#[must_use]
pub fn set(task: Task) -> Change {
    let about = t!("about-task", name = task.name.to_string());
    Change {
        about,
        command: Command::Apply { resource: WrittenResource::Task(task) },
        precondition: None,
    }
}

/// Returns the change that records what was done about a task. It is refused if the task has
/// changed since it was read.
pub fn finish(resource: &Resource, done: String) -> Result<Change, Failure> {
    let task = Task { done: Some(done), ..from_resource(resource)? };
    let precondition = Some(Precondition::Version(resource.metadata.resource_version));
    Ok(Change {
        about: t!("about-task-done", name = task.name.to_string()),
        precondition,
        ..set(task)
    })
}

/// Returns who has to complete the task.
#[must_use]
pub fn whose(task: &Task) -> String {
    task.organisation.as_ref().map_or_else(|| t!("task-coordinators"), ToString::to_string)
}

/// Creates a task that follows from a directive, under a name that is not `taken`. Returns the name
/// and the change, which is refused if another user takes the name in the meantime.
pub fn after_directive(
    number: u64,
    organisation: Option<OrgName>,
    summary: String,
    due: Millis,
    taken: impl Fn(&str) -> bool,
) -> Result<(TaskName, Change), Failure> {
    let mut names = (1..=u64::MAX).map(|count| format!("directive-{number}-{count}"));
    let free = names.find(|name| !taken(name));
    let name: TaskName = free.ok_or_else(|| Failure::internal("every name is taken"))?.parse()?;

    let directive = Some(number);
    let task = Task { name: name.clone(), organisation, summary, due, directive, done: None };
    Ok((name, Change { precondition: Some(Precondition::Absent), ..set(task) }))
}

/// Returns the open tasks, ordered by due date. `decides` is true if the reader is a coordinator.
pub async fn open(lists: &impl Lists, decides: bool) -> Result<Vec<Waits>, Failure> {
    let mut all: Vec<(Task, Metadata)> = Vec::new();
    for resource in lists.all(Kind::Task).await? {
        all.push((from_resource(&resource)?, resource.metadata.clone()));
    }
    all.retain(|(task, _)| task.done.is_none());
    all.sort_by_key(|(task, _)| task.due);

    let own = if all.iter().any(|(task, _)| task.organisation.is_some()) {
        lists.own_organisation().await?
    } else {
        None
    };

    let waits = |(task, metadata): (Task, Metadata)| {
        let (summary, due, whose) = (task.summary.as_str(), local(task.due), whose(&task));
        let text = if task.due <= now() {
            t!("status-task-overdue", summary = summary, due = due, whose = whose)
        } else {
            t!("status-task-value", summary = summary, due = due, whose = whose)
        };
        let mine = task
            .organisation
            .as_ref()
            .map_or(decides, |organisation| Some(organisation) == own.as_ref());
        let command = format!("verbund close task {} --what TEXT", metadata.name);
        Waits { name: metadata.name, since: metadata.created, text, command, mine, urgent: false }
    };
    Ok(all.into_iter().map(waits).collect())
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::json;

    use super::*;

    struct Tasks(Vec<Arc<Resource>>);

    impl Lists for Tasks {
        async fn all(&self, _: Kind) -> Result<Vec<Arc<Resource>>, Failure> {
            Ok(self.0.clone())
        }

        async fn own_organisation(&self) -> Result<Option<OrgName>, Failure> {
            Ok("akdb".parse().ok())
        }
    }

    fn resource(name: &str, organisation: Option<&str>, due: &str, done: Option<&str>) -> Resource {
        let at = "2026-11-22T16:04:31.000Z";
        serde_json::from_value(json!({
            "apiVersion": "verbund.de/v1", "kind": "Task",
            "metadata": { "name": name, "resourceVersion": 7, "created": at, "changed": at },
            "spec": { "organisation": organisation, "summary": name, "due": due, "directive": null, "done": done },
        }))
        .unwrap()
    }

    #[tokio::test]
    async fn open_tasks_wait_for_their_organisation() {
        let (soon, later) = ("2999-01-01T00:00:00.000Z", "2999-02-01T00:00:00.000Z");
        let tasks = Tasks(
            [
                resource("later", None, later, None),
                resource("theirs", Some("lgln"), "2020-01-01T00:00:00.000Z", None),
                resource("done", None, soon, Some("yes")),
                resource("own", Some("akdb"), soon, None),
            ]
            .map(Arc::new)
            .to_vec(),
        );
        let open = open(&tasks, false).await.unwrap();
        let told: Vec<_> = open.iter().map(|one| (one.name.as_str(), one.mine)).collect();
        assert_eq!(told, [("theirs", false), ("own", true), ("later", false)]);
        assert!(open[0].text.contains("overdue") && !open[1].text.contains("overdue"), "{open:?}");
    }

    #[test]
    fn finishing_a_task_requires_the_version_read() {
        let read = resource("bsi", None, "2999-01-01T00:00:00.000Z", None);
        let change = finish(&read, "rung up".to_owned()).unwrap();
        assert_eq!(change.precondition, Some(Precondition::Version(7)));
        let Command::Apply { resource: WrittenResource::Task(task) } = change.command else {
            panic!()
        };
        assert_eq!((task.name.as_str(), task.done.as_deref()), ("bsi", Some("rung up")));
    }

    #[test]
    fn task_after_a_directive_replaces_no_other() {
        let taken = |name: &str| name == "directive-3-1";
        let (name, change) = after_directive(3, None, "inform the BSI".into(), 1, taken).unwrap();
        assert_eq!(name.as_str(), "directive-3-2");
        assert_eq!(change.precondition, Some(Precondition::Absent));
    }
}
