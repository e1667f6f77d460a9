//! The numbered sentences below a diagram. Selecting one moves the cursor to its event.

use leptos::prelude::*;

use crate::components::inline_code::with_code;
use crate::playback::summary::{Mark, Style, Summary};

/// A cause that the reader has selected.
#[derive(Clone, PartialEq)]
pub(super) struct Selected {
    /// Stays listed while the cursor is at the cause.
    pub(super) summary: Summary,
    /// The cursor just after the cause's event.
    pub(super) cursor: usize,
}

#[derive(Clone, Copy)]
pub(super) struct Inputs {
    pub(super) summary: Memo<Option<Summary>>,
    pub(super) selected: RwSignal<Option<Selected>>,
    pub(super) on_seek: Option<Callback<usize>>,
}

pub(super) fn list(inputs: Inputs) -> AnyView {
    let listed = Memo::new(move |_| {
        let selected = inputs.selected.get().map(|selected| selected.summary);
        selected
            .or_else(|| inputs.summary.get())
            .filter(|summary| summary.causes().next().is_some())
    });
    let content = move || {
        let summary = listed.get()?;
        let items: Vec<_> = summary.causes().map(|mark| item(mark, &summary, inputs)).collect();
        Some(view! { <ol class="causes" aria-label="Cause">{items}</ol> })
    };
    content.into_any()
}

fn item(mark: &Mark, summary: &Summary, inputs: Inputs) -> AnyView {
    let style = match mark.style {
        Style::Plain => "plain",
        Style::Fault => "fault",
        Style::Harm => "harm",
    };
    let time_word = summary.time_word(mark).map(|word| view! { <b>{word}": "</b> });
    let text = view! {
        <span class="cause-number" aria-hidden="true">{mark.number}</span>
        <span>{time_word}{with_code(&mark.sentence)}</span>
    }
    .into_any();
    let Some(on_seek) = inputs.on_seek else {
        return view! { <li data-style=style><p class="cause">{text}</p></li> }.into_any();
    };
    let own = Selected { summary: summary.clone(), cursor: mark.index + 1 };
    let (cursor, end) = (own.cursor, summary.end);
    let is_selected =
        move || inputs.selected.read().as_ref().is_some_and(|selected| selected.cursor == cursor);
    // Selecting a cause again returns to the outcome.
    let toggle = move |_| {
        let was_selected = untrack(is_selected);
        inputs.selected.set((!was_selected).then(|| own.clone()));
        on_seek.run(if was_selected { end } else { cursor });
    };
    // The dock opens the request of any element with `data-message`.
    let request = mark.request.as_ref().map(ToString::to_string);
    let request_button = move || {
        let id = request.clone().filter(|_| is_selected())?;
        Some(
            view! { <button class="cause-request" type="button" data-message=id>"Show request"</button> },
        )
    };
    view! {
        <li data-style=style>
            <button class="cause" type="button" aria-pressed=move || is_selected().to_string() on:click=toggle>
                {text}
            </button>
            {request_button}
        </li>
    }
    .into_any()
}
