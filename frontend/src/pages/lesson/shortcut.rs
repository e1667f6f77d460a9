//! The way past the first lesson's goal, which the home page has too.

use leptos::prelude::*;
use lessons::catalog::PATH_START;
use lessons::lesson::Lesson;

use crate::browser::storage;
use crate::client::lesson::step_url;
use crate::room::context::InRoom;
use crate::session::Session;

const FIX: &str = "repair";

/// Only the first lesson has one, and not in a room.
#[derive(Clone, Copy)]
pub(super) struct Shortcut(Session);

impl Shortcut {
    pub(super) fn of(session: Session, lesson: &Lesson) -> Option<Self> {
        (lesson.entry.slug == PATH_START && use_context::<InRoom>().is_none())
            .then_some(Self(session))
    }

    /// Whether Start takes it, because the visitor has won that goal on the home page.
    fn is_due(self) -> bool {
        let Self(session) = self;
        let is_new = || {
            *session.variant.read() == session.script().default_variant()
                && (session.step.get(), session.n_reached()) == (0, 0)
        };
        untrack(is_new) && storage::has_lost_update()
    }

    /// Returns false if Next must do what it usually does.
    pub(super) fn take(self) -> bool {
        self.is_due().then(|| self.0.follow_link(self.0.script().default_variant(), FIX)).is_some()
    }

    pub(super) fn view(self) -> AnyView {
        if self.is_due() {
            return view! { <p class="small">"You already lost it on the home page, so Start goes straight to the fix."</p> }.into_any();
        }
        let url = step_url(PATH_START, self.0.script().default_variant(), FIX);
        view! { <p class="small">"Already lost it on the home page? " <a href=url>"Go straight to the fix"</a> "."</p> }.into_any()
    }
}
