//! The invitation to a room: its code, URL and QR code.

use leptos::prelude::*;
use qrcodegen::{QrCode, QrCodeEcc};

use super::connection::RoomConnection;
use crate::client::api;
use crate::loading::start_loading;

/// The quiet zone that QR scanners need, in modules.
const QUIET: i32 = 4;

/// Shows attendees how to join.
#[component]
pub(crate) fn Invitation(connection: RoomConnection) -> impl IntoView {
    let code = connection.code.get_value();
    let path = format!("/room/{code}");
    let address = public_url(path);
    view! {
        <div class="invitation" data-testid="invitation">
            {move || address.get().map(|address| qr(&address))}
            <div>
                <p class="room-code mono">{code.to_uppercase()}</p>
                <p class="soft">{move || address.get()}</p>
            </div>
            {move || address.get().filter(|url| is_loopback(url)).map(|_| view! {
                <p class="notice inline" data-kind="amber" role="note">
                    <span>
                        "Other devices can't open this URL. Restart the server with "
                        <code>"--host"</code> ", or " <a href="/docs/deployment">"deploy it"</a> "."
                    </span>
                </p>
            })}
        </div>
    }
}

/// Whether the URL works only on this computer.
fn is_loopback(url: &str) -> bool {
    let host = web_sys::Url::new(url).map(|url| url.hostname()).unwrap_or_default();
    matches!(host.as_str(), "localhost" | "127.0.0.1" | "0.0.0.0" | "[::1]")
}

/// The URL at which other devices can reach `path`. On localhost, this uses the LAN address.
pub(crate) fn public_url(path: String) -> Signal<Option<String>> {
    let origin = window().location().origin().unwrap_or_default();
    if !is_loopback(&origin) {
        return Signal::stored(Some(format!("{origin}{path}")));
    }
    let health = start_loading(api::health());
    Signal::derive(move || {
        let health = health.get()?;
        let lan_origin = health.ok().and_then(|health| health.addresses.into_iter().next());
        Some(format!("{}{path}", lan_origin.as_deref().unwrap_or(&origin)))
    })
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
