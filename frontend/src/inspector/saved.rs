//! Keeps the latest lab's captured requests in `sessionStorage`, so that they survive a reload.

use frontend_core::requests::exchange::{Exchange, Received};
use leptos::prelude::*;

use crate::browser::storage::tab_storage;
use crate::client::lab_view::{LabView, Mode};

const KEY: &str = "fencepost.requests";
const SAVED_MAX: usize = 500;

pub(super) fn keep_across_reloads(lab_view: LabView) {
    Effect::new(move |_| {
        lab_view.mode.track();
        untrack(|| restore(lab_view));
    });
    let listener = window_event_listener(leptos::ev::pagehide, move |_| {
        untrack(|| save(lab_view));
    });
    on_cleanup(move || listener.remove());
}

fn save(lab_view: LabView) -> Option<()> {
    let (Mode::Live(lab), driver) = (lab_view.mode.get(), lab_view.driver()?) else { return None };
    let all = driver.traffic().read();
    let mut latest = all[all.len().saturating_sub(SAVED_MAX)..].to_vec();
    // Leaving the page aborts its open requests.
    for exchange in latest.iter_mut().filter(|exchange| exchange.result == Received::Nothing) {
        exchange.result = Received::NetworkError;
    }
    if latest.is_empty() {
        return None;
    }
    tab_storage()?.set_item(KEY, &serde_json::to_string(&(lab, latest)).ok()?).ok()
}

fn restore(lab_view: LabView) -> Option<()> {
    let saved = tab_storage()?.get_item(KEY).ok()??;
    let (lab, exchanges): (String, Vec<Exchange>) = protocol::json::from_str(&saved).ok()?;
    let driver = lab_view.driver().filter(|_| lab_view.mode.get() == Mode::Live(lab))?;
    if driver.traffic().read().is_empty() {
        for exchange in exchanges {
            driver.traffic().push(exchange);
        }
    }
    Some(())
}
