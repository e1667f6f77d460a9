//! Decides whether a run has won or missed.
//!
//! Invariant: a win is a lost update or a second write in the log, or a rule of the model that the stored
//! values break.

use protocol::ids::Label;
use protocol::invariant::Field;
use protocol::rules::Preset;
use protocol::trace::field::stored_column;
use protocol::trace::{TraceEvent, TraceKind};
use script::Script;
use script::job::Response;

use super::super::Board;
use super::terms::Losses;
use super::{A, B, JobGame, NAMES};
use crate::playback::Playback;

/// What the log says about the goal's step.
#[derive(Default)]
pub(super) struct Facts {
    /// The client whose update has been lost.
    erased: Option<Label>,
    n_writes: usize,
    /// For each rule that is false now, whether it counts only at the end.
    broken: Vec<bool>,
    /// Whether a provider has recognized a duplicate.
    has_recognized: bool,
}

impl Facts {
    pub(super) fn of(log: &[TraceEvent], script: &Script, variant: &str) -> Self {
        let values = |(object, name): &Field| {
            let mut own = log.iter().rev().filter(|event| event.node == *object);
            stored_column(own.find_map(|event| event.record.as_ref())?, name.as_str())
        };
        let judge = script.judge(variant);
        let is_broken = |title: &str| judge.as_ref().is_some_and(|it| !it.holds(title, &values));
        let broken = script.stated_rules(variant).filter(|rule| is_broken(&rule.title));
        let step = || log.iter().rev().take_while(|event| event.kind.step().is_none());
        let n_writes =
            step().filter(|it| matches!(it.kind, TraceKind::WriteApplied { .. })).count();
        Self {
            // The verdict replays the whole log, and only a second write can erase an update.
            erased: (n_writes > 1).then(|| erased_writer(log)).flatten(),
            n_writes,
            broken: broken.map(|rule| rule.is_at_end).collect(),
            has_recognized: step().any(|it| matches!(it.kind, TraceKind::EffectReplayed { .. })),
        }
    }
}

/// The client whose update was lost in the log's last step, if one was.
fn erased_writer(events: &[TraceEvent]) -> Option<Label> {
    let log = Playback::from_events(Preset::Repaired, events.to_vec());
    let step = log.steps().last().map_or(0, |span| span.start)..log.len();
    log.verdict_on(step).lost_updates().find_map(|update| update.writer.clone())
}

impl JobGame {
    /// Whether no client has a step left that the game would take.
    pub(super) fn is_over(&self) -> bool {
        let has_ended = |client| self.next_call(client).is_none();
        has_ended(A) && (has_ended(B) || !self.has_begun(B))
    }

    /// `None` while the run is open.
    pub(super) fn result(&self) -> Option<Board> {
        if let Some(victim) = self.terms.victim {
            return self.result_of_race(victim);
        }
        let is_over = self.is_over();
        let has_repeated = self.terms.wins_by_second_write && is_over && self.facts.n_writes > 1;
        if has_repeated || self.facts.broken.iter().any(|is_at_end| is_over || !is_at_end) {
            return Some(Board::won());
        }
        is_over.then(|| Board::missed(self.why_rules_hold()))
    }

    fn why_rules_hold(&self) -> &'static str {
        match (self.terms.losses, self.lost.as_deref()) {
            _ if self.facts.has_recognized => "recognized",
            (Losses::None | Losses::OutsideLock, _) => "once",
            (_, None) => "no-loss",
            (_, Some("write")) => "lost-write",
            (_, Some(_)) => "before-write",
        }
    }

    fn result_of_race(&self, victim: usize) -> Option<Board> {
        let last = self.sent.last()?;
        if (last.call.as_str(), last.response) == ("write", Response::Rejected) {
            return Some(Board::missed("fenced"));
        }
        let writes = [self.when(A, "write")?, self.when(B, "write")?];
        Some(match &self.facts.erased {
            Some(client) if client.as_str() == NAMES[victim] => Board::won(),
            Some(_) => Board::missed("other-victim"),
            None if !self.has_waited => Board::missed("locked"),
            None if writes[A] < writes[B] => Board::missed("a-first"),
            None => Board::missed("b-first"),
        })
    }
}
