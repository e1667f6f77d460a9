//! The diagram: clients, objects and messages at the cursor.
//!
//! Renders the geometry from [`crate::layout::diagram`] as SVG. When the cursor steps forward, the
//! current event's request or response is animated once. Other jumps are instant, as is everything
//! under `prefers-reduced-motion`. Nodes that the current step or event does not involve fade, and
//! a label on each object names the damage that it suffered or prevented. At rest, a summary's
//! arrows and notes replace the latest messages.

use leptos::html::Figure;
use leptos::prelude::*;
use protocol::ids::{NodeId, ObjectKind};

use crate::components::diagram::context::{Context, DrawObject};
use crate::components::inline_code::with_code;
use crate::kinds;
use crate::layout::diagram as geometry;
use crate::layout::motion::ARRIVED;
use crate::narration;
use crate::playback::Snapshot;
use crate::playback::summary::Summary;
use crate::wording::{plain, role};

mod causes;
mod client;
pub(crate) mod context;
pub(crate) mod objects;
pub(crate) mod selection;
mod held_messages;
mod shared_host;
pub(crate) mod menu;
mod messages;
pub(crate) mod observe;
pub(crate) mod resting;
mod tags;

use causes::Selected;
use resting::Resting;
use selection::{DiagramState, Selection, Target};

/// Draws a snapshot as an SVG diagram with a caption.
#[component]
pub fn Diagram(
    /// The state to draw.
    #[prop(into)]
    snapshot: Signal<Snapshot>,
    /// The time for countdowns and durations: the real clock when live, otherwise the snapshot's.
    #[prop(into)]
    now_ms: Signal<f64>,
    /// Makes nodes and held messages selectable. Omit it for a read-only diagram.
    #[prop(optional)]
    selection: Option<Selection>,
    /// Replaces the default caption, which describes the current event.
    #[prop(optional, into)]
    caption_override: Signal<Option<String>>,
    /// What to show at rest. Without it, the diagram always shows the current event.
    #[prop(optional)]
    resting: Option<Resting>,
    /// Renders one object.
    draw_object: DrawObject,
) -> impl IntoView {
    let figure = NodeRef::<Figure>::new();
    let size = observe::size_of(figure);
    let progress = RwSignal::new(1.0);
    let has_arrived = Memo::new(move |_| progress.get() >= ARRIVED);
    let is_animating = Memo::new(move |_| progress.get() < 1.0);
    let selected_cause = RwSignal::new(None::<Selected>);
    let summary = Memo::new(move |_| {
        let summary = resting?.summary.get().filter(|_| !is_animating.get())?;
        // A selected cause can be the end of an earlier step, which has other numbers.
        selected_cause
            .read()
            .as_ref()
            .is_none_or(|selected| selected.summary == summary)
            .then_some(summary)
    });
    let (at_cursor, after_arrival) =
        (snapshot, observe::snapshot_after_arrival(snapshot, has_arrived));
    let or_at_rest = |moving: Signal<Snapshot>| -> Signal<Snapshot> {
        let shown = Memo::new(move |_| match &*summary.read() {
            Some(summary) => summary.apply_to(&at_cursor.read()),
            None => moving.get(),
        });
        shown.into()
    };
    let snapshot = or_at_rest(at_cursor);
    let layout = Memo::new(move |_| {
        let (width, height) = size.get();
        snapshot.with(|snapshot| geometry::layout(snapshot, width, height))
    });
    let focused = Memo::new(move |_| snapshot.with(Snapshot::focused_nodes));
    let context = Context { snapshot, layout, now_ms, focused };
    observe::animate(progress, at_cursor, layout);
    // Nodes show the previous snapshot until the animated message arrives.
    let nodes_context = Context { snapshot: or_at_rest(after_arrival.into()), ..context };
    let nodes = Memo::new(move |_| {
        layout.with(|layout| {
            layout.nodes.iter().map(|placed| placed.node.clone()).collect::<Vec<_>>()
        })
    });
    let place_marks = move || Some(resting?.explainer.get()?.place);
    let visible = messages::visible(context, summary, place_marks);
    let diagram = DiagramState { snapshot, layout, visible };
    let menus = selection.and_then(|selection| Some((selection, selection.menus?)));
    let caption = Memo::new(move |_| {
        let derived = || Some(summary.read().as_ref()?.caption.clone());
        let is_at_cause = selected_cause.read().is_some() && summary.read().is_none();
        caption_override.get().filter(|_| !is_at_cause).or_else(derived).unwrap_or_else(|| {
            snapshot.with(|snapshot| {
                let event = snapshot.spotlight.as_ref();
                event.map_or(String::new(), |event| narration::sentence_with_code(event))
            })
        })
    });
    let violation =
        Memo::new(move |_| snapshot.with(|snapshot| snapshot.violations.last().cloned()));
    let view_box =
        move || layout.with(|layout| format!("0 0 {:.1} {:.1}", layout.width, layout.height));
    let pixels =
        move || layout.with(|layout| (layout.width * layout.zoom, layout.height * layout.zoom));
    view! {
        <figure class="stage" node_ref=figure>
            <div class="stage-room">
            <svg
                class="stage-drawing"
                viewBox=view_box
                width=move || pixels().0
                height=move || pixels().1
                role="group"
                aria-roledescription="diagram"
                aria-label=move || {
                    if nodes.with(Vec::is_empty) { "An empty lab.".to_owned() } else { plain(&caption.read()) }
                }
            >
                <Patterns />
                <messages::PastMessages visible />
                <messages::ActivePaths visible progress />
                <shared_host::SharedHosts context=nodes_context />
                <For each=move || nodes.get() key=|node| node.clone() let:node>
                        <Node node context=nodes_context selection=selection draw_object />
                </For>
                <messages::ActiveTips visible progress />
                <messages::MessageLabels visible />
                <tags::Tags context=nodes_context />
                {menus.map(|(selection, menus)| (menus.message_controls)(diagram, selection))}
            </svg>
            <Show when=move || nodes.with(Vec::is_empty)>
                <p class="stage-empty">
                    "No events yet. Clients and Durable Objects appear here as they act."
                </p>
            </Show>
            {menus.map(|(selection, menus)| (menus.open)(diagram, selection, menus.actions))}
            </div>
            <figcaption>
                <p class="stage-caption">

                        {move || with_code(&caption.read())}
                        {move || violation.get().map(|sentence| view! {
                            <span class="stage-broken">
                                <span aria-hidden="true">"✕ "</span>
                                {with_code(&sentence)}
                            </span>
                        })}
                </p>
                {resting.map(|resting| cause_list(resting, summary, selected_cause))}
            </figcaption>
        </figure>
    }
}

