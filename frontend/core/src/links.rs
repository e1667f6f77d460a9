//! Opens the links that mail and chat apps have changed, and those of earlier releases.

use lessons::script::TimedScript;
use percent_encoding::percent_decode_str;

/// Each redirect on a link's way can encode it once more.
const ENCODINGS_MAX: usize = 3;
const TRACKING_PARAMS: [&str; 4] = ["utm_", "fbclid=", "gclid=", "mc_"];

/// The sandbox's default run: a lost update.
pub const READY_LOCK: &str = "2.lock.100.-5.20.30.40.A.A.halt-A.B.expire.B.B.B.B.recover-A.A.end";

/// A URL's fragment or query without its `#` or `?`, its escapes, and any text that follows the link.
/// It keeps punctuation that a compressed script can end with.
pub fn decoded(text: &str) -> String {
    let mut text = text.trim_start_matches(['#', '?']).to_owned();
    for _ in 0..ENCODINGS_MAX {
        text = percent_decode_str(&text).decode_utf8_lossy().replace("&amp;", "&");
    }
    // Markdown escapes `_` and `-` with a backslash.
    text.retain(|it| it != '\\');
    let is_own = |field: &&str| !TRACKING_PARAMS.iter().any(|param| field.starts_with(param));
    let own: Vec<_> = text.split('&').filter(is_own).collect();
    own.join("&")
        .chars()
        .take_while(|it| it.is_ascii_alphanumeric() || "=&.,-_".contains(*it))
        .collect()
}

/// Like [`decoded`], for a link that ends with a name or a number.
pub fn restored(text: &str) -> String {
    decoded(text).trim_end_matches(['&', '.', ',', '-', '_']).to_owned()
}

/// The record of the running system that a fragment names.
pub fn run_in(fragment: &str) -> Option<String> {
    restored(fragment).strip_prefix("run=").map(str::to_owned)
}

/// Puts the script of a released lock slider on held time, so that its pause can run live.
pub fn upgraded(mut script: TimedScript) -> TimedScript {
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

#[cfg(test)]
mod tests {
    use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};

    use super::*;

    #[test]
    fn a_link_survives_encoding_and_any_text_after_it() {
        let encode = |text: &str| utf8_percent_encode(text, NON_ALPHANUMERIC).to_string();
        let endings = [
            "",
            ">",
            ").",
            "...",
            ",",
            "_",
            "*",
            " Try it!",
            "|label",
            "”",
            "。",
            "\u{200b}",
            "/",
            "#",
            "?utm_source=a",
            "&fbclid=1&utm_term=a+b",
        ];
        for link in ["run=1.lock.100.A.halt-A", "moves=a.b&fix=", "off=a_b,c&no=1"] {
            for text in endings.map(|ending| format!("{link}{ending}")) {
                let escaped = text.replace('&', "&amp;").replace('_', "\\_");
                for changed in
                    [text.replace('=', "%3d"), encode(&text), encode(&encode(&text)), escaped]
                {
                    assert_eq!(restored(&format!("#{changed}")), link, "{changed}");
                }
            }
        }
    }
}
