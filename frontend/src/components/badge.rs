//! Shows where the state machines run. It says LIVE only while the page is receiving events.

use leptos::html::Button;
use leptos::prelude::*;

use super::access::access_code_button;
use crate::client::api::{self, Hosting};
use crate::client::lab_view::{LabView, Mode};
use crate::client::polling::is_polling;
use crate::client::socket::ConnectionState;
use crate::loading::load_into;

const POPOVER_ID: &str = "badge-popover";
const HELD_TIME: &str = "The leases' clocks are held, and advance only where the diagram says that \
    time was skipped. In production, latency spends the TTL too.";
const STILL_REAL: &str =
    "Requests, storage and crashes are real, and so is the code that expires a lease.";

/// LIVE, RECORDED or SIMULATED, or READY before anything has run. A click opens an explanation.
#[component]
pub(crate) fn Badge(
    #[prop(into)] lab_view: LabView,
    /// Whether a simulated run is on screen in place of the lab's.
    #[prop(optional)]
    shows_simulation: Signal<bool>,
) -> impl IntoView {
    let mode = Memo::new(move |_| match shows_simulation.get() {
        true => Mode::Simulated,
        false => lab_view.shown_mode(),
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
        Mode::Ready => "live from your first action",
        Mode::Preview => "live from your next action",
        Mode::Starting => "setting up a lab",
        Mode::Recorded => "until you interact",
        Mode::Simulated => "in your browser",
        Mode::Live(_) => "on Durable Objects",
    };
    let explanation = move || match state().0 {
        _ if mode.get() == Mode::Recorded => {
            "This is a recording. Your next action runs on Durable Objects."
        }
        _ if mode.get() == Mode::Preview => {
            "This preview is simulated in your browser. Your next action runs on Durable Objects, \
             if they are available."
        }
        "ready" => {
            "No lab is running. Your next action runs on Durable Objects, if they are available."
        }
        "live" if is_polling().get() => {
            "Events from real Durable Objects arrive by HTTP polling, up to five seconds late."
        }
        "live" => "These events are happening now, on real Durable Objects.",
        "recorded" => "You are viewing earlier events. The lab has newer ones.",
        "simulated" => "The same state machines are simulated in your browser, without a server.",
        "lost" => "Disconnected from the lab. You can still view the events received so far.",
        _ => "Connecting to a lab.",
    };
    let (button, anchor, hosting) =
        (NodeRef::<Button>::new(), RwSignal::new(None), RwSignal::new(None));
    let on_click = move |_| {
        anchor.set(button.get_untracked().map(|button| popover_position(&button)));
        // Asking on demand saves a request on every page view.
        if hosting.get_untracked().flatten().is_none() && mode.get_untracked() != Mode::Simulated {
            load_into(hosting, api::hosting());
        }
    };
    let content = move || {
        anchor.read().as_ref()?;
        let hosting = hosting.get().flatten().filter(|_| mode.get() != Mode::Simulated);
        let held = lab_view.playback.read().has_held_clock().then(|| {
            let real = (!mode.get().is_simulated()).then_some(STILL_REAL);
            view! { <p>{real} " " {HELD_TIME}</p> }
        });
        let reason = lab_view.fallback_reason().map(|error| {
view! { <p>{error.to_string()} " " {error.needs_access_code().then(access_code_button)}</p> }
});
        Some(view! {
            <p>{explanation()}</p>
            {reason}
            {held}
            {hosting.map(|it| view! { <p>{describe(it)}</p> })}
        })
    };
    view! {
        <button
            class="badge"
            type="button"
            popovertarget=POPOVER_ID
            data-testid="badge"
            data-state=move || state().0
            node_ref=button
            on:click=on_click
        >
            <i aria-hidden="true"></i>
            <b>{move || state().1}</b>
            <span class="badge-place">{location}</span>
        </button>
        <div class="badge-popover" id=POPOVER_ID popover="auto" aria-live="polite" style=move || anchor.get()>
            {content}
        </div>
    }
}

/// Puts the popover above or below the badge, whichever has more room.
fn popover_position(badge: &web_sys::Element) -> String {
    let area = badge.get_bounding_client_rect();
    let height = window().inner_height().ok().and_then(|px| px.as_f64()).unwrap_or(f64::MAX);
    let (side, offset) = match area.top() < height / 2.0 {
        true => ("top", area.bottom()),
        false => ("bottom", height - area.top()),
    };
    format!("--left:{:.0}px;{side}:{offset:.0}px", area.left())
}

fn describe(hosting: Hosting) -> &'static str {
    match hosting {
        Hosting::Local => {
            "This site's Durable Objects are local. They run on the computer that serves this page, \
             in workerd, the open-source runtime of Cloudflare Workers."
        }
        Hosting::Cloudflare => "This site's Durable Objects run on Cloudflare's network.",
    }
}
