//! Evaluates a script's assertions against replies and the event log.

use core::fmt;
use std::rc::Rc;

use protocol::ids::ObjectKind;
use protocol::invariant::{Invariant, Violation};
use protocol::object::Reply;
use protocol::trace::{TraceEvent, TraceKind};
use serde_json::{Map, Value as Json};

use super::Runner;
use crate::client::Outcome;
use crate::driver::Driver;
use crate::{Declarations, Expectation, FieldExpected, ReplyExpected, Term, Value};
use protocol::trace::field::{FieldValue, count, record_field};

/// How long to wait for an assertion about the log to pass. Alarm and crash events reach the log
/// slightly after the reply.
pub(super) const LOG_TIMEOUT_MS: u64 = 1_500;
/// The log polling interval for drivers that have no event stream.
pub(super) const LOG_POLL_MS: u64 = 100;
/// New events extend a timeout, up to this multiple of it.
const MAX_TIMEOUT_FACTOR: u64 = 5;

/// The result of one assertion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Check {
    /// The line number in the script, starting at 1.
    pub line: usize,
    /// What was expected, as text.
    pub expected: String,
    /// The actual value, as text.
    pub found: String,
    /// Whether the assertion passed.
    pub met: bool,
}

impl Check {
    /// For `expect object.field=value`, the value that the field had. `found` has the same syntax.
    pub fn found_value(&self) -> &str {
        self.found.split_once('=').map_or(&self.found, |(_, value)| value)
    }
}

impl fmt::Display for Check {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: expected `{}`, found `{}`", self.line, self.expected, self.found)
    }
}

pub(super) fn check_reply(
    declarations: &Declarations,
    expected: &ReplyExpected,
    outcome: Option<&Outcome>,
    number: impl Fn(&Value) -> Result<i64, String>,
) -> Check {
    let fields = match outcome {
        Some(Outcome::Reply(reply)) => reply_fields(reply),
        Some(Outcome::Counted { tally, .. }) => vec![
            ("n_locked".to_owned(), count(tally.n_locked)),
            ("n_servers".to_owned(), count(tally.n_servers)),
        ],
        _ => Vec::new(),
    };
    let word = outcome.map_or("no reply", Outcome::word);
    let mut found = word.to_owned();
    let mut met = word == expected.outcome;
    for (name, want) in &expected.fields {
        let actual = fields.iter().find(|(field, _)| field == name).map(|(_, value)| value);
        met &= actual.is_some_and(|actual| field_matches(actual, want, &number));
        let actual = actual.map(|actual| found_text(declarations, actual, want));
        found += &actual.map_or(format!(" without {name}"), |actual| format!(" {name}={actual}"));
    }
    Check { line: expected.number, expected: expected.to_string(), found, met }
}

fn field_matches(
    actual: &FieldValue,
    want: &FieldExpected,
    number: impl Fn(&Value) -> Result<i64, String>,
) -> bool {
    match (actual, want) {
        (FieldValue::Nothing, _) if let Some((_, number)) = expected_name(want) => number == 0,
        // A lock's value is text, which can equal a name.
        (FieldValue::Word(actual), _) if let Some((name, _)) = expected_name(want) => {
            actual == name
        }
        (FieldValue::Number(actual), FieldExpected::Number(want)) => number(want) == Ok(*actual),
        (FieldValue::Word(actual), FieldExpected::Word(want)) => actual == want,
        (FieldValue::Nothing, FieldExpected::Word(want)) => want == "nothing",
        _ => false,
    }
}

fn expected_name(want: &FieldExpected) -> Option<(&str, i64)> {
    let FieldExpected::Number(value) = want else { return None };
    let [(_, Term::Name(name, number))] = value.terms.as_slice() else { return None };
    Some((name.as_str(), *number))
}

/// The value that was found, by its name if a name was expected.
fn found_text(declarations: &Declarations, actual: &FieldValue, want: &FieldExpected) -> String {
    let name = expected_name(want).and_then(|(name, _)| {
        let (key, _) = declarations.named_value(name)?;
        let index = match actual {
            FieldValue::Number(number) => usize::try_from(*number).ok()?,
            FieldValue::Nothing => 0,
            FieldValue::Word(_) => return None,
        };
        declarations.names_of(key.as_str())?.get(index)
    });
    name.map_or(actual.to_string(), ToString::to_string)
}

/// Flattens a reply's JSON into named values. Outer fields come before nested ones.
fn reply_fields(reply: &Reply) -> Vec<(String, FieldValue)> {
    fn flatten(object: Map<String, Json>, fields: &mut Vec<(String, FieldValue)>) {
        let mut nested = Vec::new();
        for (name, value) in object {
            match value {
                Json::Object(object) => nested.push(object),
                Json::String(word) => fields.push((name, FieldValue::Word(word))),
                Json::Bool(value) => fields.push((name, FieldValue::Word(value.to_string()))),
                Json::Null => fields.push((name, FieldValue::Nothing)),
                other => {
                    fields.extend(other.as_i64().map(|number| (name, FieldValue::Number(number))))
                }
            }
        }
        nested.into_iter().for_each(|object| flatten(object, fields));
    }
    let mut fields = Vec::new();
    if let Ok(Json::Object(object)) = serde_json::to_value(reply) {
        flatten(object, &mut fields);
    }
    fields
}

