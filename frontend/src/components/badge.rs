//! Shows where the state machines run. It says LIVE only while the page is receiving events.

use leptos::prelude::*;

use crate::client::lab_view::{LabView, Mode};
use crate::client::polling::is_polling;
use crate::client::socket::ConnectionState;

/// LIVE, RECORDED or SIMULATED, or READY before anything has run.
#[component]
pub(crate) fn Badge(#[prop(into)] lab_view: LabView) -> impl IntoView {
    // A preview of the setup alone shows nothing that could be mistaken for a live result.
    let mode = Memo::new(move |_| match lab_view.mode.get() {
        Mode::Preview if lab_view.playback.read().steps().is_empty() => Mode::Ready,
        mode => mode,
    });
    let state = move || match (mode.get(), lab_view.is_replay(), lab_view.connection.get()) {
        (Mode::Ready, ..) => ("ready", "READY"),
        (Mode::Preview | Mode::Simulated, ..) => ("simulated", "SIMULATED"),
        (Mode::Starting, ..) => ("starting", "…"),
        (Mode::Recorded, ..) | (_, true, _) => ("recorded", "RECORDED"),
        (Mode::Live(_), _, ConnectionState::Lost) => ("lost", "RECONNECTING"),
        (Mode::Live(_), _, ConnectionState::Stopped) => ("lost", "DISCONNECTED"),
        (Mode::Live(_), _, ConnectionState::Paused) => ("lost", "PAUSED"),
        (Mode::Live(_), _, ConnectionState::Gone) => ("lost", "EXPIRED"),
        (Mode::Live(_), _, ConnectionState::Outdated) => ("lost", "OUTDATED"),
        (Mode::Live(_), _, ConnectionState::Connecting) => ("starting", "CONNECTING"),
        (Mode::Live(_), _, ConnectionState::Open) => ("live", "LIVE"),
    };
    let location = move || match mode.get() {
        Mode::Ready => "live from your first action".to_owned(),
        Mode::Preview => "live from your next action".to_owned(),
        Mode::Starting => "setting up a lab".to_owned(),
        Mode::Recorded => "until you interact".to_owned(),
        Mode::Simulated => "in your browser".to_owned(),
        Mode::Live(_) => runtime(),
    };
    let title = move || match state().0 {
        _ if mode.get() == Mode::Recorded => {
            "This is a recording. Your next action runs on Durable Objects."
        }
        _ if matches!(mode.get(), Mode::Ready | Mode::Preview) => {
            "No lab is running. Your next action runs on Durable Objects, if they are available."
        }
        "live" if is_polling().get() => "Events arrive by HTTP polling, up to five seconds late.",
        "live" => "These events are happening now, on real Durable Objects.",
        "recorded" => "You are viewing earlier events. The lab has newer ones.",
        "simulated" => "The same state machines are simulated in your browser, without a server.",
        "lost" => "Disconnected from the lab. You can still view the events received so far.",
        _ => "Connecting to a lab",
    };
    view! {
        <span class="badge" data-testid="badge" data-state=move || state().0 title=title>
            <i aria-hidden="true"></i>
            <b>{move || state().1}</b>
            <span class="badge-place">{location}</span>
        </span>
    }
}

fn runtime() -> String {
    let host = web_sys::window().and_then(|window| window.location().hostname().ok());
    match host.as_deref() {
        Some("localhost" | "127.0.0.1" | "[::1]") | None => "local Durable Objects".to_owned(),
        Some(host) => host.to_owned(),
    }
}
