//! The URLs at which other devices can reach this server, and their QR codes.

use std::net::Ipv4Addr;

use gloo_timers::callback::Interval;
use leptos::prelude::*;
use qrcodegen::{QrCode, QrCodeEcc};
use wasm_bindgen_futures::spawn_local;

use super::storage::Scope;
use crate::client::api;

/// The quiet zone that QR scanners need, in modules.
const QUIET: i32 = 4;
/// How often an invitation on localhost checks whether the computer has joined another network.
const REFRESH_MS: u32 = 3_000;
const CHOICE: &str = "address";

/// The origins at which other devices can reach this server.
#[derive(Clone, Copy)]
pub(crate) struct Addresses {
    /// Best first. `None` until the server has been asked.
    reachable: RwSignal<Option<Vec<String>>>,
    /// The presenter's choice, which applies for as long as it is in the list.
    chosen: RwSignal<Option<String>>,
}

impl Addresses {
    pub(crate) fn new() -> Self {
        let reachable = RwSignal::new((!is_on_localhost()).then(|| vec![origin()]));
        Self { reachable, chosen: RwSignal::new(Scope::Browser.get(CHOICE)) }
    }

    /// On localhost, asks the server for its addresses. After a failure, the last ones stand.
    pub(crate) fn refresh(self) {
        if !is_on_localhost() {
            return;
        }
        spawn_local(async move {
            let current = api::health().await.ok().map(|health| health.addresses);
            let Some(known) = self.reachable.try_get_untracked() else { return };
            let current = Some(current.or(known.clone()).unwrap_or_default());
            if current != known {
                self.reachable.set(current);
            }
        });
    }

    /// The URL of `path` for other devices, or else for this one.
    pub(crate) fn url(self, path: String) -> Signal<Option<String>> {
        self.refresh();
        Signal::derive(move || Some(format!("{}{path}", self.best()?)))
    }

    /// The URL of `path` for an audience, unless only this computer could open it.
    pub(crate) fn public_url(self, path: String) -> Signal<Option<String>> {
        let url = self.url(path);
        Memo::new(move |_| url.get().filter(|_| !self.is_private())).into()
    }

    fn best(self) -> Option<String> {
        let reachable = self.reachable.get()?;
        let chosen = self.chosen.get().filter(|chosen| reachable.contains(chosen));
        Some(chosen.or(reachable.into_iter().next()).unwrap_or_else(origin))
    }

    /// Whether only this computer can reach the server.
    fn is_private(self) -> bool {
        self.reachable.read().as_ref().is_some_and(Vec::is_empty)
    }

    /// The QR code of `path`, unless a phone could not open it.
    pub(crate) fn qr(self, path: String) -> AnyView {
        // Disposing of this view cancels the timer.
        StoredValue::new_local(Interval::new(REFRESH_MS, move || self.refresh()));
        let url = self.public_url(path);
        (move || qr(&url.get()?)).into_any()
    }

    /// What the presenter can do if phones can't connect: choose another address, or share the server.
    pub(crate) fn help(self) -> AnyView {
        let choose = move |event| {
            let origin = event_target_value(&event);
            Scope::Browser.set(CHOICE, &origin);
            self.chosen.set(Some(origin));
        };
        let option = move |origin: String| {
            let (label, value) = (for_typing(&origin), origin.clone());
            view! { <option value=value prop:selected=move || self.best().as_ref() == Some(&origin)>{label}</option> }
        };
        let help = move || {
            match self.reachable.get()? {
            none if none.is_empty() => Some(view! {
                <p class="notice inline" data-kind="amber" role="note">
                    <span>
                        "Other devices can't open this server. Start it with "
                        <code>"--host"</code> " and follow its instructions, or " <a href="/docs/deployment">"deploy it"</a> "."
                    </span>
                </p>
            }.into_any()),
            several => (several.len() > 1).then(|| view! {
                <label class="room-field">
                    "If phones can't connect, choose another address"
                    <select on:change=choose>{several.into_iter().map(option).collect_view()}</select>
                </label>
            }.into_any()),
        }
        };
        help.into_any()
    }
}

fn origin() -> String {
    window().location().origin().unwrap_or_default()
}

fn is_on_localhost() -> bool {
    let host = window().location().hostname().unwrap_or_default();
    matches!(host.as_str(), "localhost" | "0.0.0.0" | "[::1]")
        || host.ends_with(".localhost")
        || host.parse().is_ok_and(|address: Ipv4Addr| address.is_loopback())
}

/// A URL without the parts that a browser adds by itself.
pub(crate) fn for_typing(url: &str) -> String {
    url.split_once("://").map_or(url, |(_, rest)| rest).trim_end_matches('/').to_owned()
}

/// Renders a URL as a QR code; `None` if it is too long.
pub(crate) fn qr(address: &str) -> Option<AnyView> {
    let code = QrCode::encode_text(address, QrCodeEcc::Medium).ok()?;
    let n = code.size();
    let dark =
        (0..n).flat_map(|y| (0..n).map(move |x| (x, y))).filter(|(x, y)| code.get_module(*x, *y));
    let path: String = dark.map(|(x, y)| format!("M{} {}h1v1h-1z", x + QUIET, y + QUIET)).collect();
    let size = n + 2 * QUIET;
    Some(
        view! {
            <svg
                class="qr"
                viewBox=format!("0 0 {size} {size}")
                role="img"
                aria-label=format!("QR code of {address}")
                shape-rendering="crispEdges"
            >
                <rect width=size height=size fill="#fff" />
                <path d=path fill="#000" />
            </svg>
        }
        .into_any(),
    )
}
