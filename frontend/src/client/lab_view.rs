//! The reactive state behind every view of a lab: its log, the playback cursor and the mode.
//!
//! Requests come from elsewhere: [`crate::running`] or a script in [`crate::session`].
//!
//! Invariants: the log grows only by events from [`crate::client::live::log`], and only this module
//! and its children move the cursor.

pub(crate) mod clock;
pub(crate) mod open;
mod play;

use std::rc::Rc;
use std::sync::Arc;

use frontend_core::playback::{Playback, Snapshot};
use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use protocol::rules::Preset;
use protocol::trace::TraceEvent;
use script::driver::Driver as _;

use crate::client::api::ApiError;
use crate::client::live::LabDriver;
use crate::client::socket::{ConnectionState, Socket};
use crate::notify::Notify;

/// The initial rules for new objects.
pub(crate) const PRESET: Preset = Preset::Repaired;

/// Where the state machines run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Mode {
    /// There is no lab until the user acts.
    Ready,
    /// The simulator shows what a lab would hold, until the user acts.
    Preview,
    /// The lab is being created.
    Starting,
    /// A recording is shown, and nothing runs.
    Recorded,
    /// On Durable Objects, in the lab with this id.
    Live(String),
    /// In the browser.
    Simulated,
}

impl Mode {
    /// Whether the events come from the simulator.
    pub(crate) fn is_simulated(&self) -> bool {
        matches!(self, Self::Preview | Self::Simulated)
    }
}

/// The cursor's target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CursorTarget {
    /// Follow new events as they arrive.
    Newest,
    /// Stop after this many events.
    Until(usize),
}

/// An error shown to the learner as a notice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum LabError {
    /// The lab no longer exists.
    Expired,
    /// The server or the network has failed, and the page has stopped retrying.
    Unavailable(String),
    /// The run could not continue.
    Failed(String),
    /// An assertion in the script failed.
    Unexpected(String),
    /// An external store did not respond, or the deployment has none.
    NoStore,
    /// The simulator's code failed to download.
    NoSimulator,
    /// A manual action was rejected.
    Rejected(String),
    /// A file or a link that cannot be opened.
    Unreadable(String),
    /// No lab could be created, so the page falls back to the simulator.
    Simulated(ApiError),
    /// The saved access code was rejected, so this is a guest's lab.
    OutdatedCode,
    /// The deployment requires an access code, so the page falls back to the simulator.
    AccessRequired,
    /// The server sends events that this version cannot parse.
    Outdated,
}

/// A cheap, copyable handle to a lab's reactive state.
#[derive(Clone, Copy)]
pub(crate) struct LabView {
    /// The log.
    pub(crate) playback: RwSignal<Playback>,
    /// The number of events shown.
    pub(crate) cursor: RwSignal<usize>,
    pub(crate) cursor_target: RwSignal<CursorTarget>,
    pub(crate) mode: RwSignal<Mode>,
    /// The socket's state.
    pub(crate) connection: RwSignal<ConnectionState>,
    /// The current error, if any.
    pub(crate) lab_error: RwSignal<Option<LabError>>,
    /// Scales how long each event is shown. Lessons use 1; lower is faster.
    pub(crate) pace: RwSignal<f64>,
    engine: StoredValue<Engine, LocalStorage>,
}

/// The non-reactive state that drives the log and the cursor.
#[derive(Default)]
struct Engine {
    /// Incremented for each new lab, so that stale async results can be discarded.
    generation: u32,
    driver: Option<Rc<LabDriver>>,
    socket: Option<Socket>,
    timer: Option<Timeout>,
    on_arrival: Option<Rc<dyn Fn()>>,
    arrivals: Notify,
    /// Whether the socket retries without a time limit.
    keeps_reconnecting: bool,
    /// Why the server did not create this lab.
    fallback_reason: Option<ApiError>,
}

impl Drop for Engine {
    fn drop(&mut self) {
        if let Some(driver) = &self.driver {
            driver.log().unsubscribe();
        }
    }
}

