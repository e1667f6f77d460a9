//! The only code that reads data out of an event's display text.
//!
//! A stored event or a client's event may hold some data only as text: a step as `step: first`, or
//! a request's token inside its summary. The accessors here prefer the structured field, and parse
//! the text if it is missing, so callers see one shape. [`summary`] decodes the data that has no
//! structured field.

mod summary;

pub use summary::MessageParams;

use super::request_params::RequestParams;
use super::{Code, TraceKind};
use crate::control::{Fault, FaultAction};
use crate::ids::{FencingToken, Label, Value};
use crate::shard::Op;
use crate::transaction::{Leg, Legs};

const STEP: &str = "step: ";
const VARIANT: &str = "variant: ";
/// The `outcome` of a note whose text must not be parsed.
const VERBATIM: &str = "verbatim";
/// The `outcome` of a time marker.
const TIME_HELD: &str = "time_held";

/// The meaning of a [`TraceKind::Noted`] event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Annotation<'a> {
    /// The script step with this ID starts.
    Step(&'a str),
    /// The script runs in the variant with this ID.
    Variant(&'a str),
    /// Free text for display.
    Text(&'a str),
}

impl TraceKind {
    /// The annotation that marks the start of a script step, with the keyword of the `outcome` that
    /// an experiment sets out to show.
    pub fn step_begun(id: &str, outcome: Option<&str>) -> Self {
        let (text, step) = (format!("{STEP}{id}"), Some(id.to_owned()));
        Self::Noted { text, step, variant: None, outcome: outcome.map(Into::into), program: None }
    }

    /// The annotation that names the variant being run.
    pub fn variant_chosen(id: &str) -> Self {
        let text = format!("{VARIANT}{id}");
        Self::Noted { text, step: None, variant: Some(id.to_owned()), outcome: None, program: None }
    }

    /// The annotation that holds its node's clock at the event's `at_ms`. See [`HoldTime`](crate::control::HoldTime).
    pub fn time_marker() -> Self {
        Self::noted_with_outcome("the clock is held at this time".to_owned(), TIME_HELD)
    }

    /// Whether this is a [`Self::time_marker`].
    pub fn is_time_marker(&self) -> bool {
        matches!(self, Self::Noted { outcome: Some(outcome), step: None, .. } if outcome == TIME_HELD)
    }

    /// A free-text annotation.
    pub fn noted(text: String) -> Self {
        Self::Noted { text, step: None, variant: None, outcome: None, program: None }
    }

    /// A user's note. It stays free text even if it reads like a marker, as `step: two` does.
    pub fn user_note(text: &str) -> Self {
        let plain = Self::noted(text.to_owned());
        let is_ambiguous = plain.annotation() != Some(Annotation::Text(text))
            || plain.conclusion().is_some()
            || plain.divergence().is_some();
        if is_ambiguous { Self::noted_with_outcome(text.to_owned(), VERBATIM) } else { plain }
    }

    fn is_verbatim(&self) -> bool {
        matches!(self, Self::Noted { outcome: Some(outcome), step: None, .. } if outcome == VERBATIM)
    }

    /// An annotation with the result of a client's local check, such as `valid` or `no_route`.
    pub fn noted_with_outcome(text: String, outcome: &str) -> Self {
        Self::Noted {
            text,
            step: None,
            variant: None,
            outcome: Some(outcome.to_owned()),
            program: None,
        }
    }

    /// The meaning of a `Noted` event; `None` for any other event.
    pub fn annotation(&self) -> Option<Annotation<'_>> {
        let Self::Noted { text, step, variant, .. } = self else { return None };
        if self.is_verbatim() {
            return Some(Annotation::Text(text));
        }
        let step = step.as_deref().or_else(|| text.strip_prefix(STEP));
        let variant = variant.as_deref().or_else(|| text.strip_prefix(VARIANT));
        Some(match (step, variant) {
            (Some(id), _) => Annotation::Step(id),
            (None, Some(id)) => Annotation::Variant(id),
            (None, None) => Annotation::Text(text),
        })
    }

    /// The ID of the script step that starts at this event.
    pub fn step(&self) -> Option<&str> {
        if let Some(Annotation::Step(id)) = self.annotation() { Some(id) } else { None }
    }

    /// The outcome that the experiment which starts at this event sets out to show.
    pub fn step_outcome(&self) -> Option<&str> {
        let Self::Noted { step: Some(_), outcome, .. } = self else { return None };
        outcome.as_deref()
    }

    /// The outcome that a client determined locally, as its script keyword.
    pub fn conclusion(&self) -> Option<Code> {
        match self {
            _ if self.is_verbatim() || self.is_time_marker() => None,
            Self::ClientRefrained { .. } => Some(Code::Expired),
            Self::MajorityGained { .. } => Some(Code::Majority),
            Self::MajorityMissed { .. } => Some(Code::NoMajority),
            Self::Noted { outcome: Some(outcome), step: None, .. } => Some(outcome.as_str().into()),
            Self::Noted { text, .. } if text.starts_with("by its ") => Some(Code::Valid),
            Self::Noted { text, .. } if text.starts_with("there is no way ") => Some(Code::NoRoute),
            _ => None,
        }
    }

    /// The parameters of a `RequestSent` event; `None` for any other event.
    pub fn request_params(&self) -> Option<RequestParams> {
        let Self::RequestSent { summary, params, .. } = self else { return None };
        Some(params.clone().unwrap_or_else(|| parse_params(summary)))
    }

    /// The active faults after a `FaultsSet` event; `None` for any other event.
    pub fn faults_in_force(&self) -> Option<Vec<Fault>> {
        let Self::FaultsSet { faults, in_force } = self else { return None };
        let parse_summaries = || faults.iter().filter_map(|summary| parse_fault(summary)).collect();
        Some(in_force.clone().unwrap_or_else(parse_summaries))
    }
}

/// Parses a summary such as `write balance = 95 · token 33`, `add a + 5` or
/// `run alice -30, bob +30`.
fn parse_params(summary: &str) -> RequestParams {
    let words: Vec<&str> = summary.split(' ').collect();
    let token = words
        .iter()
        .position(|word| *word == "token")
        .and_then(|at| FencingToken::try_from(words.get(at + 1)?.parse::<u64>().ok()?).ok());
    let op = match words[..] {
        [verb @ ("put" | "add"), key, _, number] => parse_op(verb, key, number),
        _ => None,
    };
    let key = match words[..] {
        ["write" | "read", key, ..] => Label::try_from(key).ok(),
        _ => None,
    };
    let legs = summary.strip_prefix("run ").and_then(|legs| {
        let legs = legs.split(", ").map(parse_leg).collect::<Option<Vec<_>>>()?;
        Legs::try_from(legs).ok()
    });
    RequestParams { token, key, op, legs }
}

fn parse_op(verb: &str, key: &str, number: &str) -> Option<Op> {
    let key = Label::try_from(key).ok()?;
    let number = Value::try_from(number.parse::<i64>().ok()?).ok()?;
    Some(if verb == "put" {
        Op::Put { key, value: number }
    } else {
        Op::Add { key, amount: number }
    })
}

/// Parses a leg such as `alice -30`.
fn parse_leg(text: &str) -> Option<Leg> {
    let (account, delta) = text.split_once(' ')?;
    let delta = Value::try_from(delta.parse::<i64>().ok()?).ok()?;
    Some(Leg { account: account.try_into().ok()?, delta })
}

/// Parses a summary such as `unreachable: * from B, once`. Only the message and the sender of an
/// `unreachable` fault are recovered, because readers of old logs need nothing else.
fn parse_fault(text: &str) -> Option<Fault> {
    let message = text.strip_prefix("unreachable: ")?;
    let message = message.split(", ").next()?;
    let (message, from) = message.split_once(" from ").unwrap_or((message, ""));
    let from = Label::try_from(from).ok();
    Some(Fault { from, ..Fault::new(FaultAction::Unreachable, message) })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(json: &str) -> TraceKind {
        serde_json::from_str(json).expect("an event of an earlier release")
    }

    #[test]
    fn annotations_are_parsed_from_text() {
        let noted = |text: &str| read(&format!(r#"{{"kind":"noted","text":"{text}"}}"#));
        assert_eq!(noted("step: first").annotation(), Some(Annotation::Step("first")));
        assert_eq!(
            noted("variant: published").annotation(),
            Some(Annotation::Variant("published"))
        );
        assert_eq!(noted("a word").annotation(), Some(Annotation::Text("a word")));
        let clock_check = "by its own clock, orders is A's for 2 s more";
        assert_eq!(noted(clock_check).conclusion(), Some(Code::Valid));
        assert_eq!(noted("there is no way through gateway").conclusion(), Some(Code::NoRoute));
        assert_eq!(noted("step: first").conclusion(), None);
    }

    #[test]
    fn structured_fields_take_precedence_over_text() {
        let begun = read(r#"{"kind":"noted","text":"The first one","step":"first"}"#);
        assert_eq!(begun.step(), Some("first"));
        let sent = r#"{"kind":"request_sent","to":"lease/a","operation":"renew",
            "summary":"keep token 4 please","asked":{"token":5}}"#;
        let token = read(sent).request_params().and_then(|params| params.token);
        assert_eq!(token.map(FencingToken::get), Some(5));
    }

    #[test]
    fn request_params_are_parsed_from_the_summary() {
        let params = |summary: &str| {
            let sent = format!(
                r#"{{"kind":"request_sent","to":"lease/a","operation":"x","summary":"{summary}"}}"#
            );
            read(&sent).request_params().expect("a request")
        };
        let write = params("write balance = 95 · token 33");
        assert_eq!(write.token.map(FencingToken::get), Some(33));
        assert_eq!(write.key.as_ref().map(Label::as_str), Some("balance"));
        let Some(Op::Add { key, amount }) = params("add a + 5").op else { panic!("an addition") };
        assert_eq!((key.as_str(), amount.get()), ("a", 5));
        let legs = params("run alice-2 -30, bob +30").legs.expect("two legs");
        assert_eq!(legs.as_slice()[0].account.as_str(), "alice-2");
        assert_eq!(params("acquire for 2 s"), RequestParams::default());
        assert_eq!(params("run alice"), RequestParams::default());
    }

    #[test]
    fn a_partition_is_parsed_from_the_fault_summary() {
        let set = read(r#"{"kind":"faults_set","faults":["unreachable: * from B, once","x"]}"#);
        let faults = set.faults_in_force().expect("faults");
        let [Fault { from: Some(from), message, .. }] = &faults[..] else { panic!("{faults:?}") };
        assert_eq!((from.as_str(), message.as_str()), ("B", "*"));
    }
}
