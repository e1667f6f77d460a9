//! A WebSocket that reconnects with exponential backoff.
//!
//! At most one connection is open. It closes when the tab has been hidden for a while, and reopens
//! when the tab becomes visible. An [`Endpoint`] supplies the path and handles messages.

use std::cell::RefCell;
use std::rc::Rc;

use futures_util::future::LocalBoxFuture;
use gloo_timers::callback::{Interval, Timeout};
use leptos::prelude::{WindowListenerHandle, window_event_listener_untyped};
use wasm_bindgen::JsCast as _;
use wasm_bindgen::prelude::Closure;
use web_sys::{CloseEvent, MessageEvent, WebSocket};

use crate::browser::clock::Clock;

/// The initial backoff, which doubles after each failure.
const BACKOFF_FIRST_MS: u32 = 400;
const BACKOFF_MAX_MS: u32 = 8_000;
/// The heartbeat interval. Two unanswered pings indicate a half-open connection.
const PING_INTERVAL_MS: u32 = 20_000;
/// How long a hidden tab stays connected.
const HIDDEN_TIMEOUT_MS: u32 = 600_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum ConnectionState {
    /// The first attempt is in progress.
    #[default]
    Connecting,
    /// Connected.
    Open,
    /// Disconnected and retrying.
    Lost,
    /// The lab or room no longer exists.
    Gone,
    /// The server sent a message that this version cannot parse.
    Outdated,
}

/// The result of an HTTP probe. A failed WebSocket does not report why it failed.
pub(crate) enum EndpointStatus {
    /// The endpoint exists, or may exist.
    Available,
    /// The endpoint no longer exists.
    Gone,
    /// The quota is exhausted. Do not retry before this time, in Unix milliseconds.
    QuotaExceededUntil(u64),
    /// The probe failed.
    Unknown,
}

/// The application side of a [`ReconnectingSocket`].
pub(crate) trait Endpoint: 'static {
    /// The API path for the next connection.
    fn path(&self) -> String;

    /// The first message to send on each connection.
    fn greeting(&self) -> Option<String> {
        None
    }

    /// Handles a message. Returns `false` to force a reconnect, for example after a gap.
    fn on_message(&self, text: &str) -> bool;

    /// Called when the connection state changes.
    fn on_state_change(&self, link: ConnectionState);

    /// Called when the socket is dropped or a hidden tab disconnects. No state change is reported.
    fn on_suspend(&self) {}

    /// Whether this close code rules out reconnecting.
    fn is_final_close(&self, _code: u16) -> bool {
        false
    }

    /// Checks whether the endpoint still exists.
    fn probe(&self) -> LocalBoxFuture<'static, EndpointStatus>;
}

/// A socket that stays open until it is dropped.
pub(crate) struct ReconnectingSocket<E: Endpoint>(Rc<Inner<E>>);

struct Inner<E> {
    endpoint: E,
    state: RefCell<State>,
}

#[derive(Default)]
struct State {
    ended: bool,
    n_failures: u32,
    n_missed_pongs: u32,
    connection: Option<Connection>,
    retry: Option<Timeout>,
    ping: Option<Interval>,
    /// Runs while the tab is hidden.
    hidden: Option<Timeout>,
    listeners: Vec<WindowListenerHandle>,
}

struct Connection {
    socket: WebSocket,
    _on_open: Closure<dyn FnMut()>,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_close: Closure<dyn FnMut(CloseEvent)>,
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.socket.set_onopen(None);
        self.socket.set_onmessage(None);
        self.socket.set_onclose(None);
        let _ = self.socket.close();
    }
}

impl<E: Endpoint> ReconnectingSocket<E> {
    pub(crate) fn open(endpoint: E) -> Self {
        let inner = Rc::new(Inner { endpoint, state: RefCell::default() });
        Inner::add_listeners(&inner);
        Inner::connect(&inner);
        Self(inner)
    }

    /// Reconnects without waiting for the backoff.
    pub(crate) fn retry_now(&self) {
        if self.0.state.borrow().connection.is_none() {
            Inner::connect(&self.0);
        }
    }

    /// Sends a message. Returns `false` if it could not be sent.
    pub(crate) fn send(&self, text: &str) -> bool {
        let state = self.0.state.borrow();
        let socket = state.connection.as_ref().map(|connection| &connection.socket);
        socket.is_some_and(|socket| {
            socket.ready_state() == WebSocket::OPEN && socket.send_with_str(text).is_ok()
        })
    }
}

impl<E: Endpoint> Drop for ReconnectingSocket<E> {
    fn drop(&mut self) {
        let mut state = self.0.state.borrow_mut();
        state.ended = true;
        state.connection = None;
        state.retry = None;
        state.ping = None;
        state.hidden = None;
        for listener in state.listeners.drain(..) {
            listener.remove();
        }
        drop(state);
        self.0.endpoint.on_suspend();
    }
}

