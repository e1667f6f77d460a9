//! Where a lesson shows its code: in the text, or beside the diagram in Present mode.

use frontend_core::goal::attack::Press;
use frontend_core::stage::{Listing, Scene};
use leptos::prelude::*;

use crate::components::stage::{Stage, code};
use crate::session::Session;

/// A context of the lesson page.
#[derive(Clone, Copy)]
pub(super) struct Code {
    pub(super) stage: Stage,
    /// A repair's code, which stands in for the step's, and the report and controls of an attack on it.
    pub(super) repair: RwSignal<Scene<Press>>,
    pub(super) repair_stage: Stage,
    /// Whether an attack is on screen, whose report then takes the place of the question.
    pub(super) is_attack: Memo<bool>,
    listings: Memo<Vec<Listing>>,
    is_beside: Memo<bool>,
}

impl Code {
    /// `has_aside` is whether another figure has replaced the lab's diagram.
    pub(super) fn new(
        session: Session,
        stage: Stage,
        has_aside: Signal<bool>,
        is_attack: Memo<bool>,
        is_beside: Memo<bool>,
    ) -> Self {
        let repair = RwSignal::new(Scene::of_controls(Vec::new()));
        let on_press = move |press| match press {
            Press::Attack(input) => session.change_attack(input),
            Press::Open(option) => session.show_repair(Some(option)),
        };
        let repair_stage = Stage::new(move || repair.get(), on_press);
        let listings =
            Memo::new(move |_| if has_aside.get() { repair_stage } else { stage }.listings.get());
        Self { stage, repair, repair_stage, is_attack, listings, is_beside }
    }

    pub(super) fn in_text(self) -> AnyView {
        (move || (!self.is_beside.get()).then(|| code::code(self.listings, self.stage))).into_any()
    }

    pub(super) fn beside_diagram(self) -> AnyView {
        (move || self.is_beside.get().then(|| column(self.listings))).into_any()
    }
}

pub(super) fn column(listings: Memo<Vec<Listing>>) -> AnyView {
    view! {
        <Show when=move || !listings.read().is_empty()>
            <section class="lesson-code" aria-label="Code" tabindex="0">{move || code::all(listings.get())}</section>
        </Show>
    }
    .into_any()
}
