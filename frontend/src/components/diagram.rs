//! The stage: actors, objects and messages as they stand at the cursor.
//!
//! A figure of SVG over the geometry of [`crate::layout::diagram`]. The half-way that the
//! event in the spotlight stands for is played once when the cursor goes one step
//! forward; every other jump, and every jump for those who asked for less motion, is
//! instant, with the spotlight as the mark of what changed.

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
use crate::wording::{plain, role};

mod client;
pub(crate) mod context;
pub(crate) mod objects;
pub(crate) mod selection;
mod held_messages;
mod shared_host;
pub(crate) mod menu;
mod messages;
pub(crate) mod observe;
mod verdict;

use selection::{Picture, Selection, Target};

/// The stage: actors, objects and messages as they stand at the cursor.
#[component]
pub fn Diagram(
    /// How things stand.
    #[prop(into)]
    snapshot: Signal<Snapshot>,
    /// The time that rings and spans are counted by: live the real clock, else the
    /// scene's own.
    #[prop(into)]
    now_ms: Signal<f64>,
    /// What the reader can take hold of; nothing for a picture that is only looked at.
    #[prop(optional)]
    hold: Option<Selection>,
    /// What the sentence below it says instead of what has happened last.
    #[prop(optional, into)]
    point: Signal<Option<String>>,
    /// What an object looks like.
    draw_object: DrawObject,
) -> impl IntoView {
    let figure = NodeRef::<Figure>::new();
    let size = observe::size_of(figure);
    let layout = Memo::new(move |_| {
        let (width, height) = size.get();
        snapshot.with(|snapshot| geometry::layout(snapshot, width, height))
    });
    let spotlit = Memo::new(move |_| snapshot.with(Snapshot::spotlit_nodes));
    let context = Context { snapshot, layout, now_ms, spotlit };
    let progress = observe::progress(snapshot, layout);
    let has_arrived = Memo::new(move |_| progress.get() >= ARRIVED);
    // Nothing changes before the message that changes it has arrived.
    let nodes_context =
        Context { snapshot: observe::arrived(snapshot, has_arrived).into(), ..context };
    let nodes = Memo::new(move |_| {
        layout.with(|layout| {
            layout.nodes.iter().map(|placed| placed.node.clone()).collect::<Vec<_>>()
        })
    });
    let shown = messages::shown(context);
    let picture = Picture { snapshot, layout, shown };
    let menus = hold.and_then(|hold| Some((hold, hold.menus?)));
    let caption = Memo::new(move |_| {
        point.get().unwrap_or_else(|| {
            snapshot.with(|snapshot| {
                let event = snapshot.spotlight.as_ref();
                event.map_or(String::new(), |event| narration::marked(event))
            })
        })
    });
    let broken = Memo::new(move |_| snapshot.with(|snapshot| snapshot.broken.last().cloned()));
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
                <Marks />
                <shared_host::Machines context=nodes_context />
                <messages::PastMessages shown />
                <messages::LiveWays shown progress />
                <For each=move || nodes.get() key=|node| node.clone() let:node>
                    <Node node context=nodes_context hold draw_object />
                </For>
                <messages::LiveEnds shown progress />
                <messages::Words shown />
                <verdict::VerdictWords context has_arrived />
                {menus.map(|(hold, menus)| (menus.letters)(picture, hold))}
            </svg>
            <Show when=move || nodes.with(Vec::is_empty)>
                <p class="stage-empty">
                    "No events yet. Clients and Durable Objects appear here as they act."
                </p>
            </Show>
            {menus.map(|(hold, menus)| (menus.open)(picture, hold, menus.acts))}
            </div>
            <figcaption class="stage-caption">
                <Show when=move || !caption.with(String::is_empty)>
                    <span>
                        {move || with_code(&caption.read())}
                        {move || broken.get().map(|sentence| view! {
                            <span class="stage-broken">
                                <span aria-hidden="true">"✕ "</span>
                                {with_code(&sentence)}
                            </span>
                        })}
                    </span>
                </Show>
            </figcaption>
        </figure>
    }
}