impl<D: Driver + 'static> Runner<D> {
    /// Evaluates an assertion, allowing a short time for the log to catch up.
    pub(super) async fn check(&mut self, expectation: &Expectation) -> Result<Check, String> {
        self.check_within(expectation, LOG_TIMEOUT_MS).await
    }

    /// Re-evaluates an assertion until it passes or the log has been idle for `within_ms`. New
    /// events extend the wait, up to [`MAX_TIMEOUT_FACTOR`] times, to tolerate an overloaded host.
    pub(super) async fn check_within(
        &mut self,
        expectation: &Expectation,
        within_ms: u64,
    ) -> Result<Check, String> {
        self.await_log(within_ms, |runner| runner.compare(expectation).0).await?;
        let (met, found) = self.compare(expectation);
        Ok(Check { line: 0, expected: format!("expect {expectation}"), found, met })
    }

    /// Reads the log until `is_done`, or until it has been quiet for `within_ms`.
    pub(super) async fn await_log(
        &mut self,
        within_ms: u64,
        is_done: impl Fn(&Self) -> bool,
    ) -> Result<(), String> {
        let max_deadline_ms = self.driver.now_ms() + within_ms * MAX_TIMEOUT_FACTOR;
        let mut deadline_ms = self.driver.now_ms() + within_ms;
        let mut n_events = self.log.len();
        loop {
            self.read_log().await?;
            let now_ms = self.driver.now_ms();
            if self.log.len() > n_events {
                n_events = self.log.len();
                deadline_ms = (now_ms + within_ms).min(max_deadline_ms);
            }
            if now_ms >= deadline_ms || is_done(self) {
                return Ok(());
            }
            self.await_events(deadline_ms, LOG_POLL_MS).await;
        }
    }

    /// Waits for new events until `deadline_ms`. If the driver has no event stream, sleeps for
    /// `poll_ms` instead.
    pub(super) async fn await_events(&mut self, deadline_ms: u64, poll_ms: u64) {
        let last_seq = self.log.last().map_or(0, |event| event.seq);
        let within_ms = deadline_ms.saturating_sub(self.driver.now_ms());
        let driver = Rc::clone(&self.driver);
        if !self.while_polling(driver.wait_for_events(last_seq, within_ms)).await {
            self.sleep(poll_ms).await;
        }
    }

    pub(super) async fn read_log(&mut self) -> Result<(), String> {
        let last_seq = self.log.last().map_or(0, |event| event.seq);
        let driver = Rc::clone(&self.driver);
        let events = self.while_polling(driver.log_after(last_seq)).await?;
        // Another caller, such as `curl`, may have advanced a held object.
        for marker in events.iter().filter(|event| event.kind.is_time_marker()) {
            self.advance_clients(marker.at_ms);
        }
        self.log.extend(events);
        Ok(())
    }

    pub(super) fn compare(&self, expectation: &Expectation) -> (bool, String) {
        match expectation {
            Expectation::Broken(wanted) => self.compare_invariants(Some((*wanted, false))),
            Expectation::Holds(wanted) => self.compare_invariants(Some((*wanted, true))),
            Expectation::AllHold => self.compare_invariants(None),
            Expectation::Field { object, field, value } => {
                let actual = match self.log.record(object) {
                    Some(record) => record_field(record, field),
                    None if object.object_kind() == Some(ObjectKind::Provider) => count(0),
                    None => FieldValue::Nothing,
                };
                let met = field_matches(&actual, value, |value| self.number(value));
                let actual = found_text(&self.script.declarations, &actual, value);
                (met, format!("{}.{field}={actual}", object.name()))
            }
        }
    }

    /// `expected` is one invariant and whether it must hold. Without it, all of them must.
    fn compare_invariants(&self, expected: Option<(Invariant, bool)>) -> (bool, String) {
        let logged = self.log.checkers(expected.map(|(wanted, _)| wanted));
        // An assertion in the last step comes before the logged end.
        let ended = self.log.last().filter(|_| self.is_due_to_end()).map(|last| {
            let mut checkers = logged.clone();
            checkers.observe(&TraceEvent { kind: TraceKind::RunEnded, ..last.clone() });
            checkers
        });
        let checkers = ended.as_ref().unwrap_or(&logged);
        let violations = checkers.violations().iter().filter(|violation| {
            violation.breach.as_ref().is_none_or(|it| checkers.stands_after(it, usize::MAX))
        });
        let broken =
            |wanted: Invariant| violations.clone().find(|violation| violation.invariant == wanted);
        let describe =
            |violation: &Violation| format!("event {}: {}", violation.seq, violation.sentence);
        match expected {
            Some((wanted, expects_holds)) => {
                let name = wanted.keyword();
                match broken(wanted) {
                    Some(violation) => (!expects_holds, describe(violation)),
                    None if checkers.has_checked(wanted) => {
                        (expects_holds, format!("{name} holds"))
                    }
                    None => (
                        false,
                        format!("{name} is not checked: it needs {}", wanted.checked_from()),
                    ),
                }
            }
            None => match violations.clone().find(|it| !it.invariant.is_opt_in()) {
                Some(violation) => (false, describe(violation)),
                None if checkers.relevant().next().is_none() => {
                    (false, "nothing is checked: no invariant applies to this run".to_owned())
                }
                None => (true, "all checked invariants hold".to_owned()),
            },
        }
    }
}
