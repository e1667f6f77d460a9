//! Explains why a run of a lease challenge missed the goal.

use protocol::fence::FenceReply;
use protocol::lease::LeaseReply;

use super::system::{Execution, Outcome, State};
use super::{CLIENTS, Goal, LeaseGame, Line, Move};
use crate::challenge::game::dollars;

/// The damage in `state`, if it is not the damage that the goal asks for.
pub(super) fn wrong_damage(game: &LeaseGame, state: &State) -> Option<String> {
    let Goal::LoseUpdateOf(target) = game.goal else { return None };
    let lost = (0..game.programs.len()).find(|client| state.has_lost_update(*client))?;
    Some(format!(
        "{}'s {} is lost, but {name}'s {} survives, because {name} wrote last.",
        CLIENTS[lost],
        game.programs[lost].update(),
        game.programs[target].update(),
        name = CLIENTS[target],
    ))
}

/// Explains a run in which every client has ended.
pub(super) fn explain(game: &LeaseGame, moves: &[Move], states: &[State]) -> Option<String> {
    let mut lines = Vec::new();
    let mut context = "The lease never expired, so the clients took turns.".to_owned();
    for (next, before) in moves.iter().zip(states) {
        let execution = game.transition(before, *next).execution;
        context = lease_loss(game, before, execution.as_ref()).unwrap_or(context);
        lines.extend(execution);
    }
    if matches!(game.goal, Goal::RepeatUpdate) {
        return single_charge(&lines, states.last()?);
    }
    Some(format!("{context} {}", rejection(&lines).or_else(|| serial_writes(&lines))?))
}

/// Describes a move that took the lease from its holder, or a late release that could have.
fn lease_loss(game: &LeaseGame, before: &State, execution: Option<&Execution>) -> Option<String> {
    let moment = |holder: usize| {
        let (lines, next) = (&game.programs[holder].lines, before.clients[holder].position?);
        let (previous, next) = (lines.get(next.checked_sub(1)?)?, lines.get(next)?);
        Some(format!("between its {} and its {}", noun(*previous), noun(*next)))
    };
    let Some(Execution { client, line, .. }) = execution else {
        let holder = before.holder()?;
        return Some(format!("{}'s lease expired {}.", CLIENTS[holder], moment(holder)?));
    };
    if game.lease.keep_token || *line != Line::Release || !before.has_expired(*client) {
        return None;
    }
    let effect = match before.holder() {
        Some(holder) => format!("ended {}'s lease {}", CLIENTS[holder], moment(holder)?),
        None => "did nothing, because no client held the lease".to_owned(),
    };
    Some(format!("{}'s late release {effect}.", CLIENTS[*client]))
}

/// Describes the rejection that stopped a client.
fn rejection(lines: &[Execution]) -> Option<String> {
    lines.iter().enumerate().find_map(|(index, Execution { client, line, outcome, .. })| {
        let name = CLIENTS[*client];
        match outcome {
            Outcome::Lease(LeaseReply::Refused { holder, .. }) if *line == Line::Renew => {
                Some(format!("{name}'s renewal failed, because {holder} still held the lease."))
            }
            Outcome::Ledger(FenceReply::Fenced { presented, high_water_mark }) => {
                let newer = lines[..index].iter().rfind(|other| {
                    other.client != *client && matches!(other.outcome, Outcome::Ledger(_))
                })?;
                Some(format!(
                    "The ledger rejected {name}'s {} with token {presented}, because {}'s {} had \
                     already carried token {high_water_mark}.",
                    noun(*line),
                    CLIENTS[newer.client],
                    noun(newer.line),
                ))
            }
            _ => None,
        }
    })
}

fn serial_writes(lines: &[Execution]) -> Option<String> {
    let writes = lines.iter().filter(|execution| execution.line == Line::Write);
    let mut writers = writes.map(|write| CLIENTS[write.client]);
    let (first, second) = (writers.next()?, writers.next()?);
    Some(format!("{second} read the balance after {first}'s write, so nothing was lost."))
}

/// Explains why the client that retries, which is A, was charged only once.
fn single_charge(lines: &[Execution], end: &State) -> Option<String> {
    let mut writes = lines.iter().filter(|line| line.client == 0 && line.line == Line::Write);
    let dropped = writes.clone().find(|write| matches!(write.outcome, Outcome::Dropped(_)));
    let cause = match dropped.or_else(|| writes.next())?.outcome {
        Outcome::Dropped(FenceReply::Applied { .. }) => {
            "The ledger had seen no newer token, so it accepted A's retry, which stored the same \
             balance again. A never started over."
        }
        Outcome::Ledger(FenceReply::Applied { .. }) => {
            "A got the response to its write, so it knew that the charge had succeeded."
        }
        _ => "The ledger never applied A's first write, so A was right to start over.",
    };
    Some(format!("{cause} The balance is {}, with one charge.", dollars(end.balance())))
}

fn noun(line: Line) -> &'static str {
    match line {
        Line::Acquire => "grant",
        Line::Claim => "claim",
        Line::Read | Line::Reread => "read",
        Line::CheckClock => "check",
        Line::Renew => "renewal",
        Line::Write => "write",
        Line::Release => "release",
    }
}
