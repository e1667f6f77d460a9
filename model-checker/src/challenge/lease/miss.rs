//! Explains why a run of a lease challenge missed the goal.

use protocol::fence::FenceReply;
use protocol::lease::LeaseReply;

use super::clients::noun;
use super::system::{Damage, Execution, Outcome, State};
use super::{CLIENTS, LeaseGame, Move};
use crate::challenge::game::dollars;

/// The damage in a state that doesn't break the rule.
pub(super) fn wrong_damage(state: &State) -> Option<String> {
    let Damage { client: lost, .. } = state.damage().filter(|damage| damage.is_lost)?;
    let mut writers = state.clients.iter().enumerate().filter(|(_, it)| it.amount.is_some());
    let (last, survivor) = writers.find(|(client, _)| *client != lost)?;
    Some(format!(
        "{}'s {} is lost, but {name}'s {} survives, because {name} wrote last.",
        CLIENTS[lost],
        state.clients[lost].update(),
        survivor.update(),
        name = CLIENTS[last],
    ))
}

/// Explains a run in which every client has ended.
pub(super) fn explain(game: &LeaseGame, moves: &[Move], states: &[State]) -> Option<String> {
    let (mut lines, mut expired) = (Vec::new(), Vec::new());
    let mut context = "The lease never expired, so the clients took turns.".to_owned();
    for (next, before) in moves.iter().zip(states) {
        let execution = game.transition(before, *next).execution;
        context = lease_loss(game, before, execution.as_ref(), &expired).unwrap_or(context);
        expired.extend(before.holder().filter(|_| execution.is_none()));
        lines.extend(execution);
    }
    if game.design.n_drops > 0 {
        return single_charge(&lines, states.last()?);
    }
    Some(format!("{context} {}", rejection(&lines).or_else(|| serial_writes(&lines))?))
}

/// Describes a move that took the lease from its holder, or a late release that could have.
/// `expired` has the clients whose leases have expired.
fn lease_loss(
    game: &LeaseGame,
    before: &State,
    execution: Option<&Execution>,
    expired: &[usize],
) -> Option<String> {
    let moment = |holder: usize| {
        let steps = &game.steps[holder];
        let next = steps.position(game.place(before, holder)?.line)?;
        let (previous, next) = (&steps.all[next.checked_sub(1)?], &steps.all[next]);
        Some(format!("between its {} and its {}", noun(&previous.call), noun(&next.call)))
    };
    let Some(Execution { client, place, .. }) = execution else {
        let holder = before.holder()?;
        return Some(format!("{}'s lease expired {}.", CLIENTS[holder], moment(holder)?));
    };
    if game.design.lease.keep_token || place.call != "release" || !expired.contains(client) {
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
    lines.iter().enumerate().find_map(|(index, Execution { client, place, outcome, .. })| {
        let name = CLIENTS[*client];
        match outcome {
            Outcome::Lease(LeaseReply::Refused { holder, .. }) if place.call == "renew" => {
                Some(format!("{name}'s renewal failed, because {holder} still held the lease."))
            }
            Outcome::Ledger(FenceReply::Fenced { presented, high_water_mark }) => {
                let newer = lines[..index].iter().rfind(|other| {
                    other.client != *client && matches!(other.outcome, Outcome::Ledger(_))
                })?;
                Some(format!(
                    "The ledger rejected {name}'s {} with token {presented}, because {}'s {} had \
                     already carried token {high_water_mark}.",
                    noun(place.call),
                    CLIENTS[newer.client],
                    noun(newer.place.call),
                ))
            }
            _ => None,
        }
    })
}

fn serial_writes(lines: &[Execution]) -> Option<String> {
    let writes = lines.iter().filter(|execution| execution.place.call == "write");
    let mut writers = writes.map(|write| CLIENTS[write.client]);
    let (first, second) = (writers.next()?, writers.next()?);
    Some(format!("{second} read the balance after {first}'s write, so nothing was lost."))
}

/// Explains why the client that retries, which is A, was charged only once.
fn single_charge(lines: &[Execution], end: &State) -> Option<String> {
    let mut writes = lines.iter().filter(|line| line.client == 0 && line.place.call == "write");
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
