//! Scripts as people save and paste them: other encodings, quotation marks that a word processor has
//! put in, capitals at the beginning of a line.

/// The text of a file. The error says what the file is not.
pub fn decode(bytes: &[u8]) -> Result<String, &'static str> {
    let utf_16 = |read: fn([u8; 2]) -> u16, bytes: &[u8]| {
        let units: Vec<u16> = bytes.chunks_exact(2).map(|pair| read([pair[0], pair[1]])).collect();
        String::from_utf16(&units).map_err(|_| "This file is not valid UTF-16. Save it as UTF-8.")
    };
    match bytes {
        [0xff, 0xfe, rest @ ..] => utf_16(u16::from_le_bytes, rest),
        [0xfe, 0xff, rest @ ..] => utf_16(u16::from_be_bytes, rest),
        _ if bytes.contains(&0) => Err("This is not a text file."),
        _ => Ok(match core::str::from_utf8(bytes) {
            Ok(text) => text.trim_start_matches('\u{feff}').to_owned(),
            Err(_) => bytes.iter().copied().map(of_windows).collect(),
        }),
    }
}

/// What an editor of Windows means that knows no UTF-8, as far as a script has it.
fn of_windows(byte: u8) -> char {
    match byte {
        0x84 | 0x93 | 0x94 => '"',
        0x96 | 0x97 => '-',
        _ => char::from(byte),
    }
}

/// The lines, wherever the text was written.
pub(super) fn lines(text: &str) -> impl Iterator<Item = &str> {
    let text = text.trim_start_matches('\u{feff}');
    // A system of before 2001 ended them with this alone.
    let is_old = text.contains('\r') && !text.contains('\n');
    text.split(if is_old { '\r' } else { '\n' }).map(|line| line.trim_end_matches('\r'))
}

/// The line with the marks that the language knows. What stands in quotation marks stays.
pub(super) fn plain(line: &str) -> String {
    const MARKS: [char; 5] = ['“', '”', '„', '«', '»'];
    let mut plain = String::with_capacity(line.len());
    let mut opened_by = None;
    for c in line.chars() {
        let is_mark = MARKS.contains(&c);
        match (opened_by, c) {
            (None, c) if c == '"' || is_mark => {
                opened_by = Some(c);
                plain.push('"');
            }
            (Some(opened), c) if c == '"' && opened == '"' || is_mark && opened != '"' => {
                opened_by = None;
                plain.push('"');
            }
            (None, c) if c.is_whitespace() => plain.push(' '),
            (None, '−' | '–') => plain.push('-'),
            (None, '→') => plain.push_str("->"),
            (_, c) => plain.push(c),
        }
    }
    plain
}

/// The line with its keywords in small letters; names, and what is quoted, stay.
pub(super) fn lowered(line: &str, is_name: impl Fn(&str) -> bool) -> String {
    let lower = |word: &str| {
        let has_name = word.split(['.', '+', '-', '=']).any(&is_name);
        match word.split_once('=') {
            Some((option, value)) if has_name => format!("{}={value}", lower_but(option, &is_name)),
            _ => lower_but(word, &is_name),
        }
    };
    let mut n_words = 0;
    let mut declares = false;
    let parts = line.split('"').enumerate().map(|(nth, part)| {
        if nth % 2 == 1 {
            return part.to_owned();
        }
        let words = part.split(' ').map(|word| {
            let word_lowered = if declares { word.to_owned() } else { lower(word) };
            if !word.is_empty() {
                // What follows such a word is a name that is new.
                declares |= n_words == 0 && NAMING.contains(&word_lowered.as_str());
                n_words += 1;
            }
            word_lowered
        });
        words.collect::<Vec<_>>().join(" ")
    });
    parts.collect::<Vec<_>>().join("\"")
}

const NAMING: [&str; 13] = [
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

fn lower_but(word: &str, is_name: impl Fn(&str) -> bool) -> String {
    if is_name(word) { word.to_owned() } else { word.to_lowercase() }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCRIPT: &str =
        "clients A B\r\nlease orders\r\nstep one \"A asks\"\r\n\tA acquire orders ttl=2s\r\n";

    #[test]
    fn a_file_is_read_as_editors_write_it() {
        let as_16 = |bytes: fn(u16) -> [u8; 2]| {
            let units = core::iter::once(0xfeff).chain(SCRIPT.encode_utf16());
            units.flat_map(bytes).collect::<Vec<u8>>()
        };
        let with_mark = format!("\u{feff}{SCRIPT}").into_bytes();
        for file in [with_mark, as_16(u16::to_le_bytes), as_16(u16::to_be_bytes)] {
            assert_eq!(decode(&file).as_deref(), Ok(SCRIPT));
        }
        assert_eq!(decode(b"note \x93hi\x94").as_deref(), Ok("note \"hi\""));
        assert!(decode(b"\x89PNG\r\n\x1a\n\0\0").unwrap_err().contains("not a text file"));
    }

    #[test]
    fn a_script_from_a_word_processor_means_the_same() {
        let meant = super::super::parse(SCRIPT).expect("a script");
        let pasted = "Clients A B\rLease orders\rStep one “A asks”\r\u{a0}A Acquire orders TTL=2S";
        assert_eq!(super::super::parse(pasted), Ok(meant));
        // A quotation inside a quotation is text.
        assert_eq!(plain("note \"he said “go” – twice\""), "note \"he said “go” – twice\"");
        assert_eq!(plain("A run t1 alice−30 → x"), "A run t1 alice-30 -> x");
    }

    #[test]
    fn names_keep_their_capitals() {
        let is_name = |name: &str| ["A", "Ledger"].contains(&name);
        let line = "Start A Write Ledger balance=A.balance+20 ID=W1 \"Wait A\"";
        assert_eq!(
            lowered(line, is_name),
            "start A write Ledger balance=A.balance+20 id=w1 \"Wait A\""
        );
        assert_eq!(lowered("Clients Anna B", is_name), "clients Anna B");
    }
}
