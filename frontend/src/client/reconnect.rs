//! A socket that opens again by itself.
//!
//! Invariant: there is one connection at most. It closes behind a page that nobody has looked at for a
//! while, and is there again as soon as somebody does. What it leads to is the matter of its [`End`].

use std::cell::RefCell;
use std::rc::Rc;

use futures_util::future::LocalBoxFuture;
use gloo_timers::callback::{Interval, Timeout};
use leptos::prelude::{WindowListenerHandle, window_event_listener_untyped};
use wasm_bindgen::JsCast as _;
use wasm_bindgen::prelude::Closure;
use web_sys::{CloseEvent, MessageEvent, WebSocket};

use crate::browser::clock::Clock;

/// The pause before the first new try, in ms; it doubles with each one.
const BACKOFF_FIRST_MS: u32 = 400;
const BACKOFF_LONGEST_MS: u32 = 8_000;
/// A socket that was cut off in the middle says nothing. Two silent pings mean it is dead.
const PING_EVERY_MS: u32 = 20_000;
/// After this long behind other windows or tabs a page counts as left, in ms.
const HIDDEN_LONGEST_MS: u32 = 600_000;

/// How the connection is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Link {
    /// The first try is under way.
    #[default]
    Connecting,
    /// Events come as they happen.
    Open,
    /// Cut off; tries again by itself.
    Lost,
    /// The lab does not exist any more.
    Gone,
    /// It sends what this page cannot read.
    Outdated,
}

/// What is known of the other end after a connection has failed, which does not say why.
pub(crate) enum Standing {
    /// It is there, or may be.
    There,
    /// It does not exist any more.
    Gone,
    /// Each further try would count, up to then, in ms since 1970.
    UsedUpUntil(u64),
    /// No answer.
    Unknown,
}

/// What a socket leads to.
pub(crate) trait End: 'static {
    /// Where, as of now: a path of the API.
    fn path(&self) -> String;

    /// What is said first over each connection.
    fn greeting(&self) -> Option<String> {
        None
    }

    /// Takes what has come. `false`: something is missing, and it has to connect anew.
    fn take(&self, text: &str) -> bool;

    /// The connection has changed.
    fn heed(&self, link: Link);

    /// Nothing comes for now, and nobody is told.
    fn fall_silent(&self) {}

    /// The other end has closed it with this code. `true`: for good.
    fn is_over(&self, _code: u16) -> bool {
        false
    }

    /// Asks whether it still exists.
    fn standing(&self) -> LocalBoxFuture<'static, Standing>;
}

/// A socket that stays open until it is dropped.
pub(crate) struct Line<E: End>(Rc<Inner<E>>);

struct Inner<E> {
    end: E,
    state: RefCell<State>,
}

#[derive(Default)]
struct State {
    ended: bool,
    n_failures: u32,
    n_silent_pings: u32,
    connection: Option<Connection>,
    retry: Option<Timeout>,
    ping: Option<Interval>,
    /// Runs while nobody looks at the page.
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

impl<E: End> Line<E> {
    /// Connects, and goes on connecting.
    pub(crate) fn open(end: E) -> Self {
        let inner = Rc::new(Inner { end, state: RefCell::default() });
        Inner::watch_browser(&inner);
        Inner::connect(&inner);
        Self(inner)
    }

    /// Tries at once instead of after the pause.
    pub(crate) fn retry_now(&self) {
        if self.0.state.borrow().connection.is_none() {
            Inner::connect(&self.0);
        }
    }

    /// Says something, if there is a connection.
    pub(crate) fn say(&self, text: &str) -> bool {
        let state = self.0.state.borrow();
        let socket = state.connection.as_ref().map(|connection| &connection.socket);
        socket.is_some_and(|socket| {
            socket.ready_state() == WebSocket::OPEN && socket.send_with_str(text).is_ok()
        })
    }
}

impl<E: End> Drop for Line<E> {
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
        self.0.end.fall_silent();
    }
}

