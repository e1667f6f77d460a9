//! The attendee role: mirrors the presenter's lab, votes, or goes solo in a separate lab.

use leptos::prelude::*;
use lessons::lesson::Lesson;
use protocol::room::{OwnPlace, Poll, Said, Shown};
use wasm_bindgen_futures::spawn_local;

use super::context::{InRoom, Role};
use super::presenter::start_at;
use crate::browser::storage::{self, Vote};
use crate::client::api;
use crate::client::live::LabDriver;
use crate::session::Session;
use crate::session::steps::NO_GUESS;

/// In larger rooms, solo runs use the simulator. One lab per attendee would exceed the free plan's
/// daily quota.
const OWN_LABS_MAX: u32 = 40;

/// Identifies a round of voting: the question, the previous round's results, and whether it is
/// open.
type Round = (String, Option<Vec<u32>>, bool);

impl InRoom {
    /// Starts the session for this page's role. `on_next` handles Next on the presenter's remote.
    pub(crate) fn begin(self, session: Session, lesson: &Lesson, on_next: fn(Session)) {
        match self.role {
            Role::Presenter => self.present(session, lesson, on_next),
            Role::Attendee => self.follow(session, lesson),
            Role::Solo => self.start_solo(session),
        }
    }

    fn start_solo(self, session: Session) {
        let start = self.solo.with_untracked(|solo| solo.as_ref().map(start_at));
        let code = self.seat.code.get_value();
        self.report_place(session);
        spawn_local(async move {
            // Fetch the count, because attendees are not notified of every join.
            let n_present = api::room(&code).await.map_or(0, |state| state.n_present);
            if n_present > OWN_LABS_MAX {
                session.stay_in_page(true);
            }
            session.start(start.unwrap_or_default());
        });
    }

    /// Reports the current step, so that the presenter can see who is stuck.
    fn report_place(self, session: Session) {
        let Self { seat, solo, .. } = self;
        let place = Memo::new(move |_| {
            let lesson = solo.with(|solo| Some(solo.as_ref()?.lesson.clone()))?;
            Some(OwnPlace { lesson, step: session.step.get() as u32 })
        });
        Effect::new(move |_| {
            // Resend after every reconnect.
            seat.seated.track();
            if let Some(place) = place.get() {
                seat.send(&Said::StepOut(Some(place)));
            }
        });
    }

    fn follow(self, session: Session, lesson: &Lesson) {
        session.be_led();
        let lesson_name = lesson.entry.slug.clone();
        let seat = self.seat;
        let shown = Memo::new(move |before: Option<&Option<Shown>>| {
            let shown = seat.state.with(|state| state.as_ref()?.shown.clone());
            // Ignore other lessons: a lesson change mounts a new page.
            let is_here = |shown: &Shown| shown.lesson.as_str() == lesson_name;
            shown.filter(is_here).or_else(|| before.cloned().flatten())
        });
        let lab = Memo::new(move |_| {
            shown.with(|shown| {
                let shown = shown.as_ref()?;
                Some((shown.variant.to_string(), shown.view.as_ref()?.to_string()))
            })
        });
        let go_there = move || {
            shown.with_untracked(|shown| {
                if let Some(Shown { step, until, variant, .. }) = shown {
                    if session.variant.get_untracked() != variant.as_str() {
                        session.variant.set(variant.to_string());
                    }
                    session.look_at(*step as usize, until.map(|n| n as usize));
                }
            });
        };
        Effect::new(move |_| {
            let Some((variant, view)) = lab.get() else { return };
            spawn_local(async move {
                let Ok((driver, _)) = LabDriver::reach(&view).await else { return };
                // The presenter may have switched labs during the request.
                let wanted = lab.try_get_untracked().flatten();
                if wanted.is_some_and(|(_, wanted)| wanted == view) {
                    session.look_on(&variant, driver, view);
                    go_there();
                }
            });
        });
        Effect::new(move |_| {
            shown.track();
            go_there();
        });
        self.sync_vote(session);
        self.skip_closed_questions(session);
    }

    /// Restores this attendee's vote after a reconnect, and clears it when a new round opens.
    fn sync_vote(self, session: Session) {
        let seat = self.seat;
        let asked = Memo::new(move |_| {
            let poll = seat.poll()?;
            Some((poll.question.id.to_string(), poll.before, poll.is_open))
        });
        Effect::new(move |before: Option<Option<Round>>| {
            seat.seated.track();
            let now = asked.get();
            let kept = seat.seated.try_update_untracked(|seated| seated.as_mut()?.answer.take());
            let is_new = before.as_ref() != Some(&now);
            if let Some((question, _, is_open)) = &now {
                session.answers.update(|answers| match kept.flatten() {
                    Some(answer) => {
                        answers.insert(question.clone(), usize::from(answer));
                    }
                    None if *is_open && is_new => {
                        answers.remove(question);
                    }
                    None => {}
                });
            }
            now
        });
    }

    /// Skips questions whose voting has closed, so that late joiners see the answer.
    fn skip_closed_questions(self, session: Session) {
        let seat = self.seat;
        Effect::new(move |_| {
            let Some(question) = session.open_question() else { return };
            let is_asked = |poll: Poll| poll.is_open && poll.question.id.as_str() == question;
            if !seat.poll().is_some_and(is_asked) {
                session.answers.update(|answers| {
                    answers.insert(question, NO_GUESS);
                });
            }
        });
    }

    /// Casts this attendee's vote.
    pub(crate) fn vote(self, session: Session, question: &str, option: usize) {
        let (Ok(name), Ok(answer)) = (question.try_into(), u8::try_from(option)) else { return };
        self.seat.send(&Said::Vote { question: name, answer });
        self.save_vote(session, question, option);
        session.answers.update(|answers| {
            answers.insert(question.to_owned(), option);
        });
    }

    /// Saves a vote for the workshop notes.
    fn save_vote(self, session: Session, question: &str, option: usize) {
        let lesson = self
            .seat
            .state
            .with_untracked(|state| Some(state.as_ref()?.shown.as_ref()?.lesson.to_string()));
        let step = session.step.get_untracked().checked_sub(1);
        let step = step.and_then(|index| untrack(|| session.step_ids()).into_iter().nth(index));
        if let (Some(lesson), Some(step)) = (lesson, step) {
            let (variant, question) = (session.variant.get_untracked(), question.to_owned());
            let vote = Vote { lesson, variant, step, question, option };
            self.seat.code.with_value(|code| storage::save_vote(code, vote));
        }
    }
}
