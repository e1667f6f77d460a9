//! What a tab remembers about the sandbox, so that a reload shows the same text.

use frontend_core::documents::Document;
use frontend_core::workbench::findings::Failure;
use serde::{Deserialize, Serialize};

use super::{PREFIX, get_for_tab, tab_storage};

const OPEN_SCENARIO: &str = "open-scenario";
/// A cache: one that can't be read is ignored.
const LAST_FAILURE: &str = "last-failure";

/// Field names must not change.
#[derive(Serialize, Deserialize)]
struct OpenScenario {
    /// The script in the tab's URL.
    in_url: String,
    document: Document,
}

/// The document that was on screen while the URL had this script, with its latest failure.
pub(crate) fn open(in_url: &str) -> Option<(Document, Option<Failure>)> {
    let open: OpenScenario = get_for_tab(&format!("{PREFIX}{OPEN_SCENARIO}"))?;
    let failure = get_for_tab(&format!("{PREFIX}{LAST_FAILURE}"));
    (open.in_url == in_url).then_some((open.document, failure))
}

pub(crate) fn set_open((in_url, document, failure): (String, Document, Option<Failure>)) {
    set(OPEN_SCENARIO, serde_json::to_string(&OpenScenario { in_url, document }).ok().as_deref());
    set(LAST_FAILURE, failure.and_then(|it| serde_json::to_string(&it).ok()).as_deref());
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
