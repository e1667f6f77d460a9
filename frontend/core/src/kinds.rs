//! UI text, menu actions and rejection explanations for each kind of Durable Object.
//!
//! Each kind has a module, and the functions here dispatch to it. To add a kind, write its module
//! and list it in `dispatch!`; the compiler then reports the missing functions. A test checks that
//! every event in the lessons' logs has a sentence.
//!
//! These are free functions rather than methods of a trait object, so that each wasm
//! chunk includes only the ones that it calls.

use protocol::ids::{NodeId, ObjectKind};
use protocol::rules::RuleValue;
use protocol::trace::{TraceEvent, TraceKind};

use crate::playback::{Names, Object, Snapshot};

use card::{Card, Moment};
use fact::Fact;
use menu_action::MenuAction;
use rerun::Rerun;
use rule_info::RuleInfo;
use scenario::Scenario;

pub mod acceptor;
pub mod account;
pub(crate) mod apiserver;
pub(crate) mod cache;
pub(crate) mod database;
pub mod lease;
pub(crate) mod provider;
pub mod resource;
pub mod server;
pub mod shard;
pub mod transaction;

pub mod card;
pub mod client;
pub mod menu_action;
mod fact;
pub mod rule_info;
pub mod rerun;
pub mod scenario;
#[cfg(test)]
mod tests;
mod two_phase;

/// Calls the named function in the module for `$kind`.
macro_rules! dispatch {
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
            ObjectKind::Provider => provider::$($function)::+($($argument),*),
            ObjectKind::Database => database::$($function)::+($($argument),*),
            ObjectKind::Cache => cache::$($function)::+($($argument),*),
        }
    };
}

/// Describes an event in a sentence. `subject` names the object as it would appear mid-sentence.
/// Returns `None` for events that are common to all kinds.
pub fn sentence(
    kind: ObjectKind,
    subject: &str,
    sender: Option<&str>,
    event: &TraceKind,
    names: &Names,
) -> Option<String> {
    dispatch!(kind, sentence(subject, sender, event, names))
}

/// Where the diagram describes an object's event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// After the label of the request that caused it: the `: token 3` of `acquire: token 3`.
    Request,
    /// On the arrow of a response that matters, such as a rejection.
    Response,
    /// In a note on the object's lifeline.
    Note,
}

/// The diagram's words for an object's event, or `None` if it has none for that place.
pub fn label(place: Place, event: &TraceEvent, names: &Names) -> Option<String> {
    if let (Place::Response, TraceKind::LossNoticed { .. }) = (place, &event.kind) {
        return Some("rejected: storage lost".to_owned());
    }
    dispatch!(event.node.object_kind()?, diagram::label(place, &event.kind, names))
}

/// The card that shows a node's present state. `transfers` are the coordinators whose rows are
/// drawn, latest first.
pub fn card(node: &NodeId, moment: Moment<'_>, transfers: &[NodeId]) -> Card {
    let snapshot = moment.snapshot;
    if snapshot.emphasis.masks(node) {
        return Card::new("?", Default::default());
    }
    let card = match (snapshot.object(node), snapshot.client(node)) {
        (Some(object), _) => {
            // A ledger never reads its clock.
            let elapsed_ms = moment.elapsed_ms().filter(|_| object.kind == ObjectKind::Lease);
            dispatch!(object.kind, diagram::card(object, moment))
                .with_faults(&object.host, elapsed_ms)
        }
        (_, Some(own)) => client::card(own, moment, transfers),
        _ => Card::default(),
    };
    card.with_consequence(snapshot.emphasis.consequence(node))
}

/// Describes the object's state for screen readers.
pub fn describe_state(object: &Object, snapshot: &Snapshot) -> String {
    dispatch!(object.kind, describe_state(object, snapshot))
}

/// The requests that `client` can send to `object` from the action menu.
pub fn menu_actions(
    kind: ObjectKind,
    client: &str,
    object: &str,
    scenario: &Scenario,
) -> Vec<MenuAction> {
    dispatch!(kind, menu_actions(client, object, scenario))
}

/// Formats a count as `once` or `3 times`.
fn times(n: u64) -> String {
    if n == 1 { "once".to_owned() } else { format!("{n} times") }
}

/// For a rejection, returns the rejected input and the state that it conflicted with.
pub fn facts(object: &Object, event: &TraceKind) -> Option<(Fact, Fact)> {
    if let TraceKind::LossNoticed { operation, n_losses, .. } = event {
        let request = operation.as_str().replace('_', " ");
        return Some((
            fact::fact("request", request),
            fact::fact("storage lost", times(*n_losses)),
        ));
    }
    dispatch!(object.kind, rejection::facts(object, event))
}

/// Reruns a rejected request with a rule off and returns the resulting events. Returns `None` if
/// the request cannot be rebuilt from the log.
pub fn rerun(rerun: &Rerun<'_>, event: &TraceEvent) -> Option<Vec<TraceKind>> {
    dispatch!(rerun.object.kind, rejection::rerun(rerun, event))
}

/// Describes the consequence of an event from a rerun, if its own sentence does not.
pub fn consequence(object: &Object, event: &TraceKind, names: &Names) -> Option<String> {
    dispatch!(object.kind, rejection::consequence(object, event, names))
}

/// Describes a rule as configured by `value`. Unknown rules get a generic description.
pub fn rule_info(kind: ObjectKind, rule: &str, value: Option<&RuleValue>) -> RuleInfo {
    let setting = match value {
        Some(RuleValue::Choice(choice)) => choice.as_str(),
        Some(RuleValue::Switch(_)) | None => "",
    };
    dispatch!(kind, rejection::rule_info(rule, setting)).unwrap_or(RuleInfo {
        name: "a fixed rule",
        sentence: "This check is always on.",
        paper: "Leader paper §5",
        case: "–",
    })
}
