//! A what-if that the presenter has chosen, on the projector and on attendees' devices.

use leptos::prelude::*;
use lessons::focus::Focus;
use lessons::talk::WhatIf;

use super::{attempt, code};
use crate::room::context::{InRoom, Role};

/// An audience needs more time than a learner who has chosen a repair.
const PACE: f64 = 0.5;

pub(super) fn shown(room: InRoom, focus: &Focus) -> Option<WhatIf> {
    let id = room.connection.replay().filter(|_| room.role != Role::Solo)?;
    focus.what_if(id.as_str()).cloned()
}

/// Takes the place of the lesson's text, diagram and code.
pub(in crate::pages) fn screen(
    focus: Focus,
    WhatIf { id, question, .. }: WhatIf,
) -> Option<AnyView> {
    let room = use_context::<InRoom>()?;
    let run = attempt::Run::start(focus, &id, PACE)?;
    let (session, is_playing) = (run.session, run.is_playing);
    Effect::new(move |_| room.is_replaying.set(is_playing.get()));
    let n_skips = Memo::new(move |_| room.connection.presentation.read().projection.n_skips);
    Effect::watch(move || n_skips.get(), move |_, _, _| session.skip(), false);
    let code = code::column(run.listings);
    let view = view! {
        <section class="prose" aria-label="What if"><div><h1 class="serif">{question.clone()}</h1></div></section>
        {run.view(Some(question))}
        {code}
    };
    Some(view.into_any())
}
