//! A page that follows the driver: the same lesson, on the driver's lab, without a run of its own.

use leptos::prelude::*;
use lessons::lesson::Lesson;
use protocol::room::{OwnPlace, Poll, Said, Shown, name_of};
use wasm_bindgen_futures::spawn_local;

use super::client_controls::Part;
use super::context::{InRoom, Role};
use super::presenter::start_at;
use super::seat::RoomSeat;
use crate::browser::storage::{self, Vote};
use crate::client::api;
use crate::client::live::LabDriver;
use crate::client::reconnect::Link;
use crate::session::Session;
use crate::session::steps::NO_GUESS;

/// With more people than this, stepping out uses the machines in the page: a lab for each would be
/// more than a free account may have in a day.
const OWN_LABS_MAX: u32 = 40;

/// A vote as this seat tells it from the one before: the question, how the room has voted on it the
/// first time, and whether it is open.
type Round = (String, Option<Vec<u32>>, bool);

impl InRoom {
    /// Begins as what this page is.
    pub(crate) fn begin(self, session: Session, lesson: &Lesson, on_next: fn(Session)) {
        match self.role {
            Role::Drives => self.drive(session, lesson, on_next),
            Role::Follows => self.follow(session, lesson),
            Role::IsApart => self.step_out(session),
        }
    }

    fn step_out(self, session: Session) {
        let start = self.apart.with_untracked(|apart| apart.as_ref().map(start_at));
        let code = self.seat.code.get_value();
        self.report_place(session);
        spawn_local(async move {
            // Who follows is not told of everybody who comes.
            let n_present = api::room(&code).await.map_or(0, |state| state.n_present);
            if n_present > OWN_LABS_MAX {
                session.stay_in_page(true);
            }
            session.start(start.unwrap_or_default());
        });
    }

    /// Whoever leads sees who has been at one step for long.
    fn report_place(self, session: Session) {
        let Self { seat, apart, .. } = self;
        let place = Memo::new(move |_| {
            let lesson = apart.with(|apart| Some(apart.as_ref()?.lesson.clone()))?;
            Some(OwnPlace { lesson, step: session.step.get() as u32 })
        });
        Effect::new(move |_| {
            // After each connection, too.
            seat.seated.track();
            if let Some(place) = place.get() {
                seat.say(&Said::StepOut(Some(place)));
            }
        });
    }

    fn follow(self, session: Session, lesson: &Lesson) {
        session.be_led();
        let lesson_name = lesson.entry.slug.clone();
        let seat = self.seat;
        let shown = Memo::new(move |before: Option<&Option<Shown>>| {
            let shown = seat.state.with(|state| state.as_ref()?.shown.clone());
            // Another lesson is another page.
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
                // The room may have gone on meanwhile.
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
        self.keep_vote(session);
        self.pass_over(session);
    }

    /// The vote of this seat is the answer to the question, until the room votes again. The room
    /// knows it, too, for a page that comes back.
    fn keep_vote(self, session: Session) {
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

    /// A question that is closed has no answer to wait for: whoever came late sees what happened.
    fn pass_over(self, session: Session) {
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

    /// Whoever follows votes; it is the driver's run that answers.
    pub(crate) fn vote(self, session: Session, question: &str, option: usize) {
        let (Ok(name), Ok(answer)) = (question.try_into(), u8::try_from(option)) else { return };
        self.seat.say(&Said::Vote { question: name, answer });
        self.note(session, question, option);
        session.answers.update(|answers| {
            answers.insert(question.to_owned(), option);
        });
    }

    /// Keeps a vote for the page that one takes home.
    fn note(self, session: Session, question: &str, option: usize) {
        let lesson = self
            .seat
            .state
            .with_untracked(|state| Some(state.as_ref()?.shown.as_ref()?.lesson.to_string()));
        let step = session.step.get_untracked().checked_sub(1);
        let step = step.and_then(|index| untrack(|| session.step_ids()).into_iter().nth(index));
        if let (Some(lesson), Some(step)) = (lesson, step) {
            let (variant, question) = (session.variant.get_untracked(), question.to_owned());
            let vote = Vote { lesson, variant, step, question, option };
            self.seat.code.with_value(|code| storage::note_vote(code, vote));
        }
    }
}

/// In the place of the bar with Back and Next: who drives, and what one can do meanwhile.
#[component]
pub(crate) fn FollowBar(room: InRoom, session: Session) -> impl IntoView {
    let seat = room.seat;
    let state = move || seat.state.get();
    let driver = move || state().and_then(|state| state.driver).map(name_of);
    let words = move || match (seat.link.get(), driver()) {
        (Link::Open, Some(driver)) => format!("{driver} is presenting"),
        (Link::Open, None) => "No presenter".to_owned(),
        _ => "Reconnecting…".to_owned(),
    };
    let part = Memo::new(move |_| seat.part());
    view! {
        {move || part.get().map(|client| view! { <Part seat session client /> })}
        <footer class="transport follow-bar" aria-label="Room" data-testid="follow-bar">
            <p role="status">{words}</p>
            <div class="follow-acts">
                <button
                    class="button"
                    type="button"
                    data-testid="step-out"
                    on:click=move |_| room.apart.set(state().and_then(|state| state.shown))
                >
                    "Try it yourself"
                </button>
                <Hand seat />
            </div>
        </footer>
    }
}

/// For whoever would like to drive, or to have a part, or is stuck.
#[component]
pub(super) fn Hand(seat: RoomSeat) -> impl IntoView {
    let has_raised = RwSignal::new(false);
    // It goes down when it has been taken.
    Effect::new(move |_| {
        let me = seat.number();
        let hands = seat.state.with(|state| state.as_ref().map(|state| state.hands.clone()));
        has_raised.set(hands.zip(me).is_some_and(|(hands, me)| hands.contains(&me)));
    });
    let raise = move |_| {
        let up = !has_raised.get_untracked();
        has_raised.set(up);
        seat.say(&Said::RaiseHand(up));
    };
    view! {
        <button
            class="button"
            type="button"
            aria-pressed=move || has_raised.get().to_string()
            on:click=raise
        >
            {move || if has_raised.get() { "Hand raised" } else { "Raise hand" }}
        </button>
    }
}
