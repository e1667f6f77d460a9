//! A view arrives while a counter awaits an external call, after which the counter resets itself.

use protocol::trace::{ObjectRecord, TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Rules, any};

pub(super) const RULES: Rules = Rules {
    goal: "lose-view",
    setup: "",
    moves: &[
        Button::Choice.runs(
            "race",
            "start A apply home views+=1
             start B apply home views+=1
             finish A
             finish B",
        ),
        Button::Choice.computes("view", |_| during_fetch("B apply home views+=1")),
        Button::Choice.computes("crash", |_| during_fetch("crash home at now")),
    ],
    then: &[],
    judge,
};

/// A's flush is the counter's fourth operation, and its `fetch()` lasts until `command` has run.
fn during_fetch(command: &str) -> String {
    format!(
        "rules home atomic_apply=off
         slow home apply 1min times=1
         start A apply home views=0
         wait until home.number=4
         {command}
         heal home
         finish A"
    )
}

fn judge(events: &[TraceEvent]) -> Judgment {
    let counts = events.iter().filter_map(|event| match (&event.kind, &event.record) {
        (TraceKind::OperationApplied { .. }, Some(ObjectRecord::Shard(record))) => {
            record.state.get("views").copied()
        }
        _ => None,
    });
    match counts.collect::<Vec<_>>()[..] {
        [_, 0] => Won,
        _ if any(events, |it| matches!(it, TraceKind::Crashed { .. })) => Missed("not-reset"),
        _ => Missed("gated"),
    }
}
