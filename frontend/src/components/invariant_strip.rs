//! The status of each invariant at the cursor.

use leptos::prelude::*;
use protocol::invariant::Invariant;

use crate::components::inline_code::with_code;
use crate::playback::{Playback, Status};

/// The state of one invariant's chip.
#[derive(Clone, Debug, PartialEq)]
struct Chip {
    invariant: Invariant,
    status: Status,
    /// The event index and description of the first violation.
    violation: Option<(usize, String)>,
}

/// One chip per invariant: green if it holds, red if it is violated, amber while it is blocked.
#[component]
pub fn InvariantStrip(
    /// The event log.
    #[prop(into)]
    playback: Signal<Playback>,
    /// The number of events played so far.
    #[prop(into)]
    cursor: Signal<usize>,
    /// Called with the cursor position that the user selects.
    #[prop(into)]
    on_seek: Callback<usize>,
) -> impl IntoView {
    let open = RwSignal::new(None::<Invariant>);
    let chips = Memo::new(move |_| {
        let cursor = cursor.get();
        playback.with(|log| {
            let all = log.relevant_invariants().into_iter();
            all.map(|(invariant, _)| Chip {
                invariant,
                status: log.status(invariant, cursor),
                violation: first_violation(log, invariant, cursor),
            })
            .collect::<Vec<_>>()
        })
    });
    let keys = Memo::new(move |_| {
        chips.with(|chips| chips.iter().map(|chip| chip.invariant).collect::<Vec<_>>())
    });
    view! {
        <ul class="invariants" aria-label="Invariants">
            <For each=move || keys.get() key=|invariant| *invariant let:invariant>
                {
                    let chip = Memo::new(move |_| {
                        chips.with(|chips| chips.iter().find(|chip| chip.invariant == invariant).cloned())
                    });
                    view! { <ChipView invariant chip open on_seek /> }
                }
            </For>
        </ul>
    }
}

fn first_violation(log: &Playback, invariant: Invariant, cursor: usize) -> Option<(usize, String)> {
    let (index, violation) = log.violations_before(invariant, cursor).next()?;
    Some((index, violation.sentence.clone()))
}

/// A chip's icon, the visible suffix of its label, and the suffix for screen readers.
fn chip_text(invariant: Invariant, status: Status) -> (&'static str, &'static str, &'static str) {
    match status {
        Status::Holds => ("✓", "", ": holds"),
        Status::Blocked => ("…", ": blocked", ""),
        Status::Resolved => ("✓", ": resolved", ""),
        Status::Violated if invariant == Invariant::NobodyStuck => ("✕", ": blocked", ", violated"),
        Status::Violated => ("✕", "", ": violated"),
    }
}

fn status_note(status: Status) -> Option<impl IntoView> {
    let (class, text) = match status {
        Status::Holds => ("invariant-holds", "This invariant holds so far."),
        Status::Blocked => ("invariant-blocked", "Blocked: at least one participant is in doubt."),
        Status::Resolved => ("invariant-holds", "Resolved: no participant is in doubt now."),
        Status::Violated => return None,
    };
    Some(view! { <p class=class>{text}</p> })
}

#[component]
fn ChipView(
    invariant: Invariant,
    chip: Memo<Option<Chip>>,
    open: RwSignal<Option<Invariant>>,
    on_seek: Callback<usize>,
) -> impl IntoView {
    let violation = move || chip.get().and_then(|chip| chip.violation);
    let status = Memo::new(move |_| chip.get().map_or(Status::Holds, |chip| chip.status));
    let text = move || chip_text(invariant, status.get());
    let is_open = move || open.get() == Some(invariant);
    let on_click = move |_| {
        open.update(|open| *open = if *open == Some(invariant) { None } else { Some(invariant) });
    };
    let on_key = move |event: leptos::ev::KeyboardEvent| {
        if event.key() == "Escape" && is_open() {
            event.stop_propagation();
            open.set(None);
        }
    };
    view! {
        <li class="invariant-item" on:keydown=on_key>
            <button
                type="button"
                class="invariant"
                class:broken=move || status.get() == Status::Violated
                class:blocked=move || status.get() == Status::Blocked
                aria-expanded=move || is_open().to_string()
                on:click=on_click
            >
                <span aria-hidden="true">{move || text().0}</span>
                {move || format!("{}{}", invariant.label(), text().1)}
                <span class="sr-only">{move || text().2}</span>
            </button>
            <Show when=is_open>
                <div class="invariant-card" role="note">
                    <p>{invariant.explanation()}</p>
                    {move || violation().map(|(index, sentence)| view! {
                        <p class="invariant-broken">{with_code(&sentence)}</p>
                        <button type="button" class="invariant-go" on:click=move |_| on_seek.run(index + 1)>
                            {format!("Go to event {}", index + 1)}
                        </button>
                    })}
                    {move || status_note(status.get())}
                </div>
            </Show>
        </li>
    }
}
