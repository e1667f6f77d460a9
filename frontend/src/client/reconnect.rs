//! A connection that reconnects with exponential backoff and jitter, and falls back to HTTP polling.
//!
//! Each attempt starts with a WebSocket. If that fails or hangs, polling takes over until a later
//! WebSocket opens. The connection closes when the tab has been hidden for a while, and reopens
//! when the tab becomes visible. Polling also pauses while the page is idle. An [`Endpoint`]
//! supplies the path and handles messages.

use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use futures_util::future::LocalBoxFuture;
use gloo_timers::callback::Timeout;
use leptos::prelude::{
    GetUntracked as _, Set as _, WindowListenerHandle, document, window_event_listener_untyped,
};

use crate::browser::clock::Clock;
use crate::client::idle;
use crate::client::polling::{Channel, PollingTransport, is_polling};
use crate::client::retry;
use crate::client::transport::{Closed, Listener, TransportEvent};
use crate::client::websocket::SocketTransport;

/// The initial backoff, which doubles after each failure.
const BACKOFF_FIRST_MS: u32 = 400;
const BACKOFF_MAX_MS: u32 = 8_000;
/// A device whose clock is behind notices within this time that the daily quota has reset.
const QUOTA_PAUSE_MAX_MS: u64 = 600_000;
/// An endpoint that gives up does so after this many retries, which take about 30 seconds.
const RETRIES_MAX: u32 = 8;
/// How long a WebSocket may take to open before polling starts.
const FALLBACK_AFTER_MS: u32 = 2_500;
/// The backoff between attempts to replace polling with a WebSocket.
const UPGRADE_FIRST_MS: u32 = 5_000;
const UPGRADE_MAX_MS: u32 = 600_000;
/// How long a hidden tab stays connected.
const HIDDEN_TIMEOUT_MS: u32 = 600_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum ConnectionState {
    /// Not up to date yet: connecting, catching up, or suspended in a hidden tab.
    #[default]
    Connecting,
    /// Connected, by WebSocket or by polling.
    Open,
    /// Disconnected and retrying.
    Lost,
    /// Disconnected, and no longer retrying until the user or the network gives a reason to.
    Stopped,
    /// Polling has stopped because the page is idle.
    Paused,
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
    /// The API path for the next WebSocket.
    fn path(&self) -> String;

    /// The polling loop that stands in for the WebSocket.
    fn poll(&self, channel: Channel) -> LocalBoxFuture<'static, Closed>;

    /// The first message to send on each connection.
    fn greeting(&self) -> Option<String> {
        None
    }

    /// Handles a message. Returns `false` to force a reconnect, for example after a gap.
    fn on_message(&self, text: &str) -> bool;

    /// Called when the connection state changes.
    fn on_state_change(&self, status: ConnectionState);

    /// Called when a WebSocket starts to carry the traffic.
    fn on_socket_open(&self) {}

    /// Called when the connection is dropped. No state change is reported.
    fn on_suspend(&self) {}

    /// Whether to stop retrying after about 30 seconds.
    fn gives_up(&self) -> bool {
        false
    }

    /// Whether this close code rules out reconnecting.
    fn is_final_close(&self, _code: u16) -> bool {
        false
    }

    /// Checks whether the endpoint still exists.
    fn probe(&self) -> LocalBoxFuture<'static, EndpointStatus>;
}

/// A connection that stays open until it is dropped.
pub(crate) struct ReconnectingSocket<E: Endpoint>(Rc<Inner<E>>);

struct Inner<E> {
    endpoint: E,
    /// The state last reported to the endpoint.
    status: Cell<ConnectionState>,
    state: RefCell<State>,
}

#[derive(Default)]
struct State {
    ended: bool,
    n_failures: u32,
    n_upgrades: u32,
    socket: Option<SocketTransport>,
    /// While this is set, it carries the traffic and `socket` is only an attempt.
    polling: Option<PollingTransport>,
    /// The next fallback or upgrade.
    switch: Option<Timeout>,
    retry: Option<Timeout>,
    /// Runs while the tab is hidden.
    hidden: Option<Timeout>,
    listeners: Vec<WindowListenerHandle>,
}

impl State {
    fn disconnect(&mut self) {
        (self.socket, self.polling, self.switch, self.retry) = (None, None, None, None);
    }
}

impl<E: Endpoint> ReconnectingSocket<E> {
    pub(crate) fn open(endpoint: E) -> Self {
        let inner = Rc::new(Inner { endpoint, status: Cell::default(), state: RefCell::default() });
        idle::record_input();
        Inner::add_listeners(&inner);
        wasm_bindgen_futures::spawn_local(Inner::follow_idleness(Rc::downgrade(&inner)));
        Inner::connect(&inner);
        Self(inner)
    }

