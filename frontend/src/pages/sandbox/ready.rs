//! The controls of a ready scenario: its sliders, its faults and its fixes.

use frontend_core::session::machine::Runtime;
use frontend_core::what_if::{Advice, Outcome, Ready, Slider, Toggle, simulate};
use leptos::prelude::*;
use lessons::focus::Focus;

use super::SandboxState;
use super::advice::{self, Report};
use crate::components::fault_list::FAULT_LIST;
use crate::session::staging::ChangingFocus;

/// The buttons that open a ready scenario.
pub(super) fn picker(sandbox: SandboxState) -> AnyView {
    let buttons = Ready::ALL.map(|(name, start)| {
        let is_open = move || sandbox.ready.get().is_some_and(|ready| ready.is_like(start));
        let open = move |_| {
            if sandbox.ready.get_untracked() != Some(start) {
                sandbox.set_ready(start, None, false);
            }
            sandbox.tab.set("scene");
        };
        view! { <button type="button" aria-pressed=move || is_open().to_string() on:click=open>{name}</button> }
    });
    view! { <div class="segments ready-scenarios" role="group" aria-label="Ready scenarios">{buttons}</div> }
        .into_any()
}

/// What the simulator says about the open ready scenario.
#[derive(Clone, PartialEq)]
pub(super) struct Prediction {
    focus: Focus,
    outcome: Outcome,
    advice: Advice<Ready>,
}

pub(super) fn predict(sandbox: SandboxState) -> Memo<Option<Prediction>> {
    Memo::new(move |_| {
        let ready = sandbox.ready.get()?;
        // Switching the runtime generates the script again, and an older link's may differ from it.
        sandbox.session.track_script();
        let log = simulate(&sandbox.session.script())?;
        Some(Prediction {
            focus: ready.focus(&log),
            outcome: ready.outcome(&log),
            advice: ready.advice(&log),
        })
    })
}

/// Names the diagram's columns. The caption describes the log on screen, which may be a live one.
pub(super) fn focus(sandbox: SandboxState, prediction: Memo<Option<Prediction>>) -> ChangingFocus {
    ChangingFocus(Memo::new(move |_| {
        let mut focus = prediction.get().map(|it| it.focus).unwrap_or_default();
        if let (Some(step), Some(ready)) = (focus.steps.first_mut(), sandbox.ready.get()) {
            step.caption = Some(ready.caption(&sandbox.session.playback.read()));
        }
        focus
    }))
}

pub(super) fn controls(sandbox: SandboxState, prediction: Memo<Option<Prediction>>) -> AnyView {
    let ready = sandbox.ready;
    let sliders = Memo::new(move |_| ready.get().map(Ready::sliders).unwrap_or_default());
    let faults = Memo::new(move |_| ready.get().map(Ready::faults).unwrap_or_default());
    let report = Memo::new(move |_| {
        if sandbox.session.is_busy() && sandbox.session.runtime() == Runtime::Live {
            let advice = Some(Advice::new("Running on Durable Objects…"));
            return Report { before: None, outcome: None, advice };
        }
        let (outcome, advice) = prediction.get().map(|it| (it.outcome, it.advice)).unzip();
        Report { before: sandbox.version.read().before.clone(), outcome, advice }
    });
    let replay = Callback::new(move |change: Ready| {
        sandbox.set_ready(change, report.get_untracked().outcome, false);
    });
    // Each control keeps its element while its scenario changes, or a drag would end.
    let slider_labels = move || sliders.read().iter().map(|it| it.label).collect::<Vec<_>>();
    let fault_labels = move || faults.read().iter().map(|it| it.label).collect::<Vec<_>>();
    view! {
        <p class="system">{move || ready.get().map(Ready::description)}</p>
        <div class="sliders">
            <For each=slider_labels key=|label| *label let:label>{slider(sandbox, sliders, label)}</For>
        </div>
        <div class="toggles" id=FAULT_LIST role="group" aria-label="More faults">
            <For each=fault_labels key=|label| *label let:label>{toggle(sandbox, faults, label)}</For>
        </div>
        {advice::card(report, replay)}
    }
    .into_any()
}

fn slider(sandbox: SandboxState, sliders: Memo<Vec<Slider>>, label: &'static str) -> AnyView {
    let own = Memo::new(move |_| sliders.read().iter().find(|it| it.label == label).cloned());
    let (n_stops, width) = own.with_untracked(|own| {
        own.as_ref().map_or((1, 100), |own| (own.stops.len(), own.width_percent))
    });
    let position = move || {
        let (own, ready) = (own.get()?, sandbox.ready.get()?);
        Some(own.stops.iter().position(|stop| *stop == ready)? + 1)
    };
    let value = move || own.get().map(|own| own.value);
    let is_dragging = StoredValue::new(false);
    let on_input = move |event| {
        let index = event_target_value(&event).parse::<usize>().ok().and_then(|n| n.checked_sub(1));
        if let Some(stop) = index.and_then(|index| own.get_untracked()?.stops.get(index).copied()) {
            sandbox.set_ready(stop, None, is_dragging.get_value());
            is_dragging.set_value(true);
        }
    };
    view! {
        <label>
            <span>{label}</span>
            <input
                type="range"
                min="1"
                max=n_stops
                style=format!("width:{width}%")
                aria-label=label
                aria-valuetext=value
                prop:value=move || position().unwrap_or(1)
                on:input=on_input
                on:pointerdown=move |_| is_dragging.set_value(false)
                on:change=move |_| is_dragging.set_value(false)
            />
            <b aria-hidden="true">{value}</b>
        </label>
    }
    .into_any()
}

fn toggle(sandbox: SandboxState, faults: Memo<Vec<Toggle>>, label: &'static str) -> AnyView {
    let own = move || faults.read().iter().find(|it| it.label == label).copied();
    let on_click = move |event: web_sys::MouseEvent| {
        if let Some(own) = untrack(own).filter(|_| event.detail() < 2) {
            sandbox.set_ready(own.toggled, None, false);
        }
    };
    let is_on = move || own().is_some_and(|own| own.is_on).to_string();
    view! { <button class="chip strong" type="button" aria-pressed=is_on on:click=on_click>{label}</button> }
        .into_any()
}
