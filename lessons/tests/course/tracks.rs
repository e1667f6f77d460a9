//! Checks the order in which learners take the lessons, and the numbers that they see.
#![cfg(feature = "publish")]

use lessons::publish::{self, SOURCES};
use lessons::track::{self, Place};
use lessons::{catalogue, path};

use crate::COURSE;

#[test]
fn every_lesson_is_listed_exactly_once() {
    let in_tracks = track::all().flat_map(|track| track.lessons).copied();
    let mut listed: Vec<_> = path::lessons().chain(in_tracks).collect();
    let mut published: Vec<_> = SOURCES.iter().map(|source| source.slug).collect();
    listed.sort_unstable();
    published.sort_unstable();
    assert_eq!(listed, published);
}

#[test]
fn a_lesson_shows_its_place_and_keeps_its_released_number() {
    let course = publish::catalogue(&COURSE.lessons);
    for (slug, number, name, position) in [
        ("lost-replies", 8, "One-hour path", 3),
        ("redlock", 12, "Your lock", 1),
        ("one-hot-key", 16, "Durable Objects", 4),
        ("the-fence-of-a-coordinator", 0, "Appendix", 3),
    ] {
        let track = track::all().find(|track| track.name == name);
        let n_lessons = track.map_or(path::lessons().count(), |track| track.lessons.len());
        let place = format!("{position} of {n_lessons}");
        let entry = catalogue::find(&course, slug).unwrap();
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
    for source in SOURCES {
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
