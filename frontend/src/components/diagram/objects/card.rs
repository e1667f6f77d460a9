//! The card that most object kinds share: a title, a status badge, and kind-specific content.

use leptos::prelude::*;
use protocol::ids::{NodeId, ObjectKind};

use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure;
use crate::playback::Object;
use crate::wording::{capitalize, role, title};

/// Horizontal padding inside a card.
pub(super) const PAD: f64 = 13.0;

/// The kind-specific parts of a card.
pub(super) struct CardContent {
    /// CSS classes in addition to those of every card.
    pub(super) class: &'static str,
    /// The text and CSS class of the status badge beside the title.
    pub(super) badge: Option<(&'static str, &'static str)>,
    /// The content below the title.
    pub(super) body: AnyView,
}

/// Draws a card and redraws it when the object changes.
pub(super) fn draw_card(
    node: NodeId,
    context: Context,
    frame: Memo<Option<Frame>>,
    content: impl Fn(&Object, Frame) -> CardContent + Send + 'static,
) -> AnyView {
    let snapshot = context.snapshot;

    let object = Memo::new(move |_| snapshot.with(|snapshot| snapshot.object(&node).cloned()));
    let drawing = move || {
        let (object, frame) = (object.get()?, frame.get()?);
        let CardContent { class, badge, body } = content(&object, frame);
        let (half_w, half_h) = (frame.width / 2.0, frame.height / 2.0);
        let class = format!("shard {class}");
        Some(view! {
            <g class=class class:down=object.host.is_down()>
                <rect class="halo" x=-half_w - 4.0 y=-half_h - 4.0 width=frame.width + 8.0 height=frame.height + 8.0 rx="15" />
                <rect class="box" x=-half_w y=-half_h width=frame.width height=frame.height rx="12" />
                {card_head(&object, badge, frame)}
                {body}
            </g>
        })
    };
    drawing.into_any()
}

/// Draws a card's title, with the status badge on the right.
fn card_head(
    object: &Object,
    badge: Option<(&'static str, &'static str)>,
    frame: Frame,
) -> AnyView {
    let (half_w, half_h) = (frame.width / 2.0, frame.height / 2.0);
    let badge_w = badge.map_or(0.0, |(label, _)| measure::sans(label, 11.0) + 14.0);
    let title_width = frame.width - 2.0 * PAD - badge_w - 4.0;
    let (x, heading) = (-half_w + PAD, title(&object.node));
    // A role in atomic commit gets its own line, so that a badge never displaces it.
    let has_role = matches!(object.kind, ObjectKind::Transaction | ObjectKind::Account);
    let role = has_role.then(
        || view! { <text class="small" x=x y=-half_h + 15.0>{capitalize(role(object.kind))}</text> },
    );
    let fits = !has_role && measure::sans(&heading, 13.0) <= title_width;
    let name = heading.rsplit(" · ").next().unwrap_or(&heading);
    let title = if fits { heading } else { measure::fit(name, 13.0, title_width) };
    let y = -half_h + if has_role { 29.0 } else { 21.5 };
    let badge = badge.map(|(label, class)| {
        let x = half_w - 8.0 - badge_w;
        view! {
            <g class=class>
                <rect x=x y=-half_h + 8.0 width=badge_w height="18" rx="5" />
                <text x=x + badge_w / 2.0 y=-half_h + 21.0 text-anchor="middle">{label}</text>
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
