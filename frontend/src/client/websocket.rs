//! One WebSocket connection, with a heartbeat.
//!
//! The connection counts as open only after the first `pong`. A proxy may complete the handshake
//! and then drop every frame, and a lab sends its backlog before that `pong`.

use std::cell::Cell;
use std::rc::Rc;

use gloo_timers::callback::{Interval, Timeout};
use wasm_bindgen::JsCast as _;
use wasm_bindgen::prelude::Closure;
use web_sys::{CloseEvent, Event, MessageEvent, WebSocket};

use crate::client::transport::{Listener, TransportEvent};

/// The runtime answers pings without waking the Durable Object.
const PING_INTERVAL_MS: u32 = 5_000;
/// This many unanswered pings indicate a half-open connection.
const MISSED_PONGS_MAX: u32 = 2;
/// If nothing arrives this soon after a message is sent, an extra ping checks the connection.
const PROBE_AFTER_MS: u32 = 3_000;
const PROBE_TIMEOUT_MS: u32 = 5_000;

/// Closes the socket when dropped, and reports no further events.
pub(super) struct SocketTransport {
    shared: Rc<Shared>,
    _handler: Closure<dyn Fn(Event)>,
    _heartbeat: Interval,
}

struct Shared {
    socket: WebSocket,
    listener: Listener,
    is_open: Cell<bool>,
    n_missed_pongs: Cell<u32>,
    /// Runs from a sent message until the next incoming one.
    probe: Cell<Option<Timeout>>,
}

impl SocketTransport {
    /// Returns `None` if the browser does not allow the connection.
    pub(super) fn open(path: &str, listener: Listener) -> Option<Self> {
        let origin = web_sys::window()?.location().origin().ok()?;
        let socket = WebSocket::new(&format!("ws{}{path}", origin.strip_prefix("http")?)).ok()?;
        let (is_open, n_missed_pongs) = (Cell::new(false), Cell::new(0));
        let shared =
            Rc::new(Shared { socket, listener, is_open, n_missed_pongs, probe: Cell::new(None) });
        let (on_event, on_tick) = (Rc::clone(&shared), Rc::clone(&shared));
        let handler = Closure::<dyn Fn(Event)>::new(move |event| on_event.handle(&event));
        shared.set_handler(Some(handler.as_ref().unchecked_ref()));
        let heartbeat = Interval::new(PING_INTERVAL_MS, move || on_tick.ping());
        Some(Self { shared, _handler: handler, _heartbeat: heartbeat })
    }

    /// Sends a message. A user may be waiting for its effect, so a half-open connection is reported
    /// sooner than the heartbeat would find it.
    pub(super) fn send(&self, text: &str) -> bool {
        let shared = Rc::clone(&self.shared);
        let running = self.shared.probe.take();
        let start = || Timeout::new(PROBE_AFTER_MS, move || shared.send_probe());
        self.shared.probe.set(Some(running.unwrap_or_else(start)));
        self.shared.send(text)
    }
}

impl Drop for SocketTransport {
    fn drop(&mut self) {
        self.shared.set_handler(None);
        self.shared.probe.set(None);
        _ = self.shared.socket.close();
    }
}

impl Shared {
    fn set_handler(&self, handler: Option<&js_sys::Function>) {
        self.socket.set_onopen(handler);
        self.socket.set_onmessage(handler);
        self.socket.set_onclose(handler);
    }

    fn handle(&self, event: &Event) {
        self.n_missed_pongs.set(0);
        self.probe.set(None);
        if let Some(close) = event.dyn_ref::<CloseEvent>() {
            (self.listener)(TransportEvent::Closed(Some(close.code())));
        } else if let Some(message) = event.dyn_ref::<MessageEvent>() {
            let Some(text) = message.data().as_string() else { return };
            if text != "pong" {
                (self.listener)(TransportEvent::Message(&text));
            } else if !self.is_open.replace(true) {
                (self.listener)(TransportEvent::Open);
            }
        } else {
            self.ping();
        }
    }

    fn send_probe(self: Rc<Self>) {
        self.send("ping");
        let shared = Rc::clone(&self);
        let give_up = move || (shared.listener)(TransportEvent::Closed(None));
        self.probe.set(Some(Timeout::new(PROBE_TIMEOUT_MS, give_up)));
    }

    fn ping(&self) {
        if self.n_missed_pongs.get() >= MISSED_PONGS_MAX {
            return (self.listener)(TransportEvent::Closed(None));
        }
        self.n_missed_pongs.update(|n| n + 1);
        self.send("ping");
    }

    fn send(&self, text: &str) -> bool {
        self.socket.ready_state() == WebSocket::OPEN && self.socket.send_with_str(text).is_ok()
    }
}
