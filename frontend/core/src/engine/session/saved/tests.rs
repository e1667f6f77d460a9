use std::collections::BTreeMap;

use script::Script;
use serde_json::{Value, json};

use super::upgrade::{StoredPlace, is_from_earlier_script, migrated_step, renumber_by_log};
use super::*;
use crate::engine::session::machine::tests::lesson_plan;
use crate::engine::session::outline::Page;

const DIGEST: u32 = 7;

/// One learner's record in each release's format: at the answered question of Part 2.
fn stored() -> BTreeMap<String, Value> {
    serde_json::from_str(include_str!("stored.json")).unwrap()
}

fn read(json: &Value) -> Record {
    let results = Answers::from([("wakes".into(), 2), ("wakes-fenced".into(), 1)]);
    read_in(&lesson_plan("the-paused-holder"), json, &results)
}

fn read_in(plan: &Plan, json: &Value, results: &Answers) -> Record {
    let stored: StoredPlace = protocol::json::from_str(&json.to_string()).unwrap();
    to_record(&stored.upgrade(plan, DIGEST, results), plan)
}

#[test]
fn every_releases_record_opens_with_its_position_and_both_parts_answers() {
    for (release, json) in stored() {
        let record = read(&json);
        assert_eq!(record.position, Position::new("strict", 4), "{release}");
        // Earlier releases saved only the answer as proof that the step ran, and its question is retired.
        assert_eq!(record.run().n_reached, if release == "current" { 4 } else { 3 }, "{release}");
        assert_eq!(record.run().answers, [("wakes-fenced".into(), 1)].into(), "{release}");
        assert_eq!(record.run_of("unguarded").answers, [("wakes".into(), 2)].into(), "{release}");
        // The others' labs ran another script, or were left in the middle of a step.
        assert_eq!(record.run().lab.is_some(), release == "current", "{release}");
    }
}

#[test]
fn the_current_format_is_written_as_it_is_read() {
    let json = &mut stored()["current"].clone();
    // The lesson has one more step than the fixture.
    json["step_ids"].as_array_mut().unwrap().push("retries".into());
    // Only the reader knows this field.
    json.as_object_mut().unwrap().remove("running");
    json["others"][0].as_object_mut().unwrap().remove("running");
    let place = to_place(&read(json), &lesson_plan("the-paused-holder"), DIGEST);
    assert_eq!(serde_json::to_value(place).unwrap(), *json);
}

#[test]
fn progress_is_renumbered_after_a_step_is_removed() {
    let mut json = stored()["ac394cdc"].clone();
    (json["step"], json["n_reached"]) = (2.into(), 3.into());
    let record = read(&json);
    assert_eq!((record.position.step, record.run().n_reached), (1, 2));
}

#[test]
fn a_position_without_step_ids_is_renumbered_from_the_list_of_former_steps() {
    // The three steps before this one have been removed.
    let json = json!({ "lab": "", "variant": "published", "step": 4 });
    let record = read_in(&lesson_plan("lost-replies"), &json, &Answers::new());
    assert_eq!(record.position, Position::new("published", 1));
}

#[test]
fn a_removed_variant_opens_the_introduction_and_keeps_the_others() {
    let mut json = stored()["current"].clone();
    json["variant"] = "removed".into();
    let record = read(&json);
    assert_eq!((&record.position, record.run().n_reached), (&Position::new("unguarded", 0), 5));
}

#[test]
fn a_room_keeps_its_step_when_steps_are_inserted_before_it() {
    for (slug, variant, logged) in [
        ("the-coordinator-dies", "decided", "dies alone second back"),
        ("the-coordinator-dies", "decided", "dies alone second back repair"),
        ("before-the-first-write", "claimed", "pause lands again swap"),
    ] {
        let (plan, ids): (_, Vec<_>) = (lesson_plan(slug), logged.split(' ').collect());
        let mut log: Vec<_> =
            crate::testing::test_logs::lesson(slug, variant).events().cloned().collect();
        log.retain(|event| event.kind.step().is_none_or(|id| ids.contains(&id)));
        assert!(is_from_earlier_script(&log, &plan, variant));
        for (index, id) in ids.iter().enumerate() {
            let step = renumber_by_log(&log, &plan, variant, index + 1);
            assert_eq!(plan.step_ids(variant)[step - 1], *id);
        }
    }
}

