//! Adds the labels of `focus.toml` to a lesson's steps.

use std::collections::BTreeMap;

use super::steps::find_steps;
use crate::focus::{RowLabel, StepFocus};

/// A lesson's table: by `STEP` or `STEP/VARIANT`, then by sender, then by operation.
pub(super) type Labels = BTreeMap<String, BTreeMap<String, BTreeMap<String, Vec<String>>>>;

pub(super) fn add(steps: &mut [StepFocus], labels: &Labels) -> Result<(), String> {
    for (place, senders) in labels {
        let mut parts = place.splitn(2, '/');
        for step in find_steps(steps, parts.next().unwrap_or_default(), parts.next())? {
            for (sender, operations) in senders {
                step.row_labels.extend(operations.iter().map(|(operation, labels)| RowLabel {
                    sender: sender.clone(),
                    operation: operation.clone(),
                    labels: labels.clone(),
                }));
            }
        }
    }
    Ok(())
}
