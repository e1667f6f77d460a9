//! Decides whether a run has won or missed.
//!
//! Invariant: a win is a lost update or a second write in the log, or a rule of the model that the stored
//! values break.

use protocol::ids::{Label, ObjectKind};
use protocol::invariant::Field;
use protocol::provider::DraftStatus;
use protocol::rules::Preset;
use protocol::trace::field::stored_column;
use protocol::trace::{TraceEvent, TraceKind};
use script::Script;
use script::job::Response;

use super::super::Board;
use super::terms::Losses;
use super::{A, B, JobGame, NAMES};
use crate::playback::Playback;

/// The miss in which the ledger rejects A's token.
pub(in crate::engine::goal) const FENCED: &str = "fenced";
/// The miss in which each update is one request, so that no order can lose one.
pub(in crate::engine::goal) const ATOMIC: &str = "atomic";
/// The miss in which the other client's update is lost.
pub(in crate::engine::goal) const OTHER_VICTIM: &str = "other-victim";
/// The miss in which a store or a provider recognizes the retry.
pub(in crate::engine::goal) const RECOGNIZED: &str = "recognized";

/// What the log says about the goal's step.
#[derive(Default)]
pub(super) struct Facts {
    /// The client whose update has been lost.
    erased: Option<Label>,
    n_writes: usize,
    /// The title of each rule that is false now, and whether it counts only at the end.
    broken: Vec<(String, bool)>,
    /// Whether an object has recognized a duplicate, or has reported a draft as charged.
    has_recognized: bool,
    /// Whether a client has changed a store's value.
    has_stored: bool,
    /// Whether a failure ends A's job for good.
    pub(super) gives_up: bool,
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
            broken: broken.map(|rule| (rule.title.clone(), rule.is_at_end)).collect(),
            has_recognized: step().any(|event| {
                matches!(
                    event.kind,
                    TraceKind::WriteRepeated { .. }
                        | TraceKind::EffectReplayed { .. }
                        | TraceKind::DraftRetrieved { status: DraftStatus::Succeeded, .. }
                )
            }),
            has_stored: step().any(|event| {
                event.kind.is_update() && event.node.object_kind() == Some(ObjectKind::Resource)
            }),
            gives_up: script.interpreter(variant, NAMES[A]).is_some_and(|it| !it.retries()),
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
        let has_rewritten = self.terms.ends_at_write
            && self.lost.is_some()
            && self
                .sent
                .last()
                .is_some_and(|it| it.call == "write" && it.response == Response::Accepted);
        let has_ended = |client| self.next_call(client).is_none();
        has_rewritten || has_ended(A) && (has_ended(B) || !self.has_begun(B))
    }

    /// `None` while the run is open.
    pub(super) fn result(&self) -> Option<Board> {
        if let Some(victim) = self.terms.victim {
            return self.result_of_race(victim);
        }
        let is_over = self.is_over();
        if self.terms.wins_by_second_write && is_over && self.facts.n_writes > 1 {
            let caption = "One message is lost, and the customer is refunded twice.".to_owned();
            return Some(Board {
                caption,
                damage: Some("refunded twice".to_owned()),
                ..Board::won()
            });
        }
        match self.facts.broken.iter().find(|(_, is_at_end)| is_over || !is_at_end) {
            Some((title, _)) => {
                let text = self.goal.breaks.iter().find(|it| it.rule == *title);
                let caption =
                    text.map_or_else(|| format!("“{title}” is broken."), |it| it.caption.clone());
                let damage = text.and_then(|it| it.damage.clone());
                Some(Board { caption, damage, ..Board::won() })
            }
            None => is_over.then(|| Board::missed(self.why_rules_hold())),
        }
    }

    fn why_rules_hold(&self) -> &'static str {
        match (self.terms.losses, self.lost.as_deref()) {
            _ if !self.facts.has_stored => "gave-up",
            _ if self.facts.has_recognized => RECOGNIZED,
            (Losses::None | Losses::OutsideLock, _) => "once",
            (_, None) => "no-loss",
            _ if self.facts.gives_up => "already-paid",
            (_, Some("write")) => "lost-write",
            (_, Some(_)) => "before-write",
        }
    }

    fn result_of_race(&self, victim: usize) -> Option<Board> {
        let update = if self.calls("add") { "add" } else { "write" };
        let last = self.sent.last()?;
        match (last.call.as_str(), last.response) {
            ("claim" | "write", Response::Rejected) => return Some(Board::missed(FENCED)),
            // A check of its own has sent the client to its `finally` block.
            (call, _) if call != update && self.next_call(last.client) == Some("release") => {
                return Some(Board::missed("checked"));
            }
            _ => {}
        }
        let writes = [self.when(A, update)?, self.when(B, update)?];
        Some(match &self.facts.erased {
            Some(client) if client.as_str() == NAMES[victim] => Board {
                caption: format!("The ledger accepts both writes, and {client}'s is overwritten."),
                ..Board::won()
            },
            Some(_) => Board::missed(OTHER_VICTIM),
            None if update == "add" => Board::missed(ATOMIC),
            None if self.calls("acquire") && !self.has_waited => Board::missed("locked"),
            None if writes[A] < writes[B] => Board::missed("a-first"),
            None => Board::missed("b-first"),
        })
    }
}
