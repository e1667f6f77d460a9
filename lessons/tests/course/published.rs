//! Checks that the published prose, questions, answers and links are consistent with the scripts.
#![cfg(feature = "publish")]

use lessons::catalog::short::full_slug;
use lessons::manifest;
use lessons::plan::Estimate;
use lessons::{former_names, publish};

use crate::COURSE;

fn source(slug: &'static str) -> publish::Source {
    publish::Source::read(slug).unwrap()
}

#[test]
fn every_lesson_can_be_published() {
    match publish::lessons() {
        Ok(lessons) => assert_eq!(lessons.len(), manifest::slugs().count()),
        Err(problems) => panic!("\n{problems}"),
    }
}

#[test]
fn every_published_file_deserializes() {
    for (path, text) in COURSE.json_files().unwrap() {
        if path == "lessons/index.json" {
            let entries: Vec<lessons::catalog::Entry> = serde_json::from_str(&text).unwrap();
            assert_eq!(entries.len(), manifest::slugs().count());
            // The numbered lessons count up from 0. The extra lessons follow, and all have 0.
            let is_extra = |entry: &lessons::catalog::Entry| !entry.is_numbered();
            let (numbered, extra) = entries.split_at(entries.iter().position(is_extra).unwrap());
            assert!(numbered.iter().zip(0..).all(|(entry, number)| entry.number == number));
            assert!(extra.iter().all(|entry| is_extra(entry) && entry.number == 0));
            assert_eq!(entries[0].slug, lessons::catalog::FIRST_LESSON);
        } else if path == "claims.json" {
            let claims: Vec<lessons::papers::claim::Claim> = serde_json::from_str(&text).unwrap();
            let n_shown = claims.iter().filter(|claim| claim.at.is_some()).count();
            assert!(n_shown > 30, "{n_shown}");
        } else if path == "plans.json" {
            let plans: Vec<lessons::plan::Plan> = serde_json::from_str(&text).unwrap();
            assert_eq!(plans.iter().map(|plan| plan.minutes).collect::<Vec<_>>(), [20, 60, 90, 10]);
        } else if path == "presenter-guide.json" {
            let guide: lessons::plan::PresenterGuide = serde_json::from_str(&text).unwrap();
            assert!(manifest::slugs().all(|slug| guide.notes.contains_key(slug)));
        } else if path == "challenges/index.json" {
            let index: Vec<lessons::challenge::ChallengeSummary> =
                serde_json::from_str(&text).unwrap();
            assert_eq!(index.len(), 10);
        } else if path.starts_with("challenges/") {
            let challenge: lessons::challenge::Challenge = serde_json::from_str(&text).unwrap();
            assert_eq!(path, format!("challenges/{}.json", challenge.summary.slug));
        } else if path.starts_with("articles/") {
            let article: lessons::article::Article = serde_json::from_str(&text).unwrap();
            assert_eq!(path, format!("articles/{}.json", article.slug));
            assert!(!article.lead_html.is_empty() && !article.sections.is_empty(), "{path}");
        } else {
            let lesson: lessons::lesson::Lesson = serde_json::from_str(&text).unwrap();
            let script = script::parse(&lesson.script).unwrap();
            assert_eq!(script.steps.len(), lesson.steps.len(), "{path}");
        }
    }
}

/// The path covers a pause, a stale token, a lost response, a provider, a commit, a crash, then reviews.
#[test]
fn one_hour_path_fits_in_an_hour() {
    let lessons = &COURSE.lessons;
    let catalog = publish::catalog(lessons);
    let path = lessons::catalog::of_path(&catalog);
    assert!(catalog.iter().all(|entry| entry.in_an_hour == path.contains(&entry)));
    let slugs: Vec<_> = path.iter().map(|entry| entry.slug.as_str()).collect();
    let expected = [
        "the-paused-holder",
        "before-the-first-write",
        "lost-replies",
        "charge-a-card-once",
        "two-accounts-one-decision",
        "the-coordinator-dies",
        "do-you-need-a-lock",
    ];
    assert_eq!(slugs, expected);
    assert_eq!(slugs[0], lessons::catalog::PATH_START);
    assert!(lessons::catalog::path::lessons().eq(expected));
    let minutes = lessons::catalog::minutes_of_the_hour(&catalog);
    assert!((45..=60).contains(&minutes), "{minutes} minutes");
}

