//! The sequence diagram: a column for each node, a row for each event, and cards with the present state.
//!
//! [`drawing`] renders the rows of the [`Grid`] as SVG, under the list of their [`events`]. The
//! [`cards`] are HTML, except in a drawing of a [`whole`] run.

use frontend_core::kinds::card::Moment;
use frontend_core::layout::columns::Column;
use frontend_core::layout::grid::cards::face;
use frontend_core::layout::grid::{Grid, Hosting, View};
use frontend_core::narration;
use frontend_core::playback::{Playback, Snapshot};
use frontend_core::wording::plain;
use leptos::html::Div;
use leptos::prelude::*;
use lessons::lesson::Picture;
use protocol::ids::NodeId;

use crate::client::lab_view::LabView;
use crate::client::lab_view::clock::Time;
use crate::components::inline_code::with_code;
use crate::components::stage::{Stage, card};

mod cards;
mod description;
pub(super) mod drawing;
mod events;
mod held;
mod history;
mod inspection;
mod menu;
pub(crate) mod observe;
pub(crate) mod selection;
pub(crate) mod whole;

use cards::Cards;
use inspection::Inspection;
use observe::{Frame, StillSize};
use selection::Selection;

/// Renders a step's picture at a width and a height. A page passes this in, so that pages without
/// pictures don't download their code.
pub(crate) type DrawPicture = Callback<PictureInputs, AnyView>;
pub(crate) type PictureInputs = (Signal<Playback>, Signal<Snapshot>, Signal<(f64, f64)>);

/// Context that lets a diagram's children point at its rows.
#[derive(Clone, Copy)]
pub(crate) struct Rows {
    grid: Memo<Grid>,
    inspection: Inspection,
}

/// Context that is told which event's row the reader has opened.
#[derive(Clone, Copy)]
pub(crate) struct SelectedEvent(pub(crate) RwSignal<Option<usize>>);

impl Rows {
    /// Marks the rows of these events, and scrolls to the first.
    pub(crate) fn mark(self, events: Vec<usize>) {
        self.inspection.mark(events);
    }

    /// The nodes of each column, with its left edge and its width as percentages.
    pub(crate) fn columns(self) -> Vec<(Vec<NodeId>, (f64, f64))> {
        let grid = self.grid.read();
        let percent = |px: f64| 100.0 * px / grid.view.width;
        let span = |it: &Column| (percent(it.x - it.width / 2.0), percent(it.width));
        grid.columns.iter().map(|column| (column.nodes.clone(), span(column))).collect()
    }

    pub(crate) fn is_empty(self) -> bool {
        self.grid.read().entries.is_empty()
    }

    /// The text of each marked row.
    pub(crate) fn marked(self) -> Vec<String> {
        let grid = self.grid.read();
        grid.entries.iter().filter(|it| it.is_marked).map(|it| it.text.clone()).collect()
    }
}

fn current_event(snapshot: &Snapshot) -> Option<String> {
    // The sentence for a request or a response quotes its token.
    let event = snapshot.spotlight.as_deref().filter(|_| !snapshot.emphasis.names.hides_tokens)?;
    Some(narration::sentence_with_code(event, &snapshot.emphasis.names))
}

