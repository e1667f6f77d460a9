//! The page that drives tells the room where it is.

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
    /// Begins where the room is: in the lab of this page, if it was there, else in a new one.
    pub(super) fn drive(self, session: Session, lesson: &Lesson, on_next: fn(Session)) {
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
        self.heed_presses(session, on_next);
        self.heed_acts(session);
    }

    fn report(self, session: Session, lesson: &Lesson) {
        let lesson_name = lesson.entry.slug.clone();
        let n_answers: Vec<(String, u8)> = lesson
            .steps
            .iter()
            .flat_map(|step| &step.predictions)
            .map(|one| (one.id.clone(), one.options.len() as u8))
            .collect();
        // Others may look on, and not act.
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
            // After each connection, too.
            seat.seated.track();
            let Some(shown) = shown.get() else { return };
            let told = seat.state.with_untracked(|state| state.as_ref()?.shown.clone());
            if told.as_ref() != Some(&shown) {
                seat.say(&Said::Show(shown));
            }
        });
    }

    /// Somebody leads from another page, a phone perhaps.
    fn heed_presses(self, session: Session, on_next: fn(Session)) {
        let press = self.seat.press;
        Effect::new(move |before: Option<u32>| {
            let Some((n, pressed)) = press.get() else { return 0 };
            if before.is_some_and(|before| n > before) {
                match pressed {
                    Press::Back => session.back(),
                    Press::Next if self.takes_press(session) => {}
                    Press::Next => on_next(session),
                }
            }
            n
        });
    }

    /// Somebody else acts as a client of this run, and as no other.
    fn heed_acts(self, session: Session) {
        let act = self.seat.act;
        Effect::new(move |before: Option<u32>| {
            let Some((n, client, line)) = act.get() else { return 0 };
            if before.is_some_and(|before| n > before)
                && let Ok(command) = parse_command(&session.cast(), &line)
                && acts_as(&command) == Some(&client)
                && changes_something(session, &command)
            {
                session.perform(command);
            }
            n
        });
    }

    /// Whether votes are being taken.
    pub(crate) fn asks(self) -> bool {
        self.seat.poll().is_some_and(|poll| poll.is_open)
    }

    /// At a question the next press closes the vote, and the one after that runs the step: whoever
    /// drives does not answer.
    pub(crate) fn takes_press(self, session: Session) -> bool {
        let asks =
            matches!(untrack(|| session.next_press()), NextPress::Ask | NextPress::Answer(_));
        if asks {
            if untrack(|| self.asks()) {
                self.seat.say(&Said::Close);
            } else {
                session.answer(NO_GUESS);
            }
        }
        asks
    }
}

/// Who does this, if a client does.
fn acts_as(command: &Command) -> Option<&Label> {
    match command {
        Command::Act { client, .. }
        | Command::Pause(client)
        | Command::Resume(client)
        | Command::SetClock(client, _)
        | Command::Message(client, _) => Some(client),
        _ => None,
    }
}

/// A phone that is locked twice pauses once.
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

/// The steps up to there are run at once.
pub(super) fn start_at(shown: &Shown) -> Start {
    let step = shown.step as usize;
    let variant = Some(shown.variant.to_string());
    Start { variant, up_to: step.saturating_sub(1), and_on: step > 0 }
}
