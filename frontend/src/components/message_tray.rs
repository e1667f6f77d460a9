//! The messages between objects that wait for a person: what each says, and what can be done
//! to it. Each button is one command of the script language.
//!
//! Invariant: it is about the lab as it is now, wherever in the recording one looks, since
//! that is what the buttons act on.

use leptos::prelude::*;
use lessons::runner::delivery::Waiting;

/// With more than so many their list is folded: the picture, in which they wait as well, needs the
/// room.
const LISTED_MAX: usize = 4;

/// The tray.
#[component]
pub(crate) fn MessageTray(
    /// The messages that wait now.
    all: Memo<Vec<Waiting>>,
    /// It is there when no message waits, too, so that the picture above it keeps its place.
    keeps_place: bool,
    /// Does one command.
    act: Callback<String>,
) -> impl IntoView {
    let is_any = Memo::new(move |_| all.with(|all| !all.is_empty()));
    // Never under the hand of somebody who works in it; and it does not unfold again while they
    // become fewer, since that would shrink the picture.
    let is_in_use = RwSignal::new(false);
    let is_folded = Memo::new(move |before: Option<&bool>| {
        let n_waiting = all.with(Vec::len);
        let is_long = n_waiting > LISTED_MAX || n_waiting > 0 && before == Some(&true);
        is_long && !is_in_use.get()
    });
    let act = Callback::new(move |command| {
        is_in_use.set(true);
        act.run(command);
    });
    move || {
        (keeps_place || is_any.get()).then(|| {
            view! {
                <section class="message-tray" aria-label="Waiting messages" data-testid="messages">
                    <details open=move || !is_folded.get()>
                        <summary class="eyebrow">
                            {move || match all.with(Vec::len) {
                                0 => "No messages to deliver".to_owned(),
                                1 => "1 message to deliver".to_owned(),
                                n => format!("{n} messages to deliver"),
                            }}
                        </summary>
                        <ul>
                            // A row stays as it is when others come and go: whoever is about to
                            // press one of its buttons must not find another in its place.
                            <For
                                each=move || all.get()
                                key=|one| (one.from.clone(), one.number)
                                let:one
                            >
                                {row(&one, all, act)}
                            </For>
                        </ul>
                    </details>
                </section>
            }
        })
    }
}

fn row(one: &Waiting, all: Memo<Vec<Waiting>>, act: Callback<String>) -> AnyView {
    view! {
        <li>
            <span class="message-way">{one.from.name().to_owned()} " → " {one.to.name().to_owned()}</span>
            <b class="mono">{one.summary.clone()}</b>
            {acts(one, all, act)}
        </li>
    }
    .into_any()
}

/// What can be done to a message that waits.
pub(crate) fn acts(one: &Waiting, all: Memo<Vec<Waiting>>, act: Callback<String>) -> AnyView {
    let (from, to) = (one.from.name().to_owned(), one.to.name().to_owned());
    let button = |label: &'static str, verb: &'static str| {
        let spoken = format!("{label}: {} from {from} to {to}", one.summary);
        let one = one.clone();
        // Which of several it is changes with the others.
        let command = move || all.with(|all| format!("{verb} {}", words(all, &one)));
        let title = command.clone();
        view! {
            <button
                class="chip"
                type="button"
                title=title
                aria-label=spoken
                on:click=move |_| act.run(untrack(&command))
            >
                {label}
            </button>
        }
    };
    view! {
        <span class="message-acts">
            {button("Deliver", "deliver")} {button("Drop", "drop waiting")}
            {button("Duplicate", "duplicate waiting")}
        </span>
    }
    .into_any()
}

/// How a script names the message: `t commit to=bob nth=2`.
fn words(all: &[Waiting], one: &Waiting) -> String {
    let before = all.iter().take_while(|other| *other != one);
    let is_alike = |other: &&Waiting| {
        (&other.from, &other.to, &other.operation) == (&one.from, &one.to, &one.operation)
    };
    let n_before = before.filter(is_alike).count();
    let words = format!("{} {} to={}", one.from.name(), one.operation, one.to.name());
    if n_before == 0 { words } else { format!("{words} nth={}", n_before + 1) }
}
