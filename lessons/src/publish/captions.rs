//! Adds the captions in `captions.toml` to the lessons' steps.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::steps::find_steps;
use crate::focus::StepFocus;

/// A longer caption takes a third line on a laptop.
const CHARS_MAX: usize = 110;

/// The captions of one lesson, by step.
pub(super) type Captions = BTreeMap<String, Caption>;

#[derive(Deserialize)]
#[serde(untagged)]
pub(super) enum Caption {
    ForAll(String),
    /// Keyed by variants, separated by `|`.
    ByVariant(BTreeMap<String, String>),
}

pub(super) fn add(steps: &mut [StepFocus], captions: &Captions) -> Result<(), String> {
    for (step, caption) in captions {
        match caption {
            Caption::ForAll(text) => set(steps, step, None, text)?,
            Caption::ByVariant(texts) => {
                for (variants, text) in texts {
                    variants.split('|').try_for_each(|one| set(steps, step, Some(one), text))?;
                }
            }
        }
    }
    Ok(())
}

fn set(steps: &mut [StepFocus], id: &str, variant: Option<&str>, text: &str) -> Result<(), String> {
    if text.chars().count() > CHARS_MAX {
        return Err(format!("shorten the caption of step {id} to {CHARS_MAX} characters"));
    }
    for step in find_steps(steps, id, variant)? {
        if step.caption.replace(text.to_owned()).is_some() {
            return Err(format!("step {id} of variant {} has two captions", step.variant));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use protocol::trace::{TraceEvent, TraceKind};

    use super::*;

    fn captioned(text: &str) -> Result<Vec<Option<String>>, String> {
        let marker: TraceEvent = serde_json::from_str(
            r#"{"seq":1,"at_ms":1,"node":"lab","lamport":1,"local_seq":1,"kind":"lab_created"}"#,
        )
        .unwrap();
        let log = [TraceEvent { kind: TraceKind::step_begun("one"), ..marker }];
        let mut steps = ["a", "b", "c"].map(|variant| StepFocus::from_log(variant, &log)).concat();
        add(&mut steps, &toml::from_str(text).unwrap())?;
        Ok(steps.into_iter().map(|step| step.caption).collect())
    }

    #[test]
    fn a_caption_covers_all_variants_or_the_listed_ones() {
        let text = Some("Text.".to_owned());
        assert_eq!(captioned("one = 'Text.'").unwrap(), vec![text.clone(); 3]);
        assert_eq!(captioned("one.'a|c' = 'Text.'").unwrap(), [text.clone(), None, text]);
    }

    #[test]
    fn invalid_captions_are_rejected() {
        for (text, problem) in [
            ("two = 'Text.'", "no step two"),
            ("one.d = 'Text.'", "variant d has no step one"),
            ("one.a = 'Text.'\none.'a|b' = 'Text.'", "two captions"),
            (&format!("one = '{}'", "long ".repeat(30)), "shorten"),
        ] {
            assert!(captioned(text).unwrap_err().contains(problem), "{text}");
        }
    }
}
