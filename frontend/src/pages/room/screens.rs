//! The text of each screen of a stop. The remote shows one screen at a time, the printed script has
//! all of them, and an attendee's notes have the questions and the takeaways.

use frontend_core::session::outline::{Outline, Page, Part, step_heading};
use leptos::prelude::*;
use lessons::html::plain_text;
use lessons::lesson::{Lesson, Listing, Notes, WhatIf};
use lessons::plan::Estimate;
use script::Script;

use crate::components::stage::code;
use crate::room::question::Question;
use crate::room::widgets::prose;

/// What to do before the first stop.
pub(super) fn opening_script(has_devices: bool) -> &'static str {
    match has_devices {
        true => {
            "Ask attendees to join with the code on the projector. They need no account, and vote \
             under an assigned name. Press Start on time, because that starts the clock. Latecomers \
             can still join."
        }
        false => {
            "Share or project the talk's window, and keep the speaker window to yourself. Your \
             clicker works in both, and B blanks the screen. On a call, have the audience vote by \
             typing a number in the chat. Start also starts the clock."
        }
    }
}

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Screen {
    pub(super) variant: String,
    /// The session's step: 0 is the introduction.
    pub(super) step: usize,
    pub(super) page: Page,
    pub(super) heading: String,
    pub(super) html: String,
    /// The code beside the diagram, if it differs from the previous screen's.
    listings: Vec<Listing>,
    pub(super) question: Option<Question>,
    pub(super) notes: Option<Notes>,
    /// The questions that this screen raises.
    pub(super) what_ifs: Vec<WhatIf>,
    pub(super) estimate: Estimate,
    /// Whether the step runs any command.
    pub(super) is_drawn: bool,
    /// Whether the diagram after this step is printed.
    pub(super) has_key_diagram: bool,
}

impl Screen {
    fn new(variant: &str, step: usize, page: Page, heading: &str, html: &str) -> Self {
        Self {
            variant: variant.to_owned(),
            step,
            page,
            heading: heading.to_owned(),
            html: html.to_owned(),
            listings: Vec::new(),
            question: None,
            notes: None,
            what_ifs: Vec::new(),
            estimate: Estimate::text(&plain_text(html)),
            is_drawn: false,
            has_key_diagram: false,
        }
    }

    /// The heading, the presenter's notes or else the text, and the code.
    pub(super) fn script(&self) -> AnyView {
        self.with_text(self.notes.as_ref().map_or(&self.html, |notes| &notes.html))
    }

    /// What to say once the answer is revealed.
    pub(super) fn revealed_html(&self) -> Option<&str> {
        let notes = self.notes.as_ref().filter(|_| self.question.is_some())?;
        Some(notes.revealed_html.as_str()).filter(|html| !html.is_empty())
    }

    pub(super) fn with_text(&self, html: &str) -> AnyView {
        view! {
            <h3>{self.heading.clone()}</h3>
            {prose(html)}
            {self.listings.iter().map(listing).collect_view()}
        }
        .into_any()
    }
}

pub(super) fn listing(listing: &Listing) -> AnyView {
    code::still(listing.into())
}

/// A scenario's introduction and steps.
pub(super) fn of_scenario(script: &Script) -> Vec<Screen> {
    let variant = script.default_variant();
    let steps = script.steps_of(variant).zip(1..).map(|(step, number)| Screen {
        is_drawn: true,
        ..Screen::new(variant, number, Page::Step, &step.title, "")
    });
    let introduction = Screen {
        listings: Vec::from_iter(frontend_core::job::listing(script, variant)),
        ..Screen::new(variant, 0, Page::Introduction, "Introduction", "")
    };
    with_key_diagrams([introduction].into_iter().chain(steps).collect())
}

/// The screens that Next goes through in a run that includes `variant`, or else the default run.
pub(super) fn of_lesson(lesson: &Lesson, variant: Option<&str>) -> Vec<Screen> {
    let Ok(script) = lesson.parse_script() else { return Vec::new() };
    let (outline, variant) =
        (Outline::of(lesson, &script), variant.unwrap_or(script.default_variant()));
    let n_steps = |variant: &str| script.steps_of(variant).count();
    let runs = match outline.as_ref().filter(|outline| outline.part(variant).is_some()) {
        Some(outline) => {
            let (first, second) = (outline.variant(Part::One), outline.variant(Part::Two));
            let last = n_steps(second) + 1;
            vec![(first, 0..=outline.n_first), (second, outline.n_shared + 1..=last)]
        }
        None => vec![(variant, 0..=n_steps(variant) + 1)],
    };
    let positions =
        runs.into_iter().flat_map(|(variant, steps)| steps.map(move |it| (variant, it)));
    let mut shown = Vec::new();
    let screens = positions.filter_map(|(variant, step)| {
        let page = Page::at(outline.as_ref(), variant, step, n_steps(variant));
        let text = |heading, html| Some(Screen::new(variant, step, page, heading, html));
        match page {
            Page::Introduction => text("Introduction", &lesson.intro_html),
            Page::Step => {
                let listings: Vec<_> =
                    lesson.listings_at(variant, step).into_iter().cloned().collect();
                let is_new = std::mem::replace(&mut shown, listings.clone()) != listings;
                let screen = step_screen(lesson, &script, variant, outline.as_ref(), step)?;
                Some(Screen { listings: if is_new { listings } else { Vec::new() }, ..screen })
            }
            Page::Takeaways => text("Key takeaways", &lesson.debrief_html),
        }
    });
    with_key_diagrams(screens.collect())
}

