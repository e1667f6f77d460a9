//! What is at stake beside a diagram's caption: one invariant, or the total of the money. "Why?" opens
//! everything else.

use frontend_core::explain::stake::{Standing, featured, stake, standings};
use frontend_core::playback::{Playback, Snapshot, Tone};
use leptos::prelude::*;
use lessons::lesson::Lesson;
use std::sync::Arc;

use crate::chunks::lazy_view;
use crate::components::diagram::Rows;
use crate::components::keys::Dialog;

mod why;

/// What the "Why?" dialog can do on its page.
#[derive(Clone, Copy)]
pub struct Why {
    /// Moves the cursor.
    pub(crate) on_seek: Callback<usize>,
    /// Opens the source code behind the event at the cursor.
    pub(crate) on_source: Callback<()>,
    /// Renders the sections of the papers that a lesson follows.
    pub(crate) sources: Option<Callback<(), AnyView>>,
}

impl Why {
    /// For a page whose dock has this open `pane`.
    pub(crate) fn new(on_seek: Callback<usize>, pane: RwSignal<&'static str>) -> Self {
        Self { on_seek, on_source: Callback::new(move |()| pane.set("source")), sources: None }
    }
}

/// A run's result in large type, for an audience.
pub(crate) fn punchline(tone: Tone, text: String) -> AnyView {
    view! { <p class="punchline serif" data-tone=tone.class()>{text}</p> }.into_any()
}

/// Shows the stake, inside a diagram. The invariants of the context's [`Lesson`] come first.
#[component]
pub fn Stake(
    #[prop(into)] playback: Signal<Playback>,
    /// What the diagram shows.
    snapshot: Memo<Snapshot>,
    /// Adds the "Why?" button.
    #[prop(optional)]
    why: Option<Why>,
    /// More buttons.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let keywords =
        use_context::<Arc<Lesson>>().map(|lesson| lesson.invariants.clone()).unwrap_or_default();
    let featured = StoredValue::new(featured(&keywords));
    let standings =
        Memo::new(move |_| standings(&playback.read(), &snapshot.read(), &featured.read_value()));
    let line =
        Memo::new(move |_| stake(&standings.read(), &snapshot.read(), &featured.read_value()));
    let open = RwSignal::new(false);
    let why = why.zip(use_context::<Rows>()).map(|(why, rows)| {
        let is_empty = move || {
            snapshot.with(|it| it.cursor <= it.emphasis.scenario_start || (it.objects.is_empty() || rows.is_empty()) && why.sources.is_none())
        };
        let content = move || {
            lazy_view!(panels, |playback: Signal<Playback>, snapshot: Memo<Snapshot>, standings: Memo<Vec<Standing>>, why: Why, rows: Rows, open: RwSignal<bool>| {
                why::content(playback, snapshot, standings, why, rows, open)
            })
        };
        view! {
            <button class="link-button" type="button" aria-haspopup="dialog" hidden=is_empty on:click=move |_| open.set(true)>"Why?"</button>
            <Dialog title="Why?" open>{move || open.get().then(content)}</Dialog>
        }
    });
    // A new element for each change of color, so that it appears after the event has landed.
    let tones =
        move || line.read().as_ref().map(|(tone, _)| tone.class()).into_iter().collect::<Vec<_>>();
    view! {
        <div class="stakes">
            <For each=tones key=|tone| *tone let:tone>
                <p class="stake" data-testid="stake" data-tone=tone>{move || line.get().map(|(_, text)| text)}</p>
            </For>
            <div class="stake-buttons">{why} {children.map(|children| children())}</div>
        </div>
    }
}
