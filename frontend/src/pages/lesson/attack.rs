//! A simulated attack on a repair, which takes the place of the lesson's diagram and code.

use frontend_core::goal::attack::{Attack, Input, Repair, Run};
use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use lessons::lesson::{Lesson, Prediction};
use std::sync::Arc;

use super::code::Code;
use super::{attempt, preview};
use crate::chunks::lazy_view;
use crate::session::Session;

/// The time between two scripted moves. The learner knows the story.
const MOVE_MS: u32 = 550;

pub(super) fn figure(
    session: Session,
    lesson: Arc<Lesson>,
    question: Prediction,
    option: usize,
) -> AnyView {
    let content = lazy_view!(simulator, |session: Session,
                                         lesson: Arc<Lesson>,
                                         question: Prediction,
                                         option: usize| {
        play(session, lesson, &question, option)
    });
    attempt::frame(content, false.into(), None)
}

fn play(
    session: Session,
    lesson: Arc<Lesson>,
    question: &Prediction,
    option: usize,
) -> Option<AnyView> {
    let code = use_context::<Code>()?;
    let repair = Repair::new(&lesson, question, option, session.working_repair().is_some())?;
    let id = repair.id.clone();
    // The session moves on to another attack just before this view is replaced.
    let own = Memo::new(move |_| Some(session.attack().filter(|it| it.0 == id)?.1));
    let send = Callback::new(move |input| {
        if own.read_untracked().is_some() {
            session.change_attack(input);
        }
    });
    let attack = Signal::derive(move || own.get().unwrap_or(Attack::FINISHED));
    let run = simulate(lesson, repair.id.clone(), attack, send, MOVE_MS);
    Effect::new(move |_| {
        let Some(attack) = own.get() else { return };
        code.repair.set(repair.scene(&attack, &run.read()));
        if !attack.is_decided && repair.is_decided_by(&run.read()) {
            send.run(Input::Decide);
        }
    });
    Some(preview::diagram(
        Signal::derive(move || run.read().preview.clone()),
        Some(code.repair_stage),
    ))
}

/// The run of the attack with this ID. Its scripted moves are `move_ms` apart.
pub(super) fn simulate(
    lesson: Arc<Lesson>,
    id: String,
    attack: Signal<Attack>,
    send: Callback<Input>,
    move_ms: u32,
) -> Memo<Run> {
    let moves = Memo::new(move |_| attack.get().moves);
    let run = move |_: Option<&Run>| {
        Run::new(&lesson, &id, &moves.read()).expect("the tests play every attack")
    };
    let run = Memo::new_with_compare(run, |_, _| true);
    let timer = StoredValue::new_local(None);
    Effect::new(move |_| {
        timer.set_value(
            run.read().is_playing.then(|| Timeout::new(move_ms, move || send.run(Input::Advance))),
        );
    });
    run
}
