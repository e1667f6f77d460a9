//! An object as a card: its name, one word about how things stand, and what its kind draws below.

use leptos::prelude::*;
use protocol::ids::{NodeId, ObjectKind};

use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure;
use crate::playback::Object;
use crate::wording::{capital, role, title};

/// Between the edge of a card and its words.
pub(super) const PAD: f64 = 13.0;

/// What a kind of object has on its card.
pub(super) struct Face {
    /// Its classes in the style sheet, apart from those of every card.
    pub(super) class: &'static str,
    /// One word beside the name, and its class.
    pub(super) badge: Option<(&'static str, &'static str)>,
    /// What is below the name.
    pub(super) inside: AnyView,
}

/// Draws the card, anew whenever the object changes.
pub(super) fn draw_card(
    node: NodeId,
    context: Context,
    frame: Memo<Option<Frame>>,
    face: impl Fn(&Object, Frame) -> Face + Send + 'static,
) -> AnyView {
    let snapshot = context.snapshot;

    let object = Memo::new(move |_| snapshot.with(|snapshot| snapshot.object(&node).cloned()));
    let drawing = move || {
        let (object, frame) = (object.get()?, frame.get()?);
        let Face { class, badge, inside } = face(&object, frame);
        let (half_w, half_h) = (frame.width / 2.0, frame.height / 2.0);
        let class = format!("shard {class}");
        Some(view! {
            <g class=class class:down=object.condition.is_down()>
                <rect class="halo" x=-half_w - 4.0 y=-half_h - 4.0 width=frame.width + 8.0 height=frame.height + 8.0 rx="15" />
                <rect class="box" x=-half_w y=-half_h width=frame.width height=frame.height rx="12" />
                {card_head(&object, badge, frame)}
                {inside}
            </g>
        })
    };
    drawing.into_any()
}

/// The name of a card, and at its right one word about how it stands.
fn card_head(
    object: &Object,
    badge: Option<(&'static str, &'static str)>,
    frame: Frame,
) -> AnyView {
    let (half_w, half_h) = (frame.width / 2.0, frame.height / 2.0);
    let badge_w = badge.map_or(0.0, |(word, _)| measure::sans(word, 11.0) + 14.0);
    let room = frame.width - 2.0 * PAD - badge_w - 4.0;
    let (x, heading) = (-half_w + PAD, title(&object.node));
    // A role in atomic commit gets its own line, so that a badge never displaces it.
    let has_role = matches!(object.kind, ObjectKind::Transaction | ObjectKind::Account);
    let role = has_role.then(
        || view! { <text class="small" x=x y=-half_h + 15.0>{capital(role(object.kind))}</text> },
    );
    let fits = !has_role && measure::sans(&heading, 13.0) <= room;
    let name = heading.rsplit(" · ").next().unwrap_or(&heading);
    let title = if fits { heading } else { measure::fit(name, 13.0, room) };
    let y = -half_h + if has_role { 29.0 } else { 21.5 };
    let badge = badge.map(|(word, class)| {
        let x = half_w - 8.0 - badge_w;
        view! {
            <g class=class>
                <rect x=x y=-half_h + 8.0 width=badge_w height="18" rx="5" />
                <text x=x + badge_w / 2.0 y=-half_h + 21.0 text-anchor="middle">{word}</text>
            </g>
        }
    });
    view! {
        {role}
        <text class="title" x=x y=y>{title}</text>
        {badge}
    }
    .into_any()
}