/// Draws a log up to a snapshot, with a caption.
#[component]
pub(crate) fn Diagram(
    #[prop(into)] playback: Signal<Playback>,
    /// The state to draw, which must come from `playback`.
    #[prop(into)]
    snapshot: Signal<Snapshot>,
    /// Runs the countdowns. Without it, time stands still at the snapshot.
    #[prop(optional)]
    clock: Option<Signal<Time>>,
    /// Makes the cards selectable.
    #[prop(optional_no_strip)]
    selection: Option<Selection>,
    /// Gives the cards and the held messages their controls.
    #[prop(optional)]
    stage: Option<Stage>,
    /// Shows the step's picture, if it has one. The rows are then one click away.
    #[prop(optional)]
    picture: Option<DrawPicture>,
    /// Set if the page has a dock, in which a row opens its request.
    #[prop(optional)]
    lab_view: Option<LabView>,
    /// Whether another browser or program runs the clients.
    #[prop(optional)]
    has_remote_clients: bool,
    /// Replaces the default caption, which describes the current event.
    #[prop(optional, into)]
    caption: Signal<Option<String>>,
    /// Writes the default caption. A page that has none doesn't download the events' sentences.
    #[prop(default = current_event)]
    describe: fn(&Snapshot) -> Option<String>,
    /// What goes beside the caption.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let canvas_node = NodeRef::<Div>::new();
    let frame = observe::frame_of(canvas_node);
    let still = use_context::<StillSize>();
    let (is_still, is_whole) = (still.is_some(), matches!(still, Some(StillSize(_, None))));
    let inspection = Inspection::new(snapshot);
    let shown = Memo::new(move |_| inspection.snapshot().unwrap_or_else(|| snapshot.get()));
    if lab_view.is_some() {
        whole::set_on_screen(playback, shown);
        if let Some(SelectedEvent(selected)) = use_context() {
            Effect::new(move |_| selected.set(inspection.opened_event()));
        }
    }
    let has_moves =
        Memo::new(move |_| stage.is_some_and(|it| card::n_buttons_max(&it.controls.read()) > 0));
    let hosting = Memo::new(move |_| {
        Some(Hosting {
            is_simulated: lab_view?.shown_mode().is_simulated(),
            has_own_clients: !has_remote_clients,
        })
    });
    // While the learner makes moves, a frame that has grown keeps its height, so that the cards stay put.
    let reached = StoredValue::new((0, None, 0.0));
    let grid = Memo::new(move |_| {
        let Frame { size: (width, mut height), can_grow, .. } = frame.get();
        let has_controls = stage.is_some_and(|it| it.has_manual_delivery.get());
        let (hosting, reading) = (hosting.get(), inspection.reading());
        // The rows depend only on the events before the snapshot, which never change.
        let (log, shown) = (playback.read_untracked(), shown.read());
        if is_whole {
            return Grid::whole(&log, &shown, width);
        }
        let last_event = |cursor: usize| log.event(cursor.checked_sub(1)?).cloned();
        let (cursor, event, grown) = reached.get_value();
        let is_same_run = cursor <= shown.cursor && last_event(cursor) == event;
        if can_grow && has_moves.get() && is_same_run {
            height = height.max(grown);
        }
        let view = View { width, height, can_grow, has_controls, hosting, reading };
        let grid = Grid::new(&log, &shown, view);
        let grown = if can_grow { grid.view.height } else { 0.0 };
        reached.set_value((shown.cursor, last_event(shown.cursor), grown));
        grid
    });
    let time = Signal::derive(move || {
        let (cursor, at_ms) = shown.with(|shown| (shown.cursor, shown.at_ms));
        let is_present = cursor == snapshot.read().cursor;
        let running = clock.filter(|_| is_present).map(|clock| clock.get());
        let skipped_to_ms = running.map_or(u64::MAX, |time| time.skipped_to_ms);
        running
            .filter(|time| time.is_running)
            .unwrap_or(Time { skipped_to_ms, ..Time::still(at_ms) })
    });
    let faces = Memo::new(move |_| {
        let (grid, snapshot, time) = (grid.read(), shown.read(), time.get());
        let draining = snapshot.during_skip(time.skipped_to_ms);
        let snapshot = draining.as_ref().unwrap_or(&snapshot);
        let moment = Moment { snapshot, now_ms: time.now_ms, is_running: time.is_running };
        grid.columns.iter().map(|it| (it.clone(), face(&grid, it, moment))).collect::<Vec<_>>()
    });
    let picture_name = Memo::new(move |_| {
        let is_queue = *snapshot.read().emphasis.picture.as_ref()? == Picture::Queue;
        picture.map(|_| if is_queue { "queue" } else { "map" })
    });
    // The step whose rows the reader has asked for. The next step opens with its picture again.
    let rows_at = RwSignal::new(None);
    let shows_picture = Memo::new(move |_| {
        let wants_rows = rows_at.get() == Some(snapshot.read().emphasis.step_start);
        picture_name.get().is_some() && !wants_rows && inspection.snapshot().is_none()
    });
    let switch = move || {
        let name = picture_name.get().filter(|_| !is_still)?;
        let toggle = move |_| {
            let step_start = snapshot.read_untracked().emphasis.step_start;
            rows_at.set(shows_picture.get_untracked().then_some(step_start));
            inspection.follow();
        };
        let label = move || format!("Show {}", if shows_picture.get() { "sequence" } else { name });
        Some(
            view! { <button class="link-button stage-switch" type="button" on:click=toggle>{label}</button> },
        )
    };
    let caption = Memo::new(move |_| {
        let of_event = || describe(&snapshot.read()).filter(|_| !shows_picture.get());
        caption.get().or_else(of_event).unwrap_or_default()
    });
    provide_context(Rows { grid, inspection });
    let controls = move || {
        view! {
            {events::list(grid, frame, inspection, stage, lab_view)}
            {inspection.follow_button(playback, grid)}
        }
    };
    let description = is_still.then(|| match plain(&caption.read_untracked()) {
        text if text.is_empty() => "The lab before its first event.".to_owned(),
        text => text,
    });
    let canvas = move || match picture.filter(|_| shows_picture.get()) {
        Some(picture) => {
            let size = Signal::derive(move || frame.get().size);
            untrack(|| picture.run((playback, snapshot, size)))
        }
        None => untrack(|| {
            view! {
                {drawing::svg(grid, shown, Some(faces), description.clone())}
                {(!is_still).then(controls)}
            }
            .into_any()
        }),
    };
    let view_name = Memo::new(move |_| match shows_picture.get() {
        true => "picture",
        false if grid.read().visible().is_empty() => "empty",
        false => "rows",
    });
    let cards = Cards { grid, faces, snapshot: shown, selection, stage };
    view! {
        <figure class="stage" data-view=view_name>
            <div class=if is_whole { "stage-room whole" } else { "stage-room" }>
                <div class="stage-canvas" node_ref=canvas_node>{canvas}</div>
                {move || (!is_whole && !shows_picture.get()).then(|| untrack(|| cards.view()))}
                <div class="stage-end"></div>
            </div>
            {move || (!is_still && !shows_picture.get()).then(|| whole::on_demand(playback, shown))}
            {selection.map(menu::open_menu)}
            <figcaption>
                <p class="stage-caption"><span>{move || with_code(&caption.read())}</span></p>
                {switch}
                {children.map(|children| children())}
            </figcaption>
        </figure>
    }
}
