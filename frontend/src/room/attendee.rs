//! Starts a script for this page's role, and lets an attendee go solo in a separate lab.

use frontend_core::session::machine::{Intent, Runtime};
use leptos::prelude::*;
use lessons::lesson::Lesson;
use room::{ClientMessage, Question, SoloPosition};
use wasm_bindgen_futures::spawn_local;

use super::context::{InRoom, Role};
use super::position::record_of;
use crate::client::api;
use crate::session::Session;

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
        let record = record_of(&session.script(), &shown.variant, shown.step);
        session.open(record, Runtime::Live, Intent::Look);
        spawn_local(async move {
            // Fetch the count, because attendees are not notified of every join.
            let n_present = api::room(&code).await.map_or(0, |room| room.state.n_present);
            if n_present > OWN_LABS_MAX {
                session.set_runtime(Runtime::Simulator);
            }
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
                connection.send(&ClientMessage::SetSoloPosition(Some(place)));
            }
        });
    }
}
