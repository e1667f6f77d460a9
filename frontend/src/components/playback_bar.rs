//! The fixed playback bar: Back, Next and Play buttons, and a scrubber with chapter markers.
//!
//! The scrubber is both a range input over the events and a list of chapter buttons. All chapters
//! have the same width, however many events they contain.

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;

use super::diagram::selection;
use super::icon::Icon;
use super::keys::KeyAction;
use crate::narration;
use crate::playback::Playback;
use crate::session::Session;
use crate::session::steps::Press;

/// The DOM ID of the Next button.
pub(crate) const NEXT_BUTTON: &str = "next-button";

/// The number of range input positions per chapter.
const POSITIONS_PER_CHAPTER: f64 = 1_000.0;

/// Context that handles Back before the first step, where the button is otherwise disabled.
#[derive(Clone, Copy)]
pub(crate) struct BackFromStart(pub(crate) Callback<()>);

/// The playback controls for a session.
#[component]
pub(crate) fn PlaybackBar(
    session: Session,
    /// The chapter titles, from the first step to the debrief.
    #[prop(into)]
    chapters: Signal<Vec<String>>,
    /// Whether the fault tray is open.
    tray: RwSignal<bool>,
    /// Called when the user presses Next.
    #[prop(into)]
    on_next: Callback<()>,
    /// The Next button's label while a question is open.
    #[prop(into)]
    ask_label: Signal<&'static str>,
    /// The Next button's label after the last step.
    #[prop(default = "Next")]
    end_label: &'static str,
) -> impl IntoView {
    let press = Memo::new(move |_| session.next_press());
    let back_from_start = use_context::<BackFromStart>();
    let back = move |_| match back_from_start {
        Some(BackFromStart(back_from_start)) if session.step.get_untracked() == 0 => {
            back_from_start.run(())
        }
        _ => session.back(),
    };
    let is_running = move || press.get() == Press::Wait;
    let awaits_answer = move || matches!(press.get(), Press::Ask | Press::Answer(_));
    let next_label = move || match press.get() {
        Press::Continue => "Continue",
        Press::Wait => "Running…",
        Press::Ask | Press::Answer(_) => ask_label.get(),
        Press::Show(step) if step > session.n_steps() => end_label,
        _ if session.step.get() == 0 => "Start",
        _ => "Next",
    };
    view! {
        <footer class="transport" aria-label="Playback">
            <div class="transport-buttons">
                <button
                    class="button"
                    type="button"
                    data-testid="back"
                    disabled=move || session.step.get() == 0 && back_from_start.is_none()
                    on:click=back
                >
                    <Icon name="back" />
                    <span>"Back"</span>
                </button>
                <button
                    class="button primary"
                    type="button"
                    id=NEXT_BUTTON
                    data-testid="next"
                    data-running=move || is_running().then_some("")
                    data-walking=move || session.is_playing().then_some("")
                    data-waits=move || awaits_answer().then_some("")
                    data-by-hand=move || session.awaits_manual_delivery(session.step.get()).then_some("")
                    aria-disabled=move || is_running().to_string()
                    on:click=move |_| on_next.run(())
                >
                    <span>{next_label}</span>
                    <Icon name="next" />
                </button>
                <button
                    class="button"
                    type="button"
                    data-testid="play"
                    aria-pressed=move || session.autoplay.get().to_string()
                    on:click=move |_| session.toggle_autoplay()
                >
                    {move || {
                        if session.autoplay.get() {
                            view! { <Icon name="pause" /> }
                        } else {
                            view! { <Icon name="play" /> }
                        }
                    }}
                    <span>{move || if session.autoplay.get() { "Pause" } else { "Play" }}</span>
                </button>
            </div>
            <Scrubber session=session chapters=chapters />
            <div class="transport-more">
                {move || {
                    let has_previous_run = session.step.get() == 0 && session.previous_run.read().is_some();
                    if has_previous_run {
                        view! {
                            <button
                                class="button"
                                type="button"
                                data-testid="take-back"
                                on:click=move |_| session.undo_start_over()
                            >
                                <Icon name="back" />
                                <span>"Back to previous run"</span>
                            </button>
                        }
                            .into_any()
                    } else {
                        view! {
                            <button
                                class="button"
                                type="button"
                                data-testid="again"
                                title="Restart from the beginning in a new lab"
                                on:click=move |_| session.start_over()
                            >
                                <Icon name="again" />
                                <span>"Start over"</span>
                            </button>
                        }
                            .into_any()
                    }
                }}
                <button
                    class="button"
                    type="button"
                    id="tray-button"
                    data-testid="break"
                    aria-expanded=move || tray.get().to_string()
                    aria-controls="fault-tray"
                    on:click=move |_| tray.update(|open| *open = !*open)
                >
                    <Icon name="bolt" />
                    <span>"Inject faults"</span>
                </button>
            </div>
        </footer>
    }
}

