//! Counts what takes time in each lesson and article.

use crate::article::Article;
use crate::html::plain_text;
use crate::lesson::{Lesson, adapt_for_learner};
use crate::plan::Estimate;
use script::{Script, Step};

// A reader's pace. These are assumptions, not measurements.
const WORDS_PER_MINUTE: usize = 160;
/// To watch a step's animation and read its caption.
const STEP_SECONDS: usize = 15;
/// To think about a question, once it has been read.
const QUESTION_SECONDS: usize = 20;
/// To make the moves of a goal.
const GOAL_SECONDS: usize = 40;
/// To edit a function and read the search's verdict, beyond the time for its question.
const EDIT_SECONDS: usize = 40;

/// The steps that Next goes through, with their variants: the default variant, and then Part 2.
fn shown_steps<'a>(lesson: &'a Lesson, script: &'a Script) -> Vec<(&'a str, &'a Step)> {
    let first = script.default_variant();
    let mut steps: Vec<_> = script.steps_of(first).map(|step| (first, step)).collect();
    if let Some(part_two) = &lesson.then {
        let variant = part_two.variant.as_str();
        let shown = script.steps_of(variant).skip_while(|step| step.id != part_two.from);
        steps.extend(shown.map(|step| (variant, step)));
    }
    steps
}

/// The time that a learner takes alone. It leaves out the optional ending, and "The fix as code",
/// which is for reference. `editors` has the IDs of the questions that have one.
pub(super) fn reader_minutes(
    mut lesson: Lesson,
    mut script: Script,
    editors: &[&String],
    takeaways_html: &str,
) -> u32 {
    adapt_for_learner(&mut script, &mut lesson);
    let goals = &lesson.goals;
    let mut texts = vec![lesson.intro_html.as_str(), takeaways_html];
    texts.extend(goals.iter().flat_map(|goal| [goal.task.as_str(), &goal.won_html]));
    let mut seconds = goals.len() * GOAL_SECONDS + editors.len() * EDIT_SECONDS;
    for (variant, step) in shown_steps(&lesson, &script) {
        let Some(prose) = lesson.step(&step.id) else { continue };
        texts.extend([&prose.html, prose.in_variant(variant).unwrap_or_default()]);
        texts.extend(lesson.lead_in(variant, &step.id));
        seconds += STEP_SECONDS;
        if let Some(question) = step.prediction(variant).and_then(|it| prose.prediction(&it.id)) {
            texts.push(&question.question_html);
            // An editor has only a short label for each answer that the learner has not tried.
            let shown =
                question.options.iter().filter(|it| it.right || !editors.contains(&&question.id));
            texts.extend(shown.map(|option| option.text_html.as_str()));
            let right = question.options.iter().filter(|option| option.right);
            texts.extend(right.map(|option| option.explanation_html.as_str()));
            seconds += QUESTION_SECONDS;
        }
    }
    let n_words: usize = texts.iter().map(|html| plain_text(html).split_whitespace().count()).sum();
    (seconds + n_words * 60 / WORDS_PER_MINUTE).div_ceil(60) as u32
}

/// What takes time in a room.
pub(super) fn lesson(lesson: &Lesson, script: &Script) -> Estimate {
    let is_review = |id: &str| lesson.focus.iter().any(|step| step.step == id && step.is_review);
    let steps = shown_steps(lesson, script).into_iter().map(|(variant, step)| {
        Estimate::step(step.prediction(variant).is_some(), is_review(&step.id))
    });
    steps.chain([pages(&lesson.intro_html), pages(&lesson.debrief_html)]).sum()
}

pub(super) fn article(article: &Article) -> Estimate {
    let sections: String = article.sections.iter().map(|section| section.html.as_str()).collect();
    pages(&(sections + &article.lead_html))
}

pub(super) fn pages(html: &str) -> Estimate {
    Estimate::text(&plain_text(html))
}
