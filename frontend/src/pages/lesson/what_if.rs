//! A what-if that the presenter has chosen, on the projector and on attendees' devices.

use leptos::prelude::*;
use lessons::lesson::{Lesson, WhatIf};
use std::sync::Arc;

use super::{attempt, code};
use crate::room::context::{InRoom, Role};

/// An audience needs more time than a learner who has chosen a repair.
const PACE: f64 = 0.5;

pub(super) fn shown(room: InRoom, lesson: &Lesson) -> Option<WhatIf> {
    let id = room.connection.replay().filter(|_| room.role != Role::Solo)?;
    lesson.what_if(id.as_str()).cloned()
}

/// Takes the place of the lesson's text, diagram and code.
pub(in crate::pages) fn screen(
    lesson: Arc<Lesson>,
    WhatIf { id, question, .. }: WhatIf,
) -> Option<AnyView> {
    let room = use_context::<InRoom>()?;
    let run = attempt::Run::start(lesson, &id, PACE)?;
    let (session, code) = (run.session, code::column(run.listings));
    follow(room, run.is_playing, Callback::new(move |()| session.skip()));
    let heading = question.clone();
    let view = view! {
        <section class="prose" aria-label="What if"><div><h1 class="serif">{heading}</h1></div></section>
        {run.view(Some(question))}
        {code}
    };
    Some(view.into_any())
}

/// Tells the room whether the run is playing, and lets its presenter skip to the result.
fn follow(room: InRoom, is_playing: Memo<bool>, skip: Callback<()>) {
    Effect::new(move |_| room.is_replaying.set(is_playing.get()));
    let n_skips = Memo::new(move |_| room.connection.presentation.read().projection.n_skips);
    Effect::watch(move || n_skips.get(), move |_, _, _| skip.run(()), false);
}
