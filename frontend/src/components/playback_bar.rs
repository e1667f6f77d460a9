//! The fixed playback bar: Back and Next, the progress bar, and the less common controls.

mod more_menu;
mod progress_bar;

use frontend_core::session::machine::Press;
use leptos::prelude::*;
use lessons::lesson::Lesson;
use std::sync::Arc;

use super::diagram::selection;
use super::icon::Icon;
use super::keys::KeyAction;
use crate::session::Session;

use more_menu::MoreMenu;
pub(crate) use more_menu::menu_item;
use progress_bar::ProgressBar;

/// The DOM ID of the Next button.
pub(crate) const NEXT_BUTTON: &str = "next-button";

/// Context that gets the first chance to handle the Back button.
#[derive(Clone, Copy)]
pub(crate) struct BackHandler {
    /// Returns whether it has handled the press.
    pub(crate) intercept: Callback<(), bool>,
    /// Whether Back leads anywhere before the first step. If not, the button is disabled there.
    pub(crate) works_at_start: bool,
}

/// The playback controls for a session.
#[component]
pub(crate) fn PlaybackBar(
    session: Session,
    /// The chapter titles, from the first step on. A last one may name the page after the steps.
    #[prop(into)]
    chapters: Signal<Vec<String>>,
    /// Whether the fault tray is open, if the page has one.
    #[prop(optional)]
    tray: Option<RwSignal<bool>>,
    /// Called when the user presses Next.
    #[prop(into)]
    on_next: Callback<()>,
    /// The Next button's label while a question is open.
    #[prop(into)]
    ask_label: Signal<&'static str>,
    /// The Next button's label after the last step.
    #[prop(into, default = Signal::stored("Next"))]
    end_label: Signal<&'static str>,
    /// Whether nothing follows the last step, so that Next is disabled there.
    #[prop(optional)]
    stops_at_end: bool,
    /// The page's own button, beside the More menu.
    #[prop(optional)]
    own_button: Option<AnyView>,
    /// The page's own items for the More menu, made with [`menu_item`].
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let press = Memo::new(move |_| session.next_press());
    let back_handler = use_context::<BackHandler>();
    let back = move |_| {
        if !back_handler.is_some_and(|handler| handler.intercept.run(())) {
            session.back();
        }
    };
    let works_at_start = back_handler.is_some_and(|handler| handler.works_at_start);
    let is_running = move || press.get() == Press::Wait;
    let has_ended = move || {
        stops_at_end && matches!(press.get(), Press::Show(step) if step > session.n_steps())
    };
    let awaits_answer = move || matches!(press.get(), Press::Ask | Press::Answer);
    let offers_script = move || match press.get() {
        Press::Run => session.awaits_goal(session.step.get()),
        Press::Ask | Press::Answer => session.has_editor(),
        _ => false,
    };
    let is_walking = move || session.is_playing() || session.is_busy();
    let can_submit = move || awaits_answer() && session.picked.read().is_some();
    let lesson = StoredValue::new(use_context::<Arc<Lesson>>().unwrap_or_default());
    let action = move || {
        if can_submit() {
            let step =
                lesson.read_value().focus_at(&session.variant.read(), session.step.get())?.clone();
            return step.action;
        }
        session.next_action(&lesson.read_value())
    };
    let general_label = move || match press.get() {
        Press::Continue => "Continue",
        Press::Wait => "Running…",
        _ if offers_script() => "Show me",
        Press::Skip => "Skip to the result",
        Press::Ask | Press::Answer if can_submit() => "Submit",
        Press::Ask | Press::Answer => ask_label.get(),
        Press::Show(step) | Press::Restore(step) if step > session.n_steps() => end_label.get(),
        _ if session.step.get() == 0 => "Start",
        _ => "Next",
    };
    let label = move || action().unwrap_or_else(|| general_label().to_owned());
    view! {
        <footer class="transport" aria-label="Playback">
            <div class="transport-buttons">
                <button
                    class="button"
                    type="button"
                    data-testid="back"
                    disabled=move || session.step.get() == 0 && !works_at_start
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
                    data-start=move || (session.step.get() == 0).then_some("")
                    data-running=move || is_running().then_some("")
                    data-walking=move || is_walking().then_some("")
                    data-waits=move || (awaits_answer() && !can_submit() && !offers_script()).then_some("")
                    data-goal=move || offers_script().then_some("")
                    data-by-hand=move || session.awaits_manual_delivery(session.step.get()).then_some("")
                    aria-disabled=move || (is_running() || has_ended()).to_string()
                    on:click=move |_| on_next.run(())
                >
                    <span>{label}</span>
                    <Icon name="next" />
                </button>
            </div>
            <ProgressBar session chapters />
            <div class="transport-more">
                <button
                    class="button"
                    type="button"
                    hidden=move || !session.is_autoplaying()
                    on:click=move |_| session.toggle_autoplay()
                >
                    <Icon name="pause" />
                    <span>"Stop"</span>
                </button>
                {own_button}
                {undo_button(session)}
                {tray.map(|tray| tray_button(session, tray))}
                <MoreMenu session items=children.map(|children| children()) />
            </div>
        </footer>
    }
}

fn undo_button(session: Session) -> impl IntoView {
    view! {
        <button
            class="button"
            type="button"
            id="undo-button"
            hidden=move || !session.awaits_goal(session.step.get())
            aria-disabled=move || (!session.can_undo_move()).to_string()
            on:click=move |_| session.undo_move()
        >
            <Icon name="undo" />
            <span>"Undo"</span>
        </button>
    }
}

fn tray_button(session: Session, tray: RwSignal<bool>) -> impl IntoView {
    view! {
        <button
            class="button"
            type="button"
            id="tray-button"
            data-testid="break"
            hidden=move || session.is_at_goal()
            aria-expanded=move || tray.get().to_string()
            aria-controls="fault-tray"
            on:click=move |_| tray.update(|open| *open = !*open)
        >
            <Icon name="bolt" />
            <span>"Inject faults"</span>
        </button>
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
        KeyAction::Last => session.show_latest(),
        KeyAction::Chapter(number) => session.show_numbered_step(number),
        KeyAction::FocusDiagram => selection::focus_first(),
        _ => {}
    }
}
