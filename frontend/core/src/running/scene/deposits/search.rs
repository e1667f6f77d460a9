//! Tries every interleaving that can follow one pause, in the simulator.
//!
//! Each client makes one call, with its retries. The pause may have any length, and there is no other
//! fault.

use std::cell::RefCell;
use std::collections::BTreeSet;

use lessons::sim_driver::SimDriver;

use crate::program::Line;
use crate::running::deposits::Deposits;
use crate::running::model::Model as _;
use crate::running::plan::Plan;
use crate::running::system::State;
use crate::running::{Design, Gap, Move, Record, Run};

thread_local! {
    /// Caches each search, because the report is rebuilt whenever the system's state changes.
    static RESULTS: RefCell<Vec<(Design, Gap, Option<Plan>)>> = RefCell::default();
}

/// The order of the moves at the lock service, and at the ledger. Interleavings that agree on both end
/// in the same state, so the search visits one of them.
type Orders = [Vec<String>; 2];

/// A run in which a pause in `gap` does harm, or `None` if there is none.
pub(in crate::running) fn unlucky_run(design: Design, gap: Gap) -> Option<Plan> {
    RESULTS.with_borrow_mut(|results| {
        if let Some((.., known)) = results.iter().find(|it| (it.0, it.1) == (design, gap)) {
            return known.clone();
        }
        let mut record = Record::new(design);
        record.moves = vec![Move::Run(gap.actor); gap.before];
        record.moves.push(Move::Halt(gap.actor));
        let found = explore(replay(&record), gap, &Orders::default(), &mut BTreeSet::new());
        results.push((design, gap, found.clone()));
        found
    })
}

fn replay(record: &Record) -> Run<SimDriver> {
    Run::simulate(record).expect("the search makes only allowed moves")
}

fn explore(
    run: Run<SimDriver>,
    gap: Gap,
    orders: &Orders,
    seen: &mut BTreeSet<(Orders, bool)>,
) -> Option<Plan> {
    let system = run.system().clone();
    let State::Deposits(deposits) = &system.state else { return None };
    if deposits.is_damaged() {
        return Some(deposits.story());
    }
    // A lab cannot be copied, so each branch but the first starts with a replay.
    let mut unused = Some(run);
    let Gap { actor, .. } = gap;
    let is_paused = deposits.conditions.is_halted(actor);
    // This order finds the plainest story first: the other client runs to its end.
    let all = [Move::Expire, Move::Run(actor.peer()), Move::Recover(actor), Move::Run(actor)];
    let mut enabled = all.into_iter().filter(|it| system.allows(*it) && is_in_scope(deposits, *it));
    enabled.find_map(|next| {
        let mut orders = orders.clone();
        if let Some(service) = service_of(deposits, next) {
            orders[service].push(next.id());
        }
        if !seen.insert((orders.clone(), is_paused && next != Move::Recover(actor))) {
            return None;
        }
        let mut run = unused.take().unwrap_or_else(|| replay(&system.record));
        run.advance(next);
        explore(run, gap, &orders, seen)
    })
}

fn is_in_scope(system: &Deposits, next: Move) -> bool {
    match next {
        Move::Expire => {
            system.lock.holder.is_some_and(|holder| system.conditions.is_halted(holder))
        }
        Move::Run(actor) => {
            let client = system.client(actor);
            // A rejected acquire changes nothing.
            client.n_finished == 0
                && (client.line() != Line::Acquire || system.lock.holder.is_none())
        }
        _ => true,
    }
}

/// The index in [`Orders`] of the object that a move acts on.
fn service_of(system: &Deposits, next: Move) -> Option<usize> {
    let Move::Run(actor) = next else { return (next == Move::Expire).then_some(0) };
    Some(match system.client(actor).line() {
        Line::Acquire | Line::Renew | Line::Release => 0,
        Line::Claim | Line::Read | Line::Write | Line::Add => 1,
    })
}
