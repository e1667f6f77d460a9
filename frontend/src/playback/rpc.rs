//! Letters: what a coordinator and its accounts say to each other, on their way over the stage.
//!
//! Invariant: a letter is known by the name that its own events carry. Copies of one letter are
//! drawn as one, which says that it comes twice; the lanes and the tray tell them apart.

use protocol::trace::{TraceEvent, TraceKind};

use super::message::{Message, Phase};
use super::rejection::refusal;
use super::snapshot::Snapshot;

impl Snapshot {
    /// Finds the letters that are still inside an object that has crashed: they leave when it
    /// starts again.
    pub(super) fn find_unsent(&mut self) {
        for node in self.crashed.clone() {
            let own = self.messages.iter().filter(|one| one.from == node);
            let waiting = own.filter(|one| one.phase == Phase::Requesting);
            let unsent = waiting.map(|one| one.to.clone()).collect();
            if let Some(object) = self.object_mut(&node) {
                object.unsent = unsent;
            }
        }
    }

    /// Takes an event about a letter; false if it is about something else.
    pub(super) fn apply_letter(&mut self, index: usize, event: &TraceEvent) -> bool {
        let Some(id) = &event.request else { return false };
        if let TraceKind::MessageSent { to, operation, summary, reply_to } = &event.kind {
            self.add_object(to);
            let way = (event.node.clone(), to.clone());
            let letter = Message::sent(id.clone(), way, (operation, summary), index);
            self.post(Message { is_answer: reply_to.is_some(), ..letter });
            return true;
        }
        let letter = self.messages.iter_mut().find(|one| one.id == *id && one.is_letter());
        let Some(letter) = letter else { return false };
        letter.changed_at = index;
        match &event.kind {
            TraceKind::MessageHeld { .. } => letter.phase = Phase::Held,
            TraceKind::MessageReleased { .. } => letter.phase = Phase::Requesting,
            TraceKind::MessageDelayed { delay_ms, .. } => letter.phase = Phase::Delayed(*delay_ms),
            TraceKind::MessageDuplicated { .. } => letter.n_duplicates += 1,
            TraceKind::MessageDropped { .. } => letter.phase = Phase::RequestLost,
            TraceKind::MessageFailed { reason, .. } => letter.phase = Phase::Failed(reason.clone()),
            TraceKind::MessageDelivered { .. } => {
                letter.arrived_at = Some(index);
                letter.phase = Phase::Handled;
            }
            kind => {
                if let Some(outcome) = refusal(kind) {
                    letter.refused = true;
                    letter.phase = Phase::Refused(outcome);
                }
            }
        }
        true
    }
}
