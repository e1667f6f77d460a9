//! One connection over HTTP polling. Labs and rooms each supply the loop that makes the requests.

use std::cell::RefCell;
use std::pin::pin;
use std::rc::Rc;

use futures_util::future::{AbortHandle, Abortable, Either, LocalBoxFuture, select};
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::ArcRwSignal;

use crate::client::api;
use crate::client::transport::{Closed, Listener, TransportEvent};
use crate::notify::Notify;

/// The longest that the server holds a poll.
pub(super) const WAIT_MS: u32 = 25_000;
/// How late a response may be before the connection counts as lost.
const GRACE_MS: u32 = 10_000;
/// The same for a sent message, whose effect a user may be waiting for.
const SEND_TIMEOUT_MS: u32 = 8_000;

/// Whether this page's latest connection fell back to polling.
pub(crate) fn is_polling() -> ArcRwSignal<bool> {
    thread_local!(static IS_POLLING: ArcRwSignal<bool> = ArcRwSignal::new(false));
    IS_POLLING.with(Clone::clone)
}

/// Links a polling loop to its owner.
#[derive(Clone)]
pub(crate) struct Channel(Rc<Shared>);

struct Shared {
    listener: Listener,
    abort: AbortHandle,
    outgoing: RefCell<Vec<String>>,
    queued: Notify,
}

impl Channel {
    pub(super) fn emit(&self, event: TransportEvent<'_>) {
        // An aborted loop keeps running until its next `await`.
        if !self.0.abort.is_aborted() {
            (self.0.listener)(event);
        }
    }

    /// Waits for the next message to send. The endpoint's greeting comes first.
    pub(super) async fn next_outgoing(&self) -> String {
        while self.0.outgoing.borrow().is_empty() {
            _ = self.0.queued.notified().await;
        }
        self.0.outgoing.borrow_mut().remove(0)
    }
}

/// Stops the loop when dropped, and reports no further events.
pub(super) struct PollingTransport(Rc<Shared>);

impl PollingTransport {
    pub(super) fn open(
        greeting: Option<String>,
        poll: impl FnOnce(Channel) -> LocalBoxFuture<'static, Closed>,
        listener: Listener,
    ) -> Self {
        let (abort, registration) = AbortHandle::new_pair();
        let outgoing = RefCell::new(greeting.into_iter().collect());
        let shared = Rc::new(Shared { listener, abort, outgoing, queued: Notify::default() });
        let channel = Channel(Rc::clone(&shared));
        let polling = Abortable::new(poll(channel.clone()), registration);
        wasm_bindgen_futures::spawn_local(async move {
            if let Ok(code) = polling.await {
                channel.emit(TransportEvent::Closed(code));
            }
        });
        Self(shared)
    }

    pub(super) fn send(&self, text: &str) {
        self.0.outgoing.borrow_mut().push(text.to_owned());
        self.0.queued.notify_waiters();
    }
}

impl Drop for PollingTransport {
    fn drop(&mut self) {
        self.0.abort.abort();
    }
}

/// Sends a GET that the server may hold for `wait_ms`, or a POST if there is a body. Returns `None`
/// on any failure: the probe before the next connection finds the cause.
pub(super) async fn request(path: &str, body: Option<String>, wait_ms: u32) -> Option<String> {
    let (method, timeout_ms) =
        if body.is_some() { ("POST", SEND_TIMEOUT_MS) } else { ("GET", wait_ms + GRACE_MS) };
    let response = pin!(api::exchange(method, path, body));
    match select(response, TimeoutFuture::new(timeout_ms)).await {
        Either::Left((text, _)) => text.ok(),
        Either::Right(_) => None,
    }
}
