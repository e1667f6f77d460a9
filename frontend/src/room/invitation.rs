//! The invitation to a room: its code, URL and QR code.

use leptos::prelude::*;

use super::connection::RoomConnection;

/// Shows attendees how to join.
#[component]
pub(crate) fn Invitation(connection: RoomConnection) -> impl IntoView {
    let (code, addresses) = (connection.code.get_value(), connection.addresses);
    let path = format!("/room/{code}");
    view! {
        <div class="invitation" data-testid="invitation">
            {addresses.qr(path.clone())}
            <div>
                <p class="room-code mono">{code.to_uppercase()}</p>
                <p class="soft">{addresses.public_url(path)}</p>
                {addresses.help()}
            </div>
        </div>
    }
}
