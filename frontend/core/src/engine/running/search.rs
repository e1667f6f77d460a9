//! Tries every interleaving of one call per client, with its retries, in the simulator.
//!
//! Each kind of fault in the scope strikes at most once. A run fails if an update is lost, lands
//! twice, or can never land. [`super::findings`] reads the results.

mod tests;

use std::collections::BTreeSet;
use std::fmt;

use protocol::ids::{Label, ObjectKind};
use protocol::trace::ObjectRecord;
use script::Term;
use script::sim_driver::{SimDriver, block_on};

use super::deposits::{CLIENTS, Deposits};
use super::findings::Scope;
use super::model::Model as _;
use super::moves::object;
use super::system::State;
use super::{Actor, Design, Fault, Move, Record, Run};
use crate::engine::program::Line;

/// A longer run counts as one that retries forever.
const STEPS_MAX: usize = 60;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Step {
    Move(Move),
    /// These two strike the client's next line, whereas [`Move::LoseResponse`] waits for its update.
    DropRequest(Actor),
    DropResponse(Actor),
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Move(next) => f.write_str(&next.id()),
            Self::DropRequest(client) => write!(f, "drop-request-{client}"),
            Self::DropResponse(client) => write!(f, "drop-response-{client}"),
        }
    }
}

/// Steps that belong together, and the fault that they use up.
type Branch = (Option<Fault>, Vec<Step>);

struct Search {
    design: Design,
    /// The client that is tried first.
    first: Actor,
    /// The states from which every run ends well. A state in a cycle never gets here.
    safe: BTreeSet<String>,
}

/// The steps of a run that fails.
fn counterexample(design: Design, scope: Scope) -> Option<Vec<Step>> {
    let mut search = Search::new(design);
    match scope {
        Scope::Any(Fault::LostStorage) => search.after(&[], &[Fault::LostStorage, Fault::Pause]),
        Scope::Any(fault) => search.after(&[], &[fault]),
        Scope::PauseIn(gap) => {
            // The plainest story comes first: the other client runs to its end.
            search.first = gap.actor.peer();
            let mut moves = vec![Move::Run(gap.actor); gap.before];
            moves.push(Move::Halt(gap.actor));
            search.after(&moves, &[])
        }
    }
}

impl Search {
    fn new(design: Design) -> Self {
        Self { design, first: Actor::A, safe: BTreeSet::new() }
    }

    fn after(&mut self, moves: &[Move], faults: &[Fault]) -> Option<Vec<Step>> {
        let path = steps(moves);
        self.explore(self.replay(&path), path, faults)
    }

    fn replay(&self, path: &[Step]) -> Run<SimDriver> {
        perform(Run::simulate(&Record::new(self.design)).unwrap(), path)
    }

    /// `faults` have yet to strike.
    fn explore(
        &mut self,
        run: Run<SimDriver>,
        path: Vec<Step>,
        faults: &[Fault],
    ) -> Option<Vec<Step>> {
        let State::Deposits(system) = &run.system().state else {
            panic!("a transfer has no search")
        };
        if system.is_damaged() || path.len() > STEPS_MAX {
            return Some(path);
        }
        if CLIENTS.iter().all(|it| system.client(*it).n_finished > 0) {
            let gain: i64 = system.settings.amounts.iter().sum();
            return (system.balance != run.system().record.balance + gain).then_some(path);
        }
        let state = format!("{faults:?} {}", fingerprint(&run, system));
        if self.safe.contains(&state) {
            return None;
        }
        let mut branches = self.branches(system);
        let is_deadlocked = branches.iter().all(|(fault, _)| fault.is_some());
        if is_deadlocked {
            return Some(path);
        }
        branches.retain(|(fault, _)| fault.is_none_or(|it| faults.contains(&it)));
        // A lab cannot be copied, so each branch but the first starts with a replay.
        let mut unused = Some(run);
        let failure = branches.into_iter().find_map(|(fault, steps)| {
            let run = perform(unused.take().unwrap_or_else(|| self.replay(&path)), &steps);
            let left: Vec<_> = faults.iter().copied().filter(|it| Some(*it) != fault).collect();
            self.explore(run, [&path[..], &steps].concat(), &left)
        });
        self.safe.extend(failure.is_none().then_some(state));
        failure
    }

    /// A pause in which no lock expires is only another interleaving, so it needs no branch.
    fn branches(&self, system: &Deposits) -> Vec<Branch> {
        let mut all = vec![(Some(Fault::LostStorage), steps(&[Move::LoseStorage]))];
        // After a lost grant or release, the holder is not at work, and its lock has to expire.
        all.extend(system.lock.holder.map(|holder| match system.is_working(holder) {
            true => (Some(Fault::Pause), steps(&[Move::Halt(holder), Move::Expire])),
            false => (None, steps(&[Move::Expire])),
        }));
        for actor in [self.first, self.first.peer()] {
            let client = system.client(actor);
            // A rejected acquire changes nothing.
            if client.n_finished > 0
                || client.line() == Line::Acquire && system.lock.holder.is_some()
            {
                continue;
            }
            let resume =
                system.conditions.is_halted(actor).then_some(Step::Move(Move::Recover(actor)));
            for loss in [None, Some(Step::DropRequest(actor)), Some(Step::DropResponse(actor))] {
                let line = [resume, loss, Some(Step::Move(Move::Run(actor)))];
                all.push((loss.map(|_| Fault::LostResponse), line.into_iter().flatten().collect()));
            }
        }
        all
    }
}

fn steps(moves: &[Move]) -> Vec<Step> {
    moves.iter().copied().map(Step::Move).collect()
}

fn perform(mut run: Run<SimDriver>, steps: &[Step]) -> Run<SimDriver> {
    for step in steps {
        let mut execute = |command| _ = block_on(run.execute(command)).unwrap();
        match step {
            Step::DropRequest(client) => execute(format!("drop request from {client}")),
            Step::DropResponse(client) => execute(format!("drop reply to {client}")),
            Step::Move(next) => run.advance(*next),
        }
    }
    run
}

/// Everything that decides what can happen next. It has no times, because only a step expires a lock.
fn fingerprint(run: &Run<SimDriver>, system: &Deposits) -> String {
    let (runner, world) = run.lab();
    let key = Label::try_from("balance").unwrap();
    let clients = CLIENTS.into_iter().zip(runner.clients()).map(|(actor, memory)| {
        let (client, name) = (system.client(actor), memory.name());
        let terms = [Term::Token(name.clone()), Term::Read(name.clone(), key.clone())];
        let memory = (terms.map(|term| memory.term_value(&term)), memory.version(&key));
        // The next attempt overwrites what the last one has left.
        (&client.call, (client.call.position() > 0).then_some(memory))
    });
    let counter = match world.record(&object(ObjectKind::Lease, "lock")) {
        Some(ObjectRecord::Lease(lease)) => lease.token,
        _ => 0,
    };
    let holder = system.lock.holder.map(|it| (it, system.is_working(it)));
    let ledger =
        [ObjectKind::Resource, ObjectKind::Shard].map(|it| world.record(&object(it, "ledger")));
    format!("{:?}", (clients.collect::<Vec<_>>(), counter, holder, ledger))
}
