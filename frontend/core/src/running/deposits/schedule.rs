//! Chooses which client runs next.

use super::{Deposits, Obstacle};
use crate::program::Line;
use crate::running::moves::Cue;
use crate::running::system::{Model as _, Repeat};
use crate::running::{Actor, Move};

/// A watchdog is for slow work, so with one, this many lines take a third of the TTL.
const LINES_PER_RENEWAL: usize = 2;

pub(super) fn next(system: &Deposits) -> Option<Move> {
    let ready = [system.turn, system.turn.peer()].into_iter().find(|it| is_ready(system, *it));
    let can_expire = system.allows(Move::Expire) && renewal(system).is_none();
    due_renewal(system).or(ready.map(Move::Run)).or(can_expire.then_some(Move::Expire))
}

/// The move of the holder's watchdog, if that is running.
fn renewal(system: &Deposits) -> Option<Move> {
    system.holder.map(Move::Renew).filter(|renewal| system.allows(*renewal))
}

pub(super) fn due_renewal(system: &Deposits) -> Option<Move> {
    let holder = system.holder.filter(|holder| system.has_timer_ahead(*holder))?;
    (system.n_unrenewed >= LINES_PER_RENEWAL).then_some(Move::Renew(holder))
}

fn is_ready(system: &Deposits, actor: Actor) -> bool {
    let client = system.client(actor);
    let is_waiting = match client.obstacle {
        Some(Obstacle::LockHeld) => system.holder.is_some(),
        Some(Obstacle::Unavailable) => client.line() != Line::Release,
        None => false,
    };
    // After the last fault has ended, the calls in progress finish before a new one begins.
    let is_winding_up = system.conditions.is_clear()
        && !system.story.faults.is_empty()
        && system.balance_at_rest().is_none();
    !(system.conditions.is_halted(actor) || is_waiting || is_winding_up && client.is_at_rest())
}

/// A fault follows the same line as in the original run. A line that a fix has added runs as late as
/// it can.
pub(super) fn repeat(system: &Deposits, cue: Cue) -> Repeat {
    if let Some(renewal) = due_renewal(system) {
        return Repeat::After(renewal);
    }
    match cue {
        // Expiring the lock of a client that is at work would add a pause to the learner's faults.
        Cue::Move(Move::Expire) if system.holder.is_some_and(|it| system.is_working(it)) => {
            Repeat::Skip
        }
        Cue::Move(Move::Expire) => Repeat::After(Move::Expire),
        Cue::Move(other) => Repeat::With(other),
        Cue::Line(actor, line) => match system.client(actor).line() {
            own if own == line || own.updates() && line.updates() => Repeat::With(Move::Run(actor)),
            own @ (Line::Claim | Line::Renew) if own < line => Repeat::After(Move::Run(actor)),
            _ => Repeat::Skip,
        },
    }
}
