//! Normalizes saved and pasted scripts: text encodings, line endings, typographic punctuation and
//! autocapitalized keywords.

use std::borrow::Cow;

/// Decodes a file as UTF-8, UTF-16 or Windows-1252. Fails on binary data or invalid UTF-16.
pub fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, &'static str> {
    let utf_16 = |read: fn([u8; 2]) -> u16, bytes: &[u8]| {
        let units: Vec<u16> = bytes.chunks_exact(2).map(|pair| read([pair[0], pair[1]])).collect();
        let text = String::from_utf16(&units).map(Cow::Owned);
        text.map_err(|_| "This file is not valid UTF-16. Save it as UTF-8.")
    };
    match bytes {
        [0xff, 0xfe, rest @ ..] => utf_16(u16::from_le_bytes, rest),
        [0xfe, 0xff, rest @ ..] => utf_16(u16::from_be_bytes, rest),
        _ if bytes.contains(&0) => Err("This is not a text file."),
        _ => Ok(match core::str::from_utf8(bytes) {
            Ok(text) => Cow::Borrowed(text.trim_start_matches('\u{feff}')),
            Err(_) => bytes.iter().copied().map(from_windows_1252).collect(),
        }),
    }
}

/// Decodes a Windows-1252 byte. Only the bytes from 0x80 to 0x9f differ from their code points.
fn from_windows_1252(byte: u8) -> char {
    const DIFFERING: &str = "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ";
    let differing = byte.checked_sub(0x80).and_then(|index| DIFFERING.chars().nth(index.into()));
    differing.unwrap_or(char::from(byte))
}

/// Splits text into lines with LF, CRLF or CR endings, and drops any byte order mark.
pub fn lines(text: &str) -> impl Iterator<Item = &str> {
    let text = text.trim_start_matches('\u{feff}');
    // Classic Mac OS ends lines with a bare CR.
    let is_cr_only = text.contains('\r') && !text.contains('\n');
    text.split(if is_cr_only { '\r' } else { '\n' }).map(|line| line.trim_end_matches('\r'))
}

/// Converts typographic quotes, dashes, arrows and spaces to ASCII. Quoted text is unchanged.
pub(super) fn normalize_punctuation(line: &str) -> String {
    const QUOTES: [char; 5] = ['“', '”', '„', '«', '»'];
    let mut normalized = String::with_capacity(line.len());
    let mut opened_by = None;
    for c in line.chars() {
        let is_typographic_quote = QUOTES.contains(&c);
        match (opened_by, c) {
            (None, c) if c == '"' || is_typographic_quote => {
                opened_by = Some(c);
                normalized.push('"');
            }
            (Some(opened), c)
                if c == '"' && opened == '"' || is_typographic_quote && opened != '"' =>
            {
                opened_by = None;
                normalized.push('"');
            }
            (None, c) if c.is_whitespace() => normalized.push(' '),
            (None, '−' | '–' | '—') => normalized.push('-'),
            (None, '→') => normalized.push_str("->"),
            (Some(_), '"') => normalized.push_str("\"\""),
            (_, c) => normalized.push(c),
        }
    }
    normalized
}

/// Lowercases a line, except for names and text.
pub(super) fn lowercase_keywords(line: &str, is_name: impl Fn(&str) -> bool) -> String {
    let lower = |word: &str| {
        let has_name = word.split(['.', '+', '-', '=']).any(&is_name);
        match word.split_once('=') {
            Some((option, text)) if option.eq_ignore_ascii_case("reason") => {
                format!("reason={text}")
            }
            Some((option, value)) if has_name => {
                format!("{}={value}", lowercase_unless_name(option, &is_name))
            }
            _ => lowercase_unless_name(word, &is_name),
        }
    };
    let mut n_words = 0;
    let mut is_declaration = false;
    let parts = line.split('"').enumerate().map(|(nth, part)| {
        if nth % 2 == 1 {
            return part.to_owned();
        }
        let words = part.split(' ').map(|word| {
            let word_lowered = if is_declaration { word.to_owned() } else { lower(word) };
            if !word.is_empty() {
                // The rest of such a line is new names or text, which keep their case.
                is_declaration |=
                    n_words == 0 && DECLARATION_KEYWORDS.contains(&word_lowered.as_str());
                n_words += 1;
            }
            word_lowered
        });
        words.collect::<Vec<_>>().join(" ")
    });
    parts.collect::<Vec<_>>().join("\"")
}

const DECLARATION_KEYWORDS: [&str; 15] = [
    "title",
    "note",
    "clients",
    "variant",
    "step",
    "predict",
    "machine",
    "lease",
    "resource",
    "shard",
    "account",
    "transaction",
    "server",
    "acceptor",
    "apiserver",
];

fn lowercase_unless_name(word: &str, is_name: impl Fn(&str) -> bool) -> String {
    if is_name(word) { word.to_owned() } else { word.to_ascii_lowercase() }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCRIPT: &str =
        "clients A B\r\nlease orders\r\nstep one \"A asks\"\r\n\tA acquire orders ttl=2s\r\n";

    #[test]
    fn common_encodings_are_decoded() {
        let as_16 = |bytes: fn(u16) -> [u8; 2]| {
            let units = core::iter::once(0xfeff).chain(SCRIPT.encode_utf16());
            units.flat_map(bytes).collect::<Vec<u8>>()
        };
        let with_bom = format!("\u{feff}{SCRIPT}").into_bytes();
        for file in [with_bom, as_16(u16::to_le_bytes), as_16(u16::to_be_bytes)] {
            assert_eq!(decode(&file).as_deref(), Ok(SCRIPT));
        }
        assert_eq!(decode(b"note \x93hi\x94").as_deref(), Ok("note “hi”"));
        assert_eq!(decode(b"\x95 It\x92s \x805\x85").as_deref(), Ok("• It’s €5…"));
        assert!(decode(b"\x89PNG\r\n\x1a\n\0\0").unwrap_err().contains("not a text file"));
    }

    #[test]
    fn typographic_punctuation_and_capitals_are_normalized() {
        let expected = super::super::parse(SCRIPT).expect("a script");
        let pasted = "Clients A B\rLease orders\rStep one “A asks”\r\u{a0}A Acquire orders TTL=2S";
        assert_eq!(super::super::parse(pasted), Ok(expected));
        // Punctuation inside quoted text is preserved.
        assert_eq!(
            normalize_punctuation("note \"he said “go” – twice\""),
            "note \"he said “go” – twice\""
        );
        assert_eq!(normalize_punctuation("A run t1 alice−30 → x"), "A run t1 alice-30 -> x");
    }

    #[test]
    fn lowercasing_preserves_names() {
        let is_name = |name: &str| ["A", "Ledger"].contains(&name);
        let line = "Start A Write Ledger balance=A.balance+20 ID=W1 \"Wait A\"";
        assert_eq!(
            lowercase_keywords(line, is_name),
            "start A write Ledger balance=A.balance+20 id=w1 \"Wait A\""
        );
        assert_eq!(lowercase_keywords("Clients Anna B", is_name), "clients Anna B");
    }
}
