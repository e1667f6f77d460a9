//! Scrolling on a phone, where a step's text, code, diagram and graded answer don't fit one screen.

use leptos::prelude::*;
use web_sys::Element;

use super::next::QUESTION;
use crate::browser::scroll::{self, by_id, scroll_up};
use crate::figure::is_outside_steps;
use crate::inspector::dock;
use crate::session::Session;

/// A part of a step that a learner should see before leaving it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Part {
    /// Code that has changed.
    Code,
    Run,
    Answer,
}

impl Part {
    fn element(self) -> Option<Element> {
        match self {
            Self::Code => document().query_selector(".lesson-code.new").ok().flatten(),
            // The diagram and its caption, without the controls below them.
            Self::Run => by_id("stage")?.first_element_child(),
            Self::Answer => by_id(QUESTION),
        }
    }

    /// Whether it ends below the visible part of the page. Only the first card of code counts, and a
    /// run's caption doesn't.
    fn is_cut_off(self) -> bool {
        let content = self.element().and_then(|element| match self {
            Self::Run => element.query_selector(".stage-drawing").ok().flatten(),
            Self::Code | Self::Answer => element.first_element_child(),
        });
        let bottom = |element: Element| element.get_bounding_client_rect().bottom();
        content.zip(by_id("main")).is_some_and(|(content, main)| bottom(content) > bottom(main))
    }
}

/// The part that is still below the screen. Next shows it, instead of leaving it unseen.
#[derive(Clone, Copy)]
pub(super) struct Unseen {
    part: RwSignal<Option<Part>>,
    /// In a room, Next belongs to the presenter.
    is_enabled: bool,
}

impl Unseen {
    /// Starts each step at its text, unless the learner must deliver a message in the diagram.
    pub(super) fn track_steps(session: Session, narrow: RwSignal<bool>, is_enabled: bool) -> Self {
        let unseen = Self { part: RwSignal::new(None), is_enabled };
        Effect::new(move |previous: Option<usize>| {
            let step = session.step.get();
            unseen.part.set(None);
            if narrow.get_untracked() && previous.is_some_and(|previous| previous != step) {
                let shows_diagram = untrack(|| session.awaits_manual_delivery(step));
                let plays =
                    untrack(|| !is_outside_steps(session) && session.question(step).is_none());
                scroll::after_paint(move || {
                    if dock::keep_slider_in_view() {
                        return;
                    }
                    scroll_up();
                    // On a short screen, the whole page scrolls.
                    window().scroll_to_with_x_and_y(0.0, 0.0);
                    if shows_diagram {
                        Part::Run.element().iter().for_each(scroll::align_bottom);
                    } else if plays {
                        unseen.check(&[Part::Code, Part::Run]);
                    }
                });
            }
            step
        });
        unseen
    }

    /// Call this once a graded answer is on the page.
    pub(super) fn check_answer(self) {
        self.check(&[Part::Answer]);
    }

    /// Marks the first of `parts` that is cut off.
    fn check(self, parts: &[Part]) {
        self.part.try_set(parts.iter().copied().find(|part| self.is_enabled && part.is_cut_off()));
    }

    /// Marks `part` as seen. The run is below the code.
    fn pass(self, part: Part) {
        self.check(if part == Part::Code { &[Part::Run] } else { &[] });
    }

    pub(super) fn on_scroll(self) {
        if let Some(part) = self.part.get_untracked().filter(|part| !part.is_cut_off()) {
            self.pass(part);
        }
    }

    /// The Next button's label while a part is unseen.
    pub(super) fn label(self) -> Option<&'static str> {
        self.part.get().map(|part| match part {
            Part::Code => "Show the code",
            Part::Run => "Show the run",
            Part::Answer => "Show the answer",
        })
    }

    /// Scrolls to the unseen part, and replays a run. Returns false if there is none.
    pub(super) fn show(self, session: Session) -> bool {
        let Some(part) = self.part.get_untracked() else { return false };
        part.element().iter().for_each(scroll::align_bottom);
        self.pass(part);
        if part == Part::Run && !untrack(|| session.is_playing() || session.is_busy()) {
            session.replay_step();
        }
        true
    }
}