/// Earlier releases had a Compare page between Part 2 and the takeaways.
#[test]
fn a_position_at_or_after_the_former_compare_page_opens_the_takeaways() {
    let plan = lesson_plan("the-fencepost");
    let (variant, n_steps) = ("at_least", plan.n_steps("at_least"));
    let current = plan.step_ids(variant);
    let longer = [current.clone(), vec!["removed".into()]].concat();
    for (digest, step_ids) in [(DIGEST, current), (DIGEST + 1, longer)] {
        for step in [step_ids.len() + 1, step_ids.len() + 2] {
            let json = json!({
                "lab": "", "variant": variant, "step": step, "digest": digest, "step_ids": step_ids,
            });
            let opened = plan.resolve(&read_in(&plan, &json, &Answers::new()).position);
            assert_eq!(opened, Position::new(variant, n_steps + 1));
            assert_eq!(plan.page(variant, opened.step), Page::Takeaways);
        }
    }
}

#[test]
fn a_room_whose_lab_runs_on_real_time_gets_a_new_lab_at_the_same_step() {
    let plan = lesson_plan("the-paused-holder");
    for (script, expected) in [
        ((*plan.script).clone(), None),
        (Script { holds_time: false, ..(*plan.script).clone() }, Some(3)),
    ] {
        let log: Vec<_> =
            crate::testing::test_logs::play(script, "strict").events().cloned().collect();
        assert_eq!(migrated_step(&log, &plan, "strict", 3), expected);
    }
}

#[test]
fn a_talk_whose_lab_delivers_its_own_messages_gets_a_new_lab_at_the_same_step() {
    let mut versions = crate::testing::test_logs::COURSE.short_versions.iter();
    let demo = versions.find(|it| it.entry.slug == "the-coordinator-dies-demo").unwrap();
    let plan = Plan::of_lesson(demo.parse_script().unwrap(), demo);
    let mut log: Vec<_> = crate::testing::test_logs::play((*plan.script).clone(), "decided")
        .events()
        .cloned()
        .collect();
    assert_eq!(migrated_step(&log, &plan, "decided", 2), None);
    log.retain(|event| event.kind.tag() != "delivery_set");
    assert_eq!(migrated_step(&log, &plan, "decided", 2), Some(2));
}

#[test]
fn imported_progress_opens_at_the_step_that_it_names() {
    let plan = lesson_plan("the-paused-holder");
    for number in 1..=plan.numbering("unguarded", 1).1 {
        let Position { variant, step } = from_progress(number, &plan, &Answers::new()).position;
        assert_eq!(plan.numbering(&variant, step).0, number);
    }
}

#[test]
fn an_imported_wrong_repair_is_scored_and_leaves_its_question_open() {
    let plan = lesson_plan("the-paused-holder");
    let step = plan.linked("unguarded", "repair").step;
    for (option, n_reached) in [(0, step - 1), (3, step)] {
        let answers = Answers::from([("stale-write".to_owned(), option)]);
        let record = from_progress(step, &plan, &answers);
        assert_eq!((record.run().n_reached, &record.run().answers), (n_reached, &answers));
    }
}

#[test]
fn a_digest_ignores_the_declaration_of_held_time() {
    let plan = Plan::of_scenario(script::parse("clients A").unwrap());
    assert_eq!(digest("time held\nclients A\n", &plan), digest("clients A\n", &plan));
    assert_ne!(digest("clients B\n", &plan), digest("clients A\n", &plan));
}
