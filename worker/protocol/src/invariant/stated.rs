//! The rules that a script states about its stored values, such as "One charge per invoice".
//!
//! The log carries them ([`TraceKind::RuleStated`]), so that every reader of a run judges it alike.
//! They are in force from the first step, because the setup stores the opening values one by one.

use core::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use strum::{Display, EnumString};

use crate::fence::Column;
use crate::ids::{Label, NodeId};
use crate::trace::field::stored_column;
use crate::trace::{TraceEvent, TraceKind};

/// The most rules that one run can state.
pub const RULES_MAX: usize = 16;
const TITLE_LENGTH_MAX: usize = 80;
const TERMS_MAX: usize = 16;
const FIELDS_MAX: usize = 32;
const EXPRESSION_BYTES_MAX: usize = 1_000;

/// A comparison of two sums of stored values.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct StatedRule {
    /// The rule in its author's words.
    pub title: String,
    /// The sum on the left.
    pub left: Vec<RuleTerm>,
    /// How the sums must compare.
    pub comparison: Comparison,
    /// The sum on the right.
    pub right: Vec<RuleTerm>,
    /// Whether only the end of the run counts. Otherwise the rule must hold after every event.
    pub is_at_end: bool,
    /// Whether the author wrote an amount in dollars.
    pub is_money: bool,
    /// The rule holds whenever this is false.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub condition: Option<Box<Condition>>,
    /// For a model's rule, which has no sums: what its code does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<Box<RuleCode>>,
}

/// A rule that a model states in TypeScript.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RuleCode {
    /// The expression, as the model has it. An assertion has none, because its client logs each result.
    pub expression: Option<String>,
    /// The values that the expression can read.
    pub fields: Vec<Field>,
}

/// Evaluates a model's expressions. The log has only their text, so a reader without the model leaves
/// those rules untested.
pub trait Judge: fmt::Debug + Send + Sync {
    /// Whether the rule with this title is true of these values, or doesn't apply to them.
    fn holds(&self, title: &str, values: &dyn Fn(&Field) -> Option<Column>) -> bool;
}

/// The comparison after a rule's `if`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Condition {
    /// The sum on the left.
    pub left: Vec<RuleTerm>,
    /// How the sums must compare.
    pub comparison: Comparison,
    /// The sum on the right.
    pub right: Vec<RuleTerm>,
    /// Whether the author wrote an amount in dollars.
    pub is_money: bool,
}

/// A number, or a multiple of a stored value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RuleTerm {
    /// The number, or the multiple.
    pub factor: i64,
    /// The object and its key. A key that has no value counts as 0.
    pub field: Option<Field>,
    /// The name that the author wrote for the number, such as `paid`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<Label>,
}

/// An object, and a key of its record.
pub type Field = (NodeId, Label);

/// How the left sum must compare with the right one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, Display, EnumString)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[allow(missing_docs, reason = "the names say it")]
pub enum Comparison {
    #[strum(to_string = "=", serialize = "==")]
    Equal,
    #[strum(to_string = "!=", serialize = "≠")]
    Unequal,
    #[strum(to_string = "<")]
    Less,
    #[strum(to_string = "<=", serialize = "≤")]
    AtMost,
    #[strum(to_string = ">")]
    Greater,
    #[strum(to_string = ">=", serialize = "≥")]
    AtLeast,
}

impl Comparison {
    fn holds(self, left: &[RuleTerm], right: &[RuleTerm], stored: &dyn Fn(&Field) -> i64) -> bool {
        let value = |term: &RuleTerm| {
            i128::from(term.factor) * i128::from(term.field.as_ref().map_or(1, stored))
        };
        let sum = |terms: &[RuleTerm]| terms.iter().map(value).fold(0, i128::saturating_add);
        self.compare(sum(left), sum(right))
    }

    /// Whether `left` compares with `right` in this way.
    pub fn compare(self, left: i128, right: i128) -> bool {
        match self {
            Self::Equal => left == right,
            Self::Unequal => left != right,
            Self::Less => left < right,
            Self::AtMost => left <= right,
            Self::Greater => left > right,
            Self::AtLeast => left >= right,
        }
    }
}

impl StatedRule {
    /// A model's rule or assertion.
    pub fn of_code(title: &str, code: RuleCode, is_at_end: bool) -> Self {
        Self {
            title: title.to_owned(),
            left: Vec::new(),
            comparison: Comparison::Equal,
            right: Vec::new(),
            is_at_end,
            is_money: false,
            condition: None,
            code: Some(Box::new(code)),
        }
    }

