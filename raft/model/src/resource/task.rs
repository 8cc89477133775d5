//! Tasks with a due date.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Millis;
use crate::id::{OrgName, TaskName};

/// A task of an organisation with a due date, such as a step after an exclusion, or a finding to
/// fix.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "TaskDocument")]
pub struct Task {
    /// Name of the task.
    pub name: TaskName,
    /// Name of the organisation that has the task. `null` if the coordinators have it.
    #[serde(default)]
    pub organisation: Option<OrgName>,
    /// Description of the task in one line.
    pub summary: String,
    /// Due date. Commands contain milliseconds since 1970, resources an RFC 3339 time.
    pub due: Millis,
    /// Number of the directive from which the task results. `null` if there is none.
    #[serde(default)]
    pub directive: Option<u64>,
    /// Description of the result. `null` if the task is open.
    #[serde(default)]
    pub done: Option<String>,
}
