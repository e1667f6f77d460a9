//! Reads the sentence and the two runs that end a short version on the projector.

use crate::lesson::{Comparison, Lesson, RunEnd, Takeaway};
use crate::publish::directive::{Directive, check_length};
use crate::publish::talk_text::Section;

pub(super) const DIRECTIVES: [&str; 3] = ["takeaway", "run", "two-runs"];
/// A longer heading takes a second line on a projector.
const HEADING_CHARS_MAX: usize = 70;

pub(super) fn read(text: &Section, lesson: &Lesson) -> Result<Option<Takeaway>, String> {
    let all: Vec<_> =
        text.directives.iter().filter(|it| DIRECTIVES.contains(&it.name.as_str())).collect();
    let runs = match all.iter().map(|it| it.name.as_str()).collect::<Vec<_>>()[..] {
        [] => return Ok(None),
        ["takeaway", "two-runs"] => Comparison::InDoubt,
        ["takeaway", "run", "run"] => {
            Comparison::Steps([run(all[1], lesson)?, run(all[2], lesson)?])
        }
        _ => return Err("write @takeaway, and then either @two-runs or @run twice".to_owned()),
    };
    let heading = all[0].value.clone();
    check_length(&heading, HEADING_CHARS_MAX).map_err(|problem| format!("@takeaway: {problem}"))?;
    Ok(Some(Takeaway { heading, runs }))
}

fn run(directive: &Directive, lesson: &Lesson) -> Result<RunEnd, String> {
    let ([variant], (id, title)) = (directive.only.0.as_slice(), directive.pair()?) else {
        return Err("write @run [VARIANT] STEP: TITLE".to_owned());
    };
    let index = lesson.focus_of(variant).iter().position(|step| step.step == id);
    let index = index.ok_or_else(|| format!("@run: variant {variant} has no step {id}"))?;
    Ok(RunEnd { title: title.to_owned(), variant: variant.clone(), step: index + 1 })
}
