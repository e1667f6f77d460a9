//! Converts what a link or an exported image from an earlier release holds to today's form.

use std::borrow::Cow;

use lessons::former_names;
use script::Script;

/// The clients' amounts in a run of version 1. A run that continues from one keeps them.
pub(crate) const VERSION_1_AMOUNTS: [i64; 2] = [5, 20];

/// Converts a run's record to version 2. Version 1 has neither settings nor `end`.
pub(crate) fn run(record: &str) -> Cow<'_, str> {
    let mut fields: Vec<_> = record.split('.').collect();
    let ["1", design, ..] = fields[..] else { return record.into() };
    let [a, b] = VERSION_1_AMOUNTS;
    let settings = format!("{a}.{b}.30.40");
    if design != "transfer" && fields.len() > 2 {
        fields.insert(3, &settings);
    }
    format!("2.{}.end", fields[1..].join(".")).into()
}

/// Today's lesson and step for those that a link names.
pub fn lesson_step<'a>(slug: &'a str, step: &'a str) -> (&'a str, &'a str) {
    let slug = former_names::lesson_with(slug, step);
    (slug, former_names::current_step(slug, step))
}

/// Puts the script of a lock scenario that was made with sliders on held time, so that its pause
/// can run live.
pub fn script(mut script: Script) -> Script {
    const TITLES: [&str; 4] = [
        "A Redis-style lock",
        "A ledger with fencing tokens",
        "A lock with compare-and-swap",
        "One Durable Object, no lock",
    ];
    let is_race = matches!(&script.steps[..], [step] if step.id == "race");
    script.holds_time |= is_race && TITLES.contains(&script.title.as_str());
    script
}
