//! The presenter role: runs the lesson and publishes its position to the room.

use leptos::prelude::*;
use lessons::lesson::Lesson;
use lessons::script::{Command, parse_command};
use protocol::ids::{Label, NodeId};
use protocol::room::{Press, Question, Said, Shown};
use wasm_bindgen_futures::spawn_local;

use super::context::InRoom;
use crate::browser::storage;
use crate::client::api;
use crate::playback::Client;
use crate::session::open::Start;
use crate::session::steps::{NO_GUESS, Press as NextPress};
use crate::session::{Heading, Mode, Session};

impl InRoom {
    /// Starts at the room's position: in this page's saved lab if that matches, or in a new one.
    pub(super) fn present(self, session: Session, lesson: &Lesson, on_next: fn(Session)) {
        let slug = lesson.entry.slug.clone();
        let shown = self.seat.state.with_untracked(|state| state.as_ref()?.shown.clone());
        let shown = shown.filter(|shown| shown.lesson.as_str() == slug);
        let is_own = shown.as_ref().zip(storage::place(&slug)).is_some_and(|(shown, place)| {
            (shown.variant.as_str(), shown.step as usize) == (place.variant.as_str(), place.step)
        });
        match shown {
            Some(_) if is_own => session.resume_or_start(),
            Some(shown) => session.start(start_at(&shown)),
            None => session.start(Start::default()),
        }
        self.clients.set(session.cast().clients);
        self.report(session, lesson);
        self.handle_remote(session, on_next);
        self.handle_client_commands(session);
    }

    fn report(self, session: Session, lesson: &Lesson) {
        let lesson_name = lesson.entry.slug.clone();
        let n_answers: Vec<(String, u8)> = lesson
            .steps
            .iter()
            .flat_map(|step| &step.predictions)
            .map(|one| (one.id.clone(), one.options.len() as u8))
            .collect();
        // Attendees get the lab's read-only id.
        let view = RwSignal::new(None::<String>);
        Effect::new(move |_| match session.mode.get() {
            Mode::Live(lab) => spawn_local(async move {
                let status = api::lab_status(&lab).await;
                view.try_set(status.ok().map(|status| status.view));
            }),
            _ => view.set(None),
        });
        let shown = Memo::new(move |_| {
            let step = session.step.get();
            let asked = session.waits_for_answer(step).then(|| session.question(step)).flatten();
            let question = asked.and_then(|id| {
                let (_, n_answers) = n_answers.iter().find(|(known, _)| *known == id)?;
                Some(Question { id: id.try_into().ok()?, n_answers: *n_answers })
            });
            Some(Shown {
                lesson: lesson_name.clone().try_into().ok()?,
                variant: session.variant.get().try_into().ok()?,
                step: step as u32,
                until: match session.heading.get() {
                    Heading::Newest => None,
                    Heading::Until(n) => Some(n as u32),
                },
                view: view.get().and_then(|view| view.try_into().ok()),
                question,
            })
        });
        let seat = self.seat;
        Effect::new(move |_| {
            // Resend after every reconnect.
            seat.seated.track();
            let Some(shown) = shown.get() else { return };
            let told = seat.state.with_untracked(|state| state.as_ref()?.shown.clone());
            if told.as_ref() != Some(&shown) {
                // The room keeps a finished step's poll closed, so a rerun has to reopen it.
                let is_rerun = told.is_some_and(|told| told.question.is_none())
                    && untrack(|| seat.poll())
                        .is_some_and(|poll| Some(poll.question) == shown.question);
                seat.send(&Said::Show(shown));
                if is_rerun {
                    seat.send(&Said::VoteAgain);
                }
            }
        });
    }

    /// Applies Back and Next from the presenter's remote.
    fn handle_remote(self, session: Session, on_next: fn(Session)) {
        let press = self.seat.press;
        Effect::new(move |before: Option<u32>| {
            let Some((n, pressed)) = press.get() else { return 0 };
            if before.is_some_and(|before| n > before) {
                match pressed {
                    Press::Back => session.back(),
                    Press::Next if self.intercept_next(session) => {}
                    Press::Next => on_next(session),
                }
            }
            n
        });
    }

    /// Runs an attendee's commands, but only for the client that they control.
    fn handle_client_commands(self, session: Session) {
        let act = self.seat.act;
        Effect::new(move |before: Option<u32>| {
            let Some((n, client, line)) = act.get() else { return 0 };
            if before.is_some_and(|before| n > before)
                && let Ok(command) = parse_command(&session.cast(), &line)
                && acting_client(&command) == Some(&client)
                && changes_something(session, &command)
            {
                session.perform(command);
            }
            n
        });
    }

    /// Whether voting is open.
    pub(crate) fn is_voting_open(self) -> bool {
        self.seat.poll().is_some_and(|poll| poll.is_open)
    }

    /// Handles Next at a question, which the presenter does not answer: the first press closes
    /// voting and the second runs the step. Returns false if no question is open.
    pub(crate) fn intercept_next(self, session: Session) -> bool {
        let asks =
            matches!(untrack(|| session.next_press()), NextPress::Ask | NextPress::Answer(_));
        if asks {
            if untrack(|| self.is_voting_open()) {
                self.seat.send(&Said::Close);
            } else {
                session.answer(NO_GUESS);
            }
        }
        asks
    }
}

/// The client that performs this command, if any.
fn acting_client(command: &Command) -> Option<&Label> {
    match command {
        Command::Act { client, .. }
        | Command::Pause(client)
        | Command::Resume(client)
        | Command::SetClock(client, _)
        | Command::Message(client, _) => Some(client),
        _ => None,
    }
}

/// Filters out duplicate pauses and resumes, which a phone's lock screen can send.
fn changes_something(session: Session, command: &Command) -> bool {
    let is_paused = |client: &Label| {
        let node = NodeId::Client(client.clone());
        session.playback.with_untracked(|log| {
            log.scene_at(log.len()).client(&node).is_some_and(Client::is_paused)
        })
    };
    match command {
        Command::Pause(client) => !is_paused(client),
        Command::Resume(client) => is_paused(client),
        _ => true,
    }
}

/// Fast-forwards to the room's position.
pub(super) fn start_at(shown: &Shown) -> Start {
    let step = shown.step as usize;
    let variant = Some(shown.variant.to_string());
    Start { variant, up_to: step.saturating_sub(1), and_on: step > 0 }
}
