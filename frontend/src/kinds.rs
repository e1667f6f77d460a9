//! What the page says and draws of each kind of object.
//!
//! Every kind has a file of its own, and the views ask here. To add one, write its file and
//! name it in `ask`: the compiler then says what it still lacks. Which of its events nobody has
//! a sentence for, a test finds in the logs of the lessons.
//!
//! The functions are plain ones, not those of a trait object, so that the program of the first
//! page has no more of a kind than it calls.

use protocol::ids::ObjectKind;
use protocol::rules::RuleValue;
use protocol::trace::{TraceEvent, TraceKind};

use crate::playback::{Object, Snapshot};

use fact::Fact;
use menu_action::ByHand;
use rerun::Rerun;
use rule_info::Meaning;
use scenario::Scenario;
use verdict::Verdict;

pub(crate) mod acceptor;
pub(crate) mod account;
pub(crate) mod apiserver;
pub(crate) mod lease;
pub(crate) mod resource;
pub(crate) mod server;
pub(crate) mod shard;
pub(crate) mod transaction;

pub(crate) mod menu_action;
mod fact;
pub(crate) mod rule_info;
pub(crate) mod rerun;
pub(crate) mod scenario;
mod two_phase;
pub(crate) mod verdict;

/// Calls the function of this name in the file of the kind.
macro_rules! ask {
    ($kind:expr, $($function:ident)::+ ( $($argument:expr),* )) => {
        match $kind {
            ObjectKind::Lease => lease::$($function)::+($($argument),*),
            ObjectKind::Resource => resource::$($function)::+($($argument),*),
            ObjectKind::Shard => shard::$($function)::+($($argument),*),
            ObjectKind::Account => account::$($function)::+($($argument),*),
            ObjectKind::Transaction => transaction::$($function)::+($($argument),*),
            ObjectKind::Server => server::$($function)::+($($argument),*),
            ObjectKind::Acceptor => acceptor::$($function)::+($($argument),*),
            ObjectKind::Apiserver => apiserver::$($function)::+($($argument),*),
        }
    };
}

/// What happened at an object, as a sentence; `here` is the object in the middle of one. Nothing
/// for what can happen to every kind.
pub(crate) fn sentence(
    kind: ObjectKind,
    here: &str,
    sender: Option<&str>,
    event: &TraceKind,
) -> Option<String> {
    ask!(kind, sentence(here, sender, event))
}

/// The same in two or three words, if it is worth any.
pub(crate) fn caption(kind: ObjectKind, event: &TraceKind) -> Option<String> {
    ask!(kind, caption(event))
}

/// What the object decided, beside it on the stage.
pub(crate) fn verdict(object: &Object, event: &TraceKind) -> Option<Verdict> {
    if let TraceKind::LossNoticed { .. } = event {
        return Some(Verdict::bad("rejected: storage lost"));
    }
    ask!(object.kind, verdict(object, event))
}

/// How the object stands at this time, for who cannot see it.
pub(crate) fn state(object: &Object, at_ms: u64) -> String {
    ask!(object.kind, state(object, at_ms))
}

/// What a client can ask of an object by hand.
pub(crate) fn by_hand(
    kind: ObjectKind,
    client: &str,
    object: &str,
    scenario: &Scenario,
) -> Vec<ByHand> {
    ask!(kind, by_hand(client, object, scenario))
}

/// `once`, `3 times`
fn times(n: u64) -> String {
    if n == 1 { "once".to_owned() } else { format!("{n} times") }
}

/// What came, and what the object knew, when the event says no.
pub(crate) fn facts(object: &Object, event: &TraceKind) -> Option<(Fact, Fact)> {
    if let TraceKind::LossNoticed { operation, n_losses, .. } = event {
        let asked = operation.replace('_', " ");
        return Some((fact::fact("request", asked), fact::fact("storage lost", times(*n_losses))));
    }
    ask!(object.kind, rejection::facts(object, event))
}

/// What would have happened with a rule off; nothing when the event does not carry enough to ask
/// again.
pub(crate) fn rerun(
    rerun: &Rerun<'_>,
    event: &TraceEvent,
    before: &Snapshot,
) -> Option<Vec<TraceKind>> {
    ask!(rerun.object.kind, rejection::rerun(rerun, event, before))
}

/// What such an event would have led to, where its sentence does not say it.
pub(crate) fn consequence(object: &Object, event: &TraceKind) -> Option<String> {
    ask!(object.kind, rejection::consequence(object, event))
}

/// The meaning of a rule in its present setting.
pub(crate) fn meaning(kind: ObjectKind, rule: &str, value: Option<&RuleValue>) -> Meaning {
    let setting = match value {
        Some(RuleValue::Choice(word)) => word.as_str(),
        Some(RuleValue::Switch(_)) | None => "",
    };
    ask!(kind, rejection::meaning(rule, setting)).unwrap_or(Meaning {
        name: "a fixed rule",
        sentence: "This check is always on.",
        paper: "Leader paper §5",
        case: "–",
    })
}
