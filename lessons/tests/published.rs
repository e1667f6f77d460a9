//! What is published is whole: prose, questions, answers and links against the scripts.
#![cfg(feature = "publish")]

use lessons::{former_names, publish};

fn source(slug: &str) -> publish::Source {
    *publish::SOURCES.iter().find(|source| source.slug == slug).unwrap()
}

#[test]
fn every_lesson_can_be_published() {
    match publish::lessons() {
        Ok(lessons) => assert_eq!(lessons.len(), publish::SOURCES.len()),
        Err(problems) => panic!("\n{problems}"),
    }
}

#[test]
fn the_page_reads_what_is_written() {
    for (path, text) in publish::all().unwrap() {
        if path == "lessons/index.json" {
            let entries: Vec<lessons::catalogue::Entry> = serde_json::from_str(&text).unwrap();
            let numbers: Vec<_> = entries.iter().map(|entry| entry.number).collect();
            // The last is an extra lesson.
            assert_eq!(numbers, (0..=25).chain([0]).collect::<Vec<_>>());
            assert_eq!(entries[0].slug, lessons::catalogue::FIRST_LESSON);
            assert!(entries[0].place().starts_with("Lesson 0 "));
            assert!(entries.last().unwrap().place().starts_with("Extra lesson "));
            assert!(entries.iter().all(|entry| entry.available));
        } else if path == "claims.json" {
            assert!(serde_json::from_str::<Vec<lessons::claim::Claim>>(&text).unwrap().len() > 30);
        } else if path == "findings.json" {
            let findings: lessons::claim::Findings = serde_json::from_str(&text).unwrap();
            let n_shown = findings.claims.iter().filter(|claim| claim.at.is_some()).count();
            assert!(n_shown > 30, "{n_shown}");
        } else if path == "plans.json" {
            let plans: Vec<lessons::plan::Plan> = serde_json::from_str(&text).unwrap();
            assert_eq!(plans.iter().map(|plan| plan.minutes).collect::<Vec<_>>(), [20, 60, 90]);
        } else if path.starts_with("articles/") {
            let article: lessons::article::Article = serde_json::from_str(&text).unwrap();
            assert!(article.sections.len() > 3, "{path}");
        } else {
            let lesson: lessons::lesson::Lesson = serde_json::from_str(&text).unwrap();
            let script = lessons::script::parse(&lesson.script).unwrap();
            assert_eq!(script.steps.len(), lesson.steps.len(), "{path}");
        }
    }
}

/// For somebody with a database and a job; the page "And in our system?" comes after it.
#[test]
fn the_way_for_an_hour_takes_no_longer() {
    let lessons = publish::lessons().unwrap();
    let way: Vec<_> = lessons.iter().map(|one| &one.entry).filter(|one| one.in_an_hour).collect();
    let slugs: Vec<_> = way.iter().map(|entry| entry.slug.as_str()).collect();
    let expected = [
        "the-paused-holder",
        "before-the-first-write",
        "somebody-elses-store",
        "lost-replies",
        "a-transfer-under-a-lease",
    ];
    assert_eq!(slugs, expected);
    let minutes: u32 = way.iter().map(|entry| entry.minutes).sum();
    assert!((40..=50).contains(&minutes), "{minutes} minutes, and ten more for the page");
}

#[test]
fn every_script_has_its_lesson() {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("scripts");
    assert_eq!(std::fs::read_dir(folder).unwrap().count(), publish::SOURCES.len());
}

/// Links and bookmarks of earlier releases lead there.
#[test]
fn every_former_name_is_that_of_a_lesson() {
    for (former, today) in former_names::all() {
        assert_eq!(source(today).slug, former_names::today(former));
        assert_eq!(former_names::today(today), today);
        assert_eq!(former_names::before(today), Some(former));
    }
    assert_eq!(former_names::all().count(), 24);
    // A step that was in another lesson.
    let today = former_names::lesson_with("somebody-elses-store", "file");
    let script = lessons::script::parse(source(today).script).unwrap();
    assert_eq!(script.find_step("plain", "file"), Some(("plain", 2)));
    let today = former_names::lesson_with("partition", "far");
    let script = lessons::script::parse(source(today).script).unwrap();
    assert_eq!(script.find_step("adds", "far"), Some(("fenced", 5)));
    assert_eq!(former_names::lesson_with("the-fence", "file"), "the-fence");
    assert_eq!(former_names::today("99-the-fence"), "99-the-fence");
}

/// The order of the course stands in one list; a text that counts has to follow it.
#[test]
fn a_link_that_says_a_number_says_that_of_the_lesson() {
    for text in publish::SOURCES.iter().map(|source| source.markdown) {
        for (said, link) in
            text.split("[lesson ").skip(1).filter_map(|rest| rest.split_once("](lesson:"))
        {
            let (slug, _) = link.split_once(')').unwrap();
            assert_eq!(said, source(slug).number().to_string(), "{slug}");
        }
    }
}

