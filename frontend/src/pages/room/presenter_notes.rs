//! The presenter's notes on the current stop: those in the plan, and the lesson's own note.

use leptos::prelude::*;
use lessons::plan::PresenterGuide;
use room::plan::Content;

use super::course::load_guide;
use super::current_stop::CurrentStop;
use crate::client::api::ApiError;
use crate::loading::{Loading, load_latest};
use crate::room::connection::RoomConnection;
use crate::room::storage::Identity;
use crate::room::widgets::plain_text;

/// The plan's notes on a stop, followed by its lesson's note unless they include it.
pub(super) fn notes_of(
    planned: &str,
    content: &Content,
    guide: Option<&PresenterGuide>,
) -> Vec<String> {
    let own = match content {
        Content::Lesson(slug) => guide.and_then(|guide| guide.notes.get(slug.as_str())),
        _ => None,
    };
    let own = own.map(String::as_str).filter(|own| !planned.contains(own));
    [planned].into_iter().chain(own).filter(|note| !note.is_empty()).map(str::to_owned).collect()
}

/// Renders nothing if the stop has no notes. On a screen that may be projected, they start collapsed.
pub(super) fn presenter_notes(connection: RoomConnection, current: CurrentStop) -> AnyView {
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
        let guide = guide.read();
        let planned = planned.map(|planned| planned.notes).unwrap_or_default();
        let guide = guide.as_ref().and_then(|guide| guide.as_ref().ok());
        let mut notes = notes_of(&planned, &stop.content, guide);
        // The lesson's note is then only for its introduction.
        if current.has_screen_notes() {
            let own = notes_of("", &stop.content, guide);
            notes.retain(|note| !own.contains(note));
        }
        notes
    });
    let content = move || {
        let notes = Some(notes.get()).filter(|notes| !notes.is_empty())?;
        let notes = notes.iter().map(|note| plain_text(note));
        Some(view! {
            <details class="schedule" open=connection.identity == Identity::Remote data-testid="presenter-notes">
                <summary>"Presenter notes"</summary>
                {notes.collect_view()}
            </details>
        })
    };
    content.into_any()
}
