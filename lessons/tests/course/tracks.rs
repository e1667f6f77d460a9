//! Checks the order in which learners take the lessons, and the numbers that they see.
#![cfg(feature = "publish")]

use lessons::catalog::track::{self, Place};
use lessons::catalog::{self, path};
use lessons::manifest;
use lessons::publish::{self, Source};

use crate::COURSE;

#[test]
fn every_lesson_is_listed_exactly_once() {
    let in_tracks = track::all().flat_map(|track| track.lessons).copied();
    let mut listed: Vec<_> = path::lessons().chain(in_tracks).collect();
    let mut published: Vec<_> = manifest::slugs().collect();
    listed.sort_unstable();
    published.sort_unstable();
    assert_eq!(listed, published);
}

#[test]
fn a_lesson_shows_its_place_and_keeps_its_released_number() {
    let course = publish::catalog(&COURSE.lessons);
    // A contributor can add a lesson to a track, but the path's length is fixed.
    let in_track = |position: usize, name| {
        let track = track::all().find(|track| track.name == name).unwrap();
        (name, format!("{position} of {}", track.lessons.len()))
    };
    for (slug, number, (name, place)) in [
        ("lost-replies", 8, ("One-hour path", "3 of 7".to_owned())),
        ("redlock", 12, in_track(1, "Your lock")),
        ("one-hot-key", 16, in_track(4, "Durable Objects")),
        ("the-fence-of-a-coordinator", 0, in_track(3, "Appendix")),
    ] {
        let entry = catalog::find(&course, slug).unwrap();
        assert_eq!(entry.number, number);
        assert_eq!(entry.label(), format!("{place} · {}", entry.title));
        assert_eq!(entry.place(), format!("{name} · {place} · about {} min", entry.minutes));
    }
}

/// Catches mentions of the next lesson that reordering the course has made stale.
#[test]
fn a_mention_of_the_next_lesson_agrees_with_continue() {
    let mentions_next =
        |line: &&str| line.to_lowercase().contains("next lesson") || line.starts_with("Next");
    let mut stale = Vec::new();
    for source in Source::all().unwrap() {
        let next = Place::of(source.slug).unwrap().next;
        for line in source.markdown.lines().filter(mentions_next) {
            let linked = line.split_once("(lesson:").and_then(|(_, link)| link.split(')').next());
            if next.is_none() || linked.is_some() && linked != next {
                stale.push(format!("{}: {line}", source.slug));
            }
        }
    }
    assert!(stale.is_empty(), "{stale:#?}");
}
