//! Counts what takes time in each lesson and article.

use crate::article::Article;
use crate::estimate::Estimate;
use crate::focus::Focus;
use crate::html::plain_text;
use crate::lesson::Lesson;
use crate::script::Script;

/// The pages that Next goes through: the default variant, and then Part 2.
pub(super) fn lesson(lesson: &Lesson, script: &Script, focus: &Focus) -> Estimate {
    let first = script.default_variant();
    let mut steps: Vec<_> = script.steps_of(first).map(|step| (first, step)).collect();
    let mut n_pages = pages(&lesson.intro_html).n_screens + pages(&lesson.debrief_html).n_screens;
    if let Some(part_two) = &lesson.then {
        let variant = part_two.variant.as_str();
        let shown = script.steps_of(variant).skip_while(|step| step.id != part_two.from);
        steps.extend(shown.map(|step| (variant, step)));
        n_pages += 1;
    }
    let is_review = |id: &str| focus.steps.iter().any(|step| step.step == id && step.is_review);
    let votes = steps.iter().filter_map(|(variant, step)| step.prediction(variant));
    Estimate {
        n_screens: n_pages + steps.len() as u32,
        n_votes: votes.count() as u32,
        activity_minutes: steps.iter().filter(|(_, step)| is_review(&step.id)).count() as u32,
    }
}

pub(super) fn article(article: &Article) -> Estimate {
    let sections: String = article.sections.iter().map(|section| section.html.as_str()).collect();
    pages(&(sections + &article.lead_html))
}

pub(super) fn pages(html: &str) -> Estimate {
    Estimate::text(&plain_text(html))
}
