//! The end of the one-hour path: the code reviews' score, the questions to revisit and next steps.

use frontend_core::session::record::Answers;
use leptos::prelude::*;
use lessons::catalogue::Entry;
use lessons::lesson::Lesson;
use lessons::script;

use super::{Saved, is_done, with_retry};
use crate::client::lesson;

/// A card's URL, kind, title and text.
type NextStep<'a> = [&'a str; 4];

const NEXT_STEPS: [NextStep<'_>; 3] = [
    ["/challenges", "Practice", "Challenges", "Break a lock move by move, then pick the fix."],
    ["/lessons/redlock", "Go deeper", "Redlock", "See why five Redis servers still need a fence."],
    ["/in-our-system", "Apply it", "Production recipes", "Tested code for PostgreSQL and Redis."],
];

#[derive(Debug)]
struct Question {
    id: String,
    title: String,
    url: String,
    /// `None` without a saved answer. A skipped question is not correct.
    is_correct: Option<bool>,
}

/// A lesson's questions, each linked to the first variant that asks it.
fn questions(lesson: &Lesson, answers: &Answers) -> Vec<Question> {
    let Ok(script) = script::parse(&lesson.script) else { return Vec::new() };
    let mut found: Vec<Question> = Vec::new();
    for variant in &lesson.variants {
        for step in script.steps_of(&variant.id) {
            let Some(prose) = lesson.step(&step.id) else { continue };
            let asked = step.prediction(&variant.id).and_then(|asked| prose.prediction(&asked.id));
            let Some(asked) = asked.filter(|new| found.iter().all(|old| old.id != new.id)) else {
                continue;
            };
            let is_right = |index: &usize| asked.options.get(*index).is_some_and(|one| one.right);
            found.push(Question {
                id: asked.id.clone(),
                title: match found.iter().any(|earlier| earlier.title == prose.title) {
                    true => format!("{} ({})", prose.title, variant.title),
                    false => prose.title.clone(),
                },
                url: lesson::step_url(&lesson.entry.slug, &variant.id, &step.id) + "&again",
                is_correct: answers.get(&asked.id).map(is_right),
            });
        }
    }
    found
}

/// Shows the results once the path's last lesson, the code reviews, is done.
pub(super) fn results(course: &[Entry], progress: RwSignal<Saved>) -> AnyView {
    let path = course.iter().filter(|entry| entry.in_an_hour);
    let slugs: Vec<_> = path.map(|entry| entry.slug.clone()).collect();
    let last = slugs.last().cloned().unwrap_or_default();
    let has_ended = Memo::new(move |_| is_done(&progress.read(), &last));
    let slugs = StoredValue::new(slugs);
    let fetch = move || async move {
        let mut path = Vec::new();
        for slug in slugs.get_value() {
            path.push(lesson::load(slug).await.ok()?);
        }
        Some(path)
    };
    let show = move |path: &Vec<Lesson>| summary(path, &progress.read());
    (move || has_ended.get().then(|| with_retry("your results", fetch, show))).into_any()
}

fn summary(path: &[Lesson], saved: &Saved) -> AnyView {
    let Some((last, earlier)) = path.split_last() else { return ().into_any() };
    let graded = |lesson: &Lesson| {
        let answers = saved.get(&lesson.entry.slug).map(|saved| saved.answers.clone());
        questions(lesson, &answers.unwrap_or_default())
    };
    let unfinished = earlier.iter().find(|lesson| !is_done(saved, &lesson.entry.slug));
    let title = match unfinished {
        None => "You finished the one-hour path",
        Some(_) => "You finished the code reviews",
    };
    let reviews = graded(last);
    let n_correct = reviews.iter().filter(|review| review.is_correct == Some(true)).count();
    let score = match reviews.iter().any(|review| review.is_correct.is_some()) {
        true => format!("Code reviews: {n_correct} of {} correct", reviews.len()),
        false => "Code reviews: no answers are saved".to_owned(),
    };
    let missed: Vec<_> =
        earlier.iter().filter_map(|lesson| missed_row(&lesson.entry, graded(lesson))).collect();
    let advice = match (missed.is_empty(), n_correct == reviews.len()) {
        (true, true) => "None.",
        (true, false) => "Only the reviews. Answer one again, then go back to see your new score.",
        (false, _) => "Answer one again, then go back to this page. Your latest answer counts.",
    };
    let mut cards = Vec::from(NEXT_STEPS.map(card));
    if let Some(Lesson { entry, .. }) = unfinished {
        let url = format!("/lessons/{}", entry.slug);
        cards[1] = card([&url, "Finish the path", &entry.title, &entry.place()]);
    }
    view! {
        <section class="results" aria-label="Results">
            <h2 class="serif">{title}</h2>
            <div class="results-reviews">
                <h3>{score}</h3>
                <ol>{reviews.into_iter().map(review_row).collect_view()}</ol>
            </div>
            <div class="results-revisit">
                <h3>"Questions to revisit"</h3>
                <p class="soft">{advice}</p>
                <ul>{missed}</ul>
            </div>
            <ul class="cards" aria-label="Next steps">{cards}</ul>
        </section>
    }
    .into_any()
}

fn review_row(Question { title, url, is_correct, .. }: Question) -> AnyView {
    let status = match is_correct {
        Some(true) => "correct",
        Some(false) => "revisit",
        None => "no answer",
    };
    view! {
        <li data-status=status>
            <a href=url>{title}</a>
            <span class="progress-status">{status}</span>
        </li>
    }
    .into_any()
}

fn missed_row(entry: &Entry, mut questions: Vec<Question>) -> Option<AnyView> {
    questions.retain(|question| question.is_correct == Some(false));
    let link = |Question { title, url, .. }| view! { <a href=url>{title}</a> };
    (!questions.is_empty()).then(|| {
        let links = questions.into_iter().map(link).collect_view();
        view! { <li><b>{entry.title.clone()}</b> {links}</li> }.into_any()
    })
}

fn card(step: NextStep<'_>) -> AnyView {
    let [url, kind, title, text] = step.map(str::to_owned);
    view! {
        <li>
            <p class="eyebrow">{kind}</p>
            <h3 class="serif"><a href=url>{title}</a></h3>
            <p>{text}</p>
        </li>
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use frontend_core::session::record::NO_GUESS;

    use super::*;

    #[test]
    fn every_question_on_the_path_is_graded_once_under_its_own_title() {
        for lesson in lessons::publish::lessons().unwrap().iter().filter(|one| one.entry.in_an_hour)
        {
            let script = script::parse(&lesson.script).unwrap();
            let ids: Vec<_> =
                script.steps.iter().flat_map(|step| &step.predicts).map(|it| &it.id).collect();
            let mut asked: Vec<_> =
                lesson.steps.iter().flat_map(|step| &step.predictions).collect();
            asked.retain(|question| ids.contains(&&question.id));
            let unanswered = questions(lesson, &Answers::new());
            let titles: BTreeSet<_> = unanswered.iter().map(|question| &question.title).collect();
            assert_eq!([unanswered.len(), titles.len()], [asked.len(); 2], "{unanswered:?}");
            for question in asked {
                let options = question.options.iter().map(|option| option.right).enumerate();
                for (option, expected) in options.chain([(NO_GUESS, false)]) {
                    let graded = questions(lesson, &[(question.id.clone(), option)].into());
                    let graded = graded.iter().filter_map(|one| Some((&one.id, one.is_correct?)));
                    assert_eq!(graded.collect::<Vec<_>>(), [(&question.id, expected)]);
                }
            }
        }
    }
}
