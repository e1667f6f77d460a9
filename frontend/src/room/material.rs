//! The lessons and challenges that a room's plan or votes refer to.

use frontend_core::stops::{is_challenge, lesson_file};
use futures_util::future::join_all;
use lessons::challenge::Challenge;
use lessons::lesson::{Lesson, WhatIf};
use room::plan::{Content, Stop};
use room::{Round, Topic};

use super::question::Question;
use crate::client::api::{self, ApiError};
use crate::client::{challenge, lesson};

#[derive(Clone, Default)]
pub(crate) struct Material {
    lessons: Vec<Lesson>,
    challenges: Vec<Challenge>,
}

/// The lesson or challenge that asked a round's question.
pub(crate) fn slug_of(round: &Round) -> Option<&str> {
    match &round.topic {
        Topic::Lesson { lesson, .. } => Some(lesson.as_str()),
        Topic::Custom { .. } => None,
    }
}

/// The lesson or challenge at a stop.
pub(crate) fn slug_at(stop: &Stop) -> Option<&str> {
    if let Content::Lesson(slug) = &stop.content { Some(slug.as_str()) } else { None }
}

impl Material {
    pub(crate) async fn for_rounds(rounds: &[Round]) -> Result<Self, ApiError> {
        Self::for_slugs(rounds.iter().filter_map(slug_of).collect()).await
    }

    pub(crate) async fn for_stops(stops: &[Stop]) -> Result<Self, ApiError> {
        Self::for_slugs(stops.iter().filter_map(slug_at).collect()).await
    }

    pub(crate) async fn for_slugs(slugs: Vec<&str>) -> Result<Self, ApiError> {
        let distinct =
            slugs.iter().enumerate().filter(|(index, slug)| !slugs[..*index].contains(slug));
        let loads = distinct.map(async |(_, slug)| {
            let mut one = Self::default();
            one.load(slug).await.map(|()| one)
        });
        let mut all = Self::default();
        for loaded in join_all(loads).await {
            let Self { lessons, challenges } = loaded?;
            all.lessons.extend(lessons);
            all.challenges.extend(challenges);
        }
        Ok(all)
    }

    /// Skips a lesson that no longer exists.
    pub(crate) async fn load(&mut self, slug: &str) -> Result<(), ApiError> {
        if self.lesson(slug).is_some() || self.challenge(slug).is_some() {
            return Ok(());
        }
        if is_challenge(slug) {
            self.challenges.push(challenge::load(slug).await?);
            return Ok(());
        }
        match api::file(&lesson_file(slug)).await {
            Err(error) if error.is_gone() => {}
            loaded => self.lessons.push(lesson::parse(&loaded?).await?),
        }
        Ok(())
    }

    pub(crate) fn lesson(&self, slug: &str) -> Option<&Lesson> {
        self.lessons.iter().find(|lesson| lesson.entry.slug == slug)
    }

    pub(crate) fn lessons(&self) -> &[Lesson] {
        &self.lessons
    }

    /// The what-if with this ID, and its lesson.
    pub(crate) fn what_if(&self, id: &str) -> Option<(&Lesson, &WhatIf)> {
        self.lessons.iter().find_map(|lesson| Some((lesson, lesson.what_if(id)?)))
    }

    pub(crate) fn challenge(&self, slug: &str) -> Option<&Challenge> {
        self.challenges.iter().find(|challenge| challenge.summary.slug == slug)
    }

    pub(crate) fn title(&self, slug: &str) -> Option<&str> {
        let lesson = self.lesson(slug).map(|lesson| lesson.entry.title.as_str());
        lesson.or_else(|| Some(&self.challenge(slug)?.summary.title))
    }

    /// Returns `None` if the round's question is no longer in its lesson.
    pub(crate) fn question(&self, round: &Round) -> Option<Question> {
        let slug = match &round.topic {
            Topic::Custom { text, choices, .. } => return Some(Question::custom(text, choices)),
            Topic::Lesson { lesson, .. } => lesson.as_str(),
        };
        match self.challenge(slug) {
            Some(challenge) => Some(Question::from_fixes(challenge)),
            None => Question::in_lesson(self.lesson(slug)?, round.poll.question.id.as_str()),
        }
    }
}