    /// Reconnects without waiting for the backoff.
    pub(crate) fn retry_now(&self) {
        Inner::resume(&self.0);
    }

    /// Sends a message. Returns `false` if disconnected. `true` does not guarantee delivery.
    pub(crate) fn send(&self, text: &str) -> bool {
        self.0.status.get() == ConnectionState::Open && self.0.send(text)
    }
}

impl<E: Endpoint> Drop for ReconnectingSocket<E> {
    fn drop(&mut self) {
        let state = self.0.state.replace(State { ended: true, ..State::default() });
        state.listeners.into_iter().for_each(WindowListenerHandle::remove);
        self.0.endpoint.on_suspend();
    }
}

impl<E: Endpoint> Inner<E> {
    /// Starts an attempt, unless one is in progress or has succeeded.
    fn connect(this: &Rc<Self>) {
        let mut state = this.state.borrow_mut();
        if state.ended || state.socket.is_some() || state.switch.is_some() {
            return;
        }
        let delay_ms = if is_polling().get_untracked() { 0 } else { FALLBACK_AFTER_MS };
        state.switch = Some(Self::after(this, delay_ms, Self::fall_back));
        state.socket = Self::open_socket(this);
        (state.retry, state.n_upgrades) = (None, 0);
    }

    fn open_socket(this: &Rc<Self>) -> Option<SocketTransport> {
        SocketTransport::open(&this.endpoint.path(), Self::listener(this, Self::on_socket_event))
    }

    fn fall_back(this: &Rc<Self>) {
        if idle::is_idle() {
            return this.pause();
        }
        let polling = PollingTransport::open(
            this.endpoint.greeting(),
            |channel| this.endpoint.poll(channel),
            Self::listener(this, Self::on_event),
        );
        let mut state = this.state.borrow_mut();
        state.polling = Some(polling);
        state.switch = Some(Self::after(this, UPGRADE_FIRST_MS, Self::try_upgrade));
    }

    fn try_upgrade(this: &Rc<Self>) {
        let mut state = this.state.borrow_mut();
        state.n_upgrades += 1;
        let pause_ms = backoff_ms(UPGRADE_FIRST_MS, state.n_upgrades, UPGRADE_MAX_MS);
        state.switch = Some(Self::after(this, pause_ms, Self::try_upgrade));
        state.socket = Self::open_socket(this);
    }

    /// Chooses between the transports when a WebSocket opens or closes.
    fn on_socket_event(this: &Rc<Self>, event: TransportEvent<'_>) {
        let is_open = this.status.get() == ConnectionState::Open;
        let has_fallback = this.state.borrow().polling.is_some();
        match event {
            TransportEvent::Open => {
                let greeting = this.endpoint.greeting();
                let mut state = this.state.borrow_mut();
                // A greeting is in flight over HTTP, and a second one would race it.
                if has_fallback && !is_open && greeting.is_some() {
                    state.socket = None;
                    return;
                }
                (state.polling, state.switch) = (None, None);
                drop(state);
                if let Some(greeting) = greeting {
                    this.send(&greeting);
                }
                this.endpoint.on_socket_open();
                this.opened();
            }
            TransportEvent::Closed(_) if has_fallback => this.state.borrow_mut().socket = None,
            TransportEvent::Closed(_) if !is_open => {
                this.state.borrow_mut().socket = None;
                Self::fall_back(this);
            }
            _ => Self::on_event(this, event),
        }
    }

    fn on_event(this: &Rc<Self>, event: TransportEvent<'_>) {
        match event {
            TransportEvent::Open if this.status.get() == ConnectionState::Open => {}
            TransportEvent::Open => this.opened(),
            TransportEvent::Behind => this.report(ConnectionState::Connecting),
            TransportEvent::Message(text) => {
                if !this.endpoint.on_message(text) {
                    Self::on_disconnect(this);
                }
            }
            TransportEvent::Closed(Some(code)) if this.endpoint.is_final_close(code) => this.end(),
            TransportEvent::Closed(_) => Self::on_disconnect(this),
        }
    }

    fn opened(&self) {
        self.state.borrow_mut().n_failures = 0;
        let has_fallback = self.state.borrow().polling.is_some();
        is_polling().set(has_fallback);
        self.report(ConnectionState::Open);
    }

    fn report(&self, status: ConnectionState) {
        if self.status.replace(status) != status {
            idle::set_paused(status == ConnectionState::Paused);
            self.endpoint.on_state_change(status);
        }
    }