    /// Whether a client checks it, on the values that it has seen.
    pub fn is_assertion(&self) -> bool {
        self.code.as_ref().is_some_and(|code| code.expression.is_none())
    }

    /// Every term, including the condition's, with whether its comparison is in dollars.
    fn terms(&self) -> Vec<(&RuleTerm, bool)> {
        let mut sums = vec![(&self.left, self.is_money), (&self.right, self.is_money)];
        if let Some(it) = &self.condition {
            sums.extend([(&it.left, it.is_money), (&it.right, it.is_money)]);
        }
        let mut terms = Vec::new();
        for (sum, is_money) in sums {
            terms.extend(sum.iter().map(|term| (term, is_money)));
        }
        terms
    }

    /// The values that the rule and its condition name, each once.
    pub fn fields(&self) -> Vec<&Field> {
        let mut fields = Vec::from_iter(self.code.iter().flat_map(|code| &code.fields));
        for field in self.terms().into_iter().filter_map(|(term, _)| term.field.as_ref()) {
            if !fields.contains(&field) {
                fields.push(field);
            }
        }
        fields
    }

    /// Whether the rule compares `field` with dollars. A value that an amount multiplies is a count.
    pub fn is_amount(&self, field: &Field) -> bool {
        let mut terms = self.terms();
        terms.retain(|(term, is_money)| *is_money && term.field.as_ref() == Some(field));
        !terms.is_empty() && terms.iter().all(|(term, _)| term.factor.unsigned_abs() == 1)
    }

    /// Why the rule is invalid, if it is.
    pub fn problem(&self) -> Option<String> {
        let (length, n_terms) = (self.title.chars().count(), self.terms().len());
        let is_constant = |left: &[RuleTerm], right: &[RuleTerm]| {
            left.iter().chain(right).all(|term| term.field.is_none())
        };
        if self.title.trim().is_empty() || length > TITLE_LENGTH_MAX {
            Some(format!("the rule's title has {length} characters: use 1 to {TITLE_LENGTH_MAX}"))
        } else if let Some(code) = &self.code {
            let (n_fields, n_bytes) =
                (code.fields.len(), code.expression.as_ref().map_or(0, String::len));
            (n_fields > FIELDS_MAX || n_bytes > EXPRESSION_BYTES_MAX).then(|| {
                format!(
                    "the rule is too large: use at most {EXPRESSION_BYTES_MAX} bytes and {FIELDS_MAX} values"
                )
            })
        } else if n_terms > TERMS_MAX {
            Some(format!("the rule has {n_terms} terms: use at most {TERMS_MAX}"))
        } else {
            let problem = "the rule compares only numbers: name a value, as in ledger.balance";
            (is_constant(&self.left, &self.right)
                || self.condition.as_ref().is_some_and(|it| is_constant(&it.left, &it.right)))
            .then(|| problem.to_owned())
        }
    }

    /// Whether the comparison is true, or the condition false. `value` must give 0 for a key that
    /// has no value.
    pub fn holds(&self, value: impl Fn(&Field) -> i64) -> bool {
        !self.applies(&value) || self.comparison.holds(&self.left, &self.right, &value)
    }

    /// Whether the condition is true, if there is one.
    pub fn applies(&self, value: impl Fn(&Field) -> i64) -> bool {
        self.condition.as_ref().is_none_or(|it| it.comparison.holds(&it.left, &it.right, &value))
    }

    /// The rule's own comparison, and then its condition.
    pub fn comparisons(&self) -> Vec<Condition> {
        let Self { left, comparison, right, is_money, condition, .. } = self.clone();
        let own = Condition { left, comparison, right, is_money };
        [own].into_iter().chain(condition.map(|it| *it)).collect()
    }
}

/// A rule, and what the log has done to it. An index counts the events observed, from 0.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleHistory {
    /// The rule.
    pub rule: StatedRule,
    /// The index of the first event that changed one of its values, or was stopped from doing so.
    pub tested_at: Option<usize>,
    /// The indexes of the events that have changed its values since the first step.
    changes: Vec<usize>,
    /// For an at-end rule, the index of each event with which an ended run went on.
    pub(super) outdated_at: Vec<usize>,
}

