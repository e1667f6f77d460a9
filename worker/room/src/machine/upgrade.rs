//! Upgrades the older shapes of a stored room, once, when the room is restored.

use super::Room;
use crate::{Bookmark, Topic};

impl Room {
    pub(super) fn upgrade(&mut self) {
        // A record without `last_round` has issued no ID beyond its current round's.
        self.record.last_round = self.record.last_round.max(self.record.n_polls);
        // Storage format 8 has a position in a lesson, but no navigation and no topic.
        if let (0, Some(position)) = (self.record.navigation.visit, self.record.position.clone()) {
            self.record.navigation.visit = 1;
            self.record.topic = self.record.poll.as_ref().map(|_| Topic::from(&position));
            self.select_lesson(position.lesson.clone());
            self.move_to(Bookmark { position, lab: None, is_running: false }, false);
        }
    }
}
