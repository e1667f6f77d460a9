//! A lock server's card: the lock's holder and remaining TTL.

use leptos::prelude::*;
use protocol::ids::NodeId;
use protocol::server::LockServer;

use super::card::{Area, CardContent, Line, draw_card};
use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure;
use crate::playback::Object;
use crate::wording::{clock_offset_label, span};

/// Draws the lock server and redraws it when it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    let now_ms = context.now_ms;
    draw_card(node, context, frame, move |server, area| content(server, area, now_ms))
}

fn content(server: &Object, area: Area, now_ms: Signal<f64>) -> CardContent {
    let offset_ms = server.host.clock_offset_ms;
    let held = server.record_of::<LockServer>().and_then(|record| record.held.clone());
    let held = Memo::new(move |_| {
        let clock_ms = (now_ms.get().max(0.0) as u64).saturating_add_signed(offset_ms);
        let held = held.as_ref().filter(|held| held.expires_at_ms > clock_ms)?;
        Some((held.value.to_string(), span(held.expires_at_ms - clock_ms)))
    });
    let lines = move || {
        let (holder, remaining) = match held.get() {
            Some((value, remaining)) => {
                let holder = measure::first_fit(&[&format!("locked: {value}"), &value], area.width);
                let left =
                    measure::first_fit(&[&format!("{remaining} left"), &remaining], area.width);
                (Line::new(holder, "holds"), left)
            }
            None => (Line::new("free", ""), String::new()),
        };
        let clock = clock_offset_label(offset_ms);
        let detail = match offset_ms {
            0 => Line::new(remaining, ""),
            _ => {
                let texts = [clock.as_str(), clock.trim_start_matches("clock ")];
                Line::new(measure::first_fit(&texts, area.width), "fault")
            }
        };
        area.draw_lines(area.title_y + 18.0, vec![holder, detail])
    };
    CardContent::new("server", lines.into_any())
}
