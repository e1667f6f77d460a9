//! The room's current stop, and the text that the presenter reads from at each of its screens.

use std::ops::RangeInclusive;

use leptos::prelude::*;
use lessons::challenge::Challenge;
use lessons::focus::Focus;
use lessons::lesson::Lesson;
use lessons::script::{self, Script, Step};
use protocol::room::plan::{Content, Stop};

use crate::chunks::lazy_view;
use crate::client::lesson;
use crate::loading::load_latest;
use crate::pages::challenge::load as load_challenge;
use crate::pages::room::challenge;
use crate::pages::room::screens::{self, JOIN_SCRIPT, Screen, closing_script};
use crate::room::catalog::is_challenge;
use crate::room::connection::RoomConnection;
use crate::room::forecast;
use crate::room::position::variant_id;
use crate::room::question::Question;
use crate::room::widgets::{button, plain_text};

#[derive(Clone, PartialEq, Eq)]
enum Source {
    Lesson(Box<Lesson>, Box<Focus>),
    Challenge(Box<Challenge>),
}

async fn load(slug: String) -> (String, Result<Source, String>) {
    let source = match is_challenge(&slug) {
        true => load_challenge(slug.clone()).await.map(|it| Source::Challenge(it.into())),
        false => {
            let loaded = lesson::load_with_focus(slug.clone()).await;
            loaded.map(|(lesson, focus)| Source::Lesson(lesson.into(), focus.into()))
        }
    };
    (slug, source)
}

#[derive(Clone, Copy)]
pub(super) struct CurrentStop {
    connection: RoomConnection,
    stop: Memo<Option<Stop>>,
    source: Memo<Option<Result<Source, String>>>,
    retry: Trigger,
    pub(super) script: Memo<Option<Script>>,
    /// The ID of the presenter's variant, and the step.
    pub(super) position: Memo<Option<(String, usize)>>,
    /// The screens of a lesson or a scenario.
    screens: Memo<Option<Vec<Screen>>>,
}

impl CurrentStop {
    pub(super) fn new(connection: RoomConnection) -> Self {
        let stop = Memo::new(move |_| connection.workshop.get().stop);
        let slug = Memo::new(move |_| match stop.get()?.content {
            Content::Lesson(slug) => Some(slug.to_string()),
            _ => None,
        });
        let (loaded, retry) = (RwSignal::new(None), Trigger::new());
        let source = Memo::new(move |_| {
            let (loaded_slug, source) = loaded.get()?;
            (slug.get() == Some(loaded_slug)).then_some(source)
        });
        Effect::new(move |_| {
            // Also retry after every reconnect.
            retry.track();
            connection.session.track();
            if let Some(slug) = slug.get()
                && !matches!(*source.read_untracked(), Some(Ok(_)))
            {
                load_latest(loaded, load(slug));
            }
        });
        let script = Memo::new(move |_| match (stop.get()?.content, &*source.read()) {
            (Content::Scenario(text), _) => script::parse(&text).ok(),
            (_, Some(Ok(Source::Lesson(lesson, _)))) => script::parse(&lesson.script).ok(),
            _ => None,
        });
        let position = Memo::new(move |_| {
            let shown = connection.presenter_position()?;
            Some((variant_id(script.read().as_ref()?, &shown.variant), shown.step as usize))
        });
        let variant = Memo::new(move |_| position.get().map(|(variant, _)| variant));
        let screens = Memo::new(move |_| match &*source.read() {
            Some(Ok(Source::Lesson(lesson, focus))) => {
                Some(screens::of_lesson(lesson, focus, Some(&variant.get()?)))
            }
            _ => script.read().as_ref().map(screens::of_scenario),
        });
        Self { connection, stop, source, retry, script, position, screens }
    }

    pub(super) fn title(self) -> String {
        match (&*self.source.read(), self.stop.get()) {
            (Some(Ok(Source::Lesson(lesson, _))), _) => lesson.entry.title.clone(),
            (Some(Ok(Source::Challenge(it))), _) => format!("Challenge: {}", it.summary.title),
            (_, Some(Stop { content: Content::Question(_), .. })) => "Question".to_owned(),
            (_, Some(stop)) => stop.title,
            _ if self.connection.workshop.read().has_ended => "The workshop has ended".to_owned(),
            _ => "Join screen".to_owned(),
        }
    }

    /// A one-based step of the presenter's variant.
    pub(super) fn step(self, number: usize) -> Option<Step> {
        let (variant, _) = self.position.get()?;
        self.script.read().as_ref()?.steps_of(&variant).nth(number.checked_sub(1)?).cloned()
    }

    pub(super) fn question(self) -> Option<Question> {
        let (poll, stop) = (self.connection.poll()?, self.stop.get()?);
        if let Content::Question(mut choices) = stop.content {
            choices.correct = self.connection.backstage().correct;
            return Some(Question::custom(&stop.title, &choices));
        }
        match self.source.read().as_ref()?.as_ref().ok()? {
            Source::Lesson(lesson, _) => Question::in_lesson(lesson, poll.question.id.as_str()),
            Source::Challenge(challenge) => Some(Question::from_fixes(challenge)),
        }
    }

    /// Whether the projector has left the vote on a challenge's fixes for a verdict.
    pub(super) fn shows_verdict(self) -> bool {
        challenge::projected_place(self.connection).screen.fix().is_some()
    }

    /// Calls `read` with the screens, and the index of the one on the projector.
    fn with_screens<T>(self, read: impl FnOnce(&[Screen], usize) -> T) -> Option<T> {
        let ((variant, step), screens) = (self.position.get()?, self.screens.read());
        let all = screens.as_ref()?;
        Some(read(all, screens::index_at(all, &variant, step)?))
    }

    /// The share of this stop that is still to come, without and with the open screen.
    pub(super) fn share_left(self) -> RangeInclusive<f64> {
        let progress = match &*self.source.read() {
            _ if self.connection.workshop.read().is_aside => None,
            Some(Ok(Source::Challenge(_))) => Some(challenge::progress(self.connection)),
            _ => self.with_screens(|all, at| (all.iter().map(|it| it.estimate).collect(), at)),
        };
        let Some((estimates, index)) = progress else { return 0.0..=1.0 };
        let seconds: Vec<_> = estimates.iter().map(|estimate| estimate.seconds(true)).collect();
        forecast::share_left(&seconds, index)
    }

    pub(super) fn text(self) -> Option<AnyView> {
        let connection = self.connection;
        let Some(stop) = self.stop.get() else {
            let has_ended = connection.workshop.read().has_ended;
            return Some(plain_text(if has_ended { closing_script(true) } else { JOIN_SCRIPT }));
        };
        Some(match (stop.content, self.source.get()) {
            (Content::Slide(text), _) => plain_text(&text),
            (_, Some(Ok(Source::Challenge(text)))) => {
                lazy_view!(challenge, |connection: RoomConnection, text: Box<Challenge>| {
                    challenge::script::on_remote(connection, *text)
                })
            }
            (_, Some(Err(problem))) => {
                let retry = button("Try again", move || self.retry.notify());
                view! { <p role="alert">{problem}</p> {retry} }.into_any()
            }
            _ => self.with_screens(|all, index| all[index].text())?,
        })
    }
}
