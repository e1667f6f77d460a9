//! A shard's card: its keys, and the operations that its single writer has sequenced.

use leptos::prelude::*;
use protocol::ids::NodeId;

use super::card::{Area, CardContent, Line, draw_card};
use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::playback::{Object, Shard, State};

/// The width of a ticket, the numbered box that represents one operation.
const TICKET_WIDTH: f64 = 28.0;
const TICKET_HEIGHT: f64 = 22.0;
/// The width of the word in front of the tickets.
const LOG_LABEL_WIDTH: f64 = 28.0;

/// Draws the shard and redraws it when it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    draw_card(node, context, frame, content)
}

fn content(object: &Object, area: Area) -> CardContent {
    let State::Shard(shard) = &object.state else {
        return CardContent::new("shard", ().into_any());
    };
    let text_area = Area { last_y: area.last_y - TICKET_HEIGHT - 8.0, ..area };
    let y = area.title_y + 21.0;
    let lines = match object.host.is_down() {
        true => vec![Line::new("memory lost", "fault")],
        false => lines(shard, text_area.n_lines_from(y)),
    };
    let body = view! { {text_area.draw_lines(y, lines)} {tickets(shard, area)} };
    CardContent::new(if shard.sealed { "shard sealed" } else { "shard" }, body.into_any())
}

/// The keys and values, then the shard's state. A sealed or busy shard always shows its state.
fn lines(shard: &Shard, n_fit: usize) -> Vec<Line> {
    let is_unusual = shard.sealed || shard.busy_with.is_some();
    let n_shown = n_fit.saturating_sub(usize::from(is_unusual)).max(1);
    let mut lines = Vec::new();
    for (index, (key, value)) in shard.state.iter().take(n_shown).enumerate() {
        let n_more = if index + 1 == n_shown { shard.state.len() - n_shown } else { 0 };
        let more = if n_more > 0 { format!(" · +{n_more}") } else { String::new() };
        lines.push(Line::new(format!("{key} = {value}{more}"), "strong"));
    }
    if lines.is_empty() {
        lines.push(Line::new("no keys yet", ""));
    }
    // Epoch 0 means that the shard has no shard map yet.
    lines.extend(match (shard.busy_with, shard.sealed, shard.map_epoch) {
        (Some(n), ..) => Some(Line::new(format!("running {n} operations"), "doubt")),
        (None, true, epoch) => Some(Line::new(format!("sealed · epoch {epoch}"), "fault")),
        (None, false, 0) => None,
        (None, false, epoch) => Some(Line::new(format!("epoch {epoch}"), "")),
    });
    lines
}

/// Draws the latest operations as tickets, in the order in which they were applied. A ticket is
/// dashed if its operation has a sequence number but is not yet stored.
fn tickets(shard: &Shard, area: Area) -> AnyView {
    let n_fit = ((area.width - LOG_LABEL_WIDTH + 4.0) / (TICKET_WIDTH + 4.0)) as usize;
    let done = shard.operations.iter().map(|(number, _)| (*number, "ticket"));
    let pending = shard.numbered.iter().map(|(_, number, _)| (*number, "ticket pending"));
    let all: Vec<_> = done.chain(pending).collect();
    let visible = all[all.len().saturating_sub(n_fit)..].iter().enumerate();
    let y = area.last_y - TICKET_HEIGHT - 2.0;
    let tickets = visible.map(|(index, &(number, class))| {
        let x = area.left + LOG_LABEL_WIDTH + index as f64 * (TICKET_WIDTH + 4.0);
        view! {
            <g class=class>
                <rect x=x y=y width=TICKET_WIDTH height=TICKET_HEIGHT rx="4" />
                <text x=x + TICKET_WIDTH / 2.0 y=y + 16.0 text-anchor="middle">{number}</text>
            </g>
        }
    });
    let label = (!all.is_empty()).then_some("log");
    view! {
        <text class="detail" x=area.left y=y + 16.0>{label}</text>
        {tickets.collect::<Vec<_>>()}
    }
    .into_any()
}