#[test]
fn sixty_minute_plan_teaches_the_one_hour_path_in_ten_votes() {
    let course = &*COURSE;
    let plan = course.plans.iter().find(|plan| plan.minutes == 60).unwrap();
    let slugs = plan.stops.iter().filter_map(|stop| stop.lesson.as_deref());
    let taught = slugs.clone().map(|slug| {
        let challenge = course.challenges.iter().find(|other| other.summary.slug == slug);
        challenge.map_or(full_slug(slug), |challenge| &challenge.summary.lesson)
    });
    // Blast radius has the coordinator's crash. The code reviews give way to joining and to questions.
    let path: Vec<_> = lessons::catalog::path::lessons().collect();
    let mut taught: Vec<_> = taught.collect();
    taught.dedup();
    assert_eq!(taught, [&path[..path.len() - 2], &["blast-radius"]].concat());
    let n_votes: u32 = slugs.map(|slug| course.presenter_guide.estimates[slug].n_votes).sum();
    assert!((1..=10).contains(&n_votes), "{n_votes}");
}

#[test]
fn every_built_in_stop_has_the_time_that_it_is_estimated_to_take() {
    let publish::Course { plans, presenter_guide: guide, .. } = &*COURSE;
    for (plan, stop) in plans.iter().flat_map(|plan| plan.stops.iter().map(move |it| (plan, it))) {
        let estimate = match &stop.lesson {
            Some(slug) => guide.estimates[slug],
            None => Estimate::slide(&guide.slides[stop.title.as_ref().unwrap()]),
        };
        let seconds = estimate.seconds(plan.is_timed_for_devices());
        assert!(seconds <= 60 * stop.minutes, "{stop:?}: {estimate:?}");
    }
    // Seven steps, the introduction and the takeaways.
    let estimate = guide.estimates["the-paused-holder-short"];
    assert_eq!((estimate.n_screens, estimate.n_votes, estimate.minutes()), (9, 2, 10));
}

#[test]
fn bob_stays_in_doubt_however_late_the_coordinator_loses_its_log() {
    let valid = source("the-coordinator-dies");
    let script = valid.script.replace("  crash tx-3", "  wait 20s\n  crash tx-3");
    assert_ne!(script, valid.script);
    publish::lesson(&publish::Source { script, ..valid }).unwrap();
}

#[test]
fn summaries_do_not_share_an_opening() {
    let lessons = &COURSE.lessons;
    let opening = |summary: &str| summary.split(' ').take(2).collect::<Vec<_>>().join(" ");
    let openings: Vec<_> = lessons.iter().map(|lesson| opening(&lesson.entry.summary)).collect();
    for one in &openings {
        assert!(openings.iter().filter(|other| *other == one).count() <= 2, "{one}");
    }
}

#[test]
fn every_folder_is_in_the_manifest() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/course");
    assert_eq!(test_support::folders_with(folder, "script.txt").len(), manifest::slugs().count());
}

/// Links and bookmarks from earlier releases use the former slugs.
#[test]
fn every_former_slug_resolves_to_a_lesson() {
    for (former, current) in former_names::all() {
        assert_eq!(source(current).slug, former_names::current_slug(former));
        assert_eq!(former_names::current_slug(current), current);
        assert_eq!(former_names::former_slug(current), Some(former));
    }
    assert_eq!(former_names::all().count(), 24);
    assert_eq!(former_names::current_slug("99-the-fence"), "99-the-fence");
}

/// A learner sees numbers only on the one-hour path, and they are not the manifest's.
#[test]
fn no_link_names_a_lesson_by_number() {
    for source in publish::Source::all().unwrap() {
        assert!(!source.markdown.to_lowercase().contains("[lesson "), "{}", source.slug);
    }
}

