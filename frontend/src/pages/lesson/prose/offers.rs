//! Chooses what to offer after a lesson.

use lessons::catalog::path;
use lessons::catalog::track::{self, Place, Track};
use lessons::manifest;

/// A lesson's slug, and the reason to offer it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Offer {
    /// The next lesson in the same track, or on the path.
    Next(&'static str),
    /// An unfinished lesson of the track that has just ended.
    Skipped(&'static str),
    /// Another track, at its first unfinished lesson.
    Track(&'static Track, &'static str),
    /// The path's first unfinished lesson, after a lesson that is not on it.
    Path(&'static str),
}

impl Offer {
    pub(super) fn lesson(self) -> &'static str {
        let (Self::Next(slug) | Self::Skipped(slug) | Self::Track(_, slug) | Self::Path(slug)) =
            self;
        slug
    }
}

/// What the path's ending offers after its results.
pub(super) fn after_path(is_done: impl Fn(&str) -> bool) -> Vec<Offer> {
    let offer =
        |track: &'static Track| Some(Offer::Track(track, track.first_unfinished(&is_done)?));
    manifest::THESES.into_iter().filter_map(offer).collect()
}

/// The offers, best first. Empty at the end of the path, and when no track is left.
pub(super) fn after(slug: &str, is_done: impl Fn(&str) -> bool) -> Vec<Offer> {
    let mut offers = Vec::from_iter(Place::of(slug).and_then(|place| place.next).map(Offer::Next));
    if let Some(own) = track::of(slug) {
        if offers.is_empty() {
            let skipped = own.first_unfinished(|other| other == slug || is_done(other));
            offers.extend(skipped.filter(|_| !own.is_appendix()).map(Offer::Skipped));
            let other = track::suggest(|other| own.lessons.contains(&other) || is_done(other));
            offers.extend(
                other.and_then(|it| Some(Offer::Track(it, it.first_unfinished(&is_done)?))),
            );
        }
        offers.extend(path::lessons().find(|other| !is_done(other)).map(Offer::Path));
    }
    offers
}

#[cfg(test)]
mod tests {
    use lessons::catalog::PATH_START;
    use lessons::manifest::TRACKS;

    use super::*;

    /// The offers to a learner who has finished the path, and then these lessons.
    fn after_path_and(done: &[&str]) -> Vec<Offer> {
        after(done[done.len() - 1], |slug| path::number(slug).is_some() || done.contains(&slug))
    }

    #[test]
    fn the_path_leads_only_to_its_next_lesson() {
        assert_eq!(after(PATH_START, |_| false), [Offer::Next("before-the-first-write")]);
        assert_eq!(after("do-you-need-a-lock", |_| false), []);
    }

    #[test]
    fn the_paths_ending_leads_to_both_theses_where_they_are_unfinished() {
        let lessons =
            |done| Vec::from_iter(after_path(|it| it == done).iter().map(|it| it.lesson()));
        assert_eq!(lessons(""), ["what-is-a-durable-object", "the-bootstrap-cycle"]);
        assert_eq!(lessons("the-bootstrap-cycle"), ["what-is-a-durable-object", "partition"]);
    }

    #[test]
    fn continue_visits_every_track_once_from_any_of_them() {
        for first in TRACKS {
            let others = TRACKS.iter().filter(|other| *other != first).flat_map(|it| it.lessons);
            let order: Vec<_> = first.lessons.iter().chain(others).copied().collect();
            for n_done in 1..=order.len() {
                let offers = after_path_and(&order[..n_done]);
                assert_eq!(offers.first().map(|it| it.lesson()), order.get(n_done).copied());
            }
        }
    }

    #[test]
    fn the_end_of_a_track_offers_a_skipped_lesson_and_then_a_started_track() {
        assert_eq!(
            after_path_and(&["the-bootstrap-cycle", "the-fence", "a-file-in-a-bucket"]),
            [Offer::Skipped("somebody-elses-store"), Offer::Track(&TRACKS[1], "partition")]
        );
    }

    #[test]
    fn a_track_also_offers_the_unfinished_path() {
        assert_eq!(
            after("redlock", |slug| slug == PATH_START),
            [Offer::Next("two-leaders"), Offer::Path("before-the-first-write")]
        );
    }

    #[test]
    fn the_appendix_leads_to_a_track() {
        let offers = after_path_and(&["the-fence-of-a-coordinator"]);
        assert_eq!(offers, [Offer::Track(&TRACKS[0], "what-is-a-durable-object")]);
    }
}
