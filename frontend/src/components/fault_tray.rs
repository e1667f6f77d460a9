//! The "Inject faults" panel: the list of faults, and behind it the controls for each node.
//!
//! Each control runs one script command, which it shows as its tooltip. Pause, Crash and Restart are
//! on the cards.

mod object;

use frontend_core::kinds;
use frontend_core::kinds::menu_action::MenuAction;
use frontend_core::kinds::scenario::Scenario;
use frontend_core::playback::Snapshot;
use frontend_core::session::machine::Runtime;
use leptos::prelude::*;
use protocol::ids::{NodeId, ObjectKind};
use protocol::transaction::message::Message;

use super::fault_list::fault_list;
use super::icon::Icon;
use crate::browser::screen::narrow_screen;
use crate::browser::scroll;
use crate::session::{Mode, Session};
use object::object_row;

/// The fault injection panel. On a wide screen it takes the place of the text.
#[component]
pub(crate) fn FaultTray(
    session: Session,
    /// The lab's latest state.
    snapshot: Memo<Snapshot>,
    /// Whether the panel is open.
    open: RwSignal<bool>,
) -> impl IntoView {
    let close = move || {
        open.set(false);
        crate::browser::focus::focus("tray-button");
    };
    let on_key = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Escape" {
            event.stop_propagation();
            close();
        }
    };
    let node = NodeRef::<leptos::html::Section>::new();
    Effect::new(move |_| {
        if let Some(node) = node.get() {
            let _ = node.focus();
            scroll::page_to("stage");
        }
    });
    // Faults apply to the lab's latest state, so show that.
    let was_replay = untrack(|| session.is_replay());
    session.show_latest();
    if was_replay {
        session.skip();
    }
    // A lesson's next page, or its restored one, needs its text.
    let position = Memo::new(move |_| {
        (session.step.get(), session.playback.read().off_script_start().is_some())
    });
    Effect::new(move |before: Option<(usize, bool)>| {
        let (step, is_off_script) = position.get();
        let has_moved = |(old_step, was_off)| old_step != step || was_off && !is_off_script;
        if before.is_some_and(has_moved) && !session.is_recording() {
            open.set(false);
        }
        (step, is_off_script)
    });
    // On a phone, the panel covers the result's explanation.
    let narrow = narrow_screen();
    let on_run = Callback::new(move |()| {
        if narrow.get_untracked() {
            close();
            scroll::page_to("stage");
        }
    });
    view! {
        <section
            class="tray"
            id="fault-tray"
            data-testid="tray"
            tabindex="-1"
            aria-label="Inject faults"
            node_ref=node
            on:keydown=on_key
        >
            <header>
                <h1>"Inject faults"</h1>
                <button
                    class="icon-button"
                    type="button"
                    aria-label="Close"
                    on:click=move |_| close()
                >
                    <Icon name="close" />
                </button>
            </header>
            <div class="tray-body">
                {fault_list(session, on_run)}
                {all_controls(session, snapshot)}
            </div>
        </section>
    }
}

/// A button that shows the controls for every node. `snapshot` is the lab's latest state.
pub(crate) fn all_controls(session: Session, snapshot: Memo<Snapshot>) -> AnyView {
    let scenario = Memo::new(move |_| {
        session.track_script();
        snapshot.track();
        scenario(session)
    });
    let on_command = Callback::new(move |text: String| session.run_command(&text));
    let can_skip_time = can_skip_time(session);
    let is_open = RwSignal::new(false);
    view! {
        <button
            class="link-button"
            type="button"
            aria-expanded=move || is_open.get().to_string()
            on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)
        >
            "All controls"
        </button>
        {move || is_open.get().then(|| rows(&scenario.read(), can_skip_time, snapshot, on_command))}
    }
    .into_any()
}

/// The scenario of the session's current variant. Empty once the session is disposed.
pub(crate) fn scenario(session: Session) -> Scenario {
    let variant = session.variant.try_get();
    let mut scenario =
        variant.map(|variant| Scenario::new(&session.script(), &variant)).unwrap_or_default();
    scenario.cast = session.declarations();
    scenario
}

/// Whether real time can be fast-forwarded to a lease's expiry, which only the simulator can do.
pub(crate) fn can_skip_time(session: Session) -> Signal<bool> {
    Signal::derive(move || {
        session.mode.get() == Mode::Simulated && session.runtime() == Runtime::Simulator
    })
}

fn rows(
    scenario: &Scenario,
    can_skip_time: Signal<bool>,
    snapshot: Memo<Snapshot>,
    on_command: Callback<String>,
) -> impl IntoView + use<> {
    let has_messages =
        scenario.cast.objects.iter().any(|node| node.object_kind().is_some_and(sends_messages));
    let nodes = scenario
        .cast
        .clients
        .iter()
        .cloned()
        .map(NodeId::Client)
        .chain(scenario.cast.objects.clone());
    let rows =
        nodes.map(|node| row(node, scenario, can_skip_time, snapshot, on_command)).collect_view();
    (has_messages.then(|| delivery_row(on_command)), rows)
}

