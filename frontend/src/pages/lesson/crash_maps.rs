//! Each design's map, side by side, after the same crashes.

use frontend_core::layout::picture::Drawing;
use frontend_core::map::crashes;
use frontend_core::playback::Playback;
use frontend_core::simulation::SimulationError;
use frontend_core::stage::{Act, Control, Scene};
use leptos::html::Div;
use leptos::prelude::*;
use lessons::lesson::{Designs, Lesson, Map, Picture};
use protocol::ids::NodeId;
use script::{Script, Variant, parse};
use std::sync::Arc;

use crate::chunks::lazy_view;
use crate::components::diagram::observe::frame_of;
use crate::components::picture::{controls, picture};
use crate::components::stage::Stage;
use crate::room::context::InRoom;

type Run = Result<Playback, SimulationError>;

/// The learner injects the crash that is the last step of the designs' script. A room, whose presenter
/// may have only a clicker, starts with it.
pub(super) fn scripted(designs: Designs) -> AnyView {
    frame(lazy_view!(simulator, |designs: Designs| scripted_sides(&designs)))
}

fn scripted_sides(designs: &Designs) -> Option<AnyView> {
    let script = parse(&designs.script).ok()?;
    let has_crashed = RwSignal::new(use_context::<InRoom>().is_some());
    let sides = script.variants.iter().zip(&designs.maps).map(|(variant, map)| {
        let (script, id) = (script.clone(), variant.id.clone());
        let run = move |_: Option<&Run>| crashes::run_scripted(&script, &id, has_crashed.get());
        let run = Memo::new_with_compare(run, |_, _| true);
        design(variant.title.clone(), map.clone(), run.into(), None)
    });
    let crash = script.steps.last()?.title.clone();
    let view = view! {
        {sides.collect_view()}
        <p>
            <button class="button" class:primary=move || !has_crashed.get() type="button" data-single-press="" on:click=move |_| has_crashed.update(|it| *it = !*it)>
                {move || if has_crashed.get() { "Undo the crash".to_owned() } else { crash.clone() }}
            </button>
        </p>
    };
    Some(view.into_any())
}

/// A node that the learner crashes is down in every variant of the lesson.
pub(super) fn figure(script: Script, lesson: Arc<Lesson>) -> AnyView {
    frame(lazy_view!(simulator, |script: Script, lesson: Arc<Lesson>| content(&script, &lesson)))
}

fn frame(sides: AnyView) -> AnyView {
    view! {
        <section class="figure crash-maps" id="stage" aria-label="Both designs, simulated">{sides}</section>
    }
    .into_any()
}

fn content(script: &Script, lesson: &Lesson) -> AnyView {
    let crashed = RwSignal::new(Vec::new());
    let side = |variant: &Variant| {
        let Picture::Map(map) = lesson.focus_at(&variant.id, 1)?.picture.clone()? else {
            return None;
        };
        Some(side(script.clone(), variant.clone(), map, crashed))
    };
    let (sides, outages): (Vec<_>, Vec<_>) = script.variants.iter().filter_map(side).unzip();
    let n_designs = sides.len();
    let n_frozen = Memo::new(move |_| outages.iter().filter(|is_total| is_total.get()).count());
    let is_reached = move || n_frozen.get() == n_designs;
    let status = move || match (crashed.read().len(), n_frozen.get()) {
        (0, _) => "Crash any node. It goes down in both designs.".to_owned(),
        (n, _) if is_reached() => format!(
            "✓ It took you {n} crashes to stop the separate nodes. The shared node needs only one."
        ),
        (_, 0) => "An account's crash costs both designs the same.".to_owned(),
        _ => "The shared design is completely frozen. The other is still paying out.".to_owned(),
    };
    view! { {sides} <p class="serif" class:reached=is_reached role="status">{status}</p> }
        .into_any()
}

/// Also returns whether every transfer is stuck in this design.
fn side(
    script: Script,
    variant: Variant,
    map: Map,
    crashed: RwSignal<Vec<NodeId>>,
) -> (AnyView, Memo<bool>) {
    let (Variant { id, title, .. }, map) = (variant, StoredValue::new(map));
    let run = move |_: Option<&_>| crashes::run(&script, &id, &map.read_value(), &crashed.read());
    let run = Memo::new_with_compare(run, |_, _| true);
    let scene = move || {
        Scene::of_controls(
            map.read_value()
                .places
                .iter()
                .map(|place| {
                    let act = Act::toggling(false, crashed.read().contains(&place.node));
                    Control::on_card(act, place.node.name(), &place.title, place.node.clone())
                })
                .collect(),
        )
    };
    let toggle = move |node: NodeId| {
        crashed.update(|all| match all.contains(&node) {
            true => all.retain(|it| *it != node),
            false => all.push(node),
        })
    };
    let is_total = Memo::new(move |_| {
        run.read().as_ref().is_ok_and(|log| crashes::is_total_outage(&map.read_value(), log))
    });
    (design(title, map.get_value(), run.into(), Some(Stage::new(scene, toggle))), is_total)
}

/// One design's map at the end of its run. A `stage` puts its controls on the boxes.
fn design(title: String, map: Map, run: Signal<Run>, stage: Option<Stage>) -> AnyView {
    let canvas = NodeRef::<Div>::new();
    let (frame, name, map) = (frame_of(canvas), title.clone(), Picture::Map(map));
    let size = Signal::derive(move || frame.get().size);
    let drawing = Memo::new(move |_| {
        let Ok(log) = &*run.read() else { return Drawing::default() };
        Drawing::new(&map, log, &log.snapshot_at(log.len()), size.get())
    });
    view! {
        <figure class="stage" aria-label=title.clone()>
            <h2>{title.clone()}</h2>
            <div class="stage-room">
                {move || run.read().as_ref().err().map(|error| view! { <p role="alert">{format!("The simulation failed: {error}")}</p> })}
                <div class="stage-canvas" node_ref=canvas>
                    {picture(drawing, size)}
                    {stage.map(|stage| controls(drawing, stage))}
                </div>
            </div>
            <p class="sr-only" role="status">{move || format!("{name}: {}", drawing.read().tally)}</p>
        </figure>
    }
    .into_any()
}
