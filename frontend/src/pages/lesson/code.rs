//! Where a lesson or a presented scenario shows its code: in the text, or beside the diagram in Present mode.

use frontend_core::stage::Listing;
use leptos::prelude::*;

use crate::components::stage::{Stage, code};

/// A context of the lesson page.
#[derive(Clone, Copy)]
pub(crate) struct Code {
    pub(super) stage: Stage,
    /// A scripted repair's code, which stands in for the step's.
    pub(super) repair: RwSignal<Vec<Listing>>,
    listings: Memo<Vec<Listing>>,
    is_beside: Memo<bool>,
}

impl Code {
    /// `has_aside` is whether another figure has replaced the lab's diagram.
    pub(crate) fn new(stage: Stage, has_aside: Signal<bool>, is_beside: Memo<bool>) -> Self {
        let repair = RwSignal::new(Vec::new());
        let listings =
            Memo::new(move |_| if has_aside.get() { repair.get() } else { stage.listings.get() });
        Self { stage, repair, listings, is_beside }
    }

    pub(crate) fn in_text(self) -> AnyView {
        (move || (!self.is_beside.get()).then(|| code::code(self.listings, self.stage))).into_any()
    }

    pub(crate) fn beside_diagram(self) -> AnyView {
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
