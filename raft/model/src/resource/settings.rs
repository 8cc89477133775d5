//! The settings in the policy `federation`.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::Policy;
use crate::document::Document;
use crate::id::OrgName;
use crate::phrase::{self, Phrase};

const PREFIX: &str = "verbund.de/";
const KEEP_DAYS: &str = "verbund.de/keepDays";
const BUDGETS: &str = "verbund.de/budgets";
const MAX_KEEP_DAYS: u64 = 36_500;
/// The highest budget. In MiB, its bytes still fit into a `u64`.
const MAX_BUDGET: u64 = 1_000_000_000;
const MIB: u64 = 1 << 20;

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

/// The limits of an organisation together with its sub-organisations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    /// Bytes of envelopes in 24 hours, including refused ones.
    pub daily_bytes: u64,
    /// Bytes of its resources in the state.
    pub stored_bytes: u64,
    /// Names of workloads, including deleted ones.
    pub workloads: u64,
}

impl Default for Budget {
    fn default() -> Self {
        Self { daily_bytes: 256 * MIB, stored_bytes: 128 * MIB, workloads: 10_000 }
    }
}

/// The settings of a federation. They count from log format 8 on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Settings {
    pub access: Access,
    /// The longest time for which a site keeps audit records.
    pub keep_days: Option<u64>,
    common_budget: Budget,
    budgets: BTreeMap<OrgName, Budget>,
}

/// An invalid setting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadSetting {
    pub field: String,
    pub reason: Phrase,
}

impl Settings {
    pub const KEYS: [&str; 3] = [Access::KEY, BUDGETS, KEEP_DAYS];

    /// Reads the document of the policy `federation`. Also returns the invalid settings, which keep
    /// their defaults. Keys without the prefix `verbund.de/` are the federation's own.
    #[must_use]
    pub fn read(document: &Document) -> (Self, Vec<BadSetting>) {
        let (mut settings, document) = (Self::default(), document.to_value());
        let all = document.as_object().into_iter().flatten();

        let own = all.filter(|(key, _)| key.starts_with(PREFIX));
        let bad = own.filter_map(|(key, value)| settings.set(key, value).err()).collect();
        (settings, bad)
    }

    /// Returns the budget of an organisation that has no parent.
    #[must_use]
    pub fn budget_of(&self, organisation: &OrgName) -> Budget {
        self.budgets.get(organisation).copied().unwrap_or(self.common_budget)
    }

    /// Returns the organisations that have a budget of their own.
    pub fn named_organisations(&self) -> impl Iterator<Item = &OrgName> {
        self.budgets.keys()
    }

    fn set(&mut self, key: &str, value: &Value) -> Result<(), BadSetting> {
        match key {
            Access::KEY => {
                let access = Access::deserialize(value).ok().filter(|_| value.is_string());
                self.access =
                    access.ok_or_else(|| bad(key, phrase::setting_among("open, need-to-know")))?;
            }
            KEEP_DAYS => self.keep_days = Some(number(key, value, MAX_KEEP_DAYS)?),
            BUDGETS => self.set_budgets(value)?,
            _ => return Err(bad(key, phrase::unknown_setting(Self::KEYS.join(", ")))),
        }
        Ok(())
    }

    fn set_budgets(&mut self, value: &Value) -> Result<(), BadSetting> {
        let all = value.as_object().ok_or_else(|| bad(BUDGETS, phrase::budgets_form()))?;
        if let Some(common) = all.get("*") {
            self.common_budget = budget(&format!("{BUDGETS}.*"), common, Budget::default())?;
        }

        for (name, own) in all.iter().filter(|(name, _)| *name != "*") {
            let field = format!("{BUDGETS}.{name}");
            let name = name.parse().map_err(|_| bad(&field, phrase::budgets_form()))?;
            self.budgets.insert(name, budget(&field, own, self.common_budget)?);
        }
        Ok(())
    }
}

/// Returns `budget` with the limits that `value` sets.
fn budget(field: &str, value: &Value, mut budget: Budget) -> Result<Budget, BadSetting> {
    for (key, value) in value.as_object().ok_or_else(|| bad(field, phrase::budgets_form()))? {
        let field = format!("{field}.{key}");
        let (limit, unit) = match key.as_str() {
            "dailyMiB" => (&mut budget.daily_bytes, MIB),
            "storedMiB" => (&mut budget.stored_bytes, MIB),
            "workloads" => (&mut budget.workloads, 1),
            _ => {
                return Err(bad(&field, phrase::unknown_setting("dailyMiB, storedMiB, workloads")));
            }
        };
        *limit = number(&field, value, MAX_BUDGET)? * unit;
    }
    Ok(budget)
}

fn number(field: &str, value: &Value, most: u64) -> Result<u64, BadSetting> {
    let number = value.as_u64().filter(|number| (1..=most).contains(number));
    number.ok_or_else(|| bad(field, phrase::setting_number(most)))
}

fn bad(field: &str, reason: Phrase) -> BadSetting {
    BadSetting { field: field.to_owned(), reason }
}

impl Policy {
    /// The name of the policy that the genesis document sets.
    pub const FEDERATION: &str = "federation";

    /// Returns the access that this policy sets. It counts only in the policy
    /// [`Policy::FEDERATION`], and from log format 8 on.
    #[must_use]
    pub fn access(&self) -> Access {
        Settings::read(&self.document).0.access
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn read(value: &Value) -> (Settings, Vec<BadSetting>) {
        Settings::read(&Document::from_value(value).unwrap())
    }

    #[test]
    fn own_budget_inherits_the_common_one() {
        let budgets = json!({ "*": { "dailyMiB": 3, "workloads": 5 }, "amt": { "workloads": 7 } });
        let (settings, bad) = read(&json!({ BUDGETS: budgets, "charter": "2027" }));
        let of = |name: &str| settings.budget_of(&name.parse().unwrap());

        assert_eq!(bad, []);
        assert_eq!(of("amt"), Budget { daily_bytes: 3 * MIB, workloads: 7, ..Budget::default() });
        assert_eq!(of("kiel").workloads, 5);
    }

    #[test]
    fn invalid_setting_is_named() {
        for (document, field) in [
            (json!({ Access::KEY: "need to know" }), Access::KEY),
            (json!({ Access::KEY: { "open": null } }), Access::KEY),
            (json!({ "verbund.de/acess": "need-to-know" }), "verbund.de/acess"),
            (json!({ KEEP_DAYS: 0 }), KEEP_DAYS),
            (json!({ KEEP_DAYS: "90" }), KEEP_DAYS),
            (json!({ BUDGETS: [] }), BUDGETS),
            (json!({ BUDGETS: { "Amt": {} } }), "verbund.de/budgets.Amt"),
            (json!({ BUDGETS: { "amt": { "daily": 1 } } }), "verbund.de/budgets.amt.daily"),
            (json!({ BUDGETS: { "*": { "storedMiB": 1.5 } } }), "verbund.de/budgets.*.storedMiB"),
        ] {
            let fields: Vec<String> = read(&document).1.into_iter().map(|bad| bad.field).collect();
            assert_eq!(fields, [field], "{document}");
        }
    }

    #[test]
    fn invalid_setting_does_not_open_the_federation() {
        let (settings, _) = read(&json!({ Access::KEY: "need-to-know", KEEP_DAYS: -1 }));
        assert_eq!(settings.access, Access::NeedToKnow);
    }
}
