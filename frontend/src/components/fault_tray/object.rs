//! The fault controls for one Durable Object: network, clock, alarm and rules.

use frontend_core::kinds;
use frontend_core::kinds::scenario::Scenario;
use frontend_core::playback::{Object, Snapshot};
use frontend_core::wording::{self, span};
use leptos::prelude::*;
use protocol::ids::{NodeId, ObjectKind};
use protocol::object::{has_alarm, rules};
use protocol::rules::Preset;

use super::{action_control, button, group, sends_messages, toggle_button};

fn uses_preset(object: &Object, preset: Preset) -> bool {
    rules(object.kind, preset).iter().all(|(name, value)| object.host.rule(name) == Some(value))
}

pub(super) fn object_row(
    node: NodeId,
    scenario: &Scenario,
    can_skip_time: Signal<bool>,
    snapshot: Memo<Snapshot>,
    on_command: Callback<String>,
) -> AnyView {
    let name = node.name().to_owned();
    let kind = node.object_kind();
    let target = node.clone();
    let condition = Memo::new(move |_| {
        snapshot
            .with(|snapshot| {
                snapshot.object(&node).map(|object| &object.host).map(|host| {
                    (
                        host.is_down(),
                        host.will_crash,
                        !host.faults.is_empty(),
                        host.alarm_suppressed,
                        host.clock_offset_ms,
                    )
                })
            })
            .unwrap_or_default()
    });
    let for_object = |text: &str| text.replace('@', &name);
    let clock = vec![
        button(on_command, "Set 10 s slow", for_object("clock @ -10s")),
        button(on_command, "Set 10 s fast", for_object("clock @ +10s")),
        button(on_command, "Set 1 h fast", for_object("clock @ +1h")),
        button(on_command, "Reset clock", for_object("clock @ 0")),
    ];
    let network = vec![
        button(on_command, "Partition", for_object("unreachable @")),
        button(on_command, "Fail the next call", for_object("unreachable @ times=1")),
        button(on_command, "Heal", for_object("heal @")),
    ];
    let mut groups = Vec::new();
    let has_ttl =
        matches!(kind, Some(ObjectKind::Lease | ObjectKind::Server | ObjectKind::Apiserver));
    let (is_held, to_expiry) = (has_ttl && scenario.holds_time, for_object("wait until @ expires"));
    let time = move || {
        let mut buttons = Vec::new();
        if is_held {
            buttons.push(button(on_command, "Skip 10 s", "wait 10s".to_owned()));
            buttons.push(button(on_command, "Skip 1 min", "wait 1min".to_owned()));
        }
        if kind == Some(ObjectKind::Lease) && can_skip_time.get() {
            buttons.push(button(on_command, "Skip to expiry", to_expiry.clone()));
        }
        (!buttons.is_empty()).then(|| group("time", buttons))
    };
    groups.push(time.into_any());
    if kind.is_some_and(sends_messages) {
        groups.push(group(
            "next message",
            vec![
                button(on_command, "Drop", for_object("drop @ * times=1")),
                button(on_command, "Hold", for_object("hold @ * times=1")),
                button(on_command, "Delay 2 s", for_object("delay @ * 2s times=1")),
                button(on_command, "Duplicate", for_object("duplicate @ * times=1")),
            ],
        ));
    }
    groups.extend([group("network", network), group("clock", clock)]);
    if kind.is_some_and(has_alarm) {
        groups.push(group(
            "alarm",
            vec![
                button(on_command, "Fire alarm", for_object("alarm @ fire")),
                button(on_command, "Suspend alarm", for_object("alarm @ suppress")),
                button(on_command, "Resume alarm", for_object("alarm @ resume")),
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
            let node = target.clone();
            let is_set = |object: &Object| object.host.is_set_to("guard", guard);
            // Each choice is the whole fence, so no hidden rule checks reads as well.
            toggle_button(
                on_command,
                label.to_owned(),
                for_object(&format!("rules @ guard={guard} fence_reads=off")),
                move || Some(snapshot.with(|snapshot| snapshot.object(&node).is_some_and(is_set))),
            )
        });
        groups.push(group("fencing", guards.into()));
    }
    let is_two_phase = kind.is_some_and(sends_messages);
    let paper = if is_two_phase { "2PC paper's version" } else { "Leader paper's version" };
    let presets = [
        (Preset::Published, paper, "rules @ published"),
        (Preset::Repaired, "Fixed", "rules @ repaired"),
    ];
    let presets = presets.map(|(preset, label, command)| {
        let node = target.clone();
        toggle_button(on_command, label.to_owned(), for_object(command), move || {
            Some(snapshot.with(|snapshot| {
                snapshot.object(&node).is_some_and(|object| uses_preset(object, preset))
            }))
        })
    });
    groups.push(group("rules", presets.into()));
    // A transaction involves other objects too. Its requests are sent from the first client.
    let sender =
        kind.filter(|kind| *kind == ObjectKind::Transaction).zip(scenario.cast.clients.first());
    if let Some((kind, client)) = sender {
        let actions = kinds::menu_actions(kind, client.as_str(), &name, scenario);
        let value = RwSignal::new(String::new());
        let actions =
            actions.into_iter().map(|action| action_control(action, value, on_command)).collect();
        groups.push(group("send request", actions));
    }
    // These controls write script commands, which use the ID.
    let names = snapshot.read_untracked().emphasis.names.clone();
    let heading = match names.role(&target).map(|_| names.title(&target)) {
        Some(title) if title.eq_ignore_ascii_case(&name) => title,
        Some(title) => format!("{title} · {name}"),
        None => wording::title(&target),
    };
    let state = move || {
        let (down, will_crash, has_faults, alarm, offset_ms) = condition.get();
        let mut flags = Vec::new();
        if down {
            flags.push("down".to_owned());
        }
        if will_crash {
            flags.push("crash scheduled".to_owned());
        }
        if has_faults {
            flags.push("faults active".to_owned());
        }
        if alarm {
            flags.push("alarm suspended".to_owned());
        }
        if offset_ms != 0 {
            let sign = if offset_ms < 0 { "−" } else { "+" };
            flags.push(format!("clock {sign}{}", span(offset_ms.unsigned_abs())));
        }
        flags.join(" · ")
    };
    view! {
        <fieldset class="tray-row">
            <legend>
                <span class="who">{heading.clone()}</span>
                <span class="tray-state">{state}</span>
            </legend>
            {groups}
        </fieldset>
    }
    .into_any()
}
