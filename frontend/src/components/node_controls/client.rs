//! The controls for one client: its requests, and faults of its connection.

use frontend_core::kinds;
use frontend_core::kinds::scenario::Scenario;
use frontend_core::playback::Snapshot;
use leptos::prelude::*;
use protocol::ids::NodeId;

use super::buttons::{Section, action_control, button, group, section};

pub(super) fn row(
    node: NodeId,
    scenario: &Scenario,
    snapshot: Memo<Snapshot>,
    on_command: Callback<String>,
) -> AnyView {
    let (name, names) = (node.name(), snapshot.read_untracked().emphasis.names.clone());
    // Each client defaults to a different value, which shows whose write won.
    let index = scenario
        .declarations
        .clients
        .iter()
        .position(|client| client.as_str() == name)
        .unwrap_or(0);
    let value = RwSignal::new((50 + 10 * index).to_string());
    let requests = scenario.declarations.objects.iter().filter_map(|object| {
        let actions = kinds::menu_actions(object.object_kind()?, name, object.name(), scenario);
        let buttons: Vec<_> =
            actions.into_iter().map(|action| action_control(action, value, on_command)).collect();
        (!buttons.is_empty()).then(|| group(names.title(object), buttons))
    });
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
    let faults = vec![group("Next request", on_request), group("Next response", on_reply)];
    view! {
        <fieldset class="node-row">
            <legend>
                <span class="node-name">{names.title(&node)}</span>
            </legend>
            {section(Section::Requests, requests.collect())}
            {section(Section::Faults, faults)}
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
