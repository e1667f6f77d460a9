//! Reads the parameters of a shared link.

pub mod upgrade;

use std::borrow::Cow;

/// The sandbox's default run: a lost update.
pub const READY_LOCK: &str = "2.lock.100.-5.20.30.40.A.A.halt-A.B.expire.B.B.B.B.recover-A.A.end";

/// The decoded names and values in a URL's fragment or query, as `URLSearchParams` reads them.
pub fn params(text: &str) -> impl Iterator<Item = (Cow<'_, str>, Cow<'_, str>)> {
    form_urlencoded::parse(text.trim_start_matches(['#', '?']).as_bytes())
}

/// A value that consists of IDs and numbers, without the text that follows a link in a sentence.
pub fn trimmed(value: &str) -> &str {
    const SEPARATORS: [char; 4] = ['.', ',', '-', '_'];
    let ends_value = |it: char| !it.is_ascii_alphanumeric() && !SEPARATORS.contains(&it);
    value.split(ends_value).next().unwrap_or_default().trim_end_matches(SEPARATORS)
}

/// The [`trimmed`] value of a parameter.
pub fn param(text: &str, name: &str) -> Option<String> {
    params(text).find(|(key, _)| trimmed(key) == name).map(|(_, value)| trimmed(&value).to_owned())
}

/// The record of the running system that a fragment names.
pub fn run_in(fragment: &str) -> Option<String> {
    param(fragment, "run")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_opens_with_any_text_after_it() {
        let record = "1.lock.100.A.halt-A";
        let punctuation =
            ["", ">", "%3E", ").", "...", ",", "_", "*", "”", "。", "\u{200b}", "/", "#"];
        let text = [" Try it!", "%20Try", "|label", "?utm_source=a", "&fbclid=1&utm_term=a+b"];
        for ending in punctuation.into_iter().chain(text) {
            assert_eq!(run_in(&format!("#run={record}{ending}")).as_deref(), Some(record));
        }
    }

    #[test]
    fn a_value_is_decoded_exactly_once() {
        let found: Vec<_> = params("?off=a_b%2Cc&variant=%2541%26amp%3B").collect();
        assert_eq!(found, [("off".into(), "a_b,c".into()), ("variant".into(), "%41&amp;".into())]);
    }
}
