//! What lies over each card: its controls, a button that selects it, and its description for screen readers.

use frontend_core::kinds;
use frontend_core::layout::grid::Grid;
use frontend_core::layout::shape::Rect;
use frontend_core::playback::{Activity, Snapshot};
use frontend_core::wording::role;
use leptos::prelude::*;
use protocol::ids::{NodeId, ObjectKind};

use super::selection::{Selection, control_id};
use crate::components::stage::{Stage, card};

/// They are keyed by title, so the coordinator's keep the focus from one transfer to the next.
pub(super) fn controls(grid: Memo<Grid>, stage: Stage) -> AnyView {
    let titles = move || grid.read().columns.iter().map(|it| it.title.clone()).collect::<Vec<_>>();
    let group = move |title: String| {
        let own = title.clone();
        let column =
            Memo::new(move |_| grid.read().columns.iter().find(|it| it.title == own).cloned());
        let nodes = Memo::new(move |_| column.get().map(|it| it.nodes).unwrap_or_default());
        // A still is stretched to its frame, so the position is in percent.
        let style = move || {
            let grid = grid.read();
            let (area, percent) = (grid.card_area(&column.get()?), 100.0 / grid.view.width);
            let (left, width) = (area.left * percent, area.width * percent);
            Some(format!("--left:{left:.2}%;width:{width:.2}%;height:{}px", grid.metrics.buttons))
        };
        view! {
            <div class="card-controls plays" style=style data-client=move || Some(column.get()?.badge?.color)>
                {card::controls(stage, nodes.into(), title)}
            </div>
        }
    };
    view! { <For each=titles key=String::clone children=group /> }.into_any()
}

pub(super) fn buttons(
    grid: Memo<Grid>,
    snapshot: Memo<Snapshot>,
    selection: Option<Selection>,
) -> AnyView {
    let columns =
        move || grid.read().columns.iter().map(|column| column.nodes.clone()).collect::<Vec<_>>();
    view! { <For each=columns key=Vec::clone children=move |nodes| button(grid, snapshot, selection, nodes) /> }.into_any()
}

fn button(
    grid: Memo<Grid>,
    snapshot: Memo<Snapshot>,
    selection: Option<Selection>,
    nodes: Vec<NodeId>,
) -> AnyView {
    let nodes = StoredValue::new(nodes);
    let style = move || {
        let grid = grid.read();
        let area = grid.card_area(grid.columns.iter().find(|it| it.nodes == *nodes.read_value())?);
        Some(Rect { height: area.height - grid.metrics.buttons, ..area }.style())
    };
    let name = move || {
        let (snapshot, nodes) = (snapshot.read(), nodes.read_value());
        nodes.iter().map(|node| describe(&snapshot, node)).collect::<Vec<_>>().join(". ")
    };
    let selectable = Memo::new(move |_| {
        selection.map(|it| it.selectable(&nodes.read_value())).unwrap_or_default()
    });
    let content = move || {
        let own = selectable.get();
        let Some((selection, first)) = selection.zip(own.first()) else {
            return view! { <span class="stage-card" role="img" aria-label=name style=style></span> }.into_any();
        };
        let is_selected = move || *selection.selected.read() == *selectable.read();
        let toggle = move |_| {
            selection
                .selected
                .set(untrack(|| if is_selected() { Vec::new() } else { selectable.get() }))
        };
        view! {
            <button
                class="stage-card"
                type="button"
                id=control_id(first)
                aria-label=name
                aria-expanded=move || selection.actions.map(|_| is_selected().to_string())
                style=style
                on:click=toggle
            ></button>
        }
        .into_any()
    };
    content.into_any()
}

/// Describes a node for screen readers.
fn describe(snapshot: &Snapshot, node: &NodeId) -> String {
    let names = &snapshot.emphasis.names;
    if let Some(client) = snapshot.client(node) {
        let mut parts = vec![format!("client {}", node.name())];
        for belief in &client.beliefs {
            let is_true = snapshot.is_belief_true(node, belief, snapshot.at_ms);
            let is_elected = belief.lease.object_kind() == Some(ObjectKind::Apiserver);
            let verb = match (is_true, is_elected) {
                (true, true) => "leads",
                (false, true) => "may still act as leader of",
                (true, false) => "holds",
                (false, false) => "wrongly believes it holds",
            };
            let token = match snapshot.emphasis.hides_tokens {
                true => String::new(),
                false => format!(" with token {}", client.token_for(belief)),
            };
            parts.push(format!("{verb} {}{token}", belief.lease.name()));
        }
        if let Some(majority) = &client.majority {
            let is_true = snapshot.has_majority(majority, snapshot.at_ms);
            let verb = if is_true { "holds" } else { "wrongly believes it holds" };
            parts.push(format!(
                "{verb} the lock on {} of {} servers",
                majority.n_locked, majority.n_servers
            ));
        }
        match &client.activity {
            Activity::Idle => {}
            Activity::Paused { .. } => {
                parts.push("paused".to_owned());
                parts.extend(client.last_read().map(|(_, value)| format!("remembers {value}")));
            }
            Activity::Waiting { on } => {
                parts.push(format!("waiting for a response from {}", names.short(on)))
            }
        }
        return parts.join(", ");
    }
    let title = match names.role(node) {
        Some(_) => names.title(node),
        None => format!("{} {}", node.object_kind().map_or("", role), node.name()),
    };
    let Some(object) = snapshot.object(node) else { return title };
    let state = match object.host.is_down() {
        true => "down".to_owned(),
        false => kinds::describe_state(object, snapshot),
    };
    match snapshot.emphasis.consequence(node) {
        Some(consequence) => {
            let lost = consequence.lost.as_ref().map_or(String::new(), |lost| format!("; {lost}"));
            format!("{title}: {state}{lost}; {}", consequence.label)
        }
        None => format!("{title}: {state}"),
    }
}
