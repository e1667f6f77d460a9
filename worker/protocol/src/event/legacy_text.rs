//! What logs of earlier releases say in words only.
//!
//! Releases before these members wrote a step as `step: first`, and the token of a request into
//! its one line. Their logs, their pages and programs written for them are still about, so the
//! words stay beside the members. Where a member is missing it is read from them here, and
//! nowhere else.

use super::TraceKind;
use super::request_params::Asked;
use crate::control::{Fault, FaultAction};
use crate::ids::{FencingToken, Label, Value};
use crate::shard::Op;
use crate::transaction::{Leg, Legs};

const STEP: &str = "step: ";
const VARIANT: &str = "variant: ";

/// What a remark is there for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remark<'a> {
    /// A step of the script begins: its id.
    Step(&'a str),
    /// The script is played in this variant.
    Variant(&'a str),
    /// It is there to be read.
    Text(&'a str),
}

impl TraceKind {
    /// The remark with which a step of a script begins.
    pub fn step_begun(id: &str) -> Self {
        let text = format!("{STEP}{id}");
        Self::Noted { text, step: Some(id.to_owned()), variant: None, outcome: None, program: None }
    }

    /// The remark that says in which variant a script is played.
    pub fn variant_chosen(id: &str) -> Self {
        let text = format!("{VARIANT}{id}");
        Self::Noted { text, step: None, variant: Some(id.to_owned()), outcome: None, program: None }
    }

    /// A remark for people.
    pub fn noted(text: String) -> Self {
        Self::Noted { text, step: None, variant: None, outcome: None, program: None }
    }

    /// What a client has found out without asking: `valid`, `no_route`.
    pub fn found_out(text: String, outcome: &str) -> Self {
        Self::Noted {
            text,
            step: None,
            variant: None,
            outcome: Some(outcome.to_owned()),
            program: None,
        }
    }

    /// What this remark is there for; nothing if it is none.
    pub fn remark(&self) -> Option<Remark<'_>> {
        let Self::Noted { text, step, variant, .. } = self else { return None };
        let step = step.as_deref().or_else(|| text.strip_prefix(STEP));
        let variant = variant.as_deref().or_else(|| text.strip_prefix(VARIANT));
        Some(match (step, variant) {
            (Some(id), _) => Remark::Step(id),
            (None, Some(id)) => Remark::Variant(id),
            (None, None) => Remark::Text(text),
        })
    }

    /// The step that begins here.
    pub fn step(&self) -> Option<&str> {
        if let Some(Remark::Step(id)) = self.remark() { Some(id) } else { None }
    }

    /// What a client has concluded by itself, as a script calls it.
    pub fn conclusion(&self) -> Option<&str> {
        match self {
            Self::ClientRefrained { .. } => Some("expired"),
            Self::MajorityGained { .. } => Some("majority"),
            Self::MajorityMissed { .. } => Some("no_majority"),
            Self::Noted { outcome: Some(outcome), .. } => Some(outcome),
            Self::Noted { text, .. } if text.starts_with("by its ") => Some("valid"),
            Self::Noted { text, .. } if text.starts_with("there is no way ") => Some("no_route"),
            _ => None,
        }
    }

    /// What a request is about; nothing if this is not the sending of one.
    pub fn asked(&self) -> Option<Asked> {
        let Self::RequestSent { summary, asked, .. } = self else { return None };
        Some(asked.clone().unwrap_or_else(|| asked_in(summary)))
    }

    /// The faults that are in force from here on; nothing if this sets none.
    pub fn faults_in_force(&self) -> Option<Vec<Fault>> {
        let Self::FaultsSet { faults, in_force } = self else { return None };
        let in_words = || faults.iter().filter_map(|words| fault_in(words)).collect();
        Some(in_force.clone().unwrap_or_else(in_words))
    }
}

/// `write balance = 95 · token 33`, `add a + 5`, `run alice -30, bob +30`
fn asked_in(summary: &str) -> Asked {
    let words: Vec<&str> = summary.split(' ').collect();
    let token = words
        .iter()
        .position(|word| *word == "token")
        .and_then(|at| FencingToken::try_from(words.get(at + 1)?.parse::<u64>().ok()?).ok());
    let op = match words[..] {
        [verb @ ("put" | "add"), key, _, number] => op_in(verb, key, number),
        _ => None,
    };
    let key = match words[..] {
        ["write" | "read", key, ..] => Label::try_from(key).ok(),
        _ => None,
    };
    let legs = summary.strip_prefix("run ").and_then(|legs| {
        let legs = legs.split(", ").map(leg_in).collect::<Option<Vec<_>>>()?;
        Legs::try_from(legs).ok()
    });
    Asked { token, key, op, legs }
}

fn op_in(verb: &str, key: &str, number: &str) -> Option<Op> {
    let key = Label::try_from(key).ok()?;
    let number = Value::try_from(number.parse::<i64>().ok()?).ok()?;
    Some(if verb == "put" {
        Op::Put { key, value: number }
    } else {
        Op::Add { key, amount: number }
    })
}

/// `alice -30`
fn leg_in(words: &str) -> Option<Leg> {
    let (account, delta) = words.split_once(' ')?;
    let delta = Value::try_from(delta.parse::<i64>().ok()?).ok()?;
    Some(Leg { account: account.try_into().ok()?, delta })
}

/// `unreachable: * from B, once`: that an object cannot be reached, and by whom, is all that was
/// ever read from it.
fn fault_in(words: &str) -> Option<Fault> {
    let message = words.strip_prefix("unreachable: ")?;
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
    fn a_remark_of_an_earlier_release_is_understood() {
        let noted = |text: &str| read(&format!(r#"{{"kind":"noted","text":"{text}"}}"#));
        assert_eq!(noted("step: first").remark(), Some(Remark::Step("first")));
        assert_eq!(noted("variant: published").remark(), Some(Remark::Variant("published")));
        assert_eq!(noted("a word").remark(), Some(Remark::Text("a word")));
        let looked = "by its own clock, orders is A's for 2 s more";
        assert_eq!(noted(looked).conclusion(), Some("valid"));
        assert_eq!(noted("there is no way through gateway").conclusion(), Some("no_route"));
        assert_eq!(noted("step: first").conclusion(), None);
    }

    #[test]
    fn the_words_are_for_people_once_there_are_members() {
        let begun = read(r#"{"kind":"noted","text":"The first one","step":"first"}"#);
        assert_eq!(begun.step(), Some("first"));
        let sent = r#"{"kind":"request_sent","to":"lease/a","operation":"renew",
            "summary":"keep token 4 please","asked":{"token":5}}"#;
        let token = read(sent).asked().and_then(|asked| asked.token);
        assert_eq!(token.map(FencingToken::get), Some(5));
    }

    #[test]
    fn a_request_of_an_earlier_release_is_read_from_its_line() {
        let asked = |summary: &str| {
            let sent = format!(
                r#"{{"kind":"request_sent","to":"lease/a","operation":"x","summary":"{summary}"}}"#
            );
            read(&sent).asked().expect("a request")
        };
        let write = asked("write balance = 95 · token 33");
        assert_eq!(write.token.map(FencingToken::get), Some(33));
        assert_eq!(write.key.as_ref().map(Label::as_str), Some("balance"));
        let Some(Op::Add { key, amount }) = asked("add a + 5").op else { panic!("an addition") };
        assert_eq!((key.as_str(), amount.get()), ("a", 5));
        let legs = asked("run alice-2 -30, bob +30").legs.expect("two legs");
        assert_eq!(legs.as_slice()[0].account.as_str(), "alice-2");
        assert_eq!(asked("acquire for 2 s"), Asked::default());
        assert_eq!(asked("run alice"), Asked::default());
    }

    #[test]
    fn who_was_cut_off_is_read_from_the_line_of_a_fault() {
        let set = read(r#"{"kind":"faults_set","faults":["unreachable: * from B, once","x"]}"#);
        let faults = set.faults_in_force().expect("faults");
        let [Fault { from: Some(from), message, .. }] = &faults[..] else { panic!("{faults:?}") };
        assert_eq!((from.as_str(), message.as_str()), ("B", "*"));
    }
}
