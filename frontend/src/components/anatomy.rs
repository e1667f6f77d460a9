//! The first lesson's diagram: the inside of one Durable Object, with its Worker and clients.

mod state;

use frontend_core::wording::plain;
use leptos::html::Div;
use leptos::prelude::*;

use super::diagram::observe;
use super::inline_code::with_code;
pub(crate) use state::Anatomy;
use state::{Instance, Notes};

/// The drawing's height and range of widths, in diagram pixels.
const HEIGHT: f64 = 388.0;
const WIDTH_MIN: f64 = 430.0;
const WIDTH_MAX: f64 = 600.0;
const ZOOM_MAX: f64 = 1.45;

/// Draws an [`Anatomy`] as an SVG diagram with a caption.
#[component]
pub(crate) fn AnatomyDiagram(#[prop(into)] anatomy: Signal<Anatomy>) -> impl IntoView {
    let room = NodeRef::<Div>::new();
    let frame = observe::frame_of(room);
    let zoom = move || {
        let (width, height) = frame.get().size;
        (width / WIDTH_MIN).min(height / HEIGHT).clamp(0.2, ZOOM_MAX)
    };
    let width = move || (frame.get().size.0 / zoom()).clamp(WIDTH_MIN, WIDTH_MAX).floor();
    let caption = move || anatomy.with(|anatomy| anatomy.caption.clone());
    view! {
        <figure class="stage anatomy">
            <div class="stage-room" node_ref=room>
                <svg
                    class="stage-drawing"
                    viewBox=move || format!("0 0 {} {HEIGHT}", width())
                    width=move || (width() * zoom() * frame.get().scale).floor()
                    height=move || (HEIGHT * zoom() * frame.get().scale).floor()
                    role="img"
                    aria-label=move || anatomy.with(describe)
                >
                    {move || anatomy.with(|anatomy| draw(anatomy, width()))}
                </svg>
            </div>
            <figcaption class="stage-caption">
                <span>{move || with_code(&caption())}</span>
            </figcaption>
        </figure>
    }
}

/// Describes the drawing for screen readers.
fn describe(anatomy: &Anatomy) -> String {
    let object = &anatomy.objects[anatomy.shown];
    format!(
        "Requests pass through a Worker and the input gate of Durable Object {}, and responses \
         leave through its output gate. Memory: {}. Storage: {}. {}",
        object.name,
        memory(object),
        storage(object),
        plain(&anatomy.caption)
    )
}

fn memory(object: &Instance) -> String {
    let has_field = object.is_running && !object.is_editor;
    if has_field { format!("hits = {}", object.hits) } else { "empty".to_owned() }
}

fn storage(object: &Instance) -> String {
    match (&object.holder, object.views) {
        (Some(holder), _) => format!("holder = {holder}, alarm set"),
        (None, Some(views)) => format!("views = {views}"),
        (None, None) if object.is_editor => "no holder".to_owned(),
        (None, None) => "empty".to_owned(),
    }
}

/// Collects shapes in painting order. Each is centered on its `x`.
#[derive(Default)]
struct Canvas(Vec<AnyView>);

impl Canvas {
    fn rect(&mut self, class: &'static str, x: f64, top: f64, width: f64, height: f64) {
        let left = x - width / 2.0;
        self.0.push(
            view! { <rect class=class x=left y=top width=width height=height rx="9" /> }.into_any(),
        );
    }

    fn text(&mut self, class: &'static str, x: f64, baseline: f64, text: &str) {
        let text = text.to_owned();
        self.0.push(
            view! { <text class=class x=x y=baseline text-anchor="middle">{text}</text> }
                .into_any(),
        );
    }

    /// A vertical arrow.
    fn arrow(&mut self, x: f64, from: f64, to: f64) {
        let barb = (from - to).signum() * 6.0;
        let path = format!("M{x} {from}V{to}m-5 {barb}l5 {} 5 {barb}", -barb);
        self.0.push(view! { <path class="flow" d=path /> }.into_any());
    }

    /// A box with a title and one line below it.
    fn card(&mut self, class: &'static str, x: f64, top: f64, width: f64, title: &str, line: &str) {
        self.rect(class, x, top, width, 44.0);
        self.text("title", x, top + 18.0, title);
        self.text("quiet", x, top + 36.0, line);
    }
}

