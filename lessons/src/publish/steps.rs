//! Finds the steps that an entry in `focus.toml` or `captions.toml` names.

use crate::focus::StepFocus;

/// The step `id` of one variant, or of every variant that has it.
pub(super) fn find_steps<'a>(
    steps: &'a mut [StepFocus],
    id: &str,
    variant: Option<&str>,
) -> Result<Vec<&'a mut StepFocus>, String> {
    let is_wanted = |step: &&mut StepFocus| {
        step.step == id && variant.is_none_or(|variant| variant == step.variant)
    };
    let found: Vec<_> = steps.iter_mut().filter(is_wanted).collect();
    match variant {
        _ if !found.is_empty() => Ok(found),
        Some(variant) => Err(format!("variant {variant} has no step {id}")),
        None => Err(format!("there is no step {id}")),
    }
}
