//! The IDs of the elements that the inspector moves focus between.

pub(super) const DETAILS_ID: &str = "request-details";
pub(super) const EDITOR_ID: &str = "request-editor";
pub(super) const EDIT_BUTTON_ID: &str = "edit-request";

/// The element ID of a row's button.
pub(super) fn row_id(key: &str) -> String {
    format!("call-{key}")
}
