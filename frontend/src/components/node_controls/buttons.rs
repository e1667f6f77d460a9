//! The buttons that run script commands, and their groups.

use frontend_core::kinds::menu_action::MenuAction;
use leptos::prelude::*;

/// What the groups below one heading do.
#[derive(Clone, Copy)]
pub(super) enum Section {
    Requests,
    Faults,
    Rules,
}

/// Renders nothing without any groups.
pub(super) fn section(section: Section, groups: Vec<AnyView>) -> Option<AnyView> {
    let (class, heading) = match section {
        Section::Requests => ("node-section", "Send a request"),
        Section::Faults => ("node-section node-faults", "Inject a fault"),
        Section::Rules => ("node-section", "Change the rules"),
    };
    (!groups.is_empty()).then(|| {
        view! { <div class=class><div class="eyebrow">{heading}</div>{groups}</div> }.into_any()
    })
}

pub(super) fn group(label: impl Into<String>, buttons: Vec<AnyView>) -> AnyView {
    let label = label.into();
    view! {
        <div class="node-group" role="group" aria-label=label.clone()>
            <span>{label.clone()}</span>
            <div>{buttons}</div>
        </div>
    }
    .into_any()
}

/// A button that runs `command`.
pub(super) fn button(
    on_command: Callback<String>,
    label: impl Into<String>,
    command: String,
) -> AnyView {
    chip(on_command, label.into(), command, None, None)
}

/// A button that ends a fault, and is disabled unless that fault `is_active`.
pub(super) fn undo_button(
    on_command: Callback<String>,
    label: &str,
    command: String,
    is_active: Signal<bool>,
) -> AnyView {
    chip(on_command, label.to_owned(), command, None, Some(is_active))
}

/// One of several choices, which looks pressed while it `is_set`.
pub(super) fn choice_button(
    on_command: Callback<String>,
    label: &str,
    command: String,
    is_set: Signal<bool>,
) -> AnyView {
    chip(on_command, label.to_owned(), command, Some(is_set), None)
}

fn chip(
    on_command: Callback<String>,
    label: String,
    command: String,
    is_pressed: Option<Signal<bool>>,
    is_enabled: Option<Signal<bool>>,
) -> AnyView {
    // Unlike `disabled`, `aria-disabled` keeps the focus on a button that has just been pressed.
    let is_disabled = move || is_enabled.is_some_and(|it| !it.get());
    let title = command.clone();
    let run = move |_| {
        if !untrack(is_disabled) {
            on_command.run(command.clone());
        }
    };
    view! {
        <button
            class="chip"
            type="button"
            title=title
            aria-pressed=move || is_pressed.map(|it| it.get().to_string())
            aria-disabled=move || is_disabled().then_some("true")
            on:click=run
        >
            {label}
        </button>
    }
    .into_any()
}

pub(super) fn action_control(
    action: MenuAction,
    number: RwSignal<String>,
    on_command: Callback<String>,
) -> AnyView {
    match action {
        MenuAction::Button { label, command } => button(on_command, label, command),
        MenuAction::Number { label, field, command } => {
            number_form(label, field, command, number, on_command)
        }
    }
}

fn number_form(
    label: String,
    field: String,
    command: String,
    value: RwSignal<String>,
    on_command: Callback<String>,
) -> AnyView {
    let submit = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        let value = value.get_untracked();
        on_command.run(format!("{command}{}", value.trim()));
    };
    view! {
        <form class="chip-form" on:submit=submit>
            <button class="chip" type="submit">
                {label}
            </button>
            <input
                type="text"
                inputmode="numeric"
                size="4"
                aria-label=field
                prop:value=move || value.get()
                on:input=move |event| value.set(event_target_value(&event))
            />
        </form>
    }
    .into_any()
}
