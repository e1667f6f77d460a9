//! Creating a lab and attaching to it.

use std::rc::Rc;
use std::sync::Arc;

use frontend_core::playback::Playback;
use leptos::prelude::*;
use protocol::rules::Preset;
use protocol::trace::TraceEvent;

use super::{CursorTarget, LabError, LabView, Mode};
use crate::browser::storage;
use crate::chunks::load;
use crate::client::api::ApiError;
use crate::client::live::{LabDriver, SimulatorFactory};
use crate::client::simulated;
use crate::client::socket::{ConnectionState, LabEndpoint, Socket};

pub(crate) const SIMULATOR_FAILED: &str =
    "The simulator failed to load. Check your connection, then retry.";

/// A lab whose events are arriving. They are not shown until it is passed to [`LabView::show`].
pub(crate) struct Connection {
    driver: Rc<LabDriver>,
    socket: Option<Socket>,
}

impl LabView {
    /// Detaches from the lab, replaces the log, and returns the new generation.
    pub(crate) fn reset(self, log: Playback) -> u32 {
        self.detach(Mode::Starting);
        self.lab_error.set(None);
        self.replace_log(log)
    }

    /// Stops following the lab. The events so far stay on screen.
    pub(crate) fn detach(self, mode: Mode) {
        self.engine.update_value(|engine| {
            if let Some(driver) = engine.driver.take() {
                driver.log().unsubscribe();
            }
            engine.socket = None;
            engine.fallback_reason = None;
        });
        self.mode.set(mode);
        self.connection.set(ConnectionState::Connecting);
    }

    /// Shows another log from its start, and returns the new generation.
    pub(crate) fn replace_log(self, log: Playback) -> u32 {
        self.engine.update_value(|engine| {
            engine.generation += 1;
            engine.timer = None;
            engine.arrivals.notify_waiters();
        });
        self.playback.set(log);
        self.cursor.set(0);
        self.cursor_target.set(CursorTarget::Newest);
        self.generation()
    }

    /// Shows recorded events without contacting a lab.
    pub(crate) fn show_recording(self, events: Vec<Arc<TraceEvent>>) {
        self.mode.set(Mode::Recorded);
        self.append(events);
    }

    /// Creates a lab on the server, falling back to the simulator. Returns `None` if `generation`
    /// has become stale or the simulator fails to load.
    pub(crate) async fn create_lab(self, generation: u32) -> Option<(Rc<LabDriver>, Mode)> {
        let preset = self.playback.try_with_untracked(Playback::preset)?;
        let had_code = storage::access_code().is_some();
        let (driver, mode) = match LabDriver::create(preset).await {
            Ok((driver, lab)) => {
                if had_code && storage::access_code().is_none() {
                    self.lab_error.try_set(Some(LabError::OutdatedCode));
                }
                (driver, Mode::Live(lab))
            }
            Err(error) => {
                let simulated = simulated_lab(preset).await;
                if !self.is_current(generation) {
                    return None;
                }
                self.engine.update_value(|engine| engine.fallback_reason = Some(error.clone()));
                let notice = match simulated {
                    Some(_) => fallback_notice(&error),
                    None => Some(LabError::Failed(SIMULATOR_FAILED.to_owned())),
                };
                if notice.is_some() {
                    self.lab_error.set(notice);
                }
                (simulated?, Mode::Simulated)
            }
        };
        self.is_current(generation).then(|| (Rc::new(driver), mode))
    }

    /// Shows the lab's past and future events.
    pub(crate) fn attach(self, driver: Rc<LabDriver>, mode: Mode) {
        self.show(self.connect(driver), mode);
    }

    /// Starts to receive the lab's events.
    pub(crate) fn connect(self, driver: Rc<LabDriver>) -> Connection {
        let socket = match &*driver {
            LabDriver::Live(server) => {
                let on_change = move |state| self.on_connection_change(state);
                let gives_up = !self.engine.read_value().keeps_reconnecting;
                let log = Rc::clone(&server.log);
                Some(Socket::open(LabEndpoint::new(&server.lab, log, gives_up, on_change)))
            }
            LabDriver::Simulated(_) => None,
        };
        Connection { driver, socket }
    }

    /// Appends the lab's past and future events to the log on screen.
    pub(crate) fn show(self, Connection { driver, socket }: Connection, mode: Mode) {
        driver.log().subscribe(move |events| self.append(events));
        self.engine.update_value(|engine| {
            engine.driver = Some(driver);
            engine.socket = socket;
        });
        self.mode.set(mode);
    }

    fn on_connection_change(self, state: ConnectionState) {
        self.connection.try_set(state);
        let lab_error = match state {
            ConnectionState::Gone => LabError::Expired,
            ConnectionState::Outdated => LabError::Outdated,
            _ => return,
        };
        self.lab_error.try_set(Some(lab_error));
    }

    /// Reconnects without waiting for the backoff.
    pub(crate) fn retry_now(self) {
        self.engine.with_value(|engine| {
            if let Some(socket) = &engine.socket {
                socket.retry_now();
            }
        });
    }
}

/// Creates a lab in the browser. Returns `None` if the simulator fails to load.
pub(crate) async fn simulated_lab(preset: Preset) -> Option<LabDriver> {
    let make_lab = load!(simulator, simulated::lab => SimulatorFactory).await.ok()?;
    Some(LabDriver::simulated(make_lab, preset))
}

/// Explains why a lab is simulated. After the first time, a lasting cause is left to the badge.
fn fallback_notice(error: &ApiError) -> Option<LabError> {
    if matches!(error, ApiError::AccessRequired) {
        return (!storage::is_access_notice_dismissed()).then_some(LabError::AccessRequired);
    }
    let is_known = *error == ApiError::GuestBudgetReached && !storage::claim_budget_notice();
    (!is_known).then(|| LabError::Simulated(error.clone()))
}
