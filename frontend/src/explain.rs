//! Why a request was refused, and what would have happened without the rule.
//!
//! The second part is not told but computed: the machine is restored from the last
//! record before the event, the deciding rule is switched off, and the same input is
//! given to it again. What it then does is what the page says. Where the event does not
//! carry enough to rebuild the input, nothing is claimed.

use protocol::ids::{NodeId, ObjectKind};
use protocol::rules::RuleValue;
use protocol::trace::{DecidedBy, TraceEvent};

use crate::kinds;
use crate::kinds::rerun::Rerun;
use crate::kinds::rule_info::Meaning;
use crate::narration;
use crate::playback::rejection::refusal;
use crate::playback::{Object, Playback, Snapshot};
use crate::wording::named;

pub mod excerpt;

/// A refusal, explained.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rejection {
    /// Position of the event in the log.
    pub index: usize,
    /// The heading, with names in backticks.
    pub title: String,
    /// Who refused.
    pub node: NodeId,
    /// What came: label and value, `token` and `33`.
    pub presented: (String, String),
    /// What the object knew: `high-water mark` and `34`.
    pub known: (String, String),
    /// The rule as the object has it, `guard`.
    pub rule: String,
    /// Its name and what it says.
    pub meaning: Meaning,
    /// What the same machine does without it; `None` when that cannot be computed.
    pub without: Option<Without>,
    /// The line that decided.
    pub decided_by: Option<DecidedBy>,
}

/// What happens with the rule off.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Without {
    /// How the rule was set for it: `guard = none`.
    pub setting: String,
    /// What the machine then did, as a sentence.
    pub sentence: String,
    /// It was refused all the same.
    pub still_refused: bool,
}

/// Explains the event at this position, if it is a refusal.
pub fn rejection(log: &Playback, index: usize) -> Option<Rejection> {
    let event = log.shared_event(index)?;
    let outcome = refusal(&event.kind)?;
    let before = log.snapshot_at(index);
    let object = before.object(&event.node)?;
    let (presented, known) = kinds::facts(object, &event.kind)?;
    let rule = event.decided_by.as_ref().map_or(String::new(), |by| by.rule.clone());
    let title = title(&event.node, &outcome);
    let kind = event.node.object_kind()?;
    let meaning = kinds::meaning(kind, &rule, object.condition.rule(&rule));
    let without = without(&event, &before, object, &rule);
    Some(Rejection {
        index,
        title,
        node: event.node.clone(),
        presented,
        known,
        rule,
        meaning,
        without,
        decided_by: event.decided_by.clone(),
    })
}

fn title(node: &NodeId, outcome: &str) -> String {
    let (name, object) = (node.name(), named(node));
    match outcome {
        _ if node.object_kind() == Some(ObjectKind::Apiserver) => {
            format!("Version conflict at `{name}`")
        }
        "fenced" => format!("Fenced by {object}"),
        "not_claimed" => format!("No claim on {object}"),
        "gap" => format!("Out of sequence at {object}"),
        "lost" => format!("Lease `{name}` was lost"),
        "not_holder" => format!("Not the holder of {object}"),
        "timeout" => format!("Request expired at {object}"),
        "conflict" => format!("Conflicting retry at {object}"),
        "sealed" => format!("Shard `{name}` is sealed"),
        "wrong_epoch" => format!("Wrong map epoch at {object}"),
        "no" => format!("Participant `{name}` votes no"),
        "stale" => format!("Stale epoch at {object}"),
        "unknown" => format!("Transaction unknown to {object}"),
        "aborted" | "committed" => format!("Already {outcome} at {object}"),
        _ => format!("Rejected by {object}"),
    }
}

fn without(event: &TraceEvent, before: &Snapshot, object: &Object, rule: &str) -> Option<Without> {
    // What cannot be switched off cannot be run without.
    let off = match object.condition.rule(rule)? {
        RuleValue::Choice(_) => RuleValue::Choice("none".to_owned()),
        RuleValue::Switch(_) => RuleValue::Switch(false),
    };
    let setting = format!("{rule} = {off}");
    let clock_ms = event.at_ms.saturating_add_signed(object.condition.clock_offset_ms);
    let happened = kinds::rerun(&Rerun { object, rule, off, clock_ms }, event, before)?;
    let last = happened.last()?;
    let again = TraceEvent { kind: last.clone(), ..event.clone() };
    let still_refused = refusal(last).is_some();
    let sentence = match kinds::consequence(object, last) {
        Some(sentence) => sentence,
        None if still_refused => {
            format!("The request would still fail. {}", narration::marked(&again))
        }
        None => narration::marked(&again),
    };
    Some(Without { setting, sentence, still_refused })
}

#[cfg(test)]
mod tests;
