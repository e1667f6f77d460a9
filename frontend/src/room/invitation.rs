//! How others get in: the code, the address, and both as a picture for a phone's camera.

use leptos::prelude::*;
use qrcodegen::{QrCode, QrCodeEcc};

use super::seat::RoomSeat;
use crate::arrival::arrival;
use crate::client::api;

/// White around the picture, in modules: readers need it.
const QUIET: i32 = 4;

/// The way in, for everybody.
#[component]
pub(crate) fn Invitation(seat: RoomSeat) -> impl IntoView {
    let code = seat.code.get_value();
    let path = format!("/room/{code}");
    let address = address_of(path);
    view! {
        <div class="invitation" data-testid="invitation">
            {move || address.get().map(|address| qr(&address))}
            <div>
                <p class="room-code mono">{code.to_uppercase()}</p>
                <p class="soft">{move || address.get()}</p>
            </div>
        </div>
    }
}

/// The address by which others reach a page of this copy. On this machine alone it has another name
/// than on the network.
pub(super) fn address_of(path: String) -> Signal<Option<String>> {
    let location = web_sys::window().map(|window| window.location());
    let origin = location.as_ref().and_then(|one| one.origin().ok()).unwrap_or_default();
    let host = location.and_then(|one| one.hostname().ok()).unwrap_or_default();
    if !matches!(host.as_str(), "localhost" | "127.0.0.1" | "[::1]") {
        return Signal::stored(Some(format!("{origin}{path}")));
    }
    let health = arrival(api::health());
    Signal::derive(move || {
        let health = health.get()?;
        let of_network = health.ok().and_then(|health| health.addresses.into_iter().next());
        Some(format!("{}{path}", of_network.as_deref().unwrap_or(&origin)))
    })
}

/// The address as a picture. Too long a one has none.
pub(super) fn qr(address: &str) -> Option<AnyView> {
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
