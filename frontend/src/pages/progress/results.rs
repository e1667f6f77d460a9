//! The end of the one-hour path: what the learner built and missed, and what to take next.

use leptos::prelude::*;
use lessons::catalog::Entry;
use lessons::catalog::path;
use lessons::lesson::Lesson;

use super::function::before_and_after;
use super::next_track::next_track;
use super::questions::{questions, revisit};
use super::{Saved, is_done, with_retry};
use crate::client::lesson;
use crate::components::icon::Icon;

/// Whether the path's last lesson, the code reviews, is done.
pub(super) fn has_results(saved: &Saved) -> bool {
    path::lessons().last().is_some_and(|last| is_done(saved, last))
}

pub(super) fn results(course: Vec<Entry>, progress: RwSignal<Saved>) -> AnyView {
    let fetch = || async {
        let mut lessons = Vec::new();
        for slug in path::lessons() {
            lessons.push(lesson::load(slug.to_owned()).await.ok()?);
        }
        Some(lessons)
    };
    with_retry("your results", fetch, move |lessons| summary(&course, lessons, &progress.read()))
}

fn summary(course: &[Entry], lessons: &[Lesson], saved: &Saved) -> AnyView {
    let Some((last, earlier)) = lessons.split_last() else { return ().into_any() };
    let graded = |lesson: &Lesson| {
        let answers = saved.get(&lesson.entry.slug).map(|saved| saved.answers.clone());
        questions(lesson, &answers.unwrap_or_default())
    };
    let title = match path::lessons().all(|slug| is_done(saved, slug)) {
        true => "You finished the one-hour path",
        false => "You finished the code reviews",
    };
    let reviews = graded(last);
    let n_correct = reviews.iter().filter(|review| review.is_correct == Some(true)).count();
    let score = match reviews.iter().any(|review| review.is_correct.is_some()) {
        true => format!("Code reviews: {n_correct} of {} correct", reviews.len()),
        false => "Code reviews: no answers are saved".to_owned(),
    };
    // An unanswered review lowers the score. Another unanswered question may be an optional one.
    let missed = earlier.iter().flat_map(graded).filter(|it| it.is_correct == Some(false));
    let missed = missed.chain(reviews.into_iter().filter(|it| it.is_correct != Some(true)));
    view! {
        <section class="results" aria-label="Results">
            <div class="results-banner">
                <Icon name="check" />
                <h2 class="serif">{title}</h2>
                <p>{score}</p>
            </div>
            {before_and_after(lessons)}
            {next_track(course, saved)}
            {revisit(missed.collect())}
        </section>
    }
    .into_any()
}
