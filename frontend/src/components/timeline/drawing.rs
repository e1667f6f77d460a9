//! Renders the timeline as SVG. Lines of the same style share a path, which keeps the DOM small.

use leptos::prelude::*;

use crate::layout::measure;
use crate::layout::timeline::{
    BAR, BarStyle, CollapsedSpan, Dot, FOOT, PlacedBar, PlacedDot, PlacedEdge, SMALL,
    TimelineLayout, Tone, View,
};
use crate::playback::tracks::EdgeStatus;
use crate::wording::round_span;
use protocol::transaction::Decision;

/// Draws the visible part of the lanes.
pub(crate) fn draw(layout: &TimelineLayout, left: f64, width: f64, cursor: usize) -> AnyView {
    let right = left + width;
    let lanes: String = layout
        .rows
        .iter()
        .filter(|y| **y > 0.0)
        .map(|y| format!("M{left:.1} {y:.1}H{right:.1}"))
        .collect();
    let bottom = layout.height - FOOT;
    let cursor_x = layout.cursor_x;
    view! {
        <path class="lane" d=lanes />
        {layout.collapsed.iter().map(|span| band(span, 20.0, bottom)).collect::<Vec<_>>()}
        {chapters(layout, bottom)}
        {layout.bars.iter().map(|bar| draw_bar(bar, cursor)).collect::<Vec<_>>()}
        {(!layout.rows.is_empty()).then(|| cursor_line(cursor_x, bottom))}
        {edges(&layout.edges, cursor)}
        {layout.dots.iter().map(|dot| draw_dot(dot, cursor)).collect::<Vec<_>>()}
        {labels(layout)}
    }
    .into_any()
}

/// Draws the axis, in the bottom [`FOOT`] pixels of the layout.
pub(crate) fn draw_axis(layout: &TimelineLayout, left: f64, width: f64) -> AnyView {
    let view = View { from_x: left, width, height: layout.height };
    let (top, baseline) = (layout.height - FOOT, layout.height - 7.0);
    let bands: Vec<_> =
        layout.collapsed.iter().map(|span| band(span, top, layout.height)).collect();
    let names: Vec<_> = layout.collapsed.iter().filter_map(|span| band_name(span, view)).collect();
    let ticks = layout.ticks.iter().filter(|(x, text)| {
        let width = measure::mono(text, SMALL);
        names.iter().all(|(middle, name)| {
            (x - middle).abs() > (width + measure::sans(name, SMALL)) / 2.0 + 8.0
        })
    });
    let ticks = ticks.map(|(x, text)| {
        view! {
            <path class="tick" d=format!("M{x:.1} {top:.1}v4") />
            <text class="mono tick-name" x=*x y=baseline text-anchor="middle">{text.clone()}</text>
        }
    });
    let ticks = ticks.collect_view();
    let names = names.into_iter().map(|(x, text)| {
        view! { <text class="idle-name" x=x y=baseline text-anchor="middle">{text}</text> }
    });
    view! { {bands} {names.collect_view()} {ticks} }.into_any()
}

/// Draws the cursor as a vertical line across all lanes.
fn cursor_line(x: f64, bottom: f64) -> AnyView {
    view! {
        <path class="now" d=format!("M{x:.1} 20V{bottom:.1}") />
        <path class="now-head" d=format!("M{:.1} 15h11l-5.5 7.5z", x - 5.5) />
    }
    .into_any()
}

/// The gray band that marks a collapsed interval.
fn band(span: &CollapsedSpan, top: f64, bottom: f64) -> AnyView {
    let width = (span.right - span.left - 18.0).max(0.0);
    view! { <rect class="idle" x=span.left + 9.0 y=top width=width height=bottom - top /> }
        .into_any()
}

/// The center and text of a band's label, if one fits.
fn band_name(collapsed: &CollapsedSpan, view: View) -> Option<(f64, String)> {
    let CollapsedSpan { left, right, ms, n_retries } = collapsed;
    let time = round_span(*ms);
    let texts = match n_retries {
        0 => [format!("{time} idle"), "idle".to_owned()],
        1 => [format!("1 retry in {time}"), "1 retry".to_owned()],
        n => [format!("{n} retries in {time}"), format!("{n} retries")],
    };
    let middle = (left + right) / 2.0;
    let fits = |text: &String| {
        let half = measure::sans(text, SMALL) / 2.0;
        half <= middle - left && view.shows(middle - half, middle + half)
    };
    Some((middle, texts.into_iter().find(fits)?))
}

fn chapters(layout: &TimelineLayout, bottom: f64) -> Vec<AnyView> {
    let items = layout.chapters.iter();
    items
        .map(|(x, text)| {
            view! {
                <path class="chapter" d=format!("M{x:.1} 4V{bottom:.1}") />
                <text class="chapter-name" x=x + 5.0 y="11">{text.clone()}</text>
            }
            .into_any()
        })
        .collect()
}

