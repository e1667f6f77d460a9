//! A dialog in which the learner watches a wrong repair fail, in the simulator.

use frontend_core::session::machine::{Intent, Role, Runtime};
use frontend_core::session::record::Record;
use leptos::prelude::*;
use lessons::focus::{Attempts, Focus};
use lessons::lesson::Prediction;
use lessons::script::parse;

use crate::chunks::lazy_view;
use crate::components::diagram::Diagram;
use crate::components::keys::Dialog;
use crate::session::Session;
use crate::session::staging::{Staged, staged};

/// The options of `question` that have an attempt.
pub(super) fn options(focus: &Focus, question: &Prediction) -> Vec<usize> {
    let steps = || focus.attempts.iter().flat_map(|attempts| &attempts.steps);
    let has_attempt = |option: &usize| {
        steps().any(|step| step.variant == Attempts::variant(&question.id, *option))
    };
    (0..question.options.len()).filter(has_attempt).collect()
}

/// Returns the dialog, and a callback that opens it for an option.
pub(super) fn dialog(attempts: Attempts, question: &Prediction) -> (AnyView, Callback<usize>) {
    let (open, option) = (RwSignal::new(false), RwSignal::new(0));
    let question = question.clone();
    let content = move || {
        let (attempts, option) = (attempts.clone(), option.get());
        let variant = Attempts::variant(&question.id, option);
        let repair = question.options[option].text_html.clone();
        view! {
            <p class="attempt-repair"><b inner_html=repair></b> <span class="eyebrow">"Simulated"</span></p>
            {lazy_view!(panels, |attempts: Attempts, variant: String| {
                view! { <Run attempts variant /> }
            })}
        }
    };
    let view = view! { <Dialog title="Why this repair fails" open>{move || open.get().then(&content)}</Dialog> };
    let show = Callback::new(move |index| {
        option.set(index);
        open.set(true);
    });
    (view.into_any(), show)
}

#[component]
fn Run(attempts: Attempts, variant: String) -> impl IntoView {
    let script = parse(&attempts.script).ok()?;
    let mut focus = Focus::default();
    focus.steps = attempts.steps;
    provide_context(focus);
    let session = Session::new(Role::Learner, script);
    session.open(Record::after(&variant, 1), Runtime::Simulator, Intent::Look);
    let has_run = Memo::new(move |_| session.n_run.get() == 1 && !session.is_busy());
    Effect::new(move |_| has_run.get().then(|| session.replay_step()));
    let Staged { snapshot, caption, .. } =
        staged(session, session.step.into(), session.cursor.into());
    Some(
        view! { <div class="attempt"><Diagram playback=session.playback snapshot caption /></div> },
    )
}
