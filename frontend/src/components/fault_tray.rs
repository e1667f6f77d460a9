//! "Inject faults": what a person can do to the clients, their messages and the objects, at
//! any time. Each button is one command of the script language and says so.

use leptos::prelude::*;
use protocol::ids::{NodeId, ObjectKind};
use protocol::object::{has_alarm, rules};
use protocol::rules::Preset;
use protocol::transaction::message::Message;

use super::icon::Icon;
use crate::browser::scroll;
use crate::kinds;
use crate::kinds::menu_action::ByHand;
use crate::kinds::scenario::Scenario;
use crate::playback::{Client, Object, Snapshot};
use crate::session::{Mode, Session};
use crate::wording::{self, span};

/// The tray.
#[component]
pub(crate) fn FaultTray(
    /// The run.
    session: Session,
    /// How things stand now.
    snapshot: Memo<Snapshot>,
    /// Whether it is open.
    open: RwSignal<bool>,
) -> impl IntoView {
    let scenario = Memo::new(move |_| {
        session.rewritten.track();
        scenario(session)
    });
    let act = Callback::new(move |text: String| session.perform_line(&text));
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
                <h2>"Inject faults"</h2>
                <p class="soft">
                    {move || match session.mode.get() {
                        Mode::Simulated => "Faults apply to the simulation and appear in the event log.",
                        _ => "Faults apply to the live Durable Objects and appear in the event log.",
                    }}
                </p>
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
                {move || rows(&scenario.read(), session.stays_in_page(), snapshot, act)}
            </div>
        </section>
    }
}

/// The scenario of the session's current variant. Empty once the session is disposed.
pub(crate) fn scenario(session: Session) -> Scenario {
    let variant = session.variant.try_get();
    variant.map(|variant| Scenario::new(&session.script(), &variant)).unwrap_or_default()
}

fn rows(
    scenario: &Scenario,
    skips_time: bool,
    snapshot: Memo<Snapshot>,
    act: Callback<String>,
) -> impl IntoView + use<> {
    let has_messages =
        scenario.cast.objects.iter().any(|node| node.object_kind().is_some_and(talks));
    let nodes = scenario
        .cast
        .clients
        .iter()
        .cloned()
        .map(NodeId::Client)
        .chain(scenario.cast.objects.clone());
    let rows = nodes.map(|node| row(node, scenario, skips_time, snapshot, act)).collect_view();
    (has_messages.then(|| delivery_row(act)), rows)
}

/// Whether objects of this kind send each other messages.
fn talks(kind: ObjectKind) -> bool {
    !Message::sent_by(kind).is_empty()
}

