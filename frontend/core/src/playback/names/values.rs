//! Words a stored value: by its name if the script gave it one, as dollars, or as a number.

use std::sync::Arc;

use protocol::trace::TraceKind;

use super::Names;
use crate::wording::dollars;

impl Names {
    pub(in crate::playback) fn observe_values(&mut self, kind: &TraceKind) {
        match kind {
            TraceKind::ValuesNamed { .. } => Arc::make_mut(&mut self.values).observe(kind),
            TraceKind::RuleStated { rule } => {
                let amounts = rule.fields().into_iter().filter(|field| rule.is_amount(field));
                Arc::make_mut(&mut self.amounts).extend(amounts.cloned());
            }
            _ => {}
        }
    }

    /// Whether the values of `key` have names.
    pub(crate) fn is_state(&self, key: &str) -> bool {
        self.values.has(key)
    }

    /// Whether the values of `key` are dollars.
    pub(crate) fn is_money(&self, key: &str) -> bool {
        (key.ends_with("balance") || matches!(key, "price" | "ticket")) && !self.is_state(key)
    }

    /// What a read of `key` has found. A state that has no value counts as its first name.
    pub(crate) fn value_read(&self, key: &str, value: Option<i64>) -> Option<i64> {
        value.or(self.is_state(key).then_some(0))
    }

    /// A value as a script has it: `paid`, or `120`.
    pub(crate) fn literal_value(&self, key: &str, value: i64) -> String {
        self.values.name(key, Some(value)).map_or_else(|| value.to_string(), ToString::to_string)
    }

    /// A value beside its key: `paid`, `$120` for a balance, otherwise `120`.
    pub(crate) fn stored_value(&self, key: &str, value: i64) -> String {
        if self.is_money(key) { dollars(value) } else { self.literal_value(key, value) }
    }

    /// A key and its value as a script has them: `status = paid`, `balance = 120`.
    pub(crate) fn assignment(&self, key: &str, value: i64) -> String {
        format!("{key} = {}", self.literal_value(key, value))
    }

    /// A value where its key is not named: `$95`, or `status = paid` if it is not money.
    pub(crate) fn keyed_value(&self, key: &str, value: i64) -> String {
        if self.is_money(key) { dollars(value) } else { self.assignment(key, value) }
    }
}
