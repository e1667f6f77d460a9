//! What a tab remembers about the sandbox, so that a reload shows the same text.

use frontend_core::documents::Document;
use serde::{Deserialize, Serialize};

use super::{PREFIX, get_for_tab, tab_storage};

const OPEN_SCENARIO: &str = "open-scenario";

/// Field names must not change.
#[derive(Serialize, Deserialize)]
struct OpenScenario {
    /// The script in the tab's URL, which is the one that last ran.
    in_url: String,
    document: Document,
}

/// The document that was on screen while the URL had this script.
pub(crate) fn document(in_url: &str) -> Option<Document> {
    let open: OpenScenario = get_for_tab(&format!("{PREFIX}{OPEN_SCENARIO}"))?;
    (open.in_url == in_url).then_some(open.document)
}

pub(crate) fn set_document(in_url: String, document: Document) {
    set(OPEN_SCENARIO, serde_json::to_string(&OpenScenario { in_url, document }).ok().as_deref());
}

/// The URL fragment at which the user left one of the sandbox's two tabs.
pub(crate) fn last_fragment(tab: &str) -> Option<String> {
    get(&format!("sandbox{tab}"))
}

pub(crate) fn set_last_fragment(tab: &str, fragment: &str) {
    set(&format!("sandbox{tab}"), Some(fragment));
}

/// The URL fragment of this tab's scenario, if it is too long for a link.
pub(crate) fn oversized() -> Option<String> {
    get("oversized")
}

pub(crate) fn set_oversized(fragment: Option<&str>) {
    set("oversized", fragment);
}

pub(super) fn get(name: &str) -> Option<String> {
    tab_storage()?.get_item(&format!("{PREFIX}{name}")).ok()?
}

/// A failure removes the old value, so that a reload never shows outdated text.
pub(super) fn set(name: &str, text: Option<&str>) {
    let (Some(storage), key) = (tab_storage(), format!("{PREFIX}{name}")) else { return };
    if text.is_none_or(|text| storage.set_item(&key, text).is_err()) {
        _ = storage.remove_item(&key);
    }
}