impl<E: Endpoint> Inner<E> {
    fn connect(this: &Rc<Self>) {
        if this.state.borrow().ended {
            return;
        }
        let Some(url) = this.url() else { return };
        let Ok(socket) = WebSocket::new(&url) else {
            Self::on_disconnect(this);
            return;
        };
        let weak = Rc::downgrade(this);
        let on_open = Closure::<dyn FnMut()>::new(move || {
            let Some(this) = weak.upgrade() else { return };
            this.state.borrow_mut().n_failures = 0;
            Self::start_pings(&this);
            if let (Some(greeting), Some(connection)) =
                (this.endpoint.greeting(), &this.state.borrow().connection)
            {
                let _ = connection.socket.send_with_str(&greeting);
            }
            this.endpoint.on_state_change(ConnectionState::Open);
        });
        let weak = Rc::downgrade(this);
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |message: MessageEvent| {
            let Some(this) = weak.upgrade() else { return };
            this.state.borrow_mut().n_missed_pongs = 0;
            let Some(text) = message.data().as_string() else { return };
            if text != "pong" && !this.endpoint.on_message(&text) {
                Self::on_disconnect(&this);
            }
        });
        let weak = Rc::downgrade(this);
        let on_close = Closure::<dyn FnMut(CloseEvent)>::new(move |event: CloseEvent| {
            let Some(this) = weak.upgrade() else { return };
            if this.endpoint.is_final_close(event.code()) {
                this.state.borrow_mut().ended = true;
            }
            Self::on_disconnect(&this);
        });
        socket.set_onopen(Some(on_open.as_ref().unchecked_ref()));
        socket.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        socket.set_onclose(Some(on_close.as_ref().unchecked_ref()));
        let connection =
            Connection { socket, _on_open: on_open, _on_message: on_message, _on_close: on_close };
        this.state.borrow_mut().connection = Some(connection);
    }

    fn url(&self) -> Option<String> {
        let location = web_sys::window()?.location();
        let scheme = if location.protocol().ok()? == "https:" { "wss" } else { "ws" };
        let host = location.host().ok()?;
        Some(format!("{scheme}://{host}{}", self.endpoint.path()))
    }

    /// Drops the connection and schedules a retry with backoff.
    fn on_disconnect(this: &Rc<Self>) {
        let pause_ms = {
            let mut state = this.state.borrow_mut();
            if state.ended || state.retry.is_some() {
                return;
            }
            let closed = state.connection.take();
            state.ping = None;
            state.n_failures += 1;
            drop(state);
            // Defer the drop, because one of the connection's callbacks may be running.
            Timeout::new(0, move || drop(closed)).forget();
            let n_failures = this.state.borrow().n_failures;
            (BACKOFF_FIRST_MS << (n_failures - 1).min(6)).min(BACKOFF_MAX_MS)
        };
        this.endpoint.on_state_change(ConnectionState::Lost);
        Self::retry_in(this, pause_ms);
    }

    fn retry_in(this: &Rc<Self>, pause_ms: u32) {
        let weak = Rc::downgrade(this);
        let retry = Timeout::new(pause_ms, move || {
            let Some(this) = weak.upgrade() else { return };
            this.state.borrow_mut().retry = None;
            wasm_bindgen_futures::spawn_local(Self::probe_and_connect(this));
        });
        this.state.borrow_mut().retry = Some(retry);
    }

    async fn probe_and_connect(this: Rc<Self>) {
        let probe = this.endpoint.probe();
        match probe.await {
            EndpointStatus::Available => Self::connect(&this),
            EndpointStatus::Gone => {
                this.state.borrow_mut().ended = true;
                this.endpoint.on_state_change(ConnectionState::Gone);
            }
            EndpointStatus::QuotaExceededUntil(until_ms) => {
                let pause_ms = until_ms.saturating_sub(Clock::local().now_ms());
                Self::retry_in(&this, u32::try_from(pause_ms).unwrap_or(BACKOFF_MAX_MS));
            }
            EndpointStatus::Unknown => Self::on_disconnect(&this),
        }
    }

    fn start_pings(this: &Rc<Self>) {
        let weak = Rc::downgrade(this);
        let ping = Interval::new(PING_INTERVAL_MS, move || {
            let Some(this) = weak.upgrade() else { return };
            let is_dead = {
                let mut state = this.state.borrow_mut();
                state.n_missed_pongs += 1;
                if let Some(connection) = &state.connection {
                    let _ = connection.socket.send_with_str("ping");
                }
                state.n_missed_pongs > 2
            };
            if is_dead {
                Self::on_disconnect(&this);
            }
        });
        let mut state = this.state.borrow_mut();
        state.n_missed_pongs = 0;
        state.ping = Some(ping);
    }

    /// Listens for network and tab visibility changes.
    fn add_listeners(this: &Rc<Self>) {
        let listen = |name, act: fn(&Rc<Self>)| {
            let weak = Rc::downgrade(this);
            window_event_listener_untyped(name, move |_| {
                if let Some(this) = weak.upgrade() {
                    act(&this);
                }
            })
        };
        let listeners = vec![
            listen("online", Self::resume),
            listen("offline", Self::on_disconnect),
            listen("visibilitychange", Self::on_visibility_change),
        ];
        this.state.borrow_mut().listeners = listeners;
    }

    /// Resets the backoff, and connects if disconnected.
    fn resume(this: &Rc<Self>) {
        {
            let mut state = this.state.borrow_mut();
            state.retry = None;
            state.n_failures = 0;
        }
        if this.state.borrow().connection.is_none() {
            Self::connect(this);
        }
    }

    fn on_visibility_change(this: &Rc<Self>) {
        let document = web_sys::window().and_then(|window| window.document());
        if document.is_none_or(|document| !document.hidden()) {
            this.state.borrow_mut().hidden = None;
            return Self::resume(this);
        }
        let weak = Rc::downgrade(this);
        let hidden = Timeout::new(HIDDEN_TIMEOUT_MS, move || {
            let Some(this) = weak.upgrade() else { return };
            let mut state = this.state.borrow_mut();
            state.ping = None;
            state.retry = None;
            let left = state.connection.take();
            drop(state);
            drop(left);
            this.endpoint.on_suspend();
        });
        this.state.borrow_mut().hidden = Some(hidden);
    }
}
