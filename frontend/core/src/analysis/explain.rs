//! Explains why a request was rejected, and what would have happened without the rule. [`caption`]
//! says what came of a whole step.
//!
//! The counterfactual is computed: the state machine is restored from its last record before the
//! event, the deciding rule is turned off, and the same input is replayed. There is no
//! counterfactual if the event does not carry enough data to rebuild the input.

use protocol::control::can_hold;
use protocol::ids::{NodeId, ObjectKind};
use protocol::rules::RuleValue;
use protocol::trace::{DecidedBy, RequestParams, TraceEvent};

use crate::analysis::narration;
use crate::kinds;
use crate::kinds::rerun::Rerun;
use crate::kinds::rule_info::RuleInfo;
use crate::playback::{Code, Names, Object, Playback};
use crate::wording::capitalize;

pub mod caption;
pub mod excerpt;
mod outcome;
pub mod scaling;
pub mod stake;
pub mod why;

/// The explanation of a rejected request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rejection {
    /// Position of the event in the log.
    pub index: usize,
    /// The heading, with names in backticks.
    pub title: String,
    /// The object that rejected the request.
    pub node: NodeId,
    /// The label and value of what the request presented, such as `token` and `33`.
    pub presented: (String, String),
    /// The label and value of the state it was checked against, such as `high-water mark` and `34`.
    pub stored: (String, String),
    /// The identifier of the deciding rule, such as `guard`.
    pub rule: String,
    /// The rule's display name and description.
    pub rule_info: RuleInfo,
    /// What happens with the rule off; `None` if that cannot be computed.
    pub counterfactual: Option<Counterfactual>,
    /// The source line that decided.
    pub decided_by: Option<DecidedBy>,
}

/// The result of replaying a rejected request with the deciding rule off.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counterfactual {
    /// The rule's setting for the replay, such as `guard = none`.
    pub setting: String,
    /// A sentence that describes the result.
    pub sentence: String,
    /// Whether the request was also rejected with the rule off.
    pub still_rejected: bool,
}

/// Explains the event at `index`. Returns `None` if it is not a rejection.
pub fn rejection(log: &Playback, names: &Names, index: usize) -> Option<Rejection> {
    let event = log.shared_event(index)?;
    let outcome = event.kind.rejection()?;
    let before = log.snapshot_at(index);
    let object = before.object(&event.node)?;
    let (presented, stored) = kinds::facts(object, &event.kind)?;
    let rule = event.decided_by.as_ref().map_or(String::new(), |by| by.rule.clone());
    let title = capitalize(&title(&event.node, outcome, names));
    let kind = event.node.object_kind()?;
    let rule_info = kinds::rule_info(kind, &rule, object.host.rule(&rule));
    let params = log.trip(index).and_then(|trip| log.at(trip.message.sent).kind.request_params());
    let counterfactual = counterfactual(
        &event,
        log.time_ms(index),
        params.cloned().unwrap_or_default(),
        object,
        &rule,
        names,
    );
    Some(Rejection {
        index,
        title,
        node: event.node.clone(),
        presented,
        stored,
        rule,
        rule_info,
        counterfactual,
        decided_by: event.decided_by.clone(),
    })
}

fn title(node: &NodeId, outcome: &Code, names: &Names) -> String {
    let (object, lease) = (names.phrase(node), names.lease(node));
    match outcome {
        _ if node.object_kind() == Some(ObjectKind::Apiserver) => {
            format!("Version conflict at {object}")
        }
        Code::Fenced => format!("Fenced by {object}"),
        Code::NotClaimed => format!("No claim on {object}"),
        Code::Gap => format!("Out of sequence at {object}"),
        Code::Lost => format!("{lease} was lost"),
        Code::NotHolder => format!("Not the holder of {lease}"),
        Code::Timeout => format!("Request expired at {object}"),
        Code::Conflict => format!("Conflicting retry at {object}"),
        Code::Sealed => format!("{object} is sealed"),
        Code::WrongEpoch => format!("Wrong map epoch at {object}"),
        Code::No => format!("{object} votes no"),
        Code::Stale => format!("Stale epoch at {object}"),
        Code::Unknown if node.object_kind() == Some(ObjectKind::Provider) => {
            format!("Draft unknown to {object}")
        }
        Code::Unknown => format!("Transaction unknown to {object}"),
        Code::Aborted | Code::Committed => format!("Already {outcome} at {object}"),
        _ => format!("Rejected by {object}"),
    }
}

fn counterfactual(
    event: &TraceEvent,
    time_ms: u64,
    params: RequestParams,
    object: &Object,
    rule: &str,
    names: &Names,
) -> Option<Counterfactual> {
    // An object's built-in checks have no setting, so they cannot be turned off.
    let off = match object.host.rule(rule)? {
        RuleValue::Choice(_) => RuleValue::Choice("none".to_owned()),
        RuleValue::Switch(_) => RuleValue::Switch(false),
    };
    let setting = format!("{rule} = {off}");
    // Two-phase commit runs on real time, also in a run that holds its leases.
    let time_ms = if can_hold(object.kind) { time_ms } else { event.at_ms };
    let clock_ms = time_ms.saturating_add_signed(object.host.clock_offset_ms);
    let events = kinds::rerun(&Rerun { object, params, rule, off, clock_ms }, event)?;
    let last = events.last()?;
    let replayed = TraceEvent { kind: last.clone(), ..event.clone() };
    let still_rejected = last.rejection().is_some();
    let sentence = match kinds::consequence(object, last, names) {
        Some(sentence) => sentence,
        None if still_rejected => {
            format!(
                "The request would still fail. {}",
                narration::sentence_with_code(&replayed, names)
            )
        }
        None => narration::sentence_with_code(&replayed, names),
    };
    Some(Counterfactual { setting, sentence, still_rejected })
}

#[cfg(test)]
mod tests;
