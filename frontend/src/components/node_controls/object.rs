//! The controls for one Durable Object: its network, clock, alarm and rules.

use frontend_core::kinds;
use frontend_core::kinds::scenario::Scenario;
use frontend_core::playback::{Object, Snapshot};
use frontend_core::wording::{self, span};
use leptos::prelude::*;
use protocol::ids::{NodeId, ObjectKind};
use protocol::object::{has_alarm, rules};
use protocol::rules::Preset;
use protocol::transaction::message::Message;

use super::buttons::{Section, action_control, button, choice_button, group, section, undo_button};

/// Makes the buttons for one object. In a command, `@` stands for its ID.
struct Controls {
    node: NodeId,
    kind: Option<ObjectKind>,
    snapshot: Memo<Snapshot>,
    on_command: Callback<String>,
}

pub(super) fn row(
    node: NodeId,
    scenario: &Scenario,
    can_skip_time: Signal<bool>,
    snapshot: Memo<Snapshot>,
    on_command: Callback<String>,
) -> AnyView {
    let controls = Controls { node: node.clone(), kind: node.object_kind(), snapshot, on_command };
    // These controls write script commands, which use the ID.
    let names = snapshot.read_untracked().emphasis.names.clone();
    let heading = match names.role(&node).map(|_| names.title(&node)) {
        Some(title) if title.eq_ignore_ascii_case(node.name()) => title,
        Some(title) => format!("{title} · {}", node.name()),
        None => wording::title(&node),
    };
    let requests = controls.requests(scenario);
    let (time, faults) = (controls.time(scenario, can_skip_time), controls.faults());
    let state = move || snapshot.read().object(&node).map(active_faults);
    view! {
        <fieldset class="node-row">
            <legend>
                <span class="node-name">{heading}</span>
                <span class="node-state">{state}</span>
            </legend>
            {section(Section::Requests, Vec::from_iter(requests))}
            {section(Section::Faults, [time].into_iter().chain(faults).collect())}
            {section(Section::Rules, controls.rules())}
        </fieldset>
    }
    .into_any()
}

fn active_faults(Object { host, .. }: &Object) -> String {
    let sign = if host.clock_offset_ms < 0 { "−" } else { "+" };
    let skew = format!("clock {sign}{}", span(host.clock_offset_ms.unsigned_abs()));
    let all = [
        (host.is_down(), "down"),
        (host.will_crash, "crash scheduled"),
        (!host.faults.is_empty(), "faults active"),
        (host.alarm_suppressed, "alarm suspended"),
        (host.clock_offset_ms != 0, &skew),
    ];
    let active = all.into_iter().filter_map(|(is_active, text)| is_active.then_some(text));
    active.collect::<Vec<_>>().join(" · ")
}

impl Controls {
    fn command(&self, template: &str) -> String {
        template.replace('@', self.node.name())
    }

    fn button(&self, label: &str, command: &str) -> AnyView {
        button(self.on_command, label, self.command(command))
    }

    fn undo(&self, label: &str, command: &str, is_active: fn(&Object) -> bool) -> AnyView {
        undo_button(self.on_command, label, self.command(command), self.holds(is_active))
    }

    /// Whether a condition is true of the object's latest state.
    fn holds(&self, condition: impl Fn(&Object) -> bool + Send + Sync + 'static) -> Signal<bool> {
        let (node, snapshot) = (self.node.clone(), self.snapshot);
        Signal::derive(move || snapshot.read().object(&node).is_some_and(&condition))
    }

    /// Whether objects of this kind send each other messages.
    fn sends_messages(&self) -> bool {
        self.kind.is_some_and(|kind| !Message::sent_by(kind).is_empty())
    }

    /// A transaction involves other objects too. Its requests are sent from the first client.
    fn requests(&self, scenario: &Scenario) -> Option<AnyView> {
        let kind = self.kind.filter(|kind| *kind == ObjectKind::Transaction)?;
        let client = scenario.declarations.clients.first()?;
        let actions = kinds::menu_actions(kind, client.as_str(), self.node.name(), scenario);
        let value = RwSignal::new(String::new());
        let buttons = actions.into_iter().map(|it| action_control(it, value, self.on_command));
        Some(group(format!("From {client}"), buttons.collect()))
    }

