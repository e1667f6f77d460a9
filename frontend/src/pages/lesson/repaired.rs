//! Follows the right repair if the next step runs it, so that the old failure leaves the screen.

use frontend_core::stage::Listing;
use leptos::prelude::*;
use lessons::lesson::Lesson;

use crate::components::stage::code;
use crate::session::Session;

/// The changed code, which Next runs.
pub(super) fn figure(session: Session, lesson: &Lesson, step: usize) -> AnyView {
    let next = session.resolve(step + 1);
    let listings = lesson.listings_at(&next.variant, next.step).into_iter();
    let cards = code::all(listings.map(Listing::from).filter(Listing::has_changes));
    view! {
        <section class="figure repaired" id="stage" aria-label="The fix" tabindex="0">
            <h2 class="serif">"The fix is in place. Does it hold?"</h2>
            {cards}
        </section>
    }
    .into_any()
}
