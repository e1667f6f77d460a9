//! The fields of the forms.

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;

use super::query::Limit;

/// Each choice has a word for the address, a label and what it stands for.
pub(super) fn found<T: Copy>(known: &[(&str, &str, T)], word: Option<String>) -> Option<T> {
    let word = word?;
    known.iter().find(|(known, ..)| *known == word).map(|(.., value)| *value)
}

pub(super) fn word_of<T: PartialEq>(known: &[(&'static str, &str, T)], value: &T) -> &'static str {
    known.iter().find(|(.., known)| known == value).map_or("", |(word, ..)| word)
}

/// A number for each thing that may happen. `limits_of` finds them all in what is searched.
pub(super) fn limit_fields<S, T>(
    limits: &[Limit<T>],
    searched: RwSignal<S>,
    limits_of: fn(&mut S) -> &mut T,
) -> AnyView
where
    S: Clone + Send + Sync + 'static,
    T: 'static,
{
    let fields = limits.iter().map(|(word, label, max, place)| {
        let place = *place;
        let get = move || *place(limits_of(&mut searched.get()));
        number_field(word, label, *max, get, move |n| {
            searched.update(|searched| *place(limits_of(searched)) = n);
        })
    });
    fields.collect_view().into_any()
}

fn number_field(
    word: &'static str,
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
        // What cannot be searched is not left standing in the field.
        input.set_value(&n.to_string());
        set(n);
    };
    view! {
        <label class="break-number">
            <span>{label}</span>
            <input
                type="number"
                inputmode="numeric"
                name=word
                min="0"
                max=max.to_string()
                prop:value=move || get().to_string()
                on:change=on_change
            />
        </label>
    }
    .into_any()
}

/// One of a few.
pub(super) fn choice<T: Copy + PartialEq + Send + Sync + 'static>(
    name: &'static str,
    label: &'static str,
    known: &'static [(&'static str, &'static str, T)],
    get: impl Fn() -> T + Copy + Send + Sync + 'static,
    set: impl Fn(T) + 'static,
) -> AnyView {
    let options = known.iter().map(|(word, label, value)| {
        let value = *value;
        view! { <option value=*word selected=move || get() == value>{*label}</option> }
    });
    view! {
        <label class="break-number">
            <span>{label}</span>
            <select
                class="wide"
                name=name
                prop:value=move || word_of(known, &get())
                on:change=move |event| {
                    if let Some(value) = found(known, Some(event_target_value(&event))) {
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
