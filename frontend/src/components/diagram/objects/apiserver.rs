//! The API server's card: the leader and version of each lease.

use leptos::prelude::*;
use protocol::apiserver::{ApiServer, Lease};
use protocol::ids::NodeId;

use super::card::{CardContent, PAD, draw_card};
use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure;
use crate::playback::Object;

/// The height of one lease's row.
const ROW: f64 = 36.0;

/// Draws the API server and redraws it when it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    draw_card(node, context, frame, content)
}

fn content(server: &Object, frame: Frame) -> CardContent {
    let badge = server.host.is_down().then_some(("down", "badge lost"));
    let leases = server.record_of::<ApiServer>().map(|record| record.leases.clone());
    let leases = leases.unwrap_or_default();
    let n_fit = (((frame.height - 34.0) / ROW) as usize).max(1);
    let n_more = leases.len().saturating_sub(n_fit);
    let (x, y) = (-frame.width / 2.0 + PAD, -frame.height / 2.0);
    let text_width = frame.width - 2.0 * PAD;
    // Show the most recently updated leases first.
    let mut sorted: Vec<Lease> = leases;
    sorted.sort_by_key(|lease| core::cmp::Reverse(lease.version));
    let rows: Vec<_> = sorted
        .iter()
        .take(n_fit)
        .enumerate()
        .map(|(index, lease)| {
            let y = y + 44.0 + ROW * index as f64;
            let holder =
                lease.holder().map_or("no leader".to_owned(), |holder| format!("{holder} leads"));
            let more = if index + 1 == n_fit && n_more > 0 {
                format!(" · +{n_more}")
            } else {
                String::new()
            };
            let details = format!("{} · version {}{more}", lease.full_name(), lease.version);
            view! {
                <text class="mono row" x=x y=y>{measure::fit(&holder, 13.0, text_width)}</text>
                <text class="foot" x=x y=y + 15.0>{measure::fit(&details, 11.5, text_width)}</text>
            }
        })
        .collect();
    let placeholder = rows.is_empty().then(|| {
        view! { <text class="foot" x=x y=y + 44.0>"no leases yet"</text> }
    });
    CardContent { class: "apiserver", badge, body: view! { {rows} {placeholder} }.into_any() }
}
