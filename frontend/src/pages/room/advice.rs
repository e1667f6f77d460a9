//! What a workshop's lessons advise, for the closing slide and for attendees' notes.

use leptos::prelude::*;
use lessons::catalog::short::full_slug;
use lessons::lesson::Closing;
use lessons::plan::PresenterGuide;

use super::screens::listing;
use crate::room::widgets::prose;

pub(super) const AT_WORK: &str = "What to do at work";

pub(super) fn of_lessons<'a, 'b>(
    slugs: impl Iterator<Item = &'b str>,
    guide: &'a PresenterGuide,
) -> Vec<&'a Closing> {
    let mut all = Vec::new();
    for closing in slugs.filter_map(|slug| guide.closings.get(full_slug(slug))) {
        if !all.contains(&closing) {
            all.push(closing);
        }
    }
    all
}

pub(super) fn advice(closings: &[&Closing]) -> AnyView {
    prose(&closings.iter().map(|it| it.advice_html.as_str()).collect::<String>())
}

/// The function as the last lesson has left it.
pub(super) fn code(closings: &[&Closing]) -> Option<AnyView> {
    let last = closings.iter().rfind(|it| !it.listings.is_empty())?;
    Some(last.listings.iter().map(listing).collect_view().into_any())
}