fn step_screen(
    lesson: &Lesson,
    script: &Script,
    variant: &str,
    outline: Option<&Outline>,
    number: usize,
) -> Option<Screen> {
    let step = script.steps_of(variant).nth(number - 1)?;
    let prose = lesson.step(&step.id)?;
    let lead_in = lesson.lead_in(variant, &step.id).unwrap_or_default();
    let html = [lead_in, &prose.html, prose.in_variant(variant).unwrap_or_default()].concat();
    let question = step.prediction(variant).and_then(|asked| prose.prediction(&asked.id));
    let own = lesson.focus_at(variant, number);
    let is_review = own.is_some_and(|step| step.is_review);
    let mut notes = own.and_then(|step| step.notes.clone());
    if let Some(notes) = notes.as_mut().filter(|_| own.is_some_and(|step| step.is_slide())) {
        notes.html.insert_str(0, &html);
    }
    let is_raised = |WhatIf { from, .. }: &&WhatIf| match from
        .iter()
        .find(|(variant, step)| lesson.has_step(variant, step))
    {
        Some((own_variant, own_step)) => own_variant == variant && *own_step == step.id,
        None => from.is_empty() && number == 1 && variant == script.default_variant(),
    };
    let is_drawn = step.lines.iter().any(|line| line.only.includes(variant));
    Some(Screen {
        has_key_diagram: is_drawn && notes.is_some(),
        notes,
        what_ifs: lesson.what_ifs.iter().filter(is_raised).cloned().collect(),
        question: question.map(Question::from_prediction),
        estimate: Estimate::step(question.is_some(), is_review),
        is_drawn,
        ..Screen::new(
            variant,
            number,
            Page::Step,
            &step_heading(outline, script, variant, step),
            &html,
        )
    })
}

/// The index of the screen at a position. A part's hidden steps count as the screen that follows
/// them, and a stored position beyond the takeaways counts as the takeaways.
pub(super) fn index_at(screens: &[Screen], variant: &str, step: usize) -> Option<usize> {
    screens.iter().position(|screen| {
        screen.variant == variant && (screen.step >= step || screen.page == Page::Takeaways)
    })
}

/// How the remote and the printed script refer to the screen at `index`.
pub(super) fn number(index: usize, screens: &[Screen]) -> String {
    format!("Screen {} of {}", index + 1, screens.len())
}

/// Besides those that notes refer to, the key diagrams are the latest one at each question, and the last one.
fn with_key_diagrams(mut screens: Vec<Screen>) -> Vec<Screen> {
    for end in 0..screens.len() {
        if (screens[end].question.is_some() || end + 1 == screens.len())
            && let Some(latest) = screens[..=end].iter_mut().rfind(|screen| screen.is_drawn)
        {
            latest.has_key_diagram = true;
        }
    }
    screens
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::COURSE;

    use super::*;

    fn all() -> impl Iterator<Item = (&'static str, Vec<Screen>)> {
        let lessons = COURSE.lessons.iter().chain(&COURSE.short_versions);
        lessons.map(|lesson| (lesson.entry.slug.as_str(), of_lesson(lesson, None)))
    }

    #[test]
    fn the_screens_add_up_to_the_published_estimate() {
        for (slug, screens) in all() {
            let total: Estimate = screens.iter().map(|screen| screen.estimate).sum();
            assert_eq!(total, COURSE.presenter_guide.estimates[slug], "{slug}");
            assert!(screens.iter().any(|screen| screen.has_key_diagram), "{slug}");
        }
    }

    #[test]
    fn a_position_beyond_the_takeaways_shows_the_takeaways() {
        for (slug, screens) in all() {
            let Screen { variant, step, .. } = screens.last().unwrap();
            assert_eq!(index_at(&screens, variant, step + 1), Some(screens.len() - 1), "{slug}");
        }
    }

    #[test]
    fn each_step_that_notes_refer_to_is_drawn_once() {
        let (_, screens) = all().find(|(slug, _)| *slug == "the-paused-holder-short").unwrap();
        let drawn = screens.iter().filter(|screen| screen.has_key_diagram);
        let drawn: Vec<_> = drawn.map(|screen| screen.step).collect();
        assert_eq!(drawn, [1, 2, 3, 1, 2]);
    }

    #[test]
    fn a_step_that_both_parts_have_is_headed_by_its_part() {
        let (_, screens) = all().find(|(slug, _)| *slug == "lost-replies-short").unwrap();
        assert_eq!(screens[4].heading, "With idempotency keys: The job runs again");
    }

    #[test]
    fn every_step_of_the_demo_and_the_hour_has_its_own_notes() {
        let plans = COURSE.plans.iter().filter(|plan| [10, 60].contains(&plan.minutes));
        let slugs: Vec<_> =
            plans.flat_map(|it| &it.stops).filter_map(|it| it.lesson.as_deref()).collect();
        for (slug, screens) in all().filter(|(slug, _)| slugs.contains(slug)) {
            for screen in screens.iter().filter(|screen| screen.page == Page::Step) {
                assert!(screen.notes.is_some(), "{slug}: {}", screen.heading);
                assert_eq!(screen.revealed_html().is_some(), screen.question.is_some(), "{slug}");
            }
            assert!(screens.iter().any(|screen| !screen.what_ifs.is_empty()), "{slug}");
        }
    }
}
