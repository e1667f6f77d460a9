//! Moves a talk to the simulator when the network fails.
//!
//! A venue's network often drops traffic without an error, and a lab retries for 30 seconds. An
//! audience won't wait that long, so the page probes the server whenever it is waiting for its lab.

use frontend_core::session::machine::Runtime;
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use crate::client::api;
use crate::client::socket::ConnectionState;
use crate::room::connection::RoomConnection;
use crate::session::{LabError, Mode, Session};

/// Most requests have finished by then, and need no probe.
const PROBE_AFTER_MS: u32 = 1_000;

pub(super) fn watch_network(connection: RoomConnection, session: Session) {
    let is_offline = connection.is_offline;
    let is_busy = Memo::new(move |_| session.is_busy());
    let has_failed = Memo::new(move |_| {
        session.connection.get() == ConnectionState::Lost
            || session.mode.get() == Mode::Simulated
            || session.lab_error.read().is_some()
    });
    Effect::new(move |_| {
        let (is_busy, has_failed) = (is_busy.get(), has_failed.get());
        if is_offline.get() || !(is_busy || has_failed) {
            return;
        }
        // The effect's next run disposes of this.
        let this_run = Trigger::new();
        spawn_local(async move {
            loop {
                TimeoutFuture::new(PROBE_AFTER_MS).await;
                if this_run.is_disposed() {
                    break;
                }
                if api::health().await.is_err() {
                    is_offline.try_set(true);
                }
                if !is_busy {
                    break;
                }
            }
        });
    });
    // The badge says that the run is simulated, and a clicker could not dismiss this notice.
    Effect::new(move |_| {
        if *session.lab_error.read() == Some(LabError::AccessRequired) {
            session.lab_error.set(None);
        }
    });
    Effect::new(move |_| {
        if is_offline.get() && session.runtime() == Runtime::Live {
            session.set_runtime(Runtime::Simulator);
        }
    });
}
