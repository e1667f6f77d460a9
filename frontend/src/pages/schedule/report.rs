//! One failing schedule: the violated invariant, the timeline, the events and the stored rows.

use std::sync::Arc;

use leptos::html::Ol;
use leptos::prelude::*;

use super::format::Schedule;
use super::rows::{elapsed, tone};
use super::storage::storage;
use super::timeline::timeline;
use crate::browser::scroll;
use crate::components::inline_code::with_code;
use crate::components::keys::{self, KeyAction};

pub(super) fn report(origin: &'static str, schedule: Arc<Schedule>) -> AnyView {
    let (violation, last) = (schedule.violation_index(), schedule.events.len() - 1);
    let selected = RwSignal::new(violation);
    let step = move |by: isize| {
        selected.update(|index| *index = index.saturating_add_signed(by).min(last));
    };
    let listener = window_event_listener(leptos::ev::keydown, move |event| {
        match keys::action_for(&event) {
            Some(KeyAction::Next | KeyAction::NextEvent) => step(1),
            Some(KeyAction::Back | KeyAction::PreviousEvent) => step(-1),
            Some(KeyAction::First) => selected.set(0),
            Some(KeyAction::Last) => selected.set(last),
            _ => return,
        }
        event.prevent_default();
    });
    on_cleanup(move || listener.remove());
    let is_at = move |index: usize| move || (selected.get() == index).to_string();
    let tables = {
        let schedule = schedule.clone();
        move || storage(&schedule, selected.get())
    };
    view! {
        <div class="schedule-summary">
            <p class="eyebrow">
                {origin} " · "
                <a href=format!("/exercises/{}", schedule.exercise)>{schedule.title.clone()}</a>
            </p>
            <h2 class="serif">"Invariant violated: " {with_code(&schedule.invariant)}</h2>
            <p>{with_code(&schedule.violation)}</p>
            <div class="schedule-controls" role="group" aria-label="Playback">
                <button class="button small" type="button" aria-disabled=is_at(0) on:click=move |_| selected.set(0)>"First"</button>
                <button class="button small" type="button" aria-disabled=is_at(0) on:click=move |_| step(-1)>"Back"</button>
                <button class="button small" type="button" aria-disabled=is_at(last) on:click=move |_| step(1)>"Next"</button>
                <button class="button small" type="button" aria-disabled=is_at(violation) on:click=move |_| selected.set(violation)>
                    "Go to violation"
                </button>
                <span class="soft" aria-live="polite">
                    {move || format!("Event {} of {}", selected.get() + 1, last + 1)}
                </span>
            </div>
        </div>
        {timeline(schedule.clone(), selected)}
        <div class="schedule-panels">
            <section aria-label="Events">
                <h2 class="eyebrow">"Events"</h2>
                {event_list(&schedule, selected)}
            </section>
            <section aria-label="Storage">
                <h2 class="eyebrow">"Storage after this event"</h2>
                {tables}
            </section>
        </div>
    }
    .into_any()
}

fn event_list(schedule: &Schedule, selected: RwSignal<usize>) -> AnyView {
    let list = NodeRef::<Ol>::new();
    Effect::new(move |_| {
        selected.track();
        if let Some(list) = list.get() {
            scroll::after_paint(move || scroll::into_view(&list, "[aria-current]"));
        }
    });
    let items = schedule.events.iter().enumerate().map(|(index, event)| {
        let time = elapsed(schedule, index);
        view! {
            <li class=tone(event.kind)>
                <button
                    type="button"
                    aria-current=move || (selected.get() == index).then_some("step")
                    tabindex=move || if selected.get() == index { "0" } else { "-1" }
                    on:click=move |_| selected.set(index)
                >
                    <span class="transcript-number mono">{index + 1}</span>
                    <span class="transcript-text">
                        {with_code(&schedule.describe(index))}
                        <span class="transcript-where">{format!("{} · {time}", event.node)}</span>
                    </span>
                </button>
            </li>
        }
    });
    view! { <div class="transcript"><ol node_ref=list>{items.collect_view()}</ol></div> }.into_any()
}
