//! The learner's function before and after the path, from the lessons' own listings.

use frontend_core::stage::{self, Change, Line};
use leptos::prelude::*;
use lessons::lesson::{Lesson, Listing, ListingLine};

use crate::components::stage::code;

struct Version {
    lesson: &'static str,
    listing: &'static str,
    title: &'static str,
    caption: &'static str,
}

const BEFORE: Version = Version {
    lesson: "the-paused-holder",
    listing: "plain",
    title: "Your function, before",
    caption: "A pause can lose an update, and a retry can pay twice.",
};
const AFTER: [Version; 2] = [
    Version {
        lesson: "lost-replies",
        listing: "keyed",
        title: "After your fixes",
        caption: "The token stops a stale write, and the key a duplicate.",
    },
    Version {
        lesson: "lost-replies",
        listing: "finished",
        title: "After, with no lock",
        caption: "One commit adds the amount and stores the key.",
    },
];

impl Version {
    fn find<'a>(&self, path: &'a [Lesson]) -> Option<&'a Listing> {
        let lesson = path.iter().find(|lesson| lesson.entry.slug == self.lesson)?;
        lesson.listings.iter().find(|listing| listing.id == self.listing)
    }
}

pub(super) fn before_and_after(path: &[Lesson]) -> Option<AnyView> {
    let original = BEFORE.find(path)?;
    // `is_fix` covers only one lesson's repair.
    let line = |line: &ListingLine| {
        let is_new = original.lines.iter().all(|old| old.html != line.html);
        Line { html: line.html.clone(), change: is_new.then_some(Change::Added), ..Line::default() }
    };
    let figure = |version: &Version| {
        let lines = version.find(path)?.lines.iter().map(line).collect();
        let card = code::still(stage::Listing::new(version.title, lines));
        Some(view! { <figure>{card} <figcaption>{version.caption}</figcaption></figure> })
    };
    let figures = [BEFORE].iter().chain(&AFTER).map(figure).collect_view();
    Some(view! { <div class="results-function">{figures}</div> }.into_any())
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::COURSE;

    use super::*;

    #[test]
    fn every_version_is_a_listing_on_the_path() {
        let course = COURSE.lessons.iter().cloned();
        let path: Vec<_> = course.filter(|lesson| lesson.entry.in_an_hour).collect();
        for version in [BEFORE].iter().chain(&AFTER) {
            assert!(version.find(&path).is_some(), "{}", version.listing);
        }
    }
}