#[test]
fn prose_has_no_long_lines_or_exclamation_marks() {
    for source in publish::Source::all().unwrap() {
        let mut is_code = false;
        for (index, line) in source.markdown.lines().enumerate() {
            is_code ^= line.starts_with("```");
            let location = format!("{} line {}", source.slug, index + 1);
            assert!(line.chars().count() <= 260, "{location}: split it");
            assert!(
                is_code || !line.contains('!') || line.contains('`'),
                "{location}: no exclamations"
            );
        }
    }
}

#[test]
fn invalid_lesson_is_rejected_with_all_its_errors() {
    let valid = source("the-paused-holder");
    let markdown = valid
        .markdown
        .replace("## step others", "## step other")
        .replace("- [x] applied: It stores $95", "- [ ] applied: It stores $95")
        .replace("lesson:what-is-a-durable-object", "lesson:99")
        .replace("fence.rs#admit", "fence.rs#admits")
        .replace("cases: FC-03", "cases: Z9");
    let problems =
        publish::lesson(&publish::Source { markdown, ..valid.clone() }).unwrap_err().join("\n");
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
    let script = valid.script.replace("-> fenced presented=2", "-> fenced presented=7");
    let problems =
        publish::lesson(&publish::Source { script, ..valid.clone() }).unwrap_err().join("\n");
    assert!(problems.contains("presented=7"), "{problems}");
    let markdown = valid.markdown.replace("- [x] applied:", "- [x] fenced:");
    let problems =
        publish::lesson(&publish::Source { markdown, ..valid.clone() }).unwrap_err().join("\n");
    assert!(problems.contains("the right answer is fenced, but: applied"), "{problems}");
}

#[test]
fn no_claim_links_to_a_step_that_learners_skip() {
    let course = &*COURSE;
    for place in course.findings.claims.iter().filter_map(|claim| claim.at.as_ref()) {
        let index = course.lessons.iter().position(|it| it.entry.slug == place.lesson).unwrap();
        let mut skipped = course.lessons[index].skipped.iter();
        assert!(!skipped.any(|it| it.is(&place.variant, &place.step)), "{place:?}");
    }
}

#[test]
fn demonstrated_claim_requires_a_step_with_assertions() {
    let mut lessons = COURSE.lessons.clone();
    assert!(publish::claims(&lessons).is_ok());
    let is_fencepost = |lesson: &lessons::lesson::Lesson| lesson.entry.slug == "the-fencepost";
    let fencepost = lessons.iter_mut().find(|lesson| is_fencepost(lesson)).unwrap();
    fencepost.claims.retain(|id| id != "L5.strict");
    fencepost.claims.push("L5.unheard".to_owned());
    // A step without assertions cannot demonstrate a claim.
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

/// Readers copy this statement, so it must match the SQL that the resource runs.
#[test]
fn lesson_sql_matches_the_executed_statement() {
    let normalize = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    let lesson = source("somebody-elses-store");
    let sql = protocol::fence::outside::store_sql(true, false);
    assert!(normalize(&lesson.markdown).contains(&normalize(&sql)), "{sql}");
}

#[test]
fn the_redis_recipe_opens_with_the_fenced_function() {
    let page = include_str!("../../articles/in-our-system/redis-lock.md");
    let first = page.lines().find_map(|line| line.strip_prefix("```"));
    assert_eq!(first, Some("recipe redis-lock.mjs#adjustWithRedis"));
}

#[test]
fn a_stored_room_finds_a_renamed_what_if() {
    let found = COURSE.lessons.iter().find_map(|lesson| lesson.what_if("half-transfer-4"));
    assert_eq!(found.unwrap().question, "What if Bob is down before he votes?");
}

#[test]
fn what_ifs_have_unique_ids_and_spoil_only_stops_that_exist() {
    let course = &*COURSE;
    let all: Vec<_> = course.lessons.iter().flat_map(|it| &it.what_ifs).collect();
    for what_if in &all {
        assert_eq!(all.iter().filter(|it| it.id == what_if.id).count(), 1, "{}", what_if.id);
    }
    for slug in all.iter().flat_map(|it| &it.spoils) {
        assert!(course.presenter_guide.estimates.contains_key(slug), "{slug}");
    }
}
