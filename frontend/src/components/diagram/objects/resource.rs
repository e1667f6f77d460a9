//! Draws a resource behind a fence, whose post shows the token check and the high-water mark.

use leptos::prelude::*;
use protocol::fence::Store;
use protocol::ids::NodeId;

use crate::components::diagram::context::Context;
use crate::kinds::resource::NOTHING_STORED;
use crate::layout::fence::{FencePost, fence_post};
use crate::layout::frame::Frame;
use crate::layout::measure::{self, TEXT, TITLE};
use crate::playback::{Fence, Resource, State};
use crate::wording::{stored_value, title};

/// The contents of the card.
#[derive(Clone, Debug, PartialEq)]
struct ResourceCard {
    title: String,
    resource: Resource,
    is_down: bool,
    is_new: bool,
    /// Whether reads are checked, even if writes are not.
    fences_reads: bool,
    post: FencePost,
    /// Whether the fence had no part in the card's consequence.
    is_fence_idle: bool,
    /// The value that a harmful write replaced.
    lost: Option<String>,
}

/// Draws the resource and redraws it when it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    let Context { snapshot, layout, .. } = context;
    let card = Memo::new(move |_| {
        let frame = frame.get()?;
        let is_across = layout.with(|layout| layout.is_narrow);
        snapshot.with(|snapshot| {
            let object = snapshot.object(&node)?;
            let State::Resource(resource) = &object.state else { return None };
            let local_frame = Frame { middle: Default::default(), ..frame };
            let is_new =
                resource.last_write.as_ref().is_some_and(|(_, at)| at + 1 == snapshot.cursor);
            let consequence = snapshot.emphasis.consequence(&node);
            Some(ResourceCard {
                title: card_title(&node, resource.store),
                post: fence_post(resource, local_frame, is_across),
                resource: resource.clone(),
                is_down: object.host.is_down(),
                is_new,
                is_fence_idle: consequence.is_some_and(|shown| shown.is_past_fence),
                lost: consequence.and_then(|shown| shown.lost.clone()),
                fences_reads: object.host.is_on("fence_reads"),
            })
        })
    });
    let drawing = move || Some(draw_resource(card.get()?));
    drawing.into_any()
}

/// The card's title. An external store is labeled with its type: table or bucket.
fn card_title(node: &NodeId, store: Store) -> String {
    match (node, store) {
        (NodeId::Object(_, name), Store::Table) => format!("table · {name}"),
        (NodeId::Object(_, name), Store::Bucket) => format!("bucket · {name}"),
        _ => title(node),
    }
}

fn draw_resource(card: ResourceCard) -> impl IntoView {
    let ResourceCard { title, resource, is_down, is_new, fences_reads, post, is_fence_idle, lost } =
        card;
    let frame = post.frame;
    let (half_w, half_h) = (frame.width / 2.0, frame.height / 2.0);
    let values = values(&resource, is_new, frame);
    let title = measure::fit(&title, TITLE, frame.width - 16.0);
    let (footer, footer_class) = match is_down {
        true => ("down · storage kept".to_owned(), "detail fault"),
        false => (lost.unwrap_or_else(|| footer(&resource)), "detail"),
    };
    view! {
        <g class="resource" class:down=is_down class:fence-idle=is_fence_idle>
            <rect class="halo" x=-half_w - 4.0 y=-half_h - 4.0 width=frame.width + 8.0 height=frame.height + 8.0 rx="15" />
            <rect class="box" x=-half_w y=-half_h width=frame.width height=frame.height rx="12" />
            <text class="title" y=-half_h + 22.0 text-anchor="middle">{title}</text>
            {values}
            <text class=footer_class y=half_h - 13.0 text-anchor="middle">
                {measure::fit(&footer, TEXT, frame.width - 8.0)}
            </text>
            {fence(&post, fences_reads)}
        </g>
    }
}

fn placeholder(text: &'static str) -> AnyView {
    view! { <text class="detail" y="6" text-anchor="middle">{text}</text> }.into_any()
}

/// Draws as many stored values as fit, or a placeholder if there are none.
fn values(resource: &Resource, is_new: bool, frame: Frame) -> AnyView {
    let (half_w, half_h) = (frame.width / 2.0, frame.height / 2.0);
    let changed = resource.last_write.as_ref().filter(|_| is_new).map(|(key, _)| key.as_str());
    match resource.values.as_slice() {
        // The footer shows a claim, which is stored too.
        [] if !footer(resource).is_empty() => placeholder("not written yet"),
        [] => placeholder(NOTHING_STORED),
        [only] => {
            let text = stored_value(&only.key, only.value);
            let width = measure::mono(&text, 26.0) + 20.0;
            let is_changed = changed == Some(only.key.as_str());
            let key = measure::fit(&only.key, TEXT, frame.width - 16.0);
            view! {
                <text class="detail" y="-11" text-anchor="middle">{key}</text>
                <g class:changed=is_changed>
                    <rect class="mark" x=-width / 2.0 y="-6" width=width height="31" rx="7" />
                    <text class="mono value" y="19" text-anchor="middle">{text}</text>
                </g>
            }
            .into_any()
        }
        many => {
            let n_fit = ((frame.height - 54.0) / 21.0) as usize;
            let rows = many.iter().take(n_fit).enumerate().map(|(index, stored)| {
                let y = -half_h + 48.0 + 21.0 * index as f64;
                let is_changed = changed == Some(stored.key.as_str());
                let value = stored_value(&stored.key, stored.value);
                let key = measure::first_fit(
                    &[&format!("{} · token {}", stored.key, stored.token), &stored.key],
                    frame.width - 32.0 - measure::mono(&value, TEXT),
                );
                view! {
                    <g class:changed=is_changed>
                        <rect class="mark" x=-half_w + 8.0 y=y - 15.0 width=frame.width - 16.0 height="21" rx="5" />
                        <text class="detail" x=-half_w + 14.0 y=y>{key}</text>
                        <text class="mono row" x=half_w - 14.0 y=y text-anchor="end">{value}</text>
                    </g>
                }
            });
            rows.collect::<Vec<_>>().into_any()
        }
    }
}

