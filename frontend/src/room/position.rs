//! Translates between a session's position and the room's.

use frontend_core::session::record::{NO_GUESS, Record, Run};
use protocol::ids::Name;
use room::Bookmark;
use script::Script;

/// A variant's name in the room. A scenario may have no variants, or IDs that are not valid names.
pub(super) fn variant_name(script: &Script, id: &str) -> Option<Name> {
    let index = script.variants.iter().position(|variant| variant.id == id).unwrap_or(0);
    Name::try_from(id).or_else(|_| format!("variant-{index}").try_into()).ok()
}

/// The inverse of [`variant_name`].
pub(crate) fn variant_id(script: &Script, name: &Name) -> String {
    let mut ids = script.variants.iter().map(|variant| variant.id.as_str());
    let found = ids.find(|id| variant_name(script, id).as_ref() == Some(name));
    found.unwrap_or(script.default_variant()).to_owned()
}

/// The record of a position in the room, with no lab or answers.
pub(super) fn record_of(script: &Script, variant: &Name, step: u32) -> Record {
    Record::new(&variant_id(script, variant), step as usize, Run::default())
}

/// The record that a presenter continues with. A lab that was left mid-step is not reused.
pub(super) fn record_at(script: &Script, bookmark: &Bookmark) -> Record {
    let Bookmark { position: shown, lab, is_running } = bookmark;
    let (variant, stored) = (variant_id(script, &shown.variant), shown.step as usize);
    // An earlier release may have asked the open question at another step.
    let asking = shown.question.as_ref().and_then(|open| {
        script
            .steps_of(&variant)
            .position(|step| step.prediction(&variant).is_some_and(|it| it.id == open.id.as_str()))
    });
    let step = asking.map_or(stored, |index| index + 1);
    let lab = lab.as_ref().filter(|_| !is_running && step == stored).map(Name::to_string);
    let mut run = Run { lab, ..Run::default() };
    let open_step = step.checked_sub(1).and_then(|index| script.steps_of(&variant).nth(index));
    // Don't ask a question whose answer the room has seen.
    if let (None, Some(asked)) = (&shown.question, open_step.and_then(|it| it.prediction(&variant)))
    {
        run.answers.insert(asked.id.clone(), NO_GUESS);
    }
    Record::new(&variant, step, run)
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::COURSE;
    use serde_json::json;

    use super::*;

    #[test]
    fn a_released_demo_reopens_at_its_question_in_a_new_lab() {
        let (slug, question) = ("the-paused-holder-demo", json!({ "id": "wakes", "n_answers": 4 }));
        let demo = COURSE.short_versions.iter().find(|it| it.entry.slug == slug).unwrap();
        let shown =
            json!({ "lesson": slug, "variant": "unguarded", "step": 4, "question": question });
        let stored = json!({ "shown": shown, "lab": "old", "is_running": false });
        let record =
            record_at(&demo.parse_script().unwrap(), &serde_json::from_value(stored).unwrap());
        assert_eq!(record, Record::new("unguarded", 3, Run::default()));
    }
}
