//! A still of a script after one of its steps, for the printed script and attendees' notes.

use frontend_core::playback::{Playback, Snapshot};
use frontend_core::session::machine::{Intent, Role, Runtime};
use frontend_core::session::outline::Page;
use frontend_core::session::record::{Record, Run};
use leptos::prelude::*;
use lessons::lesson::{Comparison, Lesson, Replacement};
use script::Script;
use std::sync::Arc;

use super::screens::Screen;
use crate::components::diagram::Diagram;
use crate::components::diagram::observe::StillSize;
use crate::components::picture;
use crate::pages::lesson::takeaway;
use crate::session::Session;
use crate::session::staging::{Staged, staged};

const PRINTED: StillSize = StillSize(680.0, None);

/// The diagram after `screen` of `script`, if it is a key diagram.
pub(super) fn key_diagram(script: &Script, lesson: &Lesson, screen: &Screen) -> Option<AnyView> {
    let runs = match screen.page {
        Page::Takeaways => lesson.takeaway.as_ref().map(|it| it.runs.clone()),
        _ => (lesson.focus_at(&screen.variant, screen.step)?.replacement
            == Some(Replacement::TwoRuns))
        .then_some(Comparison::InDoubt),
    };
    match runs {
        Some(runs) => {
            provide_context(PRINTED);
            Some(view! { <div class="key-diagram">{takeaway::sides(runs, script.clone(), Arc::new(lesson.clone()))}</div> }.into_any())
        }
        None => screen.has_key_diagram.then(|| diagram_after(script, lesson, screen)),
    }
}

fn diagram_after(script: &Script, lesson: &Lesson, screen: &Screen) -> AnyView {
    let (script, lesson, variant, step) =
        (script.clone(), Arc::new(lesson.clone()), screen.variant.clone(), screen.step);
    view! { <Simulated script lesson variant step /> }.into_any()
}

#[component]
fn Simulated(script: Script, lesson: Arc<Lesson>, variant: String, step: usize) -> impl IntoView {
    provide_context(lesson);
    let session = Session::new(Role::Learner, script);
    // The later steps run too, so that this one has the responses that arrive after its last command.
    let run = Run { n_reached: session.script().steps_of(&variant).count(), ..Run::default() };
    session.open(Record::new(&variant, step, run), Runtime::Simulator, Intent::Look);
    let Staged { snapshot, caption, .. } =
        staged(session, session.step.into(), session.cursor.into());
    let is_busy = Memo::new(move |_| session.is_busy());
    move || match (is_busy.get(), session.n_run.get() >= step) {
        (true, _) => drawing_placeholder(),
        (_, false) => {
            view! { <p role="alert">"This diagram could not be simulated."</p> }.into_any()
        }
        _ => untrack(|| still(session.playback.get(), snapshot.get(), caption.get())),
    }
}

pub(super) fn drawing_placeholder() -> AnyView {
    view! { <p class="soft" aria-busy="true">"Drawing the diagram…"</p> }.into_any()
}

pub(super) fn still(log: Playback, snapshot: Snapshot, caption: Option<String>) -> AnyView {
    provide_context(PRINTED);
    let (playback, snapshot) = (Signal::stored(log), Signal::stored(snapshot));
    view! { <div class="key-diagram"><Diagram playback snapshot picture=picture::plain() caption=Signal::stored(caption) /></div> }
        .into_any()
}
