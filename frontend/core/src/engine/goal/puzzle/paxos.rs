//! A participant gets its acceptors back one by one, and runs a ballot after each.

use protocol::trace::{TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Played, Rules, any};

pub(super) const RULES: Rules = Rules {
    goal: "reach-majority",
    setup: "",
    moves: &[
        Button::Choice.computes("north", connect),
        Button::Choice.computes("south", connect),
        Button::Choice.computes("west", |played| format!("restart west\n{}", connect(played))),
    ],
    then: &[|_| "alarm bob fire"],
    judge,
};

/// Leaves Bob cut off from only those acceptors that the learner has yet to connect.
fn connect(played: &Played) -> String {
    let cut = ["north", "south", "west"].into_iter().filter(|name| !played.has(name));
    cut.fold("heal bob".to_owned(), |commands, name| format!("{commands}\ndrop bob * to={name}"))
}

fn judge(events: &[TraceEvent]) -> Judgment {
    match any(events, |it| matches!(it, TraceKind::HoldCommitted { .. })) {
        true => Won,
        false => Open("minority"),
    }
}
