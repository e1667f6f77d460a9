//! The things that can happen in a run, and the order in which the search tries them.

use protocol::provider::Settlement;
use serde::{Deserialize, Serialize};

use super::names::Permutation;
use super::system::{State, System};
use crate::job::Mishap;
use crate::{JobFault, PlanChange};

/// One thing that happens. A client's number is its position among those that have a job, and an
/// object's among those that the search has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Move {
    /// The client resumes if it is paused, and takes a step.
    Run(u8, Option<Mishap>),
    /// The held request at this position arrives.
    Deliver(u8),
    /// The held request at this position is lost, which ends the transaction that it has kept open.
    Drop(u8),
    /// Every client in the middle of its job pauses, except those whose bits are set.
    Pause(u8),
    /// Time passes until the next lock or cached key expires, sleep ends, or payment settles.
    Wait,
    /// Time passes until a provider forgets a key.
    ExpireKey,
    /// Time passes until the deadline at this position, counted from the nearest.
    Delay(u8),
    /// As much time passes as in an earlier run, whose waits have these positions. The search never
    /// tries this.
    Skip(u8),
    /// Time passes until a watchdog's renewal, which is lost.
    LoseRenewal {
        /// The watchdog's position among those that are running.
        watchdog: u8,
        /// Whether that is the last renewal before the next [wait](Self::Wait) ends, or the first.
        /// Losing those in between would only end the lease later in the same wait.
        is_last: bool,
    },
    /// The client's next request, a confirmation, will leave its payment processing.
    SlowPayment(u8, Settlement),
    /// The client's next request, a statement, will depart from its default plan.
    Plan(u8, PlanChange),
    /// The client crashes.
    Crash(u8),
    /// The client runs its last line, and crashes before its job counts as done.
    CrashAtEnd(u8),
    /// The lock service loses its storage.
    LoseLock(u8),
    /// The object goes down.
    Down(u8),
    /// The object restarts with its data.
    Restart(u8),
    /// The cache drops its key at this position.
    Evict(u8, u8),
}

impl Move {
    /// The same move, after its clients have changed places. The position of a request or a watchdog stays.
    pub(super) fn permuted(self, clients: Permutation) -> Self {
        let new = |client: u8| clients[usize::from(client)];
        match self {
            Self::Run(client, mishap) => Self::Run(new(client), mishap),
            Self::SlowPayment(client, settlement) => Self::SlowPayment(new(client), settlement),
            Self::Plan(client, change) => Self::Plan(new(client), change),
            Self::Crash(client) => Self::Crash(new(client)),
            Self::CrashAtEnd(client) => Self::CrashAtEnd(new(client)),
            Self::Pause(spared) => Self::Pause(
                clients.iter().zip(0..).map(|(new, old)| (spared >> old & 1) << new).sum(),
            ),
            other => other,
        }
    }

    /// Whether a run without faults could not have this move, or the pause before it.
    pub(super) fn is_fault(self) -> bool {
        !matches!(
            self,
            Self::Run(_, None) | Self::Deliver(_) | Self::Drop(_) | Self::Wait | Self::Restart(_)
        )
    }
}

/// The moves that `make` builds from each number below `n`.
pub(super) fn each(n: usize, make: impl Fn(u8) -> Move) -> impl Iterator<Item = Move> {
    (0..u8::try_from(n).unwrap_or(u8::MAX)).map(make)
}

impl System<'_> {
    /// The moves that cost no fault. The plainest story comes first: the client that ran `last` goes
    /// on, and a paused one waits for the others.
    pub(super) fn moves(&self, state: &State, last: Option<Move>) -> Vec<Move> {
        let mut moves = Vec::from_iter(each(self.n_clients(), |client| Move::Run(client, None)));
        moves.sort_by_key(|next| match (*next, last) {
            (Move::Run(own, _), Some(Move::Run(other, _))) if own == other => 0,
            (Move::Run(own, _), _) if !state.is_paused[usize::from(own)] => 1,
            _ => 2,
        });
        moves.push(Move::Wait);
        if state.must_wait {
            moves.extend(self.delays(state));
        }
        moves.extend(each(self.network.held(state.held).len(), Move::Deliver));
        moves.extend(self.drops(state));
        moves.extend(self.restarts(state));
        moves
    }

    pub(super) fn restarts(&self, state: &State) -> impl Iterator<Item = Move> + use<> {
        let state = *state;
        let nodes = 0..self.objects.nodes.len();
        nodes.zip(0..).filter(move |(node, _)| state.is_down(*node)).map(|it| Move::Restart(it.1))
    }

    pub(super) fn faults(&mut self, state: &State) -> Result<Vec<Move>, String> {
        let mut moves = Vec::new();
        let (n_clients, n_objects) = (self.n_clients(), self.objects.nodes.len());
        let runs = |mishap| each(n_clients, move |client| Move::Run(client, Some(mishap)));
        let watchdogs = self.watchdogs(state);
        for fault in self.fault_kinds {
            match fault {
                // A client gains something from being spared only if it has a lease to renew.
                JobFault::Pause => {
                    let renewing = watchdogs.iter().fold(0, |bits, it| bits | 1 << it.client);
                    moves.extend((0..=renewing).filter(|it| it & !renewing == 0).map(Move::Pause));
                }
                JobFault::LostMessage => {
                    moves.extend(runs(Mishap::LostResponse).chain(runs(Mishap::Timeout)));
                    for is_last in [false, true] {
                        let lose = |watchdog| Move::LoseRenewal { watchdog, is_last };
                        moves.extend(each(watchdogs.len(), lose));
                    }
                }
                JobFault::Crash => {
                    moves.extend(each(n_clients, Move::Crash));
                    moves.extend(each(n_clients, Move::CrashAtEnd));
                }
                JobFault::KeyExpiry => moves.push(Move::ExpireKey),
                JobFault::SlowPayment => {
                    for settlement in [Settlement::Fails, Settlement::Succeeds] {
                        moves.extend(each(n_clients, |client| {
                            Move::SlowPayment(client, settlement)
                        }));
                    }
                }
                JobFault::LostLock => moves.extend(each(n_objects, Move::LoseLock)),
                JobFault::Duplicate => moves.extend(runs(Mishap::Duplicate)),
                JobFault::Outage => moves.extend(each(n_objects, Move::Down)),
                JobFault::Eviction => {
                    for (object, node) in state.objects[..n_objects].iter().zip(0..) {
                        let n_keys = self.objects.get(*object).cached_keys().count();
                        moves.extend(each(n_keys, |key| Move::Evict(node, key)));
                    }
                }
            }
        }
        // Within a pause, a delay is only that pause's length.
        if !state.must_wait {
            moves.extend(self.delays(state));
        }
        // A healthy PostgreSQL may choose any plan, so no model can leave these out.
        for (client, number) in (0..n_clients).zip(0..) {
            moves.extend(self.plans(state, client)?.into_iter().map(|it| Move::Plan(number, it)));
        }
        Ok(moves)
    }
}
