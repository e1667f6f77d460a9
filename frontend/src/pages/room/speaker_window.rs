//! Opens the remote in a second window, which the presenter doesn't share.

use leptos::prelude::*;

use crate::room::connection::RoomConnection;
use crate::room::storage::Identity;

const BLOCKED: &str =
    "The browser blocked the speaker window. Allow pop-ups for this site, and try again.";

const HIDDEN: &str = "The talk's window is hidden, so its picture may have stopped for your audience. Uncover it, or share its tab instead.";

/// In a speaker window, a live copy of the window that opened it. See `site/scripts/mirror.js`.
pub(super) fn mirror(connection: RoomConnection) -> AnyView {
    let path = format!("/room/{}", connection.code.get_value());
    view! {
        <talk-mirror data-path=path>
            <p class="notice inline" data-kind="amber" role="alert" hidden>{HIDDEN}</p>
        </talk-mirror>
    }
    .into_any()
}

/// Whether this page can open one.
pub(super) fn is_available(connection: RoomConnection) -> bool {
    connection.identity == Identity::Presenter && untrack(|| connection.is_host())
}

/// The window has a name, so a second call reuses it.
pub(super) fn open(connection: RoomConnection) {
    let code = connection.code.get_value();
    let key = connection.key.get_value().map(|key| format!("#{key}")).unwrap_or_default();
    let (url, name) = (format!("/room/{code}/lead{key}"), format!("speaker-{code}"));
    connection.panel.set(None);
    match window().open_with_url_and_target_and_features(&url, &name, "width=1100,height=760") {
        Ok(Some(opened)) => {
            connection.has_speaker_window.set(true);
            _ = opened.focus();
        }
        _ => connection.error.set(Some(BLOCKED.to_owned())),
    }
}

pub(super) fn offer(connection: RoomConnection) -> Option<AnyView> {
    // A double click on the button that starts the demo can land here.
    let on_click = move |event: web_sys::MouseEvent| {
        if event.detail() < 2 {
            open(connection);
        }
    };
    let phone = connection.has_devices.then_some(" The Room menu also has a phone remote.");
    is_available(connection).then(|| {
        view! {
            <div class="room-actions speaker-offer">
                <button class="button" type="button" aria-keyshortcuts="S" on:click=on_click>
                    "Open speaker window" <kbd class="key" aria-hidden="true">"S"</kbd>
                </button>
                <span class="soft">"Your notes, for a screen that you don't share." {phone}</span>
            </div>
        }
        .into_any()
    })
}
