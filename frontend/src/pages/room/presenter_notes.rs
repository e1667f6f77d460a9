//! The presenter's notes on the current stop: those in the plan, and the lesson's own note.

use leptos::prelude::*;
use lessons::plan::PresenterGuide;
use protocol::room::plan::Content;

use super::course::load_guide;
use crate::client::api::ApiError;
use crate::loading::{Loading, load_latest};
use crate::room::connection::RoomConnection;

/// Renders nothing if the stop has no notes. With `is_projected`, the notes start collapsed.
pub(super) fn presenter_notes(connection: RoomConnection, is_projected: bool) -> AnyView {
    let guide = Loading::<Result<PresenterGuide, ApiError>>::new(None);
    Effect::new(move |_| {
        // Retry after every reconnect.
        connection.session.track();
        if !matches!(*guide.read_untracked(), Some(Ok(_))) {
            load_latest(guide, load_guide());
        }
    });
    let notes = Memo::new(move |_| {
        let workshop = connection.workshop.get();
        let Some(stop) = workshop.stop else { return Vec::new() };
        let planned =
            workshop.position.and_then(|index| connection.plan.get().stops.into_iter().nth(index));
        // The room keeps its position in the plan during an unplanned stop.
        let planned = planned.filter(|planned| !workshop.is_aside && planned.title == stop.title);
        let own = match (&stop.content, &*guide.read()) {
            (Content::Lesson(slug), Some(Ok(guide))) => guide.notes.get(slug.as_str()).cloned(),
            _ => None,
        };
        let planned = planned.map(|planned| planned.notes).filter(|notes| !notes.is_empty());
        let own = own.filter(|own| !planned.as_ref().is_some_and(|notes| notes.contains(own)));
        planned.into_iter().chain(own).collect()
    });
    let content = move || {
        let notes = Some(notes.get()).filter(|notes| !notes.is_empty())?;
        let notes = notes.into_iter().map(|note| view! { <p class="slide-text">{note}</p> });
        Some(view! {
            <details class="schedule" open=!is_projected data-testid="presenter-notes">
                <summary>"Presenter notes"</summary>
                {notes.collect_view()}
            </details>
        })
    };
    content.into_any()
}
