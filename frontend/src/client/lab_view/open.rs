//! Creating a lab and attaching to it.

use std::rc::Rc;
use std::sync::Arc;

use leptos::prelude::*;
use protocol::trace::TraceEvent;

use super::{CursorTarget, LabError, LabView, Mode};
use crate::browser::storage;
use crate::chunks::load;
use crate::client::api::{self, ApiError};
use crate::client::live::{LabDriver, SimulatorFactory};
use crate::client::simulated;
use crate::client::socket::{ConnectionState, LabEndpoint, Socket};
use crate::playback::Playback;

const SIMULATOR_FAILED: &str =
    "The simulator failed to load. Check your connection, then rerun or reload the page.";

impl LabView {
    /// Detaches from the lab, replaces the log, and returns the new generation.
    pub(crate) fn reset(self, log: Playback) -> u32 {
        let mut generation = 0;
        self.engine.update_value(|engine| {
            engine.generation += 1;
            generation = engine.generation;
            if let Some(driver) = engine.driver.take() {
                driver.end();
            }
            engine.socket = None;
            engine.fallback_reason = None;
            engine.timer = None;
            engine.arrivals.notify_waiters();
        });
        self.mode.set(Mode::Starting);
        self.connection.set(ConnectionState::Connecting);
        self.playback.set(log);
        self.cursor.set(0);
        self.cursor_target.set(CursorTarget::Newest);
        self.lab_error.set(None);
        generation
    }

    /// Shows recorded events without contacting a lab.
    pub(crate) fn show_recording(self, events: Vec<TraceEvent>) {
        self.mode.set(Mode::Recorded);
        self.append(events.into_iter().map(Arc::new).collect());
    }

    /// Creates a lab and attaches to it. Returns `None` if `generation` has become stale.
    pub(crate) async fn create_and_attach(self, generation: u32) -> Option<Rc<LabDriver>> {
        let (driver, mode) = self.create_lab(generation).await?;
        self.attach(Rc::clone(&driver), mode);
        Some(driver)
    }

    /// Creates a lab on the server, falling back to the simulator. Returns `None` if `generation`
    /// has become stale or the simulator fails to load.
    pub(crate) async fn create_lab(self, generation: u32) -> Option<(Rc<LabDriver>, Mode)> {
        let preset = self.playback.try_with_untracked(Playback::preset)?;
        let forces_simulator = self.engine.try_with_value(|engine| engine.forces_simulator)?;
        let live = if forces_simulator { None } else { Some(api::create_lab(preset).await) };
        let (driver, mode) = match live {
            Some(Ok(created)) => {
                (LabDriver::live(created.lab.clone(), created.now_ms), Mode::Live(created.lab))
            }
            _ => {
                let make_lab = load!(simulator, simulated::lab => SimulatorFactory).await;
                let error = live.and_then(Result::err);
                let notice = match make_lab {
                    Ok(_) => error.as_ref().and_then(fallback_notice),
                    Err(_) => Some(LabError::Failed(SIMULATOR_FAILED.to_owned())),
                };
                if !self.is_current(generation) {
                    return None;
                }
                let reason = error.map(|error| error.to_string());
                self.engine.update_value(|engine| engine.fallback_reason = reason);
                if notice.is_some() {
                    self.lab_error.set(notice);
                }
                (LabDriver::simulated(make_lab.ok()?, preset), Mode::Simulated)
            }
        };
        self.is_current(generation).then(|| (Rc::new(driver), mode))
    }

    /// Subscribes to the lab's past and future events.
    pub(crate) fn attach(self, driver: Rc<LabDriver>, mode: Mode) {
        driver.log().subscribe(move |events| self.append(events));
        let socket = match &*driver {
            LabDriver::Live(server) => {
                let on_change = move |state| self.on_connection_change(state);
                Some(Socket::open(LabEndpoint::new(&server.lab, Rc::clone(&server.log), on_change)))
            }
            LabDriver::Simulated(_) => None,
        };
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

/// Explains why a lab is simulated, if the server gave a reason.
fn fallback_notice(error: &ApiError) -> Option<LabError> {
    if matches!(error, ApiError::AccessRequired) {
        return (!storage::is_access_notice_dismissed()).then_some(LabError::AccessRequired);
    }
    error.is_over_quota().then(|| LabError::QuotaExceeded(error.to_string()))
}
