//! Lists the messages that are held for manual delivery. Each button runs one script command.
//!
//! Invariant: the list shows the lab's latest state, wherever the cursor is, because the buttons
//! act on that state.

use leptos::prelude::*;
use lessons::runner::delivery::HeldMessage;

/// A longer list is collapsed to leave space for the diagram, which also shows held messages.
const LISTED_MAX: usize = 4;

/// A collapsible list of held messages, each with Deliver, Drop and Duplicate buttons.
#[component]
pub(crate) fn MessageTray(
    /// The messages that are currently held.
    held: Memo<Vec<HeldMessage>>,
    /// Runs a script command.
    on_command: Callback<String>,
) -> impl IntoView {
    let has_messages = Memo::new(move |_| held.with(|held| !held.is_empty()));
    // Never collapse the list once the user has acted in it. A collapsed list stays collapsed as it
    // drains, because expanding it would shrink the diagram.
    let is_in_use = RwSignal::new(false);
    let is_collapsed = Memo::new(move |was_collapsed: Option<&bool>| {
        let n_waiting = held.with(Vec::len);
        let is_long = n_waiting > LISTED_MAX || n_waiting > 0 && was_collapsed == Some(&true);
        is_long && !is_in_use.get()
    });
    let on_command = Callback::new(move |command| {
        is_in_use.set(true);
        on_command.run(command);
    });
    move || {
        has_messages.get().then(|| {
            view! {
                <section class="message-tray" aria-label="Waiting messages" data-testid="messages">
                    <details open=move || !is_collapsed.get()>
                        <summary class="eyebrow">
                            {move || match held.with(Vec::len) {
                                1 => "1 message to deliver".to_owned(),
                                n => format!("{n} messages to deliver"),
                            }}
                        </summary>
                        <ul>
                            // Key the rows, so that a button is never reused for a different
                            // message just before the user clicks it.
                            <For
                                each=move || held.get()
                                key=|message| (message.from.clone(), message.number)
                                let:message
                            >
                                {row(&message, held, on_command)}
                            </For>
                        </ul>
                    </details>
                </section>
            }
        })
    }
}

fn row(
    message: &HeldMessage,
    held: Memo<Vec<HeldMessage>>,
    on_command: Callback<String>,
) -> AnyView {
    view! {
        <li>
            <span class="message-way">{message.from.name().to_owned()} " → " {message.to.name().to_owned()}</span>
            <b class="mono">{message.summary.clone()}</b>
            {action_buttons(message, held, on_command)}
        </li>
    }
    .into_any()
}

/// The Deliver, Drop and Duplicate buttons for a held message.
pub(crate) fn action_buttons(
    message: &HeldMessage,
    held: Memo<Vec<HeldMessage>>,
    on_command: Callback<String>,
) -> AnyView {
    let (from, to) = (message.from.name().to_owned(), message.to.name().to_owned());
    let button = |label: &'static str, verb: &'static str| {
        let accessible_name = format!("{label}: {} from {from} to {to}", message.summary);
        let message = message.clone();
        // The command's `nth` depends on the other held messages, so compute it lazily.
        let command =
            move || held.with(|held| format!("{verb} {}", message_selector(held, &message)));
        let title = command.clone();
        view! {
            <button
                class="chip"
                type="button"
                title=title
                aria-label=accessible_name
                on:click=move |_| on_command.run(untrack(&command))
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

/// The script syntax that identifies `message`, such as `t commit to=bob nth=2`.
fn message_selector(held: &[HeldMessage], message: &HeldMessage) -> String {
    let before = held.iter().take_while(|other| *other != message);
    let is_alike = |other: &&HeldMessage| {
        (&other.from, &other.to, &other.operation)
            == (&message.from, &message.to, &message.operation)
    };
    let n_before = before.filter(is_alike).count();
    let selector =
        format!("{} {} to={}", message.from.name(), message.operation, message.to.name());
    if n_before == 0 { selector } else { format!("{selector} nth={}", n_before + 1) }
}
