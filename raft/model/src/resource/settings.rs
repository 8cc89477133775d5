//! The settings in the policy `federation`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Policy;

/// Who may read what.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Access {
    /// Every key reads everything.
    #[default]
    Open,
    /// A key reads what its roles need, and each organisation has budgets.
    NeedToKnow,
}

impl Access {
    /// The key in the policy `federation`.
    pub const KEY: &str = "verbund.de/access";
}

impl Policy {
    /// The name of the policy that the genesis document sets.
    pub const FEDERATION: &str = "federation";

    /// Returns the access that this policy sets. It counts only in the policy
    /// [`Policy::FEDERATION`], and from log format 8 on.
    #[must_use]
    pub fn access(&self) -> Access {
        Access::deserialize(&self.document.to_value()[Access::KEY]).unwrap_or_default()
    }
}