/// The order changes, and what a lesson says of the one behind it has to follow.
#[test]
fn what_is_called_the_next_lesson_is_the_next() {
    let mut n_links = 0;
    for source in publish::SOURCES {
        let says_next =
            |line: &&str| line.to_lowercase().contains("next lesson") || line.starts_with("Next");
        for line in source.markdown.lines().filter(says_next) {
            let Some((_, link)) = line.split_once("(lesson:") else { continue };
            let (slug, _) = link.split_once(')').unwrap();
            assert_eq!(self::source(slug).number(), source.number() + 1, "{}: {line}", source.slug);
            n_links += 1;
        }
    }
    assert!(n_links > 5);
}

#[test]
fn prose_is_one_sentence_a_line_and_not_too_long() {
    for source in publish::SOURCES {
        for (index, line) in source.markdown.lines().enumerate() {
            let at = format!("{} line {}", source.slug, index + 1);
            assert!(line.chars().count() <= 260, "{at}: split it");
            assert!(!line.contains('!') || line.contains('`'), "{at}: no exclamations");
        }
    }
}

#[test]
fn a_broken_lesson_is_refused_with_everything_that_is_wrong() {
    let good = source("the-paused-holder");
    let markdown = good
        .markdown
        .replace("## step others", "## step other")
        .replace("- [x] applied: It stores $95", "- [ ] applied: It stores $95")
        .replace("lesson:the-fence", "lesson:99")
        .replace("fence.rs#admit", "fence.rs#admits")
        .replace("cases: FC-03", "cases: Z9");
    let markdown: &'static str = Box::leak(markdown.into_boxed_str());
    let problems = publish::lesson(&publish::Source { markdown, ..good }).unwrap_err().join("\n");
    for expected in [
        "the script has no step other",
        "add ## step others",
        "wakes: 0 answers are right",
        "lesson:99 is a broken link",
        "cases.toml has no Z9",
        "source:worker/protocol/src/fence.rs#admits is a broken link",
    ] {
        assert!(problems.contains(expected), "{expected} is not in\n{problems}");
    }
    let script = good.script.replace("-> fenced presented=2", "-> fenced presented=7");
    let script: &'static str = Box::leak(script.into_boxed_str());
    let problems = publish::lesson(&publish::Source { script, ..good }).unwrap_err().join("\n");
    assert!(problems.contains("presented=7"), "{problems}");
    let markdown = good.markdown.replace("- [x] fenced:", "- [x] applied:");
    let markdown: &'static str = Box::leak(markdown.into_boxed_str());
    let problems = publish::lesson(&publish::Source { markdown, ..good }).unwrap_err().join("\n");
    assert!(problems.contains("the right answer is applied, but: fenced"), "{problems}");
}

#[test]
fn a_claim_that_is_shown_has_a_step_that_can_fail() {
    let mut lessons = publish::lessons().unwrap();
    assert!(publish::claims(&lessons).is_ok());
    let at = |lesson: &lessons::lesson::Lesson| lesson.entry.slug == "the-fencepost";
    let fencepost = lessons.iter_mut().find(|lesson| at(lesson)).unwrap();
    fencepost.claims.retain(|id| id != "L5.strict");
    fencepost.claims.push("L5.unheard".to_owned());
    // A step that expects nothing shows nothing.
    let script = fencepost.script.lines().filter(|line| !line.contains("->"));
    fencepost.script = script.collect::<Vec<_>>().join("\n");
    let problems = publish::claims(&lessons).unwrap_err().0.join("\n");
    for expected in [
        "L5.strict: the-fencepost does not name it",
        "L5.live: step second of the-fencepost compares nothing",
        "the-fencepost: claims.toml has no L5.unheard",
    ] {
        assert!(problems.contains(expected), "{expected} is not in\n{problems}");
    }
}

/// Readers copy it.
#[test]
fn the_statement_of_the_lesson_is_the_one_that_runs() {
    let in_one_line = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    let lesson = source("somebody-elses-store");
    let runs = protocol::fence::outside::store_sql(true, false);
    assert!(in_one_line(lesson.markdown).contains(&in_one_line(&runs)), "{runs}");
}

/// Whoever has seen a few questions must not know where to look.
#[test]
fn the_right_answer_has_no_place_of_its_own() {
    let lessons = publish::lessons().unwrap();
    let steps = lessons.iter().flat_map(|lesson| &lesson.steps);
    let questions: Vec<_> = steps.flat_map(|step| &step.predictions).collect();
    let mut n_at = [0_usize; 4];
    for question in &questions {
        let right = |index: &usize| question.options[*index].right;
        n_at[question.shown_order().iter().position(right).unwrap()] += 1;
    }
    assert!(n_at[..3].iter().all(|n| n * 4 > questions.len()), "{n_at:?} of {}", questions.len());
}
