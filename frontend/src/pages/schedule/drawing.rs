//! Renders the timeline as SVG. Lines of the same style share a path, which keeps the DOM small.

use leptos::prelude::*;

use super::shapes::{
    BarStyle, Dot, EdgeStatus, FOOT, PlacedBar, PlacedDot, PlacedEdge, TimelineLayout, Tone,
};

/// Draws the lanes and the axis. Whatever follows the first `cursor` events is dimmed.
pub(super) fn draw(layout: &TimelineLayout, width: f64, cursor: usize) -> AnyView {
    let lanes: String = layout.rows.iter().map(|y| format!("M0 {y:.1}H{width:.1}")).collect();
    let (bottom, baseline) = (layout.height - FOOT, layout.height - 7.0);
    let dots = layout.dots.iter().enumerate().map(|(index, dot)| draw_dot(dot, index >= cursor));
    let ticks = layout.ticks.iter().map(|(x, text)| {
        view! {
            <path class="tick" d=format!("M{x:.1} {bottom:.1}v4") />
            <text class="mono tick-name" x=*x y=baseline text-anchor="middle">{text.clone()}</text>
        }
    });
    view! {
        <path class="lane" d=lanes />
        {layout.bars.iter().map(|bar| draw_bar(bar, cursor)).collect_view()}
        {cursor_line(layout.cursor_x, bottom)}
        {edges(&layout.edges, cursor)}
        {dots.collect_view()}
        {labels(layout)}
        {ticks.collect_view()}
    }
    .into_any()
}

/// Draws the cursor as a vertical line across all lanes.
fn cursor_line(x: f64, bottom: f64) -> AnyView {
    view! {
        <path class="now" d=format!("M{x:.1} 20V{bottom:.1}") />
        <path class="now-head" d=format!("M{:.1} 15h11l-5.5 7.5z", x - 5.5) />
    }
    .into_any()
}

fn draw_bar(bar: &PlacedBar, cursor: usize) -> AnyView {
    let future = if bar.from_index >= cursor { " future" } else { "" };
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
        let is_lost = edge.fate == EdgeStatus::Lost;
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

fn draw_dot(dot: &PlacedDot, is_future: bool) -> AnyView {
    let (x, y) = (dot.x, dot.y);
    let kind = match dot.dot {
        Dot::Plain => "dot",
        Dot::Minor => "dot minor",
        Dot::Alarm => "dot granted",
        Dot::Commit => "dot applied",
        Dot::Violation => "dot violates",
        Dot::Crash => "dot crashed",
        Dot::Fault => "dot fault",
    };
    let class = format!("{kind}{}", if is_future { " future" } else { "" });
    let is_violation = dot.dot == Dot::Violation;
    let ring = is_violation.then(|| view! { <circle class="violation" cx=x cy=y r="10.5" /> });
    let mark = match dot.dot {
        Dot::Violation | Dot::Crash => view! {
            <circle class="dot-ground" cx=x cy=y r="8.5" />
            <path d=format!("M{:.1} {:.1}l8 8m0-8l-8 8", x - 4.0, y - 4.0) />
        }
        .into_any(),
        Dot::Fault => {
            view! { <path d=format!("M{x:.1} {:.1}l5 5-5 5-5-5z", y - 5.0) /> }.into_any()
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
            };
            view! { <text class=class x=label.x y=label.y>{label.text.clone()}</text> }.into_any()
        })
        .collect()
}
