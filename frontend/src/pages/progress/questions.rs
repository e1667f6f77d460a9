//! Grades the saved answers, and lists the questions to revisit.

use frontend_core::session::record::Answers;
use leptos::prelude::*;
use lessons::lesson::Lesson;

use crate::client::lesson;

#[derive(Debug)]
pub(super) struct Question {
    id: String,
    /// The step's title. A repair has its lesson's title, because every repair's step is named alike.
    topic: String,
    html: String,
    url: String,
    /// `None` without a saved answer. A skipped question is not correct.
    pub(super) is_correct: Option<bool>,
}

/// A lesson's questions, each linked to the first variant that asks it. A goal asks none, and an
/// optional ending's question counts only once it is answered.
pub(super) fn questions(lesson: &Lesson, answers: &Answers) -> Vec<Question> {
    let Ok(script) = lesson.parse_script() else { return Vec::new() };
    let mut found: Vec<Question> = Vec::new();
    for variant in &lesson.variants {
        let is_played = |step: &str| {
            lesson.goals.iter().any(|goal| goal.replaces(&variant.id, step))
                || lesson.skipped.iter().any(|it| it.is(&variant.id, step))
        };
        let is_optional = lesson.endings.iter().any(|ending| ending.variant == variant.id);
        for step in script.steps_of(&variant.id).filter(|step| !is_played(&step.id)) {
            let Some(prose) = lesson.step(&step.id) else { continue };
            let asked = step.prediction(&variant.id).and_then(|asked| prose.prediction(&asked.id));
            let Some(asked) = asked.filter(|new| found.iter().all(|old| old.id != new.id)) else {
                continue;
            };
            if is_optional && !answers.contains_key(&asked.id) {
                continue;
            }
            let is_right = |index: &usize| asked.options.get(*index).is_some_and(|one| one.right);
            let topic = if asked.is_repair() { &lesson.entry.title } else { &prose.title };
            let is_alike = |old: &Question| old.topic == *topic && old.html == asked.question_html;
            found.push(Question {
                id: asked.id.clone(),
                topic: match found.iter().any(is_alike) {
                    true => format!("{topic} ({})", variant.title),
                    false => topic.clone(),
                },
                html: asked.question_html.clone(),
                url: lesson::step_url(&lesson.entry.slug, &variant.id, &step.id) + "&again",
                is_correct: answers.get(&asked.id).map(is_right),
            });
        }
    }
    found
}

pub(super) fn revisit(missed: Vec<Question>) -> AnyView {
    if missed.is_empty() {
        return ().into_any();
    }
    let row = |Question { topic, html, url, .. }| {
        view! { <li><a href=url><b>{topic}</b> " " <span inner_html=html></span></a></li> }
    };
    view! {
        <div class="results-revisit">
            <h3 class="serif">"Questions to revisit"</h3>
            <p class="soft">"Answer a question again, then come back to see your new results."</p>
            <ul>{missed.into_iter().map(row).collect_view()}</ul>
        </div>
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use frontend_core::session::record::NO_GUESS;

    use super::*;

    #[test]
    fn an_optional_review_counts_only_once_it_is_answered() {
        let course = &frontend_core::test_logs::COURSE;
        let lesson =
            course.lessons.iter().find(|it| it.entry.slug == "do-you-need-a-lock").unwrap();
        assert_eq!(questions(lesson, &Answers::new()).len(), 5);
        assert_eq!(questions(lesson, &[("booking".to_owned(), 0)].into()).len(), 6);
    }

    #[test]
    fn every_question_on_the_path_is_graded_once_and_named_by_its_content() {
        for lesson in lessons::publish::lessons().unwrap().iter().filter(|one| one.entry.in_an_hour)
        {
            let script = lesson.parse_script().unwrap();
            let ids: Vec<_> =
                script.steps.iter().flat_map(|step| &step.predicts).map(|it| &it.id).collect();
            let mut asked: Vec<_> =
                lesson.steps.iter().flat_map(|step| &step.predictions).collect();
            asked.retain(|question| ids.contains(&&question.id));
            let unanswered = questions(lesson, &Answers::new());
            let names: BTreeSet<_> = unanswered.iter().map(|it| (&it.topic, &it.html)).collect();
            assert!(names.iter().all(|(topic, _)| !topic.contains("the fix")), "{names:?}");
            assert_eq!([unanswered.len(), names.len()], [asked.len(); 2], "{unanswered:?}");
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