/// How messages between objects are delivered.
fn delivery_row(act: Callback<String>) -> AnyView {
    let buttons = vec![
        button(act, "Manual", "delivery manual".to_owned()),
        button(act, "Automatic", "delivery auto".to_owned()),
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

/// Where an object can crash, with the words for it; a coordinator has points of its own.
fn crash_points(kind: Option<ObjectKind>) -> Vec<(&'static str, &'static str)> {
    let mut points = vec![
        ("now", "immediately"),
        ("before_persist", "before persisting"),
        ("after_persist", "after persisting, before sending"),
        ("after_send", "after sending"),
    ];
    if kind == Some(ObjectKind::Transaction) {
        points.extend([
            ("after_preparing", "after logging PREPARING"),
            ("after_nth_vote n=1", "after the first vote"),
            ("before_decision", "after all votes, before deciding"),
            ("after_decision", "after logging the decision"),
            ("after_nth_ack n=1", "after the first ACK"),
            ("before_done", "after all ACKs, before DONE"),
        ]);
    }
    points
}

/// A button that does one command.
fn button(act: Callback<String>, word: &'static str, command: String) -> AnyView {
    named_button(act, word.to_owned(), command)
}

fn named_button(act: Callback<String>, word: String, command: String) -> AnyView {
    choice(act, word, command, || None)
}

/// The same for one of several, which says whether it is the one that is set.
fn choice(
    act: Callback<String>,
    word: String,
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
            on:click=move |_| act.run(command.clone())
        >
            {word}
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

/// What can be done to one of them.
pub(crate) fn row(
    node: NodeId,
    scenario: &Scenario,
    // Here a lease of an hour runs out without an hour's wait.
    skips_time: bool,
    snapshot: Memo<Snapshot>,
    act: Callback<String>,
) -> AnyView {
    match node {
        NodeId::Client(_) => client_row(node, scenario, snapshot, act),
        NodeId::Object(..) | NodeId::Lab => object_row(node, scenario, skips_time, snapshot, act),
    }
}

fn client_row(
    node: NodeId,
    scenario: &Scenario,
    snapshot: Memo<Snapshot>,
    act: Callback<String>,
) -> AnyView {
    let name = node.name().to_owned();
    let title = name.clone();
    let testid = format!("pause-{name}");
    let is_paused = Memo::new(move |_| {
        snapshot.with(|snapshot| snapshot.client(&node).is_some_and(Client::is_paused))
    });
    // Each writes something else, so that one sees whose value stands.
    let nth = scenario.cast.clients.iter().position(|client| client.as_str() == name).unwrap_or(0);
    let value = RwSignal::new((50 + 10 * nth).to_string());
    let pause = {
        let name = name.clone();
        move |_| {
            let verb = if is_paused.get_untracked() { "resume" } else { "pause" };
            act.run(format!("{verb} {name}"));
        }
    };
    let word = |verb: &str| format!("{verb} {name}");
    let on_request = vec![
        button(act, "Drop", word("drop request from")),
        button(act, "Delay 2 s", format!("delay request from {name} 2s")),
        button(act, "Duplicate", word("duplicate request from")),
    ];
    let on_reply = vec![
        button(act, "Drop", word("drop reply to")),
        button(act, "Delay 2 s", format!("delay reply to {name} 2s")),
    ];
    let objects =
        scenario.cast.objects.iter().filter_map(|node| Some((node.object_kind()?, node.name())));
    let acts = objects.flat_map(|(kind, object)| kinds::by_hand(kind, &name, object, scenario));
    let acts = acts.map(|one| by_hand(one, value, act)).collect();
    view! {
        <fieldset class="tray-row">
            <legend>
                <span class="who">{title.clone()}</span>
            </legend>
            <button
                class="chip strong"
                type="button"
                data-testid=testid
                aria-pressed=move || is_paused.get().to_string()
                on:click=pause
            >
                {move || {
                    if is_paused.get() { format!("Resume {title}") } else { format!("Pause {title}") }
                }}
            </button>
            {group("send request", acts)}
            {group("next request", on_request)}
            {group("next response", on_reply)}
        </fieldset>
    }
    .into_any()
}

fn by_hand(one: ByHand, number: RwSignal<String>, act: Callback<String>) -> AnyView {
    match one {
        ByHand::Button { label, command } => named_button(act, label, command),
        ByHand::Number { label, field, command } => number_form(label, field, command, number, act),
    }
}

fn number_form(
    label: String,
    field: String,
    command: String,
    value: RwSignal<String>,
    act: Callback<String>,
) -> AnyView {
    let submit = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        let value = value.get_untracked();
        act.run(format!("{command}{}", value.trim()));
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

fn uses_preset(object: &Object, preset: Preset) -> bool {
    rules(object.kind, preset)
        .iter()
        .all(|(name, value)| object.condition.rule(name) == Some(value))
}

fn object_row(
    node: NodeId,
    scenario: &Scenario,
    skips_time: bool,
    snapshot: Memo<Snapshot>,
    act: Callback<String>,
) -> AnyView {
    let name = node.name().to_owned();
    let kind = node.object_kind();
    let point = RwSignal::new("now".to_owned());
    let stays = RwSignal::new(false);
    let place = node.clone();
    let condition = Memo::new(move |_| {
        snapshot
            .with(|snapshot| {
                snapshot.object(&node).map(|object| &object.condition).map(|one| {
                    (
                        one.is_down(),
                        one.will_crash,
                        !one.faults.is_empty(),
                        one.alarm_suppressed,
                        one.clock_offset_ms,
                    )
                })
            })
            .unwrap_or_default()
    });
    let crash = {
        let name = name.clone();
        move |_| {
            let down = if stays.get_untracked() { " and stay down" } else { "" };
            act.run(format!("crash {name} at {}{down}", point.get_untracked()));
        }
    };
    let word = |text: &str| text.replace('@', &name);
    let clock = vec![
        button(act, "−10 s", word("clock @ -10s")),
        button(act, "+10 s", word("clock @ +10s")),
        button(act, "+1 h", word("clock @ +1h")),
        button(act, "Reset clock", word("clock @ 0")),
    ];
    let network = vec![
        button(act, "Partition", word("unreachable @")),
        button(act, "Fail the next call", word("unreachable @ times=1")),
        button(act, "Heal", word("heal @")),
    ];
    let mut groups = Vec::new();
    if skips_time && kind == Some(ObjectKind::Lease) {
        let run_out = button(act, "Skip to expiry", word("wait until @ expires"));
        groups.push(group("time", vec![run_out]));
    }
    // What somebody can ask of it that is about others as well.
    let asked =
        kind.filter(|kind| *kind == ObjectKind::Transaction).zip(scenario.cast.clients.first());
    if let Some((kind, client)) = asked {
        let acts = kinds::by_hand(kind, client.as_str(), &name, scenario);
        let value = RwSignal::new(String::new());
        let acts = acts.into_iter().map(|one| by_hand(one, value, act)).collect();
        groups.push(group("send request", acts));
    }
    if kind.is_some_and(talks) {
        groups.push(group(
            "next message",
            vec![
                button(act, "Drop", word("drop @ * times=1")),
                button(act, "Hold", word("hold @ * times=1")),
                button(act, "Delay 2 s", word("delay @ * 2s times=1")),
                button(act, "Duplicate", word("duplicate @ * times=1")),
            ],
        ));
    }
    groups.extend([group("network", network), group("clock", clock)]);
    if kind.is_some_and(has_alarm) {
        groups.push(group(
            "alarm",
            vec![
                button(act, "Fire alarm", word("alarm @ fire")),
                button(act, "Suspend alarm", word("alarm @ suppress")),
                button(act, "Resume alarm", word("alarm @ resume")),
            ],
        ));
    }
    if kind == Some(ObjectKind::Resource) {
        let guards = [
            ("none", "No check"),
            ("at_least", "Token ≥ high-water mark"),
            ("strict", "Token > high-water mark"),
            ("claimed", "Claimed token only"),
        ];
        let guards = guards.map(|(guard, label)| {
            let node = place.clone();
            let is_set = |one: &Object| one.condition.is_set_to("guard", guard);
            choice(act, label.to_owned(), word(&format!("rules @ guard={guard}")), move || {
                Some(snapshot.with(|snapshot| snapshot.object(&node).is_some_and(is_set)))
            })
        });
        groups.push(group("fencing", guards.into()));
    }
    let presets = [
        (Preset::Published, "Paper's version", "rules @ published"),
        (Preset::Repaired, "Fixed", "rules @ repaired"),
    ];
    let presets = presets.map(|(preset, label, command)| {
        let node = place.clone();
        choice(act, label.to_owned(), word(command), move || {
            Some(snapshot.with(|snapshot| {
                snapshot.object(&node).is_some_and(|object| uses_preset(object, preset))
            }))
        })
    });
    groups.push(group("rules", presets.into()));
    let heading = wording::title(&place);
    let restart = word("restart @");
    let state = move || {
        let (down, will_crash, cut, alarm, offset_ms) = condition.get();
        let mut words = Vec::new();
        if down {
            words.push("down".to_owned());
        }
        if will_crash {
            words.push("crash scheduled".to_owned());
        }
        if cut {
            words.push("faults active".to_owned());
        }
        if alarm {
            words.push("alarm suspended".to_owned());
        }
        if offset_ms != 0 {
            let sign = if offset_ms < 0 { "−" } else { "+" };
            words.push(format!("clock {sign}{}", span(offset_ms.unsigned_abs())));
        }
        words.join(" · ")
    };
    view! {
        <fieldset class="tray-row">
            <legend>
                <span class="who">{heading.clone()}</span>
                <span class="tray-state">{state}</span>
            </legend>
            <div class="tray-group" role="group" aria-label="crash">
                <span>"crash"</span>
                <div>
                    <select
                        aria-label=format!("Crash point for {heading}")
                        on:change=move |event| point.set(event_target_value(&event))
                    >
                        {crash_points(kind)
                            .into_iter()
                            .map(|(point, words)| view! { <option value=point>{words}</option> })
                            .collect_view()}
                    </select>
                    <label class="tick">
                        <input
                            type="checkbox"
                            prop:checked=move || stays.get()
                            on:change=move |event| stays.set(event_target_checked(&event))
                        />
                        "stay down"
                    </label>
                    <button class="chip strong" type="button" on:click=crash>
                        "Crash"
                    </button>
                    {button(act, "Restart", restart)}
                </div>
            </div>
            {groups}
        </fieldset>
    }
    .into_any()
}