impl LabView {
    /// The mode that the badge and the cards report. A preview of the setup alone counts as ready,
    /// because it shows nothing that could be mistaken for a live result.
    pub(crate) fn shown_mode(self) -> Mode {
        match self.mode.get() {
            Mode::Preview if self.playback.read().steps().is_empty() => Mode::Ready,
            mode => mode,
        }
    }

    /// Creates a handle with no lab attached.
    pub(crate) fn new(log: Playback) -> Self {
        Self {
            playback: RwSignal::new(log),
            cursor: RwSignal::new(0),
            cursor_target: RwSignal::new(CursorTarget::Newest),
            mode: RwSignal::new(Mode::Starting),
            connection: RwSignal::new(ConnectionState::Connecting),
            lab_error: RwSignal::new(None),
            pace: RwSignal::new(1.0),
            engine: StoredValue::new_local(Engine::default()),
        }
    }

    /// Makes the socket retry without a time limit. In a room, a device must recover by itself.
    pub(crate) fn keep_reconnecting(self) {
        self.engine.update_value(|engine| engine.keeps_reconnecting = true);
    }

    /// Why the lab is simulated, if a live one was requested.
    pub(crate) fn fallback_reason(self) -> Option<ApiError> {
        self.engine.with_value(|engine| engine.fallback_reason.clone())
    }

    /// Sets the callback that runs whenever the cursor reaches its target.
    pub(crate) fn on_arrival(self, callback: impl Fn() + 'static) {
        self.engine.update_value(|engine| engine.on_arrival = Some(Rc::new(callback)));
    }

    /// Waits until the cursor reaches its target or the lab is replaced.
    pub(crate) async fn wait_for_arrival(self) {
        let generation = self.generation();
        while self.is_current(generation) && untrack(|| self.is_playing()) {
            let arrival = self.engine.with_value(|engine| engine.arrivals.notified());
            let _ = arrival.await;
        }
    }

    /// Whether the cursor's target is before the latest event.
    pub(crate) fn is_replay(self) -> bool {
        matches!(self.cursor_target.get(), CursorTarget::Until(n) if n < self.playback.with(Playback::len))
    }

    /// The lab's state at the cursor.
    pub(crate) fn snapshot(self) -> Memo<Snapshot> {
        Memo::new(move |_| self.playback.with(|log| log.snapshot_at(self.cursor.get())))
    }

    /// The Unix time by the lab's clock, or at the end of a recording. Does not subscribe to any
    /// signal.
    pub(crate) fn now_ms(self) -> u64 {
        let recorded_ms = || self.playback.try_with_untracked(Playback::end_ms).unwrap_or(0);
        self.driver().map_or_else(recorded_ms, |driver| driver.now_ms())
    }

    /// The driver, once a lab is attached.
    pub(crate) fn driver(self) -> Option<Rc<LabDriver>> {
        self.engine.try_with_value(|engine| engine.driver.clone()).flatten()
    }

    /// Appends new events and resumes playback.
    fn append(self, events: Vec<Arc<TraceEvent>>) {
        let appended = self.playback.try_update(|log| {
            events.into_iter().for_each(|event| log.push(event));
        });
        // The page may have been unmounted.
        if appended.is_some() {
            self.play();
        }
    }

    /// Waits for the events of completed requests. Ignores errors, since missed events arrive
    /// later.
    pub(crate) async fn catch_up(self) {
        if let Some(driver) = self.driver() {
            let _ = driver.catch_up().await;
        }
    }

    /// A counter that identifies the current lab.
    pub(crate) fn generation(self) -> u32 {
        self.engine.try_with_value(|engine| engine.generation).unwrap_or(0)
    }

    /// Whether the page is still mounted and its lab has not been replaced.
    pub(crate) fn is_current(self, generation: u32) -> bool {
        self.engine.try_with_value(|engine| engine.generation == generation).unwrap_or(false)
    }
}