/// Handles the playback and diagram-focus shortcuts, and ignores other actions.
pub(crate) fn handle_playback_key(session: Session, action: KeyAction) {
    let cursor = session.cursor.get_untracked();
    match action {
        KeyAction::Back => session.back(),
        KeyAction::NextEvent => session.show_event(cursor + 1),
        KeyAction::PreviousEvent => session.show_event(cursor.saturating_sub(1)),
        KeyAction::Play => session.toggle_autoplay(),
        KeyAction::First => session.show_step(0),
        KeyAction::Last => session.show_newest(),
        KeyAction::Chapter(step) => session.show_step(step),
        KeyAction::FocusDiagram => selection::focus_first(),
        _ => {}
    }
}

#[component]
fn Scrubber(session: Session, chapters: Signal<Vec<String>>) -> impl IntoView {
    let n_stops = Memo::new(move |_| chapters.with(Vec::len).max(1));
    let position = Memo::new(move |_| position(session));
    let percent = move |stop: f64| format!("{:.3}%", 100.0 * stop / n_stops.get() as f64);
    let value_text = move || {
        let cursor = session.cursor.get();
        session.playback.with(|log| {
            let event = cursor.checked_sub(1).and_then(|index| log.event(index));
            let text = event.map_or("no events yet".to_owned(), narration::sentence);
            format!("event {cursor} of {}: {text}", log.len())
        })
    };
    let on_input = move |event: web_sys::Event| {
        let target = event.target().and_then(|target| target.dyn_into().ok());
        if let Some(range) = target.map(|input: web_sys::HtmlInputElement| input.value_as_number())
        {
            session.show_event(cursor_at(session, range / POSITIONS_PER_CHAPTER));
        }
    };
    let on_key = move |event: web_sys::KeyboardEvent| {
        let cursor = session.cursor.get_untracked();
        let n = match event.key().as_str() {
            "ArrowRight" | "ArrowUp" => cursor + 1,
            "ArrowLeft" | "ArrowDown" => cursor.saturating_sub(1),
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        session.show_event(n.min(session.playback.with_untracked(Playback::len)));
    };
    view! {
        <div class="scrubber">
            <div class="scrubber-line" aria-hidden="true">
                <i style:width=move || percent(session.n_run.get() as f64) class="run"></i>
                <i style:width=move || percent(position.get()) class="seen"></i>
                <b style:left=move || percent(position.get())></b>
            </div>
            <input
                type="range"
                class="scrubber-range"
                aria-label="Position in the recording"
                aria-valuetext=value_text
                min="0"
                max=move || n_stops.get() as f64 * POSITIONS_PER_CHAPTER
                prop:value=move || position.get() * POSITIONS_PER_CHAPTER
                on:input=on_input
                on:keydown=on_key
            />
            <ol class="chapters" data-testid="chapters">
                {move || {
                    chapters
                        .get()
                        .into_iter()
                        .enumerate()
                        .map(|(index, title)| chapter(session, n_stops, index + 1, title))
                        .collect_view()
                }}
            </ol>
        </div>
    }
}

fn chapter(session: Session, n_stops: Memo<usize>, stop: usize, title: String) -> AnyView {
    let state = Memo::new(move |_| {
        let is_debrief = stop == n_stops.get();
        let reached = if is_debrief { stop - 1 } else { stop };
        if session.step.get() == stop {
            "current"
        } else if session.n_run.get() >= reached {
            "run"
        } else {
            "ahead"
        }
    });
    view! {
        <li style:left=move || format!("{:.3}%", 100.0 * stop as f64 / n_stops.get() as f64)>
            <button
                type="button"
                class="chapter"
                data-state=move || state.get()
                disabled=move || state.get() == "ahead"
                aria-current=move || (state.get() == "current").then_some("step")
                title=title.clone()
                on:click=move |_| session.show_step(stop)
            >
                <i aria-hidden="true"></i>
                <span>{title.clone()}</span>
            </button>
        </li>
    }
    .into_any()
}

/// The cursor's position in chapters. For example, 2.5 is halfway through the third step's events.
fn position(session: Session) -> f64 {
    let (step, n_run) = (session.step.get(), session.n_run.get());
    if step > session.n_steps() {
        return step as f64;
    }
    if step == 0 {
        return 0.0;
    }
    if step > n_run {
        return step as f64 - 1.0;
    }
    let (start, end) = (session.end_of_step(step - 1), session.pause_position_of_step(step));
    let done = session.cursor.get().saturating_sub(start) as f64;
    let fraction = if end > start { (done / (end - start) as f64).min(1.0) } else { 1.0 };
    step as f64 - 1.0 + fraction
}

/// Converts a position in chapters to a cursor.
fn cursor_at(session: Session, position: f64) -> usize {
    untrack(|| {
        let n_run = session.n_run.get();
        let position = position.clamp(0.0, n_run as f64);
        let step = position.ceil().max(1.0) as usize;
        let (start, end) = (session.end_of_step(step - 1), session.end_of_step(step));
        let fraction = position - (step as f64 - 1.0);
        start + (fraction * end.saturating_sub(start) as f64).round() as usize
    })
}
