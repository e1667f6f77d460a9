//! A what-if that the presenter has chosen, on the projector and on attendees' devices.

use frontend_core::goal::attack::{Attack, Input, Moves};
use leptos::prelude::*;
use lessons::lesson::{Lesson, WhatIf};
use std::sync::Arc;

use super::{attack, attempt, code, preview};
use crate::chunks::lazy_view;
use crate::room::context::{InRoom, Role};

/// An audience needs more time than a learner who has chosen a repair.
const PACE: f64 = 0.5;
const MOVE_MS: u32 = 900;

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
    let heading = question.clone();
    let run = match lesson.attack(&id) {
        Some(_) => {
            lazy_view!(simulator, |room: InRoom,
                                   lesson: Arc<Lesson>,
                                   id: String,
                                   question: String| {
                scripted_attack(room, lesson, id, question)
            })
        }
        None => {
            let run = attempt::Run::start(lesson, &id, PACE)?;
            let (session, code) = (run.session, code::column(run.listings));
            follow(room, run.is_playing, Callback::new(move |()| session.skip()));
            (run.view(Some(question)), code).into_any()
        }
    };
    let view = view! {
        <section class="prose" aria-label="What if"><div><h1 class="serif">{heading}</h1></div></section>
        {run}
    };
    Some(view.into_any())
}

fn scripted_attack(room: InRoom, lesson: Arc<Lesson>, id: String, question: String) -> AnyView {
    let state = RwSignal::new(Attack::new(Moves::Scripted(1)));
    let send = Callback::new(move |input| state.write().handle(input));
    let run = attack::simulate(lesson, id, state.into(), send, MOVE_MS);
    let is_playing = Memo::new(move |_| run.read().is_playing);
    follow(room, is_playing, Callback::new(move |()| send.run(Input::Show)));
    let code = code::column(Memo::new(move |_| run.read().listings.clone()));
    let diagram = preview::diagram(Signal::derive(move || run.read().preview.clone()), None);
    let has_failed = Memo::new(move |_| run.read().is_broken());
    (attempt::frame(diagram, is_playing.into(), Some((question, has_failed))), code).into_any()
}

/// Tells the room whether the run is playing, and lets its presenter skip to the result.
fn follow(room: InRoom, is_playing: Memo<bool>, skip: Callback<()>) {
    Effect::new(move |_| room.is_replaying.set(is_playing.get()));
    let n_skips = Memo::new(move |_| room.connection.presentation.read().projection.n_skips);
    Effect::watch(move || n_skips.get(), move |_, _, _| skip.run(()), false);
}
