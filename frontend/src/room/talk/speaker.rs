//! Connects a speaker window to the talk that opened it, with `postMessage`.
//!
//! `window.opener` survives a reload of either window. The talk forgets its speaker window when it
//! reloads, so that window sends a heartbeat, which the talk answers with its whole state.

use gloo_timers::callback::Interval;
use leptos::prelude::*;
use room::{AttendeeId, ClientMessage};
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsCast as _;
use web_sys::Window;

use super::{Update, local_connection};
use crate::client::reconnect::ConnectionState;
use crate::room::connection::RoomConnection;
use crate::room::storage::Identity;

const SPEAKER: AttendeeId = 2;
const HEARTBEAT_MS: u32 = 500;
/// The talk counts as gone after this many heartbeats without a response.
const MISSED_MAX: u32 = 4;

#[derive(Serialize, Deserialize)]
enum Message {
    Heartbeat,
    /// A message for the room, as JSON.
    Request(String),
    Update(Box<Update>),
    Rejected(String),
}

/// The other window.
#[derive(Clone)]
pub(super) struct Peer(Window);

impl Peer {
    fn post(&self, message: &Message) {
        if let Ok(json) = serde_json::to_string(message) {
            // With "/", the message is delivered only while the window has this page's origin.
            _ = self.0.post_message(&json.into(), "/");
        }
    }

    pub(super) fn update(&self, update: Update) {
        self.post(&Message::Update(update.into()));
    }

    pub(super) fn reject(&self, problem: String) {
        self.post(&Message::Rejected(problem));
    }
}

/// Ignores other origins, and messages that aren't ours, such as an extension's.
fn listen(handle: impl Fn(Peer, Message) + 'static) {
    let listener = window_event_listener(leptos::ev::message, move |event| {
        if event.origin() == window().origin()
            && let (Some(source), Some(json)) = (event.source(), event.data().as_string())
            && let Ok(message) = protocol::json::from_str(&json)
        {
            handle(Peer(source.unchecked_into()), message);
        }
    });
    on_cleanup(move || listener.remove());
}

/// In the talk's window, calls `handle` with each request, and with `None` for a heartbeat.
pub(super) fn serve(handle: impl Fn(Peer, Option<ClientMessage>) + 'static) {
    listen(move |peer, message| match message {
        Message::Heartbeat => handle(peer, None),
        Message::Request(json) => match protocol::json::from_str(&json) {
            Ok(request) => handle(peer, Some(request)),
            Err(error) => peer.reject(format!("Invalid message ({error}). Reload both windows.")),
        },
        Message::Update(_) | Message::Rejected(_) => {}
    });
}

/// Returns `None` if no window has opened this one.
pub(crate) fn connect(code: &str) -> Option<RoomConnection> {
    let talk = Peer(window().opener().ok().filter(|it| it.is_truthy())?.unchecked_into());
    let connection = local_connection(code, Identity::Remote, SPEAKER);
    let (n_missed, latest) = (StoredValue::new(0), StoredValue::new(None));
    let set_link = move |link| {
        if connection.link.get_untracked() != link {
            connection.link.set(link);
            latest.set_value(None);
        }
    };
    listen(move |_, message| match message {
        Message::Update(update) => {
            n_missed.set_value(0);
            set_link(ConnectionState::Open);
            if latest.write_value().replace(update.clone()).as_ref() != Some(&update) {
                update.apply(connection);
            }
        }
        Message::Rejected(problem) => connection.error.set(Some(problem)),
        Message::Heartbeat | Message::Request(_) => {}
    });
    let opener = talk.clone();
    let beat = move || {
        opener.post(&Message::Heartbeat);
        *n_missed.write_value() += 1;
        if n_missed.get_value() > MISSED_MAX {
            set_link(ConnectionState::Lost);
        }
    };
    beat();
    // Disposing of the page cancels the timer.
    StoredValue::new_local(Interval::new(HEARTBEAT_MS, beat));
    connection.sender.set_value(Some(Box::new(move |json| {
        // The next update undoes this window's own change, in case the request is lost.
        latest.set_value(None);
        talk.post(&Message::Request(json.to_owned()));
        untrack(|| connection.is_connected())
    })));
    Some(connection)
}
