//! The presenter role: runs the lesson and publishes its position to the room.

mod fallback;
mod faults;
mod next_press;

use frontend_core::playback::{Activity, Client};
use frontend_core::session::machine::{Intent, Press as NextPress, Runtime};
use frontend_core::session::record::NO_GUESS;
use leptos::prelude::*;
use lessons::lesson::Lesson;
use protocol::ids::{Label, Name, NodeId};
use room::{Bookmark, ClientMessage, PresenterPosition, Press, Question, Target};
use script::{Command, JobCommand, parse_command};
use std::sync::Arc;
use wasm_bindgen_futures::spawn_local;

use super::advance::Advance;
use super::context::InRoom;
use super::paging;
use super::position::{record_at, variant_name};
use super::projection::cue;
use super::sustained::sustained;
use crate::client::api;
use crate::components::playback_bar::BackHandler;
use crate::session::{CursorTarget, Mode, Session};

impl InRoom {
    /// Starts at the room's bookmark, so a reload and a handover work the same way.
    pub(super) fn present(self, session: Session, questions: Vec<Question>, on_next: Callback<()>) {
        let bookmark = untrack(|| self.connection.backstage()).bookmark;
        self.report(session, questions, bookmark.as_ref());
        let record = bookmark.map(|bookmark| record_at(&session.script(), &bookmark));
        let is_offline = self.connection.is_offline.get_untracked();
        let runtime = if is_offline { Runtime::Simulator } else { Runtime::Live };
        session.open(record.unwrap_or_default(), runtime, Intent::Look);
        let replay = Memo::new(move |_| self.connection.replay());
        let track_text = move || {
            replay.track();
            session.step.track();
            session.variant.track();
        };
        let pages = paging::follow(self, track_text, None);
        provide_context(pages);
        let lesson = use_context::<Arc<Lesson>>().unwrap_or_default();
        let next = move || {
            let (label, effect) = next_press::describe(self, session);
            cue(
                session.next_action(&lesson).as_deref().unwrap_or(label),
                &effect,
                self.back_reopens(session),
            )
        };
        self.project(Some(pages), Signal::derive(next));
        paging::scroll_with_arrow_keys();
        provide_context(BackHandler {
            intercept: Callback::new(move |()| self.intercept_back(session)),
            works_at_start: self.has_other_stops(),
        });
        self.connection.on_remote_press(move |press| match press {
            Press::Back if self.intercept_back(session) => {}
            Press::Back => session.back(),
            Press::Next => on_next.run(()),
        });
        self.finish_skipped_steps(session);
        self.handle_client_commands(session);
        faults::serve(self, session);
        if !self.connection.has_devices {
            fallback::watch_network(self.connection, session);
        }
    }

    /// The session's lab ID, with the read-only ID that attendees get.
    fn lab_ids(
        self,
        session: Session,
        resumed: Option<&Bookmark>,
    ) -> RwSignal<Option<(Name, Name)>> {
        let ids =
            RwSignal::new(resumed.and_then(|at| at.lab.clone().zip(at.position.view.clone())));
        Effect::new(move |_| {
            // If the request fails, retry at the next step or reconnect.
            session.step.track();
            self.connection.session.track();
            let Mode::Live(lab) = session.mode.get() else { return };
            if ids.get().is_some_and(|(known, _)| known.as_str() == lab) {
                return;
            }
            spawn_local(async move {
                if let Ok(status) = api::lab_status(&lab).await
                    && let (Ok(lab), Ok(view)) = (lab.try_into(), status.view.try_into())
                {
                    ids.try_set(Some((lab, view)));
                }
            });
        });
        ids
    }

    fn report(self, session: Session, questions: Vec<Question>, resumed: Option<&Bookmark>) {
        let ids = self.lab_ids(session, resumed);
        let current_ids = move |lab: &str| ids.get().filter(|(known, _)| known.as_str() == lab);
        let awaits_lab = Memo::new(move |_| match session.mode.get() {
            Mode::Starting => true,
            Mode::Live(lab) => current_ids(&lab).is_none(),
            _ => false,
        });
        // After a short wait, report the position without a lab, so that attendees leave the old one.
        let (is_overdue, has_reported) = (sustained(awaits_lab), StoredValue::new(false));
        // A reload would lose the response, so such a lab can't be resumed either.
        let is_waiting = Memo::new(move |_| {
            let clients = session.playback.with(|log| log.snapshot_at(log.len()).clients);
            clients.iter().any(|client| matches!(client.activity, Activity::Waiting { .. }))
        });
        let bookmark = Memo::new(move |_| {
            let (lab, view) = match session.mode.get() {
                _ if awaits_lab.get() && !is_overdue.get() => return None,
                // A page that is still resuming must not overwrite the room's bookmark.
                Mode::Starting if !has_reported.get_value() => return None,
                Mode::Live(lab) => {
                    (lab.as_str().try_into().ok(), current_ids(&lab).map(|(_, view)| view))
                }
                _ => (None, None),
            };
            let step = session.step.get();
            let pending_id =
                session.waits_for_answer(step).then(|| session.question(step)).flatten();
            let question = questions
                .iter()
                .find(|question| Some(question.id.as_str()) == pending_id.as_deref());
            let shown = PresenterPosition {
                lesson: self.script_name.get_value()?,
                variant: variant_name(&session.script(), &session.variant.get())?,
                step: step as u32,
                until: match session.cursor_target.get() {
                    CursorTarget::Newest => None,
                    CursorTarget::Until(n) => Some(n as u32),
                },
                view,
                question: question.cloned(),
            };
            Some(Bookmark {
                position: shown,
                lab,
                is_running: session.stepping.get() || is_waiting.get(),
            })
        });
        Effect::new(move |_| {
            // Resend after every reconnect.
            self.connection.session.track();
            if let Some(bookmark) = bookmark.get() {
                has_reported.set_value(true);
                self.connection
                    .request_if_connected(&ClientMessage::Report { visit: self.visit, bookmark });
            }
        });
    }

