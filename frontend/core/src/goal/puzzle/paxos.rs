//! A participant gets its acceptors back one by one, and runs a ballot after each.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Move, Played, Rules, choice};

const NORTH: Move = choice("Connect North").computes(connect);
const SOUTH: Move = choice("Connect South").computes(connect);
const WEST: Move = choice("Connect West, restarted")
    .computes(|played| format!("restart west\n{}", connect(played)));

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. After each link that you restore, Bob tries again.",
    setup: "",
    moves: &[NORTH, SOUTH, WEST],
    then: |_| "alarm bob fire",
    judge,
};

/// Leaves Bob cut off from only those acceptors that the learner has yet to connect.
fn connect(played: &Played) -> String {
    let acceptors = [(NORTH, "north"), (SOUTH, "south"), (WEST, "west")];
    let cut = acceptors.into_iter().filter(|(connection, _)| !played.has(*connection));
    cut.fold("heal bob".to_owned(), |commands, (_, name)| {
        format!("{commands}\ndrop bob * to={name}")
    })
}

fn judge(events: &[TraceEvent]) -> Verdict {
    match events.iter().any(|event| matches!(event.kind, TraceKind::HoldCommitted { .. })) {
        true => Won,
        false => {
            Open("One acceptor isn't enough: the other two could have settled on something else.")
        }
    }
}
