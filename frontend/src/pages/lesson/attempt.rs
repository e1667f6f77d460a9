//! A scripted repair or what-if, which takes the place of the lesson's diagram and code.

use frontend_core::session::machine::{Intent, Role, Runtime};
use frontend_core::session::record::Record;
use frontend_core::stage::Listing;
use leptos::prelude::*;
use lessons::lesson::Lesson;
use script::parse;
use std::sync::Arc;

use super::code::Code;
use crate::client::lab_view::open::SIMULATOR_FAILED;
use crate::components::diagram::Diagram;
use crate::components::picture;
use crate::components::stage::code::failure;
use crate::figure::listings::listings;
use crate::session::Session;
use crate::session::staging::{Staged, staged};

/// The learner knows the story, so it plays faster than a step.
const REPAIR_PACE: f64 = 0.25;

pub(super) fn repair(lesson: Arc<Lesson>, variant: &str) -> Option<AnyView> {
    let (code, run) = (use_context::<Code>()?, Run::start(lesson, variant, REPAIR_PACE)?);
    let listings = run.listings;
    Effect::new(move |_| code.repair.set(listings.get()));
    Some(run.view(None))
}

pub(super) struct Run {
    pub(super) session: Session,
    pub(super) is_playing: Memo<bool>,
    pub(super) listings: Memo<Vec<Listing>>,
    has_failed: Memo<bool>,
    staged: Staged,
}

impl Run {
    pub(super) fn start(lesson: Arc<Lesson>, variant: &str, pace: f64) -> Option<Self> {
        let mut lesson = Arc::unwrap_or_clone(lesson);
        let attempts = lesson.attempts.take()?;
        let script = parse(&attempts.script).ok()?;
        lesson.focus = attempts.steps;
        let lesson = Arc::new(lesson);
        provide_context(lesson.clone());
        let session = Session::new(Role::Learner, script);
        session.open(Record::after(variant, 1), Runtime::Simulator, Intent::Look);
        let has_run = Memo::new(move |_| session.n_run.get() == 1 && !session.is_busy());
        Effect::new(move |_| {
            if has_run.get() {
                session.replay_step();
                session.pace.set(pace);
            }
        });
        let staged = staged(session, session.step.into(), session.cursor.into());
        let is_playing = Memo::new(move |_| {
            staged.caption.read().is_none() && session.lab_error.read().is_none()
        });
        let has_failed =
            Memo::new(move |_| !is_playing.get() && staged.snapshot.read().emphasis.has_harm());
        let listings = listings(session, lesson, has_failed);
        Some(Self { session, is_playing, listings, has_failed, staged })
    }

    pub(super) fn view(self, question: Option<String>) -> AnyView {
        let Self {
            session, is_playing, has_failed, staged: Staged { snapshot, caption, .. }, ..
        } = self;
        let caption = Signal::derive(move || match session.lab_error.get() {
            Some(_) => Some(SIMULATOR_FAILED.to_owned()),
            None => caption.get().or(Some("Running…".to_owned())),
        });
        let diagram = view! { <Diagram playback=session.playback snapshot caption picture=picture::plain() /> };
        frame(diagram.into_any(), is_playing.into(), question.map(|it| (it, has_failed)))
    }
}

/// A what-if has a `question`, which Present mode shows above the diagram, with whether its run
/// has ended in damage.
fn frame(
    diagram: AnyView,
    is_playing: Signal<bool>,
    question: Option<(String, Memo<bool>)>,
) -> AnyView {
    let subject = if question.is_some() { "what-if" } else { "fix" };
    view! {
        <section class="figure attempt" id="stage" aria-label=format!("Simulated run of the {subject}") aria-busy=move || is_playing.get().to_string()>
            {diagram}
            {question.map(|(question, has_failed)| view! {
                <h2 class="presented serif">{question} {move || has_failed.get().then(failure)}</h2>
            })}
        </section>
    }
    .into_any()
}
