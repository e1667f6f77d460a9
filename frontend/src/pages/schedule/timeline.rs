//! Draws a schedule as a sequence diagram. Time runs down, as in the lessons.

use std::sync::Arc;

use frontend_core::playback::Badge;
use frontend_core::wording::plain;
use leptos::html::Div;
use leptos::prelude::*;

use super::format::{Kind, Schedule};
use super::rows::{Row, Shape, clients, elapsed, rows, tone};
use crate::browser::scroll;

pub(super) fn timeline(schedule: Arc<Schedule>, selected: RwSignal<usize>) -> AnyView {
    let nodes = schedule.nodes();
    let (n_columns, n_events) = (nodes.len(), schedule.events.len());
    let clients = clients(&schedule);
    let color = |node| Some(clients.iter().position(|client| client == node)? % Badge::N_COLORS);
    let colors: Vec<_> = nodes.iter().map(color).collect();
    let name = |(name, color): (&&str, &Option<usize>)| {
        view! { <b data-client=*color>{(*name).to_owned()}</b> }
    };
    let names = nodes.iter().zip(&colors).map(name).collect_view();
    let rows = rows(&schedule).into_iter();
    let rows = rows.map(|it| row(&schedule, it, &colors, selected)).collect_view();
    let body = NodeRef::<Div>::new();
    Effect::new(move |_| {
        selected.track();
        if let Some(body) = body.get() {
            scroll::after_paint(move || scroll::to_middle(&body, ".current"));
        }
    });
    view! {
        <section aria-label="Timeline">
            <div
                class="timeline"
                style=format!("--columns:{n_columns}")
                tabindex="0"
                role="slider"
                aria-label="Position in the schedule"
                aria-valuemin="1"
                aria-valuemax=n_events
                aria-valuenow=move || selected.get() + 1
                aria-valuetext=move || plain(&schedule.describe(selected.get()))
            >
                <div class="timeline-names">{names}</div>
                <div node_ref=body>{rows}</div>
            </div>
        </section>
    }
    .into_any()
}

/// `colors` has the color of each column that is a client's.
fn row(
    schedule: &Schedule,
    row: Row,
    colors: &[Option<usize>],
    selected: RwSignal<usize>,
) -> AnyView {
    let Row { events, shape, kind, label, stopped, in_flight } = row;
    let color = |from: usize, to: usize| colors[from].or(colors[to]);
    let first = *events.start();
    let mark = match shape {
        Shape::Arrow { from, to, fate } if from != to => view! {
            <span
                class="timeline-arrow"
                class:leftward={to < from}
                class:reply=kind == Kind::Response
                data-client=color(from, to)
                data-fate={<&str>::from(fate)}
                style=format!("--column:{};--span:{}", from.min(to), from.abs_diff(to))
            >
                {label}
            </span>
        }
        .into_any(),
        Shape::Arrow { from: column, .. } | Shape::Note { column } => view! {
            <span class=format!("timeline-note {}", tone(kind)) style=format!("--column:{column}")>{label}</span>
        }
        .into_any(),
    };
    let bars =
        stopped.into_iter().map(|column| view! { <i style=format!("--column:{column}")></i> });
    let legs = in_flight.into_iter().filter(|(from, to)| from != to).map(|(from, to)| {
        view! { <span class="timeline-leg" data-client=color(from, to) style=format!("--from:{from};--to:{to}")></span> }
    });
    view! {
        <div class="timeline-row" class:current=move || events.contains(&selected.get()) on:click=move |_| selected.set(first)>
            <small class="mono">{elapsed(schedule, first)}</small>
            <div>{bars.collect_view()} {legs.collect_view()} {mark}</div>
        </div>
    }
    .into_any()
}
