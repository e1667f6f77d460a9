//! The link to a run of the running system: `#run=RECORD`.

use frontend_core::running::Record;

const PREFIX: &str = "run=";

/// The fragment, without its `#`.
pub(crate) fn of(record: &Record) -> String {
    format!("{PREFIX}{record}")
}

/// The record in a URL fragment, without any punctuation that a chat app has added to the link.
pub(crate) fn in_fragment(fragment: &str) -> Option<&str> {
    let record = fragment.trim_start_matches('#').strip_prefix(PREFIX)?;
    Some(record.trim_end_matches(|it: char| it.is_ascii_punctuation()))
}
