//! Exports the room's results.

use leptos::prelude::*;
use lessons::lesson::Lesson;
use protocol::room::{Request, Round, Topic};
use wasm_bindgen_futures::spawn_local;

use crate::client::api::{self, ApiError};
use crate::room::connection::RoomConnection;
use crate::room::csv;
use crate::room::widgets::button;
use crate::sharing::file;

pub(super) fn export_button(connection: RoomConnection) -> AnyView {
    button("Export results as CSV", move || connection.send(&Request::GetResults))
}

/// Saves a CSV file whenever the room sends its results.
pub(super) fn download_on_arrival(connection: RoomConnection) {
    Effect::new(move |_| {
        let Some(rounds) = connection.results.get() else { return };
        connection.results.set(None);
        let name = format!("results-{}.csv", connection.code.get_value());
        spawn_local(async move {
            match lessons_of(&rounds).await {
                Ok(lessons) => {
                    file::save(&name, "text/csv", csv::results(&rounds, &lessons).as_bytes())
                }
                Err(error) => connection.error.set(Some(error.to_string())),
            }
        });
    });
}

/// Loads the lessons that these rounds asked about. Skips any that no longer exist.
pub(super) async fn lessons_of(rounds: &[Round]) -> Result<Vec<Lesson>, ApiError> {
    let mut lessons = Vec::<Lesson>::new();
    for round in rounds {
        if let Topic::Lesson { lesson: slug, .. } = &round.topic
            && lessons.iter().all(|loaded| loaded.entry.slug != slug.as_str())
        {
            match api::json_file(&format!("/lessons/{slug}.json")).await {
                Err(error) if error.is_gone() => {}
                loaded => lessons.push(loaded?),
            }
        }
    }
    Ok(lessons)
}
