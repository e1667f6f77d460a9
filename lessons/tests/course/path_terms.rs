//! Checks that the one-hour path defines each glossary term, in italics, before it relies on it.
#![cfg(feature = "publish")]

use std::collections::BTreeSet;

use lessons::lesson::{Lesson, adapt_for_learner};
use script::parse;

use crate::COURSE;

/// HTML that the reader sees at once, and whether every reader sees it.
type Block = (String, bool);

/// A lesson's text in reading order, without the variants that a reader has to select.
fn blocks(lesson: &Lesson, is_played: bool) -> Vec<Block> {
    let lesson = &mut lesson.clone();
    let mut script = parse(&lesson.script).unwrap();
    if is_played {
        adapt_for_learner(&mut script, lesson);
    }
    let mut blocks = vec![(lesson.intro_html.clone(), true)];
    let second = lesson.then.iter().map(|then| (then.variant.as_str(), Some(then.from.as_str())));
    for (variant, from) in [(script.default_variant(), None)].into_iter().chain(second) {
        let prose = lesson.variants.iter().find(|prose| prose.id == variant).unwrap();
        // The introduction does not describe Part 1's variant.
        blocks.extend(from.map(|_| (prose.html.clone(), true)));
        let steps = script.steps_of(variant).zip(lesson.focus_of(variant));
        for (step, drawn) in steps.skip_while(|(step, _)| from.is_some_and(|id| step.id != id)) {
            let prose = lesson.step(&step.id).unwrap();
            let own = prose.in_variant(variant).unwrap_or_default();
            blocks.push((format!("{} {} {own}", prose.title, prose.html), true));
            for predict in step.predicts.iter().filter(|predict| predict.only.includes(variant)) {
                let question = prose.prediction(&predict.id).unwrap();
                let mut options = question.options.clone();
                options.sort_by_key(|option| !option.right);
                blocks.push((question.question_html.clone(), true));
                blocks.extend(options.iter().map(|option| (option.text_html.clone(), true)));
                blocks.extend(options.into_iter().map(|one| (one.explanation_html, one.right)));
            }
            for goal in lesson.goals.iter().filter(|goal| goal.id == step.id) {
                let texts = [&goal.task].into_iter().chain(&goal.hint).chain([&goal.won_html]);
                blocks.extend(texts.map(|text| (text.clone(), true)));
            }
            blocks.extend(drawn.caption.map(|caption| (caption, true)));
        }
    }
    blocks.push((lesson.debrief_html.clone(), true));
    blocks
}

/// The lowercase words of `html`, with a space on both sides of each.
fn words(html: &str) -> String {
    let text = html.split(['<', '>']).step_by(2).collect::<String>().to_lowercase();
    let words: Vec<_> = text.split(|c: char| !c.is_alphanumeric()).collect();
    format!(" {} ", words.join(" "))
}

fn uses(html: &str, term: &str) -> bool {
    let (text, term) = (words(html), words(term));
    text.contains(&term) || text.contains(&format!("{}s ", term.trim_end()))
}

/// Each use of a term before its definition.
fn early_uses(blocks: &[Block], terms: &[&str]) -> Vec<String> {
    let mut unknown: BTreeSet<&str> = terms.iter().copied().collect();
    let mut found = Vec::new();
    for (html, is_always_read) in blocks {
        let italics = html.split("<em>").skip(1).filter_map(|rest| rest.split("</em>").next());
        let italics = italics.collect::<Vec<_>>().join(" / ");
        let early = unknown.iter().filter(|term| uses(html, term) && !uses(&italics, term));
        found.extend(early.map(|term| format!("{term}:{}", words(html))));
        unknown.retain(|term| !(*is_always_read && uses(&italics, term)));
    }
    found
}

#[test]
fn path_defines_every_term_before_using_it() {
    let course = &*COURSE;
    let find = |slug| course.lessons.iter().find(|it| it.entry.slug == slug);
    let path = Vec::from_iter(lessons::catalog::path::lessons().filter_map(find));
    let terms: Vec<_> = course.glossary.iter().map(|term| term.name.as_str()).collect();
    for is_played in [false, true] {
        let blocks = path.iter().flat_map(|lesson| blocks(lesson, is_played));
        assert_eq!(early_uses(&blocks.collect::<Vec<_>>(), &terms), Vec::<String>::new());
    }
}

#[test]
fn term_is_early_until_every_reader_has_seen_its_definition() {
    let blocks = [("Two sagas", true), ("A <em>saga</em>", false), ("A saga", true)];
    let later = [("A <em>saga</em>", true), ("That saga", true)];
    let blocks: Vec<_> =
        blocks.into_iter().chain(later).map(|(html, read)| (html.to_owned(), read)).collect();
    assert_eq!(early_uses(&blocks, &["saga"]), ["saga: two sagas ", "saga: a saga "]);
}
