//! Translates between a session's position and the room's.

use leptos::prelude::*;
use lessons::script::Script;
use protocol::ids::Name;
use protocol::room::{Bookmark, PresenterPosition};

use crate::browser::storage::Place;
use crate::client::api;
use crate::session::Session;
use crate::session::open::Start;
use crate::session::steps::NO_GUESS;

/// A variant's name in the room. A scenario may have no variants, or IDs that are not valid names.
pub(super) fn variant_name(script: &Script, id: &str) -> Option<Name> {
    let index = script.variants.iter().position(|variant| variant.id == id).unwrap_or(0);
    Name::try_from(id).or_else(|_| format!("variant-{index}").try_into()).ok()
}

/// The inverse of [`variant_name`].
pub(crate) fn variant_id(script: &Script, name: &Name) -> String {
    let mut ids = script.variants.iter().map(|variant| variant.id.as_str());
    let found = ids.find(|id| variant_name(script, id).as_ref() == Some(name));
    found.unwrap_or(script.default_variant()).to_owned()
}

/// Starts a new lab and opens the room's step in it.
pub(super) fn start_at(session: Session, shown: &PresenterPosition) {
    let (step, variant) = (shown.step as usize, variant_id(&session.script(), &shown.variant));
    session.start(Start {
        variant: Some(variant),
        up_to: step.saturating_sub(1),
        open_next: step > 0,
    });
}

/// Continues in the room's lab. If that has expired or was interrupted mid-step, replays the run
/// in a new one.
pub(super) async fn resume(session: Session, Bookmark { shown, lab, is_running }: Bookmark) {
    let lab = match lab.filter(|_| !is_running) {
        Some(lab) => api::lab_status(lab.as_str()).await.ok().map(|_| lab.to_string()),
        None => None,
    };
    if session.step.is_disposed() {
        return;
    }
    let (step, was_pressed) = (shown.step as usize, session.next_queued.get_untracked());
    if let Some(lab) = lab {
        let variant = variant_id(&session.script(), &shown.variant);
        session.resume_from(Place { lab, variant, step, ..Place::default() });
        return session.next_queued.set(was_pressed);
    }
    start_at(session, &shown);
    // Don't ask a question whose answer the room has seen.
    if let (None, Some(prediction)) = (&shown.question, untrack(|| session.prediction(step))) {
        session.answers.set([(prediction.id, NO_GUESS)].into());
    }
}
