//! Exchanges a room's WebSocket messages over HTTP long polling.
//!
//! As with a socket, messages arrive in order and at most once. Any failure ends the connection.

use std::pin::pin;

use futures_util::future::select;
use leptos::prelude::{WindowListenerHandle, window, window_event_listener_untyped};
use protocol::api::RoomMessages;
use web_sys::RequestInit;

use crate::client::polling::{Channel, WAIT_MS, request};
use crate::client::transport::{Closed, TransportEvent};

/// Joins the room, then sends and receives until the connection ends.
pub(crate) async fn run(code: String, channel: Channel) -> Closed {
    let path = format!("/api/rooms/{code}/messages");
    let joined = request(&path, Some(channel.next_outgoing().await), 0).await?;
    let joined: RoomMessages = serde_json::from_str(&joined).ok()?;
    let path = format!("{path}?connection={}", joined.connection);
    let _presence = Presence::new(&path);
    channel.emit(TransportEvent::Open);
    let (receiving, sending) =
        (pin!(receive(&path, joined, &channel)), pin!(send(&path, &channel)));
    select(receiving, sending).await.factor_first().0
}

async fn receive(path: &str, mut batch: RoomMessages, channel: &Channel) -> Closed {
    loop {
        for message in &batch.messages {
            channel.emit(TransportEvent::Message(message));
        }
        if batch.close_code.is_some() {
            return batch.close_code;
        }
        let next = format!("{path}&after={}&wait_ms={WAIT_MS}", batch.next_after);
        batch = serde_json::from_str(&request(&next, None, WAIT_MS).await?).ok()?;
    }
}

/// Sends one message at a time, which preserves their order.
async fn send(path: &str, channel: &Channel) -> Closed {
    let mut seq = 0_u64;
    loop {
        let message = channel.next_outgoing().await;
        seq += 1;
        request(&format!("{path}&seq={seq}"), Some(message), 0).await?;
    }
}

/// Leaves the room when dropped or when the tab closes, so the room need not wait for a timeout.
struct Presence {
    path: String,
    on_page_hide: Option<WindowListenerHandle>,
}

impl Presence {
    fn new(path: &str) -> Self {
        let owned = path.to_owned();
        let listener = window_event_listener_untyped("pagehide", move |_| leave(&owned));
        Self { path: path.to_owned(), on_page_hide: Some(listener) }
    }
}

impl Drop for Presence {
    fn drop(&mut self) {
        if let Some(listener) = self.on_page_hide.take() {
            listener.remove();
        }
        leave(&self.path);
    }
}

fn leave(path: &str) {
    let init = RequestInit::new();
    init.set_method("DELETE");
    // `keepalive` lets the request outlive the page.
    _ = js_sys::Reflect::set(&init, &"keepalive".into(), &true.into());
    let sent = wasm_bindgen_futures::JsFuture::from(window().fetch_with_str_and_init(path, &init));
    wasm_bindgen_futures::spawn_local(async { _ = sent.await });
}
