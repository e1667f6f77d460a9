//! The controls above the diagram. None of them moves when a run begins.

use frontend_core::running::{Press, Record, Topic};
use leptos::prelude::*;
use strum::IntoEnumIterator as _;

use super::{Running, simulator};
use crate::browser::focus::focus_in_place;
use crate::chunks::lazy_view;
use crate::client::lab_view::LabView;
use crate::components::badge::Badge;
use crate::components::icon::Icon;
use crate::components::share_dialog::share_button;
use crate::components::stage::Stage;
use crate::components::stage::report::REPORT_ID;

/// The tabs, and the button that runs or stops the open one.
pub(super) fn head(running: Running, stage: Stage) -> AnyView {
    let tab = |topic: Topic| {
        let is_open = move || (Topic::of(running.record.read().design) == topic).to_string();
        let open = move |_| running.switch_to(&topic.start());
        view! { <button type="button" aria-pressed=is_open on:click=open>{topic.title()}</button> }
    };
    view! {
        <div class="running-head plays">
            <div class="tabs" role="group" aria-label="Topic">{Topic::iter().map(tab).collect_view()}</div>
            {run_button(running, stage)}
        </div>
    }
    .into_any()
}

fn run_button(running: Running, stage: Stage) -> AnyView {
    let is_running = Memo::new(move |_| running.player.read().is_running());
    let has_ended =
        move || running.system.read().is_over() && !running.player.read().is_previewing();
    let is_primary = move || {
        !running.is_opening()
            && !has_ended()
            && !stage.controls.read().iter().any(|it| it.is_primary)
    };
    let toggle = move |_| {
        if !untrack(has_ended) {
            running.press(if is_running.get_untracked() { Press::Stop } else { Press::Run });
        }
    };
    let label = move || {
        let (name, label) = if is_running.get() { ("pause", "Stop") } else { ("play", "Run") };
        view! { <Icon name /> {label} }
    };
    view! {
        <button class="button small" class:primary=is_primary type="button" aria-disabled=move || has_ended().to_string() on:click=toggle>
            {label}
        </button>
    }
    .into_any()
}

/// The badge, and the tools that appear once there is a run.
pub(super) fn tools(running: Running) -> AnyView {
    let Running { lab_view, record, .. } = running;
    let has_run = move || !running.is_opening();
    let start_over = move |_| {
        running.switch_to(&Topic::of(record.get_untracked().design).start());
        focus_in_place(REPORT_ID);
    };
    let undo = move |_| {
        running.undo();
        if !untrack(|| has_run() || running.can_undo()) {
            focus_in_place(REPORT_ID);
        }
    };
    let panel = Callback::new(move |()| {
        lazy_view!(simulator, |lab_view: LabView, record: Memo<Record>| simulator::share_panel(
            lab_view, record
        ))
    });
    view! {
        <div class="running-bar plays" role="group" aria-label="Run controls">
            <Show when=has_run>
                {share_button(panel)}
                <button class="button small tool" type="button" on:click=start_over><Icon name="again" /><span>"Start over"</span></button>
            </Show>
            <Show when=move || has_run() || running.can_undo()>
                <button class="button small tool" type="button" aria-disabled=move || (!running.can_undo()).to_string() on:click=undo>
                    <Icon name="undo" />
                    <span>"Undo"</span>
                </button>
            </Show>
            <Badge lab_view />
        </div>
    }
    .into_any()
}
