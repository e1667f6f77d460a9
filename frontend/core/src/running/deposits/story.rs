//! Remembers a run's faults, so that it can be repeated with a fix or with other durations.

use super::Deposits;
use crate::running::model::Model as _;
use crate::running::moves::Cue;
use crate::running::plan::Plan;
use crate::running::{Actor, Gap, Move};

/// What has happened since the system was last at rest.
#[derive(Clone, Debug, Default)]
pub(in crate::running) struct Story {
    pub opening_balance: i64,
    pub cues: Vec<Cue>,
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
    /// Whether the run has stopped to say that one client has overtaken the other.
    pub has_prompted: bool,
}

impl Story {
    pub(in crate::running) fn has(&self, done: Move) -> bool {
        self.cues.contains(&Cue::Move(done))
    }
}

impl Deposits {
    /// A new run with this design and these settings.
    pub(in crate::running) fn plan(&self, cues: Vec<Cue>) -> Plan {
        Plan { settings: self.settings, ..Plan::new(self.design(), cues) }
    }

    /// Repeats what has happened since the system was last at rest.
    pub(in crate::running) fn story(&self) -> Plan {
        Plan { balance: self.story.opening_balance, ..self.plan(self.story.cues.clone()) }
    }

    /// The story for a slider: each pause of a holder lasts its time, and the run reaches a result.
    /// If it has no fault yet, A pauses before it writes.
    pub(in crate::running) fn timed_story(&self) -> Plan {
        if self.story.faults.is_empty() {
            let pause = [Cue::Move(Move::Halt(Actor::A)), Cue::Finish];
            return self.plan(self.lines_before_update(Actor::A).chain(pause).collect());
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

    /// A run in which `client` suffers `faults` before its write, and the other one then makes a call.
    pub(in crate::running) fn overtaking(&self, client: Actor, faults: &[Cue]) -> Plan {
        let call = self.program.lines.iter().map(|line| Cue::Line(client.peer(), *line));
        let cues = self.lines_before_update(client).chain(faults.iter().copied()).chain(call);
        self.plan(cues.chain([Cue::Finish]).collect())
    }

    fn lines_before_update(&self, client: Actor) -> impl Iterator<Item = Cue> {
        let lines = self.program.lines.iter().take_while(|line| !line.updates());
        lines.map(move |line| Cue::Line(client, *line))
    }
}