    /// Whether Back and Next lead out of this script, to a planned or interrupted stop.
    pub(crate) fn has_other_stops(self) -> bool {
        self.connection
            .workshop
            .with_untracked(|workshop| workshop.n_stops > 0 || workshop.is_aside)
    }

    /// Handles Back where it doesn't open the previous step: it turns a page, reopens a vote,
    /// or opens the previous stop. Returns false elsewhere.
    pub(crate) fn intercept_back(self, session: Session) -> bool {
        if self.press_in_replay(Press::Back) || paging::turn(Press::Back) {
            return true;
        }
        if untrack(|| self.back_reopens(session)) {
            self.connection.reopen();
            if !untrack(|| is_at_question(session)) {
                // The diagram shows the answer, and a lab cannot undo a step.
                session.rerun_from(session.step.get_untracked());
            }
            return true;
        }
        let is_at_start = session.step.get_untracked() == 0;
        if is_at_start {
            self.connection.go(Target::Back);
        }
        is_at_start
    }

    fn back_reopens(self, session: Session) -> bool {
        let step = session.step.get();
        // The room's round belongs to the step that the room last heard about.
        let is_reported =
            self.connection.presenter_position().is_some_and(|at| at.step as usize == step);
        is_reported && step >= session.n_reached() && self.connection.can_reopen()
    }

    /// Has attendees skip the animation too, if that is what Next is about to do.
    pub(crate) fn announce_skip(self, session: Session) {
        if matches!(untrack(|| session.next_press()), NextPress::Wait | NextPress::Skip) {
            self.projection.update(|projection| projection.n_skips += 1);
        }
    }

    /// If a step is skipped while it is still running, the rest of it appears without an animation.
    fn finish_skipped_steps(self, session: Session) {
        let n_skips = Memo::new(move |_| self.projection.read().n_skips);
        let is_skipping = RwSignal::new(false);
        Effect::watch(move || n_skips.get(), move |_, _, _| is_skipping.set(true), false);
        Effect::new(move |_| {
            if is_skipping.get() {
                session.playback.track();
                untrack(|| session.skip());
                if !session.is_busy() {
                    is_skipping.set(false);
                }
            }
        });
    }

    /// Runs an attendee's commands, but only for the client that they control.
    fn handle_client_commands(self, session: Session) {
        let act = self.connection.client_command;
        Effect::new(move |before: Option<u32>| {
            let Some((n, client, line)) = act.get() else { return 0 };
            if before.is_some_and(|before| n > before)
                && let Ok(command) = parse_command(&session.declarations(), &line)
                && acting_client(&command) == Some(&client)
                && has_effect(session, &command)
            {
                session.perform(command);
            }
            n
        });
    }

    /// Handles Next in a long text, and at a question, which the presenter does not answer: the
    /// first press closes voting and the second runs the step. Returns false if the session decides.
    pub(crate) fn intercept_next(self, session: Session) -> bool {
        if self.press_in_replay(Press::Next) {
            return true;
        }
        match untrack(|| session.next_press()) {
            NextPress::Restore(_) => return false,
            // A clicker cannot reach the button in the error's notice.
            NextPress::Stop => {
                session.retry();
                return true;
            }
            _ => {}
        }
        if paging::turn(Press::Next) {
            return true;
        }
        self.announce_skip(session);
        if !untrack(|| is_at_question(session)) {
            return false;
        }
        match untrack(|| Advance::at_vote(self.connection)) {
            // The room is about to open voting, which a double press must not skip.
            None if untrack(|| self.connection.is_connected()) => {}
            None | Some(Advance::Reveal) => session.answer(NO_GUESS),
            Some(advance) => advance.run(self.connection),
        }
        true
    }
}

fn is_at_question(session: Session) -> bool {
    matches!(session.next_press(), NextPress::Ask | NextPress::Answer)
}

/// The client that performs this command, if any.
fn acting_client(command: &Command) -> Option<&Label> {
    match command {
        Command::Client { client, .. }
        | Command::Pause(client)
        | Command::Resume(client)
        | Command::SetClock(client, _)
        | Command::Job(client, JobCommand::Next)
        | Command::Message(client, _) => Some(client),
        _ => None,
    }
}

/// Filters out duplicate pauses and resumes, which a phone's lock screen can send.
fn has_effect(session: Session, command: &Command) -> bool {
    let is_paused = |client: &Label| {
        let node = NodeId::Client(client.clone());
        session.playback.with_untracked(|log| {
            log.snapshot_at(log.len()).client(&node).is_some_and(Client::is_paused)
        })
    };
    match command {
        Command::Pause(client) => !is_paused(client),
        Command::Resume(client) => is_paused(client),
        _ => true,
    }
}
