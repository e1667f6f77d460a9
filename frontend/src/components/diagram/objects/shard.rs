//! A shard's card: its keys, and the operations that its single writer has sequenced.

use leptos::prelude::*;
use protocol::ids::NodeId;

use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure;
use crate::playback::{Shard, State};
use crate::wording::title;

/// The width of a ticket, the numbered box that represents one operation.
const TICKET: f64 = 28.0;

/// The contents of the card.
#[derive(Clone, Debug, PartialEq)]
struct ShardCard {
    shard: Shard,
    is_new: bool,
    is_down: bool,
}

/// Draws the shard and redraws it when it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    let snapshot = context.snapshot;
    let heading = title(&node);
    let card = Memo::new(move |_| {
        snapshot.with(|snapshot| {
            let object = snapshot.object(&node)?;
            let State::Shard(shard) = &object.state else { return None };
            Some(ShardCard {
                shard: shard.clone(),
                is_new: object.host.record_at + 1 == snapshot.cursor,
                is_down: object.host.is_down(),
            })
        })
    });
    let drawing = move || Some(draw_shard(card.get()?, heading.clone(), frame.get()?));
    drawing.into_any()
}

fn draw_shard(card: ShardCard, heading: String, frame: Frame) -> impl IntoView {
    let ShardCard { shard, is_new, is_down } = card;
    let (half_w, half_h) = (frame.width / 2.0, frame.height / 2.0);
    let state: Vec<_> =
        shard.state.iter().take(2).map(|(key, value)| format!("{key} = {value}")).collect();
    let more = shard.state.len().saturating_sub(2);
    let state = match more {
        _ if is_down => "down · memory lost".to_owned(),
        0 if state.is_empty() => "no keys yet".to_owned(),
        0 => state.join("   "),
        more => format!("{}   +{more}", state.join("   ")),
    };
    // Epoch 0 means that the shard has no shard map yet.
    let epoch = match (shard.busy_with, shard.sealed, shard.map_epoch) {
        (Some(n), ..) => format!("running {n} operations"),
        (None, true, map) => format!("sealed · epoch {map}"),
        (None, false, 0) => "single writer".to_owned(),
        (None, false, map) => format!("single writer · epoch {map}"),
    };
    view! {
        <g class="shard" class:down=is_down class:sealed=shard.sealed class:busy=shard.busy_with.is_some()>
            <rect class="halo" x=-half_w - 4.0 y=-half_h - 4.0 width=frame.width + 8.0 height=frame.height + 8.0 rx="15" />
            <rect class="box" x=-half_w y=-half_h width=frame.width height=frame.height rx="12" />
            <text class="title" y=-half_h + 24.0 text-anchor="middle">{heading}</text>
            <text class="small" y=-half_h + 40.0 text-anchor="middle">{epoch}</text>
            <text class="mono row" y=-half_h + 62.0 text-anchor="middle">
                {measure::fit(&state, 13.0, frame.width - 20.0)}
            </text>
            {tickets(&shard, is_new, frame)}
        </g>
    }
}

/// Draws the latest operations as tickets, oldest first, with the newest one's summary below.
/// A ticket is hatched if its operation has a sequence number but is not yet stored.
fn tickets(shard: &Shard, is_new: bool, frame: Frame) -> AnyView {
    let n_max = ((frame.width - 24.0) / (TICKET + 4.0)).floor() as usize;
    let pending =
        shard.numbered.iter().map(|(_, number, summary)| (*number, summary.as_str(), true));
    let done = shard.operations.iter().map(|(number, summary)| (*number, summary.as_str(), false));
    let all: Vec<_> = done.chain(pending).collect();
    let visible = &all[all.len().saturating_sub(n_max)..];
    if visible.is_empty() {
        return ().into_any();
    }
    let left = -(visible.len() as f64 * (TICKET + 4.0) - 4.0) / 2.0;
    let y = frame.height / 2.0 - 52.0;
    let last = visible.len() - 1;
    let squares: Vec<_> = visible
        .iter()
        .enumerate()
        .map(|(index, (number, _, is_pending))| {
            let class = match (is_pending, index == last && is_new) {
                (true, _) => "ticket pending",
                (false, true) => "ticket new",
                (false, false) => "ticket",
            };
            let x = left + index as f64 * (TICKET + 4.0);
            view! {
                <g class=class style=format!("transform:translate({x:.1}px,{y:.1}px)")>
                    <rect width=TICKET height="22" rx="4" />
                    <text class="mono" x=TICKET / 2.0 y="15.5" text-anchor="middle">{*number}</text>
                </g>
            }
        })
        .collect();
    let summary = measure::fit(visible[last].1, 11.5, frame.width - 24.0);
    view! {
        {squares}
        <text class="mono foot" y=y + 39.0 text-anchor="middle">{summary}</text>
    }
    .into_any()
}
