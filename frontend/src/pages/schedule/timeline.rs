//! A schedule's timeline.

use std::sync::Arc;

use leptos::html::Div;
use leptos::prelude::*;

use super::drawing::draw;
use super::format::Schedule;
use super::layout::Layout;
use crate::browser::scroll::after_paint;

/// Space kept visible to the right of the cursor for the selected event's label, in pixels.
const LOOKAHEAD: f64 = 220.0;

pub(super) fn timeline(schedule: Arc<Schedule>, selected: RwSignal<usize>) -> AnyView {
    let layout = StoredValue::new(Layout::new(&schedule));
    let picture = Memo::new({
        let schedule = schedule.clone();
        move |_| layout.read_value().picture(&schedule, selected.get())
    });
    let (width, height) = (layout.read_value().width, picture.read_untracked().height);
    let rows = picture.read_untracked().rows.clone();
    let names = schedule.nodes().into_iter().map(str::to_owned).zip(rows).map(|(name, y)| {
        view! { <div class="lane-name" style=format!("top:{y:.1}px")>{name}</div> }
    });
    let (names, count) = (names.collect_view(), schedule.events.len());

    let scroller = NodeRef::<Div>::new();
    Effect::new(move |_| {
        let x = picture.read().cursor_x;
        if let Some(scroller) = scroller.get() {
            after_paint(move || reveal(&scroller, x));
        }
    });
    let on_click = move |event: web_sys::MouseEvent| {
        let Some(scroller) = scroller.get_untracked() else { return };
        let frame = scroller.get_bounding_client_rect();
        let x = f64::from(event.client_x() + scroller.scroll_left()) - frame.left();
        let y = f64::from(event.client_y()) - frame.top();
        if let Some(index) = layout.read_value().event_at(x, y) {
            selected.set(index);
        }
    };
    view! {
        <section class="lanes" aria-label="Timeline">
            <div class="lanes-body">
                <div class="lanes-names">{names}</div>
                <div
                    class="lanes-scroll"
                    node_ref=scroller
                    tabindex="0"
                    role="slider"
                    aria-label="Position in the schedule"
                    aria-valuemin="1"
                    aria-valuemax=count
                    aria-valuenow=move || selected.get() + 1
                    aria-valuetext=move || frontend_core::wording::plain(&schedule.describe(selected.get()))
                >
                    <svg width=width height=height aria-hidden="true" on:click=on_click>
                        {move || draw(&picture.read(), width, selected.get() + 1)}
                    </svg>
                </div>
            </div>
        </section>
    }
    .into_any()
}

/// Scrolls as little as possible to show the cursor at `x`.
fn reveal(scroller: &web_sys::Element, x: f64) {
    let (left, width) = (f64::from(scroller.scroll_left()), f64::from(scroller.client_width()));
    scroller.set_scroll_left(left.max(x + LOOKAHEAD - width).min(x - width / 5.0) as i32);
}