/// Whether objects of this kind send each other messages.
fn sends_messages(kind: ObjectKind) -> bool {
    !Message::sent_by(kind).is_empty()
}

/// Switches messages between objects to manual or automatic delivery.
fn delivery_row(on_command: Callback<String>) -> AnyView {
    let buttons = vec![
        button(on_command, "Manual", "delivery manual".to_owned()),
        button(on_command, "Automatic", "delivery auto".to_owned()),
    ];
    view! {
        <fieldset class="tray-row">
            <legend>
                <span class="who">"Messages between objects"</span>
            </legend>
            {group("delivery", buttons)}
        </fieldset>
    }
    .into_any()
}

/// A button that runs `command`.
fn button(on_command: Callback<String>, label: &'static str, command: String) -> AnyView {
    named_button(on_command, label.to_owned(), command)
}

fn named_button(on_command: Callback<String>, label: String, command: String) -> AnyView {
    toggle_button(on_command, label, command, || None)
}

/// A button that runs `command`. `is_set` supplies `aria-pressed`; `None` omits the attribute.
fn toggle_button(
    on_command: Callback<String>,
    label: String,
    command: String,
    is_set: impl Fn() -> Option<bool> + Send + 'static,
) -> AnyView {
    let title = command.clone();
    view! {
        <button
            class="chip"
            type="button"
            title=title
            aria-pressed=move || is_set().map(|is_set| is_set.to_string())
            on:click=move |_| on_command.run(command.clone())
        >
            {label}
        </button>
    }
    .into_any()
}

fn group(label: &'static str, buttons: Vec<AnyView>) -> AnyView {
    view! {
        <div class="tray-group" role="group" aria-label=label>
            <span>{label}</span>
            <div>{buttons}</div>
        </div>
    }
    .into_any()
}

/// The controls for one client or object.
pub(crate) fn row(
    node: NodeId,
    scenario: &Scenario,
    can_skip_time: Signal<bool>,
    snapshot: Memo<Snapshot>,
    on_command: Callback<String>,
) -> AnyView {
    match node {
        NodeId::Client(_) => client_row(node, scenario, snapshot, on_command),
        NodeId::Object(..) | NodeId::Lab => {
            object_row(node, scenario, can_skip_time, snapshot, on_command)
        }
    }
}

fn client_row(
    node: NodeId,
    scenario: &Scenario,
    snapshot: Memo<Snapshot>,
    on_command: Callback<String>,
) -> AnyView {
    let name = node.name().to_owned();
    // Each client defaults to a different value, which shows whose write won.
    let index =
        scenario.cast.clients.iter().position(|client| client.as_str() == name).unwrap_or(0);
    let value = RwSignal::new((50 + 10 * index).to_string());
    let command = |verb: &str| format!("{verb} {name}");
    let on_request = vec![
        button(on_command, "Drop", command("drop request from")),
        button(on_command, "Delay 2 s", format!("delay request from {name} 2s")),
        button(on_command, "Duplicate", command("duplicate request from")),
    ];
    let on_reply = vec![
        button(on_command, "Drop", command("drop reply to")),
        button(on_command, "Delay 2 s", format!("delay reply to {name} 2s")),
    ];
    let objects =
        scenario.cast.objects.iter().filter_map(|node| Some((node.object_kind()?, node.name())));
    let actions =
        objects.flat_map(|(kind, object)| kinds::menu_actions(kind, &name, object, scenario));
    let actions = actions.map(|action| action_control(action, value, on_command)).collect();
    view! {
        <fieldset class="tray-row">
            <legend>
                <span class="who">{name.clone()}</span>
            </legend>
            {group("next request", on_request)}
            {group("next response", on_reply)}
            {group("send request", actions)}
            {move || snapshot.with(read_rule_note).map(|note| view! { <p class="small soft">{note}</p> })}
        </fieldset>
    }
    .into_any()
}

/// Says what else a read does under the rule `fence_reads`, which the lessons leave off.
fn read_rule_note(snapshot: &Snapshot) -> Option<String> {
    let resource = snapshot.objects.iter().find(|object| object.host.is_on("fence_reads"))?;
    let can_claim =
        ["at_least", "claimed"].iter().any(|guard| resource.host.is_set_to("guard", guard));
    let effect = if can_claim { "checks the token and claims" } else { "checks the token" };
    Some(format!("Fenced reads are on, so a read of {} also {effect}.", resource.node.name()))
}

fn action_control(
    action: MenuAction,
    number: RwSignal<String>,
    on_command: Callback<String>,
) -> AnyView {
    match action {
        MenuAction::Button { label, command } => named_button(on_command, label, command),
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
