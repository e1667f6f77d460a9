//! Translates between a session's position and the room's.

use frontend_core::session::record::{NO_GUESS, Record, Run};
use lessons::script::TimedScript;
use protocol::ids::Name;
use protocol::room::Bookmark;

/// A variant's name in the room. A scenario may have no variants, or IDs that are not valid names.
pub(super) fn variant_name(script: &TimedScript, id: &str) -> Option<Name> {
    let index = script.variants.iter().position(|variant| variant.id == id).unwrap_or(0);
    Name::try_from(id).or_else(|_| format!("variant-{index}").try_into()).ok()
}

/// The inverse of [`variant_name`].
pub(crate) fn variant_id(script: &TimedScript, name: &Name) -> String {
    let mut ids = script.variants.iter().map(|variant| variant.id.as_str());
    let found = ids.find(|id| variant_name(script, id).as_ref() == Some(name));
    found.unwrap_or(script.default_variant()).to_owned()
}

/// The record of a position in the room, with no lab or answers.
pub(super) fn record_of(script: &TimedScript, variant: &Name, step: u32) -> Record {
    Record::new(&variant_id(script, variant), step as usize, Run::default())
}

/// The record that a presenter continues with. A lab that was left mid-step is not reused.
pub(super) fn record_at(script: &TimedScript, bookmark: &Bookmark) -> Record {
    let Bookmark { shown, lab, is_running } = bookmark;
    let (variant, step) = (variant_id(script, &shown.variant), shown.step as usize);
    let lab = lab.as_ref().filter(|_| !is_running).map(Name::to_string);
    let mut run = Run { lab, ..Run::default() };
    let open_step = step.checked_sub(1).and_then(|index| script.steps_of(&variant).nth(index));
    // Don't ask a question whose answer the room has seen.
    if let (None, Some(asked)) = (&shown.question, open_step.and_then(|it| it.prediction(&variant)))
    {
        run.answers.insert(asked.id.clone(), NO_GUESS);
    }
    Record::new(&variant, step, run)
}
