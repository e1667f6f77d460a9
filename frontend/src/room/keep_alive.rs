//! Keeps a page polling for as long as its workshop is running. See [`idle`].

use leptos::prelude::*;

use super::connection::RoomConnection;
use crate::client::idle::{self, MINUTE_MS};

/// A workshop counts as abandoned once nothing has happened for this long beyond the current stop's
/// planned time. It covers a lunch break.
const ABANDONED_AFTER_MS: f64 = 90.0 * MINUTE_MS;

/// Counts the presenter's actions and votes as input. Joining and leaving do not count, or
/// forgotten pages would keep each other awake.
pub(super) fn keep_alive(connection: RoomConnection) {
    Effect::new(move |before: Option<_>| {
        let workshop = connection.workshop.read();
        let mut presentation = connection.presentation.get();
        // An alarm starts an animation, which changes the cue without any action.
        (presentation.projection.cue, presentation.projection.what_if) = (None, None);
        let progress = (
            (workshop.visit, workshop.round, workshop.is_revealed),
            connection.presenter_position(),
            connection.poll(),
            presentation,
        );
        if before.as_ref() != Some(&progress) {
            idle::record_input();
        }
        let planned_ms =
            workshop.stop.as_ref().map_or(0.0, |stop| f64::from(stop.minutes) * MINUTE_MS);
        idle::set_timeout((!workshop.has_ended).then_some(planned_ms + ABANDONED_AFTER_MS));
        progress
    });
    on_cleanup(|| idle::set_timeout(None));
}
