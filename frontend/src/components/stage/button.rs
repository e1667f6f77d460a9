//! The button of every control. The stylesheet adapts it to its place.

use frontend_core::stage::{Control, Place};
use leptos::prelude::*;

use super::Stage;

/// An act keeps its element and the focus when it changes, as from Pause to Resume.
pub(crate) fn buttons(stage: Stage, controls: Memo<Vec<Control>>) -> AnyView {
    let keys = move || {
        let key = |(index, it): (usize, Control)| (index, it.act.is_none().then_some(it.label));
        controls.get().into_iter().enumerate().map(key).collect::<Vec<_>>()
    };
    let each = move |(index, _): (usize, Option<String>)| {
        // The button of a removed control can update once more.
        let own = Memo::new(move |last: Option<&Control>| {
            controls.read().get(index).or(last).cloned().expect("a listed control")
        });
        button(stage, own)
    };
    view! { <For each=keys key=Clone::clone children=each /> }.into_any()
}

/// The text is only the act, with which the accessible name starts, so that voice control can match
/// it. The stylesheet adds the detail.
fn button(stage: Stage, control: Memo<Control>) -> AnyView {
    let content = move || {
        let own = control.get();
        let is_gap = matches!(own.place, Place::Gap { .. });
        let text = own.act.map_or_else(|| own.label.clone(), |act| act.to_string());
        view! {
            <button
                class=if own.is_primary && own.is_enabled { "control primary" } else { "control" }
                type="button"
                title=is_gap.then(|| own.name())
                aria-label=own.name()
                aria-disabled=(!own.is_enabled).to_string()
                aria-pressed=is_gap.then(|| own.is_pending.to_string())
                data-act=own.act.map(|act| act.to_string())
                data-detail=(!own.detail.is_empty()).then(|| own.detail.clone())
                data-pressed=own.is_pending.then_some("")
                data-single-press=""
                on:click=move |_| stage.press(&control.get_untracked())
            >
                <span>{text}</span>
            </button>
        }
    };
    content.into_any()
}