/// How a rule stands at an event at which it is false.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Breach {
    /// The rule's position among those stated.
    pub position: usize,
    /// The value of each of its [`fields`](StatedRule::fields).
    pub values: Vec<Option<Column>>,
    /// The indexes of the latest events that changed those values, oldest first.
    pub changes: Vec<usize>,
    /// The index of the event.
    pub index: usize,
}

/// Bounds a [`Breach`], so that a long log costs constant time per event.
const CHANGES_MAX: usize = 4;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Phase {
    #[default]
    Setup,
    Running,
    /// An alarm or a late message can still change a value, and the rules are then judged again.
    Ended,
}

#[derive(Clone, Debug, Default)]
pub(super) struct StatedRules {
    pub(super) all: Vec<RuleHistory>,
    pub(super) judge: Option<Arc<dyn Judge>>,
    /// The fields that have a value. The rules name only a few.
    values: Vec<(Field, Column)>,
    phase: Phase,
}

impl StatedRules {
    /// Returns the rules that are false at `event`, if it changed their values or made them due.
    pub(super) fn observe(&mut self, index: usize, event: &TraceEvent) -> Vec<Breach> {
        let before = self.phase;
        match &event.kind {
            // An interrupted setup runs again.
            TraceKind::RuleStated { rule }
                if self.all.len() < RULES_MAX && self.all.iter().all(|it| it.rule != *rule) =>
            {
                let (rule, changes, outdated_at) = (rule.clone(), Vec::new(), Vec::new());
                self.all.push(RuleHistory { rule, tested_at: None, changes, outdated_at });
            }
            TraceKind::RunEnded => self.phase = Phase::Ended,
            kind if kind.step().is_some() => self.phase = Phase::Running,
            _ => {}
        }
        let changed = self.update_values(event);
        let mut breaches = Vec::new();
        if self.phase == Phase::Setup {
            return breaches;
        }
        for (position, history) in self.all.iter_mut().enumerate() {
            let fields = history.rule.fields();
            let has_changed = fields.iter().any(|field| changed.contains(field));
            if has_changed {
                history.changes.push(index);
            }
            let assertion = assertion_in(event, &history.rule.title);
            let can_judge = history.rule.code.is_none() || self.judge.is_some();
            let is_tested = has_changed || fields.iter().any(|field| is_protected(field, event));
            if can_judge && is_tested || assertion.is_some() {
                history.tested_at.get_or_insert(index);
            }
            let is_due = if history.rule.is_at_end {
                let is_new_result = has_changed || self.phase != before;
                history
                    .outdated_at
                    .extend((is_new_result && before == Phase::Ended).then_some(index));
                is_new_result && self.phase == Phase::Ended
            } else {
                has_changed || before == Phase::Setup
            };
            let value =
                |field: &Field| Some(self.values.iter().find(|it| it.0 == *field)?.1.clone());
            let holds = match (&history.rule.code, &self.judge) {
                _ if history.rule.is_assertion() => assertion != Some(false),
                _ if !is_due => true,
                (None, _) => history.rule.holds(|field| value(field).map_or(0, |it| it.number())),
                (Some(_), judge) => {
                    judge.as_ref().is_none_or(|it| it.holds(&history.rule.title, &value))
                }
            };
            if !holds {
                let values = fields.into_iter().map(value).collect();
                let first = history.changes.len().saturating_sub(CHANGES_MAX);
                let changes = history.changes[first..].to_vec();
                breaches.push(Breach { position, values, changes, index });
            }
        }
        breaches
    }

    /// Returns the fields that `event` has changed.
    fn update_values(&mut self, event: &TraceEvent) -> Vec<Field> {
        let mut changed = Vec::new();
        for field in self.all.iter().flat_map(|history| history.rule.fields()) {
            let Some(stored) = stored_by(event, field) else { continue };
            let position = self.values.iter().position(|(own, _)| own == field);
            let old = position.map(|position| self.values.swap_remove(position).1);
            changed.extend((old != stored).then(|| field.clone()));
            self.values.extend(stored.map(|value| (field.clone(), value)));
        }
        changed
    }
}

/// The value of a field after `event`, if the event shows it. The inner `None` is no value.
fn stored_by(event: &TraceEvent, (object, key): &Field) -> Option<Option<Column>> {
    match &event.kind {
        _ if event.node != *object => None,
        // The record comes with the step's last event, which is the acknowledgment.
        TraceKind::HoldCommitted { balance, .. } if key.as_str() == "balance" => {
            Some(Some(Column::Number(*balance)))
        }
        _ => Some(stored_column(event.record.as_ref()?, key.as_str())),
    }
}

