//! The button that deletes a room, after a confirmation.

use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use crate::client::api;
use crate::room::storage;
use crate::room::widgets::button;

/// A failure goes to `problem`, and the browser keeps the room's key.
pub(super) fn delete_button(
    label: &str,
    (code, key): (String, String),
    problem: RwSignal<Option<String>>,
    on_deleted: impl Fn() + Copy + 'static,
) -> AnyView {
    button(label, move || {
        let (code, key, name) = (code.clone(), key.clone(), code.to_uppercase());
        let question =
            format!("Delete room {name} with its plan and votes? This cannot be undone.");
        if window().confirm_with_message(&question) != Ok(true) {
            return;
        }
        problem.set(None);
        spawn_local(async move {
            match api::delete_room(&code, &key).await {
                Err(error) if !error.is_gone() => {
                    problem.try_set(Some(format!("Could not delete room {name}. {error}")));
                }
                _ => {
                    storage::forget(&code);
                    on_deleted();
                }
            }
        });
    })
}
