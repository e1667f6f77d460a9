//! The sandbox's question: a table of designs against faults, or a transfer's outcomes to find.

use frontend_core::running::{Design, Entry, Fault, Guard, Outcome, Record, Tried};
use leptos::prelude::*;
use strum::IntoEnumIterator as _;

use super::Running;
use crate::browser::storage;

/// Collects the entry of each result, for as long as the browser tab is open.
pub(super) fn tried(running: Running) -> Memo<Tried> {
    let tried = Memo::new(move |earlier: Option<&Tried>| {
        let mut all = earlier.cloned().or_else(storage::tried).unwrap_or_default();
        let entry = running.system_view.read().verdict.as_ref().and_then(|it| it.entry);
        if let Some(entry) = entry.filter(|_| !running.player.read().is_moving()) {
            all.add(entry);
        }
        all
    });
    Effect::new(move |_| storage::set_tried(&tried.read()));
    tried
}

pub(super) fn table(running: Running, tried: Memo<Tried>) -> AnyView {
    let design = Memo::new(move |_| running.record.read().design);
    // A memo, so that another design keeps the table's elements, and with them the focus.
    let is_transfer = Memo::new(move |_| design.get() == Design::Transfers);
    let content = move || match is_transfer.get() {
        true => outcomes(running, tried),
        false => designs(running, tried, design),
    };
    view! { <section class="running-table" aria-labelledby="question">{content}</section> }
        .into_any()
}

fn designs(running: Running, tried: Memo<Tried>, selected: Memo<Design>) -> AnyView {
    let has_keys = move || selected.get().has_keys();
    let open = move |design| {
        let mut start = Record::new(design);
        start.settings = running.record.read_untracked().settings;
        running.switch_to(&start);
    };
    let toggle_keys = move |_| {
        if let Design::Deposits { guard, has_keys } = selected.get_untracked() {
            open(Design::Deposits { guard, has_keys: !has_keys });
        }
    };
    let row = move |guard: Guard| {
        let design = move || Design::Deposits { guard, has_keys: has_keys() };
        let cell = move |fault| {
            let entry = Signal::derive(move || Entry::Cell { guard, has_keys: has_keys(), fault });
            let is_suggested =
                move || running.is_opening() && fault == Fault::Pause && design() == selected.get();
            view! { <td class:suggested=is_suggested>{button(running, tried, entry)}</td> }
        };
        view! {
            <tr>
                <th scope="row">
                    <button type="button" aria-pressed=move || (design() == selected.get()).to_string() on:click=move |_| open(untrack(design))>{guard.title()}</button>
                </th>
                {Fault::iter().map(cell).collect_view()}
            </tr>
        }
    };
    view! {
        <h2 class="serif" id="question">"Which fix survives which fault?"</h2>
        <p class="running-hint">"Select a cell to watch that fix meet that fault."</p>
        <table>
            <thead>
                <tr>
                    <td>
                        <label>
                            <input type="checkbox" role="switch" prop:checked=has_keys on:change=toggle_keys />
                            "Resend with an idempotency key"
                        </label>
                    </td>
                    {Fault::iter().map(|it| view! { <th scope="col">{it.title()}</th> }).collect_view()}
                </tr>
            </thead>
            <tbody>{Guard::iter().map(row).collect_view()}</tbody>
        </table>
    }
    .into_any()
}

/// The conditions of the table's results, once it has one.
pub(super) fn bounds(running: Running, tried: Memo<Tried>) -> AnyView {
    let is_hidden = move || {
        running.record.read().design == Design::Transfers || *tried.read() == Tried::default()
    };
    view! {
        <p class="running-bounds" hidden=is_hidden>
            "A cell says “holds” only if a search found no way to break it, within "
            <a href="/docs/faults#what-holds-means">"these bounds"</a>
            ": one update per client, one such fault (lost storage comes with a pause), and timeouts within the TTL."
        </p>
    }
    .into_any()
}

fn outcomes(running: Running, tried: Memo<Tried>) -> AnyView {
    let item =
        move |outcome| view! { <li>{button(running, tried, Entry::Outcome(outcome).into())}</li> };
    view! {
        <h2 class="serif" id="question">"What can a crash do to a transfer?"</h2>
        <ul>{Outcome::iter().map(item).collect_view()}</ul>
        <p>"Find each outcome with your own faults, or select one to watch it."</p>
    }
    .into_any()
}

/// How an entry's button looks and reads.
#[derive(PartialEq)]
struct Label {
    tone: &'static str,
    text: String,
    /// The accessible name.
    name: String,
}

fn label(entry: Entry, is_tried: bool) -> Label {
    match entry {
        Entry::Cell { guard, has_keys, fault } => {
            let design = Design::Deposits { guard, has_keys };
            let (tone, icon, word) = match (is_tried, design.holds(fault)) {
                (false, _) => ("plain", "", "try"),
                (_, true) => ("protection", "✓ ", "holds"),
                (_, false) => ("harm", "✕ ", "breaks"),
            };
            let name =
                format!("{}, {}: {word}", design.title(), fault.title().to_ascii_lowercase());
            Label { tone, text: format!("{icon}{word}"), name }
        }
        Entry::Outcome(outcome) => {
            let (tone, icon, state) =
                if is_tried { ("found", "✓ ", ": found") } else { ("plain", "", "") };
            let title = outcome.title();
            Label { tone, text: format!("{icon}{title}"), name: format!("{title}{state}") }
        }
    }
}

fn button(running: Running, tried: Memo<Tried>, entry: Signal<Entry>) -> AnyView {
    let label = Memo::new(move |_| label(entry.get(), tried.read().has(entry.get())));
    let settings = Memo::new(move |_| running.record.read().settings);
    let press = Memo::new(move |_| entry.get().press(settings.get()));
    let is_current = move || {
        running.player.read().is_pending(&press.read())
            || running
                .system_view
                .read()
                .verdict
                .as_ref()
                .is_some_and(|it| it.entry == Some(entry.get()))
    };
    view! {
        <button
            type="button"
            aria-label=move || label.read().name.clone()
            aria-current=move || is_current().then_some("true")
            data-tone=move || label.read().tone
            data-single-press=""
            on:click=move |_| running.press(press.get_untracked())
        >
            {move || label.read().text.clone()}
        </button>
    }
    .into_any()
}