fn draw_bar(bar: &PlacedBar, cursor: usize) -> AnyView {
    let future = if bar.from_index >= cursor { " future" } else { "" };
    let (x, y, width) = (bar.x0, bar.y - BAR / 2.0, bar.x1 - bar.x0);
    match bar.style {
        BarStyle::Paused => {
            let (top, bottom) = (bar.y - 13.0, bar.y + 13.0);
            let ends = format!(
                "M{:.1} {top:.1}V{bottom:.1}M{:.1} {top:.1}V{bottom:.1}", bar.x0, bar.x1
            );
            view! {
                <path class=format!("bar-paused{future}") d=ends />
                <path class=format!("bar-still{future}") d=format!("M{:.1} {:.1}H{:.1}", bar.x0, bar.y, bar.x1) />
            }
            .into_any()
        }
        BarStyle::Down => view! {
            <path class=format!("bar-down{future}") d=format!("M{:.1} {:.1}H{:.1}", bar.x0, bar.y, bar.x1) />
        }
        .into_any(),
        look => {
            let (class, fill) = match look {
                BarStyle::ValidBelief => ("bar-true", None),
                BarStyle::StaleBelief => ("bar-false", Some("url(#hatch-lanes)")),
                BarStyle::InDoubt => ("bar-doubt", Some("url(#hatch-lanes-doubt)")),
                BarStyle::AwaitingAcks(Decision::Commit) => ("bar-commit", None),
                BarStyle::AwaitingAcks(Decision::Abort) => ("bar-abort", None),
                _ => ("bar-held", None),
            };
            view! {
                <rect class=format!("{class}{future}") x=x y=y width=width height=BAR rx="4" fill=fill />
            }
            .into_any()
        }
    }
}

fn edges(edges: &[PlacedEdge], cursor: usize) -> Vec<AnyView> {
    let mut paths: Vec<(&'static str, String)> = Vec::new();
    let mut add = |class: &'static str, text: String| match paths
        .iter()
        .position(|(known, _)| *known == class)
    {
        Some(index) => paths[index].1.push_str(&text),
        None => paths.push((class, text)),
    };
    for edge in edges {
        let [(x0, y0), (x1, y1)] = edge.ends;
        let line = format!("M{x0:.1} {y0:.1}L{x1:.1} {y1:.1}");
        let is_lost = matches!(edge.fate, EdgeStatus::Lost | EdgeStatus::Failed);
        let class = match (edge.from_index >= cursor, is_lost, edge.is_spotlit) {
            (true, true, _) => "edge lost future",
            (true, false, _) => "edge future",
            (false, true, true) => "edge lost spotlit",
            (false, true, false) => "edge lost",
            (false, false, true) => "edge spotlit",
            (false, false, false) if edge.is_reply => "edge reply",
            (false, false, false) => "edge",
        };
        add(class, line);
        if is_lost {
            let cross = format!("M{:.1} {:.1}l8 8m0-8l-8 8", x1 - 4.0, y1 - 4.0);
            add(
                if edge.from_index >= cursor { "edge-end lost future" } else { "edge-end lost" },
                cross,
            );
        } else if edge.is_spotlit && edge.from_index < cursor && edge.fate != EdgeStatus::Pending {
            add("arrow-head", arrow((x0, y0), (x1, y1)));
        }
    }
    paths.into_iter().map(|(class, d)| view! { <path class=class d=d /> }.into_any()).collect()
}

fn arrow((x0, y0): (f64, f64), (x1, y1): (f64, f64)) -> String {
    let length = (x1 - x0).hypot(y1 - y0).max(0.1);
    let (ux, uy) = ((x1 - x0) / length, (y1 - y0) / length);
    let (bx, by) = (x1 - ux * 8.0, y1 - uy * 8.0);
    format!(
        "M{x1:.1} {y1:.1}L{:.1} {:.1}L{:.1} {:.1}z",
        bx - uy * 3.6,
        by + ux * 3.6,
        bx + uy * 3.6,
        by - ux * 3.6
    )
}

fn draw_dot(dot: &PlacedDot, cursor: usize) -> AnyView {
    let (x, y) = (dot.x, dot.y);
    let kind = match dot.dot {
        Dot::Plain => "dot",
        Dot::Minor => "dot minor",
        Dot::Granted => "dot granted",
        Dot::Applied => "dot applied",
        Dot::Rejected => "dot refused",
        Dot::Crashed => "dot crashed",
        Dot::Fault => "dot fault",
        Dot::Decided => "dot decided",
    };
    let when = match (dot.index + 1).cmp(&cursor) {
        std::cmp::Ordering::Less => "",
        std::cmp::Ordering::Equal => " here",
        std::cmp::Ordering::Greater => " future",
    };
    let harm = if dot.violates { " violates" } else { "" };
    let class = format!("{kind}{when}{harm}");
    let ring = dot.violates.then(|| view! { <circle class="violation" cx=x cy=y r="10.5" /> });
    let mark = match dot.dot {
        Dot::Rejected | Dot::Crashed => view! {
            <circle class="dot-ground" cx=x cy=y r="8.5" />
            <path d=format!("M{:.1} {:.1}l8 8m0-8l-8 8", x - 4.0, y - 4.0) />
        }
        .into_any(),
        Dot::Fault => {
            view! { <path d=format!("M{x:.1} {:.1}l5 5-5 5-5-5z", y - 5.0) /> }.into_any()
        }
        Dot::Decided => {
            view! { <path d=format!("M{x:.1} {:.1}l8 8-8 8-8-8z", y - 8.0) /> }.into_any()
        }
        Dot::Minor => view! { <circle cx=x cy=y r="2.4" /> }.into_any(),
        _ => view! { <circle cx=x cy=y r="4.2" /> }.into_any(),
    };
    view! { <g class=class>{ring}{mark}</g> }.into_any()
}

fn labels(layout: &TimelineLayout) -> Vec<AnyView> {
    let items = layout.labels.iter();
    items
        .map(|label| {
            let class = match label.tone {
                Tone::Soft => "label",
                Tone::Strong => "label strong",
                Tone::Holds => "label holds",
                Tone::Good => "label good",
                Tone::Bad => "label bad",
                Tone::Fault => "label fault",
                Tone::Doubt => "label doubt",
            };
            view! { <text class=class x=label.x y=label.y>{label.text.clone()}</text> }.into_any()
        })
        .collect()
}
