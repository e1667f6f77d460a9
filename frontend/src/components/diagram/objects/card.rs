//! The card that most object kinds share: a title, a status, and as many details as fit.

use leptos::prelude::*;
use protocol::ids::{NodeId, ObjectKind};

use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure::{self, LINE, TEXT, TITLE};
use crate::playback::Object;
use crate::wording::{capitalize, role, title};

/// A participant or coordinator shows its role above its name if its card is this high.
const ROLE_HEIGHT_MIN: f64 = 76.0;

/// The inside of a card, in coordinates relative to its center.
#[derive(Clone, Copy)]
pub(super) struct Area {
    pub(super) left: f64,
    pub(super) width: f64,
    /// The baseline of the title.
    pub(super) title_y: f64,
    /// The lowest baseline that is clear of the label on the card's lower edge.
    pub(super) last_y: f64,
    /// Whether the role is shown above the title.
    pub(super) has_role: bool,
}

impl Area {
    fn new(kind: ObjectKind, frame: Frame) -> Self {
        let padding = if frame.width < 130.0 { 8.0 } else { 12.0 };
        let has_role = matches!(kind, ObjectKind::Transaction | ObjectKind::Account)
            && frame.height >= ROLE_HEIGHT_MIN;
        Self {
            left: -frame.width / 2.0 + padding,
            width: frame.width - 2.0 * padding,
            title_y: -frame.height / 2.0 + if has_role { 41.0 } else { 21.0 },
            last_y: frame.height / 2.0 - 8.0,
            has_role,
        }
    }

    /// The number of lines that fit if the first baseline is at `y`.
    pub(super) fn n_lines_from(self, y: f64) -> usize {
        ((self.last_y - y) / LINE + 1.0).max(0.0) as usize
    }

    /// Draws as many of `lines` as fit, with the first baseline at `y`.
    pub(super) fn draw_lines(self, y: f64, lines: Vec<Line>) -> AnyView {
        let lines = lines.into_iter().take(self.n_lines_from(y)).enumerate();
        let lines = lines.map(|(index, Line { text, end, class })| {
            let y = y + LINE * index as f64;
            let end_width = if end.is_empty() { 0.0 } else { measure::sans(end, TEXT) + 4.0 };
            let text = measure::fit(&text, TEXT, self.width - end_width);
            view! {
                <g class=class>
                    <text class="detail" x=self.left y=y>{text}</text>
                    <text class="detail end" x=-self.left y=y text-anchor="end">{end}</text>
                </g>
            }
        });
        lines.collect::<Vec<_>>().into_any()
    }
}

/// One line of details.
pub(super) struct Line {
    pub(super) text: String,
    /// Text at the right edge. If there is any, `class` colors only this text.
    pub(super) end: &'static str,
    pub(super) class: &'static str,
}

impl Line {
    pub(super) fn new(text: impl Into<String>, class: &'static str) -> Self {
        Self { text: text.into(), end: "", class }
    }
}

/// The kind-specific parts of a card.
pub(super) struct CardContent {
    /// CSS classes in addition to those of every card.
    pub(super) class: &'static str,
    /// The text and CSS class of the status in the top right corner.
    pub(super) status: Option<(&'static str, &'static str)>,
    /// The width that the body takes from the end of the title's line.
    pub(super) title_inset: f64,
    pub(super) body: AnyView,
}

impl CardContent {
    pub(super) fn new(class: &'static str, body: AnyView) -> Self {
        Self { class, status: None, title_inset: 0.0, body }
    }
}

/// Draws a card and redraws it when the object changes.
pub(super) fn draw_card(
    node: NodeId,
    context: Context,
    frame: Memo<Option<Frame>>,
    content: impl Fn(&Object, Area) -> CardContent + Send + 'static,
) -> AnyView {
    // Boxed, so that the code below is compiled once for all kinds.
    draw_boxed(node, context, frame, Box::new(content))
}

type Content = Box<dyn Fn(&Object, Area) -> CardContent + Send>;

fn draw_boxed(
    node: NodeId,
    context: Context,
    frame: Memo<Option<Frame>>,
    content: Content,
) -> AnyView {
    let snapshot = context.snapshot;
    let object = Memo::new(move |_| snapshot.with(|snapshot| snapshot.object(&node).cloned()));
    let drawing = move || {
        let (object, frame) = (object.get()?, frame.get()?);
        let area = Area::new(object.kind, frame);
        let content = content(&object, area);
        let (half_w, half_h) = (frame.width / 2.0, frame.height / 2.0);
        let (class, head) = (content.class, head(&object, &content, area));
        Some(view! {
            <g class=class class:down=object.host.is_down()>
                <rect class="halo" x=-half_w - 4.0 y=-half_h - 4.0 width=frame.width + 8.0 height=frame.height + 8.0 rx="15" />
                <rect class="box" x=-half_w y=-half_h width=frame.width height=frame.height rx="12" />
                {head}
                {content.body}
            </g>
        })
    };
    drawing.into_any()
}

/// Draws the role, the title and the status. Where they compete, the name wins, then the status.
fn head(object: &Object, content: &CardContent, area: Area) -> AnyView {
    let status = object.host.is_down().then_some(("down", "status fault")).or(content.status);
    let width_of = |(text, _): (&str, &str)| measure::sans(text, TEXT) + 4.0;
    let name_width = measure::sans(object.node.name(), TITLE) + content.title_inset;
    let status = status.filter(|status| {
        area.has_role || content.title_inset == 0.0 && name_width + width_of(*status) <= area.width
    });
    let status_width = status.map_or(0.0, width_of);
    let top_y = area.title_y - if area.has_role { 21.0 } else { 0.0 };
    let role = capitalize(role(object.kind));
    let shows_role = area.has_role && measure::sans(&role, TEXT) + status_width <= area.width;
    let title_width =
        area.width - content.title_inset - if area.has_role { 0.0 } else { status_width };
    let heading = title(&object.node);
    // In a column of short cards, only some would have room for their role.
    let has_name_only = area.has_role || object.kind == ObjectKind::Account;
    let heading = match has_name_only || measure::sans(&heading, TITLE) > title_width {
        true => measure::fit(object.node.name(), TITLE, title_width),
        false => heading,
    };
    let (status, status_class) = status.unwrap_or_default();
    view! {
        <text class="detail" x=area.left y=top_y>{shows_role.then_some(role)}</text>
        <text class=status_class x=-area.left y=top_y text-anchor="end">{status}</text>
        <text class="title" x=area.left y=area.title_y>{heading}</text>
    }
    .into_any()
}
