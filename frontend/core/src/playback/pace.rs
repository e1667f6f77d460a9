//! How long playback shows each event.
//!
//! An ordinary request takes two beats: its arrow travels, and then its outcome, its response and the
//! client's new belief appear together. They share one row, so separate beats would add no picture.

use protocol::trace::{JobTurn, Marker, TraceEvent, TraceKind};

use super::Playback;

/// A little longer than an arrow's animation.
const MESSAGE_MS: u64 = 480;
const RESPONSE_MS: u64 = 240;
const DECISION_MS: u64 = 520;
const OTHER_MS: u64 = 380;
/// For a rejection or violation: the message animation plus reading time.
const DECISIVE_MS: u64 = 2_600;

impl Playback {
    /// How long to show the event at `index` at normal speed. With 0, it appears together with the
    /// next event.
    pub fn display_ms(&self, index: usize) -> u64 {
        let Some(event) = self.event(index) else { return 0 };
        if self.is_decisive(index) {
            return DECISIVE_MS;
        }
        match &event.kind {
            TraceKind::LabCreated
            | TraceKind::ObjectAdded { .. }
            | TraceKind::RulesChanged { .. } => 0,
            kind if kind.is_time_marker() => self.drain_ms(index).unwrap_or(0),
            kind if matches!(kind.marker(), Some(Marker::Step { .. } | Marker::Variant(_))) => 0,
            // It only moves a marker in the code, which `after_response` has done already.
            TraceKind::JobMoved { turn: JobTurn::Begins | JobTurn::Continues, .. } => 0,
            // A message is animated when it is delivered or held.
            TraceKind::MessageSent { .. } | TraceKind::MessageReleased { .. } => 0,
            TraceKind::RequestSent { .. } | TraceKind::MessageDelivered { .. } => MESSAGE_MS,
            _ if self.is_completed_by_next(event, index) => 0,
            TraceKind::ReplyReceived { .. }
            | TraceKind::AlarmFired { .. }
            | TraceKind::BeliefGained { .. } => RESPONSE_MS,
            _ if event.decided_by.is_some() => DECISION_MS,
            _ => OTHER_MS,
        }
    }

    /// Whether `event` is an outcome between its request and its response, or a response that the
    /// client's belief follows.
    fn is_completed_by_next(&self, event: &TraceEvent, index: usize) -> bool {
        let previous = index.checked_sub(1).and_then(|index| self.event(index));
        let (Some(previous), Some(next)) = (previous, self.event(index + 1)) else { return false };
        match (&previous.kind, &event.kind, &next.kind) {
            (TraceKind::RequestSent { .. }, _, TraceKind::ReplyReceived { .. }) => {
                previous.request == event.request && next.request == event.request
            }
            (
                _,
                TraceKind::ReplyReceived { .. },
                TraceKind::BeliefGained { .. } | TraceKind::BeliefLost { .. },
            ) => next.node == event.node,
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::test_logs::{all_lessons, lesson};

    #[test]
    fn an_ordinary_request_takes_two_beats() {
        let log = lesson("the-paused-holder", "unguarded");
        let is_in_first_step =
            |index: &usize| log.event(*index).unwrap().kind.step() != Some("pause");
        let beats = (0..log.len()).take_while(is_in_first_step).map(|index| log.display_ms(index));
        let beats = Vec::from_iter(beats.filter(|ms| *ms > 0));
        assert_eq!(beats[..7], [MESSAGE_MS, RESPONSE_MS].repeat(4)[..7]);
        assert_eq!(beats.len(), 8);
    }

    #[test]
    fn a_rejection_or_violation_always_gets_time_to_read() {
        for (name, log) in all_lessons() {
            for index in (0..log.len()).filter(|index| log.is_decisive(*index)) {
                assert_eq!(log.display_ms(index), DECISIVE_MS, "{name}, event {index}");
            }
        }
    }
}
