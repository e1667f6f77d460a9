//! Remembers a run's faults, so that it can be repeated with a fix or with other durations.

use strum::IntoEnumIterator as _;

use super::{Deposits, Luck, Safeguard};
use crate::engine::job::Operation;
use crate::engine::running::model::Loss;
use crate::engine::running::model::Model as _;
use crate::engine::running::moves::Cue;
use crate::engine::running::plan::Plan;
use crate::engine::running::{Actor, Fault, Gap, Guard, Move};

/// What has happened since the system was last at rest.
#[derive(Clone, Debug, Default)]
pub(in crate::engine::running) struct Story {
    pub opening_balance: i64,
    pub cues: Vec<Cue>,
    /// What led to the latest line's damage or rejection.
    pub cause: Option<String>,
    pub loss: Option<Loss>,
    /// Each client that resumed while it still held the lock, with the position of that cue.
    pub early_resumes: Vec<(usize, Actor)>,
    /// Each fault, with its gap if it is a pause.
    pub faults: Vec<Option<Gap>>,
    /// The client whose lock expired although it was not paused, as when it waits for a crashed ledger.
    pub lapse: Option<Actor>,
    /// The client whose lock last expired.
    pub expired: Option<Actor>,
    /// Whether each client last lost its lock to a storage loss, instead of an expiry.
    pub was_forgotten: [bool; 2],
    /// The client that has released the other's lock, because both had the same token.
    pub false_owner: Option<Actor>,
    /// The client whose request a safeguard last stopped.
    pub blocked: Option<(Actor, Safeguard)>,
    /// Whether the latest line got no response.
    pub has_timed_out: bool,
    /// The request that best shows what a crash or a partition did.
    pub failed: Option<Failure>,
    pub luck: Option<Luck>,
    /// Whether each client's update has landed since a fault last began or ended.
    pub has_landed: [bool; 2],
    /// Whether each client's latest write passed the fence after the client had lost its lock.
    pub has_passed_fence_unlocked: [bool; 2],
    /// Whether the latest line was a release, of a lock that its client had lost.
    pub is_release_rejected: bool,
    /// Whether the run has stopped to say that one client has overtaken the other.
    pub has_prompted: bool,
}

/// A request that did not reach its object.
#[derive(Clone, Copy, Debug)]
pub(in crate::engine::running) struct Failure {
    pub client: Actor,
    pub line: Operation,
    /// The object, if it was down. Otherwise the client was partitioned.
    pub down: Option<Actor>,
}

impl Story {
    pub(in crate::engine::running) fn has(&self, done: Move) -> bool {
        self.cues.contains(&Cue::Move(done))
    }

    pub(in crate::engine::running) fn latest_fault(&self) -> Option<Move> {
        self.cues.iter().rev().find_map(|cue| match *cue {
            Cue::Move(done) => Some(done).filter(|it| it.is_fault()),
            _ => None,
        })
    }
}

impl Deposits {
    /// A new run with this design and these settings.
    pub(in crate::engine::running) fn plan(&self, cues: Vec<Cue>) -> Plan {
        Plan { settings: self.settings, ..Plan::new(self.design(), cues) }
    }

    /// Repeats what has happened since the system was last at rest.
    pub(in crate::engine::running) fn story(&self) -> Plan {
        Plan { balance: self.story.opening_balance, ..self.plan(self.story.cues.clone()) }
    }

    /// The story for a slider: each pause of a holder lasts its time, and the run reaches a result.
    /// If it has no fault yet, A pauses before it writes.
    pub(in crate::engine::running) fn timed_story(&self) -> Plan {
        if self.story.faults.is_empty() {
            return self.trial(Fault::Pause);
        }
        let mut plan = self.story();
        for &(position, client) in self.story.early_resumes.iter().rev() {
            plan.cues.splice(position..position, [Cue::Elapse, Cue::Overtake(client)]);
        }
        // The calls that finished after a harmless fault would run past another result.
        while !self.is_damaged() && matches!(plan.cues.last(), Some(Cue::Line(..))) {
            plan.cues.pop();
        }
        plan.cues.push(Cue::Finish);
        plan
    }

    /// The index of the line that changes the balance.
    pub(in crate::engine::running) fn update_position(&self) -> usize {
        self.function().operations.iter().take_while(|line| !line.updates()).count()
    }

    /// A run in which `fault` strikes at A's write. Every design gets the same schedule.
    pub(in crate::engine::running) fn trial(&self, fault: Fault) -> Plan {
        let call: Vec<_> =
            self.function().operations.iter().map(|line| Cue::Line(Actor::A, *line)).collect();
        let update = self.update_position();
        let [pause, loss, wipe] =
            [Move::Halt(Actor::A), Move::LoseResponse(Actor::A), Move::LoseStorage].map(Cue::Move);
        let rest = match fault {
            Fault::Pause => vec![pause],
            Fault::LostResponse => [&[loss], &call[update..], &call[..=update]].concat(),
            Fault::LostStorage => vec![pause, wipe],
        };
        let cues = [&call[..update], &rest, &[Cue::Finish]].concat();
        Plan { settings: self.settings.with_long_pause(), ..self.plan(cues) }
    }

    /// A run in which a pause in `gap` does harm, with this TTL.
    pub(in crate::engine::running) fn unlucky_run(&self, gap: Gap) -> Option<Plan> {
        let cues = self.design().unlucky_moves(gap)?.into_iter().map(Cue::Move).collect();
        Some(Plan { settings: self.settings.with_long_pause(), ..self.plan(cues) })
    }

    /// The kinds of fault in the story. A crash or a partition delays a client, as a pause does.
    pub(in crate::engine::running) fn faults(&self) -> Vec<Fault> {
        let kinds = self.story.cues.iter().filter_map(|cue| match cue {
            Cue::Move(Move::Halt(_) | Move::Partition(_)) => Some(Fault::Pause),
            Cue::Move(Move::LoseResponse(_)) => Some(Fault::LostResponse),
            Cue::Move(Move::LoseStorage) => Some(Fault::LostStorage),
            _ => None,
        });
        // A restarted counter outlasts its story.
        let has_bad_tokens = self.guard == Guard::Fencing && self.has_restarted_counter;
        let kinds: Vec<_> = kinds.chain(has_bad_tokens.then_some(Fault::LostStorage)).collect();
        Fault::iter().filter(|it| kinds.contains(it)).collect()
    }
}
