//! Adds the labels of `focus.toml` to a lesson's steps.

use std::collections::BTreeMap;

use super::steps::find_steps;
use crate::focus::{Relabel, StepFocus};

/// A lesson's table: by `STEP` or `STEP/VARIANT`, the wording for each derived label.
pub(super) type Labels = BTreeMap<String, BTreeMap<String, String>>;

pub(super) fn add(steps: &mut [StepFocus], labels: &Labels) -> Result<(), String> {
    for (place, entries) in labels {
        let (id, variant) = split(place, "/");
        for step in find_steps(steps, id, variant)? {
            step.labels.extend(entries.iter().map(|(derived, text)| {
                let (label, sentence) = split(text, " / ");
                Relabel {
                    derived: derived.clone(),
                    label: label.to_owned(),
                    sentence: sentence.map(str::to_owned),
                }
            }));
        }
    }
    Ok(())
}

fn split<'a>(text: &'a str, separator: &str) -> (&'a str, Option<&'a str>) {
    text.split_once(separator).map_or((text, None), |(head, tail)| (head, Some(tail)))
}
