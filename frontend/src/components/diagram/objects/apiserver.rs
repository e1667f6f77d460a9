//! The API server: for each lease who leads, and until when by the last renewal.

use leptos::prelude::*;
use protocol::apiserver::{ApiServer, Lease};
use protocol::ids::NodeId;

use super::card::{Face, PAD, draw_card};
use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure;
use crate::playback::Object;

/// What a lease takes of the height.
const ROW: f64 = 36.0;

/// Draws it, anew whenever it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    draw_card(node, context, frame, face)
}

fn face(server: &Object, frame: Frame) -> Face {
    let badge = server.condition.is_down().then_some(("down", "badge lost"));
    let leases = server.record_of::<ApiServer>().map(|record| record.leases.clone());
    let leases = leases.unwrap_or_default();
    let n_fit = (((frame.height - 34.0) / ROW) as usize).max(1);
    let n_more = leases.len().saturating_sub(n_fit);
    let (x, y) = (-frame.width / 2.0 + PAD, -frame.height / 2.0);
    let room = frame.width - 2.0 * PAD;
    // The newest are the ones that anything happens to.
    let mut shown: Vec<Lease> = leases;
    shown.sort_by_key(|lease| core::cmp::Reverse(lease.version));
    let rows: Vec<_> = shown
        .iter()
        .take(n_fit)
        .enumerate()
        .map(|(nth, lease)| {
            let y = y + 44.0 + ROW * nth as f64;
            let holder =
                lease.holder().map_or("no leader".to_owned(), |who| format!("{who} leads"));
            let more = if nth + 1 == n_fit && n_more > 0 {
                format!(" · +{n_more}")
            } else {
                String::new()
            };
            let below = format!("{} · version {}{more}", lease.full_name(), lease.version);
            view! {
                <text class="mono row" x=x y=y>{measure::fit(&holder, 13.0, room)}</text>
                <text class="foot" x=x y=y + 15.0>{measure::fit(&below, 11.5, room)}</text>
            }
        })
        .collect();
    let nothing = rows.is_empty().then(|| {
        view! { <text class="foot" x=x y=y + 44.0>"no leases yet"</text> }
    });
    Face { class: "apiserver", badge, inside: view! { {rows} {nothing} }.into_any() }
}
