//! The questions that audiences ask: which of them a presenter is offered, and their printed form.

use frontend_core::stops::without_subtitle;
use leptos::prelude::*;
use lessons::catalog::short::full_slug;
use lessons::lesson::WhatIf;
use room::plan::{Content, Stop};

use super::screens::Screen;
use crate::room::material::Material;
use crate::room::widgets::prose;

/// A screen's what-ifs, without those that give away one of the `later` stops.
pub(super) fn unspoiling(screen: &Screen, later: &[Stop]) -> Vec<WhatIf> {
    let is_later = |spoiled: &String| {
        later.iter().any(|stop| matches!(&stop.content, Content::Lesson(slug) if full_slug(slug.as_str()) == spoiled))
    };
    screen.what_ifs.iter().filter(|it| !it.spoils.iter().any(is_later)).cloned().collect()
}

/// Each lesson's title and what-ifs, if it has any.
pub(super) fn of_lessons(material: &Material) -> Vec<(String, Vec<WhatIf>)> {
    let lessons = material.lessons().iter().filter(|lesson| !lesson.what_ifs.is_empty());
    lessons
        .map(|lesson| (without_subtitle(&lesson.entry.title).to_owned(), lesson.what_ifs.clone()))
        .collect()
}

pub(super) fn in_print(what_ifs: &[WhatIf]) -> Option<AnyView> {
    let entry =
        |it: &WhatIf| view! { <p><b>{it.question.clone()}</b></p> {prose(&it.answer_html)} };
    (!what_ifs.is_empty()).then(|| {
        view! {
            <div class="schedule">
                <p class="eyebrow">"Likely questions, which the speaker window can replay"</p>
                {what_ifs.iter().map(entry).collect_view()}
            </div>
        }
        .into_any()
    })
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::COURSE;

    use super::*;
    use crate::pages::room::screens::of_lesson;

    #[test]
    fn a_what_if_is_withheld_while_the_stop_that_it_solves_is_still_to_come() {
        let lesson = &COURSE.short_versions[0];
        let offers_gap = |later: &str| {
            let later = [Stop::new("", Content::Lesson(later.try_into().unwrap()))];
            of_lesson(lesson, None)
                .iter()
                .flat_map(|it| unspoiling(it, &later))
                .any(|it| it.id == "a-first-fenced")
        };
        assert!(offers_gap("lost-replies-short"));
        assert!(!offers_gap("get-past-the-fence") && !offers_gap("before-the-first-write-short"));
    }
}
