//! Normalizes typed and pasted scripts: line endings, typographic punctuation and autocapitalized
//! keywords.

/// Splits text into lines with LF, CRLF or CR endings. Drops a leading U+FEFF, which is invisible
/// in pasted text.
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

const DECLARATION_KEYWORDS: [&str; 20] = [
    "job",
    "title",
    "note",
    "clients",
    "variant",
    "step",
    "predict",
    "machine",
    "values",
    "lease",
    "resource",
    "shard",
    "account",
    "transaction",
    "server",
    "acceptor",
    "apiserver",
    "provider",
    "database",
    "cache",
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