fn cause_list(
    resting: Resting,
    summary: Memo<Option<Summary>>,
    selected: RwSignal<Option<Selected>>,
) -> AnyView {
    Effect::new(move |_| {
        let cursor = resting.cursor.get();
        if selected.read_untracked().as_ref().is_some_and(|selected| selected.cursor != cursor) {
            selected.set(None);
        }
    });
    let inputs = causes::Inputs { summary, selected, on_seek: resting.on_seek };
    let content = move || match resting.explainer.get() {
        Some(explainer) => (explainer.list)(inputs),
        None if resting.is_loading.get() => {
            view! { <p class="chunk-status" aria-busy="true" hidden></p> }.into_any()
        }
        None => ().into_any(),
    };
    content.into_any()
}

/// The hatch patterns. Their IDs are global to the page, so every diagram defines the same ones.
#[component]
fn Patterns() -> impl IntoView {
    view! {
        <defs>
            <pattern id="hatch" width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
                <line class="hatch" x1="0" y1="0" x2="0" y2="7" />
            </pattern>
            <pattern id="hatch-doubt" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
                <rect class="hatch-doubt-ground" width="6" height="6" />
                <line class="hatch-doubt" x1="1" y1="0" x2="1" y2="6" />
            </pattern>
        </defs>
    }
}