fn draw(anatomy: &Anatomy, width: f64) -> Vec<AnyView> {
    let (notes, object) = (&anatomy.notes, &anatomy.objects[anatomy.shown]);
    let (middle, column) = (width / 2.0, ((width - 34.0) / 2.0).floor());
    let (left, right) = (middle - 5.0 - column / 2.0, middle + 5.0 + column / 2.0);
    let mut canvas = Canvas::default();

    // The clients share one box, so that neither gate appears to belong to one of them.
    canvas.rect("piece", middle, 2.0, width - 24.0, 44.0);
    for (name, baseline) in [("A", 20.0), ("B", 38.0)] {
        let status = notes.clients.iter().find(|(client, _)| client == name);
        let (class, status) = status.map_or(("quiet", "is idle"), |(_, status)| ("title", status));
        canvas.text(class, middle, baseline, &format!("Client {name} {status}"));
    }
    canvas.arrow(left, 46.0, 61.0);
    canvas.arrow(right, 62.0, 47.0);
    let target = notes.target.as_ref().unwrap_or(&object.name);
    canvas.rect("piece", middle, 62.0, width - 24.0, 28.0);
    canvas.text("title", left, 81.0, "Worker");
    canvas.text("mono", right, 81.0, &format!("idFromName(\"{target}\")"));

    canvas.rect(
        if object.is_running { "enclosure" } else { "enclosure resting" },
        middle,
        150.0,
        width - 4.0,
        156.0,
    );
    draw_gates(&mut canvas, notes, left, right, column);
    let instance = match (object.is_running, object.generation) {
        (true, generation) => format!("instance {generation}"),
        (false, 0) => "no instance yet".to_owned(),
        (false, _) if notes.has_crashed => "crashed".to_owned(),
        (false, _) => "not running".to_owned(),
    };
    canvas.text("title", middle, 189.0, &format!("Durable Object {} · {instance}", object.name));

    canvas.rect("piece inferred", left, 200.0, column, 96.0);
    canvas.text("quiet", left, 221.0, "Memory");
    canvas.text("mono value", left, 252.0, &memory(object));
    canvas.text("warning", left, 282.0, notes.memory);
    canvas.rect(if notes.is_harmed { "piece harm" } else { "piece" }, right, 200.0, column, 96.0);
    canvas.text("quiet", right, 221.0, "Storage");
    canvas.text(
        if object.holder.is_some() { "mono" } else { "mono value" },
        right,
        252.0,
        &storage(object),
    );
    canvas.text(if notes.is_harmed { "harm" } else { "protection" }, right, 282.0, &notes.storage);

    let service = match &notes.flushing {
        Some(client) => Some(format!("{client} awaits fetch()")),
        None => notes.has_flushed.then(|| "fetch() has returned".to_owned()),
    };
    let others =
        anatomy.objects.iter().filter(|other| other.generation > 0 && other.name != object.name);
    let n_places = if service.is_some() || notes.has_alarm_fired { 1 } else { 2 };
    for (other, x) in others.zip([left, right]).take(n_places) {
        let class = if *target == other.name { "piece" } else { "piece resting" };
        canvas.card(
            class,
            x,
            322.0,
            column,
            &format!("Durable Object {}", other.name),
            &storage(other),
        );
    }
    if let Some(status) = service {
        canvas.arrow(right, 306.0, 321.0);
        canvas.card("piece inferred", right, 322.0, column, "Analytics service", &status);
    } else if notes.has_alarm_fired {
        canvas.arrow(right, 322.0, 307.0);
        canvas.card("piece", right, 322.0, column, "Alarm", "fires, and calls alarm()");
    }
    canvas.text("quiet", middle, 383.0, "Dashed: illustrated, not reported by the runtime");
    canvas.0
}

/// Draws both gates on the object's top edge, each with the message that it holds.
fn draw_gates(canvas: &mut Canvas, notes: &Notes, left: f64, right: f64, column: f64) {
    canvas.arrow(left, 90.0, 136.0);
    canvas.arrow(right, 137.0, 91.0);
    let overtaking =
        notes.overtaking.as_ref().map(|client| format!("{client} enters during fetch()"));
    for (name, x, held, passing) in
        [("Input", left, &notes.at_input, overtaking), ("Output", right, &notes.at_output, None)]
    {
        let (class, state) = match held {
            Some(_) if name == "Input" => ("piece inferred closed", "was closed"),
            Some(_) => ("piece inferred closed", "closed"),
            None => ("piece inferred", "open"),
        };
        canvas.rect(class, x, 137.0, 190.0, 26.0);
        canvas.text("title", x, 155.0, &format!("{name} gate: {state}"));
        if let Some(message) = held.as_ref().or(passing.as_ref()) {
            canvas.rect("label", x, 102.0, column, 22.0);
            canvas.text(if held.is_some() { "protection" } else { "warning" }, x, 118.0, message);
        }
    }
}
