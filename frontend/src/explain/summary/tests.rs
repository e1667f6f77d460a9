//! Tests for the summaries of every lesson's steps and every challenge's shortest win.

use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs};

use super::*;
use crate::playback::rejection::rejection_outcome;
use crate::playback::summary::Ending;
use crate::test_logs::{all_lessons, lesson, scripted_lessons, shortest_wins, transfers};

fn assert_is_cause(log: &Playback, summary: &Summary, place: &str) {
    let causes: Vec<_> = summary.causes().collect();
    assert!((CAUSES_MIN..=CAUSES_MAX).contains(&causes.len()), "{place}: {summary:#?}");
    assert!(causes.is_sorted_by(|a, b| a.index < b.index), "{place}: {summary:#?}");
    for (position, mark) in causes.iter().enumerate() {
        let event = log.event(mark.index).unwrap();
        assert!(
            mark.index < summary.end && mark.nodes().any(|node| *node == event.node),
            "{place}"
        );
        assert_eq!((mark.number, &mark.request), (Some(position + 1), &event.request), "{place}");
    }
}

#[test]
fn every_violation_has_a_cause_of_real_events_in_log_order() {
    let mut n_checked = 0;
    let wins = shortest_wins().into_iter().map(|(name, log, _)| (name, log));
    for (name, log) in all_lessons().into_iter().chain(wins) {
        let history = History { log: &log, start: 0 };
        for (index, violation) in log.violations_in(0..log.len()) {
            let place = format!("{name}: {}", violation.sentence);
            let events = cause::of_violation(history, index, violation.invariant);
            let problem = Problem { events, is_damage: true, finding: None, rejection: None };
            assert!(number(history, &problem).len() >= CAUSES_MIN, "{place}");
            assert_is_cause(&log, &summarize(&log, &(index..index + 1).into()).unwrap(), &place);
            n_checked += 1;
        }
    }
    assert!(n_checked > 60, "{n_checked}");
}

#[test]
fn any_event_can_be_summarized_from_its_latest_action() {
    for (name, log) in all_lessons() {
        for cursor in (0..=log.len()).step_by(3) {
            let summary = summarize(&log, &log.latest_action(cursor).into());
            if let Some(summary) = summary.filter(|summary| summary.causes().next().is_some()) {
                assert_is_cause(&log, &summary, &format!("{name} at {cursor}"));
            }
        }
    }
}

#[test]
fn every_rejected_message_can_be_drawn() {
    for (name, log) in all_lessons() {
        let history = History { log: &log, start: 0 };
        for (index, event) in log.events().enumerate() {
            if rejection_outcome(&event.kind).is_some() && event.request.is_some() {
                let drawn = action::candidates(history, &(index..index + 1).into());
                assert!(drawn.iter().any(|mark| mark.arrow.is_some()), "{name}: {event:?}");
            }
        }
    }
}

#[test]
fn a_write_that_raised_the_fence_shows_the_mark_that_it_passed() {
    let mark_after = |variant, step| {
        let log = lesson("the-fencepost", variant);
        let position = log.steps().iter().position(|span| span.id == step).unwrap();
        let end = log.steps().get(position + 1).map_or(log.len(), |next| next.start);
        let events = log.steps()[position].start..end;
        summarize(&log, &events.into()).unwrap().mark_history.map(|(_, text)| text)
    };
    assert_eq!(mark_after("strict", "renew").as_deref(), Some("mark 1 → 2"));
    assert_eq!(mark_after("at_least", "second"), None);
}

#[test]
fn every_drawn_token_check_is_true() {
    let mut n_checked = 0;
    for lesson in scripted_lessons() {
        let summaries =
            lesson.scopes().into_iter().filter_map(|scope| summarize(&lesson.log, &scope));
        for mark in summaries.flat_map(|summary| summary.marks) {
            let words: Vec<&str> = mark.labels[0].split(' ').collect();
            let Some(at) = words.iter().position(|word| matches!(*word, ">" | "≥")) else {
                continue;
            };
            let [token, mark] = [at - 1, at + 1].map(|at| words[at].parse::<u64>().unwrap());
            assert!(
                token > mark || token == mark && words[at] == "≥",
                "{}: {words:?}",
                lesson.name
            );
            n_checked += 1;
        }
    }
    assert!(n_checked > 10, "{n_checked}");
}

#[test]
fn a_long_step_shows_only_its_latest_actions() {
    let log = transfers(200);
    let summary = summarize(&log, &(0..log.len()).into()).unwrap();
    assert!(
        summary.marks.len() <= 9 && summary.marks.iter().all(|mark| mark.index > log.len() / 2)
    );
}

fn describe(text: &mut String, summary: Option<&Summary>) {
    for mark in summary.iter().flat_map(|summary| &summary.marks) {
        let number = mark.number.map_or("-".to_owned(), |number| number.to_string());
        let arrow = mark.arrow.as_ref().map_or(String::new(), |arrow| {
            let head = match arrow.ending {
                Ending::Delivered => "->",
                Ending::Fenced | Ending::Rejected => "-|",
                Ending::Lost => "-x",
            };
            format!(" {head} {}", arrow.to.name())
        });
        let word = summary.and_then(|summary| summary.time_word(mark));
        let word = word.map_or(String::new(), |word| format!("{word}: "));
        let sentence = mark.number.map_or(String::new(), |_| format!(" / {word}{}", mark.sentence));
        writeln!(text, "  {number} {}{arrow}: {}{sentence}", mark.node.name(), mark.labels[0])
            .unwrap();
    }
}

/// Lets a reviewer read what every picture says.
#[test]
fn summaries_match_the_golden_file() {
    let mut text = String::new();
    for lesson in scripted_lessons() {
        for (step, scope) in lesson.steps.iter().zip(lesson.scopes()) {
            let caption =
                step.caption.as_ref().unwrap_or_else(|| panic!("{step:?} has no caption"));
            writeln!(text, "{} {}: {caption}", lesson.name, step.step).unwrap();
            let summary = summarize(&lesson.log, &scope);
            for own in &step.labels {
                let mut marks = summary.iter().flat_map(|summary| &summary.marks);
                assert!(
                    marks.any(|mark| mark.labels[0] == own.label),
                    "{}: {own:?} is unused",
                    lesson.name
                );
            }
            describe(&mut text, summary.as_ref());
        }
    }
    for (name, log, scope) in shortest_wins() {
        let summary = summarize(&log, &scope).unwrap_or_else(|| panic!("{name} shows nothing"));
        assert_is_cause(&log, &summary, &name);
        writeln!(text, "{name}").unwrap();
        describe(&mut text, Some(&summary));
    }
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("summaries.txt");
    if env::var_os("UPDATE_GOLDEN").is_some() {
        fs::write(&file, &text).unwrap();
    }
    assert!(
        fs::read_to_string(file).unwrap() == text,
        "run with UPDATE_GOLDEN=1, and read the diff"
    );
}