/// Positions a node and adds its hit target. The drawing itself depends on the node's kind.
#[component]
fn Node(
    node: NodeId,
    context: Context,
    selection: Option<Selection>,
    draw_object: DrawObject,
) -> impl IntoView {
    let Context { layout, focused, snapshot, .. } = context;
    let frame = {
        let node = node.clone();
        Memo::new(move |_| layout.with(|layout| layout.frame(&node)))
    };
    let transform = move || {
        frame.get().map_or(String::new(), |frame| {
            format!("transform:translate({:.1}px,{:.1}px)", frame.middle.x, frame.middle.y)
        })
    };
    let is_dim = {
        let node = node.clone();
        move || focused.with(|nodes| !nodes.is_empty() && !nodes.contains(&node))
    };
    let tone = {
        let node = node.clone();
        move || snapshot.with(|snapshot| Some(snapshot.emphasis.consequence(&node)?.tone.class()))
    };
    let name = {
        let node = node.clone();
        move || snapshot.with(|snapshot| accessible_name(snapshot, &node))
    };
    let target = Target::Node(node.clone());
    let id = selection.map(|_| target.control_id());
    // A node without actions is an image, not a button.
    let is_selectable = {
        let target = target.clone();
        Memo::new(move |_| {
            selection.is_some_and(|selection| selection.is_selectable.run(target.clone()))
        })
    };
    let is_selected = {
        let target = target.clone();
        Memo::new(move |_| selection.is_some_and(|selection| selection.is_selected(&target)))
    };
    let has_menu = selection.is_some_and(|selection| selection.menus.is_some());
    let toggle = move || {
        if let (Some(selection), true) = (selection, is_selectable.get_untracked()) {
            selection.toggle(&target);
        }
    };
    let on_key = {
        let toggle = toggle.clone();
        move |event: leptos::ev::KeyboardEvent| selection::on_key(&event, &toggle)
    };
    let inner = match &node {
        NodeId::Client(_) => {
            view! { <client::ClientNode node=node.clone() context frame /> }.into_any()
        }
        NodeId::Object(kind, _) => draw_object(node.clone(), *kind, context, frame),
        // The lab contains the other nodes and is not drawn.
        NodeId::Lab => ().into_any(),
    };
    view! {
        <g
            class="node"
            class:dim=is_dim
            class:offers=move || is_selectable.get()
            class:taken=move || is_selected.get()
            data-tone=tone
            style=transform
        >
            <g aria-hidden="true">{inner}</g>
            // The drawing is hidden from screen readers, because this label is more descriptive.
            <rect
                class="hit"
                id=id
                role=move || if is_selectable.get() { "button" } else { "img" }
                tabindex=move || is_selectable.get().then_some("0")
                aria-label=name
                aria-expanded=move || (has_menu && is_selectable.get()).then(|| is_selected.get().to_string())
                on:click=move |_| toggle()
                on:keydown=on_key
                x=move || frame.get().map_or(0.0, |frame| -frame.width / 2.0)
                y=move || frame.get().map_or(0.0, |frame| -frame.height / 2.0)
                width=move || frame.get().map_or(0.0, |frame| frame.width)
                height=move || frame.get().map_or(0.0, |frame| frame.height)
            />
        </g>
    }
}

/// Describes a node for screen readers.
fn accessible_name(snapshot: &Snapshot, node: &NodeId) -> String {
    use crate::playback::Activity;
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
            let token = client.token_for(belief);
            parts.push(format!("{verb} {} with token {token}", belief.lease.name()));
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
            Activity::Paused { .. } => parts.push("paused".to_owned()),
            Activity::Waiting { on } => {
                parts.push(format!("waiting for a response from {}", on.name()))
            }
        }
        return parts.join(", ");
    }
    let title = format!("{} {}", node.object_kind().map_or("", role), node.name());
    let Some(object) = snapshot.object(node) else { return title };
    let state = match object.host.is_down() {
        true => "down".to_owned(),
        false => kinds::describe_state(object, snapshot.at_ms),
    };
    match snapshot.emphasis.consequence(node) {
        Some(consequence) => {
            let lost = consequence.lost.as_ref().map_or(String::new(), |lost| format!("; {lost}"));
            format!("{title}: {state}{lost}; {}", consequence.label)
        }
        None => format!("{title}: {state}"),
    }
}
