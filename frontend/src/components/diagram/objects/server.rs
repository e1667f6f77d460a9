//! A lock server's card: the lock's holder and remaining TTL.

use leptos::prelude::*;
use protocol::ids::NodeId;
use protocol::server::LockServer;

use super::card::{CardContent, PAD, draw_card};
use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure;
use crate::playback::Object;
use crate::wording::{clock_offset_label, span};

/// Draws the lock server and redraws it when it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    let now_ms = context.now_ms;
    draw_card(node, context, frame, move |server, frame| content(server, frame, now_ms))
}

fn content(server: &Object, frame: Frame, now_ms: Signal<f64>) -> CardContent {
    let badge = server.host.is_down().then_some(("down", "badge lost"));
    let (x, y) = (-frame.width / 2.0 + PAD, -frame.height / 2.0);
    let text_width = frame.width - 2.0 * PAD;
    let offset_ms = server.host.clock_offset_ms;
    let held = server.record_of::<LockServer>().and_then(|record| record.held.clone());
    let held = Memo::new(move |_| {
        let clock_ms = (now_ms.get().max(0.0) as u64).saturating_add_signed(offset_ms);
        let held = held.as_ref().filter(|held| held.expires_at_ms > clock_ms)?;
        Some((held.value.to_string(), span(held.expires_at_ms - clock_ms)))
    });
    let holder = move || {
        let holder = held.get().map_or("free".to_owned(), |(value, _)| value);
        measure::fit(&holder, 11.5, text_width)
    };
    let details = move || {
        let remaining =
            held.get().map_or(String::new(), |(_, remaining)| format!("{remaining} left"));
        let details = if offset_ms == 0 { remaining } else { clock_offset_label(offset_ms) };
        measure::fit(&details, 11.0, text_width)
    };
    let body = view! {
        <text class="mono foot" x=x y=y + 39.0>{holder}</text>
        <text class="foot" class:fault=offset_ms != 0 x=x y=y + 55.0>{details}</text>
    };
    CardContent { class: "server", badge, body: body.into_any() }
}
