//! Chooses which client runs next.

use super::{Deposits, Obstacle, StopReason};
use crate::engine::job::Operation;
use crate::engine::running::model::{Model as _, Repeat};
use crate::engine::running::moves::Cue;
use crate::engine::running::{Actor, Move};

/// A watchdog is for slow work, so with one, this many lines take a third of the TTL.
const LINES_PER_RENEWAL: usize = 2;

pub(super) fn next(system: &Deposits) -> Option<Move> {
    let ready = [system.turn, system.turn.peer()].into_iter().find(|it| is_ready(system, *it));
    due_renewal(system).or(ready.map(Move::Run)).or_else(|| pass_time(system))
}

/// What happens while the lock is held and neither client can run.
fn pass_time(system: &Deposits) -> Option<Move> {
    if system.lock.is_pause_over {
        return system.lock.holder.map(Move::Recover);
    }
    let next = system.elapse().unwrap_or(Move::Expire);
    (system.allows(next) && renewal(system).is_none()).then_some(next)
}

/// The move of the holder's watchdog, if that is running.
fn renewal(system: &Deposits) -> Option<Move> {
    system.lock.holder.map(Move::Renew).filter(|renewal| system.allows(*renewal))
}

pub(super) fn due_renewal(system: &Deposits) -> Option<Move> {
    let holder = system.lock.holder.filter(|holder| system.has_timer_ahead(*holder))?;
    // Slow work would make the other client's pause longer than its slider says.
    let is_slow =
        system.lock.n_unrenewed >= LINES_PER_RENEWAL && !system.conditions.is_halted(holder.peer());
    (is_slow || system.lock.timer_ms == 0).then_some(Move::Renew(holder))
}

fn is_ready(system: &Deposits, actor: Actor) -> bool {
    let client = system.client(actor);
    let is_waiting = match client.obstacle {
        Some(Obstacle::LockHeld) => system.lock.holder.is_some(),
        Some(Obstacle::Unavailable) => system.next_line(actor) != Operation::Release,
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
    if let Some(renewal) =
        due_renewal(system).filter(|_| !matches!(cue, Cue::Finish | Cue::Exact(_)))
    {
        return Repeat::After(renewal);
    }
    match cue {
        // Expiring the lock of a client that is at work would add a pause to the learner's faults.
        Cue::Move(Move::Expire) | Cue::Elapse
            if system.lock.holder.is_some_and(|it| system.is_working(it)) =>
        {
            Repeat::Skip
        }
        Cue::Move(Move::Expire) => Repeat::After(Move::Expire),
        Cue::Elapse if system.lock.is_pause_over => Repeat::Skip,
        Cue::Elapse => Repeat::After(system.elapse().unwrap_or(Move::Expire)),
        Cue::Overtake(paused) => {
            let can_pass = system.lock.holder != Some(paused)
                && !system.story.has_prompted
                && !system.conditions.is_reachable(paused);
            if can_pass && is_ready(system, paused.peer()) {
                Repeat::After(Move::Run(paused.peer()))
            } else {
                Repeat::Skip
            }
        }
        Cue::Finish => toward_result(system).map_or(Repeat::Skip, Repeat::After),
        Cue::Move(other) | Cue::Exact(other) => Repeat::With(other),
        Cue::Line(actor, line) => match system.next_line(actor) {
            own if own == line || own.updates() && line.updates() => Repeat::With(Move::Run(actor)),
            own @ (Operation::Claim | Operation::Renew) if own < line => {
                Repeat::After(Move::Run(actor))
            }
            _ => Repeat::Skip,
        },
    }
}

fn toward_result(system: &Deposits) -> Option<Move> {
    let repair = system.conditions.repairs().next();
    match system.stop_reason {
        Some(StopReason::Damage(_) | StopReason::Blocked(..) | StopReason::Survived) => None,
        _ if system.story.faults.is_empty() => None,
        _ if system.story.has_prompted => repair.or_else(|| next(system)),
        _ => next(system).or(repair),
    }
}