    fn time(&self, scenario: &Scenario, can_skip_time: Signal<bool>) -> AnyView {
        let Self { kind, on_command, .. } = *self;
        let has_ttl = matches!(
            kind,
            Some(
                ObjectKind::Lease
                    | ObjectKind::Server
                    | ObjectKind::Apiserver
                    | ObjectKind::Database
                    | ObjectKind::Cache
            )
        );
        let is_held = has_ttl && scenario.holds_time;
        let expires_keys = kind == Some(ObjectKind::Provider) && scenario.holds_time;
        let to_expiry = self.command("wait until @ expires");
        let time = move || {
            let mut buttons = Vec::new();
            if is_held {
                buttons.push(button(on_command, "Skip 10 s", "wait 10s".to_owned()));
                buttons.push(button(on_command, "Skip 1 min", "wait 1min".to_owned()));
            }
            if expires_keys {
                buttons.push(button(on_command, "Skip 24 h", "wait 24h".to_owned()));
            }
            if kind == Some(ObjectKind::Lease) && can_skip_time.get() {
                buttons.push(button(on_command, "Skip to expiry", to_expiry.clone()));
            }
            (!buttons.is_empty()).then(|| group("Time", buttons))
        };
        time.into_any()
    }

    fn faults(&self) -> Vec<AnyView> {
        let mut groups = Vec::new();
        if self.sends_messages() {
            let next = vec![
                self.button("Drop", "drop @ * times=1"),
                self.button("Hold", "hold @ * times=1"),
                self.button("Delay 2 s", "delay @ * 2s times=1"),
                self.button("Duplicate", "duplicate @ * times=1"),
            ];
            let all = vec![
                self.button("Deliver manually", "delivery manual"),
                self.button("Deliver automatically", "delivery auto"),
            ];
            groups.extend([group("Next message", next), group("All messages", all)]);
        }
        let network = vec![
            self.button("Partition", "unreachable @"),
            self.button("Fail the next call", "unreachable @ times=1"),
            self.undo("Heal", "heal @", |it| !it.host.faults.is_empty()),
        ];
        let clock = vec![
            self.button("10 s slow", "clock @ -10s"),
            self.button("10 s fast", "clock @ +10s"),
            self.button("1 h fast", "clock @ +1h"),
            self.undo("Reset", "clock @ 0", |it| it.host.clock_offset_ms != 0),
        ];
        groups.extend([group("Network", network), group("Clock", clock)]);
        if self.kind.is_some_and(has_alarm) {
            let alarm = vec![
                self.button("Fire now", "alarm @ fire"),
                self.button("Suspend", "alarm @ suppress"),
                self.undo("Resume", "alarm @ resume", |it| it.host.alarm_suppressed),
            ];
            groups.push(group("Alarm", alarm));
        }
        groups
    }

    fn rules(&self) -> Vec<AnyView> {
        if matches!(
            self.kind,
            Some(ObjectKind::Provider | ObjectKind::Database | ObjectKind::Cache)
        ) {
            return Vec::new();
        }
        let choice = |label, command: &str, is_set| {
            choice_button(self.on_command, label, self.command(command), is_set)
        };
        let mut groups = Vec::new();
        if self.kind == Some(ObjectKind::Resource) {
            let guards = [
                ("none", "No check"),
                ("at_least", "Token ≥ high-water mark"),
                ("strict", "Token > high-water mark"),
                ("claimed", "Claimed token only"),
            ];
            let guards = guards.map(|(guard, label)| {
                // Each choice is the whole fence, so no hidden rule checks reads as well.
                let command = format!("rules @ guard={guard} fence_reads=off");
                choice(label, &command, self.holds(move |it| it.host.is_set_to("guard", guard)))
            });
            groups.push(group("Fencing", guards.into()));
        }
        let paper =
            if self.sends_messages() { "2PC paper's version" } else { "Leader paper's version" };
        let presets = [
            (Preset::Published, paper, "rules @ published"),
            (Preset::Repaired, "Fixed", "rules @ repaired"),
        ];
        let presets = presets.map(|(preset, label, command)| {
            choice(label, command, self.holds(move |it| uses_preset(it, preset)))
        });
        groups.push(group("All rules", presets.into()));
        groups
    }
}

fn uses_preset(object: &Object, preset: Preset) -> bool {
    rules(object.kind, preset).iter().all(|(name, value)| object.host.rule(name) == Some(value))
}