/// Whether the assertion with this title has held each time, if `event` has checked it.
fn assertion_in(event: &TraceEvent, title: &str) -> Option<bool> {
    let TraceKind::JobMoved { state, .. } = &event.kind else { return None };
    state.assertions.iter().filter(|(own, _)| own == title).map(|(_, holds)| *holds).min()
}

/// Whether `event` rejects an update of the field.
fn is_protected((object, own): &Field, event: &TraceEvent) -> bool {
    event.node == *object
        && match &event.kind {
            TraceKind::WriteRefused { key, .. } => key == own,
            // A filter on one column protects the others, and a missing row has none to list.
            TraceKind::RowRejected { columns, .. } => {
                columns.as_ref().is_none_or(|columns| columns.contains_key(own))
            }
            kind => matches!(kind, TraceKind::PrepareRefused { .. }),
        }
}

#[cfg(test)]
mod tests {
    use crate::invariant::{Invariant, check};
    use crate::trace::TraceEvent;

    /// These events as 0.3.0 stores them.
    const STORED: &str = r#"[
        {"seq":1,"at_ms":1,"node":"lab","lamport":0,"local_seq":1,"kind":"rule_stated","rule":{
            "title":"Paid","left":[{"factor":1,"field":["shard/stripe","charged"]}],
            "comparison":"at_least","right":[{"factor":49,"field":null}],
            "is_at_end":true,"is_money":true}},
        {"seq":2,"at_ms":1,"node":"lab","lamport":0,"local_seq":2,"kind":"run_ended"}
    ]"#;

    const STORED_WITH_CONDITION: &str = r#"[
        {"seq":1,"at_ms":1,"node":"lab","lamport":0,"local_seq":1,"kind":"rule_stated","rule":{
            "title":"Paid","left":[{"factor":1,"field":["shard/stripe","charged"]}],
            "comparison":"at_least","right":[{"factor":49,"field":null}],
            "is_at_end":true,"is_money":true,"condition":{
                "left":[{"factor":1,"field":["resource/invoices","status"]}],"comparison":"equal",
                "right":[{"factor":1,"field":null,"name":"paid"}],"is_money":false}}},
        {"seq":2,"at_ms":1,"node":"lab","lamport":0,"local_seq":2,"kind":"run_ended"}
    ]"#;

    /// These events as 0.4.0 stores them.
    const STORED_WITH_CODE: &str = r#"[
        {"seq":1,"at_ms":1,"node":"lab","lamport":0,"local_seq":1,"kind":"rule_stated","rule":{
            "title":"In stock","left":[],"comparison":"equal","right":[],"is_at_end":false,
            "is_money":false,"code":{"expression":null,"fields":[]}}},
        {"seq":2,"at_ms":1,"node":"lab","lamport":0,"local_seq":2,"kind":"rule_stated","rule":{
            "title":"Paid","left":[],"comparison":"equal","right":[],"is_at_end":true,
            "is_money":false,"code":{"expression":"invoice.paid","fields":[["resource/invoice","paid"]]}}},
        {"seq":3,"at_ms":1,"node":"lab","lamport":0,"local_seq":3,"kind":"run_ended"},
        {"seq":4,"at_ms":1,"node":"client/A","lamport":1,"local_seq":1,"kind":"job_moved",
            "turn":"continues","condition":null,"state":{
                "line":9,"n_retries":0,"wakes_at_ms":null,"assertions":[["In stock",false]]}}
    ]"#;

    #[test]
    fn a_stored_rule_judges_its_log() {
        let broken_at = |seq| vec![(Invariant::StatedRules, seq)];
        for (text, expected) in [
            (STORED, broken_at(2)),
            (STORED_WITH_CONDITION, Vec::new()),
            (STORED_WITH_CODE, broken_at(4)),
        ] {
            let log: Vec<TraceEvent> = serde_json::from_str(text).unwrap();
            let found = check(&log).into_iter().map(|it| (it.invariant, it.seq));
            assert_eq!(Vec::from_iter(found), expected);
            let stored: serde_json::Value = serde_json::from_str(text).unwrap();
            assert_eq!(serde_json::to_value(&log).unwrap(), stored);
        }
    }
}
