//! Draws a schedule as a sequence diagram. Time runs down, as in the lessons.

use std::sync::Arc;

use frontend_core::wording::plain;
use leptos::html::Div;
use leptos::prelude::*;

use super::format::{Kind, Schedule};
use super::rows::{Row, Shape, elapsed, rows, tone};
use crate::browser::scroll;

pub(super) fn timeline(schedule: Arc<Schedule>, selected: RwSignal<usize>) -> AnyView {
    let nodes = schedule.nodes();
    let (n_columns, n_events) = (nodes.len(), schedule.events.len());
    let names = nodes.into_iter().map(|name| view! { <b>{name.to_owned()}</b> }).collect_view();
    let rows = rows(&schedule).into_iter().map(|it| row(&schedule, it, selected)).collect_view();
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

fn row(schedule: &Schedule, row: Row, selected: RwSignal<usize>) -> AnyView {
    let Row { events, shape, kind, label, stopped } = row;
    let first = *events.start();
    let mark = match shape {
        Shape::Arrow { from, to, fate } if from != to => view! {
            <span
                class="timeline-arrow"
                class:leftward={to < from}
                class:reply=kind == Kind::Response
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
    view! {
        <div class="timeline-row" class:current=move || events.contains(&selected.get()) on:click=move |_| selected.set(first)>
            <small class="mono">{elapsed(schedule, first)}</small>
            <div>{bars.collect_view()} {mark}</div>
        </div>
    }
    .into_any()
}
