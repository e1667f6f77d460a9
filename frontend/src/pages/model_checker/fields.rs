//! Input fields shared by the model checker's forms.

use frontend_core::kinds;
use frontend_core::wording::capitalize;
use leptos::prelude::*;
use protocol::ids::ObjectKind;
use wasm_bindgen::JsCast as _;

use super::query::Limit;
use crate::components::case_link::CaseLink;

/// Looks up a query value in `choices`, whose entries are (query value, label, value).
pub(super) fn parse_choice<T: Copy>(
    choices: &[(&str, &str, T)],
    param: Option<String>,
) -> Option<T> {
    let param = param?;
    choices.iter().find(|(candidate, ..)| *candidate == param).map(|(.., value)| *value)
}

/// The inverse of [`parse_choice`]. Returns an empty string for an unlisted value.
pub(super) fn choice_param<T: PartialEq>(
    choices: &[(&'static str, &str, T)],
    value: &T,
) -> &'static str {
    choices.iter().find(|(.., candidate)| candidate == value).map_or("", |(param, ..)| param)
}

/// A number input for each bound. `bounds_of` selects the bounds within the model.
pub(super) fn limit_fields<S, T>(
    limits: &[Limit<T>],
    model: RwSignal<S>,
    bounds_of: fn(&mut S) -> &mut T,
) -> AnyView
where
    S: Clone + Send + Sync + 'static,
    T: 'static,
{
    let fields = limits.iter().map(|(param, label, max, accessor)| {
        let accessor = *accessor;
        let get = move || *accessor(bounds_of(&mut model.get()));
        number_field(param, label, *max, get, move |n| {
            model.update(|model| *accessor(bounds_of(model)) = n);
        })
    });
    fields.collect_view().into_any()
}

fn number_field(
    param: &'static str,
    label: &'static str,
    max: u8,
    get: impl Fn() -> u8 + Send + 'static,
    set: impl Fn(u8) + 'static,
) -> AnyView {
    let on_change = move |event: web_sys::Event| {
        let input =
            event.target().and_then(|target| target.dyn_into::<web_sys::HtmlInputElement>().ok());
        let Some(input) = input else { return };
        let n = input.value().trim().parse::<u8>().unwrap_or(0).min(max);
        // Show the clamped value instead of what was typed.
        input.set_value(&n.to_string());
        set(n);
    };
    view! {
        <label class="break-number">
            <span>{label}</span>
            <input
                type="number"
                inputmode="numeric"
                name=param
                min="0"
                max=max.to_string()
                prop:value=move || get().to_string()
                on:change=on_change
            />
        </label>
    }
    .into_any()
}

/// A `<select>` with one option for each entry of `choices`.
pub(super) fn select_field<T: Copy + PartialEq + Send + Sync + 'static>(
    name: &'static str,
    label: &'static str,
    choices: &'static [(&'static str, &'static str, T)],
    get: impl Fn() -> T + Copy + Send + Sync + 'static,
    set: impl Fn(T) + 'static,
) -> AnyView {
    let options = choices.iter().map(|(param, label, value)| {
        let value = *value;
        view! { <option value=*param selected=move || get() == value>{*label}</option> }
    });
    view! {
        <label class="break-number">
            <span>{label}</span>
            <select
                class="wide"
                name=name
                prop:value=move || choice_param(choices, &get())
                on:change=move |event| {
                    if let Some(value) = parse_choice(choices, Some(event_target_value(&event))) {
                        set(value);
                    }
                }
            >
                {options.collect_view()}
            </select>
        </label>
    }
    .into_any()
}

/// A button that applies a preset, and stays pressed while the model matches it.
pub(super) fn preset_button(
    label: &'static str,
    is_selected: impl Fn() -> bool + Send + 'static,
    select: impl Fn() + 'static,
) -> AnyView {
    view! {
        <button type="button" aria-pressed=move || is_selected().to_string() on:click=move |_| select()>
            {label}
        </button>
    }
    .into_any()
}

/// A checkbox for a setting that is not a rule.
pub(super) fn check_field(
    name: &'static str,
    label: &'static str,
    get: impl Fn() -> bool + Send + 'static,
    set: impl Fn(bool) + 'static,
) -> AnyView {
    view! { <label class="break-check">{checkbox(name, get, set)} <span>{label}</span></label> }
        .into_any()
}

/// A rule's name in plain words.
pub(super) fn rule_name(kind: ObjectKind, rule: &str) -> String {
    capitalize(kinds::rule_info(kind, rule, None).name)
}

/// A checkbox for a rule, with its description.
pub(super) fn rule_field(
    kind: ObjectKind,
    rule: &'static str,
    get: impl Fn() -> bool + Send + 'static,
    set: impl Fn(bool) + 'static,
) -> AnyView {
    let info = kinds::rule_info(kind, rule, None);
    view! {
        <label class="break-check" data-rule=rule>
            {checkbox(rule, get, set)}
            <span>
                <b>{rule_name(kind, rule)}</b>
                <small>{info.sentence} " " <CaseLink case=info.case /></small>
            </span>
        </label>
    }
    .into_any()
}

fn checkbox(
    name: &'static str,
    get: impl Fn() -> bool + Send + 'static,
    set: impl Fn(bool) + 'static,
) -> AnyView {
    let on_change = move |event: web_sys::Event| set(event_target_checked(&event));
    view! { <input type="checkbox" name=name prop:checked=get on:change=on_change /> }.into_any()
}