/// Describes the latest write or claim. The high-water mark is shown on the fence instead.
fn footer(resource: &Resource) -> String {
    if let Some((_, summary)) = resource.admitted.last() {
        return format!("admitted {summary}");
    }
    let is_claimed = |fence: &&Fence| fence.claimed == fence.high_water_mark && fence.claimed > 0;
    // With several values, each row shows its own token.
    let written = resource.values.first().filter(|_| resource.values.len() == 1);
    match (resource.fences.first().filter(is_claimed), written.map(|stored| stored.token)) {
        (Some(fence), token) if token != Some(fence.claimed) => {
            format!("claimed by token {}", fence.claimed)
        }
        (_, Some(0)) if resource.store == Store::Bucket => "no token in the file".to_owned(),
        (_, Some(0)) => String::new(),
        // Tokens issued after storage loss are long, so shorten the text.
        (_, Some(token @ 1_000_000..)) => format!("token {token}"),
        (_, Some(token)) => format!("written with token {token}"),
        (_, None) => String::new(),
    }
}

fn fence(post: &FencePost, fences_reads: bool) -> AnyView {
    let plates: Vec<_> = post
        .plates
        .iter()
        .map(|plate| {
            let (x, y) = (plate.middle.x, plate.middle.y);
            view! {
                <g class="plate" style=format!("transform:translate({x:.1}px,{y:.1}px)")>
                    <rect x=-plate.width / 2.0 y="-11" width=plate.width height="22" rx="5" />
                    <text class="mono" y="5" text-anchor="middle">{plate.text.clone()}</text>
                    {plate.scope.clone().map(|scope| view! {
                        <text class="note" x=-plate.width / 2.0 - 5.0 y="5" text-anchor="end">{scope}</text>
                    })}
                </g>
            }
        })
        .collect();
    let line = post.line();
    let frame = post.frame;
    let paths = if post.is_horizontal {
        let (left, right) = (frame.left() + 8.0, frame.right() - 8.0);
        let n = ((right - left) / 26.0).floor().max(2.0);
        let pickets = (0..=n as usize).map(|index| {
            let x = left + (right - left) * index as f64 / n;
            let (top, bottom) = (line - 17.0, frame.top() - 1.0);
            format!("M{:.1} {bottom:.1}V{:.1}l4 -5 4 5V{bottom:.1}", x - 4.0, top + 5.0)
        });
        let pickets: String = pickets.collect();
        let rails = format!(
            "M{:.1} {:.1}H{:.1}M{:.1} {:.1}H{:.1}",
            left - 8.0,
            line - 6.0,
            right + 8.0,
            left - 8.0,
            line + 12.0,
            right + 8.0
        );
        (rails, pickets)
    } else {
        let (top, bottom) = (post.tip(), frame.bottom() - 26.0);
        let rail = |y: f64| format!("M{:.1} {y:.1}H{:.1}", line - 16.0, frame.left());
        let post = format!("M{:.1} {bottom:.1}V{:.1}l8 -9 8 9V{bottom:.1}z", line - 8.0, top + 9.0);
        (format!("{}{}", rail(bottom - 50.0), rail(bottom - 16.0)), post)
    };
    view! {
        <g class="fence" class:open=post.is_open>
            <path class="rails" d=paths.0 />
            <path class="post" d=paths.1 />
            // Without a guard, the high-water mark is never checked, so hide it.
            {(!post.is_open).then_some(plates)}
            {post.is_open.then(|| {
                let (x, y) = if post.is_horizontal { (0.0, line + 7.0) } else { (line, frame.bottom() - 9.0) };
                let (label, second_line) = match (fences_reads, post.is_horizontal) {
                    (false, _) => ("no fence", ""),
                    (true, true) => ("no fence on writes", ""),
                    (true, false) => ("no fence", "on writes"),
                };
                view! {
                    <text class="note" x=x y=y text-anchor="middle">{label}</text>
                    <text class="note" x=x y=y + 16.0 text-anchor="middle">{second_line}</text>
                }
            })}
        </g>
    }
    .into_any()
}
