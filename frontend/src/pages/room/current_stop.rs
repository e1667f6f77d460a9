//! The room's current stop: its content, its screens and the presenter's position in them.

use std::ops::RangeInclusive;

use frontend_core::stops::is_challenge;
use leptos::prelude::*;
use lessons::challenge::Challenge;
use lessons::lesson::{Lesson, WhatIf};
use room::plan::{Content, Stop};
use script::{Script, Step};

use super::screens::{self, Screen};
use super::{challenge, closing, what_ifs};
use crate::client::lesson;
use crate::loading::load_latest;
use crate::pages::challenge::load as load_challenge;
use crate::room::connection::RoomConnection;
use crate::room::forecast;
use crate::room::position::variant_id;
use crate::room::question::Question;

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Source {
    Lesson(Box<Lesson>),
    Challenge(Box<Challenge>),
}

async fn load(slug: String) -> (String, Result<Source, String>) {
    let source = match is_challenge(&slug) {
        true => load_challenge(slug.clone()).await.map(|it| Source::Challenge(it.into())),
        false => {
            let loaded = lesson::load(slug.clone()).await;
            loaded.map(|lesson| Source::Lesson(lesson.into()))
        }
    };
    (slug, source)
}

#[derive(Clone, Copy)]
pub(super) struct CurrentStop {
    pub(super) connection: RoomConnection,
    pub(super) stop: Memo<Option<Stop>>,
    pub(super) source: Memo<Option<Result<Source, String>>>,
    pub(super) retry: Trigger,
    pub(super) script: Memo<Option<Script>>,
    /// The ID of the presenter's variant, and the step.
    pub(super) position: Memo<Option<(String, usize)>>,
    /// The screens of a lesson or a scenario.
    screens: Memo<Option<Vec<Screen>>>,
    /// The what-if on the projector.
    pub(super) what_if: Memo<Option<WhatIf>>,
    pub(super) has_ended: Memo<bool>,
    /// The presented lessons, once the workshop has ended.
    pub(super) presented: closing::Presented,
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
            (Content::Scenario(text), _) => crate::compiler::parse_tracked(&text).ok(),
            (_, Some(Ok(Source::Lesson(lesson)))) => lesson.parse_script().ok(),
            _ => None,
        });
        let position = Memo::new(move |_| {
            let shown = connection.presenter_position()?;
            Some((variant_id(script.read().as_ref()?, &shown.variant), shown.step as usize))
        });
        let variant = Memo::new(move |_| position.get().map(|(variant, _)| variant));
        let screens = Memo::new(move |_| match &*source.read() {
            Some(Ok(Source::Lesson(lesson))) => {
                Some(screens::of_lesson(lesson, variant.get().as_deref()))
            }
            _ => script.read().as_ref().map(screens::of_scenario),
        });
        let has_ended = Memo::new(move |_| connection.workshop.read().has_ended);
        let presented = closing::Presented::load(connection);
        let what_if = Memo::new(move |_| match &*source.read() {
            Some(Ok(Source::Lesson(lesson))) => {
                lesson.what_if(connection.replay()?.as_str()).cloned()
            }
            _ => presented.with(|all| Some(all.what_if(connection.replay()?.as_str())?.1.clone())),
        });
        Self {
            connection,
            stop,
            source,
            retry,
            script,
            position,
            screens,
            what_if,
            has_ended,
            presented,
        }
    }

    pub(super) fn title(self) -> String {
        match (&*self.source.read(), self.stop.get()) {
            (Some(Ok(Source::Lesson(lesson))), _) => lesson.entry.title.clone(),
            (Some(Ok(Source::Challenge(it))), _) => format!("Challenge: {}", it.summary.title),
            (_, Some(Stop { content: Content::Question(_), .. })) => "Question".to_owned(),
            (_, Some(stop)) => stop.title,
            _ if self.connection.workshop.read().has_ended => "Closing slide".to_owned(),
            _ if self.connection.has_devices => "Join screen".to_owned(),
            _ => "Title slide".to_owned(),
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
            Source::Lesson(lesson) => Question::in_lesson(lesson, poll.question.id.as_str()),
            Source::Challenge(challenge) => Some(Question::from_fixes(challenge)),
        }
    }

    /// Whether the projector has left the vote on a challenge's fixes for a verdict.
    pub(super) fn shows_verdict(self) -> bool {
        challenge::projected_place(self.connection).screen.fix().is_some()
    }

    /// Calls `read` with the screens, and the index of the one on the projector.
    pub(super) fn with_screens<T>(self, read: impl FnOnce(&[Screen], usize) -> T) -> Option<T> {
        // `screens` derives from the position. An effect that reads it first can miss a change of step.
        let (position, screens) = (self.position.get(), self.screens.read());
        let all = screens.as_ref().filter(|all| !all.is_empty())?;
        // The projector shows the introduction while it waits for a lab, and reports no position yet.
        let index =
            position.map_or(Some(0), |(variant, step)| screens::index_at(all, &variant, step))?;
        Some(read(all, index))
    }

    pub(super) fn screen_number(self) -> Option<String> {
        self.with_screens(|all, index| screens::number(index, all))
    }

    /// Whether the stop is past its introduction or its game, and its screens have notes of their own.
    pub(super) fn has_screen_notes(self) -> bool {
        self.with_screens(|all, index| index > 0 && all.iter().any(|it| it.notes.is_some()))
            .unwrap_or_else(|| !challenge::projected_place(self.connection).attack.is_empty())
    }

    /// The what-ifs that the audience's screens have raised so far, latest first, and in groups with
    /// a heading. `None` if the stop has none at all.
    pub(super) fn what_ifs(self) -> Option<Vec<(String, Vec<WhatIf>)>> {
        if self.has_ended.get() {
            return self
                .presented
                .with(|all| Some(what_ifs::of_lessons(all)))
                .filter(|groups| !groups.is_empty());
        }
        let (plan, skipped) =
            (self.connection.plan.read(), self.connection.presentation.read().skipped.clone());
        let next = self.connection.workshop.read().position.map_or(0, |index| index + 1);
        let later =
            plan.stops.iter().enumerate().skip(next).filter(|(index, _)| !skipped.contains(index));
        let later: Vec<_> = later.map(|(_, stop)| stop.clone()).collect();
        self.with_screens(|all, index| {
            let group = |(heading, is_current): (&str, bool)| {
                let seen = all[..=index].iter().rev();
                let part = seen.filter(|it| (it.variant == all[index].variant) == is_current);
                (
                    heading.to_owned(),
                    part.flat_map(|screen| what_ifs::unspoiling(screen, &later)).collect(),
                )
            };
            let groups = [("Likely questions", true), ("About the first run", false)].map(group);
            all.iter().any(|it| !it.what_ifs.is_empty()).then(|| groups.into())
        })?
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
}