/// Patterns and arrow heads. Their names are page-wide, and every stage has the same.
#[component]
fn Marks() -> impl IntoView {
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

/// One node: what is common to all kinds, around what is special to its own.
#[component]
fn Node(
    node: NodeId,
    context: Context,
    hold: Option<Selection>,
    draw_object: DrawObject,
) -> impl IntoView {
    let Context { layout, spotlit, snapshot, .. } = context;
    let frame = {
        let node = node.clone();
        Memo::new(move |_| layout.with(|layout| layout.frame(&node)))
    };
    let place = move || {
        frame.get().map_or(String::new(), |frame| {
            format!("transform:translate({:.1}px,{:.1}px)", frame.middle.x, frame.middle.y)
        })
    };
    let is_dim = {
        let node = node.clone();
        move || spotlit.with(|nodes| !nodes.is_empty() && !nodes.contains(&node))
    };
    let name = {
        let node = node.clone();
        move || snapshot.with(|snapshot| accessible_name(snapshot, &node))
    };
    let thing = Target::Node(node.clone());
    let id = hold.map(|_| thing.control_id());
    // What nothing can be done to is part of the picture, and nothing to press.
    let offers = {
        let thing = thing.clone();
        Memo::new(move |_| hold.is_some_and(|hold| hold.offers.run(thing.clone())))
    };
    let is_taken = {
        let thing = thing.clone();
        Memo::new(move |_| hold.is_some_and(|hold| hold.is_taken(&thing)))
    };
    let has_menu = hold.is_some_and(|hold| hold.menus.is_some());
    let take = move || {
        if let (Some(hold), true) = (hold, offers.get_untracked()) {
            hold.toggle(&thing);
        }
    };
    let on_key = {
        let take = take.clone();
        move |event: leptos::ev::KeyboardEvent| selection::on_key(&event, &take)
    };
    let inner = match &node {
        NodeId::Client(_) => {
            view! { <client::ClientNode node=node.clone() context frame /> }.into_any()
        }
        NodeId::Object(kind, _) => draw_object(node.clone(), *kind, context, frame),
        // It is where everybody else stands, not one of them.
        NodeId::Lab => ().into_any(),
    };
    view! {
        <g
            class="node"
            class:dim=is_dim
            class:offers=move || offers.get()
            class:taken=move || is_taken.get()
            style=place
        >
            <g aria-hidden="true">{inner}</g>
            // It has no text of its own: its name says more than the picture does.
            <rect
                class="hit"
                id=id
                role=move || if offers.get() { "button" } else { "img" }
                tabindex=move || offers.get().then_some("0")
                aria-label=name
                aria-expanded=move || (has_menu && offers.get()).then(|| is_taken.get().to_string())
                on:click=move |_| take()
                on:keydown=on_key
                x=move || frame.get().map_or(0.0, |frame| -frame.width / 2.0)
                y=move || frame.get().map_or(0.0, |frame| -frame.height / 2.0)
                width=move || frame.get().map_or(0.0, |frame| frame.width)
                height=move || frame.get().map_or(0.0, |frame| frame.height)
            />
        </g>
    }
}

/// What a screen reader says of a node.
fn accessible_name(snapshot: &Snapshot, node: &NodeId) -> String {
    use crate::playback::Activity;
    if let Some(client) = snapshot.client(node) {
        let mut words = vec![format!("client {}", node.name())];
        for belief in &client.beliefs {
            let is_true = snapshot.is_true(node, belief, snapshot.at_ms);
            let is_elected = belief.lease.object_kind() == Some(ObjectKind::Apiserver);
            let how = match (is_true, is_elected) {
                (true, true) => "leads",
                (false, true) => "may still act as leader of",
                (true, false) => "holds",
                (false, false) => "wrongly believes it holds",
            };
            words.push(format!("{how} {} with token {}", belief.lease.name(), belief.token));
        }
        if let Some(majority) = &client.majority {
            let is_true = snapshot.has_majority(majority, snapshot.at_ms);
            let how = if is_true { "holds" } else { "wrongly believes it holds" };
            words.push(format!(
                "{how} the lock on {} of {} servers",
                majority.n_locked, majority.n_servers
            ));
        }
        match &client.activity {
            Activity::Idle => {}
            Activity::Paused { .. } => words.push("paused".to_owned()),
            Activity::Waiting { on } => {
                words.push(format!("waiting for a response from {}", on.name()))
            }
        }
        return words.join(", ");
    }
    let title = format!("{} {}", node.object_kind().map_or("", role), node.name());
    let Some(object) = snapshot.object(node) else { return title };
    let state = match object.condition.is_down() {
        true => "down".to_owned(),
        false => kinds::state(object, snapshot.at_ms),
    };
    format!("{title}: {state}")
}