impl<E: End> Inner<E> {
    fn connect(this: &Rc<Self>) {
        if this.state.borrow().ended {
            return;
        }
        let Some(url) = this.url() else { return };
        let Ok(socket) = WebSocket::new(&url) else {
            Self::lost(this);
            return;
        };
        let weak = Rc::downgrade(this);
        let on_open = Closure::<dyn FnMut()>::new(move || {
            let Some(this) = weak.upgrade() else { return };
            this.state.borrow_mut().n_failures = 0;
            Self::start_pings(&this);
            if let (Some(greeting), Some(connection)) =
                (this.end.greeting(), &this.state.borrow().connection)
            {
                let _ = connection.socket.send_with_str(&greeting);
            }
            this.end.heed(Link::Open);
        });
        let weak = Rc::downgrade(this);
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |message: MessageEvent| {
            let Some(this) = weak.upgrade() else { return };
            this.state.borrow_mut().n_silent_pings = 0;
            let Some(text) = message.data().as_string() else { return };
            if text != "pong" && !this.end.take(&text) {
                Self::lost(&this);
            }
        });
        let weak = Rc::downgrade(this);
        let on_close = Closure::<dyn FnMut(CloseEvent)>::new(move |event: CloseEvent| {
            let Some(this) = weak.upgrade() else { return };
            if this.end.is_over(event.code()) {
                this.state.borrow_mut().ended = true;
            }
            Self::lost(&this);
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
        Some(format!("{scheme}://{host}{}", self.end.path()))
    }

    /// Waits a little longer each time, and finds out meanwhile whether the lab exists.
    fn lost(this: &Rc<Self>) {
        let pause_ms = {
            let mut state = this.state.borrow_mut();
            if state.ended || state.retry.is_some() {
                return;
            }
            let closed = state.connection.take();
            state.ping = None;
            state.n_failures += 1;
            drop(state);
            // Its callbacks may be running: let them end before they are freed.
            Timeout::new(0, move || drop(closed)).forget();
            let n_failures = this.state.borrow().n_failures;
            (BACKOFF_FIRST_MS << (n_failures - 1).min(6)).min(BACKOFF_LONGEST_MS)
        };
        this.end.heed(Link::Lost);
        Self::retry_in(this, pause_ms);
    }

    fn retry_in(this: &Rc<Self>, pause_ms: u32) {
        let weak = Rc::downgrade(this);
        let retry = Timeout::new(pause_ms, move || {
            let Some(this) = weak.upgrade() else { return };
            this.state.borrow_mut().retry = None;
            wasm_bindgen_futures::spawn_local(Self::ask_and_connect(this));
        });
        this.state.borrow_mut().retry = Some(retry);
    }

    async fn ask_and_connect(this: Rc<Self>) {
        let standing = this.end.standing();
        match standing.await {
            Standing::There => Self::connect(&this),
            Standing::Gone => {
                this.state.borrow_mut().ended = true;
                this.end.heed(Link::Gone);
            }
            Standing::UsedUpUntil(until_ms) => {
                let pause_ms = until_ms.saturating_sub(Clock::local().now_ms());
                Self::retry_in(&this, u32::try_from(pause_ms).unwrap_or(BACKOFF_LONGEST_MS));
            }
            Standing::Unknown => Self::lost(&this),
        }
    }

    fn start_pings(this: &Rc<Self>) {
        let weak = Rc::downgrade(this);
        let ping = Interval::new(PING_EVERY_MS, move || {
            let Some(this) = weak.upgrade() else { return };
            let is_dead = {
                let mut state = this.state.borrow_mut();
                state.n_silent_pings += 1;
                if let Some(connection) = &state.connection {
                    let _ = connection.socket.send_with_str("ping");
                }
                state.n_silent_pings > 2
            };
            if is_dead {
                Self::lost(&this);
            }
        });
        let mut state = this.state.borrow_mut();
        state.n_silent_pings = 0;
        state.ping = Some(ping);
    }

    /// The browser knows first when the network goes and comes, and whether the page is seen.
    fn watch_browser(this: &Rc<Self>) {
        let listen = |name, act: fn(&Rc<Self>)| {
            let weak = Rc::downgrade(this);
            window_event_listener_untyped(name, move |_| {
                if let Some(this) = weak.upgrade() {
                    act(&this);
                }
            })
        };
        let listeners = vec![
            listen("online", Self::come_back),
            listen("offline", Self::lost),
            listen("visibilitychange", Self::heed_visibility),
        ];
        this.state.borrow_mut().listeners = listeners;
    }

    /// Connects at once, if it is not connected.
    fn come_back(this: &Rc<Self>) {
        {
            let mut state = this.state.borrow_mut();
            state.retry = None;
            state.n_failures = 0;
        }
        if this.state.borrow().connection.is_none() {
            Self::connect(this);
        }
    }

    fn heed_visibility(this: &Rc<Self>) {
        let document = web_sys::window().and_then(|window| window.document());
        if document.is_none_or(|document| !document.hidden()) {
            this.state.borrow_mut().hidden = None;
            return Self::come_back(this);
        }
        let weak = Rc::downgrade(this);
        let hidden = Timeout::new(HIDDEN_LONGEST_MS, move || {
            let Some(this) = weak.upgrade() else { return };
            let mut state = this.state.borrow_mut();
            state.ping = None;
            state.retry = None;
            let left = state.connection.take();
            drop(state);
            drop(left);
            this.end.fall_silent();
        });
        this.state.borrow_mut().hidden = Some(hidden);
    }
}
