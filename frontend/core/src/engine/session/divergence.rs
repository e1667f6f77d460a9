//! Detects when a run no longer matches its script, for example because another program sent
//! requests to its lab.
//!
//! Invariant: a lesson's first mismatch is recorded as a note in the lab's event log. Every view of
//! the lab reads it from there, so a reloaded page and a room's attendees agree with the page that
//! ran the step.

use std::collections::BTreeMap;

use lessons::lesson::Lesson;
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{Code, Marker, TraceEvent};
use script::client::Outcome;
use script::driver::Driver;
use script::runner::{Check, CommandReport, Runner, StepReport};
use script::{Command, Declarations, Expectation, ReplyExpected, Step};

/// The first mismatch between a run and its script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Divergence {
    /// The step that exposed it, from 1.
    pub step: usize,
    /// A sentence for the learner, with names in backticks.
    pub reason: String,
}

/// The outcome that the right answer predicts, by question id.
pub type AnswerKey = BTreeMap<String, String>;

pub fn answer_key(lesson: &Lesson) -> AnswerKey {
    let questions = lesson.steps.iter().flat_map(|step| &step.predictions);
    let mut key = AnswerKey::new();
    key.extend(questions.filter(|question| !question.is_repair()).filter_map(|question| {
        let right = question.options.iter().find(|option| option.right)?;
        Some((question.id.clone(), right.outcome.clone()))
    }));
    key
}

/// The recorded reason, if this event is a divergence note.
pub fn reason(event: &TraceEvent) -> Option<&str> {
    if let Marker::Divergence(reason) = event.kind.marker()? { Some(reason) } else { None }
}

/// Finds the first divergence note. `step_starts` holds the index of each step's first event.
pub fn find<'a>(
    log: impl Iterator<Item = &'a TraceEvent>,
    step_starts: &[usize],
) -> Option<Divergence> {
    log.enumerate().find_map(|(index, event)| {
        let reason = reason(event)?.to_owned();
        Some(Divergence { step: step_starts.partition_point(|start| *start < index), reason })
    })
}

/// Appends a divergence note to the lab's log.
pub async fn record<D: Driver + 'static>(runner: &mut Runner<D>, reason: &str) {
    // If sending fails, the runner keeps the note and sends it with its next request.
    let _ = runner.log_divergence(reason).await;
}

/// Describes a step's first failed check, or else an outcome that contradicts the right answer.
pub fn mismatch(
    step: &Step,
    report: &StepReport,
    declarations: &Declarations,
    answer: Option<&str>,
) -> Option<String> {
    for command in &report.commands {
        if let Some(check) = command.checks.iter().find(|check| !check.met) {
            return Some(describe(step, command, check, declarations));
        }
    }
    let (expected, found) = (answer?, report.answer.as_deref().unwrap_or("no reply"));
    (expected != found)
        .then(|| format!("The outcome should have been `{expected}`, but it was `{found}`."))
}

fn describe(
    step: &Step,
    command: &CommandReport,
    check: &Check,
    declarations: &Declarations,
) -> String {
    let line = step.lines.iter().find(|line| line.number == command.line);
    let mut replies = line.iter().flat_map(|line| &line.replies);
    if let Some(expected) = replies.find(|reply| reply.number == check.line) {
        return describe_response(expected, command.outcome.as_ref(), check);
    }
    let Some(Command::Expect(expectation)) = line.map(|line| &line.command) else {
        return format!("The script expected `{}`, but found `{}`.", check.expected, check.found);
    };
    match expectation {
        Expectation::AllHold => {
            "Every invariant should have held, but one was violated.".to_owned()
        }
        Expectation::Holds(invariant) => {
            format!("The invariant “{}” should have held, but it was violated.", invariant.label())
        }
        Expectation::Broken(invariant) => {
            format!(
                "The script expected a violation of “{}”, but there was none.",
                invariant.label()
            )
        }
        Expectation::Field { object, field, value } => {
            let kind = object.object_kind().map_or("object", ObjectKind::as_str);
            let object = format!("{kind} `{}`", object.name());
            let is_transaction = |node: &NodeId| {
                node.object_kind() == Some(ObjectKind::Transaction) && node.name() == *field
            };
            let subject = if declarations.objects.iter().any(is_transaction) {
                "Transaction"
            } else {
                "Field"
            };
            let found = match check.found_value() {
                "nothing" | "none" => "there was no record of it".to_owned(),
                found => format!("it was `{found}`"),
            };
            format!("{subject} `{field}` at {object} should have been `{value}`, but {found}.")
        }
    }
}

/// Mentions a response's fields only if its outcome was the expected one.
fn describe_response(expected: &ReplyExpected, outcome: Option<&Outcome>, check: &Check) -> String {
    let wanted = &expected.outcome;
    match outcome.filter(|outcome| !matches!(outcome, Outcome::Silence)).map(Outcome::code) {
        None => format!("The response should have been `{wanted}`, but none arrived."),
        Some(Code::NoStore) => "The external store did not respond.".to_owned(),
        Some(found) if found.as_str() == wanted => {
            let fields = expected.fields.iter().map(|(name, value)| format!("{name}={value}"));
            let fields = fields.collect::<Vec<_>>().join(" ");
            format!("The response should have had `{fields}`, but it was `{}`.", check.found)
        }
        Some(found) => format!("The response should have been `{wanted}`, but it was `{found}`."),
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use protocol::rules::Preset;
    use script::parse;
    use script::sim_driver::{SimDriver, block_on};

    use super::*;

    /// Opens an account, runs `lines` in the same step, and describes the mismatch.
    fn mismatch_after(lines: &str, answer: Option<&str>) -> Option<String> {
        let text = format!(
            "clients A\naccount alice\ntransaction gift\nstep one \"One\"\npredict one\n\
             A open alice balance=100\n{lines}"
        );
        let driver = Rc::new(SimDriver::new(0, Preset::Repaired));
        let mut runner = Runner::new(parse(&text).expect("a script"), "", driver);
        let step = runner.next_step().cloned().expect("a step");
        let report = block_on(runner.run_step()).expect("it runs").expect("a step");
        mismatch(&step, &report, &runner.script().declarations, answer)
    }

    #[test]
    fn failed_checks_are_described_in_sentences() {
        for (line, sentence) in [
            (
                "expect alice.gift=prepared",
                "Transaction `gift` at account `alice` should have been `prepared`, but there was \
                 no record of it.",
            ),
            (
                "expect alice.balance=70",
                "Field `balance` at account `alice` should have been `70`, but it was `100`.",
            ),
            ("-> aborted", "The response should have been `aborted`, but it was `opened`."),
            (
                "-> opened balance=70",
                "The response should have had `balance=70`, but it was `opened balance=100`.",
            ),
            (
                "expect broken agreement",
                "The script expected a violation of “agreement”, but there was none.",
            ),
        ] {
            assert_eq!(mismatch_after(line, None).as_deref(), Some(sentence));
        }
    }

    #[test]
    fn an_unexpected_outcome_is_a_mismatch_even_if_every_check_passes() {
        assert_eq!(mismatch_after("", Some("opened")), None);
        assert!(mismatch_after("", Some("aborted")).is_some());
    }
}
