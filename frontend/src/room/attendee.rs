//! The attendee role: mirrors the presenter's lab, or goes solo in a separate lab.

use leptos::prelude::*;
use lessons::lesson::Lesson;
use protocol::room::{ClientMessage, PresenterPosition, Question, SoloPosition};
use wasm_bindgen_futures::spawn_local;

use super::context::{InRoom, Role};
use super::position::{start_at, variant_id};
use crate::client::api;
use crate::client::live::LabDriver;
use crate::session::{Mode, Session};

/// In larger rooms, solo runs use the simulator. One lab per attendee would exceed the free plan's
/// daily quota.
const OWN_LABS_MAX: u32 = 40;

impl InRoom {
    /// Starts a lesson for this page's role. `on_next` handles Next on the presenter's remote.
    pub(crate) fn begin(self, session: Session, lesson: &Lesson, on_next: fn(Session)) {
        let questions =
            lesson.steps.iter().flat_map(|step| &step.predictions).filter_map(|prediction| {
                Some(Question {
                    id: prediction.id.as_str().try_into().ok()?,
                    n_answers: prediction.options.len() as u8,
                })
            });
        let on_next = Callback::new(move |()| {
            if !self.intercept_next(session) {
                on_next(session);
            }
        });
        self.begin_script(session, questions.collect(), on_next);
    }

    /// Starts any script for this page's role.
    pub(crate) fn begin_script(
        self,
        session: Session,
        questions: Vec<Question>,
        on_next: Callback<()>,
    ) {
        self.clients.set(session.declarations().clients);
        match self.role {
            Role::Presenter => self.present(session, questions, on_next),
            Role::Attendee => self.follow(session),
            Role::Solo => self.start_solo(session),
        }
    }

    fn start_solo(self, session: Session) {
        let Some((_, shown)) = self.solo.get_untracked() else { return };
        let code = self.connection.code.get_value();
        self.report_place(session);
        spawn_local(async move {
            // Fetch the count, because attendees are not notified of every join.
            let n_present = api::room(&code).await.map_or(0, |state| state.n_present);
            if session.step.is_disposed() {
                return;
            }
            if n_present > OWN_LABS_MAX {
                session.set_forces_simulator(true);
            }
            start_at(session, &shown);
        });
    }

    /// Reports the current step, so that the presenter can see who is stuck.
    fn report_place(self, session: Session) {
        let Self { connection, script_name, .. } = self;
        let place = Memo::new(move |_| {
            let lesson = script_name.get_value()?;
            Some(SoloPosition { lesson, step: session.step.get() as u32 })
        });
        Effect::new(move |_| {
            // Resend after every reconnect.
            connection.session.track();
            if let Some(place) = place.get() {
                connection.send(&ClientMessage::StepOut(Some(place)));
            }
        });
    }

    fn follow(self, session: Session) {
        session.become_viewer();
        let lesson_name = self.script_name.get_value();
        let connection = self.connection;
        let shown = Memo::new(move |before: Option<&Option<PresenterPosition>>| {
            let shown = connection.presenter_position();
            // Ignore other lessons: a lesson change mounts a new page.
            let is_here = |shown: &PresenterPosition| Some(&shown.lesson) == lesson_name.as_ref();
            shown.filter(is_here).or_else(|| before.cloned().flatten())
        });
        let lab = Memo::new(move |_| {
            shown.with(|shown| {
                let shown = shown.as_ref()?;
                Some((
                    variant_id(&session.script(), &shown.variant),
                    shown.view.as_ref()?.to_string(),
                ))
            })
        });
        let sync_position = move || {
            shown.with_untracked(|shown| {
                if let Some(PresenterPosition { step, until, variant, .. }) = shown {
                    let variant = variant_id(&session.script(), variant);
                    if session.variant.get_untracked() != variant {
                        session.variant.set(variant);
                    }
                    session.sync_to(*step as usize, until.map(|n| n as usize));
                }
            });
        };
        Effect::new(move |_| {
            let Some((variant, view)) = lab.get() else { return };
            // If the lab was unreachable, retry after the next reconnect.
            connection.session.track();
            if session.mode.get_untracked() == Mode::Live(view.clone()) {
                return;
            }
            spawn_local(async move {
                let Ok((driver, _)) = LabDriver::connect(&view).await else { return };
                // The presenter may have switched labs during the request.
                let wanted = lab.try_get_untracked().flatten();
                if wanted.is_some_and(|(_, wanted)| wanted == view) {
                    session.attach_read_only(&variant, driver, view);
                    sync_position();
                }
            });
        });
        Effect::new(move |_| {
            shown.track();
            sync_position();
        });
    }
}