    fn send(&self, text: &str) -> bool {
        let state = self.state.borrow();
        if let Some(polling) = &state.polling {
            polling.send(text);
            return true;
        }
        state.socket.as_ref().is_some_and(|socket| socket.send(text))
    }

    fn end(&self) {
        let mut state = self.state.borrow_mut();
        state.ended = true;
        state.disconnect();
    }

    /// Drops the connection and schedules a retry with backoff.
    fn on_disconnect(this: &Rc<Self>) {
        let mut state = this.state.borrow_mut();
        if state.ended || state.retry.is_some() {
            return;
        }
        state.disconnect();
        if state.n_failures >= RETRIES_MAX && this.endpoint.gives_up() {
            drop(state);
            return this.report(ConnectionState::Stopped);
        }
        let pause_ms = backoff_ms(BACKOFF_FIRST_MS, state.n_failures, BACKOFF_MAX_MS);
        state.n_failures += 1;
        drop(state);
        Self::retry_in(this, pause_ms);
        this.report(ConnectionState::Lost);
    }

    fn retry_in(this: &Rc<Self>, pause_ms: u32) {
        this.state.borrow_mut().retry = Some(Self::after(this, pause_ms, |this| {
            wasm_bindgen_futures::spawn_local(Self::probe_and_connect(Rc::clone(this)));
        }));
    }

    async fn probe_and_connect(this: Rc<Self>) {
        let status = this.endpoint.probe().await;
        // The retry is canceled if the connection was reopened or dropped during the probe.
        if this.state.borrow_mut().retry.take().is_none() {
            return;
        }
        match status {
            EndpointStatus::Available => Self::connect(&this),
            EndpointStatus::Gone => {
                this.end();
                this.report(ConnectionState::Gone);
            }
            EndpointStatus::QuotaExceededUntil(until_ms) => {
                let pause_ms = until_ms.saturating_sub(Clock::local().now_ms());
                // The device's clock can be wrong. If it is ahead, the minimum prevents a busy loop.
                Self::retry_in(
                    &this,
                    pause_ms.clamp(BACKOFF_MAX_MS.into(), QUOTA_PAUSE_MAX_MS) as u32,
                );
            }
            EndpointStatus::Unknown => Self::on_disconnect(&this),
        }
    }

    /// Listens for network and tab visibility changes.
    fn add_listeners(this: &Rc<Self>) {
        let listen = |name, callback: fn(&Rc<Self>)| {
            let weak = Rc::downgrade(this);
            window_event_listener_untyped(name, move |_| {
                if let Some(this) = weak.upgrade() {
                    callback(&this);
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
        this.state.borrow_mut().n_failures = 0;
        if this.status.get() == ConnectionState::Stopped {
            this.report(ConnectionState::Lost);
        }
        Self::connect(this);
    }

    fn suspend(this: &Rc<Self>) {
        if !this.state.borrow().ended {
            this.state.borrow_mut().disconnect();
            this.report(ConnectionState::Connecting);
        }
    }

    fn on_visibility_change(this: &Rc<Self>) {
        let is_hidden = document().hidden();
        this.state.borrow_mut().hidden =
            is_hidden.then(|| Self::after(this, HIDDEN_TIMEOUT_MS, Self::suspend));
        if !is_hidden {
            idle::record_input();
            Self::resume(this);
        }
    }

    /// Pauses polling when the page becomes idle, and reconnects when it becomes active.
    async fn follow_idleness(weak: Weak<Self>) {
        while idle::changed().await.is_ok()
            && let Some(this) = weak.upgrade()
        {
            let is_polling = this.state.borrow().polling.is_some();
            if idle::is_idle() && is_polling {
                this.pause();
            } else if !idle::is_idle() && this.status.get() == ConnectionState::Paused {
                this.report(ConnectionState::Connecting);
                Self::resume(&this);
            }
        }
    }

    fn pause(&self) {
        self.state.borrow_mut().disconnect();
        self.report(ConnectionState::Paused);
    }

    fn after(this: &Rc<Self>, delay_ms: u32, callback: fn(&Rc<Self>)) -> Timeout {
        let weak = Rc::downgrade(this);
        Timeout::new(delay_ms, move || {
            if let Some(this) = weak.upgrade() {
                callback(&this);
            }
        })
    }

    fn listener(this: &Rc<Self>, handle: fn(&Rc<Self>, TransportEvent<'_>)) -> Listener {
        let weak = Rc::downgrade(this);
        Box::new(move |event| {
            if let Some(this) = weak.upgrade() {
                handle(&this, event);
            }
        })
    }
}

fn backoff_ms(first_ms: u32, n_attempts: u32, max_ms: u32) -> u32 {
    retry::backoff_ms(first_ms, n_attempts, max_ms, js_sys::Math::random())
}
